//! The reruns of a job that advances in slices. The job is a pure function of the reruns so far, which either concludes or asks for one more.

use std::cell::OnceCell;
use std::sync::Arc;

use netsplit_engine::simulation::Progress;
use netsplit_scenario::scenario::Document;

use super::review::Rerun;
use crate::experiment::store::{Detail, PlannedRun, RunKey, RunStore};
use crate::guidance::simulator::planning_events;

#[derive(Default)]
pub(super) struct SlicedReruns {
    /// Holding them protects them from the store's eviction.
    known: Vec<(RunKey, Arc<Rerun>)>,
    pending: OnceCell<PlannedRun>,
}

impl SlicedReruns {
    /// Simulates up to `events` events of the rerun that was asked for, unless the store has it.
    pub(super) fn advance(&mut self, events: u32, store: &mut RunStore) -> Progress {
        let Some(run) = self.pending.get() else { return Progress::Ended };
        let stored = store.advance(run, Detail::Harms, events);
        let Some(rerun) = stored.and_then(|run| run.rerun.clone()) else {
            return Progress::Running;
        };
        self.known.extend(self.pending.take().map(|run| (run.key, rerun)));
        Progress::Ended
    }

    /// The price of the reruns so far, in events. It counts those that the store had, so that no answer depends on earlier work.
    pub(super) fn spent_events(&self) -> u64 {
        self.known.iter().map(|(key, rerun)| planning_events(key) + rerun.summary.events).sum()
    }

    /// A known rerun. If `may_ask`, the first one that is unknown and valid becomes pending.
    pub(super) fn get(
        &self,
        (document, seed): (&Document, u32),
        may_ask: bool,
        store: &RunStore,
    ) -> Option<Arc<Rerun>> {
        let key = RunKey::of(document, seed);
        let known = self.known.iter().find(|(other, _)| *other == key);
        if known.is_none() && may_ask && self.are_complete() {
            self.pending.set(store.plan(document, seed).ok()?).ok()?;
        }
        known.map(|(_, rerun)| Arc::clone(rerun))
    }

    /// True if no rerun is pending, so that the job's result is valid.
    pub(super) fn are_complete(&self) -> bool {
        self.pending.get().is_none()
    }
}
