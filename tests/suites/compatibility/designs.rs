//! A released lab keeps its design, its steps' settings and the meaning of its controls, because published posts quote its results. Its text and
//! presentation may change, and it may gain steps and controls.

use netsplit_base::params::Field;
use netsplit_labs::link::Link;
use netsplit_labs::presets;
use netsplit_scenario::editing::changed;
use netsplit_scenario::scenario::{Control, Document};
use serde_json::{Value, json};

use super::release;

/// The first release that this guarantee covers.
const FIRST_RELEASE: &str = "f86a586";

/// The labs whose lesson a corrected result has broken: the id, the last engine of the earlier design, and the correction. Each needs a revision.
const RETUNED: &[(&str, u32, &str)] = &[
    ("out-of-order-events", 10, "a consumer holds only as many jobs as it has threads"),
    ("saga-choreography", 10, "a queue keeps the events of a consumer that is down"),
];

/// The keys of a scenario that only describe or present it.
const PRESENTATION: [&str; 12] = [
    "title",
    "family",
    "question",
    "opening",
    "introduction",
    "story",
    "claims",
    "controls",
    "positions",
    "default_sliders",
    "sliders",
    "immune_to",
];

/// The first engine in which asynchronous replicas lag by default.
const FIRST_ENGINE_WITH_LAG: u32 = 10;

/// Writes the lag that earlier engines gave to asynchronous replication without one, also in the options of controls.
fn state_zero_lag(value: &mut Value) {
    let is_async = value["mode"] == "multi-leader"
        || value["mode"] == "leader-follower"
            && value.get("acknowledge").is_none_or(|mode| mode == "async");
    match value {
        Value::Object(keys) if is_async => drop(keys.entry("lag").or_insert_with(|| json!("0s"))),
        Value::Object(keys) => keys.values_mut().for_each(state_zero_lag),
        Value::Array(items) => items.iter_mut().for_each(state_zero_lag),
        _ => {}
    }
}

/// A released lab as its own engine read it.
fn as_released(lab: &Document, engine: u32) -> Document {
    let mut value = lab.value().clone();
    if engine < FIRST_ENGINE_WITH_LAG {
        state_zero_lag(&mut value);
    }
    Document::from_value(value).expect("a lab is valid")
}

/// Everything in a scenario that decides its results, with the defaults written out.
fn design(document: &Document) -> Value {
    let mut json = document.scenario().expect("a lab is valid").write();
    json.as_object_mut().expect("an object").retain(|key, _| !PRESENTATION.contains(&key.as_str()));
    for node in json["nodes"].as_object_mut().expect("a lab has nodes").values_mut() {
        node["label"] = Value::Null;
        node["place"] = Value::Null;
    }
    json
}

fn keeps_meaning(old: &Control, new: &Control) -> bool {
    let keeps_options = old.options.iter().all(|option| {
        new.options.iter().any(|other| (&other.name, &other.set) == (&option.name, &option.set))
    });
    keeps_options
        && (&old.name, &old.path, &old.also, &old.template, &old.when)
            == (&new.name, &new.path, &new.also, &new.template, &new.when)
}

/// The parts of a released lab that differ in the current one.
fn changed_parts(released: &Document, current: &Document) -> Vec<String> {
    if design(released) != design(current) {
        return vec!["the design".to_owned()];
    }
    let [old, new] = [released, current].map(|lab| lab.scenario().expect("a lab is valid"));
    let controls = old
        .controls
        .iter()
        .filter(|control| !new.controls.iter().any(|other| keeps_meaning(control, other)));
    let step_design = |lab: &Document, index: usize| {
        let step = lab.scenario().ok()?.story.tries.0.get(index)?.clone();
        Some(design(&changed(lab, &step.set).ok()?))
    };
    let steps = (0..old.story.tries.0.len())
        .filter(|index| step_design(released, *index) != step_design(current, *index));
    controls
        .map(|control| format!("the control {}", control.name))
        .chain(steps.map(|index| format!("step {}", index + 1)))
        .collect()
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn released_labs_keep_their_designs_steps_and_controls() {
    let releases: Vec<_> =
        release::all().into_iter().skip_while(|release| release.name != FIRST_RELEASE).collect();
    assert!(!releases.is_empty());
    for release in releases {
        for lab in release.labs() {
            let is_retuned = RETUNED
                .iter()
                .any(|(id, engine, _)| *id == lab.id && *engine >= release.engine_version);
            let engine =
                if is_retuned { release.engine_version } else { release::current_engine() };
            let current = Link::follow(&format!("?lab={}&e={engine}", lab.id)).unwrap().document;
            let released = as_released(&lab.document, release.engine_version);
            let parts = changed_parts(&released, &current).join(", ");
            assert!(
                parts.is_empty(),
                "{} differs from release {} in {parts}. Undo that, unless a corrected result breaks the lesson; then see CONTRIBUTING.md.",
                lab.id,
                release.name
            );
        }
    }
}

#[test]
fn a_retuned_lab_is_found_and_a_reworded_lab_is_not() {
    let released = presets::first().document();
    for (path, value, parts) in [
        ("nodes.app.replicas", json!(4), &["the design"][..]),
        ("faults.0.at", json!("1s"), &["the design"]),
        ("story.tries.0.set", json!({ "attempts": 3 }), &["step 1"]),
        ("controls.0.name", json!("load"), &["the control rate"]),
        ("title", json!("Other"), &[]),
        ("question", json!("Other?"), &[]),
        ("default_sliders", json!(["rate"]), &[]),
        ("positions", json!({ "app": [1, 2] }), &[]),
        ("nodes.app.label", json!("Other"), &[]),
        ("controls.0.label", json!("Other"), &[]),
        ("story.tries.0.says", json!("Other."), &[]),
        ("story.tries.0.control", json!("rate"), &[]),
    ] {
        let mut current = released.clone();
        current.set(path, value).unwrap();
        let found = changed_parts(&released, &current);
        assert_eq!(Vec::from_iter(found.first()), Vec::from_iter(parts), "{path}");
    }
}
