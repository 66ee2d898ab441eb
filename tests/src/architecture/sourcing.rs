//! An event store and its projection, behind a service that writes to the store and reads from the projection.

use serde_json::{Value, json};

use super::links::EVENT_STORE_MESSAGES;
use super::{ArchitectureBuilder, ZONES};

/// The event store, and the projection that follows it.
const NODE_NAMES: [&str; 2] = ["journal", "view"];

impl ArchitectureBuilder {
    /// Adds an event store, a projection and their client. Returns the faults to inject into them.
    pub(super) fn add_event_sourcing(&mut self) -> Vec<Value> {
        let [journal, view] = NODE_NAMES;
        let snapshots = self.rng.pick(&[Value::Null, json!(1), json!(10)]);
        let store = json!({
            "kind": "event-store",
            "snapshots": snapshots,
            "save": self.rng.pick(&["0s", "1ms"]),
            "replay": self.rng.pick(&["0s", "1ms"]),
            "trusts": self.rng.pick(&["same-code", "any"]),
            "concurrency": self.rng.between(1, 8),
            "queue": self.random_queue_limit(),
            "read": self.random_duration(),
            "write": self.random_duration(),
            "fsync": self.random_duration(),
            "zone": self.rng.pick(&ZONES),
        });
        self.nodes.insert(journal.to_owned(), store);
        let projection = json!({
            "kind": "projection",
            "follows": journal,
            "replicas": self.rng.between(1, 3),
            "poll": self.rng.pick(&["1ms", "50ms", "1s"]),
            "batch": self.rng.between(1, 20),
            "timeout": self.rng.pick(&["5ms", "1s"]),
            "apply": self.random_duration(),
            "keeps": self.rng.pick(&["disk", "memory"]),
            "queue": self.random_queue_limit(),
            "read": self.random_duration(),
            "zones": self.random_zones(),
        });
        self.nodes.insert(view.to_owned(), projection);
        if self.rng.chance(0.5) {
            let link = self.random_link(&EVENT_STORE_MESSAGES);
            self.links.insert(format!("{view}->{journal}"), link);
        }
        self.add_writers();
        self.sourcing_faults()
    }

    /// Adds users that may require read-your-writes, and the service that they call.
    fn add_writers(&mut self) {
        let [journal, view] = NODE_NAMES;
        let conditional_write = json!([{ "read": journal }, { "work": self.random_duration() }, { "compare_and_set": journal }]);
        let write = self.rng.pick(&[conditional_write, json!([{ "call": journal }])]);
        let read_with_fallback =
            json!([{ "try": [{ "call": view }], "else": [{ "read": journal }] }]);
        let read = self.rng.pick(&[read_with_fallback, json!([{ "call": view }])]);
        for callee in NODE_NAMES {
            self.configure_call("writer", callee);
        }
        let writer = json!({ "kind": "service", "handlers": { "read": read, "write": write } });
        self.nodes.insert("writer".to_owned(), writer);
        self.nodes.insert("client-writer".to_owned(), json!({ "kind": "client" }));
        self.configure_call("client-writer", "writer");
        let mut load = self.closed_loop_workload("writer");
        load["tokens"] = json!(self.rng.chance(0.5));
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
            if self.rng.chance(0.4) {
                fault["at"] = json!(format!("{}ms", self.rng.between(0, 1500)));
                chosen_faults.push(fault);
            }
        }
        chosen_faults
    }
}
