//! The job that simulates one design on one seed, for a comparison.

use std::sync::Arc;

use netsplit_base::summary::Summary;
use netsplit_base::topology::Topology;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::Plan;
use netsplit_scenario::evaluation::fault_free::skip_fault_free_run;
use netsplit_scenario::evaluation::harm_list::HarmList;
use netsplit_scenario::evaluation::recordings::Recordings;
use netsplit_scenario::runner::{Run, evaluate_trial};
use serde::{Deserialize, Serialize};

use super::measurements::Measurements;
use crate::executor::{Job, JobRequest, Outcome, Work};
use crate::experiment::diagnosis::diagnosed_run;
use crate::experiment::store::PlannedRun;

/// A run to simulate.
pub struct RunJob {
    pub(crate) run: PlannedRun,
    pub(crate) recordings: Recordings,
}

/// What a comparison reads of a run.
#[derive(Clone, Serialize, Deserialize)]
pub struct RunOutcome {
    /// It lacks the charts, curves, timelines and topology, which are large.
    pub(crate) summary: Summary,
    pub(super) measurements: Arc<Measurements>,
}

impl RunJob {
    /// The compiled scenario that this job simulates.
    pub fn plan(&self) -> &Plan {
        &self.run.plan
    }

    /// Like [`Job::run`], but also diagnoses the run, so that its caveats include those about unset defaults.
    pub fn run_diagnosed(&self) -> Outcome {
        let run = diagnosed_run(&self.run.plan, self.run.key.seed);
        Outcome::Run(RunOutcome::of_run(&run).into())
    }
}

impl Job for RunJob {
    fn run(&self) -> Outcome {
        let PlannedRun { key, plan } = &self.run;
        let recording = self.recordings.record(plan, key.seed);
        let facts = EvaluationContext::new(plan, &recording);
        self.recordings.offer_to(&facts);
        Outcome::Run(RunOutcome::of_trial(&facts).into())
    }

    fn request(&self) -> JobRequest {
        let key = &self.run.key;
        JobRequest { scenario: key.scenario.clone(), seed: key.seed, work: Work::Run }
    }

    fn as_run(&self) -> Option<&RunJob> {
        Some(self)
    }
}

impl RunOutcome {
    /// Evaluates a recording, without the cost of its incidents.
    pub(crate) fn of_trial(facts: &EvaluationContext<'_>) -> Self {
        skip_fault_free_run(facts);
        Self::new(evaluate_trial(facts), facts)
    }

    pub(super) fn of_run(run: &Run) -> Self {
        Self::new(run.summary.clone(), &EvaluationContext::new(&run.plan, &run.recording))
    }

    fn new(summary: Summary, facts: &EvaluationContext<'_>) -> Self {
        let summary = Summary {
            charts: Vec::new(),
            topology: Topology::default(),
            curves: Vec::new(),
            state_timelines: Vec::new(),
            ..summary
        };
        Self { summary, measurements: Arc::new(Measurements::of(facts)) }
    }

    pub(crate) fn harms(&self) -> &HarmList {
        &self.measurements.harms
    }
}
