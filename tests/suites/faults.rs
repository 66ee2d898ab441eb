//! A fault without effect is never shown as active or logged.

use netsplit_base::time::Instant;
use netsplit_labs::presets;
use netsplit_replay::replay::Replay;
use netsplit_scenario::editing::apply;
use netsplit_scenario::scenario::Document;
use netsplit_tests::labs;
use serde_json::{Value, json};

/// Whether the first fault is shaded in charts, listed as active at 2 s, and logged.
fn fault_visibility(document: &Document) -> [bool; 3] {
    let run = labs::run(document, 1);
    let replay = Replay::new(run.plan, run.recording);
    let at = Instant::from_secs(2.0);
    let log = replay.log(at, 10_000);
    [
        run.summary.faults[0].is_ever_active(),
        replay.frame(at).faults.contains(&0),
        log.iter().any(|line| line.place == "fault"),
    ]
}

fn with_fault(fault: Value) -> Document {
    let mut fault = fault;
    (fault["at"], fault["lasts"]) = (json!("1s"), json!("2s"));
    labs::document(json!({
        "v": 1,
        "duration": "4s",
        "nodes": {
            "users": { "kind": "client" },
            "app": { "kind": "service", "handlers": { "any": [{ "work": "1ms" }] } }
        },
        "workload": { "users": { "loop": "open", "to": "app", "rate": "20/s" } },
        "faults": [fault]
    }))
}

#[test]
fn a_fault_without_magnitude_or_target_is_inactive() {
    for (fault, changes_nothing) in [
        (json!({ "fault": "clock", "target": "app" }), true),
        (json!({ "fault": "clock", "target": "app", "offset": "1ms" }), false),
        (json!({ "fault": "clock", "target": "app", "rate": 2 }), false),
        (json!({ "fault": "slow", "target": "app", "factor": 1 }), true),
        (json!({ "fault": "slow", "target": "app", "factor": 2 }), false),
        (json!({ "fault": "errors", "target": "app", "share": "0%" }), true),
        (json!({ "fault": "errors", "target": "app", "share": "1%" }), false),
        (json!({ "fault": "loss", "share": "0%" }), true),
        (json!({ "fault": "latency", "add": "0s" }), true),
        (json!({ "fault": "latency", "add": "1ms" }), false),
        (json!({ "fault": "crash", "target": "app/2" }), true),
        (json!({ "fault": "pause", "target": "app/1" }), false),
        (json!({ "fault": "cut", "from": [] }), true),
        (json!({ "fault": "cut", "from": ["app"] }), false),
    ] {
        let name = fault.to_string();
        assert_eq!(fault_visibility(&with_fault(fault)), [!changes_nothing; 3], "{name}");
    }
}

/// The quorum lab has a clock fault whose skew defaults to zero.
#[test]
fn a_clock_fault_without_skew_is_not_shaded() {
    let mut document = presets::find("quorum").expect("it is there").document();
    let is_active = |document: &Document| labs::run(document, 1).summary.faults[1].is_ever_active();
    assert!(!is_active(&document));
    apply(&mut document, "clock", "100ms").expect("it may be wrong");
    assert!(is_active(&document));
}

/// Runs the service `app` under `faults` and returns the label, start and end of each fault.
fn fault_spans(mut app: Value, faults: &Value) -> Vec<(String, f64, f64)> {
    app["kind"] = json!("service");
    let document = labs::document(json!({
        "v": 1,
        "duration": "30s",
        "nodes": { "users": { "kind": "client" }, "app": app },
        "workload": { "users": { "loop": "open", "to": "app", "rate": "10/s" } },
        "faults": faults,
    }));
    let fault_spans = labs::run(&document, 1).summary.faults.into_iter();
    fault_spans.map(|span| (span.label, span.from, span.to)).collect()
}

#[test]
fn a_set_fault_ends_when_another_replaces_its_value() {
    let set_rate = |at, rate| json!({ "fault": "set", "at": at, "path": "workload.users.rate", "value": rate });
    let faults = json!([
        set_rate("2s", "20/s"),
        set_rate("4s", "30/s"),
        set_rate("6s", "10.0/s"),
        set_rate("8s", "20/s")
    ]);
    let fault_spans = fault_spans(json!({}), &faults).into_iter();
    let ranges: Vec<_> = fault_spans.map(|(_, from, to)| (from, to)).collect();
    assert_eq!(ranges, [(2.0, 4.0), (4.0, 6.0), (6.0, 6.0), (8.0, 30.0)]);
}

#[test]
fn a_rollout_has_the_name_of_its_strategy_and_ends_when_it_is_complete() {
    let faults = json!([{ "fault": "rollout", "at": "2s", "target": "app", "boot": "1s" }]);
    for (strategy, name) in [
        ("rolling", "rolling update"),
        ("recreate", "recreate deployment"),
        ("blue-green", "blue-green deployment"),
        ("canary", "canary release"),
    ] {
        let app = json!({ "replicas": 2, "rollout": { "strategy": strategy } });
        let (label, _, to) = fault_spans(app, &faults).remove(0);
        assert_eq!(label, format!("{name} of app"));
        assert!((3.0..20.0).contains(&to), "{strategy}: {to}");
    }
}

/// A fault that sets a clock back shifts the epoch of every clock, which must not affect any request.
#[test]
#[ignore = "slow: cargo xtask test"]
fn a_clock_set_back_at_the_end_changes_no_request() {
    for lab in netsplit_labs::presets::all() {
        let requests_with_offset = |offset: &str| {
            let mut document = lab.document();
            let scenario = document.scenario().expect("a lab is valid");
            let at = format!("{}us", scenario.duration.0 / 1000 - 1);
            let target = scenario.nodes.keys().next();
            let mut faults = document.value()["faults"].as_array().cloned().unwrap_or_default();
            faults.push(json!({ "fault": "clock", "at": at, "target": target, "offset": offset, "behind": true }));
            document.set("faults", faults.into()).expect("faults is a key");
            labs::run(&document, 1).recording.operations.clone()
        };
        assert!(requests_with_offset("1ms") == requests_with_offset("24h"), "{}", lab.id);
    }
}
