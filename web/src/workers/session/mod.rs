//! The client of the simulation worker. It restarts the worker after a failure. A new run cancels the previous run; other requests queue by kind. If
//! no worker is available, scenario edits are applied on the main thread so that none is lost.
//!
//! An embed far outside the viewport saves a checkpoint and releases its worker. The next request starts a new worker from that checkpoint.

mod codec;
mod delegation;
mod lane;
pub(crate) mod long_runs;
pub mod server;

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use js_sys::futures::spawn_local;
use netsplit_base::frame::Frame;
use netsplit_base::summary::Summary;
use netsplit_session::session::message::{Message, Reading, RunRequest};
use netsplit_session::session::{Documents, Response};
use web_sys::Worker;
use yew::Callback;

use super::client::{Client, Event, Failure};
use crate::browser::download;
use crate::ui::shared::Shared;
use codec::{Output, Simulator};
use delegation::Helpers;
use lane::{Lane, LaneState};

/// An event that the client reports to the page.
#[derive(Debug)]
pub enum Report {
    /// A response from the worker.
    Response(Box<Response>),
    /// A run has finished.
    Ran(RunResult),
    /// The worker has failed, with this message. It is replaced automatically.
    Failed(String),
}

/// A finished run.
#[derive(Clone, PartialEq, Debug)]
pub struct RunResult {
    /// Its number.
    pub run: u32,
    /// Its results.
    pub summary: Shared<Summary>,
    /// The frame at the cursor.
    pub frame: Shared<Frame>,
}

impl RunResult {
    pub(crate) fn new(run: u32, summary: Summary, frame: Frame) -> Self {
        Self { run, summary: Shared::new(summary), frame: Shared::new(frame) }
    }
}

/// A shared handle to the simulation worker.
#[derive(Clone)]
pub struct SessionClient(Rc<RefCell<SessionState>>);

struct SessionState {
    client: Option<Client<Simulator>>,
    /// They last no longer than `client`, for whose worker they compute.
    helpers: Option<Helpers>,
    lanes: [LaneState; Lane::COUNT],
    /// The number of the last run that a move started in this worker.
    last_started_run: Option<u32>,
    /// The number of the last completed run. The worker may have discarded the recordings of earlier runs.
    last_completed_run: Option<u32>,
    /// Whether the last message sent was a checkpoint request. Any later message makes the checkpoint stale.
    awaits_checkpoint: Cell<bool>,
    /// The checkpoint of the worker that was released.
    checkpoint: Option<RunRequest>,
    /// The simulated fraction of the worker's run, if that is a long run.
    progress: Option<f64>,
    on_report: Callback<Report>,
}

impl PartialEq for SessionClient {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl SessionClient {
    /// Connects to `worker`, or starts a new one.
    pub fn start(worker: Option<Worker>, on_report: Callback<Report>) -> Self {
        let client = Self(Rc::new(RefCell::new(SessionState {
            client: None,
            helpers: None,
            lanes: Default::default(),
            last_started_run: None,
            last_completed_run: None,
            awaits_checkpoint: Cell::default(),
            checkpoint: None,
            progress: None,
            on_report,
        })));
        long_runs::register(&client);
        client.connect(worker);
        client
    }

    fn connect(&self, worker: Option<Worker>) {
        let weak = Rc::downgrade(&self.0);
        let client = Client::start(worker, move |event| {
            if let Some(state) = weak.upgrade() {
                Self(state).receive(event);
            }
        });
        let mut state = self.0.borrow_mut();
        state.client = Some(client);
        if let count @ 1.. = delegation::count() {
            state.send(&Message::OfferHelpers(count as u32));
        }
        if let Some(checkpoint) = state.checkpoint.take() {
            state.send(&Message::Resume(checkpoint));
        } else {
            (state.last_started_run, state.last_completed_run) = (None, None);
        }
    }

    fn receive(&self, event: Event<Output>) {
        match event {
            Event::Ready => {}
            Event::Progress(Output::Progress(fraction))
            | Event::Response(Output::Progress(fraction)) => {
                self.0.borrow().client.as_ref().inspect(|client| client.extend_timeout());
                long_runs::set_progress(self, fraction);
            }
            Event::Unneeded => self.0.borrow().send(&Message::Checkpoint),
            Event::Progress(Output::Reports(reports))
            | Event::Response(Output::Reports(reports)) => {
                for report in reports {
                    if let Report::Response(response) = &report
                        && let Response::Delegate(run) = &**response
                    {
                        let mut state = self.0.borrow_mut();
                        let start = || Helpers::start(Rc::downgrade(&self.0));
                        let helpers = state.helpers.get_or_insert_with(start);
                        helpers.request(Message::Measure(run.clone()));
                        continue;
                    }
                    self.0.borrow_mut().record(&report);
                    let on_report = self.0.borrow().on_report.clone();
                    on_report.emit(report);
                }
            }
            Event::Failed(failure) => self.recover(&failure),
        }
    }

    fn recover(&self, failure: &Failure) {
        long_runs::set_progress(self, None);
        let mut state = self.0.borrow_mut();
        let had_started = state.client.take().is_some_and(|client| client.is_ready());
        state.helpers = None;
        let pending_lanes = std::mem::take(&mut state.lanes);
        let on_report = state.on_report.clone();
        drop(state);
        // A worker that could not start is replaced only by the next request.
        if had_started {
            self.connect(None);
        }
        if matches!(failure, Failure::NotLoaded) {
            let state = Rc::clone(&self.0);
            spawn_local(async move {
                let reason = download::explain_missing_file("The simulator").await;
                // A worker that was started meanwhile reports its own outcome.
                if state.borrow().client.is_none() {
                    let on_report = state.borrow().on_report.clone();
                    on_report.emit(Report::Failed(reason + "."));
                }
            });
        } else {
            on_report.emit(Report::Failed(format!(
                "The simulation was stopped: {}. Change a setting or run it again.",
                failure.describe()
            )));
        }
        for request in pending_lanes.into_iter().filter_map(|lane| lane.queued.or(lane.in_flight)) {
            self.handle_locally(request);
        }
    }

    /// Sends or queues a request, replacing any waiting request of the same kind.
    pub fn request(&self, request: Message) {
        let has_no_worker = || self.0.borrow().client.is_none();
        let is_released = self.0.borrow().checkpoint.is_some();
        if is_released || has_no_worker() && matches!(request, Message::Run(_) | Message::Query(..))
        {
            self.connect(None);
        }
        if has_no_worker() {
            self.handle_locally(request);
        } else {
            self.0.borrow_mut().request(request);
        }
    }

    /// Replaces the callback that receives reports.
    pub fn set_listener(&self, on_report: Callback<Report>) {
        self.0.borrow_mut().on_report = on_report;
    }

    /// Handles a request on the main thread, if it needs no simulation.
    fn handle_locally(&self, request: Message) {
        let reading = match request {
            Message::Read(reading) => reading,
            Message::Move(request) => Reading::Edit(request.edit),
            _ => return,
        };
        let on_report = self.0.borrow().on_report.clone();
        on_report.emit(Report::Response(Box::new(reading.answer(&Documents::default()))));
    }
}

impl SessionState {
    fn send(&self, message: &Message) {
        self.awaits_checkpoint.set(matches!(message, Message::Checkpoint));
        self.client.as_ref().inspect(|client| client.request(message));
    }

    /// Enables the watchdog while any request is in flight.
    fn update_watchdog(&self) {
        if let Some(client) = &self.client {
            client.set_expects_response(self.lanes.iter().any(|lane| lane.in_flight.is_some()));
        }
    }

    fn request(&mut self, request: Message) {
        let Some((lane, run)) = Lane::of_request(&request) else { return self.send(&request) };
        // Drop requests from views that still show an earlier run. The worker might never respond, which would block the lane.
        let is_outdated =
            matches!(request, Message::Query(..)) && Some(run) != self.last_completed_run;
        if is_outdated || lane == Lane::Run && Some(run) == self.last_started_run {
            return;
        }
        if lane == Lane::Run || self.lanes[lane as usize].in_flight.is_none() {
            self.send(&request);
            self.lanes[lane as usize].in_flight = Some(request);
            self.update_watchdog();
        } else {
            self.lanes[lane as usize].queued = Some(request);
        }
    }

    /// Frees the report's lane and sends its waiting request.
    fn record(&mut self, report: &Report) {
        if let Report::Response(response) = report
            && let Response::Checkpoint(run) = &**response
            && self.awaits_checkpoint.get()
        {
            (self.client, self.helpers, self.checkpoint) = (None, None, Some(run.clone()));
        }
        let Some((lane, run)) = Lane::of_report(report) else { return };
        match report {
            Report::Ran(_) => {
                self.last_completed_run = Some(run);
                // The worker will not respond to requests about the previous run.
                for lane in &mut self.lanes {
                    if let Some(Message::Query(..)) = lane.in_flight {
                        *lane = LaneState::default();
                    }
                }
            }
            Report::Response(response) => {
                if let Response::Amended(amended) = &**response
                    && let Some(Message::Move(pending)) = &self.lanes[Lane::Edit as usize].in_flight
                    && let Some(started) = pending.run_after(amended)
                {
                    self.last_started_run = Some(started.run);
                    self.lanes[Lane::Run as usize].in_flight = Some(Message::Run(started));
                }
            }
            Report::Failed(_) => {}
        }
        let lane_state = &mut self.lanes[lane as usize];
        if lane_state
            .in_flight
            .take_if(|request| Lane::of_request(request) == Some((lane, run)))
            .is_some()
            && let Some(next) = lane_state.queued.take()
        {
            self.request(next);
        }
        self.update_watchdog();
    }
}
