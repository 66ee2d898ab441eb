//! The trace of a run: what happened, when, in the order in which it happened.

use netsplit_base::time::Instant;

use crate::vocabulary::{BreakerState, MessageKind, Outcome, ReportName, Status};

/// An entry of the trace.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Entry {
    /// The time of the event.
    pub at: Instant,
    /// The event.
    pub what: What,
}

/// A trace event, such as a sent message or a status change.
#[doc(alias = "TraceEvent")]
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum What {
    /// A message left its sender.
    Sent {
        /// The link that carries the message.
        link: u32,
        /// The client request that the message belongs to.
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
        /// The link it travelled on.
        link: u32,
        /// The client request that the message belongs to.
        request: u32,
        /// The kind of message.
        kind: MessageKind,
        /// The attempt number of the message's call, from 1.
        attempt: u16,
    },
    /// A transmission was lost. A stream will retransmit it.
    Lost {
        /// The link it was lost on.
        link: u32,
        /// The client request that the message belongs to.
        request: u32,
        /// The kind of message.
        kind: MessageKind,
        /// The attempt number of the message's call, from 1.
        attempt: u16,
    },
    /// The load of a process changed.
    Load {
        /// The process.
        process: u32,
        /// Number of requests that hold a thread.
        busy: u32,
        /// Number of requests queued for a thread.
        queued: u32,
    },
    /// The status of a process changed.
    Status {
        /// The process.
        process: u32,
        /// The new status.
        status: Status,
    },
    /// A driver reported a state value.
    Report {
        /// The process.
        process: u32,
        /// The name of the value.
        name: ReportName,
        /// The new value.
        value: u64,
    },
    /// A breaker of a process changed its state.
    Breaker {
        /// The process.
        process: u32,
        /// Index of the route that the breaker guards.
        route: u16,
        /// The state from now on.
        state: BreakerState,
    },
    /// A fault began or ended.
    Fault {
        /// Index of the fault in the scenario.
        fault: u32,
        /// True if the fault started, false if it ended.
        begins: bool,
    },
    /// A client sent a request for the first time.
    Invoked {
        /// The request.
        request: u32,
    },
    /// A client's request ended.
    Completed {
        /// The request.
        request: u32,
        /// The request's outcome.
        outcome: Outcome,
    },
}
