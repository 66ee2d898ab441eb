//! A released link that loses a message keeps losing that message, even after a new engine has changed its time.
//!
//! Each line of `released_links.jsonl` has a link as the page shared it, and its message. Add a line for each new protocol figure; never change a line.

use netsplit_analysis::experiment::store::RunStore;
use netsplit_formats::block::Block;
use netsplit_labs::link::{Link, pack};
use netsplit_replay::figures::traffic::Transit;
use netsplit_scenario::scenario::Document;
use serde_json::{Value, json};

use super::opening::{block_address, retimed_block, retimed_link};
use super::{MessageRef, TracedRun, faults_of, update};
use crate::session::Source;

fn frozen_rows() -> impl Iterator<Item = Value> {
    include_str!("released_links.jsonl").lines().map(|line| serde_json::from_str(line).unwrap())
}

/// The scenario and the seed that the page runs for a row's link.
fn open(row: &Value) -> (Document, u32) {
    open_address(row["link"].as_str().unwrap())
}

fn open_address(address: &str) -> (Document, u32) {
    let (query, fragment) = Link::parts(address);
    let source = Source::link(query, fragment);
    let (design, seed) = source.open().unwrap().first;
    (Document::parse(design.text()).unwrap(), seed)
}

fn run(document: &Document, seed: u32) -> TracedRun {
    let (plan, recording) = RunStore::default().recording(document, seed).unwrap();
    TracedRun { plan, recording }
}

/// Describes the message that the last fault names and loses. Variant names stand for the kind and the verb, because labels may change.
fn lost_message(document: &Document, seed: u32) -> Result<Value, &'static str> {
    let (fault, other_faults) = faults_of(document).split_last().ok_or("the fault is gone")?;
    let reference = MessageRef::of(fault).ok_or("the fault names no message")?;
    let mut baseline = document.clone();
    baseline.set("faults", other_faults.into()).unwrap();
    let message = run(&baseline, seed).message(&reference).ok_or("the message is not found")?;

    let TracedRun { plan, recording } = run(document, seed);
    let lost = Transit::loss(&plan, &recording, message.ends, message.arrives)
        .ok_or("the message is found, but the fault misses it")?;
    let [from, to] = lost.ends.map(|end| &plan.shape.topology.processes[end as usize].name);
    // A message between replicas carries no request id.
    let carries_request = (lost.request as usize) < recording.operations.len();
    let request = if carries_request { Some(lost.request) } else { reference.request };
    let verb = request.map(|id| format!("{:?}", recording.operations[id as usize].kind));
    let kind = format!("{:?}", lost.kind);
    Ok(json!({ "kind": kind, "from": from, "to": to, "request": request, "verb": verb }))
}

#[test]
fn a_released_link_loses_its_message_when_opened() {
    for row in frozen_rows() {
        let (document, seed) = open(&row);
        assert_eq!(lost_message(&document, seed).as_ref(), Ok(&row["message"]), "{}", row["name"]);
    }
}

#[test]
fn a_released_link_finds_its_message_again_after_an_edit() {
    for row in frozen_rows() {
        let (before, seed) = open(&row);
        let mut edited = before.clone();
        edited.set("global.latency", json!("0.3ms")).unwrap();
        update(&before, &mut edited, seed, &RunStore::default()).unwrap();
        assert_eq!(lost_message(&edited, seed).as_ref(), Ok(&row["message"]), "{}", row["name"]);
    }
}

/// A link as it was released, with a fault that misses its message on this engine, and that message.
fn outdated_link() -> (Link, Value) {
    let row = frozen_rows().find(|row| row["name"] == "orchestrated saga of 852fca4").unwrap();
    let link = Link::follow(row["link"].as_str().unwrap()).unwrap();
    assert!(lost_message(&link.document, link.seed).is_err());
    (link, row["message"].clone())
}

#[test]
fn a_saved_design_a_block_and_a_baseline_find_their_message() {
    let (link, message) = outdated_link();
    let set = json!({ "faults": faults_of(&link.document) });
    let block = Block::parse(&json!({ "lab": link.lab, "e": 6, "set": set }).to_string()).unwrap();
    let lab = link.original.text();
    let compared = link.clone().compared_with(&link.document, link.seed);
    for (name, document) in [
        ("saved design", open_address(&format!("#s1={}", pack(link.document.value()))).0),
        ("block", retimed_block(&block, &lab, &[]).unwrap().link.document),
        ("embed", open_address(&block_address(&block, &block.resolve(&lab, &[]).unwrap().link)).0),
        ("baseline", retimed_link(compared, "e=6").baseline().unwrap().0),
    ] {
        assert_eq!(lost_message(&document, link.seed).as_ref(), Ok(&message), "{name}");
    }
}

#[test]
fn a_link_of_this_engine_keeps_its_times() {
    let (link, _) = outdated_link();
    assert_eq!(faults_of(&open_address(&link.address()).0), faults_of(&link.document));
}
