//! Random architectures that mix all features of scenarios.
//!
//! ```text
//! clients -> [balancers] -> services, each calling later ones -> caches -> stores
//!                                                             -> orchestrators -> participants
//!                                                             -> locks, a database
//!                                                             -> broker -> services, ledger
//!                                                             -> an event store <- a projection
//! ```
//!
//! A service calls only services with a higher index, so there are no cycles.

mod connections;
mod events;
pub mod light;
mod links;
mod policies;
mod sourcing;
mod stores;
mod transactions;

use netsplit_scenario::scenario::Document;
use serde_json::{Map, Value, json};

use crate::dice::Dice;
use crate::labs;
use links::{CACHE_MESSAGES, CALL_MESSAGES, SAGA_MESSAGES};

/// Zones in three regions.
const ZONES: [&str; 5] = ["eu/a", "eu/b", "us/a", "us/b", "asia/a"];

/// The name of the cache-aside node.
const CACHE_ASIDE_NODE: &str = "aside";

/// The name of the shared rate limiter.
const LIMITER: &str = "limiter";

/// Work times, latencies and think times.
const DURATIONS: [&str; 9] = [
    "0s",
    "1ms",
    "3ms",
    "exp(5ms)",
    "uniform(1ms, 20ms)",
    "normal(4ms, 3ms)",
    "lognormal(p50=2ms, p99=30ms)",
    "mix(90%: exp(1ms), 10%: pareto(5ms, 1.5))",
    "2ms + exp(1ms)",
];

/// An architecture under construction.
struct ArchitectureBuilder {
    rng: Dice,
    nodes: Map<String, Value>,
    calls: Map<String, Value>,
    links: Map<String, Value>,
    workload: Map<String, Value>,
}

/// Generates the random architecture for a seed.
pub fn architecture(seed: u64) -> Document {
    let mut builder = ArchitectureBuilder {
        rng: Dice::new(seed),
        nodes: Map::new(),
        calls: Map::new(),
        links: Map::new(),
        workload: Map::new(),
    };
    let mut backends = builder.add_stores();
    backends.extend(builder.add_caches());
    backends.extend(builder.add_sagas());
    builder.add_limiter();
    builder.add_database_and_locks();
    let servers = builder.add_services(&backends);
    let entry_points = builder.add_balancers(&servers);
    builder.add_clients(&entry_points);
    let network = builder.random_network();
    let mut faults = builder.random_faults();
    // Generate these features last, so that earlier random draws and their frozen digests are unaffected.
    faults.extend(builder.add_shard_router());
    builder.choose_commit_protocols();
    faults.extend(builder.add_pub_sub());
    faults.extend(builder.add_event_sourcing());
    faults.extend(builder.add_connection_settings());
    faults.extend(builder.add_participant_backends());
    labs::document(json!({
        "v": 1,
        "duration": "2s",
        "warm_up": "100ms",
        "cool_down": "100ms",
        "requests": {
            "buy": { "does": "write", "share": 2, "keys": 7, "priority": 3 },
            "look": { "share": 5, "keys": 30, "skew": 1.0 }
        },
        "nodes": builder.nodes,
        "calls": builder.calls,
        "network": network,
        "workload": builder.workload,
        "faults": faults,
    }))
}

impl ArchitectureBuilder {
    fn random_duration(&mut self) -> &'static str {
        self.rng.pick(&DURATIONS)
    }

    fn random_zones(&mut self) -> Vec<&'static str> {
        let count = self.rng.between(1, 3);
        (0..count).map(|_| self.rng.pick(&ZONES)).collect()
    }

    /// A small queue limit, or none.
    fn random_queue_limit(&mut self) -> Value {
        match self.rng.between(0, 3) {
            0 => Value::Null,
            1 => json!(0),
            _ => json!(self.rng.between(1, 20)),
        }
    }

    /// Adds up to two orchestrators, whose sagas share participants. Returns the orchestrators' names.
    fn add_sagas(&mut self) -> Vec<String> {
        let names: Vec<_> =
            (0..self.rng.between(0, 2)).map(|index| format!("saga-{index}")).collect();
        if names.is_empty() {
            return names;
        }
        let participants: Vec<_> =
            (0..self.rng.between(1, 3)).map(|index| format!("bank-{index}")).collect();
        for name in &participants {
            let participant = self.random_participant();
            self.nodes.insert(name.clone(), participant);
        }
        for name in &names {
            let orchestrator = self.random_orchestrator(name, &participants);
            self.nodes.insert(name.clone(), orchestrator);
        }
        names
    }

    /// May switch the orchestrators from sagas to an atomic commit protocol.
    fn choose_commit_protocols(&mut self) {
        let protocol = self.rng.pick(&["saga", "two-phase", "three-phase"]);
        let nodes = self.nodes.iter_mut();
        for (_, node) in nodes.filter(|(name, _)| name.starts_with("saga")) {
            node["protocol"] = json!(protocol);
            // Derive these settings without a random draw, so that later draws are unaffected.
            let concurrency = node["concurrency"].as_u64().unwrap_or_default();
            if protocol == "saga" {
                node["at_once"] = json!(concurrency % 2 == 0);
                node["limit"] = if concurrency % 3 == 0 { json!("30ms") } else { Value::Null };
            }
        }
    }

    fn random_participant(&mut self) -> Value {
        json!({
            "kind": "participant",
            "accounts": self.rng.between(1, 10),
            "balance": self.rng.pick(&[0, 500, 1_000_000]),
            "refuse": self.rng.pick(&["0%", "30%", "100%"]),
            "work": self.random_duration(),
            "fsync": self.random_duration(),
            "zone": self.rng.pick(&ZONES),
        })
    }

    fn random_orchestrator(&mut self, name: &str, participants: &[String]) -> Value {
        let mut steps = Vec::new();
        for _ in 0..self.rng.between(1, 3) {
            for step in ["debit", "credit"] {
                let participant = self.rng.pick(participants);
                if self.rng.chance(0.5) {
                    let link = self.random_link(&SAGA_MESSAGES);
                    self.links.insert(format!("{name}->{participant}"), link);
                }
                steps.push(json!({ step: participant }));
            }
        }
        json!({
            "kind": "orchestrator",
            "steps": steps,
            "attempts": self.rng.between(1, 4),
            "compensations": self.rng.pick(&[Value::Null, json!(1), json!(5)]),
            "timeout": self.rng.pick(&["5ms", "100ms"]),
            "longest": self.rng.pick(&["50ms", "1s"]),
            "concurrency": self.rng.between(1, 30),
            "queue": self.random_queue_limit(),
            "work": self.random_duration(),
            "fsync": self.random_duration(),
            "zone": self.rng.pick(&ZONES),
        })
    }

    /// Adds services in reverse order, so that each one's callees already exist. Returns the names of `stores` and of the new services.
    fn add_services(&mut self, stores: &[String]) -> Vec<String> {
        let mut callees = stores.to_vec();
        for index in (0..self.rng.between(0, 4)).rev() {
            let name = format!("service-{index}");
            let handlers = self.random_handlers(&name, &callees);
            let service = json!({
                "kind": "service",
                "replicas": self.rng.between(1, 4),
                "concurrency": self.rng.between(1, 6),
                "queue": self.random_queue_limit(),
                "queueing": self.random_queue_discipline(),
                "strain": self.rng.pick(&[Value::Null, json!({ "linear": 0.1, "quadratic": 0.01 })]),
                "warm_up": self.rng.pick(&[Value::Null, json!({ "lasts": "500ms" })]),
                "handlers": handlers,
                "zones": self.random_zones(),
            });
            self.nodes.insert(name.clone(), service);
            callees.push(name);
        }
        callees
    }

    fn random_handlers(&mut self, name: &str, callees: &[String]) -> Value {
        let mut handlers = Map::new();
        let operations = self.rng.pick(&[&["any"][..], &["read", "write"], &["buy", "any"]]);
        for operation in operations {
            let count = self.rng.between(0, 3);
            let mut steps: Vec<_> = (0..count).map(|_| self.random_step(name, callees)).collect();
            if self.rng.chance(0.4) {
                steps.extend(self.read_modify_write_steps(name));
            }
            handlers.insert((*operation).to_owned(), Value::from(steps));
        }
        Value::from(handlers)
    }

    fn random_step(&mut self, name: &str, callees: &[String]) -> Value {
        match self.rng.between(0, 10) {
            10 => self.random_transaction_step(name),
            7 => {
                self.configure_call(name, LIMITER);
                json!({ "call": LIMITER })
            }
            8 => {
                json!({ "fail": self.rng.pick(&[json!({ "400": "5%" }), json!({ "429": "10%", "503": "20%" })]) })
            }
            9 => {
                let callee = self.rng.pick(callees);
                self.configure_call(name, &callee);
                json!({
                    "fan_out": callee,
                    "calls": self.rng.between(1, 4),
                    "need": self.rng.pick(&[Value::Null, json!(0), json!(1), json!(2)]),
                    "within": self.rng.pick(&[Value::Null, json!("5ms")]),
                })
            }
            6 => {
                let callee = self.rng.pick(callees);
                self.configure_call(name, &callee);
                self.configure_call(name, CACHE_ASIDE_NODE);
                let on_write = self.rng.pick(&["invalidate", "event", "update", "nothing"]);
                json!({ "cached": CACHE_ASIDE_NODE, "load": [{ "call": callee }], "on_write": on_write })
            }
            0 | 1 => json!({ "work": self.random_duration() }),
            2 => {
                let callee = self.rng.pick(callees);
                self.configure_call(name, &callee);
                json!({ "call": callee })
            }
            3 => {
                let callee = self.rng.pick(callees);
                self.configure_call(name, &callee);
                json!({ "async": [callee] })
            }
            4 => {
                let callee = self.rng.pick(callees);
                let other = self.rng.pick(callees);
                self.configure_call(name, &callee);
                self.configure_call(name, &other);
                json!({ "try": [{ "call": callee }, { "work": self.random_duration() }], "else": [{ "call": other }] })
            }
            _ => {
                let count = self.rng.between(1, 3);
                let targets: Vec<_> = (0..count).map(|_| self.rng.pick(callees)).collect();
                for callee in &targets {
                    self.configure_call(name, callee);
                }
                json!({ "parallel": targets })
            }
        }
    }

    /// Returns the steps of a read-modify-write on a store, or only the read if the store does not support compare-and-set.
    fn read_modify_write_steps(&mut self, name: &str) -> Vec<Value> {
        let store = self.pick_store();
        self.configure_call(name, &store);
        let mode = self.nodes[&store]["replication"]["mode"].as_str();
        let supports_cas = !matches!(mode, Some("quorum" | "multi-leader"));
        let steps = [
            json!({ "read": store }),
            json!({ "work": self.random_duration() }),
            json!({ "compare_and_set": store }),
        ];
        steps.into_iter().take(if supports_cas { 3 } else { 1 }).collect()
    }

    /// Randomly adds policies and a custom network link to a call.
    fn configure_call(&mut self, caller: &str, callee: &str) {
        let key = format!("{caller}->{callee}");
        if self.rng.chance(0.8) {
            let policies = self.random_policies(callee);
            self.calls.insert(key.clone(), policies);
        }
        if self.rng.chance(0.5) {
            let kinds: &[&str] = if callee == CACHE_ASIDE_NODE || callee.starts_with("cache") {
                &CACHE_MESSAGES
            } else {
                &CALL_MESSAGES
            };
            let link = self.random_link(kinds);
            self.links.insert(key, link);
        }
    }

    /// Adds load balancers in front of some servers. Returns the entry points for clients.
    fn add_balancers(&mut self, servers: &[String]) -> Vec<String> {
        let mut entry_points = servers.to_vec();
        for index in 0..self.rng.between(0, 2) {
            let name = format!("lb-{index}");
            let backend = self.rng.pick(servers);
            let replicas = self.rng.between(1, 3);
            let zones = self.random_zones();
            self.nodes.insert(
                name.clone(),
                json!({ "kind": "balancer", "replicas": replicas, "zones": zones }),
            );
            self.configure_call(&name, &backend);
            // A balancer's backends are inferred from `calls`, so make sure that the entry exists.
            self.calls.entry(format!("{name}->{backend}")).or_insert_with(|| json!({}));
            entry_points.push(name);
        }
        entry_points
    }

    fn add_clients(&mut self, entry_points: &[String]) {
        for index in 0..self.rng.between(1, 3) {
            let name = format!("client-{index}");
            // Prefer the last entry points: balancers and services with calls exercise more of the system.
            let candidates = &entry_points[entry_points.len().saturating_sub(3)..];
            let to = self.rng.pick(candidates);
            let zone = self.rng.pick(&ZONES);
            self.nodes.insert(name.clone(), json!({ "kind": "client", "zone": zone }));
            self.configure_call(&name, &to);
            let load = if self.rng.chance(0.6) {
                self.open_loop_workload(&to)
            } else {
                self.closed_loop_workload(&to)
            };
            self.workload.insert(name, load);
        }
    }

    fn random_request_mix(&mut self) -> Value {
        json!({
            "reads": self.rng.pick(&["0%", "50%", "100%"]),
            "keys": self.rng.between(1, 50),
            "skew": self.rng.pick(&[0.0, 1.0, 2.5]),
            "requests": self.rng.pick(&[json!([]), json!([]), json!(["buy", "look"])]),
        })
    }

    fn open_loop_workload(&mut self, to: &str) -> Value {
        let rate = |dice: &mut Dice| json!(format!("{}/s", dice.between(5, 150)));
        let mut load = json!({
            "loop": "open",
            "to": to,
            "rate": rate(&mut self.rng),
            "arrivals": self.rng.pick(&["constant", "poisson"]),
            "mix": self.random_request_mix(),
        });
        if self.rng.chance(0.4) {
            load["ramp"] = json!({ "to": rate(&mut self.rng), "at": "200ms", "over": "500ms" });
        }
        if self.rng.chance(0.4) {
            load["spike"] = json!({ "rate": "400/s", "at": "800ms", "lasts": "200ms" });
        }
        load
    }

    fn closed_loop_workload(&mut self, to: &str) -> Value {
        json!({
            "loop": "closed",
            "to": to,
            "users": self.rng.between(1, 10),
            "think": self.rng.pick(&["20ms", "exp(50ms)", "1ms"]),
            "requests": self.rng.pick(&[Value::Null, json!(1), json!(20)]),
            "journey": self.rng.pick(&[json!([]), json!([]), json!(["write", "read", "read"])]),
            "mix": self.random_request_mix(),
        })
    }

    /// Generates faults of any type, which may overlap each other and the start or end of the run.
    fn random_faults(&mut self) -> Vec<Value> {
        let count = self.rng.between(0, 8);
        (0..count).map(|_| self.random_fault()).collect()
    }

    fn random_fault(&mut self) -> Value {
        let kinds = [
            "crash", "restart", "flush", "outages", "pause", "slow", "cut", "latency", "loss",
            "errors", "clock", "set", "chaos",
        ];
        let kind = self.rng.pick(&kinds);
        let mut fault = match kind {
            "crash" => {
                json!({ "target": self.pick_fault_target(), "scope": self.rng.pick(&["process", "host"]) })
            }
            "restart" => {
                json!({ "target": self.pick_fault_target(), "boot": self.rng.pick(&["1ms", "300ms"]) })
            }
            "outages" => {
                json!({ "target": self.pick_fault_target(), "mttf": self.rng.pick(&["5ms", "200ms"]), "mttr": self.rng.pick(&["1ms", "100ms"]), "scope": self.rng.pick(&["process", "host"]) })
            }
            "flush" => json!({ "target": CACHE_ASIDE_NODE }),
            "chaos" => {
                json!({
                    "targets": [CACHE_ASIDE_NODE, self.rng.pick(&self.nodes.keys().filter(|name| !name.starts_with("client")).cloned().collect::<Vec<_>>())],
                    "kinds": ["crash", "host", "pause", "slow", "errors", "latency", "cut"],
                    "every": "200ms",
                    "each": "30ms",
                })
            }
            "pause" => json!({ "target": self.pick_fault_target() }),
            "slow" => {
                json!({ "target": self.pick_fault_target(), "factor": self.rng.pick(&[0.1, 3.0, 50.0]) })
            }
            "cut" => {
                json!({ "from": [self.pick_node_or_leader()], "to": self.random_link_side(), "one_way": self.rng.chance(0.5) })
            }
            "latency" => {
                json!({ "from": self.random_link_side(), "to": self.random_link_side(), "add": "30ms" })
            }
            "loss" => {
                json!({ "from": self.random_link_side(), "share": self.rng.pick(&["10%", "100%"]) })
            }
            "errors" => {
                json!({ "target": self.pick_fault_target(), "share": self.rng.pick(&["10%", "100%"]) })
            }
            "clock" => {
                json!({ "target": self.pick_node_or_leader(), "offset": "2s", "behind": self.rng.chance(0.5), "rate": self.rng.pick(&[0.5, 3.0]) })
            }
            _ => self.random_set_fault(),
        };
        fault["fault"] = json!(kind);
        fault["at"] = json!(format!("{}ms", self.rng.between(0, 2200)));
        if !["restart", "flush", "set"].contains(&kind) && self.rng.chance(0.7) {
            fault["lasts"] = json!(format!("{}ms", self.rng.between(1, 900)));
        }
        fault
    }

    fn random_set_fault(&mut self) -> Value {
        let key = format!("nodes.{}.concurrency", self.pick_store());
        let settings = [
            (key, json!(self.rng.between(1, 9))),
            ("network.latency".to_owned(), json!(self.random_duration())),
            ("network.loss".to_owned(), json!("10%")),
            ("network.duplicate".to_owned(), json!("50%")),
            ("network.bandwidth".to_owned(), json!("300KB")),
            ("workload.client-0.mix.reads".to_owned(), json!("30%")),
        ];
        let (path, value) = self.rng.pick(&settings);
        json!({ "path": path, "value": value })
    }

    fn pick_store(&mut self) -> String {
        let stores: Vec<_> =
            self.nodes.keys().filter(|name| name.starts_with("store")).cloned().collect();
        self.rng.pick(&stores)
    }

    /// Picks a fault target: a non-client node, one of its processes, or the leader of a store.
    fn pick_fault_target(&mut self) -> String {
        if self.rng.chance(0.2) {
            return self.pick_leader_target();
        }
        let servers: Vec<_> =
            self.nodes.keys().filter(|name| !name.starts_with("client")).cloned().collect();
        let name = self.rng.pick(&servers);
        match self.rng.between(0, 3) {
            0 => format!("{name}/1"),
            1 => format!("{name}/c1"),
            _ => name,
        }
    }

    /// The leader of a store, alone or with another replica.
    fn pick_leader_target(&mut self) -> String {
        let suffix = self.rng.pick(&["", "+1"]);
        format!("leader:{}{suffix}", self.pick_store())
    }

    fn pick_node_or_leader(&mut self) -> String {
        if self.rng.chance(0.2) {
            return self.pick_leader_target();
        }
        let names: Vec<_> = self.nodes.keys().cloned().collect();
        self.rng.pick(&names)
    }

    fn random_link_side(&mut self) -> Value {
        if self.rng.chance(0.5) { json!([self.pick_node_or_leader()]) } else { Value::Null }
    }
}
