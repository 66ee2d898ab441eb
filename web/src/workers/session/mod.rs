//! The client of the simulation worker, which it restarts after a failure. Each kind of request has a lane with at most
//! one request in flight and only the newest waiting, so a fast drag skips intermediate runs. Without a worker, scenario
//! changes are applied on the main thread so that none is lost.

mod codec;
mod pacing;
pub mod server;

use std::cell::RefCell;
use std::rc::{Rc, Weak};

use gloo_timers::callback::Interval;
use netsplit_session::session::{Documents, Hint, Reading, Request, Response};
use web_sys::Worker;
use yew::Callback;

use super::client::{Client, Event, Failure};
use crate::browser::now;
use codec::{Input, Simulator};
use pacing::RunPacing;

/// Interval between checks for a run that should be replaced, in milliseconds.
const CHECK_INTERVAL: u32 = 1000;

/// One lane per kind of request; see [`lane_of`].
const LANES: usize = 12;

const RUN_LANE: usize = 0;

/// All lanes below this index refer to a run.
const LINK_LANE: usize = 10;

const AMEND_LANE: usize = 11;

/// An event that the client reports to the page.
#[derive(Debug)]
pub enum Report {
    /// A response from the worker.
    Response(Box<Response>),
    /// The worker has failed, with this message. It is replaced automatically.
    Failed(String),
}

/// A shared handle to the simulation worker.
#[derive(Clone)]
pub struct SessionClient(Rc<RefCell<SessionState>>);

struct SessionState {
    client: Option<Client<Simulator>>,
    lanes: [Lane; LANES],
    /// The last run that this worker has completed. It may have dropped the recordings of all others.
    completed: Option<u32>,
    pacing: RunPacing,
    on_report: Callback<Report>,
    _timer: Interval,
}

/// The in-flight and waiting requests of one kind.
#[derive(Default)]
struct Lane {
    in_flight: Option<Request>,
    next: Option<Request>,
}

impl PartialEq for SessionClient {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl SessionClient {
    /// Connects to `worker`, or starts a new one.
    pub fn start(worker: Option<Worker>, on_report: Callback<Report>) -> Self {
        let client = Self(Rc::new_cyclic(|weak: &Weak<RefCell<SessionState>>| {
            let weak = weak.clone();
            let replace_slow_run = move || {
                weak.upgrade()
                    .inspect(|state| state.borrow_mut().send_waiting());
            };
            RefCell::new(SessionState {
                client: None,
                lanes: Default::default(),
                completed: None,
                pacing: RunPacing::default(),
                on_report,
                _timer: Interval::new(CHECK_INTERVAL, replace_slow_run),
            })
        }));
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
        (state.client, state.completed) = (Some(client), None);
    }

    fn receive(&self, event: Event<Vec<Response>>) {
        match event {
            Event::Ready => {}
            Event::Progress(responses) | Event::Response(responses) => {
                for response in responses {
                    let on_report = self.0.borrow_mut().record_response(&response);
                    on_report.emit(Report::Response(Box::new(response)));
                }
            }
            Event::Failed(failure) => self.recover(&failure),
        }
    }

    fn recover(&self, failure: &Failure) {
        let mut state = self.0.borrow_mut();
        let had_started = state.client.take().is_some_and(|client| client.is_ready());
        let (unanswered, on_report) = (std::mem::take(&mut state.lanes), state.on_report.clone());
        drop(state);
        // A worker that could not start is replaced only by the next request.
        if had_started {
            self.connect(None);
        }
        let failure = failure.describe("its code");
        on_report.emit(Report::Failed(format!(
            "The simulation was stopped: {failure}. Change a setting or run it again."
        )));
        for request in unanswered
            .into_iter()
            .filter_map(|lane| lane.next.or(lane.in_flight))
        {
            self.handle_locally(&request);
        }
    }

    /// Sends or queues a request, replacing any waiting request of the same kind.
    pub fn request(&self, request: Request) {
        let is_gone = || self.0.borrow().client.is_none();
        if is_gone() && !matches!(request, Request::Read(_)) {
            self.connect(None);
        }
        if is_gone() {
            self.handle_locally(&request);
        } else {
            self.0.borrow_mut().request(request);
        }
    }

    /// Tells the worker what to expect. A worker that is not listening yet misses the hint.
    pub fn hint(&self, hint: &Hint) {
        let state = self.0.borrow();
        if let Some(client) = state.client.as_ref().filter(|client| client.is_ready()) {
            client.request(&Input::Hint(hint.clone()));
        }
    }

    /// Replaces the callback that receives reports.
    pub fn set_listener(&self, on_report: Callback<Report>) {
        self.0.borrow_mut().on_report = on_report;
    }

    /// Handles a request on the main thread, if it needs no simulation.
    fn handle_locally(&self, request: &Request) {
        if let Request::Read(reading) = request {
            let on_report = self.0.borrow().on_report.clone();
            on_report.emit(Report::Response(Box::new(
                reading.answer(&Documents::default()),
            )));
        }
    }
}

impl SessionState {
    fn request(&mut self, request: Request) {
        // A view may still show an earlier run. Its request could remain unanswered, and would then block its lane.
        if request.recording().is_some() && request.recording() != self.completed {
            return;
        }
        let lane = lane_of(&request);
        if self.is_free(lane) {
            self.send(request);
        } else {
            self.lanes[lane].next = Some(request);
        }
    }

    /// True if a request may be sent on this lane now.
    fn is_free(&self, lane: usize) -> bool {
        self.lanes[lane].in_flight.is_none()
            || lane == RUN_LANE && self.pacing.is_replaceable(now())
    }

    fn send(&mut self, request: Request) {
        if lane_of(&request) == RUN_LANE {
            self.pacing = match self.lanes[RUN_LANE].in_flight {
                Some(_) => self.pacing.replaced(now()),
                None => RunPacing::start(now()),
            };
        }
        if let Some(client) = &self.client {
            client.request(&Input::Request(request.clone()));
            client.watch(true);
        }
        let lane = &mut self.lanes[lane_of(&request)];
        lane.next = None;
        lane.in_flight = Some(request);
    }

    fn send_waiting(&mut self) {
        for lane in 0..LANES {
            if self.is_free(lane)
                && let Some(request) = self.lanes[lane].next.take()
            {
                self.send(request);
            }
        }
    }

    /// Frees the response's lane and sends waiting requests.
    fn record_response(&mut self, response: &Response) -> Callback<Report> {
        let (lane, run) = match response {
            Response::Ran { run, .. } | Response::Refused { run, .. } => (RUN_LANE, *run),
            Response::EarlyFrame(early) => (RUN_LANE, early.run),
            Response::Frames { run, .. } => (1, *run),
            Response::Stepped { run, .. } => (2, *run),
            Response::Log { run, .. } => (3, *run),
            Response::Inspected { run, .. } => (4, *run),
            Response::Operations { run, .. } => (5, *run),
            Response::SpaceTime { run, .. } => (6, *run),
            Response::Why { run, .. } | Response::Explained { run, .. } => (7, *run),
            Response::Written { run, .. } => (8, *run),
            Response::Figure { run, .. } => (9, *run),
            Response::Linked { run, .. } => (LINK_LANE, *run),
            Response::Amended(_) => (AMEND_LANE, 0),
        };
        if matches!(response, Response::Ran { .. }) {
            self.completed = Some(run);
        }
        let is_early = matches!(response, Response::EarlyFrame(_));
        if lane == RUN_LANE && !is_early {
            // The worker will not respond to requests about the previous run.
            self.lanes[1..LINK_LANE]
                .iter_mut()
                .for_each(|lane| *lane = Lane::default());
        }
        let in_flight = &mut self.lanes[lane].in_flight;
        if in_flight
            .as_ref()
            .is_some_and(|request| run_of(request) == run)
        {
            if is_early {
                self.pacing.note_early_frame(now());
            } else {
                *in_flight = None;
            }
        }
        self.send_waiting();
        if let Some(client) = &self.client {
            client.watch(self.lanes.iter().any(|lane| lane.in_flight.is_some()));
        }
        self.on_report.clone()
    }
}

fn lane_of(request: &Request) -> usize {
    match request {
        Request::Run { .. } => RUN_LANE,
        Request::Frames { .. } => 1,
        Request::Step { .. } => 2,
        Request::Log { .. } => 3,
        Request::Inspect { .. } => 4,
        Request::Operations { .. } => 5,
        Request::SpaceTime { .. } => 6,
        Request::Why { .. } | Request::Explain { .. } => 7,
        Request::Write { .. } => 8,
        Request::Figure { .. } => 9,
        Request::Read(Reading::Link { .. }) => LINK_LANE,
        Request::Read(Reading::Amend { .. }) => AMEND_LANE,
    }
}

fn run_of(request: &Request) -> u32 {
    match request {
        Request::Run { run, .. } | Request::Read(Reading::Link { run, .. }) => *run,
        _ => request.recording().unwrap_or(0),
    }
}
