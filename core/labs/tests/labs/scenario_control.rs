//! Tests of reading and setting control values.

use netsplit_scenario::editing::apply;
use netsplit_scenario::scenario::*;
use serde_json::Value;

fn document() -> Document {
    let text = r#"{
        "v": 1,
        "nodes": { "u": { "kind": "client" }, "s": { "kind": "store", "read": "exp(5ms)" } },
        "workload": { "u": { "loop": "open", "to": "s" } },
        "network": { "latency": "lognormal(p50=2ms, p99=8ms)" },
        "controls": [
            { "name": "rate", "label": "Rate", "path": "workload.u.rate", "from": "1/s", "to": "200/s" },
            { "name": "latency", "label": "Latency", "path": "network.latency", "also": ["network.zones"],
              "template": "lognormal(p50={}, p99={*4})", "default": "2ms", "from": "1ms", "to": "50ms" },
            { "name": "slots", "label": "Slots", "path": "nodes.s.concurrency", "from": 1, "to": 64 },
            { "name": "queue", "label": "Queue", "path": "nodes.s.queue", "from": 0, "to": 100, "at_most": "slots" },
            { "name": "disk", "label": "Disk", "options": [
                { "name": "safe", "set": { "nodes.s.replication.durability": "fsync" } },
                { "name": "fast", "set": { "nodes.s.replication.durability": "memory" } }
            ] }
        ]
    }"#;
    Document::parse(text).unwrap()
}

fn control_text(document: &Document, name: &str) -> String {
    let control_states = controls(document, &self::document());
    control_states.into_iter().find(|state| state.name == name).unwrap().text
}

#[test]
fn controls_show_the_values_of_the_document() {
    let texts: Vec<_> =
        controls(&document(), &document()).into_iter().map(|state| state.text).collect();
    assert_eq!(texts, ["100/s", "2ms", "32", "none", "safe"]);
}

#[test]
fn a_template_writes_the_value_into_every_path() {
    let mut document = document();
    apply(&mut document, "latency", "10ms").unwrap();
    let expected = Value::from("lognormal(p50=10ms, p99=40ms)");
    assert_eq!(document.get("network.latency"), Some(&expected));
    assert_eq!(document.get("network.zones"), Some(&expected));
    assert_eq!(control_text(&document, "latency"), "10ms");
    apply(&mut document, "network.latency", "3ms").unwrap();
    assert_eq!(control_text(&document, "latency"), "custom");
}

#[test]
fn a_control_accepts_options_and_none() {
    let mut document = document();
    apply(&mut document, "disk", "fast").unwrap();
    assert_eq!(control_text(&document, "disk"), "fast");
    apply(&mut document, "queue", "7").unwrap();
    apply(&mut document, "queue", "none").unwrap();
    assert_eq!(control_text(&document, "queue"), "none");
    assert_eq!(document.get("nodes.s.queue"), None);
}

#[test]
fn an_invalid_value_is_rejected_and_changes_nothing() {
    for (name, text, expected_message) in [
        ("rate", "2000000/s", "expected 0.001/s to 1000000/s"),
        ("rate", "5ms", "expected a rate"),
        ("latency", "1h", "at most 1h"),
        ("queue", "33", "expected 0 to 32"),
        ("disk", "slow", "expected one of safe, fast"),
        ("colour", "red", "found the unknown control"),
    ] {
        let mut edited_document = document();
        let problem = apply(&mut edited_document, name, text).unwrap_err().to_string();
        assert!(problem.contains(expected_message), "{name}={text}: {problem}");
        assert_eq!(edited_document, document());
    }
}

#[test]
fn a_conditional_control_exists_only_under_its_condition() {
    let original = netsplit_labs::presets::find("consistency-spectrum").unwrap().document();
    let bound_control = |document: &Document| {
        let mut control_states = controls(document, &original).into_iter();
        let control = control_states.find(|state| state.name == "bound");
        control.map(|state| (state.text, state.original))
    };
    let mut document = original.clone();
    assert_eq!(bound_control(&document), None);
    let error = apply(&mut document, "bound", "1s").unwrap_err().problem;
    assert!(error.contains("reads to be bounded, found read-index"), "{error}");

    for model in ["bounded staleness", "bounded, by versions too"] {
        apply(&mut document, "model", model).unwrap();
        apply(&mut document, "bound", "1s").unwrap();
        assert_eq!(bound_control(&document), Some(("1s".into(), "500ms".into())));
        assert_eq!(controls(&document, &original)[0].text, model);
    }
    let mut link = netsplit_labs::link::Link::open("lab=consistency-spectrum", "");
    link.document = document.clone();
    let reopened_link = netsplit_labs::link::Link::follow(&link.address()).unwrap();
    assert!(link.address().contains("&bound=1s"), "{}", link.address());
    assert_eq!(reopened_link.document.scenario(), document.scenario());

    apply(&mut document, "model", "causal").unwrap();
    assert_eq!(bound_control(&document), None);
}
