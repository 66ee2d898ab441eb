//! The application's backends: its data stores and the services that process orders.

use serde_json::{Value, json};

use super::{CRASH_TIMES, Cell, DesignBuilder, node_label, outlier_detection};

impl DesignBuilder<'_> {
    /// Adds the database, or several shards behind a router.
    pub(super) fn add_database(&mut self, cell: &Cell) {
        let caller = if self.has_inline_cache() { "cache" } else { "app" };
        let caller = cell.node_name(caller);
        let db = cell.node_name("db");
        let kind = if self.has_leader() { "database" } else { "store" };
        let mut store = json!({
            "kind": kind, "zones": cell.zones, "queue": 160,
            "read": "exp(1ms)", "write": "exp(1ms)", "fsync": "exp(2ms)",
            "replication": self.decision_fragment("replication")
        });
        if cell.is_multi_region() && self.has_choice("replication", "bounded") {
            // Failure detection must outlast several round trips between regions.
            store["replication"]["timeout"] = json!("400ms");
        }
        let balance = if cell.is_multi_region() { "nearest" } else { "least-outstanding" };
        // Only this layer retries, to avoid amplification. The retries outlast a failover and skip a replica that is down.
        let mut db_policies = json!({
            "timeout": if cell.is_multi_region() { "800ms" } else { "150ms" }, "deadline": "2500ms", "propagate": true, "balance": balance,
            "retry": {
                "attempts": 8, "backoff": "exponential", "base": "50ms", "cap": "250ms", "jitter": "equal",
                "idempotent_only": true, "budget": {}
            },
            "eject": outlier_detection(2),
            "bulkhead": { "permits": 48 }
        });
        if self.has_leader() {
            // This limit covers the connection pools of all app replicas, even at the autoscaler's maximum.
            store["connections"] = json!({ "most": 300 });
            db_policies["connections"] =
                json!({ "size": 20, "wait": "500ms", "per_instance": true });
        }
        let Some(partitioning) = self.decision_fragment("partitioning").cloned() else {
            self.add_node(db.clone(), store, &node_label("Database", &cell.suffix));
            self.add_call(&caller, &db, db_policies);
            return self.add_database_crash(&db);
        };
        let shards = ["1", "2", "3"].map(|number| format!("{db}-{number}"));
        for (shard, number) in shards.iter().zip(1..) {
            self.add_node(shard.clone(), store.clone(), &format!("Shard {number}"));
            self.add_call(&db, shard, db_policies.clone());
        }
        self.add_database_crash(&shards[0]);
        let mut router = json!({ "kind": "router", "shards": shards, "keys": 300, "replicas": 3, "zones": cell.zones });
        if let (Some(router), Some(fields)) = (router.as_object_mut(), partitioning.as_object()) {
            router.extend(fields.clone());
        }
        self.add_node(db.clone(), router, &node_label("Router", &cell.suffix));
        let policies = json!({
            "timeout": "2700ms", "propagate": true, "balance": "nearest", "eject": outlier_detection(3), "bulkhead": { "permits": 48 }
        });
        self.add_call(&caller, &db, policies);
    }

    /// Adds a crash of the first database's leader, or of a replica if it is leaderless.
    fn add_database_crash(&mut self, db: &str) {
        if self.faults.is_empty() {
            let target = if self.has_leader() { format!("leader:{db}") } else { format!("{db}/1") };
            self.add_crash("database", CRASH_TIMES[1], &target);
        }
    }

    pub(super) fn add_cache(&mut self, cell: &Cell) {
        let Some(mut cache) = self.decision_fragment("cache").cloned() else {
            return;
        };
        cache["kind"] = json!("cache");
        cache["queue"] = json!(500);
        let name = cell.node_name("cache");
        let policies = if self.has_inline_cache() {
            cache["store"] = json!(cell.node_name("db"));
            cache["zone"] = json!(cell.zones[0]);
            json!({ "timeout": "2800ms", "propagate": true, "bulkhead": { "permits": 48 } })
        } else {
            cache["replicas"] = json!(3);
            cache["zones"] = json!(cell.nearby_zones());
            // Keep the timeout short: if the cache is down, a request waits for both the lookup and the fill.
            json!({ "timeout": "20ms" })
        };
        self.add_call(&cell.node_name("app"), &name, policies);
        self.add_node(name, cache, &node_label("Cache", &cell.suffix));
    }

    pub(super) fn add_saga(&mut self, cell: &Cell) {
        if !self.has_choice("transactions", "saga") {
            return;
        }
        let [checkout, buyer, seller] =
            ["checkout", "buyer", "seller"].map(|name| cell.node_name(name));
        let orchestrator = json!({
            "kind": "orchestrator", "replicas": 3, "zones": cell.nearby_zones(),
            "steps": [{ "transaction": "debit", "at": buyer, "compensate": "credit" }, { "transaction": "credit", "at": seller }],
            "timeout": "300ms", "longest": "2s", "queue": 500
        });
        self.add_node(checkout.clone(), orchestrator, &node_label("Checkout", &cell.suffix));
        for (name, title) in [(buyer, "Buyer's wallet"), (seller, "Seller's wallet")] {
            let mut wallet = raft_database(cell);
            wallet["rows"] = json!(300);
            wallet["values"] = json!({ "balance": 1_000_000 });
            wallet["transactions"] = json!({
                "debit": [{ "require": "balance >= 100" }, { "write": { "balance": "balance - 100" } }],
                "credit": [{ "write": { "balance": "balance + 100" } }]
            });
            self.add_call(
                &checkout,
                &name,
                json!({ "timeout": "300ms", "eject": outlier_detection(2) }),
            );
            self.add_node(name, wallet, &node_label(title, &cell.suffix));
        }
        self.add_call(&cell.node_name("app"), &checkout, leader_call_policies());
    }

    /// Adds the event store for event sourcing or CQRS, and the read model for CQRS.
    pub(super) fn add_event_store(&mut self, cell: &Cell) {
        if self.has_choice("model", "state") {
            return;
        }
        let [app, history, reports] =
            ["app", "history", "reports"].map(|name| cell.node_name(name));
        if self.has_read_model() {
            let projection = json!({
                "kind": "projection", "follows": history, "replicas": 3, "zones": cell.zones, "queue": 160, "poll": "50ms"
            });
            let mut policies = secondary_call_policies();
            policies["eject"] = outlier_detection(2);
            policies["balance"] = json!("nearest");
            self.add_call(&app, &reports, policies);
            self.add_node(reports, projection, &node_label("Read model", &cell.suffix));
        }
        let store = json!({ "kind": "event-store", "zone": cell.zones[0], "queue": 160, "fsync": "exp(2ms)" });
        self.add_call(&app, &history, secondary_call_policies());
        self.add_node(history, store, &node_label("Event store", &cell.suffix));
    }

    pub(super) fn add_outbox_pipeline(&mut self, cell: &Cell) {
        if !self.has_choice("transactions", "outbox") {
            return;
        }
        let [orders, events] = ["orders", "events"].map(|name| cell.node_name(name));
        let topic = format!("order-placed{}", cell.suffix);
        let outbox = json!({ "publish": topic, "to": events, "poll": "50ms" });
        let mut database = raft_database(cell);
        database["outbox"] = outbox;
        self.add_node(orders.clone(), database, &node_label("Orders", &cell.suffix));
        self.add_call(&cell.node_name("app"), &orders, leader_call_policies());
        // Without a timeout, the outbox relay would wait forever for a broker whose host is lost.
        self.add_call(
            &orders,
            &events,
            json!({ "timeout": "500ms", "eject": outlier_detection(2) }),
        );
        let subscribers = [("shipping", "Shipping"), ("mail", "Mail"), ("analytics", "Analytics")];
        let consumer_names = subscribers.map(|(name, _)| cell.node_name(name));
        // A failed event is redelivered, and finally moved to the dead-letter queue.
        let topics = json!({ topic: { "to": consumer_names, "parallel": 16, "deliveries": 20, "pause": "200ms" } });
        let broker = json!({ "kind": "broker", "topics": topics, "queue": 1000, "replicated": { "zones": cell.nearby_zones(), "lag": "2s", "timeout": "2s" } });
        self.add_node(events.clone(), broker, &node_label("Events", &cell.suffix));
        for (name, title) in subscribers {
            let name = cell.node_name(name);
            let service = json!({
                "kind": "service", "replicas": 2, "zones": cell.zones, "concurrency": 16, "queue": 200,
                "handlers": { "any": [{ "work": "exp(20ms)" }] }
            });
            self.add_call(&events, &name, json!({ "timeout": "5s" }));
            self.add_node(name, service, &node_label(title, &cell.suffix));
        }
    }
}

/// A database in three zones that loses no commit in a failover.
fn raft_database(cell: &Cell) -> Value {
    json!({
        "kind": "database", "zones": cell.nearby_zones(), "queue": 160, "fsync": "exp(2ms)",
        "replication": { "mode": "raft", "replicas": 3, "pre_vote": true, "check_quorum": true }
    })
}

/// Like `secondary_call_policies`, but for a Raft group: adds outlier detection for a failed replica, and has a shorter timeout.
fn leader_call_policies() -> Value {
    json!({ "timeout": "1s", "propagate": true, "eject": outlier_detection(2), "bulkhead": { "permits": 16 } })
}

/// Policies for a dependency that only some request types use.
fn secondary_call_policies() -> Value {
    json!({ "timeout": "2500ms", "propagate": true, "bulkhead": { "permits": 16 } })
}
