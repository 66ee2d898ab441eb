//! Shares the further seeds of a finding with helpers, which are sessions in other workers.
//!
//! A run is a pure function of its key, so the finding does not depend on which session computes a run. A helper has one run at a time. The
//! session never waits for one: it works on later seeds meanwhile, and on a helper's own run if no other is left.

use netsplit_analysis::experiment::store::{Detail, PlannedRun, RunKey, RunStore};
use netsplit_scenario::scenario::scenario_text::ScenarioText;
use serde::{Deserialize, Serialize};

use super::Response;
use crate::finding::FindingJob;

/// Identifies a helper's run while it is under way.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Ticket(u32);

/// A request to a helper to simulate one scenario with one seed.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct DelegatedRun {
    pub(super) ticket: Ticket,
    pub(super) scenario: ScenarioText,
    pub(super) seed: u32,
}

/// The run of each helper, by its ticket; `None` if it is idle.
#[derive(Default)]
pub(super) struct Helpers(Vec<Option<RunKey>>);

impl Helpers {
    pub(super) fn new(count: u32) -> Self {
        Self(vec![None; count as usize])
    }

    /// Gives an idle helper the first run that the finding may need. `texts` are the designs before and after the change.
    pub(super) fn delegate(
        &mut self,
        job: &FindingJob,
        texts: [&ScenarioText; 2],
        store: &RunStore,
    ) -> Option<Response> {
        let idle = self.0.iter().position(Option::is_none)?;
        let (side, PlannedRun { key, .. }) =
            self.open_runs(job, store).find(|(_, run)| !store.is_computing(&run.key))?;
        let (ticket, scenario) = (Ticket(idle as u32), texts[side].clone());
        let request = Response::Delegate(DelegatedRun { ticket, scenario, seed: key.seed });
        self.0[idle] = Some(key);
        Some(request)
    }

    /// The run to work on while the finding waits for a helper.
    pub(super) fn run_meanwhile(&self, job: &FindingJob, store: &RunStore) -> Option<PlannedRun> {
        job.task.awaited_run().filter(|awaited| self.is_computing(&awaited.key))?;
        self.open_runs(job, store).map(|(_, run)| run).next()
    }

    /// Ends a helper's task, and returns the key of its run.
    pub(super) fn finish(&mut self, ticket: Ticket) -> Option<RunKey> {
        self.0.get_mut(ticket.0 as usize)?.take()
    }

    fn is_computing(&self, key: &RunKey) -> bool {
        self.0.iter().flatten().any(|other| other == key)
    }

    /// The runs that the finding may need, and that neither the store nor a helper has. Each comes with its side.
    fn open_runs<'a>(
        &'a self,
        job: &'a FindingJob,
        store: &'a RunStore,
    ) -> impl Iterator<Item = (usize, PlannedRun)> + 'a {
        job.further_runs
            .iter()
            .filter(|(_, run)| {
                store.peek(&run.key, Detail::Answers).is_none() && !self.is_computing(&run.key)
            })
            .cloned()
    }
}
