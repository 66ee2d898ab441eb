//! Tests of the change queue with a slow worker.

use super::*;

#[test]
fn steps_keep_their_order_while_the_worker_is_busy() {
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
    assert!(slow.is_changing() && !slow.is_changed());
    let (slow, quick) = (
        slow.served(),
        steps().into_iter().fold(opened(), Served::after),
    );
    assert_eq!(
        (slow.design().text(), slow.seed()),
        (quick.design().text(), 4)
    );
    assert_eq!((&*slow.entries, slow.entries.len()), (&*quick.entries, 1));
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
        .pending_request()
        .unwrap()
        .answer(&Documents::default());
    let state = state.reduce(Action::Received(Box::new(first)));
    assert_eq!(value(&state, "rate"), "200/s");
    assert_eq!(
        FieldInput::find(&state.entries, "rate").unwrap().text,
        "500/s"
    );
    let state = state.served();
    assert_eq!(
        (value(&state, "rate").as_str(), state.amend_count),
        ("500/s", 2)
    );
    assert!(state.entries.is_empty());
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
    assert!(model.lab.is_none() && !model.is_changed());
    let undone = model.after(Action::Undo);
    assert_eq!(
        (&undone.lab, value(&undone, "rate")),
        (&before.lab, "200/s".to_owned())
    );
    assert!(undone.is_changed() && undone.can_undo());
    assert!(undone.after(Action::Redo).lab.is_none());
}

#[test]
fn a_heavy_scenario_runs_shortened_until_the_drag_ends() {
    let mut heavy = (*opened()).clone();
    (heavy.lab, heavy.full_events) = (None, 1_000_000);
    let dragged = Rc::new(heavy).after(set("rate", "200/s", true));
    assert!(dragged.is_preview());
    assert_ne!(dragged.scenario_to_run(), dragged.design().text());
    let released = Rc::clone(&dragged).after(Action::EndGesture);
    assert_eq!(released.run, dragged.run + 1);
    assert_eq!(released.scenario_to_run(), released.design().text());
    assert!(!opened().after(set("rate", "200/s", true)).is_preview());
}

#[test]
fn a_file_opens_or_says_why_not() {
    let file = |text: &str| {
        let (name, text) = ("mine.json".to_owned(), text.to_owned());
        opened().after(Action::Open(Source::File { name, text }, HistoryMode::Push))
    };
    let text = netsplit_model::presets::first().text;
    assert!(file(text).lab.is_none() && file(text).visited.is_some());
    let nowhere = text.replace("\"db\": {", "\"other\": {");
    for wrong in ["{}", r#"{"v":1,"nodes":5}"#, &nowhere] {
        let state = file(wrong);
        assert!(state.lab.is_some() && state.problems[0].starts_with("mine.json: "));
    }
}

#[test]
fn every_lab_reaches_the_page_as_the_worker_has_read_it() {
    for preset in netsplit_model::presets::all() {
        let sent = Opened::of(&Link::open(&format!("lab={}", preset.id), "")).unwrap();
        let came: Opened = postcard::from_bytes(&postcard::to_allocvec(&sent).unwrap()).unwrap();
        assert_eq!(came.original.controls, sent.original.controls);
        assert_eq!(came.original.outline, sent.original.outline);
        assert_eq!(read(&came.original), preset.document());
    }
}
