//! Finds the failed calls that their caller repeated, and fits a retry policy to them.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use super::statistics::{Sorted, rounded};
use crate::system_import::traces::{VisitId, Visits};

/// Maximum number of attempts that a scenario allows.
const MAX_ATTEMPTS: usize = 100;

/// A shorter delay before a retry is not a backoff, in nanoseconds.
const MIN_BACKOFF: u64 = 2_000_000;

/// The number of later calls that are searched for a retry; parallel calls may come between two attempts.
const LOOKAHEAD: usize = 32;

/// The next attempt after each failed attempt.
pub(super) type Repeats = BTreeMap<VisitId, VisitId>;

#[derive(Clone, Copy, Debug)]
pub(crate) struct Retry {
    /// The most attempts of one call.
    pub(crate) attempts: usize,
    /// True if a caller gave up after that many. Otherwise the real limit may be higher.
    pub(crate) is_limit: bool,
    /// True if attempts that fail independently explain the number of failed calls.
    pub(super) is_independent: bool,
    /// The median delays before the first two retries, in nanoseconds.
    delays: [u64; 2],
}

/// The retries of one endpoint. `requests` has the calls of each request to one node, in order.
pub(super) fn find(requests: &[&[VisitId]], visits: &Visits) -> Repeats {
    let mut previous = BTreeMap::new();
    // The numbers of requests and calls, without and with a repeat.
    let mut counts = [(0.0, 0.0); 2];
    for calls in requests {
        let before = previous.len();
        for (index, id) in calls.iter().enumerate() {
            let mut later = calls[index + 1..].iter().take(LOOKAHEAD);
            let is_retry = |next: &&VisitId| {
                visits[*id].is_repeated_by(&visits[**next]) && !previous.contains_key(*next)
            };
            if let Some(next) = later.find(is_retry) {
                previous.insert(*next, *id);
            }
        }
        let count = &mut counts[usize::from(previous.len() > before)];
        *count = (count.0 + 1.0, count.1 + calls.len() as f64);
    }
    // A retry is an extra call. The next iteration of a loop that ignores errors is not.
    let [plain, repeating] = counts;
    let extra = repeating.1 - repeating.0 * plain.1 / f64::max(plain.0, 1.0);
    if 2.0 * extra < previous.len() as f64 {
        previous.clear();
    }
    previous.into_iter().map(|(next, id)| (id, next)).collect()
}

impl Retry {
    /// `attempts` has all attempts between two nodes, in order. `None` if none was repeated.
    pub(super) fn fit(repeats: &Repeats, attempts: &[VisitId], visits: &Visits) -> Option<Self> {
        let (mut numbers, mut delays) = (BTreeMap::new(), [Vec::new(), Vec::new()]);
        for (id, next) in repeats {
            let number: usize = numbers.get(id).copied().unwrap_or(1);
            numbers.insert(*next, number + 1);
            let end = visits[*id].start.saturating_add(visits[*id].observed);
            if let Some(delays) = delays.get_mut(number - 1) {
                delays.push(visits[*next].start.saturating_sub(end));
            }
        }
        let max = *numbers.values().max()?;
        let errors = attempts.iter().filter(|id| visits[**id].is_error).count();
        let calls = (attempts.len() - repeats.len()) as f64;
        let expected = calls * libm::pow(errors as f64 / attempts.len() as f64, max as f64);
        let (failed, tolerance) = match errors - repeats.len() {
            0 => (0.0, 1.0),
            failed => (failed as f64, 1.0 + 2.0 * expected.sqrt()),
        };
        Some(Self {
            attempts: max.min(MAX_ATTEMPTS),
            is_limit: (numbers.iter()).any(|(id, number)| *number == max && visits[*id].is_error),
            is_independent: (failed - expected).abs() <= tolerance,
            delays: delays.map(|delays| Sorted::of(delays).quantile(0.5)),
        })
    }

    /// The `retry` of a call policy.
    pub(super) fn settings(self) -> Value {
        let [first, second] = self.delays;
        if first < MIN_BACKOFF {
            return json!({ "attempts": self.attempts });
        }
        let factor = ((10.0 * second as f64 / first as f64).round() / 10.0).clamp(1.0, 100.0);
        let cap = rounded(first.max(second).max(10_000_000_000)).to_string();
        let base = rounded(first).to_string();
        json!({ "attempts": self.attempts, "backoff": "exponential", "base": base, "factor": factor, "cap": cap })
    }
}
