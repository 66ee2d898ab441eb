//! Judges an SLO by whole seeds. A busy queue makes many requests slow at once, so only its runs are independent draws.

use netsplit_base::summary::{CheckOutcome, Metric, ObjectiveResult, Summary};
use netsplit_base::unit::Unit;
use netsplit_engine::plan::{Comparison, Plan, Slo};

/// The utilisation from which the waits in a queue vary widely between runs.
const BUSY_UTILISATION: f64 = 0.7;
/// The seeds of a busy run. They meet an overload that one seed in seven starts, in 19 of 20 cases.
pub(super) const BUSY_SEEDS: usize = 20;
/// A duration above this ratio of its bound may exceed it on another seed.
const NEAR_RATIO: f64 = 1.0 / 3.0;
/// The seeds that suffice if no queue is busy, and their values leave a margin of this many standard deviations.
const MIN_SEEDS: usize = 3;
const MARGIN_DEVIATIONS: f64 = 6.0;
/// The standard errors that bound a mean, with about 97 % confidence.
const CONFIDENCE_ERRORS: f64 = 2.0;

/// The values of one SLO on several seeds, each as a ratio of what the SLO allows.
pub(super) struct Bursts {
    /// True if a queue has built up, so that a rare seed may overload it. No number of calm seeds then ends the check early.
    pub(super) is_busy: bool,
    /// Of the metric itself.
    values: Vec<f64>,
    /// Of the requests that miss the SLO, if it limits them, or else of the metric.
    usages: Vec<f64>,
}

impl Bursts {
    /// `None` if a pass of this run is far from its bound, and no queue is busy.
    pub(super) fn suspected(
        plan: &Plan,
        summary: &Summary,
        goal: &Slo,
        result: &ObjectiveResult,
    ) -> Option<Self> {
        let mut nodes = summary.nodes.iter().filter_map(|node| {
            let index = plan.shape.node(&node.node)?;
            Some((node, plan.settings[0].nodes[usize::from(index)].pool.slots?))
        });
        let is_busy = nodes.any(|(node, threads)| {
            node.utilisation >= Some(BUSY_UTILISATION) || node.queue_max > threads.max(2)
        });
        let mut bursts = Self { is_busy, values: Vec::new(), usages: Vec::new() };
        bursts.add(goal, result, &summary.metrics);
        let is_near = summary.metric(goal.id())?.unit == Unit::Seconds
            && *bursts.values.first()? > NEAR_RATIO;
        (is_busy || is_near).then_some(bursts)
    }

    pub(super) fn add(&mut self, goal: &Slo, result: &ObjectiveResult, metrics: &[Metric]) {
        let Slo::Metric { id, comparison, bound } = goal else { return };
        let value = metrics.iter().find(|metric| metric.id == *id).and_then(|metric| metric.value);
        let Some(value) = value else { return };
        let ratio = match comparison {
            _ if value == *bound => 1.0,
            Comparison::AtMost => value / bound,
            Comparison::AtLeast => bound / value,
        };
        let misses = result.sample.filter(|sample| sample.requests > 0).map(|sample| {
            sample.misses as f64 / (sample.allowed_miss_ratio * sample.requests as f64)
        });
        self.values.push(ratio.min(f64::from(u32::MAX)));
        self.usages.push(misses.unwrap_or(ratio).min(f64::from(u32::MAX)));
    }

    /// True if the SLO is missed on average, even if no request misses it on any seed to come.
    pub(super) fn is_refuted(&self) -> bool {
        self.usages.iter().sum::<f64>() > BUSY_SEEDS as f64
    }

    pub(super) fn needs_seed(&self) -> bool {
        let (mean, deviation) = mean_and_deviation(&self.values);
        self.is_busy || self.values.len() < MIN_SEEDS || mean + MARGIN_DEVIATIONS * deviation > 1.0
    }

    /// The outcome and its reason, unless the SLO is met on average with confidence. `failure` describes a seed on which it fails.
    pub(super) fn doubt(&self, failure: &str) -> Option<(CheckOutcome, String)> {
        let (mean, deviation) = mean_and_deviation(&self.usages);
        let seeds = self.usages.len();
        let failures = self.usages.iter().filter(|usage| **usage > 1.0).count();
        let text = format!("It is met on only {} of {seeds} seeds.", seeds - failures);
        if mean > 1.0 {
            return Some((CheckOutcome::No, format!("{text} {failure}")));
        }
        let upper_bound = mean + CONFIDENCE_ERRORS * deviation / (seeds as f64).sqrt();
        (upper_bound > 1.0).then(|| {
            (CheckOutcome::Undecided, format!("{text} Raise `duration` to settle it. {failure}"))
        })
    }
}

fn mean_and_deviation(values: &[f64]) -> (f64, f64) {
    let count = values.len() as f64;
    let mean = values.iter().sum::<f64>() / count;
    let squares = values.iter().map(|value| (value - mean) * (value - mean)).sum::<f64>();
    (mean, (squares / (count - 1.0).max(1.0)).sqrt())
}
