//! End-to-end leader-follower tests: failover time, and data loss under each acknowledgement mode.

use netsplit_scenario::runner::{self, Run};
use netsplit_scenario::scenario::Document;
use serde_json::{Value, json};

use crate::measured::{metric_value, verdict_passed};

/// Runs reads and writes against a store whose replicas are 20 ms apart.
fn run_store(replication: &Value, faults: &Value) -> Run {
    let mut mode = json!({ "mode": "leader-follower", "lag": "0s" });
    for (name, value) in replication.as_object().into_iter().flatten() {
        mode[name] = value.clone();
    }
    let scenario_json = json!({
        "v": 1, "duration": "20s", "warm_up": "1s", "cool_down": "1s",
        "nodes": {
            "users": { "kind": "client" },
            "db": { "kind": "store", "replication": mode }
        },
        "calls": { "users->db": { "timeout": "500ms", "retry": { "attempts": 3 } } },
        "network": { "latency": "1ms", "links": { "db->db": { "latency": "20ms" } } },
        "workload": { "users": { "loop": "open", "to": "db", "rate": "200/s", "mix": { "reads": "50%", "keys": 50 } } },
        "faults": faults
    });
    runner::run(&Document::from_value(scenario_json).unwrap(), 1).unwrap()
}

fn leader_crash() -> Value {
    json!([{ "fault": "crash", "at": "8s", "lasts": "6s", "target": "leader:db" }])
}

#[test]
fn synchronous_replication_adds_the_latency_to_followers() {
    let p99 = |acknowledge: &str| {
        let run = run_store(&json!({ "acknowledge": acknowledge }), &json!([]));
        assert!(verdict_passed(&run, "linearizable") && verdict_passed(&run, "nothing-lost"));
        assert_eq!(metric_value(&run, "availability"), 1.0);
        metric_value(&run, "p99")
    };
    let [asynchronous, semi_sync, synchronous] = ["async", "semi-sync", "sync"].map(p99);
    assert!(asynchronous < 0.01, "{asynchronous}");
    assert!(
        semi_sync > 0.04 && synchronous > 0.04 && synchronous < 0.06,
        "{semi_sync} {synchronous}"
    );
}

#[test]
fn failover_time_matches_the_monitor_timeout() {
    let run = run_store(&json!({ "timeout": "1s", "heartbeat": "100ms" }), &leader_crash());
    let leaderless_time = metric_value(&run, "leaderless");
    assert!((1.0..1.3).contains(&leaderless_time), "{leaderless_time}");
    assert_eq!(metric_value(&run, "terms"), 2.0);
}

#[test]
fn a_failover_loses_writes_only_with_asynchronous_replication() {
    let lost_writes = |acknowledge: &str| {
        let replication = json!({ "acknowledge": acknowledge, "lag": "100ms" });
        let run = run_store(&replication, &leader_crash());
        assert_eq!(verdict_passed(&run, "nothing-lost"), metric_value(&run, "writes_lost") == 0.0);
        metric_value(&run, "writes_lost")
    };
    let [asynchronous, semi_sync, synchronous] = ["async", "semi-sync", "sync"].map(lost_writes);
    assert!((4.0..=17.0).contains(&asynchronous), "100 writes a second for 100 ms: {asynchronous}");
    assert_eq!((semi_sync, synchronous), (0.0, 0.0));
}

#[test]
fn follower_reads_can_be_stale() {
    let stale_ratio = |read_mode: &str| {
        metric_value(&run_store(&json!({ "reads": read_mode }), &json!([])), "stale_reads")
    };
    assert_eq!(stale_ratio("leader"), 0.0);
    assert!(stale_ratio("any") > 0.01);
    let run = run_store(&json!({ "reads": "any" }), &json!([]));
    let lag = metric_value(&run, "replication_lag");
    assert!((0.02..0.03).contains(&lag), "{lag}");
}

/// Runs user sessions against a store with 100 ms of replication lag. `read_settings` overrides its replication settings.
fn run_sessions(read_settings: &Value, faults: &Value) -> Run {
    let mut replication =
        json!({ "mode": "leader-follower", "lag": "100ms", "heartbeat": "100ms", "timeout": "1s" });
    for (name, value) in read_settings.as_object().into_iter().flatten() {
        replication[name] = value.clone();
    }
    let scenario_json = json!({
        "v": 1, "duration": "20s", "warm_up": "1s", "cool_down": "1s",
        "nodes": {
            "users": { "kind": "client" },
            "app": { "kind": "service", "handlers": { "any": [{ "call": "db" }] } },
            "db": { "kind": "store", "replication": replication }
        },
        "network": { "latency": "1ms" },
        "workload": { "users": {
            "loop": "open", "to": "app", "rate": "200/s", "users": 20, "mix": { "reads": "70%", "keys": 5 }
        } },
        "faults": faults,
        "objectives": [
            { "want": "read-your-writes" }, { "want": "monotonic-reads" }, { "want": "causal-reads" }, { "want": "outdated <= 1s" }
        ]
    });
    runner::run(&Document::from_value(scenario_json).unwrap(), 1).unwrap()
}

#[test]
fn each_read_mode_has_its_guarantees_and_latency() {
    let check_guarantees = |reads: &Value| {
        let run = run_sessions(reads, &json!([]));
        let verdict_ids = ["read-your-writes", "monotonic-reads", "causal-reads"];
        (verdict_ids.map(|id| verdict_passed(&run, id)), run)
    };
    let (guarantees, any_replica) = check_guarantees(&json!({ "reads": "any" }));
    assert_eq!(guarantees, [false; 3]);
    let (guarantees, own_writes) = check_guarantees(&json!({ "reads": "own-writes" }));
    assert_eq!(guarantees, [true, false, false]);
    let (guarantees, causal) = check_guarantees(&json!({ "reads": "causal" }));
    assert_eq!(guarantees, [true; 3]);
    let (guarantees, leader) = check_guarantees(&json!({ "reads": "leader" }));
    assert_eq!(guarantees, [true; 3]);
    let (_, causal_with_wait) = check_guarantees(&json!({ "reads": "causal", "wait": "200ms" }));
    assert!(verdict_passed(&causal_with_wait, "causal-reads"));
    let stale_ratios =
        [&any_replica, &own_writes, &causal, &leader].map(|run| metric_value(run, "stale_reads"));
    assert!(stale_ratios.is_sorted_by(|previous, next| previous > next), "{stale_ratios:?}");
    assert_eq!(stale_ratios[3], 0.0);
    assert!(metric_value(&causal_with_wait, "p99") > 0.05 && metric_value(&causal, "p99") < 0.02);
}

#[test]
fn bounded_staleness_holds_while_the_leader_is_unreachable() {
    let partition =
        json!([{ "fault": "cut", "at": "8s", "lasts": "4s", "from": ["db/1"], "to": ["db/3"] }]);
    let max_staleness = |bound: &str| {
        let run = run_sessions(&json!({ "reads": "bounded", "bound": bound }), &partition);
        assert!(verdict_passed(&run, "bounded-staleness"));
        metric_value(&run, "outdated")
    };
    let with_tight_bound = max_staleness("250ms");
    let with_loose_bound = max_staleness("2s");
    assert!(with_tight_bound > 0.05 && with_tight_bound <= 0.25, "{with_tight_bound}");
    assert!(with_loose_bound > 1.0 && with_loose_bound <= 2.0, "{with_loose_bound}");
    let unbounded_run = run_sessions(&json!({ "reads": "any" }), &partition);
    assert!(metric_value(&unbounded_run, "outdated") > 3.0);
}

#[test]
fn an_unfenced_old_leader_causes_split_brain() {
    // The leader is partitioned from its peers, but clients still reach it.
    let partition =
        json!([{ "fault": "cut", "at": "5s", "lasts": "8s", "from": ["leader:db"], "to": ["db"] }]);
    let lost_writes = |fencing: bool| {
        let run = run_store(&json!({ "fencing": fencing }), &partition);
        metric_value(&run, "writes_lost")
    };
    let unfenced_losses = lost_writes(false);
    let fenced_losses = lost_writes(true);
    assert!(unfenced_losses > 200.0, "{unfenced_losses}");
    assert!(fenced_losses < unfenced_losses, "{fenced_losses}");
}

#[test]
fn a_timeout_below_two_heartbeats_is_refused() {
    let replication = json!({ "mode": "leader-follower", "timeout": "300ms" });
    let scenario_json = json!({
        "v": 1,
        "nodes": { "users": { "kind": "client" }, "db": { "kind": "store", "replication": replication } },
        "workload": { "users": { "loop": "open", "to": "db", "rate": "1/s" } }
    });
    let error = runner::run(&Document::from_value(scenario_json).unwrap(), 1).unwrap_err();
    let message = error.to_string();
    assert!(message.contains("twice the heartbeat interval of 200ms"), "{message}");
}

#[test]
fn synchronous_replication_without_followers_gets_a_notice() {
    for kind in ["store", "database"] {
        for (replicas, acknowledge, expected) in
            [(1, "semi-sync", 1), (1, "sync", 1), (1, "async", 0), (2, "semi-sync", 0)]
        {
            let document = Document::from_value(json!({
                "v": 1, "duration": "5s",
                "nodes": {
                    "users": { "kind": "client" },
                    "db": { "kind": kind, "replication": { "mode": "leader-follower", "replicas": replicas, "acknowledge": acknowledge } }
                },
                "workload": { "users": { "loop": "open", "to": "db", "rate": "5/s" } }
            }));
            let plan = runner::plan(&document.unwrap()).unwrap();
            let notices = plan.notices.iter();
            let matching =
                notices.filter(|notice| notice.path == "nodes.db.replication.acknowledge");
            assert_eq!(matching.count(), expected, "{kind} {replicas} {acknowledge}");
        }
    }
}
