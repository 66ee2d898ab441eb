//! Tests that a declared field is all that a setting needs: parsing, the schema, forms, links and `set` faults follow from it.

use netsplit_base::params::Field;
use netsplit_base::time::Span;
use netsplit_scenario::scenario::{self, Document, Kind, Scenario};
use netsplit_scenario::{editing, planner, runner};
use serde_json::json;

const TIMEOUT_PATH: &str = "calls.users->app.connections.connect_timeout";
const DELAY_PATH: &str = "nodes.app.endpoint_delay";

/// A service behind a 10 ms link, with settings applied as by `--set`. Every request opens a connection.
fn document(settings: &[(&str, &str)]) -> Document {
    let mut document = Document::from_value(json!({
        "v": 1, "duration": "11s",
        "nodes": {
            "users": { "kind": "client" },
            "app": { "kind": "service", "handlers": { "any": [{ "work": "20ms" }] } },
        },
        "network": { "links": { "users->app": { "latency": "10ms" } } },
        "calls": { "users->app": { "timeout": "90ms", "connections": { "reuse": false } } },
        "workload": { "users": { "loop": "open", "to": "app", "rate": "10/s", "arrivals": "constant" } },
    }))
    .unwrap();
    for (path, text) in settings {
        editing::apply(&mut document, path, text).unwrap();
    }
    document
}

fn availability(document: &Document) -> f64 {
    let summary = runner::run(document, 1).unwrap().summary;
    summary.metric("availability").unwrap().value.unwrap()
}

#[test]
fn a_set_fault_changes_a_live_setting_and_keeps_the_others() {
    let mut document = document(&[(TIMEOUT_PATH, "50ms"), (DELAY_PATH, "4s")]);
    assert_eq!(availability(&document), 1.0);
    document
        .intervene(json!({ "fault": "set", "at": "3s", "path": TIMEOUT_PATH, "value": "10ms" }));
    // A handshake takes 20 ms, so requests succeed for 3 s of the 10 s that are measured.
    assert!((availability(&document) - 0.3).abs() < 0.015);
    let plan = runner::plan(&document).unwrap();
    for (settings, millis) in plan.settings.iter().zip([50, 10]) {
        assert_eq!(settings.routes[0].connect_timeout, Some(Span::from_millis(millis)));
        assert_eq!(settings.nodes[0].lifecycle.endpoint_delay, Span::from_millis(4000));
    }
    document.intervene(json!({ "fault": "set", "at": "4s", "path": DELAY_PATH, "value": "6s" }));
    let error = runner::plan(&document).unwrap_err().to_string();
    assert!(error.contains("cannot change during a run"), "{error}");
}

#[test]
fn invalid_settings_are_refused() {
    for (path, value, expected_message) in [
        (DELAY_PATH, json!("2h"), "nodes.app.endpoint_delay: expected 0s to 3600s"),
        (TIMEOUT_PATH, json!(true), "connections.connect_timeout: expected a string"),
        ("calls.users->app.connections.hold", json!(true), "expected a service as the caller"),
        ("nodes.users.endpoint_delay", json!("4s"), "unknown key \"endpoint_delay\""),
        ("nodes.app.endpoint-delay", json!("4s"), "did you mean `endpoint_delay`?"),
        ("nodes.app.rollout", json!({ "max_surge": "1001%" }), "max_surge: expected 0% to 1000%"),
        ("nodes.app.rollout", json!({ "max_surge": 1001 }), "max_surge: expected 0 to 1000"),
        ("nodes.app.rollout", json!({ "max_unavailable": "101%" }), "expected 0% to 100%"),
        ("nodes.app.rollout", json!({ "max_surge": "0%", "max_unavailable": 0 }), "both at 0"),
        (
            "nodes.app.rollout",
            json!({ "strategy": "canary", "canary": "0%" }),
            "expected 0.01% to 100%",
        ),
    ] {
        let mut document = document(&[]);
        document.set(path, value).unwrap();
        let error = runner::plan(&document).unwrap_err().to_string();
        assert!(error.contains(expected_message), "{path}: {error}");
    }
    assert!(editing::apply(&mut document(&[]), DELAY_PATH, "2h").is_err());
}

#[test]
fn the_schema_has_a_key_only_at_its_owner() {
    let schema = scenario::schema();
    let kinds = &schema["properties"]["nodes"]["additionalProperties"]["oneOf"];
    for kind in kinds.as_array().unwrap() {
        let properties = &kind["properties"];
        let help = properties["endpoint_delay"]["description"].as_str();
        assert_eq!(
            help.is_some_and(|help| help.contains("Range: ")),
            properties["kind"]["const"] == "service"
        );
    }
}

#[test]
fn forms_sliders_and_links_include_a_setting() {
    let mut original = document(&[]);
    let control = json!([{ "name": "delay", "label": "Delay", "path": DELAY_PATH }]);
    original.set("controls", control).unwrap();
    let mut changed = original.clone();
    editing::apply(&mut changed, "delay", "6s").unwrap();
    runner::plan(&changed).unwrap();
    let fields = scenario::parameters(&changed, &original, "nodes.app");
    let field = fields.iter().find(|field| field.name == DELAY_PATH).unwrap();
    for state in [field, &scenario::controls(&changed, &original)[0]] {
        assert_eq!((&*state.text, &*state.original), ("6s", "500ms"));
        assert!(matches!(state.editor, scenario::Widget::Slider { .. }));
    }
    let differences = scenario::differences(&original, &changed);
    assert_eq!(differences, Some(vec![(DELAY_PATH.to_owned(), "6s".to_owned())]));
}

#[test]
fn a_program_edits_a_setting_as_a_field() {
    let mut scenario = (*document(&[(TIMEOUT_PATH, "70ms")]).scenario().unwrap()).clone();
    let Kind::Service(service) = &mut scenario.nodes.get_mut("app").unwrap().kind else {
        panic!("app is a service");
    };
    let delay = Span::from_millis(4000);
    service.endpoint_delay = delay;
    let plan = planner::plan(&scenario, &runner::catalogue()).unwrap();
    assert_eq!(plan.settings[0].nodes[0].lifecycle.endpoint_delay, delay);
    assert_eq!(
        scenario,
        *document(&[(DELAY_PATH, "4s"), (TIMEOUT_PATH, "70ms")]).scenario().unwrap()
    );
    assert_eq!(Scenario::read_value(&scenario.write()), Ok(scenario));
}

#[test]
fn setting_a_default_leaves_the_scenario_unchanged() {
    assert_eq!(document(&[(DELAY_PATH, "500ms")]).scenario(), document(&[]).scenario());
}

#[test]
fn a_node_kind_lacks_the_keys_that_it_excludes() {
    let schema = scenario::schema();
    let kinds = schema["properties"]["nodes"]["additionalProperties"]["oneOf"].as_array().unwrap();
    for (kind, group, value, key) in [
        ("database", "replication", json!({ "mode": "quorum" }), "fail_fast"),
        ("limiter", "limit", json!({ "by": "token-bucket" }), "per_user"),
    ] {
        let mut document = document(&[]);
        document.set("nodes.extra", json!({ "kind": kind, group: value })).unwrap();
        let scenario = document.scenario().unwrap();
        let path = format!("nodes.extra.{group}.{key}");
        let mut params = Vec::new();
        scenario.list("", &mut params);
        assert!(params.iter().all(|(listed, _)| *listed != path), "{path}");
        assert_eq!(scenario.find(&["nodes", "extra", group, key]), None);
        assert_eq!(scenario.write()["nodes"]["extra"][group].get(key), None);
        let variant = kinds.iter().find(|variant| variant["properties"]["kind"]["const"] == kind);
        assert!(!variant.unwrap().to_string().contains(&format!("\"{key}\"")), "{path}");
        document.set(&path, json!(true)).unwrap();
        let error = document.scenario().unwrap_err().to_string();
        assert!(error.starts_with(&format!("{path}: found the unknown key")), "{error}");
    }
}
