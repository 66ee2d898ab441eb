//! The built-in validation topics. The web app fetches the same files instead of embedding them.

/// The JSON file of a built-in validation topic: a group of published results and the scenarios that reproduce them.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Source {
    /// The file name without its extension.
    pub id: &'static str,
    /// The topic as JSON.
    pub text: &'static str,
}

/// Builds a list of topics by embedding `references/<id>.json` for each id.
macro_rules! topics {
    ($($id:literal,)+) => {
        &[$(Source {
            id: $id,
            text: include_str!(concat!("../../references/", $id, ".json")),
        }),+]
    };
}

/// Every built-in validation topic (group of published results to reproduce), in the order of `references/index.json`.
pub const TOPICS: &[Source] = topics![
    "queues",
    "calls",
    "staleness",
    "quorums",
    "contention",
    "balancing",
    "availability",
    "elections",
    "ballots",
    "members",
    "commits",
    "transactions",
    "caches",
    "replication",
    "resilience",
    "partitions",
    "atomicity",
    "events",
    "sourcing",
    "detectors",
    "discovery",
    "servers",
];
