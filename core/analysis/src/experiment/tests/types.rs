//! Types of requests: each has its own handler, keys and share, and is measured on its own.

use netsplit_engine::vocabulary::{RequestKind, Verb};
use netsplit_model::scenario::Document;
use serde_json::{Value, json};

use crate::experiment::*;

/// Two types through one service: `slow` takes 50 ms, `quick` 1 ms.
fn shop(objective: &str, sent: &Value) -> Document {
    let value = json!({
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
        "workload": { "users": { "loop": "open", "to": "shop", "rate": "200/s", "mix": { "requests": sent } } },
        "objectives": [{ "want": objective }]
    });
    Document::from_value(value).unwrap()
}

fn refused(objective: &str, sent: &Value) -> String {
    let issues = run(&shop(objective, sent), 1).unwrap_err();
    issues.to_string()
}

#[test]
fn each_type_has_its_handler_its_share_and_its_numbers() {
    let document = shop("p99 of slow <= 60ms", &json!(["slow", "quick", "never"]));
    let run = run(&document, 1).unwrap();
    let value = |id: &str| run.summary.metric(id).and_then(|metric| metric.value);
    assert_eq!(value("p50 of quick"), Some(0.001));
    assert_eq!(value("p50 of slow"), Some(0.05));
    assert_eq!(value("availability of slow"), Some(1.0));
    assert_eq!(value("availability of never"), None);
    assert!(run.summary.objectives[0].says.contains("slow"));
    let (all, slow) = (value("goodput").unwrap(), value("goodput of slow").unwrap());
    assert!((slow / all - 0.25).abs() < 0.03, "{slow} of {all}");
    for (kind, operation) in run.recording.kinds.iter().zip(&run.recording.operations) {
        // By name: never, quick, slow.
        assert_eq!(operation.kind.mutates(), *kind == RequestKind(3));
        assert!(*kind != RequestKind(2) || (operation.key, operation.kind) == (0, Verb::Read));
    }
    let mut charts = run.summary.charts.iter();
    let lines = &charts
        .find(|chart| chart.id == "availability")
        .unwrap()
        .lines;
    let names: Vec<_> = lines.iter().map(|line| line.name.as_str()).collect();
    assert_eq!(names, ["availability", "never", "quick", "slow"]);
}

#[test]
fn what_is_no_type_is_refused() {
    let fine = "p99 <= 1s";
    let said = refused(fine, &json!(["quick", "quik"]));
    assert!(said.contains("found the unknown request type"), "{said}");
    let said = refused(fine, &json!(["never"]));
    assert!(
        said.contains("with a `weight` above 0, found none"),
        "{said}"
    );
    let said = refused("p99 of quik <= 1s", &json!(["quick"]));
    assert!(
        said.contains("request type \"quik\"; did you mean `quick`?"),
        "{said}"
    );
    let said = refused("cost of quick <= 1", &json!(["quick"]));
    assert!(said.contains("found the unknown metric"), "{said}");
}
