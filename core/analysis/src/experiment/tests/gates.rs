//! Bulkheads keep a slow callee from taking every thread, and bound the wait for a permit.

use super::Counts;
use netsplit_base::summary::CheckOutcome;
use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::scenario::Document;
use serde_json::{Value, json};

use crate::experiment::*;

/// Runs a gateway with 20 threads. Reads call service A, which takes 1 s, and writes call service B, which takes 5 ms.
fn run_gateway(bulkhead: &Value) -> Run {
    let scenario_json = json!({
        "v": 1, "duration": "30s", "warm_up": "5s", "cool_down": "5s",
        "nodes": {
            "users": { "kind": "client" },
            "gateway": { "kind": "service", "concurrency": 20, "handlers": {
                "read": [{ "call": "a" }], "write": [{ "call": "b" }]
            } },
            "a": { "kind": "service", "concurrency": 1000, "handlers": { "any": [{ "work": "1s" }] } },
            "b": { "kind": "service", "concurrency": 1000, "handlers": { "any": [{ "work": "5ms" }] } }
        },
        "calls": { "users->gateway": { "timeout": "2s" }, "gateway->a": { "bulkhead": bulkhead }, "gateway->b": {} },
        "network": { "latency": "1ms" },
        "workload": { "users": { "loop": "open", "to": "gateway", "rate": "100/s", "mix": { "reads": "50%" } } }
    });
    let run = run(&Document::from_value(scenario_json).unwrap(), 1).unwrap();
    for verdict in &run.summary.verdicts {
        assert_eq!(verdict.holds, CheckOutcome::Yes, "{}", verdict.says);
    }
    run
}

#[test]
fn a_bulkhead_protects_calls_to_the_healthy_callee() {
    let without_bulkhead = run_gateway(&Value::Null);
    let with_bulkhead = run_gateway(&json!({ "permits": 10 }));
    let successes = |run: &Run| run.attempts("gateway->b", Outcome::Success);
    assert!(successes(&without_bulkhead) < 700, "{}", successes(&without_bulkhead));
    assert!(successes(&with_bulkhead) > 1400, "{}", successes(&with_bulkhead));
    assert!(with_bulkhead.attempts("gateway->a", Outcome::BulkheadFull) > 1000);
    assert_eq!(without_bulkhead.attempts("gateway->a", Outcome::BulkheadFull), 0);
}

#[test]
fn the_wait_for_a_bulkhead_permit_is_bounded() {
    let with_queue = run_gateway(&json!({ "permits": 10, "queue": 5, "wait": "100ms" }));
    let successes = with_queue.attempts("gateway->a", Outcome::Success);
    // The queue keeps all ten permits in use, and each call takes 1 s, so about 300 calls succeed in 30 s.
    assert!((280..=300).contains(&successes), "{successes}");
    assert!(with_queue.attempts("gateway->a", Outcome::BulkheadFull) > 1000);
}
