use netsplit_analysis::experiment::seeds;
use netsplit_labs::link::Link;
use netsplit_scenario::runner;
use netsplit_scenario::scenario::Document;
use serde_json::{Value, json};

use super::differences::Differences;
use super::lineup::{Fork, Lineup, LineupRequest, SideDefinition};
use super::numbers::race_metrics;
use super::split::{Pair, Split, SplitRequest};
use super::trade_off::{Contest, TradeOffRequest};
use crate::session::Documents;

fn lab(query: &str) -> Document {
    let link = Link::open(&format!("lab={query}"), "");
    assert_eq!(link.problems, []);
    link.document
}

fn small_store(changes: &[(&str, Value)]) -> Document {
    let replication = json!({ "mode": "quorum", "replicas": 3, "read": 1, "write": 1 });
    let scenario = json!({
        "v": 1, "duration": "5s",
        "nodes": { "users": { "kind": "client" }, "db": { "kind": "store", "replication": replication } },
        "network": { "links": { "db->db": { "latency": "40ms" } } },
        "workload": { "users": { "loop": "open", "to": "db", "rate": "50/s", "mix": { "reads": "60%", "keys": 3 } } },
    });
    let mut document = Document::from_value(scenario).unwrap();
    for (path, value) in changes {
        document.set(path, value.clone()).unwrap();
    }
    document
}

fn split(current: &Document, earlier: &[Document]) -> Pair {
    let split = Split::LastChange(earlier.iter().map(Into::into).collect());
    let request = SplitRequest { split, scenario: current.into(), original: current.into() };
    request.pair(&Documents::default()).unwrap()
}

fn documents(pair: &Pair) -> [Document; 2] {
    pair.designs.each_ref().map(|design| Document::parse(design.text()).unwrap())
}

fn names(documents: &[Document; 2]) -> Vec<String> {
    Differences::of(&documents.each_ref()).unwrap().names(2)
}

/// The lineup of `forked` and the edited design, which has gone from `base` to `current`.
fn follow([base, forked, current]: [&Document; 3], shared: &[&str]) -> (Document, Lineup) {
    let fork = Some(Fork { base: base.into(), own: forked.into() });
    let request = LineupRequest {
        scenario: current.into(),
        original: base.into(),
        seed: 1,
        sides: vec![
            SideDefinition { fork, ..SideDefinition::default() },
            SideDefinition::default(),
        ],
        shared: Some(shared.iter().map(ToString::to_string).collect()),
    };
    let lineup = request.lineup(&Documents::default());
    (Document::parse(lineup.entrants[0].design.as_ref().unwrap().text()).unwrap(), lineup)
}

fn statement(documents: &[Document; 2]) -> (Vec<String>, String) {
    let summaries = documents.each_ref().map(|side| runner::summarise(side, 1).unwrap());
    let shown = race_metrics(&summaries.each_ref(), &documents[0].scenario().unwrap().story.tiles);
    let sides = documents.iter().map(|side| (side.into(), 1)).collect();
    let request = TradeOffRequest { sides, shown, events: 300_000 };
    let text = request.trade_off(&Documents::default()).unwrap().text(&names(documents));
    (request.shown, text)
}

#[test]
fn the_split_is_at_the_last_change_of_design_and_shares_later_conditions() {
    let history = ["quorum&w=4&r=3&rate=20/s", "quorum&w=4&r=3", "quorum&w=4", "quorum"].map(lab);
    let pair = split(&history[0], &history[1..]);
    let sides = documents(&pair);
    assert_eq!(sides[0].scenario(), lab("quorum&w=4&rate=20/s").scenario());
    assert_eq!(sides[1], history[0]);
    assert_eq!(pair.choices, []);
}

#[test]
fn without_a_change_of_design_a_lab_offers_its_choices() {
    for (id, expected) in [
        ("cap", ["CP: majority quorums", "AP: any one replica"]),
        ("circuit-breaker", ["Circuit breaker", "No circuit breaker"]),
        ("quorum", ["R = 2", "R = 3"]),
        ("two-phase-commit", ["2PC", "Saga"]),
    ] {
        let pair = split(&lab(&format!("{id}&global.loss=1%25")), &[lab(id)]);
        assert_eq!(names(&documents(&pair)), expected);
        assert_eq!(pair.choices[0].name, expected[1]);
        assert!(pair.choices.len() > 1);
    }
}

#[test]
fn a_design_without_controls_is_named_by_its_parameters() {
    for (path, value, expected) in [
        ("calls.users->db.breaker", json!({}), ["No breaker", "Breaker"]),
        ("nodes.db.replication", json!({ "mode": "raft" }), ["Quorum", "Raft"]),
        ("nodes.archive", json!({ "kind": "store" }), ["No archive", "Archive"]),
        ("nodes.db.label", json!("Orders"), ["Design A", "Design B"]),
    ] {
        assert_eq!(names(&[small_store(&[]), small_store(&[(path, value)])]), expected);
    }
}

#[test]
fn sides_that_differ_in_a_parts_slider_are_named_by_it_and_keep_their_values() {
    let with = |settings: &[(&str, &str)]| {
        let mut document = small_store(&[("nodes.db.label", json!("Ledger"))]);
        for (name, text) in settings {
            netsplit_scenario::editing::apply(&mut document, name, text).unwrap();
        }
        document
    };
    let flaky = ("errors@db/2", "5%");
    let sides = [with(&[]), with(&[flaky])];
    assert_eq!(names(&sides), ["Ledger 2 error rate = 0%", "Ledger 2 error rate = 5%"]);
    let slow = ("latency@db", "9ms");
    let (side, _) = follow([&sides[0], &sides[1], &with(&[slow])], &[]);
    assert_eq!(side, with(&[flaky, slow]));
}

#[test]
fn a_side_follows_conditions_and_shared_sliders_but_keeps_its_differences() {
    let base = lab("cap");
    let forked = lab("cap&lasts=12s");
    let current = lab("cap&lasts=2s&distance=30ms&timeout=500ms&third=east");
    let (side, lineup) = follow([&base, &forked, &current], &["timeout"]);
    assert_eq!(side.scenario(), lab("cap&lasts=12s&distance=30ms&timeout=500ms").scenario());
    let differences = lineup.differences.unwrap();
    let shared = ["lasts", "third", "distance", "timeout"].map(|name| differences.is_shared(name));
    assert_eq!(shared, [false, false, true, true]);
}

#[test]
fn a_fault_acts_on_every_side_that_has_its_target() {
    let crash = |target| json!({ "fault": "crash", "at": "1s", "target": target });
    let archive = ("nodes.archive", json!({ "kind": "store" }));
    let forked = small_store(&[("faults", json!([crash("db/2")]))]);
    let base = small_store(&[archive.clone(), ("faults", json!([crash("db/2")]))]);
    let current = small_store(&[archive, ("faults", json!([crash("archive"), crash("db/1")]))]);
    let (side, lineup) = follow([&base, &forked, &current], &[]);
    assert_eq!(side.get("faults"), Some(&json!([crash("db/1")])));
    assert_eq!(lineup.entrants[0].skipped.len(), 1);
    assert_eq!(lineup.differences.unwrap().settings.len(), 1);
}

#[test]
fn the_statement_puts_correctness_first() {
    let sides = [small_store(&[]), small_store(&[("nodes.db.replication.read", json!(3))])];
    let (shown, text) = statement(&sides);
    let [fast, fresh] = &names(&sides)[..] else { panic!() };
    assert_eq!(shown[0], "stale_reads");
    assert!(text.starts_with(&format!("{fresh} wins on ")), "{text}");
    assert!(text.contains(&format!(". {fast} wins on p")), "{text}");
}

#[test]
fn noise_is_no_win() {
    let design = seeds::Design::new(&small_store(&[])).unwrap();
    let runs =
        [1, 9].map(|first| (first..first + 8).map(|seed| design.run(seed)).collect::<Vec<_>>());
    assert_ne!(runs[0][0].value("stale_reads"), runs[1][0].value("stale_reads"));
    let trade_off = Contest { runs: &runs, preferred: &[], is_on_screen: true }.trade_off();
    assert_eq!(trade_off.text(&[]), "Over 8 seeds, neither design is clearly ahead.");
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_saga_shows_its_money_in_transit_against_two_phase_commit() {
    let (shown, text) = statement(&documents(&split(&lab("two-phase-commit"), &[])));
    assert_eq!(shown, ["availability of payment", "in_doubt", "money_in_transit"]);
    assert!(text.contains("Saga wins on availability for Payment, but leaves money in transit."));
    assert!(text.contains("2PC wins on p50 latency"), "{text}");
}
