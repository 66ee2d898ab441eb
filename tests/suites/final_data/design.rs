//! Generates random designs in which each action increments its own counter and each compensation decrements it.

use std::collections::BTreeMap;

use netsplit_tests::dice::Dice;
use serde_json::{Value, json};

/// The number of keys, rows and accounts.
pub(super) const ROW_COUNT: u32 = 6;
/// The initial balance of an account.
pub(super) const INITIAL_BALANCE: u32 = 1000;
/// The duration in milliseconds. Traffic stops at 3 s, and temporary faults end by 6 s.
pub(super) const DURATION_MS: u32 = 14_000;

/// A scenario, and the facts about it that the oracle needs.
pub(super) struct Design {
    pub(super) scenario: Value,
    pub(super) is_saga: bool,
    /// True if steps are idempotent, compensations are unambiguous and unlimited, and storage keeps acknowledged commits.
    pub(super) is_safe: bool,
    /// True if the orchestrator crashes permanently.
    pub(super) loses_orchestrator: bool,
    /// The counters of each database or shard. Counter `c0` is the difference of the columns `c0` and `c0_undone`.
    pub(super) counters_by_database: BTreeMap<String, Vec<String>>,
    pub(super) participants: Vec<String>,
    /// The change that a complete transaction makes to each counter and participant.
    pub(super) expected_changes: BTreeMap<String, i64>,
}

struct DesignGenerator {
    rng: Dice,
    design: Design,
    /// True if storage may lose acknowledged commits.
    is_lossy: bool,
    /// The databases behind each name that a `transaction` step can use.
    shards_by_storage: BTreeMap<String, Vec<String>>,
    fault_targets: Vec<String>,
}

pub(super) fn millis(count: u32) -> Value {
    json!(format!("{count}ms"))
}

pub(super) fn push(list: &mut Value, item: Value) {
    list.as_array_mut().expect("a list").push(item);
}

/// Generates a temporary fault on `target` that starts no later than `latest_start_ms`.
pub(super) fn random_temporary_fault(dice: &mut Dice, target: &str, latest_start_ms: u32) -> Value {
    let mut fault = dice.pick(&[
        json!({ "fault": "crash", "target": target }),
        json!({ "fault": "crash", "target": target, "scope": "host" }),
        json!({ "fault": "pause", "target": target }),
        json!({ "fault": "cut", "from": [target] }),
        json!({ "fault": "cut", "from": [target], "one_way": true }),
    ]);
    fault["at"] = millis(dice.between(600, latest_start_ms));
    fault["lasts"] = millis(dice.between(100, 1500));
    fault
}

/// Two quick leader changes: a leader keeps entries that it cannot replicate, and its successor crashes soon after its election.
pub(super) fn double_failover_faults(dice: &mut Dice, leader: &str) -> [Value; 2] {
    let at = dice.between(600, 2400);
    let crash_time = millis(at + dice.between(250, 550));
    [
        json!({ "fault": "cut", "from": [leader], "one_way": true, "at": millis(at), "lasts": "400ms" }),
        json!({ "fault": "crash", "target": leader, "at": crash_time, "lasts": "700ms" }),
    ]
}

pub(super) fn generate(seed: u32) -> Design {
    let mut rng = Dice::new(u64::from(seed));
    let scenario = json!({
        "v": 1, "duration": millis(DURATION_MS), "warm_up": rng.pick(&["0s", "0s", "0s", "2s"]), "cool_down": "500ms", "faults": [],
        "network": { "latency": rng.pick(&["1ms", "exp(3ms)"]) },
        "global": {
            "latency": rng.pick(&["0ms", "0ms", "3ms", "10ms"]),
            "loss": rng.pick(&["0%", "0%", "1%", "4%"]),
            "errors": rng.pick(&["0%", "0%", "3%", "10%"]),
            "load": rng.pick(&[0.5, 1.0, 1.0, 2.0]),
        },
    });
    let is_lossy = rng.chance(0.4);
    let design = Design {
        scenario,
        is_saga: rng.chance(0.6),
        is_safe: true,
        loses_orchestrator: !is_lossy && rng.chance(0.15),
        counters_by_database: BTreeMap::new(),
        participants: Vec::new(),
        expected_changes: BTreeMap::new(),
    };
    let mut generator = DesignGenerator {
        rng,
        design,
        is_lossy,
        shards_by_storage: BTreeMap::new(),
        fault_targets: Vec::new(),
    };
    generator.add_orchestrator();
    generator.add_users();
    generator.add_invariants();
    generator.add_faults();
    generator.add_double_failovers();
    generator.add_slow_steps();
    generator.add_auditors();
    generator.design
}

impl DesignGenerator {
    fn node_mut(&mut self, name: &str) -> &mut Value {
        &mut self.design.scenario["nodes"][name]
    }

    /// Adds a node that faults may hit.
    fn add_node(&mut self, name: &str, node: Value) {
        self.fault_targets.push(name.to_owned());
        if node["replicas"].as_u64() > Some(1) {
            self.fault_targets.push(format!("{name}/1"));
        }
        *self.node_mut(name) = node;
    }

    fn add_call(&mut self, from: &str, to: &str) {
        let mut policy = json!({ "timeout": millis(self.rng.pick(&[120, 250, 500])) });
        if self.rng.chance(0.6) {
            policy["retry"] = json!({ "attempts": self.rng.between(2, 4) });
        }
        self.design.scenario["calls"][format!("{from}->{to}")] = policy;
    }

    fn add_fault(&mut self, fault: Value) {
        push(&mut self.design.scenario["faults"], fault);
    }

    fn pick_replication(&mut self, name: &str) -> Value {
        let leader = format!("leader:{name}");
        let mut leader_follower = json!({
            "mode": "leader-follower", "acknowledge": "sync", "heartbeat": "100ms", "timeout": "400ms", "fencing": self.rng.chance(0.5),
        });
        if self.is_lossy && self.rng.chance(0.7) {
            self.design.is_safe = false;
            leader_follower["acknowledge"] = json!("async");
            leader_follower["lag"] = millis(self.rng.pick(&[0, 100, 300]));
            self.add_temporary_fault(&leader);
            self.fault_targets.push(leader);
            return leader_follower;
        }
        let mode = self.rng.pick(&["single", "leader-follower", "raft", "multi-paxos"]);
        if mode != "single" {
            self.fault_targets.extend([leader.clone(), leader]);
        }
        if mode == "leader-follower" { leader_follower } else { json!({ "mode": mode }) }
    }

    fn add_database(&mut self, name: &str) {
        let mut node = json!({
            "kind": "database", "rows": ROW_COUNT, "replication": self.pick_replication(name),
            "isolation": self.rng.pick(&["serializable", "snapshot", "serializable-snapshot"]),
            "fsync": self.rng.pick(&["1ms", "exp(5ms)"]),
        });
        if self.rng.chance(0.3) {
            node["idempotency"] = json!({});
        }
        if self.rng.chance(0.3) {
            let broker = format!("{name}-events");
            node["outbox"] = json!({ "publish": name, "to": broker });
            if self.rng.chance(0.5) {
                node["outbox"]["capture"] = json!({ "checkpoint": 5 });
            }
            self.add_node(
                &broker,
                json!({ "kind": "broker", "topics": { name: { "to": ["mail"] } } }),
            );
            *self.node_mut("mail") = json!({ "kind": "service" });
            self.add_call(name, &broker);
        }
        self.add_node(name, node);
    }

    /// Picks a database or shard router at random, creates it if needed, and returns its name.
    fn pick_storage(&mut self) -> String {
        let name = self.rng.pick(&["db", "db", "stock"]).to_owned();
        if !self.shards_by_storage.contains_key(&name) {
            let mut shards = vec![name.clone()];
            if self.rng.chance(0.25) {
                shards = vec![format!("{name}-a"), format!("{name}-b")];
                self.add_node(
                    &name,
                    json!({ "kind": "router", "by": "range", "keys": ROW_COUNT, "shards": shards }),
                );
                for shard in &shards {
                    self.add_call(&name, shard);
                }
            }
            for shard in &shards {
                self.add_database(shard);
            }
            self.shards_by_storage.insert(name.clone(), shards);
        }
        name
    }

    /// Adds a counter, and returns the steps of its action and its compensation. An inverse compensation decrements the action's column.
    fn add_counter(&mut self, is_inverse: bool) -> [Value; 2] {
        let storage = self.pick_storage();
        let name = format!("c{}", self.design.expected_changes.len());
        let undo_column = format!("{name}_undone");
        let mut action = vec![json!({ "write": { &name: format!("{name} + 1") } })];
        if self.rng.chance(0.25) {
            action.insert(0, json!({ "require": format!("{name} - {undo_column} < 4") }));
        }
        if self.rng.chance(0.3) {
            action.push(json!({ "work": "exp(20ms)" }));
        }
        let undo = if is_inverse {
            json!({ &name: format!("{name} - 1") })
        } else {
            json!({ &undo_column: format!("{undo_column} + 1") })
        };
        for shard in self.shards_by_storage[&storage].clone() {
            let node = self.node_mut(&shard);
            for column in [&name, &undo_column] {
                node["values"][column] = json!(0);
            }
            node["transactions"][format!("do-{name}")] = json!(action);
            node["transactions"][format!("undo-{name}")] = json!([{ "write": undo }]);
            self.design.counters_by_database.entry(shard).or_default().push(name.clone());
        }
        self.design.expected_changes.insert(name.clone(), 1);
        ["do", "undo"].map(|verb| json!({ "transaction": format!("{verb}-{name}"), "at": storage }))
    }

    /// Adds a service with the endpoints `do` and `undo`, and returns the node to call. Appends each database or router it uses to `used_storage`.
    fn add_service(
        &mut self,
        name: &str,
        is_inverse: bool,
        used_storage: &mut Vec<String>,
    ) -> String {
        let mut action = Vec::new();
        let mut undo = Vec::new();
        for _ in 0..self.rng.between(1, 2) {
            let [forward, backward] = self.add_counter(is_inverse);
            let storage = forward["at"].as_str().expect("a name").to_owned();
            self.add_call(name, &storage);
            // With two actions on one database, only an inverse compensation shows which action it undoes.
            self.design.is_safe &= is_inverse || !used_storage.contains(&storage);
            used_storage.push(storage);
            action.push(forward);
            undo.insert(0, backward);
        }
        if used_storage.len() < 2 && self.rng.chance(0.5) {
            let inner_service =
                self.add_service(&format!("{name}-inner"), is_inverse, used_storage);
            self.add_call(name, &inner_service);
            action.push(json!({ "call": inner_service, "endpoint": "do" }));
            undo.insert(0, json!({ "call": inner_service, "endpoint": "undo" }));
        }
        let handlers =
            json!({ "do": self.random_handler(action), "undo": self.random_handler(undo) });
        let replicas = self.rng.between(1, 2);
        self.add_node(
            name,
            json!({ "kind": "service", "replicas": replicas, "handlers": handlers }),
        );
        if self.rng.chance(0.7) {
            return name.to_owned();
        }
        let balancer = format!("{name}-lb");
        self.add_node(&balancer, json!({ "kind": "balancer" }));
        self.add_call(&balancer, name);
        balancer
    }

    /// Runs steps in sequence or in parallel, with delays and failures before, between or after them.
    fn random_handler(&mut self, mut steps: Vec<Value>) -> Vec<Value> {
        if steps.len() > 1 && self.rng.chance(0.3) {
            steps = vec![json!({ "parallel": steps.chunks(1).collect::<Vec<_>>() })];
        }
        let status = self.rng.pick(&["503", "500", "400", "404"]);
        for extra_step in [json!({ "work": "exp(25ms)" }), json!({ "fail": { status: "10%" } })] {
            if self.rng.chance(0.4) {
                steps.insert(self.rng.between(0, steps.len() as u32) as usize, extra_step);
            }
        }
        steps
    }

    fn add_participant(&mut self, name: &str, change: i64) {
        let mut node = json!({
            "kind": "participant", "accounts": ROW_COUNT, "balance": INITIAL_BALANCE, "work": "exp(5ms)", "refuse": self.rng.pick(&["0%", "15%"]),
        });
        if self.rng.chance(0.6) {
            let store = format!("{name}-log");
            let replication = self.pick_replication(&store);
            self.add_node(&store, json!({ "kind": "store", "replication": replication }));
            self.add_call(name, &store);
            node["store"] = json!(store);
            // A participant notices a lost write only after a restart.
            let at = millis(self.rng.between(2500, 5500));
            self.add_fault(json!({ "fault": "crash", "target": name, "at": at, "lasts": "50ms" }));
        }
        if !self.design.is_saga && self.rng.chance(0.4) {
            self.add_node("fraud", json!({ "kind": "service" }));
            self.add_call(name, "fraud");
            node["call"] = json!("fraud");
        }
        self.add_node(name, node);
        self.design.participants.push(name.to_owned());
        self.design.expected_changes.insert(name.to_owned(), change);
    }

    fn generate_saga_step(&mut self, index: u32) -> Value {
        let is_inverse = self.rng.chance(0.8);
        let mut step = if self.rng.chance(0.6) {
            let callee = self.add_service(&format!("service{index}"), is_inverse, &mut Vec::new());
            self.add_call("order", &callee);
            json!({ "call": callee, "endpoint": "do", "compensate": callee, "compensate_endpoint": "undo" })
        } else {
            let [mut step, undo] = self.add_counter(is_inverse);
            self.add_call("order", step["at"].as_str().expect("a name"));
            step["compensate"] = undo["transaction"].clone();
            step
        };
        if self.rng.chance(0.15) {
            step["idempotent"] = json!(false);
            self.design.is_safe = false;
        }
        step
    }

    fn add_orchestrator(&mut self) {
        let has_money = self.rng.chance(0.35);
        let step_count = self.rng.between(0, 1) + if has_money { 0 } else { 2 };
        let mut steps = Vec::new();
        for index in 0..step_count {
            steps.push(if self.design.is_saga {
                self.generate_saga_step(index)
            } else {
                self.add_counter(true)[0].take()
            });
        }
        if self.design.is_saga && step_count < 3 && self.rng.chance(0.2) {
            // Repeat the steps: two steps that run the same transactions must not be mistaken for duplicates.
            steps.extend(steps.clone());
            self.design.expected_changes.values_mut().for_each(|change| *change = 2);
        }
        if has_money {
            self.add_participant("payer", -1);
            self.add_participant("payee", 1);
            steps.insert(0, json!({ "debit": "payer" }));
            steps
                .insert(self.rng.between(1, step_count + 1) as usize, json!({ "credit": "payee" }));
        }
        let mut node = json!({
            "kind": "orchestrator", "protocol": "two-phase", "steps": steps,
            "timeout": "150ms", "longest": "400ms",
        });
        if has_money || !self.design.is_saga {
            node["attempts"] = json!(self.rng.between(1, 3));
        }
        if has_money {
            node["amount"] = json!(1);
        }
        if self.rng.chance(0.35) {
            node["replicas"] = json!(3);
            self.fault_targets.extend(["leader:order"; 3].map(String::from));
        }
        if self.design.is_saga {
            node["protocol"] = json!("saga");
            node["at_once"] = json!(self.rng.chance(0.3));
            if self.rng.chance(0.25) {
                node["limit"] = millis(self.rng.pick(&[100, 400]));
            }
            if self.rng.chance(0.1) {
                node["compensations"] = json!(2);
                self.design.is_safe = false;
            }
        }
        self.add_node("order", node);
    }

    fn add_users(&mut self) {
        let entry_node = self.rng.pick(&["order", "order", "api"]);
        if entry_node == "api" {
            self.add_node(
                entry_node,
                json!({ "kind": "service", "handlers": { "any": [{ "call": "order" }] } }),
            );
            self.add_call(entry_node, "order");
        }
        *self.node_mut("users") = json!({ "kind": "client" });
        self.add_call("users", entry_node);
        self.design.scenario["workload"]["users"] = json!({
            "loop": "open", "to": entry_node, "rate": "0.001/s", "spike": { "rate": "12/s", "at": "0s", "lasts": "3s" },
            "mix": { "reads": "0%", "keys": ROW_COUNT },
        });
    }

    /// Adds the invariants: no counter is ever negative or greater than the first counter in its row, and all counters end equal.
    fn add_invariants(&mut self) {
        for (name, counters) in self.design.counters_by_database.clone() {
            let net_counts: Vec<_> =
                counters.iter().map(|counter| format!("{counter} - {counter}_undone")).collect();
            for (key, relation) in [("rules", ">="), ("at_rest", "==")] {
                let sign_rules = net_counts.iter().map(|net| format!("{net} >= 0"));
                let order_rules =
                    net_counts[1..].iter().map(|net| format!("{} {relation} {net}", net_counts[0]));
                self.node_mut(&name)[key] = sign_rules.chain(order_rules).collect();
            }
        }
    }

    fn add_temporary_fault(&mut self, target: &str) {
        let fault = random_temporary_fault(&mut self.rng, target, 3200);
        self.add_fault(fault);
    }

    fn add_faults(&mut self) {
        for _ in 0..self.rng.between(1, 4) {
            let target = self.rng.pick(&self.fault_targets);
            self.add_temporary_fault(&target);
        }
        let target = self.rng.pick(&self.fault_targets);
        if target.starts_with("leader:") && self.rng.chance(0.5) {
            let at = millis(self.rng.between(1000, 3200));
            let scope = self.rng.pick(&["process", "host"]);
            self.add_fault(json!({ "fault": "crash", "target": target, "at": at, "scope": scope }));
        }
        if self.design.loses_orchestrator {
            let at = millis(self.rng.between(2000, 3000));
            self.add_fault(json!({ "fault": "crash", "target": "order", "at": at }));
        }
    }

    fn add_double_failovers(&mut self) {
        let mut leaders = self.fault_targets.clone();
        leaders.retain(|target| target.starts_with("leader:"));
        leaders.dedup();
        for leader in leaders {
            if self.rng.chance(0.4) {
                for fault in double_failover_faults(&mut self.rng, &leader) {
                    self.add_fault(fault);
                }
            }
        }
    }

    /// Makes some actions outlast every timeout, so that they commit after their retry or their compensation.
    fn add_slow_steps(&mut self) {
        let nodes = self.design.scenario["nodes"].as_object_mut();
        for node in nodes.expect("nodes").values_mut() {
            if let Some(steps) = node.pointer_mut("/handlers/do").and_then(Value::as_array_mut)
                && self.rng.chance(0.3)
            {
                steps.insert(0, json!({ "wait": "mix(85%: 1ms, 15%: 700ms)" }));
            }
        }
    }

    /// Adds one client per row that rewrites each column with its current value after [`DURATION_MS`]. The write reveals the value, or blocks if the row is
    /// locked.
    fn add_auditors(&mut self) {
        let mut audits = Vec::new();
        for name in self.design.counters_by_database.clone().keys() {
            let node = self.node_mut(name);
            let columns = node["values"].as_object().expect("columns").keys();
            let identity_writes: BTreeMap<_, _> = columns.map(|column| (column, column)).collect();
            node["transactions"]["audit"] = json!([{ "write": identity_writes }]);
            self.design.scenario["calls"][format!("audit->{name}")] =
                json!({ "timeout": "300ms", "retry": { "attempts": 3 } });
            audits.push(json!([{ "transaction": "audit", "at": name }]));
        }
        if audits.is_empty() {
            return;
        }
        *self.node_mut("audit") =
            json!({ "kind": "service", "handlers": { "any": [{ "async": audits }] } });
        for row in 0..ROW_COUNT {
            let name = format!("auditor{row}");
            *self.node_mut(&name) = json!({ "kind": "client" });
            self.design.scenario["workload"][name] = json!({
                "loop": "open", "to": "audit", "rate": "0.001/s", "arrivals": "constant",
                "spike": { "rate": "3/s", "at": millis(DURATION_MS + 200), "lasts": "1500ms" },
                "mix": { "reads": "0%", "keys": 1, "first": row },
            });
        }
    }
}
