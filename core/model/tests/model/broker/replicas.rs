//! The guarantees of a replicated broker when its leader crashes.

use serde_json::{Value, json};

use super::system;
use crate::measured::{holds, value};
use netsplit_model::runner::{self, Run};
use netsplit_model::scenario::Document;

/// The system of the other tests with three replicas. The shop retries after a leader failure.
fn replicated(replicated: &Value, faults: &Value) -> Document {
    let mut own = json!({ "lag": "2s", "heartbeat": "100ms", "timeout": "500ms" });
    for (name, value) in replicated.as_object().into_iter().flatten() {
        own[name] = value.clone();
    }
    let mut document = system(&json!({}), "disk", faults);
    let retry = json!({ "timeout": "1s", "retry": { "attempts": 20, "base": "100ms", "backoff": "exponential", "cap": "500ms" } });
    for (path, value) in [
        ("nodes.events.replicated", own),
        ("calls.shop->events", retry),
    ] {
        document.set(path, value).unwrap();
    }
    document
}

fn run(document: &Document, seed: u32) -> Run {
    let run = runner::run(document, seed).unwrap();
    for id in ["conservation", "littles-law"] {
        assert!(holds(&run, id), "{id}, seed {seed}");
    }
    run
}

/// Successive crashes of the current leader.
fn leaders_crash() -> Value {
    json!([
        { "fault": "crash", "at": "5s", "lasts": "3s", "target": "leader:events" },
        { "fault": "crash", "at": "12s", "lasts": "1s", "target": "leader:events" }
    ])
}

#[test]
fn every_copy_has_each_event_and_deliveries_go_on() {
    let run = run(&replicated(&json!({}), &json!([])), 1);
    for verdict in ["no-event-lost", "no-event-twice", "events-in-order"] {
        assert!(holds(&run, verdict), "{verdict}");
    }
    assert!(value(&run, "availability") > 0.999);
    assert_eq!(value(&run, "in_sync"), 3.0);
    assert_eq!(value(&run, "events_lost"), 0.0);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn no_crash_of_a_leader_loses_what_all_in_sync_have() {
    for seed in 1..=10 {
        let run = run(&replicated(&json!({}), &leaders_crash()), seed);
        assert!(holds(&run, "no-event-lost"), "seed {seed}");
        assert!(value(&run, "availability") > 0.9, "seed {seed}");
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn what_only_the_leader_had_is_lost_with_it() {
    // For a second nobody hears of the leader but the controller and the shop. Then it is gone.
    let faults = json!([
        { "fault": "cut", "at": "5s", "lasts": "2s", "from": ["events/1"], "to": ["events/2", "events/3"] },
        { "fault": "crash", "at": "6s", "lasts": "3s", "target": "events/1" }
    ]);
    for (acknowledge, kept) in [("none", false), ("leader", false), ("all", true)] {
        let document = replicated(&json!({ "acknowledge": acknowledge }), &faults);
        for seed in 1..=3 {
            let run = run(&document, seed);
            assert_eq!(holds(&run, "no-event-lost"), kept, "{acknowledge}");
            let lost = value(&run, "events_lost");
            assert!(
                kept || (150.0..250.0).contains(&lost),
                "{acknowledge}: {lost}"
            );
        }
    }
}

#[test]
fn an_unclean_election_loses_what_is_committed() {
    // Two replicas are long gone when the last one crashes, and come back before it.
    let faults = json!([
        { "fault": "crash", "at": "3s", "lasts": "9s", "target": "events/2" },
        { "fault": "crash", "at": "3s", "lasts": "9s", "target": "events/3" },
        { "fault": "crash", "at": "11s", "lasts": "5s", "target": "events/1" },
        { "fault": "slow", "at": "9s", "lasts": "3s", "target": "worker", "factor": 1000 }
    ]);
    for (unclean, kept) in [(false, true), (true, false)] {
        let settings = json!({ "minimum": 1, "unclean": unclean });
        let run = run(&replicated(&settings, &faults), 1);
        assert_eq!(holds(&run, "no-event-lost"), kept, "unclean: {unclean}");
        assert_eq!(value(&run, "in_sync"), 1.0);
    }
}

#[test]
fn too_few_in_sync_take_no_events() {
    let faults = json!([
        { "fault": "crash", "at": "3s", "target": "events/2" },
        { "fault": "crash", "at": "3s", "target": "events/3" }
    ]);
    let run = run(&replicated(&json!({}), &faults), 1);
    assert!(holds(&run, "no-event-lost"));
    assert!(value(&run, "availability") < 0.3);
    let until = value(&run, "out_of_sync");
    // The controller's timeout of 500 ms applies, not the lag limit.
    assert!((0.4..0.7).contains(&until), "{until}");
}

#[test]
fn copies_that_cannot_be_are_refused() {
    for (settings, says) in [
        (json!({ "minimum": 4 }), "in-sync replicas of at most 3"),
        (json!({ "timeout": "150ms" }), "twice the heartbeat"),
    ] {
        let document = replicated(&settings, &json!([]));
        let found = runner::run(&document, 1).unwrap_err().to_string();
        assert!(found.contains(says), "{found}");
    }
    let mut document = replicated(&json!({}), &json!([]));
    document.set("nodes.events.keeps", json!("memory")).unwrap();
    let found = runner::run(&document, 1).unwrap_err().to_string();
    assert!(found.contains("expected `keeps: disk`"), "{found}");
}
