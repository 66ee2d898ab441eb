//! The released module `metrics`, on top of `evaluation`.
#![deprecated = "use `evaluation` or `experiment::judge`"]

use netsplit_base::summary::{
    Chart, Curve, Histogram, Metric, NodeSummary, Polarity, RouteSummary,
};
use netsplit_base::time::Span;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{self, EvaluationContext, MetricDefinition};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_model::evaluation::{self, requests::Latencies};

#[derive(Clone, Copy, Debug)]
pub struct Definition {
    pub id: &'static str,
    pub name: &'static str,
    pub unit: Unit,
    pub better: Polarity,
    pub line: Option<(&'static str, &'static str)>,
    pub text: &'static str,
}

/// The metrics of the first release, with their current definitions.
pub const DEFINITIONS: [Definition; 24] = [
    definition("availability"),
    definition("goodput"),
    definition("p50"),
    definition("p99"),
    definition("amplification"),
    definition("stale_reads"),
    definition("cost"),
    definition("sagas_compensated"),
    definition("saga_p99"),
    definition("offered"),
    definition("throughput"),
    definition("worst_second"),
    definition("mean"),
    definition("p90"),
    definition("p999"),
    definition("fallbacks"),
    definition("wasted"),
    definition("unfinished"),
    definition("finished"),
    definition("visible_after"),
    definition("cost_per_million"),
    definition("leaderless"),
    definition("first_leader"),
    definition("terms"),
];

/// Looks a metric up at compile time, so removing a released metric fails the build.
const fn definition(id: &str) -> Definition {
    let mut groups = evaluation::ALL.as_slice();
    while let [group, later_groups @ ..] = groups {
        let mut group = *group;
        while let [observer, later_observers @ ..] = group {
            if let Some(metric) = find_metric(observer.metrics, id) {
                return Definition {
                    id: metric.id,
                    name: metric.name,
                    unit: metric.unit,
                    better: metric.better,
                    line: metric.line,
                    text: metric.text,
                };
            }
            group = later_observers;
        }
        groups = later_groups;
    }
    panic!("no observer defines this released metric")
}

const fn find_metric<'a>(
    mut metrics: &'a [MetricDefinition],
    id: &str,
) -> Option<&'a MetricDefinition> {
    while let [metric, rest @ ..] = metrics {
        if metric.id.as_bytes().eq_ignore_ascii_case(id.as_bytes()) {
            return Some(metric);
        }
        metrics = rest;
    }
    None
}

pub struct Measured {
    pub metrics: Vec<Metric>,
    pub latencies: Histogram,
    pub charts: Vec<Chart>,
    pub curves: Vec<Curve>,
}

pub fn measure(plan: &Plan, recording: &Recording) -> Measured {
    let facts = EvaluationContext::new(plan, recording);
    Measured {
        metrics: evaluation::measure(&facts),
        latencies: facts.get::<Latencies>().histogram.clone(),
        charts: evaluation::charts(&facts),
        curves: evaluation::curves(&facts),
    }
}

pub fn node_summaries(plan: &Plan, recording: &Recording) -> Vec<NodeSummary> {
    evaluation::node_summaries(&EvaluationContext::new(plan, recording))
}

pub fn route_summaries(plan: &Plan, recording: &Recording) -> Vec<RouteSummary> {
    evaluation::route_summaries(&EvaluationContext::new(plan, recording))
}

pub fn histogram(latencies: &[Span]) -> Histogram {
    observer::histogram(latencies)
}

pub fn quantiles<const N: usize>(values: &mut [Span], shares: [f64; N]) -> [Option<Span>; N] {
    observer::quantiles(values, shares)
}
