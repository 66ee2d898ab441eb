//! The simulation worker. It reads messages between time slices, so that a newer request can preempt a run.

use std::cell::RefCell;
use std::rc::{Rc, Weak};

use gloo_timers::callback::Interval;
use js_sys::{Array, Reflect};
use netsplit_session::session::{Response, Session};
use wasm_bindgen::prelude::Closure;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{MessageChannel, MessagePort};

use super::codec;
use crate::workers::{protocol, server};

/// Milliseconds of work on a request before the worker reads its messages again. Each pause costs 0.1 ms, or more on a busy machine.
const SLICE_MS: f64 = 8.0;

/// The time slice for speculative work, which must not delay a request.
const BACKGROUND_SLICE_MS: f64 = 2.0;

/// The delay after which a fallback timer runs a slice whose scheduling message has not arrived. Safari routes that message through the main thread,
/// which may be busy rendering. A timer alone would be slower in other browsers, which delay repeated timers by 4 ms or more.
const FALLBACK_TIMER_MS: u32 = 1;

/// Milliseconds of work on a request after which the worker reports its progress.
const LONG_RUN_MS: f64 = 2000.0;

/// Milliseconds of work between two reports. They also tell the client's watchdog that the worker is alive.
const REPORT_INTERVAL_MS: f64 = 250.0;

const EVENTS_PER_CLOCK_CHECK: u32 = 1000;

/// State of the worker between two messages.
struct Server {
    session: Session,
    /// Posting to this port schedules the next slice after any pending messages from the page.
    slice_port: MessagePort,
    /// The time at which the message in flight was posted to `slice_port`.
    posted_at: Option<f64>,
    /// The fallback timer, which is active while work remains.
    fallback_timer: Option<Interval>,
    weak_self: Weak<RefCell<Self>>,
    run_time: RunTime,
}

/// The wall-clock time spent on the work that the page waits for, in milliseconds. It never affects a result.
#[derive(Default)]
struct RunTime {
    run: Option<u32>,
    total_ms: f64,
    /// The value of `total_ms` at the last progress report.
    reported_at: Option<f64>,
}

/// The entry point of the worker.
pub fn start_worker() {
    let Ok(channel) = MessageChannel::new() else {
        return;
    };
    let worker = Rc::new_cyclic(|this| {
        RefCell::new(Server {
            session: Session::new(),
            slice_port: channel.port2(),
            posted_at: None,
            fallback_timer: None,
            weak_self: Weak::clone(this),
            run_time: RunTime::default(),
        })
    });
    let slice_worker = Rc::clone(&worker);
    let slice = Closure::<dyn FnMut()>::new(move || {
        let mut server = slice_worker.borrow_mut();
        server.posted_at = None;
        server.run_slice(BACKGROUND_SLICE_MS);
    });
    channel.port1().set_onmessage(Some(slice.into_js_value().unchecked_ref()));
    server::listen(move |message| worker.borrow_mut().receive(message));
}

impl Server {
    fn receive(&mut self, message: &JsValue) {
        if let Some(request) = protocol::read(message, "request") {
            self.session.receive(request);
        }
        self.record_work(0.0);
        // Send a cached result immediately.
        self.send_batch(None);
        self.schedule_slice();
    }

    /// Schedules another slice if work remains. An idle worker exposes its counters to tests and debuggers.
    fn schedule_slice(&mut self) {
        let has_work = !self.session.is_idle();
        if has_work && self.posted_at.is_none() {
            self.posted_at = Some(now());
            let _ = self.slice_port.post_message(&JsValue::NULL);
        }
        if has_work != self.fallback_timer.is_some() {
            self.fallback_timer = has_work.then(|| self.start_timer());
            let counters = (!has_work).then(|| self.session.counters());
            protocol::set(&js_sys::global(), "idleCounters", &protocol::plain(&counters));
        }
    }

    fn start_timer(&self) -> Interval {
        let server = Weak::clone(&self.weak_self);
        Interval::new(FALLBACK_TIMER_MS, move || {
            let is_overdue = |posted_at| now() - posted_at >= f64::from(FALLBACK_TIMER_MS);
            if let Some(server) = server.upgrade()
                && server.borrow().posted_at.is_some_and(is_overdue)
            {
                // Use a full slice, because a slice shorter than the timer's delay would leave the worker idle.
                server.borrow_mut().run_slice(SLICE_MS);
            }
        })
    }

    fn run_slice(&mut self, background_ms: f64) {
        let start_ms = now();
        let mut reply = None;
        // Stop at the first response, because the page often reacts to it with a newer request.
        while reply.is_none()
            && !self.session.is_idle()
            && now() - start_ms < self.slice_length(background_ms)
        {
            reply = self.session.work(EVENTS_PER_CLOCK_CHECK);
        }
        self.record_work(now() - start_ms);
        self.send_batch(reply);
        self.schedule_slice();
    }

    fn slice_length(&self, background_ms: f64) -> f64 {
        if self.session.is_awaited() || self.session.is_finding() {
            SLICE_MS
        } else {
            background_ms
        }
    }

    /// Records a slice's duration, and reports the progress of a long run and its end.
    fn record_work(&mut self, elapsed_ms: f64) {
        let run = self.session.running();
        if run != self.run_time.run || !self.session.is_awaited() {
            if self.run_time.reported_at.is_some() {
                post_progress(None);
            }
            self.run_time = RunTime { run, ..RunTime::default() };
        }
        if !self.session.is_awaited() {
            return;
        }
        let time = &mut self.run_time;
        time.total_ms += elapsed_ms;
        self.session.pace(time.total_ms);
        if time.total_ms >= time.reported_at.map_or(LONG_RUN_MS, |at| at + REPORT_INTERVAL_MS) {
            time.reported_at = Some(time.total_ms);
            post_progress(self.session.progress());
        }
    }

    /// Sends everything that is ready in one message, so that the page renders once.
    fn send_batch(&mut self, first: Option<Response>) {
        let queued = std::iter::from_fn(|| self.session.next_response());
        let responses: Vec<_> = first.into_iter().chain(queued).collect();
        if responses.is_empty() {
            return;
        }
        let kind =
            if responses.iter().all(Response::is_background) { "progress" } else { "response" };
        let (batch, buffers) = codec::encode_batch(responses);
        server::post(kind, &batch, &buffers);
    }
}

fn post_progress(fraction: Option<f64>) {
    server::post("progress", &fraction.map_or(JsValue::NULL, JsValue::from), &Array::new());
}

/// Milliseconds since the worker started.
fn now() -> f64 {
    thread_local! {
        static CLOCK: Option<web_sys::Performance> =
            Reflect::get(&js_sys::global(), &"performance".into()).ok().map(JsCast::unchecked_into);
    }
    CLOCK.with(|clock| clock.as_ref().map_or(0.0, web_sys::Performance::now))
}
