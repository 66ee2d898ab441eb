//! Random designs that are lightly loaded and free of faults, with variants that differ only in names or in the order of zones.
//!
//! ```text
//! clients -> one to three tiers of services -> a store, a database, a broker or a last service; perhaps behind a cache
//! ```
//!
//! Replicated nodes have the same number of processes in each of three zones. Clients and single-process nodes are in a fourth zone.

use serde_json::{Value, json};

use crate::dice::Dice;

const BALANCE_POLICIES: [&str; 5] =
    ["round-robin", "least-outstanding", "nearest", "two-choices", "random"];

/// The zone of clients and single-process nodes.
const CLIENT_ZONE: &str = "eu/d";

/// A random design.
#[derive(Clone, Copy, Debug)]
pub struct LightDesign {
    seed: u64,
    is_renamed: bool,
    zones: [&'static str; 3],
}

impl LightDesign {
    /// Creates the design for a seed.
    pub fn new(seed: u64) -> Self {
        Self { seed, is_renamed: false, zones: ["eu/a", "eu/b", "eu/c"] }
    }

    /// The same design with other node names, which sort in the opposite order.
    #[must_use]
    pub fn renamed(mut self) -> Self {
        self.is_renamed = true;
        self
    }

    /// The same design with each list of zones starting at its second entry.
    #[must_use]
    pub fn with_rotated_zones(mut self) -> Self {
        self.zones.rotate_left(1);
        self
    }

    fn node_name(&self, node: u32) -> String {
        if self.is_renamed { format!("part-{}", 9 - node) } else { format!("node-{node}") }
    }

    /// Generates the design's scenario as JSON.
    pub fn scenario(&self) -> Value {
        let mut dice = Dice::new(self.seed);
        let mut scenario =
            json!({ "v": 1, "duration": "7s", "warm_up": "4s", "cool_down": "500ms" });
        let tiers = dice.between(1, 3);
        for client in 7..7 + dice.between(1, 3) {
            let name = self.node_name(client);
            let to = self.node_name(0);
            scenario["nodes"][&name] = json!({ "kind": "client", "zone": CLIENT_ZONE });
            scenario["workload"][&name] =
                json!({ "loop": "open", "to": to, "rate": "40/s", "mix": { "keys": 1000 } });
            scenario["calls"][format!("{name}->{to}")] = failover_call_policies(&mut dice);
        }
        for tier in 0..tiers {
            let name = self.node_name(tier);
            let callee = self.node_name(tier + 1);
            let step = if tier + 1 < tiers {
                json!({ "call": callee })
            } else {
                self.add_backend(&mut scenario, &callee, &mut dice)
            };
            scenario["nodes"][&name] = json!({
                "kind": "service", "replicas": 3 * dice.between(1, 8), "zones": self.zones, "concurrency": 64,
                "handlers": { "any": [{ "work": "exp(2ms)" }, step] }
            });
            scenario["calls"][format!("{name}->{callee}")] = failover_call_policies(&mut dice);
        }
        scenario
    }

    /// Adds the backend of the last tier. Returns the step that calls it.
    fn add_backend(&self, scenario: &mut Value, name: &str, dice: &mut Dice) -> Value {
        let zones = self.zones;
        let mut step = json!({ "call": name });
        let store =
            |replication| json!({ "kind": "store", "zones": zones, "replication": replication });
        let backend = match dice.between(0, 6) {
            0 => store(json!({ "mode": "raft", "replicas": 3 })),
            1 => store(json!({ "mode": "quorum" })),
            2 => store(
                json!({ "mode": "leader-follower", "fencing": dice.chance(0.5), "timeout": "1s" }),
            ),
            3 => {
                step = json!({ "transaction": "look", "at": name });
                json!({ "kind": "database", "zone": CLIENT_ZONE, "values": { "n": 0 }, "transactions": { "look": [{ "read": ["n"] }] } })
            }
            4 => {
                step = json!({ "publish": "jobs", "to": name });
                scenario["nodes"][self.node_name(5)] =
                    json!({ "kind": "service", "replicas": 3, "zones": zones });
                let replication = json!({ "zones": zones, "lag": "1s", "timeout": "1s" });
                json!({ "kind": "broker", "replicated": replication, "topics": { "jobs": { "to": [self.node_name(5)] } } })
            }
            // Each replica has one thread and a short queue, which overflows if callers pick replicas in lockstep.
            _ => {
                json!({ "kind": "service", "replicas": 24, "zones": zones, "concurrency": 1, "queue": 6, "handlers": { "any": [{ "work": "30ms" }] } })
            }
        };
        scenario["nodes"][name] = backend;
        if dice.chance(0.3) {
            scenario["nodes"][self.node_name(6)] = json!({ "kind": "cache", "zone": CLIENT_ZONE });
            step = json!({ "cached": self.node_name(6), "load": [step] });
        }
        step
    }
}

/// Call policies that route around a process that refuses connections.
fn failover_call_policies(dice: &mut Dice) -> Value {
    json!({
        "balance": dice.pick(&BALANCE_POLICIES), "timeout": "1s",
        "retry": { "attempts": 4, "on": ["refused"] },
        "eject": { "failures": 2, "most": "50%" }
    })
}
