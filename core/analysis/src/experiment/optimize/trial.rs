//! One run of one design, reduced to the few values that the optimizer needs.

use netsplit_base::summary::CheckOutcome;
use netsplit_base::unit::Unit;
use netsplit_engine::plan::{Comparison, Slo};
use netsplit_scenario::censoring::{has_lower_bound, value_text};
use netsplit_scenario::evaluation::backlog::Backlog;
use netsplit_scenario::scenario::Document;
use serde::{Deserialize, Serialize};

use super::DEFAULT_COST_METRIC;
use super::validate::require_fault_targets;
use crate::experiment::seeds::{Design, RunResults};

/// A run that the optimizer needs. It is self-contained, so any thread or worker can evaluate it.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct DesignTrial {
    #[serde(with = "crate::experiment::trial::text")]
    pub(super) document: Document,
    pub(super) settings: Vec<(String, String)>,
    pub(super) seed: u32,
    pub(super) cost: String,
    pub(super) latency: String,
}

/// The result of a [`DesignTrial`]: a run, or the reason why the design is invalid.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Measurement(pub(super) Result<RunSample, String>);

/// The measurements that the optimizer keeps from one run.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub(super) struct RunSample {
    pub(super) seed: u32,
    /// The combined outcome of all SLOs, as `netsplit run` reports it. A backlog that keeps growing also counts as a failure.
    pub(super) holds: CheckOutcome,
    pub(super) cost: Option<f64>,
    /// True if the cost is the same on every seed.
    pub(super) is_cost_fixed: bool,
    pub(super) latency: Option<f64>,
    #[serde(default)]
    pub(super) is_latency_lower_bound: bool,
    /// Why the run did not pass.
    pub(super) reasons: Vec<String>,
    /// Distance from passing: each SLO adds between 0 and 1.
    pub(super) shortfall: f64,
    /// Verdicts that failed, whether or not an SLO requires them.
    pub(super) failed_verdicts: Vec<String>,
}

impl DesignTrial {
    /// Validates and simulates the design, and returns its measurements.
    pub fn evaluate(&self) -> Measurement {
        let design = Design::with(&self.document, &self.settings).and_then(require_fault_targets);
        let sample = design.map(|design| self.measure_design(&design));
        Measurement(sample.map_err(|issues| issues.to_string()))
    }

    fn measure_design(&self, design: &Design) -> RunSample {
        let plan = design.plan();
        let (answers, backlog) = design.run_for_capacity(self.seed, &[&self.cost, &self.latency]);
        let is_cost_fixed = self.cost == DEFAULT_COST_METRIC && plan.deployments.is_empty();
        let cost = if is_cost_fixed { Some(plan.price) } else { answers.value(&self.cost) };
        let outcomes = answers.holds.iter().map(|(_, holds)| *holds);
        let objectives = plan.goals.iter().zip(outcomes);
        let mut unmet_requirements: Vec<_> = objectives
            .filter(|(_, holds)| *holds != CheckOutcome::Yes)
            .map(|((want, goal), holds)| UnmetRequirement::for_slo(want, goal, holds, &answers))
            .collect();
        if unmet_requirements.iter().all(|miss| miss.outcome != CheckOutcome::No) {
            if !unmet_requirements.is_empty() && plan.assumptions.capacity.is_some() {
                unmet_requirements = vec![UnmetRequirement::assumed_capacity()];
            }
            unmet_requirements.extend(backlog.as_ref().map(UnmetRequirement::growing_backlog));
        }
        if answers.is_truncated() {
            unmet_requirements.retain(|miss| miss.outcome == CheckOutcome::No);
            unmet_requirements
                .push(UnmetRequirement::inconclusive("the run hit a limit".to_owned()));
        } else if cost.is_none() {
            let reason = format!("{} was not measured", self.cost);
            unmet_requirements.push(UnmetRequirement::inconclusive(reason));
        }
        if unmet_requirements.is_empty() && answers.missed_a_fault() {
            let reason = "no target of a fault existed while it was active";
            unmet_requirements.push(UnmetRequirement::inconclusive(reason.to_owned()));
        }
        let verdicts = answers.holds.iter().skip(plan.goals.len());
        let verdict_failures = verdicts.filter(|(_, holds)| *holds == CheckOutcome::No);
        RunSample {
            seed: self.seed,
            holds: CheckOutcome::all(unmet_requirements.iter().map(|miss| miss.outcome)),
            cost,
            is_cost_fixed,
            latency: answers.value(&self.latency),
            is_latency_lower_bound: has_lower_bound(&answers.metrics, &self.latency),
            shortfall: unmet_requirements.iter().map(|miss| miss.threshold_distance).sum(),
            reasons: unmet_requirements.into_iter().map(|miss| miss.reason).collect(),
            failed_verdicts: verdict_failures.map(|(name, _)| name.clone()).collect(),
        }
    }
}

/// A requirement that a run did not meet.
struct UnmetRequirement {
    outcome: CheckOutcome,
    reason: String,
    /// Relative distance from the threshold, from 0 to 1.
    threshold_distance: f64,
}

impl UnmetRequirement {
    fn inconclusive(reason: String) -> Self {
        Self { outcome: CheckOutcome::Undecided, reason, threshold_distance: 1.0 }
    }

    /// An inconclusive result caused by assumed capacity. Its distance is 0 because no SLO failed, so the design ranks ahead of any failed design.
    fn assumed_capacity() -> Self {
        Self {
            threshold_distance: 0.0,
            ..Self::inconclusive("the result depends on assumed capacity".to_owned())
        }
    }

    fn growing_backlog(backlog: &Backlog) -> Self {
        Self {
            outcome: CheckOutcome::No,
            reason: backlog.to_string(),
            threshold_distance: backlog.growth / (backlog.growth + 1.0),
        }
    }

    fn for_slo(want: &str, goal: &Slo, holds: CheckOutcome, answers: &RunResults) -> Self {
        if holds == CheckOutcome::Undecided {
            let warning = answers.warnings.iter().find(|warning| warning.is_about(Some(want)));
            let reason = warning.map(|it| format!(". {}", it.text.trim_end_matches('.')));
            return Self::inconclusive(format!(
                "{want} is inconclusive{}",
                reason.unwrap_or_default()
            ));
        }
        let (reason, distance) = match value_and_distance(goal, answers) {
            Some((value, distance)) => (format!("{want} failed with {value}"), distance),
            None => (format!("{want} failed"), 1.0),
        };
        Self { outcome: holds, reason, threshold_distance: distance }
    }
}

/// The printed value of an SLO's metric, and its relative distance from the threshold.
fn value_and_distance(goal: &Slo, answers: &RunResults) -> Option<(String, f64)> {
    let Slo::Metric { id, comparison, bound } = goal else {
        return None;
    };
    let metric = answers.metrics.iter().find(|metric| metric.id == *id)?;
    let value = metric.value?;
    // Availability is compared by error budget: 99 % is far from 99.9 %.
    let scale = if metric.unit == Unit::Share && *comparison == Comparison::AtLeast {
        1.0 - value
    } else {
        value.abs().max(bound.abs())
    };
    // With a bound of 0 or 100 %, the gap equals `scale`, so every distance would be 1. The epsilon makes a larger gap give a larger distance.
    let distance = ((value - bound).abs() / (scale + 1e-6)).min(1.0);
    Some((value_text(metric)?, distance))
}
