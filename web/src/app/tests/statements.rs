//! Tests the rules of the statement, and that the sender, the recipient and the poster have the same one.

use std::hash::{DefaultHasher, Hash, Hasher};

use netsplit_formats::block::Block;
use netsplit_model::presets;
use netsplit_picture::internal::Poster;
use netsplit_scenario::internal::as_lab;
use netsplit_session::internal::{Statement, Target, coarse_scale};

use super::worker::open_screen;
use super::*;
use crate::store::Destination;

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

/// The address of a custom design that misses its SLO.
fn own_design() -> String {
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

fn poster_statement(state: &Rc<State>, lab: &Document) -> String {
    let state = with_encoded_link(state);
    let text = crate::workers::block_text(&state.link_request(), &state.embedded_view());
    let block = Block::parse(&text).unwrap().resolve(&lab.text()).unwrap();
    Poster::of(&block).unwrap().statement().to_owned()
}

fn drag(state: Rc<State>, name: &str, text: &str) -> Rc<State> {
    settle(settle(state.after(set_control(name, text, true))).after(Action::EndGesture))
}

/// Takes one action that the screen offers.
fn act(state: Rc<State>, choose: &mut dyn FnMut(usize) -> usize) -> Rc<State> {
    let mut sliders = state.shown_controls();
    sliders.retain(|control| coarse_scale(state.design(), control).is_some());
    let step_count = state.outline().tries.len();
    let failed_check = state.runs.summary().and_then(|summary| {
        summary
            .verdicts
            .iter()
            .find(|verdict| verdict.holds == CheckOutcome::No)
            .map(|verdict| verdict.id.clone())
    });
    let action = match (choose(9), state.pending_target()) {
        (0, _) => Action::Seek(state.settings.duration() * choose(20) as f64 / 20.0),
        (1 | 2, Some(Target::Control(control))) => {
            return drag(state, &control.name, &control.text);
        }
        (1..=3, _) if !sliders.is_empty() => {
            let slider = &sliders[choose(sliders.len())];
            let (kind, scale) = coarse_scale(state.design(), slider).unwrap();
            // The lower half of a slider has the short runs.
            let position = choose(scale.last() as usize / 2 + 1) as u32;
            return drag(state, &slider.name, &kind.print(scale.value(position)));
        }
        (4, _) if step_count > 0 => Action::Approach(Step::Try(choose(step_count) as u32)),
        (5, _) => compare(),
        (6, _) => match (state.screen.harm_example, failed_check) {
            (Some(example), _) => Action::GoTo(Destination::Example(example)),
            (None, Some(check)) => Action::GoTo(Destination::Check(check)),
            (None, None) => Action::GoTo(Destination::Loop),
        },
        (7, _) => Action::Undo,
        _ => Action::GoTo(Destination::Loop),
    };
    settle(state.after(action))
}

fn check_sequences(seeds: std::ops::Range<u64>) {
    let lagging = json!({ "mode": "leader-follower", "replicas": 3, "reads": "any" });
    let mut labs = [json!({ "kind": "store" }), json!({ "kind": "store", "replication": lagging })]
        .each_ref()
        .map(short_lab);
    labs[1].set("network.links.db->db", json!({ "latency": "150ms" })).unwrap();
    let open = |address: &str, lab: &Document| {
        open_screen(&Link::follow_with(address, |_| Ok(lab.clone())).unwrap())
    };
    let starts = [
        ("?lab=start&intro=0", 0),
        ("?lab=start&intro=0", 1),
        ("?lab=start&intro=2", 1),
        (&own_design(), 0),
    ]
    .map(|(address, lab)| (open(address, &labs[lab]).after(Action::Play(false)), &labs[lab]));
    let mut problems = Vec::new();
    for seed in seeds {
        let mut random = DefaultHasher::new();
        let mut choose = |count: usize| {
            seed.hash(&mut random);
            (random.finish() % count as u64) as usize
        };
        let (mut state, lab) = starts[seed as usize % starts.len()].clone();
        for _ in 0..=choose(4) {
            state = act(state, &mut choose);
        }
        let address = address_bar_link(&state);
        let stated =
            [statement(&state), statement(&open(&address, lab)), poster_statement(&state, lab)];
        if stated[0].is_empty() || stated[1..].iter().any(|other| *other != stated[0]) {
            problems
                .push(format!("sequence {seed}, {address}: page, link and poster say {stated:#?}"));
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn a_link_and_a_poster_have_the_statement_of_the_page() {
    check_sequences(0..40);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn they_have_it_after_each_of_1000_sequences() {
    check_sequences(0..1000);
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
        opened.shown_controls().into_iter().find(|slider| slider.name.contains("down")).unwrap();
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
