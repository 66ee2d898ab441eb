//! Fuzzes links: any link opens a scenario, and sharing that scenario round-trips.

use netsplit_labs::link::{Link, pack};
use netsplit_labs::presets;
use netsplit_scenario::scenario::controls;
use netsplit_tests::sentence;

use crate::choices::Choices;
use crate::{fuzz, mutation, replay_regressions};

fn generate(choices: &mut Choices<'_>) -> String {
    let preset = choices.pick(presets::all());
    let mut query = vec![format!("lab={}", preset.id)];
    let document = preset.document();
    let lab_controls = controls(&document, &document);
    while choices.has_bytes() && !choices.once_in(4) {
        let control_names: Vec<_> =
            lab_controls.iter().map(|control| control.name.as_str()).collect();
        let name = match choices.next_below(3) {
            0 => (*choices.pick(&["seed", "t", "e", "x", "view", "embed", "lab"])).to_owned(),
            1 if !control_names.is_empty() => (*choices.pick(&control_names)).to_owned(),
            _ => mutation::random_key(choices),
        };
        query.push(format!("{name}={}", random_query_value(choices)));
    }
    let fragment = match choices.next_below(3) {
        0 => String::new(),
        _ => format!("#s1={}", pack(&mutation::mutated_scenario(choices))),
    };
    mutation::garbled(&format!("?{}{fragment}", query.join("&")), choices)
}

fn random_query_value(choices: &mut Choices<'_>) -> String {
    match mutation::value(choices) {
        serde_json::Value::String(text) => text,
        faults @ serde_json::Value::Array(_) => pack(&faults),
        other => other.to_string(),
    }
}

fn open(address: &str) -> Link {
    let (query, fragment) = address.split_once('#').unwrap_or((address, ""));
    Link::open(query, fragment)
}

fn check_input(address: &str) {
    let link = open(address);
    link.problems.iter().for_each(sentence::check);
    let scenario = link.document.scenario();
    assert!(scenario.is_ok(), "what is loaded is no scenario");
    let reopened_link = open(&link.address());
    assert_eq!(reopened_link.document.scenario(), scenario, "the way back");
    assert_eq!(reopened_link.seed, link.seed);
    assert!(reopened_link.problems.is_empty(), "{:?}", reopened_link.problems);
}

#[test]
fn links_open() {
    fuzz(generate, check_input);
}

#[test]
fn link_regressions_pass() {
    replay_regressions("links", check_input);
}
