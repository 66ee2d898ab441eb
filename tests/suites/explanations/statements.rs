//! After a drag, the statement is short, names one effect and its price, and agrees with the numbers beside it.

use netsplit_analysis::diagnosis::MAX_STATEMENT_WORDS;
use netsplit_base::result_names::split_metric_id;
use netsplit_base::summary::Summary;
use netsplit_labs::link::Link;
use netsplit_labs::presets;
use netsplit_scenario::editing;
use netsplit_scenario::scenario::Document;
use netsplit_scenario::sentence::Piece;
use netsplit_session::finding::{Finder, Finding, FindingOptions};
use netsplit_session::session::OpenedLink;
use netsplit_session::session::curves::coarse_scale;
use netsplit_session::session::simple_view::{default_controls, opening_controls};
use netsplit_tests::labs;
use rayon::prelude::*;
use serde_json::json;

const SAMPLED_LABS: [&str; 3] = ["quorum", "raft-election", "saga-orchestration"];

/// The words with which a full explanation adds a second effect or a setting.
const ASIDES: [&str; 4] = [". Also, ", "In this run:", "This is due to", "goes from"];

fn with_setting(document: &Document, name: &str, value: &str) -> Document {
    let mut changed = document.clone();
    editing::apply(&mut changed, name, value).expect("the setting is valid");
    changed
}

/// The findings of a change and of its reversal, each with its problems.
fn there_and_back(finder: &mut Finder, designs: [&Document; 2]) -> [(Finding, Vec<String>); 2] {
    let runs = designs.map(|document| labs::run(document, 1));
    [[0, 1], [1, 0]].map(|[old, new]| {
        let finding = finder
            .find(designs[new], &runs[new], Some(designs[old]), &FindingOptions::default())
            .expect("both are valid");
        let problems = problems(&finding, [&runs[old].summary, &runs[new].summary]);
        (finding, problems)
    })
}

fn problems(finding: &Finding, summaries: [&Summary; 2]) -> Vec<String> {
    let says = &finding.says.to_string();
    let words: Vec<_> =
        says.split_whitespace().map(|word| word.trim_end_matches(['.', ','])).collect();
    let is_id = |word: &&str| {
        word.contains(['_', '@', '#'])
            || word.contains("->")
            || word.contains('.') && word.starts_with(char::is_alphabetic)
    };
    let stated = summaries.map(|summary| summary.metric(finding.topic.metric.as_ref()?));
    let values = stated.map(|metric| Some(metric?.unit.print(metric?.value?)));
    let is_stray_value = |pair: &[&str]| {
        ["%", "s", "ms"].contains(&pair[1]) && !values.contains(&Some(pair.join(" ")))
    };
    let is_absent_metric = |piece: &Piece| {
        let stated = finding.topic.metric.iter().chain(&finding.topic.opposed_metric);
        let mut shown = finding.metrics.iter().chain(stated).map(|id| split_metric_id(id).0);
        matches!(piece, Piece::Metric { id, unit: Some(_), .. } if !shown.any(|other| other == id))
    };
    let is_about_verdict = says.contains("now passes") || says.contains("now fails");
    let checks = [
        ("it is empty", words.is_empty()),
        ("it is too long", words.len() > MAX_STATEMENT_WORDS),
        ("it has more than two sentences", finding.says.sentence_count() > 2),
        ("it shows a path or an id", words.iter().any(is_id)),
        ("it has a second effect", ASIDES.iter().any(|aside| says.contains(aside))),
        (
            "its price has no number",
            says.contains(". But ") && !is_about_verdict && finding.topic.opposed_metric.is_none(),
        ),
        ("it quotes a value that is not shown", words.windows(2).any(is_stray_value)),
        ("it names a number that is not shown", finding.says.pieces().iter().any(is_absent_metric)),
        (
            "no number shows its effect",
            finding.is_better.is_some() && !is_about_verdict && values[0] == values[1],
        ),
    ];
    checks.iter().filter(|(_, fails)| *fails).map(|(name, _)| format!("{name}: {says}")).collect()
}

/// Moves each slider of a lab's opening screen by a third of its range, and back.
fn lab_problems(id: &str, lab: &Document) -> Vec<String> {
    let design = OpenedLink::of(&Link::to(lab.clone())).expect("a lab").first.0;
    let mut finder = Finder::default();
    let mut found = Vec::new();
    for control in default_controls(&design, opening_controls(&design, 1)) {
        let Some((kind, scale)) = coarse_scale(&design, control) else {
            continue;
        };
        let start = kind.parse(&control.text).map_or(0, |value| scale.position(value));
        let distance = scale.last().div_ceil(3);
        let end = if 2 * start < scale.last() { start + distance } else { start - distance };
        let value = kind.print(scale.value(end));
        let moved = with_setting(lab, &control.name, &value);
        println!("{id}, {}: {} to {value}", control.name, control.text);
        for (finding, problems) in there_and_back(&mut finder, [lab, &moved]) {
            println!("  [{}] {}", finding.topic.metric.unwrap_or_default(), finding.says);
            found.extend(
                problems.iter().map(|problem| format!("{id}, {}: {problem}", control.name)),
            );
        }
    }
    found
}

/// Takes a sample of the labs, the lab that `NETSPLIT_LAB` names, or all labs under `--full`.
#[test]
#[ignore = "slow: cargo xtask test"]
fn every_drag_gets_a_short_statement_about_its_screen() {
    let labs = crate::claims::selected_labs();
    let problems: Vec<_> = labs
        .par_iter()
        .filter(|lab| {
            netsplit_tests::is_full() || labs.len() == 1 || SAMPLED_LABS.contains(&lab.id)
        })
        .flat_map(|lab| lab_problems(lab.id, &lab.document()))
        .collect();
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

/// The findings of a setting and of its reversal, which must have no problems.
fn drag(document: &Document, name: &str, value: &str) -> [Finding; 2] {
    let moved = with_setting(document, name, value);
    there_and_back(&mut Finder::default(), [document, &moved]).map(|(finding, problems)| {
        assert_eq!(problems, [""; 0]);
        finding
    })
}

fn store_with_stale_reads(label: &str) -> Document {
    super::document(&json!({
        "v": 1, "duration": "5s", "slos": ["stale_reads <= 1%"],
        "nodes": {
            "users": { "kind": "client" },
            "db": { "kind": "store", "label": label, "replication": { "mode": "quorum", "replicas": 3, "read": 1, "write": 1 } },
        },
        "network": { "links": { "db->db": { "latency": "80ms" } } },
        "workload": { "users": { "loop": "open", "to": "db", "rate": "60/s", "mix": { "reads": "60%", "keys": 3 } } },
    }))
}

#[test]
fn a_cause_is_reported_as_gone_only_if_it_is() {
    let design = store_with_stale_reads("Store");
    let [faster, slower] = drag(&design, "network.links.db->db.latency", "10us");
    assert!(faster.says.to_string().contains("arrive sooner"), "{}", faster.says);
    assert!(faster.says.to_string().contains("quorums need not overlap"), "{}", faster.says);
    assert!(slower.says.to_string().contains("arrive later"), "{}", slower.says);
    let [overlapping, _] = drag(&design, "nodes.db.replication.read", "3");
    assert!(overlapping.says.to_string().contains("quorums now overlap"), "{}", overlapping.says);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_stronger_fault_buys_no_latency_with_its_failures() {
    let lab = netsplit_labs::presets::find("circuit-breaker").expect("a lab").document();
    for finding in drag(&lab, "slow", "50") {
        let text = finding.says.to_string();
        assert!(text.contains("requests fail") && !text.contains("latency"), "{text}");
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_price_stands_beside_the_gain_that_it_opposes() {
    let lab = presets::find("paxos").expect("a lab").document();
    let [backoff, _] = drag(&lab, "backoff", "140ms");
    let text = backoff.says.to_string();
    assert!(text.contains("rises, but fewer requests time out."), "{text}");
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_partition_is_not_placed_between_the_ends_of_a_call() {
    let lab = presets::find("cap").expect("a lab").document();
    let [shorter, _] = drag(&lab, "lasts", "3s");
    let text = shorter.says.to_string();
    assert!(text.starts_with("The network partition is shorter, so"), "{text}");
}

#[test]
fn more_capacity_is_named_as_the_reader_added_it() {
    let mut target = super::service(&json!([{ "work": "80ms" }]));
    target["concurrency"] = 1.into();
    let design = super::document(&super::design(&json!([{ "call": "target" }]), &target));
    for (key, expected) in [
        ("replicas", "With the replicas of target raised"),
        ("concurrency", "With the concurrency of target raised"),
    ] {
        let [more, _] = drag(&design, &format!("nodes.target.{key}"), "3");
        assert!(more.says.to_string().starts_with(expected), "{}", more.says);
    }
}

#[test]
fn a_fault_of_both_runs_is_stated_by_its_change() {
    let mut design = super::document(&super::design(
        &json!([{ "call": "target" }]),
        &super::service(&json!([{ "work": "1ms" }])),
    ));
    design.intervene(json!({ "fault": "crash", "target": "target", "at": "2s", "duration": "1s" }));
    let [longer, shorter] = drag(&design, "faults.0.duration", "3s");
    assert_eq!(longer.says.to_string(), "target is down for longer, so more requests fail.");
    assert_eq!(shorter.says.to_string(), "target is down for less time, so fewer requests fail.");
}

#[test]
fn a_replica_returns_fewer_errors_only_if_its_error_rate_falls() {
    let mut target = super::service(&json!([{ "work": "1ms" }]));
    target["replicas"] = json!(3);
    let design = super::document(&super::design(&json!([{ "call": "target" }]), &target));
    let flaky = with_setting(&design, "errors@target/2", "80%");
    let [lower, _] = drag(&flaky, "errors@target/2", "30%");
    assert!(lower.says.to_string().contains("returns fewer errors"), "{}", lower.says);
    for finding in drag(&flaky, "nodes.target.replicas", "9") {
        let claims = ["fewer errors", "more errors"];
        assert!(
            !claims.iter().any(|claim| finding.says.to_string().contains(claim)),
            "{}",
            finding.says
        );
    }
}

#[test]
fn a_long_label_gives_a_shorter_wording_with_its_number() {
    let mut target = super::service(&json!([{ "work": "1ms" }]));
    target["label"] = json!(["a"; 25].join(" "));
    let design = super::document(&super::design(&json!([{ "call": "target" }]), &target));
    for finding in drag(&design, "errors@target", "30%") {
        assert!(finding.says.to_string().starts_with("Availability "), "{}", finding.says);
        assert_eq!(finding.topic.metric.as_deref(), Some("availability"));
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn the_slider_of_a_part_is_explained_at_that_part() {
    let lab = presets::find("start").unwrap().document();
    let healthy = with_setting(&lab, "faults.0.enabled", "false");
    for (name, value, phrase) in [
        ("latency@app/1->db", "40ms", "to Database hold the threads of App 1"),
        ("loss@app/3->db", "20%", "App 3"),
        ("errors@app/2", "30%", "App 2 return"),
        ("latency@db", "5ms", "between App and Database"),
    ] {
        for finding in drag(&healthy, name, value) {
            println!("{name}: {}", finding.says);
            assert!(finding.says.to_string().contains(phrase), "{name}: {}", finding.says);
        }
    }
}
