//! Tests closed-loop workloads, and links whose latency depends on the message kind.

use netsplit_base::time::Span;
use netsplit_engine::vocabulary::{Outcome, Verb};

use super::*;
use serde_json::{Value, json};

fn run_workload(workload: &Value, kind_delays: &Value) -> Run {
    let scenario_json = json!({
        "v": 1, "duration": "10s", "cool_down": "0s",
        "nodes": {
            "users": { "kind": "client" },
            "db": { "kind": "store", "read": "0s", "write": "0s", "fsync": "0s" }
        },
        "network": { "latency": "1ms", "links": { "users->db": { "kinds": kind_delays } } },
        "workload": { "users": workload }
    });
    run(&Document::from_value(scenario_json).unwrap(), 1).unwrap()
}

fn closed_loop(overrides: &Value) -> Value {
    let mut workload = json!({ "loop": "closed", "to": "db", "users": 2, "think": "10ms" });
    for (name, value) in overrides.as_object().unwrap() {
        workload[name] = value.clone();
    }
    workload
}

#[test]
fn closed_loop_users_repeat_their_journey() {
    let journey = json!({ "journey": ["write", "read", "read"], "mix": { "reads": "0%" } });
    let run = run_workload(&closed_loop(&journey), &json!({}));
    let request_kinds_of = |user| {
        let requests = run.recording.operations.iter();
        let requests = requests.filter(move |operation| operation.user == user);
        requests.map(|operation| operation.kind).collect::<Vec<_>>()
    };
    let read = Verb::Read;
    let write = Verb::Write;
    let expected_kinds = [write, read, read, write, read, read, write];
    for user in 0..2 {
        assert_eq!(request_kinds_of(user)[..7], expected_kinds);
    }
}

#[test]
fn users_stop_at_their_request_limit() {
    let run_with_limit =
        |requests| run_workload(&closed_loop(&json!({ "requests": requests })), &json!({}));
    let run = run_with_limit(25);
    assert_eq!(run.recording.operations.len(), 50);
    let last_completion =
        run.recording.operations.iter().map(|operation| operation.completed).max();
    let finish_time = |run: &Run| run.summary.metric("finished").unwrap().value;
    assert_eq!(finish_time(&run), last_completion.map(netsplit_base::time::Instant::as_secs));
    // A request takes 12 ms, so a user cannot send 1,000 in 10 s.
    assert_eq!(finish_time(&run_with_limit(1000)), None);
    let unlimited_run = run_workload(&closed_loop(&json!({})), &json!({}));
    assert_eq!(unlimited_run.summary.metric("finished"), None);
}

#[test]
fn a_message_kind_delay_adds_to_link_latency() {
    let latencies = |kinds: &Value| {
        let run = run_workload(&closed_loop(&json!({ "journey": ["write", "read"] })), kinds);
        let first_latency = |kind| {
            let mut requests =
                run.recording.operations.iter().filter(|request| request.kind == kind);
            requests.next().and_then(netsplit_engine::recording::ClientRequest::latency)
        };
        [first_latency(Verb::Read), first_latency(Verb::Write)].map(Option::unwrap)
    };
    let millis = |kinds: &Value| latencies(kinds).map(Span::as_millis);
    assert_eq!(millis(&json!({})), [2.0, 2.0]);
    assert_eq!(millis(&json!({ "write": "3ms" })), [2.0, 5.0]);
    assert_eq!(millis(&json!({ "read": "3ms", "success": "10ms" })), [15.0, 12.0]);
}

#[test]
fn delaying_one_message_kind_keeps_other_random_draws() {
    let run_with = |kinds: &Value| {
        let workload =
            json!({ "loop": "open", "to": "db", "rate": "50/s", "mix": { "reads": "50%" } });
        run_workload(&workload, kinds).recording.operations.clone()
    };
    let baseline = run_with(&json!({}));
    let with_delay = run_with(&json!({ "write": "exp(30ms)" }));
    let mut delayed_count = 0;
    for (original, delayed) in baseline.iter().zip(&with_delay) {
        assert_eq!(
            (original.arrived, original.kind, original.key),
            (delayed.arrived, delayed.kind, delayed.key)
        );
        assert_eq!(delayed.outcome.unwrap_or(Outcome::Success), Outcome::Success);
        delayed_count += u32::from(original.completed < delayed.completed);
    }
    let write_count = baseline.iter().filter(|request| request.kind == Verb::Write).count() as u32;
    // A stream delivers messages in order, so reads behind a slow write are delayed too.
    assert!(
        delayed_count >= write_count && delayed_count < baseline.len() as u32,
        "{delayed_count} of {write_count}"
    );
}
