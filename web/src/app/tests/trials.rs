//! Only an edit changes a saved design.

use serde_json::Value;

use super::sequences::{apply_fix, chooser, find_fix, random_action, shop, value_of};
use super::*;
use crate::sample::{Sample, property_test};
use crate::store::ErrorsMessage;
use crate::store::Ownership;
use crate::store::race::SideId;

const ACTIONS_PER_SEQUENCE: usize = 14;

/// A pasted design with two incidents, a description, a comment and a story.
fn saved_shop() -> Rc<State> {
    let mut design = value_of(&shop());
    design["story"] = json!({
        "claim": "Our shop.",
        "tries": [
            { "says": "Double the load.", "set": { "global.load": "2" }, "control": "global.load" },
            { "says": "Look." },
            { "says": "Be patient.", "set": { "calls.api->db.timeout": "3s" } },
        ],
    });
    let file = Source::File { name: String::new(), text: design.to_string() };
    let ownership = Ownership { text: Some(format!("// Mine\n{design}")), ..Ownership::default() };
    start_lab().after(Action::Open(file, HistoryMode::Push)).after(Action::SetOwnership(ownership))
}

fn stored(state: &State) -> Value {
    SavedContent::of(state).json()
}

fn stored_design(state: &State) -> Value {
    serde_json::from_str(stored(state)["scenario"].as_str().unwrap()).unwrap()
}

/// Opens the address, and then the stored version, as `use_resume` does.
fn reloaded(state: &Rc<State>) -> Rc<State> {
    let content = stored(state);
    let mut page =
        Rc::new(open(&Link::follow(&address_bar_link(state)).unwrap())).process_requests();
    if content["scenario"] != page.design().json() {
        let fragment = format!("s1={}", pack(&stored_design(state)));
        let link = Source::link("", &fragment);
        page = page.after(Action::Open(link, HistoryMode::Replace));
    }
    page.after(Action::SetOwnership(Ownership {
        text: content["text"].as_str().map(str::to_owned),
        version: None,
        opens_workspace: state.workspace.is_open(),
    }))
}

/// The design on screen as a stress test has it: with one fault in place of its incidents, and without its story.
fn stressed(state: &State) -> Value {
    let mut design = value_of(state);
    design["faults"] =
        json!([{ "fault": "pause", "target": state.design().nodes[0].0, "at": "500ms" }]);
    design.as_object_mut().unwrap().remove("story");
    design
}

fn experiment(state: &State) -> Action {
    Action::Race(RaceCommand::Experiment([state.design().json(), stressed(state).to_string()]))
}

/// An action that only looks at the design, or tries something on it.
fn random_look(state: &State, choose: &mut dyn FnMut(usize) -> usize) -> Action {
    let step = Step::Try(choose(3) as u32);
    let is_trying = state.race.is_readers() || state.settings.designs().is_trying();
    let has_story = !state.outline().tries.is_empty();
    let crash = json!({ "fault": "pause", "target": state.design().nodes[0].0 }).to_string();
    // In a comparison, a slider outside the row is a setting of Explore, and so an edit.
    let is_test_slider = !state.race.is_active()
        || state.own_controls().iter().any(|control| control.name == "global.loss");
    match choose(14) {
        _ if state.workspace.is_open() => Action::Editor(false),
        0 => experiment(state),
        1 => find_fix(),
        2 => compare(),
        3 => Action::Race(RaceCommand::Edit(SideId(choose(2) as u8))),
        4 => Action::Race(RaceCommand::Swap),
        5 => Action::TryPoint(vec![("global.errors".to_owned(), "3%".to_owned())]),
        6 if has_story => Action::Approach(step),
        7 if has_story => Action::Step(step),
        8 if state.settings.step_index().is_some() => Action::Approach(Step::Introduction(0)),
        9 if is_trying && is_test_slider => {
            set_control("global.loss", ["1%", "9%"][choose(2)], true)
        }
        10 if is_trying => set_control("latency@api->db", "7ms", true),
        11 if is_trying => Action::InjectFault(crash),
        12 => Action::Seed(choose(9) as u32),
        _ => Action::Editor(true),
    }
}

/// True if the design has something that only a trial sets.
fn has_tried_value(design: &Value) -> bool {
    let text = design.to_string();
    ["\"500ms\"", "\"pause\"", "\"7ms\"", "\"3%\"", "\"1%\"", "\"9%\"", "\"timeout\":\"3s\""]
        .iter()
        .any(|value| text.replace("\"calls.api->db.timeout\":\"3s\"", "").contains(value))
}

fn the_stored_text_changes_only_by_edits(sample: Sample) {
    let (mut trial_count, mut edit_count) = (0, 0);
    for seed in sample.campaign(0..600) {
        let mut choose = chooser(seed);
        let (mut state, mut trail) = (saved_shop(), Vec::new());
        for _ in 0..ACTIONS_PER_SEQUENCE {
            let before = stored(&state);
            let kind = choose(8);
            if kind == 0 {
                trail.push("reload".to_owned());
                state = reloaded(&state);
            } else {
                let draw = if kind < 3 { random_action } else { random_look };
                let action = draw(&state, &mut choose);
                trail.push(format!("{action:.200?}"));
                state = state.after(action).after(Action::EndGesture);
            }
            let is_changed = stored(&state) != before;
            assert!(!is_changed || matches!(kind, 1 | 2), "{trail:#?}");
            let design = stored_design(&state);
            assert!(!has_tried_value(&design), "{design}: {trail:#?}");
            assert_eq!(design["story"]["claim"], "Our shop.", "{trail:#?}");
            trial_count += usize::from(state.settings.designs().differ());
            edit_count += usize::from(is_changed);
        }
    }
    assert!(trial_count > 0 && edit_count > 0);
}

property_test!(the_stored_text_changes_only_by_edits);

#[test]
fn an_experiment_ends_with_the_authors_design() {
    let saved = saved_shop();
    let running = Rc::clone(&saved).after(experiment(&saved));
    assert_eq!(value_of(&running), stressed(&saved));
    for ending in [compare(), Action::Editor(true), Action::Race(RaceCommand::Keep(SideId(1)))] {
        let ended = Rc::clone(&running).after(ending);
        assert!(!ended.race.is_active());
        assert_eq!((value_of(&ended), stored(&ended)), (value_of(&saved), stored(&saved)));
    }
}

#[test]
fn an_edit_during_a_trial_is_saved_without_the_trial() {
    let mut expected = value_of(&saved_shop());
    let tried = saved_shop().after(find_fix()).after(set_control("global.load", "2", false));
    let edited = tried.after(set_control("nodes.api.label", "Checkout", false));
    expected["nodes"]["api"]["label"] = "Checkout".into();
    assert_eq!(stored_design(&edited), expected);
    assert_eq!(value_of(&edited)["global"]["load"], 2.0);
    let renamed =
        Rc::clone(&edited).after(experiment(&edited)).after(Action::Rename("Shop".into()));
    expected["title"] = "Shop".into();
    assert_eq!(stored_design(&renamed), expected);
    let fixed = stored_design(&apply_fix(edited));
    assert_eq!((&fixed["faults"][1]["target"], &fixed["global"]), (&json!("api/1"), &Value::Null));
}

#[test]
fn a_fix_for_an_experiment_edits_the_design_but_not_its_incidents() {
    let saved = saved_shop();
    let (before, mut after) = (stressed(&saved), stressed(&saved));
    after["nodes"]["api"]["replicas"] = 3.into();
    after["faults"][0]["target"] = "api/1".into();
    let apply = RaceCommand::Apply([before, after].map(|design| design.to_string()));
    let applied = Rc::clone(&saved).after(experiment(&saved)).after(Action::Race(apply));
    let mut expected = value_of(&saved);
    expected["nodes"]["api"]["replicas"] = 3.into();
    assert_eq!(stored_design(&applied), expected);
    assert_eq!(stored(&applied.after(Action::Undo)), stored(&saved));
}

#[test]
fn a_point_of_a_study_is_saved_only_when_it_is_applied() {
    let point = Action::TryPoint(vec![("global.load".to_owned(), "3".to_owned())]);
    let tried = saved_shop().after(point);
    assert_eq!(stored(&tried), stored(&saved_shop()));
    assert_eq!(value_of(&Rc::clone(&tried).after(Action::DiscardTrial)), value_of(&saved_shop()));
    assert_eq!(stored_design(&tried.after(Action::KeepTrial))["global"]["load"], 3.0);
}

#[test]
fn a_drag_is_an_edit_from_which_the_steps_start() {
    let dragged = saved_shop().after(set_control("global.loss", "2%", false));
    assert_eq!(stored_design(&dragged)["global"]["loss"], "2%");
    let in_step = Rc::clone(&dragged).after(Action::Step(Step::Try(2)));
    assert_eq!(value_of(&in_step)["global"]["loss"], "2%");
    let returned = in_step.after(Action::Approach(Step::Introduction(0)));
    assert_eq!((value_of(&returned), stored(&returned)), (value_of(&dragged), stored(&dragged)));
    assert_eq!(stored(&dragged.after(Action::ResetStep)), stored(&saved_shop()));
}

#[test]
fn a_paste_replaces_the_errors_of_the_one_before() {
    let paste = |state: Rc<State>, text: &str| {
        let file = Source::File { name: text.to_owned(), text: text.to_owned() };
        state
            .after(Action::Errors(ErrorsMessage::ForgetInput))
            .after(Action::Open(file, HistoryMode::Push))
    };
    let state =
        paste(start_lab().after(Action::Errors(ErrorsMessage::Report("Offline.".to_owned()))), "{");
    let state = paste(state.after(Action::LeftOut(vec!["A note.".to_owned()])), "[");
    let problems = state.errors.problems();
    assert!(problems.len() == 2 && problems[1].starts_with("[: "), "{problems:?}");
}
