//! Causes and effects: the happened-before order of Lamport 1978, "Time, Clocks, and the Ordering of Events in a Distributed
//! System".
//!
//! An event comes before all later events of its own chain, and the sending of a message comes before its receipt.
//! A chain is a process; at a client it is one user, because users know nothing of each other.

use netsplit_engine::vocabulary::NO_REQUEST;

use super::causal_trace::{CausalTrace, End, EventKind};

/// The maximum number of messages in a causal chain.
const MAX_CHAIN: usize = 24;

/// The causes and effects of a selected event, as flags indexed by event.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(super) struct Cone {
    /// True for the selected event and the events on its causal chain.
    pub(super) past: Vec<bool>,
    /// True for each effect of the chosen event, and for that event itself; for a message, from its receipt on.
    pub(super) future: Vec<bool>,
}

impl CausalTrace {
    /// The causes and effects of an event. For a message, these are the causes of its send and the effects of its receipt.
    pub(super) fn cone(&self, event: u32) -> Cone {
        Cone {
            past: self.past(event),
            future: self.future(self.effect_of(event)),
        }
    }

    /// The receipt, if the event is the sending of a message that arrived; else the event itself.
    fn effect_of(&self, event: u32) -> u32 {
        let EventKind::Sent(message) = self.events[event as usize].what else {
            return event;
        };
        match self.messages[message as usize].end {
            End::Received(_, receipt) => receipt,
            End::Lost(_) | End::Flying(_) => event,
        }
    }

    /// Follows direct causes from an event back to a user's request. The full happened-before past would have thousands of unrelated
    /// events.
    fn past(&self, event: u32) -> Vec<bool> {
        let mut causes = vec![false; self.events.len()];
        causes[event as usize] = true;
        let mut here = event;
        for _ in 0..MAX_CHAIN {
            let Some(cause) = self.cause(here) else { break };
            causes[cause as usize] = true;
            let EventKind::Received(message) = self.events[cause as usize].what else {
                break;
            };
            here = self.messages[message as usize].source;
            causes[here as usize] = true;
        }
        causes
    }

    /// The direct cause of an event within its process: the latest receive or invocation for the same request, or else for any request.
    fn cause(&self, event: u32) -> Option<u32> {
        let effect = &self.events[event as usize];
        let request = self.request_of(effect.what);
        if let EventKind::Invoked(_) = effect.what {
            return None;
        }
        let mut last = None;
        for index in (0..event).rev() {
            let before = &self.events[index as usize];
            let is_cause = matches!(before.what, EventKind::Received(_) | EventKind::Invoked(_));
            if before.chain != effect.chain || !is_cause {
                continue;
            }
            last = last.or(Some(index));
            if request == NO_REQUEST || self.request_of(before.what) == request {
                return Some(index);
            }
        }
        last
    }

    fn request_of(&self, what: EventKind) -> u32 {
        match what {
            EventKind::Sent(message) | EventKind::Received(message) => {
                self.messages[message as usize].request
            }
            EventKind::Invoked(request) | EventKind::Completed(request, _) => request,
            EventKind::Status(_) | EventKind::Observed(_) => NO_REQUEST,
        }
    }

    fn future(&self, event: u32) -> Vec<bool> {
        let mut effects = vec![false; self.events.len()];
        let mut chains = vec![false; self.chains as usize];
        effects[event as usize] = true;
        for index in event as usize..self.events.len() {
            let here = &self.events[index];
            if let EventKind::Received(message) = here.what {
                let source = self.messages[message as usize].source;
                effects[index] |= effects[source as usize];
            }
            let chain = &mut chains[here.chain as usize];
            effects[index] |= *chain;
            *chain = effects[index];
        }
        effects
    }
}
