//! Causes and effects: the happened-before order of Lamport 1978, "Time, Clocks, and the Ordering of Events in a Distributed
//! System".
//!
//! An event happens before all later events of its chain, and a message's send happens before its receipt. A chain is the event sequence of one
//! process. At a client, each user has a separate chain, because users are causally independent.

use netsplit_engine::vocabulary::NO_REQUEST;

use super::causal_trace::{CausalTrace, DeliveryOutcome, EventKind};

/// The maximum number of messages in a causal chain.
const MAX_CHAIN_MESSAGES: usize = 24;

/// The causes and effects of a selected event, as flags indexed by event.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(super) struct CausalCone {
    /// True for the selected event and the events on its causal chain.
    pub(super) is_cause: Vec<bool>,
    /// True for the selected event and each of its effects. If a delivered message is selected, the effects start at its receipt.
    pub(super) is_effect: Vec<bool>,
}

impl CausalTrace {
    /// The causes and effects of an event. For a message, these are the causes of its send and the effects of its receipt.
    pub(super) fn causal_cone(&self, event: u32) -> CausalCone {
        CausalCone {
            is_cause: self.causal_past(event),
            is_effect: self.causal_future(self.receipt_or_self(event)),
        }
    }

    /// If `event` sends a message that arrived, returns the receive event. Otherwise returns `event`.
    fn receipt_or_self(&self, event: u32) -> u32 {
        let EventKind::Sent(message) = self.events[event as usize].kind else {
            return event;
        };
        match self.messages[message as usize].delivery {
            DeliveryOutcome::Received(_, receipt) => receipt,
            DeliveryOutcome::Lost(_) | DeliveryOutcome::Flying(_) => event,
        }
    }

    /// Follows direct causes from an event back to a user's request. The full happened-before past would have thousands of unrelated
    /// events.
    fn causal_past(&self, event: u32) -> Vec<bool> {
        let mut causes = vec![false; self.events.len()];
        causes[event as usize] = true;
        let mut current_event = event;
        for _ in 0..MAX_CHAIN_MESSAGES {
            let Some(cause) = self.direct_cause(current_event) else {
                break;
            };
            causes[cause as usize] = true;
            let EventKind::Received(message) = self.events[cause as usize].kind else {
                break;
            };
            current_event = self.messages[message as usize].send_event;
            causes[current_event as usize] = true;
        }
        causes
    }

    /// The direct cause of an event within its process: the latest receive or invocation for the same request, or else for any request.
    fn direct_cause(&self, event: u32) -> Option<u32> {
        let effect = &self.events[event as usize];
        let request = self.request_of(effect.kind);
        if let EventKind::Invoked(_) = effect.kind {
            return None;
        }
        let mut fallback_cause = None;
        for index in (0..event).rev() {
            let earlier_event = &self.events[index as usize];
            let is_cause =
                matches!(earlier_event.kind, EventKind::Received(_) | EventKind::Invoked(_));
            if earlier_event.chain != effect.chain || !is_cause {
                continue;
            }
            fallback_cause = fallback_cause.or(Some(index));
            if request == NO_REQUEST || self.request_of(earlier_event.kind) == request {
                return Some(index);
            }
        }
        fallback_cause
    }

    fn request_of(&self, kind: EventKind) -> u32 {
        match kind {
            EventKind::Sent(message) | EventKind::Received(message) => {
                self.messages[message as usize].request
            }
            EventKind::Invoked(request) | EventKind::Completed(request, _) => request,
            EventKind::Status(_) | EventKind::Observed(_) => NO_REQUEST,
        }
    }

    fn causal_future(&self, event: u32) -> Vec<bool> {
        let mut effects = vec![false; self.events.len()];
        let mut affected_chains = vec![false; self.chain_count as usize];
        effects[event as usize] = true;
        for index in event as usize..self.events.len() {
            let current_event = &self.events[index];
            if let EventKind::Received(message) = current_event.kind {
                let source = self.messages[message as usize].send_event;
                effects[index] |= effects[source as usize];
            }
            let is_chain_affected = &mut affected_chains[current_event.chain as usize];
            effects[index] |= *is_chain_affected;
            *is_chain_affected = effects[index];
        }
        effects
    }
}
