//! The part of the protocol that only Netsplit's own page uses: moves (an edit plus its run), curve points and findings.

use netsplit_analysis::experiment::seeds::RunResults;
use netsplit_analysis::internal::{Detail, Review, View};
use netsplit_base::internal::Caveat;
use netsplit_scenario::internal::ScenarioText;
use serde::{Deserialize, Serialize};

use super::curves::Point;
use super::delegation::Helper;
use super::edit_command::EditRequest;
use super::explainer::{Explainer, FindingKey};
use super::message::{Message, Reading, RunRequest};
use super::prefetch::Prefetcher;
use super::{EditResult, MatchMode, Response, Session};
use crate::finding::Finding;

/// How long a slider's run may block the next move, in milliseconds. The second value applies while an early frame is still pending, and the first
/// value otherwise.
const MOVE_TIMEOUTS_MS: (f64, f64) = (500.0, 1000.0);

/// An edit and its run in one request.
///
/// The page sends the next move only after it has received the edited scenario of the previous move. For a slider, that scenario arrives together with
/// the result, so a fast drag skips positions instead of cancelling every run.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Move {
    /// The edit.
    pub edit: EditRequest,
    /// The text of the page's current scenario. No run starts if the edit produces the same text.
    pub current: ScenarioText,
    /// The number of the new run.
    pub run: u32,
    /// The picture that comes with the result. A slider also takes a cached result that was drawn for another time or figure.
    pub view: View,
}

impl Move {
    /// The run that this move starts, given the result of its edit.
    pub fn run_after(&self, result: &EditResult) -> Option<RunRequest> {
        let (EditResult::Changed(design) | EditResult::Edited { design, .. }) = result else {
            return None;
        };
        let (scenario, view) = (ScenarioText::from(&**design), self.view.clone());
        (scenario != self.current).then_some(RunRequest {
            run: self.run,
            scenario,
            seed: self.edit.seed,
            view,
        })
    }
}

/// A message that the worker sends beside its responses.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum Update {
    /// The results at a slider position.
    Point {
        /// The number of the run whose hint requested this point.
        run: u32,
        /// The name of the control.
        control: String,
        /// The value of the control.
        text: String,
        /// The metrics and check outcomes at this value.
        point: Point,
    },
    /// The answer to a [`Message::Find`].
    Found(Box<(FindingKey, Finding)>),
    /// The review of the run with this number. It follows the first finding of an own design's run.
    Reviewed(u32, Box<Review>),
    /// A scenario and a seed for the helper.
    Delegate(ScenarioText, u32),
    /// The answer to a [`Message::Measure`].
    Measured(RunResults),
    /// The answer to a [`Message::Checkpoint`].
    Checkpoint(RunRequest),
}

/// The session methods that are not part of the public API.
pub trait PageSession {
    /// Handles a message of the page.
    fn receive(&mut self, message: Message);
    /// Sends the held edit response if the slider's run has exceeded its timeout, so that the page can make its next move. `elapsed` is the run's
    /// duration so far, in milliseconds.
    fn pace(&mut self, elapsed: f64);
    /// The simulated fraction of the run that the page waits for, if there is one.
    fn progress(&self) -> Option<f64>;
    /// The number of simulations that the session has started.
    fn simulation_count(&self) -> u32;
    /// True while a finding, or a helper's run for one, is being computed.
    fn is_finding(&self) -> bool;
    /// The next update that is ready.
    fn next_update(&mut self) -> Option<Update>;
    /// The caveats that belong to a response: those of its run if it is a [`Response::Ran`].
    fn caveats(&self, response: &Response) -> &[Caveat];
}

impl Session {
    fn make_move(&mut self, request: &Move) {
        let result =
            request.edit.execute(&self.documents, &self.store).unwrap_or_else(EditResult::Refused);
        let (reply_index, is_setting) = (self.ready_replies.len(), request.edit.is_setting());
        match request.run_after(&result) {
            Some(run) if is_setting => self.start_run(run, MatchMode::AnyView),
            Some(run) => self.start_run(run, MatchMode::SameView),
            None => self.prepare_next_run(&request.edit, &result),
        }
        let response = Response::Amended(result);
        match self.active_run.as_mut().filter(|run| is_setting && run.run_number == request.run) {
            Some(running) => running.deferred_response = Some(response),
            None => self.ready_replies.insert(reply_index, response.into()),
        }
    }

    fn checkpoint(&self) -> Option<RunRequest> {
        let (number, run) = self.finished_runs.back()?;
        (self.is_idle() && run.key.stopped_after.is_none()).then(|| RunRequest {
            run: *number,
            seed: run.key.seed,
            scenario: run.key.scenario.clone(),
            view: View::default(),
        })
    }
}

impl PageSession for Session {
    fn receive(&mut self, message: Message) {
        match message {
            Message::Run(request) => self.start_run(request, MatchMode::SameView),
            Message::Move(request) => self.make_move(&request),
            Message::Read(reading) => {
                let response = reading.answer_with(&self.documents, &self.store);
                if let (Reading::Edit(edit), Response::Amended(result)) = (&reading, &response) {
                    self.prepare_next_run(edit, result);
                }
                self.ready_replies.push_back(response.into());
            }
            Message::Query(run, query) => self.query(run, query),
            Message::Prefetch(prefetch) => {
                self.wants_early_frame = prefetch.wants_early_frame;
                self.expects_move = prefetch.expects_move;
                self.prefetcher = Prefetcher::new(prefetch);
            }
            Message::Find(request) => {
                if let Some((number, run)) =
                    self.finished_runs.back().filter(|(run, _)| *run == request.key.run)
                {
                    self.reviewer.request(*number, run);
                    self.explainer = Explainer::new(request);
                }
            }
            Message::OfferHelper => self.helper = Helper::Idle,
            Message::Measure(scenario, seed) => {
                self.measured_run = self.plan_run(&scenario, seed).ok();
            }
            Message::Measured(results) => {
                if let Some(key) = self.helper.finish() {
                    self.store.insert_answers(&key, results);
                }
            }
            Message::Checkpoint => self.updates.extend(self.checkpoint().map(Update::Checkpoint)),
            Message::Resume(request) => {
                if let Ok(run) = self.plan_run(&request.scenario, request.seed) {
                    self.show(request.run, run);
                }
            }
        }
    }

    fn pace(&mut self, elapsed: f64) {
        if let Some(running) = &mut self.active_run
            && elapsed
                > if running.owes_early_frame { MOVE_TIMEOUTS_MS.1 } else { MOVE_TIMEOUTS_MS.0 }
        {
            self.ready_replies.extend(running.deferred_response.take().map(Into::into));
        }
    }

    fn progress(&self) -> Option<f64> {
        let restoring = self.finished_runs.back().filter(|_| !self.waiting_requests.is_empty());
        let running = self.active_run.as_ref().map(|running| &running.run);
        let run = running.or(restoring.map(|(_, run)| run))?;
        Some(self.store.simulation(&run.key).map_or(1.0, |(simulation, _)| simulation.progress()))
    }

    fn simulation_count(&self) -> u32 {
        self.store.simulation_count()
    }

    fn is_finding(&self) -> bool {
        !self.explainer.is_idle() || self.measured_run.is_some()
    }

    fn next_update(&mut self) -> Option<Update> {
        self.updates.pop_front()
    }

    fn caveats(&self, response: &Response) -> &[Caveat] {
        let Response::Ran { run, .. } = response else { return &[] };
        let planned = self.finished_runs.iter().find(|(number, _)| number == run);
        let stored = planned.and_then(|(_, run)| self.store.peek(&run.key, Detail::Summary));
        stored.and_then(|run| run.summary.as_ref()).map_or(&[], |(_, caveats)| caveats)
    }
}
