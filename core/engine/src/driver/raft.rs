//! Maps Raft's timers, messages and roles to the engine's types, for any command type.

use netsplit_machines::consensus::StateMachine;
use netsplit_machines::consensus::raft::{Appended, RaftMessage, Role, Timer};

use crate::vocabulary::{MessageKind, ReplicaRole};

/// Raft's timers, indexed by timer number.
pub const TIMERS: [Timer; 3] = [Timer::Election, Timer::Heartbeat, Timer::Quorum];

/// The [`MessageKind`] of a Raft message.
pub fn kind<C, S: StateMachine<C>>(message: &RaftMessage<C, S>) -> MessageKind {
    match message {
        RaftMessage::PreVote { .. } => MessageKind::PreVote,
        RaftMessage::RequestVote { .. } => MessageKind::Vote,
        RaftMessage::PreVoteReply { granted: true, .. }
        | RaftMessage::RequestVoteReply { granted: true, .. } => MessageKind::Granted,
        RaftMessage::PreVoteReply { .. } | RaftMessage::RequestVoteReply { .. } => {
            MessageKind::Denied
        }
        RaftMessage::AppendEntries(append) if append.entries.is_empty() => MessageKind::Heartbeat,
        RaftMessage::AppendEntries(_) => MessageKind::Entries,
        RaftMessage::AppendEntriesReply { appended, .. } => match appended {
            Appended::Matched { .. } => MessageKind::Acknowledge,
            Appended::Conflict { .. } | Appended::Stale => MessageKind::Mismatch,
        },
        RaftMessage::InstallSnapshot { .. } => MessageKind::Snapshot,
    }
}

/// Converts a Raft role to the role that observers see.
pub const fn role(role: Role) -> ReplicaRole {
    match role {
        Role::Follower => ReplicaRole::Follower,
        Role::PreCandidate => ReplicaRole::PreCandidate,
        Role::Candidate => ReplicaRole::Candidate,
        Role::Leader => ReplicaRole::Leader,
    }
}
