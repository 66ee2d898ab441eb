//! Tests of `evaluation::forgery`.

use crate::measured::Counts;
use netsplit_base::summary::CheckOutcome;
use serde_json::{Value, json};

use crate::measured::{metric_value, verdict};
use netsplit_engine::vocabulary::{Outcome, RequestKind};
use netsplit_scenario::runner::{self, Run};
use netsplit_scenario::scenario::Document;

/// Sends ten genuine and five forged writes through a load balancer and a service to a store. Each hop takes 1 ms.
fn run_with_forgeries(changes: &[(&str, Value)]) -> Run {
    let client = |requests: u32, kind: &str| json!({ "loop": "closed", "to": "lb", "users": 1, "requests": requests, "mix": { "requests": [kind] } });
    let mut document = Document::from_value(json!({
        "v": 1, "duration": "5s",
        "requests": { "pay": { "does": "write" }, "theft": { "does": "write", "forged": true } },
        "nodes": {
            "users": { "kind": "client" },
            "thief": { "kind": "client" },
            "lb": { "kind": "balancer" },
            "app": { "kind": "service", "handlers": { "any": [{ "work": "10ms" }, { "call": "db" }] } },
            "db": { "kind": "store" }
        },
        "calls": { "thief->lb": { "timeout": "1s" }, "lb->app": {} },
        "network": { "latency": "1ms" },
        "workload": { "users": client(10, "pay"), "thief": client(5, "theft") }
    }))
    .unwrap();
    for (path, value) in changes {
        document.set(path, value.clone()).unwrap();
    }
    runner::run(&document, 1).unwrap()
}

#[test]
fn a_trusting_service_executes_forged_writes_even_if_their_sender_times_out() {
    for timeout in ["1s", "5ms"] {
        let run = run_with_forgeries(&[("calls.thief->lb.timeout", json!(timeout))]);
        assert_eq!(metric_value(&run, "forgeries_accepted"), 5.0);
        assert_eq!(run.recording.store_calls.len(), 15);
        let verdict = verdict(&run, "no-forgery");
        assert_eq!(verdict.holds, CheckOutcome::No);
        let request = verdict.evidence.as_ref().unwrap().requests[0];
        assert_eq!(run.recording.kinds[request as usize], RequestKind(2));
    }
}

#[test]
fn authentication_rejects_only_forged_requests_and_costs_its_work() {
    let run = run_with_forgeries(&[("nodes.app.authenticate", json!({ "work": "3ms" }))]);
    assert_eq!(metric_value(&run, "forgeries_accepted"), 0.0);
    assert_eq!(verdict(&run, "no-forgery").holds, CheckOutcome::Yes);
    assert_eq!(run.recording.store_calls.len(), 10);
    assert_eq!(run.ended(Outcome::Unauthorized), 5);
    assert_eq!(metric_value(&run, "availability of pay"), 1.0);
    let added_latency = metric_value(&run, "p50 of pay")
        - metric_value(&self::run_with_forgeries(&[]), "p50 of pay");
    assert!((added_latency - 0.003).abs() < 2e-4, "{added_latency}");
}

#[test]
fn the_verdict_is_inconclusive_if_forgeries_fail_for_other_reasons() {
    let run = run_with_forgeries(&[("global", json!({ "errors": "100%" }))]);
    assert_eq!(verdict(&run, "no-forgery").holds, CheckOutcome::Undecided);
}
