//! Three extensions that exist only in this crate's tests: on a connection pool, on a node kind, and as a section.

use netsplit_base::params::{Issue, declare};
use netsplit_base::time::Span;
use netsplit_engine::plan::Plan;
use serde_json::json;

use super::*;
use crate::scenario::{self, Document};
use crate::{planner, runner};

declare! {
    /// Test keys of a connection pool.
    pub(super) struct PoolKeys {
        /// Overrides the timeout of the call.
        test_timeout: Option<Span> = None, in 0.001..=60.0;
    }
}

impl Extension for PoolKeys {
    const OWNER: &'static [&'static str] = &["calls", "*", "connections"];

    fn apply(
        self,
        owner: &str,
        _: &Scenario,
        shape: &Shape,
        settings: &mut Settings,
    ) -> Result<(), Issues> {
        let mut routes = shape.topology.routes.iter();
        let route = routes
            .position(|route| owner.split('.').nth(1) == Some(&route.name))
            .unwrap();
        settings.routes[route].timeout = self.test_timeout;
        settings.route_extensions_mut(route).insert(self);
        Ok(())
    }
}

declare! {
    /// Test keys of a service.
    pub(super) struct ServiceKeys {
        /// An even number that cannot change during a run.
        test_count: u32 = 2, in 0.0..=10.0, @fixed;
    }
}

impl Extension for ServiceKeys {
    const OWNER: &'static [&'static str] = &["nodes", "*", "kind=service"];

    fn apply(
        self,
        owner: &str,
        _: &Scenario,
        shape: &Shape,
        settings: &mut Settings,
    ) -> Result<(), Issues> {
        if self.test_count % 2 == 1 {
            return Err(Issue::whole("expected an even number").into());
        }
        let node = shape.node(&owner["nodes.".len()..]).unwrap();
        settings.node_extensions_mut(node.into()).insert(self);
        Ok(())
    }
}

declare! {
    /// Test sections of a scenario.
    pub(super) struct Sections {
        /// A section that does not affect a run.
        test_section: Option<ServiceKeys> = None, @fixed;
    }
}

impl Extension for Sections {
    const OWNER: &'static [&'static str] = &[];

    fn apply(self, _: &str, _: &Scenario, _: &Shape, _: &mut Settings) -> Result<(), Issues> {
        Ok(())
    }
}

const TIMEOUT: &str = "calls.users->app.connections.test_timeout";
const COUNT: &str = "nodes.app.test_count";

/// A service that takes 20 ms, with settings applied as by `--set`.
fn document(settings: &[(&str, &str)]) -> Document {
    let mut document = Document::from_value(json!({
        "v": 1, "duration": "11s",
        "nodes": {
            "users": { "kind": "client" },
            "app": { "kind": "service", "handlers": { "any": [{ "work": "20ms" }] } },
        },
        "workload": { "users": { "loop": "open", "to": "app", "rate": "10/s", "arrivals": "constant" } },
    }))
    .unwrap();
    for (path, text) in settings {
        scenario::apply(&mut document, path, text).unwrap();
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
fn every_extension_has_an_owner_and_keys_of_its_own() {
    let mut schema = Scenario::declared_schema();
    for extension in EXTENSIONS {
        let mut owners = 0;
        scenario::pattern::each_schema(&mut schema, extension.owner(), &mut |owner| {
            owners += 1;
            for key in extension.defaults().keys() {
                let released = std::mem::replace(&mut owner["properties"][key], json!({}));
                if extension.is_percentages() {
                    assert_eq!(released["anyOf"][0]["type"], "integer", "{key}");
                } else {
                    assert_eq!(released, Value::Null, "{key}");
                }
            }
        });
        assert!(owners > 0, "{:?}", extension.owner());
    }
}

#[test]
fn a_setting_changes_the_run() {
    assert_eq!(availability(&document(&[(TIMEOUT, "50ms")])), 1.0);
    assert_eq!(availability(&document(&[(TIMEOUT, "10ms")])), 0.0);
}

#[test]
fn a_set_fault_changes_a_live_setting_and_keeps_the_others() {
    let mut document = document(&[(TIMEOUT, "50ms"), (COUNT, "4")]);
    document.intervene(json!({ "fault": "set", "at": "3s", "path": TIMEOUT, "value": "10ms" }));
    // Requests succeed for 3 s of the 10 s that are measured.
    assert!((availability(&document) - 0.3).abs() < 0.015);
    let plan = runner::plan(&document).unwrap();
    for (index, millis) in [(0, 50), (1, 10)] {
        let settings = &plan.settings[index];
        let pool = settings.route_extensions(0).get::<PoolKeys>().unwrap();
        assert_eq!(pool.test_timeout, Some(Span::from_millis(millis)));
        assert_eq!(
            settings.node_extensions(0).get(),
            Some(&ServiceKeys { test_count: 4 })
        );
        assert_eq!(settings.node_extensions(0).get::<PoolKeys>(), None);
    }
    document.intervene(json!({ "fault": "set", "at": "4s", "path": COUNT, "value": 6 }));
    let error = runner::plan(&document).unwrap_err().to_string();
    assert!(error.contains("cannot change during a run"), "{error}");
}

#[test]
fn invalid_settings_are_refused() {
    for (path, value, wanted) in [
        (
            COUNT,
            json!(12),
            "nodes.app.test_count: expected 0 to 10, found 12",
        ),
        (COUNT, json!(3), "expected an even number"),
        (
            TIMEOUT,
            json!(true),
            "connections.test_timeout: expected a string",
        ),
        (
            "nodes.users.test_count",
            json!(4),
            "unknown key \"test_count\"",
        ),
        (
            "nodes.app.test-count",
            json!(4),
            "did you mean `test_count`?",
        ),
        ("test_section.colour", json!(4), "unknown key \"colour\""),
        (
            "provenance",
            json!({ "$setting \"nodes.app.test_count\" 12": "declared" }),
            "provenance: expected",
        ),
    ] {
        let mut document = document(&[]);
        document.set(path, value).unwrap();
        let error = runner::plan(&document).unwrap_err().to_string();
        assert!(error.contains(wanted), "{path}: {error}");
    }
    assert!(scenario::apply(&mut document(&[]), COUNT, "12").is_err());
}

#[test]
fn the_schema_has_the_help_and_range_only_at_the_owner() {
    let schema = scenario::schema();
    let kinds = &schema["properties"]["nodes"]["additionalProperties"]["oneOf"];
    for kind in kinds.as_array().unwrap() {
        let properties = &kind["properties"];
        let help = "An even number that cannot change during a run. Range: 0 to 10.";
        let wanted = (properties["kind"]["const"] == "service").then_some(help);
        assert_eq!(properties["test_count"]["description"].as_str(), wanted);
    }
}

#[test]
fn forms_sliders_and_links_include_a_setting() {
    let mut original = document(&[]);
    let control = json!([{ "name": "count", "label": "Count", "path": COUNT }]);
    original.set("controls", control).unwrap();
    let mut changed = original.clone();
    scenario::apply(&mut changed, "count", "6").unwrap();
    runner::plan(&changed).unwrap();
    let field = scenario::parameters(&changed, &original, "nodes.app")
        .into_iter()
        .find(|one| one.name == COUNT);
    for state in [&field.unwrap(), &scenario::controls(&changed, &original)[0]] {
        assert_eq!((&*state.text, &*state.original), ("6", "2"));
        assert!(matches!(state.editor, scenario::Editor::Slider { .. }));
    }
    let differences = scenario::differences(&original, &changed);
    assert_eq!(differences, Some(vec![(COUNT.to_owned(), "6".to_owned())]));
}

#[test]
fn a_scenario_keeps_its_settings_without_its_document() {
    let document = document(&[(COUNT, "4"), ("test_section.test_count", "7")]);
    let scenario = Scenario {
        title: "Edited".to_owned(),
        ..(*document.scenario().unwrap()).clone()
    };
    let planned = plan(&scenario).unwrap();
    assert_eq!(
        planned.settings[0].node_extensions(0).get(),
        Some(&ServiceKeys { test_count: 4 })
    );
    assert_eq!(
        scenario.extension::<Sections>("").test_section,
        Some(ServiceKeys { test_count: 7 })
    );
    let written = scenario.write();
    assert_eq!(
        (&written["v"], &written["provenance"]),
        (&json!(1), &json!({}))
    );
    assert_eq!(Scenario::read_value(&written), Ok(scenario));
}

#[test]
fn a_default_leaves_no_trace() {
    assert_eq!(
        document(&[(COUNT, "2")]).scenario(),
        document(&[]).scenario()
    );
}

#[test]
fn an_edit_that_would_lose_a_setting_is_refused() {
    let original = document(&[(TIMEOUT, "10ms")]).scenario().unwrap();
    let (mut without_owner, mut without_entries) = ((*original).clone(), (*original).clone());
    without_owner.calls.clear();
    without_entries.provenance.clear();
    for (scenario, wanted) in [
        (without_owner, TIMEOUT),
        (without_entries, "`$setting` entries"),
    ] {
        let error = plan(&scenario).unwrap_err();
        assert!(error.contains(wanted), "{error}");
        assert!(Scenario::read_value(&scenario.write()).is_err());
    }
}
