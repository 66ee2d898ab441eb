//! The part of the protocol that only Netsplit's own page uses: moves (an edit plus its run), curve points and findings.

use netsplit_analysis::internal::Detail;
use netsplit_base::internal::Caveat;
use serde::{Deserialize, Serialize};

use super::curves::Point;
use super::explainer::{Explainer, FindingKey, FindingRequest};
use super::prefetch::CurveQuery;
use super::{Design, EditCommand, EditResult, Hint, MatchMode, Response, ScenarioRequest, Session};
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
    /// The edit, a [`ScenarioRequest::Amend`].
    pub edit: ScenarioRequest,
    /// The text of the page's current scenario. No run starts if the edit produces the same text.
    pub current: String,
    /// The number of the new run.
    pub run: u32,
    /// The playback time of the frame that is sent with the result, in seconds.
    pub at: f64,
    /// True if a cached result is acceptable even though it was drawn for another time or figure.
    pub takes_any_picture: bool,
}

impl Move {
    /// The scenario that this move runs, given the result of its edit.
    pub fn design_to_run<'a>(&self, amended: &'a EditResult) -> Option<&'a Design> {
        match amended {
            EditResult::Changed(design) | EditResult::Edited { design, .. }
                if design.text() != self.current =>
            {
                Some(design)
            }
            _ => None,
        }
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
    /// The answer to a [`FindingRequest`].
    Found(Box<(FindingKey, Finding)>),
}

/// The state that a new session needs to answer requests about another session's last run.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Checkpoint {
    run: u32,
    seed: u32,
    scenario: String,
    figure: String,
}

/// The session methods that are not part of the public API.
pub trait PageSession {
    /// Applies an edit and starts its run.
    fn make_move(&mut self, request: &Move);
    /// Sends the held edit response if the slider's run has exceeded its timeout, so that the page can make its next move. `elapsed` is the run's
    /// duration so far, in milliseconds.
    fn pace(&mut self, elapsed: f64);
    /// The simulated fraction of the run that the page waits for, if there is one.
    fn progress(&self) -> Option<f64>;
    /// Like [`Session::hint`]. Each change and each wanted point yields an [`Update::Point`]. Afterwards, the hint's scenario runs on the seeds
    /// that the next finding will compare.
    fn hint_curves(&mut self, hint: Hint, points: CurveQuery);
    /// The number of simulations that the session has started.
    fn simulation_count(&self) -> u32;
    /// Starts to compute a finding.
    fn find(&mut self, request: FindingRequest);
    /// True while a finding is being computed.
    fn is_finding(&self) -> bool;
    /// The next update that is ready.
    fn next_update(&mut self) -> Option<Update>;
    /// The caveats that belong to a response: those of its run if it is a [`Response::Ran`].
    fn caveats(&self, response: &Response) -> &[Caveat];
    /// Captures the state for resuming in a new session; `None` while work remains, or if the last run is not reproducible.
    fn checkpoint(&self) -> Option<Checkpoint>;
    /// Continues from a checkpoint. The checkpoint's run is simulated again, but the result is not sent.
    fn resume(&mut self, checkpoint: Checkpoint);
}

impl PageSession for Session {
    fn make_move(&mut self, request: &Move) {
        let response = request.edit.answer_with(&self.documents, &self.store);
        let (ScenarioRequest::Amend { intention, seed, .. }, Response::Amended(amended)) =
            (&request.edit, &response)
        else {
            return self.ready_replies.push_back(response.into());
        };
        let Some(design) = request.design_to_run(amended) else {
            return self.prepare_next_run(&request.edit, response);
        };
        let reply_index = self.ready_replies.len();
        self.start_run(
            request.run,
            (design.text(), *seed),
            request.at,
            if request.takes_any_picture { MatchMode::AnyView } else { MatchMode::SameView },
        );
        match self.active_run.as_mut().filter(|running| {
            running.run_number == request.run && matches!(intention, EditCommand::Set(..))
        }) {
            Some(running) => running.deferred_response = Some(response),
            None => self.ready_replies.insert(reply_index, response.into()),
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

    fn hint_curves(&mut self, hint: Hint, points: CurveQuery) {
        self.hint(hint);
        self.prefetcher.add_points(points);
    }

    fn simulation_count(&self) -> u32 {
        self.store.simulation_count()
    }

    fn find(&mut self, request: FindingRequest) {
        if self.finished_runs.back().is_some_and(|(run, _)| *run == request.key.run) {
            self.explainer = Explainer::new(request);
        }
    }

    fn is_finding(&self) -> bool {
        !self.explainer.is_idle()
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

    fn checkpoint(&self) -> Option<Checkpoint> {
        let (number, run) = self.finished_runs.back()?;
        (self.is_idle() && run.key.stopped_after.is_none()).then(|| Checkpoint {
            run: *number,
            seed: run.key.seed,
            scenario: run.key.scenario.to_string(),
            figure: self.view.figure.clone(),
        })
    }

    fn resume(&mut self, checkpoint: Checkpoint) {
        self.view.figure = checkpoint.figure;
        if let Ok(run) = self.plan_run(&checkpoint.scenario, checkpoint.seed) {
            self.show(checkpoint.run, run);
        }
    }
}
