//! The page's side of the worker: asks, listens, and starts another one when it hangs.
//!
//! Of each sort of question at most one is out, and the newest waits behind it: a slider that moves faster than
//! runs are done skips what nobody would see. Where there is no worker, questions about scenarios are answered here, so that
//! no change is lost.

mod codec;
mod pacing;
pub mod server;

use std::cell::RefCell;
use std::rc::{Rc, Weak};

use gloo_timers::callback::Interval;
use netsplit_core::session::{Documents, Hint, Reading, Request, Response};
use web_sys::Worker;
use yew::Callback;

use super::client::{Client, Event, Failure};
use crate::browser::now;
use codec::{Input, Simulator};
use pacing::RunPacing;

/// Interval between checks for a run that should be replaced, in milliseconds.
const CHECK_INTERVAL: u32 = 1000;

/// Sorts of questions: runs, frames, steps, logs, what is inside, operations, messages, reasons, files, figures, links, intentions.
const LANES: usize = 12;

/// The lane of runs.
const RUNS: usize = 0;

/// The lane of links; those before it are about a run.
const LINKS: usize = 10;

/// The lane of intentions.
const INTENTIONS: usize = 11;

/// Report of the engine to the page.
#[derive(Debug)]
pub enum Report {
    /// An answer.
    Response(Box<Response>),
    /// The worker is gone, and why. Another one waits for questions.
    Broke(String),
}

/// The page's side of the worker.
#[derive(Clone)]
pub struct Engine(Rc<RefCell<Line>>);

/// The line to a worker.
struct Line {
    client: Option<Client<Simulator>>,
    lanes: [Lane; LANES],
    /// The last run that this worker has completed. It may have dropped the recordings of all others.
    completed: Option<u32>,
    pacing: RunPacing,
    tell: Callback<Report>,
    _timer: Interval,
}

/// Questions of one sort.
#[derive(Default)]
struct Lane {
    out: Option<Request>,
    next: Option<Request>,
}

impl PartialEq for Engine {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl Engine {
    /// Tells the page what a worker finds: this one, or one that is started now.
    pub fn start(worker: Option<Worker>, tell: Callback<Report>) -> Self {
        let engine = Self(Rc::new_cyclic(|weak: &Weak<RefCell<Line>>| {
            let weak = weak.clone();
            let replace_slow_run = move || {
                weak.upgrade()
                    .inspect(|line| line.borrow_mut().send_waiting());
            };
            RefCell::new(Line {
                client: None,
                lanes: Default::default(),
                completed: None,
                pacing: RunPacing::default(),
                tell,
                _timer: Interval::new(CHECK_INTERVAL, replace_slow_run),
            })
        }));
        engine.connect(worker);
        engine
    }

    fn connect(&self, worker: Option<Worker>) {
        let weak = Rc::downgrade(&self.0);
        let client = Client::start(worker, move |event| {
            if let Some(line) = weak.upgrade() {
                Self(line).receive(event);
            }
        });
        let mut line = self.0.borrow_mut();
        (line.client, line.completed) = (Some(client), None);
    }

    fn receive(&self, event: Event<Vec<Response>>) {
        match event {
            Event::Ready => {}
            Event::Progress(responses) | Event::Response(responses) => {
                for response in responses {
                    let tell = self.0.borrow_mut().settle(&response);
                    tell.emit(Report::Response(Box::new(response)));
                }
            }
            Event::Failed(failure) => self.recover(&failure),
        }
    }

    fn recover(&self, failure: &Failure) {
        let mut line = self.0.borrow_mut();
        let had_started = line.client.take().is_some_and(|client| client.is_ready());
        let (unanswered, tell) = (std::mem::take(&mut line.lanes), line.tell.clone());
        drop(line);
        // A worker that could not start is replaced only by the next request.
        if had_started {
            self.connect(None);
        }
        let failure = failure.describe("its code");
        tell.emit(Report::Broke(format!(
            "The simulation was stopped: {failure}. Change a setting or run it again."
        )));
        for request in unanswered
            .into_iter()
            .filter_map(|lane| lane.next.or(lane.out))
        {
            self.stand_in(&request);
        }
    }

    /// Asks; a newer question of the same sort takes the place of one that still waits.
    pub fn ask(&self, request: Request) {
        let is_gone = || self.0.borrow().client.is_none();
        if is_gone() && !matches!(request, Request::Read(_)) {
            self.connect(None);
        }
        if is_gone() {
            self.stand_in(&request);
        } else {
            self.0.borrow_mut().ask(request);
        }
    }

    /// Tells the worker what to expect. A worker that is not listening yet misses the hint.
    pub fn hint(&self, hint: &Hint) {
        let line = self.0.borrow();
        if let Some(client) = line.client.as_ref().filter(|client| client.is_ready()) {
            client.request(&Input::Hint(hint.clone()));
        }
    }

    /// From now on reports go to another receiver.
    pub fn report_to(&self, tell: Callback<Report>) {
        self.0.borrow_mut().tell = tell;
    }

    /// Answers in place of a worker that is gone, if that takes no run.
    fn stand_in(&self, request: &Request) {
        if let Request::Read(reading) = request {
            let tell = self.0.borrow().tell.clone();
            tell.emit(Report::Response(Box::new(
                reading.answer(&Documents::default()),
            )));
        }
    }
}

impl Line {
    fn ask(&mut self, request: Request) {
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
        self.lanes[lane].out.is_none() || lane == RUNS && self.pacing.is_replaceable(now())
    }

    fn send(&mut self, request: Request) {
        if lane_of(&request) == RUNS {
            self.pacing = match self.lanes[RUNS].out {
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
        lane.out = Some(request);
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

    /// Notes that an answer came, and sends what waited for it.
    fn settle(&mut self, answer: &Response) -> Callback<Report> {
        let (lane, run) = match answer {
            Response::Ran { run, .. } | Response::Refused { run, .. } => (RUNS, *run),
            Response::EarlyFrame(early) => (RUNS, early.run),
            Response::Frames { run, .. } => (1, *run),
            Response::Stepped { run, .. } => (2, *run),
            Response::Log { run, .. } => (3, *run),
            Response::Inspected { run, .. } => (4, *run),
            Response::Operations { run, .. } => (5, *run),
            Response::SpaceTime { run, .. } => (6, *run),
            Response::Why { run, .. } | Response::Explained { run, .. } => (7, *run),
            Response::Written { run, .. } => (8, *run),
            Response::Figure { run, .. } => (9, *run),
            Response::Linked { run, .. } => (LINKS, *run),
            Response::Amended(_) => (INTENTIONS, 0),
        };
        if matches!(answer, Response::Ran { .. }) {
            self.completed = Some(run);
        }
        let is_early = matches!(answer, Response::EarlyFrame(_));
        if lane == RUNS && !is_early {
            // Questions about the run before are void: nobody will answer them.
            self.lanes[1..LINKS]
                .iter_mut()
                .for_each(|lane| *lane = Lane::default());
        }
        let out = &mut self.lanes[lane].out;
        if out.as_ref().is_some_and(|request| run_of(request) == run) {
            if is_early {
                self.pacing.note_early_frame(now());
            } else {
                *out = None;
            }
        }
        self.send_waiting();
        if let Some(client) = &self.client {
            client.watch(self.lanes.iter().any(|lane| lane.out.is_some()));
        }
        self.tell.clone()
    }
}

fn lane_of(request: &Request) -> usize {
    match request {
        Request::Run { .. } => RUNS,
        Request::Frames { .. } => 1,
        Request::Step { .. } => 2,
        Request::Log { .. } => 3,
        Request::Inspect { .. } => 4,
        Request::Operations { .. } => 5,
        Request::SpaceTime { .. } => 6,
        Request::Why { .. } | Request::Explain { .. } => 7,
        Request::Write { .. } => 8,
        Request::Figure { .. } => 9,
        Request::Read(Reading::Link { .. }) => LINKS,
        Request::Read(Reading::Amend { .. }) => INTENTIONS,
    }
}

fn run_of(request: &Request) -> u32 {
    match request {
        Request::Run { run, .. } | Request::Read(Reading::Link { run, .. }) => *run,
        _ => request.recording().unwrap_or(0),
    }
}
