//! The error budget of an availability SLO, and its burn rate (Beyer et al. 2018, "The Site Reliability Workbook", chapter 5, "Alerting on
//! SLOs").
//!
//! ```text
//! availability >= 99 %   -> one request in 100 may fail
//! burn rate              =  share that failed / share that may fail     1: the budget is just used up
//! ```

use netsplit_base::summary::{Line, Polarity};
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    ChartDefinition, DisplayPriority, EvaluationContext, MetricDefinition, Observer, TimeAxis,
    no_note, ratio,
};
use netsplit_engine::plan::{Comparison, Plan, Slo};

use super::charts::CompletionCounts;
use super::counts::MeasuredRequests;

/// The error budget of a scenario that has one.
pub(in crate::evaluation) const ERROR_BUDGET: Observer = Observer {
    metrics: &[
        MetricDefinition {
            id: "error_budget",
            name: "Error budget used",
            unit: Unit::Share,
            better: Polarity::Lower,
            shown: DisplayPriority::Later,
            line: Some(("burn_rate", "since the start")),
            text: "Error budget used: failed requests in the measurement window, as a percentage of the failures that the availability SLO allows. Using more than 100 % of the error budget means that the SLO is missed.",
            applies: has_budget,
            measure: budget_used,
            note: no_note,
        },
        MetricDefinition {
            id: "burn_rate",
            name: "Peak burn rate",
            unit: Unit::Times,
            better: Polarity::Lower,
            shown: DisplayPriority::Later,
            line: Some(("burn_rate", "burn rate")),
            text: "Peak burn rate: the error rate in the worst second, divided by the error rate that the availability SLO allows. At a constant burn rate of 1, the error budget runs out exactly at the end of the SLO period.",
            applies: has_budget,
            measure: |facts| {
                Some(
                    (1.0 - super::worst_second_availability(facts)?)
                        / allowed_failure_ratio(facts.plan)?,
                )
            },
            note: no_note,
        },
    ],
    charts: &[ChartDefinition {
        id: "burn_rate",
        title: "Error budget burn rate",
        unit: Unit::Times,
        applies: has_budget,
        lines: budget_lines,
    }],
    ..Observer::NONE
};

/// The failure ratio that the strictest availability SLO allows, if it is above zero.
pub(in crate::evaluation) fn allowed_failure_ratio(plan: &Plan) -> Option<f64> {
    let ratios = plan.goals.iter().filter_map(|(_, goal)| match goal {
        Slo::Metric { id, comparison: Comparison::AtLeast, bound }
            if id == "availability" && *bound < 1.0 =>
        {
            Some(1.0 - bound)
        }
        Slo::Metric { .. } | Slo::Verdict(_) => None,
    });
    ratios.reduce(f64::min)
}

fn has_budget(plan: &Plan) -> bool {
    allowed_failure_ratio(plan).is_some()
}

fn budget_used(facts: &EvaluationContext<'_>) -> Option<f64> {
    Some(facts.get::<MeasuredRequests>().failure_ratio()? / allowed_failure_ratio(facts.plan)?)
}

fn budget_lines(facts: &EvaluationContext<'_>) -> Vec<Line> {
    let Some(allowed) = allowed_failure_ratio(facts.plan) else {
        return Vec::new();
    };
    let ends = facts.get::<CompletionCounts>();
    let time_axis = TimeAxis::of(facts.recording);
    let failed: Vec<u64> = ends.failures().collect();
    let failure_ratios = time_axis.shares(&failed, &ends.completed);
    let burn_rates = failure_ratios.into_iter().map(|share| share / allowed).collect();
    let bins = failed.iter().zip(&ends.completed);
    let sums = bins.scan((0, 0), |sum, (failed, total)| {
        *sum = (sum.0 + failed, sum.1 + total);
        Some(*sum)
    });
    let cumulative = std::iter::once((0, 0))
        .chain(sums)
        .map(|(failed, total)| ratio(failed as f64, total as f64) / allowed);
    vec![Line::new("burn rate", burn_rates), Line::new("since the start", cumulative.collect())]
}
