//! The replication modes of stores. Each declares its parameters in its folder of `stores`.

use netsplit_base::params::tagged;

use crate::stores::leader_follower::params::LeaderFollower;
use crate::stores::multi_leader::params::MultiLeader;
use crate::stores::multi_paxos::params::MultiPaxos;
use crate::stores::paxos::params::Paxos;
use crate::stores::quorum::params::Quorum;
use crate::stores::raft::params::Raft;
use crate::stores::single::params::{Durability, Single};

tagged! {
    /// The replication mode of a store.
    pub enum Replication by "mode" {
        /// A single instance without replication.
        Single(Single) = "single",
        /// A replicated log with Raft consensus.
        Raft(Raft) = "raft",
        /// Leaderless replication: a write must be acknowledged by W replicas, and a read needs
        /// responses from R replicas.
        Quorum(Quorum) = "quorum",
        /// Leader-follower replication: one leader accepts all writes and replicates its log to the followers.
        LeaderFollower(LeaderFollower) = "leader-follower",
        /// Multi-leader replication: every replica accepts writes and replicates them asynchronously.
        MultiLeader(MultiLeader) = "multi-leader",
        /// Leaderless Paxos: the replicas run a separate round of Paxos consensus for each log entry.
        Paxos(Paxos) = "paxos",
        /// Multi-Paxos consensus: a stable leader replicates a log, with configurable quorum sizes (Flexible Paxos).
        MultiPaxos(MultiPaxos) = "multi-paxos",
    }
}

impl Replication {
    /// The default: one instance, which syncs each write before it responds.
    pub(crate) const UNREPLICATED: Self =
        Self::Single(Single { durability: Durability::Fsync, idempotency: None });

    /// When a process acknowledges a write.
    pub(crate) fn durability(&self) -> Durability {
        match self {
            Self::Single(mode) => mode.durability,
            Self::Raft(mode) => mode.durability,
            Self::Quorum(mode) => mode.durability,
            Self::LeaderFollower(mode) => mode.durability,
            Self::MultiLeader(mode) => mode.durability,
            Self::Paxos(mode) => mode.durability,
            Self::MultiPaxos(mode) => mode.durability,
        }
    }

    /// True if replicas acknowledge a write before their fsync. The driver of an unreplicated store defers its own fsync.
    pub(crate) fn replicas_defer_fsync(&self) -> bool {
        !matches!(self, Self::Single(_)) && self.durability() == Durability::Memory
    }

    /// True if callers send no reads to the leader.
    pub(crate) fn reads_only_from_followers(&self) -> bool {
        matches!(self, Self::LeaderFollower(LeaderFollower { leader_reads: false, .. }))
    }
}
