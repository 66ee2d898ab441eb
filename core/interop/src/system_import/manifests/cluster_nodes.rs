//! The replication settings that stand for each clustered product.

use serde_json::{Value, json};

use super::images::Product;
use crate::products::node_defaults;

/// The replication settings of the node that simulates an imported cluster.
pub(super) struct ClusterNode {
    /// The node's key for `settings`.
    pub(super) key: &'static str,
    pub(super) settings: Value,
    /// The key in `settings` for `size`.
    pub(super) size_key: &'static str,
    /// The number of simulated members.
    pub(super) size: u64,
    pub(super) assumptions: &'static str,
}

impl ClusterNode {
    /// `down_after_millis` is Sentinel's failure detection time, if it is declared.
    pub(super) fn new(product: Product, members: u64, down_after_millis: Option<u64>) -> Self {
        let store = |settings, assumptions| Self {
            key: "replication",
            settings,
            size_key: "replicas",
            size: members.min(9),
            assumptions,
        };
        match product {
            Product::Etcd | Product::Consul => store(
                raft_settings(product, members),
                "It is simulated as a Raft store with the product's default timeouts and read consistency; its own flags and configuration files do not change them.",
            ),
            Product::ZooKeeper => store(
                merged(raft_settings(Product::Etcd, members), &json!({ "reads": "causal" })),
                "Raft with etcd's timeouts stands in for ZAB, and every member serves reads. A real ensemble notices a silent leader only after `syncLimit` ticks, usually 10 s.",
            ),
            Product::MongoDb => store(
                json!({
                    "mode": "raft", "election_timeout": "10s", "election_spread": "1500ms", "heartbeat": "2s",
                    "pre_vote": true, "check_quorum": true, "reads": "leader-local", "first_leader": 1,
                }),
                "It is simulated as a Raft store with a replica set's default timeouts, majority writes and reads from the primary.",
            ),
            Product::Redis => {
                let timeout = down_after_millis.unwrap_or(30_000).clamp(2, 3_600_000);
                let heartbeat = (timeout / 2).min(1000);
                store(
                    json!({ "mode": "leader-follower", "timeout": format!("{timeout}ms"), "heartbeat": format!("{heartbeat}ms") }),
                    "It is simulated as an asynchronous leader-follower store. One failover monitor stands in for the Sentinels, and waits for their `down-after-milliseconds`, by default 30 s.",
                )
            }
            Product::Cassandra => {
                let quorums = json!({ "replicas": members.min(3), "read": 2, "write": 2, "write_back": true });
                let store = store(
                    merged(defaults(product), &quorums),
                    "It is simulated as a quorum store with a replication factor of up to 3, and QUORUM reads and writes; manifests state neither.",
                );
                Self { size_key: "nodes", size: members.min(18), ..store }
            }
            Product::Kafka => Self {
                key: "replicated",
                settings: defaults(product),
                size_key: "replicas",
                size: members.min(7),
                assumptions: "It is simulated as a replicated broker with Kafka's defaults, in which every member stores every topic.",
            },
        }
    }
}

/// The product's default replication settings.
fn defaults(product: Product) -> Value {
    let mut defaults = node_defaults().into_iter();
    let entry = defaults
        .find(|entry| entry.product == product.name() && entry.part.starts_with("replicat"));
    entry.map(|entry| entry.value).unwrap_or_default()
}

fn merged(mut settings: Value, overrides: &Value) -> Value {
    for (key, value) in overrides.as_object().into_iter().flatten() {
        settings[key] = value.clone();
    }
    settings
}

/// The cluster starts with a leader, because the real one is already running.
fn raft_settings(product: Product, members: u64) -> Value {
    let mut settings = merged(defaults(product), &json!({ "first_leader": 1 }));
    if members == 1
        && let Some(keys) = settings.as_object_mut()
    {
        let needs_followers =
            ["sticky_followers", "announce_commits", "ignore_candidates", "follower_requests"];
        keys.retain(|key, _| !needs_followers.contains(&key.as_str()));
    }
    settings
}
