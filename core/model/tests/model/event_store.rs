//! Event stores and projections in whole systems: what restarts cost, what a bug leaves behind, and who sees what when.

use serde_json::{Value, json};

use crate::measured::{self, holds, value};
use netsplit_model::runner::{self, Run};
use netsplit_model::scenario::Document;

/// Users write and read at an event store, with these settings over its own, while `faults` happen.
fn accounts(settings: &Value, faults: &Value) -> Run {
    let mut value = json!({
        "v": 1, "duration": "20s", "warm_up": "1s", "cool_down": "2s",
        "nodes": {
            "users": { "kind": "client" },
            "accounts": { "kind": "event-store", "save": "10us", "replay": "1ms" }
        },
        "network": { "latency": "1ms" },
        "workload": { "users": { "loop": "open", "to": "accounts", "rate": "200/s", "arrivals": "constant", "mix": { "reads": "50%", "keys": 100 } } },
        "faults": faults
    });
    for (name, setting) in settings.as_object().into_iter().flatten() {
        value["nodes"]["accounts"][name] = setting.clone();
    }
    run(value)
}

fn run(value: Value) -> Run {
    let run = runner::run(&Document::from_value(value).unwrap(), 1).unwrap();
    assert!(holds(&run, "littles-law"));
    // Where a projection answers all reads, the event store has none to check.
    assert!(measured::passed_or_had_no_case(measured::verdict(
        &run,
        "linearizable"
    )));
    run
}

fn crash(target: &str) -> Value {
    json!([{ "fault": "crash", "at": "10s", "lasts": "500ms", "target": target }])
}

#[test]
fn a_restart_replays_what_came_after_the_last_snapshot() {
    let all = accounts(&json!({}), &crash("accounts"));
    // Half of 200 requests a second for 10 s, a millisecond each.
    assert!((900.0..1100.0).contains(&value(&all, "replayed")));
    assert!((0.9..1.1).contains(&value(&all, "replay_time")));
    let some = accounts(&json!({ "snapshots": 50 }), &crash("accounts"));
    assert!(value(&some, "replayed") <= 60.0);
    assert!(value(&some, "replay_time") < 0.07);
    for run in [all, some] {
        assert!(holds(&run, "replay-equals-state"));
    }
}

#[test]
fn events_wait_while_a_snapshot_is_written() {
    let mean = |snapshots: &Value| {
        let settings = json!({ "snapshots": snapshots, "save": "1ms" });
        value(&accounts(&settings, &json!([])), "mean")
    };
    // 100 entities take 100 ms, once in 100 events.
    assert!(mean(&json!(100)) > 1.5 * mean(&Value::Null));
}

/// A version with a bug is there for two seconds; then comes another one, with a restart.
fn with_a_bug(settings: &Value) -> Run {
    let faults = json!([
        { "fault": "set", "at": "8s", "path": "nodes.accounts.bug", "value": "20%" },
        { "fault": "set", "at": "10s", "path": "nodes.accounts.bug", "value": "0%" },
        { "fault": "restart", "at": "10s", "target": "accounts", "boot": "100ms" }
    ]);
    accounts(settings, &faults)
}

#[test]
fn all_events_mend_what_a_bug_has_done_and_a_snapshot_keeps_it() {
    let mended = with_a_bug(&json!({ "snapshots": 50 }));
    assert!(holds(&mended, "replay-equals-state"));
    assert!(value(&mended, "wrong_answers") > 0.01);
    assert!(value(&mended, "replayed") > 900.0);
    let kept = with_a_bug(&json!({ "snapshots": 50, "trusts": "any" }));
    assert!(!holds(&kept, "replay-equals-state"));
    assert!(value(&kept, "wrong_states") > 10.0);
    assert!(value(&kept, "replayed") <= 60.0);
}

/// Users who write one thing and read it again, by way of a shop: writes go to the event store, reads to a projection.
fn shop(workload: &Value, view: &Value, faults: &Value) -> Run {
    let mut value = json!({
        "v": 1, "duration": "20s", "warm_up": "1s", "cool_down": "2s",
        "nodes": {
            "users": { "kind": "client" },
            "shop": { "kind": "service", "concurrency": 1000, "handlers": { "read": [{ "call": "view" }], "write": [{ "call": "orders" }] } },
            "orders": { "kind": "event-store" },
            "view": { "kind": "projection", "follows": "orders", "poll": "100ms", "apply": "0s" }
        },
        "network": { "latency": "0s" },
        "workload": { "users": { "loop": "closed", "users": 20, "think": "exp(100ms)", "to": "shop", "mix": { "reads": "50%", "keys": 20 } } },
        "faults": faults,
        "objectives": [{ "want": "read-your-writes" }]
    });
    for (name, setting) in workload.as_object().into_iter().flatten() {
        value["workload"]["users"][name] = setting.clone();
    }
    for (name, setting) in view.as_object().into_iter().flatten() {
        value["nodes"]["view"][name] = setting.clone();
    }
    run(value)
}

#[test]
fn a_projection_is_behind_by_half_of_its_sleep_and_a_token_waits_for_that() {
    let behind = shop(&json!({}), &json!({}), &json!([]));
    assert!((0.04..0.06).contains(&value(&behind, "projection_mean")));
    assert!((0.095..0.105).contains(&value(&behind, "projection_lag")));
    assert!(value(&behind, "stale_answers") > 0.05);
    assert!(!holds(&behind, "read-your-writes"));
    let token = shop(&json!({ "tokens": true }), &json!({}), &json!([]));
    assert!(holds(&token, "read-your-writes"));
    assert!(value(&token, "p99") > value(&behind, "p99") + 0.05);
    for run in [behind, token] {
        assert!(holds(&run, "projections-whole"));
        assert_eq!(value(&run, "availability"), 1.0);
    }
}

#[test]
fn each_process_of_a_projection_follows_on_its_own() {
    let down = json!([{ "fault": "crash", "at": "10s", "lasts": "2s", "target": "view/2" }]);
    let run = shop(&json!({}), &json!({ "replicas": 3 }), &down);
    assert!(holds(&run, "projections-whole"));
    // Of all events that are shown by three processes, one in 25 came while one of these was down.
    assert!((1.0..2.0).contains(&value(&run, "projection_lag")));
}

#[test]
fn a_projection_in_memory_begins_with_the_first_event_again() {
    let slow = json!({ "keeps": "memory", "apply": "1ms", "batch": 10 });
    let flush = json!([{ "fault": "flush", "at": "10s", "target": "view" }]);
    for fault in [crash("view"), flush] {
        let run = shop(&json!({}), &slow, &fault);
        // About 950 events of 20 users who write five times a second, a millisecond each.
        assert!(
            (0.7..1.5).contains(&value(&run, "rebuilt")),
            "{}",
            value(&run, "rebuilt")
        );
        assert!(value(&run, "availability") < 0.98);
        assert!(holds(&run, "projections-whole"));
    }
    let disk = json!({ "keeps": "disk", "apply": "1ms", "batch": 10 });
    let run = shop(&json!({}), &disk, &crash("view"));
    assert!(run.summary.metric("rebuilt").unwrap().value.is_none());
}

#[test]
fn a_projection_that_is_cut_off_shows_less() {
    let cut = json!([{ "fault": "cut", "at": "10s", "from": ["view"], "to": ["orders"] }]);
    let run = shop(&json!({}), &json!({}), &cut);
    assert!(!holds(&run, "projections-whole"));
    assert!(value(&run, "projection_lag") > 5.0);
    let is_missed = |at: f64| (10.0..run.plan.window.1.as_secs()).contains(&at);
    let all = run.recording.operations.iter();
    let missed = all.filter(|one| one.kind.mutates() && is_missed(one.arrived.as_secs()));
    let share = value(&run, "projection_behind") / missed.count() as f64;
    assert!((0.98..1.05).contains(&share), "{share}");
}

#[test]
fn what_no_projection_can_follow_is_refused() {
    let refused = |view: Value, calls: Value| {
        let value = json!({
            "v": 1,
            "nodes": {
                "users": { "kind": "client" },
                "orders": { "kind": "event-store" },
                "db": { "kind": "store" },
                "view": view
            },
            "calls": calls,
            "workload": { "users": { "loop": "open", "to": "view", "rate": "1/s" } }
        });
        let refused = runner::run(&Document::from_value(value).unwrap(), 1);
        refused.unwrap_err().to_string()
    };
    let says = refused(json!({ "kind": "projection", "follows": "db" }), json!({}));
    assert!(
        says.contains("unknown event store") && says.contains("; expected orders"),
        "{says}"
    );
    let retries = json!({ "view->orders": { "timeout": "1s" } });
    let says = refused(
        json!({ "kind": "projection", "follows": "orders" }),
        retries,
    );
    assert!(says.contains("polls with its own `timeout`"), "{says}");
}

#[test]
fn a_projection_is_rebuilt_from_any_moment_that_has_passed() {
    let flush = json!([{ "fault": "flush", "at": "10s", "target": "view" }]);
    for fault in [crash("view"), flush] {
        let rebuilt = |checkpoint: Option<&str>| {
            let view =
                json!({ "keeps": "memory", "apply": "1ms", "batch": 10, "checkpoint": checkpoint });
            let run = shop(&json!({ "tokens": true }), &view, &fault);
            assert!(holds(&run, "projections-whole") && holds(&run, "read-your-writes"));
            value(&run, "rebuilt")
        };
        let all = rebuilt(None);
        for (moment, expected) in [("3s", 0.7), ("8s", 0.2), ("15s", 1.0)] {
            let share = rebuilt(Some(moment)) / all;
            assert!((share - expected).abs() < 0.1, "{moment}: {share}");
        }
    }
}

#[test]
fn a_projection_that_cannot_be_rebuilt_is_behind_by_all_events() {
    let faults = json!([
        { "fault": "cut", "at": "17s", "from": ["view"], "to": ["orders"] },
        { "fault": "flush", "at": "17s", "target": "view" }
    ]);
    assert!(value(&shop(&json!({}), &json!({}), &faults), "projection_behind") > 1500.0);
}
