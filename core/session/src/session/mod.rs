//! The message protocol between the browser UI (the page) and the Web Worker that runs simulations. It depends on neither.
//!
//! The worker edits the scenario and the page stores it. The page sends an edit command with the unparsed scenario text and receives a [`Design`], so
//! a worker crash loses no undo history. The inspector, editor, comparison and studies use a second worker, so that their work and the runs never
//! block each other.
//!
//! A run request is served from the store of runs, from a simulation that has already started, or from a new one.
//! [`Session::work`] lists the order in which the session does its work.

pub mod checks;
pub mod curves;
mod delegation;
pub(crate) mod design;
mod documents;
pub(crate) mod edit_command;
pub mod explainer;
pub mod fault_title;
mod followers;
pub mod introduction;
pub mod message;
pub mod metric_groups;
pub mod moves;
mod outline;
pub mod prefetch;
mod replies;
mod response;
mod reviewer;
pub mod scale;
mod settings;
pub mod simple_view;
pub(crate) mod slow_motion;
pub(crate) mod steps;
#[cfg(test)]
mod tests;

use std::collections::VecDeque;
use std::sync::Arc;

pub use design::{
    Design, OpenedLink, Source, control_name, has_part_slider, is_lab_design, side_effects,
    source_link,
};
pub use documents::Documents;
pub use edit_command::{EditCommand, EditRequest, EditResult, step_document};
pub use outline::{LabStep, Outline};
pub use response::{EarlyFrame, Response};
pub use settings::drop_defaults;
pub use slow_motion::{MAX_SPEED, MIN_SPEED, Rest, SpeedProfile};
pub use steps::{StepScene, TrySetting, WELCOME, introduction_pages, step_rival};

use netsplit_analysis::experiment::TracedRerun;
use netsplit_analysis::experiment::other_seeds::SeedCheck;
use netsplit_analysis::experiment::store::{
    Detail, PlannedRun, RecordedRun, RunKey, RunStore, View,
};
use netsplit_analysis::views::RequestQuery;
use netsplit_base::params::Issues;
use netsplit_base::time::Instant;
use netsplit_engine::simulation::Progress;
use netsplit_scenario::runner;
use netsplit_scenario::runner::Run;
use netsplit_scenario::scenario::scenario_text::ScenarioText;
use serde::Serialize;

use delegation::{Helpers, Ticket};
use explainer::Explainer;
use message::{RunQuery, RunRequest};
use prefetch::Prefetcher;
use reviewer::Reviewer;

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

/// The request handler of the Web Worker that runs simulations for the UI. It accepts requests at any time, and simulates incrementally.
///
/// A run is a pure function, so the session can reuse results and compute them in advance:
///
/// | technique | behaviour |
/// |---|---|
/// | result cache | Keeps the summary and the picture at the cursor of recent runs. Findings and curves use the same store. |
/// | prefetching | While idle, runs the changes that a `Prefetch` predicts. |
/// | early frame | On a cache miss, sends an [`EarlyFrame`] once the simulation has passed the cursor, unless the run is nearly over. |
/// | recordings | Keeps the last few. After a cache hit, simulates a missing recording when the slider rests or a request needs it. |
///
/// An early frame shows the same state as the complete run, but a figure may sample different messages to draw.
#[derive(Default)]
pub struct Session {
    store: RunStore,
    /// The run in progress.
    active_run: Option<ActiveRun>,
    /// The run of a scenario that was just edited, started before the page requests it. It advances during the round trip to the page.
    speculative_run: Option<PlannedRun>,
    /// The most recent results by run number. The last is on screen, and is pinned in the store.
    finished_runs: VecDeque<(u32, PlannedRun)>,
    /// Requests that wait until the recording of the run on screen is rebuilt.
    waiting_requests: Vec<(u32, RunQuery)>,
    /// The rerun that traces requests for an explanation, with its run number.
    tracing_rerun: Option<(u32, Box<TracedRerun>)>,
    explainer: Explainer,
    /// The further seeds of the run on screen.
    seed_check: Option<SeedCheck>,
    reviewer: Reviewer,
    helpers: Helpers,
    /// The run that this session computes as the helper of another.
    measured_run: Option<(Ticket, PlannedRun)>,
    prefetcher: Prefetcher,
    responses: VecDeque<Response>,
    wants_early_frame: bool,
    expects_move: bool,
    counters: Counters,
    documents: Documents,
}

struct ActiveRun {
    run_number: u32,
    view: View,
    run: PlannedRun,
    owes_early_frame: bool,
    /// The response to the edit that started this run, if that response is held back until the result is ready.
    deferred_response: Option<Response>,
}

/// The stored pictures that can serve a request.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum MatchMode {
    /// Only a picture for the current cursor and figure.
    SameView,
    /// A picture for any cursor and figure, which do not affect the metrics.
    AnyView,
}

impl Session {
    /// A session that has run nothing yet.
    pub fn new() -> Self {
        Self::default()
    }

    /// Answers a query about a run, unless that run is no longer kept.
    fn query(&mut self, run: u32, query: RunQuery) {
        if self.missing_recording().is_some_and(|(missing, _)| *missing == run) {
            return self.waiting_requests.push((run, query));
        }
        let Some((_, entry)) = self.recorded(run) else { return };
        let time = Instant::from_secs;
        let response = match query {
            RunQuery::Frames(times) => {
                let frames = times.iter().map(|at| entry.replay().frame(time(*at))).collect();
                Response::Frames { run, frames }
            }
            RunQuery::Figure(View { at, figure }) => {
                let names = entry.replay().figures();
                let offered = names.iter().find(|name| name.matches(&figure.id));
                let figure = offered.and_then(|_| entry.replay().figure_for(&figure, at));
                Response::Figure { run, names, figure: figure.map(Box::new) }
            }
            RunQuery::Step { at, forward } => {
                let replay = entry.replay();
                let at = replay.step(time(at), forward);
                Response::Stepped { run, frame: replay.frame(at), says: replay.told(at) }
            }
            RunQuery::Log { at, lines, filter } => {
                let lines = entry.replay().log_of(time(at), lines as usize, &filter);
                Response::Log { run, lines }
            }
            RunQuery::Inspect { at, node } => {
                let state_tables = entry.replay().state_tables(time(at), node);
                Response::Inspected { run, node, at, state_tables }
            }
            RunQuery::Operations(wanted) => {
                Response::Operations { run, operations: entry.viewer.operations(&wanted) }
            }
            RunQuery::SpaceTime(wanted) => {
                Response::SpaceTime { run, diagram: entry.viewer.space_time(&wanted) }
            }
            RunQuery::Explain(wanted) => return self.start_tracing_rerun(run, wanted),
            RunQuery::Write(format) => {
                let (plan, recording) = (Arc::clone(&entry.plan), Arc::clone(&entry.recording));
                let summary = runner::evaluate_recording(&plan, &recording);
                let text = format.write(&Run { plan, recording, summary });
                Response::Written { run, format, text: text.map_err(|issue| issue.problem) }
            }
        };
        self.responses.push_back(response);
    }

    /// Starts the run of an edited scenario speculatively, unless a run is in progress.
    fn prepare_next_run(&mut self, edit: &EditRequest, result: &EditResult) {
        if let Some((design, other_seed)) = result.next_run()
            && edit.scenario != design.into()
            && self.active_run.is_none()
        {
            let run = self.plan_run(&design.into(), other_seed.unwrap_or(edit.seed)).ok();
            self.speculative_run = run.filter(|run| self.pictured_view(&run.key).is_none());
            self.speculative_run.iter().for_each(|run| self.store.expect_causes(&run.key));
        }
    }

    fn plan_run(&self, scenario: &ScenarioText, seed: u32) -> Result<PlannedRun, Issues> {
        let key = RunKey::of(&*self.documents.parse(scenario)?, seed);
        self.store.plan_with(key, &|| self.documents.plan(scenario))
    }

    /// The view of a run's stored picture.
    fn pictured_view(&self, key: &RunKey) -> Option<&View> {
        Some(&self.store.peek(key, Detail::Summary)?.picture.as_ref()?.view)
    }

    /// Answers a run request from the store, starts the run, or refuses it.
    fn start_run(&mut self, request: RunRequest, mode: MatchMode) {
        let RunRequest { run: number, scenario, seed, view } = request;
        let planned = self.plan_run(&scenario, seed);
        if let Some(running) = self.active_run.take() {
            self.responses.extend(running.deferred_response);
            // Moving a node in the diagram does not change the key, so the run in progress continues.
            if !planned.as_ref().is_ok_and(|run| run.key == running.run.key) {
                self.store.cancel();
            }
        }
        self.speculative_run = None;
        self.explainer = Explainer::default();
        self.reviewer = Reviewer::default();
        let run = match planned {
            Ok(run) => run,
            Err(issues) => {
                return self.responses.push_back(Response::Refused { run: number, issues });
            }
        };
        self.tracing_rerun = None;
        self.prefetcher.hand_over(&run.key);
        self.store.expect_causes(&run.key);
        let pictured = self.pictured_view(&run.key);
        let has_view = pictured == Some(&view);
        if has_view || pictured.is_some() && mode == MatchMode::AnyView {
            self.counters.hits += 1;
            // A kept recording gives the right picture at once, which saves the page a request and a render.
            if !has_view && let Some(stored) = self.store.get(&run.key, Detail::Recording) {
                stored.draw(view.clone());
            }
            self.send_result(number, run, &view);
        } else {
            self.counters.misses += 1;
            self.active_run = Some(ActiveRun {
                run_number: number,
                view,
                run,
                owes_early_frame: self.wants_early_frame,
                deferred_response: None,
            });
        }
    }

    /// Replies with a run that has a picture.
    fn send_result(&mut self, number: u32, run: PlannedRun, view: &View) {
        let mut seed_check = None;
        if let Some(stored) = self.store.get(&run.key, Detail::Summary) {
            let unsettled = stored.summary.as_ref().filter(|_| stored.seed_findings.is_none());
            seed_check = unsettled.and_then(|it| SeedCheck::new(&run.plan, it, run.key.seed));
            let seeds = seed_check.as_ref().map(SeedCheck::findings);
            let seeds = seeds.or_else(|| stored.seed_findings.clone()).unwrap_or_default();
            let replies = replies::result(number, &run.plan, stored, view, &seeds);
            self.responses.extend(replies.into_iter().flatten());
        }
        self.show(number, run);
        self.seed_check = seed_check;
    }

    /// Makes a run the one on screen.
    fn show(&mut self, number: u32, run: PlannedRun) {
        self.store.pin(&run.key);
        self.waiting_requests.clear();
        self.seed_check = None;
        self.explainer = Explainer::default();
        self.reviewer = Reviewer::default();
        self.finished_runs.retain(|(other, _)| *other != number);
        if self.finished_runs.len() as u64 == RunStore::MAX_RECORDINGS {
            self.finished_runs.pop_front();
        }
        self.finished_runs.push_back((number, run));
    }

    /// The run on screen, if its recording is not stored. It is rebuilt lazily, because the slider often moves again before it is needed.
    fn missing_recording(&self) -> Option<&(u32, PlannedRun)> {
        let shown = self.finished_runs.back();
        shown.filter(|(_, run)| self.store.peek(&run.key, Detail::Recording).is_none())
    }

    /// The seed and the recording of a run, unless they are no longer kept.
    fn recorded(&mut self, number: u32) -> Option<(u32, &mut RecordedRun)> {
        let (_, run) = self.finished_runs.iter().find(|(other, _)| *other == number)?;
        Some((run.key.seed, self.store.get(&run.key, Detail::Recording)?.recorded.as_mut()?))
    }

    /// Starts simulating a finished run again, to trace the selected requests.
    fn start_tracing_rerun(&mut self, run: u32, wanted: RequestQuery) {
        self.tracing_rerun = self.recorded(run).map(|(seed, entry)| {
            let inquiry = TracedRerun::new(&entry.plan, &entry.recording, seed, wanted);
            (run, Box::new(inquiry))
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
    /// 4. Trying further seeds, unless a drag is under way.
    /// 5. Prefetching.
    /// 6. Reviewing the run of an own design.
    /// 7. Rebuilding a recording that no request needs yet.
    pub fn work(&mut self, events: u32) -> Option<Response> {
        if let Some(reply) = self.next_response() {
            return Some(reply);
        }
        if let Some(run) = self.speculative_run.take() {
            let is_done = self.store.advance(&run, Detail::Recording, events).is_some();
            self.speculative_run = (!is_done).then_some(run);
        } else if let Some(running) = self.active_run.take() {
            self.advance_run(running, events);
        } else if !self.waiting_requests.is_empty() {
            self.advance_restore(events);
        } else if self.tracing_rerun.is_some() {
            self.advance_tracing_rerun(events);
        } else if !self.explainer.is_idle() {
            let Self { explainer, documents, store, responses, helpers, .. } = self;
            responses.extend(explainer.advance(events, store, documents, helpers));
        } else if let Some((ticket, run)) = self.measured_run.take() {
            let stored = self.store.advance(&run, Detail::Answers, events);
            match stored.and_then(|run| run.answers.as_deref()) {
                Some(results) => {
                    self.responses.push_back(Response::Measured(ticket, results.clone()));
                }
                None => self.measured_run = Some((ticket, run)),
            }
        } else if self.seed_check.is_some() && (!self.expects_move || self.prefetcher.is_idle()) {
            self.advance_seed_check(events);
        } else if !self.prefetcher.is_idle() {
            let Self { prefetcher, documents, store, responses, .. } = self;
            let is_stored = prefetcher.advance(events, documents, store, responses);
            self.counters.prefetched += u32::from(is_stored);
        } else if !self.reviewer.is_idle() {
            self.responses.extend(self.reviewer.advance(events, &mut self.store));
        } else if !self.expects_move {
            self.advance_restore(events);
        }
        self.next_response()
    }

    /// The next reply that is ready without further work.
    pub fn next_response(&mut self) -> Option<Response> {
        self.responses.pop_front()
    }

    fn advance_run(&mut self, mut running: ActiveRun, events: u32) {
        let view = &running.view;
        if let Some(stored) = self.store.advance(&running.run, Detail::Recording, events) {
            stored.draw(view.clone());
            self.responses.extend(running.deferred_response);
            return self.send_result(running.run_number, running.run, view);
        }
        if running.owes_early_frame
            && let Some(progress) = self.store.simulation(&running.run.key)
            && let Some(response) =
                replies::early_frame(running.run_number, &running.run.plan, progress, view)
        {
            running.owes_early_frame = false;
            self.responses.push_back(response);
        }
        self.active_run = Some(running);
    }

    /// Continues rebuilding the recording of the run on screen, and answers the waiting requests once it is complete.
    fn advance_restore(&mut self, events: u32) {
        if let Some((_, run)) = self.finished_runs.back()
            && self.store.advance(run, Detail::Recording, events).is_some()
        {
            for (run, query) in std::mem::take(&mut self.waiting_requests) {
                self.query(run, query);
            }
        }
    }

    fn advance_seed_check(&mut self, events: u32) {
        let ended = self.seed_check.take_if(|check| check.advance(events) == Progress::Ended);
        let Some((check, (number, run))) = ended.zip(self.finished_runs.back()) else { return };
        let findings = check.findings();
        if let Some(stored) = self.store.get(&run.key, Detail::Summary) {
            stored.seed_findings = Some(findings.clone());
        }
        self.responses.push_back(Response::Settled(*number, findings));
    }

    fn advance_tracing_rerun(&mut self, events: u32) {
        let Some((run, mut inquiry)) = self.tracing_rerun.take() else {
            return;
        };
        if inquiry.advance(events) == Progress::Running {
            self.tracing_rerun = Some((run, inquiry));
        } else if let Some((_, entry)) = self.recorded(run) {
            let explanation = Box::new(inquiry.explain(&entry.viewer));
            let response = Response::Explained { run, explanation };
            self.responses.push_back(response);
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
            // A run has no simulation before its first slice.
            self.store.advance(&running.run, Detail::Recording, 0);
            self.store.cut_short(&mut running.run);
        }
    }

    /// The result cache's hit, miss and prefetch counts so far.
    pub fn counters(&self) -> Counters {
        self.counters
    }

    /// True if the UI is waiting for the pending work; false if that work is speculative or the session is idle.
    pub fn is_awaited(&self) -> bool {
        self.responses.iter().any(|response| !response.is_background())
            || self.speculative_run.is_some()
            || self.active_run.is_some()
            || !self.waiting_requests.is_empty()
            || self.tracing_rerun.is_some()
    }

    /// True if there is nothing to do until the next request or hint.
    pub fn is_idle(&self) -> bool {
        let should_restore = !self.expects_move && self.missing_recording().is_some();
        self.responses.is_empty()
            && !self.is_awaited()
            && !self.is_finding()
            && self.prefetcher.is_idle()
            && self.seed_check.is_none()
            && self.reviewer.is_idle()
            && !should_restore
    }
}
