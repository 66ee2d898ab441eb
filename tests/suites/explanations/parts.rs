//! Tests that the per-cause parts of a `Harm` (failures, stale reads and so on) sum to its metric, and never depend on later events.

use netsplit_analysis::diagnosis::{Profile, Profiler};
use netsplit_analysis::experiment;
use netsplit_base::time::Instant;
use netsplit_labs::presets;
use netsplit_replay::replay::Replay;
use netsplit_scenario::cause::{Harm, Part};
use netsplit_scenario::runner::Run;
use netsplit_tests::architecture::architecture;
use netsplit_tests::labs;
use serde_json::{Value, json};

use super::planted::planted_weaknesses;
use super::{design, document, service};

pub(super) fn profile(run: &Run) -> Profile {
    Profiler::new(&run.plan, &run.recording, run.summary.clone(), 1).finish()
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn attributed_causes_add_up_to_their_metric() {
    let sampled_labs = [
        "serializable-transfer",
        "idempotency-keys",
        "saga-choreography",
        "graceful-degradation",
        "cqrs",
        "leader-follower",
        "raft-membership",
        "shard-coordinator",
        "shopping-cart",
        "flash-sale",
        "outbox",
        "out-of-order-events",
    ];
    let variants = [
        ("outbox", "way", "an event, then a row"),
        ("event-sourcing", "trusts", "trust the last snapshot"),
        ("shopping-cart", "data", "counter"),
        ("exactly-once", "nodes.events.topics.order.max_deliveries", "1"),
    ]
    .map(|(lab, control, value)| {
        let mut document = presets::find(lab).unwrap().document();
        netsplit_scenario::editing::apply(&mut document, control, value).unwrap();
        document
    });
    let labs = presets::all()
        .iter()
        .filter(|lab| netsplit_tests::is_full() || sampled_labs.contains(&lab.id))
        .map(presets::Preset::document);
    let random_designs = (1..=40 * u64::from(netsplit_tests::seeds(1))).map(architecture);
    let planted_designs =
        planted_weaknesses().into_iter().map(|plant| plant.before_and_after()[1].clone());
    let mut uncovered_metrics: Vec<_> = Harm::ALL.into_iter().filter_map(Harm::metric).collect();
    for document in planted_designs.chain(labs).chain(variants).chain(random_designs) {
        let run = labs::run(&document, 1);
        let profile = profile(&run);
        for metric in run.summary.metrics.iter().filter(|_| run.recording.truncated.is_none()) {
            let (Some(harm), Some(value)) = (Harm::of(&metric.id), metric.value) else {
                continue;
            };
            let expected = if harm == Harm::Failures { 1.0 - value } else { value };
            let sum: f64 = profile.parts(harm).map(|part| part.amount).sum();
            assert!(
                (sum - expected).abs() < 1e-6,
                "{harm:?} is {expected}, its parts {sum}: {}",
                document.text()
            );
            uncovered_metrics.retain(|id| *id != metric.id || sum == 0.0);
        }
    }
    assert!(uncovered_metrics.is_empty(), "no design has {uncovered_metrics:?}");
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_later_fault_changes_no_earlier_cause() {
    // The remaining `Harm` variants are extremes or percentiles of the whole run, so a later fault can change them.
    let harms = [
        Harm::Failures,
        Harm::Leaderless,
        Harm::StaleReads,
        Harm::LostWrites,
        Harm::Compensations,
        Harm::CommitAborts,
    ];
    let mut compared_count = 0;
    for plant in planted_weaknesses() {
        let [_, baseline] = plant.before_and_after();
        let mut faulty_document = baseline.clone();
        faulty_document.intervene(
            json!({ "fault": "crash", "at": "5.5s", "duration": "1s", "target": "weak" }),
        );
        let [baseline_causes, faulty_causes] = [baseline, faulty_document].map(|document| {
            let profile = profile(&labs::run(&document, 1));
            // Requests from before 3.9 s have finished or timed out when the fault starts.
            let is_early = |part: &&Part| part.witness.at < Instant::from_secs(3.9);
            let parts = harms.iter().flat_map(|harm| profile.parts(*harm)).filter(is_early);
            parts.map(|part| (part.cause, part.witness)).collect::<Vec<_>>()
        });
        assert_eq!(baseline_causes, faulty_causes, "{:?}", plant.setting);
        compared_count += faulty_causes.len();
    }
    assert!(compared_count > 500, "only {compared_count} causes were compared");
}

/// Key 0 is stored on the first three nodes. A write needs all three, but the second node is too slow.
#[test]
fn sharded_quorum_waits_are_attributed_only_to_replicas_of_the_key() {
    let ring =
        json!({ "mode": "quorum", "nodes": 6, "coordinators": 1, "write": 3, "timeout": "50ms" });
    let store = json!({ "kind": "store", "replication": ring });
    let mut scenario = design(&json!([{ "call": "target" }]), &store);
    scenario["workload"]["users"]["mix"]["keys"] = json!(1);
    for (crashed, is_blamed) in [("target/3", true), ("target/5", false)] {
        scenario["faults"] = json!([
            { "fault": "slow", "at": "0s", "target": "target/2", "factor": 100 },
            { "fault": "crash", "at": "0s", "target": crashed },
        ]);
        let parts = experiment::latency_breakdown(&labs::run(&document(&scenario), 1), 1).parts;
        let blames_crash = parts.iter().any(|part| part.says.contains("is down"));
        assert_eq!(blames_crash, is_blamed, "{crashed}");
    }
}

#[test]
fn a_quorum_write_takes_one_sync_and_one_round_trip() {
    let store = json!({ "kind": "store", "fsync": "7ms", "replication": { "mode": "quorum" } });
    let mut scenario = design(&json!([{ "call": "target" }]), &store);
    scenario["network"]["links"] = json!({ "target->target": { "latency": "4ms" } });
    let parts = experiment::latency_breakdown(&labs::run(&document(&scenario), 1), 1).parts;
    for (words, seconds) in [("disk", 0.007), ("round trips", 0.008)] {
        let part = parts.iter().find(|part| part.says.contains(words));
        assert!(
            part.is_some_and(|part| (part.usual - seconds).abs() < 1e-9),
            "{words}: {parts:#?}"
        );
    }
}

/// Renders `figure` every 250 ms from 2 s to 5 s and returns the frames as debug text.
fn render_frames(scenario: &Value, figure: &str) -> String {
    let run = labs::run(&document(scenario), 1);
    let replay = Replay::new(run.plan.clone(), run.recording.clone());
    netsplit_analysis::diagnosis::measure_causes(&replay, &run);
    let query = netsplit_replay::figures::cursor::Query {
        id: figure.to_owned(),
        is_playing: true,
        focus: None,
        example: None,
    };
    let frames = (8..20)
        .map(|quarter| replay.figure_for(&query, Instant::from_secs(f64::from(quarter) / 4.0)));
    format!("{:?}", frames.collect::<Vec<_>>())
}

#[test]
fn a_figure_blames_the_policy_that_rejects_at_that_instant() {
    let mut scenario =
        design(&json!([{ "call": "target" }]), &service(&json!([{ "work": "500ms" }])));
    scenario["calls"] = json!({ "app->target": { "bulkhead": { "permits": 2 }, "breaker": {} } });
    scenario["faults"] = json!([{ "fault": "crash", "target": "target", "at": "8s" }]);
    let frames = render_frames(&scenario, "system");
    assert!(frames.contains("The bulkhead for target is full") && frames.contains("bulkhead full"));
    // The gate itself is labelled, and so is the call.
    assert!(
        !frames
            .replace("Circuit breaker", "")
            .replace("target: breaker \u{b7} bulkhead 2", "")
            .contains(" breaker")
    );
    assert!(!frames.contains("breaker open"));
}

#[test]
fn the_name_of_a_request_type_changes_no_drawing() {
    let [plain_frames, keyword_frames] = ["plain-order", "hedge-crashed"].map(|name| {
        let mut scenario =
            design(&json!([{ "work": "20ms" }, { "call": "target" }]), &json!({ "kind": "store" }));
        scenario["requests"] = json!({ name: {} });
        scenario["workload"]["users"]["mix"] = json!({ "requests": [name] });
        render_frames(&scenario, "request")
    });
    assert!(plain_frames.contains("plain-order"));
    assert_eq!(plain_frames.replace("plain-order", "hedge-crashed"), keyword_frames);
}

#[test]
fn lock_holder_messages_do_not_count_as_waiter_network_time() {
    let scenario = json!({
        "v": 1, "duration": "20s", "network": { "links": { "front->a": { "latency": "10ms" }, "front->b": { "latency": "10ms" } } },
        "nodes": {
            "users": { "kind": "client" }, "a": { "kind": "participant" }, "b": { "kind": "participant" },
            "front": { "kind": "orchestrator", "protocol": "two-phase", "steps": [{ "debit": "a" }, { "credit": "b" }] }
        },
        "workload": { "users": { "loop": "open", "to": "front", "rate": "20/s", "mix": { "reads": "0%", "keys": 2 } } }
    });
    let breakdown = experiment::latency_breakdown(&labs::run(&document(&scenario), 1), 1);
    assert!(breakdown.says.contains("waiting for a lock"), "{}", breakdown.says);
}

#[test]
fn a_forward_saga_retry_is_named() {
    let mut scenario = design(
        &json!([{ "call": "target" }]),
        &json!({ "kind": "orchestrator", "steps": [{ "debit": "pay" }, { "credit": "shop" }] }),
    );
    scenario["nodes"]["pay"] = json!({ "kind": "participant" });
    scenario["nodes"]["shop"] = json!({ "kind": "participant" });
    scenario["faults"] =
        json!([{ "fault": "crash", "target": "pay", "at": "3s", "duration": "200ms" }]);
    let says = experiment::latency_breakdown(&labs::run(&document(&scenario), 1), 1).says;
    assert!(says.contains("waiting for target to retry a saga step"), "{says}");
}

#[test]
fn a_lock_holder_in_doubt_does_not_wait_for_its_own_lock() {
    let scenario = json!({
        "v": 1, "duration": "20s", "warm_up": "2s",
        "nodes": {
            "users": { "kind": "client" }, "a": { "kind": "participant" }, "b": { "kind": "participant" },
            "db": { "kind": "orchestrator", "protocol": "two-phase", "steps": [{ "debit": "a" }, { "credit": "b" }] }
        },
        "calls": { "users->db": { "timeout": "500ms", "retry": { "attempts": 3 } } },
        "faults": [{ "fault": "pause", "target": "b", "at": "5s", "duration": "5s" }],
        "workload": { "users": { "loop": "open", "to": "db", "rate": "40/s", "mix": { "reads": "0%" } } }
    });
    let cause = profile(&labs::run(&document(&scenario), 1))
        .explain("in_doubt")
        .map(|chain| chain.text.to_string());
    assert!(cause.as_ref().is_some_and(|text| text.contains("b while it is paused")), "{cause:?}");
}
