//! A replica's error rate also applies to what the other replicas ask of it.

use netsplit_scenario::editing::apply;
use netsplit_scenario::runner::run;
use netsplit_scenario::scenario::Document;
use serde_json::{Value, json};

use crate::measured::metric_value;

/// 1,000 measured writes to the node `db`.
fn writes_to(db: &Value) -> Document {
    Document::from_value(json!({
        "v": 1, "duration": "14s", "warm_up": "2s", "cool_down": "2s",
        "nodes": { "users": { "kind": "client" }, "db": db },
        "calls": { "users->db": { "timeout": "1s" } },
        "workload": { "users": { "loop": "open", "to": "db", "rate": "100/s", "arrivals": "constant", "mix": { "reads": "0%" } } }
    }))
    .unwrap()
}

fn store(replication: &Value) -> Document {
    writes_to(&json!({ "kind": "store", "replication": replication }))
}

fn availability(mut document: Document, rate: &str, failing: &[&str]) -> f64 {
    for part in failing {
        apply(&mut document, &format!("errors@{part}"), rate).unwrap();
    }
    metric_value(&run(&document, 1).unwrap(), "availability")
}

#[test]
fn no_write_succeeds_without_the_replicas_that_it_needs() {
    let raft = json!({ "mode": "raft", "first_leader": 1, "pre_vote": true });
    let mut forwarding = raft.clone();
    forwarding["follower_requests"] = json!("forward");
    for replication in [
        raft,
        forwarding,
        json!({ "mode": "paxos" }),
        json!({ "mode": "multi-paxos" }),
        json!({ "mode": "quorum", "write": 2 }),
        json!({ "mode": "leader-follower", "replicas": 3, "acknowledge": "sync" }),
    ] {
        assert!(availability(store(&replication), "100%", &[]) > 0.9, "{replication}");
        let served = availability(store(&replication), "100%", &["db/2", "db/3"]);
        assert_eq!(served, 0.0, "{replication}");
    }
}

#[test]
fn a_replicated_orchestrator_and_broker_need_their_followers() {
    let mut saga = writes_to(
        &json!({ "kind": "orchestrator", "replicas": 3, "steps": [{ "debit": "bank" }, { "credit": "bank" }] }),
    );
    saga.set("nodes.bank", json!({ "kind": "participant", "balance": 1_000_000 })).unwrap();
    assert!(availability(saga.clone(), "100%", &[]) > 0.9);
    assert_eq!(availability(saga, "100%", &["db/2", "db/3"]), 0.0);

    let mut events = writes_to(
        &json!({ "kind": "service", "handlers": { "any": [{ "publish": "orders", "to": "bus" }] } }),
    );
    events.set("nodes.mail", json!({ "kind": "service" })).unwrap();
    let bus = json!({ "kind": "broker", "replicated": { "replicas": 3, "min_in_sync_replicas": 2 }, "topics": { "orders": { "to": ["mail"] } } });
    events.set("nodes.bus", bus).unwrap();
    assert!(availability(events.clone(), "100%", &[]) > 0.9);
    assert_eq!(availability(events, "100%", &["bus/2", "bus/3"]), 0.0);
}

/// The tolerance is three standard deviations.
#[test]
fn a_replica_fails_its_ratio_once_per_request() {
    let all = json!({ "mode": "quorum", "write": 3, "timeout": "200ms" });
    let majority = json!({ "mode": "quorum", "write": 2, "timeout": "200ms" });
    for (replication, failing, expected) in [
        (&all, &["db/2"][..], 0.7),
        (&all, &["db/2", "db/3"], 0.7 * 0.7),
        (&all, &["db"], 0.7),
        // The coordinator succeeds, and so does one of the other two.
        (&majority, &["db/1", "db/2", "db/3"], 0.7 * (1.0 - 0.3 * 0.3)),
        (&json!({ "mode": "raft" }), &["db"], 0.7),
    ] {
        let served = availability(store(replication), "30%", failing);
        assert!((served - expected).abs() < 0.048, "{failing:?} of {replication}: {served}");
    }
}

#[test]
fn an_errors_fault_on_one_replica_does_the_same() {
    let mut document = store(&json!({ "mode": "quorum", "write": 3, "timeout": "200ms" }));
    document.intervene(json!({ "fault": "errors", "target": "db/3", "at": "2s", "duration": "5s", "ratio": "100%" }));
    assert!((availability(document, "0%", &[]) - 0.5).abs() < 0.005);
}

#[test]
fn a_caller_keeps_the_leader_that_has_answered() {
    let followers = json!({ "mode": "leader-follower", "replicas": 3, "acknowledge": "async" });
    let mut document = store(&followers);
    apply(&mut document, "warm_up", "0s").unwrap();
    assert_eq!(availability(document, "100%", &["db/2", "db/3"]), 1.0);
}

/// Without pre-vote, the failing replica would miss every heartbeat, and depose each leader. Once its errors end, it can lead again.
#[test]
fn a_replica_that_fails_everything_starts_no_election() {
    let mut saga = writes_to(
        &json!({ "kind": "orchestrator", "replicas": 3, "steps": [{ "debit": "bank" }, { "credit": "bank" }] }),
    );
    saga.set("nodes.bank", json!({ "kind": "participant", "balance": 1_000_000 })).unwrap();
    for document in [
        store(&json!({ "mode": "multi-paxos" })),
        store(&json!({ "mode": "raft", "pre_vote": false, "first_leader": 3 })),
        saga,
    ] {
        assert!(availability(document.clone(), "100%", &["db/3"]) > 0.99, "{}", document.value());
        let mut recovered = document;
        for target in ["db/1", "db/2", "db/3"] {
            recovered.intervene(json!({ "fault": "errors", "target": target, "at": "0s", "duration": "0.8s", "ratio": "100%" }));
        }
        assert!(availability(recovered, "0%", &[]) > 0.99);
    }
}
