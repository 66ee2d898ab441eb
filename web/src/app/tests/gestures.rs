//! Tests of a new user's first gestures: a drag, Stop, clicks in the palette, and a paste.

use netsplit_scenario::runner;
use netsplit_session::editor::palette;
use netsplit_session::finding::{Finder, FindingOptions};

use super::links::{finish_runs, visit};
use super::*;
use crate::store::{EntryContext, Environment, ErrorsMessage};
use netsplit_session::screen::target::Target;

fn home() -> Rc<State> {
    let environment = Environment {
        entry: EntryContext { is_home: true, ..EntryContext::default() },
        ..Environment::default()
    };
    let link = OpenedLink::of(&Link::open("lab=start", "")).unwrap();
    finish_runs(start(&link, environment))
}

#[test]
fn the_home_page_offers_latency_then_the_error_rate_and_then_the_cure() {
    let names: Vec<_> = home().sliders().shown().into_iter().map(|control| control.name).collect();
    assert_eq!(names, ["latency", "global.errors", "attempts"]);
}

fn open_blank_design() -> Action {
    let file = Source::File { name: String::new(), text: palette().blank.to_string() };
    Action::Open(file, HistoryMode::Push)
}

fn blank_design() -> Rc<State> {
    start_lab().after(open_blank_design()).after(Action::Editor(true))
}

fn palette_click(state: &State, kind: &str) -> Action {
    state.inspector.add_node(kind.to_owned())
}

fn click_all(state: Rc<State>, kinds: &[&str]) -> Rc<State> {
    kinds.iter().fold(state, |state, kind| Rc::clone(&state).after(palette_click(&state, kind)))
}

/// Runs the design briefly, and returns its calls in alphabetical order.
fn calls(state: &State) -> Vec<String> {
    let mut document = document_of(state.design());
    document.set("duration", json!("2.1s")).unwrap();
    let summary = runner::summarise(&document, 1).unwrap();
    let mut names: Vec<_> =
        summary.topology.routes.iter().map(|route| route.name.clone()).collect();
    names.sort();
    names
}

#[test]
fn a_drag_of_a_heavy_design_runs_once_and_stop_leaves_no_result() {
    let heavy = with_custom_steps("").after(ran(
        1,
        Summary { events: 1_000_000, ..Summary::default() },
        0.0,
    ));
    let stop = || Action::WorkerFailed("Stopped".to_owned());
    assert!(!Rc::clone(&heavy).after(stop()).lacks_results(), "a finished run stays valid");
    let dragged = heavy.after(set_control("rate", "200/s", true));
    assert!(dragged.is_pending() && !dragged.lacks_results());
    let stopped = dragged
        .after(stop())
        .after(Action::EndGesture)
        .after(Action::Errors(ErrorsMessage::Dismiss));
    assert_eq!((stopped.runs.shown_id(), stopped.runs.newest_id()), (1, 2));
    assert!(stopped.lacks_results() && !stopped.is_pending() && !stopped.is_settled());
    let finished = finish_runs(stopped.after(Action::Rerun));
    assert!(finished.is_settled() && !finished.lacks_results());
    assert_eq!(finished.comparison.reference_run().map(|run| run.run), Some(1));
}

#[test]
fn one_change_on_the_home_page_gives_a_short_link() {
    let crash = json!({ "fault": "crash", "target": "db" }).to_string();
    for action in [
        set_control("rate", "300/s", true),
        set_control("latency", "20ms", true),
        set_control("global.loss", "5%", true),
        Action::InjectFault(crash),
        Action::Step(Step::Introduction(0)),
    ] {
        let sender = finish_runs(home().after(action).after(Action::EndGesture));
        let link = with_encoded_link(&sender).linked_view().address();
        assert!(link.len() < 250 && !link.contains("s1="), "{link}");
        let scenarios = |state: &State| {
            let earlier = &state.comparison.reference_run().unwrap().design;
            [earlier, state.design()].map(|design| document_of(design).scenario())
        };
        assert_eq!(scenarios(&visit(&link)), scenarios(&sender), "{link}");
    }
}

#[test]
fn the_home_page_outlasts_its_first_click_and_leads_with_an_effective_slider() {
    let state = home();
    let sliders = state.sliders().shown();
    assert_eq!(sliders[0].name, "latency");
    let clicked = state.after(Action::Step(Step::Introduction(0)));
    assert!(clicked.lesson.is_home(&clicked.settings));
    assert_eq!(clicked.sliders().shown(), sliders);
    let stepped = clicked.after(Action::Step(Step::Try(0)));
    assert!(!stepped.lesson.is_home(&stepped.settings));
    assert_eq!(stepped.sliders().shown()[0].name, "attempts");
}

#[test]
fn the_home_page_has_no_crash_until_the_first_click() {
    let state = home();
    assert_eq!(state.pending_target(), Some(Target::Part("app/2".to_owned())));
    let healthy = document_of(state.design());
    let before = runner::run(&healthy, 1).unwrap();
    assert_eq!(before.summary.metric("availability").unwrap().value, Some(1.0));
    assert_eq!(before.summary.notices, [""; 0]);
    let clicked = state.after(Action::Step(Step::Introduction(0)));
    assert!(!clicked.settings.is_changed());
    let crashed = document_of(clicked.design());
    let after = runner::run(&crashed, 1).unwrap();
    let options =
        FindingOptions { metrics: vec!["availability".to_owned()], ..FindingOptions::default() };
    let finding = Finder::default().find(&crashed, &after, Some(&healthy), &options).unwrap();
    assert!(finding.says.to_string().contains("App 2 is down"), "{}", finding.says);
}

#[test]
fn three_clicks_in_any_order_give_a_connected_design() {
    let usual = click_all(blank_design(), &["store", "cache", "balancer"]);
    assert_eq!(
        calls(&usual),
        ["balancer->service", "cache->store", "service->cache", "users->balancer"]
    );
    for mut kinds in [["store", "cache", "balancer"], ["balancer", "cache", "store"]] {
        for _ in 0..kinds.len() {
            kinds.rotate_left(1);
            let blank = blank_design();
            // Quick clicks all arrive before the worker has added the first node.
            let quick = kinds
                .iter()
                .fold(Rc::clone(&blank), |state, kind| state.post(palette_click(&blank, kind)));
            for state in [quick.process_requests(), click_all(blank, &kinds)] {
                let calls = calls(&state);
                for wanted in ["users->balancer", "balancer->service", "service->cache", "->store"]
                {
                    assert!(
                        calls.iter().any(|call| call.ends_with(wanted)),
                        "{kinds:?}: {calls:?}"
                    );
                }
            }
        }
    }
}

#[test]
fn every_node_kind_is_connected_without_a_selection() {
    for start in [blank_design(), click_all(blank_design(), &["store", "cache"])] {
        for part in palette().parts {
            let state = click_all(Rc::clone(&start), &[&part.kind]);
            assert!(state.design().nodes.len() > start.design().nodes.len(), "{}", part.kind);
            let calls = calls(&state);
            for (name, _) in &state.design().nodes {
                let mut ends = calls.iter().flat_map(|call| call.split("->"));
                assert!(ends.any(|end| end == name), "{name}: {calls:?}");
            }
        }
    }
}

#[test]
fn a_place_that_the_user_selects_is_kept() {
    let select = Action::Select(Some(Selection::named("store")));
    let state = click_all(blank_design(), &["store"]).after(select);
    assert!(calls(&click_all(state, &["service"])).contains(&"service2->store".to_owned()));
}

#[test]
fn a_dropped_or_pasted_design_is_not_compared_with_the_lab() {
    let lab = finish_runs(finish_runs(start_lab()).after(set_control("attempts", "2", false)));
    let after = |action| finish_runs(Rc::clone(&lab).after(action).after(Action::EndGesture));
    let write = |text: String| Action::Write(text.clone(), Ok(text));
    let is_compared = |state: &State| state.comparison.reference_run().is_some();
    assert!(is_compared(&lab) && !is_compared(&after(open_blank_design())));
    let pasted = after(write(palette().blank.to_string()));
    assert!(!is_compared(&pasted) && !is_compared(&Rc::clone(&pasted).after(Action::Undo)));
    assert!(is_compared(&pasted.after(set_control("global.loss", "5%", false))));
    for (old, new) in [("150/s", "20/s"), ("Database", "Orders"), ("Load balancer and", "My")] {
        assert!(is_compared(&after(write(lab.design().text().replace(old, new)))), "{old}");
    }
}
