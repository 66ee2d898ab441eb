//! Only an edit changes a saved design.

use netsplit_replay::figures::weak_points::WeakPointFigure;
use serde_json::Value;

use super::every_action::{DRAWS, Effect, effect_of, experiment, random_action, stressed};
use super::sequences::{apply_fix, chooser, find_fix, shop, value_of};
use super::weak_points::{act, with_timeout};
use super::*;
use crate::sample::{Sample, property_test};
use crate::store::ErrorsMessage;
use crate::store::Ownership;
use crate::store::mode::{Activity, Mode};
use crate::store::race::SideId;
use crate::store::weak_points::WeakPointAction;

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
    let link = OpenedLink::of(&Link::follow(&address_bar_link(state)).unwrap()).unwrap();
    let mut page = start(&link, Environment::default());
    let trial = page.settings.mode().trials().next().cloned();
    if content["scenario"] != page.settings.authored().json() {
        let fragment = format!("s1={}", pack(&stored_design(state)));
        let link = Source::link("", &fragment);
        page = page.after(Action::Open(link, HistoryMode::Replace));
    }
    page.after(Action::SetOwnership(Ownership {
        text: content["text"].as_str().map(str::to_owned),
        name: String::new(),
        version: None,
        opens_workspace: state.is_editing(),
        trial,
    }))
}

/// Takes a random action, perhaps as a double click, and checks what it does to the stored design. Returns its row.
fn take_random_action(
    state: &mut Rc<State>,
    choose: &mut dyn FnMut(usize) -> usize,
    trail: &mut Vec<String>,
) -> usize {
    let (row, [action, first, repeated]) = random_action(state, choose);
    let (before, mode) = (stored(state), state.settings.mode().clone());
    let is_load_on_map = state.shows_weak_points()
        && matches!(&action, Action::Set { name, .. } if name == "global.load");
    let is_trying = super::every_action::is_trying(state) || is_load_on_map;
    let effect = effect_of(&action);
    let is_history = matches!(action, Action::Undo | Action::Redo);
    let is_double = choose(3) == 0 && !is_history;
    trail.push(format!("{action:.200?}{}", if is_double { " twice" } else { "" }));
    let once = settle(Rc::clone(state).after_all(vec![action, Action::EndGesture]));
    let is_changed = stored(&once) != before;
    assert!(
        !is_changed || effect == Effect::Edit || effect == Effect::Setting && !is_trying,
        "{trail:#?}"
    );
    if is_history {
        let [old, new] = [&mode, once.settings.mode()].map(|mode| mode.trials().count());
        assert!(new <= old, "a trial has reopened: {trail:#?}");
    } else if is_changed {
        assert_eq!(
            stored(&Rc::clone(&once).after(Action::Undo)),
            before,
            "one undo step: {trail:#?}"
        );
    }
    if is_double && effect == Effect::Edit && !matches!(repeated, Action::Write(..)) {
        let twice = Rc::clone(state).after_all(vec![first, repeated]);
        assert_eq!(stored(&twice), stored(&once), "{trail:#?}");
        assert!(!is_changed || stored(&twice.after(Action::Undo)) == before, "{trail:#?}");
    } else if is_double && effect == Effect::None {
        *state = settle(Rc::clone(state).after_all(vec![first, repeated]));
        assert_eq!(stored(state), before, "{trail:#?}");
        return row;
    }
    *state = once;
    row
}

fn the_stored_text_changes_only_by_edits(sample: Sample) {
    let opened = settle(saved_shop());
    let starts = [Rc::clone(&opened), act(&opened, WeakPointAction::Open(WeakPointFigure::Map))];
    let mut untried: Vec<_> = DRAWS.iter().map(|(name, ..)| Some(*name)).collect();
    for seed in sample.campaign(0..600) {
        let mut choose = chooser(seed);
        let (mut state, mut trail) = (Rc::clone(&starts[choose(2)]), vec![format!("seed {seed}")]);
        let mut may_hold_test = false;
        for _ in 0..ACTIONS_PER_SEQUENCE {
            let activity = state.settings.mode().activity().cloned();
            if choose(12) == 0 {
                trail.push("reload".to_owned());
                let before = stored(&state);
                state = settle(reloaded(&state));
                assert_eq!(stored(&state), before, "{trail:#?}");
            } else {
                untried[take_random_action(&mut state, &mut choose, &mut trail)] = None;
            }
            let is_kept = trail
                .last()
                .is_some_and(|it| it.starts_with("KeepTrial") || it.starts_with("Race(Keep"));
            may_hold_test |= is_kept && keeps_its_settings(activity.as_ref());
            let mut design = stored_design(&state);
            assert_eq!(design["story"]["claim"], "Our shop.", "{trail:#?}");
            assert_eq!(design["duration"], "2s", "{trail:#?}");
            design["title"].take();
            assert!(may_hold_test || !design.to_string().contains(".07"), "{design}: {trail:#?}");
        }
    }
    // `shared_screens` covers the actions of labs. The log is seldom open, so its action has a test of its own.
    let elsewhere = ["Introduce", "Reset", "Choose", "Evidence"];
    untried
        .retain(|name| name.is_some_and(|it| !elsewhere.iter().any(|action| it.contains(action))));
    assert!(!sample.is_whole_campaign() || untried.is_empty(), "{untried:?}");
}

/// True for previewed settings, and for a comparison of two runs, which may differ in a test slider.
fn keeps_its_settings(activity: Option<&Activity>) -> bool {
    match activity {
        Some(Activity::Comparing(race)) => race.fix_side().is_none(),
        activity => activity == Some(&Activity::PreviewingSettings),
    }
}

property_test!(the_stored_text_changes_only_by_edits);

#[test]
fn the_log_of_the_whole_run_changes_no_stored_text() {
    let log = settle(saved_shop())
        .after_all(vec![Action::Explore(Some(Section::Events)), Action::Tab(Tab::Log)]);
    let whole = settle(log.after(Action::Evidence(EvidenceAction::FullRun)));
    assert_eq!((whole.panel.tab(), stored(&whole)), (Tab::Log, stored(&saved_shop())));
}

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
fn a_reloaded_experiment_still_has_no_side_to_keep() {
    let saved = saved_shop();
    let running = settle(Rc::clone(&saved).after(experiment(&saved)));
    let resumed = settle(reloaded(&running));
    assert!(resumed.race.is_experiment());
    assert_eq!(stored(&resumed.after(Action::Race(RaceCommand::Keep(SideId(1))))), stored(&saved));
}

#[test]
fn no_test_slider_outlasts_its_comparison() {
    let saved = saved_shop().after(set_control("nodes.api.replicas", "3", false));
    let slide = || set_control("global.load", "2", false);
    let undone = apply_fix(Rc::clone(&saved).after(find_fix()).after(slide())).after(Action::Undo);
    let edited = Rc::clone(&saved).after(compare()).after_all(vec![slide(), Action::Editor(true)]);
    let kept = Rc::clone(&saved).after(compare()).after(slide());
    let kept = kept.after(Action::Race(RaceCommand::Keep(SideId(1))));
    for state in [undone, edited, kept] {
        assert!(state.settings.mode().activity().is_none() && !state.race.is_active());
        assert_eq!((stored(&state), value_of(&state)), (stored(&saved), value_of(&saved)));
    }
}

#[test]
fn a_linked_design_keeps_no_slider_of_its_comparison_either() {
    let compared = shop().after(compare()).after(set_control("global.load", "2", false));
    assert_eq!(value_of(&compared.after(Action::Editor(true))), value_of(&shop()));
}

#[test]
fn keeping_an_incident_adds_one_fault_and_nothing_else() {
    let map = act(&settle(saved_shop()), WeakPointAction::Open(WeakPointFigure::Map));
    let ticked =
        with_timeout(&settle(map.after(set_control("global.load", "2", false))), "api->db");
    let watched = act(&ticked, WeakPointAction::Watch("db:hang".to_owned()));
    let tested = watched.after(set_control("global.latency", "7ms", false));
    assert_eq!(stored(&tested), stored(&saved_shop()));
    let kept = tested.after_all(vec![Action::KeepTrial, Action::KeepTrial]);
    let mut design = stored_design(&kept);
    assert_eq!(design["faults"].as_array_mut().unwrap().pop().unwrap()["fault"], "pause");
    assert_eq!((design, kept.settings.mode()), (value_of(&saved_shop()), &Mode::Viewing));
}

#[test]
fn a_cell_has_its_own_numbers_again_after_its_fix_is_discarded() {
    let map = act(&settle(saved_shop()), WeakPointAction::Open(WeakPointFigure::Map));
    let watched = act(&map, WeakPointAction::Watch("db:crash".to_owned()));
    let mut fix = find_fix();
    if let Action::Race(RaceCommand::Fix(fix)) = &mut fix {
        fix.changes.pop();
    }
    let discarded =
        settle(settle(Rc::clone(&watched).after(fix)).after(Action::Race(RaceCommand::Stop)));
    assert!(discarded.comparison_run().is_none() && **discarded.design() == **watched.design());
    assert_eq!(discarded.screen.statement, watched.screen.statement);
}

#[test]
fn a_design_that_is_pasted_over_the_text_is_another_design() {
    let other = super::weak_points::calm_design().to_string();
    let editing = saved_shop().after(Action::Editor(true));
    let cleared = Rc::clone(&editing).after(Action::Write(String::new(), Err("empty".to_owned())));
    let pasted = cleared.after(Action::Write(other.clone(), Ok(other)));
    let identity = |state: &State| SavedContent::of(state).identity();
    assert_ne!(identity(&pasted), identity(&editing));
    assert_eq!(identity(&pasted.after(Action::Undo)), identity(&editing));
}

#[test]
fn a_new_title_during_a_trial_is_saved_without_the_trial() {
    let mut expected = value_of(&saved_shop());
    expected["title"] = "Shop".into();
    let tried = saved_shop().after(find_fix()).after(set_control("global.load", "2", false));
    assert_eq!(stored_design(&tried.after(Action::Rename("Shop".into()))), expected);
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
