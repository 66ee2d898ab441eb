//! Random network links, and the message kinds that they carry.

use serde_json::{Map, Value, json};

use super::ArchitectureBuilder;

/// Kinds of messages between callers and callees.
pub(super) const CALL_MESSAGES: [&str; 5] =
    ["read", "write", "compare-and-set", "success", "failure"];

/// Kinds of messages between callers and caches.
pub(super) const CACHE_MESSAGES: [&str; 5] = ["read", "write", "drop", "success", "failure"];

/// Kinds of messages between the replicas of a Raft group.
pub(super) const RAFT_MESSAGES: [&str; 5] =
    ["vote request", "vote", "heartbeat", "entries", "acknowledgement"];

/// Kinds of messages between a leader, its followers and their monitor.
pub(super) const LEADER_FOLLOWER_MESSAGES: [&str; 4] =
    ["heartbeat", "entries", "acknowledgement", "mismatch"];

/// Kinds of messages between multi-leader replicas.
pub(super) const MULTI_LEADER_MESSAGES: [&str; 2] = ["entries", "digest"];

/// Kinds of messages between proposers and acceptors.
pub(super) const PAXOS_MESSAGES: [&str; 7] =
    ["prepare", "promise", "accept", "accepted", "overtaken", "decided", "inquiry"];

/// Kinds of messages between Multi-Paxos replicas.
pub(super) const MULTI_PAXOS_MESSAGES: [&str; 7] =
    ["prepare", "promise", "accept", "accepted", "heartbeat", "mismatch", "overtaken"];

/// Kinds of messages between coordinators and replicas.
pub(super) const QUORUM_MESSAGES: [&str; 4] = ["write", "acknowledgement", "read", "value"];

/// Kinds of messages between orchestrators and participants.
pub(super) const SAGA_MESSAGES: [&str; 3] = ["act", "acted", "compensate"];

/// Kinds of messages that an event store exchanges with other nodes, such as its projections.
pub(super) const EVENT_STORE_MESSAGES: [&str; 2] = ["entries", "digest"];

impl ArchitectureBuilder {
    /// Generates a random link, on which up to two of the message `kinds` have their own latency.
    pub(super) fn random_link(&mut self, kinds: &[&str]) -> Value {
        let mut kind_latencies = Map::new();
        for _ in 0..self.rng.between(0, 2) {
            kind_latencies.insert(self.rng.pick(kinds).to_owned(), json!(self.random_duration()));
        }
        let latency =
            if self.rng.chance(0.5) { json!(self.random_duration()) } else { Value::Null };
        json!({
            "latency": latency,
            "kinds": kind_latencies,
            "loss": self.rng.pick(&[Value::Null, json!("0%"), json!("20%"), json!("100%")]),
            "bandwidth": self.rng.pick(&[Value::Null, json!("100KB"), json!("10MB")]),
            "transport": self.rng.pick(&["stream", "datagram"]),
        })
    }

    /// The network between all nodes.
    pub(super) fn random_network(&mut self) -> Value {
        json!({
            "latency": self.random_duration(),
            "zones": self.random_duration(),
            "regions": { "eu~us": self.random_duration() },
            "wide": "exp(30ms)",
            "loss": self.rng.pick(&["0%", "0%", "5%", "30%"]),
            "duplicate": self.rng.pick(&["0%", "20%", "100%"]),
            "reorder": self.rng.pick(&["0%", "30%"]),
            "bandwidth": self.rng.pick(&[Value::Null, json!("1MB")]),
            "retransmit": self.rng.pick(&["1ms", "50ms", "200ms"]),
            "links": self.links,
        })
    }
}
