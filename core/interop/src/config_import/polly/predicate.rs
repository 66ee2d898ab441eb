//! Finds the failures that a predicate handles, by evaluating it for each failure that the simulation can produce.

use super::interpreter::Interpreter;
use super::value::{Value, three_valued_and, three_valued_or};
use crate::config_import::fields::failures_of_status;
use crate::config_import::statuses;

const CONNECTION_EXCEPTIONS: &[&str] = &["HttpRequestException", "SocketException"];
const POLLY_TIMEOUT_EXCEPTIONS: &[&str] =
    &["TimeoutRejectedException", "ExecutionRejectedException"];
/// Without a timeout strategy, any layer may raise the timeout.
const ALL_TIMEOUT_EXCEPTIONS: &[&str] = &[
    "TimeoutRejectedException",
    "ExecutionRejectedException",
    "TimeoutException",
    "TaskCanceledException",
];
const BREAKER_OPEN_EXCEPTIONS: &[&str] = &["BrokenCircuitException", "ExecutionRejectedException"];
const BULKHEAD_FULL_EXCEPTIONS: &[&str] =
    &["RateLimiterRejectedException", "BulkheadRejectedException", "ExecutionRejectedException"];
/// Exception classes that never match a simulated failure.
const UNRELATED_EXCEPTIONS: &[&str] = &[
    "OperationCanceledException",
    "IsolatedCircuitException",
    "ArgumentException",
    "ArgumentNullException",
];

/// One `Handle` or `Or` call.
#[derive(Clone, Debug)]
pub(super) enum Clause<'a> {
    /// An exception class, with an optional condition.
    Exception(&'a str, Option<Value<'a>>),
    /// A condition on the response.
    Result(Value<'a>),
    /// Any 5xx status.
    ServerError,
}

/// The result of a failed attempt.
#[derive(Clone, Copy, Default, Debug)]
pub(super) struct Outcome {
    pub(super) exception_classes: Option<&'static [&'static str]>,
    pub(super) status: Option<u64>,
    /// The attempt number, counted from 0.
    pub(super) attempt: u32,
}

impl Outcome {
    /// The default predicate of `Microsoft.Extensions.Http.Resilience`.
    pub(super) fn is_transient(self) -> bool {
        let is_transient_class =
            |class: &&str| matches!(*class, "HttpRequestException" | "TimeoutRejectedException");
        self.exception_classes.is_some_and(|classes| classes.iter().any(is_transient_class))
            || self.status.is_some_and(is_transient)
    }
}

fn is_transient(status: u64) -> bool {
    status == 429 || status >= 500
}

/// Whether an exception is an instance of a class; `None` for a class of the application or another library.
pub(super) fn is_instance(classes: &[&str], class: &str) -> Option<bool> {
    let known_classes = [
        CONNECTION_EXCEPTIONS,
        ALL_TIMEOUT_EXCEPTIONS,
        BREAKER_OPEN_EXCEPTIONS,
        BULKHEAD_FULL_EXCEPTIONS,
        UNRELATED_EXCEPTIONS,
    ];
    let is_known = class == "Exception" || known_classes.iter().any(|list| list.contains(&class));
    is_known.then(|| class == "Exception" || classes.contains(&class))
}

/// The properties of a pipeline that decide how failures appear in it.
#[derive(Clone, Copy)]
pub(super) struct PipelineContext {
    /// Whether the pipeline returns `HttpResponseMessage`, so that error responses are results. If false, transient errors are exceptions.
    pub(super) is_http: bool,
    pub(super) has_timeout: bool,
}

/// The failures that a predicate is known to handle.
pub(super) struct HandledFailures {
    pub(super) failures: Vec<&'static str>,
    /// Whether the predicate could be evaluated for every failure.
    pub(super) is_complete: bool,
}

/// Evaluates a predicate for every failure.
pub(super) fn find_handled_failures(
    context: PipelineContext,
    mut predicate: impl FnMut(Outcome) -> Option<bool>,
) -> HandledFailures {
    let timeout_classes =
        if context.has_timeout { POLLY_TIMEOUT_EXCEPTIONS } else { ALL_TIMEOUT_EXCEPTIONS };
    let exception_cases: [(&'static [&'static str], _); 4] = [
        (&["refused"], CONNECTION_EXCEPTIONS),
        (&["timeout"], timeout_classes),
        (&["breaker open"], BREAKER_OPEN_EXCEPTIONS),
        (&["bulkhead full"], BULKHEAD_FULL_EXCEPTIONS),
    ];
    let exception_cases =
        exception_cases.map(|(failures, classes)| (failures, Some(classes), None));
    let response_cases = statuses::SIMULATED_STATUSES.map(|status| {
        let classes: &'static [&'static str] = &[];
        let exception = (!context.is_http && is_transient(status)).then_some(classes);
        (failures_of_status(status), exception, Some(status))
    });
    let mut handled = HandledFailures { failures: Vec::new(), is_complete: true };
    for (failures, exception, status) in exception_cases.into_iter().chain(response_cases) {
        match predicate(Outcome { exception_classes: exception, status, attempt: 0 }) {
            Some(true) => handled.failures.extend(failures),
            Some(false) => {}
            None => handled.is_complete = false,
        }
    }
    handled
}

impl<'a> Interpreter<'a> {
    /// Whether the value of `ShouldHandle` handles an outcome.
    pub(super) fn handles(&mut self, predicate: &Value<'a>, outcome: Outcome) -> Option<bool> {
        let Value::Predicate(clauses) = predicate else {
            return self.invoke_callback(predicate, [Value::Outcome(outcome)]).boolean();
        };
        three_valued_or(clauses.iter().map(|clause| {
            match (clause, outcome.exception_classes, outcome.status) {
                (Clause::Exception(class, condition), Some(classes), _) => {
                    let condition = condition.as_ref().map(|condition| {
                        self.invoke_callback(condition, [Value::Exception(classes)]).boolean()
                    });
                    three_valued_and([is_instance(classes, class), condition.unwrap_or(Some(true))])
                }
                (Clause::Result(condition), _, Some(status)) => {
                    self.invoke_callback(condition, [Value::Response(status)]).boolean()
                }
                (Clause::ServerError, _, Some(status)) => Some(status >= 500),
                _ => Some(false),
            }
        }))
    }
}
