//! Messages, records, inputs and parameters of a replica.

use std::sync::Arc;

use netsplit_base::machine::Output;
use netsplit_base::time::Span;

use super::super::paxos::Ballot;
use super::super::{ClientCommand, ClientReply};
use super::durable::Record;
use super::{Entry, Index, Slot};

/// Role of a replica in the highest ballot that it knows.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Role {
    /// It votes.
    Follower,
    /// It asks for promises, to lead.
    Candidate,
    /// It takes requests and proposes them.
    Leader,
}

/// Timers of a replica.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    /// No word from a leader, or no quorum of promises, for too long.
    Election,
    /// A leader's next heartbeat is due.
    Heartbeat,
}

/// Phase 2a: entries of a leader, one after the other; without any, a heartbeat.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Accept<C> {
    /// The leader's ballot.
    pub ballot: Ballot,
    /// The index before the first of the entries.
    pub after: Index,
    /// The entries, shared by all messages with the same.
    pub entries: Arc<[Entry<C>]>,
    /// Up to here the leader knows entries to be chosen.
    pub chosen: Index,
    /// Round in which it asks for confirmation that it leads; the answer repeats it.
    pub round: u64,
}

/// Message between replicas; the input carries the sender.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum MultiPaxosMessage<C> {
    /// Phase 1a, for all entries at once: promise to take part in no lower ballot.
    Prepare {
        /// The candidate's ballot.
        ballot: Ballot,
        /// Up to here the candidate knows what was chosen.
        after: Index,
    },
    /// Phase 1b: promised, durably.
    Promise {
        /// The candidate's ballot.
        ballot: Ballot,
        /// Slots that the sender has accepted after the index of the question.
        accepted: Arc<[Slot<C>]>,
    },
    /// Phase 2a.
    Accept(Accept<C>),
    /// Phase 2b: accepted, durably.
    Accepted {
        /// The leader's ballot.
        ballot: Ballot,
        /// Up to here the sender has what the leader has.
        joined: Index,
        /// True if it lacks entries before those of the message that it answers.
        gap: bool,
        /// Round of that message.
        round: u64,
    },
    /// The sender has promised a higher ballot.
    Refused {
        /// That ballot.
        promised: Ballot,
    },
}

/// Input of a replica. `R` identifies a request.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Input<C, Q, R> {
    /// A message arrives.
    Received {
        /// The sender.
        from: u32,
        /// The message.
        message: MultiPaxosMessage<C>,
    },
    /// A timer expires.
    Timer(Timer),
    /// A client makes a request.
    Request {
        /// Identifier of the request, repeated in the reply.
        request: R,
        /// The request.
        command: ClientCommand<C, Q>,
    },
    /// A client reads.
    Read {
        /// Identifier of the request, repeated in the reply.
        request: R,
        /// The question.
        query: Q,
        /// The last index that the client has seen carried out, wherever that was.
        seen: Index,
    },
    /// More records are durable since the last such input: one for each `Persist`, in their order.
    Persisted {
        /// Number of these records.
        records: u64,
    },
}

/// An output of a replica: commands `C`, replies `A` of the state machine, request identifiers `R`.
pub type Effect<C, A, R> = Output<MultiPaxosMessage<C>, Record<C>, Timer, R, ClientReply<A>>;

/// Outputs of a replica, in order.
pub type Effects<C, A, R> = Vec<Effect<C, A, R>>;

/// Parameters; all replicas of a group should have the same.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Parameters {
    /// Number of replicas.
    pub replicas: u32,
    /// Replicas that must promise a ballot before its candidate leads. Together with `commit_quorum` they must be more than there
    /// are, so that any two such quorums meet.
    pub election_quorum: u32,
    /// Replicas that must accept an entry, its leader included.
    pub commit_quorum: u32,
    /// Shortest time without a leader before a replica stands for election.
    pub election_min: Span,
    /// Longest such time.
    pub election_max: Span,
    /// Time between two heartbeats of a leader.
    pub heartbeat: Span,
    /// The most entries in one message, at least 1.
    pub batch: u32,
    /// Any replica answers reads of clients who have seen no more than it has. Otherwise only the leader does.
    pub follower_reads: bool,
}
