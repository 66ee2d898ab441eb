//! The builder methods of Polly 8 and `Microsoft.Extensions.Http.Resilience`.

use std::rc::Rc;

use super::interpreter::Interpreter;
use super::predicate::Clause;
use super::syntax::ChainStep;
use super::value::{Arguments, Object, Value};

/// Maximum number of strategies in a pipeline, and of clauses in a predicate.
const MAX_PARTS: usize = 32;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum StrategyKind {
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
    pub(super) kind: StrategyKind,
    /// An index into the interpreter's objects.
    pub(super) options_index: usize,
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
    /// Whether the name only stands in for a key, because it is that of an unknown builder or of its method.
    pub(super) has_provisional_name: bool,
    /// Whether this pipeline is nested in another pipeline.
    pub(super) is_nested: bool,
    /// The number of enclosing conditions with an unknown value at the point where this pipeline was created.
    pub(super) unknown_condition_depth: usize,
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
    pub(super) fn create_pipeline(&mut self, name: &'a str, is_http: bool) -> usize {
        let unknown_condition_depth = self.unknown_condition_depth + self.early_returns;
        self.pipelines.push(Pipeline {
            name,
            is_http,
            unknown_condition_depth,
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

    pub(super) fn create_object(
        &mut self,
        class: &'a str,
        fields: impl IntoIterator<Item = (&'a str, Value<'a>)>,
    ) -> usize {
        let mut object = Object { class, ..Object::default() };
        for (name, value) in fields {
            object.set(name, value);
        }
        self.objects.push(object);
        self.objects.len() - 1
    }

    pub(super) fn add_problem(&mut self, pipeline: usize, method: &'a str, problem: &'static str) {
        let problems = &mut self.pipelines[pipeline].problems;
        if problems.len() < MAX_PARTS {
            problems.push((method, problem));
        }
    }

    /// Whether the current code is guarded by an unknown condition that did not guard the pipeline's creation.
    fn is_conditional(&self, pipeline: usize) -> bool {
        self.unknown_condition_depth + self.early_returns
            > self.pipelines[pipeline].unknown_condition_depth
    }

    pub(super) fn add_strategy(&mut self, pipeline: usize, method: &'a str, strategy: Strategy) {
        let problem = if self.is_conditional(pipeline) {
            "not imported; it depends on a condition that cannot be evaluated"
        } else if self.pipelines[pipeline].strategies.len() >= MAX_PARTS {
            "not imported; the pipeline has too many strategies"
        } else {
            return self.pipelines[pipeline].strategies.push(strategy);
        };
        self.add_problem(pipeline, method, problem);
    }

    /// The pipeline that all calls of `ConfigureHttpClientDefaults` extend.
    fn defaults_pipeline(&mut self) -> usize {
        let pipeline =
            self.client_defaults.unwrap_or_else(|| self.create_pipeline("defaults", true));
        self.pipelines[pipeline].unknown_condition_depth = 0;
        self.client_defaults = Some(pipeline);
        pipeline
    }

    /// Wraps each client's handlers in the default handlers. A client's `Timeout` replaces the default timeout and stays outermost.
    pub(super) fn apply_client_defaults(&mut self) {
        let Some(defaults) = self.client_defaults else {
            return;
        };
        let defaults = self.pipelines[defaults].clone();
        let (timeout, handlers) =
            defaults.strategies.split_at(usize::from(defaults.has_client_timeout));
        for client in self.pipelines.iter_mut().filter(|pipeline| pipeline.is_client) {
            if !client.removes_defaults {
                let index = usize::from(client.has_client_timeout);
                client.strategies.splice(index..index, handlers.iter().copied());
                client.problems.extend(&defaults.problems);
            }
            if !client.has_client_timeout {
                client.strategies.splice(..0, timeout.iter().copied());
            }
        }
    }

    /// Appends the strategies of another pipeline or policy.
    pub(super) fn append_pipeline(&mut self, pipeline: usize, method: &'a str, inner: &Value<'a>) {
        let Value::Pipeline(inner) = *inner else {
            return self.add_problem(pipeline, method, UNKNOWN_ARGUMENT_NOTE);
        };
        self.pipelines[inner].is_nested = inner != pipeline;
        let inner = self.pipelines[inner].clone();
        self.try_consume_steps(inner.strategies.len() + inner.problems.len());
        self.pipelines[pipeline].is_http |= inner.is_http;
        for strategy in inner.strategies {
            self.add_strategy(pipeline, method, strategy);
        }
        for (method, problem) in inner.problems {
            self.add_problem(pipeline, method, problem);
        }
    }

    /// Creates a pipeline for each options object. This supports files that define options but do not add them to a pipeline.
    pub(super) fn create_pipelines_for_options(&mut self) {
        for options in 0..self.objects.len() {
            let class = self.objects[options].class;
            let kind = match class.trim_start_matches("Http").strip_suffix("StrategyOptions") {
                Some("Retry") => StrategyKind::Retry,
                Some("Timeout") => StrategyKind::Timeout,
                Some("CircuitBreaker") => StrategyKind::CircuitBreaker,
                Some("Hedging") => StrategyKind::Hedging,
                _ => continue,
            };
            let pipeline = self.create_pipeline(class, false);
            self.add_strategy(pipeline, class, Strategy { kind, options_index: options });
        }
    }

    /// Evaluates `new`.
    pub(super) fn evaluate_new(
        &mut self,
        class: &'a ChainStep<'a>,
        arguments: &Arguments<'a>,
        initialisers: Arguments<'a>,
    ) -> Value<'a> {
        let is_http = class.type_argument == "HttpResponseMessage";
        match class.name {
            "[]" => Value::List(initialisers.values().cloned().collect()),
            "ResiliencePipelineBuilder" => {
                let name = initialisers.get(usize::MAX, "Name");
                Value::Pipeline(self.create_pipeline(name.as_ref().map_or("", key_text), is_http))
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
                let seconds =
                    parts.sum::<Option<f64>>().filter(|_| (3..=5).contains(&arguments.0.len()));
                seconds.map_or(Value::Unknown, Value::Time)
            }
            name => {
                let fields =
                    initialisers.0.into_iter().filter_map(|(name, value)| Some((name?, value)));
                let object = self.create_object(name, fields);
                self.objects[object].is_http = is_http;
                Value::Object(object)
            }
        }
    }

    /// Evaluates a call to a Polly method. Returns `None` if the method is not part of Polly.
    pub(super) fn call_polly_method(
        &mut self,
        receiver: &Value<'a>,
        step: &'a ChainStep<'a>,
        arguments: &Arguments<'a>,
        scope: usize,
    ) -> Option<Value<'a>> {
        let name = step.name;
        if let Some(predicate) = build_predicate(receiver, step, arguments) {
            return Some(predicate);
        }
        let pipeline = match name {
            "AddResiliencePipeline" | "TryAddBuilder" | "GetOrAddPipeline" => {
                let pipeline = self.create_pipeline(
                    key_text(&arguments.first()),
                    step.type_argument == "HttpResponseMessage",
                );
                self.run_builder_callback(pipeline, name, arguments);
                return Some(Value::Unknown);
            }
            "AddHttpClient" | "AddRefitClient" | "AddGrpcClient" => {
                let key = step.type_argument.is_empty().then(|| arguments.first());
                let pipeline =
                    self.create_pipeline(key.as_ref().map_or(step.type_argument, key_text), true);
                self.pipelines[pipeline].is_client = true;
                self.configure_client(pipeline, arguments);
                pipeline
            }
            "ConfigureHttpClientDefaults" => {
                let pipeline = self.defaults_pipeline();
                self.run_builder_callback(pipeline, name, arguments);
                return Some(Value::Unknown);
            }
            "RemoveAllResilienceHandlers" => match *receiver {
                Value::Pipeline(pipeline) if !self.is_conditional(pipeline) => {
                    let target = &mut self.pipelines[pipeline];
                    target.strategies.truncate(usize::from(target.has_client_timeout));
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
                        self.configure_handler(pipeline, name, handler.options_index, arguments);
                    }
                    _ => self.configure_client(pipeline, arguments),
                }
                pipeline
            }
            _ if is_builder_method(name) => {
                let pipeline = self.receiver_pipeline(receiver, scope);
                self.call_builder_method(pipeline, name, arguments);
                pipeline
            }
            _ => return self.call_legacy_method(receiver, step, arguments),
        };
        Some(Value::Pipeline(pipeline))
    }

    /// Returns the pipeline that a method call extends. Creates one if the builder is unknown, for example a parameter or a variable declared outside
    /// the fragment.
    fn receiver_pipeline(&mut self, receiver: &Value<'a>, scope: usize) -> usize {
        if let Value::Pipeline(pipeline) = receiver {
            return *pipeline;
        }
        let pipeline = self.create_pipeline("", false);
        if let Value::Name(name) = receiver {
            self.bind_to_pipeline(name, pipeline, scope);
        }
        pipeline
    }

    fn call_builder_method(&mut self, pipeline: usize, name: &'a str, arguments: &Arguments<'a>) {
        let first_argument = arguments.first();
        self.pipelines[pipeline].is_http |= name.contains("Handler") || name.contains("Http");
        let kind = match name {
            "AddResilienceHandler" => {
                let key = key_text(&first_argument);
                let target = &mut self.pipelines[pipeline];
                if matches!(first_argument, Value::Text(_)) && target.has_provisional_name {
                    (target.name, target.has_provisional_name) = (key, false);
                }
                self.name_pipeline(&Value::Pipeline(pipeline), key);
                return self.run_builder_callback(pipeline, name, arguments);
            }
            "AddPipeline" | "AddPolicyHandler" | "AddTransientHttpErrorPolicy" => {
                let argument = name.contains("Transient").then(transient_http_error);
                let is_callback = matches!(first_argument, Value::Closure(..));
                let nested_policy = if is_callback {
                    self.invoke_callback(&first_argument, argument)
                } else {
                    first_argument
                };
                return self.append_pipeline(pipeline, name, &nested_policy);
            }
            "AddStandardResilienceHandler" | "AddStandardHedgingHandler" => {
                let is_hedging = name.contains("Hedging");
                let kind = if is_hedging {
                    StrategyKind::StandardHedgingHandler
                } else {
                    StrategyKind::StandardHandler
                };
                let options = self.create_standard_options(kind);
                self.add_strategy(pipeline, name, Strategy { kind, options_index: options });
                return self.configure_handler(pipeline, name, options, arguments);
            }
            "AddRetry" => StrategyKind::Retry,
            "AddTimeout" => StrategyKind::Timeout,
            "AddCircuitBreaker" => StrategyKind::CircuitBreaker,
            "AddHedging" => StrategyKind::Hedging,
            "AddFallback" => StrategyKind::Fallback,
            _ => StrategyKind::RateLimiter,
        };
        let options = match (name, first_argument) {
            (_, Value::Object(options)) => options,
            ("AddTimeout", timeout) => self.create_object("", [("Timeout", timeout)]),
            ("AddConcurrencyLimiter", _) => {
                self.options_from_arguments("", &["permitLimit", "queueLimit"], arguments)
            }
            _ => return self.add_problem(pipeline, name, UNKNOWN_ARGUMENT_NOTE),
        };
        self.add_strategy(pipeline, name, Strategy { kind, options_index: options });
    }

    /// Creates an options object with one field for each of the `parameters` that was given an argument.
    pub(super) fn options_from_arguments(
        &mut self,
        class: &'a str,
        parameters: &[&'a str],
        arguments: &Arguments<'a>,
    ) -> usize {
        let fields = parameters.iter().enumerate();
        self.create_object(
            class,
            fields.filter_map(|(index, name)| Some((*name, arguments.get(index, name)?))),
        )
    }

    /// Runs the callback that receives a pipeline's builder.
    fn run_builder_callback(
        &mut self,
        pipeline: usize,
        method: &'a str,
        arguments: &Arguments<'a>,
    ) {
        match arguments.values().find(|value| matches!(value, Value::Closure(..))) {
            Some(callback) => drop(self.invoke_callback(callback, [Value::Pipeline(pipeline)])),
            None => self.add_problem(pipeline, method, UNKNOWN_ARGUMENT_NOTE),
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
            Some(callback @ Value::Closure(..)) => drop(self.invoke_callback(callback, [Value::Object(options)])),
            Some(_) => self.add_problem(pipeline, method, "the defaults are used, because the options are in another file; import appsettings.json"),
            None => {}
        }
    }

    /// `HttpClient.Timeout` applies outside all handlers.
    fn configure_client(&mut self, pipeline: usize, arguments: &Arguments<'a>) {
        let client = self.create_object("", []);
        for callback in arguments.values() {
            self.invoke_callback(callback, [Value::Object(client), Value::Object(client)]);
        }
        if let Some(timeout) = self.objects[client].get("Timeout").cloned() {
            let options = self.create_object("", [("Timeout", timeout)]);
            let previous_count = self.pipelines[pipeline].strategies.len();
            self.add_strategy(
                pipeline,
                "Timeout",
                Strategy { kind: StrategyKind::Timeout, options_index: options },
            );
            let target = &mut self.pipelines[pipeline];
            if target.strategies.len() > previous_count {
                // The last assignment wins.
                target.strategies.drain(..usize::from(target.has_client_timeout));
                target.strategies.rotate_right(1);
                target.has_client_timeout = true;
            }
        }
    }

    /// Evaluates a call to a method that is neither part of Polly nor declared in the file. Such a method may modify the options objects passed to it.
    pub(super) fn call_unknown_method(
        &mut self,
        receiver: Value<'a>,
        name: &'a str,
        arguments: &Arguments<'a>,
    ) -> Value<'a> {
        for value in arguments.values().chain([&receiver]) {
            if let Value::Object(object) = value {
                self.objects[*object].set(name, Value::Unknown);
            }
            self.run_unknown_callback(value);
        }
        // A call such as `registry.Add(key, policy)` gives the policy its name.
        if let [(_, key), (_, policy)] = &arguments.0[..] {
            self.name_pipeline(policy, key_text(key));
        }
        match receiver {
            Value::Pipeline(_) if name.starts_with("Execute") => Value::Unknown,
            Value::Pipeline(pipeline) => {
                let harmless_name_parts =
                    ["MessageHandler", "Logger", "Typed", "Discovery", "Token", "Header"];
                if name.starts_with("Remove")
                    || name.starts_with("Add")
                        && !harmless_name_parts.iter().any(|part| name.contains(part))
                {
                    self.add_problem(pipeline, name, "not understood");
                }
                receiver
            }
            _ => Value::Unknown,
        }
    }
}

/// Whether a method adds strategies to its receiver.
pub(super) fn is_builder_method(name: &str) -> bool {
    #[rustfmt::skip]
    const METHODS: &[&str] = &[
        "Retry", "Timeout", "CircuitBreaker", "Hedging", "Fallback", "RateLimiter", "ConcurrencyLimiter", "Pipeline", "ResilienceHandler",
        "StandardResilienceHandler", "StandardHedgingHandler", "PolicyHandler", "TransientHttpErrorPolicy",
    ];
    name.strip_prefix("Add").is_some_and(|name| METHODS.contains(&name))
}

fn key_text<'a>(key: &Value<'a>) -> &'a str {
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
fn build_predicate<'a>(
    receiver: &Value<'a>,
    step: &ChainStep<'a>,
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
            clauses.push(Clause::Exception(step.type_argument, condition));
        }
        "HandleResult" | "OrResult" => clauses.push(Clause::Result(arguments.first())),
        "HandleTransientHttpError" | "OrTransientHttpError" => {
            clauses.extend([Clause::Exception("HttpRequestException", None), Clause::ServerError]);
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
