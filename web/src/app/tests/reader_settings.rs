//! A step's action adds to the reader's settings, and sliders keep a design valid.

use netsplit_labs::presets;
use netsplit_scenario::runner;
use netsplit_scenario::scenario::ControlState;
use netsplit_session::screen::target::Target;
use netsplit_session::session::simple_view::all_controls;

use super::*;
use crate::sample::{Sample, property_test};
use crate::store::{EntryContext, Environment};

fn home_page() -> Rc<State> {
    let entry = EntryContext { is_home: true, ..EntryContext::default() };
    let link = OpenedLink::of(&Link::open("", "")).unwrap();
    start(&link, Environment { entry, ..Environment::default() })
}

fn lab(id: &str) -> Rc<State> {
    Rc::new(open(&Link::open(&format!("lab={id}&intro=0"), "")))
}

fn pause(state: &State) -> Action {
    let (node, _) = state.design().nodes.iter().find(|(name, _)| name == "db").unwrap();
    Action::InjectFault(json!({ "fault": "pause", "target": node, "lasts": "1s" }).to_string())
}

#[test]
fn the_first_click_keeps_sliders_and_faults_and_reset_returns_to_the_home_page() {
    let home = home_page();
    let changes =
        [set_control("latency", "32ms", false), set_control("attempts", "2", false), pause(&home)];
    for change in changes {
        let changed = Rc::clone(&home).after(change);
        assert!(changed.pending_target().is_some());
        let crashed = Rc::clone(&changed).after(Action::PerformStep);
        assert!(crashed.pending_target().is_none());
        let disable = Action::Change(vec![("faults.0.enabled".to_owned(), "false".to_owned())]);
        assert_eq!(**Rc::clone(&crashed).after(disable).design(), **changed.design());
        let reset = Rc::clone(&crashed).after(Action::ResetStep);
        assert!(**reset.design() == **home.design() && reset.pending_target().is_some());
        assert_eq!(**reset.after(Action::Undo).design(), **crashed.design());
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn every_steps_action_adds_to_the_readers_settings() {
    for preset in presets::all() {
        let lab = lab(preset.id);
        for index in 0..lab.outline().tries.len() as u32 {
            let start = Rc::clone(&lab).after(Action::Approach(Step::Try(index)));
            let Some(target) = start.pending_target() else { continue };
            let is_target = matches!(&target, Target::Control(it) if it.name == "global.errors");
            let changed = Rc::clone(&start).after(set_control("global.errors", "3%", false));
            if is_target || **changed.design() == **start.design() {
                continue;
            }
            let done = changed.after(Action::PerformStep);
            let context = format!("{} step {}", preset.id, index + 1);
            assert_eq!(done.design().control("global.errors").unwrap().text, "3%", "{context}");
            assert_eq!(done.pending_target(), None, "{context}: {:?}", done.errors);
            assert_eq!(**done.after(Action::ResetStep).design(), **start.design(), "{context}");
        }
    }
}

#[test]
fn r_and_w_follow_the_number_of_replicas() {
    let has_control = |text: &str, name: &str| text.contains(&format!("\"name\": \"{name}\""));
    let has_controls = |text| ["n", "r", "w"].iter().all(|name| has_control(text, name));
    let preset = presets::all().iter().find(|preset| has_controls(preset.text)).unwrap();
    let by_control = ["n", "r", "w"].map(str::to_owned);
    let by_path = ["replicas", "read", "write"].map(|key| format!("nodes.db.replication.{key}"));
    for [n, r, w] in [by_control, by_path] {
        let moves = [(&r, "4"), (&w, "5"), (&n, "3")];
        let set = |state: Rc<State>, (name, text): (&String, &str)| {
            state.after(set_control(name, text, true))
        };
        let state = moves.into_iter().fold(lab(preset.id), set);
        assert_eq!(["n", "r", "w"].map(|name| control_text(&state, name)), ["3", "3", "3"]);
        let undone = state.after(Action::Undo);
        assert_eq!(["n", "r", "w"].map(|name| control_text(&undone, name)), ["5", "4", "5"]);
    }
}

/// Either end of a slider.
fn end_of(control: &ControlState, is_upper: bool) -> Option<String> {
    let Widget::Slider { kind, min, max, .. } = control.editor else { return None };
    Some(kind.print(if is_upper { max } else { min }))
}

fn sliders_never_reach_an_invalid_design(sample: Sample) {
    let labs = presets::all();
    let mut refused = Vec::new();
    for seed in sample.campaign(0..600) {
        let mut choose = super::sequences::chooser(seed);
        let id = labs[choose(labs.len())].id;
        let mut state = lab(id);
        if let step_count @ 1.. = state.outline().tries.len() {
            state = state.after(Action::Step(Step::Try(choose(step_count) as u32)));
        }
        for _ in 0..8 {
            let controls = all_controls(state.design());
            let control = controls[choose(controls.len())].clone();
            let Some(text) = end_of(&control, choose(2) == 0) else { continue };
            state = state.after(set_control(&control.name, &text, false));
            let plan = runner::plan(&document_of(state.design()));
            assert!(plan.is_ok(), "{id}: {} = {text}: {:?}", control.name, plan.err());
            let input = FieldInput::find(state.edits.field_inputs(), &control.name);
            refused.extend(input.map(|input| format!("{id}: {input:?}")));
        }
    }
    assert!(refused.is_empty(), "a lab's slider must reach both ends: {refused:#?}");
}

property_test!(sliders_never_reach_an_invalid_design);

#[test]
fn a_link_from_the_home_page_has_its_sliders() {
    let names =
        |state: &State| state.sliders().shown().into_iter().map(|it| it.name).collect::<Vec<_>>();
    let clicked = settle(settle(home_page()).after(Action::PerformStep));
    assert_eq!(names(&visit(&address_bar_link(&clicked))), names(&clicked));
}

#[test]
fn the_sentence_names_every_node_that_the_error_rate_hits() {
    let failing = super::statements::drag(settle(home_page()), "global.errors", "10%");
    let text = failing.screen.statement.text();
    assert!(text.contains("App and Database return errors"), "{text}");
}

#[test]
fn a_double_click_makes_the_change_of_a_step_once() {
    for waiting in [home_page(), lab("start").after(Action::Approach(Step::Try(0)))] {
        let once = Rc::clone(&waiting).after(Action::PerformStep);
        let twice = Rc::clone(&waiting).after_all(vec![Action::PerformStep, Action::PerformStep]);
        assert!(**twice.design() == **once.design() && **once.design() != **waiting.design());
        assert_eq!(**twice.after(Action::Undo).design(), **waiting.design());
    }
}

/// The lab whose slider N bounds its slider R.
fn lab_with_bounded_slider() -> &'static str {
    let mut labs = netsplit_labs::presets::all().iter();
    labs.find(|lab| lab.document().get("controls").unwrap().to_string().contains("ask_first"))
        .unwrap()
        .id
}

#[test]
fn a_failed_slo_of_a_lab_has_a_tile() {
    for place in ["intro=0", "step=1", "step=2"] {
        let address = format!("?lab={}&{place}", lab_with_bounded_slider());
        let state = super::statements::drag(visit(&address), "r", "5");
        assert!(state.screen.numbers.contains(&"availability".to_owned()), "{address}");
    }
}

#[test]
fn a_curve_is_dropped_once_other_settings_have_followed_its_slider() {
    let overlapping = lab(lab_with_bounded_slider()).after(set_control("r", "4", false));
    let point = ("5".to_owned(), netsplit_session::session::curves::Point::default());
    let (run, (text, point)) = (overlapping.runs.newest_id(), point);
    let response = Response::Point { run, control: "n".to_owned(), text, point };
    let drawn = overlapping.after(Action::Received(Box::new(response)));
    let has_curve =
        |n| Rc::clone(&drawn).after(set_control("n", n, true)).sliders.point("n", "5").is_some();
    assert!(has_curve("4") && !has_curve("3"));
}
