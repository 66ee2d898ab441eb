use netsplit_base::summary::ObjectiveResult;
use netsplit_replay::figures::FigureName;
use netsplit_scenario::scenario::DIAGRAM;
use netsplit_session::session::EditCommand;

use super::*;
use crate::controls::hint::{prefetch_hint, wanted_points};

/// The first lab with a story that opens on the queue figure.
fn with_figure(query: &str) -> Rc<State> {
    let mut document = Link::open("lab=start", "").document;
    document.set("story.figure", "queue".into()).unwrap();
    let tries = json!([
        { "says": "Select.", "shows": [{ "select": "app" }] },
        { "says": "Switch.", "figure": "queue:db", "shows": [{ "select": "db" }] },
        { "says": "Read.", "shows": [{ "tab": "log" }] }
    ]);
    document.set("story.tries", tries).unwrap();
    let fragment = format!("s1={}", pack(document.value()));
    Rc::new(open(&Link::open(query, &fragment)))
}

fn figures_received(run: u32) -> Action {
    let names = json!([{ "id": "queue:app", "title": "" }, { "id": "queue:db", "title": "" }]);
    let names: Vec<FigureName> = serde_json::from_value(names).unwrap();
    let figure = None;
    Action::Received(Box::new(Response::Figure { run, names, figure }))
}

#[test]
fn a_figure_holds_its_place_until_it_arrives_even_after_a_later_run() {
    let state = with_figure("").after(run_result(1, 0.0));
    assert!(state.stage().shows_figure());
    assert_eq!(state.stage().drawn_run(), 0);
    let state = state.after(Action::Rerun).after(run_result(2, 0.0));
    let state = state.after(figures_received(1));
    assert_eq!(state.stage().drawn_run(), 1);
    assert_eq!(state.after(figures_received(2)).after(figures_received(1)).stage().drawn_run(), 2);
}

#[test]
fn a_link_names_the_figure_only_if_nothing_else_implies_it() {
    let state = with_figure("").after(run_result(1, 0.0)).after(figures_received(1));
    let state = state.after(Action::Figure("queue:db".to_owned()));
    assert_eq!(state.linked_view().parameters(), [("figure".to_owned(), "queue:db".to_owned())]);
    let state = state.after(Action::Figure("queue:app".to_owned()));
    assert_eq!(state.linked_view().parameters(), []);
    let selection_only = with_figure("select=app");
    assert_eq!(selection_only.stage().wanted_figure(), DIAGRAM);
    assert_eq!(selection_only.linked_view().parameters().len(), 1);
    let figure_and_selection = with_figure("figure=queue:db&select=app");
    assert_eq!(figure_and_selection.stage().wanted_figure(), "queue:db");
}

#[test]
fn an_unknown_figure_in_a_link_is_reported() {
    let state = with_figure("figure=ring").after(run_result(1, 0.0));
    let state = state.after(figures_received(1));
    assert!(state.errors.problems()[0].contains("found \"ring\""));
    assert_eq!(state.stage().wanted_figure(), "queue");
}

#[test]
fn editing_shows_the_diagram_and_comparing_keeps_the_figure() {
    let state = with_figure("").after(run_result(1, 0.0));
    assert_eq!(
        Rc::clone(&state).after(compare()).stage().wanted_figure(),
        state.stage().wanted_figure()
    );
    assert_eq!(state.after(Action::Editor(true)).stage().wanted_figure(), DIAGRAM);
}

#[test]
fn a_step_shows_its_own_figure_or_that_of_the_story() {
    let mut state = with_figure("").after(run_result(1, 0.0));
    for (index, figure) in (0..).zip(["queue", "queue:db", "queue"]) {
        state = state.after(Action::Step(Step::Try(index)));
        assert_eq!(state.stage().wanted_figure(), figure);
    }
}

#[test]
fn steps_start_from_the_design_that_was_edited_in_the_workspace() {
    let state = with_figure("").after(Action::Editor(true));
    let state = state.after(set_control("rate", "200/s", false)).after(Action::Editor(false));
    let state = state.after(Action::Step(Step::Try(0))).after(set_control("rate", "300/s", false));
    assert_eq!(control_text(&state.after(Action::Step(Step::Try(1))), "rate"), "200/s");
}

fn run_with_slo(run: u32, want: &str) -> Action {
    let objective = ObjectiveResult::new(want, CheckOutcome::Yes, String::new());
    ran(run, Summary { objectives: vec![objective], ..Summary::default() }, 0.0)
}

#[test]
fn an_slo_stays_open_when_edited_and_an_invalid_one_changes_nothing() {
    const PATH: &str = "objectives.0.want";
    let open_verdict = OpenVerdict { key: "want p99 <= 1s".to_owned(), evidence: None };
    let state = start_lab().after(run_with_slo(1, "p99 <= 1s"));
    let state = state.after(Action::Evidence(EvidenceAction::Verdict(Some(open_verdict))));
    let state = state.after(set_control(PATH, "happiness >= 3", false));
    let entry = FieldInput::find(state.edits.field_inputs(), PATH).unwrap();
    assert!(entry.problem.unwrap().contains("happiness"));
    assert!(!state.settings.is_changed());
    let state = state.after(set_control(PATH, "p99 <= 2s", false));
    assert_eq!(document_of(state.design()).get(PATH).unwrap(), "p99 <= 2s");
    let state = state.after(run_with_slo(2, "p99 <= 2s"));
    assert_eq!(state.panel.evidence().proof.as_ref().unwrap().id(), "p99 <= 2s");
}

fn early_frame(run: u32, at: f64) -> Action {
    let mut early = netsplit_session::session::EarlyFrame { run, ..Default::default() };
    early.frame.at = at;
    Action::Received(Box::new(Response::EarlyFrame(Box::new(early))))
}

#[test]
fn an_early_frame_is_drawn_at_its_cursor_while_the_results_are_pending() {
    let state = with_figure("figure=diagram&t=2s").after(run_result(1, 0.0));
    assert!(!state.is_pending());
    let at = state.playback.cursor();
    let state = state.after(Action::Rerun).after(early_frame(2, at));
    assert_eq!((state.stage().pictured_run(), state.runs.shown_id()), (2, 1));
    assert!(state.is_pending() && !state.runs.is_current());
    for action in [Action::Seek(at + 1.0), Action::Play(true)] {
        assert_eq!(state.clone().after(action).stage().pictured_run(), 1);
    }
    let state = state.after(run_result(2, at));
    assert_eq!((state.stage().pictured_run(), state.is_pending()), (2, false));
}

/// The first lab, with the pointer on a slider of the Settings tab.
fn hovering_in_settings() -> Rc<State> {
    let kind = netsplit_base::params::Kind::Count;
    let scale = netsplit_session::session::scale::Scale::new(kind, (1.0, 20.0), false, None);
    let name = "nodes.app.replicas".to_owned();
    let slider = crate::store::ActiveSlider { name, kind, scale, position: 2, last_move: 0 };
    let state = start_lab().after(run_result(1, 0.0));
    state.after(Action::Explore(Some(Section::Settings))).after(Action::EnterSlider(slider))
}

#[test]
fn only_a_visible_page_with_a_slider_in_use_prefetches() {
    let state = hovering_in_settings();
    assert_ne!(prefetch_hint(&state, true, 3).changes.len(), 0);
    assert_eq!(prefetch_hint(&state, false, 3).changes, []);
    assert_eq!(prefetch_hint(&start_lab().after(run_result(1, 0.0)), true, 3).changes, []);
}

#[test]
fn the_simple_view_asks_only_for_the_curve_of_the_slider_in_use() {
    let state = super::introduction::open_simple_view("lab=start");
    assert_eq!(wanted_points(&state).changes, []);
    let state = state.after(set_control("attempts", "3", false));
    let changes = wanted_points(&state).changes;
    let is_of_slider =
        |change: &EditCommand| matches!(change, EditCommand::Set(name, _) if name == "attempts");
    assert!(!changes.is_empty() && changes.iter().all(is_of_slider), "{changes:?}");
}

#[test]
fn a_smaller_prefetch_limit_gives_a_prefix_of_the_hint() {
    let state = hovering_in_settings();
    let mut long_hint = prefetch_hint(&state, true, 48);
    assert!((4..=48).contains(&long_hint.changes.len()));
    long_hint.changes.truncate(3);
    assert_eq!(prefetch_hint(&state, true, 3), long_hint);
}

#[test]
fn a_change_is_compared_with_the_run_before_its_gesture() {
    let reference_run =
        |state: &State| state.comparison.reference_run().map(|reference| reference.run);
    let state = start_lab().after(run_result(1, 0.0));
    assert_eq!(reference_run(&state), None);
    let state = state.after(set_control("rate", "200/s", true)).after(run_result(2, 0.0));
    let state = state.after(set_control("rate", "300/s", true)).after(run_result(3, 0.0));
    assert_eq!(reference_run(&state), Some(1));
    let state = state.after(Action::EndGesture).after(set_control("rate", "400/s", true));
    assert_eq!(reference_run(&state), Some(3));
}

#[test]
fn the_timeline_follows_every_third_frame_and_is_exact_when_paused() {
    let mut state = start_lab().after(run_result(1, 2.0)).after(Action::Play(true));
    let profile = state.playback.clip().speed(state.outline());
    let step = state.playback.speed(state.design()) / 24.0;
    let mut times = Vec::new();
    for index in 0..8 {
        let at = profile.advance(state.playback.cursor(), step);
        times.push(at);
        let frame = crate::ui::shared::Shared::new(Frame { at, ..Frame::default() });
        let seeks = state.playback.seek_count();
        state = state.after(Action::Tick(frame, seeks));
        assert_eq!(state.playback.timeline_time(state.design()), times[index - index % 3]);
    }
    let state = state.after(Action::Play(false));
    assert_eq!(state.playback.timeline_time(state.design()), times[7]);
}
