//! What the SLOs of an own design leave unsaid: the impact of its incidents.

mod impact;
mod impact_words;
mod periods;

use netsplit_base::summary::Summary;
use netsplit_scenario::assumptions::custom_document;
use netsplit_scenario::evaluation::harm_list::HarmList;
use netsplit_scenario::runner::Run;
use serde::{Deserialize, Serialize};

pub use impact::{Impact, MeasuredHarm};
pub use periods::Timing;

use super::reruns::{Budget, Reruns};
use crate::executor::Executor;
use crate::guidance::simulator::Simulator;

/// The result of a review. It is empty for a lab.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Review {
    /// `None` if there is no incident, and no work is dropped, lost or duplicated.
    pub impact: Option<Impact>,
}

/// What a review reads of a rerun.
pub(crate) struct Rerun {
    pub(crate) summary: Summary,
    pub(crate) harms: HarmList,
}

impl Review {
    /// Reviews a run with its seed.
    pub async fn of(run: &Run, seed: u32, executor: &dyn Executor) -> Self {
        let simulator = Simulator::sharing_runs(executor);
        Self::with(run, seed, &Reruns::new(&simulator, Budget::of(0.0), 0)).await
    }

    /// It needs at most one rerun, whatever the budget.
    pub(super) async fn with(run: &Run, seed: u32, reruns: &Reruns<'_>) -> Self {
        let is_whole = run.summary.truncated.is_none() && run.recording.sampled == 0;
        let Some(document) = custom_document(&run.plan).filter(|_| is_whole) else {
            return Self::default();
        };
        Self { impact: Impact::of((document, seed), run, reruns).await }
    }
}
