//! Latencies in the measured window, for all requests and for successful ones.

use netsplit_base::summary::Histogram;
use netsplit_base::time::Span;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{Derived, EvaluationContext};
use netsplit_engine::recording::ClientRequest;
use netsplit_engine::recording::latency_set::LatencySet;

use super::counts::MeasuredRequests;

/// The id of each percentile, and the ratio of the requests that it covers.
pub(in crate::evaluation) const PERCENTILES: [(&str, f64); 5] =
    [("p50", 0.5), ("p90", 0.9), ("p95", 0.95), ("p99", 0.99), ("p999", 0.999)];

/// The request latencies in the measurement window.
#[non_exhaustive]
pub(crate) struct Latencies {
    /// The latency distribution of all requests.
    pub histogram: Histogram,
}

impl Derived for Latencies {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        Self { histogram: facts.get::<MeasuredRequests>().latencies.histogram() }
    }
}

/// The mean and quantiles of a set of latencies.
#[derive(Clone, Copy)]
pub(super) struct LatencyStats {
    /// The mean latency, in seconds.
    pub(super) mean: Option<f64>,
    /// The quantiles, in the order of [`PERCENTILES`].
    quantiles: [Option<Span>; 5],
}

impl LatencyStats {
    fn of(latencies: &LatencySet) -> Self {
        Self {
            mean: latencies.mean(),
            quantiles: latencies.clone().quantiles(PERCENTILES.map(|(_, ratio)| ratio)),
        }
    }

    /// The quantile at an index, in seconds.
    pub(super) fn quantile(&self, index: usize) -> Option<f64> {
        self.quantiles[index].map(Span::as_secs)
    }
}

impl MeasuredRequests {
    pub(super) fn latency_stats(&self) -> &LatencyStats {
        self.cached_stats[0].get_or_init(|| LatencyStats::of(&self.latencies))
    }

    pub(super) fn success_latency_stats(&self) -> &LatencyStats {
        // Most runs have no failures, so the statistics of all requests can be reused.
        if self.successes == self.total {
            return self.latency_stats();
        }
        self.cached_stats[1].get_or_init(|| LatencyStats::of(&self.success_latencies))
    }

    /// The failure ratio as text, if it exceeds 1 %.
    fn notable_failure_ratio(&self) -> Option<String> {
        const NOTABLE_RATIO: f64 = 0.01;
        let failure_ratio = self.failure_ratio().filter(|share| *share > NOTABLE_RATIO);
        failure_ratio.map(|share| Unit::Share.print(share))
    }

    /// The note that a latency metric includes failed requests.
    pub(super) fn failures_included_note(&self) -> Option<String> {
        let percentage = self.notable_failure_ratio()?;
        Some(format!("It includes the {percentage} that failed."))
    }
}

pub(super) fn failures_included_note(facts: &EvaluationContext<'_>) -> Option<String> {
    facts.get::<MeasuredRequests>().failures_included_note()
}

/// The note that a latency metric excludes failed requests.
pub(super) fn failures_excluded_note(facts: &EvaluationContext<'_>) -> Option<String> {
    let percentage = facts.get::<MeasuredRequests>().notable_failure_ratio()?;
    Some(format!("This latency excludes the {percentage} of requests that failed."))
}

/// Latencies of successful requests, in the order of arrival.
pub fn of_successes(requests: &[ClientRequest]) -> Vec<Span> {
    let successful = requests.iter().filter(|request| request.is_success());
    successful.filter_map(ClientRequest::latency).collect()
}
