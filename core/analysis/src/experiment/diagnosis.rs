//! Simulates the run of a study whose caveats are reported.

use std::sync::Arc;

use netsplit_base::summary::Summary;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Level;
use netsplit_scenario::evaluation::fault_free::skip_fault_free_run;
use netsplit_scenario::runner::record;
use netsplit_scenario::runner::{Run, evaluate};

use super::seeds::{Design, RunResults};
use crate::diagnosis::answer::default_caveats;

/// Simulates one run of a study, whose caveats include those about unset defaults.
pub(crate) fn diagnosed_run(plan: &Arc<Plan>, seed: u32) -> Run {
    let recording = Arc::new(record(plan, seed, Level::Full));
    let facts = EvaluationContext::new(plan, &recording);
    skip_fault_free_run(&facts);
    let summary = evaluate(&facts);
    let mut run = Run { plan: Arc::clone(plan), recording: Arc::clone(&recording), summary };
    let defaults = default_caveats(&run, seed);
    run.summary.edit_caveats(|caveats| caveats.extend(defaults));
    run
}

impl Design {
    /// Like [`Self::run`], or [`Self::run_for`] if `metrics` are given. It also evaluates and diagnoses the whole run, for its summary.
    pub fn run_diagnosed(&self, seed: u32, metrics: Option<&[&str]>) -> (RunResults, Summary) {
        let Run { plan, recording, summary } = diagnosed_run(&self.0, seed);
        let ids = metrics.map(|metrics| self.with_slo_metrics(metrics));
        (Self::evaluate_facts(&EvaluationContext::new(&plan, &recording), ids.as_deref()), summary)
    }
}
