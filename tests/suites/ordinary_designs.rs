//! Typical beginner designs give realistic results.

mod balancing;
mod caches;
mod defaults;
mod metrics;
mod properties;
mod zones;

use netsplit_base::summary::Summary;
use netsplit_scenario::runner;
use netsplit_tests::labs;
use serde_json::Value;

fn summarise(scenario: &Value, seed: u32) -> Summary {
    runner::summarise(&labs::document(scenario.clone()), seed)
        .unwrap_or_else(|issues| panic!("refused: {issues}\n{scenario}"))
}

fn metric(summary: &Summary, id: &str) -> f64 {
    let entry = summary.metrics.iter().find(|metric| metric.id == id);
    let value = entry.and_then(|metric| metric.value);
    value.unwrap_or_else(|| panic!("the run has no value for {id}"))
}

fn utilisation(summary: &Summary, node: &str) -> f64 {
    let node_summary = summary.nodes.iter().find(|row| row.node == node);
    let value = node_summary.and_then(|row| row.utilisation);
    value.unwrap_or_else(|| panic!("{node} has no utilisation"))
}
