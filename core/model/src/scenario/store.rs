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
    /// How a store keeps its data.
    pub enum Replication by "mode" {
        /// One process, no copy.
        Single(Single) = "single",
        /// A log that a majority agrees on.
        Raft(Raft) = "raft",
        /// Replicas without a leader: a write needs W of them, a read R.
        Quorum(Quorum) = "quorum",
        /// One replica takes all writes and sends its log to the others.
        LeaderFollower(LeaderFollower) = "leader-follower",
        /// Every replica takes writes and sends them to the others later.
        MultiLeader(MultiLeader) = "multi-leader",
        /// A log that a majority agrees on, entry by entry and without a leader.
        Paxos(Paxos) = "paxos",
        /// A log that a quorum agrees on: a leader, and quorums that only have to meet.
        MultiPaxos(MultiPaxos) = "multi-paxos",
    }
}
