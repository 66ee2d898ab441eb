//! Messages, records, inputs and parameters of a replica.

use std::sync::Arc;

use netsplit_base::machine::Output;
use netsplit_base::time::Span;

use super::super::paxos::Ballot;
use super::super::{ClientCommand, ClientReply};
use super::durable::Record;
use super::{Entry, Index, Slot};

/// A replica's current role: follower, candidate or leader.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Role {
    /// Acts as an acceptor for candidates and the leader.
    Follower,
    /// Runs phase one to become leader.
    Candidate,
    /// Proposes client commands.
    Leader,
}

/// Timers of a replica.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    /// The election timeout: neither a leader's message nor a quorum of promises arrived in time.
    Election,
    /// A leader's next heartbeat is due.
    Heartbeat,
}

/// Phase 2a: consecutive log entries from the leader, or a heartbeat if there are none.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Accept<C> {
    /// The leader's ballot.
    pub ballot: Ballot,
    /// The log index just before the first entry of `entries`.
    pub after: Index,
    /// The entries to accept.
    pub entries: Arc<[Entry<C>]>,
    /// The highest index that the leader knows to be chosen.
    pub chosen: Index,
    /// Sequence number of the heartbeat round in which the leader confirms its leadership for linearizable reads. The reply echoes it.
    pub round: u64,
}

/// A protocol message between peers. The sender is given in [`Input::Received`], not in the message.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum MultiPaxosMessage<C> {
    /// Phase 1a, for all entries at once: requests a promise to reject lower ballots.
    Prepare {
        /// The candidate's ballot.
        ballot: Ballot,
        /// The highest index that the candidate knows to be chosen.
        after: Index,
    },
    /// Phase 1b: the sender has persisted its promise.
    Promise {
        /// The candidate's ballot.
        ballot: Ballot,
        /// The sender's accepted slots after the index given in `Prepare`.
        accepted: Arc<[Slot<C>]>,
    },
    /// Phase 2a: the leader asks the receiver to accept log entries.
    Accept(Accept<C>),
    /// Phase 2b: reports how much of the leader's log the sender has persisted.
    Accepted {
        /// The leader's ballot.
        ballot: Ballot,
        /// The match index: the sender's log equals the leader's up to this index.
        #[doc(alias = "match_index")]
        joined: Index,
        /// True if the sender rejected the entries because it is missing earlier ones.
        gap: bool,
        /// The leader's heartbeat round number, echoed from the `Accept` being acknowledged.
        round: u64,
    },
    /// A rejection: the sender has already promised an equal or higher ballot.
    Refused {
        /// The highest ballot that the sender has promised.
        promised: Ballot,
    },
}

/// Input of a replica. `R` identifies a request.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Input<C, Q, R> {
    /// A message arrives.
    Received {
        /// Index of the sending replica.
        from: u32,
        /// The received message.
        message: MultiPaxosMessage<C>,
    },
    /// A timer expires.
    Timer(Timer),
    /// A client makes a request.
    Request {
        /// Identifier of the request, repeated in the reply.
        request: R,
        /// The command or query to execute.
        command: ClientCommand<C, Q>,
    },
    /// A client read, which a follower may serve if follower reads are enabled.
    Read {
        /// Identifier of the request, repeated in the reply.
        request: R,
        /// The read-only query to run against the state machine.
        query: Q,
        /// The highest applied index that the client has observed on any replica.
        seen: Index,
    },
    /// Reports completed disk writes. Each `Persist` output is one record, and records complete in order.
    Persisted {
        /// Number of records that became durable since the previous report.
        records: u64,
    },
}

/// An action for the caller to execute, such as sending a message. `C` is the command type, `A` the state machine's reply type, and `R`
/// identifies a request.
pub type Effect<C, A, R> = Output<MultiPaxosMessage<C>, Record<C>, Timer, R, ClientReply<A>>;

/// The actions that one step produces. The caller must execute them in order.
pub type Effects<C, A, R> = Vec<Effect<C, A, R>>;

/// Multi-Paxos settings. All replicas of a group should use the same values.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Parameters {
    /// Number of replicas.
    pub replicas: u32,
    /// Number of promises that a candidate needs. `election_quorum + commit_quorum` must exceed `replicas`, so that the quorums intersect.
    pub election_quorum: u32,
    /// Number of replicas, including the leader, that must accept an entry for it to be chosen.
    pub commit_quorum: u32,
    /// Minimum election timeout.
    pub election_min: Span,
    /// Maximum election timeout.
    pub election_max: Span,
    /// Time between two heartbeats of a leader.
    pub heartbeat: Span,
    /// Maximum number of entries per message, at least 1.
    pub batch: u32,
    /// Lets a follower serve a read once it has applied every entry that the client has seen. If false, only the leader serves reads.
    pub follower_reads: bool,
}
