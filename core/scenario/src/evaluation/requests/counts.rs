//! Requests of the measured window, counted by how they ended.

use netsplit_engine::observer::{Derived, Facts, share};
use netsplit_engine::vocabulary::Outcome;

/// Requests of the measured window.
pub(super) struct Counts {
    /// All requests.
    pub(super) all: u64,
    /// Completed requests.
    pub(super) ended: u64,
    /// Successful requests, including fallbacks.
    successes: u64,
    /// Those that ended with a complete response: a success without a fallback, or a declined transaction.
    pub(super) full: u64,
    /// Requests that used a fallback.
    fallbacks: u64,
    /// The denominator of ratios: all requests, or only the completed ones in a truncated run.
    judged: u64,
}

impl Derived for Counts {
    fn of(facts: &Facts<'_>) -> Self {
        let mut counts = Self {
            all: 0,
            ended: 0,
            successes: 0,
            full: 0,
            fallbacks: 0,
            judged: 0,
        };
        for request in facts.measured() {
            counts.all += 1;
            counts.ended += u64::from(request.outcome.is_some());
            counts.successes += u64::from(request.is_success());
            counts.full +=
                u64::from(request.is_full() || request.outcome == Some(Outcome::Declined));
            counts.fallbacks += u64::from(request.outcome == Some(Outcome::Fallback));
        }
        for count in [
            &mut counts.all,
            &mut counts.ended,
            &mut counts.successes,
            &mut counts.full,
        ] {
            *count *= facts.recording.times();
        }
        counts.judged = match facts.recording.truncated {
            Some(_) => counts.ended,
            None => counts.all,
        };
        counts
    }
}

impl Counts {
    pub(super) fn availability(&self) -> Option<f64> {
        share(self.successes, self.judged)
    }

    pub(super) fn failed(&self) -> Option<f64> {
        share(self.judged - self.successes, self.judged)
    }

    pub(super) fn fallbacks(&self) -> Option<f64> {
        share(self.fallbacks, self.judged)
    }

    pub(super) fn unfinished(&self) -> u64 {
        self.all - self.ended
    }
}
