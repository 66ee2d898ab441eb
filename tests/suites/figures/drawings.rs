//! What the figures draw is true of the run, and the architecture diagram fits small boxes.

use std::collections::BTreeMap;

use netsplit_base::time::Instant;
use netsplit_labs::presets;
use netsplit_picture::diagram::{Diagram, Marks};
use netsplit_picture::layout::Sheet;
use netsplit_replay::figures::architecture::blueprint::Blueprint;
use netsplit_replay::figures::cursor::Query;
use netsplit_replay::figures::drawing::{self, Drawing, Stop, Style};
use netsplit_replay::figures::opening::opening_figure;
use netsplit_replay::replay::Replay;
use netsplit_scenario::editing::changed;
use netsplit_scenario::runner::Run;
use netsplit_scenario::scenario::Document;
use netsplit_tests::labs;
use serde_json::json;

pub(super) fn run_lab(id: &str, settings: &[(&str, &str)]) -> (Run, Replay) {
    let settings = settings.iter().map(|(name, value)| ((*name).to_owned(), (*value).into()));
    let document = changed(&presets::find(id).expect("a lab").document(), &settings.collect())
        .expect("its controls");
    let run = labs::run(&document, 1);
    let replay = Replay::new(run.plan.clone(), run.recording.clone());
    (run, replay)
}

pub(super) fn drawing_at(replay: &Replay, query: impl Into<Query>, seconds: f64) -> Drawing {
    drawing::of(&replay.figure_for(&query.into(), Instant::from_secs(seconds)).expect("offered"))
        .clone()
}

pub(super) fn playback_query(id: &str) -> Query {
    Query { is_playing: true, ..id.into() }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn animated_requests_have_their_recorded_outcomes_in_fair_proportions() {
    for id in ["start", "load-balancing", "backpressure", "circuit-breaker", "scaling-cost"] {
        let (run, replay) = run_lab(id, &[]);
        let requests = &run.recording.operations;
        // By request: true if its token last rests at its client as a success.
        let mut drawn_outcomes = BTreeMap::new();
        for step in 0..1000 {
            let drawing = drawing_at(
                &replay,
                playback_query("system"),
                run.summary.duration * f64::from(step) / 1e3,
            );
            for token in
                drawing.tokens.iter().filter(|token| token.attempt > 0 && !token.is_on_wire)
            {
                let is_at_client =
                    drawing.column_of(token.place) == 0 && token.way == [Stop::Exit; 2];
                if is_at_client && !matches!(token.label.style, Style::Active | Style::Repeat) {
                    drawn_outcomes.insert(token.serial, token.label.style == Style::Good);
                }
            }
        }
        assert!(drawn_outcomes.len() >= 20, "{id}: {}", drawn_outcomes.len());
        for (request, is_good) in &drawn_outcomes {
            assert_eq!(*is_good, requests[*request as usize].is_success(), "{id}: {request}");
        }
        let completed_requests = requests.iter().filter(|request| request.outcome.is_some());
        let recorded_success_ratio =
            completed_requests.clone().filter(|request| request.is_success()).count() as f64
                / completed_requests.count() as f64;
        let drawn_success_ratio = drawn_outcomes.values().filter(|succeeded| **succeeded).count()
            as f64
            / drawn_outcomes.len() as f64;
        assert!(
            (drawn_success_ratio - recorded_success_ratio).abs() < 0.1,
            "{id}: {drawn_success_ratio} against {recorded_success_ratio}"
        );
    }
}

#[test]
fn the_callout_follows_the_run() {
    let callout = |id, settings: &[_], figure, seconds| {
        let (run, replay) = run_lab(id, settings);
        netsplit_analysis::diagnosis::measure_causes(&replay, &run);
        drawing_at(&replay, figure, seconds).callout.text
    };
    assert_eq!(callout("start", &[], "system", 8.0), "All requests succeed");
    assert_eq!(callout("start", &[], "system", 15.0), "App 2 is down, so requests fail");
    assert_eq!(
        callout("start", &[("attempts", "2")], "system", 15.0),
        "App 2 is down, but retries succeed"
    );
    let in_background = callout("graceful-degradation", &[("mail", "later")], "system", 24.0);
    assert_eq!(in_background, "Mail is down", "its retries have not succeeded");
    assert_eq!(
        callout("retry-jitter", &[], "timeline:retries", 2.0),
        "Retries arrive together, in waves"
    );
    assert_eq!(
        callout("retry-jitter", &[("jitter", "full")], "timeline:retries", 2.0),
        "Retries are spread over time"
    );
}

#[test]
fn a_spare_is_not_drawn_as_a_replica() {
    let (_, replay) = run_lab("connection-stampede", &[]);
    let cards = drawing_at(&replay, "system", 60.0).cards;
    let pods = cards.iter().find(|card| card.id == "app").unwrap();
    assert_eq!(pods.rows[0].chips.len(), 50);
    assert_eq!(pods.notes[0].text, "25 of 50 not ready");
}

fn five_node_design() -> Document {
    let service = |callee| json!({ "kind": "service", "replicas": 3, "handlers": { "any": [{ "call": callee }] } });
    let scenario = json!({
        "v": 1,
        "nodes": {
            "customers": { "kind": "client" },
            "gateway": service("checkout"),
            "checkout": service("inventory"),
            "inventory": service("database"),
            "database": { "kind": "store" },
        },
        "workload": { "customers": { "loop": "open", "to": "gateway", "rate": "20/s" } },
    });
    Document::from_value(scenario).expect("valid")
}

#[test]
fn a_custom_design_opens_with_the_system_figure() {
    let mut document = five_node_design();
    assert_eq!(opening_figure(&document), "system");
    document.set("story.figure", json!("diagram")).unwrap();
    assert_eq!(opening_figure(&document), "diagram");
}

#[test]
fn a_diagram_is_laid_out_for_a_given_width() {
    let document = five_node_design();
    let run = labs::run(&document, 1);
    for width in [340.0, 480.0, 624.0, 700.0] {
        let renderer =
            netsplit_picture::export::Renderer::new(&document, &run, Some(width), None).unwrap();
        let scale = width / renderer.figure("diagram", 1.0).unwrap().width;
        assert!((0.96..1.1).contains(&scale), "{width}: {scale}");
    }
}

#[test]
fn a_low_embed_grows_and_does_not_shrink_five_nodes() {
    let run = labs::run(&five_node_design(), 1);
    let figure = Replay::new(run.plan, run.recording).figure("system", Instant::from_secs(5.0));
    let scene = netsplit_picture::figure::draw(&figure.expect("offered"), 644.0, 220.0);
    assert!(scene.height <= 340.0 && scene.width == 644.0, "{} by {}", scene.width, scene.height);
}

#[test]
fn five_nodes_fit_a_blog_column_and_a_phone() {
    let run = labs::run(&five_node_design(), 1);
    let frame = Replay::first_frame(&run.plan, &run.recording, Instant::from_secs(5.0));
    let topology = &run.summary.topology;
    for size in [(624.0, 300.0), (360.0, 340.0)] {
        let diagram = Diagram::of_design(
            topology.clone(),
            Blueprint::of(&five_node_design(), None),
            Vec::new(),
        );
        let scene = diagram.draw(&Sheet::fixed(size, &[]), &frame, &Marks::default()).scene;
        assert_eq!((scene.width, scene.height), size);
        let texts = super::text_boxes(&scene.elements);
        for node in &topology.nodes {
            let is_written =
                |word| texts.iter().any(|(text, rect)| text.contains(word) && rect.height >= 12.0);
            assert!(node.label.split(' ').all(is_written), "{size:?}: {}", node.label);
        }
    }
}
