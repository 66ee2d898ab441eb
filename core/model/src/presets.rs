//! The labs, in gallery order.
//!
//! Without the feature `presets`, only the first is compiled in: the page fetches the others on demand.

mod challenges;
mod paths;
mod revisions;
mod search;

pub use challenges::{challenge, challenges};
pub use paths::{LEARNING_PATHS, LearningPath};
pub use revisions::{Revision, revisions};
pub use search::{QUESTIONS, search, search_with_keywords};

use netsplit_base::params::{Issue, Issues, capital};
use serde::{Deserialize, Serialize};

use crate::scenario::Document;

/// A built-in scenario: a lab or a challenge.
#[doc(alias = "Lab")]
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Preset {
    /// Name in links, which never changes.
    pub id: &'static str,
    /// The gallery category, such as `traffic`.
    pub family: &'static str,
    /// The scenario as JSON.
    pub text: &'static str,
}

/// A gallery entry: the text needed to list and search a lab, without its scenario.
#[doc(alias = "GalleryEntry")]
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Listed {
    /// Name in links.
    pub id: String,
    /// The gallery category, such as `traffic`.
    pub family: String,
    /// Title.
    pub title: String,
    /// The claim that the lab demonstrates.
    pub claim: String,
    /// Labels of its controls.
    pub controls: Vec<String>,
    /// The names of the lab's metrics.
    pub metrics: Vec<String>,
}

/// The title of a family of labs.
pub fn family_title(name: &str) -> String {
    capital(match name {
        "welcome" => "getting started",
        "traffic" => "scaling and traffic",
        "consistency" => "replication and consistency",
        "transactions" => "transactions and events",
        "own" => "your design",
        other => other,
    })
}

/// Lists presets by their files, `presets/<family>/<id>.json`.
macro_rules! presets {
    ($($family:literal / $id:literal,)+) => {
        &[$(Preset {
            id: $id,
            family: $family,
            text: include_str!(concat!("../presets/", $family, "/", $id, ".json")),
        }),+]
    };
}

#[cfg(feature = "presets")]
const PRESETS: &[Preset] = presets![
    "welcome" / "start",
    "welcome" / "own-architecture",
    "traffic" / "layered-architecture",
    "traffic" / "load-balancing",
    "traffic" / "read-replicas",
    "traffic" / "caching",
    "traffic" / "cache-stampede",
    "traffic" / "scaling-cost",
    "traffic" / "autoscaling",
    "traffic" / "cpu-throttling",
    "traffic" / "nines",
    "traffic" / "start-simple",
    "traffic" / "partitioning",
    "traffic" / "sharding",
    "traffic" / "cross-shard",
    "traffic" / "latency-budget",
    "traffic" / "multi-region",
    "traffic" / "rolling-deployment",
    "traffic" / "connection-stampede",
    "traffic" / "failure-detection",
    "traffic" / "liveness-cascade",
    "traffic" / "service-discovery",
    "traffic" / "fallacies",
    "consensus" / "raft-election",
    "consensus" / "raft-replication",
    "consensus" / "raft-partition",
    "consensus" / "raft-membership",
    "consensus" / "paxos",
    "consensus" / "multi-paxos",
    "consensus" / "two-is-not-enough",
    "consensus" / "shard-coordinator",
    "consistency" / "quorum",
    "consistency" / "leader-follower",
    "consistency" / "database-failover",
    "consistency" / "cap",
    "consistency" / "pacelc",
    "consistency" / "consistency-spectrum",
    "consistency" / "serializable-transfer",
    "consistency" / "double-spend",
    "consistency" / "multi-leader",
    "consistency" / "vector-clocks",
    "consistency" / "shopping-cart",
    "consistency" / "flash-sale",
    "consistency" / "timeline-fanout",
    "transactions" / "saga-orchestration",
    "transactions" / "idempotency-keys",
    "transactions" / "two-phase-commit",
    "transactions" / "saga-choreography",
    "transactions" / "sync-or-events",
    "transactions" / "out-of-order-events",
    "transactions" / "outbox",
    "transactions" / "exactly-once",
    "transactions" / "event-sourcing",
    "transactions" / "cqrs",
    "resilience" / "circuit-breaker",
    "resilience" / "bulkhead",
    "resilience" / "retry-jitter",
    "resilience" / "backoff-contention",
    "resilience" / "retry-rules",
    "resilience" / "timeouts-and-deadlines",
    "resilience" / "rate-limiting",
    "resilience" / "backpressure",
    "resilience" / "metastable-retry",
    "resilience" / "hedged-requests",
    "resilience" / "graceful-degradation",
    "resilience" / "chaos",
    "anti-patterns" / "chatty-services",
    "anti-patterns" / "god-service",
    "anti-patterns" / "shared-database",
    "anti-patterns" / "distributed-monolith",
    "anti-patterns" / "homemade-queue",
];

#[cfg(not(feature = "presets"))]
const PRESETS: &[Preset] = presets!["welcome" / "start",];

/// Every lab that is compiled in.
pub fn all() -> &'static [Preset] {
    PRESETS
}

/// The first preset that a newcomer sees.
pub fn first() -> Preset {
    PRESETS[0]
}

/// The lab or challenge with this name.
pub fn find(id: &str) -> Option<Preset> {
    let lab = PRESETS.iter().copied().find(|preset| preset.id == id);
    if cfg!(feature = "presets") {
        lab.or_else(|| challenge(id))
    } else {
        lab
    }
}

/// The preset with this name.
///
/// # Errors
/// If there is none; the error gives the nearest match.
pub fn named(id: &str) -> Result<Preset, Issues> {
    find(id).ok_or_else(|| {
        let known = PRESETS.iter().map(|preset| preset.id);
        Issue::whole(unknown(id, known)).into()
    })
}

/// The error for an unknown lab, with the nearest match.
pub fn unknown<'a>(id: &str, known: impl Iterator<Item = &'a str>) -> String {
    netsplit_base::params::unknown("lab", id, known)
}

impl Preset {
    /// The preset as a document.
    ///
    /// # Panics
    /// Never: a test reads every preset.
    pub fn document(&self) -> Document {
        Document::parse(self.text).expect("a test reads every preset")
    }

    /// The scenario's title, or its id if it has none.
    pub fn title(&self) -> String {
        self.document()
            .get("title")
            .and_then(|title| title.as_str())
            .unwrap_or(self.id)
            .to_owned()
    }
}
