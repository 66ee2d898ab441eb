//! Resolves every value that may change in the middle of a run.

use netsplit_base::params::Issues;
use netsplit_engine::plan::{Settings, Shape};

use super::{balancing, global, links, nodes, policies};
use crate::node_kinds;
use crate::node_kinds::contract::Tables;
use crate::scenario::{Replication, Scenario};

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
    for (index, (node, node_settings)) in
        (0..).zip(scenario.nodes.values().zip(&mut settings.nodes))
    {
        node_settings.lifecycle =
            node_kinds::resolve_lifecycle(scenario, shape, index, &mut issues);
        node_settings.defers_fsync =
            node.replication().is_some_and(Replication::replicas_defer_fsync);
    }
    for route in &shape.topology.routes {
        let name = &route.name;
        let call = balancing::effective_call(scenario, &route.name);
        policies::check_route(scenario, name, &call, &mut issues);
        settings.routes.push(policies::resolve(scenario, shape, name, call));
    }
    issues.or(settings)
}
