//! Latencies in the measured window, for all requests and for successful ones.

use netsplit_base::summary::Histogram;
use netsplit_base::time::Span;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{Derived, Facts, histogram, quantiles};
use netsplit_engine::recording::ClientRequest;

use super::counts::Counts;

/// The request latencies in the measurement window.
pub struct Latencies {
    /// Latencies of all requests. An unfinished request counts with its age.
    pub(super) all: Spread,
    /// Latencies of successful requests.
    pub(super) successes: Spread,
    /// The latency distribution of all requests.
    pub histogram: Histogram,
}

/// The mean and quantiles of a set of latencies.
#[derive(Clone, Copy)]
pub(super) struct Spread {
    /// Their mean, in seconds.
    pub(super) mean: Option<f64>,
    /// Quantiles: 50 %, 90 %, 95 %, 99 %, 99.9 %.
    quantiles: [Option<Span>; 5],
}

impl Derived for Latencies {
    fn of(facts: &Facts<'_>) -> Self {
        let waited = |request: &ClientRequest| request.latency_until(facts.recording.end);
        let mut latencies: Vec<_> = facts.measured().iter().map(waited).collect();
        let mut successes = of_successes(facts.measured());
        let histogram = histogram(&latencies);
        let all = Spread::of(&mut latencies);
        Self {
            histogram,
            all,
            // Most runs are without failures.
            successes: if successes.len() == latencies.len() {
                all
            } else {
                Spread::of(&mut successes)
            },
        }
    }
}

impl Spread {
    fn of(latencies: &mut [Span]) -> Self {
        Self {
            mean: mean(latencies),
            quantiles: quantiles(latencies, [0.5, 0.9, 0.95, 0.99, 0.999]),
        }
    }

    /// The quantile at an index, in seconds.
    pub(super) fn quantile(&self, place: usize) -> Option<f64> {
        self.quantiles[place].map(Span::as_secs)
    }
}

/// The failure ratio as text, if it exceeds 1 %.
fn failed(facts: &Facts<'_>) -> Option<String> {
    const MANY: f64 = 0.01;
    let failed = facts.get::<Counts>().failed().filter(|share| *share > MANY);
    failed.map(|share| Unit::Share.print(share))
}

/// The note that a latency metric includes failed requests.
pub(super) fn of_failures(facts: &Facts<'_>) -> Option<String> {
    failed(facts)
        .map(|share| format!("This latency includes the {share} of requests that failed, using each request's time to failure."))
}

/// The note that a latency metric excludes failed requests.
pub(super) fn without_failures(facts: &Facts<'_>) -> Option<String> {
    failed(facts).map(|share| format!("This latency excludes the {share} of requests that failed."))
}

/// Latencies of successful requests, in the order of arrival.
pub fn of_successes(requests: &[ClientRequest]) -> Vec<Span> {
    let successful = requests.iter().filter(|request| request.is_success());
    successful.filter_map(ClientRequest::latency).collect()
}

fn mean(latencies: &[Span]) -> Option<f64> {
    let total: u128 = latencies.iter().map(|latency| u128::from(latency.0)).sum();
    (!latencies.is_empty()).then(|| total as f64 / latencies.len() as f64 / 1e9)
}
