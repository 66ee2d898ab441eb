//! Messages, records and inputs of a process.

use std::sync::Arc;

use netsplit_base::machine::Output;
use netsplit_base::time::Span;

use super::super::{ClientCommand, ClientReply, Payload};
use super::decree::{Accepted, Ballot};

/// The log index of a decree (one Paxos instance, which chooses one value), starting at 1.
pub type DecreeNumber = u64;

/// A proposed value: a batch of client commands.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Proposal<C> {
    /// The ballot in which the value was first proposed. It identifies the value in later ballots.
    pub ballot: Ballot,
    /// The batched commands, in execution order. A read appears as a no-op, which orders it relative to the writes.
    pub commands: Arc<[Payload<C>]>,
}

/// A protocol message between peers. The sender is given in [`Input::Received`], not in the message.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum PaxosMessage<C> {
    /// Phase 1a: requests a promise to reject lower ballots.
    Prepare {
        /// Log index of the decree (Paxos instance).
        decree: DecreeNumber,
        /// The proposer's ballot (proposal number).
        ballot: Ballot,
    },
    /// Phase 1b: the sender has persisted its promise.
    Promise {
        /// Log index of the decree (Paxos instance).
        decree: DecreeNumber,
        /// The promised ballot (proposal number).
        ballot: Ballot,
        /// The proposal that the sender had accepted before.
        accepted: Option<Accepted<Proposal<C>>>,
    },
    /// Phase 2a: accept this value.
    Accept {
        /// Log index of the decree (Paxos instance).
        decree: DecreeNumber,
        /// The proposer's ballot (proposal number).
        ballot: Ballot,
        /// The proposed value.
        value: Proposal<C>,
    },
    /// Phase 2b: the sender has accepted and persisted the value.
    Accepted {
        /// Log index of the decree (Paxos instance).
        decree: DecreeNumber,
        /// The ballot in which the value was accepted.
        ballot: Ballot,
    },
    /// A rejection: the sender has already promised an equal or higher ballot.
    Refused {
        /// Log index of the decree (Paxos instance).
        decree: DecreeNumber,
        /// The rejected ballot.
        ballot: Ballot,
        /// The highest ballot that the sender has promised.
        promised: Ballot,
    },
    /// Announces chosen values to the learners.
    Decided {
        /// Log index of the first value in `values`.
        first: DecreeNumber,
        /// The chosen values, in log order.
        values: Arc<[Proposal<C>]>,
    },
    /// A catch-up request for the chosen values, starting at log index `first`.
    Ask {
        /// The first log index whose chosen value the sender has not learned.
        first: DecreeNumber,
    },
}

/// A record that a process appends to its write-ahead log (WAL) and replays after a crash.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Record<C> {
    /// The process promised or started a ballot, and rejects lower ballots for this log index (decree).
    Promised {
        /// Log index of the decree (Paxos instance).
        decree: DecreeNumber,
        /// The promised ballot (proposal number).
        ballot: Ballot,
    },
    /// The process accepted a value.
    Accepted {
        /// Log index of the decree (Paxos instance).
        decree: DecreeNumber,
        /// The ballot in which the value was accepted.
        ballot: Ballot,
        /// The accepted value.
        value: Proposal<C>,
    },
    /// The process learned the chosen value.
    Chosen {
        /// Log index of the decree (Paxos instance).
        decree: DecreeNumber,
        /// The chosen value.
        value: Proposal<C>,
    },
}

/// The timer of a proposer.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    /// The timer that makes the proposer retry with a higher ballot. It expires after a quorum timeout or a backoff.
    Ballot,
}

/// Input of a process. `R` identifies a request.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Input<C, Q, R> {
    /// A message arrives.
    Received {
        /// Index of the sending process.
        from: u32,
        /// The received message.
        message: PaxosMessage<C>,
    },
    /// The timer expires.
    Timer(Timer),
    /// A client makes a request.
    Request {
        /// Identifier of the request, repeated in the reply.
        request: R,
        /// The command or query to execute.
        command: ClientCommand<C, Q>,
    },
}

/// An action for the caller to execute, such as sending a message. `C` is the command type, `A` the state machine's reply type, and `R`
/// identifies a request.
pub type Effect<C, A, R> = Output<PaxosMessage<C>, Record<C>, Timer, R, ClientReply<A>>;

/// The actions that one step produces. The caller must execute them in order.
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
