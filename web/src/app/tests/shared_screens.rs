//! Tests that a link, a block, a poster and a picture show the sender's screen, after seeded sequences of actions.

use netsplit_formats::block::{Block, Resolved, variant_json};
use netsplit_picture::poster::Poster;
use netsplit_picture::stage::Stage;
use netsplit_picture::stage::panel::run_link;
use netsplit_replay::figures::weak_points::WeakPointFigure;
use netsplit_scenario::scenario::built_in::as_lab;
use netsplit_session::screen::Screen;
use netsplit_session::screen::lesson::Venue;
use netsplit_session::screen::target::Target;
use netsplit_session::session::checks::checks;
use serde_json::Value;

use super::every_action::random_action;
use super::statements::{drag, own_design};
use super::worker::{open_screen, with_further_seeds};
use super::*;
use crate::share::export::pictured_view;
use crate::share::link_consent::{include_link, includes_link};
use crate::store::race::{FoundFix, RaceSetup};
use crate::store::{DockAction, EntryContext, Environment, ErrorsMessage};

/// A lab whose runs are short enough for many sequences. It has an introduction, an opening, a step with a slider and a step with a race.
fn short_lab(store: &serde_json::Value) -> Document {
    let lab = json!({
        "v": 1, "title": "Short", "duration": "4s",
        "nodes": {
            "users": { "kind": "client" },
            "app": { "kind": "service", "replicas": 2, "handlers": { "any": [{ "work": "exp(8ms)" }, { "call": "db" }] } },
            "db": store,
        },
        "network": { "links": { "app->db": { "latency": "5ms" } } },
        "calls": { "users->app": { "timeout": "300ms", "retry": { "attempts": 1 } } },
        "workload": { "users": { "loop": "open", "to": "app", "rate": "15/s", "mix": { "reads": "60%", "keys": 2 } } },
        "faults": [{ "fault": "crash", "target": "app/2", "at": "2s", "lasts": "1s" }],
        "slos": ["availability >= 99%"],
        "controls": [{ "name": "attempts", "label": "Attempts", "path": "calls.users->app.retry.attempts", "from": 1, "to": 6 }],
        "opening": { "text": "Opening." },
        "introduction": { "follow": "none", "from": "1s", "pages": [{ "until": "2s", "text": "One." }, { "until": "3s", "text": "Two." }] },
        "story": { "tries": [
            { "says": "Retry.", "answer": "Retried.", "set": { "attempts": "3" }, "control": "attempts", "at": "2s" },
            { "says": "Compare.", "answer": "Compared.", "set": { "attempts": "2" }, "versus": { "attempts": "4" } },
        ] },
    });
    as_lab(Document::from_value(lab).unwrap())
}

/// A request type with the separators of links, lists and YAML.
const ODD_TYPE: &str = r#"search, "new" & #1"#;

/// An imported design with odd names, two incidents and a story of its own.
fn guessed_design() -> String {
    let design = json!({
        "v": 1, "title": "Tickets: 100% <sold> & gone", "duration": "4s",
        "nodes": {
            "users": { "kind": "client" },
            "api": { "kind": "service", "label": "Orders, EU #1", "replicas": 2, "handlers": { "any": [{ "work": "exp(8ms)" }, { "call": "db" }] } },
            "db": { "kind": "store", "label": "Ledger: \"new\"" },
        },
        "requests": { ODD_TYPE: { "weight": 3 }, "buy": { "weight": 2 } },
        "calls": { "users->api": { "timeout": "300ms" } },
        "workload": { "users": { "loop": "open", "to": "api", "rate": "30/s" } },
        "faults": [
            { "fault": "crash", "target": "api/1", "at": "1s", "lasts": "1s" },
            { "fault": "slow", "target": "db", "factor": 40, "at": "1.2s", "lasts": "2s" },
        ],
        "slos": ["availability >= 99%", format!("p99 of {ODD_TYPE} <= 100ms")],
        "controls": [{ "name": "timeout", "label": "Timeout", "path": "calls.users->api.timeout", "from": "50ms", "to": "1s" }],
        "story": { "tries": [
            { "says": "Wait less.", "answer": "More fail.", "set": { "timeout": "100ms" }, "control": "timeout", "at": "2s", "callout": false },
            { "says": "Compare.", "answer": "Compared.", "set": { "timeout": "200ms" }, "versus": { "timeout": "900ms" } },
        ] },
        "provenance": { "nodes": "assumed", "calls": "assumed", "workload": "measured" },
    });
    format!("?#s1={}", pack(&design))
}

/// Takes one action that the screen offers, which may be a double click, or reloads the page.
fn act(
    state: Rc<State>,
    lab: &Document,
    choose: &mut dyn FnMut(usize) -> usize,
    trail: &mut Vec<String>,
) -> Rc<State> {
    let (_, [action, repeated, _]) = random_action(&state, choose);
    let actions = match (choose(12), state.pending_target()) {
        (0, _) => {
            trail.push("reload".to_owned());
            return open_screen(&follow(&address_bar_link(&state), lab));
        }
        (1..=3, Some(Target::Control(control))) => {
            vec![set_control(&control.name, &control.text, true)]
        }
        (4, _) => vec![action, repeated],
        _ => vec![action],
    };
    trail.push(format!("{actions:.200?}"));
    // A link holds no message about a refused change.
    settle(settle(state.after_all(actions)).after(Action::EndGesture))
        .after(Action::Errors(ErrorsMessage::Dismiss))
}

fn fix() -> Action {
    Action::Race(RaceCommand::Fix(FoundFix {
        changes: vec!["calls.users->api.retry.attempts=2".to_owned()],
        name: "Retry, once".to_owned(),
        statement: "One retry: it holds & passes #1.".to_owned(),
        trigger: "global.load".to_owned(),
    }))
}

/// What a screen says and draws.
#[derive(PartialEq, Debug)]
struct Shown {
    statement: String,
    figure: String,
    weak_points: Option<&'static str>,
    selected_tile: Option<String>,
}

impl Shown {
    fn of(screen: &Screen) -> Self {
        Self {
            statement: screen.statement.text(),
            figure: screen.figure.clone(),
            weak_points: screen.weak_points.map(WeakPointFigure::id),
            selected_tile: screen.scorecard.as_ref().and_then(|card| card.selected.clone()),
        }
    }
}

/// What only a running page has.
#[derive(PartialEq, Debug)]
struct Running {
    shown: Shown,
    numbers: Vec<String>,
    step: Option<u32>,
    sliders: Vec<String>,
    /// The checks that the outcome line sums up.
    checks: Option<Vec<String>>,
    /// The number of events and the p99 of each run on screen, and then of the earlier run.
    runs: Vec<(u64, Option<f64>)>,
    problems: Vec<String>,
}

impl Running {
    fn of(state: &State) -> Self {
        let earlier = state.comparison_run().map(|run| &run.summary);
        let summaries = state.shown_summaries().into_iter().chain(earlier);
        Self {
            shown: Shown::of(&state.screen),
            numbers: state.screen.numbers.clone(),
            sliders: state.sliders().shown().into_iter().map(|slider| slider.name).collect(),
            checks: state.runs.summary().and_then(|run| {
                Some(
                    state
                        .screen
                        .topics
                        .select(&checks(run))?
                        .iter()
                        .map(|it| it.name.clone())
                        .collect(),
                )
            }),
            step: state.place().step.step_index(),
            runs: summaries.map(|run| (run.events, run.metric("p99").unwrap().value)).collect(),
            problems: state.errors.problems().to_vec(),
        }
    }
}

fn follow(address: &str, lab: &Document) -> Link {
    Link::follow_with(address, |_| Ok(lab.clone()), &[])
        .unwrap_or_else(|issues| panic!("{address}: {issues}"))
}

/// Opens a block as its element does.
fn open_block(block: &Resolved, lab: &Document) -> Rc<State> {
    let link = follow(&block.link.address().replacen('?', "?embed=1&", 1), lab);
    let designs: Value = block.variants.iter().map(variant_json).collect();
    let environment = Environment {
        entry: EntryContext {
            steps: (block.steps > 0).then_some(Venue::Quiz),
            ..EntryContext::default()
        },
        race: RaceSetup::for_block(&designs.to_string()),
        ..Environment::default()
    };
    settle(start(&OpenedLink::of(&link).unwrap(), environment))
}

/// Opens the file of Download as HTML.
fn open_file(sender: &State, lab: &Document) -> Rc<State> {
    let link = OpenedLink::of(&follow(&sender.embedded_view().address(), lab)).unwrap();
    let entry = EntryContext { steps: Some(Venue::Lesson), ..EntryContext::default() };
    settle(start(&link, Environment { entry, ..Environment::default() }))
}

/// Describes each shared form that differs from the sender's screen.
pub(super) fn differences(sender: &Rc<State>, lab: &Document) -> Vec<String> {
    let sender = with_encoded_link(&with_further_seeds(sender));
    let (address, page) = (sender.linked_view().address(), Running::of(&sender));
    let text = crate::workers::block_text(&sender.link_request(), &sender.embedded_view());
    let block = Block::parse(&text).and_then(|block| block.resolve(&lab.text(), &[]));
    let block = block.unwrap_or_else(|errors| panic!("{text}{errors:?}"));
    let picture_link = follow(&pictured_view(&sender).address(), lab);
    let picture = Stage::of(&picture_link, Venue::Lesson, &run_link).unwrap();
    let mut found = Vec::new();
    let mut check = |is_same: bool, form: &str, other: &dyn std::fmt::Debug| {
        let (query, _) = Link::parts(&address);
        found.extend((!is_same).then(|| format!("{query}\n  page {page:?}\n  {form} {other:?}")));
    };
    check(!page.shown.statement.is_empty(), "statement", &"");
    check(!address.contains("s1%3D"), "the design twice in", &address);
    let recipient = open_screen(&follow(&address, lab));
    check(
        recipient.layout.section() == sender.layout.section(),
        "panel",
        &recipient.layout.section(),
    );
    for (form, state) in [
        ("link", &recipient),
        ("block", &open_block(&block, lab)),
        ("file", &open_file(&sender, lab)),
    ] {
        let running = Running::of(&with_further_seeds(state));
        check(running == page, form, &running);
        let is_still = !sender.playback.is_playing() && !sender.shows_weak_points();
        check(!is_still || !state.playback.is_playing(), form, &"plays");
    }
    for (form, screen) in
        [("poster", Poster::of(&block).unwrap().screen()), ("picture", picture.screen())]
    {
        check(Shown::of(screen) == page.shown, form, &Shown::of(screen));
    }
    let is_at_cursor =
        |at: f64| sender.playback.is_playing() || (at - sender.playback.cursor()).abs() < 1e-5;
    check(is_at_cursor(picture.still_time()), "picture's time", &picture.still_time());
    if sender.is_editing() {
        check(
            is_at_cursor(recipient.playback.cursor()),
            "link's time",
            &recipient.playback.cursor(),
        );
    }
    found
}

fn check_sequences(seeds: impl IntoIterator<Item = u64>) {
    let lagging = json!({ "mode": "leader-follower", "replicas": 3, "reads": "any" });
    let mut labs = [json!({ "kind": "store" }), json!({ "kind": "store", "replication": lagging })]
        .each_ref()
        .map(short_lab);
    labs[1].set("network.links.db->db", json!({ "latency": "150ms" })).unwrap();
    let open = |address: &str, lab: &Document| open_screen(&follow(address, lab));
    let starts = [
        ("?lab=start&intro=0", 0),
        ("?lab=start&intro=0", 1),
        ("?lab=start&intro=2", 1),
        (&own_design(), 0),
        (&guessed_design(), 0),
        (&guessed_design(), 0),
    ]
    .map(|(address, lab)| (open(address, &labs[lab]).after(Action::Play(false)), &labs[lab]));
    let mut problems = Vec::new();
    for seed in seeds {
        let (mut choose, mut trail) = (super::sequences::chooser(seed), Vec::new());
        let (mut state, lab) = starts[seed as usize % starts.len()].clone();
        for _ in 0..=choose(6) {
            state = act(state, lab, &mut choose, &mut trail);
        }
        problems.extend(
            differences(&state, lab)
                .iter()
                .take(1)
                .map(|text| format!("sequence {seed}: {trail:?}\n{text}")),
        );
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn every_shared_form_shows_the_screen_of_the_page() {
    check_sequences(0..60);
}

#[test]
fn they_show_a_failure_on_further_seeds_and_the_load_slider_of_a_fix() {
    check_sequences([166, 423]);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn they_show_it_after_each_sequence_of_a_campaign() {
    check_sequences(crate::sample::Sample { is_whole: true }.campaign(0..450));
}

#[test]
fn they_keep_an_authors_comparison_fix_step_numbers_and_workspace() {
    let opened = visit(&guessed_design());
    let take = |actions: Vec<Action>| {
        actions.into_iter().fold(Rc::clone(&opened), |state, action| settle(state.after(action)))
    };
    let tiles = Some(vec![format!("p50 of {ODD_TYPE}")]);
    let odd_tiles =
        netsplit_labs::view::View { tiles, ..with_encoded_link(&opened).linked_view() }.address();
    let screens = [
        drag(Rc::clone(&opened), "timeout", "60ms"),
        take(vec![fix()]),
        take(vec![Action::Step(Step::Try(0))]),
        take(vec![Action::Step(Step::Try(1))]),
        take(vec![
            Action::Editor(true),
            Action::Dock(DockAction::Open(Some(Selection::named("db")))),
        ]),
        visit(&odd_tiles),
    ];
    assert!(screens[0].comparison_run().is_some() && screens[1].race.fix_statement().is_some());
    assert!(screens[5].screen.numbers.contains(&format!("p50 of {ODD_TYPE}")));
    let lab = netsplit_labs::presets::first().document();
    let problems: Vec<_> = screens.iter().flat_map(|screen| differences(screen, &lab)).collect();
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn a_picture_of_an_own_design_holds_its_link_only_on_request() {
    let opened = visit(&own_design());
    assert!(!includes_link(&opened));
    include_link(&opened, true);
    assert!(includes_link(&drag(Rc::clone(&opened), "global.load", "2")));
    let address = guessed_design();
    let (query, fragment) = Link::parts(&address);
    let source = Source::link(query, fragment);
    assert!(!includes_link(&opened.after(Action::Open(source, HistoryMode::Push))));
}

#[test]
fn a_cut_link_replaces_no_open_design() {
    let opened = visit(&own_design());
    for query in ["e=9&seed=2", "lab=start&v=2&latency=14m"] {
        let source = Source::link(query, "");
        let state = Rc::clone(&opened).after(Action::Open(source, HistoryMode::Push));
        assert!(
            state.design() == opened.design() && state.errors.load_error().is_some(),
            "{query}"
        );
    }
}
