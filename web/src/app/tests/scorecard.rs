//! An own design's tiles, chart and statement follow from the design, whatever was clicked before.

use std::hash::{DefaultHasher, Hash, Hasher};

use netsplit_formats::block::Block;
use netsplit_picture::poster::Poster;
use netsplit_session::screen::statement::Statement;

use super::worker::open_screen;
use super::*;
use crate::sample::{Sample, property_test};

const LATE_EVENTS: &str = "event_p99 of placed <= 300ms";

/// A shop with request types and a topic, whose mailer is down for a second.
fn shop(slos: &[&str]) -> Rc<State> {
    let design = json!({
        "v": 1, "duration": "4s", "slos": slos,
        "requests": { "browse": { "weight": 6 }, "checkout": { "weight": 4, "operation": "write" } },
        "nodes": {
            "users": { "kind": "client" },
            "api": { "kind": "service", "label": "Storefront", "handlers": {
                "browse": [{ "work": "exp(3ms)" }],
                "checkout": [{ "work": "exp(20ms)" }, { "publish": "placed", "to": "bus" }],
            } },
            "bus": { "kind": "broker", "topics": { "placed": { "to": ["mail"] } } },
            "mail": { "kind": "service", "label": "Mailer", "handlers": { "any": [{ "work": "exp(10ms)" }] } },
        },
        "workload": { "users": { "loop": "open", "to": "api", "rate": "30/s", "mix": { "requests": ["browse", "checkout"] } } },
        "faults": [{ "fault": "crash", "target": "mail", "at": "1s", "lasts": "1s" }],
    });
    visit(&format!("?#s1={}", pack(&design))).after(Action::Play(false))
}

fn drag(state: Rc<State>, name: &str, text: &str) -> Rc<State> {
    settle(settle(state.after(set_control(name, text, true))).after(Action::EndGesture))
}

fn act(state: Rc<State>, choose: &mut dyn FnMut(usize) -> usize) -> Rc<State> {
    let action = match choose(10) {
        0 | 1 => return drag(state, "global.latency", ["0s", "20ms", "200ms"][choose(3)]),
        2 => return drag(state, "errors@api", ["0%", "20%"][choose(2)]),
        3 => return drag(state, "faults.0.lasts", ["100ms", "2s"][choose(2)]),
        4 => Action::Editor(!state.is_editing()),
        5 => Action::Edit(Edit::Add { kind: "store".to_owned(), at: Some("api".to_owned()) }),
        6 => set_control("objectives.new.want", ["p50 < 9ms", "no-event-lost"][choose(2)], false),
        7 => Action::Redo,
        _ => Action::Undo,
    };
    settle(state.after(action))
}

fn the_screen_is_that_of_the_file_opened_afresh(sample: Sample) {
    let starts = [&["availability >= 99%", "p99 of checkout <= 350ms", LATE_EVENTS][..], &[]];
    let starts = starts.map(shop);
    for seed in sample.campaign(0..300) {
        let mut hasher = DefaultHasher::new();
        let mut choose = |count: usize| {
            seed.hash(&mut hasher);
            (hasher.finish() % count as u64) as usize
        };
        let mut state = Rc::clone(&starts[choose(starts.len())]);
        for _ in 0..=choose(5) {
            state = act(state, &mut choose);
        }
        let afresh = open_screen(&Link::to(document_of(state.design())));
        assert!(state.screen.scorecard.is_some());
        assert_eq!(state.screen.scorecard, afresh.screen.scorecard, "sequence {seed}");
        if state.comparison_run().is_none() {
            assert_eq!(state.screen.statement, afresh.screen.statement, "sequence {seed}");
        }
        let linked = visit(&address_bar_link(&state));
        assert_eq!(linked.screen.scorecard, state.screen.scorecard, "sequence {seed}");
        assert_eq!(linked.comparison_run().is_some(), state.comparison_run().is_some(), "{seed}");
    }
}

property_test!(the_screen_is_that_of_the_file_opened_afresh);

#[test]
fn a_selected_slo_has_its_own_cause_on_the_page_in_its_link_and_in_its_poster() {
    let opened = shop(&[LATE_EVENTS, "p99 of checkout <= 5ms"]);
    let selected = settle(Rc::clone(&opened).after(Action::SelectTile("p99 of checkout".into())));
    let texts = [&opened, &selected].map(|state| state.screen.statement.text());
    assert!(texts[0].contains("Mailer") && !texts[1].contains("Mailer"), "{texts:#?}");
    assert!(texts[1].contains("Storefront"), "{}", texts[1]);
    let encoded = with_encoded_link(&selected);
    let block = crate::workers::block_text(&encoded.link_request(), &encoded.embedded_view());
    let poster = Poster::of(&Block::parse(&block).unwrap().resolve("", &[]).unwrap()).unwrap();
    for screen in [&*visit(&address_bar_link(&selected)).screen, poster.screen()] {
        assert_eq!(screen.scorecard, selected.screen.scorecard);
        assert_eq!(screen.statement, selected.screen.statement);
    }
}

#[test]
fn a_draft_is_pending_and_shows_only_for_its_own_run() {
    let drag = |state: Rc<State>, latency| {
        let moved = state.after(set_control("global.latency", latency, true));
        let summary = super::worker::run_of(moved.design(), 1).summary.clone();
        let result = ran(moved.runs.newest_id(), summary, 0.0);
        moved.after(result).after(Action::EndGesture)
    };
    let dragged = drag(shop(&["availability >= 99%"]), "50ms");
    let draft = (dragged.wanted_key().unwrap(), "Requests are slower.".into());
    let drafted = dragged.after(Action::Received(Box::new(Response::Drafted(Box::new(draft)))));
    assert!(matches!(drafted.screen.statement, Statement::Interim(_)));
    assert_eq!(drafted.screen.statement.text(), "Requests are slower.");
    assert_eq!(drag(Rc::clone(&drafted), "80ms").screen.statement, Statement::Pending);
    assert!(matches!(settle(drafted).screen.statement, Statement::Change(..)));
}

#[test]
fn a_design_that_passes_states_its_impact_until_a_drag_and_again_after_undo() {
    let opened = shop(&["availability >= 99%"]);
    let impact = &opened.screen.statement;
    assert!(
        matches!(impact, Statement::Impact(_)) && impact.text().contains("Mailer"),
        "{impact:?}"
    );
    let held = Rc::clone(&opened).after(set_control("global.latency", "50ms", true));
    assert_eq!((&held.screen.statement, held.drawn_statement()), (&Statement::Pending, impact));
    let dragged = settle(settle(held).after(Action::EndGesture));
    assert!(matches!(dragged.screen.statement, Statement::Change(..)));
    let text = dragged.screen.statement.text();
    assert!(text.contains("latency") && text.contains(" rises from "), "no tile has it: {text}");
    let undone = settle(dragged.after(Action::Undo));
    assert_eq!(&undone.screen.statement, impact);
    assert!(!address_bar_link(&undone).contains("changed-from"));
}

#[test]
fn the_fourth_slider_is_chosen_once() {
    let opened = shop(&["availability >= 99%"]);
    assert_eq!(opened.sliders().extra_parameter_paths(), ["faults.0.lasts"]);
    let failing = drag(opened, "errors@api", "20%");
    let done = settle(settle(failing.after(Action::Editor(true))).after(Action::Editor(false)));
    assert_eq!(done.sliders().extra_parameter_paths(), ["faults.0.lasts"]);
}

#[test]
fn done_keeps_the_cause_that_an_edit_has_left() {
    let editing = settle(shop(&[LATE_EVENTS]).after(Action::Editor(true)));
    let add = Edit::Add { kind: "store".to_owned(), at: Some("api".to_owned()) };
    let done = settle(settle(editing.after(Action::Edit(add))).after(Action::Editor(false)));
    assert!(done.comparison_run().is_none());
    assert!(matches!(done.screen.statement, Statement::Diagnosis(_)));
}
