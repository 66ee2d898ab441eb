//! An event store and its projection, behind a service that writes to the store and reads from the projection.

use serde_json::{Value, json};

use super::links::JOURNAL;
use super::{Architecture, ZONES};

/// The event store, and the projection that follows it.
const NODE_NAMES: [&str; 2] = ["journal", "view"];

impl Architecture {
    /// Adds an event store, a projection and their client. Returns the faults to inject into them.
    pub(super) fn sourcing(&mut self) -> Vec<Value> {
        let [journal, view] = NODE_NAMES;
        let snapshots = self.dice.pick(&[Value::Null, json!(1), json!(10)]);
        let store = json!({
            "kind": "event-store",
            "snapshots": snapshots,
            "save": self.dice.pick(&["0s", "1ms"]),
            "replay": self.dice.pick(&["0s", "1ms"]),
            "trusts": self.dice.pick(&["same-code", "any"]),
            "concurrency": self.dice.between(1, 8),
            "queue": self.queue(),
            "read": self.time(),
            "write": self.time(),
            "fsync": self.time(),
            "zone": self.dice.pick(&ZONES),
        });
        self.nodes.insert(journal.to_owned(), store);
        let projection = json!({
            "kind": "projection",
            "follows": journal,
            "replicas": self.dice.between(1, 3),
            "poll": self.dice.pick(&["1ms", "50ms", "1s"]),
            "batch": self.dice.between(1, 20),
            "timeout": self.dice.pick(&["5ms", "1s"]),
            "apply": self.time(),
            "keeps": self.dice.pick(&["disk", "memory"]),
            "queue": self.queue(),
            "read": self.time(),
            "zones": self.zones(),
        });
        self.nodes.insert(view.to_owned(), projection);
        if self.dice.chance(0.5) {
            let link = self.link(&JOURNAL);
            self.links.insert(format!("{view}->{journal}"), link);
        }
        self.writers();
        self.sourcing_faults()
    }

    /// Adds users that may require read-your-writes, and the service that they call.
    fn writers(&mut self) {
        let [journal, view] = NODE_NAMES;
        let conditional_write =
            json!([{ "read": journal }, { "work": self.time() }, { "compare_and_set": journal }]);
        let write = self
            .dice
            .pick(&[conditional_write, json!([{ "call": journal }])]);
        let read_with_fallback =
            json!([{ "try": [{ "call": view }], "else": [{ "read": journal }] }]);
        let read = self
            .dice
            .pick(&[read_with_fallback, json!([{ "call": view }])]);
        for callee in NODE_NAMES {
            self.call("writer", callee);
        }
        let writer = json!({ "kind": "service", "handlers": { "read": read, "write": write } });
        self.nodes.insert("writer".to_owned(), writer);
        self.nodes
            .insert("client-writer".to_owned(), json!({ "kind": "client" }));
        self.call("client-writer", "writer");
        let mut load = self.closed("writer");
        load["tokens"] = json!(self.dice.chance(0.5));
        self.workload.insert("client-writer".to_owned(), load);
    }

    /// Picks a random subset of these faults: crashes, a projection rebuild, and a buggy code version.
    fn sourcing_faults(&mut self) -> Vec<Value> {
        let [journal, view] = NODE_NAMES;
        let faults = [
            json!({ "fault": "crash", "lasts": "100ms", "target": journal }),
            json!({ "fault": "crash", "lasts": "100ms", "target": view }),
            json!({ "fault": "flush", "target": view }),
            json!({ "fault": "set", "path": "nodes.journal.bug", "value": "50%" }),
        ];
        let mut chosen_faults = Vec::new();
        for mut fault in faults {
            if self.dice.chance(0.4) {
                fault["at"] = json!(format!("{}ms", self.dice.between(0, 1500)));
                chosen_faults.push(fault);
            }
        }
        chosen_faults
    }
}
