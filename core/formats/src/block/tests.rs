//! Tests the links that blocks resolve to. The CLI's tests cover errors and expectations.

use netsplit_labs::presets;

use super::*;

fn resolve(text: &str) -> Resolved {
    Block::parse(text).unwrap().resolve(presets::first().text, &[]).unwrap()
}

#[test]
fn a_lab_without_steps_has_a_readable_link() {
    let block = resolve(
        "\u{feff}\r\n\tlab: start\r\n\tset: { attempts: 2 }\r\n\tcontrols: attempts, rate\r\n\tautoplay: 1\r\n",
    );
    let engine = netsplit_engine::ENGINE;
    assert_eq!(
        block.link.address(),
        format!("?lab=start&v=2&attempts=2&e={engine}&controls=attempts,rate&autoplay=1&end")
    );
    assert_eq!(block.steps, 0);
}

#[test]
fn a_block_sets_and_lists_the_sliders_of_parts() {
    let block = resolve(
        "lab: start\nset: { latency@db->app/1: 27ms }\ncontrols: [latency@app/1->db, errors@app/2]",
    );
    let text = write::block_text(&block.link);
    assert!(text.contains("latency@app/1->db") && text.lines().count() < 8, "{text}");
    assert_eq!(resolve(&text).link.document.get("faults.1.add"), Some(&"27ms".into()));
}

#[test]
fn steps_start_from_the_block_settings() {
    for keys in ["steps: [{ says: Look., t: 3s }]", "steps: true", "step: 2"] {
        let block = resolve(&format!("lab: start\nset: {{ replicas: 5 }}\n{keys}"));
        let original = Link::follow(&block.link.address()).unwrap().original;
        assert_eq!(original.get("nodes.app.replicas"), Some(&5.into()), "{keys}");
        assert_eq!(original.get("story.cues"), None);
        let first_step = &original.scenario().unwrap().story.tries.0[0];
        assert_eq!(first_step.says == "Look.", keys.contains("Look."));
    }
}

#[test]
fn designs_keep_their_order_and_get_their_own_statements() {
    let block = resolve(
        "lab: start
compare:
  Twice: { attempts: 2 }
  v1.0: {}
  Thrice: { calls.lb->app.retry.attempts: 3 }
expect:
  - p99 <= 9s
  - Twice: [availability >= 99%]
  - 'v1.0: not availability >= 99%'",
    );
    let actual = block.cases.iter().map(|case| {
        let texts = case.expectations.iter().map(|expectation| expectation.text.as_str());
        format!("{}: {}", case.design.as_ref().unwrap(), texts.collect::<Vec<_>>().join(", "))
    });
    assert_eq!(
        actual.collect::<Vec<_>>(),
        [
            "Twice: p99 <= 9s, availability >= 99%",
            "v1.0: p99 <= 9s, not availability >= 99%",
            "Thrice: p99 <= 9s"
        ]
    );
    assert!(block.variants[2].fixed.contains(&"attempts".to_owned()));
}

#[test]
fn a_poster_name_ignores_only_layout() {
    use poster::poster_name as name;
    let base_name = name("lab: start\nset:\n  attempts: 2", "a");
    assert_eq!(
        base_name,
        name("\u{feff}\r\n\tlab: start \r\n\r\n\tset:\r\n\t  attempts: 2\r\n", "a\n")
    );
    assert_ne!(base_name, name("lab: start\nset:\nattempts: 2", "a"));
    assert_ne!(base_name, name("lab: start\nset:\n  attempts: 2", "b"));
}

#[test]
fn a_written_block_runs_the_design_of_its_link() {
    let lab = Link::follow("?lab=start&attempts=2&rate=200/s&seed=7&controls=rate").unwrap();
    let text = write::block_text(&lab);
    let settings = "set: { rate: 200/s, attempts: 2 }\nseed: 7\ncontrols: [rate]\n";
    assert_eq!(text, format!("lab: start\ne: {}\n{settings}", netsplit_engine::ENGINE));
    let mut link_with_crash = lab.clone();
    link_with_crash
        .document
        .intervene(serde_json::json!({ "fault": "crash", "at": "2s", "target": "db" }));
    let inline_link = Link::to(lab.document.clone());
    for link in [&lab, &link_with_crash, &inline_link] {
        let block = resolve(&write::block_text(link));
        for path in ["nodes", "calls", "workload", "faults", "story.tries"] {
            assert_eq!(block.link.document.get(path), link.document.get(path), "{path}");
        }
        assert_eq!((block.link.seed, block.steps), (link.seed, 0));
    }
    let comparison = resolve(&write::block_text(&lab.clone().compared_with(&lab.original, 7)));
    let setting_counts =
        comparison.variants.iter().map(|variant| (variant.name.as_str(), variant.settings.len()));
    assert_eq!(setting_counts.collect::<Vec<_>>(), [("A", 0), ("B", 2)]);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn every_lab_can_be_written_as_an_inline_scenario() {
    for lab in presets::all() {
        let text = write::block_text(&Link::to(lab.document()));
        let block = Block::parse(&text).and_then(|block| block.resolve("", &[]));
        let block = block.unwrap_or_else(|errors| panic!("{}: {}", lab.id, errors[0]));
        let actual = block.link.document.scenario();
        let expected = lab.document().scenario();
        assert_eq!(actual.unwrap(), expected.unwrap(), "{}", lab.id);
    }
}

#[test]
fn a_design_opens_on_the_metric_that_is_expected_to_fail() {
    let block = resolve(
        "v: 1
nodes: { users: { kind: client }, app: { kind: service } }
workload: { users: { loop: open, to: app, rate: 10/s } }
expect: [availability >= 99%, not p50 < 1us]",
    );
    assert_eq!(block.link.document.scenario().unwrap().story.tiles, ["p50"]);
}

#[test]
fn tiles_can_omit_the_slo_of_a_known_metric_or_verdict() {
    let block = resolve("lab: start\ntiles: [p50, -p99, -recovers]");
    assert_eq!(block.link.shown("tiles"), Some("p50,-p99,-recovers"));
    let unknown = Block::parse("lab: start\ntiles: [-luck]").unwrap();
    let errors = unknown.resolve(presets::first().text, &[]).err().unwrap();
    assert!(errors[0].to_string().contains("\"luck\""), "{}", errors[0]);
}

#[test]
fn a_design_opens_on_the_violations_of_an_expected_verdict() {
    let block = resolve(
        "v: 1
nodes: { users: { kind: client }, db: { kind: store, replication: { mode: quorum } } }
workload: { users: { loop: open, to: db, rate: 10/s } }
expect: [not linearizable]",
    );
    assert_eq!(block.link.document.scenario().unwrap().story.tiles, ["stale_reads"]);
}

#[test]
fn a_block_opens_the_same_revision_as_a_link() {
    let labs = presets::revisions().iter().map(|revision| revision.lab).chain(["start"]);
    for (lab, engine) in labs.flat_map(|lab| [1, 4, 5].map(|engine| (lab, engine))) {
        let link = Link::follow(&format!("?lab={lab}&e={engine}")).unwrap();
        for text in [format!("lab: {lab}\ne: {engine}"), write::block_text(&link)] {
            let block = Block::parse(&text).unwrap().resolve(presets::find(lab).unwrap().text, &[]);
            let opened = Link::follow(&block.unwrap().link.address()).unwrap();
            assert_eq!((opened.notices().len(), &opened.document), (0, &link.document), "{text}");
        }
    }
}

#[test]
fn a_block_from_a_newer_engine_is_refused() {
    let block = Block::parse("lab: start\ne: 999").unwrap();
    let error = &block.resolve(presets::first().text, &[]).unwrap_err()[0];
    assert!(error.line == 2 && error.message.contains("a newer Netsplit"), "{error}");
}

#[test]
fn only_a_block_without_an_engine_falls_back_to_a_revision() {
    // This stands for a current lab that has lost the block's control.
    let resolve = |text| Block::parse(text).unwrap().resolve(presets::first().text, &[]);
    assert_eq!(resolve("lab: bulkhead\nset: { slow: 2 }").unwrap().link.revision(), Some(4));
    assert_eq!(resolve("lab: bulkhead").unwrap().link.revision(), None);
    assert!(resolve("lab: bulkhead\ne: 5\nset: { slow: 2 }").is_err());
    assert!(resolve("lab: bulkhead\nset: { slwo: 2 }").is_err());
}

#[test]
fn a_compared_design_may_have_its_own_scenario_and_seed() {
    let lab = Link::follow("?lab=start").unwrap();
    let mut forked = lab.document.clone();
    forked.set("nodes.archive", serde_json::json!({ "kind": "store" })).unwrap();
    let text = write::block_text(&lab.compared_with(&forked, 9));
    let side = &resolve(&text).variants[0];
    let dragged = Link::follow("?lab=start&rate=50/s").unwrap().document;
    let document = race::variant_document(side, &dragged).unwrap();
    assert_eq!(side.seed, Some(9));
    assert_eq!(document.get("nodes"), forked.get("nodes"));
    assert_eq!(document.get("workload"), dragged.get("workload"));
    let invalid = Block::parse(&text.replace("seed: 9", "seed: -1")).unwrap();
    let errors = invalid.resolve(netsplit_labs::presets::first().text, &[]).unwrap_err();
    assert!(errors[0].message.contains("expected an integer from 0"), "{errors:?}");
}

#[test]
fn a_block_may_hold_a_long_poster() {
    let text = format!("lab: start\nphone_height: 900\nposter: {}", "7V1t-_".repeat(3000));
    let block = Block::parse(&text).unwrap().resolve(presets::first().text, &[]).unwrap();
    assert_eq!(block.phone_height, Some(900));
}
