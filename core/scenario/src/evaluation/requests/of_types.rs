//! Metrics per request type.

use std::rc::Rc;

use netsplit_base::params::capital;
use netsplit_base::summary::{Line, Metric};
use netsplit_engine::observer::{Derived, Facts, MetricDefinition};

use super::charts::Ends;
use super::counts::{Counts, Totals};
use super::{METRICS, P95};

/// The metrics that are also measured per request type: availability, goodput, and the latencies p50, p99 and p95.
pub fn measured() -> &'static [MetricDefinition] {
    const MEASURED: [MetricDefinition; 5] = [METRICS[0], METRICS[1], METRICS[2], METRICS[3], P95];
    &MEASURED
}

/// The requests of each of the scenario's request types.
struct ByType(Vec<Rc<Counts>>);

impl Derived for ByType {
    fn of(facts: &Facts<'_>) -> Self {
        let totals = facts.get::<Totals>();
        let types = totals.0.types[1..].chunks(1);
        Self(
            types
                .map(|totals| Rc::new(Counts::new(facts, totals)))
                .collect(),
        )
    }
}

/// Splits a metric id such as `p99 of search` into its metric and the requests that it covers.
pub(in crate::evaluation) fn select<'a>(
    facts: &Facts<'_>,
    id: &'a str,
) -> Option<(&'a str, Rc<Counts>)> {
    let Some((metric, name)) = id.split_once(" of ") else {
        return Some((id, facts.get::<Counts>()));
    };
    let mut names = facts.plan.request_types.iter();
    let index = names.position(|type_name| type_name == name)?;
    Some((metric, Rc::clone(&facts.get::<ByType>().0[index])))
}

/// Computes the metrics of each request type, such as `p99 of search`.
pub fn metrics(facts: &Facts<'_>) -> Vec<Metric> {
    let mut metrics = Vec::new();
    let types = facts.get::<ByType>();
    for (name, counts) in facts.plan.request_types.iter().zip(&types.0) {
        let latency = |index| {
            (
                counts.latency_stats().quantile(index),
                counts.with_failures(),
            )
        };
        let values = [
            (counts.availability(), counts.without_pending()),
            (counts.goodput(facts), None),
            latency(0),
            latency(3),
            latency(2),
        ];
        for (definition, (value, note)) in measured().iter().zip(values) {
            metrics.push(Metric {
                id: format!("{} of {name}", definition.id),
                name: format!("{} for {}", definition.name, capital(name)),
                value,
                unit: definition.unit,
                definition: format!("For `{name}` requests only. {}", definition.text),
                better: definition.better,
                note,
                line: None,
            });
        }
    }
    metrics
}

/// The availability of each type over time.
pub(super) fn lines(facts: &Facts<'_>) -> Vec<Line> {
    let totals = facts.get::<Totals>();
    let types = totals.0.types[1..].chunks(1);
    let line = |(name, totals)| Line::new(name, Ends::new(totals).availability(facts));
    facts
        .plan
        .request_types
        .iter()
        .zip(types)
        .map(line)
        .collect()
}
