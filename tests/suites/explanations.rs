//! Tests the `search`, `inevitable` and `why` commands on designs with known answers.

mod chains;
mod change;
mod diagnosed;
mod impact;
mod names;
mod parts;
mod planted;
mod search;
mod statements;
mod why;

use netsplit_scenario::scenario::{Document, Step};
use serde_json::{Value, json};

fn document(scenario: &Value) -> Document {
    Document::from_value(scenario.clone()).expect("the test sets it up")
}

/// Builds a design in which users call `app`, whose handler runs `steps`. The steps may call the node `target`.
fn design(steps: &Value, target: &Value) -> Value {
    json!({
        "v": 1, "duration": "10s",
        "nodes": {
            "users": { "kind": "client" },
            "app": { "kind": "service", "concurrency": 1000, "handlers": { "any": steps } },
            "target": target
        },
        "network": { "latency": "1ms" },
        "workload": { "users": { "loop": "open", "to": "app", "rate": "20/s", "arrivals": "constant", "mix": { "reads": "0%", "keys": 1000 } } }
    })
}

fn service(steps: &Value) -> Value {
    json!({ "kind": "service", "concurrency": 1000, "handlers": { "any": steps } })
}

/// A database whose transaction `pay` locks the only row for the duration `work`.
fn database(work: &str) -> Value {
    json!({
        "kind": "database", "values": { "paid": 0 }, "statement": "1ms", "fsync": "2ms",
        "transactions": { "pay": [{ "write": { "paid": "paid + 1" } }, { "work": work }] }
    })
}

/// Builds a design in which `app` publishes to the broker `target`, which delivers to `mail`.
fn broker_design(mut topic: Value, handler: &Value) -> Value {
    topic["to"] = json!(["mail"]);
    let broker =
        json!({ "kind": "broker", "work": "1ms", "fsync": "3ms", "topics": { "sent": topic } });
    let mut scenario = design(&json!([{ "publish": "sent", "to": "target" }]), &broker);
    scenario["nodes"]["mail"] =
        json!({ "kind": "service", "concurrency": 1000, "handlers": { "sent": handler } });
    scenario
}

/// For each kind of step that calls a node, a design in which `app` reaches `target` by that step.
fn one_design_per_step() -> Vec<(&'static str, Value)> {
    let simple_service = service(&json!([{ "work": "1ms" }]));
    let store = json!({ "kind": "store" });
    let work = json!([{ "work": "1ms" }]);
    let designs = [
        design(&json!([{ "call": "target" }]), &simple_service),
        design(&json!([{ "parallel": ["target"] }]), &simple_service),
        design(&json!([{ "async": ["target"] }]), &simple_service),
        design(&json!([{ "read": "target" }]), &store),
        design(&json!([{ "read": "target" }, { "compare_and_set": "target" }]), &store),
        design(&json!([{ "try": [{ "call": "target" }] }]), &simple_service),
        design(&json!([{ "cached": "target", "load": work }]), &json!({ "kind": "cache" })),
        design(&json!([{ "fan_out": "target", "calls": 2 }]), &simple_service),
        design(&json!([{ "transaction": "pay", "at": "target" }]), &database("1ms")),
        design(&json!([{ "locked": "target", "do": work }]), &json!({ "kind": "locks" })),
        design(&json!([{ "call": "target", "endpoint": "any" }]), &simple_service),
        design(
            &json!([{ "branch": [{ "weight": 1, "do": [{ "call": "target" }] }] }]),
            &simple_service,
        ),
        design(&json!([{ "repeat": 2, "do": [{ "call": "target" }] }]), &simple_service),
        design(&json!([{ "parallel": [[{ "call": "target" }], work] }]), &simple_service),
        design(&json!([{ "async": [[{ "call": "target" }]] }]), &simple_service),
        broker_design(json!({}), &work),
    ];
    let with_step_name = |design: Value| {
        let steps =
            design["nodes"]["app"]["handlers"]["any"].as_array().expect("the test sets it up");
        (step_name(steps.last().expect("the test sets it up")), design)
    };
    designs.into_iter().map(with_step_name).collect()
}

/// Names the kind of a step. The match is exhaustive, so a new kind fails to compile here as a reminder to add a design above.
fn step_name(step: &Value) -> &'static str {
    use netsplit_base::params::{Field, Issues, Path};
    match Step::read(step, &Path::root(), &mut Issues::default()).expect("the test sets it up") {
        Step::Work(_)
        | Step::Wait(_)
        | Step::CorrelatedWork(_)
        | Step::CorrelatedWait(_)
        | Step::Fail(_)
        | Step::Poison(_) => panic!("{step} calls no node"),
        Step::Call(_) => "call",
        Step::Parallel(_) => "parallel",
        Step::Async(_) => "async",
        Step::Read(_) => "read",
        Step::CompareAndSet(_) => "compare_and_set",
        Step::Try(_) => "try",
        Step::Cached(_) => "cached",
        Step::FanOut(_) => "fan_out",
        Step::Transaction(_) => "transaction",
        Step::Locked(_) => "locked",
        Step::Publish(_) => "publish",
        Step::Endpoint(_) => "endpoint",
        Step::Branch(_) => "branch",
        Step::Repeat(_) => "repeat",
        Step::ParallelSteps(_) => "parallel steps",
        Step::AsyncSteps(_) => "async steps",
    }
}
