//! The policies of Polly 7 and `Polly.Contrib.WaitAndRetry`, expressed as version 8 options.

use super::builders::{Strategy, StrategyKind};
use super::interpreter::Interpreter;
use super::predicate::Clause;
use super::syntax::ChainStep;
use super::value::{Arguments, Value};

impl<'a> Interpreter<'a> {
    /// Evaluates a call to a Polly 7 method. Returns `None` for any other method.
    pub(super) fn call_legacy_method(
        &mut self,
        receiver: &Value<'a>,
        step: &'a ChainStep<'a>,
        arguments: &Arguments<'a>,
    ) -> Option<Value<'a>> {
        let name = step.name.strip_suffix("Async").unwrap_or(step.name);
        let mut is_http = step.type_argument == "HttpResponseMessage";
        let (kind, options) = match (receiver, name) {
            (Value::Name("Backoff"), _) => {
                return self.create_contrib_backoff(name, arguments).map(Value::Object);
            }
            (Value::Name("Policy") | Value::Pipeline(_), "Wrap" | "NoOp") => {
                let pipeline = self.create_pipeline("", is_http);
                let outer = Some(receiver).filter(|outer| matches!(outer, Value::Pipeline(_)));
                for inner in outer.into_iter().chain(arguments.values()) {
                    self.append_pipeline(pipeline, step.name, inner);
                }
                return Some(Value::Pipeline(pipeline));
            }
            (Value::Name("Policy"), "Timeout") => {
                let timeout =
                    arguments.get(0, "timeout").or_else(|| arguments.get(0, "seconds"))?;
                let timeout = timeout.number().map_or(timeout, Value::Time);
                (StrategyKind::Timeout, self.create_object("", [("Timeout", timeout)]))
            }
            (Value::Name("Policy"), "Bulkhead") => {
                (StrategyKind::RateLimiter, self.create_bulkhead_options(arguments))
            }
            (Value::Name("Policy"), "RateLimit") => {
                let burst = arguments.get(2, "maxBurst").filter(is_not_callback);
                let fields = [
                    ("TokensPerPeriod", arguments.get(0, "numberOfExecutions")?),
                    ("ReplenishmentPeriod", arguments.get(1, "perTimeSpan")?),
                    ("TokenLimit", burst.unwrap_or(Value::integer(1))),
                ];
                (StrategyKind::RateLimiter, self.create_object("", fields))
            }
            _ => {
                let (kind, options) = self.reactive_policy(receiver, step.name, arguments)?;
                if let Value::Predicate(clauses) = receiver {
                    is_http |=
                        clauses.iter().any(|clause| !matches!(clause, Clause::Exception(..)));
                }
                self.objects[options].set("ShouldHandle", receiver.clone());
                (kind, options)
            }
        };
        let pipeline = self.create_pipeline("", is_http);
        self.add_strategy(pipeline, step.name, Strategy { kind, options_index: options });
        Some(Value::Pipeline(pipeline))
    }

    /// Creates the rate limiter options that are equivalent to `Policy.Bulkhead`, and returns their index.
    fn create_bulkhead_options(&mut self, arguments: &Arguments<'a>) -> usize {
        let permits = arguments.get(0, "maxParallelization").map(|value| ("PermitLimit", value));
        let queue = arguments
            .get(1, "maxQueuingActions")
            .filter(is_not_callback)
            .map(|value| ("QueueLimit", value));
        self.create_object("", permits.into_iter().chain(queue))
    }

    /// Evaluates a policy method that is called on a predicate, as in `Handle<T>().Retry()`. If the receiver is unknown, only distinctive method names
    /// are recognised.
    fn reactive_policy(
        &mut self,
        receiver: &Value<'a>,
        method: &str,
        arguments: &Arguments<'a>,
    ) -> Option<(StrategyKind, usize)> {
        let name = method.strip_suffix("Async").unwrap_or(method);
        if !matches!(receiver, Value::Predicate(_)) && matches!(name, "Retry" | "Fallback") {
            return None;
        }
        let argument = |index, name| arguments.get(index, name).unwrap_or(Value::Unknown);
        let unlimited_retries = ("MaxRetryAttempts", Value::Number(i32::MAX.into(), true));
        let no_delay = ("Delay", Value::Time(0.0));
        let (kind, fields) = match name {
            "Retry" => {
                let retry_count = arguments.get(0, "retryCount").filter(is_not_callback);
                (
                    StrategyKind::Retry,
                    vec![("MaxRetryAttempts", retry_count.unwrap_or(Value::integer(1))), no_delay],
                )
            }
            "RetryForever" => (StrategyKind::Retry, vec![unlimited_retries, no_delay]),
            "WaitAndRetryForever" => (
                StrategyKind::Retry,
                vec![
                    unlimited_retries,
                    ("sleepDurationProvider", argument(0, "sleepDurationProvider")),
                ],
            ),
            "WaitAndRetry" => (StrategyKind::Retry, self.wait_and_retry_options(arguments)),
            "CircuitBreaker" => {
                let failures = arguments.get(0, "exceptionsAllowedBeforeBreaking");
                let failures =
                    failures.unwrap_or_else(|| argument(0, "handledEventsAllowedBeforeBreaking"));
                (
                    StrategyKind::CircuitBreaker,
                    vec![
                        ("handledEventsAllowedBeforeBreaking", failures),
                        ("BreakDuration", argument(1, "durationOfBreak")),
                    ],
                )
            }
            "AdvancedCircuitBreaker" => {
                let fields = vec![
                    ("FailureRatio", argument(0, "failureThreshold")),
                    ("SamplingDuration", argument(1, "samplingDuration")),
                    ("MinimumThroughput", argument(2, "minimumThroughput")),
                    ("BreakDuration", argument(3, "durationOfBreak")),
                ];
                (StrategyKind::CircuitBreaker, fields)
            }
            "Fallback" => (StrategyKind::Fallback, Vec::new()),
            _ => return None,
        };
        Some((kind, self.create_object("", fields)))
    }

    /// The options of `WaitAndRetry`, which takes a backoff, a list of delays, or a count and a callback.
    fn wait_and_retry_options(&self, arguments: &Arguments<'a>) -> Vec<(&'a str, Value<'a>)> {
        let argument = |index, name| arguments.get(index, name).unwrap_or(Value::Unknown);
        match arguments.get(0, "sleepDurations") {
            Some(Value::Object(backoff)) if self.objects[backoff].class == "Backoff" => {
                self.objects[backoff].fields.values().take(8).cloned().collect()
            }
            Some(Value::List(delays)) => vec![
                ("MaxRetryAttempts", Value::integer(delays.len() as u64)),
                ("sleepDurations", Value::List(delays)),
            ],
            _ => vec![
                ("MaxRetryAttempts", argument(0, "retryCount")),
                ("sleepDurationProvider", argument(1, "sleepDurationProvider")),
            ],
        }
    }

    fn create_contrib_backoff(&mut self, name: &str, arguments: &Arguments<'a>) -> Option<usize> {
        let (backoff_type, delay_parameter) = match name {
            "ConstantBackoff" => ("Constant", "delay"),
            "LinearBackoff" => ("Linear", "initialDelay"),
            "ExponentialBackoff" => ("Exponential", "initialDelay"),
            "DecorrelatedJitterBackoffV2" => ("Exponential", "medianFirstRetryDelay"),
            _ => return None,
        };
        let mut fields = vec![
            ("Delay", arguments.get(0, delay_parameter)?),
            ("MaxRetryAttempts", arguments.get(1, "retryCount")?),
            ("BackoffType", Value::Text(backoff_type)),
            ("UseJitter", Value::Bool(name.contains("Jitter"))),
        ];
        // Further arguments are reported as unknown options.
        let extra_arguments = arguments.0.iter().skip(2).take(3).filter(|(name, _)| {
            !matches!(name, Some("retryCount")) && *name != Some(delay_parameter)
        });
        fields.extend(
            extra_arguments.map(|(name, value)| (name.unwrap_or("third argument"), value.clone())),
        );
        Some(self.create_object("Backoff", fields))
    }
}

/// Distinguishes an optional value argument from a callback in the same position.
fn is_not_callback(value: &Value<'_>) -> bool {
    !matches!(value, Value::Closure(..))
}
