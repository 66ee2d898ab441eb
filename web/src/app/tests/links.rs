//! A link gives its recipient the sender's run, step and comparison.

use super::*;
use crate::store::{Environment, Preferences};

/// Completes all runs that the page requests.
fn settled(state: Rc<State>) -> Rc<State> {
    let run = state.runs.newest();
    if state.runs.is_current() {
        state
    } else {
        settled(state.after(ran(run, 0.0)))
    }
}

/// A newcomer's page.
fn visit(address: &str) -> Rc<State> {
    let link = Link::follow(address).unwrap_or_else(|issues| panic!("{address}: {issues}"));
    let preferences = Preferences {
        simple: true,
        ..Preferences::default()
    };
    let environment = Environment {
        preferences,
        ..Environment::default()
    };
    settled(Rc::new(State::start(&Opened::of(&link).unwrap(), environment)).process_requests())
}

/// The page of the recipient, after checking that it tells the same story.
fn received(sender: &Rc<State>) -> Rc<State> {
    let link = encoded(sender).links().shared_relative(true);
    let recipient = visit(&link);
    let runs = |state: &State| {
        let reference = state
            .comparison
            .reference()
            .map(|run| (read(&run.design).scenario(), run.seed));
        (read(state.design()).scenario(), state.seed(), reference)
    };
    let step = |state: &State| {
        (
            state.settings.try_index(),
            state.settings.is_waiting(),
            state.target().is_some(),
        )
    };
    assert!(runs(&recipient) == runs(sender), "{link}");
    assert_eq!(step(&recipient), step(sender), "{link}");
    recipient
}

#[test]
fn a_shared_link_includes_the_run_before_the_change() {
    let whole = Link::to(read(opened().design())).address();
    for start in ["?lab=start", "?lab=start&step=1", &whole] {
        let fault = json!({ "fault": "crash", "target": "db" }).to_string();
        for action in [
            set("rate", "300/s", false),
            Action::Seed(4),
            Action::InjectFault(fault),
        ] {
            let sender = settled(visit(start).after(action));
            let recipient = received(&sender);
            assert!(recipient.view.is_simple() && recipient.view.has_acted());
            assert!(recipient.comparison.reference().is_some());
            assert!(!sender.is_user_design(), "using a link saves no design");
        }
    }
}

#[test]
fn only_the_choice_of_explore_opens_it_for_the_recipient() {
    let selected = visit("?lab=start").after(Action::Select(Some(Selection::named("app"))));
    assert!(!selected.view.is_simple() && received(&selected).view.is_simple());
    let exploring = selected.after(Action::Explore(true));
    assert!(!received(&exploring).view.is_simple());
    let pinned = settled(
        exploring
            .after(Action::Pin)
            .after(set("rate", "300/s", false)),
    );
    assert!(received(&pinned).comparison.baseline().is_some());
    assert!(
        received(&pinned.after(Action::Explore(false)))
            .view
            .is_simple()
    );
}

#[test]
fn a_step_is_compared_with_the_run_before_its_move_however_it_is_reached() {
    let waiting = visit("?lab=start").after(Action::Approach(Step::Try(2)));
    let jumped = settled(visit("?lab=start&rate=20/s").after(Action::Step(Step::Try(2))));
    for state in [
        jumped,
        visit("?lab=start&step=3"),
        visit("?lab=start&step=3&embed=1"),
    ] {
        assert_eq!(
            state.comparison.reference().unwrap().design.text(),
            waiting.design().text()
        );
    }
}

#[test]
fn a_link_keeps_settings_that_its_step_does_not_set() {
    let state = visit("?lab=start&step=1&rate=600/s");
    assert_eq!(
        [value(&state, "attempts"), value(&state, "rate")],
        ["2", "600/s"]
    );
    assert!(state.settings.try_index() == Some(0) && !state.settings.has_step_settings());
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_link_restores_every_step_whether_waiting_or_done() {
    for preset in netsplit_model::presets::all() {
        let lab = visit(&format!("?lab={}", preset.id));
        for step in (0..lab.outline().tries.len() as u32).map(Step::Try) {
            let waiting = settled(Rc::clone(&lab).after(Action::Approach(step)));
            received(&waiting);
            let done = received(&settled(waiting.after(Action::Step(step))));
            assert!(done.settings.has_step_settings(), "{} {step:?}", preset.id);
        }
    }
}

#[test]
fn the_readers_fault_survives_a_link_undo_and_redo() {
    let crash = |state: Rc<State>, at: f64| {
        let fault = json!({ "fault": "crash", "target": "db", "lasts": "1s" }).to_string();
        settled(
            state
                .after(Action::Seek(at))
                .after(Action::InjectFault(fault)),
        )
    };
    for start in ["?lab=start", "?lab=start&step=1", "?lab=start&t=1s"] {
        let first = visit(start);
        let is_playing = first.playback.is_playing();
        let sender = crash(crash(first, 3.0), 6.0);
        for state in [&sender, &received(&sender)] {
            assert_eq!(state.playback.fault(), Some((6.0, None)), "{start}");
            assert_eq!(
                (state.playback.cursor(), state.playback.is_playing()),
                (6.0, is_playing),
                "{start}"
            );
        }
        let undone = settled(sender.after(Action::Undo));
        assert_eq!(undone.playback.fault(), Some((3.0, None)));
        let redone = settled(undone.after(Action::Redo));
        assert_eq!(redone.playback.fault(), Some((6.0, None)));
        assert_eq!(redone.after(Action::ResetStep).playback.fault(), None);
    }
}
