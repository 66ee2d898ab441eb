mod actions;
mod comments;
mod every_action;
mod explore;
mod gestures;
mod introduction;
mod links;
mod playground;
mod race;
mod reader_settings;
mod scorecard;
mod sequences;
mod shared_screens;
mod sliders;
mod source;
mod statements;
mod step_screens;
mod steps;
mod studies;
mod time_range;
mod trials;
mod weak_points;
mod worker;

use std::collections::VecDeque;
use std::rc::Rc;

use netsplit_analysis::views::Operations;
use netsplit_base::frame::Frame;
use netsplit_base::params::Issue;
use netsplit_base::summary::{CheckOutcome, Evidence, Summary, Verdict};
use netsplit_labs::link::{Link, pack};
use netsplit_scenario::scenario::scenario_text::ScenarioText;
use netsplit_scenario::scenario::{Document, Tab, Widget};
use netsplit_session::editor::Edit;
use netsplit_session::session::message::{Message, Reading};
use netsplit_session::session::moves::Move;
use netsplit_session::session::{Design, Documents, EditRequest, OpenedLink, Response, Source};
use serde_json::json;

use crate::store::race::{RaceCommand, RaceReport};
use crate::store::{
    Action, Environment, EvidenceAction, FieldInput, HistoryMode, OpenVerdict, Range, Request,
    SavedContent, Section, Selection, State, Topic, Window,
};
use crate::studies::state::Sweep;
use crate::workers::reader::queries::Query;
use crate::workers::session::RunResult;
use netsplit_session::screen::lesson::Step;
use worker::{settle, visit, written};

/// Drives the reducer with a synchronous worker, which edits and derives designs but runs none.
trait SyncWorker: Sized {
    /// Takes an action, and leaves its requests unanswered.
    fn post(self, action: Action) -> Self;
    /// Takes all actions before the worker answers the first, as in a double click.
    fn after_all(self, actions: Vec<Action>) -> Self;
    /// Answers what `post` has left.
    fn process_requests(self) -> Self;

    fn after(self, action: Action) -> Self {
        self.after_all(vec![action])
    }
}

impl SyncWorker for Rc<State> {
    fn post(self, action: Action) -> Self {
        self.reduce(action).0
    }

    fn after_all(self, actions: Vec<Action>) -> Self {
        let was_busy = self.edits.is_busy();
        let state = with_answers(self, actions, Vec::new());
        assert!(was_busy || !state.edits.is_busy(), "a change was never requested");
        state.process_requests()
    }

    fn process_requests(self) -> Self {
        match self.edits.next_request(&self.settings) {
            Some(request) => self.after(edit_result(request)),
            None => self,
        }
    }
}

fn edit_result(request: EditRequest) -> Action {
    Action::Received(Box::new(Reading::Edit(request).answer(&Documents::default())))
}

/// Takes the actions, and then answers the reducer's requests in their order.
fn with_answers(mut state: Rc<State>, actions: Vec<Action>, requests: Vec<Request>) -> Rc<State> {
    let answer = |request| match request {
        Request::Edit(Message::Move(Move { edit, .. }) | Message::Read(Reading::Edit(edit))) => {
            Some(edit_result(edit))
        }
        Request::Split(split) => {
            let pair = split.pair(&Documents::default()).map_err(|issues| issues.to_string());
            Some(Action::Raced(RaceReport::Paired(pair)))
        }
        Request::Lineup(key, lineup) => {
            Some(Action::Raced(RaceReport::LinedUp(key, lineup.lineup(&Documents::default()))))
        }
        Request::Edit(_) | Request::Run(_) | Request::RunAtRest(_) => None,
    };
    let mut queue: VecDeque<_> =
        actions.into_iter().chain(requests.into_iter().filter_map(answer)).collect();
    while let Some(action) = queue.pop_front() {
        let (next, requests) = state.reduce(action);
        state = next;
        queue.extend(requests.into_iter().filter_map(answer));
    }
    state
}

fn start(link: &OpenedLink, environment: Environment) -> Rc<State> {
    let (state, requests) = State::start(link, environment);
    with_answers(Rc::new(state), Vec::new(), requests)
}

fn compare() -> Action {
    Action::Race(RaceCommand::Toggle)
}

fn document_of(design: &Design) -> Document {
    ScenarioText::from(design).parse().unwrap()
}

fn open(link: &Link) -> State {
    State::open(&OpenedLink::of(link).unwrap())
}

fn with_encoded_link(state: &Rc<State>) -> Rc<State> {
    let response = state.encode_request().answer(&Documents::default());
    Rc::clone(state).post(Action::Received(Box::new(response)))
}

fn address_bar_link(state: &Rc<State>) -> String {
    with_encoded_link(state).linked_view().address()
}

fn start_lab() -> Rc<State> {
    Rc::new(open(&Link::open("lab=start", "")))
}

fn set_control(name: &str, text: &str, dragging: bool) -> Action {
    Action::Set { name: name.to_owned(), text: text.to_owned(), dragging }
}

fn control_text(state: &State, name: &str) -> String {
    let control = state.design().controls.iter().find(|control| control.name == name);
    control.map_or_else(String::new, |control| control.text.clone())
}

fn ran(run: u32, summary: Summary, at: f64) -> Action {
    Action::Ran(RunResult::new(run, summary, Frame { at, ..Frame::default() }))
}

fn run_result(run: u32, at: f64) -> Action {
    ran(run, Summary { duration: 30.0, ..Summary::default() }, at)
}

#[test]
fn a_drag_is_one_step_of_undo() {
    let state = start_lab();
    let state = state.after(set_control("rate", "200/s", true));
    let state = state.after(set_control("rate", "300/s", true));
    let state = state.after(Action::EndGesture).after(set_control("rate", "400/s", true));
    assert_eq!(control_text(&state, "rate"), "400/s");
    let state = state.after(Action::Undo);
    assert_eq!(control_text(&state, "rate"), "300/s");
    let state = state.after(Action::Undo);
    assert_eq!(control_text(&state, "rate"), "150/s");
    assert!(!state.settings.can_undo() && state.settings.can_redo());
    let state = state.after(Action::Redo).after(Action::Redo);
    assert_eq!(control_text(&state, "rate"), "400/s");
}

#[test]
fn an_edit_starts_a_run_only_if_the_value_changes() {
    let state = start_lab();
    let first_run = state.runs.newest_id();
    let state = state.after(set_control("rate", "200/s", false));
    assert_eq!(state.runs.newest_id(), first_run + 1);
    let state = state.after(set_control("rate", "200/s", false));
    assert_eq!(state.runs.newest_id(), first_run + 1);
    let state = state.after(Action::Seed(9));
    assert_eq!((state.runs.newest_id(), state.seed()), (first_run + 2, 9));
}

#[test]
fn a_refused_value_changes_nothing_and_is_explained() {
    let state = start_lab().after(set_control("rate", "fast", false));
    assert_eq!(control_text(&state, "rate"), "150/s");
    let refusal = FieldInput::find(state.edits.field_inputs(), "rate").expect("it is refused");
    assert_eq!(refusal.text, "fast");
    assert!(refusal.problem.unwrap().contains("a rate"));
    let state = state.after(set_control("rate", "200/s", false));
    assert!(state.edits.field_inputs().is_empty());
}

#[test]
fn a_fault_is_injected_at_the_cursor_and_can_be_undone() {
    let state = start_lab().after(Action::Seek(3.25));
    let original_text = document_of(state.design()).text();
    let state =
        state.after(Action::InjectFault(json!({ "fault": "crash", "target": "db" }).to_string()));
    let document = document_of(state.design());
    let faults = document.get("faults").and_then(|faults| faults.as_array());
    let new_fault = faults.and_then(|faults| faults.last()).expect("it was added");
    assert_eq!(new_fault["at"], "3.25s");
    let without_fault = state.after(Action::RemoveFault(1));
    assert_eq!(document_of(without_fault.design()).text(), original_text);
    let state = without_fault.after(Action::Undo).after(Action::Undo);
    assert_eq!(document_of(state.design()).text(), original_text);
}

#[test]
fn reset_returns_to_the_original() {
    let state = start_lab()
        .after(set_control("rate", "200/s", false))
        .after(set_control("attempts", "3", false));
    assert!(state.settings.is_changed());
    let state = state.after(Action::Reset);
    assert!(!state.settings.is_changed() && state.settings.can_undo());
}

#[test]
fn frames_of_other_runs_are_ignored() {
    let state = start_lab();
    let state = state.after(run_result(1, 2.0));
    assert!(state.runs.is_current());
    let state = state.after(set_control("rate", "200/s", true));
    assert!(!state.runs.is_current());
    let stale_frames =
        Action::Received(Box::new(Response::Frames { run: 7, frames: vec![Frame::default()] }));
    let state = state.after(stale_frames);
    assert_eq!(state.runs.frame().map(|frame| frame.at), Some(2.0));
    let state = state.after(run_result(2, 3.0));
    assert!(state.runs.is_current());
}

#[test]
fn invalid_settings_keep_the_previous_results() {
    let state = start_lab().after(run_result(1, 2.0));
    let refusal = Response::Refused { run: 2, issues: Issue::whole("leads nowhere").into() };
    let state = state.after(Action::Received(Box::new(refusal)));
    assert!(state.runs.summary().is_some() && !state.runs.is_current());
    assert_eq!(state.runs.shown_id(), 1, "of the other one there are no frames");
    let state = state.after(run_result(1, 2.0));
    assert!(state.runs.is_current());
}

#[test]
fn beside_the_events_playback_stops_at_the_end_and_restarts_from_zero() {
    let state = start_lab()
        .after(Action::Explore(Some(Section::Events)))
        .after(run_result(1, 2.0))
        .after(Action::Play(true));
    let last_frame = Frame { at: 30.0, ..Frame::default() };
    let last_frame = crate::ui::shared::Shared::new(last_frame);
    let seeks = state.playback.seek_count();
    let state = state.after(Action::Tick(last_frame.clone(), seeks.wrapping_sub(1)));
    assert!(state.playback.is_playing(), "a tick from before a seek is ignored");
    let state = state.after(Action::Tick(last_frame, seeks));
    assert!(!state.playback.is_playing());
    let state = state.after(Action::Play(true));
    assert_eq!((state.playback.is_playing(), state.playback.cursor()), (true, 0.0));
}

#[test]
fn a_link_restores_the_scenario_and_cursor() {
    let state = start_lab()
        .after(set_control("rate", "200/s", false))
        .after(Action::Play(false))
        .after(Action::Seek(4.5));
    let address = address_bar_link(&state);
    let restored_state = open(&Link::open(&address, ""));
    assert_eq!(
        document_of(restored_state.design()).scenario(),
        document_of(state.design()).scenario()
    );
    assert_eq!(restored_state.playback.cursor(), 4.5);
}

#[test]
fn a_link_restores_the_view() {
    let state = start_lab()
        .after(run_result(1, 2.0))
        .after(Action::Tab(Tab::Operations))
        .after(Action::Select(Some(Selection::named("app"))))
        .after(Action::Evidence(EvidenceAction::Between(3.0, 3.5)));
    let link = address_bar_link(&state);
    let restored_state = Rc::new(open(&Link::open(&link, ""))).after(run_result(1, 2.0));
    assert_eq!(restored_state.errors.problems().len(), 0, "{:?}", restored_state.errors.problems());
    assert_eq!(restored_state.linked_view().parameters(), state.linked_view().parameters());
    let names: Vec<_> =
        state.linked_view().parameters().into_iter().map(|(name, _)| name).collect();
    // A selection alone would open the architecture diagram instead of the lab's figure.
    assert_eq!(names, ["tab", "select", "stretch", "figure"]);
}

#[test]
fn opening_a_lab_keeps_user_preferences() {
    let state = start_lab().after(Action::Speed(2.0));
    let other_lab = Source::link("lab=load-balancing", "");
    let state = state.after(Action::Open(other_lab, HistoryMode::Push));
    assert_eq!(state.settings.lab(), Some("load-balancing"));
    assert_eq!((state.playback.speed(state.design()), state.runs.newest_id()), (2.0, 2));
}

#[test]
fn marks_are_the_cues_and_faults_around_the_cursor() {
    let state = start_lab().after(Action::Seek(15.0));
    assert_eq!(
        (
            state.playback.next_mark(false, state.outline(), &state.runs),
            state.playback.next_mark(true, state.outline(), &state.runs)
        ),
        (12.0, 18.0)
    );
    let state = state.after(Action::Seek(20.0));
    assert_eq!(state.playback.next_mark(true, state.outline(), &state.runs), 30.0);
}

#[test]
fn a_lesson_step_is_applied_and_undone_as_one_edit() {
    let state = start_lab().after(set_control("rate", "300/s", false));
    let after_step = state.after(Action::Step(Step::Try(0)));
    assert_eq!(
        (control_text(&after_step, "attempts"), after_step.playback.cursor()),
        ("2".to_owned(), 15.0)
    );
    assert_eq!(control_text(&after_step, "rate"), "150/s", "it begins from the lab");
    assert_eq!(after_step.settings.step_index(), Some(0));
    assert_eq!(after_step.place().topics(), ["availability"]);
    let after_undo = after_step.after(Action::Undo);
    assert_eq!(
        (control_text(&after_undo, "attempts"), control_text(&after_undo, "rate")),
        ("1".to_owned(), "300/s".to_owned())
    );
    assert_eq!(after_undo.settings.step_index(), None);
    assert_eq!(after_undo.place().topics(), [""; 0]);
    assert!(!after_undo.settings.can_redo(), "a trial that has ended stays closed");
}

/// Opens the first lab with two custom lesson steps: one changes only the view, and the other opens a verdict.
fn with_custom_steps(query: &str) -> Rc<State> {
    let mut document = Link::open("lab=start", "").document;
    let tries = json!([
        { "says": "Look.", "at": "6s", "shows": [{ "select": "app" }] },
        { "says": "Judge.", "set": { "attempts": "2" }, "shows": [{ "verdict": "conservation" }] }
    ]);
    document.set("story.tries", tries).expect("there is a story");
    let packed = pack(document.value());
    Rc::new(open(&Link::open(query, &format!("s1={packed}"))))
}

#[test]
fn a_view_only_step_starts_no_run() {
    let state = with_custom_steps("");
    let run = state.runs.newest_id();
    let state = state.after(Action::Step(Step::Try(0)));
    assert_eq!((state.runs.newest_id(), state.playback.cursor()), (run, 6.0));
    assert!(state.settings.step_index() == Some(0) && state.settings.can_undo());
    let state = state.after(Action::Undo);
    assert!(state.settings.step_index().is_none() && state.runs.newest_id() == run);
}

#[test]
fn an_embed_opens_the_verdict_of_a_step_when_its_run_arrives() {
    let state = with_custom_steps("embed=1&view=both")
        .after(run_result(1, 0.0))
        .after(Action::Step(Step::Try(1)));
    assert!(state.panel.evidence().proof.is_none());
    let verdict = Verdict {
        id: "conservation".to_owned(),
        name: String::new(),
        holds: CheckOutcome::No,
        says: String::new(),
        evidence: Some(Evidence {
            at: 5.5,
            requests: vec![3],
            processes: Vec::new(),
            says: String::new(),
        }),
    };
    let summary = Summary { duration: 12.0, verdicts: vec![verdict], ..Summary::default() };
    let state = state.after(ran(2, summary, 0.0));
    assert_eq!((state.panel.tab(), state.playback.cursor()), (Tab::Operations, 5.5));
    let key = state.panel.evidence().proof.as_ref().map(|proof| proof.key.as_str());
    assert_eq!(key, Some("conservation"));
}

#[test]
fn a_link_may_open_a_tab_and_select() {
    let state = open(&Link::open("lab=start&tab=log&select=lb->app", ""));
    assert_eq!(state.panel.tab(), Tab::Log);
    assert_eq!(state.inspector.selection(), Some(&Selection::Call("lb->app".to_owned())));
}

#[test]
fn diagram_edits_can_be_undone() {
    let add = |kind: &str, at: &str| {
        let kind = kind.to_owned();
        let at = Some(at.to_owned());
        Action::Edit(Edit::Add { kind, at })
    };
    let before = start_lab().after(Action::Editor(true));
    let after = Rc::clone(&before).after(add("store", "app"));
    assert_eq!(after.inspector.selection(), Some(&Selection::Node("store".to_owned())));
    assert!(
        document_of(after.design()).get("nodes.store").is_some()
            && after.runs.newest_id() > before.runs.newest_id()
    );
    let after_refusal = after.after(add("nothing", "app"));
    assert!(after_refusal.workspace.notes()[0].contains("expected a node kind (client"));
    let after_undo = after_refusal.after(Action::Undo);
    assert_eq!(after_undo.design().text(), before.design().text());
    assert_eq!(after_undo.workspace.notes().len(), 0);
    assert!(!after_undo.after(Action::Editor(false)).is_editing());
}

#[test]
fn a_link_is_offered_only_once_it_has_the_latest_change() {
    let refresh_link = |state: Rc<State>| {
        assert!(!state.is_link_current());
        let response = state.encode_request().answer(&Documents::default());
        let state = state.post(Action::Received(Box::new(response)));
        assert!(state.is_link_current());
        state
    };
    let with_pending_edit = refresh_link(start_lab()).post(set_control("attempts", "3", false));
    assert!(!with_pending_edit.is_link_current());
    let after_edit = refresh_link(with_pending_edit.process_requests());
    assert!(after_edit.linked_view().address().contains("attempts=3"));
    let run = after_edit.runs.newest_id();
    let race = after_edit.after(run_result(run, 0.0)).after(compare());
    assert!(!race.is_link_current() && address_bar_link(&race).contains("baseline="));
}
