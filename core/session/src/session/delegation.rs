//! Shares the further seeds of a finding with a second session, the helper, which runs in another worker.
//!
//! A run is a pure function of its key, so the finding does not depend on which session computes a run. The helper has one run at a time. The
//! session never waits for it: it works on later seeds meanwhile, and on the helper's own run if no other is left.

use netsplit_analysis::experiment::store::{Detail, PlannedRun, RunKey, RunStore};
use netsplit_scenario::scenario::scenario_text::ScenarioText;

use super::Response;
use crate::finding::FindingJob;

/// What a session knows of its helper.
#[derive(Default)]
pub(super) enum Helper {
    #[default]
    Absent,
    Idle,
    /// It computes the run with this key.
    Busy(RunKey),
}

impl Helper {
    /// Gives an idle helper the first run that the finding may need. `texts` are the designs before and after the change.
    pub(super) fn delegate(
        &mut self,
        job: &FindingJob,
        texts: [&ScenarioText; 2],
        store: &RunStore,
    ) -> Option<Response> {
        let Self::Idle = self else { return None };
        let (side, run) =
            missing_runs(job, store).find(|(_, run)| !store.is_computing(&run.key))?;
        let request = Response::Delegate(texts[side].clone(), run.key.seed);
        *self = Self::Busy(run.key);
        Some(request)
    }

    /// The run to work on while the finding waits for the helper.
    pub(super) fn run_meanwhile(&self, job: &FindingJob, store: &RunStore) -> Option<PlannedRun> {
        let Self::Busy(key) = self else { return None };
        job.awaited_run().filter(|awaited| awaited.key == *key)?;
        missing_runs(job, store).map(|(_, run)| run).find(|run| run.key != *key)
    }

    /// Ends the helper's task, and returns the key of its run.
    pub(super) fn finish(&mut self) -> Option<RunKey> {
        match std::mem::replace(self, Self::Idle) {
            Self::Busy(key) => Some(key),
            Self::Absent | Self::Idle => None,
        }
    }
}

fn missing_runs<'a>(
    job: &'a FindingJob,
    store: &'a RunStore,
) -> impl Iterator<Item = (usize, PlannedRun)> + 'a {
    job.further_runs().filter(|(_, run)| store.peek(&run.key, Detail::Answers).is_none())
}
