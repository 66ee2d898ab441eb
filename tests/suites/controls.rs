//! Controls have an effect, describe themselves, and travel in links.

use netsplit_core::kinds;
use netsplit_core::link::Link;
use netsplit_core::presets::{self, Preset};
use netsplit_core::scenario::{ControlState, Document, Editor, apply, controls, parameters};
use netsplit_tests::dice::Dice;
use netsplit_tests::intervention::{places, slider};
use netsplit_tests::labs;

use crate::sample::{Sample, property_test};

/// Settings of a control: both ends and a value between them.
fn settings(control: &ControlState) -> Vec<String> {
    match &control.editor {
        Editor::Slider { kind, min, max, .. } => [0.0, 0.5, 1.0]
            .map(|place| slider(*kind, *min, *max, place))
            .to_vec(),
        Editor::Choice { options } | Editor::Several { options } => options.clone(),
        Editor::Flag => vec!["true".to_owned(), "false".to_owned()],
        Editor::Text => vec!["1ms".to_owned(), "exp(30ms)".to_owned()],
        Editor::Part => vec!["default".to_owned()],
    }
}

fn changed(document: &Document, name: &str, text: &str) -> Document {
    let mut document = document.clone();
    if let Err(issue) = apply(&mut document, name, text) {
        panic!("{name} = {text} is refused: {issue}");
    }
    document
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn every_control_changes_a_metric_or_a_verdict() {
    for preset in crate::claims::labs() {
        let document = preset.document();
        for control in controls(&document, &document) {
            let texts = settings(&control);
            assert!(
                texts.len() >= 2,
                "{}: {} has nothing to choose from",
                preset.id,
                control.name
            );
            let figures = |text| {
                let run = labs::run(&changed(&document, &control.name, text), 1);
                labs::figures(&run.summary)
            };
            let first = figures(&texts[0]);
            let moved = texts[1..].iter().any(|text| figures(text) != first);
            let names: Vec<_> = first.iter().map(|(name, _)| name.as_str()).collect();
            assert!(
                moved,
                "{}: {} = {texts:?} changes none of {names:?}",
                preset.id, control.name
            );
        }
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn the_present_value_of_a_control_changes_nothing() {
    for preset in presets::all() {
        let document = preset.document();
        let states = controls(&document, &document);
        for control in &document.scenario().expect("a preset").controls {
            let is_shown = states.iter().any(|state| state.name == control.name);
            let is_conditional = !control.when.is_empty();
            assert!(
                is_shown || is_conditional,
                "{}: {}",
                preset.id,
                control.name
            );
        }
        for control in states {
            assert_eq!(
                control.text, control.original,
                "{}: {}",
                preset.id, control.name
            );
            check_unchanged(preset, &document, &control);
        }
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn the_printed_value_of_a_parameter_changes_nothing() {
    for preset in presets::all() {
        let document = preset.document();
        let scenario = document.scenario().expect("a preset");
        for place in places(&scenario).into_iter().chain(["faults".to_owned()]) {
            let listed = parameters(&document, &document, &place);
            // A client's traffic is set in `workload`, so its node has no numeric parameters.
            let bare = |name: &str| {
                let node = scenario.nodes.get(name);
                node.is_some_and(|node| kinds::of(node).traits().sends)
            };
            let may_be_empty = place == "faults" || place.strip_prefix("nodes.").is_some_and(bare);
            assert!(
                !listed.is_empty() || may_be_empty,
                "{}: {place} has no parameters",
                preset.id
            );
            for parameter in listed {
                check_unchanged(preset, &document, &parameter);
            }
        }
    }
}

fn check_unchanged(preset: &Preset, document: &Document, state: &ControlState) {
    let after = changed(document, &state.name, &state.text);
    assert_eq!(
        after.scenario(),
        document.scenario(),
        "{}: {} = {} is not what was there",
        preset.id,
        state.name,
        state.text
    );
}

/// A random value that the control offers.
fn random_setting(control: &ControlState, dice: &mut Dice) -> String {
    match &control.editor {
        Editor::Slider { kind, min, max, .. } => slider(*kind, *min, *max, dice.uniform()),
        Editor::Choice { .. }
        | Editor::Several { .. }
        | Editor::Flag
        | Editor::Text
        | Editor::Part => dice.pick(&settings(control)),
    }
}

fn links_carry_sampled_settings_of_the_controls(sample: Sample) {
    let settings = if netsplit_tests::is_full() { 15 } else { 3 };
    for preset in sample.of(presets::all()) {
        for number in 0..settings {
            let mut dice = Dice::new(number);
            let mut link = Link::open(&format!("lab={}", preset.id), "");
            for place in 0..controls(&link.original, &link.original).len() {
                // One by one, because a control may bound those after it.
                let control = &controls(&link.document, &link.original)[place];
                let text = random_setting(control, &mut dice);
                link.document = changed(&link.document, &control.name, &text);
            }
            link.seed = dice.between(0, u32::MAX - 1);
            check_round_trip(preset, &link);
        }
    }
}
property_test!(links_carry_sampled_settings_of_the_controls);

fn check_round_trip(preset: &Preset, link: &Link) {
    let address = link.address();
    assert!(
        address.starts_with(&format!("?lab={}", preset.id)),
        "readable: {address}"
    );
    let (query, fragment) = address.split_once('#').unwrap_or((&address, ""));
    let arrived = Link::open(query, fragment);
    assert_eq!(arrived.problems, [], "{address}");
    assert_eq!(arrived.seed, link.seed, "{address}");
    assert_eq!(
        arrived.document.scenario(),
        link.document.scenario(),
        "{address}"
    );
    assert_eq!(arrived.address(), address);
}

/// An optional group of settings takes its defaults when it is added.
#[test]
#[ignore = "slow: cargo xtask test"]
fn every_optional_group_can_be_added_and_removed() {
    for preset in presets::all() {
        let document = preset.document();
        let scenario = document.scenario().expect("a preset");
        for place in places(&scenario) {
            let listed = parameters(&document, &document, &place).into_iter();
            let parts = listed.filter(|state| state.editor == Editor::Part && state.text == "none");
            for part in parts.map(|part| part.name) {
                let added = changed(&document, &part, "default");
                // A group that conflicts with a sibling setting is refused at their parent's path.
                let (group, _) = part.rsplit_once('.').expect("parts stand in something");
                let issues = labs::plan(&added).err().unwrap_or_default();
                for issue in issues.0 {
                    assert!(
                        issue.path.starts_with(group),
                        "{}: {part}: {issue}",
                        preset.id
                    );
                }
                let removed = changed(&added, &part, "none");
                assert_eq!(
                    removed.scenario(),
                    document.scenario(),
                    "{}: {part}",
                    preset.id
                );
            }
        }
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_choice_shows_the_option_that_was_chosen() {
    let mut wrong = Vec::new();
    for preset in presets::all() {
        let document = preset.document();
        for (index, control) in controls(&document, &document).iter().enumerate() {
            let Editor::Choice { options } = &control.editor else {
                continue;
            };
            for option in options {
                let shown = controls(&changed(&document, &control.name, option), &document);
                if shown[index].text != *option {
                    wrong.push(format!(
                        "{}: {option} shows as {}",
                        preset.id, shown[index].text
                    ));
                }
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn none_does_not_fall_back_to_a_default() {
    let document = Link::open("lab=caching&ttl=none", "").document;
    let shown = controls(&document, &document);
    assert!(
        shown
            .iter()
            .any(|control| control.name == "ttl" && control.text == "none")
    );
    let written = netsplit_core::params::Field::write(&*document.scenario().unwrap());
    assert_eq!(
        written["nodes"]["cache"].get("ttl"),
        Some(&serde_json::Value::Null)
    );
}
