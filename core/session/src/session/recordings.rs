//! The recordings of finished runs, which answer requests for frames, logs and figures.

use std::cell::OnceCell;
use std::collections::VecDeque;
use std::sync::Arc;

use netsplit_analysis::experiment::{self, Run};
use netsplit_analysis::views::Viewer;
use netsplit_base::time::Instant;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{Budget, Recording};
use netsplit_model::figures;
use netsplit_model::replay::Replay;

use super::Response;
use super::job::{RunKey, SimulationJob};

/// The maximum number of recordings that a session keeps.
pub(super) const MAX_RECORDINGS: usize = 8;

/// The memory limit of all kept recordings, in bytes. The latest recording is kept even if it exceeds the limit.
pub(super) const MAX_RECORDING_BYTES: u64 = 96_000_000;

/// A run that has ended, with its replay and its viewer.
pub(super) struct FinishedRun {
    pub(super) run_number: u32,
    pub(super) key: RunKey,
    pub(super) plan: Arc<Plan>,
    pub(super) recording: Arc<Recording>,
    /// The replay is created lazily, because the slider often moves again before it is needed.
    replay: OnceCell<Replay>,
    pub(super) viewer: Viewer,
}

impl FinishedRun {
    pub(super) fn replay(&self) -> &Replay {
        let (plan, recording) = (&self.plan, &self.recording);
        self.replay.get_or_init(|| Replay::new(Arc::clone(plan), Arc::clone(recording)))
    }

    pub(super) fn figure_response(&self, id: &str, at: f64) -> Response {
        let names = figures::names(&self.plan);
        let exists = names.iter().any(|name| name.matches(id));
        let figure = exists.then(|| self.replay().figure(id, Instant::from_secs(at)));
        Response::Figure { run: self.run_number, names, figure: figure.flatten().map(Box::new) }
    }

    /// The complete run, with its summary recomputed.
    pub(super) fn to_run(&self) -> Run {
        let (plan, recording) = (Arc::clone(&self.plan), Arc::clone(&self.recording));
        let summary = experiment::judge(&plan, &recording);
        Run { plan, recording, summary }
    }
}

/// False if the wall-clock limit truncated the run, so that repeating it may give another result.
pub(super) fn is_reproducible(recording: &Recording) -> bool {
    recording.truncated != Some(Budget::Time)
}

/// The most recent runs, oldest first.
#[derive(Default)]
pub(super) struct Recordings(pub(super) VecDeque<FinishedRun>);

impl Recordings {
    pub(super) fn get(&mut self, run: u32) -> Option<&mut FinishedRun> {
        self.0.iter_mut().rfind(|finished_run| finished_run.run_number == run)
    }

    pub(super) fn replay(&self, run: u32) -> Option<&Replay> {
        self.0.iter().rfind(|finished_run| finished_run.run_number == run).map(FinishedRun::replay)
    }

    /// A finished job for a key whose recording is still kept.
    pub(super) fn finished_job(&self, key: &RunKey) -> Option<SimulationJob> {
        let matches = |finished_run: &&FinishedRun| {
            finished_run.key == *key && is_reproducible(&finished_run.recording)
        };
        let finished_run = self.0.iter().rfind(matches)?;
        let (plan, recording) =
            (Arc::clone(&finished_run.plan), Arc::clone(&finished_run.recording));
        Some(SimulationJob::finished(key.clone(), plan, recording))
    }

    /// Stores a run, replacing any run with the same number, and evicts the oldest runs until the count and memory limits are met.
    pub(super) fn insert(&mut self, run: u32, job: SimulationJob, recording: Arc<Recording>) {
        self.0.retain(|other| other.run_number != run);
        self.0.push_back(FinishedRun {
            run_number: run,
            key: job.key,
            plan: Arc::clone(&job.plan),
            recording: Arc::clone(&recording),
            replay: OnceCell::new(),
            viewer: Viewer::new(job.plan, recording),
        });
        let memory = |finished_run: &FinishedRun| finished_run.recording.memory();
        while self.0.len() > MAX_RECORDINGS
            || self.0.len() > 1 && self.0.iter().map(memory).sum::<u64>() > MAX_RECORDING_BYTES
        {
            self.0.pop_front();
        }
    }
}
