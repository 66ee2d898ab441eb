//! The guarantees of a replicated broker when its leader crashes.

use netsplit_scenario::runner::{self, Run};
use netsplit_scenario::scenario::Document;
use serde_json::{Value, json};

use super::broker_scenario;
use crate::measured::{metric_value, verdict_passed};

/// The shared broker scenario with three broker replicas. The shop retries after a leader failure.
fn replicated_scenario(replicated: &Value, faults: &Value) -> Document {
    let mut settings = json!({ "lag": "2s", "heartbeat": "100ms", "timeout": "500ms" });
    for (name, value) in replicated.as_object().into_iter().flatten() {
        settings[name] = value.clone();
    }
    let mut document = broker_scenario(&json!({}), "disk", faults);
    let retry = json!({ "timeout": "1s", "retry": { "attempts": 20, "base": "100ms", "backoff": "exponential", "cap": "500ms" } });
    for (path, value) in [("nodes.events.replicated", settings), ("calls.shop->events", retry)] {
        document.set(path, value).unwrap();
    }
    document
}

fn run_checked(document: &Document, seed: u32) -> Run {
    let run = runner::run(document, seed).unwrap();
    for id in ["conservation", "littles-law"] {
        assert!(verdict_passed(&run, id), "{id}, seed {seed}");
    }
    run
}

/// Successive crashes of the current leader.
fn leader_crashes() -> Value {
    json!([
        { "fault": "crash", "at": "5s", "lasts": "3s", "target": "leader:events" },
        { "fault": "crash", "at": "12s", "lasts": "1s", "target": "leader:events" }
    ])
}

#[test]
fn every_replica_stores_each_event_and_delivery_continues() {
    let run = run_checked(&replicated_scenario(&json!({}), &json!([])), 1);
    for verdict in ["no-event-lost", "no-event-twice", "events-in-order"] {
        assert!(verdict_passed(&run, verdict), "{verdict}");
    }
    assert!(metric_value(&run, "availability") > 0.999);
    assert_eq!(metric_value(&run, "in_sync"), 3.0);
    assert_eq!(metric_value(&run, "events_lost"), 0.0);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn events_on_all_in_sync_replicas_survive_leader_crashes() {
    for seed in 1..=10 {
        let run = run_checked(&replicated_scenario(&json!({}), &leader_crashes()), seed);
        assert!(verdict_passed(&run, "no-event-lost"), "seed {seed}");
        assert!(metric_value(&run, "availability") > 0.9, "seed {seed}");
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn unreplicated_events_are_lost_with_the_leader() {
    // For one second the leader reaches only the controller and the shop. Then it crashes.
    let faults = json!([
        { "fault": "cut", "at": "5s", "lasts": "2s", "from": ["events/1"], "to": ["events/2", "events/3"] },
        { "fault": "crash", "at": "6s", "lasts": "3s", "target": "events/1" }
    ]);
    for (acknowledge, is_durable) in [("none", false), ("leader", false), ("all", true)] {
        let document = replicated_scenario(&json!({ "acknowledge": acknowledge }), &faults);
        for seed in 1..=3 {
            let run = run_checked(&document, seed);
            assert_eq!(verdict_passed(&run, "no-event-lost"), is_durable, "{acknowledge}");
            let lost_events = metric_value(&run, "events_lost");
            assert!(
                is_durable || (150.0..250.0).contains(&lost_events),
                "{acknowledge}: {lost_events}"
            );
        }
    }
}

#[test]
fn an_unclean_election_loses_committed_events() {
    // Two replicas have been down for a long time when the third crashes, and they restart first.
    let faults = json!([
        { "fault": "crash", "at": "3s", "lasts": "9s", "target": "events/2" },
        { "fault": "crash", "at": "3s", "lasts": "9s", "target": "events/3" },
        { "fault": "crash", "at": "11s", "lasts": "5s", "target": "events/1" },
        { "fault": "slow", "at": "9s", "lasts": "3s", "target": "worker", "factor": 1000 }
    ]);
    for (unclean, is_durable) in [(false, true), (true, false)] {
        let settings = json!({ "minimum": 1, "unclean": unclean });
        let run = run_checked(&replicated_scenario(&settings, &faults), 1);
        assert_eq!(verdict_passed(&run, "no-event-lost"), is_durable, "unclean: {unclean}");
        assert_eq!(metric_value(&run, "in_sync"), 1.0);
    }
}

#[test]
fn publishes_fail_below_min_in_sync_replicas() {
    let faults = json!([
        { "fault": "crash", "at": "3s", "target": "events/2" },
        { "fault": "crash", "at": "3s", "target": "events/3" }
    ]);
    let run = run_checked(&replicated_scenario(&json!({}), &faults), 1);
    assert!(verdict_passed(&run, "no-event-lost"));
    assert!(metric_value(&run, "availability") < 0.3);
    let detection_time = metric_value(&run, "out_of_sync");
    // The controller's timeout of 500 ms applies, not the lag limit.
    assert!((0.4..0.7).contains(&detection_time), "{detection_time}");
}

#[test]
fn invalid_replication_settings_are_rejected() {
    for (settings, message) in [
        (json!({ "minimum": 4 }), "in-sync replicas of at most 3"),
        (json!({ "timeout": "150ms" }), "twice the heartbeat"),
    ] {
        let document = replicated_scenario(&settings, &json!([]));
        let error = runner::run(&document, 1).unwrap_err().to_string();
        assert!(error.contains(message), "{error}");
    }
    let mut document = replicated_scenario(&json!({}), &json!([]));
    document.set("nodes.events.keeps", json!("memory")).unwrap();
    let error = runner::run(&document, 1).unwrap_err().to_string();
    assert!(error.contains("expected `keeps: disk`"), "{error}");
}
