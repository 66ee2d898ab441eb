//! End-to-end leader-follower tests: failover time, and data loss under each acknowledgement mode.

use serde_json::{Value, json};

use crate::measured::{holds, value};
use netsplit_model::runner::{self, Run};
use netsplit_model::scenario::Document;

/// Writes and reads of a store whose replicas are 20 ms apart.
fn store(replication: &Value, faults: &Value) -> Run {
    let mut mode = json!({ "mode": "leader-follower" });
    for (name, value) in replication.as_object().into_iter().flatten() {
        mode[name] = value.clone();
    }
    let value = json!({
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
    runner::run(&Document::from_value(value).unwrap(), 1).unwrap()
}

fn crash() -> Value {
    json!([{ "fault": "crash", "at": "8s", "lasts": "6s", "target": "leader:db" }])
}

#[test]
fn synchronous_replication_adds_the_latency_to_followers() {
    let p50 = |acknowledge: &str| {
        let run = store(&json!({ "acknowledge": acknowledge }), &json!([]));
        assert!(holds(&run, "linearizable") && holds(&run, "nothing-lost"));
        assert_eq!(value(&run, "availability"), 1.0);
        value(&run, "p99")
    };
    let [asynchronous, semi_sync, synchronous] = ["async", "semi-sync", "sync"].map(p50);
    assert!(asynchronous < 0.01, "{asynchronous}");
    assert!(
        semi_sync > 0.04 && synchronous > 0.04 && synchronous < 0.06,
        "{semi_sync} {synchronous}"
    );
}

#[test]
fn a_failover_takes_as_long_as_the_monitor_waits() {
    let run = store(&json!({ "timeout": "1s", "heartbeat": "100ms" }), &crash());
    let leaderless = value(&run, "leaderless");
    assert!((1.0..1.3).contains(&leaderless), "{leaderless}");
    assert_eq!(value(&run, "terms"), 2.0);
}

#[test]
fn a_failover_loses_writes_only_with_asynchronous_replication() {
    let lost = |acknowledge: &str| {
        let mode = json!({ "acknowledge": acknowledge, "lag": "100ms" });
        let run = store(&mode, &crash());
        assert_eq!(
            holds(&run, "nothing-lost"),
            value(&run, "writes_lost") == 0.0
        );
        value(&run, "writes_lost")
    };
    let [asynchronous, semi_sync, synchronous] = ["async", "semi-sync", "sync"].map(lost);
    assert!(
        (4.0..=17.0).contains(&asynchronous),
        "100 writes a second for 100 ms: {asynchronous}"
    );
    assert_eq!((semi_sync, synchronous), (0.0, 0.0));
}

#[test]
fn follower_reads_can_be_stale() {
    let stale = |reads: &str| {
        value(
            &store(&json!({ "reads": reads }), &json!([])),
            "stale_reads",
        )
    };
    assert_eq!(stale("leader"), 0.0);
    assert!(stale("any") > 0.01);
    let run = store(&json!({ "reads": "any" }), &json!([]));
    let lag = value(&run, "replication_lag");
    assert!((0.02..0.03).contains(&lag), "{lag}");
}

/// Returning users read from any replica, and replication is delayed by 100 ms.
fn sessions(reads: &Value, faults: &Value) -> Run {
    let mut mode =
        json!({ "mode": "leader-follower", "lag": "100ms", "heartbeat": "100ms", "timeout": "1s" });
    for (name, value) in reads.as_object().into_iter().flatten() {
        mode[name] = value.clone();
    }
    let value = json!({
        "v": 1, "duration": "20s", "warm_up": "1s", "cool_down": "1s",
        "nodes": {
            "users": { "kind": "client" },
            "app": { "kind": "service", "handlers": { "any": [{ "call": "db" }] } },
            "db": { "kind": "store", "replication": mode }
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
    runner::run(&Document::from_value(value).unwrap(), 1).unwrap()
}

#[test]
fn each_read_mode_has_its_guarantees_and_latency() {
    let kept = |reads: &Value| {
        let run = sessions(reads, &json!([]));
        let verdicts = ["read-your-writes", "monotonic-reads", "causal-reads"];
        (verdicts.map(|id| holds(&run, id)), run)
    };
    let (guarantees, any) = kept(&json!({ "reads": "any" }));
    assert_eq!(guarantees, [false; 3]);
    let (guarantees, own_writes) = kept(&json!({ "reads": "own-writes" }));
    assert_eq!(guarantees, [true, false, false]);
    let (guarantees, causal) = kept(&json!({ "reads": "causal" }));
    assert_eq!(guarantees, [true; 3]);
    let (guarantees, leader) = kept(&json!({ "reads": "leader" }));
    assert_eq!(guarantees, [true; 3]);
    let (_, waiting) = kept(&json!({ "reads": "causal", "wait": "200ms" }));
    assert!(holds(&waiting, "causal-reads"));
    let stale = [&any, &own_writes, &causal, &leader].map(|run| value(run, "stale_reads"));
    assert!(
        stale.is_sorted_by(|previous, next| previous > next),
        "{stale:?}"
    );
    assert_eq!(stale[3], 0.0);
    assert!(value(&waiting, "p99") > 0.05 && value(&causal, "p99") < 0.02);
}

#[test]
fn bounded_staleness_holds_while_the_leader_is_unreachable() {
    let cut =
        json!([{ "fault": "cut", "at": "8s", "lasts": "4s", "from": ["db/1"], "to": ["db/3"] }]);
    let outdated = |bound: &str| {
        let run = sessions(&json!({ "reads": "bounded", "bound": bound }), &cut);
        assert!(holds(&run, "bounded-staleness"));
        value(&run, "outdated")
    };
    let (short, long) = (outdated("250ms"), outdated("2s"));
    assert!(short > 0.05 && short <= 0.25, "{short}");
    assert!(long > 1.0 && long <= 2.0, "{long}");
    let any = sessions(&json!({ "reads": "any" }), &cut);
    assert!(value(&any, "outdated") > 3.0);
}

#[test]
fn an_unfenced_old_leader_causes_split_brain() {
    // The leader is partitioned from its peers, but clients still reach it.
    let cut =
        json!([{ "fault": "cut", "at": "5s", "lasts": "8s", "from": ["leader:db"], "to": ["db"] }]);
    let lost = |fencing: bool| {
        let run = store(&json!({ "fencing": fencing }), &cut);
        value(&run, "writes_lost")
    };
    let (split, fenced) = (lost(false), lost(true));
    assert!(split > 200.0, "{split}");
    assert!(fenced < split, "{fenced}");
}

#[test]
fn a_timeout_below_two_heartbeats_is_refused() {
    let mode = json!({ "mode": "leader-follower", "timeout": "300ms" });
    let value = json!({
        "v": 1,
        "nodes": { "users": { "kind": "client" }, "db": { "kind": "store", "replication": mode } },
        "workload": { "users": { "loop": "open", "to": "db", "rate": "1/s" } }
    });
    let refused = runner::run(&Document::from_value(value).unwrap(), 1).unwrap_err();
    let message = refused.to_string();
    assert!(
        message.contains("twice the heartbeat interval of 200ms"),
        "{message}"
    );
}

#[test]
fn waiting_for_a_follower_without_one_gets_a_notice() {
    for kind in ["store", "database"] {
        for (replicas, acknowledge, expected) in [
            (1, "semi-sync", 1),
            (1, "sync", 1),
            (1, "async", 0),
            (2, "semi-sync", 0),
        ] {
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
            assert_eq!(
                matching.count(),
                expected,
                "{kind} {replicas} {acknowledge}"
            );
        }
    }
}
