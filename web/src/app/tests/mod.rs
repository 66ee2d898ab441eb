mod introduction;
mod links;
mod playground;
mod source;
mod steps;
mod studies;

use std::rc::Rc;

use netsplit_analysis::views::Operations;
use netsplit_base::frame::Frame;
use netsplit_base::params::Issue;
use netsplit_base::summary::{Evidence, Holds, Summary, Verdict};
use netsplit_model::link::{Link, pack};
use netsplit_model::scenario::{Document, Editor};
use netsplit_session::editor::Edit;
use netsplit_session::session::{Design, Documents, Opened, Response, Source};
use serde_json::json;
use yew::Reducible;

use crate::store::{
    Action, EvidenceAction, FieldInput, HistoryMode, OpenVerdict, Range, Selection, State, Step,
    Tab, Topic, Window,
};
use crate::studies::state::Sweep;
use crate::workers::reader::queries::Query;

/// Drives the reducer with a synchronous worker.
trait SyncWorker {
    fn after(self, action: Action) -> Self;
    fn process_requests(self) -> Self;
}

impl SyncWorker for Rc<State> {
    fn after(self, action: Action) -> Self {
        self.reduce(action).process_requests()
    }

    fn process_requests(self) -> Self {
        match self.edits.request(&self.settings) {
            Some(question) => self.after(Action::Received(Box::new(
                question.answer(&Documents::default()),
            ))),
            None => self,
        }
    }
}

fn read(design: &Design) -> Document {
    Document::parse(design.text()).unwrap()
}

fn open(link: &Link) -> State {
    State::open(&Opened::of(link).unwrap())
}

fn encoded(state: &Rc<State>) -> Rc<State> {
    let response = state.links().request().answer(&Documents::default());
    Rc::clone(state).reduce(Action::Received(Box::new(response)))
}

fn address(state: &Rc<State>) -> String {
    encoded(state).links().address_bar()
}

fn opened() -> Rc<State> {
    Rc::new(open(&Link::open("lab=start", "")))
}

fn set(name: &str, text: &str, dragging: bool) -> Action {
    Action::Set {
        name: name.to_owned(),
        text: text.to_owned(),
        dragging,
    }
}

fn value(state: &State, name: &str) -> String {
    let control = state
        .design()
        .controls
        .iter()
        .find(|control| control.name == name);
    control.map_or_else(String::new, |control| control.text.clone())
}

fn ran(run: u32, at: f64) -> Action {
    let summary = Summary {
        duration: 30.0,
        ..Summary::default()
    };
    let frame = Frame {
        at,
        ..Frame::default()
    };
    Action::Received(Box::new(Response::Ran {
        run,
        summary: Box::new(summary),
        frame,
    }))
}

#[test]
fn a_drag_is_one_step_of_undo() {
    let state = opened();
    let state = state.after(set("rate", "200/s", true));
    let state = state.after(set("rate", "300/s", true));
    let state = state
        .after(Action::EndGesture)
        .after(set("rate", "400/s", true));
    assert_eq!(value(&state, "rate"), "400/s");
    let state = state.after(Action::Undo);
    assert_eq!(value(&state, "rate"), "300/s");
    let state = state.after(Action::Undo);
    assert_eq!(value(&state, "rate"), "150/s");
    assert!(!state.settings.can_undo() && state.settings.can_redo());
    let state = state.after(Action::Redo).after(Action::Redo);
    assert_eq!(value(&state, "rate"), "400/s");
}

#[test]
fn an_edit_starts_a_run_only_if_the_value_changes() {
    let state = opened();
    let first = state.runs.newest();
    let state = state.after(set("rate", "200/s", false));
    assert_eq!(state.runs.newest(), first + 1);
    let state = state.after(set("rate", "200/s", false));
    assert_eq!(state.runs.newest(), first + 1);
    let state = state.after(Action::Seed(9));
    assert_eq!((state.runs.newest(), state.seed()), (first + 2, 9));
}

#[test]
fn a_refused_value_changes_nothing_and_is_explained() {
    let state = opened().after(set("rate", "fast", false));
    assert_eq!(value(&state, "rate"), "150/s");
    let refusal = FieldInput::find(state.edits.entries(), "rate").expect("it is refused");
    assert_eq!(refusal.text, "fast");
    assert!(refusal.problem.unwrap().contains("a rate"));
    let state = state.after(set("rate", "200/s", false));
    assert!(state.edits.entries().is_empty());
}

#[test]
fn a_fault_is_injected_at_the_cursor_and_can_be_undone() {
    let state = opened().after(Action::Seek(3.25));
    let before = read(state.design()).text();
    let state = state.after(Action::InjectFault(
        json!({ "fault": "crash", "target": "db" }).to_string(),
    ));
    let document = read(state.design());
    let faults = document.get("faults").and_then(|faults| faults.as_array());
    let added = faults
        .and_then(|faults| faults.last())
        .expect("it was added");
    assert_eq!(added["at"], "3.25s");
    let removed = state.after(Action::RemoveFault(1));
    assert_eq!(read(removed.design()).text(), before);
    let state = removed.after(Action::Undo).after(Action::Undo);
    assert_eq!(read(state.design()).text(), before);
}

#[test]
fn reset_returns_to_the_original() {
    let state = opened()
        .after(set("rate", "200/s", false))
        .after(set("attempts", "3", false));
    assert!(state.settings.is_changed());
    let state = state.after(Action::Reset);
    assert!(!state.settings.is_changed() && state.settings.can_undo());
}

#[test]
fn frames_of_other_runs_are_ignored() {
    let state = opened();
    let state = state.after(ran(1, 2.0));
    assert!(state.runs.is_current());
    let state = state.after(set("rate", "200/s", true));
    assert!(!state.runs.is_current());
    let late = Action::Received(Box::new(Response::Frames {
        run: 7,
        frames: vec![Frame::default()],
    }));
    let state = state.after(late);
    assert_eq!(state.runs.frame().map(|frame| frame.at), Some(2.0));
    let state = state.after(ran(2, 3.0));
    assert!(state.runs.is_current());
}

#[test]
fn invalid_settings_keep_the_previous_results() {
    let state = opened().after(ran(1, 2.0));
    let refused = Response::Refused {
        run: 2,
        issues: Issue::whole("leads nowhere").into(),
    };
    let state = state.after(Action::Received(Box::new(refused)));
    assert!(state.runs.summary().is_some() && !state.runs.is_current());
    assert_eq!(
        state.runs.shown(),
        1,
        "of the other one there are no frames"
    );
    let state = state.after(ran(1, 2.0));
    assert!(state.runs.is_current());
}

#[test]
fn playback_stops_at_the_end_and_restarts_from_zero() {
    let state = opened().after(ran(1, 2.0)).after(Action::Play(true));
    let last = Frame {
        at: 30.0,
        ..Frame::default()
    };
    let state = state.after(Action::Tick(crate::ui::shared::Shared::new(last)));
    assert!(!state.playback.is_playing());
    let state = state.after(Action::Play(true));
    assert_eq!(
        (state.playback.is_playing(), state.playback.cursor()),
        (true, 0.0)
    );
}

#[test]
fn swap_exchanges_the_baseline_and_the_current_run() {
    let state = opened().after(ran(1, 2.0)).after(Action::Pin);
    let state = state.after(set("rate", "200/s", false)).after(ran(2, 2.0));
    let state = state.after(Action::Swap);
    assert_eq!(value(&state, "rate"), "150/s");
    assert!(state.comparison.baseline().is_some());
}

#[test]
fn a_link_restores_the_scenario_and_cursor() {
    let state = opened()
        .after(set("rate", "200/s", false))
        .after(Action::Seek(4.5));
    let address = address(&state);
    let again = open(&Link::open(&address, ""));
    assert_eq!(
        read(again.design()).scenario(),
        read(state.design()).scenario()
    );
    assert_eq!(again.playback.cursor(), 4.5);
}

#[test]
fn a_link_restores_the_view() {
    let state = opened()
        .after(ran(1, 2.0))
        .after(Action::Tab(Tab::Operations))
        .after(Action::Select(Some(Selection::named("app"))))
        .after(Action::Evidence(EvidenceAction::Between(3.0, 3.5)));
    let link = address(&state);
    let again = Rc::new(open(&Link::open(&link, ""))).after(ran(1, 2.0));
    assert_eq!(
        again.errors.problems().len(),
        0,
        "{:?}",
        again.errors.problems()
    );
    assert_eq!(again.links().view_params(), state.links().view_params());
    let names: Vec<_> = state
        .links()
        .view_params()
        .into_iter()
        .map(|(name, _)| name)
        .collect();
    // A selection alone would open the architecture diagram instead of the lab's figure.
    assert_eq!(names, ["tab", "select", "stretch", "figure"]);
}

#[test]
fn a_link_restores_the_baseline() {
    let state = opened().after(ran(1, 2.0)).after(Action::Pin);
    let state = state.after(set("rate", "200/s", false));
    let address = address(&state);
    let first = Rc::new(open(&Link::open(&address, "")));
    let before = read(opened().design());
    assert_eq!(read(&first.comparison.pending().unwrap().design), before);
    let second = first.after(ran(1, 2.0));
    assert_eq!(
        (second.runs.newest(), value(&second, "rate").as_str()),
        (2, "200/s")
    );
    let pinned = second
        .comparison
        .baseline()
        .cloned()
        .expect("the first run is pinned");
    assert_eq!(read(&pinned.design), before);
}

#[test]
fn run_names_are_kept_in_links_and_swap_with_their_runs() {
    let state = opened().after(ran(1, 2.0)).after(Action::Pin);
    let state = state.after(set("rate", "200/s", false)).after(ran(2, 2.0));
    let state = state.after(Action::Name(0, " Quiet ".to_owned()));
    let address = address(&state);
    let again = open(&Link::open(&address, ""));
    assert_eq!(
        **again.comparison.names(),
        ["Quiet".to_owned(), String::new()]
    );
    let state = state.after(Action::Swap);
    assert_eq!(
        **state.comparison.names(),
        [String::new(), "Quiet".to_owned()]
    );
    let state = state.after(Action::Unpin);
    assert_eq!(**state.comparison.names(), [String::new(), String::new()]);
}

#[test]
fn opening_a_lab_keeps_user_preferences() {
    let state = opened().after(Action::Speed(2.0));
    let other = Source::Link {
        query: "lab=load-balancing".to_owned(),
        fragment: String::new(),
        lab: None,
    };
    let state = state.after(Action::Open(other, HistoryMode::Push));
    assert_eq!(state.settings.lab(), Some("load-balancing"));
    assert_eq!(
        (state.playback.speed(state.design()), state.runs.newest()),
        (2.0, 2)
    );
}

#[test]
fn marks_are_the_cues_and_faults_around_the_cursor() {
    let state = opened().after(Action::Seek(15.0));
    assert_eq!(
        (
            state
                .playback
                .next_mark(false, state.outline(), &state.runs),
            state.playback.next_mark(true, state.outline(), &state.runs)
        ),
        (12.0, 18.0)
    );
    let state = state.after(Action::Seek(20.0));
    assert_eq!(
        state.playback.next_mark(true, state.outline(), &state.runs),
        30.0
    );
}

#[test]
fn a_try_is_applied_and_undone_as_one_step() {
    let state = opened().after(set("rate", "300/s", false));
    let tried = state.after(Action::Step(Step::Try(0)));
    assert_eq!(
        (value(&tried, "attempts"), tried.playback.cursor()),
        ("2".to_owned(), 15.0)
    );
    assert_eq!(value(&tried, "rate"), "150/s", "it begins from the lab");
    assert_eq!(tried.settings.try_index(), Some(0));
    assert_eq!(**tried.lesson.highlighted(), ["availability"]);
    let undone = tried.after(Action::Undo);
    assert_eq!(
        (value(&undone, "attempts"), value(&undone, "rate")),
        ("1".to_owned(), "300/s".to_owned())
    );
    assert_eq!(undone.settings.try_index(), None);
    assert!(undone.lesson.highlighted().is_empty());
    assert_eq!(undone.after(Action::Redo).settings.try_index(), Some(0));
}

/// The first lab with two tries: one changes only the view, and one opens a verdict.
fn with_other_tries(query: &str) -> Rc<State> {
    let mut document = Link::open("lab=start", "").document;
    let tries = json!([
        { "says": "Look.", "at": "6s", "shows": [{ "select": "app" }] },
        { "says": "Judge.", "set": { "attempts": "2" }, "shows": [{ "verdict": "conservation" }] }
    ]);
    document
        .set("story.tries", tries)
        .expect("there is a story");
    let packed = pack(document.value());
    Rc::new(open(&Link::open(query, &format!("s1={packed}"))))
}

#[test]
fn a_view_only_step_starts_no_run() {
    let state = with_other_tries("");
    let run = state.runs.newest();
    let state = state.after(Action::Step(Step::Try(0)));
    assert_eq!((state.runs.newest(), state.playback.cursor()), (run, 6.0));
    assert!(state.settings.try_index() == Some(0) && state.settings.can_undo());
    let state = state.after(Action::Undo);
    assert!(state.settings.try_index().is_none() && state.runs.newest() == run);
}

#[test]
fn an_embed_opens_the_verdict_of_a_try_when_its_run_arrives() {
    let state = with_other_tries("embed=1&view=both")
        .after(ran(1, 0.0))
        .after(Action::Step(Step::Try(1)));
    assert!(state.panel.evidence().proof.is_none());
    let verdict = Verdict {
        id: "conservation".to_owned(),
        name: String::new(),
        holds: Holds::No,
        says: String::new(),
        evidence: Some(Evidence {
            at: 5.5,
            requests: vec![3],
            processes: Vec::new(),
            says: String::new(),
        }),
    };
    let summary = Summary {
        duration: 12.0,
        verdicts: vec![verdict],
        ..Summary::default()
    };
    let state = state.after(Action::Received(Box::new(Response::Ran {
        run: 2,
        summary: Box::new(summary),
        frame: Frame::default(),
    })));
    assert_eq!(
        (state.panel.tab(), state.playback.cursor()),
        (Tab::Operations, 5.5)
    );
    let badge = state
        .panel
        .evidence()
        .proof
        .as_ref()
        .map(|proof| proof.badge.as_str());
    assert_eq!(badge, Some("conservation"));
}

#[test]
fn a_link_may_open_a_tab_and_select() {
    let state = open(&Link::open("lab=start&tab=log&select=lb->app", ""));
    assert_eq!(state.panel.tab(), Tab::Log);
    assert_eq!(
        state.inspector.selection(),
        Some(&Selection::Call("lb->app".to_owned()))
    );
}

fn seen(from: f64, to: f64) -> Action {
    let operations = Operations {
        from,
        to,
        ..Operations::default()
    };
    Action::Received(Box::new(Response::Operations { run: 1, operations }))
}

/// A state with the Operations tab open from 9.5 s to 10.5 s.
fn with_operations() -> Rc<State> {
    let state = opened().after(ran(1, 10.0)).after(Action::Seek(10.0));
    let state = state.after(Action::Tab(Tab::Operations));
    assert_eq!(state.panel.evidence().window, Window::Around(10.0));
    state.after(seen(9.5, 10.5))
}

#[test]
fn zoom_centres_on_the_cursor_and_stays_within_the_run() {
    let state = with_operations().after(Action::Evidence(EvidenceAction::Zoom(0.5, None)));
    assert_eq!(state.panel.time_range(), Some((9.75, 10.25)));
    let state = state.after(Action::Evidence(EvidenceAction::Zoom(1e9, None)));
    assert_eq!(state.panel.time_range(), Some((0.0, 30.0)));
    let state = state.after(Action::Evidence(EvidenceAction::Between(-1.0, 1.0)));
    assert_eq!(state.panel.time_range(), Some((0.0, 2.0)));
    let state = state.after(Action::Evidence(EvidenceAction::Pan(100.0)));
    assert_eq!(state.panel.time_range(), Some((28.0, 30.0)));
}

#[test]
fn the_time_range_follows_the_cursor() {
    let state = with_operations().after(Action::Seek(10.2));
    assert_eq!(state.panel.time_range(), Some((9.5, 10.5)));
    let state = state.after(Action::Seek(20.0));
    assert_eq!(state.panel.time_range(), Some((19.5, 20.5)));
}

#[test]
fn evidence_moves_the_cursor_and_opens_the_view_that_shows_it() {
    let evidence = |requests: &[u32], processes: &[u32]| OpenVerdict {
        badge: "linearizable".to_owned(),
        evidence: Some(Evidence {
            at: 12.0,
            requests: requests.to_vec(),
            processes: processes.to_vec(),
            says: String::new(),
        }),
    };
    let open = |proof| {
        opened()
            .after(ran(1, 10.0))
            .after(Action::Evidence(EvidenceAction::Verdict(Some(proof))))
    };
    let state = open(evidence(&[3, 4], &[]));
    assert_eq!(
        (state.playback.cursor(), state.panel.tab()),
        (12.0, Tab::Operations)
    );
    assert_eq!(state.panel.evidence().window, Window::Of(vec![3, 4]));
    assert_eq!(state.panel.evidence().wanted_operations().marked, [3, 4]);
    let state = state.after(Action::Evidence(EvidenceAction::Request(Some(3))));
    let state = state.after(Action::Deselect);
    assert!(state.panel.evidence().request.is_none() && state.panel.evidence().proof.is_some());
    let state = state.after(Action::Deselect);
    assert!(state.panel.evidence().proof.is_none());
    let state = open(evidence(&[], &[]));
    assert_eq!(
        (state.playback.cursor(), state.panel.tab()),
        (12.0, Tab::Charts)
    );
}

#[test]
fn of_two_scenarios_the_first_becomes_the_baseline_of_the_second() {
    let state = opened();
    let before = read(state.design());
    let (mut troubled, mut after) = (before.clone(), before.clone());
    troubled.set("workload.users.rate", json!("200/s")).unwrap();
    after.set("workload.users.rate", json!("300/s")).unwrap();
    let compare = |first: &Document| Action::Compare(first.text(), after.text());
    let run = state.runs.newest();
    let state = state.after(ran(run, 0.0));
    let at_once = Rc::clone(&state).after(compare(&before));
    assert_eq!(
        (at_once.runs.newest(), &read(at_once.design())),
        (run + 1, &after)
    );
    assert!(at_once.comparison.baseline().is_some());
    let waits = state.after(compare(&troubled));
    assert_eq!(
        (
            waits.runs.newest(),
            &read(&waits.comparison.pending().unwrap().design)
        ),
        (run + 2, &troubled)
    );
    assert!(waits.comparison.baseline().is_none());
    let shown = waits.after(ran(run + 2, 0.0));
    assert_eq!(
        (shown.runs.newest(), &read(shown.design())),
        (run + 3, &after)
    );
    let pinned = shown
        .comparison
        .baseline()
        .cloned()
        .expect("the first run is pinned");
    assert_eq!(read(&pinned.design), troubled);
}

#[test]
fn diagram_edits_can_be_undone() {
    let add = |kind: &str, at: &str| {
        let (kind, at) = (kind.to_owned(), Some(at.to_owned()));
        Action::Edit(Edit::Add { kind, at })
    };
    let before = opened().after(Action::Editor(true));
    let after = Rc::clone(&before).after(add("store", "app"));
    assert_eq!(
        after.inspector.selection(),
        Some(&Selection::Node("store".to_owned()))
    );
    assert!(
        read(after.design()).get("nodes.store").is_some()
            && after.runs.newest() > before.runs.newest()
    );
    let refused = after.after(add("nothing", "app"));
    assert!(refused.workspace.notes().unwrap()[0].contains("expected a node kind (client"));
    let back = refused.after(Action::Undo);
    assert_eq!(back.design().text(), before.design().text());
    assert!(
        back.after(Action::Editor(false))
            .workspace
            .notes()
            .is_none()
    );
}

#[test]
fn a_link_is_offered_only_once_it_has_the_latest_change() {
    let linked = |state: Rc<State>| {
        assert!(!state.links().are_current());
        let answer = state.links().request().answer(&Documents::default());
        let state = state.reduce(Action::Received(Box::new(answer)));
        assert!(state.links().are_current());
        state
    };
    let waiting = linked(opened()).reduce(set("attempts", "3", false));
    assert!(!waiting.links().are_current());
    let changed = linked(waiting.process_requests());
    assert!(changed.links().address_bar().contains("attempts=3"));
    let run = changed.runs.newest();
    let pinned = linked(changed.after(ran(run, 0.0)).after(Action::Pin));
    assert!(pinned.links().address_bar().contains("baseline="));
}
