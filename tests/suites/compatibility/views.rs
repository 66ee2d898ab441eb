//! A view survives every format, for released links and blocks and for changed labs.

use netsplit_formats::block::write::block_text;
use netsplit_formats::block::{Block, Resolved};
use netsplit_labs::link::baseline::{CHANGED_FROM, reference_run, with_short_baseline};
use netsplit_labs::link::changes::with_sorted_sliders;
use netsplit_labs::link::{Link, is_view_name};
use netsplit_labs::presets;
use netsplit_labs::view::View;
use netsplit_scenario::editing::apply;
use netsplit_scenario::runner;
use netsplit_scenario::scenario::Document;
use serde_json::json;

const SITE: &str = "https://someone.github.io/netsplit/labs/raft-replication/";

fn as_block(link: &Link) -> Resolved {
    let text = block_text(link);
    let source = link.lab.as_ref().map_or("", |id| presets::find(id).unwrap().text);
    let block = Block::parse(&text).and_then(|block| block.resolve(source, &[]));
    block.unwrap_or_else(|errors| panic!("{text}: {errors:?}"))
}

/// Asserts that the view keeps each parameter of the link, in an address and in a block.
pub(super) fn assert_round_trip(link: &Link) {
    let address = link.address();
    let view = View::read(&link.view);
    assert_eq!(View::read(&view.parameters()), view, "{address}");
    for (name, value) in &link.view {
        let is_default = name == "embed" && value == "0";
        assert!(is_default || view.parameters().iter().any(|(key, _)| key == name), "{address}");
    }
    let block = as_block(link);
    assert_eq!((block.link.seed, block.link.at), (link.seed, link.at), "{address}");
    assert_eq!(block.variants.len(), 2 * usize::from(view.baseline.is_some()), "{address}");
    assert!(view.title.as_ref().is_none_or(|title| *title == block.title), "{address}");
    // A block writes these in its own way, and has no panel.
    let View { earlier, baseline, names, is_embed, explore, title, .. } = view.clone();
    let written =
        View { earlier, baseline, names, is_embed, explore, title, ..View::read(&block.link.view) };
    assert_eq!(written, view, "{address}");
}

#[test]
fn released_links_survive_a_view_and_a_block() {
    for row in super::links::frozen_link_rows() {
        assert_round_trip(&Link::follow(row["link"].as_str().unwrap()).unwrap());
    }
}

#[test]
fn no_view_parameter_hides_a_key_of_the_scenario() {
    for lab in presets::all() {
        for (key, value) in lab.document().value().as_object().unwrap() {
            assert!(value.is_array() || !is_view_name(key), "{key}");
        }
    }
}

/// Applies a setting, or else the fault of a button.
fn change(document: &mut Document, edit: &str, number: u32) {
    let at = format!("{}.{}ms", 1234 + 917 * number, 603 + 71 * number);
    match edit.split([' ', '=']).collect::<Vec<_>>()[..] {
        ["heal"] => document.set("faults", json!([])).unwrap(),
        [name, value] if edit.contains('=') => apply(document, name, value).unwrap(),
        [fault, target] => document.intervene(json!({ "fault": fault, "at": at, "lasts": "5s", "target": target })),
        ["lose", from, to] => document.intervene(json!({
            "fault": "cut", "at": at, "lasts": "2us", "from": [from], "to": [to], "one_way": true,
            "name": format!("lose-any-{:x}-{}-0", 0xcc_53af - 912_347 * number, 1_224_603 + 917_071 * number),
        })),
        _ => panic!("unknown edit {edit}"),
    }
}

#[test]
fn a_lab_with_five_changes_has_a_short_link_and_a_short_block() {
    for (lab, edits) in [
        ("start", "rate=200/s,attempts=2,replicas=4,nodes.db.concurrency=6,global.loss=1%"),
        (
            "start",
            "loss@db=2%,latency@app/1->db=40ms,errors@app/2=20%,loss@app/1->db=5%,errors@app=1%",
        ),
        ("start", "crash db,latency@app/1->db=40ms,pause app/3,errors@app/2=20%,crash app/1"),
        ("start", "heal,crash app/1,attempts=2,latency@lb->app/3=9ms,latency@lb->app/3=27ms"),
        (
            "raft-replication",
            "lose db/1 db/2,lose db/3 db/1,lose db/2 db/1,lose db/1 db/3,lose db/2 db/3",
        ),
    ] {
        let mut link =
            Link::follow(&format!("?lab={lab}&t=5123.456ms&acted=4902.887ms&in-step=1")).unwrap();
        let mut earlier = link.document.clone();
        for (number, edit) in (0..).zip(edits.split(',')) {
            earlier = link.document.clone();
            change(&mut link.document, edit, number);
        }
        let mut link = with_short_baseline(link, &earlier, 1);
        CHANGED_FROM.clone_into(&mut link.view.last_mut().unwrap().0);
        let url = format!("{SITE}{}", link.address());
        assert!(url.len() < 400, "{} characters: {url}", url.len());
        assert!(block_text(&link).lines().count() < 9, "{}", block_text(&link));

        let opened = Link::follow(&url).unwrap();
        let embedded = Link::follow(&as_block(&link).link.address()).unwrap();
        assert!(opened.document.scenario() == link.document.scenario(), "{url}");
        let results = |link: &Link| {
            let run = runner::run(&link.document, 1).unwrap();
            let values: Vec<_> = run.summary.metrics.iter().map(|metric| metric.value).collect();
            (values, run.recording.digest())
        };
        assert_eq!(results(&embedded), results(&opened), "{url}");
        for copy in [opened, embedded] {
            let reference = with_sorted_sliders(&reference_run(&copy).unwrap().0);
            assert!(reference.scenario() == with_sorted_sliders(&earlier).scenario(), "{url}");
        }
    }
}

#[test]
fn a_race_with_shared_sliders_and_faults_has_a_short_block() {
    for edits in
        [["loss@db=2%", "errors@app=1%"], ["loss@db=2%", "crash db"], ["crash db", "loss@db=2%"]]
    {
        let mut link = Link::follow("?lab=start").unwrap();
        for edit in edits {
            change(&mut link.document, edit, 0);
        }
        let first = link.document.clone();
        change(&mut link.document, "attempts=2", 0);
        let text = block_text(&with_short_baseline(link, &first, 1));
        assert!(text.contains("compare:\n  A: {}\n  B: { attempts: 2 }\n"), "{text}");
    }
}

#[test]
fn a_bad_fault_or_screen_parameter_is_reported_at_its_line() {
    for (key, words) in [
        ("faults: [{ fault: crash, at: 1s, target: moon }]", "faults.0"),
        ("without_faults: [4]", "a fault index below 1, found 4"),
        ("screen: { colour: red }", "colour"),
        ("screen: { select: moon }", "screen.select: expected a node"),
    ] {
        let block = Block::parse(&format!("lab: start\n{key}")).unwrap();
        let error = &block.resolve(presets::first().text, &[]).unwrap_err()[0];
        assert!(error.line == 2 && error.message.contains(words), "{error}");
    }
}

/// A link names no diagnosis and no instant. The page derives the first from the design, and keeps the second as an example.
#[test]
fn a_released_link_keeps_its_subject() {
    let subject = |name: &str| {
        let link = Link::follow(&super::links::frozen_link(&format!("{name} of 8dc7978")));
        View::read(&link.unwrap().view).subject
    };
    let example = |name| subject(name).example().map(String::from);
    let kept = Some("2000000000-n37-k5e1f0a-t2100000000".to_owned());
    assert!(subject("a written moment").is_written() && subject("a diagnosis").is_written());
    assert_eq!([example("an example"), example("an action")], [kept.clone(), kept]);
    assert_eq!(subject("an action").fault().map(|(at, _)| at), Some(2.1));
    assert_eq!(subject("a check").check(), Some("availability"));
    assert_eq!(example("an instant").as_deref(), Some("2000000000"));
}
