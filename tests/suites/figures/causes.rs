//! A callout names a measured cause, and only while that cause lasts.

use netsplit_analysis::diagnosis::measure_causes;
use netsplit_replay::replay::Replay;
use netsplit_scenario::scenario::Document;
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
    replay_with_causes(scenario)
}

fn replay_with_causes(scenario: Value) -> Replay {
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
fn a_backlog_is_blamed_on_the_network_only_if_deliveries_spend_their_time_there() {
    for (delivery, work, latency, is_network) in
        [("log", "90ms", "1ms", false), ("queue", "1ms", "45ms", true)]
    {
        let replay = replay_with_causes(json!({
            "v": 1, "duration": "30s", "network": { "latency": latency },
            "nodes": {
                "users": { "kind": "client" },
                "shop": { "kind": "service", "threads": 500, "handlers": { "any": [{ "publish": "orders", "to": "bus" }] } },
                "bus": { "kind": "broker", "storage": "memory", "topics": { "orders": { "to": ["mail"], "delivery": delivery, "partitions": 4 } } },
                "mail": { "kind": "service", "threads": 8, "handlers": { "any": [{ "work": work }] } },
            },
            // The deliveries in flight at the crash never end.
            "faults": [{ "fault": "crash", "at": "4s", "target": "bus" }],
            "workload": { "users": { "loop": "open", "to": "shop", "rate": "80/s", "mix": { "keys": 1000 } } },
        }));
        let callout = drawing_at(&replay, "log", 3.8).callout.text;
        assert!(callout.contains("slower than its producer"), "{callout}");
        assert_eq!(callout.contains("network"), is_network, "{callout}");
    }
}

#[test]
fn no_connection_is_free_only_beside_a_pool_without_spare_connections() {
    // A pool that opens all the database's connections, and one that is far below the database's limit.
    for (limit, rate, is_exhausted) in [(6, "3/s", false), (100, "80/s", true)] {
        let replay = replay_with_causes(json!({
            "v": 1, "duration": "10s",
            "nodes": {
                "users": { "kind": "client" },
                "app": { "kind": "service", "threads": 500, "handlers": { "any": [{ "call": "db" }] } },
                "db": { "kind": "store", "threads": 100, "connections": { "max": limit }, "read": "100ms" },
            },
            "calls": { "app->db": { "connections": { "size": 6, "initial": 6, "min": 6, "wait": "1ms" } } },
            "workload": { "users": { "loop": "open", "to": "app", "rate": rate, "mix": { "reads": "100%" } } },
        }));
        for tenths in 30..70 {
            let drawing = drawing_at(&replay, "system", f64::from(tenths) / 10.0);
            let gate = drawing.wires.iter().find_map(|wire| wire.gate.as_ref()).unwrap();
            let gauge = &gate.gauges[0].0.text;
            let callout = &drawing.callout.text;
            assert_eq!(
                callout.starts_with("No connection to db is free"),
                is_exhausted,
                "{callout}"
            );
            assert_eq!(gauge.ends_with(" of 6"), !is_exhausted, "{gauge}");
        }
    }
}

#[test]
fn several_replicas_in_one_state_are_counted() {
    for (fault, state) in [("crash", "down"), ("pause", "paused")] {
        for (count, subject) in [(1, "app/1 is"), (3, "3 replicas of app are"), (4, "app is")] {
            let faults = (1..=count).map(
                |replica| json!({ "fault": fault, "at": "4s", "target": format!("app/{replica}") }),
            );
            let replay = replay_with_causes(json!({
                "v": 1, "duration": "20s", "faults": faults.collect::<Vec<_>>(), "calls": { "users->app": { "timeout": "200ms" } },
                "nodes": { "users": { "kind": "client" }, "app": { "kind": "service", "replicas": 4 } },
                "workload": { "users": { "loop": "open", "to": "app", "rate": "40/s" } },
            }));
            // First as a symptom, and then as the measured cause of failures.
            for (seconds, rest) in [(4.0, ""), (7.0, ", so requests")] {
                let callout = drawing_at(&replay, "system", seconds).callout.text;
                assert!(callout.starts_with(&format!("{subject} {state}{rest}")), "{callout}");
            }
        }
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
