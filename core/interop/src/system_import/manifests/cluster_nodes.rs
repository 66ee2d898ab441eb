//! The replication settings that stand for each clustered product.

use netsplit_scenario::scenario::products;
use serde_json::{Value, json};

use super::cluster_options::ClusterOptions;
use super::images::Product;

/// What the manifests declare about a cluster.
pub(super) struct DeclaredCluster<'a> {
    /// The number of members that store data.
    pub(super) members: u64,
    /// The number of members that only vote.
    pub(super) arbiters: u64,
    /// Sentinel's failure detection time.
    pub(super) down_after_millis: Option<u64>,
    pub(super) options: ClusterOptions<'a>,
}

/// The replication settings of the node that simulates an imported cluster.
pub(super) struct ClusterNode {
    /// The node's key for the settings.
    pub(super) key: &'static str,
    /// The assumed settings; null if the node is not replicated.
    pub(super) settings: Value,
    /// The declared settings, which override the assumed ones.
    pub(super) declared: Vec<(&'static str, Value)>,
    /// Whether the cluster has more members than the node can have.
    pub(super) is_truncated: bool,
    pub(super) assumptions: &'static str,
}

impl ClusterNode {
    /// Takes the options that it uses from `cluster`.
    pub(super) fn new(product: Product, cluster: &mut DeclaredCluster<'_>) -> Self {
        let members = cluster.members;
        let node = match product {
            Product::Kafka => return kafka(cluster),
            Product::Cassandra => return cassandra(cluster).with_size("nodes", members, 18),
            Product::Etcd => etcd(cluster),
            Product::MongoDb => mongodb(cluster),
            Product::Redis => redis(cluster),
            Product::Consul => Self::store(raft_settings(product, members), RAFT_ASSUMPTIONS),
            Product::ZooKeeper => Self::store(
                merged(raft_settings(Product::Etcd, members), &json!({ "reads": "causal" })),
                "Raft with etcd's timeouts stands in for ZAB, and every member serves reads. A real ensemble notices a silent leader only after `syncLimit` ticks, usually 10 s.",
            ),
        };
        node.with_size("replicas", members, 9)
    }

    fn store(settings: Value, assumptions: &'static str) -> Self {
        Self {
            key: "replication",
            settings,
            declared: Vec::new(),
            is_truncated: false,
            assumptions,
        }
    }

    fn with_size(mut self, key: &'static str, size: u64, max: u64) -> Self {
        self.is_truncated = size > max;
        self.settings[key] = json!(size.min(max));
        self.declare(key, (size <= max).then_some(size));
        self
    }

    fn declare(&mut self, key: &'static str, value: Option<impl Into<Value>>) {
        self.declared.extend(value.map(|value| (key, value.into())));
    }
}

const RAFT_ASSUMPTIONS: &str = "It is simulated as a Raft store, with the product's defaults for the settings that are not imported.";

fn millis(duration: u64) -> String {
    format!("{duration}ms")
}

fn etcd(cluster: &mut DeclaredCluster<'_>) -> ClusterNode {
    let mut node =
        ClusterNode::store(raft_settings(Product::Etcd, cluster.members), RAFT_ASSUMPTIONS);
    let options = &mut cluster.options;
    let declared_timeout = options.take("election_timeout", 5..=50_000_u64);
    let timeout = declared_timeout.unwrap_or(1000);
    // etcd refuses an election timeout of fewer than five heartbeats.
    let heartbeat = options.take("heartbeat_interval", 1..=timeout / 5);
    if declared_timeout.or(heartbeat).is_some() {
        // It draws a whole number of heartbeats, below twice the timeout.
        let spread = timeout.saturating_sub(heartbeat.unwrap_or(100));
        node.settings["election_spread"] = json!(millis(spread));
    }
    node.declare("election_timeout", declared_timeout.map(millis));
    node.declare("heartbeat", heartbeat.map(millis));
    node.declare("pre_vote", options.take("pre_vote", false..=true));
    node
}

fn mongodb(cluster: &mut DeclaredCluster<'_>) -> ClusterNode {
    cluster.options.mark_used("replica_set_mode");
    let voting_majority = u64::midpoint(cluster.members, cluster.arbiters) + 1;
    // The default write concern is `w: 1` if a majority write would need every member with data.
    if cluster.arbiters > 0 && (2..=voting_majority).contains(&cluster.members) {
        return ClusterNode::store(
            defaults(Product::MongoDb, Some("leader-follower")),
            "Its default write concern is `w: 1`, so it is simulated as an asynchronous leader-follower store. One failover monitor stands in for the election.",
        );
    }
    ClusterNode::store(
        defaults(Product::MongoDb, Some("raft")),
        "It is simulated as a Raft store with a replica set's default timeouts, majority writes and reads from the primary.",
    )
}

fn redis(cluster: &mut DeclaredCluster<'_>) -> ClusterNode {
    cluster.options.mark_used("replication_mode");
    if cluster.down_after_millis.is_some() {
        cluster.options.mark_used("down_after");
    }
    let timeout = cluster.down_after_millis.unwrap_or(30_000).clamp(2, 3_600_000);
    let heartbeat = (timeout / 2).min(1000);
    ClusterNode::store(
        json!({ "mode": "leader-follower", "timeout": millis(timeout), "heartbeat": millis(heartbeat) }),
        "It is simulated as an asynchronous leader-follower store. One failover monitor stands in for the Sentinels, and waits for their `down-after-milliseconds`, by default 30 s.",
    )
}

fn cassandra(cluster: &mut DeclaredCluster<'_>) -> ClusterNode {
    let factor = cluster.options.take("replication_factor", 1..=cluster.members.min(9));
    let replicas = factor.unwrap_or(cluster.members.min(3));
    let quorum = replicas / 2 + 1;
    let quorums =
        json!({ "replicas": replicas, "read": quorum, "write": quorum, "write_back": true });
    let mut node = ClusterNode::store(
        merged(defaults(Product::Cassandra, Some("quorum")), &quorums),
        "It is simulated as a quorum store with QUORUM reads and writes. Its replication factor is up to 3, unless a command declares it.",
    );
    node.declare("replicas", factor);
    node
}

fn kafka(cluster: &mut DeclaredCluster<'_>) -> ClusterNode {
    const MAX_REPLICAS: u64 = 7;
    let max_factor = cluster.members.min(MAX_REPLICAS);
    let options = &mut cluster.options;
    // The factor of a command that creates topics overrides the defaults of Kafka and Redpanda.
    let factor = ["replication_factor", "default_replication_factor", "default_topic_replications"]
        .into_iter()
        .find_map(|name| options.take(name, 1..=max_factor));
    let replicas = factor.unwrap_or(max_factor);
    let min_in_sync = options.take("min_insync_replicas", 1..=replicas);
    let mut node = ClusterNode {
        key: "replicated",
        settings: merged(defaults(Product::Kafka, None), &json!({ "replicas": replicas })),
        declared: Vec::new(),
        is_truncated: factor.is_none() && cluster.members > MAX_REPLICAS,
        assumptions: match factor {
            None => {
                "It is simulated as a replicated broker in which every member stores every topic, although Kafka's default replication factor is 1."
            }
            Some(1) => {
                "Its replication factor is 1, so it is simulated as one broker that stores every topic."
            }
            Some(_) => {
                "It is simulated as a broker with the declared replication factor, whose replicas store every topic."
            }
        },
    };
    if replicas == 1 {
        return ClusterNode { settings: Value::Null, ..node };
    }
    let heartbeat = options.take("broker_heartbeat_interval_ms", 1..=4500);
    let timeout =
        options.take("broker_session_timeout_ms", 2 * heartbeat.unwrap_or(2000)..=3_600_000);
    node.declare("replicas", factor);
    node.declare("minimum", min_in_sync);
    node.declare("unclean", options.take("unclean_leader_election_enable", false..=true));
    node.declare("lag", options.take("replica_lag_time_max_ms", 10..=3_600_000).map(millis));
    node.declare("heartbeat", heartbeat.map(millis));
    node.declare("timeout", timeout.map(millis));
    node
}

/// The product's default replication settings in a mode, or those of its log.
fn defaults(product: Product, mode: Option<&str>) -> Value {
    let all = products::Product::documented().into_iter();
    let mut defaults = all.filter(|it| it.name == product.name()).flat_map(|it| it.defaults);
    let entry = defaults.find(|it| it.part.starts_with("replicat") && it.mode() == mode);
    entry.and_then(|entry| entry.value).unwrap_or_default()
}

fn merged(mut settings: Value, overrides: &Value) -> Value {
    for (key, value) in overrides.as_object().into_iter().flatten() {
        settings[key] = value.clone();
    }
    settings
}

/// The cluster starts with a leader, because the real one is already running.
fn raft_settings(product: Product, members: u64) -> Value {
    let mut settings = merged(defaults(product, Some("raft")), &json!({ "first_leader": 1 }));
    if members == 1
        && let Some(keys) = settings.as_object_mut()
    {
        let needs_followers =
            ["sticky_followers", "announce_commits", "ignore_candidates", "follower_requests"];
        keys.retain(|key, _| !needs_followers.contains(&key.as_str()));
    }
    settings
}
