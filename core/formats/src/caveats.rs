//! Runs the case of a Markdown block for a checker that pools several seeds.

use std::sync::Arc;

use netsplit_base::summary::Summary;
use netsplit_engine::observer::Facts;
use netsplit_engine::plan::{Plan, RunLimits};
use netsplit_engine::recording::Level;
use netsplit_model::internal::Caveats;
use netsplit_model::runner;

use crate::block::Case;

/// Like [`Case::run`], with the caveats of each expectation. An expectation that an SLO fails has none.
pub fn run_case(case: &Case, seed: u32, limits: RunLimits) -> (Summary, Vec<Caveats>) {
    let plan = Arc::new(Plan {
        limits,
        ..case.plan.clone()
    });
    let recording = runner::record(&plan, seed, Level::Totals);
    let all = Caveats::of_slos(&Facts::new(&plan, &recording));
    let caveats = case.expectations.iter().map(|own| {
        let index = plan.goals.iter().position(|(want, _)| *want == own.text);
        index.map(|index| all[index].clone()).unwrap_or_default()
    });
    (runner::judge(&plan, &recording), caveats.collect())
}
