//! Metrics per request type.

use netsplit_base::summary::{Line, Metric};
use netsplit_engine::observer::{Facts, MetricDefinition};
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::RequestKind;

use super::charts::availability;
use super::{METRICS, P95};

/// The metrics that are also measured per request type: availability, goodput, and the latencies p50, p99 and p95.
pub fn measured() -> &'static [MetricDefinition] {
    const MEASURED: [MetricDefinition; 5] = [METRICS[0], METRICS[1], METRICS[2], METRICS[3], P95];
    &MEASURED
}

/// A recording with only the client requests of one type, and nothing that they caused.
fn only(facts: &Facts<'_>, kind: RequestKind) -> Recording {
    let recording = facts.recording;
    let kinds = recording.kinds.iter().zip(&recording.operations);
    let own = kinds.filter(|(own, _)| **own == kind);
    Recording {
        end: recording.end,
        truncated: recording.truncated,
        bin: recording.bin,
        sampled: recording.sampled,
        operations: own.map(|(_, operation)| *operation).collect(),
        ..Recording::default()
    }
}

/// The scenario's request types, each with its name.
fn types<'a>(facts: &Facts<'a>) -> impl Iterator<Item = (RequestKind, &'a str)> {
    let names = facts.plan.request_types.iter().map(String::as_str);
    (1..).map(RequestKind).zip(names)
}

/// Computes the metrics of each request type, such as `p99 of search`.
pub fn metrics(facts: &Facts<'_>) -> Vec<Metric> {
    let of = |(kind, name)| {
        let recording = only(facts, kind);
        let facts = Facts::new(facts.plan, &recording);
        let metric = |definition: &MetricDefinition| {
            let metric = definition.of(&facts)?;
            Some(Metric {
                id: format!("{} of {name}", metric.id),
                name: format!("{} ({name})", metric.name),
                definition: format!("For `{name}` requests only. {}", metric.definition),
                line: None,
                ..metric
            })
        };
        measured().iter().filter_map(metric).collect::<Vec<_>>()
    };
    types(facts).flat_map(of).collect()
}

/// The availability of each type over time.
pub(super) fn lines(facts: &Facts<'_>) -> Vec<Line> {
    let line = |(kind, name)| {
        let recording = only(facts, kind);
        let facts = Facts::new(facts.plan, &recording);
        Line::new(name, availability(&facts))
    };
    types(facts).map(line).collect()
}
