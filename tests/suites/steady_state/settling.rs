//! Tests that, long after a `set` fault, a system behaves as if it had started with the new value.
//!
//! Most settings matter only under faults, so both runs get the same faults in the measurement window.

use netsplit_base::params::Kind;
use netsplit_scenario::editing::apply;
use netsplit_scenario::scenario::{ControlState, Document, Widget, parameters};
use netsplit_tests::dice::Dice;
use netsplit_tests::{intervention, labs};
use rayon::prelude::*;
use serde_json::json;

use super::designs::{self, Design, inject_first_valid};
use super::{ScenarioPair, assert_same_steady_state};
use crate::sample::{Sample, property_test};

/// Picks a different value for a parameter. A number is either tripled or divided by three or more.
fn pick_other_value(parameter: &ControlState, rng: &mut Dice) -> Option<String> {
    let mut values = match &parameter.editor {
        &Widget::Slider { kind, min, max, magnitude, .. } => {
            let typical_value = if matches!(kind, Kind::Time | Kind::Share) { 0.15 } else { 3.0 };
            let current = magnitude.filter(|value| *value > 0.0).unwrap_or(typical_value);
            let is_integer = matches!(kind, Kind::Count | Kind::Bytes);
            let print = |value: f64| {
                kind.print(if is_integer { value.ceil() } else { value }.clamp(min, max))
            };
            vec![
                print(current / 3.0),
                print(current * 3.0),
                print(current / if is_integer { 1000.0 } else { 10.0 }),
            ]
        }
        Widget::Choice { options } => options.clone(),
        _ => intervention::another(parameter).into_iter().collect(),
    };
    values.retain(|value| *value != parameter.text);
    (!values.is_empty()).then(|| rng.pick(&values))
}

/// Returns the design under faults. Randomly adds load to reach the design's limits, and an early fault that may overlap the `set`.
fn stressed_scenario(design: &Design, rng: &mut Dice) -> Document {
    let mut document = design.under_faults();
    let node = design.node_under_test();
    if design.path_under_test.starts_with("calls") && rng.chance(0.5) {
        document.set("workload.users.rate", json!("50/s")).expect("a valid path");
    }
    if let Some(kind) = rng.pick(&[None, None, Some("crash"), Some("pause")]) {
        inject_first_valid(
            &mut document,
            &[json!({ "fault": kind, "at": "3s", "lasts": "1500ms", "target": node })],
        );
    }
    document
}

/// Changes a parameter to another value, or back from it. `None` if that value contradicts another setting.
fn live_change_case(design: &Design, parameter: &ControlState, seed: u32) -> Option<ScenarioPair> {
    let mut rng = Dice::new(u64::from(seed));
    let path = &parameter.name;
    let original = stressed_scenario(design, &mut rng);
    let mut texts = [parameter.text.clone(), pick_other_value(parameter, &mut rng)?];
    let mut documents = [original.clone(), original];
    apply(&mut documents[1], path, &texts[1]).ok()?;
    if rng.chance(0.4) {
        texts.reverse();
        documents.reverse();
    }
    let [mut disturbed, reference] = documents;
    // Check for an ignored `set` only if it comes early. After a late `set`, the earlier history could explain a difference from the reference.
    let without_set_fault = rng.chance(0.4).then(|| disturbed.clone());
    let at =
        format!("{}ms", if without_set_fault.is_some() { 200 } else { rng.between(3000, 6000) });
    disturbed
        .intervene(json!({ "fault": "set", "at": at, "path": path, "value": reference.get(path) }));
    labs::plan(&disturbed).and(labs::plan(&reference)).is_ok().then(|| ScenarioPair {
        name: format!("{}: set {path} from {} to {}", design.name, texts[0], texts[1]),
        disturbed,
        reference,
        without_set_fault,
        // Use several seeds, because a fault's effect depends on timer phases, which differ between the two runs.
        seeds: seed..seed + 5,
    })
}

/// Returns the parameters of the node or call under test that can change during a run. Call policies other than `balance` count only if the design
/// sets them.
fn live_parameters(design: &Design) -> Vec<ControlState> {
    let mut states = parameters(&design.document, &design.document, &design.path_under_test);
    let is_tested = |path: &str| {
        let policy_path: Vec<_> = path.split('.').take(3).collect();
        policy_path[0] != "calls"
            || policy_path[2] == "balance"
            || design.document.get(&policy_path.join(".")).is_some()
    };
    states.retain(|parameter| parameter.live && is_tested(&parameter.name));
    states
}

fn a_live_change_converges_to_the_steady_state_of_its_new_value(sample: Sample) {
    let designs = designs::sampled_designs(sample);
    let pairs = designs.iter().flat_map(|design| {
        live_parameters(design).into_iter().map(move |parameter| (design, parameter))
    });
    let pairs: Vec<_> = pairs.collect();
    let seeded_pairs = pairs.iter().flat_map(|pair| {
        super::case_seeds(&format!("{} {}", pair.0.name, pair.1.name)).map(move |seed| (pair, seed))
    });
    let cases = sample.campaign(seeded_pairs).into_par_iter();
    assert_same_steady_state(
        cases.filter_map(|((design, parameter), seed)| live_change_case(design, parameter, seed)),
    );
}
property_test!(a_live_change_converges_to_the_steady_state_of_its_new_value);
