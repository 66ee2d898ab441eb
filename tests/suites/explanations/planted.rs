//! Plants a weakness in one of two similar nodes, and tests that the comparison names the right node, mechanism and setting.

use netsplit_analysis::diagnosis::{Change, ChangeStudy, Scope};
use netsplit_analysis::experiment::seeds::{self, Design};
use netsplit_labs::presets;
use netsplit_scenario::editing;
use netsplit_scenario::scenario::Document;
use netsplit_tests::dice::Dice;
use rayon::prelude::*;
use serde_json::{Value, json};

/// A design in which one setting exposes a weakness of the node `weak`.
pub(super) struct PlantedWeakness {
    pub(super) scenario: Value,
    pub(super) setting: (&'static str, String),
    /// A phrase that appears only in the explanation of the planted mechanism.
    expected_phrase: &'static str,
    /// The phrase for the change that removes the weakness.
    cured_phrase: &'static str,
}

fn design(front: &Value, node: &Value, read_ratio: &str, rng: &mut Dice) -> Value {
    json!({
        "v": 1, "duration": "8s", "warm_up": "2s", "cool_down": "2s", "faults": [],
        "nodes": { "users": { "kind": "client" }, "front": front, "weak": node, "sound": node },
        "calls": { "users->front": { "timeout": "1500ms" } },
        "workload": { "users": { "loop": "open", "to": "front", "rate": format!("{}/s", rng.between(40, 60)), "mix": { "reads": read_ratio, "keys": 2 } } }
    })
}

fn store_design(replication: &Value, read_ratio: &str, rng: &mut Dice) -> Value {
    let front = super::service(&json!([{ "parallel": ["sound", "weak"] }]));
    design(&front, &json!({ "kind": "store", "replication": replication }), read_ratio, rng)
}

/// Adds a fault to the same replica of both nodes.
fn with_fault(mut scenario: Value, mut fault: Value, replica: u32) -> Value {
    for node in ["weak", "sound"] {
        fault["target"] = json!(format!("{node}/{replica}"));
        scenario["faults"].as_array_mut().expect("it is a list").push(fault.clone());
    }
    scenario
}

fn planted_weakness(
    scenario: Value,
    path: &'static str,
    value: &str,
    words: &'static str,
) -> PlantedWeakness {
    PlantedWeakness {
        scenario,
        setting: (path, value.to_owned()),
        expected_phrase: words,
        cured_phrase: words,
    }
}

fn crash_fault() -> Value {
    json!({ "fault": "crash", "at": "3s", "duration": "2s" })
}

fn consensus_weaknesses(rng: &mut Dice) -> Vec<PlantedWeakness> {
    let five_replicas = json!({ "mode": rng.pick(&["raft", "multi-paxos"]), "replicas": 5 });
    let degraded = with_fault(
        with_fault(store_design(&five_replicas, "0%", rng), crash_fault(), 1),
        crash_fault(),
        2,
    );
    let slow_election = json!({ "mode": "raft", "election_timeout": "500ms", "election_spread": "500ms", "heartbeat": "20ms" });
    let mut short_election_timeout = store_design(&slow_election, "0%", rng);
    short_election_timeout["nodes"]["weak"]["replication"]["election_timeout"] = json!("60ms");
    short_election_timeout["nodes"]["weak"]["replication"]["election_spread"] = json!("20ms");
    let mut duelling_proposers =
        store_design(&json!({ "mode": "paxos", "proposers": 1, "backoff": "0s" }), "0%", rng);
    duelling_proposers["nodes"]["weak"]["fsync"] = json!("5ms");
    let fsync = format!("{}ms", rng.between(15, 30));
    vec![
        planted_weakness(
            degraded,
            "nodes.weak.replication.replicas",
            "3",
            "no quorum: too few replicas",
        ),
        planted_weakness(
            short_election_timeout,
            "global.latency",
            "55ms",
            "longer than the election timeout",
        ),
        planted_weakness(
            store_design(&slow_election, "0%", rng),
            "nodes.weak.replication.election_spread",
            "0s",
            "split votes",
        ),
        planted_weakness(
            store_design(&five_replicas, "0%", rng),
            "nodes.weak.fsync",
            &fsync,
            "disk",
        ),
        planted_weakness(duelling_proposers, "nodes.weak.replication.proposers", "5", "preempt"),
    ]
}

fn replication_weaknesses(rng: &mut Dice) -> Vec<PlantedWeakness> {
    let quorum = json!({ "mode": "quorum", "timeout": "200ms" });
    let mut large_read_quorum = store_design(
        &json!({ "mode": "quorum", "replicas": 5, "write": 1, "read": 5 }),
        "60%",
        rng,
    );
    large_read_quorum["network"] = json!({ "links": { "weak->weak": { "latency": "exp(40ms)" }, "sound->sound": { "latency": "exp(40ms)" } } });
    let clock_fault = json!({ "fault": "clock", "at": "1s", "offset": "0ms", "behind": true });
    let slow_fault = json!({ "fault": "slow", "at": "0s", "factor": rng.between(30, 60) });
    let async_replication = json!({ "mode": "leader-follower", "acknowledge": "async", "reads": "leader", "lag": "300ms" });
    vec![
        PlantedWeakness {
            cured_phrase: "quorums of weak now overlap",
            ..planted_weakness(
                large_read_quorum,
                "nodes.weak.replication.read",
                "1",
                "do not overlap",
            )
        },
        planted_weakness(
            with_fault(store_design(&quorum, "60%", rng), clock_fault, 2),
            "faults.0.offset",
            "900ms",
            "lock skew",
        ),
        planted_weakness(
            with_fault(store_design(&quorum, "100%", rng), slow_fault, 3),
            "nodes.weak.replication.read",
            "3",
            "slowest replica",
        ),
        planted_weakness(
            with_fault(store_design(&quorum, "0%", rng), crash_fault(), 1),
            "nodes.weak.replication.write",
            "3",
            "no quorum",
        ),
        planted_weakness(
            store_design(&async_replication, "60%", rng),
            "nodes.weak.replication.reads",
            "any",
            "behind the writes",
        ),
        planted_weakness(
            store_design(&async_replication, "0%", rng),
            "nodes.weak.replication.acknowledge",
            "semi-sync",
            "to catch up",
        ),
    ]
}

fn workflow_weaknesses(rng: &mut Dice) -> Vec<PlantedWeakness> {
    let service = super::service(&json!([{ "work": "30ms" }]));
    let participant = json!({ "kind": "participant", "refuse": "3%" });
    let call_saga = json!({ "kind": "orchestrator", "steps": [{ "call": "sound", "compensate": "sound" }, { "call": "weak" }] });
    let mut transfer =
        json!({ "kind": "orchestrator", "steps": [{ "debit": "sound" }, { "credit": "weak" }] });
    let mut saga = design(&transfer, &participant, "0%", rng);
    saga["workload"]["users"]["mix"]["keys"] = json!(1000);
    let mut two_phase_commit = saga.clone();
    transfer["protocol"] = json!("two-phase");
    two_phase_commit["nodes"]["front"] = transfer;
    let mut events = design(
        &super::service(&json!([{ "publish": "orders", "to": "bus" }])),
        &super::service(&json!([{ "work": "2ms" }])),
        "0%",
        rng,
    );
    events["nodes"]["bus"] = json!({ "kind": "broker", "topics": { "orders": { "to": ["sound", "weak"], "partitions": 2 } } });
    let mut with_bulkhead = design(
        &super::service(&json!([{ "call": "sound" }, { "call": "weak" }])),
        &service,
        "0%",
        rng,
    );
    with_bulkhead["calls"]["front->weak"] = json!({ "bulkhead": { "permits": 50 }, "breaker": {} });
    vec![
        planted_weakness(
            design(&call_saga, &service, "0%", rng),
            "calls.front->weak.timeout",
            "20ms",
            "time out and roll back",
        ),
        planted_weakness(saga, "nodes.weak.refuse", "50%", "its step"),
        planted_weakness(two_phase_commit, "nodes.weak.refuse", "50%", "its step"),
        planted_weakness(events, "nodes.weak.handlers.any.0.work", "90ms", "back up"),
        planted_weakness(
            with_bulkhead,
            "calls.front->weak.bulkhead.permits",
            "1",
            "bulkhead for weak",
        ),
    ]
}

/// One design for each kind of weakness and seed.
pub(super) fn planted_weaknesses() -> Vec<PlantedWeakness> {
    let weaknesses_for_seed = |seed: u32| {
        let rng = &mut Dice::new(seed.into());
        [consensus_weaknesses(rng), replication_weaknesses(rng), workflow_weaknesses(rng)]
    };
    (1..=netsplit_tests::seeds(1)).flat_map(weaknesses_for_seed).flatten().collect()
}

fn with_setting(document: &Document, path: &str, value: &str) -> Document {
    let mut changed = document.clone();
    editing::apply(&mut changed, path, value).expect("the setting is valid");
    changed
}

impl PlantedWeakness {
    /// Returns the design before and after applying the setting that exposes its weakness.
    pub(super) fn before_and_after(&self) -> [Document; 2] {
        let healthy_document = super::document(&self.scenario);
        let weakened_document = with_setting(&healthy_document, self.setting.0, &self.setting.1);
        [healthy_document, weakened_document]
    }
}

fn explain(before: &Document, after: &Document) -> Change {
    ChangeStudy::explain([before, after], Scope::Runs([1, 1]), &[]).expect("both are valid")
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn change_is_attributed_to_the_planted_cause_not_a_harmless_setting() {
    for (index, plant) in planted_weaknesses().iter().enumerate() {
        let [good, bad] = plant.before_and_after();
        let (path, value) = [
            ("global.loss", "0.0001%"),
            ("global.load", "1.01"),
            ("calls.users->front.timeout", "1490ms"),
        ][index % 3];
        let bad = with_setting(&bad, path, value);
        for (change, is_better) in [(explain(&good, &bad), false), (explain(&bad, &good), true)] {
            let phrase = if is_better { plant.cured_phrase } else { plant.expected_phrase };
            let says = change.says.to_string();
            let main_effect = says.split(". But").next().unwrap();
            assert!(
                main_effect.contains(phrase)
                    && main_effect.contains("weak")
                    && !main_effect.contains("sound"),
                "{phrase}: {change:?}"
            );
            assert_eq!(change.settings, [plant.setting.0], "{change:?}");
            assert_eq!(change.is_better, Some(is_better), "{change:?}");
            assert_eq!(change.causes[0].is_before, is_better, "{change:?}");
            assert!(!change.causes[0].witnesses.is_empty(), "{change:?}");
        }
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn relabelling_changes_only_the_labels() {
    const LABEL: &str = "Hedge {retry|@} #1: ^crashed";
    for mut plant in planted_weaknesses() {
        let [plain_text, special_text] = ["Plain", LABEL].map(|label| {
            plant.scenario["nodes"]["weak"]["label"] = json!(label);
            let [good, bad] = plant.before_and_after();
            explain(&good, &bad).says.to_string()
        });
        assert!(plain_text.contains("Plain"), "{plain_text}");
        assert_eq!(plain_text.replace("Plain", LABEL), special_text);
    }
}

#[test]
fn a_trade_off_reports_both_the_gain_and_the_cost() {
    let mut weakness = replication_weaknesses(&mut Dice::new(1)).remove(0);
    weakness.scenario["network"]["links"]["sound->sound"]["latency"] = json!("1ms");
    let [fresh, stale] = weakness.before_and_after();
    let explanation = explain(&stale, &fresh).says.to_string();
    let (gain, cost) = explanation.split_once(". But ").expect(&explanation);
    assert!(gain.contains("no longer return stale data"), "{explanation}");
    assert!(
        cost.contains("longer waiting for round trips between the replicas of weak"),
        "{explanation}"
    );
}

#[test]
fn a_regression_from_two_interacting_settings_is_attributed_to_both() {
    let healthy_document = super::document(&super::design(
        &json!([{ "call": "target" }]),
        &super::service(&json!([{ "work": "10ms" }])),
    ));
    let paths = ["calls.app->target.timeout", "nodes.target.handlers.any.0.work"];
    let mut change = explain(
        &healthy_document,
        &with_setting(&with_setting(&healthy_document, paths[0], "15ms"), paths[1], "20ms"),
    );
    change.settings.sort();
    assert_eq!(change.settings, paths, "{change:?}");
}

#[test]
fn a_truncated_run_is_not_explained() {
    let [good, bad] = planted_weaknesses()[0].before_and_after();
    let mut limits = bad.limits();
    limits.events = 500;
    assert_eq!(
        explain(&good, &bad.with_limits(limits)),
        Change::neutral("a run was truncated, so the comparison is inconclusive")
    );
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn reported_effects_of_one_percent_more_load_hold_over_thirty_seeds() {
    let sampled_labs =
        ["raft-election", "raft-partition", "saga-orchestration", "circuit-breaker", "multi-paxos"];
    let labs: Vec<_> = presets::all()
        .iter()
        .filter(|lab| netsplit_tests::is_full() || sampled_labs.contains(&lab.id))
        .collect();
    let unconfirmed_effects = labs.par_iter().filter_map(|lab| {
        let before = lab.document();
        let after = with_setting(&before, "global.load", "1.01");
        let tiles = &before.scenario().unwrap().story.tiles;
        let change = ChangeStudy::explain(
            [&before, &after],
            Scope::Runs([1, 1]),
            &tiles[..tiles.len().min(2)],
        )
        .unwrap();
        let subject = change.subject.as_deref()?;
        let [old, new] = [&before, &after].map(|document| {
            let design = Design::new(document).unwrap();
            (101..=130).map(|seed| design.run(seed)).collect::<Vec<_>>()
        });
        let expected_rating = change
            .is_better
            .map_or("differs", |is_better| if is_better { "better" } else { "worse" });
        let is_confirmed = seeds::compare(&old, &new)
            .iter()
            .any(|row| row.id == subject && row.word() == expected_rating);
        (!is_confirmed).then(|| format!("{}: {}", lab.id, change.says))
    });
    let unconfirmed: Vec<_> = unconfirmed_effects.collect();
    println!("{} of {} labs: {unconfirmed:#?}", unconfirmed.len(), labs.len());
    assert!(unconfirmed.len() <= labs.len() * 3 / 71);
}
