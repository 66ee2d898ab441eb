//! The labs, in gallery order.
//!
//! Without the feature `presets`, only the first lab is compiled in, and the playground fetches the other labs on demand.

mod challenges;
mod paths;
mod revisions;
mod search;

pub use challenges::{challenge, challenges};
pub use paths::{LEARNING_PATHS, LearningPath, learning_paths};
pub use revisions::{Revision, revisions};
pub use search::{QUESTIONS, search, search_challenges, search_with_keywords};

use netsplit_base::params::{Issue, Issues, capitalize};
use netsplit_scenario::scenario::Document;
use netsplit_scenario::scenario::built_in::as_lab;
use serde::{Deserialize, Serialize};

/// A built-in scenario: a lab (interactive example) or a challenge (graded design exercise).
#[doc(alias = "Lab")]
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Preset {
    /// The stable id that identifies the scenario in URLs.
    pub id: &'static str,
    /// The gallery category, such as `traffic`.
    pub family: &'static str,
    /// The scenario as JSON.
    pub text: &'static str,
}

/// A gallery entry: the text needed to list and search a lab, without its scenario.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct GalleryEntry {
    /// The stable id that identifies the lab in URLs.
    pub id: String,
    /// The gallery category, such as `traffic`.
    pub family: String,
    /// The lab's display title.
    pub title: String,
    /// The question that the lab answers.
    pub question: String,
    /// The lab's introduction (`story.claim`), which says what the lab demonstrates.
    pub claim: String,
    /// The display labels of the lab's controls (sliders and switches).
    pub controls: Vec<String>,
    /// The display names of the metrics that the lab measures.
    pub metrics: Vec<String>,
}

/// The display title of a gallery category: `Scaling and traffic` for `traffic`.
pub fn family_title(name: &str) -> String {
    capitalize(match name {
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

/// Every lab (built-in example scenario) that is compiled into this build.
pub fn all() -> &'static [Preset] {
    PRESETS
}

/// The introductory lab, which the playground opens by default.
pub fn first() -> Preset {
    PRESETS[0]
}

/// The built-in lab or challenge with this id, if there is one.
pub fn find(id: &str) -> Option<Preset> {
    let lab = PRESETS.iter().copied().find(|preset| preset.id == id);
    if cfg!(feature = "presets") { lab.or_else(|| challenge(id)) } else { lab }
}

/// Like [`find`], but returns an error for an unknown id.
///
/// # Errors
/// If `id` is unknown. The error suggests the closest match.
pub fn named(id: &str) -> Result<Preset, Issues> {
    find(id).ok_or_else(|| {
        let known_ids = PRESETS.iter().map(|preset| preset.id);
        Issue::whole(unknown(id, known_ids)).into()
    })
}

/// The error message for the unknown lab `id`, which suggests the closest match in `known`.
pub fn unknown<'a>(id: &str, known: impl Iterator<Item = &'a str>) -> String {
    netsplit_base::params::NameSource::Labs.unknown("lab", id, known)
}

impl Preset {
    /// The preset as a document.
    ///
    /// # Panics
    /// Never: a test reads every preset.
    pub fn document(&self) -> Document {
        as_lab(Document::parse(self.text).expect("a test reads every preset"))
    }

    /// The scenario's title, or its id if it has none.
    pub fn title(&self) -> String {
        self.document().get("title").and_then(|title| title.as_str()).unwrap_or(self.id).to_owned()
    }
}
