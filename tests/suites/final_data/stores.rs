//! Tests that the `nothing-lost` verdict agrees with the final data in every store mode, both during and after faults.
//!
//! Users write each key once. Long after the faults, one auditor for each key reads it back.

use std::collections::{BTreeMap, BTreeSet};

use netsplit_base::summary::CheckOutcome;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::recording::{ClientRequest, Recording};
use netsplit_engine::vocabulary::{Observed, ReplicaRole, Verb};
use netsplit_scenario::evaluation;
use netsplit_tests::dice::Dice;
use netsplit_tests::labs;
use rayon::prelude::*;
use serde_json::{Value, json};

use super::Agreement;
use super::design::{double_failover_faults, millis, push, random_temporary_fault};
use crate::sample::{Sample, property_test};

/// The time at which traffic stops, in milliseconds. Every fault starts before it.
pub(super) const TRAFFIC_END_MS: u32 = 3000;
/// The time at which the audit starts, in milliseconds.
pub(super) const AUDIT_START_MS: u32 = 7000;

const REPLICATION_MODES: [&str; 11] = [
    r#"{ "mode": "single" }"#,
    r#"{ "mode": "single", "durability": "memory" }"#,
    r#"{ "mode": "leader-follower", "heartbeat": "100ms", "timeout": "400ms", "lag": "300ms" }"#,
    r#"{ "mode": "leader-follower", "heartbeat": "100ms", "timeout": "400ms", "acknowledge": "semi-sync" }"#,
    r#"{ "mode": "leader-follower", "heartbeat": "100ms", "timeout": "400ms", "acknowledge": "sync", "fencing": true }"#,
    r#"{ "mode": "raft" }"#,
    r#"{ "mode": "multi-paxos" }"#,
    r#"{ "mode": "paxos" }"#,
    r#"{ "mode": "quorum", "write": 2, "read": 2 }"#,
    r#"{ "mode": "quorum", "write": 1, "read": 2, "anti_entropy": "200ms" }"#,
    r#"{ "mode": "multi-leader", "lag": "0s", "exchange": "200ms" }"#,
];

fn random_store_scenario(seed: u32) -> Value {
    let mut rng = Dice::new(u64::from(seed));
    let mode: Value =
        serde_json::from_str(REPLICATION_MODES[seed as usize % REPLICATION_MODES.len()])
            .expect("JSON");
    let mode_name = mode["mode"].as_str().expect("a mode");
    let has_leader = ["leader-follower", "raft", "multi-paxos"].contains(&mode_name);
    let fault_targets: &[&str] = match mode_name {
        "single" => &["db"],
        _ if has_leader => &["db/1", "db/2", "db/3", "leader:db", "leader:db"],
        _ => &["db/1", "db/2", "db/3"],
    };
    let is_database = has_leader && rng.chance(0.5);
    let kind = if is_database { "database" } else { "store" };
    let mut scenario = json!({
        "v": 1, "warm_up": "0s", "cool_down": "0s", "faults": [],
        "nodes": {
            "db": { "kind": kind, "replication": mode, "fsync": "exp(10ms)" },
            // The verdict checks an unreplicated or Paxos store only if another store, such as this quorum store, enables it.
            "other": { "kind": "store", "replication": { "mode": "quorum" } },
            "users": { "kind": "client" },
        },
        "network": { "latency": "exp(3ms)" },
        "calls": { "users->db": { "timeout": "300ms" } },
        "workload": { "users": {
            "loop": "open", "to": "db", "rate": "0.001/s", "spike": { "rate": "20/s", "at": "0s", "lasts": millis(TRAFFIC_END_MS) },
            "mix": { "reads": "0%", "keys": 100_000 },
        } },
        "objectives": [{ "want": "nothing-lost" }],
    });
    let faults = &mut scenario["faults"];
    for _ in 0..rng.between(1, 3) {
        let target = rng.pick(fault_targets);
        push(faults, random_temporary_fault(&mut rng, target, TRAFFIC_END_MS - 100));
    }
    if has_leader && rng.chance(0.6) {
        for fault in double_failover_faults(&mut rng, "leader:db") {
            push(faults, fault);
        }
    }
    if rng.chance(0.3) {
        let target = rng.pick(fault_targets);
        let at = millis(rng.between(1500, TRAFFIC_END_MS - 50));
        let lost_host = json!({ "fault": "crash", "scope": "host", "target": target, "at": at });
        push(faults, lost_host);
    }
    scenario
}

pub(super) fn add_auditor(scenario: &mut Value, key: u32) {
    let name = format!("auditor{key}");
    scenario["nodes"][&name] = json!({ "kind": "client" });
    scenario["calls"][format!("{name}->db")] =
        json!({ "timeout": "300ms", "retry": { "attempts": 3 } });
    scenario["workload"][name] = json!({
        "loop": "open", "to": "db", "rate": "0.001/s", "arrivals": "constant",
        "spike": { "rate": "3/s", "at": millis(AUDIT_START_MS), "lasts": "1s" },
        "mix": { "reads": "100%", "keys": 1, "first": key },
    });
}

/// The recording of a run that ends at `end`, and its verdict.
fn run_until(scenario: &Value, seed: u32, end: u32) -> (Recording, CheckOutcome) {
    let mut scenario = scenario.clone();
    scenario["duration"] = millis(end);
    let document = labs::document(scenario);
    let plan = labs::plan(&document).expect("a valid scenario");
    let recording = labs::record(&document, seed);
    let verdicts =
        evaluation::check(&EvaluationContext::new(&plan, &recording), &|id| id == "nothing-lost");
    (recording, verdicts[0].holds)
}

pub(super) fn write_requests(recording: &Recording) -> impl Iterator<Item = &ClientRequest> {
    let requests = recording.operations.iter();
    requests.filter(|request| request.kind != Verb::Read)
}

/// Whether a replica is promoted after the judged run ends. If it is a deposed leader, its lost writes reappear.
fn may_restore_writes(judged: &Recording, audit: &Recording) -> bool {
    let mut later_observations =
        audit.observations.iter().filter(|observation| observation.at > judged.end);
    later_observations.any(|observation| {
        matches!(observation.what, Observed::Became { role: ReplicaRole::Leader, .. })
    })
}

fn compare_with_audit(
    holds: CheckOutcome,
    [judged, audit]: [&Recording; 2],
    mode: &Value,
) -> Agreement {
    let mut final_values = BTreeMap::<u32, BTreeSet<u32>>::new();
    for request in &audit.operations {
        let is_during_audit = request.arrived.0 >= u64::from(AUDIT_START_MS) * 1_000_000;
        if request.kind == Verb::Read && request.is_success() && is_during_audit {
            final_values.entry(request.key).or_default().insert(request.value);
        }
    }
    let mut is_lost = false;
    let mut is_unknown = false;
    for write in write_requests(judged).filter(|write| write.is_success()) {
        let is_only_write =
            write_requests(audit).filter(|other| other.key == write.key).count() == 1;
        match final_values.get(&write.key) {
            Some(values) if is_only_write => is_lost |= !values.contains(&write.value),
            // An unreadable single store has lost its only host. An unreadable replicated store may merely lack a leader.
            None if final_values.is_empty() && mode == "single" => is_lost = true,
            Some(_) | None => is_unknown = true,
        }
    }
    match (holds, is_lost) {
        (CheckOutcome::Undecided, _) => Agreement::Inconclusive,
        (_, false) if final_values.is_empty() => Agreement::Unverified,
        (CheckOutcome::Yes, false) => Agreement::TruePass,
        (CheckOutcome::Yes, true) => Agreement::FalsePass,
        (CheckOutcome::No, true) => Agreement::TrueAlarm,
        (CheckOutcome::No, false)
            if is_unknown || mode == "leader-follower" && may_restore_writes(judged, audit) =>
        {
            Agreement::Unverified
        }
        (CheckOutcome::No, false) => Agreement::FalseAlarm,
    }
}

/// Checks the design generated from `seed` twice: when traffic stops and when the system is idle. Prints the scenario on failure.
fn check_seed(seed: u32) -> [Agreement; 2] {
    let mut scenario = random_store_scenario(seed);
    let (traffic, _) = run_until(&scenario, seed, TRAFFIC_END_MS);
    for write in write_requests(&traffic) {
        add_auditor(&mut scenario, write.key);
    }
    let (audit, _) = run_until(&scenario, seed, AUDIT_START_MS + 2000);
    let mode = &scenario["nodes"]["db"]["replication"]["mode"];
    [TRAFFIC_END_MS, AUDIT_START_MS].map(|end| {
        let (judged, holds) = run_until(&scenario, seed, end);
        let agreement = compare_with_audit(holds, [&judged, &audit], mode);
        if matches!(agreement, Agreement::FalsePass | Agreement::FalseAlarm) {
            println!("seed {seed}, {end} ms: {agreement:?}\n{}", random_store_scenario(seed));
        }
        agreement
    })
}

fn durability_agrees_with_the_final_data_of_every_store_mode(sample: Sample) {
    let design_count = netsplit_tests::seeds(3).max(3) * 2 * REPLICATION_MODES.len() as u32;
    let results: Vec<_> =
        sample.campaign(1..=design_count).into_par_iter().flat_map_iter(check_seed).collect();
    let count = |agreement| results.iter().filter(|result| **result == agreement).count();
    let [passes, alarms, inconclusive, unverified, false_passes, false_alarms] = [
        Agreement::TruePass,
        Agreement::TrueAlarm,
        Agreement::Inconclusive,
        Agreement::Unverified,
        Agreement::FalsePass,
        Agreement::FalseAlarm,
    ]
    .map(count);
    println!(
        "{design_count} designs: {passes} passes, {alarms} alarms, {inconclusive} inconclusive, {unverified} unverified"
    );
    assert_eq!((false_passes, false_alarms), (0, 0));
    if !sample.is_whole_campaign() {
        return;
    }
    assert!(passes >= results.len() / 2, "too few designs end right");
    assert!(alarms >= results.len() / 20, "too few designs end wrong");
    assert!(inconclusive + unverified <= results.len() / 5);
}
property_test!(durability_agrees_with_the_final_data_of_every_store_mode);

/// The leader acknowledges a write that both followers have, and loses its host before its own fsync.
#[test]
fn a_write_that_only_the_followers_of_a_raft_leader_have_is_kept() {
    assert_eq!(check_seed(841), [Agreement::TruePass; 2]);
}

#[test]
fn a_write_whose_reply_never_arrived_is_not_lost() {
    assert_eq!(check_seed(1750), [Agreement::TruePass; 2]);
}

#[test]
fn the_audit_cannot_check_a_loss_that_a_later_failover_undoes() {
    assert_eq!(check_seed(1927)[0], Agreement::Unverified);
}
