//! Helpers that plan and run scenarios in tests.

use std::sync::Arc;

use netsplit_base::params::Issues;
use netsplit_base::random::Seed;
use netsplit_base::summary::{CheckOutcome, Summary};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_engine::simulation::Simulation;
use netsplit_scenario::runner::{self, Run};
use netsplit_scenario::scenario::Document;
use serde_json::Value;

/// The plan of a document.
///
/// # Errors
/// Every validation error in the scenario.
pub fn plan(document: &Document) -> Result<Arc<Plan>, Issues> {
    Ok(Arc::new(runner::plan(document)?))
}

/// Creates a simulation that has not started yet.
///
/// # Panics
/// If the document is refused.
pub fn simulation(document: &Document, seed: u32) -> Simulation {
    let plan = plan(document).expect("the document was accepted before");
    Simulation::new(plan, Seed(u64::from(seed)))
}

/// The recording of a run.
///
/// # Panics
/// If the document is refused.
pub fn record(document: &Document, seed: u32) -> Recording {
    simulation(document, seed).run()
}

/// Runs a document that was written for a test.
///
/// # Panics
/// If the document is refused.
pub fn run(document: &Document, seed: u32) -> Run {
    runner::run(document, seed)
        .unwrap_or_else(|issues| panic!("refused: {issues}\n{}", document.pretty()))
}

/// A document from JSON that was written for a test.
///
/// # Panics
/// If it is not a JSON object.
pub fn document(value: Value) -> Document {
    Document::from_value(value).expect("written for a test")
}

/// Every metric, verdict and node summary of a run, as (name, debug text).
pub fn figures(summary: &Summary) -> Vec<(String, String)> {
    let metrics =
        summary.metrics.iter().map(|metric| (metric.id.clone(), format!("{:?}", metric.value)));
    let verdicts =
        summary.verdicts.iter().map(|verdict| (verdict.id.clone(), format!("{:?}", verdict.holds)));
    let nodes =
        summary.nodes.iter().map(|node| (format!("node {}", node.node), format!("{node:?}")));
    metrics.chain(verdicts).chain(nodes).collect()
}

/// The SLOs that a run does not pass, each with its result message.
pub fn broken(run: &Run) -> Vec<(String, String)> {
    let objectives = run.summary.objectives.iter();
    let unmet_slos = objectives.filter(|objective| objective.holds != CheckOutcome::Yes);
    unmet_slos.map(|objective| (objective.want.clone(), objective.says.clone())).collect()
}
