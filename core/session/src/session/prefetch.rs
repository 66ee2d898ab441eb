//! Speculative runs: while no request waits, the session fills its store with the runs that the page expects to need.
//!
//! The page sends a hint with the positions near the slider that is hovered, focused or dragged, starting in the direction of the drag. The simple
//! view also requests the missing points of its curve, and receives each point as an update. Prefetching advances in short slices, so any request
//! takes priority. A request for the position being prefetched continues that simulation.

use std::collections::VecDeque;

use netsplit_analysis::experiment::store::{Detail, PlannedRun, RunKey, RunStore, StoredRun, View};
use netsplit_analysis::judge::seeds::MAX_SEEDS;
use netsplit_scenario::scenario::scenario_text::ScenarioText;
use serde::{Deserialize, Serialize};

use super::Response;
use super::curves::Point;
use super::{Documents, EditCommand};

/// The maximum number of events to simulate for one hint.
const MAX_HINT_EVENTS: u64 = 3_000_000;

/// A prefetched run is abandoned after this many events, because its evaluation cannot be interrupted and would delay requests.
const MAX_RUN_EVENTS: u64 = 500_000;

/// The number of a hint's changes that keep their recordings. Those of the less likely changes would only evict them.
const KEPT_RECORDINGS: usize = 4;

/// A prefetch hint: the page's prediction of its next requests. It changes no result, and replaces the previous hint.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Prefetch {
    /// True if a run should send an [`EarlyFrame`](super::EarlyFrame) before its result.
    pub wants_early_frame: bool,
    /// True if another run request is likely soon. After a cache hit, the run's recording is then rebuilt only on demand.
    pub expects_move: bool,
    /// The time and the figure of each picture.
    pub view: View,
    /// The current scenario and seed. Without them, nothing runs.
    pub run: Option<(ScenarioText, u32)>,
    /// Edits that the user may make next, most likely first. Each is applied to the scenario separately.
    pub changes: Vec<EditCommand>,
    /// With this, each change and each point yields a [`Response::Point`]. The seeds that the next finding will compare run last.
    pub points: Option<CurveQuery>,
}

/// The curve points that the simple view lacks.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct CurveQuery {
    /// The number of the run whose settings the points start from.
    pub run: u32,
    /// The slider positions. Their runs get no trace and no picture.
    pub changes: Vec<EditCommand>,
}

/// A run to prefetch.
enum Goal {
    /// A likely change, with its picture.
    Picture { change: EditCommand, keeps_recording: bool },
    /// A change that only a curve shows.
    Point(EditCommand),
    /// Another seed of the unchanged design, which the explanation of the next change is compared with.
    Seed(u32),
}

impl Goal {
    fn change(&self) -> Option<&EditCommand> {
        match self {
            Self::Picture { change, .. } | Self::Point(change) => Some(change),
            Self::Seed(_) => None,
        }
    }

    fn detail(&self) -> Detail {
        match self {
            Self::Picture { .. } => Detail::Recording,
            Self::Point(_) => Detail::Summary,
            Self::Seed(_) => Detail::Answers,
        }
    }

    fn is_reached(&self, run: &StoredRun, view: &View) -> bool {
        match self {
            Self::Picture { .. } => run.picture.as_ref().is_some_and(|drawn| drawn.view == *view),
            Self::Point(_) => run.summary.is_some(),
            Self::Seed(_) => true,
        }
    }
}

#[derive(Default)]
pub(super) struct Prefetcher {
    view: View,
    scenario: ScenarioText,
    seed: u32,
    goals: VecDeque<Goal>,
    current: Option<(Goal, PlannedRun)>,
    /// Events simulated for this hint.
    simulated_events: u64,
    /// The run that points are reported for; `None` if the page draws no curves.
    curves_of: Option<u32>,
}

impl Prefetcher {
    pub(super) fn new(Prefetch { view, run, changes, points, .. }: Prefetch) -> Self {
        let Some((scenario, seed)) = run else { return Self::default() };
        let picture =
            |(rank, change)| Goal::Picture { change, keeps_recording: rank < KEPT_RECORDINGS };
        let mut goals: VecDeque<_> = changes.into_iter().enumerate().map(picture).collect();
        let curves_of = points.map(|wanted| {
            goals.extend(wanted.changes.into_iter().map(Goal::Point));
            goals.extend((1..MAX_SEEDS as u32).map(|offset| Goal::Seed(seed.wrapping_add(offset))));
            wanted.run
        });
        Self { view, scenario, seed, goals, curves_of, ..Self::default() }
    }

    pub(super) fn is_idle(&self) -> bool {
        self.current.is_none() && self.goals.is_empty()
    }

    /// Leaves a run to the request that has asked for it.
    pub(super) fn hand_over(&mut self, key: &RunKey) {
        self.current.take_if(|(_, run)| run.key == *key);
    }

    /// Does one step: plans a run, simulates up to `events` events, or evaluates. Returns true if a change's result was stored.
    pub(super) fn advance(
        &mut self,
        events: u32,
        documents: &Documents,
        store: &mut RunStore,
        responses: &mut VecDeque<Response>,
    ) -> bool {
        let Some((goal, run)) = self.current.take() else {
            self.current = self.plan_next(documents, store, responses);
            return false;
        };
        self.simulated_events += u64::from(events);
        let is_too_long = store.simulation(&run.key).is_some_and(|(_, done)| done > MAX_RUN_EVENTS);
        if self.simulated_events > MAX_HINT_EVENTS || is_too_long {
            store.cancel();
            // Other positions of a curve may need fewer events.
            if !is_too_long || self.curves_of.is_none() {
                self.goals.clear();
            }
            return false;
        }
        let had_recording = store.peek(&run.key, Detail::Recording).is_some();
        let Some(stored) = store.advance(&run, goal.detail(), events) else {
            self.current = Some((goal, run));
            return false;
        };
        if let Goal::Picture { keeps_recording, .. } = goal {
            stored.draw(self.view.clone());
            stored.recorded.take_if(|_| !keeps_recording && !had_recording);
        }
        responses.extend(self.point_response(&goal, stored));
        goal.change().is_some()
    }

    /// Takes the next goal, and plans its run unless that is stored or invalid.
    fn plan_next(
        &mut self,
        documents: &Documents,
        store: &mut RunStore,
        responses: &mut VecDeque<Response>,
    ) -> Option<(Goal, PlannedRun)> {
        let goal = self.goals.pop_front()?;
        let unchanged = documents.parse(&self.scenario).ok()?;
        let changed = goal
            .change()
            .map(|change| change.apply_for_seed(&unchanged, self.seed, store))
            .transpose()
            .ok()?;
        let document = changed.as_ref().unwrap_or(&unchanged);
        let seed = if let Goal::Seed(seed) = goal { seed } else { self.seed };
        if let Some(stored) = store.get(&RunKey::of(document, seed), Detail::Answers)
            && goal.is_reached(stored, &self.view)
        {
            responses.extend(self.point_response(&goal, stored));
            return None;
        }
        Some((goal, store.plan(document, seed).ok()?))
    }

    fn point_response(&self, goal: &Goal, stored: &StoredRun) -> Option<Response> {
        let EditCommand::Set(control, text) = goal.change()?.clone() else {
            return None;
        };
        let summary = stored.summary.as_ref()?;
        Some(Response::Point { run: self.curves_of?, control, text, point: Point::of(summary) })
    }
}
