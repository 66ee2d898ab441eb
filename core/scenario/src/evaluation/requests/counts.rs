//! The requests of the measurement window, counted by outcome: all together, and by request type.

use std::cell::OnceCell;

use netsplit_base::time::Span;
use netsplit_engine::observer::{Derived, EvaluationContext, checked_ratio};
use netsplit_engine::recording::latency_set::LatencySet;
use netsplit_engine::recording::totals::{RequestTotals, TypeTotals};

use super::in_flight::GracePeriods;
use super::latency::LatencyStats;

/// The totals of a run's requests.
pub(in crate::evaluation) struct Totals(pub(in crate::evaluation) RequestTotals);

impl Derived for Totals {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        Self(RequestTotals::of(facts))
    }
}

/// Requests of the measurement window.
#[derive(Default)]
pub(in crate::evaluation) struct MeasuredRequests {
    /// All requests.
    pub(in crate::evaluation) total: u64,
    /// Completed requests.
    pub(in crate::evaluation) ended: u64,
    /// Successful requests, including fallbacks.
    pub(in crate::evaluation) successes: u64,
    /// Requests that used a fallback.
    pub(in crate::evaluation) fallbacks: u64,
    /// The denominator of ratios: all requests except those whose outcome is unknown.
    pub(in crate::evaluation) known_outcomes: u64,
    /// The ages of the unfinished requests that count as failed.
    pub(in crate::evaluation) overdue_ages: Vec<Span>,
    /// The ages of the unfinished requests that are only as slow as usual.
    pub(in crate::evaluation) pending_ages: Vec<Span>,
    /// Latencies of all requests. An unfinished request counts with its age.
    pub(in crate::evaluation) latencies: LatencySet,
    pub(in crate::evaluation) success_latencies: LatencySet,
    pub(super) cached_stats: [OnceCell<LatencyStats>; 2],
}

impl Derived for MeasuredRequests {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        Self::new(facts, &facts.get::<Totals>().0.types)
    }
}

impl MeasuredRequests {
    pub(super) fn new(facts: &EvaluationContext<'_>, types: &[TypeTotals]) -> Self {
        let mut counts = Self::default();
        for totals in types {
            counts.success_latencies.merge(&totals.successes);
            counts.latencies.merge(&totals.successes);
            counts.latencies.merge(&totals.failures);
            counts.fallbacks += totals.fallbacks;
        }
        counts.successes = counts.success_latencies.count();
        counts.ended = counts.latencies.count();
        counts.total = counts.ended;
        for request in types.iter().flat_map(|totals| &totals.unfinished) {
            let age = facts.recording.end - request.arrived;
            counts.total += 1;
            counts.latencies.push(age);
            if facts.get::<GracePeriods>().covers(age) {
                counts.pending_ages.push(age);
            } else if facts.recording.truncated.is_none() {
                counts.overdue_ages.push(age);
            }
        }
        counts.known_outcomes = counts.ended + counts.overdue_ages.len() as u64;
        counts
    }

    pub(in crate::evaluation) fn availability(&self) -> Option<f64> {
        checked_ratio(self.successes, self.known_outcomes)
    }

    pub(in crate::evaluation) fn failure_ratio(&self) -> Option<f64> {
        checked_ratio(self.known_outcomes - self.successes, self.known_outcomes)
    }

    pub(super) fn fallback_ratio(&self) -> Option<f64> {
        checked_ratio(self.fallbacks, self.known_outcomes)
    }

    pub(super) fn unfinished(&self) -> u64 {
        self.total - self.ended
    }

    /// Complete responses per second: successes without a fallback, and declined transactions. Pending requests are extrapolated.
    pub(super) fn goodput(&self, facts: &EvaluationContext<'_>) -> Option<f64> {
        let pending_ratio =
            checked_ratio(self.pending_ages.len() as u64, self.known_outcomes).unwrap_or(0.0);
        Some(facts.rate(self.successes - self.fallbacks)? * (1.0 + pending_ratio))
    }

    /// The note on a metric that leaves out the pending requests.
    pub(super) fn pending_excluded_note(&self) -> Option<String> {
        let count = Some(self.pending_ages.len()).filter(|count| *count > 0)?;
        Some(format!(
            "This excludes requests that were still in flight at the end and no slower than usual (requests: {count}). To include them, raise `cool_down` and `duration` by the same amount."
        ))
    }
}
