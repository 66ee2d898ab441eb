//! Runs a scenario from its document to its summary: plan, simulate, evaluate.

pub mod bounds;
mod cache_errors;
pub mod caveats;
pub(crate) mod evaluate;
mod hidden_causes;
mod model_limits;

pub use evaluate::{
    evaluate, evaluate_recording, evaluate_trial, measured_objective, objective, objective_of,
};

use std::sync::Arc;

use netsplit_base::params::Issues;
use netsplit_base::random::Seed;
use netsplit_base::summary::Summary;
use netsplit_engine::plan::{Catalogue, Plan};
use netsplit_engine::recording::{Level, Recording};
use netsplit_engine::simulation::Simulation;

use crate::evaluation;
use crate::results::Declaration;
use crate::scenario::Document;

/// A finished simulation run, with its recording and results.
#[derive(Clone, Debug)]
pub struct Run {
    /// The compiled scenario that was simulated.
    pub plan: Arc<Plan>,
    /// The recording of the run.
    pub recording: Arc<Recording>,
    /// The run's results: metrics, charts and the outcomes of checks.
    pub summary: Summary,
}

/// The ids of all metrics and verdicts (built-in checks) that an SLO may refer to.
pub fn catalogue() -> Catalogue {
    Catalogue {
        metrics: evaluation::metrics().map(|metric| (metric.id, metric.unit)).collect(),
        of_types: evaluation::requests::measured_of_types()
            .iter()
            .map(|metric| metric.id)
            .chain(Declaration::all().filter(|result| result.is_per_topic).map(|result| result.id))
            .collect(),
        verdicts: evaluation::verdicts().map(|verdict| verdict.id).collect(),
    }
}

/// Validates a document and compiles it to a plan.
///
/// # Errors
/// All validation errors, each with its path and the expected and found values.
pub fn plan(document: &Document) -> Result<Plan, Issues> {
    let scenario = document.scenario()?;
    let mut plan = crate::planner::plan(&scenario, &catalogue())?;
    plan.limits = document.limits();
    let split_pools = crate::planner::split_pools::notices(document, &scenario, &plan);
    plan.notices.extend(split_pools);
    plan.notices.extend(crate::scenario::needs::no_effect_notices(document, &scenario));
    plan.notices
        .extend(crate::planner::unused_traffic::overridden_key_notices(document, &scenario));
    let inheritance = document.inheritance();
    plan.notices.retain(|notice| inheritance.source_of(&notice.path).is_none());
    crate::assumptions::attach_to_plan(document, &scenario, &mut plan);
    Ok(plan)
}

/// Runs a scenario to its end.
///
/// # Errors
/// Returns all validation errors if the scenario is invalid.
pub fn run(document: &Document, seed: u32) -> Result<Run, Issues> {
    run_sampled(document, seed, None)
}

/// Like [`run`], but with `sample` set to `Some(n)` it records only one in `n` requests.
///
/// # Errors
/// Returns all validation errors if the scenario is invalid.
pub fn run_sampled(document: &Document, seed: u32, sample: Option<u32>) -> Result<Run, Issues> {
    let plan = Arc::new(plan(document)?);
    let recording = simulation(&plan, seed, sample).run();
    let summary = evaluate_recording(&plan, &recording);
    Ok(Run { plan, recording: Arc::new(recording), summary })
}

/// Creates a simulation of `plan`. With `sample` set to `Some(n)`, it records one in `n` requests and has no event limit.
pub fn simulation(plan: &Arc<Plan>, seed: u32, sample: Option<u32>) -> Simulation {
    let plan = Arc::clone(plan);
    let seed = Seed(u64::from(seed));
    match sample {
        None => Simulation::new(plan, seed),
        Some(interval) => {
            Simulation::at_level(plan, seed, Level::Sample(interval)).with_budget(u64::MAX)
        }
    }
}

/// Runs a scenario without a trace and returns only its summary.
///
/// # Errors
/// Returns all validation errors if the scenario is invalid.
pub fn summarise(document: &Document, seed: u32) -> Result<Summary, Issues> {
    Ok(summarise_plan(&Arc::new(plan(document)?), seed))
}

/// Runs an already validated plan, and returns only its summary.
pub fn summarise_plan(plan: &Arc<Plan>, seed: u32) -> Summary {
    evaluate_recording(plan, &record(plan, seed, Level::Totals))
}

/// Runs a plan and records it at the given level of detail.
pub fn record(plan: &Arc<Plan>, seed: u32, level: Level) -> Recording {
    Simulation::at_level(Arc::clone(plan), Seed(u64::from(seed)), level).run()
}
