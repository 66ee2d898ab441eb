//! The page's connection to a Web Worker. A client sends requests, reports [`Event`]s, and cancels all work when dropped.

use std::cell::{Cell, RefCell};
use std::marker::PhantomData;
use std::rc::Rc;

use gloo_timers::callback::Interval;
use js_sys::futures::spawn_local;
use wasm_bindgen::prelude::Closure;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{MessageEvent, Worker};

use super::program;
use super::protocol::field;

/// A worker fails if it sends no message for this many seconds while a response is expected.
const TIMEOUT_SECONDS: u32 = 10;

/// A kind of worker, and the types of its messages.
pub(crate) trait Service: 'static {
    type Request;
    type Response;

    /// The message that starts the worker.
    fn program() -> JsValue;
    fn encode(request: &Self::Request) -> JsValue;
    fn decode(response: &JsValue) -> Option<Self::Response>;
}

/// A report about a worker. Events are never delivered during a call to the client.
pub(crate) enum Event<R> {
    Ready,
    Progress(R),
    Response(R),
    /// No response is pending and the embed is far outside the viewport. The owner may drop the client to free memory.
    Unneeded,
    /// The worker is unusable, so the owner drops the client.
    Failed(Failure),
}

/// The reason why a worker was terminated.
pub(crate) enum Failure {
    Blocked,
    NotLoaded,
    Crashed,
    TimedOut,
    /// The user has stopped it.
    Stopped,
    Reported(String),
}

impl Failure {
    /// Describes the failure as a clause for use in an error message.
    pub(crate) fn describe(&self) -> String {
        match self {
            Self::Blocked => "the browser blocked its Web Worker".to_owned(),
            Self::NotLoaded => "its code could not be loaded".to_owned(),
            Self::Crashed => "its worker crashed".to_owned(),
            Self::TimedOut => format!("its worker did not respond for {TIMEOUT_SECONDS} seconds"),
            Self::Stopped => "you pressed Stop".to_owned(),
            Self::Reported(message) => message.clone(),
        }
    }

    /// Like [`Self::describe`], but also diagnoses why the code for `feature` failed to load.
    pub(crate) async fn explain(&self, feature: &str) -> String {
        match self {
            Self::NotLoaded => crate::browser::download::explain_tools_failure(feature).await,
            other => other.describe(),
        }
    }
}

/// A typed connection to one worker.
pub(crate) struct Client<S> {
    connection: Rc<Connection>,
    _watchdog: Interval,
    service: PhantomData<S>,
}

impl<S: Service> Client<S> {
    /// Starts a service in `worker`, or in a new one.
    pub(crate) fn start(
        worker: Option<Worker>,
        notify: impl Fn(Event<S::Response>) + 'static,
    ) -> Self {
        let decode_event = |value: JsValue, event: fn(S::Response) -> Event<S::Response>| {
            S::decode(&value).map_or(Event::Failed(Failure::Crashed), event)
        };
        let notify = Box::new(move |event| {
            notify(match event {
                Event::Ready => Event::Ready,
                Event::Unneeded => Event::Unneeded,
                Event::Progress(value) => decode_event(value, Event::Progress),
                Event::Response(value) => decode_event(value, Event::Response),
                Event::Failed(failure) => Event::Failed(failure),
            });
        });
        let connection = Rc::new(Connection {
            worker: RefCell::default(),
            boot_message: S::program(),
            backlog: RefCell::new(Some(Vec::new())),
            silent_ticks: Cell::default(),
            timeout_ticks: Cell::new(TIMEOUT_SECONDS),
            has_retried: Cell::default(),
            notify,
        });
        connection.attach(worker);
        let watched_connection = Rc::clone(&connection);
        Self {
            _watchdog: Interval::new(1000, move || watched_connection.watchdog_tick()),
            connection,
            service: PhantomData,
        }
    }

    /// Sends a request, as soon as the worker is ready.
    pub(crate) fn request(&self, request: &S::Request) {
        self.connection.post(S::encode(request));
    }

    pub(crate) fn is_ready(&self) -> bool {
        self.connection.backlog.borrow().is_none()
    }

    /// Allows another second of silence. The evaluation of a run sends no message, and takes longer the longer the run took.
    pub(crate) fn extend_timeout(&self) {
        self.connection.timeout_ticks.set(self.connection.timeout_ticks.get() + 1);
    }

    /// Sets whether a response is expected. If so, a silent worker times out.
    pub(crate) fn set_expects_response(&self, expects_response: bool) {
        let silent_ticks = &self.connection.silent_ticks;
        silent_ticks.set(expects_response.then(|| silent_ticks.get().unwrap_or(0)));
    }
}

impl<S> Drop for Client<S> {
    fn drop(&mut self) {
        self.connection.terminate();
    }
}

/// The non-generic part of a client, kept separate so that it is not compiled once per service.
struct Connection {
    worker: RefCell<Option<Worker>>,
    boot_message: JsValue,
    /// The requests that wait for the worker to start; `None` once it is ready.
    backlog: RefCell<Option<Vec<JsValue>>>,
    /// The number of watchdog ticks since the last message, or `None` if no response is expected. Unlike a clock, ticks stop while the browser is
    /// suspended.
    silent_ticks: Cell<Option<u32>>,
    /// The number of silent ticks after which the worker fails.
    timeout_ticks: Cell<u32>,
    has_retried: Cell<bool>,
    notify: Box<dyn Fn(Event<JsValue>)>,
}

impl Connection {
    fn attach(self: &Rc<Self>, worker: Option<Worker>) {
        let weak = Rc::downgrade(self);
        let Some(worker) = worker.or_else(program::spawn) else {
            return spawn_local(async move {
                weak.upgrade().inspect(|connection| connection.fail(Failure::Blocked));
            });
        };
        let listener = Closure::<dyn Fn(_)>::new(move |event: web_sys::Event| {
            event.prevent_default();
            weak.upgrade().inspect(|connection| connection.receive(&event));
        });
        let listener = listener.into_js_value();
        worker.set_onmessage(Some(listener.unchecked_ref()));
        worker.set_onerror(Some(listener.unchecked_ref()));
        // Cannot fail: a compiled module may be posted to a worker from the same site.
        let _ = worker.post_message(&self.boot_message);
        self.worker.replace(Some(worker));
    }

    fn post(&self, message: JsValue) {
        if let Some(backlog) = &mut *self.backlog.borrow_mut() {
            backlog.push(message);
        } else if let Some(worker) = &*self.worker.borrow() {
            // Plain data can always be sent.
            let _ = worker.post_message(&message);
        }
    }

    fn receive(&self, event: &web_sys::Event) {
        self.silent_ticks.set(self.silent_ticks.get().and(Some(0)));
        let message = event.dyn_ref().map_or_default(MessageEvent::data);
        if let Some(response) = field(&message, "response") {
            (self.notify)(Event::Response(response));
        } else if let Some(progress) = field(&message, "progress") {
            (self.notify)(Event::Progress(progress));
        } else if field(&message, "ready").is_some() {
            for request in self.backlog.take().unwrap_or_default() {
                self.post(request);
            }
            (self.notify)(Event::Ready);
        } else if self.backlog.borrow().is_some() {
            self.fail(Failure::NotLoaded);
        } else {
            let error = field(&message, "error").and_then(|error| error.as_string());
            self.fail(error.map_or(Failure::Crashed, Failure::Reported));
        }
    }

    fn watchdog_tick(self: &Rc<Self>) {
        // `web/element/frame/index.js` sets the attribute.
        if self.silent_ticks.get().is_none() && crate::browser::root().has_attribute("data-far") {
            return (self.notify)(Event::Unneeded);
        }
        self.silent_ticks.set(self.silent_ticks.get().map(|ticks| ticks + 1));
        if self.silent_ticks.get() <= Some(self.timeout_ticks.get()) {
            return;
        }
        if self.backlog.borrow().is_none() || self.has_retried.replace(true) {
            return self.fail(Failure::TimedOut);
        }
        // The worker never became ready, so its script download may have stalled. It has received no requests, so retry once with a new worker.
        self.terminate();
        self.silent_ticks.set(Some(0));
        self.attach(None);
    }

    fn fail(&self, failure: Failure) {
        self.terminate();
        (self.notify)(Event::Failed(failure));
    }

    fn terminate(&self) {
        self.silent_ticks.set(None);
        if let Some(worker) = self.worker.take() {
            worker.set_onmessage(None);
            worker.set_onerror(None);
            worker.terminate();
        }
    }
}
