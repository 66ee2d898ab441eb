//! Maps Raft's timers, messages and roles to the engine's types, for any command type.

use netsplit_machines::consensus::StateMachine;
use netsplit_machines::consensus::raft::{MessageKind as Kind, RaftMessage, Role, Timer};

use crate::vocabulary::{MessageKind, ReplicaRole};

/// Raft's timers, indexed by timer number.
pub(crate) const TIMERS: [Timer; 3] = [Timer::Election, Timer::Heartbeat, Timer::Quorum];

/// The [`MessageKind`] of a Raft message.
pub fn kind<C, S: StateMachine<C>>(message: &RaftMessage<C, S>) -> MessageKind {
    match message.kind() {
        Kind::PreVote => MessageKind::PreVote,
        Kind::RequestVote => MessageKind::Vote,
        Kind::VoteGranted => MessageKind::Granted,
        Kind::VoteDenied => MessageKind::Denied,
        Kind::Entries => MessageKind::Entries,
        Kind::Accepted => MessageKind::Acknowledge,
        Kind::Rejected => MessageKind::Mismatch,
        Kind::Snapshot => MessageKind::Snapshot,
        Kind::LeadershipTransfer => MessageKind::LeadershipTransfer,
        Kind::Heartbeat => MessageKind::Heartbeat,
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
