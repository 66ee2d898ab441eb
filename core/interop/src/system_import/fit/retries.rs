//! Finds the failed calls that their caller repeated, and fits a retry policy to them.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use super::statistics::{SortedSamples, rounded_span};
use crate::system_import::traces::{VisitId, Visits};

/// Maximum number of attempts that a scenario allows.
const MAX_ATTEMPTS: usize = 100;

/// The minimum delay before a retry that counts as a backoff, in nanoseconds.
const MIN_BACKOFF: u64 = 2_000_000;

/// The number of later calls that are searched for a retry; parallel calls may come between two attempts.
const LOOKAHEAD: usize = 32;

/// Maps each failed attempt to the attempt that retried it.
pub(super) type RetriedAttempts = BTreeMap<VisitId, VisitId>;

#[derive(Clone, Copy, Debug)]
pub(crate) struct Retry {
    /// The highest number of attempts observed for one call.
    pub(crate) max_attempts: usize,
    /// True if a caller gave up after `max_attempts` attempts. Otherwise the real limit may be higher.
    pub(crate) is_limit: bool,
    /// True if attempts that fail independently explain the number of failed calls.
    pub(super) is_independent: bool,
    /// The median delays before the first two retries, in nanoseconds.
    median_delay_nanos: [u64; 2],
}

/// Finds the retries of one endpoint. `requests` lists each request's calls to one node, in order.
pub(super) fn find_retries(requests: &[&[VisitId]], visits: &Visits) -> RetriedAttempts {
    let mut previous_attempts = BTreeMap::new();
    // `(requests, calls)` totals: first for requests without a retry, then for requests with one.
    let mut counts = [(0.0, 0.0); 2];
    for calls in requests {
        let retries_before = previous_attempts.len();
        for (index, id) in calls.iter().enumerate() {
            let mut later_calls = calls[index + 1..].iter().take(LOOKAHEAD);
            let is_retry = |next: &&VisitId| {
                visits[*id].is_retried_by(&visits[**next]) && !previous_attempts.contains_key(*next)
            };
            if let Some(next) = later_calls.find(is_retry) {
                previous_attempts.insert(*next, *id);
            }
        }
        let count = &mut counts[usize::from(previous_attempts.len() > retries_before)];
        *count = (count.0 + 1.0, count.1 + calls.len() as f64);
    }
    // A real retry adds a call to the request. Without extra calls, these are iterations of a loop that ignores errors.
    let [without_retries, with_retries] = counts;
    let extra_calls =
        with_retries.1 - with_retries.0 * without_retries.1 / f64::max(without_retries.0, 1.0);
    if 2.0 * extra_calls < previous_attempts.len() as f64 {
        previous_attempts.clear();
    }
    previous_attempts.into_iter().map(|(next, id)| (id, next)).collect()
}

impl Retry {
    /// Fits a retry policy to `attempts`, which lists all attempts between two nodes in order. Returns `None` if there were no retries.
    pub(super) fn fit(
        repeats: &RetriedAttempts,
        attempts: &[VisitId],
        visits: &Visits,
    ) -> Option<Self> {
        let mut attempt_numbers = BTreeMap::new();
        let mut delays = [Vec::new(), Vec::new()];
        for (id, next) in repeats {
            let attempt_number: usize = attempt_numbers.get(id).copied().unwrap_or(1);
            attempt_numbers.insert(*next, attempt_number + 1);
            let end = visits[*id].start.saturating_add(visits[*id].caller_duration);
            if let Some(delays) = delays.get_mut(attempt_number - 1) {
                delays.push(visits[*next].start.saturating_sub(end));
            }
        }
        let max_attempts = *attempt_numbers.values().max()?;
        let error_count = attempts.iter().filter(|id| visits[**id].is_error).count();
        let call_count = (attempts.len() - repeats.len()) as f64;
        let expected_failures =
            call_count * libm::pow(error_count as f64 / attempts.len() as f64, max_attempts as f64);
        let (failed_calls, tolerance) = match error_count - repeats.len() {
            0 => (0.0, 1.0),
            count => (count as f64, 1.0 + 2.0 * expected_failures.sqrt()),
        };
        Some(Self {
            max_attempts: max_attempts.min(MAX_ATTEMPTS),
            is_limit: (attempt_numbers.iter())
                .any(|(id, number)| *number == max_attempts && visits[*id].is_error),
            is_independent: (failed_calls - expected_failures).abs() <= tolerance,
            median_delay_nanos: delays.map(|delays| SortedSamples::of(delays).quantile(0.5)),
        })
    }

    /// The `retry` of a call policy.
    pub(super) fn settings(self) -> Value {
        let [first_delay, second_delay] = self.median_delay_nanos;
        if first_delay < MIN_BACKOFF {
            return json!({ "attempts": self.max_attempts });
        }
        let factor =
            ((10.0 * second_delay as f64 / first_delay as f64).round() / 10.0).clamp(1.0, 100.0);
        let cap = rounded_span(first_delay.max(second_delay).max(10_000_000_000)).to_string();
        let base = rounded_span(first_delay).to_string();
        json!({ "attempts": self.max_attempts, "backoff": "exponential", "base": base, "factor": factor, "cap": cap })
    }
}
