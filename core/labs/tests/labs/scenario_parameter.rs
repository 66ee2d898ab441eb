//! Tests of listing parameters and setting them from text.

use netsplit_base::params::Field;
use netsplit_scenario::editing::apply;
use netsplit_scenario::scenario::*;
use serde_json::Value;

fn document() -> Document {
    let text = r#"{
        "v": 1,
        "nodes": {
            "u": { "kind": "client" }, "s": { "kind": "store", "read": "exp(5ms)" },
            "a": { "kind": "service", "handlers": { "any": [{ "call": "s" }] } }
        },
        "workload": { "u": { "loop": "open", "to": "a" } },
        "faults": [{ "name": "cut", "fault": "cut", "at": "3s", "from": ["a"] }]
    }"#;
    Document::parse(text).unwrap()
}

fn document_with_setting(name: &str, text: &str) -> Result<Document, String> {
    let mut changed = document();
    let result = apply(&mut changed, name, text);
    if result.is_err() {
        assert_eq!(changed, document(), "{name}={text}");
    }
    result.map(|()| changed).map_err(|issue| issue.to_string())
}

#[test]
fn switching_variants_drops_unsupported_keys() {
    let mut document = document();
    apply(&mut document, "nodes.s.replication.durability", "memory").unwrap();
    apply(&mut document, "nodes.s.replication.idempotency", "{}").unwrap();
    apply(&mut document, "nodes.s.replication.mode", "raft").unwrap();
    apply(&mut document, "nodes.s.replication.replicas", "5").unwrap();
    assert_eq!(document.get("nodes.s.replication.idempotency"), None);
    assert_eq!(document.get("nodes.s.replication.durability"), Some(&Value::from("memory")));
    let replicas = document.get("nodes.s.replication.replicas");
    assert_eq!(replicas, Some(&Value::from(5)));
    assert!(document.scenario().is_ok());
}

#[test]
fn parameters_of_a_node_come_from_its_declaration() {
    let states = parameters(&document(), &document(), "nodes.s");
    let names: Vec<_> = states.iter().map(|state| state.name.as_str()).collect();
    assert!(
        names.contains(&"nodes.s.concurrency") && names.contains(&"nodes.s.replication.durability")
    );
    assert!(states.iter().all(|state| !state.help.is_empty() && !state.is_changed()));
    assert!(names.contains(&"nodes.s.queueing.codel"), "what may be added is listed");
}

#[test]
fn setting_a_path_creates_missing_parents() {
    for (path, text, group) in [
        ("calls.a->s.retry.budget.ratio", "20%", "calls.a->s.retry.budget"),
        ("calls.a->s.limit.rate", "5/s", "calls.a->s.limit"),
        ("calls.a->s.breaker.rate.minimum", "7", "calls.a->s.breaker"),
        ("nodes.a.queueing.codel.target", "9ms", "nodes.a.queueing.codel"),
        ("workload.u.spike.rate", "9/s", "workload.u.spike"),
        ("network.links.a->s.latency", "9ms", "network.links.a->s"),
    ] {
        let mut changed = document_with_setting(path, text).unwrap();
        let serialized = changed.scenario().unwrap().write();
        let value = value_at_path(&serialized, path).unwrap();
        assert_eq!(value.as_str().unwrap_or("7"), text, "{path}");
        let state = parameters(&changed, &document(), group.rsplit_once('.').unwrap().0);
        assert!(
            state.iter().any(|parameter| parameter.name == group && parameter.is_changed())
                || group.contains("links")
        );
        if !group.contains("links") {
            apply(&mut changed, group, "none").unwrap();
            assert_eq!(value_at_path(&changed.scenario().unwrap().write(), group), None);
        }
    }
}

#[test]
fn groups_are_added_with_their_defaults_or_as_json() {
    let with_defaults = document_with_setting("calls.a->s.breaker", "default").unwrap();
    let breaker = with_defaults.scenario().unwrap().calls["a->s"].breaker.clone();
    assert_eq!(breaker, Some(netsplit_base::params::read(&serde_json::json!({})).unwrap()));
    let with_json = document_with_setting("calls.a->s.breaker", r#"{ "failures": 3 }"#).unwrap();
    let breaker = with_json.scenario().unwrap().calls["a->s"].breaker.clone();
    assert_eq!(breaker.unwrap().failures, 3);
    let with_list = document_with_setting("calls.a->s.retry.on", "error, timeout").unwrap();
    assert_eq!(
        with_list.get("calls.a->s.retry.on"),
        Some(&serde_json::json!(["error", "timeout"]))
    );
}

#[test]
fn a_rejected_value_lists_the_allowed_values_and_changes_nothing() {
    for (name, text, expected_message) in [
        ("nodes.s.concurrency", "0", "expected 1 to 100000"),
        ("nodes.s.kind", "robot", "\"robot\"; expected client"),
        ("nodes.s.replication", "single", "expected default or JSON"),
        ("calls.a->s.breaker", "on", "expected default, none or JSON"),
        ("calls.a->s.breaker", "{", "invalid JSON"),
        ("calls.a->s.breaker", r#"{ "failures": "x" }"#, "breaker.failures: expected"),
        ("calls.a->s.retry.on", "sadness", "\"sadness\"; expected error"),
        ("calls.a->s.retry.bugdet.ratio", "2%", "did you mean `budget`?"),
        ("calls.a->x.timeout", "2s", "found the unknown control"),
        ("nodes.x.queue", "2", "expected one of a, s"),
        ("nodes.s.place.x", "2", "expected the path of a parameter"),
    ] {
        let problem = document_with_setting(name, text).unwrap_err();
        assert!(problem.contains(expected_message), "{name}={text}: {problem}");
    }
}

#[test]
fn applying_a_diff_reproduces_the_changed_document() {
    let mut target = document();
    for (path, text) in [
        ("calls.a->s.limit", "default"),
        ("calls.a->s.limit.by", "fixed-window"),
        ("calls.a->s.limit.limit", "7"),
        ("calls.a->s.retry.on", "error"),
        ("faults.cut.lasts", "2s"),
        ("nodes.s.label", "Store"),
    ] {
        apply(&mut target, path, text).unwrap();
    }
    let settings = differences(&document(), &target).unwrap();
    let paths: Vec<_> = settings.iter().map(|(path, _)| path.as_str()).collect();
    assert!(paths.contains(&"faults.cut.lasts") && paths.len() < 9, "{paths:?}");
    let mut patched = document();
    for (path, text) in &settings {
        apply(&mut patched, path, text).unwrap();
    }
    assert_eq!(patched.scenario(), target.scenario());
    apply(&mut patched, "calls.a->s.limit", "none").unwrap();
    let removal = ("calls.a->s.limit".to_owned(), "none".to_owned());
    assert_eq!(differences(&target, &patched), Some(vec![removal]));
    target.set("faults", Value::Null).unwrap();
    assert_eq!(differences(&document(), &target), None);
}

fn value_at_path<'a>(scenario: &'a serde_json::Value, path: &str) -> Option<&'a serde_json::Value> {
    scenario.pointer(&format!("/{}", path.replace('.', "/")))
}
