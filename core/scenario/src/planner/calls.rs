//! Calls between nodes.

use netsplit_base::sort;
use serde_json::Value;

use crate::node_kinds;
use crate::scenario::Scenario;

/// Every call that a scenario makes, as `(caller, callee)`.
pub(super) fn all(scenario: &Scenario) -> Vec<(String, String)> {
    let mut pairs = Vec::new();
    for (name, node) in &scenario.nodes {
        let callees = node_kinds::of(node).callees(node_kinds::validation_site(scenario, name));
        pairs.extend(callees.into_iter().map(|callee| (name.clone(), callee)));
    }
    sort::ascending(&mut pairs);
    pairs.dedup();
    pairs
}

/// The calls that exist only under some option of a control. Their policies are always allowed in the scenario.
pub(super) fn added_by_controls(scenario: &Scenario) -> Vec<(String, String)> {
    let options = scenario.controls.iter().flat_map(|control| &control.options);
    let mut pairs = Vec::new();
    for (path, value) in options.flat_map(|option| &option.set) {
        let caller = path.strip_prefix("nodes.").and_then(|path| path.split_once('.'));
        if let Some((caller, _)) = caller {
            let mut callees = Vec::new();
            collect_node_names(value, scenario, &mut callees);
            pairs.extend(callees.into_iter().map(|callee| (caller.to_owned(), callee)));
        }
    }
    pairs
}

/// The service discovery lookups, as `(caller, registry)`, that do not already have a route.
pub(super) fn discovery_lookups(scenario: &Scenario) -> Vec<(String, String)> {
    let calls = scenario.calls.iter();
    let lookup_pairs = calls.filter_map(|(name, call)| {
        let (caller, _) = name.split_once("->")?;
        let registry = call.discovery.as_ref()?.registry.clone();
        Some((caller.to_owned(), registry))
    });
    let mut pairs: Vec<_> = lookup_pairs.collect();
    sort::ascending(&mut pairs);
    pairs.dedup();
    if !pairs.is_empty() {
        let existing_calls = all(scenario);
        pairs.retain(|pair| !existing_calls.contains(pair));
    }
    pairs
}

/// Appends the names of all nodes that occur in a JSON value to `names`.
fn collect_node_names(value: &Value, scenario: &Scenario, names: &mut Vec<String>) {
    match value {
        Value::String(name) if scenario.nodes.contains_key(name) => names.push(name.clone()),
        Value::Array(items) => {
            for child in items {
                collect_node_names(child, scenario, names);
            }
        }
        Value::Object(fields) => {
            for child in fields.values() {
                collect_node_names(child, scenario, names);
            }
        }
        _ => {}
    }
}

/// Nodes whose processes talk to each other.
pub(super) fn nodes_with_peers(scenario: &Scenario) -> impl Iterator<Item = &str> {
    let nodes = scenario.nodes.iter();
    nodes
        .filter(|(_, node)| {
            let kind = node_kinds::of(node);
            !kind.peer_messages().is_empty() && kind.hosting().processes() > 1
        })
        .map(|(name, _)| name.as_str())
}

/// The name of the route between the processes of a node, for `network.links`.
pub(super) fn peer_route_name(name: &str) -> String {
    format!("{name}->{name}")
}
