//! The builder methods of Polly 8 and `Microsoft.Extensions.Http.Resilience`.

use std::rc::Rc;

use super::interpreter::Interpreter;
use super::predicate::Clause;
use super::syntax::Step;
use super::value::{Arguments, Object, Value};

/// Maximum number of strategies in a pipeline, and of clauses in a predicate.
const MAX_PARTS: usize = 32;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Kind {
    Retry,
    Timeout,
    CircuitBreaker,
    Hedging,
    RateLimiter,
    Fallback,
    StandardHandler,
    StandardHedgingHandler,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Strategy {
    pub(super) kind: Kind,
    /// An index into the interpreter's objects.
    pub(super) options: usize,
}

#[derive(Clone, Default, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
pub(super) struct Pipeline<'a> {
    pub(super) name: &'a str,
    /// The outermost strategy comes first.
    pub(super) strategies: Vec<Strategy>,
    /// Method names, each with the reason why its call was not imported.
    pub(super) problems: Vec<(&'a str, &'static str)>,
    pub(super) is_http: bool,
    /// Whether this pipeline is nested in another pipeline.
    pub(super) is_nested: bool,
    /// The number of enclosing conditions with an unknown value at the point where this pipeline was created.
    pub(super) conditions: usize,
    /// Whether this pipeline belongs to an HTTP client, so that `ConfigureHttpClientDefaults` applies to it.
    is_client: bool,
    /// Whether the first strategy is `HttpClient.Timeout`.
    has_client_timeout: bool,
    /// Whether `RemoveAllResilienceHandlers` has removed the default handlers.
    removes_defaults: bool,
}

pub(super) const UNKNOWN_ARGUMENT_NOTE: &str =
    "not imported; the argument's value cannot be determined from this file";

impl<'a> Interpreter<'a> {
    pub(super) fn pipeline(&mut self, name: &'a str, is_http: bool) -> usize {
        let conditions = self.conditions + self.early_returns;
        self.pipelines.push(Pipeline {
            name,
            is_http,
            conditions,
            ..Pipeline::default()
        });
        self.pipelines.len() - 1
    }

    /// Names a pipeline after the first variable or method that holds it.
    pub(super) fn name_pipeline(&mut self, value: &Value<'a>, name: &'a str) {
        if let Value::Pipeline(index) = *value
            && self.pipelines[index].name.is_empty()
        {
            self.pipelines[index].name = name;
        }
    }

    pub(super) fn object(
        &mut self,
        class: &'a str,
        fields: impl IntoIterator<Item = (&'a str, Value<'a>)>,
    ) -> usize {
        let mut object = Object {
            class,
            ..Object::default()
        };
        for (name, value) in fields {
            object.set(name, value);
        }
        self.objects.push(object);
        self.objects.len() - 1
    }

    pub(super) fn problem(&mut self, pipeline: usize, method: &'a str, problem: &'static str) {
        let problems = &mut self.pipelines[pipeline].problems;
        if problems.len() < MAX_PARTS {
            problems.push((method, problem));
        }
    }

    /// Whether the current code is guarded by an unknown condition that did not guard the pipeline's creation.
    fn is_conditional(&self, pipeline: usize) -> bool {
        self.conditions + self.early_returns > self.pipelines[pipeline].conditions
    }

    pub(super) fn add(&mut self, pipeline: usize, method: &'a str, strategy: Strategy) {
        let problem = if self.is_conditional(pipeline) {
            "not imported; it depends on a condition that cannot be evaluated"
        } else if self.pipelines[pipeline].strategies.len() >= MAX_PARTS {
            "not imported; the pipeline has too many strategies"
        } else {
            return self.pipelines[pipeline].strategies.push(strategy);
        };
        self.problem(pipeline, method, problem);
    }

    /// The pipeline that all calls of `ConfigureHttpClientDefaults` extend.
    fn defaults_pipeline(&mut self) -> usize {
        let pipeline = self
            .client_defaults
            .unwrap_or_else(|| self.pipeline("defaults", true));
        self.pipelines[pipeline].conditions = 0;
        self.client_defaults = Some(pipeline);
        pipeline
    }

    /// Wraps each client's handlers in the default handlers. A client's `Timeout` replaces the default timeout and stays outermost.
    pub(super) fn apply_client_defaults(&mut self) {
        let Some(defaults) = self.client_defaults else {
            return;
        };
        let defaults = self.pipelines[defaults].clone();
        let (timeout, handlers) = defaults
            .strategies
            .split_at(usize::from(defaults.has_client_timeout));
        for client in self
            .pipelines
            .iter_mut()
            .filter(|pipeline| pipeline.is_client)
        {
            if !client.removes_defaults {
                let index = usize::from(client.has_client_timeout);
                client
                    .strategies
                    .splice(index..index, handlers.iter().copied());
                client.problems.extend(&defaults.problems);
            }
            if !client.has_client_timeout {
                client.strategies.splice(..0, timeout.iter().copied());
            }
        }
    }

    /// Appends the strategies of another pipeline or policy.
    pub(super) fn nest(&mut self, pipeline: usize, method: &'a str, inner: &Value<'a>) {
        let Value::Pipeline(inner) = *inner else {
            return self.problem(pipeline, method, UNKNOWN_ARGUMENT_NOTE);
        };
        self.pipelines[inner].is_nested = inner != pipeline;
        let inner = self.pipelines[inner].clone();
        self.spend(inner.strategies.len() + inner.problems.len());
        self.pipelines[pipeline].is_http |= inner.is_http;
        for strategy in inner.strategies {
            self.add(pipeline, method, strategy);
        }
        for (method, problem) in inner.problems {
            self.problem(pipeline, method, problem);
        }
    }

    /// Creates a pipeline for each options object. This supports files that define options but do not add them to a pipeline.
    pub(super) fn adopt_options(&mut self) {
        for options in 0..self.objects.len() {
            let class = self.objects[options].class;
            let kind = match class
                .trim_start_matches("Http")
                .strip_suffix("StrategyOptions")
            {
                Some("Retry") => Kind::Retry,
                Some("Timeout") => Kind::Timeout,
                Some("CircuitBreaker") => Kind::CircuitBreaker,
                Some("Hedging") => Kind::Hedging,
                _ => continue,
            };
            let pipeline = self.pipeline(class, false);
            self.add(pipeline, class, Strategy { kind, options });
        }
    }

    /// Evaluates `new`.
    pub(super) fn create(
        &mut self,
        class: &'a Step<'a>,
        arguments: &Arguments<'a>,
        initialisers: Arguments<'a>,
    ) -> Value<'a> {
        let is_http = class.generic == "HttpResponseMessage";
        match class.name {
            "[]" => Value::List(initialisers.values().cloned().collect()),
            "ResiliencePipelineBuilder" => {
                let name = initialisers.get(usize::MAX, "Name");
                Value::Pipeline(self.pipeline(name.as_ref().map_or("", text), is_http))
            }
            "PredicateBuilder" => Value::Predicate(Rc::new([])),
            "ValueTask"
            | "TokenBucketRateLimiter"
            | "FixedWindowRateLimiter"
            | "SlidingWindowRateLimiter"
            | "ConcurrencyLimiter" => arguments.first(),
            "TimeSpan" => {
                let units = [86_400.0, 3600.0, 60.0, 1.0, 1e-3];
                let units = &units[usize::from(arguments.0.len() == 3)..];
                let parts = arguments.0.iter().zip(units);
                let parts = parts.map(|((name, value), unit)| {
                    Some(value.number().filter(|_| name.is_none())? * unit)
                });
                let seconds = parts
                    .sum::<Option<f64>>()
                    .filter(|_| (3..=5).contains(&arguments.0.len()));
                seconds.map_or(Value::Unknown, Value::Time)
            }
            name => {
                let fields = initialisers
                    .0
                    .into_iter()
                    .filter_map(|(name, value)| Some((name?, value)));
                let object = self.object(name, fields);
                self.objects[object].is_http = is_http;
                Value::Object(object)
            }
        }
    }

    /// Evaluates a call to a Polly method. Returns `None` if the method is not part of Polly.
    pub(super) fn polly_method(
        &mut self,
        receiver: &Value<'a>,
        step: &'a Step<'a>,
        arguments: &Arguments<'a>,
        scope: usize,
    ) -> Option<Value<'a>> {
        let name = step.name;
        if let Some(predicate) = predicate(receiver, step, arguments) {
            return Some(predicate);
        }
        let pipeline = match name {
            "AddResiliencePipeline" | "TryAddBuilder" | "GetOrAddPipeline" => {
                let pipeline = self.pipeline(
                    text(&arguments.first()),
                    step.generic == "HttpResponseMessage",
                );
                self.configure(pipeline, name, arguments);
                return Some(Value::Unknown);
            }
            "AddHttpClient" | "AddRefitClient" | "AddGrpcClient" => {
                let key = Some(arguments.first()).filter(|_| step.generic.is_empty());
                let pipeline = self.pipeline(key.as_ref().map_or(step.generic, text), true);
                self.pipelines[pipeline].is_client = true;
                self.configure_client(pipeline, arguments);
                pipeline
            }
            "ConfigureHttpClientDefaults" => {
                let pipeline = self.defaults_pipeline();
                self.configure(pipeline, name, arguments);
                return Some(Value::Unknown);
            }
            "RemoveAllResilienceHandlers" => match *receiver {
                Value::Pipeline(pipeline) if !self.is_conditional(pipeline) => {
                    let target = &mut self.pipelines[pipeline];
                    target
                        .strategies
                        .truncate(usize::from(target.has_client_timeout));
                    target.removes_defaults = true;
                    pipeline
                }
                _ => return None,
            },
            "Configure" | "ConfigureHttpClient" => {
                let Value::Pipeline(pipeline) = *receiver else {
                    return None;
                };
                match self.pipelines[pipeline].strategies.last().copied() {
                    Some(handler) if name == "Configure" => {
                        self.configure_handler(pipeline, name, handler.options, arguments);
                    }
                    _ => self.configure_client(pipeline, arguments),
                }
                pipeline
            }
            _ if is_builder_method(name) => {
                let pipeline = self.receiver_pipeline(receiver, scope);
                self.builder_method(pipeline, name, arguments);
                pipeline
            }
            _ => return self.legacy_method(receiver, step, arguments),
        };
        Some(Value::Pipeline(pipeline))
    }

    /// Returns the pipeline that a method call extends. Creates one if the builder is unknown, for example a parameter or a variable declared outside
    /// the fragment.
    fn receiver_pipeline(&mut self, receiver: &Value<'a>, scope: usize) -> usize {
        if let Value::Pipeline(pipeline) = receiver {
            return *pipeline;
        }
        let pipeline = self.pipeline("", false);
        if let Value::Name(name) = receiver {
            self.bind(name, pipeline, scope);
        }
        pipeline
    }

    fn builder_method(&mut self, pipeline: usize, name: &'a str, arguments: &Arguments<'a>) {
        let first_argument = arguments.first();
        self.pipelines[pipeline].is_http |= name.contains("Handler") || name.contains("Http");
        let kind = match name {
            "AddResilienceHandler" => {
                self.name_pipeline(&Value::Pipeline(pipeline), text(&first_argument));
                return self.configure(pipeline, name, arguments);
            }
            "AddPipeline" | "AddPolicyHandler" | "AddTransientHttpErrorPolicy" => {
                let argument = Some(transient_http_error()).filter(|_| name.contains("Transient"));
                let is_callback = matches!(first_argument, Value::Closure(..));
                let nested_policy = if is_callback {
                    self.apply(&first_argument, argument)
                } else {
                    first_argument
                };
                return self.nest(pipeline, name, &nested_policy);
            }
            "AddStandardResilienceHandler" | "AddStandardHedgingHandler" => {
                let is_hedging = name.contains("Hedging");
                let kind = if is_hedging {
                    Kind::StandardHedgingHandler
                } else {
                    Kind::StandardHandler
                };
                let options = self.standard_options(kind);
                self.add(pipeline, name, Strategy { kind, options });
                return self.configure_handler(pipeline, name, options, arguments);
            }
            "AddRetry" => Kind::Retry,
            "AddTimeout" => Kind::Timeout,
            "AddCircuitBreaker" => Kind::CircuitBreaker,
            "AddHedging" => Kind::Hedging,
            "AddFallback" => Kind::Fallback,
            _ => Kind::RateLimiter,
        };
        let options = match (name, first_argument) {
            (_, Value::Object(options)) => options,
            ("AddTimeout", timeout) => self.object("", [("Timeout", timeout)]),
            ("AddConcurrencyLimiter", _) => {
                self.positional("", &["permitLimit", "queueLimit"], arguments)
            }
            _ => return self.problem(pipeline, name, UNKNOWN_ARGUMENT_NOTE),
        };
        self.add(pipeline, name, Strategy { kind, options });
    }

    /// Creates an options object with one field for each of the `parameters` that was given an argument.
    pub(super) fn positional(
        &mut self,
        class: &'a str,
        parameters: &[&'a str],
        arguments: &Arguments<'a>,
    ) -> usize {
        let fields = parameters.iter().enumerate();
        self.object(
            class,
            fields.filter_map(|(index, name)| Some((*name, arguments.get(index, name)?))),
        )
    }

    /// Runs the callback that receives a pipeline's builder.
    fn configure(&mut self, pipeline: usize, method: &'a str, arguments: &Arguments<'a>) {
        match arguments
            .values()
            .find(|value| matches!(value, Value::Closure(..)))
        {
            Some(callback) => drop(self.apply(callback, [Value::Pipeline(pipeline)])),
            None => self.problem(pipeline, method, UNKNOWN_ARGUMENT_NOTE),
        }
    }

    fn configure_handler(
        &mut self,
        pipeline: usize,
        method: &'a str,
        options: usize,
        arguments: &Arguments<'a>,
    ) {
        match arguments.values().next() {
            Some(callback @ Value::Closure(..)) => drop(self.apply(callback, [Value::Object(options)])),
            Some(_) => self.problem(pipeline, method, "the defaults are used, because the options are in another file; import appsettings.json"),
            None => {}
        }
    }

    /// `HttpClient.Timeout` applies outside all handlers.
    fn configure_client(&mut self, pipeline: usize, arguments: &Arguments<'a>) {
        let client = self.object("", []);
        for callback in arguments.values() {
            self.apply(callback, [Value::Object(client), Value::Object(client)]);
        }
        if let Some(timeout) = self.objects[client].get("Timeout").cloned() {
            let options = self.object("", [("Timeout", timeout)]);
            let previous_count = self.pipelines[pipeline].strategies.len();
            self.add(
                pipeline,
                "Timeout",
                Strategy {
                    kind: Kind::Timeout,
                    options,
                },
            );
            let target = &mut self.pipelines[pipeline];
            if target.strategies.len() > previous_count {
                // The last assignment wins.
                target
                    .strategies
                    .drain(..usize::from(target.has_client_timeout));
                target.strategies.rotate_right(1);
                target.has_client_timeout = true;
            }
        }
    }

    /// Evaluates a call to a method that is neither part of Polly nor declared in the file. Such a method may modify the options objects passed to it.
    pub(super) fn unknown_method(
        &mut self,
        receiver: Value<'a>,
        name: &'a str,
        arguments: &Arguments<'a>,
    ) -> Value<'a> {
        for value in arguments.values().chain([&receiver]) {
            if let Value::Object(object) = value {
                self.objects[*object].set(name, Value::Unknown);
            }
            self.explore(value);
        }
        // A call such as `registry.Add(key, policy)` gives the policy its name.
        if let [(_, key), (_, policy)] = &arguments.0[..] {
            self.name_pipeline(policy, text(key));
        }
        match receiver {
            Value::Pipeline(_) if name.starts_with("Execute") => Value::Unknown,
            Value::Pipeline(pipeline) => {
                let harmless_name_parts = [
                    "MessageHandler",
                    "Logger",
                    "Typed",
                    "Discovery",
                    "Token",
                    "Header",
                ];
                if name.starts_with("Remove")
                    || name.starts_with("Add")
                        && !harmless_name_parts.iter().any(|part| name.contains(part))
                {
                    self.problem(pipeline, name, "not understood");
                }
                receiver
            }
            _ => Value::Unknown,
        }
    }
}

/// Whether a method adds strategies to its receiver.
pub(super) fn is_builder_method(name: &str) -> bool {
    const METHODS: &str = "Retry Timeout CircuitBreaker Hedging Fallback RateLimiter ConcurrencyLimiter Pipeline ResilienceHandler \
        StandardResilienceHandler StandardHedgingHandler PolicyHandler TransientHttpErrorPolicy";
    name.strip_prefix("Add")
        .is_some_and(|name| METHODS.split(' ').any(|method| method == name))
}

fn text<'a>(key: &Value<'a>) -> &'a str {
    match key {
        Value::Text(text) | Value::Name(text) => text,
        _ => "",
    }
}

fn transient_http_error<'a>() -> Value<'a> {
    Value::Predicate(Rc::new([
        Clause::Exception("HttpRequestException", None),
        Clause::ServerError,
    ]))
}

/// The result of a method that starts or extends a predicate.
fn predicate<'a>(
    receiver: &Value<'a>,
    step: &Step<'a>,
    arguments: &Arguments<'a>,
) -> Option<Value<'a>> {
    let mut clauses = match receiver {
        Value::Predicate(clauses) => clauses.to_vec(),
        Value::Name("Policy" | "HttpPolicyExtensions") => Vec::new(),
        _ => return None,
    };
    let condition = arguments.values().next().cloned();
    match step.name {
        "Handle" | "Or" | "HandleInner" | "OrInner" => {
            clauses.push(Clause::Exception(step.generic, condition));
        }
        "HandleResult" | "OrResult" => clauses.push(Clause::Result(arguments.first())),
        "HandleTransientHttpError" | "OrTransientHttpError" => {
            clauses.extend([
                Clause::Exception("HttpRequestException", None),
                Clause::ServerError,
            ]);
        }
        "OrTransientHttpStatusCode" => clauses.push(Clause::ServerError),
        "Build" => {}
        _ => return None,
    }
    if clauses.len() > MAX_PARTS {
        clauses = vec![Clause::Result(Value::Unknown)];
    }
    Some(Value::Predicate(clauses.into()))
}
