//! The JSON Schema accepts what the engine accepts.

use jsonschema::Validator;
use netsplit_core::params::Field;
use netsplit_core::presets;
use netsplit_core::scenario;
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
fn the_schema_conforms_to_its_meta_schema() {
    let schema = scenario::schema();
    // Validators ignore unknown keywords; this extension of the meta-schema rejects them, to catch misspellings.
    let strict = json!({
        "$id": "urn:netsplit:strict-meta-schema",
        "$schema": schema["$schema"],
        "$ref": schema["$schema"],
        "$dynamicAnchor": "meta",
        "unevaluatedProperties": false,
    });
    let strict = jsonschema::validator_for(&strict).expect("the meta-schema compiles");
    assert_valid(&strict, &schema, "the schema");
    for wrong in [json!({ "type": "text" }), json!({ "minimun": 0 })] {
        assert!(!strict.is_valid(&json!({ "items": wrong })), "{wrong}");
    }
}

#[test]
fn the_schema_accepts_every_preset() {
    let validator = validator();
    for preset in presets::all() {
        let document = preset.document();
        assert_valid(&validator, document.value(), preset.id);
        let full = document.scenario().expect("a preset").write();
        assert_valid(&validator, &full, &format!("{} with defaults", preset.id));
    }
}

#[test]
fn the_schema_accepts_random_architectures() {
    let validator = validator();
    for seed in 0..30 {
        assert_valid(
            &validator,
            architecture(seed).value(),
            &format!("seed {seed}"),
        );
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
        assert!(
            !validator.is_valid(document.value()),
            "the schema accepts {path}"
        );
    }
}
