//! End-to-end tests of event stores and projections: restart cost, recovery from bugs, and read visibility.

use netsplit_scenario::runner::{self, Run};
use netsplit_scenario::scenario::Document;
use serde_json::{Value, json};

use crate::measured::{self, metric_value, verdict_passed};

/// Runs users against an event store, with these setting overrides and faults.
fn run_accounts(settings: &Value, faults: &Value) -> Run {
    let mut scenario_json = json!({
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
        scenario_json["nodes"]["accounts"][name] = setting.clone();
    }
    run_checked(scenario_json)
}

fn run_checked(value: Value) -> Run {
    let run = runner::run(&Document::from_value(value).unwrap(), 1).unwrap();
    assert!(verdict_passed(&run, "littles-law"));
    // If a projection serves all reads, the event store has no reads to check.
    assert!(measured::passed_or_had_no_case(measured::verdict(&run, "linearizable")));
    run
}

fn crash_fault(target: &str) -> Value {
    json!([{ "fault": "crash", "at": "10s", "lasts": "500ms", "target": target }])
}

#[test]
fn a_restart_replays_the_events_after_the_last_snapshot() {
    let full_replay = run_accounts(&json!({}), &crash_fault("accounts"));
    // Half of the 200 requests per second are writes, so 10 s leave about 1,000 events to replay.
    assert!((900.0..1100.0).contains(&metric_value(&full_replay, "replayed")));
    assert!((0.9..1.1).contains(&metric_value(&full_replay, "replay_time")));
    let with_snapshots = run_accounts(&json!({ "snapshots": 50 }), &crash_fault("accounts"));
    assert!(metric_value(&with_snapshots, "replayed") <= 60.0);
    assert!(metric_value(&with_snapshots, "replay_time") < 0.07);
    for run in [full_replay, with_snapshots] {
        assert!(verdict_passed(&run, "replay-equals-state"));
    }
}

#[test]
fn events_wait_while_a_snapshot_is_written() {
    let mean_latency = |snapshots: &Value| {
        let settings = json!({ "snapshots": snapshots, "save": "1ms" });
        metric_value(&run_accounts(&settings, &json!([])), "mean")
    };
    // A snapshot of 100 entities takes 100 ms, and is written every 100 events.
    assert!(mean_latency(&json!(100)) > 1.5 * mean_latency(&Value::Null));
}

/// A buggy version runs for two seconds, and a restart then replaces it.
fn run_with_bug(settings: &Value) -> Run {
    let faults = json!([
        { "fault": "set", "at": "8s", "path": "nodes.accounts.bug", "value": "20%" },
        { "fault": "set", "at": "10s", "path": "nodes.accounts.bug", "value": "0%" },
        { "fault": "restart", "at": "10s", "target": "accounts", "boot": "100ms" }
    ]);
    run_accounts(settings, &faults)
}

#[test]
fn a_full_replay_repairs_corrupt_state_but_a_snapshot_preserves_it() {
    let repaired_run = run_with_bug(&json!({ "snapshots": 50 }));
    assert!(verdict_passed(&repaired_run, "replay-equals-state"));
    assert!(metric_value(&repaired_run, "wrong_answers") > 0.01);
    assert!(metric_value(&repaired_run, "replayed") > 900.0);
    let corrupt_run = run_with_bug(&json!({ "snapshots": 50, "trusts": "any" }));
    assert!(!verdict_passed(&corrupt_run, "replay-equals-state"));
    assert!(metric_value(&corrupt_run, "wrong_states") > 10.0);
    assert!(metric_value(&corrupt_run, "replayed") <= 60.0);
}

/// Runs users against a shop service that sends writes to the event store and reads to a projection.
fn run_shop(workload: &Value, view: &Value, faults: &Value) -> Run {
    let mut scenario_json = json!({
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
        scenario_json["workload"]["users"][name] = setting.clone();
    }
    for (name, setting) in view.as_object().into_iter().flatten() {
        scenario_json["nodes"]["view"][name] = setting.clone();
    }
    run_checked(scenario_json)
}

#[test]
fn a_projection_lags_by_half_its_poll_interval_and_token_reads_wait() {
    let without_tokens = run_shop(&json!({}), &json!({}), &json!([]));
    assert!((0.04..0.06).contains(&metric_value(&without_tokens, "projection_mean")));
    assert!((0.095..0.105).contains(&metric_value(&without_tokens, "projection_lag")));
    assert!(metric_value(&without_tokens, "stale_answers") > 0.05);
    assert!(!verdict_passed(&without_tokens, "read-your-writes"));
    let with_tokens = run_shop(&json!({ "tokens": true }), &json!({}), &json!([]));
    assert!(verdict_passed(&with_tokens, "read-your-writes"));
    assert!(metric_value(&with_tokens, "p99") > metric_value(&without_tokens, "p99") + 0.05);
    for run in [without_tokens, with_tokens] {
        assert!(verdict_passed(&run, "projections-whole"));
        assert_eq!(metric_value(&run, "availability"), 1.0);
    }
}

#[test]
fn projection_replicas_consume_independently() {
    let replica_crash =
        json!([{ "fault": "crash", "at": "10s", "lasts": "2s", "target": "view/2" }]);
    let run = run_shop(&json!({}), &json!({ "replicas": 3 }), &replica_crash);
    assert!(verdict_passed(&run, "projections-whole"));
    // Across the three replicas, one event in 25 arrived while its replica was down.
    assert!((1.0..2.0).contains(&metric_value(&run, "projection_lag")));
}

#[test]
fn an_in_memory_projection_restarts_from_the_first_event() {
    let memory_view = json!({ "keeps": "memory", "apply": "1ms", "batch": 10 });
    let flush = json!([{ "fault": "flush", "at": "10s", "target": "view" }]);
    for fault in [crash_fault("view"), flush] {
        let run = run_shop(&json!({}), &memory_view, &fault);
        // Twenty users with five writes per second produce about 950 events, and each takes 1 ms to replay.
        assert!(
            (0.7..1.5).contains(&metric_value(&run, "rebuilt")),
            "{}",
            metric_value(&run, "rebuilt")
        );
        assert!(metric_value(&run, "availability") < 0.98);
        assert!(verdict_passed(&run, "projections-whole"));
    }
    let disk_view = json!({ "keeps": "disk", "apply": "1ms", "batch": 10 });
    let run = run_shop(&json!({}), &disk_view, &crash_fault("view"));
    assert!(run.summary.metric("rebuilt").unwrap().value.is_none());
}

#[test]
fn a_partitioned_projection_falls_behind() {
    let partition = json!([{ "fault": "cut", "at": "10s", "from": ["view"], "to": ["orders"] }]);
    let run = run_shop(&json!({}), &json!({}), &partition);
    assert!(!verdict_passed(&run, "projections-whole"));
    assert!(metric_value(&run, "projection_lag") > 5.0);
    let is_missed = |at: f64| (10.0..run.plan.window.1.as_secs()).contains(&at);
    let requests = run.recording.operations.iter();
    let missed_writes =
        requests.filter(|request| request.kind.mutates() && is_missed(request.arrived.as_secs()));
    let lag_ratio = metric_value(&run, "projection_behind") / missed_writes.count() as f64;
    assert!((0.98..1.05).contains(&lag_ratio), "{lag_ratio}");
}

#[test]
fn an_invalid_projection_source_is_rejected() {
    let error_for = |view: Value, calls: Value| {
        let scenario_json = json!({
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
        let result = runner::run(&Document::from_value(scenario_json).unwrap(), 1);
        result.unwrap_err().to_string()
    };
    let message = error_for(json!({ "kind": "projection", "follows": "db" }), json!({}));
    assert!(
        message.contains("unknown event store") && message.contains("; expected orders"),
        "{message}"
    );
    let call_policy = json!({ "view->orders": { "timeout": "1s" } });
    let message = error_for(json!({ "kind": "projection", "follows": "orders" }), call_policy);
    assert!(message.contains("polls with its own `timeout`"), "{message}");
}

#[test]
fn a_projection_is_rebuilt_from_any_past_checkpoint() {
    let flush = json!([{ "fault": "flush", "at": "10s", "target": "view" }]);
    for fault in [crash_fault("view"), flush] {
        let rebuild_time = |checkpoint: Option<&str>| {
            let view =
                json!({ "keeps": "memory", "apply": "1ms", "batch": 10, "checkpoint": checkpoint });
            let run = run_shop(&json!({ "tokens": true }), &view, &fault);
            assert!(
                verdict_passed(&run, "projections-whole")
                    && verdict_passed(&run, "read-your-writes")
            );
            metric_value(&run, "rebuilt")
        };
        let full_rebuild = rebuild_time(None);
        for (checkpoint, expected) in [("3s", 0.7), ("8s", 0.2), ("15s", 1.0)] {
            let rebuild_ratio = rebuild_time(Some(checkpoint)) / full_rebuild;
            assert!((rebuild_ratio - expected).abs() < 0.1, "{checkpoint}: {rebuild_ratio}");
        }
    }
}

#[test]
fn a_projection_that_cannot_be_rebuilt_is_behind_by_all_events() {
    let faults = json!([
        { "fault": "cut", "at": "17s", "from": ["view"], "to": ["orders"] },
        { "fault": "flush", "at": "17s", "target": "view" }
    ]);
    assert!(metric_value(&run_shop(&json!({}), &json!({}), &faults), "projection_behind") > 1500.0);
}
