//! Tests that extension keys behave like any other parameter, and that the published `Scenario` type preserves them.

use std::borrow::Cow;
use std::sync::OnceLock;

use netsplit_base::params::{Field, Issues, Path, declare};
use netsplit_base::time::Span;
use netsplit_engine::plan::Plan;
use netsplit_scenario::internal::tested::pattern::Segment::{Any, AnyDepth, At, When};
use netsplit_scenario::internal::{Group, NodeKeys, WholeCall, put, take};
use netsplit_scenario::scenario::{self, Document, Scenario};
use netsplit_scenario::{editing, planner, runner};
use serde_json::{Map, Value, json};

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

fn plan(scenario: &Scenario) -> Result<Plan, String> {
    planner::plan(scenario, &runner::catalogue()).map_err(|issues| issues.to_string())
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
        (
            "provenance",
            json!({ "$setting \"nodes.app.endpoint_delay\" \"2h\"": "declared" }),
            "provenance: expected",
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
fn a_scenario_keeps_its_settings_without_its_document() {
    let document = document(&[(DELAY_PATH, "4s"), (TIMEOUT_PATH, "70ms")]);
    let scenario =
        Scenario { title: "Edited".to_owned(), ..(*document.scenario().unwrap()).clone() };
    let delay = Span::from_millis(4000);
    assert_eq!(plan(&scenario).unwrap().settings[0].nodes[0].lifecycle.endpoint_delay, delay);
    assert_eq!(NodeKeys::of(&scenario, "app").endpoints.endpoint_delay, delay);
    assert_eq!(NodeKeys::of(&scenario, "ap"), NodeKeys::default());
    let call = WholeCall::of(&scenario, "users->app");
    let serialized = scenario.write();
    assert_eq!(call.extension_paths(), ["connections.connect_timeout"]);
    assert_eq!(call.write(), serialized["calls"]["users->app"]);
    assert_eq!(WholeCall::read(&call.write(), &mut Issues::default()), Some(call));
    assert_eq!((&serialized["v"], &serialized["provenance"]), (&json!(1), &json!({})));
    assert_eq!(Scenario::read_value(&serialized), Ok(scenario));
}

#[test]
fn setting_a_default_leaves_the_scenario_unchanged() {
    assert_eq!(document(&[(DELAY_PATH, "500ms")]).scenario(), document(&[]).scenario());
}

#[test]
fn an_edit_that_would_lose_a_setting_is_refused() {
    let original = document(&[(TIMEOUT_PATH, "10ms")]).scenario().unwrap();
    let mut without_owner = (*original).clone();
    let mut without_entries = (*original).clone();
    without_owner.calls.clear();
    without_entries.provenance.clear();
    for (scenario, expected_message) in
        [(without_owner, TIMEOUT_PATH), (without_entries, "`$setting` entries")]
    {
        let error = plan(&scenario).unwrap_err();
        assert!(error.contains(expected_message), "{error}");
        assert!(Scenario::read_value(&scenario.write()).is_err());
    }
}

declare! {
    /// A key that only this test declares.
    struct Extra {
        /// A count.
        extra: u32 = 0, in 0.0..=9.0;
    }
}

#[test]
fn faults_and_steps_can_own_keys() {
    static DEFAULTS: OnceLock<Map<String, Value>> = OnceLock::new();
    let fault_group =
        Group::new::<Extra>(&[At("faults"), Any, When("fault", &["crash"])], false, &DEFAULTS);
    let step_group = Group::new::<Extra>(&[At("nodes"), AnyDepth, At("cached")], false, &DEFAULTS);
    let groups = [&fault_group, &step_group];
    let original = json!({
        "faults": [{ "fault": "pause" }, { "fault": "crash", "extra": 1 }],
        "nodes": { "app": { "handlers": { "any": [{ "work": "1ms" }, { "try": [{ "cached": { "extra": 2 } }] }] } } },
    });
    let mut base_value = Cow::Borrowed(&original);
    let mut values = take(&groups, &mut base_value, &Path::root(), &mut Issues::default()).unwrap();
    assert!(!base_value.to_string().contains("extra"));
    assert_eq!(fault_group.decode::<Extra>(&values, "1").extra, 1);
    assert_eq!(step_group.decode::<Extra>(&values, "app.handlers.any.1.try.0").extra, 2);
    put(&groups, base_value.to_mut(), &mut values);
    assert_eq!((&*base_value, values.len()), (&original, 0));
}
