//! Tests of `scenario::document`.

use netsplit_scenario::scenario::*;
use serde_json::Value;
use std::sync::Arc;

#[test]
fn paths_reach_into_objects_and_lists() {
    let mut document = Document::parse(r#"{"v":1,"a":{"b":[1,{"c":2}]}}"#).unwrap();
    document.set("a.b.1.c", Value::from(3)).unwrap();
    document.set("network.latency", Value::from("5ms")).unwrap();
    assert_eq!(document.get("a.b.1.c"), Some(&Value::from(3)));
    assert_eq!(document.get("network.latency"), Some(&Value::from("5ms")));
    assert!(document.set("a.b.7.c", Value::from(1)).is_err());
    assert!(document.set("v.x", Value::from(1)).is_err());
}

#[test]
fn list_items_are_found_by_index_and_by_name() {
    let text =
        r#"{"v":1,"faults":[{"at":"1s"},{"name":"outage","at":"2s"},{"name":"7","at":"3s"}]}"#;
    let mut document = Document::parse(text).unwrap();
    document.set("faults.outage.at", Value::from("5s")).unwrap();
    assert_eq!(document.get("faults.1.at"), Some(&Value::from("5s")));
    assert_eq!(document.get("faults.outage"), document.get("faults.1"));
    assert_eq!(document.get("faults.7.at"), None, "a number is a place");
    assert!(document.set("faults.cut.at", Value::from("5s")).is_err());
    for (path, named_path) in [
        ("faults.1.at", "faults.outage.at"),
        ("faults.0.at", "faults.0.at"),
        ("faults.2.at", "faults.2.at"),
        ("faults.9.at", "faults.9.at"),
        ("v", "v"),
    ] {
        assert_eq!(document.path_with_fault_names(path), named_path);
    }
}

#[test]
fn an_edit_is_visible_to_the_next_read() {
    let mut document = netsplit_labs::presets::first().document();
    let cached_scenario = document.scenario().unwrap();
    assert!(Arc::ptr_eq(&cached_scenario, &document.scenario().unwrap()));
    document.set("duration", Value::from("7s")).unwrap();
    assert_eq!(document.scenario().unwrap().duration.as_secs(), 7.0);
    document.intervene(Value::from("no fault"));
    assert!(document.scenario().is_err());
}

#[test]
fn an_invalid_document_is_rejected_with_a_message() {
    for (text, expected_message) in [
        ("", "invalid JSON"),
        ("[]", "not an object"),
        ("{}", "no version"),
        (r#"{"v":99}"#, "newer"),
        (r#"{"v":"one"}"#, "not a version"),
    ] {
        let issues = Document::parse(text).unwrap_err().to_string();
        assert!(issues.contains(expected_message), "{text}: {issues}");
    }
}
