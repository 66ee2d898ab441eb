//! Splits one result of one run into all its measured parts.

use netsplit_base::time::Instant;
use netsplit_model::internal::cause::{Cause, Witness};

use super::super::words;
use super::evidence::split_metric_id;
use super::latency::{self, LatencyBand};
use super::profile::{Profile, Trace};
use super::tally::CauseTotals;

/// The contribution of one cause to a metric.
#[derive(Clone, Debug)]
pub struct CausePart {
    /// The mechanism and its place.
    pub cause: Cause,
    /// The fraction of the metric's harm or latency.
    pub ratio: f64,
    /// For a latency: the mean seconds per request.
    pub seconds: Option<f64>,
    /// The times of the traced occurrences.
    pub times: Vec<Instant>,
    /// The activity of a latency, or the predicate of a harm.
    pub phrase: String,
}

impl Profile {
    /// The parts of the metric `id`, largest first. Their ratios add up to 1. A verdict has those of the harm that violates it.
    pub(crate) fn cause_parts(&self, id: &str) -> Vec<CausePart> {
        let ((base, kind), shape) = (split_metric_id(id), &self.plan.shape);
        let traces = LatencyBand::of(base, kind).zip(self.metric_value(id)).map_or_else(
            Vec::new,
            |(band, value)| {
                let traces = band.representative_traces(self, value);
                if band.statistic == "mean" { traces } else { near_percentile(traces, value) }
            },
        );
        let harm = self.harm_of(id);
        let mut totals = match harm {
            Some(harm) => self.totals_by_cause(harm, kind),
            None => latency::mean_time_by_cause(self, &traces),
        };
        let (total, mut parts) = (totals.total(), Vec::new());
        while let Some(next) = totals.largest_growth_since(&CauseTotals::default()) {
            totals.remove(&next);
            let (cause, amount) = (next.cause, next.high_amount);
            let (phrase, witnesses): (_, Vec<Witness>) = match harm {
                Some(harm) => (words::state(cause.mechanism), self.witnesses(harm, kind, cause)),
                None => (
                    cause.mechanism.delay().map(words::activity),
                    latency::witnesses(&traces, cause),
                ),
            };
            let phrase = phrase.as_deref().unwrap_or("have no measured cause");
            parts.push(CausePart {
                cause,
                ratio: amount / total,
                seconds: harm.is_none().then_some(amount),
                times: witnesses.iter().map(|witness| witness.at).collect(),
                phrase: next.with_retries(&self.retries, shape).fill_in_place(phrase, shape),
            });
        }
        parts.sort_by(|left, right| right.ratio.total_cmp(&left.ratio));
        parts
    }
}

/// Drops outliers until the mean latency is within 3 % of the percentile. `traces` must be sorted by distance from `latency`.
fn near_percentile(mut traces: Vec<&Trace>, latency: f64) -> Vec<&Trace> {
    let mean = |traces: &[&Trace]| {
        traces.iter().map(|trace| trace.latency).sum::<f64>() / traces.len() as f64
    };
    while traces.len() > 1 && (mean(&traces) - latency).abs() > 0.03 * latency {
        traces.pop();
    }
    traces
}
