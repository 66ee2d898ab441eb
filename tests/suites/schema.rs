//! The JSON Schema accepts what the engine accepts.

use jsonschema::Validator;
use netsplit_base::params::Field;
use netsplit_labs::presets;
use netsplit_scenario::scenario;
use netsplit_tests::architecture::architecture;
use serde_json::{Value, json};

fn validator() -> Validator {
    jsonschema::validator_for(&scenario::schema()).expect("the schema compiles")
}

#[track_caller]
fn assert_valid(validator: &Validator, value: &Value, name: &str) {
    let errors: Vec<_> = validator
        .iter_errors(value)
        .map(|error| format!("{}: {error}", error.instance_path()))
        .collect();
    assert!(errors.is_empty(), "{name}:\n{}", errors.join("\n"));
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn the_schema_conforms_to_its_meta_schema() {
    let schema = scenario::schema();
    // Validators ignore unknown keywords; this extension of the meta-schema rejects them, to catch misspellings.
    let meta_schema = json!({
        "$id": "urn:netsplit:strict-meta-schema",
        "$schema": schema["$schema"],
        "$ref": schema["$schema"],
        "$dynamicAnchor": "meta",
        "unevaluatedProperties": false,
    });
    let strict_validator =
        jsonschema::validator_for(&meta_schema).expect("the meta-schema compiles");
    assert_valid(&strict_validator, &schema, "the schema");
    for invalid_schema in [json!({ "type": "text" }), json!({ "minimun": 0 })] {
        assert!(
            !strict_validator.is_valid(&json!({ "items": invalid_schema })),
            "{invalid_schema}"
        );
    }
}

#[test]
fn the_schema_accepts_every_preset() {
    let validator = validator();
    for preset in presets::all() {
        let document = preset.document();
        assert_valid(&validator, document.value(), preset.id);
        let with_defaults = document.scenario().expect("a preset").write();
        assert_valid(&validator, &with_defaults, &format!("{} with defaults", preset.id));
    }
}

#[test]
fn the_schema_accepts_random_architectures() {
    let validator = validator();
    for seed in 0..30 {
        assert_valid(&validator, architecture(seed).value(), &format!("seed {seed}"));
    }
}

#[test]
fn the_schema_and_the_engine_agree_on_aliases() {
    let validator = validator();
    let node = |node: Value| json!({ "nodes": { "a": node } });
    let spike = |spike: Value| json!({ "workload": { "a": { "loop": "open", "to": "b", "spike": spike } } });
    for (mut value, is_valid) in [
        (json!({ "slos": [] }), true),
        (json!({ "slos": [], "objectives": [] }), false),
        (
            json!({ "calls": { "a->b": { "outlier_detection": { "max": "5%", "on": ["bad-gateway"] } } } }),
            true,
        ),
        (
            json!({ "faults": [{ "fault": "partition", "at": "1m", "duration": "1s", "from": ["a"] }] }),
            true,
        ),
        (node(json!({ "kind": "load-balancer", "to": {}, "zone": "eu/a" })), true),
        (node(json!({ "kind": "store", "zone": "eu/a", "zones": ["eu/a"] })), false),
        (node(json!({ "kind": "client", "zones": ["eu/a"] })), true),
        (node(json!({ "kind": "client", "zones": ["eu/a", "eu/b"] })), false),
        (node(json!({ "kind": "client", "threads": 2 })), false),
        (
            node(json!({ "kind": "service", "handlers": {}, "rollout": { "max_surge": "25%" } })),
            true,
        ),
        (
            node(json!({ "kind": "service", "handlers": {}, "rollout": { "max_surge": "25" } })),
            false,
        ),
        (spike(json!({ "at": "1s", "rate": "9/s", "duration": "1s" })), true),
        (spike(json!({ "duration": "1s", "lasts": "1s" })), false),
    ] {
        value["v"] = 1.into();
        for key in ["nodes", "workload"] {
            value[key] = value.get(key).cloned().unwrap_or_else(|| json!({}));
        }
        assert_eq!(scenario::Scenario::read_value(&value).is_ok(), is_valid, "engine: {value}");
        assert_eq!(validator.is_valid(&value), is_valid, "schema: {value}");
    }
}

#[test]
fn the_schema_and_the_engine_agree_on_shorthands() {
    let validator = validator();
    for (kind, key, value, is_valid) in [
        ("store", "zones", json!("eu/a"), true),
        ("store", "zone", json!(["eu/a", "eu/b"]), true),
        ("cache", "zones", json!("eu/a"), true),
        ("cache", "zone", json!(["eu/a"]), false),
        ("client", "zones", json!("eu/a"), true),
        ("client", "zone", json!(["eu/a"]), true),
        ("client", "zone", json!(["eu/a", "eu/b"]), false),
        ("event-store", "snapshot_interval", json!("0s"), true),
        ("event-store", "snapshot_interval", json!("5s"), false),
    ] {
        let node = json!({ "kind": kind, key: value });
        let file = json!({ "v": 1, "nodes": { "a": node }, "workload": {} });
        let engine_accepts = scenario::Scenario::read_value(&file).is_ok();
        assert_eq!(engine_accepts, is_valid, "engine: {node}");
        assert_eq!(validator.is_valid(&file), is_valid, "schema: {node}");
    }
}

/// A schema that accepts everything would pass the tests above.
#[test]
fn the_schema_refuses_what_the_engine_refuses() {
    let validator = validator();
    for (path, value) in [
        ("v", Value::Null),
        ("nodes", Value::Null),
        ("workload", Value::Null),
        ("colour", json!("red")),
        ("nodes.db.colour", json!("red")),
        ("nodes.db.kind", json!("shop")),
        ("nodes.app.replicas", json!("three")),
        ("nodes.app.handlers.any.0", json!({ "sleep": "1s" })),
        ("calls.users->lb.retry", json!(3)),
        ("network.transport", json!("pigeon")),
        ("faults.0.fault", json!("earthquake")),
        ("faults.0.target", json!(1)),
    ] {
        let mut document = presets::first().document();
        document.set(path, value).expect("the path is there");
        assert!(document.scenario().is_err(), "the engine accepts {path}");
        assert!(!validator.is_valid(document.value()), "the schema accepts {path}");
    }
}
