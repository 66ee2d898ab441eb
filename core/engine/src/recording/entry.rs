//! The trace of a run: a chronological list of timestamped events.

use netsplit_base::time::Instant;

use crate::vocabulary::{BreakerState, MessageKind, Outcome, ReportName};
use netsplit_base::status::Status;

/// An entry of the trace.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Entry {
    /// The time of the event.
    pub at: Instant,
    /// The kind of event and its details.
    pub what: TraceEvent,
}

/// A trace event, such as a sent message or a status change.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum TraceEvent {
    /// A message left its sender.
    Sent {
        /// Index of the network link that carries the message.
        link: u32,
        /// The id of the client request that the message belongs to.
        request: u32,
        /// The arrival time, as expected when the message was sent.
        arrives: Instant,
        /// The kind of message.
        kind: MessageKind,
        /// The attempt number of the message's call, from 1.
        attempt: u16,
    },
    /// A message reached its receiver.
    Received {
        /// Index of the network link on which the message arrived.
        link: u32,
        /// The id of the client request that the message belongs to.
        request: u32,
        /// The kind of message.
        kind: MessageKind,
        /// The attempt number of the message's call, from 1.
        attempt: u16,
    },
    /// A transmission was lost. A stream will retransmit it.
    Lost {
        /// Index of the network link on which the message was lost.
        link: u32,
        /// The id of the client request that the message belongs to.
        request: u32,
        /// The kind of message.
        kind: MessageKind,
        /// The attempt number of the message's call, from 1.
        attempt: u16,
    },
    /// The load of a process changed.
    Load {
        /// Index of the process, among all processes of the simulation.
        process: u32,
        /// Number of requests that hold a thread.
        busy: u32,
        /// Number of requests queued for a thread.
        queued: u32,
    },
    /// The status of a process changed.
    Status {
        /// Index of the process, among all processes of the simulation.
        process: u32,
        /// The new status.
        status: Status,
    },
    /// A driver (stateful component) reported a state value.
    Report {
        /// Index of the process, among all processes of the simulation.
        process: u32,
        /// The name of the value.
        name: ReportName,
        /// The new value.
        value: u64,
    },
    /// A circuit breaker of a calling process changed state.
    Breaker {
        /// Index of the process, among all processes of the simulation.
        process: u32,
        /// Index of the route (caller-to-callee edge) that the breaker guards.
        route: u16,
        /// The breaker's new state.
        state: BreakerState,
    },
    /// A fault began or ended.
    Fault {
        /// Index of the fault in the plan's `faults`.
        fault: u32,
        /// True if the fault started, false if it ended.
        begins: bool,
    },
    /// A client sent a request for the first time.
    Invoked {
        /// The id of the client request.
        request: u32,
    },
    /// A client's request ended.
    Completed {
        /// The id of the client request.
        request: u32,
        /// The request's outcome.
        outcome: Outcome,
    },
}
