//! A callout names a measured cause, and only while that cause lasts.

use netsplit_core::internal::measure_causes;
use netsplit_core::replay::Replay;
use netsplit_core::scenario::Document;
use netsplit_tests::labs;
use serde_json::{Value, json};

use super::drawings::{drawing_at, run_lab};

/// Users call `app` through a policy, and a fault lasts from 4 to 8 s.
fn replay_with_fault(policy: &Value, mut fault: Value) -> Replay {
    (fault["at"], fault["duration"]) = (json!("4s"), json!("4s"));
    let scenario = json!({
        "v": 1, "duration": "20s", "network": { "latency": "1ms" }, "faults": [fault], "calls": { "users->app": policy },
        "nodes": { "users": { "kind": "client" }, "app": { "kind": "service", "threads": 500, "handlers": { "any": [{ "work": "10ms" }] } } },
        "workload": { "users": { "loop": "open", "to": "app", "rate": "40/s" } },
    });
    let run = labs::run(&Document::from_value(scenario).expect("valid"), 1);
    let replay = Replay::new(run.plan.clone(), run.recording.clone());
    measure_causes(&replay, &run);
    replay
}

#[test]
fn a_callout_ends_with_its_fault() {
    for (fault, cause) in [
        (json!({ "fault": "cut", "from": ["app"] }), "network is partitioned"),
        (
            json!({ "fault": "loss", "from": ["users"], "to": ["app"], "ratio": "70%" }),
            "network loses packets",
        ),
        (json!({ "fault": "slow", "target": "app", "factor": 300 }), "app is too slow"),
        (json!({ "fault": "pause", "target": "app" }), "app is paused"),
        (json!({ "fault": "crash", "target": "app" }), "app is down"),
    ] {
        let replay = replay_with_fault(&json!({ "timeout": "1s" }), fault);
        for seconds in [6.0, 7.9, 8.2, 8.6, 9.1] {
            let callout = drawing_at(&replay, "system", seconds).callout.text;
            assert_eq!(callout.contains(cause), seconds < 8.0, "{cause} at {seconds}: {callout}");
        }
        let callout = drawing_at(&replay, "request:failed", 6.5).callout.text;
        assert!(
            callout.starts_with("Failed after") && callout.contains(cause),
            "{cause}: {callout}"
        );
    }
}

#[test]
fn a_callout_blames_a_breaker_until_it_closes() {
    let policy = json!({ "timeout": "1s", "breaker": { "failures": 3, "open_duration": "6s" } });
    let replay = replay_with_fault(&policy, json!({ "fault": "crash", "target": "app" }));
    for figure in ["system", "timeline:replicas"] {
        for seconds in [9.5, 10.6] {
            let callout = drawing_at(&replay, figure, seconds).callout.text;
            assert_eq!(
                callout.contains("stop at the breaker"),
                seconds < 10.0,
                "{figure} at {seconds}: {callout}"
            );
        }
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn the_replicas_of_a_minority_are_equally_far_behind() {
    let replay = run_lab("raft-partition", &[]).1;
    let mut compared = 0;
    for tenths in 50..75 {
        let cards = drawing_at(&replay, "consensus", f64::from(tenths) / 10.0).cards;
        let notes = cards.iter().flat_map(|card| &card.notes);
        let lags: Vec<_> = notes.filter(|note| note.text.ends_with("entries behind")).collect();
        if let [first, second] = lags[..] {
            assert_eq!(first.text, second.text, "{tenths}");
            compared += 1;
        }
    }
    assert!(compared > 0);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_write_that_is_executed_again_makes_no_read_stale() {
    let (run, replay) =
        run_lab("own-architecture", &[("cut", "two of orders"), ("breaker", "false")]);
    assert_eq!(run.summary.metric("stale_reads").unwrap().value, Some(0.0));
    for halves in 16..36 {
        let text = drawing_at(&replay, "system", f64::from(halves) / 2.0).callout.text;
        assert!(!text.contains("stale"), "{halves}: {text}");
    }
}
