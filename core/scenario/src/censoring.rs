//! Durations that the end of a run cuts off (right censoring), such as the latency of an event that is still waiting.
//!
//! A metric counts such a duration until the end of the run, which makes it a lower bound. An SLO must also hold in the worst case.

use std::cell::Cell;

use netsplit_base::summary::Metric;
use netsplit_base::time::{Instant, SECOND, Span};
use netsplit_engine::observer::{Derived, EvaluationContext};

/// A wait that exceeds any SLO: about three years.
const FOREVER: Span = Span(100_000_000 * SECOND);

struct WorstCase(Cell<bool>);

impl Derived for WorstCase {
    fn of(_: &EvaluationContext<'_>) -> Self {
        Self(Cell::new(false))
    }
}

/// The time at which unfinished work is taken to end. [`Derived`] data must not depend on it.
pub(crate) fn censoring_time(facts: &EvaluationContext<'_>) -> Instant {
    facts.recording.end + overrun(facts, true)
}

/// The time to add to a duration if it `is_unfinished`: zero, except in the worst case.
pub(crate) fn overrun(facts: &EvaluationContext<'_>, is_unfinished: bool) -> Span {
    FOREVER * u64::from(is_unfinished && is_worst_case(facts))
}

/// In the worst case, an endless wait for each request of the measurement window that `is_waiting`; otherwise nothing.
pub(crate) fn endless_waits(
    facts: &EvaluationContext<'_>,
    is_waiting: &dyn Fn(u32) -> bool,
) -> Vec<Span> {
    if !is_worst_case(facts) {
        return Vec::new();
    }
    let (from, to) = facts.window();
    let requests = (0..).zip(&facts.recording.operations);
    let waiting =
        requests.filter(|(id, request)| (from..to).contains(&request.arrived) && is_waiting(*id));
    vec![FOREVER; waiting.count()]
}

/// True while a metric must give the largest value that the run allows.
pub(crate) fn is_worst_case(facts: &EvaluationContext<'_>) -> bool {
    facts.get::<WorstCase>().0.get()
}

/// Measures as if unfinished work never ended.
pub(crate) fn in_worst_case<T>(facts: &EvaluationContext<'_>, measure: impl FnOnce() -> T) -> T {
    facts.get::<WorstCase>().0.set(true);
    let result = measure();
    facts.get::<WorstCase>().0.set(false);
    result
}

/// True if the metric `id` is among `metrics`, and is a lower bound.
pub fn has_lower_bound(metrics: &[Metric], id: &str) -> bool {
    metrics.iter().any(|metric| metric.id == id && metric.is_lower_bound)
}

/// The words before a value.
pub fn bound_prefix(is_lower_bound: bool) -> &'static str {
    if is_lower_bound { "at least " } else { "" }
}

/// The value of a metric as text, such as `at least 11.0 s`.
pub fn value_text(metric: &Metric) -> Option<String> {
    let (number, symbol) = metric.parts()?;
    Some(format!("{}{number} {symbol}", bound_prefix(metric.is_lower_bound)).trim_end().to_owned())
}
