//! Tests of `evaluation::stores::settled`.

use netsplit_scenario::runner;
use netsplit_scenario::scenario::Document;
use serde_json::{Value, json};

/// Returns the time a write takes to settle when it goes to one store directly and to another asynchronously.
fn settle_time(worker_steps: &Value) -> f64 {
    let scenario_json = json!({
        "v": 1, "duration": "10s", "cool_down": "2s", "network": { "latency": "0s" },
        "nodes": {
            "users": { "kind": "client" },
            "app": { "kind": "service", "handlers": { "any": [{ "call": "posts" }, { "async": ["worker"] }] } },
            "worker": { "kind": "service", "handlers": { "any": worker_steps } },
            "posts": { "kind": "store" },
            "feeds": { "kind": "store", "concurrency": 1, "write": "10ms", "fsync": "0s" }
        },
        "workload": { "users": {
            "loop": "open", "to": "app", "rate": "2/s", "arrivals": "constant", "mix": { "reads": "0%" }
        } },
        "objectives": [{ "want": "settled <= 1s" }]
    });
    let run = runner::run(&Document::from_value(scenario_json).unwrap(), 1).unwrap();
    run.summary.metric("settled").unwrap().value.unwrap()
}

#[test]
fn a_write_settles_when_it_reaches_the_last_store() {
    let single_call_time = settle_time(&json!([{ "work": "30ms" }, { "call": "feeds" }]));
    assert!((single_call_time - 0.04).abs() < 1e-9, "{single_call_time}");
    let fan_out_time = settle_time(&json!([{ "fan_out": "feeds", "calls": 20 }]));
    assert!((fan_out_time - 0.2).abs() < 1e-9, "{fan_out_time}");
}

#[test]
fn a_write_that_never_settles_counts_until_the_run_ends() {
    let settle_secs = settle_time(&json!([{ "fail": { "503": "50%" } }, { "call": "feeds" }]));
    assert!((settle_secs - 9.5).abs() < 0.6, "{settle_secs}");
}
