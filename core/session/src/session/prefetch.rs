//! Speculative runs: while no request waits, the session fills its cache with the changes that the page expects next.
//!
//! The page sends a hint with the positions near the slider that is hovered, focused or dragged, starting in the direction of the drag. The simple
//! view also requests the missing points of its curves, and receives each point as an update. Prefetching advances in short slices, so any request
//! takes priority. A request for the position being prefetched continues that simulation.

use std::collections::VecDeque;

use netsplit_analysis::experiment;
use netsplit_model::scenario::Document;
use serde::{Deserialize, Serialize};

use super::cache::{MatchMode, ResultCache, RunResult, View};
use super::curves::Point;
use super::job::{RunKey, SimulationJob};
use super::moves::Update;
use super::{Documents, Intention};

/// The maximum number of events to simulate for one hint.
const MAX_HINT_EVENTS: u64 = 3_000_000;

/// A prefetched run is abandoned after this many events, because its evaluation cannot be interrupted and would delay requests.
const MAX_RUN_EVENTS: u64 = 500_000;

/// A prefetch hint: the UI's prediction of its next requests. A hint has no response, changes no result, and replaces the previous hint.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Hint {
    /// True if a run should send an [`EarlyFrame`](super::EarlyFrame) before its result.
    pub wants_early_frame: bool,
    /// True if another run request is likely soon. After a cache hit, the run's event recording is then rebuilt only on demand.
    pub expects_move: bool,
    /// The playback position, in seconds.
    pub at: f64,
    /// Text of the current scenario.
    pub scenario: String,
    /// The current seed.
    pub seed: u32,
    /// Edits that the user may make next, most likely first. Each is applied to `scenario` separately.
    pub changes: VecDeque<Intention>,
}

#[derive(Default)]
pub(super) struct Prefetcher {
    hint: Hint,
    /// Events simulated for this hint.
    simulated_events: u64,
    /// The run that points are reported for; `None` if the page draws no curves.
    curves_of: Option<u32>,
    /// The change that is being looked up or run.
    current_change: Option<Intention>,
    job: Option<SimulationJob>,
    /// The unfinished job of an earlier hint. It is kept because a drag usually requests the same run again.
    paused_job: Option<SimulationJob>,
}

impl Prefetcher {
    pub(super) fn set_hint(&mut self, hint: Hint) {
        let unfinished_job = self.job.take().or(self.paused_job.take());
        *self = Self {
            paused_job: unfinished_job.filter(|_| !hint.changes.is_empty()),
            hint,
            ..Self::default()
        };
    }

    /// Reports a point for each change of the current hint.
    pub(super) fn report_points(&mut self, run: u32) {
        self.curves_of = Some(run);
    }

    pub(super) fn is_idle(&self) -> bool {
        self.job.is_none() && self.hint.changes.is_empty()
    }

    /// Removes and returns the unfinished job for `key`, if there is one.
    pub(super) fn take_job(&mut self, key: &RunKey) -> Option<SimulationJob> {
        let mut slots = [&mut self.job, &mut self.paused_job].into_iter();
        slots.find_map(|slot| slot.take_if(|job| job.key == *key))
    }

    /// Does one step: plans a run, simulates up to `events` events, or evaluates. Returns true if a result was cached.
    pub(super) fn advance(
        &mut self,
        events: u32,
        view: &View,
        documents: &Documents,
        cache: &mut ResultCache,
        updates: &mut VecDeque<Update>,
    ) -> bool {
        let Some(mut job) = self.job.take() else {
            if let Some(key) = self.next_key(documents) {
                if let Some(result) = cache.get(&key, view, MatchMode::AnyView) {
                    updates.extend(self.take_point_update(result));
                }
                if cache.get(&key, view, MatchMode::SameView).is_none() {
                    self.job = self.resume_or_start_job(key);
                }
            }
            return false;
        };
        self.simulated_events += u64::from(events);
        if self.simulated_events > MAX_HINT_EVENTS
            || job.simulated_events > MAX_RUN_EVENTS && self.curves_of.is_none()
        {
            self.set_hint(Hint::default());
        } else if job.simulated_events > MAX_RUN_EVENTS {
            // Drop only this job, because other positions of the curve may need fewer events.
        } else if let Some(recording) = job.advance(events) {
            let result = RunResult::of(&job.plan, &recording, view);
            updates.extend(self.take_point_update(&result));
            cache.insert(job.key, result);
            return true;
        } else {
            self.job = Some(job);
        }
        false
    }

    fn take_point_update(&mut self, result: &RunResult) -> Option<Update> {
        let (run, Intention::Set(control, text)) = (self.curves_of?, self.current_change.take()?)
        else {
            return None;
        };
        Some(Update::Point {
            run,
            control,
            text,
            point: Point::of(&result.summary, &result.caveats),
        })
    }

    /// Takes the hint's next change and returns the key of the resulting run; `None` if the change is invalid.
    fn next_key(&mut self, documents: &Documents) -> Option<RunKey> {
        let change = self.current_change.insert(self.hint.changes.pop_front()?);
        let document = documents.read(&self.hint.scenario).ok()?;
        Some(RunKey::of(self.hint.seed, &change.apply_to(&document).ok()?))
    }

    fn resume_or_start_job(&mut self, key: RunKey) -> Option<SimulationJob> {
        self.take_job(&key).or_else(|| {
            // Bypass the document cache, so that prefetching does not evict the documents that requests use.
            let document = Document::parse(&key.scenario).ok()?;
            Some(SimulationJob::start(key, experiment::plan(&document).ok()?.into()))
        })
    }
}
