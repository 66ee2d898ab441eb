//! Session verdicts of simulated stores.

use netsplit_base::summary::{CheckOutcome, Summary};
use netsplit_scenario::runner;
use netsplit_scenario::scenario::Document;
use serde_json::{Value, json};

/// Returns the read-your-writes and monotonic-reads verdicts for users who share a few keys on replicas 50 ms apart.
fn session_verdicts(replication: &Value, balance: &str, workload: &Value) -> [CheckOutcome; 2] {
    verdicts_of(&scenario(replication, balance, workload))
}

fn scenario(replication: &Value, balance: &str, workload: &Value) -> Value {
    let mut workload = workload.clone();
    workload["to"] = json!("db");
    workload["mix"] = json!({ "reads": "70%", "keys": 5 });
    json!({
        "v": 1, "duration": "10s",
        "nodes": {
            "users": { "kind": "client", "zone": "eu/a" },
            "db": { "kind": "store", "replication": replication, "zones": ["eu/a", "us/a", "asia/a"] }
        },
        "calls": { "users->db": { "balance": balance } },
        "network": { "wide": "50ms" },
        "workload": { "users": workload },
        "objectives": [{ "want": "read-your-writes" }, { "want": "monotonic-reads" }]
    })
}

fn verdicts_of(value: &Value) -> [CheckOutcome; 2] {
    let run = runner::run(&Document::from_value(value.clone()).unwrap(), 1).unwrap();
    ["read-your-writes", "monotonic-reads"].map(|id| {
        let mut verdicts = run.summary.verdicts.iter();
        let verdict = verdicts.find(|verdict| verdict.id == id).unwrap();
        assert_eq!(verdict.evidence.is_some(), verdict.holds == CheckOutcome::No);
        verdict.holds
    })
}

fn closed_loop_workload() -> Value {
    json!({ "loop": "closed", "users": 10, "think": "10ms" })
}

#[test]
fn switching_replicas_can_violate_session_guarantees() {
    let multi_leader = json!({ "mode": "multi-leader", "lag": "500ms" });
    assert_eq!(
        session_verdicts(&multi_leader, "random", &closed_loop_workload()),
        [CheckOutcome::No; 2]
    );
    assert_eq!(
        session_verdicts(&multi_leader, "nearest", &closed_loop_workload()),
        [CheckOutcome::Yes; 2]
    );
    let follower_reads = json!({ "mode": "leader-follower", "reads": "any", "lag": "500ms" });
    assert_eq!(
        session_verdicts(&follower_reads, "random", &closed_loop_workload()),
        [CheckOutcome::No; 2]
    );
    let leader_reads = json!({ "mode": "leader-follower", "reads": "leader", "lag": "500ms" });
    assert_eq!(
        session_verdicts(&leader_reads, "random", &closed_loop_workload()),
        [CheckOutcome::Yes; 2]
    );
}

#[test]
fn every_replicated_store_can_provide_session_guarantees() {
    let modes = [
        json!({ "mode": "leader-follower", "reads": "any" }),
        json!({ "mode": "raft", "reads": "any", "election_timeout": "3s" }),
        json!({ "mode": "quorum", "write": 1, "read": 1 }),
        json!({ "mode": "multi-leader" }),
    ];
    for mode in modes {
        let mut scenario_json = scenario(&mode, "random", &closed_loop_workload());
        scenario_json["network"]["links"] = json!({ "db->db": { "latency": "exp(200ms)" } });
        assert_eq!(verdicts_of(&scenario_json), [CheckOutcome::No; 2], "{mode}");
        let replication = &mut scenario_json["nodes"]["db"]["replication"];
        if mode["reads"].is_null() {
            replication["sessions"] = json!(true);
        } else {
            replication["reads"] = json!("causal");
        }
        assert_eq!(
            verdicts_of(&scenario_json),
            [CheckOutcome::Yes; 2],
            "{replication}",
            replication = scenario_json["nodes"]["db"]["replication"]
        );
    }
}

#[test]
fn a_state_timeline_shows_how_long_each_guarantee_held() {
    let summary = |mode: &Value, slos: &Value| {
        let mut scenario_json = scenario(mode, "random", &closed_loop_workload());
        scenario_json["objectives"] = slos.clone();
        let document = Document::from_value(scenario_json).unwrap();
        runner::run(&document, 1).unwrap().summary
    };
    let guarantee_rows_of = |summary: &Summary| {
        let mut timelines = summary.state_timelines.iter();
        let guarantees = timelines.find(|timeline| timeline.id == "guarantees");
        guarantees.map_or_else(Vec::new, |guarantees| guarantees.rows.clone())
    };
    let objectives = json!([{ "want": "read-your-writes" }, { "want": "monotonic-reads" }]);
    let lagging_run = summary(&json!({ "mode": "multi-leader", "lag": "500ms" }), &objectives);
    assert_eq!(guarantee_rows_of(&lagging_run).len(), 3);
    for row in guarantee_rows_of(&lagging_run) {
        let mut verdicts = lagging_run.verdicts.iter();
        let verdict = verdicts.find(|verdict| verdict.name == row.label).unwrap();
        let violated_at = verdict.evidence.as_ref().unwrap().at;
        let intervals: Vec<_> = row.spans.iter().map(|span| (span.from, span.to)).collect();
        assert_eq!(intervals, [(0.0, violated_at), (violated_at, 10.0)], "{}", row.label);
    }
    let single_node = json!({ "mode": "single" });
    for (slos, count) in [(objectives, 3), (json!([{ "want": "linearizable" }]), 1), (json!([]), 0)]
    {
        let rows = guarantee_rows_of(&summary(&single_node, &slos));
        let unbroken_rows = rows.iter().filter(|row| row.spans.len() == 1).count();
        assert_eq!((rows.len(), unbroken_rows), (count, count), "{slos}");
    }
}

#[test]
fn session_guarantees_are_undecided_without_sessions() {
    let open_loop = json!({ "loop": "open", "rate": "50/s" });
    let multi_leader = json!({ "mode": "multi-leader", "lag": "500ms" });
    assert_eq!(session_verdicts(&multi_leader, "random", &open_loop), [CheckOutcome::Undecided; 2]);
}

#[test]
fn the_linear_budget_decides_long_runs_of_many_users() {
    for (users, keys) in [(5, 2), (50, 10), (200, 500)] {
        let scenario_json = json!({
            "v": 1, "duration": "16s",
            "nodes": { "users": { "kind": "client" }, "db": { "kind": "store", "replication": { "mode": "leader-follower", "reads": "causal", "lag": "50ms" } } },
            "network": { "latency": "exp(5ms)" },
            "workload": { "users": { "loop": "open", "to": "db", "rate": "400/s", "users": users, "mix": { "reads": "60%", "keys": keys } } }
        });
        let run = runner::run(&Document::from_value(scenario_json).unwrap(), 1).unwrap();
        assert_eq!(
            run.summary.verdict("sequential").unwrap().holds,
            CheckOutcome::Yes,
            "{users} users"
        );
    }
}
