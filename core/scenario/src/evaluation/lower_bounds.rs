//! Finds the durations that the end of a run has cut off.

use netsplit_base::result_names::split_metric_id;
use netsplit_base::summary::Metric;
use netsplit_engine::observer::EvaluationContext;

use super::incident::{is_incident_metric, may_cost_more};
use super::requests::{PERCENTILES, resolve_metric_id};
use crate::cause::Family;
use crate::censoring::{in_worst_case, is_worst_case};
use crate::node_kinds::topics;
use crate::results::Declaration;

/// The factor by which unfinished work may raise a value that still counts as measured. A few unfinished items only move a percentile by a few ranks.
const TOLERANCE_FACTOR: f64 = 1.05;

pub(super) fn mark(facts: &EvaluationContext<'_>, metrics: &mut [Metric]) {
    if is_worst_case(facts) {
        return;
    }
    for metric in metrics {
        if let Some(value) = metric.value
            && worst_case(facts, &metric.id, value) > Some(TOLERANCE_FACTOR * value)
        {
            metric.is_lower_bound = true;
        }
    }
}

/// The value of a metric if unfinished work never ended; `None` if that would not change it.
fn worst_case(facts: &EvaluationContext<'_>, id: &str, value: f64) -> Option<f64> {
    let result = Declaration::of(id).filter(|result| result.is_censorable())?;
    if result.family == Family::Latency {
        worst_latency(facts, id, value)
    } else if is_incident_metric(id) {
        may_cost_more(facts).then_some(f64::INFINITY)
    } else if let (metric, topic @ Some(_)) = split_metric_id(id) {
        in_worst_case(facts, || topics::value(facts, metric, topic))
    } else {
        let definition = super::metrics().find(|definition| definition.id == id)?;
        in_worst_case(facts, || (definition.measure)(facts))
    }
}

/// A latency of client requests if the overdue ones never ended.
fn worst_latency(facts: &EvaluationContext<'_>, id: &str, value: f64) -> Option<f64> {
    let (statistic, counts) =
        resolve_metric_id(facts, id).filter(|(_, counts)| !counts.overdue_ages.is_empty())?;
    let ratio = |count: usize| count as f64 / counts.total as f64;
    match PERCENTILES.iter().find(|(name, _)| *name == statistic) {
        Some((_, rank)) if rank + ratio(counts.overdue_ages.len()) <= 1.0 => {
            let younger = counts.overdue_ages.iter().filter(|age| age.as_secs() <= value);
            let [latency] = counts.latencies.clone().quantiles([rank + ratio(younger.count())]);
            Some(latency?.as_secs())
        }
        _ => Some(f64::INFINITY),
    }
}
