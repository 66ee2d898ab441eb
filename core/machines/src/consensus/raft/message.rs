//! Messages, timers, inputs and replies of a replica, named as in the Raft paper.

use netsplit_base::machine::Output;

use super::super::{ClientCommand, ClientReply, StateMachine};
use super::durable::Record;
use super::log::{Entry, Index, Position, Term};
use super::members::Members;
use super::snapshots::Snapshot;
use std::sync::Arc;

/// Role of a replica in its term (Raft paper, section 5.1).
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Role {
    /// Responds to requests from leaders and candidates.
    Follower,
    /// Runs a pre-vote: checks that it could win an election before incrementing its term.
    PreCandidate,
    /// Requests votes from the other replicas to become leader.
    Candidate,
    /// Accepts client requests and replicates the log.
    Leader,
}

/// The timers of a replica.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    /// The election timeout: no leader made contact, or an election did not finish in time.
    Election,
    /// A leader's next heartbeat is due.
    Heartbeat,
    /// The check-quorum timer: the leader steps down unless a majority has responded since the previous check.
    Quorum,
}

/// The `AppendEntries` RPC: consecutive log entries from the leader, or a heartbeat if there are none (Raft paper, section 5.3).
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct AppendEntries<C> {
    /// The leader's term.
    pub term: Term,
    /// The entry before the first of `entries` (`prevLogIndex`, `prevLogTerm`).
    pub previous: Position,
    /// Entries after `previous`, shared by all messages with the same entries.
    pub entries: Arc<[Entry<C>]>,
    /// The leader's commit index.
    pub leader_commit: Index,
    /// Sequence number of the heartbeat round in which the leader confirms its leadership for `ReadIndex` and lease reads. The reply echoes it.
    pub round: u64,
}

/// Result of an `AppendEntries`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Appended {
    /// Success: the follower's log matches the leader's and is durable up to `index`.
    Matched {
        /// The match index: the last index at which the follower's durable log is known to equal the leader's.
        index: Index,
    },
    /// The consistency check failed: the follower's entry at `prevLogIndex` is missing or has another term (Raft paper, section 5.3).
    Conflict {
        /// The `prevLogIndex` of the rejected request.
        previous: Index,
        /// Term of the follower's entry at index `previous`; `None` if its log is shorter.
        term: Option<Term>,
        /// First index of `term` in the follower's log, or the follower's last index plus one if `term` is `None`.
        first: Index,
    },
    /// The request's term is older than the receiver's.
    Stale,
}

/// A protocol message between peers. The sender is given in [`Input::Received`], not in the message.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(
    feature = "serde",
    derive(serde::Serialize, serde::Deserialize),
    serde(bound(
        serialize = "C: serde::Serialize, Snapshot<C, S>: serde::Serialize",
        deserialize = "C: serde::Deserialize<'de>, Snapshot<C, S>: serde::Deserialize<'de>"
    ))
)]
pub enum RaftMessage<C, S: StateMachine<C>> {
    /// Asks whether the receiver would vote for the sender in the next term (Ongaro's dissertation, section 9.6).
    PreVote {
        /// The sender's current term, not yet incremented for the election.
        term: Term,
        /// Term and index of the sender's last log entry.
        last_log: Position,
    },
    /// The response to `PreVote`. It does not commit the sender to voting for the candidate.
    PreVoteReply {
        /// The sender's term.
        term: Term,
        /// The term in the `PreVote` being answered.
        asked: Term,
        /// True if the sender would vote for the candidate.
        granted: bool,
    },
    /// `RequestVote`: a candidate requests the receiver's vote (Raft paper, section 5.2).
    RequestVote {
        /// The candidate's term.
        term: Term,
        /// Term and index of the sender's last log entry.
        last_log: Position,
    },
    /// The response to `RequestVote`. A granted vote is persisted before this message is sent.
    RequestVoteReply {
        /// The sender's term.
        term: Term,
        /// True if the sender voted for the candidate.
        granted: bool,
    },
    /// Log entries from the leader, or a heartbeat if there are none.
    AppendEntries(AppendEntries<C>),
    /// Reply to `AppendEntries`.
    AppendEntriesReply {
        /// The sender's term.
        term: Term,
        /// Whether the follower accepted the entries, and if not, why.
        appended: Appended,
        /// The leader's heartbeat round number, echoed from the request. The leader uses it to confirm its leadership for reads.
        round: u64,
    },
    /// `InstallSnapshot`: a whole snapshot, for a follower that needs compacted entries (Raft paper, section 7). The follower acknowledges it
    /// with an `AppendEntriesReply`.
    InstallSnapshot {
        /// The leader's term.
        term: Term,
        /// The leader's latest snapshot.
        snapshot: Arc<Snapshot<C, S>>,
        /// Sequence number of the heartbeat round in which the leader confirms its leadership for `ReadIndex` and lease reads. The reply echoes
        /// it.
        round: u64,
    },
    /// The leader has stepped down in a [leadership transfer](super::Raft::transfer_leadership) (Ongaro's dissertation, section 3.10).
    LeadershipTransfer {
        /// The term that the sender has led.
        term: Term,
        /// True if the receiver must start an election at once (`TimeoutNow`).
        is_successor: bool,
    },
}

/// The purpose of a [`RaftMessage`], for logs and traces.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum MessageKind {
    /// A request for a pre-vote.
    PreVote,
    /// A request for a vote.
    RequestVote,
    /// A vote or pre-vote for the receiver.
    VoteGranted,
    /// The refusal of a vote or pre-vote.
    VoteDenied,
    /// `AppendEntries` without entries.
    Heartbeat,
    /// `AppendEntries` with entries.
    Entries,
    /// A follower has stored entries or a snapshot.
    Accepted,
    /// A follower rejects entries, because of its log or its term.
    Rejected,
    /// `InstallSnapshot`.
    Snapshot,
    /// A leader hands over to a successor (`TimeoutNow`).
    LeadershipTransfer,
}

impl<C, S: StateMachine<C>> RaftMessage<C, S> {
    /// The purpose of the message, which its variant alone does not determine.
    pub fn kind(&self) -> MessageKind {
        match self {
            Self::PreVote { .. } => MessageKind::PreVote,
            Self::RequestVote { .. } => MessageKind::RequestVote,
            Self::PreVoteReply { granted: true, .. }
            | Self::RequestVoteReply { granted: true, .. } => MessageKind::VoteGranted,
            Self::PreVoteReply { .. } | Self::RequestVoteReply { .. } => MessageKind::VoteDenied,
            Self::AppendEntries(append) if append.entries.is_empty() => MessageKind::Heartbeat,
            Self::AppendEntries(_) => MessageKind::Entries,
            Self::AppendEntriesReply { appended, .. } => match appended {
                Appended::Matched { .. } => MessageKind::Accepted,
                Appended::Conflict { .. } | Appended::Stale => MessageKind::Rejected,
            },
            Self::InstallSnapshot { .. } => MessageKind::Snapshot,
            Self::LeadershipTransfer { .. } => MessageKind::LeadershipTransfer,
        }
    }

    /// The message's term, which the receiver must adopt if it is newer than its own. Returns `None` for a `PreVote`.
    pub(super) fn term_to_adopt(&self) -> Option<Term> {
        match self {
            Self::PreVote { .. } => None,
            Self::AppendEntries(AppendEntries { term, .. })
            | Self::PreVoteReply { term, .. }
            | Self::RequestVote { term, .. }
            | Self::RequestVoteReply { term, .. }
            | Self::AppendEntriesReply { term, .. }
            | Self::InstallSnapshot { term, .. }
            | Self::LeadershipTransfer { term, .. } => Some(*term),
        }
    }
}

/// Input of a replica. `R` identifies a request.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Input<C, S: StateMachine<C>, R> {
    /// A message arrives.
    Received {
        /// Index of the sending replica.
        from: u32,
        /// The received message.
        message: RaftMessage<C, S>,
    },
    /// A timer expires.
    Timer(Timer),
    /// A client makes a request.
    Request {
        /// Identifier of the request, repeated in the reply.
        request: R,
        /// The command or query to execute.
        command: ClientCommand<C, S::Query>,
    },
    /// A client read. [`ReadMode`](super::ReadMode) determines which replicas may serve it.
    Read {
        /// Identifier of the request, repeated in the reply.
        request: R,
        /// The read-only query to run against the state machine.
        query: S::Query,
        /// The highest index that the client has observed, or 0 if unknown.
        seen: Index,
    },
    /// Sets the target membership, which must not be empty. The replica starts the change now if it leads, or else once it is elected.
    Members(Members),
    /// Reports completed disk writes. Each `Persist` output is one record, and records complete in order.
    Persisted {
        /// Number of records that became durable since the previous report.
        records: u64,
    },
}

/// An action for the caller to execute, such as sending a message. `C` is the command type, `S` the state machine, and `R` identifies a
/// request.
pub type Effect<C, S, R> =
    Output<RaftMessage<C, S>, Record<C, S>, Timer, R, ClientReply<<S as StateMachine<C>>::Reply>>;

/// The actions that one step produces. The caller must execute them in order.
pub type Effects<C, S, R> = Vec<Effect<C, S, R>>;
