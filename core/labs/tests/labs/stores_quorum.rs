//! End-to-end quorum store tests: local quorums, utilisation and notices.

use netsplit_base::params::Issues;
use netsplit_scenario::runner::{self, Run};
use netsplit_scenario::scenario::Document;
use serde_json::{Value, json};

/// Runs three replicas in each of two regions that are 50 ms apart. Users call the nearest replica.
fn run_two_regions(quorums: &Value, clients: &[&str]) -> Result<Run, Issues> {
    let mut replication = json!({ "mode": "quorum", "replicas": 6 });
    let fields = replication.as_object_mut().unwrap();
    fields.extend(quorums.as_object().unwrap().clone());
    let mut scenario_json = json!({
        "v": 1, "duration": "5s", "warm_up": "1s",
        "nodes": { "db": { "kind": "store", "zones": ["eu/a", "us/a"], "replication": replication } },
        "network": { "latency": "exp(1ms)", "wide": "50ms" }
    });
    for client in clients {
        scenario_json["nodes"][client] = json!({ "kind": "client", "zone": format!("{client}/a") });
        scenario_json["calls"][format!("{client}->db")] = json!({ "balance": "nearest" });
        scenario_json["workload"][client] =
            json!({ "loop": "open", "to": "db", "rate": "100/s", "mix": { "keys": 3 } });
    }
    runner::run(&Document::from_value(scenario_json).unwrap(), 1)
}

fn metric(run: &Run, id: &str) -> f64 {
    run.summary.metric(id).unwrap().value.unwrap()
}

#[test]
fn local_quorums_are_fresh_and_wait_for_no_other_region() {
    let local_run = run_two_regions(&json!({ "local": true }), &["eu"]).unwrap();
    assert!(metric(&local_run, "p99") < 0.02);
    assert_eq!(metric(&local_run, "stale_reads"), 0.0);
    let global_run = run_two_regions(&json!({ "write": 4, "read": 3 }), &["eu"]).unwrap();
    assert!(metric(&global_run, "p99") > 0.1);
}

#[test]
fn local_quorums_miss_recent_writes_from_other_regions() {
    let local_run = run_two_regions(&json!({ "local": true }), &["eu", "us"]).unwrap();
    assert!(metric(&local_run, "stale_reads") > 0.05);
}

#[test]
fn a_region_with_too_few_replicas_is_refused() {
    let issues =
        run_two_regions(&json!({ "replicas": 5, "write": 3, "local": true }), &["eu"]).unwrap_err();
    let expected = "nodes.db.replication.write: expected a local quorum of 1 to 2 (the number of replicas in us), found 3";
    assert_eq!(issues.to_string(), expected);
}

/// Each replica spends 10 ms of its only thread on every read.
#[test]
fn a_store_without_faults_has_model_limits_only_near_its_capacity() {
    for (rate, expected_notices) in [(50, 0), (90, 2)] {
        let scenario_json = json!({
            "v": 1, "duration": "5s", "warm_up": "1s",
            "nodes": {
                "users": { "kind": "client" },
                "db": { "kind": "store", "threads": 1, "read": "10ms", "replication": { "mode": "quorum", "coordinators": 1 } }
            },
            "workload": { "users": { "loop": "open", "to": "db", "rate": rate, "arrivals": "constant", "mix": { "reads": "100%" } } }
        });
        let run = runner::run(&Document::from_value(scenario_json).unwrap(), 1).unwrap();
        let utilisation = run.summary.nodes[0].utilisation.unwrap();
        assert!((100.0 * utilisation - f64::from(rate)).abs() < 1.0);
        let notices = run.summary.notices.iter();
        let model_limits = notices.filter(|notice| notice.starts_with("Model limit"));
        assert_eq!(model_limits.count(), expected_notices);
    }
}
