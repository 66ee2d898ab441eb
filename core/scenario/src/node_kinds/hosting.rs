//! The size and cost of a node, including the effect of extension keys, which the node's kind has no access to.

use super::contract::Hosting;
use super::of;
use crate::scenario::extension::NodeKeys;
use crate::scenario::{Node, Scenario};

/// The deployment of a node at the start of a run. For a leaderless store, it includes every node of the hash ring.
pub fn initial_hosting<'a>(scenario: &Scenario, name: &str, node: &'a Node) -> Hosting<'a> {
    let mut hosting = of(node).hosting();
    if of(node).traits().is_store
        && let Some(nodes) = NodeKeys::of(scenario, name).leaderless.nodes
    {
        hosting.replicas = hosting.replicas.max(nodes);
    }
    hosting
}

/// The cost of a node's initial instances, in dollars per month.
pub fn monthly_cost(scenario: &Scenario, name: &str) -> f64 {
    let node = &scenario.nodes[name];
    let hosting = initial_hosting(scenario, name, node);
    let extra_replicas = hosting.replicas - of(node).hosting().replicas;
    of(node).monthly_cost() + hosting.price.0 * f64::from(extra_replicas)
}
