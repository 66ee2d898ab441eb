//! Tests of the change queue with a slow worker, and of steps and their answers.

use super::*;
use crate::store::{EntryContext, Environment};
use netsplit_session::screen::target::Target;
use netsplit_session::session::is_lab_design;

#[test]
fn queued_changes_keep_their_order_while_the_worker_is_busy() {
    let actions = || {
        [
            set_control("rate", "200/s", false),
            Action::Seed(4),
            set_control("attempts", "3", false),
            Action::Undo,
            set_control("latency", "soon", false),
        ]
    };
    let busy_state = actions().into_iter().fold(start_lab(), SyncWorker::post);
    assert!(busy_state.edits.is_busy() && !busy_state.settings.is_changed());
    let slow_state = busy_state.process_requests();
    let fast_state = actions().into_iter().fold(start_lab(), SyncWorker::after);
    assert_eq!((slow_state.design().text(), slow_state.seed()), (fast_state.design().text(), 4));
    assert_eq!(
        (&**slow_state.edits.field_inputs(), slow_state.edits.field_inputs().len()),
        (&**fast_state.edits.field_inputs(), 1)
    );
    assert_eq!(
        [control_text(&slow_state, "rate"), control_text(&slow_state, "attempts")],
        ["200/s", "1"]
    );
}

#[test]
fn a_slider_that_is_faster_than_the_worker_shows_its_last_value_and_skips_others() {
    let moves = ["200/s", "300/s", "400/s", "500/s"].map(|rate| set_control("rate", rate, true));
    let state = moves.into_iter().fold(start_lab(), SyncWorker::post);
    let first_response = Reading::Edit(state.edits.next_request(&state.settings).unwrap())
        .answer(&Documents::default());
    let state = state.post(Action::Received(Box::new(first_response)));
    assert_eq!(control_text(&state, "rate"), "200/s");
    assert_eq!(FieldInput::find(state.edits.field_inputs(), "rate").unwrap().text, "500/s");
    let second_response = edit_result(state.edits.next_request(&state.settings).unwrap());
    let state = state.post(second_response);
    assert_eq!(control_text(&state, "rate"), "500/s");
    assert!(state.edits.field_inputs().is_empty());
}

#[test]
fn an_imported_model_opens_as_one_step_of_undo() {
    let before = start_lab().after(set_control("rate", "200/s", false));
    let name = String::new();
    let text = before.design().text().replace("200/s", "20/s");
    let open = Action::Open(Source::File { name, text }, HistoryMode::Undoable);
    let model = Rc::clone(&before).after(open);
    assert!(model.settings.lab().is_none() && !model.settings.is_changed());
    let after_undo = model.after(Action::Undo);
    assert_eq!(
        (after_undo.settings.lab(), control_text(&after_undo, "rate")),
        (before.settings.lab(), "200/s".to_owned())
    );
    assert!(after_undo.settings.is_changed() && after_undo.settings.can_undo());
    assert!(after_undo.after(Action::Redo).settings.lab().is_none());
}

#[test]
fn opening_a_file_succeeds_or_reports_an_error() {
    let open_file = |text: &str| {
        let name = "mine.json".to_owned();
        let text = text.to_owned();
        start_lab().after(Action::Open(Source::File { name, text }, HistoryMode::Push))
    };
    let text = netsplit_labs::presets::first().text;
    assert!(
        open_file(text).settings.lab().is_none() && open_file(text).address.history_url().is_some()
    );
    let missing_callee = text.replace("\"db\": {", "\"other\": {");
    for invalid_text in ["{}", r#"{"v":1,"nodes":5}"#, &missing_callee] {
        let state = open_file(invalid_text);
        assert!(
            state.settings.lab().is_some() && state.errors.problems()[0].starts_with("mine.json: ")
        );
    }
}

#[test]
fn every_lab_survives_the_transfer_from_the_worker() {
    for preset in netsplit_labs::presets::all() {
        let sent = OpenedLink::of(&Link::open(&format!("lab={}", preset.id), "")).unwrap();
        let received: OpenedLink = postcard::from_bytes(&postcard::to_vec(&sent).unwrap()).unwrap();
        assert_eq!(received.original.controls, sent.original.controls);
        assert_eq!(received.original.outline, sent.original.outline);
        assert_eq!(document_of(&received.original), preset.document());
    }
}

#[test]
fn a_step_waits_for_the_reader_to_reach_its_design() {
    let mut step_count = 0;
    let mut waiting_count = 0;
    for preset in netsplit_labs::presets::all() {
        let lab = Rc::new(open(&Link::open(&format!("lab={}&intro=0", preset.id), "")));
        for step in (0..lab.outline().tries.len() as u32).map(Step::Try) {
            let after_step = Rc::clone(&lab).after(Action::Step(step));
            let state = Rc::clone(&lab).after(Action::Approach(step));
            let context = format!("{} {step:?}", preset.id);
            assert!(
                state.errors.problems().is_empty() && !after_step.place().awaits_target_change(),
                "{context}: {:?}",
                state.errors
            );
            assert!(
                !state.place().awaits_target_change() || written(&state).is_none(),
                "{context}"
            );
            step_count += 1;
            waiting_count += usize::from(state.place().awaits_target_change());
            let state = match state.pending_target() {
                Some(Target::Control(control)) => {
                    state.after(set_control(&control.name, &control.text, false))
                }
                Some(Target::Part(_)) => continue,
                None => state,
            };
            assert!(
                state.pending_target().is_none() && state.place().is_described_run(),
                "{context}"
            );
            assert_eq!(
                document_of(state.design()).scenario(),
                document_of(after_step.design()).scenario(),
                "{context}"
            );
        }
    }
    assert!(waiting_count * 4 > step_count * 3, "{waiting_count} of {step_count} steps wait");
}

#[test]
fn an_answer_is_stated_only_with_its_own_run() {
    let is_answered = |state: &State| {
        assert_eq!(
            state.wanted_key().unwrap().brief.subject.is_written(),
            written(state).is_some()
        );
        written(state).is_some()
    };

    let waiting = settle(visit("?lab=start").after(Action::Approach(Step::Try(0))));
    assert!(!is_answered(&waiting));
    let done = settle(waiting.after(set_control("attempts", "2", false)));
    assert!(is_answered(&done));
    let crash = json!({ "fault": "crash", "target": "db" }).to_string();
    for action in [
        set_control("attempts", "3", false),
        set_control("rate", "200/s", false),
        Action::Seed(2),
        Action::InjectFault(crash),
    ] {
        let changed = settle(Rc::clone(&done).after(action));
        assert!(!is_answered(&changed));
        assert!(is_answered(&settle(changed.after(Action::Undo))));
    }
    assert!(written(&done.after(compare())).is_none());
    assert!(is_answered(&visit("?lab=start&step=2")));
    assert!(is_answered(&visit("?lab=start&step=2&embed=1")));
    assert!(!is_answered(&visit("?lab=start&step=2&seed=2")));
}

#[test]
fn an_embedded_step_before_the_first_fault_keeps_its_answer_back() {
    let mut document = document_of(start_lab().design());
    let steps = json!([
        { "says": "Will it fail?", "at": "1s", "answer": "Yes." },
        { "says": "Why?", "at": "20s", "answer": "It crashed." },
        { "says": "No answer.", "at": "20s" },
    ]);
    document.set("story.tries", steps).unwrap();
    let summary = netsplit_scenario::runner::run(&document, 1).unwrap().summary;
    for (view, expected) in
        [("0", [Some("Yes."), Some("It crashed."), None]), ("1", [None, Some("It crashed."), None])]
    {
        let mut opened = OpenedLink::of(&Link::to(document.clone())).unwrap();
        opened.view.push(("embed".to_owned(), view.to_owned()));
        let result = ran(1, summary.clone(), 0.0);
        let entry = EntryContext {
            steps: (view == "1").then_some(netsplit_session::screen::lesson::Venue::Quiz),
            ..EntryContext::default()
        };
        let state = start(&opened, Environment { entry, ..Environment::default() });
        let state = state.after(result);
        for (index, answer) in (0..).zip(expected) {
            assert_eq!(
                written(&settle(Rc::clone(&state).after(Action::Step(Step::Try(index))))),
                answer
            );
        }
    }
}

#[test]
fn a_lab_is_the_users_design_while_it_has_a_change_that_it_does_not_offer() {
    let set = |name: &str, text: &str| Action::Set {
        name: name.to_owned(),
        text: text.to_owned(),
        dragging: false,
    };
    let lab = start_lab().after(set("rate", "200/s"));
    assert!(lab.settings.is_changed() && is_lab_design(lab.design()));
    let edited = lab.after(set("nodes.app.price", "$7"));
    assert!(!is_lab_design(edited.design()));
    assert!(is_lab_design(edited.after(Action::Undo).design()));
}
