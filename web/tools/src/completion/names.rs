//! Completes user-defined names, such as nodes and topics, at the paths that can refer to them.

use serde_json::Value;

use super::schema::{child_value, entries};

/// Names, each with a short description.
type DescribedNames = Vec<(String, String)>;

/// The keys whose values are the names of callee nodes.
#[rustfmt::skip]
const CALLEE_KEYS: &[&str] = &[
    "call", "to", "parallel", "async", "read", "compare_and_set", "cached", "fan_out", "locked", "at", "store", "shards", "follows", "debit",
    "credit", "action",
];

/// The names that may be keys of the map at a canonical path.
pub(super) fn key_names(document: &Value, path: &[String]) -> DescribedNames {
    let path: Vec<_> = path.iter().map(String::as_str).collect();
    match path[..] {
        ["calls"] | ["network", "links"] => call_names(document),
        ["workload"] => node_names(document, |kind| kind == "client"),
        ["nodes", _, "to"] => node_names(document, |kind| kind != "client"),
        ["nodes", _, "handlers"] => {
            let operations =
                ["any", "read", "write"].map(|name| (name.to_owned(), "operation".to_owned()));
            [
                operations.to_vec(),
                names_in(&document["requests"], "request type"),
                topic_names(document),
            ]
            .concat()
        }
        ["nodes", node, "transactions", _, _, "write"] => {
            names_in(&document["nodes"][node]["values"], "column")
        }
        ["claims" | "story", .., "set" | "than"] => control_names(document),
        _ => Vec::new(),
    }
}

/// The names that are valid values at a canonical path.
pub(super) fn value_names(document: &Value, path: &[String]) -> DescribedNames {
    let mut path: Vec<_> = path.iter().map(String::as_str).collect();
    path.pop_if(|last| last.parse::<usize>().is_ok());
    let parent = path[..path.len().saturating_sub(1)]
        .iter()
        .fold(document, |value, part| child_value(value, part));
    let node_named_by = |key: &str| &document["nodes"][parent[key].as_str().unwrap_or_default()];
    match path[..] {
        ["faults", _, "target" | "targets" | "from" | "to"] => node_names(document, |_| true),
        ["nodes", node, "transactions", ..] => {
            names_in(&document["nodes"][node]["values"], "column")
        }
        ["challenge", "editable", _, "path"] => editable_paths(document),
        [.., "registry"] | [.., "registers", "at"] => {
            node_names(document, |kind| kind == "registry")
        }
        [.., "select"] => [node_names(document, |_| true), call_names(document)].concat(),
        [.., "publish" | "takes" | "confirms" | "returns"] => topic_names(document),
        [.., "endpoint" | "compensate_endpoint"] => {
            names_in(&node_named_by("call")["handlers"], "endpoint")
        }
        [.., "transaction"] => names_in(&node_named_by("at")["transactions"], "transaction"),
        [.., "requests" | "everywhere" | "neighbours" | "pairs"] => {
            names_in(&document["requests"], "request type")
        }
        [.., "at_most" | "embed_controls"] | ["default_sliders" | "immune_to"] => {
            control_names(document)
        }
        ["nodes" | "workload", owner, .., key] if CALLEE_KEYS.contains(&key) => {
            let mut callees = node_names(document, |kind| kind != "client");
            callees.retain(|(name, _)| name != owner);
            callees
        }
        _ => Vec::new(),
    }
}

fn names_in(map: &Value, description: &str) -> DescribedNames {
    entries(map).map(|(name, _)| (name.to_owned(), description.to_owned())).collect()
}

fn node_names(document: &Value, is_wanted: fn(&str) -> bool) -> DescribedNames {
    let node_kinds = entries(&document["nodes"])
        .map(|(name, node)| (name, node["kind"].as_str().unwrap_or("node")));
    node_kinds
        .filter(|(_, kind)| is_wanted(kind))
        .map(|(name, kind)| (name.to_owned(), kind.to_owned()))
        .collect()
}

/// The settings that a challenge most often unlocks.
fn editable_paths(document: &Value) -> DescribedNames {
    let mut paths = Vec::new();
    for (name, kind) in node_names(document, |kind| kind == "service") {
        paths
            .extend(["replicas", "queue"].map(|key| (format!("nodes.{name}.{key}"), kind.clone())));
    }
    for (name, kind) in call_names(document) {
        let policies = ["timeout", "retry", "breaker", "bulkhead"];
        paths.extend(policies.map(|key| (format!("calls.{name}.{key}"), kind.clone())));
    }
    paths
}

fn topic_names(document: &Value) -> DescribedNames {
    entries(&document["nodes"]).flat_map(|(_, node)| names_in(&node["topics"], "topic")).collect()
}

fn control_names(document: &Value) -> DescribedNames {
    let controls = document["controls"].as_array().into_iter().flatten();
    controls
        .filter_map(|control| Some((control["name"].as_str()?.to_owned(), "control".to_owned())))
        .collect()
}

/// Lists the calls that a draft mentions. The planner cannot be used, because the draft may be invalid.
fn call_names(document: &Value) -> DescribedNames {
    let mut routes = Vec::new();
    for (caller, settings) in entries(&document["workload"]).chain(entries(&document["nodes"])) {
        // A load balancer without `to` gets its backend from `calls`.
        if settings["kind"].as_str().is_some_and(|kind| kind.ends_with("balancer"))
            && settings["to"].is_null()
        {
            let backends = node_names(document, |kind| kind != "client")
                .into_iter()
                .filter(|(name, _)| name != caller);
            routes.extend(
                backends.map(|(name, _)| (format!("{caller}->{name}"), "backend".to_owned())),
            );
        }
        for_each_callee("", settings, &mut |callee| {
            if document["nodes"].get(callee).is_some() {
                routes.push((format!("{caller}->{callee}"), "call".to_owned()));
            }
        });
    }
    routes
}

fn for_each_callee(key: &str, value: &Value, visit: &mut dyn FnMut(&str)) {
    match value {
        Value::String(name) if CALLEE_KEYS.contains(&key) => visit(name),
        Value::Array(items) => items.iter().for_each(|item| for_each_callee(key, item, visit)),
        Value::Object(weights) if key == "to" => weights.keys().for_each(|name| visit(name)),
        _ => entries(value).for_each(|(key, value)| for_each_callee(key, value, visit)),
    }
}
