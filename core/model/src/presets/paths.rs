//! Learning paths: short sequences of labs in which each lab builds on the one before.

/// A sequence of labs on one topic.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct LearningPath {
    /// The topic.
    pub title: &'static str,
    /// Lab ids in reading order. A lab is on at most one path.
    pub labs: &'static [&'static str],
}

/// Every learning path.
pub const LEARNING_PATHS: [LearningPath; 4] = [
    LearningPath {
        title: "Resilience",
        labs: &[
            "timeouts-and-deadlines",
            "retry-jitter",
            "metastable-retry",
            "circuit-breaker",
            "bulkhead",
        ],
    },
    LearningPath {
        title: "Replication",
        labs: &[
            "leader-follower",
            "quorum",
            "cap",
            "multi-leader",
            "vector-clocks",
        ],
    },
    LearningPath {
        title: "Consensus",
        labs: &[
            "two-is-not-enough",
            "raft-election",
            "raft-replication",
            "raft-partition",
            "paxos",
        ],
    },
    LearningPath {
        title: "Events",
        labs: &[
            "sync-or-events",
            "outbox",
            "exactly-once",
            "out-of-order-events",
            "saga-orchestration",
        ],
    },
];
