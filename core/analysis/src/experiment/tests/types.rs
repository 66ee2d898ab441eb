//! Each request type has its own handler, keys, weight and metrics.

use netsplit_engine::vocabulary::{RequestKind, Verb};
use netsplit_scenario::scenario::Document;
use serde_json::{Value, json};

use crate::experiment::*;

/// A scenario in which one service handles `slow` requests in 50 ms and `quick` requests in 1 ms.
fn two_request_type_scenario(objective: &str, request_types: &Value) -> Document {
    let scenario_json = json!({
        "v": 1, "duration": "20s", "warm_up": "1s", "cool_down": "1s",
        "requests": {
            "quick": { "share": 3, "keys": 1 },
            "slow": { "does": "write", "share": 1 },
            "never": { "share": 0 }
        },
        "nodes": {
            "users": { "kind": "client" },
            "shop": { "kind": "service", "concurrency": 1000, "handlers": {
                "slow": [{ "work": "50ms" }], "any": [{ "work": "1ms" }]
            } }
        },
        "network": { "latency": "0s" },
        "workload": { "users": { "loop": "open", "to": "shop", "rate": "200/s", "mix": { "requests": request_types } } },
        "objectives": [{ "want": objective }]
    });
    Document::from_value(scenario_json).unwrap()
}

fn validation_error(objective: &str, request_types: &Value) -> String {
    let issues = run(&two_request_type_scenario(objective, request_types), 1).unwrap_err();
    issues.to_string()
}

#[test]
fn each_request_type_has_its_handler_weight_and_metrics() {
    let document =
        two_request_type_scenario("p99 of slow <= 60ms", &json!(["slow", "quick", "never"]));
    let run = run(&document, 1).unwrap();
    let value = |id: &str| run.summary.metric(id).and_then(|metric| metric.value);
    assert_eq!(value("p50 of quick"), Some(0.001));
    assert_eq!(value("p50 of slow"), Some(0.05));
    assert_eq!(value("availability of slow"), Some(1.0));
    assert_eq!(value("availability of never"), None);
    assert!(run.summary.objectives[0].says.contains("of Slow requests"));
    let total_goodput = value("goodput").unwrap();
    let slow_goodput = value("goodput of slow").unwrap();
    assert!(
        (slow_goodput / total_goodput - 0.25).abs() < 0.03,
        "{slow_goodput} of {total_goodput}"
    );
    for (kind, operation) in run.recording.kinds.iter().zip(&run.recording.operations) {
        // Request types are numbered in name order: never, quick, slow.
        assert_eq!(operation.kind.mutates(), *kind == RequestKind(3));
        assert!(*kind != RequestKind(2) || (operation.key, operation.kind) == (0, Verb::Read));
    }
    let mut charts = run.summary.charts.iter();
    let lines = &charts.find(|chart| chart.id == "availability").unwrap().lines;
    let names: Vec<_> = lines.iter().map(|line| line.name.as_str()).collect();
    assert_eq!(names, ["availability", "never", "quick", "slow"]);
}

#[test]
fn an_unknown_request_type_is_refused() {
    let valid_slo = "p99 <= 1s";
    let message = validation_error(valid_slo, &json!(["quick", "quik"]));
    assert!(message.contains("found the unknown request type"), "{message}");
    let message = validation_error(valid_slo, &json!(["never"]));
    assert!(message.contains("with a `weight` above 0, found none"), "{message}");
    let message = validation_error("p99 of quik <= 1s", &json!(["quick"]));
    assert!(message.contains("request type \"quik\"; did you mean `quick`?"), "{message}");
    let message = validation_error("cost of quick <= 1", &json!(["quick"]));
    assert!(message.contains("found the unknown metric"), "{message}");
}
