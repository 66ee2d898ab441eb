//! Simulates the run of a study whose caveats are reported.

use std::sync::Arc;

use netsplit_base::internal::Caveat;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Level;
use netsplit_scenario::internal::{evaluate, skip_fault_free_run};
use netsplit_scenario::runner::record;

use super::Run;
use super::seeds::{Design, RunResults};
use crate::internal::default_caveats;

/// Simulates one run of a study, and returns it with all its caveats.
pub(crate) fn diagnosed_run(plan: &Arc<Plan>, seed: u32) -> (Run, Vec<Caveat>) {
    let recording = Arc::new(record(plan, seed, Level::Full));
    let facts = EvaluationContext::new(plan, &recording);
    skip_fault_free_run(&facts);
    let (summary, mut caveats) = evaluate(&facts);
    let run = Run { plan: Arc::clone(plan), recording: Arc::clone(&recording), summary };
    caveats.extend(default_caveats(&run, seed));
    (run, caveats)
}

/// Like [`Design::run`], or [`Design::run_for`] if `metrics` are given, with the caveats of the run.
pub fn run_design_with_caveats(
    design: &Design,
    seed: u32,
    metrics: Option<&[&str]>,
) -> (RunResults, Vec<Caveat>) {
    let (run, caveats) = diagnosed_run(&design.0, seed);
    let ids = metrics.map(|metrics| design.with_slo_metrics(metrics));
    (
        Design::evaluate_facts(&EvaluationContext::new(&run.plan, &run.recording), ids.as_deref()),
        caveats,
    )
}
