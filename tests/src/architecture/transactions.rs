//! A random database and lock service, the steps that use them, and the backends of participants.

use serde_json::{Value, json};

use super::Architecture;

/// The database that all services share.
const LEDGER: &str = "ledger";

/// The locks that all services share.
const LOCKS: &str = "locks";

impl Architecture {
    /// Adds the shared database and lock service.
    pub(super) fn ledger(&mut self) {
        let look_statements =
            json!([{ "read": ["a", "b"] }, { "work": self.time() }, { "write": { "a": "b + 1" } }]);
        let ledger = json!({
            "kind": "database",
            "isolation": self.dice.pick(&["read-committed", "snapshot", "serializable", "serializable-snapshot"]),
            "rows": self.dice.between(1, 5),
            "values": { "a": 3, "b": self.dice.between(0, 9) },
            "fencing": self.dice.chance(0.5),
            "transactions": { "move": [{ "require": "a + b >= 0" }, { "write": { "a": "a - 1", "b": "b + 1" } }], "look": look_statements },
            "statement": self.time(),
            "fsync": self.time(),
            "concurrency": self.dice.between(1, 20),
            "queueing": self.queueing(),
            "zone": self.dice.pick(&super::ZONES),
        });
        self.nodes.insert(LEDGER.to_owned(), ledger);
        let locks = json!({
            "kind": "locks",
            "lease": self.dice.pick(&["5ms", "100ms"]),
            "work": self.time(),
            "queue": self.queue(),
        });
        self.nodes.insert(LOCKS.to_owned(), locks);
    }

    /// Randomly gives a 2PC participant a log store and a downstream service. Returns crashes that force the participant to recover its log from a
    /// failing store.
    pub(super) fn participant_backends(&mut self) -> Vec<Value> {
        let orchestrator = self.nodes.get("saga-0");
        if orchestrator.is_none_or(|node| node["protocol"] == "saga") || self.dice.chance(0.3) {
            return Vec::new();
        }
        let store =
            json!({ "kind": "store", "replication": self.replication(), "write": self.time() });
        let service =
            json!({ "kind": "service", "handlers": { "any": [{ "work": self.time() }] } });
        for (field, name, node) in [("store", "log", store), ("call", "risk", service)] {
            self.nodes.insert(name.to_owned(), node);
            self.nodes["bank-0"][field] = json!(name);
            self.calls
                .insert(format!("bank-0->{name}"), json!({ "timeout": "80ms" }));
        }
        let crash = |target| {
            let at = format!("{}ms", self.dice.between(500, 1500));
            json!({ "fault": "crash", "target": target, "at": at, "lasts": "100ms" })
        };
        ["log", "bank-0"].map(crash).to_vec()
    }

    /// Generates a transaction step, which is sometimes wrapped in a lock.
    pub(super) fn transaction(&mut self, name: &str) -> Value {
        self.call(name, LEDGER);
        let step = json!({ "transaction": self.dice.pick(&["move", "look"]), "at": LEDGER });
        if self.dice.chance(0.5) {
            return step;
        }
        self.call(name, LOCKS);
        json!({ "locked": LOCKS, "do": [step, { "work": self.time() }, step] })
    }
}
