//! Runs the search for a fix on a pool of workers. [`netsplit_worker::search`] says how they share it.

use std::cell::RefCell;
use std::rc::{Rc, Weak};

use netsplit_worker::search::Dispatcher;
pub use netsplit_worker::search::{Search, SearchProgress, Target};
use yew::Callback;

use super::pool::{Jobs, Pool, spare_cores};
use super::sampler::{Sampler, SamplerRequest, SamplerResponse};

/// A report about a search.
pub enum SearchEvent {
    /// It goes on.
    Progress(SearchProgress),
    /// It has ended with an answer as JSON, or with a message for the user.
    Finished(Result<String, String>),
}

/// The jobs of a pool.
enum State {
    Waiting,
    Searching(Box<Dispatcher>, Callback<SearchEvent>),
    Ended,
}

impl State {
    fn end(&mut self, answer: Result<String, String>) {
        if let Self::Searching(_, notify) = std::mem::replace(self, Self::Ended) {
            notify.emit(SearchEvent::Finished(answer));
        }
    }
}

impl Jobs<Sampler> for State {
    fn next(&mut self, worker: usize) -> Option<SamplerRequest> {
        let Self::Searching(dispatcher, _) = self else { return None };
        dispatcher.next(worker).map(SamplerRequest::Search)
    }

    fn take(&mut self, response: SamplerResponse) {
        if let (Self::Searching(dispatcher, notify), SamplerResponse::Search(response)) =
            (&mut *self, response)
        {
            match dispatcher.take(response) {
                Some(answer) => self.end(answer),
                None => notify.emit(SearchEvent::Progress(dispatcher.progress.clone())),
            }
        }
    }

    fn fail(&mut self, why: &str) {
        self.end(Err(format!("The search has stopped: {why}.")));
    }
}

/// The workers of one search. Dropping them cancels it.
pub struct SearchPool {
    state: Rc<RefCell<State>>,
    pool: Pool,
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
        let dispatcher = Box::new(Dispatcher::new(search, spare_cores(1).max(1)));
        this.state.replace(State::Searching(dispatcher, notify));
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
