//! Tests of the change queue with a slow worker.

use super::*;
use crate::store::target::Target;

#[test]
fn queued_changes_keep_their_order_while_the_worker_is_busy() {
    let steps = || {
        [
            set("rate", "200/s", false),
            Action::Seed(4),
            set("attempts", "3", false),
            Action::Undo,
            set("latency", "soon", false),
        ]
    };
    let slow = steps().into_iter().fold(opened(), Reducible::reduce);
    assert!(slow.edits.is_busy() && !slow.settings.is_changed());
    let (slow, quick) = (
        slow.process_requests(),
        steps().into_iter().fold(opened(), SyncWorker::after),
    );
    assert_eq!(
        (slow.design().text(), slow.seed()),
        (quick.design().text(), 4)
    );
    assert_eq!(
        (&**slow.edits.entries(), slow.edits.entries().len()),
        (&**quick.edits.entries(), 1)
    );
    assert_eq!(
        [value(&slow, "rate"), value(&slow, "attempts")],
        ["200/s", "1"]
    );
}

#[test]
fn a_slider_that_is_faster_than_the_worker_shows_its_last_value_and_skips_others() {
    let moves = ["200/s", "300/s", "400/s", "500/s"].map(|rate| set("rate", rate, true));
    let state = moves.into_iter().fold(opened(), Reducible::reduce);
    let first = state
        .edits
        .request(&state.settings)
        .unwrap()
        .answer(&Documents::default());
    let state = state.reduce(Action::Received(Box::new(first)));
    assert_eq!(value(&state, "rate"), "200/s");
    assert_eq!(
        FieldInput::find(state.edits.entries(), "rate")
            .unwrap()
            .text,
        "500/s"
    );
    let state = state.process_requests();
    assert_eq!(
        (value(&state, "rate").as_str(), state.edits.sent()),
        ("500/s", 2)
    );
    assert!(state.edits.entries().is_empty());
}

#[test]
fn an_imported_model_opens_as_one_step_of_undo() {
    let before = opened().after(set("rate", "200/s", false));
    let (name, text) = (
        String::new(),
        before.design().text().replace("200/s", "20/s"),
    );
    let open = Action::Open(Source::File { name, text }, HistoryMode::Undoable);
    let model = Rc::clone(&before).after(open);
    assert!(model.settings.lab().is_none() && !model.settings.is_changed());
    let undone = model.after(Action::Undo);
    assert_eq!(
        (undone.settings.lab(), value(&undone, "rate")),
        (before.settings.lab(), "200/s".to_owned())
    );
    assert!(undone.settings.is_changed() && undone.settings.can_undo());
    assert!(undone.after(Action::Redo).settings.lab().is_none());
}

#[test]
fn a_heavy_scenario_runs_shortened_until_the_drag_ends() {
    let summary = Box::new(Summary {
        events: 1_000_000,
        ..Summary::default()
    });
    let ran = Response::Ran {
        run: 1,
        summary,
        frame: Frame::default(),
    };
    let heavy = with_other_tries("").after(Action::Received(Box::new(ran)));
    let dragged = heavy.after(set("rate", "200/s", true));
    assert!(dragged.runs.is_preview());
    assert_eq!(dragged.runs.preview_ratio(&dragged.settings), Some(0.1));
    let released = Rc::clone(&dragged).after(Action::EndGesture);
    assert_eq!(released.runs.newest(), dragged.runs.newest() + 1);
    assert!(!released.runs.is_preview());
    assert!(!opened().after(set("rate", "200/s", true)).runs.is_preview());
}

#[test]
fn opening_a_file_succeeds_or_reports_an_error() {
    let file = |text: &str| {
        let (name, text) = ("mine.json".to_owned(), text.to_owned());
        opened().after(Action::Open(Source::File { name, text }, HistoryMode::Push))
    };
    let text = netsplit_model::presets::first().text;
    assert!(file(text).settings.lab().is_none() && file(text).address.visited().is_some());
    let nowhere = text.replace("\"db\": {", "\"other\": {");
    for wrong in ["{}", r#"{"v":1,"nodes":5}"#, &nowhere] {
        let state = file(wrong);
        assert!(
            state.settings.lab().is_some() && state.errors.problems()[0].starts_with("mine.json: ")
        );
    }
}

#[test]
fn every_lab_survives_the_transfer_from_the_worker() {
    for preset in netsplit_model::presets::all() {
        let sent = Opened::of(&Link::open(&format!("lab={}", preset.id), "")).unwrap();
        let received: Opened =
            postcard::from_bytes(&postcard::to_allocvec(&sent).unwrap()).unwrap();
        assert_eq!(received.original.controls, sent.original.controls);
        assert_eq!(received.original.outline, sent.original.outline);
        assert_eq!(read(&received.original), preset.document());
    }
}

#[test]
fn a_step_waits_for_the_reader_to_reach_its_design() {
    let (mut steps, mut waiting) = (0, 0);
    for preset in netsplit_model::presets::all() {
        let lab = Rc::new(open(&Link::open(&format!("lab={}", preset.id), "")));
        for step in (0..lab.outline().tries.len() as u32).map(Step::Try) {
            let done = Rc::clone(&lab).after(Action::Step(step));
            let state = Rc::clone(&lab).after(Action::Approach(step));
            let context = format!("{} {step:?}", preset.id);
            assert!(
                state.errors.problems().is_empty() && !done.settings.is_waiting(),
                "{context}: {:?}",
                state.errors
            );
            steps += 1;
            waiting += usize::from(state.settings.is_waiting());
            let state = match state.target() {
                Some(Target::Control(control)) => {
                    state.after(set(&control.name, &control.text, false))
                }
                Some(Target::Part(_)) => continue,
                None => state,
            };
            assert!(state.target().is_none(), "{context}");
            assert_eq!(
                read(state.design()).scenario(),
                read(done.design()).scenario(),
                "{context}"
            );
        }
    }
    assert!(waiting * 4 > steps * 3, "{waiting} of {steps} steps wait");
}
