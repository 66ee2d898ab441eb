use netsplit_scenario::editing::apply;
use netsplit_scenario::scenario::KEYS;
use netsplit_scenario::scenario::pattern::each_schema;
use netsplit_scenario::scenario::*;
use serde_json::json;

use netsplit_base::params::Field;
use netsplit_labs::presets;
use serde_json::{Map, Value};

fn document(mut value: Value) -> Document {
    value["v"] = 1.into();
    value["workload"] = json!({});
    Document::from_value(value).unwrap()
}

#[test]
fn every_alias_names_a_declared_key_and_hides_none() {
    let mut schema = Scenario::schema();
    for (owner, keys) in KEYS {
        let mut count = 0;
        each_schema(&mut schema, owner, &mut |object| {
            // A story step may also be a plain string.
            if object["type"] == "string" {
                return;
            }
            count += 1;
            let has_key = |key: &str| object["properties"].get(key).is_some();
            for key in *keys {
                assert!(has_key(key.canonical), "{owner:?} {}", key.canonical);
                assert!(
                    !key.aliases.iter().any(|alias| has_key(alias)),
                    "{owner:?} {}",
                    key.canonical
                );
            }
        });
        assert!(count > 0, "{owner:?}");
    }
}

#[test]
fn every_option_with_a_space_has_an_alias() {
    fn assert_aliases_exist(schema: &Value) {
        if schema["const"].as_str().is_some_and(|word| word.contains(' ')) {
            assert!(schema["spellings"].is_array(), "{schema}");
        }
        schema
            .as_object()
            .into_iter()
            .flat_map(Map::values)
            .chain(schema.as_array().into_iter().flatten())
            .for_each(assert_aliases_exist);
    }
    assert_aliases_exist(&netsplit_scenario::scenario::annotated_schema());
}

#[test]
fn every_lab_is_written_in_standard_terms() {
    for lab in presets::all() {
        let source_value: Value = serde_json::from_str(lab.text).unwrap();
        let document = lab.document();
        assert!(source_value != *document.value(), "{}", lab.id);
        assert!(
            source_value == netsplit_scenario::scenario::standardized(document.value()),
            "{}",
            lab.id
        );
    }
}

#[test]
fn names_are_never_rewritten() {
    let scenario_json = json!({
        "v": 1,
        "nodes": {
            "max": { "kind": "service", "handlers": { "threads": [] }, "autoscale": { "max": 3 } },
            "connections": { "kind": "balancer", "to": { "max": 1, "zone": 1 } },
            "slos": { "kind": "broker", "topics": { "partitions": { "to": ["max"] } } },
        },
        "requests": { "weight": {} },
        "controls": [{ "name": "slos", "path": "nodes.connections.to.max" }],
        "claims": [{ "set": { "slos": 1 } }],
    });
    assert_eq!(normalized(scenario_json.clone()), Ok(scenario_json));
}

#[test]
fn embedded_paths_and_their_values_are_normalised() {
    let document_with = |outlier_key: &str, max_key: &str, failure: &str| {
        let group = format!("calls.a->b.{outlier_key}");
        let path = format!("calls.a->b.{outlier_key}.{max_key}");
        document(json!({
            "faults": [{ "fault": "set", "path": group, "value": { max_key: "5%", "on": [failure] } }],
            "controls": [{ "path": path, "also": [path], "when": { &path: "5%" }, "options": [{ "set": { &group: { max_key: "5%" } } }] }],
            "claims": [{ "than": { format!("{group}.on"): [failure] } }],
            "provenance": { &path: "assumed" },
        }))
    };
    let canonical = document_with("eject", "most", "bad gateway");
    assert_eq!(document_with("outlier_detection", "max", "bad-gateway"), canonical);
}

#[test]
fn an_option_that_changes_the_mode_keeps_the_keys_of_that_mode() {
    let path = "nodes.db.replication.anti_entropy";
    let option_settings = json!({ "nodes.db.replication.mode": "quorum", path: "1s" });
    let document = document(json!({
        "nodes": { "db": { "kind": "store", "replication": { "mode": "multi-leader" } } },
        "controls": [{ "options": [{ "set": option_settings }] }],
    }));
    assert_eq!(document.get("controls.0.options.0.set"), Some(&option_settings));
    assert_eq!(canonical_path(document.value(), path), "nodes.db.replication.exchange");
}

#[test]
fn settings_take_aliases() {
    for (alias, text, path, value) in [
        ("slos.0.want", "p99 <= 1s", "objectives.0.want", json!("p99 <= 1s")),
        ("nodes.app.zone", "eu/a", "nodes.app.zones", json!(["eu/a"])),
        ("nodes.users.zones", "eu/a", "nodes.users.zone", json!("eu/a")),
        ("nodes.db.connections", r#"{"max": 7}"#, "nodes.db.connections.most", json!(7)),
        (
            "calls.lb->app.outlier_detection.on",
            "not-found",
            "calls.lb->app.eject.on",
            json!(["not found"]),
        ),
        ("nodes.app.rollout.max_surge", "30%", "nodes.app.rollout.max_surge", json!("30%")),
    ] {
        let mut document = presets::first().document();
        apply(&mut document, alias, text).unwrap();
        let serialized = document.scenario().unwrap().write();
        assert_eq!(
            serialized.pointer(&format!("/{}", path.replace('.', "/"))),
            Some(&value),
            "{alias}"
        );
    }
}

#[test]
fn two_spellings_of_a_key_are_refused() {
    for alias in ["concurrency", "threads"] {
        let with_both_keys =
            document(json!({ "nodes": { "a": { "kind": "service", alias: 1, "workers": 2 } } }));
        assert_eq!(
            with_both_keys.scenario().unwrap_err().to_string(),
            "nodes.a.workers: found both `workers` and another spelling of `concurrency`; keep one of them"
        );
    }
    assert!(
        normalized(json!({ "claims": [{ "set": { "slos.0": {}, "objectives.0": {} } }] })).is_err()
    );
}

#[test]
fn an_error_has_the_spelling_and_position_of_the_source() {
    let text = "{ \"v\": 1, \"nodes\": {}, \"workload\": {}, \"slos\": [\n{ \"want\": 5 }] }";
    let issues = Document::parse(text).unwrap().scenario().unwrap_err();
    assert_eq!(netsplit_scenario::scenario::position_of(text, &issues.0[0].path), (2, 3));
    assert_eq!(located(text, issues).0[0].path, "slos.0.want");
}

fn normalized(scenario: Value) -> Result<Value, netsplit_base::params::Issues> {
    Ok(Document::from_value(scenario)?.value().clone())
}
