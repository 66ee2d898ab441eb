//! Tests of the commands of a race, and of its links.

use super::links::visit;
use super::*;
use crate::store::race::{FoundFix, SideId};

fn values(state: &State, control: &str) -> Vec<String> {
    let designs = state.race.variants().iter().map(|side| side.wanted.clone().unwrap().0);
    designs.map(|design| design.control(control).unwrap().text.clone()).collect()
}

fn names(state: &State) -> Vec<&str> {
    state.race.variants().iter().map(|side| side.name.as_str()).collect()
}

fn race_of_attempts() -> Rc<State> {
    visit("?lab=start").after(set_control("attempts", "3", false)).after(compare())
}

#[test]
fn conditions_and_the_row_act_on_both_sides_and_other_settings_on_one() {
    let state = race_of_attempts().after(set_control("rate", "200/s", false));
    assert_eq!(values(&state, "attempts"), ["1", "3"]);
    assert_eq!(values(&state, "rate"), ["200/s", "200/s"]);
    assert!(state.sliders().shown().iter().all(|control| control.name != "attempts"));
    let pin = |is_pinned| Action::PinSlider("replicas".to_owned(), is_pinned);
    let state = state.after(pin(true)).after(set_control("replicas", "7", false));
    assert_eq!(values(&state, "replicas"), ["7", "7"]);
    let state = state.after(pin(false)).after(Action::Race(RaceCommand::Edit(SideId(0))));
    let state = state.after(set_control("replicas", "9", false));
    assert_eq!(values(&state, "replicas"), ["9", "7"]);
    assert_eq!(values(&state.after(Action::Undo), "replicas"), ["7", "7"]);
}

#[test]
fn compare_skips_an_untouched_introduction() {
    let state = visit("?lab=retry-jitter&intro=1").after(compare());
    assert_eq!(state.settings.page_index(), None);
    assert!(state.race.is_active());
    assert_eq!(names(&state), names(&visit("?lab=retry-jitter&intro=0").after(compare())));
}

#[test]
fn stopping_returns_to_the_readers_design_for_good() {
    let state = race_of_attempts().after(Action::Race(RaceCommand::Edit(SideId(0))));
    assert_eq!(control_text(&state, "attempts"), "1");
    let state = state.after(compare());
    assert!(!state.race.is_active() && control_text(&state, "attempts") == "3");
    let state = state.after(Action::Undo);
    assert!(!state.race.is_active() && control_text(&state, "attempts") == "1");
    assert!(!race_of_attempts().after(Action::Step(Step::Try(1))).race.is_active());
}

#[test]
fn a_link_keeps_the_order_and_the_names_of_the_sides() {
    let rename = RaceCommand::Name(SideId(0), " Quiet ".to_owned());
    let state =
        race_of_attempts().after(Action::Race(rename)).after(Action::Race(RaceCommand::Swap));
    let recipient = visit(&address_bar_link(&state));
    assert_eq!(values(&recipient, "attempts"), ["3", "1"]);
    assert_eq!(names(&recipient), ["Attempts = 3", "Quiet"]);
    let recipient = recipient.after(Action::Race(RaceCommand::Edit(SideId(0))));
    assert_eq!(names(&recipient.after(set_control("attempts", "2", false)))[0], "Attempts = 2");
}

#[test]
fn a_released_comparison_opens_with_both_of_its_runs() {
    for view in ["", "&embed=1", "&step=2", "&step=2&embed=1"] {
        let address = format!("?lab=start&rate=200/s&seed=3&baseline=rate%3D50/s%26seed%3D9{view}");
        let baseline = Link::follow(&address).unwrap().baseline().unwrap().0;
        let state = visit(&address);
        let [left, right] = [0, 1].map(|side| state.race.variants()[side].wanted.clone().unwrap());
        assert!(document_of(&left.0) == baseline && *right.0 == **state.design(), "{view}");
        assert_eq!((left.1, right.1), (9, 3));
    }
    assert!(!visit("?lab=start&attempts=2&changed-from=").race.is_active());
}

#[test]
fn a_fix_changes_the_design_only_when_it_is_applied() {
    let state = visit("?lab=start").after(Action::Race(RaceCommand::Fix(FoundFix {
        changes: vec!["calls.lb->app.retry.attempts=2".to_owned()],
        name: "Retry".to_owned(),
        statement: "It holds.".to_owned(),
        trigger: "rate".to_owned(),
    })));
    assert_eq!(names(&state), ["Your design", "Retry"]);
    assert!(!state.settings.is_changed() && state.race.fix_statement().is_some());
    assert!(state.sliders().shown().iter().any(|control| control.name == "rate"));
    let state = state.after(set_control("rate", "300/s", false));
    assert_eq!(state.race.fix_statement(), None, "the search has not tested this rate");
    let apply = RaceCommand::Keep(state.race.fix_side().unwrap());
    let own_rate = control_text(&visit("?lab=start"), "rate");
    for (command, attempts) in [(apply, "2"), (RaceCommand::Toggle, "1")] {
        let ended = Rc::clone(&state).after(Action::Race(command));
        assert_eq!(control_text(&ended, "attempts"), attempts);
        assert_eq!(control_text(&ended, "rate"), own_rate, "moving the trigger was only a test");
        assert!(!ended.race.is_active() && !ended.is_editing());
    }
}

#[test]
fn a_change_that_only_helps_is_no_fix() {
    let offer = |settings: &str| {
        let state = visit("?lab=start").after(Action::Race(RaceCommand::Fix(FoundFix {
            changes: vec![format!("calls.lb->app.{settings}")],
            name: "Change".to_owned(),
            statement: "It helps.".to_owned(),
            trigger: String::new(),
        })));
        settle(state).race.is_fix()
    };
    assert!(offer("retry.attempts=2") && !offer("timeout=900ms"));
}

#[test]
fn a_fix_may_aim_the_fault_at_another_machine() {
    let state = visit("?lab=start").after(Action::Race(RaceCommand::Fix(FoundFix {
        changes: ["nodes.app.replicas=4", "faults.0.target=app/4"].map(str::to_owned).into(),
        name: "Redundancy".to_owned(),
        statement: "It holds.".to_owned(),
        trigger: "rate".to_owned(),
    })));
    let target = |design: &netsplit_session::session::Design| {
        document_of(design).value()["faults"][0]["target"].clone()
    };
    let state = state.after(set_control("rate", "300/s", false));
    let sides = [0, 1].map(|side| target(&state.race.variants()[side].wanted.clone().unwrap().0));
    assert_eq!(sides, ["app/2", "app/4"]);
    let apply = RaceCommand::Keep(state.race.fix_side().unwrap());
    assert_eq!(target(state.after(Action::Race(apply)).design()), "app/4");
}

#[test]
fn the_previous_run_may_differ_in_a_condition_or_the_seed() {
    let previous = || Action::Race(RaceCommand::PreviousRun);
    let rate = |text| set_control("rate", text, false);
    let state = race_of_attempts().after(rate("200/s")).after(rate("300/s")).after(previous());
    assert_eq!(
        [values(&state, "rate"), values(&state, "attempts")],
        [["200/s", "300/s"], ["3", "3"]]
    );
    let state = state.after(rate("400/s"));
    assert_eq!(values(&state, "rate"), ["200/s", "400/s"]);
    assert_eq!(names(&state.after(Action::Seed(7)).after(previous())), ["Seed = 1", "Seed = 7"]);
}

#[test]
fn two_scenarios_keep_their_own_conditions() {
    let scenario = |rate| Link::open(&format!("lab=start&rate={rate}/s"), "").document.text();
    let state =
        visit("?lab=start").after(Action::Race(RaceCommand::Experiment([200, 300].map(scenario))));
    assert_eq!(values(&state, "rate"), ["200/s", "300/s"]);
    assert_eq!(control_text(&state, "rate"), "300/s");
}

/// The address of a lesson with a race on the step's control, a race that waits for a shared slider, and a plain step.
fn lesson_with_races(query: &str) -> String {
    let mut document = Link::open("lab=start", "").document;
    let steps = json!([
        { "says": "Compare.", "answer": "Three.", "set": { "attempts": "3" }, "versus": { "attempts": "2" }, "sides": ["Few", "Many"] },
        { "says": "Drag.", "answer": "Both.", "set": { "rate": "50/s" }, "versus": { "attempts": "2" } },
        { "says": "Look." },
    ]);
    document.set("story.tries", steps).unwrap();
    format!("?{query}#s1={}", pack(document.value()))
}

#[test]
fn a_step_opens_its_race_beside_its_answer_and_the_next_step_closes_it() {
    let state = settle(visit(&lesson_with_races("seed=1")).after(Action::Approach(Step::Try(0))));
    assert_eq!(values(&state, "attempts"), ["2", "3"]);
    assert_eq!((names(&state), written(&state)), (vec!["Few", "Many"], Some("Three.")));
    let closed = Rc::clone(&state).after(compare());
    assert!(!closed.race.is_active() && written(&closed).is_none());
    assert_eq!(written(&settle(closed.after(Action::Step(Step::Try(0))))), Some("Three."));

    let state = state.after(Action::Approach(Step::Try(1)));
    assert!(state.pending_target().is_some() && written(&state).is_none());
    let state = settle(state.after(set_control("rate", "50/s", false)));
    assert_eq!(
        [values(&state, "rate"), values(&state, "attempts")],
        [["50/s", "50/s"], ["2", "1"]]
    );
    assert_eq!(written(&state), Some("Both."));
    let state = state.after(Action::Approach(Step::Try(2)));
    assert!(!state.race.is_active() && state.after(Action::Undo).race.is_of_step());
}

#[test]
fn links_and_embeds_restore_the_race_of_a_step() {
    let sender = with_encoded_link(&visit(&lesson_with_races("step=1")));
    let link = sender.linked_view().address();
    assert_eq!(written(&settle(visit(&link))), Some("Three."));
    for address in [link, sender.embedded_view().address(), lesson_with_races("step=1&embed=1")] {
        let recipient = visit(&address);
        assert_eq!(values(&recipient, "attempts"), ["2", "3"]);
        assert_eq!(names(&recipient), ["Few", "Many"]);
    }
}
