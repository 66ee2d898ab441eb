//! Speculative runs: while no request waits, the session fills its cache with the changes that the page expects next.
//!
//! The page sends a hint with the positions near the slider that is hovered, focused or dragged, starting in the direction of the drag. The simple
//! view also requests the missing points of its curves, and receives each point as an update. Prefetching advances in short slices, so any request
//! takes priority. A request for the position being prefetched continues that simulation.

use std::collections::VecDeque;

use netsplit_analysis::experiment;
use netsplit_base::summary::Summary;
use netsplit_model::scenario::Document;
use serde::{Deserialize, Serialize};

use super::cache::{Cache, Match, RunResult, View};
use super::curves::Point;
use super::job::{Job, RunKey};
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
    events: u64,
    /// The run that points are reported for; `None` if the page draws no curves.
    curves_of: Option<u32>,
    /// The change that is being looked up or run.
    change: Option<Intention>,
    job: Option<Job>,
    /// The unfinished job of an earlier hint. It is kept because a drag usually requests the same run again.
    paused: Option<Job>,
}

impl Prefetcher {
    pub(super) fn follow(&mut self, hint: Hint) {
        let unfinished_job = self.job.take().or(self.paused.take());
        *self = Self {
            paused: unfinished_job.filter(|_| !hint.changes.is_empty()),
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
    pub(super) fn take(&mut self, key: &RunKey) -> Option<Job> {
        let mut slots = [&mut self.job, &mut self.paused].into_iter();
        slots.find_map(|slot| slot.take_if(|job| job.key == *key))
    }

    /// Does one step: plans a run, simulates up to `events` events, or evaluates. Returns true if a result was cached.
    pub(super) fn work(
        &mut self,
        events: u32,
        view: &View,
        documents: &Documents,
        cache: &mut Cache,
        updates: &mut VecDeque<Update>,
    ) -> bool {
        let Some(mut job) = self.job.take() else {
            if let Some(key) = self.next_key(documents) {
                if let Some(result) = cache.get(&key, view, Match::AnyView) {
                    updates.extend(self.point(&result.summary));
                }
                if cache.get(&key, view, Match::SameView).is_none() {
                    self.job = self.start(key);
                }
            }
            return false;
        };
        self.events += u64::from(events);
        if self.events > MAX_HINT_EVENTS || job.events > MAX_RUN_EVENTS && self.curves_of.is_none()
        {
            self.follow(Hint::default());
        } else if job.events > MAX_RUN_EVENTS {
            // Drop only this job, because other positions of the curve may need fewer events.
        } else if let Some(recording) = job.advance(events) {
            let result = RunResult::of(&job.plan, &recording, view);
            updates.extend(self.point(&result.summary));
            cache.insert(job.key, result);
            return true;
        } else {
            self.job = Some(job);
        }
        false
    }

    fn point(&mut self, summary: &Summary) -> Option<Update> {
        let (run, Intention::Set(control, text)) = (self.curves_of?, self.change.take()?) else {
            return None;
        };
        Some(Update::Point {
            run,
            control,
            text,
            point: Point::of(summary),
        })
    }

    /// Takes the hint's next change and returns the key of the resulting run; `None` if the change is invalid.
    fn next_key(&mut self, documents: &Documents) -> Option<RunKey> {
        let change = self.change.insert(self.hint.changes.pop_front()?);
        let document = documents.read(&self.hint.scenario).ok()?;
        Some(RunKey::of(
            self.hint.seed,
            &change.apply_to(&document).ok()?,
        ))
    }

    fn start(&mut self, key: RunKey) -> Option<Job> {
        self.take(&key).or_else(|| {
            // Bypass the document cache, so that prefetching does not evict the documents that requests use.
            let document = Document::parse(&key.scenario).ok()?;
            Some(Job::start(key, experiment::plan(&document).ok()?.into()))
        })
    }
}
