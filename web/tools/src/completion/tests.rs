use std::collections::BTreeSet;

use netsplit_labs::presets;
use netsplit_scenario::scenario::canonical_key;

use super::*;

const DRAFT: &str = r#"{
    "nodes": {
        "users": { "kind": "client" },
        "max": { "kind": "service", "threads": "8", "handlers": { "any": [{ "call": "bus" }, { "try": [{ "ca": null }] }] } },
        "bus": { "kind": "broker", "topics": { "orders": { "consumer_group": {} } } },
        "lb": { "kind": "balancer" },
        "new": null
    },
    "workload": { "users": { "loop": "open", "to": "max" } },
    "faults": [{ "fault": "partition", "lasts": "1s" }]
}"#;

fn describe_at(path: &str) -> Value {
    let parts =
        path.split_terminator('.').map(|part| part.parse::<u32>().map_or(json!(part), Value::from));
    serde_json::from_str(&describe_path(DRAFT, &parts.collect::<Value>().to_string())).unwrap()
}

fn labels(list: &Value) -> Vec<&str> {
    list.as_array()
        .unwrap()
        .iter()
        .map(|completion| completion["label"].as_str().unwrap())
        .collect()
}

#[test]
fn a_draft_gets_the_keys_and_values_of_its_variant() {
    for (path, list, expected, unexpected) in [
        ("", "keys", "slos v", "objectives nodes"),
        ("nodes.new", "keys", "kind", "replicas"),
        ("challenge", "keys", "editable hints", "path"),
        ("challenge.editable.0.path", "values", "nodes.max.replicas calls.users->max.retry", "max"),
        ("nodes.max", "keys", "replicas contention", "kind concurrency threads topics"),
        ("nodes.max.kind", "values", "service balancer", "max"),
        ("nodes.max.replicas", "values", "1", "bus"),
        ("nodes.max.handlers.any.0", "keys", "endpoint", "work call"),
        ("nodes.max.handlers.any.1.try.0", "keys", "call work publish", "else"),
        ("nodes.max.handlers.any.1.degraded", "values", "true false", "bus"),
        ("nodes.max.handlers.any.0.call", "values", "bus", "users max"),
        ("nodes.bus.topics.orders", "keys", "partitions", "parallel consumer_group"),
        ("nodes.bus.topics.orders.consumer_group.rebalance", "values", "eager", "all"),
        ("calls", "keys", "users->max max->bus lb->max", "users->bus"),
        ("calls.max->bus.retry.on.0", "values", "bad-gateway", "bus"),
        ("faults.0", "keys", "one_way", "duration target"),
        ("faults.0.from.0", "values", "users bus", "orders"),
    ] {
        let description = describe_at(path);
        let actual = labels(&description[list]);
        assert!(expected.split(' ').all(|label| actual.contains(&label)), "{path}: {actual:?}");
        assert!(!unexpected.split(' ').any(|label| actual.contains(&label)), "{path}: {actual:?}");
    }
}

#[test]
fn help_has_the_range_and_the_default() {
    assert_eq!(
        describe_at("duration")["help"],
        "Simulated duration of the run. Range: 1ms to 86400s. Default: 30s."
    );
    assert_eq!(describe_at("nodes.max.threads"), describe_at("nodes.max.concurrency"));
    assert_eq!(describe_at("nodes.max.colour.x"), json!({ "help": "", "keys": [], "values": [] }));
    assert!(describe_path("{", "?").contains("\"nodes\""));
}

/// Checks that every key under an item has help and is suggested, testing each declaration's suggestion only once. Returns the number of declared
/// keys.
fn check_keys(
    document: &Value,
    item: &SchemaLocation<'_>,
    seen_schemas: &mut BTreeSet<*const Value>,
) -> usize {
    let path: Vec<_> = item.path.iter().map(String::as_str).collect();
    let is_declared = item.all_alternatives().iter().any(|form| form["properties"].is_object());
    let mut count = 0;
    for (key, _) in schema::entries(item.value) {
        let child = item.child(key);
        assert_ne!(child.description, "", "{path:?} {key}");
        count += usize::from(is_declared);
        if is_declared && seen_schemas.insert(std::ptr::from_ref(child.schemas[0])) {
            assert_ne!(schema::description(child.schemas[0]), "", "{path:?} {key}");
            let mut without_key = item.value.clone();
            without_key.as_object_mut().unwrap().remove(key);
            let draft = SchemaLocation {
                value: &without_key,
                path: item.path.clone(),
                schemas: item.schemas.clone(),
                description: "",
            };
            let suggestions = Value::from(key_completions(document, &draft));
            let is_key = |label: &&str| canonical_key(document, &path, label) == key;
            assert!(labels(&suggestions).iter().any(is_key), "{path:?} {key}");
        }
        // Skip values without a declared type, such as a setting's free-form value.
        if child.all_alternatives().iter().any(|form| form["type"].is_string()) {
            count += check_keys(document, &child, seen_schemas);
        }
    }
    let items = 0..item.value.as_array().map_or(0, Vec::len);
    count
        + items
            .map(|index| check_keys(document, &item.child(&index.to_string()), seen_schemas))
            .sum::<usize>()
}

#[test]
fn every_key_of_every_lab_is_offered_and_has_help() {
    let mut seen_schemas = BTreeSet::new();
    for lab in presets::all() {
        let document = lab.document();
        let document = document.value();
        assert!(
            check_keys(document, &SchemaLocation::root(document), &mut seen_schemas) > 30,
            "{}",
            lab.id
        );
    }
}
