//! Functions over runs.

mod chance;
mod claims;
mod inconclusive;
pub mod inevitable;
mod judge;
mod leftovers;
mod lint;
#[cfg(test)]
pub(crate) mod measured;
mod mishaps;
mod request_goal;
pub mod search;
pub mod seeds;
pub mod sweep;
#[cfg(test)]
mod tests;
mod trial;
mod tries;
mod violated;
mod why;

pub use chance::Chance;
pub use claims::{ClaimGroup, ClaimResult, ClaimRun, claim_results, validate_claims};
pub use inconclusive::{Inconclusive, InconclusiveCause, InconclusiveCount, InconclusiveRuns};
pub use judge::{judge, objective};
pub(crate) use leftovers::drop_leftovers;
pub use lint::lint;
pub use mishaps::mishaps;
pub use request_goal::RequestGoal;
pub use trial::{Experiment, OtherLuck, Trial, TrialNumber, TrialResult};
pub use tries::validate_tries;
pub use why::{Inquiry, explain, waterfall, why};

use std::sync::Arc;

use crate::luck::Seed;
use crate::nodes::Simulation;
use crate::observers;
use crate::params::Issues;
use crate::plan::{Catalogue, Plan};
use crate::recording::{Level, Recording};
use crate::scenario::Document;
use crate::summary::Summary;

#[doc(hidden)]
pub use crate::deprecated::experiment::*;

/// A run that has ended.
#[derive(Clone, Debug)]
pub struct Run {
    /// Plan of the run.
    pub plan: Arc<Plan>,
    /// Observations.
    pub recording: Arc<Recording>,
    /// Metrics, charts and verdicts.
    pub summary: Summary,
}

/// Names that an objective may use.
pub fn catalogue() -> Catalogue {
    Catalogue {
        metrics: observers::metrics()
            .map(|metric| (metric.id, metric.unit))
            .collect(),
        of_types: observers::requests::measured_of_types()
            .iter()
            .map(|metric| metric.id)
            .collect(),
        verdicts: observers::verdicts().map(|verdict| verdict.id).collect(),
    }
}

/// Reads, checks and resolves a document.
///
/// # Errors
/// All problems: where, what was found, what is allowed.
pub fn plan(document: &Document) -> Result<Plan, Issues> {
    Ok(Plan {
        limits: document.limits(),
        ..Plan::new(&*document.scenario()?, &catalogue())?
    })
}

/// Runs a scenario to its end.
///
/// # Errors
/// All problems of the scenario.
pub fn run(document: &Document, seed: u32) -> Result<Run, Issues> {
    run_sampled(document, seed, None)
}

/// The same, keeping only one request in `sample` if that is given.
///
/// # Errors
/// All problems of the scenario.
pub fn run_sampled(document: &Document, seed: u32, sample: Option<u32>) -> Result<Run, Issues> {
    let plan = Arc::new(plan(document)?);
    let recording = simulation(&plan, seed, sample).run();
    let summary = judge(&plan, &recording);
    Ok(Run {
        plan,
        recording: Arc::new(recording),
        summary,
    })
}

/// The simulation of a plan. One that keeps only one request in `sample` is meant to be large, so it has no budget of events.
pub fn simulation(plan: &Arc<Plan>, seed: u32, sample: Option<u32>) -> Simulation {
    let (plan, seed) = (Arc::clone(plan), Seed(u64::from(seed)));
    match sample {
        None => Simulation::new(plan, seed),
        Some(of) => Simulation::at_level(plan, seed, Level::Sample(of)).with_budget(u64::MAX),
    }
}

/// Runs a scenario for its summary alone: no trace is kept, and in the end nothing but the summary.
///
/// # Errors
/// Everything that is wrong with the scenario.
pub fn summarise(document: &Document, seed: u32) -> Result<Summary, Issues> {
    Ok(summarise_plan(&Arc::new(plan(document)?), seed))
}

/// Runs a plan for its summary alone. After planning, nothing can fail.
pub fn summarise_plan(plan: &Arc<Plan>, seed: u32) -> Summary {
    judge(plan, &record(plan, seed, Level::Totals))
}

fn record(plan: &Arc<Plan>, seed: u32, level: Level) -> Recording {
    Simulation::at_level(Arc::clone(plan), Seed(u64::from(seed)), level).run()
}
