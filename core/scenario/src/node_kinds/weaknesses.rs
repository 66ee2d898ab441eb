//! The guarantees that a node lacks.

use super::contract::Weakness;
use crate::scenario::Scenario;
use crate::scenario::extension::NodeKeys;

/// The weaknesses of the node called `name`: those of its kind's parameters, and those of its extension keys.
pub fn node_weaknesses(scenario: &Scenario, name: &str) -> Vec<Weakness> {
    let node = scenario.nodes.get(name);
    let mut weaknesses = node.map(|node| super::of(node).weaknesses()).unwrap_or_default();
    weaknesses.extend(NodeKeys::of(scenario, name).disks.durability.weakness());
    weaknesses
}
