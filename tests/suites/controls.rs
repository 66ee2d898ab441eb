//! Tests that controls affect the results, display their current value, and survive a round trip through a link.

use netsplit_labs::link::Link;
use netsplit_labs::presets::{self, Preset};
use netsplit_scenario::editing::apply;
use netsplit_scenario::node_kinds;
use netsplit_scenario::scenario::{ControlState, Document, Widget, controls, parameters};
use netsplit_tests::dice::Dice;
use netsplit_tests::intervention::{places, slider};
use netsplit_tests::labs;

use crate::sample::{Sample, property_test};

/// Returns values to test for a control. For a slider, these are both ends and the midpoint.
fn test_values(control: &ControlState) -> Vec<String> {
    match &control.editor {
        Widget::Slider { kind, min, max, .. } => {
            [0.0, 0.5, 1.0].map(|position| slider(*kind, *min, *max, position)).to_vec()
        }
        Widget::Choice { options } | Widget::Several { options } => options.clone(),
        Widget::Flag => vec!["true".to_owned(), "false".to_owned()],
        Widget::Text => vec!["1ms".to_owned(), "exp(30ms)".to_owned()],
        Widget::Part => vec!["default".to_owned()],
    }
}

fn with_setting(document: &Document, name: &str, text: &str) -> Document {
    let mut document = document.clone();
    if let Err(issue) = apply(&mut document, name, text) {
        panic!("{name} = {text} is refused: {issue}");
    }
    document
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn every_control_changes_a_metric_or_a_verdict() {
    for preset in crate::claims::selected_labs() {
        let document = preset.document();
        for control in controls(&document, &document) {
            let values = test_values(&control);
            assert!(
                values.len() >= 2,
                "{}: {} has nothing to choose from",
                preset.id,
                control.name
            );
            let results_for = |text| {
                let run = labs::run(&with_setting(&document, &control.name, text), 1);
                labs::figures(&run.summary)
            };
            let first_results = results_for(&values[0]);
            let has_effect = values[1..].iter().any(|text| results_for(text) != first_results);
            let names: Vec<_> = first_results.iter().map(|(name, _)| name.as_str()).collect();
            assert!(
                has_effect,
                "{}: {} = {values:?} changes none of {names:?}",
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
            assert!(is_shown || is_conditional, "{}: {}", preset.id, control.name);
        }
        for control in states {
            assert_eq!(control.text, control.original, "{}: {}", preset.id, control.name);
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
        for path in places(&scenario).into_iter().chain(["faults".to_owned()]) {
            let parameter_states = parameters(&document, &document, &path);
            // A client's traffic is set in `workload`, so its node has no numeric parameters.
            let is_client = |name: &str| {
                let node = scenario.nodes.get(name);
                node.is_some_and(|node| node_kinds::of(node).traits().sends)
            };
            let may_be_empty =
                path == "faults" || path.strip_prefix("nodes.").is_some_and(is_client);
            assert!(
                !parameter_states.is_empty() || may_be_empty,
                "{}: {path} has no parameters",
                preset.id
            );
            for parameter in parameter_states {
                check_unchanged(preset, &document, &parameter);
            }
        }
    }
}

fn check_unchanged(preset: &Preset, document: &Document, state: &ControlState) {
    let after = with_setting(document, &state.name, &state.text);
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
fn random_setting(control: &ControlState, rng: &mut Dice) -> String {
    match &control.editor {
        Widget::Slider { kind, min, max, .. } => slider(*kind, *min, *max, rng.uniform()),
        Widget::Choice { .. }
        | Widget::Several { .. }
        | Widget::Flag
        | Widget::Text
        | Widget::Part => rng.pick(&test_values(control)),
    }
}

fn links_carry_sampled_settings_of_the_controls(sample: Sample) {
    let link_count = if netsplit_tests::is_full() { 15 } else { 3 };
    for preset in sample.select(presets::all()) {
        for seed in 0..link_count {
            let mut rng = Dice::new(seed);
            let mut link = Link::open(&format!("lab={}", preset.id), "");
            for index in 0..controls(&link.original, &link.original).len() {
                // Recompute the controls after each change, because one control may limit the range of a later one.
                let control = &controls(&link.document, &link.original)[index];
                let text = random_setting(control, &mut rng);
                link.document = with_setting(&link.document, &control.name, &text);
            }
            link.seed = rng.between(0, u32::MAX - 1);
            check_round_trip(preset, &link);
        }
    }
}
property_test!(links_carry_sampled_settings_of_the_controls);

fn check_round_trip(preset: &Preset, link: &Link) {
    let address = link.address();
    assert!(address.starts_with(&format!("?lab={}", preset.id)), "readable: {address}");
    let (query, fragment) = address.split_once('#').unwrap_or((&address, ""));
    let reopened = Link::open(query, fragment);
    assert_eq!(reopened.problems, [], "{address}");
    assert_eq!(reopened.seed, link.seed, "{address}");
    assert_eq!(reopened.document.scenario(), link.document.scenario(), "{address}");
    assert_eq!(reopened.address(), address);
}

/// An optional group of settings takes its defaults when it is added.
#[test]
#[ignore = "slow: cargo xtask test"]
fn every_optional_group_can_be_added_and_removed() {
    for preset in presets::all() {
        let document = preset.document();
        let scenario = document.scenario().expect("a preset");
        for path in places(&scenario) {
            let states = parameters(&document, &document, &path).into_iter();
            let unset_groups =
                states.filter(|state| state.editor == Widget::Part && state.text == "none");
            for part in unset_groups.map(|part| part.name) {
                let with_group = with_setting(&document, &part, "default");
                // A group that conflicts with a sibling setting is refused at their parent's path.
                let (group, _) = part.rsplit_once('.').expect("parts stand in something");
                let issues = labs::plan(&with_group).err().unwrap_or_default();
                for issue in issues.0 {
                    assert!(issue.path.starts_with(group), "{}: {part}: {issue}", preset.id);
                }
                let without_group = with_setting(&with_group, &part, "none");
                assert_eq!(without_group.scenario(), document.scenario(), "{}: {part}", preset.id);
            }
        }
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_choice_shows_the_option_that_was_chosen() {
    let mut mismatches = Vec::new();
    for preset in presets::all() {
        let document = preset.document();
        for (index, control) in controls(&document, &document).iter().enumerate() {
            let Widget::Choice { options } = &control.editor else {
                continue;
            };
            for option in options {
                let states = controls(&with_setting(&document, &control.name, option), &document);
                if states[index].text != *option {
                    mismatches
                        .push(format!("{}: {option} shows as {}", preset.id, states[index].text));
                }
            }
        }
    }
    assert!(mismatches.is_empty(), "{mismatches:#?}");
}

#[test]
fn none_does_not_fall_back_to_a_default() {
    let document = Link::open("lab=caching&ttl=none", "").document;
    let states = controls(&document, &document);
    assert!(states.iter().any(|control| control.name == "ttl" && control.text == "none"));
    let scenario_json = netsplit_base::params::Field::write(&*document.scenario().unwrap());
    assert_eq!(scenario_json["nodes"]["cache"].get("ttl"), Some(&serde_json::Value::Null));
}

#[test]
fn every_lab_runs_without_its_faults() {
    for preset in presets::all() {
        let lab = preset.document();
        let document = with_setting(&lab, "faults", "[]");
        netsplit_scenario::runner::plan(&document)
            .unwrap_or_else(|issues| panic!("{}: {issues}", preset.id));
    }
}

#[test]
fn a_control_whose_target_is_gone_is_hidden_and_cannot_be_set() {
    for (lab, path, value, name) in [
        ("caching", "faults", "[]", "outage"),
        (
            "caching",
            "faults",
            r#"[{"name":"crash2","fault":"crash","at":"1s","target":"db"}]"#,
            "outage",
        ),
        ("graceful-degradation", "faults", "[]", "fails"),
        ("circuit-breaker", "calls", "{}", "breaker"),
        ("quorum", "nodes.db.replication", r#"{"mode":"raft"}"#, "w"),
    ] {
        let original = presets::find(lab).unwrap().document();
        let state = |document: &Document| {
            controls(document, &original).into_iter().find(|state| state.name == name)
        };
        let mut document = with_setting(&original, path, value);
        netsplit_scenario::runner::plan(&document)
            .unwrap_or_else(|issues| panic!("{lab}: {issues}"));
        assert_eq!(state(&document), None, "{lab}");
        let refusal = apply(&mut document, name, &state(&original).unwrap().text).unwrap_err();
        assert!(refusal.problem.contains("which this control sets"), "{lab}: {refusal}");
    }
}

#[test]
fn a_mistyped_target_of_a_control_is_an_error() {
    for (path, is_valid) in [
        ("faults.removed.duration", true),
        ("faults.crsh.duration", false),
        ("faults.crash.duraton", false),
        ("nodes.apps.replicas", false),
        ("nodes.app.replicas.count", false),
    ] {
        let mut document = presets::first().document();
        document.set("id", serde_json::Value::Null).unwrap();
        document
            .set("controls", serde_json::json!([{ "name": "own", "label": "Own", "path": path }]))
            .unwrap();
        assert_eq!(netsplit_scenario::runner::plan(&document).is_ok(), is_valid, "{path}");
    }
}
