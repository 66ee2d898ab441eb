//! Tests that invalid input gets a clear error and that unusual input runs to completion, without panics or hangs.

mod accepted;
mod links;
mod refused;
mod watchdog;

use netsplit_base::params::Issues;
use netsplit_engine::plan::Plan;
use netsplit_scenario::runner;
use netsplit_scenario::scenario::Document;
use netsplit_tests::labs;
use netsplit_tests::sentence::check as check_sentence;
use serde_json::{Value, json};

/// A small valid scenario for tests to modify.
fn valid_scenario() -> Value {
    json!({
        "v": 1,
        "duration": "2s",
        "cool_down": "100ms",
        "nodes": {
            "users": { "kind": "client" },
            "app": { "kind": "service", "handlers": { "any": [{ "work": "1ms" }, { "call": "db" }] } },
            "db": { "kind": "store" },
        },
        "calls": { "users->app": { "timeout": "1s" } },
        "workload": { "users": { "loop": "open", "to": "app", "rate": "50/s" } },
    })
}

/// Returns the valid scenario with each `(path, value)` change applied.
fn scenario_with(changes: &[(&str, Value)]) -> Document {
    let mut document = labs::document(valid_scenario());
    for (path, value) in changes {
        document
            .set(path, value.clone())
            .unwrap_or_else(|issue| panic!("the test sets what cannot be set: {issue}"));
    }
    document
}

/// Parses, validates and plans a scenario.
fn parse_and_plan(text: &str) -> Result<Plan, Issues> {
    runner::plan(&Document::parse(text)?)
}
