//! Tests the rules of the statement.

use netsplit_labs::presets;
use netsplit_session::screen::statement::Statement;
use netsplit_session::session::curves::Point;

use super::*;
use crate::store::Destination;

/// The address of a custom design that misses its SLO.
pub(super) fn own_design() -> String {
    let design = json!({
        "v": 1, "duration": "4s",
        "nodes": {
            "users": { "kind": "client" },
            "api": { "kind": "service", "replicas": 2, "handlers": { "any": [{ "work": "exp(8ms)" }] } },
        },
        "workload": { "users": { "loop": "open", "to": "api", "rate": "30/s" } },
        "faults": [{ "fault": "crash", "target": "api/1", "at": "1s", "lasts": "2s" }],
        "slos": ["availability >= 99%"],
    });
    format!("?#s1={}", pack(&design))
}

fn statement(state: &State) -> String {
    state.screen.statement.text()
}

pub(super) fn drag(state: Rc<State>, name: &str, text: &str) -> Rc<State> {
    settle(settle(state.after(set_control(name, text, true))).after(Action::EndGesture))
}

#[test]
fn a_text_gives_way_to_the_headline_outside_its_loop() {
    let opened = visit("?lab=start&intro=0").after(Action::Play(false));
    assert!(matches!(opened.screen.statement, Statement::Opening(_)));
    for early in
        [visit("?lab=start&intro=0&t=3s"), settle(Rc::clone(&opened).after(Action::Seek(3.0)))]
    {
        assert!(matches!(early.screen.statement, Statement::Headline(_)), "{}", statement(&early));
        assert_eq!(
            statement(&settle(early.after(Action::GoTo(Destination::Loop)))),
            statement(&opened)
        );
    }
}

#[test]
fn an_own_design_keeps_its_cause_until_a_result_moves() {
    let opened = visit(&own_design());
    assert!(matches!(opened.screen.statement, Statement::Diagnosis(_)), "{}", statement(&opened));
    let stricter =
        settle(Rc::clone(&opened).after(set_control("slos.0", "availability >= 99.9%", false)));
    assert_eq!(statement(&stricter), statement(&opened));
    let shorter = settle(opened.after(set_control("faults.0.lasts", "300ms", false)));
    assert!(matches!(shorter.screen.statement, Statement::Change(..)), "{}", statement(&shorter));
}

#[test]
fn a_drag_that_misses_the_example_shows_another_on_release() {
    let undoes_steps = |lab: &&presets::Preset| lab.text.contains("\"name\": \"compensations\"");
    let opened =
        visit(&format!("?lab={}&intro=0", presets::all().iter().find(undoes_steps).unwrap().id));
    let slider =
        opened.sliders().shown().into_iter().find(|slider| slider.name.contains("down")).unwrap();
    let example = |state: &State| state.playback.clip().example();
    let held = settle(Rc::clone(&opened).after(set_control(&slider.name, "5s", true)));
    assert_eq!(example(&held), example(&opened));
    let released = settle(held.after(Action::EndGesture));
    assert_ne!(example(&released), example(&opened));
    assert_eq!(example(&drag(released, &slider.name, &slider.text)), example(&opened));
}

#[test]
fn a_gain_is_stated_with_its_price() {
    let state = drag(visit("?lab=challenge-fresh-reads"), "r", "3");
    let text = statement(&state);
    assert!(text.ends_with("But availability falls."), "{text}");
    assert!(
        state.screen.numbers.iter().any(|id| id == "availability"),
        "{:?}",
        state.screen.numbers
    );
}

#[test]
fn the_numbers_follow_the_thumb_before_its_run_arrives() {
    let opened = visit(&own_design());
    let dragged = drag(Rc::clone(&opened), "global.loss", "5%");
    let point = Point::of(dragged.runs.summary().unwrap());
    let with_curve = |point: &Point| {
        let (control, text) = ("global.loss".to_owned(), "5%".to_owned());
        let run = opened.runs.newest_id();
        let response = Response::Point { run, control, text, point: point.clone() };
        Rc::clone(&opened).after(Action::Received(Box::new(response)))
    };
    let slide = |text| set_control("global.loss", text, true);
    let queued = with_curve(&point).post(slide("5%"));
    assert_eq!(queued.screen.preview.as_ref(), Some(&point), "in the frame of the move");
    assert_eq!(queued.screen.statement, Statement::Pending);
    let accepted = with_curve(&point).after(slide("5%"));
    assert_eq!(accepted.screen.preview.as_ref(), Some(&point), "while the worker runs it");
    assert_eq!(settle(accepted).screen.preview, None);
    let after_other = with_curve(&point).post(set_control("global.latency", "9ms", false));
    for state in [
        with_curve(&point).post(slide("6%")),
        with_curve(&Point::default()).post(slide("5%")),
        after_other.post(slide("5%")),
    ] {
        assert_eq!(state.screen.preview, None);
    }
}
