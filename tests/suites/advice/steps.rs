//! Tests that lint rules find the calls made by every kind of step, at any nesting depth.

use netsplit_analysis::guidance::advisor::advise;
use netsplit_base::params::Field;
use netsplit_scenario::scenario::{Document, Step};
use serde_json::{Value, json};

use super::design_with;

/// Returns an example of each kind of step: a handler that ends with the step, the callee, and whether a retry may repeat a side effect.
fn step_examples() -> Vec<(Value, Option<&'static str>, bool)> {
    let write_steps = json!([{ "call": "search" }]);
    vec![
        (json!([{ "work": "1ms" }]), None, false),
        (json!([{ "fail": { "500": "1%" } }]), None, false),
        (write_steps.clone(), Some("search"), true),
        (json!([{ "parallel": ["search"] }]), Some("search"), true),
        (json!([{ "async": ["search"] }]), Some("search"), true),
        (json!([{ "fan_out": "search" }]), Some("search"), true),
        (json!([{ "read": "kv" }]), Some("kv"), false),
        (json!([{ "read": "kv" }, { "compare_and_set": "kv" }]), Some("kv"), true),
        (json!([{ "transaction": "add", "at": "sql" }]), Some("sql"), true),
        (json!([{ "transaction": "get", "at": "sql" }]), Some("sql"), false),
        (json!([{ "publish": "jobs", "to": "bus" }]), Some("bus"), true),
        (json!([{ "try": write_steps }]), Some("search"), true),
        (json!([{ "wait": "1ms" }]), None, false),
        (json!([{ "poison": "1%" }]), None, false),
        (json!([{ "work": "1ms", "correlation": "50%" }]), None, false),
        (json!([{ "wait": "1ms", "correlation": "50%" }]), None, false),
        (json!([{ "call": "search", "endpoint": "any" }]), Some("search"), true),
    ]
}

/// Like [`step_examples`], for steps that contain steps.
fn nested_examples() -> Vec<(Value, Option<&'static str>, bool)> {
    let write_steps = json!([{ "call": "search" }]);
    vec![
        (json!([{ "branch": [{ "do": [] }, { "do": write_steps }] }]), Some("search"), true),
        (json!([{ "repeat": 2, "do": write_steps }]), Some("search"), true),
        (json!([{ "parallel": [write_steps] }]), Some("search"), true),
        (json!([{ "async": [write_steps] }]), Some("search"), true),
        (json!([{ "try": [{ "work": "1ms" }], "else": write_steps }]), Some("search"), true),
        (json!([{ "cached": "cache", "load": write_steps }]), Some("search"), true),
        (json!([{ "cached": "cache", "load": write_steps }]), Some("cache"), false),
        (json!([{ "locked": "locks", "do": write_steps }]), Some("search"), true),
        (json!([{ "locked": "locks", "do": write_steps }]), Some("locks"), false),
    ]
}

/// A design with a node for every kind of step, in which `api` has these handlers.
fn with_handlers(handlers: &Value) -> Document {
    design_with(&json!({
        "calls": {},
        "requests": { "order": { "does": "write" } },
        "workload.users.mix": { "requests": ["order"] },
        "nodes.api.handlers": handlers,
        "nodes.kv": { "kind": "store" },
        "nodes.cache": { "kind": "cache" },
        "nodes.locks": { "kind": "locks" },
        "nodes.worker": { "kind": "service" },
        "nodes.bus": { "kind": "broker", "topics": { "jobs": { "to": ["worker"] } } },
        "nodes.sql": {
            "kind": "database", "values": { "n": 0 },
            "transactions": { "add": [{ "write": { "n": "n + 1" } }], "get": [{ "read": ["n"] }] }
        },
    }))
}

fn rules_at(document: &Document, path: &str) -> Vec<&'static str> {
    let advice = advise(document).unwrap_or_else(|issues| panic!("{issues}"));
    let advice = advice.iter().filter(|advice| advice.path == path);
    advice.map(|advice| advice.rule).collect()
}

fn enable_retries(document: &mut Document, call: &str) {
    let path = format!("calls.{call}.retry.attempts");
    document.set(&path, json!(3)).expect("the path exists");
}

#[test]
fn every_kind_of_step_has_an_example() {
    let schema = Step::schema();
    let kinds = schema["oneOf"].as_array().expect("a list of kinds");
    assert!(kinds.len() >= 13, "{schema}");
    for kind in kinds {
        let required_fields = kind["required"].as_array().expect("required fields");
        let is_covered = [step_examples(), nested_examples()].concat().iter().any(|(steps, ..)| {
            let step = steps.as_array().and_then(|steps| steps.last()).expect("a step");
            required_fields.iter().filter_map(Value::as_str).all(|field| step.get(field).is_some())
        });
        assert!(is_covered, "no example has {required_fields:?}");
    }
}

#[test]
fn the_call_of_every_kind_of_step_is_checked() {
    for (steps, callee, has_effect) in [step_examples(), nested_examples()].concat() {
        let Some(callee) = callee else { continue };
        let call = format!("api->{callee}");
        let is_awaited = steps[0].get("async").is_none();
        for handlers in [json!({ "any": steps }), json!({ "order": [{ "try": steps }] })] {
            let mut document = with_handlers(&handlers);
            enable_retries(&mut document, &call);
            let rules = rules_at(&document, &format!("calls.{call}"));
            let triggered =
                ["no-timeout", "retry-unlimited", "retry-twice"].map(|rule| rules.contains(&rule));
            assert_eq!(triggered, [is_awaited, true, has_effect], "{call} in {handlers}");
        }
    }
}

#[test]
fn events_are_followed_to_their_subscribers() {
    let mut document = with_handlers(&json!({ "any": [{ "publish": "jobs", "to": "bus" }] }));
    let sequential_calls = json!({ "jobs": [{ "try": vec![json!({ "call": "kv" }); 5] }] });
    document.set("nodes.worker.handlers", sequential_calls).expect("the path exists");
    assert_eq!(rules_at(&document, "nodes.worker.handlers.jobs.0.try"), ["calls-in-a-row"]);
    // A broker isolates the publisher from a subscriber's retries. An idempotent broker also deduplicates repeated events.
    enable_retries(&mut document, "api->bus");
    enable_retries(&mut document, "worker->kv");
    document.set("nodes.bus.idempotent", json!(true)).expect("the path exists");
    assert_eq!(
        rules_at(&document, "calls.api->bus"),
        ["no-timeout", "retry-waves", "retry-unlimited"]
    );
    assert!(rules_at(&document, "calls.worker->kv").contains(&"retry-twice"));
}
