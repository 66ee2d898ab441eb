//! Tests that a link gives its recipient the sender's run, lesson step and comparison.

use super::*;
use crate::store::Environment;

/// Completes all runs that the page requests.
pub(super) fn finish_runs(state: Rc<State>) -> Rc<State> {
    let run = state.runs.newest_id();
    if state.runs.is_current() { state } else { finish_runs(state.after(run_result(run, 0.0))) }
}

/// Opens an address as a first-time visitor, who gets the stage.
pub(super) fn visit(address: &str) -> Rc<State> {
    let link = Link::follow(address).unwrap_or_else(|issues| panic!("{address}: {issues}"));
    let environment = Environment::default();
    finish_runs(start(&OpenedLink::of(&link).unwrap(), environment))
}

/// Opens the sender's shared link, asserts that it restores the same runs and lesson step, and returns the recipient's state.
fn open_as_recipient(sender: &Rc<State>) -> Rc<State> {
    let link = with_encoded_link(sender).linked_view().address();
    let recipient = visit(&link);
    let runs_of = |state: &State| {
        let reference = state
            .comparison
            .reference_run()
            .map(|run| (document_of(&run.design).scenario(), run.seed));
        (document_of(state.design()).scenario(), state.seed(), reference)
    };
    let step_status = |state: &State| {
        (
            state.settings.step_index(),
            state.place().awaits_target_change(),
            state.pending_target().is_some(),
        )
    };
    assert!(runs_of(&recipient) == runs_of(sender), "{link}");
    assert_eq!(step_status(&recipient), step_status(sender), "{link}");
    recipient
}

#[test]
fn a_shared_link_includes_the_run_before_the_change() {
    let packed_address = Link::to(document_of(start_lab().design())).address();
    for start_address in ["?lab=start", "?lab=start&step=1", &packed_address] {
        let fault = json!({ "fault": "crash", "target": "db" }).to_string();
        for action in
            [set_control("rate", "300/s", false), Action::Seed(4), Action::InjectFault(fault)]
        {
            let sender = finish_runs(visit(start_address).after(action));
            let recipient = open_as_recipient(&sender);
            assert!(recipient.layout.section().is_none() && recipient.layout.has_acted());
            assert!(recipient.comparison.reference_run().is_some());
            assert!(!SavedContent::of(&sender).is_stored(), "using a link saves no design");
        }
    }
}

#[test]
fn a_step_is_always_compared_with_the_run_before_its_change() {
    let before_step = visit("?lab=start").after(Action::Approach(Step::Try(2)));
    let after_jump = finish_runs(visit("?lab=start&rate=20/s").after(Action::Step(Step::Try(2))));
    for state in [after_jump, visit("?lab=start&step=3"), visit("?lab=start&step=3&embed=1")] {
        assert_eq!(
            state.comparison.reference_run().unwrap().design.text(),
            before_step.design().text()
        );
    }
}

#[test]
fn a_link_keeps_settings_that_its_step_does_not_set() {
    let state = visit("?lab=start&step=1&rate=600/s");
    assert_eq!([control_text(&state, "attempts"), control_text(&state, "rate")], ["2", "600/s"]);
    assert!(state.settings.step_index() == Some(0) && !state.settings.has_step_settings());
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_link_restores_every_step_whether_waiting_or_done() {
    for preset in netsplit_labs::presets::all() {
        let lab = visit(&format!("?lab={}&intro=0", preset.id));
        for step in (0..lab.outline().tries.len() as u32).map(Step::Try) {
            let before_step = finish_runs(Rc::clone(&lab).after(Action::Approach(step)));
            open_as_recipient(&before_step);
            let after_step = open_as_recipient(&finish_runs(before_step.after(Action::Step(step))));
            assert!(after_step.settings.has_step_settings(), "{} {step:?}", preset.id);
        }
    }
}

#[test]
fn the_readers_fault_survives_a_link_undo_and_redo() {
    let crash = |state: Rc<State>, at: f64| {
        let fault = json!({ "fault": "crash", "target": "db", "lasts": "1s" }).to_string();
        finish_runs(state.after(Action::Seek(at)).after(Action::InjectFault(fault)))
    };
    for start_address in ["?lab=start", "?lab=start&step=1", "?lab=start&t=1s"] {
        let initial_state = visit(start_address);
        let is_playing = initial_state.playback.is_playing();
        let sender = crash(crash(initial_state, 3.0), 6.0);
        for state in [&sender, &open_as_recipient(&sender)] {
            assert_eq!(state.view.subject.fault(), Some((6.0, None)), "{start_address}");
            assert_eq!(
                (state.playback.cursor(), state.playback.is_playing()),
                (6.0, is_playing),
                "{start_address}"
            );
        }
        let after_undo = finish_runs(sender.after(Action::Undo));
        assert_eq!(after_undo.view.subject.fault(), Some((3.0, None)));
        let after_redo = finish_runs(after_undo.after(Action::Redo));
        assert_eq!(after_redo.view.subject.fault(), Some((6.0, None)));
        assert_eq!(after_redo.after(Action::ResetStep).view.subject.fault(), None);
    }
}
