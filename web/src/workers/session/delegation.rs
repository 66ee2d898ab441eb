//! The pool of a session's helpers, which simulate further seeds of a finding. It starts with its first run.

use std::cell::RefCell;
use std::collections::VecDeque;
use std::rc::{Rc, Weak};

use netsplit_session::session::Response;
use netsplit_session::session::message::Message;
use yew::Callback;

use super::codec::{Output, Simulator};
use super::{Report, SessionState};
use crate::workers::pool::{Jobs, Pool, spare_cores};

/// The page, the session's worker and the browser's compiler each need a core during a move.
const BUSY_CORES: usize = 3;

/// The number of helpers that would have a core of their own.
pub(super) fn count() -> usize {
    spare_cores(BUSY_CORES)
}

/// The requests that wait for a helper.
struct Queue {
    requests: VecDeque<Message>,
    session: Weak<RefCell<SessionState>>,
}

impl Jobs<Simulator> for Queue {
    fn setup_request(&self) -> Option<Message> {
        None
    }

    fn worker_count(&self) -> usize {
        count()
    }

    fn next(&mut self, _: usize) -> Option<Message> {
        self.requests.pop_front()
    }

    fn take(&mut self, output: Output) {
        let (Output::Reports(reports), Some(session)) = (output, self.session.upgrade()) else {
            return;
        };
        for report in reports {
            if let Report::Response(response) = report
                && let Response::Measured(ticket, results) = *response
            {
                session.borrow().send(&Message::Measured(ticket, results));
            }
        }
    }

    /// A helper's failure is ignored, because the session simulates any missing run itself.
    fn fail(&mut self, _: &str) {}
}

/// Workers that pass their results to the session's worker.
pub(super) struct Helpers {
    queue: Rc<RefCell<Queue>>,
    pool: Pool<Simulator>,
}

impl Helpers {
    pub(super) fn start(session: Weak<RefCell<SessionState>>) -> Self {
        let queue = Rc::new(RefCell::new(Queue { requests: VecDeque::new(), session }));
        Self { pool: Pool::start(queue.clone(), Callback::noop()), queue }
    }

    pub(super) fn request(&self, request: Message) {
        self.queue.borrow_mut().requests.push_back(request);
        self.pool.wake();
    }
}
