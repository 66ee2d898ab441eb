//! Latencies in the measured window, for all requests and for successful ones.

use netsplit_base::summary::Histogram;
use netsplit_base::time::Span;
use netsplit_base::unit::Unit;
use netsplit_engine::internal::LatencySet;
use netsplit_engine::observer::{Derived, Facts};
use netsplit_engine::recording::ClientRequest;

use super::counts::Counts;

/// The id of each percentile, and the ratio of the requests that it covers.
pub(in crate::evaluation) const PERCENTILES: [(&str, f64); 5] = [
    ("p50", 0.5),
    ("p90", 0.9),
    ("p95", 0.95),
    ("p99", 0.99),
    ("p999", 0.999),
];

/// The request latencies in the measurement window.
#[non_exhaustive]
pub struct Latencies {
    /// The latency distribution of all requests.
    pub histogram: Histogram,
}

impl Derived for Latencies {
    fn of(facts: &Facts<'_>) -> Self {
        Self {
            histogram: facts.get::<Counts>().latencies.histogram(),
        }
    }
}

/// The mean and quantiles of a set of latencies.
#[derive(Clone, Copy)]
pub(super) struct Spread {
    /// Their mean, in seconds.
    pub(super) mean: Option<f64>,
    /// In the order of [`PERCENTILES`].
    quantiles: [Option<Span>; 5],
}

impl Spread {
    fn of(latencies: &LatencySet) -> Self {
        Self {
            mean: latencies.mean(),
            quantiles: latencies.clone().quantiles(PERCENTILES.map(|own| own.1)),
        }
    }

    /// The quantile at an index, in seconds.
    pub(super) fn quantile(&self, place: usize) -> Option<f64> {
        self.quantiles[place].map(Span::as_secs)
    }
}

impl Counts {
    pub(super) fn spread(&self) -> &Spread {
        self.spreads[0].get_or_init(|| Spread::of(&self.latencies))
    }

    pub(super) fn success_spread(&self) -> &Spread {
        // Most runs are without failures.
        if self.successes == self.all {
            return self.spread();
        }
        self.spreads[1].get_or_init(|| Spread::of(&self.success_latencies))
    }

    /// The failure ratio as text, if it exceeds 1 %.
    fn many_failed(&self) -> Option<String> {
        const MANY: f64 = 0.01;
        let failed = self.failed().filter(|share| *share > MANY);
        failed.map(|share| Unit::Share.print(share))
    }

    /// The note that a latency metric includes failed requests.
    pub(super) fn with_failures(&self) -> Option<String> {
        let share = self.many_failed()?;
        Some(format!(
            "This latency includes the {share} of requests that failed, using each request's time to failure."
        ))
    }
}

pub(super) fn of_failures(facts: &Facts<'_>) -> Option<String> {
    facts.get::<Counts>().with_failures()
}

/// The note that a latency metric excludes failed requests.
pub(super) fn without_failures(facts: &Facts<'_>) -> Option<String> {
    let share = facts.get::<Counts>().many_failed()?;
    Some(format!(
        "This latency excludes the {share} of requests that failed."
    ))
}

/// Latencies of successful requests, in the order of arrival.
pub fn of_successes(requests: &[ClientRequest]) -> Vec<Span> {
    let successful = requests.iter().filter(|request| request.is_success());
    successful.filter_map(ClientRequest::latency).collect()
}
