//! Tests that the cause of one run's result is followed to its root, and blames no bystander.

use netsplit_analysis::diagnosis::CauseChain;
use netsplit_scenario::cause::{Delay, Mechanism};
use netsplit_tests::labs;
use serde_json::{Value, json};

use super::parts::profile;
use super::{database, design, document, service};

fn explain(scenario: &Value, id: &str) -> CauseChain {
    profile(&labs::run(&document(scenario), 1)).explain(id).expect("the cause is known")
}

fn assert_explains(scenario: &Value, id: &str, expected: &str) {
    let text = explain(scenario, id).text.to_string();
    assert!(text.contains(expected), "expected {expected:?}, found {text:?}");
}

/// A design in which `app` calls `target` with a policy.
fn calling(target: &Value, policy: &Value) -> Value {
    let mut scenario = design(&json!([{ "call": "target" }]), target);
    scenario["calls"] = json!({ "app->target": policy });
    scenario
}

fn crashes(targets: &[&str], scope: &str) -> Value {
    let crash = |target| json!({ "fault": "crash", "scope": scope, "target": target, "at": "3s" });
    targets.iter().map(crash).collect()
}

#[test]
fn a_queue_is_followed_to_the_paused_node_that_holds_its_threads() {
    let mut scenario = calling(&service(&json!([{ "call": "bank" }])), &json!({}));
    scenario["nodes"]["bank"] = service(&json!([{ "work": "5ms" }]));
    scenario["nodes"]["app"]["concurrency"] = json!(4);
    scenario["calls"]["users->app"] = json!({ "timeout": "500ms" });
    scenario["faults"] =
        json!([{ "fault": "pause", "target": "bank", "at": "2s", "duration": "5s" }]);
    let chain = explain(&scenario, "availability");
    assert_eq!(
        chain.text.to_string(),
        "bank is paused, so calls to target wait for it and hold all 4 threads of app. As a result, requests wait in app's queue and time out after 500 ms."
    );
    let mechanisms: Vec<_> = chain.causes.iter().map(|cause| cause.mechanism).collect();
    let queue = Mechanism::TimedOut(Delay::Queue);
    assert_eq!(
        mechanisms,
        [Mechanism::Spent(Delay::Pause), Mechanism::HeldThreads, queue, Mechanism::CallTimeout]
    );
    assert_eq!(explain(&scenario, "worst_second").text, chain.text);
}

#[test]
fn a_queue_is_blamed_on_the_cpu_only_if_that_is_saturated() {
    for (cores, is_blamed) in [(1, true), (8, false)] {
        let mut target = service(&json!([{ "work": "150ms" }]));
        target["concurrency"] = json!(2);
        target["queue"] = json!(2);
        target["cpu"] = json!({ "cores": cores });
        let text = explain(&calling(&target, &json!({})), "availability").text.to_string();
        assert_eq!(text.starts_with("target runs out of CPU,"), is_blamed, "{text}");
        assert!(text.contains("ll 2 threads of target are busy"), "{text}");
    }
}

#[test]
fn a_lost_quorum_is_named_with_its_count() {
    let paxos =
        json!({ "mode": "multi-paxos", "replicas": 5, "commit_quorum": 4, "election_quorum": 2 });
    let raft = json!({ "mode": "raft", "replicas": 5 });
    let targets = ["target/1", "target/2", "target/3"];
    for (replication, down, expected) in [
        (raft, 3, "target has no majority: 3 of its 5 replicas are down"),
        (paxos, 2, "target has no commit quorum: 2 of its 5 replicas are down"),
    ] {
        for scope in ["process", "host"] {
            let store = json!({ "kind": "store", "replication": replication });
            let mut scenario = calling(&store, &json!({ "timeout": "300ms" }));
            scenario["faults"] = crashes(&targets[..down], scope);
            assert_explains(&scenario, "availability", expected);
        }
    }
}

#[test]
fn a_leader_that_fences_itself_is_not_a_slow_failover() {
    let replication =
        json!({ "mode": "leader-follower", "replicas": 3, "timeout": "1s", "fencing": true });
    let store = json!({ "kind": "store", "zones": ["eu/a", "eu/b", "eu/c", "eu/monitor"], "replication": replication });
    let mut scenario = calling(&store, &json!({ "timeout": "1s" }));
    scenario["nodes"]["users"]["zone"] = json!("home/a");
    scenario["faults"] = crashes(&["zone:eu/monitor"], "process");
    assert_explains(&scenario, "availability", "The leader of target fences itself");
}

#[test]
fn a_retry_limit_is_named_only_if_it_denies_the_retry() {
    let flaky = service(&json!([{ "wait": "1s" }, { "fail": { "503": "50%" } }]));
    for (minimum, is_named) in [(1, true), (1000, false)] {
        let retry = json!({ "attempts": 3, "active": { "minimum": minimum, "ratio": "0%" } });
        let text =
            explain(&calling(&flaky, &json!({ "retry": retry })), "availability").text.to_string();
        assert_eq!(text.contains("the retry limit on calls to target denies"), is_named, "{text}");
    }
}

#[test]
fn a_wait_for_a_hot_row_is_not_disk_time() {
    let mut store = database("0ms");
    store["fsync"] = json!("45ms");
    store["transactions"]["pay"] = json!([{ "write": { "paid": "paid + 1" } }]);
    let mut scenario = design(&json!([{ "transaction": "pay", "at": "target" }]), &store);
    scenario["workload"]["users"]["arrivals"] = json!("poisson");
    assert_explains(&scenario, "p99", "waiting for a lock at target");
}

#[test]
fn a_torn_saga_names_its_step() {
    let charge = json!({ "transaction": "pay", "at": "bank" });
    let slow = json!([{ "work": "uniform(1ms, 130ms)" }, charge]);
    let rejecting = json!([charge, { "fail": { "400": "20%" } }]);
    for (handler, expected) in [
        (
            slow,
            "pay is still working when calls from target time out after 100 ms, and pay is not idempotent",
        ),
        (rejecting, "pay commits a saga step and then rejects it"),
    ] {
        let step = json!({ "call": "pay", "endpoint": "charge", "compensate": "pay", "compensate_endpoint": "refund", "idempotent": false });
        let mut scenario = calling(&json!({ "kind": "orchestrator", "steps": [step] }), &json!({}));
        let refund = json!([{ "transaction": "refund", "at": "bank" }]);
        scenario["nodes"]["pay"] =
            json!({ "kind": "service", "handlers": { "charge": handler, "refund": refund } });
        scenario["nodes"]["bank"] = database("0ms");
        scenario["nodes"]["bank"]["transactions"]["refund"] =
            json!([{ "write": { "paid": "paid - 1" } }]);
        scenario["calls"]["target->pay"] =
            json!({ "timeout": "100ms", "retry": { "attempts": 3 } });
        assert_explains(&scenario, "all-or-compensated", expected);
    }
}

#[test]
fn a_step_without_a_compensation_is_followed_to_the_rollback() {
    let steps = json!([{ "transaction": "pay", "at": "bank" }, { "call": "ship" }]);
    let mut scenario = calling(&json!({ "kind": "orchestrator", "steps": steps }), &json!({}));
    scenario["nodes"]["bank"] = database("0ms");
    scenario["nodes"]["ship"] = service(&json!([{ "fail": { "400": "30%" } }]));
    let expected = "ship rejects its step, and the saga step at bank is never undone";
    assert_explains(&scenario, "all-or-compensated", expected);
}

#[test]
fn a_follower_that_no_saga_waits_for_is_not_blamed() {
    let saga = json!({ "kind": "orchestrator", "timeout": "200ms", "steps": [{ "transaction": "pay", "at": "bank" }] });
    let mut scenario = calling(&saga, &json!({}));
    scenario["nodes"]["bank"] = database("0ms");
    scenario["nodes"]["bank"]["rows"] = json!(1000);
    scenario["nodes"]["bank"]["fsync"] = json!("400ms");
    scenario["nodes"]["bank"]["replication"] =
        json!({ "mode": "raft", "replicas": 5, "first_leader": 1, "election_timeout": "2s" });
    scenario["workload"]["users"]["rate"] = json!("4/s");
    scenario["faults"] = crashes(&["bank/5"], "process");
    assert_explains(&scenario, "availability", "The disk (fsync) of bank is too slow");
}

#[test]
fn a_saga_whose_participant_cannot_log_is_not_rejected() {
    let saga = json!({ "kind": "orchestrator", "timeout": "200ms", "attempts": 2, "steps": [{ "debit": "a" }, { "credit": "b" }] });
    let mut scenario = calling(&saga, &json!({}));
    scenario["nodes"]["a"] = json!({ "kind": "participant" });
    scenario["nodes"]["b"] = json!({ "kind": "participant", "store": "log" });
    scenario["nodes"]["log"] = json!({ "kind": "store", "replication": { "mode": "quorum", "write": 3, "coordinators": 1 } });
    scenario["faults"] =
        json!([{ "fault": "crash", "target": "log/2", "at": "2s", "duration": "3s" }]);
    assert_explains(&scenario, "availability", "log has no quorum: 1 of its 3 replicas is down");
}

#[test]
fn late_duplicates_are_blamed_on_neither_a_clock_nor_the_quorums() {
    let store =
        json!({ "kind": "store", "replication": { "mode": "quorum", "read": 3, "write": 3 } });
    let mut scenario = calling(&store, &json!({ "timeout": "100ms", "retry": { "attempts": 3 } }));
    scenario["workload"]["users"]["mix"] = json!({ "reads": "50%", "keys": 2 });
    scenario["faults"] = json!([
        { "fault": "latency", "from": ["app"], "to": ["target/1"], "at": "0s", "add": "300ms" },
        { "fault": "clock", "target": "target/3", "at": "0s", "offset": "1ms" },
    ]);
    let profile = profile(&labs::run(&document(&scenario), 1));
    let parts = profile.parts(netsplit_scenario::cause::Harm::StaleReads);
    let mechanisms: Vec<_> = parts.map(|part| part.cause.mechanism).collect();
    assert!(mechanisms.len() > 3, "{mechanisms:?}");
    assert!(mechanisms.iter().all(|found| *found == Mechanism::DelayedWrite), "{mechanisms:?}");
}
