//! Runs the search for a fix on a pool of workers. [`netsplit_worker::search`] says how they share it.

use std::cell::RefCell;
use std::rc::{Rc, Weak};

use netsplit_worker::search::{Coordinator, SearchRequest, SearchResponse};
pub use netsplit_worker::search::{Search, Target};
use wasm_bindgen::JsValue;
use yew::Callback;

use super::client::Service;
use super::pool::{Jobs, Pool, spare_cores};
use super::{program, protocol};

impl Service for Search {
    type Request = SearchRequest;
    type Response = SearchResponse;

    fn program() -> JsValue {
        program::tools("startSearch")
    }

    fn encode(request: &SearchRequest) -> JsValue {
        protocol::request(request)
    }

    fn decode(response: &JsValue) -> Option<SearchResponse> {
        protocol::unpack(response)
    }
}

/// A report about a search.
pub enum SearchEvent {
    /// It has completed so many runs.
    Progress(usize),
    /// It has ended with an answer as JSON, or with a message for the user.
    Finished(Result<String, String>),
}

/// The jobs of a pool.
enum State {
    Waiting,
    Searching(Box<Coordinator>, Callback<SearchEvent>),
    Ended,
}

/// A worker can wait for another only with JavaScript Promise Integration. One core is left for the page.
fn worker_count() -> usize {
    let api = protocol::field(&js_sys::global(), "WebAssembly");
    api.and_then(|api| protocol::field(&api, "Suspending")).map_or(1, |_| spare_cores(1).max(1))
}

impl State {
    fn end(&mut self, answer: Result<String, String>) {
        if let Self::Searching(_, notify) = std::mem::replace(self, Self::Ended) {
            notify.emit(SearchEvent::Finished(answer));
        }
    }
}

impl Jobs<Search> for State {
    fn setup_request(&self) -> Option<SearchRequest> {
        None
    }

    fn worker_count(&self) -> usize {
        worker_count()
    }

    fn next(&mut self, worker: usize) -> Option<SearchRequest> {
        let Self::Searching(coordinator, _) = self else { return None };
        coordinator.next(worker)
    }

    fn take(&mut self, response: SearchResponse) {
        let Self::Searching(coordinator, notify) = self else { return };
        coordinator.take(response);
        match coordinator.answer().cloned() {
            Some(answer) => self.end(answer),
            None => notify.emit(SearchEvent::Progress(coordinator.task_count())),
        }
    }

    fn fail(&mut self, why: &str) {
        self.end(Err(format!("The search has stopped: {why}.")));
    }
}

/// The workers of one search. Dropping them cancels it.
pub struct SearchPool {
    state: Rc<RefCell<State>>,
    pool: Pool<Search>,
}

thread_local! {
    static PREFETCHED: RefCell<Option<SearchPool>> = const { RefCell::new(None) };
    static RUNNING: RefCell<Weak<RefCell<State>>> = const { RefCell::new(Weak::new()) };
}

impl SearchPool {
    /// Starts the workers of the next search before it is asked for. The hint may arrive after the click, and is then ignored.
    pub fn prefetch() {
        if RUNNING.with_borrow(Weak::strong_count) == 0 {
            PREFETCHED.set(Some(Self::waiting()));
        }
    }

    /// Starts a search.
    pub fn start(search: Search, notify: Callback<SearchEvent>) -> Self {
        let this = Self::waiting();
        let coordinator = Box::new(Coordinator::new(search, worker_count()));
        this.state.replace(State::Searching(coordinator, notify));
        RUNNING.set(Rc::downgrade(&this.state));
        this.pool.wake();
        this
    }

    /// The prefetched workers unless they have failed, or else new ones.
    fn waiting() -> Self {
        let is_usable = |it: &Self| matches!(*it.state.borrow(), State::Waiting);
        PREFETCHED.take().filter(is_usable).unwrap_or_else(|| {
            let state = Rc::new(RefCell::new(State::Waiting));
            Self { pool: Pool::start(state.clone(), Callback::noop()), state }
        })
    }
}
