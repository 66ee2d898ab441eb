//! Tells slow requests from hung ones among those that are in flight at the end of a run.
//!
//! A healthy service that is slower than the cool-down always leaves measured requests unfinished. They are *pending*, and count as
//! neither successes nor failures. All other unfinished requests are *overdue*, and count as failed.

use netsplit_base::time::Span;
use netsplit_engine::observer::{Derived, EvaluationContext, TimeAxis};
use netsplit_engine::plan::sliders::injected_faults;
use netsplit_engine::recording::latency_set::LatencySet;

use super::counts::Totals;

/// The factor by which a healthy request may be slower than all before it, and by which a steady concurrency may rise.
const TOLERANCE_FACTOR: f64 = 1.25;

/// The highest latency that is usual in a run: that of the slowest success before the first fault. An early fault leaves few of those, so
/// it is at least the p90 of all successes.
pub(in crate::evaluation) struct UsualLatency(pub(in crate::evaluation) Span);

impl Derived for UsualLatency {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let slowest = facts.get::<Totals>().0.before_faults.slowest;
        Self(slowest.max(success_quantile(facts, 0.9)))
    }
}

fn success_quantile(facts: &EvaluationContext<'_>, share: f64) -> Span {
    let mut successes = LatencySet::default();
    for totals in &facts.get::<Totals>().0.types {
        successes.merge(&totals.successes);
    }
    let [quantile] = successes.quantiles([share]);
    quantile.unwrap_or(Span::ZERO)
}

/// The ages up to which an unfinished request may just be slow. Both are zero if the system is falling behind.
#[derive(Default)]
pub(in crate::evaluation) struct GracePeriods {
    /// The age below which a request is pending; zero if a late fault may have affected such requests.
    pub(in crate::evaluation) max_pending_age: Span,
    /// The age below which a request may still succeed, judging by the slowest success.
    pub(in crate::evaluation) max_success_age: Span,
}

impl Derived for GracePeriods {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let end = facts.recording.end;
        if facts.recording.truncated.is_some() || !is_steady(facts) {
            return Self::default();
        }
        let usual_latency = facts.get::<UsualLatency>().0.scaled(TOLERANCE_FACTOR);
        let mut faults = injected_faults(facts.plan).filter(|fault| fault.does_something());
        let has_late_fault =
            faults.any(|fault| fault.from < end && end - fault.from <= usual_latency);
        Self {
            max_pending_age: if has_late_fault { Span::ZERO } else { usual_latency },
            max_success_age: usual_latency
                .max(success_quantile(facts, 1.0).scaled(TOLERANCE_FACTOR)),
        }
    }
}

impl GracePeriods {
    pub(in crate::evaluation) fn covers(&self, age: Span) -> bool {
        age < self.max_pending_age
    }
}

/// True if about as many requests are in flight at the end as in the middle half of the run. An overload doubles their number.
fn is_steady(facts: &EvaluationContext<'_>) -> bool {
    let recording = facts.recording;
    let shape = &facts.plan.shape;
    let bins = TimeAxis::of(recording).bins();
    let middle = bins / 4..bins - bins / 4;
    let processes = shape.processes.iter().zip(&recording.processes);
    let clients = processes.filter(|(process, _)| shape.traits[usize::from(process.node)].sends);
    let bins = clients.flat_map(|(_, series)| &series.bins[middle.clone()]);
    let area: f64 = bins.map(|bin| bin.busy_area as f64).sum();
    let usual_concurrency = area / (recording.bin.0 as f64 * middle.len() as f64);
    recording.in_flight as f64
        <= TOLERANCE_FACTOR * usual_concurrency + 3.0 * usual_concurrency.sqrt() + 1.0
}
