//! Resolves every value that may change in the middle of a run.

use netsplit_base::params::{Issues, Path};
use netsplit_engine::plan::{Settings, Shape};

use super::{balancing, global, links, nodes, policies};
use crate::node_kinds;
use crate::node_kinds::contract::Tables;
use crate::scenario::Scenario;
use crate::scenario::extension::NodeKeys;
use crate::stores;

/// Resolves a scenario's settings. `shape` must have been built from the same scenario.
///
/// # Errors
/// If a value cannot be resolved, such as too large a number of keys.
pub(super) fn resolve(
    scenario: &Scenario,
    shape: &Shape,
    tables: &mut Tables,
) -> Result<Settings, Issues> {
    let types = scenario.requests.values();
    let priorities = types.map(|request_type| request_type.priority as u8);
    let topics = shape.topics.iter().map(|_| 0);
    let mut settings = Settings {
        priorities: [0].into_iter().chain(priorities).chain(topics).collect(),
        nodes: nodes::resolve(&*global::with_load_factor(scenario)?, shape, tables)?,
        routes: Vec::new(),
        profiles: links::profiles(scenario, shape),
    };
    let mut issues = Issues::default();
    for (node, name) in (0..).zip(scenario.nodes.keys()) {
        let keys = NodeKeys::of(scenario, name);
        let path = Path::root().child("nodes").child(name);
        let node_settings = &mut settings.nodes[usize::from(node)];
        node_settings.lifecycle =
            node_kinds::resolve_lifecycle(scenario, shape, node, &keys, &mut issues);
        node_settings.defers_fsync = keys.disks.durability == stores::Durability::Memory;
        stores::check_followers(&keys, node_settings, &path, &mut issues);
        let replicas = shape.topology.nodes[usize::from(node)].members();
        stores::check_first_leader(&keys, replicas, &path, &mut issues);
    }
    for route in &shape.topology.routes {
        let name = &route.name;
        let call = balancing::effective_call(scenario, &route.name);
        policies::check_extension_keys(scenario, name, &call, &mut issues);
        settings.routes.push(policies::resolve(scenario, shape, name, call));
    }
    issues.or(settings)
}
