//! The guide's quick reference: from a need to the patterns that meet it.

use netsplit_base::params::{listed, shorten};
use serde::Serialize;

/// A quality that a system needs, such as low latency.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
#[non_exhaustive]
pub struct Need {
    /// Its name on the command line.
    pub id: &'static str,
    /// Its name as displayed.
    pub title: &'static str,
    /// The patterns that meet it.
    pub patterns: &'static [Pattern],
}

/// A pattern that meets a need.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
#[non_exhaustive]
pub struct Pattern {
    /// The pattern's name.
    pub says: &'static str,
    /// How it helps.
    pub because: &'static str,
    /// The lab that shows it.
    pub lab: &'static str,
}

impl Need {
    /// The need with this id. A space may stand for a hyphen.
    ///
    /// # Errors
    /// A sentence with the ids of all needs.
    pub fn find(id: &str) -> Result<Self, String> {
        let found = NEEDS.iter().find(|need| need.id == id.replace(' ', "-"));
        found.copied().ok_or_else(|| {
            let known = listed(NEEDS.iter().map(|need| need.id));
            format!("expected one of {known}, found \"{}\"", shorten(id))
        })
    }
}

const fn pattern(says: &'static str, because: &'static str, lab: &'static str) -> Pattern {
    Pattern { says, because, lab }
}

/// All needs.
pub const NEEDS: &[Need] = &[
    Need {
        id: "availability",
        title: "High availability",
        patterns: &[
            pattern(
                "Multi-zone deployment",
                "Replicas in several availability zones survive the loss of one zone.",
                "nines",
            ),
            pattern(
                "Multi-region deployment",
                "A second region keeps a critical service up during a regional outage.",
                "multi-region",
            ),
            pattern(
                "Health checks",
                "Health checks detect a failed instance, so that traffic is routed around it.",
                "failure-detection",
            ),
            pattern(
                "Automatic failover",
                "A follower replaces a failed leader without an operator.",
                "leader-follower",
            ),
            pattern(
                "Circuit breakers",
                "Callers fail fast instead of waiting for a failing dependency.",
                "circuit-breaker",
            ),
        ],
    },
    Need {
        id: "latency",
        title: "Low latency",
        patterns: &[
            pattern(
                "CDN",
                "Static content is served from a location near the user.",
                "latency-budget",
            ),
            pattern(
                "Caching",
                "Hot data is served from memory instead of the database.",
                "caching",
            ),
            pattern(
                "Edge computing",
                "Requests from distant users are processed near them.",
                "latency-budget",
            ),
            pattern(
                "Asynchronous processing",
                "The response does not wait for non-critical work.",
                "sync-or-events",
            ),
        ],
    },
    Need {
        id: "throughput",
        title: "High throughput",
        patterns: &[
            pattern(
                "Horizontal scaling",
                "More instances share the load.",
                "scaling-cost",
            ),
            pattern(
                "Event-driven architecture",
                "Producers do not wait for consumers, and each scales separately.",
                "sync-or-events",
            ),
            pattern(
                "Read replicas",
                "Followers serve reads; write capacity stays the same.",
                "read-replicas",
            ),
            pattern(
                "Sharding",
                "Each shard stores part of the data and takes part of the writes.",
                "sharding",
            ),
            pattern(
                "Connection pooling",
                "Many clients share a few database connections.",
                "connection-stampede",
            ),
        ],
    },
    Need {
        id: "consistency",
        title: "Data consistency",
        patterns: &[
            pattern(
                "A strongly consistent database",
                "Every read sees the latest write, at the cost of latency and availability.",
                "cap",
            ),
            pattern(
                "Two-phase commit (2PC)",
                "Several databases commit atomically, but a coordinator crash blocks them. Avoid it if you can.",
                "two-phase-commit",
            ),
            pattern(
                "Sagas",
                "Each service commits its own step, and compensations undo a failed transaction.",
                "saga-orchestration",
            ),
            pattern(
                "Idempotency keys",
                "A retried write takes effect only once.",
                "idempotency-keys",
            ),
        ],
    },
    Need {
        id: "fault-tolerance",
        title: "Fault tolerance",
        patterns: &[
            pattern(
                "Circuit breakers",
                "A slow dependency cannot cause a cascading failure.",
                "circuit-breaker",
            ),
            pattern(
                "Retries with exponential backoff and jitter",
                "Retries hide transient failures without a thundering herd.",
                "retry-jitter",
            ),
            pattern(
                "Bulkheads",
                "A slow dependency can exhaust only its own thread pool.",
                "bulkhead",
            ),
            pattern(
                "Graceful degradation",
                "The service responds with cached or partial data when a dependency fails.",
                "graceful-degradation",
            ),
            pattern(
                "Queues",
                "A broker holds the work until a failed consumer is back.",
                "sync-or-events",
            ),
        ],
    },
];

#[cfg(test)]
mod tests {
    use netsplit_model::presets;

    use super::*;

    #[test]
    fn every_pattern_has_a_lab() {
        for pattern in NEEDS.iter().flat_map(|need| need.patterns) {
            assert!(presets::find(pattern.lab).is_some(), "{pattern:?}");
        }
    }

    #[test]
    fn a_need_is_found_by_its_id() {
        assert_eq!(Need::find("fault tolerance").unwrap().patterns.len(), 5);
        assert!(Need::find("speed").unwrap_err().contains("latency"));
    }
}
