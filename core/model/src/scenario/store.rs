//! Modes of stores: each declares its parameters in its folder of `stores`.

use netsplit_base::params::tagged;

use crate::stores::leader_follower::params::LeaderFollower;
use crate::stores::multi_leader::params::MultiLeader;
use crate::stores::multi_paxos::params::MultiPaxos;
use crate::stores::paxos::params::Paxos;
use crate::stores::quorum::params::Quorum;
use crate::stores::raft::params::Raft;
use crate::stores::single::params::Single;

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
        /// One leader accepts all writes and replicates its log to followers.
        LeaderFollower(LeaderFollower) = "leader-follower",
        /// Every replica accepts writes and replicates them asynchronously.
        MultiLeader(MultiLeader) = "multi-leader",
        /// A replicated log with one Paxos instance per entry and no leader.
        Paxos(Paxos) = "paxos",
        /// A replicated log with Multi-Paxos: a stable leader and flexible quorums.
        MultiPaxos(MultiPaxos) = "multi-paxos",
    }
}
