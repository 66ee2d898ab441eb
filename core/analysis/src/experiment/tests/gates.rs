//! Bulkheads keep a slow callee from taking every thread, and bound the wait for a permit.

use super::Counts;
use netsplit_base::summary::Holds;
use netsplit_engine::vocabulary::Outcome;
use netsplit_model::scenario::Document;
use serde_json::{Value, json};

use crate::experiment::*;

/// Reads need A, writes B; both go through a gateway of 20 slots. A takes a second, B 5 ms.
fn gateway(bulkhead: &Value) -> Run {
    let value = json!({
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
    let run = run(&Document::from_value(value).unwrap(), 1).unwrap();
    for verdict in &run.summary.verdicts {
        assert_eq!(verdict.holds, Holds::Yes, "{}", verdict.says);
    }
    run
}

#[test]
fn a_bulkhead_protects_calls_to_the_healthy_callee() {
    let (open, guarded) = (gateway(&Value::Null), gateway(&json!({ "permits": 10 })));
    let served = |run: &Run| run.attempts("gateway->b", Outcome::Success);
    assert!(served(&open) < 700, "{}", served(&open));
    assert!(served(&guarded) > 1400, "{}", served(&guarded));
    assert!(guarded.attempts("gateway->a", Outcome::BulkheadFull) > 1000);
    assert_eq!(open.attempts("gateway->a", Outcome::BulkheadFull), 0);
}

#[test]
fn the_wait_for_a_bulkhead_permit_is_bounded() {
    let waiting = gateway(&json!({ "permits": 10, "queue": 5, "wait": "100ms" }));
    let called = waiting.attempts("gateway->a", Outcome::Success);
    // Ten permits, a second each: a queue keeps them in use.
    assert!((280..=300).contains(&called), "{called}");
    assert!(waiting.attempts("gateway->a", Outcome::BulkheadFull) > 1000);
}
