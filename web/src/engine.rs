//! The page's side of the worker: asks, listens, and starts another one when it hangs.
//!
//! Of each sort of question at most one is out, and the newest waits behind it: a slider that moves faster than
//! runs are done skips what nobody would see. Where there is no worker, questions about scenarios are answered here, so that
//! no change is lost.

use std::cell::RefCell;
use std::rc::{Rc, Weak};

use gloo_timers::callback::Interval;
use netsplit_core::session::{Documents, Hint, Reading, Request, Response};
use wasm_bindgen::prelude::Closure;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Event, MessageEvent, Worker, WorkerOptions, WorkerType};
use yew::Callback;

use crate::address;
use crate::browser::{self, now};
use crate::program;
use crate::protocol::{self, Heard};
use crate::run_pacing::RunPacing;

/// Response timeout of a worker, in milliseconds.
pub(crate) const GIVEN_UP: u32 = 10_000;

/// Interval between watchdog checks, in milliseconds.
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
    worker: Option<Worker>,
    /// True once it has said hello; nothing is sent before that.
    greeted: bool,
    /// True once a worker that did not start in time has been replaced without telling the user.
    has_retried: bool,
    lanes: [Lane; LANES],
    /// The last run that this worker has completed. It may have dropped the recordings of all others.
    completed: Option<u32>,
    /// Number of watchdog checks that found a pending request since the worker's last message. Unlike elapsed time, this
    /// count does not advance while the browser is suspended.
    silent_checks: u32,
    pacing: RunPacing,
    tell: Callback<Report>,
    watch: Option<Interval>,
}

impl Drop for Line {
    fn drop(&mut self) {
        if let Some(worker) = &self.worker {
            dismiss(worker);
        }
    }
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
        let engine = Self(Rc::new(RefCell::new(Line {
            worker: None,
            greeted: false,
            has_retried: false,
            lanes: Default::default(),
            completed: None,
            silent_checks: 0,
            pacing: RunPacing::default(),
            tell,
            watch: None,
        })));
        engine.employ(worker.or_else(hire));
        let weak = Rc::downgrade(&engine.0);
        let watch = Interval::new(CHECK_INTERVAL, move || Self::with(&weak, Self::check));
        engine.0.borrow_mut().watch = Some(watch);
        engine
    }

    /// Asks; a newer question of the same sort takes the place of one that still waits.
    pub fn ask(&self, request: Request) {
        let is_gone = || self.0.borrow().worker.is_none();
        if is_gone() && !matches!(request, Request::Read(_)) {
            self.employ(hire());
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
        if line.greeted {
            line.post(&protocol::hint(hint));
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

    fn with(weak: &Weak<RefCell<Line>>, act: impl FnOnce(&Self)) {
        if let Some(line) = weak.upgrade() {
            act(&Self(line));
        }
    }

    /// Gives the program to a worker that takes the place of the one before.
    fn employ(&self, worker: Option<Worker>) {
        let Some(worker) = worker else {
            return self.say_broken("the browser blocked its Web Worker");
        };
        let (heard, failed) = (Rc::downgrade(&self.0), Rc::downgrade(&self.0));
        let hear = move |event| Self::with(&heard, |engine| engine.hear(&event));
        let fail = move || Self::with(&failed, |engine| engine.replace("its worker crashed"));
        instruct(&worker, &program::program("startWorker"), hear, fail);
        let mut line = self.0.borrow_mut();
        line.worker = Some(worker);
        line.greeted = false;
        line.completed = None;
    }

    fn hear(&self, event: &MessageEvent) {
        self.0.borrow_mut().silent_checks = 0;
        match Heard::read(&event.data()) {
            Some(Heard::Hello) => self.greet(),
            Some(Heard::Responses(answers)) => {
                for answer in answers {
                    let tell = self.0.borrow_mut().settle(&answer);
                    tell.emit(Report::Response(Box::new(answer)));
                }
            }
            Some(Heard::Broken(why)) => self.replace(&why),
            None => {}
        }
    }

    fn greet(&self) {
        let mut line = self.0.borrow_mut();
        line.greeted = true;
        line.send_waiting();
    }

    /// Gives the worker up if it owes an answer and has been silent for too long. Also replaces a run that has timed out.
    fn check(&self) {
        let mut line = self.0.borrow_mut();
        if line.greeted {
            line.send_waiting();
        }
        let owes = line.lanes.iter().any(|lane| lane.out.is_some());
        let waits = !line.greeted && line.lanes.iter().any(|lane| lane.next.is_some());
        line.silent_checks += u32::from(owes || waits);
        let hangs = line.silent_checks > GIVEN_UP / CHECK_INTERVAL;
        // The download of its script may have stalled. It has received no request, so another worker can take over.
        if hangs
            && !line.greeted
            && !line.has_retried
            && let Some(worker) = line.worker.take()
        {
            dismiss(&worker);
            (line.has_retried, line.silent_checks) = (true, 0);
            drop(line);
            return self.employ(hire());
        }
        drop(line);
        if hangs {
            self.replace("its worker did not respond for 10 seconds");
        }
    }

    fn replace(&self, why: &str) {
        let mut line = self.0.borrow_mut();
        if let Some(worker) = line.worker.take() {
            dismiss(&worker);
        }
        let unanswered = std::mem::take(&mut line.lanes);
        line.silent_checks = 0;
        // One that never came up would not come up at once either: it waits for the next question.
        let try_again = line.greeted;
        drop(line);
        self.say_broken(why);
        if try_again {
            self.employ(hire());
        }
        for lane in unanswered {
            if let Some(request) = lane.next.or(lane.out) {
                self.stand_in(&request);
            }
        }
    }

    fn say_broken(&self, why: &str) {
        let tell = self.0.borrow().tell.clone();
        let sentence =
            format!("The simulation was stopped: {why}. Change a setting or run it again.");
        tell.emit(Report::Broke(sentence));
    }
}

/// A new worker, if the browser allows one here.
pub(crate) fn hire() -> Option<Worker> {
    if browser::window().origin() == "null" {
        let script = program::boot_from_afar(&address::base());
        return browser::for_a_while(&script, "text/javascript", |address| {
            Worker::new(address).ok()
        });
    }
    let options = WorkerOptions::new();
    options.set_type(WorkerType::Module);
    Worker::new_with_options(&program::boot(), &options).ok()
}

/// Listens to a worker, and gives it a message of [`program`], which starts it.
pub(crate) fn instruct(
    worker: &Worker,
    program: &JsValue,
    hear: impl FnMut(MessageEvent) + 'static,
    mut fail: impl FnMut() + 'static,
) {
    let hear = Closure::<dyn FnMut(_)>::new(hear);
    worker.set_onmessage(Some(hear.into_js_value().unchecked_ref()));
    let fail = Closure::<dyn FnMut(_)>::new(move |event: Event| {
        event.prevent_default();
        fail();
    });
    worker.set_onerror(Some(fail.into_js_value().unchecked_ref()));
    // A module can be sent to a worker of the same site.
    let _ = worker.post_message(program);
}

/// Ends a worker, of which nothing is heard any more.
pub(crate) fn dismiss(worker: &Worker) {
    worker.set_onmessage(None);
    worker.set_onerror(None);
    worker.terminate();
}

impl Line {
    fn ask(&mut self, request: Request) {
        // A view may still show an earlier run. Its request could remain unanswered, and would then block its lane.
        if request.recording().is_some() && request.recording() != self.completed {
            return;
        }
        let lane = lane_of(&request);
        if self.is_free(lane) && self.greeted {
            self.send(request);
        } else {
            self.lanes[lane].next = Some(request);
        }
    }

    /// True if a request may be sent on this lane now.
    fn is_free(&self, lane: usize) -> bool {
        self.lanes[lane].out.is_none() || lane == RUNS && self.pacing.is_replaceable(now())
    }

    fn post(&self, message: &JsValue) {
        if let Some(worker) = &self.worker {
            // Plain data can always be sent.
            let _ = worker.post_message(message);
        }
    }

    fn send(&mut self, request: Request) {
        if lane_of(&request) == RUNS {
            self.pacing = match self.lanes[RUNS].out {
                Some(_) => self.pacing.replaced(now()),
                None => RunPacing::start(now()),
            };
        }
        self.post(&protocol::ask(&request));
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
