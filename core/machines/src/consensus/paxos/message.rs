//! Messages, records and inputs of a process.

use std::sync::Arc;

use netsplit_base::machine::Output;
use netsplit_base::time::Span;

use super::super::{ClientCommand, ClientReply, Payload};
use super::decree::{Accepted, Ballot};

/// The log index of a decree (a Paxos instance), starting at 1.
#[doc(alias = "slot")]
pub type Number = u64;

/// A proposed value: a batch of client commands.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Proposal<C> {
    /// The ballot in which the value was first proposed. It identifies the value in later ballots.
    pub ballot: Ballot,
    /// The commands. A read appears as a no-op that fixes its position in the order.
    pub commands: Arc<[Payload<C>]>,
}

/// Message between processes; the input carries the sender.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum PaxosMessage<C> {
    /// Phase 1a: requests a promise to reject lower ballots.
    Prepare {
        /// The decree.
        decree: Number,
        /// The ballot.
        ballot: Ballot,
    },
    /// Phase 1b: the sender has persisted its promise.
    Promise {
        /// The decree.
        decree: Number,
        /// The ballot.
        ballot: Ballot,
        /// The proposal that the sender had accepted before.
        accepted: Option<Accepted<Proposal<C>>>,
    },
    /// Phase 2a: accept this value.
    Accept {
        /// The decree.
        decree: Number,
        /// The ballot.
        ballot: Ballot,
        /// The value.
        value: Proposal<C>,
    },
    /// Phase 2b: the sender has accepted and persisted the value.
    Accepted {
        /// The decree.
        decree: Number,
        /// The ballot.
        ballot: Ballot,
    },
    /// The sender has promised a higher ballot.
    Refused {
        /// The decree.
        decree: Number,
        /// The ballot that is refused.
        ballot: Ballot,
        /// The ballot that it has promised.
        promised: Ballot,
    },
    /// Phase 3: these values were chosen.
    Decided {
        /// The decree of the first value.
        first: Number,
        /// The values, in the order of their decrees.
        values: Arc<[Proposal<C>]>,
    },
    /// A catch-up request for the values chosen from decree `first` on.
    Ask {
        /// The first decree whose value the sender has not learned.
        first: Number,
    },
}

/// A record on the disk of a process.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Record<C> {
    /// The process promised or started a ballot, and rejects lower ones for this decree.
    Promised {
        /// The decree.
        decree: Number,
        /// The ballot.
        ballot: Ballot,
    },
    /// The process accepted a value.
    Accepted {
        /// The decree.
        decree: Number,
        /// The ballot.
        ballot: Ballot,
        /// The value.
        value: Proposal<C>,
    },
    /// The process learned the chosen value.
    Chosen {
        /// The decree.
        decree: Number,
        /// The value.
        value: Proposal<C>,
    },
}

/// The timer of a proposer.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    /// Starts the next ballot, after a quorum timeout or a backoff.
    Ballot,
}

/// Input of a process. `R` identifies a request.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Input<C, Q, R> {
    /// A message arrives.
    Received {
        /// The sender.
        from: u32,
        /// The message.
        message: PaxosMessage<C>,
    },
    /// The timer expires.
    Timer(Timer),
    /// A client makes a request.
    Request {
        /// Identifier of the request, repeated in the reply.
        request: R,
        /// The request.
        command: ClientCommand<C, Q>,
    },
}

/// An output of a process: commands `C`, replies `A` of the state machine, request identifiers `R`.
pub type Effect<C, A, R> = Output<PaxosMessage<C>, Record<C>, Timer, R, ClientReply<A>>;

/// Outputs of a process, in order.
pub type Effects<C, A, R> = Vec<Effect<C, A, R>>;

/// Paxos settings. All processes of a group should use the same values.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Parameters {
    /// Number of acceptors. They are the processes `0..acceptors`.
    pub acceptors: u32,
    /// Total number of processes. Those that are not acceptors only propose and learn.
    pub processes: u32,
    /// Maximum random backoff after another proposer preempts this one.
    pub backoff: Span,
    /// Time that a proposer waits for a quorum before it begins another ballot.
    pub timeout: Span,
    /// Maximum number of commands per proposal, at least 1.
    pub batch: u32,
}
