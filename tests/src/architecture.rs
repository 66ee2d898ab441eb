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

use netsplit_core::scenario::Document;
use serde_json::{Map, Value, json};

use crate::dice::Dice;
use crate::labs;
use links::{CACHE, CALL, SAGA};

/// Zones in three regions.
const ZONES: [&str; 5] = ["eu/a", "eu/b", "us/a", "us/b", "asia/a"];

/// The name of the cache-aside node.
const ASIDE: &str = "aside";

/// The name of the shared rate limiter.
const LIMITER: &str = "limiter";

/// Work times, latencies and think times.
const TIMES: [&str; 9] = [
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
struct Architecture {
    dice: Dice,
    nodes: Map<String, Value>,
    calls: Map<String, Value>,
    links: Map<String, Value>,
    workload: Map<String, Value>,
}

/// Generates the random architecture for a seed.
pub fn architecture(seed: u64) -> Document {
    let mut builder = Architecture {
        dice: Dice::new(seed),
        nodes: Map::new(),
        calls: Map::new(),
        links: Map::new(),
        workload: Map::new(),
    };
    let mut backends = builder.stores();
    backends.extend(builder.caches());
    backends.extend(builder.sagas());
    builder.limiter();
    builder.ledger();
    let servers = builder.services(&backends);
    let entry_points = builder.balancers(&servers);
    builder.clients(&entry_points);
    let network = builder.network();
    let mut faults = builder.faults();
    // Generate these features last, so that earlier random draws and their frozen digests are unaffected.
    faults.extend(builder.partitions());
    builder.protocols();
    faults.extend(builder.events());
    faults.extend(builder.sourcing());
    faults.extend(builder.connections());
    faults.extend(builder.participant_backends());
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

impl Architecture {
    fn time(&mut self) -> &'static str {
        self.dice.pick(&TIMES)
    }

    fn zones(&mut self) -> Vec<&'static str> {
        let count = self.dice.between(1, 3);
        (0..count).map(|_| self.dice.pick(&ZONES)).collect()
    }

    /// A small queue limit, or none.
    fn queue(&mut self) -> Value {
        match self.dice.between(0, 3) {
            0 => Value::Null,
            1 => json!(0),
            _ => json!(self.dice.between(1, 20)),
        }
    }

    /// Adds up to two orchestrators, whose sagas share participants. Returns the orchestrators' names.
    fn sagas(&mut self) -> Vec<String> {
        let names: Vec<_> = (0..self.dice.between(0, 2))
            .map(|index| format!("saga-{index}"))
            .collect();
        if names.is_empty() {
            return names;
        }
        let participants: Vec<_> = (0..self.dice.between(1, 3))
            .map(|index| format!("bank-{index}"))
            .collect();
        for name in &participants {
            let participant = self.participant();
            self.nodes.insert(name.clone(), participant);
        }
        for name in &names {
            let orchestrator = self.orchestrator(name, &participants);
            self.nodes.insert(name.clone(), orchestrator);
        }
        names
    }

    /// May switch the orchestrators from sagas to an atomic commit protocol.
    fn protocols(&mut self) {
        let protocol = self.dice.pick(&["saga", "two-phase", "three-phase"]);
        let nodes = self.nodes.iter_mut();
        for (_, node) in nodes.filter(|(name, _)| name.starts_with("saga")) {
            node["protocol"] = json!(protocol);
            // Derive these settings without a random draw, so that later draws are unaffected.
            let concurrency = node["concurrency"].as_u64().unwrap_or_default();
            if protocol == "saga" {
                node["at_once"] = json!(concurrency % 2 == 0);
                node["limit"] = if concurrency % 3 == 0 {
                    json!("30ms")
                } else {
                    Value::Null
                };
            }
        }
    }

    fn participant(&mut self) -> Value {
        json!({
            "kind": "participant",
            "accounts": self.dice.between(1, 10),
            "balance": self.dice.pick(&[0, 500, 1_000_000]),
            "refuse": self.dice.pick(&["0%", "30%", "100%"]),
            "work": self.time(),
            "fsync": self.time(),
            "zone": self.dice.pick(&ZONES),
        })
    }

    fn orchestrator(&mut self, name: &str, participants: &[String]) -> Value {
        let mut steps = Vec::new();
        for _ in 0..self.dice.between(1, 3) {
            for step in ["debit", "credit"] {
                let participant = self.dice.pick(participants);
                if self.dice.chance(0.5) {
                    let link = self.link(&SAGA);
                    self.links.insert(format!("{name}->{participant}"), link);
                }
                steps.push(json!({ step: participant }));
            }
        }
        json!({
            "kind": "orchestrator",
            "steps": steps,
            "attempts": self.dice.between(1, 4),
            "compensations": self.dice.pick(&[Value::Null, json!(1), json!(5)]),
            "timeout": self.dice.pick(&["5ms", "100ms"]),
            "longest": self.dice.pick(&["50ms", "1s"]),
            "concurrency": self.dice.between(1, 30),
            "queue": self.queue(),
            "work": self.time(),
            "fsync": self.time(),
            "zone": self.dice.pick(&ZONES),
        })
    }

    /// Adds services in reverse order, so that each one's callees already exist. Returns the names of `stores` and of the new services.
    fn services(&mut self, stores: &[String]) -> Vec<String> {
        let mut callees = stores.to_vec();
        for index in (0..self.dice.between(0, 4)).rev() {
            let name = format!("service-{index}");
            let handlers = self.handlers(&name, &callees);
            let service = json!({
                "kind": "service",
                "replicas": self.dice.between(1, 4),
                "concurrency": self.dice.between(1, 6),
                "queue": self.queue(),
                "queueing": self.queueing(),
                "strain": self.dice.pick(&[Value::Null, json!({ "linear": 0.1, "quadratic": 0.01 })]),
                "warm_up": self.dice.pick(&[Value::Null, json!({ "lasts": "500ms" })]),
                "handlers": handlers,
                "zones": self.zones(),
            });
            self.nodes.insert(name.clone(), service);
            callees.push(name);
        }
        callees
    }

    fn handlers(&mut self, name: &str, callees: &[String]) -> Value {
        let mut handlers = Map::new();
        let operations = self
            .dice
            .pick(&[&["any"][..], &["read", "write"], &["buy", "any"]]);
        for operation in operations {
            let count = self.dice.between(0, 3);
            let mut steps: Vec<_> = (0..count).map(|_| self.step(name, callees)).collect();
            if self.dice.chance(0.4) {
                steps.extend(self.update(name));
            }
            handlers.insert((*operation).to_owned(), Value::from(steps));
        }
        Value::from(handlers)
    }

    fn step(&mut self, name: &str, callees: &[String]) -> Value {
        match self.dice.between(0, 10) {
            10 => self.transaction(name),
            7 => {
                self.call(name, LIMITER);
                json!({ "call": LIMITER })
            }
            8 => {
                json!({ "fail": self.dice.pick(&[json!({ "400": "5%" }), json!({ "429": "10%", "503": "20%" })]) })
            }
            9 => {
                let callee = self.dice.pick(callees);
                self.call(name, &callee);
                json!({
                    "fan_out": callee,
                    "calls": self.dice.between(1, 4),
                    "need": self.dice.pick(&[Value::Null, json!(0), json!(1), json!(2)]),
                    "within": self.dice.pick(&[Value::Null, json!("5ms")]),
                })
            }
            6 => {
                let callee = self.dice.pick(callees);
                self.call(name, &callee);
                self.call(name, ASIDE);
                let on_write = self
                    .dice
                    .pick(&["invalidate", "event", "update", "nothing"]);
                json!({ "cached": ASIDE, "load": [{ "call": callee }], "on_write": on_write })
            }
            0 | 1 => json!({ "work": self.time() }),
            2 => {
                let callee = self.dice.pick(callees);
                self.call(name, &callee);
                json!({ "call": callee })
            }
            3 => {
                let callee = self.dice.pick(callees);
                self.call(name, &callee);
                json!({ "async": [callee] })
            }
            4 => {
                let (callee, other) = (self.dice.pick(callees), self.dice.pick(callees));
                self.call(name, &callee);
                self.call(name, &other);
                json!({ "try": [{ "call": callee }, { "work": self.time() }], "else": [{ "call": other }] })
            }
            _ => {
                let count = self.dice.between(1, 3);
                let targets: Vec<_> = (0..count).map(|_| self.dice.pick(callees)).collect();
                for callee in &targets {
                    self.call(name, callee);
                }
                json!({ "parallel": targets })
            }
        }
    }

    /// Returns the steps of a read-modify-write on a store, or only the read if the store does not support compare-and-set.
    fn update(&mut self, name: &str) -> Vec<Value> {
        let store = self.store();
        self.call(name, &store);
        let mode = self.nodes[&store]["replication"]["mode"].as_str();
        let supports_cas = !matches!(mode, Some("quorum" | "multi-leader"));
        let steps = [
            json!({ "read": store }),
            json!({ "work": self.time() }),
            json!({ "compare_and_set": store }),
        ];
        steps
            .into_iter()
            .take(if supports_cas { 3 } else { 1 })
            .collect()
    }

    /// Randomly adds policies and a custom network link to a call.
    fn call(&mut self, caller: &str, callee: &str) {
        let key = format!("{caller}->{callee}");
        if self.dice.chance(0.8) {
            let policies = self.policies(callee);
            self.calls.insert(key.clone(), policies);
        }
        if self.dice.chance(0.5) {
            let kinds: &[&str] = if callee == ASIDE || callee.starts_with("cache") {
                &CACHE
            } else {
                &CALL
            };
            let link = self.link(kinds);
            self.links.insert(key, link);
        }
    }

    /// Adds load balancers in front of some servers. Returns the entry points for clients.
    fn balancers(&mut self, servers: &[String]) -> Vec<String> {
        let mut entry_points = servers.to_vec();
        for index in 0..self.dice.between(0, 2) {
            let name = format!("lb-{index}");
            let backend = self.dice.pick(servers);
            let replicas = self.dice.between(1, 3);
            let zones = self.zones();
            self.nodes.insert(
                name.clone(),
                json!({ "kind": "balancer", "replicas": replicas, "zones": zones }),
            );
            self.call(&name, &backend);
            // A balancer's backends are inferred from `calls`, so make sure that the entry exists.
            self.calls
                .entry(format!("{name}->{backend}"))
                .or_insert_with(|| json!({}));
            entry_points.push(name);
        }
        entry_points
    }

    fn clients(&mut self, entry_points: &[String]) {
        for index in 0..self.dice.between(1, 3) {
            let name = format!("client-{index}");
            // Prefer the last entry points: balancers and services with calls exercise more of the system.
            let candidates = &entry_points[entry_points.len().saturating_sub(3)..];
            let to = self.dice.pick(candidates);
            let zone = self.dice.pick(&ZONES);
            self.nodes
                .insert(name.clone(), json!({ "kind": "client", "zone": zone }));
            self.call(&name, &to);
            let load = if self.dice.chance(0.6) {
                self.open(&to)
            } else {
                self.closed(&to)
            };
            self.workload.insert(name, load);
        }
    }

    fn mix(&mut self) -> Value {
        json!({
            "reads": self.dice.pick(&["0%", "50%", "100%"]),
            "keys": self.dice.between(1, 50),
            "skew": self.dice.pick(&[0.0, 1.0, 2.5]),
            "requests": self.dice.pick(&[json!([]), json!([]), json!(["buy", "look"])]),
        })
    }

    fn open(&mut self, to: &str) -> Value {
        let rate = |dice: &mut Dice| json!(format!("{}/s", dice.between(5, 150)));
        let mut load = json!({
            "loop": "open",
            "to": to,
            "rate": rate(&mut self.dice),
            "arrivals": self.dice.pick(&["constant", "poisson"]),
            "mix": self.mix(),
        });
        if self.dice.chance(0.4) {
            load["ramp"] = json!({ "to": rate(&mut self.dice), "at": "200ms", "over": "500ms" });
        }
        if self.dice.chance(0.4) {
            load["spike"] = json!({ "rate": "400/s", "at": "800ms", "lasts": "200ms" });
        }
        load
    }

    fn closed(&mut self, to: &str) -> Value {
        json!({
            "loop": "closed",
            "to": to,
            "users": self.dice.between(1, 10),
            "think": self.dice.pick(&["20ms", "exp(50ms)", "1ms"]),
            "requests": self.dice.pick(&[Value::Null, json!(1), json!(20)]),
            "journey": self.dice.pick(&[json!([]), json!([]), json!(["write", "read", "read"])]),
            "mix": self.mix(),
        })
    }

    /// Generates faults of any type, which may overlap each other and the start or end of the run.
    fn faults(&mut self) -> Vec<Value> {
        let count = self.dice.between(0, 8);
        (0..count).map(|_| self.fault()).collect()
    }

    fn fault(&mut self) -> Value {
        let kinds = [
            "crash", "restart", "flush", "outages", "pause", "slow", "cut", "latency", "loss",
            "errors", "clock", "set", "chaos",
        ];
        let kind = self.dice.pick(&kinds);
        let mut fault = match kind {
            "crash" => {
                json!({ "target": self.target(), "scope": self.dice.pick(&["process", "host"]) })
            }
            "restart" => {
                json!({ "target": self.target(), "boot": self.dice.pick(&["1ms", "300ms"]) })
            }
            "outages" => {
                json!({ "target": self.target(), "mttf": self.dice.pick(&["5ms", "200ms"]), "mttr": self.dice.pick(&["1ms", "100ms"]), "scope": self.dice.pick(&["process", "host"]) })
            }
            "flush" => json!({ "target": ASIDE }),
            "chaos" => {
                json!({
                    "targets": [ASIDE, self.dice.pick(&self.nodes.keys().filter(|name| !name.starts_with("client")).cloned().collect::<Vec<_>>())],
                    "kinds": ["crash", "host", "pause", "slow", "errors", "latency", "cut"],
                    "every": "200ms",
                    "each": "30ms",
                })
            }
            "pause" => json!({ "target": self.target() }),
            "slow" => {
                json!({ "target": self.target(), "factor": self.dice.pick(&[0.1, 3.0, 50.0]) })
            }
            "cut" => {
                json!({ "from": [self.anywhere()], "to": self.side(), "one_way": self.dice.chance(0.5) })
            }
            "latency" => json!({ "from": self.side(), "to": self.side(), "add": "30ms" }),
            "loss" => json!({ "from": self.side(), "share": self.dice.pick(&["10%", "100%"]) }),
            "errors" => {
                json!({ "target": self.target(), "share": self.dice.pick(&["10%", "100%"]) })
            }
            "clock" => {
                json!({ "target": self.anywhere(), "offset": "2s", "behind": self.dice.chance(0.5), "rate": self.dice.pick(&[0.5, 3.0]) })
            }
            _ => self.set(),
        };
        fault["fault"] = json!(kind);
        fault["at"] = json!(format!("{}ms", self.dice.between(0, 2200)));
        if !["restart", "flush", "set"].contains(&kind) && self.dice.chance(0.7) {
            fault["lasts"] = json!(format!("{}ms", self.dice.between(1, 900)));
        }
        fault
    }

    fn set(&mut self) -> Value {
        let key = format!("nodes.{}.concurrency", self.store());
        let settings = [
            (key, json!(self.dice.between(1, 9))),
            ("network.latency".to_owned(), json!(self.time())),
            ("network.loss".to_owned(), json!("10%")),
            ("network.duplicate".to_owned(), json!("50%")),
            ("network.bandwidth".to_owned(), json!("300KB")),
            ("workload.client-0.mix.reads".to_owned(), json!("30%")),
        ];
        let (path, value) = self.dice.pick(&settings);
        json!({ "path": path, "value": value })
    }

    fn store(&mut self) -> String {
        let stores: Vec<_> = self
            .nodes
            .keys()
            .filter(|name| name.starts_with("store"))
            .cloned()
            .collect();
        self.dice.pick(&stores)
    }

    /// Picks a fault target: a non-client node, one of its processes, or the leader of a store.
    fn target(&mut self) -> String {
        if self.dice.chance(0.2) {
            return self.leader();
        }
        let servers: Vec<_> = self
            .nodes
            .keys()
            .filter(|name| !name.starts_with("client"))
            .cloned()
            .collect();
        let name = self.dice.pick(&servers);
        match self.dice.between(0, 3) {
            0 => format!("{name}/1"),
            1 => format!("{name}/c1"),
            _ => name,
        }
    }

    /// The leader of a store, alone or with another replica.
    fn leader(&mut self) -> String {
        let suffix = self.dice.pick(&["", "+1"]);
        format!("leader:{}{suffix}", self.store())
    }

    fn anywhere(&mut self) -> String {
        if self.dice.chance(0.2) {
            return self.leader();
        }
        let names: Vec<_> = self.nodes.keys().cloned().collect();
        self.dice.pick(&names)
    }

    fn side(&mut self) -> Value {
        if self.dice.chance(0.5) {
            json!([self.anywhere()])
        } else {
            Value::Null
        }
    }
}
