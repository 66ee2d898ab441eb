//! Metrics per request type.

use std::rc::Rc;

use netsplit_base::result_names::split_metric_id;
use netsplit_base::summary::{Line, Metric};
use netsplit_engine::observer::{Derived, EvaluationContext, MetricDefinition};

use super::charts::CompletionCounts;
use super::counts::{MeasuredRequests, Totals};
use super::{METRICS, P95};
use crate::scenario::phrase::scope_title;

/// The metrics that are also measured per request type: availability, goodput, and the latencies p50, p99 and p95.
pub fn measured() -> &'static [MetricDefinition] {
    const PER_TYPE_METRICS: [MetricDefinition; 5] =
        [METRICS[0], METRICS[1], METRICS[2], METRICS[3], P95];
    &PER_TYPE_METRICS
}

/// The requests of each of the scenario's request types.
struct CountsByType(Vec<Rc<MeasuredRequests>>);

impl Derived for CountsByType {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let totals = facts.get::<Totals>();
        let types = totals.0.types[1..].chunks(1);
        Self(types.map(|totals| Rc::new(MeasuredRequests::new(facts, totals))).collect())
    }
}

/// Splits a metric id such as `p99 of search` into its metric and the requests that it covers.
pub(in crate::evaluation) fn resolve_metric_id<'a>(
    facts: &EvaluationContext<'_>,
    id: &'a str,
) -> Option<(&'a str, Rc<MeasuredRequests>)> {
    let (metric, name) = split_metric_id(id);
    Some((metric, MeasuredRequests::of_type(facts, name)?))
}

impl MeasuredRequests {
    /// The requests of one type, or all of them.
    pub(in crate::evaluation) fn of_type(
        facts: &EvaluationContext<'_>,
        name: Option<&str>,
    ) -> Option<Rc<Self>> {
        let Some(name) = name else { return Some(facts.get()) };
        let index = facts.plan.request_types.iter().position(|type_name| type_name == name)?;
        Some(Rc::clone(&facts.get::<CountsByType>().0[index]))
    }
}

/// Computes the metrics of each request type, such as `p99 of search`.
pub fn metrics(facts: &EvaluationContext<'_>) -> Vec<Metric> {
    let mut metrics = Vec::new();
    let counts_by_type = facts.get::<CountsByType>();
    for (name, counts) in facts.plan.request_types.iter().zip(&counts_by_type.0) {
        let latency =
            |index| (counts.latency_stats().quantile(index), counts.failures_included_note());
        let values = [
            (counts.availability(), counts.pending_excluded_note()),
            (counts.goodput(facts), None),
            latency(0),
            latency(3),
            latency(2),
        ];
        for (definition, (value, note)) in measured().iter().zip(values) {
            metrics.push(Metric {
                id: format!("{} of {name}", definition.id),
                name: format!("{} for {}", definition.name, scope_title(name)),
                value,
                is_lower_bound: false,
                extra_decimals: 0,
                unit: definition.unit,
                definition: format!("For `{name}` requests only. {}", definition.text),
                better: definition.better,
                note,
                line: (definition.id == "availability")
                    .then(|| (definition.id.to_owned(), name.clone())),
            });
        }
    }
    metrics
}

/// The availability of each type over time.
pub(super) fn availability_lines(facts: &EvaluationContext<'_>) -> Vec<Line> {
    let totals = facts.get::<Totals>();
    let types = totals.0.types[1..].chunks(1);
    let line =
        |(name, totals)| Line::new(name, CompletionCounts::new(facts, totals).availability(facts));
    facts.plan.request_types.iter().zip(types).map(line).collect()
}
