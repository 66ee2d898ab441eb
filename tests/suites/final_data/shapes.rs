//! Tests sagas in which the atomicity check cannot match a step to its compensation. The verdict may be inconclusive, but must never contradict the
//! data.

use netsplit_base::summary::CheckOutcome;
use netsplit_engine::vocabulary::Verb;
use netsplit_tests::dice::Dice;
use netsplit_tests::labs;
use rayon::prelude::*;
use serde_json::{Value, json};

use super::design::{self, Design, ROW_COUNT, millis};
use super::stores::{AUDIT_START_MS, TRAFFIC_END_MS, add_auditor, write_requests};
use super::{Agreement, audit, compare_with_audit, find_verdict};
use crate::sample::{Sample, property_test};

const ATOMICITY_VERDICT_ID: &str = "all-or-compensated";

#[derive(Clone, Copy, PartialEq, Debug)]
enum SagaShape {
    StepByEvent,
    StepByEventWithoutUndo,
    UndoByEvent,
    UndoRepeatsStep,
    UndoAtOtherDatabase,
}

const SHAPES: [SagaShape; 5] = [
    SagaShape::StepByEvent,
    SagaShape::StepByEventWithoutUndo,
    SagaShape::UndoByEvent,
    SagaShape::UndoRepeatsStep,
    SagaShape::UndoAtOtherDatabase,
];

/// Finds the step that runs `transaction`, at any nesting depth.
fn find_step<'a>(value: &'a mut Value, transaction: &str) -> Option<&'a mut Value> {
    if value["transaction"] == transaction {
        return Some(value);
    }
    match value {
        Value::Array(items) => items.iter_mut().find_map(|item| find_step(item, transaction)),
        Value::Object(keys) => keys.values_mut().find_map(|item| find_step(item, transaction)),
        _ => None,
    }
}

fn transaction_step<'a>(scenario: &'a mut Value, transaction: &str) -> &'a mut Value {
    find_step(&mut scenario["nodes"]["service0"], transaction)
        .expect("the first service has the first counter")
}

/// Moves a transaction to the consumer of an event.
fn move_to_consumer(scenario: &mut Value, transaction: &str) {
    let moved_step = std::mem::replace(
        transaction_step(scenario, transaction),
        json!({ "publish": "commands", "to": "bus" }),
    );
    let storage = moved_step["at"].as_str().expect("a name");
    scenario["calls"][format!("worker->{storage}")] = json!({ "timeout": "500ms" });
    scenario["nodes"]["bus"] = json!({ "kind": "broker", "topics": { "commands": { "to": ["worker"], "pause": "100ms" } } });
    scenario["nodes"]["worker"] = json!({ "kind": "service", "handlers": { "any": [moved_step] } });
}

fn apply_saga_shape(scenario: &mut Value, shape: SagaShape) {
    match shape {
        SagaShape::StepByEvent => move_to_consumer(scenario, "do-c0"),
        SagaShape::StepByEventWithoutUndo => {
            move_to_consumer(scenario, "do-c0");
            transaction_step(scenario, "undo-c0")["transaction"] = json!("look");
            let nodes = scenario["nodes"].as_object_mut().expect("nodes").values_mut();
            for node in nodes.filter(|node| node["values"]["c0"].is_number()) {
                node["transactions"]["look"] = json!([{ "require": "c0 == c0" }]);
            }
        }
        SagaShape::UndoByEvent => move_to_consumer(scenario, "undo-c0"),
        SagaShape::UndoRepeatsStep => {
            transaction_step(scenario, "undo-c0")["transaction"] = json!("do-c0");
        }
        SagaShape::UndoAtOtherDatabase => {
            transaction_step(scenario, "undo-c0")["at"] = json!("archive");
            scenario["nodes"]["archive"] = json!({
                "kind": "database", "rows": ROW_COUNT, "values": { "c0": 0 }, "transactions": { "undo-c0": [{ "write": { "c0": "c0 - 1" } }] },
            });
        }
    }
}

/// Whether the data violates atomicity, and whether the verdict contradicts the data.
fn check_saga_shape(mut design: Design, seed: u32, shape: SagaShape) -> (bool, bool) {
    apply_saga_shape(&mut design.scenario, shape);
    let run = labs::run(&labs::document(design.scenario.clone()), seed);
    let findings = audit::audit(&design, seed, &run.recording);
    let (holds, message) = find_verdict(&run.summary, ATOMICITY_VERDICT_ID);
    let violation = findings.violations.get(ATOMICITY_VERDICT_ID);
    let is_wrong = matches!(
        compare_with_audit(ATOMICITY_VERDICT_ID, holds, &findings),
        Agreement::FalsePass | Agreement::FalseAlarm
    );
    if is_wrong {
        println!(
            "seed {seed}, {shape:?}: {message} Violation in the data: {violation:?}\n{}",
            design.scenario
        );
    }
    (violation.is_some(), is_wrong)
}

fn atomicity_agrees_with_the_data_of_events_and_wrong_compensations(sample: Sample) {
    let designs = (1..).map(|seed| (design::generate(seed), seed));
    let safe_designs = designs.filter(|(design, _)| {
        design.is_safe
            && !design.loses_orchestrator
            && design.scenario["nodes"]["service0"].is_object()
    });
    let case_count = netsplit_tests::seeds(10).max(10) as usize * SHAPES.len();
    let cases = sample
        .campaign(safe_designs.zip(SHAPES.into_iter().cycle()).take(case_count))
        .into_par_iter();
    let results: Vec<_> = cases
        .map(|((design, seed), shape)| (shape, check_saga_shape(design, seed, shape)))
        .collect();
    assert_eq!(results.iter().filter(|(_, (_, is_wrong))| *is_wrong).count(), 0);
    if sample.is_whole_campaign() {
        for shape in SHAPES {
            let is_violated = shape != SagaShape::UndoByEvent;
            assert!(
                results.contains(&(shape, (is_violated, false))),
                "{shape:?} never has its typical result"
            );
        }
    }
}
property_test!(atomicity_agrees_with_the_data_of_events_and_wrong_compensations);

/// A saga whose step writes to a store that fails over. Returns the verdict, and whether the write of a completed saga is missing.
fn run_plain_write(seed: u32, acknowledge: &str) -> (CheckOutcome, bool) {
    let crash_time = millis(Dice::new(u64::from(seed)).between(1000, 2500));
    let mut scenario = json!({
        "v": 1, "duration": millis(AUDIT_START_MS + 2000), "warm_up": "0s",
        "nodes": {
            "users": { "kind": "client" },
            "order": { "kind": "orchestrator", "steps": [{ "call": "app", "compensate": "app" }] },
            "app": { "kind": "service", "concurrency": 100, "handlers": { "any": [{ "call": "db" }] } },
            "db": { "kind": "store", "replication": {
                "mode": "leader-follower", "heartbeat": "100ms", "timeout": "400ms", "lag": "400ms", "acknowledge": acknowledge,
            } },
        },
        "workload": { "users": {
            "loop": "open", "to": "order", "rate": "0.001/s", "spike": { "rate": "15/s", "at": "0s", "lasts": millis(TRAFFIC_END_MS) },
            "mix": { "reads": "0%", "keys": 1_000_000 },
        } },
        "faults": [{ "fault": "crash", "target": "leader:db", "at": crash_time }],
    });
    for write in write_requests(&labs::record(&labs::document(scenario.clone()), seed)) {
        add_auditor(&mut scenario, write.key);
    }
    let run = labs::run(&labs::document(scenario), seed);
    let requests = run.recording.operations.iter();
    let mut empty_reads =
        requests.filter(|read| read.kind == Verb::Read && read.is_success() && read.value == 0);
    let is_lost = empty_reads.any(|read| {
        write_requests(&run.recording).any(|write| write.is_success() && write.key == read.key)
    });
    (find_verdict(&run.summary, ATOMICITY_VERDICT_ID).0, is_lost)
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn atomicity_passes_only_if_the_store_keeps_the_plain_write_of_a_step() {
    for seed in 1..=2 {
        assert_eq!(run_plain_write(seed, "async"), (CheckOutcome::Undecided, true));
        assert_eq!(run_plain_write(seed, "sync"), (CheckOutcome::Yes, false));
    }
}
