//! Learning paths: short sequences of labs in which each lab builds on the one before.

/// A recommended sequence of labs (built-in example scenarios) on one topic.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct LearningPath {
    /// The display title, which names the path's topic.
    pub title: &'static str,
    /// Lab ids in reading order. A lab is on at most one path.
    pub labs: &'static [&'static str],
    /// The id and title of each challenge that follows the labs, easiest first.
    pub challenges: &'static [(&'static str, &'static str)],
}

/// Every learning path (a recommended sequence of labs on one topic).
pub const fn learning_paths() -> &'static [LearningPath] {
    &PATHS
}

/// The first four learning paths. [`learning_paths`] lists all of them.
pub const LEARNING_PATHS: [LearningPath; 4] = [PATHS[0], PATHS[1], PATHS[2], PATHS[3]];

const PATHS: [LearningPath; 5] = [
    LearningPath {
        title: "Resilience",
        labs: &[
            "timeouts-and-deadlines",
            "retry-jitter",
            "metastable-retry",
            "circuit-breaker",
            "bulkhead",
        ],
        challenges: &[
            ("challenge-slow-dependency", "Recover from a slow dependency"),
            ("challenge-retry-storm", "Stop a retry storm"),
            ("challenge-black-friday", "Survive Black Friday"),
        ],
    },
    LearningPath {
        title: "Quorums",
        labs: &["quorum", "leader-follower", "cap", "multi-leader", "vector-clocks"],
        challenges: &[
            ("challenge-lost-writes", "Fail over without losing writes"),
            ("challenge-fresh-reads", "Read fresh data with two replicas down"),
            ("challenge-read-heavy", "Scale reads and keep every write"),
        ],
    },
    LearningPath {
        title: "Consensus",
        labs: &[
            "raft-election",
            "raft-replication",
            "two-is-not-enough",
            "raft-partition",
            "paxos",
        ],
        challenges: &[
            ("challenge-majority", "Keep a majority"),
            ("challenge-stale-leader", "Stop stale reads from an old leader"),
            ("challenge-region-outage", "Survive a region outage"),
        ],
    },
    LearningPath {
        title: "Events",
        labs: &["sync-or-events", "outbox", "exactly-once", "out-of-order-events"],
        challenges: &[
            ("challenge-fast-checkout", "Take orders while services fail"),
            ("challenge-pay-once", "Process every payment exactly once"),
            ("challenge-dual-write", "Replace a dual write"),
        ],
    },
    LearningPath {
        title: "Sagas",
        labs: &["saga-orchestration", "saga-choreography", "two-phase-commit"],
        challenges: &[("challenge-stuck-orders", "Complete or refund every order")],
    },
];
