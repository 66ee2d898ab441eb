//! Random connection pools, connection limits and startup probes.

use serde_json::{Value, json};

use super::ArchitectureBuilder;

impl ArchitectureBuilder {
    /// Randomly adds connection pools, connection limits and startup probes. Returns a rollout for each service that got a startup probe.
    pub(super) fn add_connection_settings(&mut self) -> Vec<Value> {
        let names: Vec<_> = self.nodes.keys().cloned().collect();
        let mut rollouts = Vec::new();
        for name in names {
            let kind = self.nodes[&name]["kind"].clone();
            if (kind == "service" || kind == "store") && self.rng.chance(0.5) {
                let limit =
                    json!({ "most": self.rng.between(1, 30), "work": self.random_duration() });
                self.nodes[&name]["connections"] = limit;
            }
            if kind == "service" && self.rng.chance(0.4) {
                self.nodes[&name]["startup"] = self.random_startup_probe();
                rollouts.push(json!({
                    "fault": "rollout",
                    "at": format!("{}ms", self.rng.between(0, 1500)),
                    "target": name,
                    "serve": self.rng.between(0, 4),
                    "boot": self.rng.pick(&["1ms", "100ms"]),
                }));
            }
        }
        self.add_connection_pools();
        rollouts
    }

    fn random_startup_probe(&mut self) -> Value {
        json!({
            "takes": self.random_duration(),
            "delay": self.rng.pick(&["0s", "10ms"]),
            "period": self.rng.pick(&["1ms", "50ms"]),
            "failures": self.rng.between(1, 5),
            "back_off": self.rng.pick(&["0s", "20ms"]),
            "longest": "200ms",
        })
    }

    /// Adds connection pools where they are supported: interchangeable callee instances and a stream transport.
    fn add_connection_pools(&mut self) {
        let names: Vec<_> = self.calls.keys().cloned().collect();
        for name in names {
            let (_, callee) = name.split_once("->").expect("a call");
            let is_service = self.nodes[callee]["kind"] == "service";
            let link = self.links.get(&name);
            let is_stream = link.is_none_or(|link| link["transport"] == "stream");
            let has_bulkhead = self.calls[&name]["bulkhead"].is_object();
            if is_service && is_stream && !has_bulkhead && self.rng.chance(0.5) {
                let size = self.rng.between(1, 6);
                self.calls[&name]["connections"] = json!({
                    "size": size,
                    "initial": self.rng.between(0, size),
                    "least": self.rng.between(0, size),
                    "idle": self.rng.pick(&["5ms", "300ms"]),
                    "wait": self.rng.pick(&["1ms", "50ms"]),
                    "pause": self.rng.pick(&["1ms", "50ms"]),
                });
            }
        }
    }
}
