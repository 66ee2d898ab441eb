//! The message protocol between the browser UI (the page) and the Web Worker that runs simulations. It depends on neither.
//!
//! The worker edits the scenario and the page stores it. The page sends an edit command with the unparsed scenario text and receives a [`Design`], so
//! a worker crash loses no undo history. The inspector, editor, comparison and studies use a second worker, so that their work and the runs never
//! block each other.
//!
//! A run request is served from the result cache, from a recording that is still kept, from a simulation that has already started, or
//! from a new one. [`Session::work`] lists the order in which the session does its work.

mod cache;
pub(crate) mod checks;
pub(crate) mod curves;
mod design;
mod documents;
mod edit_command;
pub(crate) mod explainer;
mod job;
pub(crate) mod moves;
mod outline;
mod prefetch;
pub(crate) mod race;
mod recordings;
mod request;
pub(crate) mod scale;
mod settings;
pub(crate) mod simple_view;
mod slow_motion;
mod steps;
#[cfg(test)]
mod tests;

use std::collections::VecDeque;
use std::sync::Arc;

pub use design::{Design, Opened, Source, WantedLink};
pub use documents::Documents;
pub use edit_command::{Amended, Intention};
pub use outline::{Offer, Outline};
pub use prefetch::Hint;
pub use request::{EarlyFrame, Reading, Request, Response};
pub use settings::drop_defaults;
pub use slow_motion::{MAX_SPEED, MIN_SPEED, SpeedProfile};
#[doc(hidden)]
pub use steps::{TrySetting, WELCOME, introduction_pages};

use netsplit_analysis::experiment::Inquiry;
use netsplit_analysis::views::{Explanation, WantedRequests};
use netsplit_base::internal::Caveat;
use netsplit_base::params::Issues;
use netsplit_base::time::Instant;
use netsplit_engine::recording::Recording;
use netsplit_engine::simulation::Progress;
use netsplit_model::replay::Replay;
use serde::Serialize;

use cache::{MatchMode, ResultCache, RunResult, View};
use explainer::Explainer;
use job::{RunKey, SimulationJob};
use moves::Update;
use prefetch::Prefetcher;
use recordings::{FinishedRun, Recordings};

#[doc(hidden)]
pub use {Request as Ask, Response as Answer, netsplit_base::panel::LogLine};

/// A response from the simulation worker to the UI, with bulk data that is transferred separately.
#[derive(Clone, PartialEq, Debug)]
pub struct Reply {
    /// The response message, without chart values.
    pub answer: Response,
    /// The chart values, to be restored with [`netsplit_base::summary::Summary::attach`]; empty if the response has no charts.
    pub bulk: Vec<f64>,
}

impl From<Response> for Reply {
    fn from(answer: Response) -> Self {
        let chart_values = Vec::new();
        Self { answer, bulk: chart_values }
    }
}

/// Statistics of a session's result cache.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize)]
#[non_exhaustive]
pub struct Counters {
    /// The number of run requests served from the cache.
    pub hits: u32,
    /// The number of valid run requests that missed the cache.
    pub misses: u32,
    /// The number of results that were computed and cached before being requested.
    pub prefetched: u32,
}

/// Builds a response from a run's number and its explanation.
type ResponseBuilder = fn(u32, Explanation) -> Response;

fn latency_response(run: u32, explanation: Explanation) -> Response {
    let latency_explanation = explanation.latency;
    Response::Why { run, why: latency_explanation }
}

fn full_response(run: u32, explanation: Explanation) -> Response {
    let explanation = Box::new(explanation);
    Response::Explained { run, explanation }
}

/// The request handler of the Web Worker that runs simulations for the UI. It accepts requests at any time, and simulates incrementally.
///
/// A run is a pure function, so the session can reuse results and compute them in advance:
///
/// | technique | behaviour |
/// |---|---|
/// | result cache | Keeps the summary and the picture at the cursor of recent runs. |
/// | prefetching | While idle, runs the changes that a [`Hint`] predicts. |
/// | early frame | On a cache miss, sends an [`EarlyFrame`] once the simulation has passed the cursor, unless the run is nearly over. |
/// | recordings | Keeps the last few. After a cache hit, simulates a missing recording when the slider rests or a request needs it. |
///
/// An early frame shows the same state as the complete run, but a figure may sample different messages to draw.
#[derive(Default)]
pub struct Session {
    /// The run in progress.
    active_run: Option<ActiveRun>,
    /// The run of a scenario that was just edited, started before the page requests it. It advances during the round trip to the page.
    speculative_run: Option<SimulationJob>,
    /// The last run, if its result came from the cache and its recording is missing.
    pending_restore: Option<PendingRestore>,
    /// The rerun that traces requests for an explanation, with its run number and the function that builds the response.
    tracing_rerun: Option<(u32, Box<Inquiry>, ResponseBuilder)>,
    explainer: Explainer,
    prefetcher: Prefetcher,
    cache: ResultCache,
    recordings: Recordings,
    ready_replies: VecDeque<Reply>,
    updates: VecDeque<Update>,
    /// The caveats of the last result, until the page takes them.
    unsent_caveats: Option<Vec<Caveat>>,
    /// The page's last known playback cursor and figure. The figure is sent before each result, which saves one round trip per slider move.
    view: View,
    wants_early_frame: bool,
    expects_move: bool,
    counters: Counters,
    documents: Documents,
}

struct ActiveRun {
    run_number: u32,
    cursor: Instant,
    job: SimulationJob,
    owes_early_frame: bool,
    /// The response to the edit that started this run, if that response is held back until the result is ready.
    deferred_response: Option<Response>,
}

struct PendingRestore {
    run_number: u32,
    key: RunKey,
    /// The simulation that rebuilds the recording. It starts lazily, because the slider often moves again before the recording is needed.
    job: Option<SimulationJob>,
    /// Requests that wait for the recording.
    waiting_requests: Vec<Request>,
}

impl Session {
    /// A session that has run nothing yet.
    pub fn new() -> Self {
        Self::default()
    }

    /// Submits a request. A new run request cancels any unfinished run.
    ///
    /// Once a run finishes with [`Response::Ran`], pending queries about older runs are dropped, and new queries about them may get no
    /// response.
    pub fn ask(&mut self, request: Request) {
        if let Request::Figure { id, .. } = &request {
            self.view.figure.clone_from(id);
        }
        match &mut self.pending_restore {
            Some(restoring) if request.recording() == Some(restoring.run_number) => {
                restoring.waiting_requests.push(request);
            }
            _ => self.handle(request),
        }
    }

    /// Submits a prefetch hint about the UI's likely next requests.
    pub fn hint(&mut self, hint: Hint) {
        self.wants_early_frame = hint.wants_early_frame;
        self.expects_move = hint.expects_move;
        self.view.at = Instant::from_secs(hint.at);
        self.prefetcher.set_hint(hint);
    }

    fn handle(&mut self, request: Request) {
        match request {
            Request::Run { run, scenario, seed, at } => {
                let key = RunKey::new(seed, scenario, &self.documents);
                self.start_run(run, key, at, MatchMode::SameView);
            }
            Request::Frames { run, at } => self.query_run(run, |entry| {
                let replay = entry.replay();
                let frame_at = |at: &f64| replay.frame(Instant::from_secs(*at));
                let frames = at.iter().map(frame_at).collect();
                Response::Frames { run, frames }
            }),
            Request::Step { run, at, forward } => self.step_to_event(run, at, forward),
            Request::Log { run, at, lines, sought } => self.query_run(run, |entry| {
                let replay = entry.replay();
                let lines = replay.log_of(Instant::from_secs(at), lines as usize, &sought);
                Response::Log { run, lines }
            }),
            Request::Inspect { run, at, node } => {
                self.query_run(run, |entry| Response::Inspected {
                    run,
                    node,
                    at,
                    state_tables: entry.replay().state_tables(Instant::from_secs(at), node),
                });
            }
            Request::Operations { run, wanted } => {
                self.query_run(run, |FinishedRun { viewer, .. }| Response::Operations {
                    run,
                    operations: viewer.operations(&wanted),
                });
            }
            Request::SpaceTime { run, wanted } => {
                self.query_run(run, |FinishedRun { viewer, .. }| Response::SpaceTime {
                    run,
                    diagram: viewer.space_time(&wanted),
                });
            }
            Request::Figure { run, at, id } => {
                self.query_run(run, |entry| entry.figure_response(&id, at));
            }
            Request::Read(reading) => {
                self.prepare_next_run(&reading, reading.answer(&self.documents));
            }
            Request::Why { run, wanted } => self.start_tracing_rerun(run, wanted, latency_response),
            Request::Explain { run, wanted } => {
                self.start_tracing_rerun(run, wanted, full_response);
            }
            Request::Write { run, format } => self.query_run(run, |entry| Response::Written {
                run,
                format,
                text: format.write(&entry.to_run()).map_err(|issue| issue.problem),
            }),
        }
    }

    /// Responds with the frame of the next or previous event.
    fn step_to_event(&mut self, run: u32, at: f64, forward: bool) {
        self.query_run(run, |entry| {
            let replay = entry.replay();
            let event_time = replay.step(Instant::from_secs(at), forward);
            Response::Stepped {
                run,
                frame: replay.frame(event_time),
                says: replay.told(event_time),
            }
        });
    }

    /// Queues the response to a request that needs no run. After an edit, also starts the new scenario's run speculatively, unless a run is in
    /// progress.
    fn prepare_next_run(&mut self, reading: &Reading, answer: Response) {
        if let (Reading::Amend { scenario, seed, .. }, Response::Amended(amended)) =
            (reading, &answer)
            && let Some((design, other_seed)) = amended.next_run()
            && design.text() != scenario
            && self.active_run.is_none()
        {
            let seed = other_seed.unwrap_or(*seed);
            let key = RunKey::new(seed, design.text().to_owned(), &self.documents);
            let is_cached = self.cache.get(&key, &self.view, MatchMode::SameView).is_some();
            self.speculative_run = if is_cached { None } else { self.reuse_or_start_job(key).ok() };
        }
        self.ready_replies.push_back(answer.into());
    }

    /// Returns a job for `key`, reusing a finished or partial simulation if there is one.
    fn reuse_or_start_job(&mut self, key: RunKey) -> Result<SimulationJob, Issues> {
        let speculative_job = self.speculative_run.take_if(|job| job.key == key);
        let started_job = speculative_job.or_else(|| self.prefetcher.take_job(&key));
        if let Some(job) = self.recordings.finished_job(&key).or(started_job) {
            return Ok(job);
        }
        let plan = self.documents.plan(&key.scenario)?;
        Ok(SimulationJob::start(key, plan))
    }

    /// Answers a run request from the cache, starts the run, or refuses it.
    fn start_run(&mut self, run: u32, key: RunKey, at: f64, match_mode: MatchMode) {
        let held_response =
            self.active_run.as_mut().and_then(|running| running.deferred_response.take());
        self.ready_replies.extend(held_response.map(Reply::from));
        self.explainer.cancel();
        // Moving a node in the diagram does not change the key, so the run in progress continues.
        if let Some(running) = self.active_run.take().filter(|running| running.job.key == key) {
            self.speculative_run = Some(running.job);
        }
        self.view.at = Instant::from_secs(at);
        if let Some(result) = self.cache.get(&key, &self.view, match_mode).cloned() {
            self.counters.hits += 1;
            self.tracing_rerun = None;
            self.unsent_caveats = Some(result.caveats.clone());
            self.ready_replies.extend(result.replies(run, &self.view));
            self.pending_restore = Some(PendingRestore {
                run_number: run,
                key,
                job: None,
                waiting_requests: Vec::new(),
            });
        } else {
            match self.reuse_or_start_job(key) {
                Ok(job) => {
                    self.counters.misses += 1;
                    self.tracing_rerun = None;
                    self.active_run = Some(ActiveRun {
                        run_number: run,
                        cursor: self.view.at,
                        job,
                        owes_early_frame: self.wants_early_frame,
                        deferred_response: None,
                    });
                }
                Err(issues) => {
                    self.ready_replies.push_back(Response::Refused { run, issues }.into());
                }
            }
        }
        self.speculative_run = None;
    }

    /// Answers a request about a run, unless that run is no longer kept.
    fn query_run(&mut self, run: u32, respond: impl FnOnce(&mut FinishedRun) -> Response) {
        if let Some(entry) = self.recordings.get(run) {
            self.ready_replies.push_back(respond(entry).into());
        }
    }

    /// Starts simulating a finished run again, to trace the selected requests.
    fn start_tracing_rerun(
        &mut self,
        run: u32,
        wanted: WantedRequests,
        build_response: ResponseBuilder,
    ) {
        self.tracing_rerun = self.recordings.get(run).map(|entry| {
            let inquiry = Inquiry::new(&entry.plan, &entry.recording, entry.key.seed, wanted);
            (run, Box::new(inquiry), build_response)
        });
    }

    /// Returns a pending reply if there is one. Otherwise simulates roughly `events` events, and returns a reply if one has become
    /// ready.
    ///
    /// Work is done in this order of priority:
    ///
    /// 1. Simulating the next run.
    /// 2. Rebuilding a cached run's event recording that a request is waiting for.
    /// 3. Computing a latency or failure breakdown, or the finding of a run.
    /// 4. Prefetching.
    /// 5. Rebuilding a recording that no request needs yet.
    pub fn work(&mut self, events: u32) -> Option<Reply> {
        if let Some(reply) = self.next_reply() {
            return Some(reply);
        }
        if let Some(speculative_run) =
            self.speculative_run.as_mut().filter(|job| !job.is_finished())
        {
            speculative_run.advance(events);
        } else if let Some(running) = self.active_run.take() {
            self.advance_run(running, events);
        } else if self.awaits_recording() {
            self.advance_restore(events);
        } else if self.tracing_rerun.is_some() {
            self.advance_tracing_rerun(events);
        } else if !self.explainer.is_idle() && self.pending_restore.is_some() {
            self.advance_restore(events);
        } else if !self.explainer.is_idle() {
            self.updates.extend(self.explainer.advance(events, &self.recordings, &self.documents));
        } else if !self.prefetcher.is_idle() {
            let (view, documents, cache) = (&self.view, &self.documents, &mut self.cache);
            let is_cached =
                self.prefetcher.advance(events, view, documents, cache, &mut self.updates);
            self.counters.prefetched += u32::from(is_cached);
        } else if !self.expects_move {
            self.advance_restore(events);
        }
        self.next_reply()
    }

    /// The next reply that is ready without further work.
    pub fn next_reply(&mut self) -> Option<Reply> {
        self.ready_replies.pop_front()
    }

    fn advance_run(&mut self, mut running: ActiveRun, events: u32) {
        if let Some(recording) = running.job.advance(events) {
            return self.finish_run(running, recording);
        }
        if running.owes_early_frame
            && let Some(prefix) = running.job.early_recording(running.cursor)
        {
            running.owes_early_frame = false;
            let (plan, prefix) = (&running.job.plan, Arc::new(prefix));
            let (frame, figure) =
                Replay::first_frame_and_figure(plan, &prefix, running.cursor, &self.view.figure);
            let early_frame = EarlyFrame {
                run: running.run_number,
                topology: plan.shape.topology.clone(),
                frame,
                figure,
            };
            let response = Response::EarlyFrame(Box::new(early_frame));
            self.ready_replies.push_back(response.into());
        }
        self.active_run = Some(running);
    }

    fn finish_run(&mut self, running: ActiveRun, recording: Arc<Recording>) {
        let ActiveRun { run_number: run, cursor: at, job, deferred_response: held, .. } = running;
        let figure = self.view.figure.clone();
        let view = View { at, figure };
        let result = RunResult::of(&job.plan, &recording, &view);
        if recordings::is_reproducible(&recording) {
            self.cache.insert(job.key.clone(), result.clone());
        }
        self.ready_replies.extend(held.map(Reply::from));
        self.unsent_caveats = Some(result.caveats.clone());
        self.ready_replies.extend(result.replies(run, &view));
        self.recordings.insert(run, job, recording);
        self.pending_restore = None;
    }

    /// Continues rebuilding the recording of a cached result, and answers the waiting requests once the recording is complete.
    fn advance_restore(&mut self, events: u32) {
        let Some(mut restoring) = self.pending_restore.take() else {
            return;
        };
        let started_job = restoring.job.take();
        // The scenario has run before, so it is valid.
        let Some(mut job) =
            started_job.or_else(|| self.reuse_or_start_job(restoring.key.clone()).ok())
        else {
            return;
        };
        if let Some(recording) = job.advance(events) {
            self.recordings.insert(restoring.run_number, job, recording);
            for request in restoring.waiting_requests {
                self.handle(request);
            }
        } else {
            restoring.job = Some(job);
            self.pending_restore = Some(restoring);
        }
    }

    fn advance_tracing_rerun(&mut self, events: u32) {
        let Some((run, mut inquiry, build_response)) = self.tracing_rerun.take() else {
            return;
        };
        if inquiry.advance(events) == Progress::Running {
            self.tracing_rerun = Some((run, inquiry, build_response));
        } else {
            self.query_run(run, |entry| build_response(run, inquiry.explain(&entry.viewer)));
        }
    }

    /// ID of the run in progress, if any.
    pub fn running(&self) -> Option<u32> {
        self.active_run.as_ref().map(|running| running.run_number)
    }

    /// Stops the run in progress early, so that its result is truncated. Call this to enforce a wall-clock time limit; the session has
    /// no clock of its own.
    pub fn cut_short(&mut self) {
        if let Some(running) = &mut self.active_run {
            running.job.stop_early();
        }
    }

    /// The result cache's hit, miss and prefetch counts so far.
    pub fn counters(&self) -> Counters {
        self.counters
    }

    fn awaits_recording(&self) -> bool {
        let restoring = self.pending_restore.as_ref();
        restoring.is_some_and(|restoring| !restoring.waiting_requests.is_empty())
    }

    /// True if the UI is waiting for the pending work; false if that work is speculative or the session is idle.
    pub fn is_awaited(&self) -> bool {
        !self.ready_replies.is_empty()
            || self.speculative_run.as_ref().is_some_and(|job| !job.is_finished())
            || self.active_run.is_some()
            || self.awaits_recording()
            || self.tracing_rerun.is_some()
    }

    /// True if there is nothing to do until the next request or hint.
    pub fn is_idle(&self) -> bool {
        let should_restore = self.pending_restore.is_some() && !self.expects_move;
        !self.is_awaited()
            && self.explainer.is_idle()
            && self.prefetcher.is_idle()
            && !should_restore
    }
}
