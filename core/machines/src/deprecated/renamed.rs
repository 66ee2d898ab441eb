//! The released names of renamed items, by the module that re-exports them.

pub(crate) mod root {
    pub use crate::random as luck;
}

pub(crate) mod consensus {
    pub use crate::consensus::CommandId as Stamp;
}

pub(crate) mod consensus_paxos {
    pub use crate::consensus::paxos::DecreeNumber as Number;
}

pub(crate) mod consensus_quorum {
    pub use crate::consensus::quorum::{majority_index as reached, quorum_index as reached_by};
}

pub(crate) mod consensus_raft {
    pub use crate::consensus::raft::Reconfiguration as Transition;
}

pub(crate) mod detection {
    pub use crate::detection::{
        HeartbeatMonitor as Listener, MemberStatus as Opinion, MembershipUpdate as Fact,
        TimeoutPolicy as Silence, TimerId as Wake, Timing as Pace,
    };
}

pub(crate) mod events {
    pub use crate::events::{
        CompactDuration as Took, ConsumerGroup as Group, DeliveryOrder as Order,
        EventType as Meaning, ExpectedVersion as Expected,
    };
}

pub(crate) mod replication {
    pub use crate::replication::SingleNode as Single;
}

pub(crate) mod replication_in_sync {
    pub use crate::replication::in_sync::{Acks as Acknowledge, LeaderAndIsr as Election};
}

pub(crate) mod replication_leader_follower {
    pub use crate::replication::leader_follower::{AckMode as Acknowledge, SessionReply as Answer};
}

pub(crate) mod replication_multi_leader {
    pub use crate::replication::multi_leader::VersionVector as Vector;
}

pub(crate) mod replication_quorum {
    pub use crate::replication::quorum::{ChildHashes as Sums, WarsLatencies as Trip};
}

pub(crate) mod resilience {
    pub use crate::resilience::{
        BulkheadAdmission as Entry, DeadlineExceeded as Over, HalfOpenPolicy as Trial,
        LimitAlgorithm as Search, OutlierDetection as Ejection, ProbeAction as Probed,
        SlowCallPolicy as Slow, TripCondition as Trip, WindowAlgorithm as Counting,
    };
}

pub(crate) mod traffic {
    pub use crate::traffic::{
        Dequeued as Next, DirectoryLookup as Asked, FairQueue as Turns, InterarrivalTimes as Gaps,
        Migration as Move, QueueDiscipline as Order, ReplicaCounts as Census,
        SlowdownModel as Pace, ThreadPool as Pool,
    };
}

pub(crate) mod transactions {
    pub use crate::transactions::cross_shard as pairs;
}

pub(crate) mod transactions_cross_shard {
    pub use crate::transactions::cross_shard::CrossShardTransactions as Pairs;
}

pub(crate) mod transactions_saga {
    pub use crate::transactions::saga::{
        CommandReply as Report, IdempotencyKey as Key, SagaCommand as Order,
    };
}

pub(crate) mod transactions_two_phase {
    pub use crate::transactions::two_phase::{
        BranchId as Key, BranchState as Turn, CommitProtocol as Phases,
        CoordinatorRequest as Order, ParticipantReply as Answer, TerminationMessage as PeerWord,
        Timeouts as Patience,
    };
}
