//! End-to-end Multi-Paxos tests: safety with any intersecting quorums, and rejection of invalid quorum sizes.

use netsplit_base::summary::CheckOutcome;
use netsplit_scenario::runner::{self, Run};
use netsplit_scenario::scenario::Document;
use serde_json::{Value, json};

const INVARIANTS: [&str; 4] =
    ["election-safety", "leader-completeness", "state-machine-safety", "linearizable"];

fn store_scenario(replication: &Value, faults: &Value) -> Document {
    let scenario_json = json!({
        "v": 1, "duration": "9s", "warm_up": "1s",
        "nodes": {
            "db": { "kind": "store", "replication": replication },
            "users": { "kind": "client" }
        },
        "calls": { "users->db": { "timeout": "500ms", "retry": { "attempts": 3 } } },
        "network": { "latency": "exp(2ms)", "links": { "db->db": { "transport": "datagram" } } },
        "workload": { "users": { "loop": "open", "to": "db", "rate": "40/s", "mix": { "reads": "20%", "keys": 5 } } },
        "faults": faults
    });
    Document::from_value(scenario_json).unwrap()
}

fn run(replication: &Value, faults: &Value, seed: u32) -> Run {
    runner::run(&store_scenario(replication, faults), seed).unwrap()
}

#[test]
fn invariants_hold_under_crashes_and_partitions() {
    let faults = json!([
        { "fault": "crash", "at": "2s", "lasts": "1s", "target": "leader:db" },
        { "fault": "cut", "at": "4s", "lasts": "1s", "from": ["leader:db"] },
        { "fault": "crash", "at": "6s", "lasts": "500ms", "target": "db/1" },
        { "fault": "crash", "at": "6s", "lasts": "700ms", "target": "db/2" }
    ]);
    for quorum in [2, 3, 4] {
        let replication = json!({ "mode": "multi-paxos", "replicas": 5, "commit_quorum": quorum });
        for seed in 1..=8 {
            let summary = run(&replication, &faults, seed).summary;
            for id in INVARIANTS {
                let mut verdicts = summary.verdicts.iter();
                let verdict = verdicts.find(|verdict| verdict.id == id).unwrap();
                assert_eq!(verdict.holds, CheckOutcome::Yes, "{quorum}, {seed}: {}", verdict.says);
            }
            let availability = summary.metric("availability").unwrap().value.unwrap();
            assert!(availability > 0.8, "{quorum}, {seed}: {availability}");
        }
    }
}

#[test]
fn non_intersecting_quorums_are_rejected_with_the_allowed_sizes() {
    for (quorums, path, expected_message) in [
        (
            json!({ "commit_quorum": 2, "election_quorum": 3 }),
            "election_quorum",
            "expected an election quorum of at least 4, found 3",
        ),
        (
            json!({ "commit_quorum": 6 }),
            "commit_quorum",
            "expected a quorum size of 1 to 5 (the number of replicas), found 6",
        ),
    ] {
        let mut replication = json!({ "mode": "multi-paxos", "replicas": 5 });
        let fields = replication.as_object_mut().unwrap();
        fields.extend(quorums.as_object().unwrap().clone());
        let problem = runner::run(&store_scenario(&replication, &json!([])), 1);
        let problem = problem.unwrap_err().to_string();
        assert!(
            problem.contains(&format!("nodes.db.replication.{path}: {expected_message}")),
            "{problem}"
        );
    }
}
