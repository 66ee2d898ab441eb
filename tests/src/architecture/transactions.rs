//! A random database and lock service, the steps that use them, and the backends of participants.

use serde_json::{Value, json};

use super::ArchitectureBuilder;

/// The database that all services share.
const LEDGER: &str = "ledger";

/// The locks that all services share.
const LOCKS: &str = "locks";

impl ArchitectureBuilder {
    /// Adds the shared database and lock service.
    pub(super) fn add_database_and_locks(&mut self) {
        let look_statements = json!([{ "read": ["a", "b"] }, { "work": self.random_duration() }, { "write": { "a": "b + 1" } }]);
        let ledger = json!({
            "kind": "database",
            "isolation": self.rng.pick(&["read-committed", "snapshot", "serializable", "serializable-snapshot"]),
            "rows": self.rng.between(1, 5),
            "values": { "a": 3, "b": self.rng.between(0, 9) },
            "fencing": self.rng.chance(0.5),
            "transactions": { "move": [{ "require": "a + b >= 0" }, { "write": { "a": "a - 1", "b": "b + 1" } }], "look": look_statements },
            "statement": self.random_duration(),
            "fsync": self.random_duration(),
            "concurrency": self.rng.between(1, 20),
            "queueing": self.random_queue_discipline(),
            "zone": self.rng.pick(&super::ZONES),
        });
        self.nodes.insert(LEDGER.to_owned(), ledger);
        let locks = json!({
            "kind": "locks",
            "lease": self.rng.pick(&["5ms", "100ms"]),
            "work": self.random_duration(),
            "queue": self.random_queue_limit(),
        });
        self.nodes.insert(LOCKS.to_owned(), locks);
    }

    /// Randomly gives a 2PC participant a log store and a downstream service. Returns crashes that force the participant to recover its log from a
    /// failing store.
    pub(super) fn add_participant_backends(&mut self) -> Vec<Value> {
        let orchestrator = self.nodes.get("saga-0");
        if orchestrator.is_none_or(|node| node["protocol"] == "saga") || self.rng.chance(0.3) {
            return Vec::new();
        }
        let store = json!({ "kind": "store", "replication": self.random_replication(), "write": self.random_duration() });
        let service = json!({ "kind": "service", "handlers": { "any": [{ "work": self.random_duration() }] } });
        for (field, name, node) in [("store", "log", store), ("call", "risk", service)] {
            self.nodes.insert(name.to_owned(), node);
            self.nodes["bank-0"][field] = json!(name);
            self.calls.insert(format!("bank-0->{name}"), json!({ "timeout": "80ms" }));
        }
        let crash = |target| {
            let at = format!("{}ms", self.rng.between(500, 1500));
            json!({ "fault": "crash", "target": target, "at": at, "lasts": "100ms" })
        };
        ["log", "bank-0"].map(crash).to_vec()
    }

    /// Generates a transaction step, which is sometimes wrapped in a lock.
    pub(super) fn random_transaction_step(&mut self, name: &str) -> Value {
        self.configure_call(name, LEDGER);
        let step = json!({ "transaction": self.rng.pick(&["move", "look"]), "at": LEDGER });
        if self.rng.chance(0.5) {
            return step;
        }
        self.configure_call(name, LOCKS);
        json!({ "locked": LOCKS, "do": [step, { "work": self.random_duration() }, step] })
    }
}
