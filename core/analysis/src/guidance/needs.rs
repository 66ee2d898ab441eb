//! The guide's quick reference, which maps each non-functional requirement to the patterns that address it.

use netsplit_base::params::{join_names, shorten};
use serde::Serialize;

/// A non-functional requirement, such as low latency, with the design patterns that address it.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
#[non_exhaustive]
pub struct Need {
    /// The requirement's command-line name, such as `availability`.
    pub id: &'static str,
    /// The requirement's display name, such as `High availability`.
    pub title: &'static str,
    /// The design patterns that address this requirement.
    pub patterns: &'static [Pattern],
}

/// A design pattern that addresses a non-functional requirement ([`Need`]).
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
#[non_exhaustive]
pub struct Pattern {
    /// The pattern's name.
    pub says: &'static str,
    /// An explanation of how the pattern helps to meet the requirement.
    pub because: &'static str,
    /// The id of the lab (built-in example scenario) that demonstrates the pattern.
    pub lab: &'static str,
}

impl Need {
    /// Looks up a requirement in [`NEEDS`] by its id. Spaces in `id` are treated as hyphens.
    ///
    /// # Errors
    /// If `id` is unknown. The message lists the valid ids.
    pub fn find(id: &str) -> Result<Self, String> {
        let matching_need = NEEDS.iter().find(|need| need.id == id.replace(' ', "-"));
        matching_need.copied().ok_or_else(|| {
            let valid_ids = join_names(NEEDS.iter().map(|need| need.id));
            format!("expected one of {valid_ids}, found \"{}\"", shorten(id))
        })
    }
}

const fn pattern(says: &'static str, because: &'static str, lab: &'static str) -> Pattern {
    Pattern { says, because, lab }
}

/// The built-in catalogue of non-functional requirements and the design patterns that address them.
pub const NEEDS: &[Need] = &[
    Need {
        id: "availability",
        title: "High availability",
        patterns: &[
            pattern(
                "Multi-zone deployment",
                "Replicas in several availability zones keep a service up when one zone fails.",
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
                "Automatic failover promotes a follower when the leader fails.",
                "leader-follower",
            ),
            pattern(
                "Circuit breakers",
                "A circuit breaker lets callers fail fast instead of waiting for a failing dependency.",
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
                "A CDN serves static content from a location near the user.",
                "latency-budget",
            ),
            pattern(
                "Caching",
                "A cache serves hot data from memory instead of the database.",
                "caching",
            ),
            pattern(
                "Edge computing",
                "Requests are processed in the region nearest to the user.",
                "latency-budget",
            ),
            pattern(
                "Asynchronous processing",
                "Non-critical work runs asynchronously, so it does not delay the response.",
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
                "Horizontal scaling spreads the load over more instances.",
                "scaling-cost",
            ),
            pattern(
                "Event-driven architecture",
                "A queue decouples producers from consumers, so that each side can scale independently.",
                "sync-or-events",
            ),
            pattern(
                "Read replicas",
                "Read replicas add read capacity, but not write capacity.",
                "read-replicas",
            ),
            pattern(
                "Sharding",
                "Sharding splits the data and the write load across several databases.",
                "sharding",
            ),
            pattern(
                "Connection pooling",
                "A connection pool lets many clients share a few database connections.",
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
                "With strong consistency, every read sees the latest write, at the cost of latency and availability.",
                "cap",
            ),
            pattern(
                "Two-phase commit (2PC)",
                "Two-phase commit (2PC) makes several databases commit atomically, but blocks if the coordinator crashes. Avoid two-phase commit (2PC) if you can, because a coordinator crash blocks the participants.",
                "two-phase-commit",
            ),
            pattern(
                "Sagas",
                "In a saga, each service commits a local transaction, and compensating transactions undo the completed steps after a failure.",
                "saga-orchestration",
            ),
            pattern(
                "Idempotency keys",
                "An idempotency key makes a retried write take effect only once.",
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
                "A circuit breaker keeps a slow dependency from causing a cascading failure.",
                "circuit-breaker",
            ),
            pattern(
                "Retries with exponential backoff and jitter",
                "Retries mask transient failures, and jitter prevents a thundering herd.",
                "retry-jitter",
            ),
            pattern(
                "Bulkheads",
                "A bulkhead gives each dependency its own thread pool, so a slow dependency cannot block other calls.",
                "bulkhead",
            ),
            pattern(
                "Graceful degradation",
                "The service responds with cached or partial data when a dependency fails.",
                "graceful-degradation",
            ),
            pattern(
                "Queues",
                "A message broker buffers messages while a consumer is down and delivers them when it recovers.",
                "sync-or-events",
            ),
        ],
    },
];

#[cfg(test)]
mod tests {
    use netsplit_labs::presets;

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
