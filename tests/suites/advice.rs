//! Tests that lint checks every kind of step, explains failed checks, and applies only fixes that do no harm.

mod failures;
mod fixes;
mod planted;
mod steps;
mod weak_points;

use netsplit_analysis::executor::Serial;
use netsplit_analysis::guidance::Simulator;
use netsplit_scenario::scenario::Document;
use serde_json::Value;

const SEEDS: u32 = 4;

fn simulator() -> Simulator<'static> {
    Simulator::new(SEEDS, 4e7, &Serial)
}

fn cases() -> Value {
    serde_json::from_str(include_str!("advice/failing.json")).expect("it is JSON")
}

/// Builds the healthy design `users -> api -> search` and applies `changes`, a map from path to value.
fn design_with(changes: &Value) -> Document {
    let mut document = Document::from_value(cases()["base"].clone()).expect("it is a scenario");
    for (path, value) in changes.as_object().expect("an object") {
        document.set(path, value.clone()).expect("the path exists");
    }
    document
}
