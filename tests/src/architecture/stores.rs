//! Random stores in every mode, with inline and cache-aside caches.

use serde_json::{Value, json};

use super::links::{LEADER_FOLLOWER, MULTI_LEADER, MULTI_PAXOS, PAXOS, QUORUM, RAFT};
use super::{ASIDE, Architecture, ZONES};

impl Architecture {
    pub(super) fn stores(&mut self) -> Vec<String> {
        let names: Vec<_> = (0..self.dice.between(1, 3))
            .map(|index| format!("store-{index}"))
            .collect();
        for name in &names {
            let replication = self.replication();
            // A store's replicas communicate over a separate link, whose message kinds depend on the replication mode.
            let kinds: &[&str] = match replication["mode"].as_str() {
                Some("raft") => &RAFT,
                Some("paxos") => &PAXOS,
                Some("multi-paxos") => &MULTI_PAXOS,
                Some("quorum") => &QUORUM,
                Some("leader-follower") => &LEADER_FOLLOWER,
                Some("multi-leader") => &MULTI_LEADER,
                _ => &[],
            };
            if !kinds.is_empty() && self.dice.chance(0.5) {
                let link = self.link(kinds);
                self.links.insert(format!("{name}->{name}"), link);
            }
            let store = json!({
                "kind": "store",
                "concurrency": self.dice.between(1, 8),
                "queue": self.queue(),
                "read": self.time(),
                "write": self.time(),
                "fsync": self.time(),
                "zones": self.zones(),
                "replication": replication,
            });
            self.nodes.insert(name.clone(), store);
        }
        names
    }

    /// Adds a shard router over all stores, with its client. May return a fault that reshards in the middle of the run.
    pub(super) fn partitions(&mut self) -> Option<Value> {
        let stores = self.nodes.keys().filter(|name| name.starts_with("store"));
        let stores: Vec<_> = stores.cloned().collect();
        let scheme = self.dice.pick(&["modulo", "ring", "range"]);
        let router = json!({
            "kind": "router",
            "shards": stores,
            "by": scheme,
            "active": self.dice.between(1, stores.len() as u32),
            "points": self.dice.pick(&[1, 20]),
            "bound": self.dice.pick(&[Value::Null, json!(1.1)]),
            "keys": self.dice.pick(&[5, 40]),
            "pace": self.dice.pick(&["10/s", "1000/s"]),
            "everywhere": ["look"],
            "fsync": self.time(),
            "zone": self.dice.pick(&ZONES),
        });
        self.nodes.insert("router".to_owned(), router);
        for store in &stores {
            self.call("router", store);
        }
        self.nodes
            .insert("client-owner".to_owned(), json!({ "kind": "client" }));
        self.call("client-owner", "router");
        let mix = self.mix();
        self.workload.insert(
            "client-owner".to_owned(),
            json!({ "loop": "open", "to": "router", "rate": "100/s", "mix": mix }),
        );
        let active_shards = self.dice.between(1, stores.len() as u32);
        self.dice.chance(0.7).then(|| {
            json!({ "fault": "set", "at": "700ms", "path": "nodes.router.active", "value": active_shards })
        })
    }

    /// Adds up to two inline caches and one cache-aside node. Returns the caches that can be called directly.
    pub(super) fn caches(&mut self) -> Vec<String> {
        let names: Vec<_> = (0..self.dice.between(0, 2))
            .map(|index| format!("cache-{index}"))
            .collect();
        for name in &names {
            let store = self.store();
            self.call(name, &store);
            let cache = self.cache(&json!(store));
            self.nodes.insert(name.clone(), cache);
        }
        let aside_cache = self.cache(&Value::Null);
        self.nodes.insert(ASIDE.to_owned(), aside_cache);
        names
    }

    fn cache(&mut self, store: &Value) -> Value {
        json!({
            "kind": "cache",
            "store": store,
            "write": self.dice.pick(&["through", "behind", "around"]),
            "delay": self.dice.pick(&["1ms", "200ms"]),
            "capacity": self.dice.pick(&[1, 20, 1000]),
            "ttl": self.dice.pick(&[Value::Null, json!("20ms"), json!("1s")]),
            "jitter": self.dice.pick(&["0%", "50%"]),
            "coalesce": self.dice.chance(0.5),
            "lease": self.dice.pick(&["5ms", "300ms"]),
            "eagerness": self.dice.pick(&[0.0, 1.0, 20.0]),
            "work": self.time(),
            "concurrency": self.dice.between(1, 10),
            "queue": self.queue(),
            "zone": self.dice.pick(&ZONES),
        })
    }

    /// Generates random replication settings, for either a single process or a replica group.
    pub(super) fn replication(&mut self) -> Value {
        let replicas = self.dice.between(0, 5);
        if replicas < 2 {
            let idempotency = (replicas == 0).then(|| json!({ "lasts": "200ms" }));
            return json!({ "mode": "single", "durability": self.dice.pick(&["fsync", "memory"]), "idempotency": idempotency });
        }
        match self.dice.between(0, 5) {
            0 => return self.quorum(replicas),
            1 => return self.leader_follower(replicas),
            2 => return self.multi_leader(replicas),
            3 => return self.paxos(replicas),
            4 => return self.multi_paxos(replicas),
            _ => {}
        }
        json!({
            "mode": "raft",
            "replicas": replicas,
            "heartbeat": self.dice.pick(&["5ms", "50ms"]),
            "election_timeout": self.dice.pick(&["20ms", "150ms"]),
            "pre_vote": self.dice.chance(0.5),
            "check_quorum": self.dice.chance(0.5),
            "reads": self.dice.pick(&["leader-local", "read-index"]),
            "batch": self.dice.pick(&[1, 64]),
            "in_flight": self.dice.pick(&[1, 4, 256]),
        })
    }

    fn paxos(&mut self, replicas: u32) -> Value {
        json!({
            "mode": "paxos",
            "replicas": replicas,
            "proposers": self.dice.pick(&[0, 0, 1, 3]),
            "backoff": self.dice.pick(&["0s", "5ms", "100ms"]),
            "timeout": self.dice.pick(&["20ms", "500ms"]),
            "batch": self.dice.pick(&[1, 64]),
        })
    }

    fn multi_paxos(&mut self, replicas: u32) -> Value {
        json!({
            "mode": "multi-paxos",
            "replicas": replicas,
            "commit_quorum": self.dice.between(1, replicas),
            "heartbeat": self.dice.pick(&["5ms", "50ms"]),
            "election_timeout": self.dice.pick(&["20ms", "150ms"]),
            "batch": self.dice.pick(&[1, 64]),
        })
    }

    fn leader_follower(&mut self, replicas: u32) -> Value {
        json!({
            "mode": "leader-follower",
            "replicas": replicas,
            "acknowledge": self.dice.pick(&["async", "semi-sync", "sync"]),
            "lag": self.dice.pick(&["0s", "20ms"]),
            "reads": self.dice.pick(&["leader", "any"]),
            "heartbeat": self.dice.pick(&["5ms", "50ms"]),
            "timeout": self.dice.pick(&["100ms", "500ms"]),
            "fencing": self.dice.chance(0.5),
        })
    }

    fn multi_leader(&mut self, replicas: u32) -> Value {
        let (data, conflicts) = self.dice.pick(&[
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
            "hybrid_clock": self.dice.chance(0.5),
            "causal": self.dice.chance(0.5),
            "lag": self.dice.pick(&["0s", "20ms"]),
            "exchange": self.dice.pick(&["10ms", "1s"]),
        })
    }

    fn quorum(&mut self, replicas: u32) -> Value {
        json!({
            "mode": "quorum",
            "replicas": replicas,
            "coordinators": self.dice.pick(&[0, 0, 1, 3]),
            "write": self.dice.between(1, replicas),
            "read": self.dice.between(1, replicas),
            "read_repair": self.dice.chance(0.5),
            "write_back": self.dice.chance(0.5),
            "read_before_write": self.dice.chance(0.5),
            "timeout": self.dice.pick(&["10ms", "1s"]),
        })
    }
}
