//! Runs a protocol state machine's timers on the monotonic clock.

#![expect(clippy::disallowed_types, reason = "a real driver needs a real clock")]

use netsplit_base::time::{Instant, Span};
use std::collections::BTreeMap;
use std::sync::mpsc::{Receiver, RecvTimeoutError};

pub(crate) enum Event<T, M> {
    Timer(T),
    Message(M),
}

pub(crate) struct Timers<T> {
    origin: std::time::Instant,
    deadlines: BTreeMap<T, Instant>,
}

impl<T: Ord + Copy> Timers<T> {
    pub(crate) fn new() -> Self {
        Self { origin: std::time::Instant::now(), deadlines: BTreeMap::new() }
    }

    pub(crate) fn now(&self) -> Instant {
        self.origin.elapsed().into()
    }

    pub(crate) fn set(&mut self, timer: T, min: Span, max: Span) {
        let delay = min + (max - min).scaled(fastrand::f64());
        self.deadlines.insert(timer, self.now() + delay);
    }

    pub(crate) fn cancel(&mut self, timer: T) {
        self.deadlines.remove(&timer);
    }

    /// Waits for a message or a timer. Queued messages come first, so a stalled process does not mistake its own delay for a timeout.
    pub(crate) fn wait<M>(&mut self, inbox: &Receiver<M>) -> Result<Event<T, M>, RecvTimeoutError> {
        let Some((&timer, &deadline)) =
            self.deadlines.iter().min_by_key(|(_, deadline)| **deadline)
        else {
            return Ok(Event::Message(inbox.recv()?));
        };
        match inbox.recv_timeout((deadline - self.now()).into()) {
            Err(RecvTimeoutError::Timeout) => {
                self.cancel(timer);
                Ok(Event::Timer(timer))
            }
            received => received.map(Event::Message),
        }
    }
}
