//! What the SLOs of an own design leave unsaid: the impact of its incidents.

mod impact;
mod impact_words;
mod periods;

use std::sync::Arc;

use netsplit_base::summary::Summary;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::simulation::Progress;
use netsplit_scenario::assumptions::custom_document;
use netsplit_scenario::evaluation::harm_list::HarmList;
use netsplit_scenario::runner::Run;
use netsplit_scenario::scenario::Document;
use serde::{Deserialize, Serialize};

pub use impact::{Impact, MeasuredHarm};
pub use periods::Timing;

use super::TRIGGER_BUDGET_RATIO;
use super::answer::EXPERIMENT_EVENT_BUDGET;
use super::sliced_reruns::SlicedReruns;
use crate::experiment::store::RunStore;
use crate::guidance::simulator::Simulator;

/// The events after which a review starts no further run. Every machine thus gives the same answer.
const EVENT_BUDGET: f64 = TRIGGER_BUDGET_RATIO * EXPERIMENT_EVENT_BUDGET;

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

/// Simulates a design on a seed; `None` if that run is unavailable.
type Runner<'a> = &'a dyn Fn(&Document, u32) -> Option<Arc<Rerun>>;

impl Review {
    /// Reviews a run.
    pub(super) fn of(
        (run, seed): (&Run, u32),
        simulator: &Simulator<'_>,
        is_cancelled: &dyn Fn() -> bool,
    ) -> Self {
        let spent_before = simulator.spent_events();
        let runner = |document: &Document, other_seed| {
            let spent = simulator.spent_events() - spent_before;
            if !is_affordable(spent, run) || is_cancelled() {
                return None;
            }
            let sample =
                simulator.run_on_seed(std::slice::from_ref(document), other_seed).pop()??;
            let rerun = &sample.runs[0];
            Some(Arc::new(Rerun { summary: Summary::clone(rerun), harms: rerun.harms().clone() }))
        };
        Self::with_runner((run, seed), &harms_of(run), &runner)
    }

    fn with_runner((run, seed): (&Run, u32), baseline: &HarmList, runner: Runner<'_>) -> Self {
        let is_whole = run.summary.truncated.is_none() && run.recording.sampled == 0;
        let Some(document) = custom_document(&run.plan).filter(|_| is_whole) else {
            return Self::default();
        };
        Self { impact: Impact::of((document, seed), run, baseline, runner) }
    }
}

/// The first rerun is always affordable, because the Impact needs it.
fn is_affordable(spent: f64, run: &Run) -> bool {
    spent == 0.0 || spent + run.summary.events as f64 <= EVENT_BUDGET
}

fn harms_of(run: &Run) -> HarmList {
    HarmList::of(&EvaluationContext::new(&run.plan, &run.recording))
}

/// A [`Review`] that is computed in slices, so that a drag can preempt it.
pub struct ReviewJob {
    run: Run,
    seed: u32,
    baseline: HarmList,
    reruns: SlicedReruns,
}

impl ReviewJob {
    /// Starts the review of a run with its seed.
    pub fn new(run: Run, seed: u32) -> Self {
        Self { baseline: harms_of(&run), run, seed, reruns: SlicedReruns::default() }
    }

    /// Simulates up to `events` events, and returns the review once it is complete.
    pub fn advance(&mut self, events: u32, store: &mut RunStore) -> Option<Review> {
        if self.reruns.advance(events, store) == Progress::Running {
            return None;
        }
        let may_ask = is_affordable(self.reruns.spent_events() as f64, &self.run);
        let runner = |document: &Document, seed| self.reruns.get((document, seed), may_ask, store);
        let review = Review::with_runner((&self.run, self.seed), &self.baseline, &runner);
        self.reruns.are_complete().then_some(review)
    }
}
