//! Tests of `evaluation::stores::linearizable`.

use netsplit_base::time::Instant;
use netsplit_checker::history::{Call, Timestamp, Value};
use netsplit_engine::observer::Derived;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::evaluation::completion;
use netsplit_scenario::evaluation::stores::{StoresVerdict, for_checker, value};

use Verb::{CompareAndSet, Read, Write};
use netsplit_base::summary::CheckOutcome;
use netsplit_checker::history::Completion;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::recording::StoreCall;
use netsplit_engine::vocabulary::Verb;
use netsplit_scenario::scenario::Document;

fn store_call(kind: Verb, outcome: Option<Outcome>, attempts: u16) -> StoreCall {
    StoreCall {
        store: 0,
        attempts,
        request: 7,
        kind,
        key: 3,
        value: 5,
        expected: 0,
        invoked: Instant(1),
        completed: outcome.map_or(Instant::NEVER, |_| Instant(2)),
        outcome,
    }
}

#[test]
fn an_ambiguous_call_has_an_unknown_outcome() {
    for (kind, outcome, attempts, expected) in [
        (Write, Some(Outcome::Success), 1, Completion::Done),
        (CompareAndSet, Some(Outcome::Success), 3, Completion::Done),
        (Read, Some(Outcome::Success), 2, Completion::Returned(value(5))),
        (CompareAndSet, Some(Outcome::Conflict), 1, Completion::Mismatch),
        (CompareAndSet, Some(Outcome::Conflict), 2, Completion::Unknown),
        (Read, Some(Outcome::Unavailable), 2, Completion::Failed),
        (Write, Some(Outcome::Unavailable), 1, Completion::Unknown),
        (Write, Some(Outcome::Rejected), 1, Completion::Failed),
        (Write, Some(Outcome::Rejected), 2, Completion::Unknown),
        (Write, Some(Outcome::Timeout), 1, Completion::Unknown),
        (Write, None, 1, Completion::Unknown),
    ] {
        let actual = completion(&store_call(kind, outcome, attempts));
        assert_eq!(actual, expected, "{kind:?} {outcome:?} after {attempts}");
    }
}

#[test]
fn a_history_has_the_keys_in_order_and_each_call_with_its_time() {
    let other_key = StoreCall { key: 1, expected: 4, ..store_call(CompareAndSet, None, 1) };
    let calls = [store_call(Read, Some(Outcome::Success), 1), other_key];
    let history = for_checker(&calls, 0..);
    assert_eq!(history.keys, [Value::Int(1), Value::Int(3)]);
    let requests = history.operations.iter().map(|operation| operation.source);
    assert_eq!(requests.collect::<Vec<_>>(), [7, 7]);
    let [read, swap] = &history.operations[..] else {
        panic!("two calls are two operations");
    };
    assert_eq!((read.process, read.key, &read.call), (0, 1, &Call::Read));
    assert_eq!(read.invoked, Timestamp::nanos(1));
    assert_eq!(read.completed, Some(Timestamp::nanos(2)));
    let expected = Value::Int(4);
    let new = Value::Int(5);
    assert_eq!((swap.process, swap.key), (1, 0));
    assert_eq!(swap.call, Call::CompareAndSet { expected, new });
    assert_eq!(swap.completed, None);
}

/// A service that calls two stores of three processes each.
fn two_store_plan() -> Plan {
    let store = serde_json::json!({
        "kind": "store", "replication": { "mode": "raft", "replicas": 3 }
    });
    let scenario_json = serde_json::json!({
        "v": 1,
        "nodes": {
            "left": store, "right": store,
            "users": { "kind": "client" },
            "web": { "kind": "service", "handlers": { "any": [{ "call": "left" }, { "call": "right" }] } }
        },
        "workload": { "users": { "loop": "open", "to": "web", "rate": "1/s" } }
    });
    netsplit_scenario::runner::plan(&Document::from_value(scenario_json).unwrap()).unwrap()
}

#[test]
fn the_non_linearizable_store_is_reported_among_several() {
    let plan = two_store_plan();
    let read =
        |store, value| StoreCall { store, value, ..store_call(Read, Some(Outcome::Success), 1) };
    for (faulty_store, processes) in [(0, [0, 1, 2]), (1, [3, 4, 5])] {
        let recording = Recording {
            store_calls: vec![read(faulty_store, 5), read(1 - faulty_store, 0)],
            ..Recording::default()
        };
        let verdict = StoresVerdict::of(&EvaluationContext::new(&plan, &recording)).0;
        assert_eq!(verdict.holds, CheckOutcome::No);
        let label = ["left: ", "right: "][usize::from(faulty_store)];
        assert!(verdict.says.starts_with(label), "{}", verdict.says);
        let evidence = verdict.evidence.expect("what is wrong is shown");
        assert_eq!((evidence.requests, evidence.processes), (vec![7], processes.to_vec()));
    }
}

#[test]
fn zero_means_that_a_key_has_no_value() {
    assert_eq!(value(0), Value::Nil);
}
