//! Durations that the end of a run cuts off (right censoring), such as the latency of an event that is still waiting.
//!
//! A metric counts such a duration until the end of the run, which makes it a lower bound. An SLO must also hold in the worst case.

use std::cell::Cell;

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
    facts.recording.end + FOREVER * u64::from(is_worst_case(facts))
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
