//! Dispatches a session's messages, and makes moves: an edit together with its run.

use netsplit_analysis::experiment::store::View;
use netsplit_scenario::scenario::scenario_text::ScenarioText;
use serde::{Deserialize, Serialize};

use super::delegation::Helpers;
use super::edit_command::EditRequest;
use super::explainer::Explainer;
use super::message::{Message, Reading, RunRequest};
use super::prefetch::Prefetcher;
use super::{EditResult, MatchMode, Response, Session};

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

impl Session {
    fn make_move(&mut self, request: &Move) {
        let result =
            request.edit.execute(&self.documents, &self.store).unwrap_or_else(EditResult::Refused);
        let (reply_index, is_setting) = (self.responses.len(), request.edit.is_setting());
        match request.run_after(&result) {
            Some(run) if is_setting => self.start_run(run, MatchMode::AnyView),
            Some(run) => self.start_run(run, MatchMode::SameView),
            None => self.prepare_next_run(&request.edit, &result),
        }
        let response = Response::Amended(result);
        match self.active_run.as_mut().filter(|run| is_setting && run.run_number == request.run) {
            Some(running) => running.deferred_response = Some(response),
            None => self.responses.insert(reply_index, response),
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

    /// Handles a message. A new run cancels any unfinished one, and queries about older runs may then get no response.
    pub fn receive(&mut self, message: Message) {
        match message {
            Message::Run(request) => self.start_run(request, MatchMode::SameView),
            Message::Move(request) => self.make_move(&request),
            Message::Read(reading) => {
                let response = reading.answer_with(&self.documents, &self.store);
                if let (Reading::Edit(edit), Response::Amended(result)) = (&reading, &response) {
                    self.prepare_next_run(edit, result);
                }
                self.responses.push_back(response);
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
            Message::OfferHelpers(count) => self.helpers = Helpers::new(count),
            Message::Measure(request) => {
                let run = self.plan_run(&request.scenario, request.seed).ok();
                self.measured_run = run.map(|run| (request.ticket, run));
            }
            Message::Measured(ticket, results) => {
                if let Some(key) = self.helpers.finish(ticket) {
                    self.store.insert_answers(&key, results);
                }
            }
            Message::Checkpoint => {
                self.responses.extend(self.checkpoint().map(Response::Checkpoint));
            }
            Message::Resume(request) => {
                if let Ok(run) = self.plan_run(&request.scenario, request.seed) {
                    self.show(request.run, run);
                }
            }
        }
    }

    /// Sends the held edit response if the slider's run has exceeded its timeout, so that the page can make its next move. `elapsed` is the run's
    /// duration so far, in milliseconds.
    pub fn pace(&mut self, elapsed: f64) {
        if let Some(running) = &mut self.active_run
            && elapsed
                > if running.owes_early_frame { MOVE_TIMEOUTS_MS.1 } else { MOVE_TIMEOUTS_MS.0 }
        {
            self.responses.extend(running.deferred_response.take());
        }
    }

    /// The simulated fraction of the run that the page waits for, if there is one.
    pub fn progress(&self) -> Option<f64> {
        let restoring = self.finished_runs.back().filter(|_| !self.waiting_requests.is_empty());
        let running = self.active_run.as_ref().map(|running| &running.run);
        let run = running.or(restoring.map(|(_, run)| run))?;
        Some(self.store.simulation(&run.key).map_or(1.0, |(simulation, _)| simulation.progress()))
    }

    /// The number of simulations that the session has started.
    pub fn simulation_count(&self) -> u64 {
        self.store.effort().simulations
    }

    /// True while a finding, or a helper's run for one, is being computed.
    pub fn is_finding(&self) -> bool {
        !self.explainer.is_idle() || self.measured_run.is_some()
    }
}
