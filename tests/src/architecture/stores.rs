//! Random stores in every mode, with inline and cache-aside caches.

use serde_json::{Value, json};

use super::links::{
    LEADER_FOLLOWER_MESSAGES, MULTI_LEADER_MESSAGES, MULTI_PAXOS_MESSAGES, PAXOS_MESSAGES,
    QUORUM_MESSAGES, RAFT_MESSAGES,
};
use super::{ArchitectureBuilder, CACHE_ASIDE_NODE, ZONES};

impl ArchitectureBuilder {
    pub(super) fn add_stores(&mut self) -> Vec<String> {
        let names: Vec<_> =
            (0..self.rng.between(1, 3)).map(|index| format!("store-{index}")).collect();
        for name in &names {
            let replication = self.random_replication();
            // A store's replicas communicate over a separate link, whose message kinds depend on the replication mode.
            let kinds: &[&str] = match replication["mode"].as_str() {
                Some("raft") => &RAFT_MESSAGES,
                Some("paxos") => &PAXOS_MESSAGES,
                Some("multi-paxos") => &MULTI_PAXOS_MESSAGES,
                Some("quorum") => &QUORUM_MESSAGES,
                Some("leader-follower") => &LEADER_FOLLOWER_MESSAGES,
                Some("multi-leader") => &MULTI_LEADER_MESSAGES,
                _ => &[],
            };
            if !kinds.is_empty() && self.rng.chance(0.5) {
                let link = self.random_link(kinds);
                self.links.insert(format!("{name}->{name}"), link);
            }
            let store = json!({
                "kind": "store",
                "concurrency": self.rng.between(1, 8),
                "queue": self.random_queue_limit(),
                "read": self.random_duration(),
                "write": self.random_duration(),
                "fsync": self.random_duration(),
                "zones": self.random_zones(),
                "replication": replication,
            });
            self.nodes.insert(name.clone(), store);
        }
        names
    }

    /// Adds a shard router over all stores, with its client. May return a fault that reshards in the middle of the run.
    pub(super) fn add_shard_router(&mut self) -> Option<Value> {
        let stores = self.nodes.keys().filter(|name| name.starts_with("store"));
        let stores: Vec<_> = stores.cloned().collect();
        let scheme = self.rng.pick(&["modulo", "ring", "range"]);
        let router = json!({
            "kind": "router",
            "shards": stores,
            "by": scheme,
            "active": self.rng.between(1, stores.len() as u32),
            "points": self.rng.pick(&[1, 20]),
            "bound": self.rng.pick(&[Value::Null, json!(1.1)]),
            "keys": self.rng.pick(&[5, 40]),
            "pace": self.rng.pick(&["10/s", "1000/s"]),
            "everywhere": ["look"],
            "fsync": self.random_duration(),
            "zone": self.rng.pick(&ZONES),
        });
        self.nodes.insert("router".to_owned(), router);
        for store in &stores {
            self.configure_call("router", store);
        }
        self.nodes.insert("client-owner".to_owned(), json!({ "kind": "client" }));
        self.configure_call("client-owner", "router");
        let mix = self.random_request_mix();
        self.workload.insert(
            "client-owner".to_owned(),
            json!({ "loop": "open", "to": "router", "rate": "100/s", "mix": mix }),
        );
        let active_shards = self.rng.between(1, stores.len() as u32);
        self.rng.chance(0.7).then(|| {
            json!({ "fault": "set", "at": "700ms", "path": "nodes.router.active", "value": active_shards })
        })
    }

    /// Adds up to two inline caches and one cache-aside node. Returns the caches that can be called directly.
    pub(super) fn add_caches(&mut self) -> Vec<String> {
        let names: Vec<_> =
            (0..self.rng.between(0, 2)).map(|index| format!("cache-{index}")).collect();
        for name in &names {
            let store = self.pick_store();
            self.configure_call(name, &store);
            let cache = self.random_cache(&json!(store));
            self.nodes.insert(name.clone(), cache);
        }
        let aside_cache = self.random_cache(&Value::Null);
        self.nodes.insert(CACHE_ASIDE_NODE.to_owned(), aside_cache);
        names
    }

    fn random_cache(&mut self, store: &Value) -> Value {
        json!({
            "kind": "cache",
            "store": store,
            "write": self.rng.pick(&["through", "behind", "around"]),
            "delay": self.rng.pick(&["1ms", "200ms"]),
            "capacity": self.rng.pick(&[1, 20, 1000]),
            "ttl": self.rng.pick(&[Value::Null, json!("20ms"), json!("1s")]),
            "jitter": self.rng.pick(&["0%", "50%"]),
            "coalesce": self.rng.chance(0.5),
            "lease": self.rng.pick(&["5ms", "300ms"]),
            "eagerness": self.rng.pick(&[0.0, 1.0, 20.0]),
            "work": self.random_duration(),
            "concurrency": self.rng.between(1, 10),
            "queue": self.random_queue_limit(),
            "zone": self.rng.pick(&ZONES),
        })
    }

    /// Generates random replication settings, for either a single process or a replica group.
    pub(super) fn random_replication(&mut self) -> Value {
        let replicas = self.rng.between(0, 5);
        if replicas < 2 {
            let idempotency = (replicas == 0).then(|| json!({ "lasts": "200ms" }));
            return json!({ "mode": "single", "durability": self.rng.pick(&["fsync", "memory"]), "idempotency": idempotency });
        }
        match self.rng.between(0, 5) {
            0 => return self.quorum_settings(replicas),
            1 => return self.leader_follower_settings(replicas),
            2 => return self.multi_leader_settings(replicas),
            3 => return self.paxos_settings(replicas),
            4 => return self.multi_paxos_settings(replicas),
            _ => {}
        }
        json!({
            "mode": "raft",
            "replicas": replicas,
            "heartbeat": self.rng.pick(&["5ms", "50ms"]),
            "election_timeout": self.rng.pick(&["20ms", "150ms"]),
            "pre_vote": self.rng.chance(0.5),
            "check_quorum": self.rng.chance(0.5),
            "reads": self.rng.pick(&["leader-local", "read-index"]),
            "batch": self.rng.pick(&[1, 64]),
            "in_flight": self.rng.pick(&[1, 4, 256]),
        })
    }

    fn paxos_settings(&mut self, replicas: u32) -> Value {
        json!({
            "mode": "paxos",
            "replicas": replicas,
            "proposers": self.rng.pick(&[0, 0, 1, 3]),
            "backoff": self.rng.pick(&["0s", "5ms", "100ms"]),
            "timeout": self.rng.pick(&["20ms", "500ms"]),
            "batch": self.rng.pick(&[1, 64]),
        })
    }

    fn multi_paxos_settings(&mut self, replicas: u32) -> Value {
        json!({
            "mode": "multi-paxos",
            "replicas": replicas,
            "commit_quorum": self.rng.between(1, replicas),
            "heartbeat": self.rng.pick(&["5ms", "50ms"]),
            "election_timeout": self.rng.pick(&["20ms", "150ms"]),
            "batch": self.rng.pick(&[1, 64]),
        })
    }

    fn leader_follower_settings(&mut self, replicas: u32) -> Value {
        json!({
            "mode": "leader-follower",
            "replicas": replicas,
            "acknowledge": self.rng.pick(&["async", "semi-sync", "sync"]),
            "lag": self.rng.pick(&["0s", "20ms"]),
            "reads": self.rng.pick(&["leader", "any"]),
            "heartbeat": self.rng.pick(&["5ms", "50ms"]),
            "timeout": self.rng.pick(&["100ms", "500ms"]),
            "fencing": self.rng.chance(0.5),
        })
    }

    fn multi_leader_settings(&mut self, replicas: u32) -> Value {
        let (data, conflicts) = self.rng.pick(&[
            ("register", "last-write-wins"),
            ("register", "siblings"),
            ("register", "union"),
            ("counter", "crdt"),
            ("set", "merge"),
            ("set", "crdt"),
        ]);
        json!({
            "mode": "multi-leader",
            "replicas": replicas,
            "data": data,
            "conflicts": conflicts,
            "hybrid_clock": self.rng.chance(0.5),
            "causal": self.rng.chance(0.5),
            "lag": self.rng.pick(&["0s", "20ms"]),
            "exchange": self.rng.pick(&["10ms", "1s"]),
        })
    }

    fn quorum_settings(&mut self, replicas: u32) -> Value {
        json!({
            "mode": "quorum",
            "replicas": replicas,
            "coordinators": self.rng.pick(&[0, 0, 1, 3]),
            "write": self.rng.between(1, replicas),
            "read": self.rng.between(1, replicas),
            "read_repair": self.rng.chance(0.5),
            "write_back": self.rng.chance(0.5),
            "read_before_write": self.rng.chance(0.5),
            "timeout": self.rng.pick(&["10ms", "1s"]),
        })
    }
}
