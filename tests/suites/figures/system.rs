//! The system figure and its relatives show bulkheads, breakers and causes as the run has them, and keep their words legible.

use netsplit_analysis::diagnosis::measure_causes;
use netsplit_analysis::experiment;
use netsplit_base::time::Instant;
use netsplit_picture::figure;
use netsplit_picture::scene::{Element, Scene, Shape};
use netsplit_replay::figures::cursor::Query;
use netsplit_replay::figures::drawing::{Card, Content, Drawing, Style};
use netsplit_replay::replay::Replay;
use netsplit_scenario::runner::Run;
use netsplit_scenario::scenario::Document;
use netsplit_scenario::scenario::built_in::as_lab;
use netsplit_tests::labs;
use serde_json::{Value, json};

use super::drawings::{drawing_at, playback_query, run_lab};
use super::text_boxes;

/// `app` calls `slow` for reads and `fast` for writes. From 4 s on, `slow` takes 10 s.
fn run_with_policies(policies: &Value, fault: Option<Value>) -> (Run, Replay) {
    let callee_config =
        json!({ "kind": "service", "threads": 500, "handlers": { "any": [{ "work": "10ms" }] } });
    let mut document = Document::from_value(json!({
        "v": 1, "duration": "20s", "network": { "latency": "1ms" },
        "nodes": {
            "users": { "kind": "client" },
            "app": { "kind": "service", "threads": 20, "handlers": { "read": [{ "call": "slow" }], "write": [{ "call": "fast" }] } },
            "slow": callee_config, "fast": callee_config,
        },
        "calls": { "users->app": { "timeout": "4s" }, "app->slow": policies },
        "workload": { "users": { "loop": "open", "to": "app", "rate": "40/s", "mix": { "reads": "50%" } } },
        "faults": [{ "fault": "slow", "target": "slow", "at": "4s", "factor": 1000 }],
    })).expect("valid");
    if let Some(fault) = fault {
        document.intervene(fault);
    }
    let run = labs::run(&as_lab(document), 1);
    let replay = Replay::new(run.plan.clone(), run.recording.clone());
    (run, replay)
}

fn find_card<'a>(drawing: &'a Drawing, node: &str) -> &'a Card {
    drawing.cards.iter().find(|card| card.id.starts_with(node)).expect("drawn")
}

fn draw_scene(
    replay: &Replay,
    query: impl Into<Query>,
    seconds: f64,
    (width, height): (f64, f64),
) -> Scene {
    figure::draw(
        &replay.figure_for(&query.into(), Instant::from_secs(seconds)).expect("offered"),
        width,
        height,
    )
}

fn layer_elements<'a>(scene: &'a Scene, class: &str) -> &'a [Element] {
    scene.elements.iter().find(|layer| layer.class == class).expect("a layer").children()
}

#[test]
fn a_callout_blames_only_the_measured_cause() {
    // Neither the closed breaker nor the paused node fails a request.
    let policies =
        json!({ "timeout": "30s", "bulkhead": { "permits": 5 }, "breaker": { "failures": 1000 } });
    let pause = json!({ "fault": "pause", "target": "fast", "at": "7s", "duration": "400ms" });
    let (run, replay) = run_with_policies(&policies, Some(pause));
    assert!(drawing_at(&replay, "system", 7.39).callout.text.ends_with(" % of requests fail"));
    measure_causes(&replay, &run);
    assert_eq!(experiment::explain(&run, 1).failures.causes[0].outcome, "bulkhead full");
    for id in ["system", "queue:app", "timeline:replicas"] {
        assert_eq!(
            drawing_at(&replay, id, 7.39).callout.text,
            "The bulkhead for slow is full, so requests fail",
            "{id}"
        );
    }
}

#[test]
fn a_callout_names_no_node_that_its_figure_leaves_out() {
    let (run, replay) =
        run_with_policies(&json!({ "timeout": "30s", "bulkhead": { "permits": 5 } }), None);
    measure_causes(&replay, &run);
    assert!(drawing_at(&replay, "queue:app", 7.39).callout.text.contains("slow"));
    let excerpt = drawing_at(&replay, "queue:fast", 7.39);
    assert!(excerpt.cards.iter().all(|card| card.id != "slow"));
    assert!(excerpt.callout.text.ends_with(" % of requests fail"), "{}", excerpt.callout.text);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn no_request_is_rejected_beside_a_limiter_that_has_tokens() {
    let document = netsplit_labs::presets::find("rate-limiting").unwrap().document();
    let mut rejection_count = 0;
    for step in &document.scenario().unwrap().story.tries.0 {
        let run = labs::run(&netsplit_scenario::editing::changed(&document, &step.set).unwrap(), 1);
        let replay = Replay::new(run.plan, run.recording);
        for moment in 0..200 {
            let drawing = drawing_at(
                &replay,
                playback_query("system"),
                run.summary.duration * f64::from(moment) / 200.0,
            );
            let has_rejection =
                drawing.tokens.iter().any(|token| token.label.text == "too many requests");
            let mut gates = drawing.wires.iter().filter_map(|wire| wire.gate.as_ref());
            let is_exhausted = gates.any(|gate| gate.gauges[0].1 <= 0.05)
                || drawing.cards.iter().any(|card| {
                    card.kind == "limiter"
                        && card.rows[0].slots[0].0 <= 1.max(card.rows[0].places / 20)
                });
            assert!(is_exhausted || !has_rejection, "{}: moment {moment}", step.says);
            rejection_count += u32::from(has_rejection);
        }
    }
    assert!(rejection_count > 20);
}

#[test]
fn a_bulkhead_row_shows_its_permits_and_its_queue() {
    let (_, replay) = run_with_policies(
        &json!({ "timeout": "30s", "bulkhead": { "permits": 5, "queue": 3, "wait": "5s" } }),
        None,
    );
    let drawing = drawing_at(&replay, "system", 7.0);
    let row = find_card(&drawing, "app").rows.last().unwrap();
    let style = find_card(&drawing, "slow").name.style;
    assert_ne!(style, find_card(&drawing, "fast").name.style);
    assert_eq!(
        (row.content, row.slots[0], row.queue[0]),
        (Content::Compartment, (5, style), (3, style))
    );
    assert!(drawing.tokens.iter().any(|token| token.label.style == style && token.initial == "s"));
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_breaker_counts_failures_and_then_time() {
    let (_, replay) = run_with_policies(
        &json!({ "timeout": "500ms", "breaker": { "failures": 3, "open_duration": "8s" } }),
        None,
    );
    let mut seen_states = Vec::new();
    for millis in (4_000..5_500).chain((5_500..15_000).step_by(100)) {
        let wires = drawing_at(&replay, "system", f64::from(millis) / 1e3).wires;
        let gate = wires.into_iter().find_map(|wire| wire.gate).unwrap();
        let state = gate.states.iter().find(|state| state.style != Style::Idle).unwrap();
        seen_states.push(format!("{}: {}", state.text, gate.gauges[0].0.text));
        if millis == 8_700 {
            assert_eq!(gate.gauges[1].0.text, "probe in 4 s");
        }
    }
    seen_states.dedup();
    assert_eq!(
        seen_states,
        [
            "closed: 0 of 3 failures",
            "closed: 1 of 3 failures",
            "closed: 2 of 3 failures",
            "open: 3 of 3 failures",
            "half-open: 0 of 1 passed",
            "open: probe failed"
        ]
    );
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn breaker_lab_labels_appear_once_at_every_screen_size() {
    let (_, replay) = run_lab("circuit-breaker", &[]);
    for size in [(1360.0, 480.0), (680.0, 300.0), (350.0, 340.0)] {
        let scene = draw_scene(&replay, playback_query("system"), 20.0, size);
        let count = |word: &str| {
            text_boxes(&scene.elements).iter().filter(|(text, _)| text.starts_with(word)).count()
        };
        for word in ["closed", "open", "half-open", "5 of 5 failures", "probe in", "20 threads"] {
            assert_eq!(count(word), 1, "{size:?}: {word}");
        }
        assert!(count("queue") > 0, "{size:?}");
        assert_eq!(
            layer_elements(&scene, "f-shapes")
                .iter()
                .filter(|shape| shape.class == "p-icon")
                .count(),
            3,
            "{size:?}"
        );
    }
}

#[test]
fn a_client_whose_requests_hang_does_not_look_healthy() {
    let (run, replay) = run_with_policies(&json!({ "timeout": "30s" }), None);
    let [due, at] = [5.4, 5.7].map(Instant::from_secs);
    let hanging_requests = run
        .recording
        .operations
        .iter()
        .filter(|request| request.arrived < due && at < request.completed);
    let drawing = drawing_at(&replay, "system", 5.7);
    let users = find_card(&drawing, "users");
    assert!(
        users.notes[0].text.strip_suffix(" overdue").unwrap().parse::<usize>().unwrap()
            >= hanging_requests.count()
    );
    assert_eq!(users.rows[0].chips[0].style, Style::Waiting);
}

#[test]
fn a_small_share_of_failures_does_not_hide_overdue_requests() {
    let (run, replay) = run_lab("metastable-retry", &[]);
    let sent = Instant::from_secs(11.5)..Instant::from_secs(12.0);
    let requests = run.recording.operations.iter().filter(|it| sent.contains(&it.arrived));
    let (served, failed) = requests.partition::<Vec<&_>, _>(|it| it.is_success());
    assert!(failed.len() > served.len());
    let callout = drawing_at(&replay, "system", 12.0).callout.text;
    assert!(callout.ends_with("% of requests time out, and more are overdue"), "{callout}");
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn the_retries_on_a_card_are_its_rate_less_the_arrivals() {
    let (run, replay) = run_lab("metastable-retry", &[]);
    let arrival_rate = run.recording.operations.len() as f64 / run.summary.duration;
    let leading_number =
        |text: &str| text.split([' ', '/']).next().unwrap().parse::<f64>().unwrap();
    for seconds in [10.4, 11.0, 30.0] {
        let users_card = &drawing_at(&replay, "system", seconds).cards[0];
        let retry_note = users_card.notes.iter().find(|note| note.style == Style::Repeat).unwrap();
        assert!(
            (leading_number(&retry_note.text) / 100.0
                + arrival_rate / leading_number(&users_card.tag.text)
                - 1.0)
                .abs()
                < 0.08,
            "{users_card:?}"
        );
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn requests_cover_no_label() {
    for id in ["start", "bulkhead", "circuit-breaker", "metastable-retry", "cap", "sync-or-events"]
    {
        let (run, replay) = run_lab(id, &[]);
        for (step, size) in
            (1..60).zip([(1360.0, 480.0), (680.0, 220.0), (350.0, 340.0)].into_iter().cycle())
        {
            let seconds = run.summary.duration * f64::from(step) / 60.0;
            let scene = draw_scene(&replay, playback_query("system"), seconds, size);
            for (text, bounds) in [
                text_boxes(layer_elements(&scene, "f-words")),
                text_boxes(layer_elements(&scene, "f-labels")),
            ]
            .concat()
            {
                for token in layer_elements(&scene, "f-tokens") {
                    if let Shape::Circle { center, radius } = token.shape {
                        assert!(
                            bounds.distance(center) > radius - 2.5,
                            "{id} at {seconds} s, {size:?}: {text}"
                        );
                    }
                }
            }
        }
    }
}

#[test]
fn each_topic_queue_is_aligned_with_its_subscriber() {
    let (_, replay) = run_lab("sync-or-events", &[("style", "publish an event")]);
    let drawing = drawing_at(&replay, "log", 15.0);
    let row_labels: Vec<_> =
        find_card(&drawing, "events").rows.iter().map(|row| &row.label).collect();
    let subscribers: Vec<_> =
        drawing.cards[drawing.cards.len() - 4..].iter().map(|card| &card.name.text).collect();
    assert_eq!(row_labels, subscribers);
}

#[test]
fn a_relayed_event_and_a_crash_are_on_the_lane_of_the_broker() {
    let (_, replay) = run_lab("outbox", &[("way", "a row with an outbox")]);
    let lanes = drawing_at(&replay, "request", 8.9).lanes;
    let names = |text: &str| {
        let marked_lanes =
            lanes.iter().filter(|lane| lane.bars.iter().any(|bar| bar.label.text == text));
        let mut names: Vec<_> = marked_lanes.map(|lane| lane.name.text.as_str()).collect();
        names.dedup();
        names
    };
    assert_eq!(
        [names("event published"), names("down"), names("paused")],
        [vec!["Broker"], vec!["Broker"], vec![]]
    );
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn retry_lanes_show_only_real_backoff_and_include_a_failure() {
    let lanes =
        |setting| drawing_at(&run_lab("retry-jitter", &[setting]).1, "timeline:retries", 1.0).lanes;
    assert!(lanes(("backoff", "none")).iter().all(|lane| lane.strands[0].is_empty()));
    let jittered = lanes(("jitter", "full"));
    assert!(jittered.iter().all(|lane| !lane.strands[0].is_empty()));
    assert!(jittered.iter().flat_map(|lane| &lane.bars).any(|bar| bar.label.text == "gives up"));
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_red_band_covers_only_the_loss_of_a_majority() {
    let (run, replay) = run_lab("two-is-not-enough", &[("replicas", "3")]);
    let mut band_count = 0;
    for request in run.recording.operations.iter().filter(|request| !request.is_success()).take(20)
    {
        let drawing = drawing_at(&replay, "timeline:replicas", request.arrived.as_secs() + 1e-3);
        for band in &drawing.bands {
            let bars = drawing.lanes.iter().flat_map(|lane| &lane.bars);
            assert!(
                bars.filter(|bar| bar.label.style == Style::Bad
                    && bar.from <= band.from
                    && band.to <= bar.to)
                    .count()
                    >= 2
            );
            band_count += 1;
        }
    }
    assert!(band_count > 0);
}

/// A Raft store whose third replica leads.
fn raft_replay(faults: &Value) -> Replay {
    let document = Document::from_value(json!({
        "v": 1, "duration": "3s", "faults": faults,
        "nodes": {
            "users": { "kind": "client" },
            "db": { "kind": "store", "label": "Order database", "replication": { "mode": "raft", "replicas": 5, "first_leader": 3 } },
        },
        "workload": { "users": { "loop": "open", "to": "db", "rate": "20/s" } },
    }));
    let run = labs::run(&document.expect("valid"), 1);
    Replay::new(run.plan, run.recording)
}

#[test]
fn a_role_is_never_written_in_another_card() {
    let replay = raft_replay(&json!([]));
    let mut written = 0;
    for size in [(624.0, 220.0), (624.0, 260.0), (500.0, 220.0), (840.0, 380.0)] {
        let scene = draw_scene(&replay, "system", 2.0, size);
        let texts = text_boxes(&scene.elements);
        let cards =
            layer_elements(&scene, "f-shapes").iter().filter(|shape| shape.class == "f-card");
        for (_, role) in texts.iter().filter(|(text, _)| text.contains("leader")) {
            written += 1;
            for (shape, card) in cards.clone().zip(drawing_at(&replay, "system", 2.0).cards) {
                let overlaps =
                    matches!(shape.shape, Shape::Rect { rect, .. } if rect.overlaps(role));
                assert!(!overlaps || card.id == "db/3", "{size:?}: {}", card.id);
            }
        }
    }
    assert_eq!(written, 4);
}

#[test]
fn a_partition_moves_no_server() {
    let card_order = |faults| {
        drawing_at(&raft_replay(&faults), "system", 2.0)
            .cards
            .into_iter()
            .map(|card| card.id)
            .collect::<Vec<_>>()
    };
    assert_eq!(
        card_order(json!([{ "fault": "cut", "at": "1s", "from": ["db/2", "db/4"] }])),
        card_order(json!([]))
    );
}

#[test]
fn an_earlier_burst_of_successes_hides_no_outage() {
    let (_, replay) = run_lab("retry-jitter", &[("breaker", "true")]);
    assert_eq!(drawing_at(&replay, "system", 2.41).cards[0].notes[0].text, "100 % fail");
}

#[test]
fn a_lone_request_is_neither_overdue_nor_a_burst() {
    let document = Document::from_value(json!({
        "v": 1, "duration": "6s",
        "nodes": { "users": { "kind": "client" }, "app": { "kind": "service", "handlers": { "any": [{ "work": "700ms" }] } } },
        "workload": { "users": { "loop": "open", "to": "app", "rate": "1/s", "arrivals": "constant" } },
    })).expect("valid");
    let run = labs::run(&document, 1);
    let replay = Replay::new(run.plan, run.recording);
    for seconds in [2.1, 2.5] {
        let drawing = drawing_at(&replay, "system", seconds);
        let users = find_card(&drawing, "users");
        assert_eq!((drawing.tokens.len(), &*users.tag.text), (1, ""));
        assert!(users.notes.iter().all(|note| note.style == Style::Plain), "{:?}", users.notes);
    }
}
