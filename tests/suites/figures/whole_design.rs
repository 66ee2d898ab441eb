//! A design opens on its whole architecture. Its path has every detail, and the rest states only the author's facts and the run's.

use netsplit_analysis::diagnosis::measure_causes;
use netsplit_base::time::Instant;
use netsplit_picture::figure::draw_figure;
use netsplit_picture::geometry::Rect;
use netsplit_picture::layout::Sheet;
use netsplit_picture::scene::Scene;
use netsplit_replay::figures::continuity::{Continuity, Gesture};
use netsplit_replay::figures::design::Involvement;
use netsplit_replay::figures::drawing::Emphasis;
use netsplit_replay::figures::system::SYSTEM;
use netsplit_replay::figures::{Figure, drawing};
use netsplit_replay::replay::Replay;
use netsplit_session::finding::{Finding, FindingOptions};
use netsplit_tests::labs;
use serde_json::{Value, json};

use super::drawings::playback_query;
use super::geometry::seeded_design;
use super::{shapes, text_boxes};

/// The figure's box on a laptop.
const STAGE: (f64, f64) = (1326.0, 470.0);

/// A run with its diagnosis.
struct Opened {
    replay: Replay,
    finding: Finding,
}

impl Opened {
    fn of(design: &Value) -> Self {
        let document = labs::document(design.clone());
        let run = labs::run(&document, 1);
        let finding =
            Finding::of(&document, &run, &FindingOptions::default()).expect("a valid design");
        let replay = Replay::new(run.plan.clone(), run.recording.clone());
        measure_causes(&replay, &run);
        replay.set_highlight(finding.highlight());
        Self { replay, finding }
    }

    fn figure(&self, seconds: f64) -> Figure {
        self.replay.figure(SYSTEM, Instant::from_secs(seconds)).expect("the design has a client")
    }

    fn scene(&self, seconds: f64, size: (f64, f64)) -> Scene {
        draw_figure(&self.figure(seconds), &Sheet::fixed(size, &[]), true).scene
    }
}

fn path_of(figure: &Figure) -> Vec<&str> {
    let cards = drawing::of(figure).cards.iter();
    cards
        .filter(|card| card.design.involvement != Involvement::None)
        .map(|card| &*card.id)
        .collect()
}

fn words(scene: &Scene) -> String {
    text_boxes(&scene.elements).iter().map(|(text, _)| *text).collect::<Vec<_>>().join(" | ")
}

/// The text on the card of a node.
fn card_words(scene: &Scene, name: &str) -> String {
    let texts = text_boxes(&scene.elements);
    let (_, title) = texts.iter().find(|(text, _)| *text == name).expect("a whole name");
    let cards = shapes::boxes(scene, "f-card");
    let card = cards.iter().find(|card| card.holds(title.center())).expect("a card");
    let inside = texts.iter().filter(|(_, rect)| card.holds(rect.center()));
    inside.map(|(text, _)| *text).collect::<Vec<_>>().join(" | ")
}

/// One request in twenty is a checkout, which calls the bank. Every request reads the catalogue for 85 % of its only thread's time.
fn shop(fault: &Value, slo: &str) -> Value {
    json!({
        "v": 1, "duration": "20s",
        "requests": { "browse": { "weight": 19 }, "checkout": { "weight": 1, "operation": "write" } },
        "nodes": {
            "users": { "kind": "client" },
            "api": { "kind": "service", "threads": 8, "handlers": {
                "browse": [{ "call": "catalogue" }, { "branch": [{ "weight": 3, "do": [] }, { "weight": 1, "do": [{ "async": ["stats"] }] }] }],
                "checkout": [
                    { "call": "catalogue" },
                    { "try": [{ "call": "bank" }], "else": [{ "call": "wallet" }], "degraded": false },
                    { "publish": "orders", "to": "bus" },
                ],
            } },
            "catalogue": { "kind": "service", "threads": 1, "handlers": { "any": [{ "work": "8.5ms" }] } },
            "stats": { "kind": "store" },
            "bank": { "kind": "service", "external": true, "threads": 500 },
            "wallet": { "kind": "service", "replicas": 3 },
            "bus": { "kind": "broker", "topics": { "orders": { "to": ["mail"], "partitions": 2 } } },
            "mail": { "kind": "service" },
        },
        "calls": { "api->bank": { "timeout": "30s" }, "api->catalogue": { "timeout": "700ms", "label": "get prices" } },
        "workload": { "users": { "loop": "open", "to": "api", "rate": "100/s", "arrivals": "constant", "mix": { "requests": ["browse", "checkout"] } } },
        "faults": [fault], "slos": [slo],
    })
}

fn pause(target: &str) -> Value {
    json!({ "fault": "pause", "target": target, "at": "8s", "duration": "6s" })
}

#[test]
fn only_the_path_has_policies_and_load() {
    let opened = Opened::of(&shop(&pause("bank"), "p99 <= 500ms"));
    assert_eq!(path_of(&opened.figure(13.0)), ["users", "api", "bank"]);
    let scene = opened.scene(13.0, STAGE);
    let text = words(&scene);
    assert_eq!(shapes::problems(&scene), [""; 0]);
    assert!(card_words(&scene, "api").starts_with("api | 8 of 8 threads busy | "), "{text}");
    assert_eq!(card_words(&scene, "bank"), "bank | paused");
    assert_eq!(card_words(&scene, "wallet"), "wallet | \u{d7}3");
    assert_eq!(card_words(&scene, "stats"), "stats");
    for fact in
        ["30 s timeout", "Checkout only", "get prices", "async", "25 %", "failover", "orders"]
    {
        assert!(text.contains(fact), "{fact}: {text}");
    }
    assert!(!text.contains("700 ms"), "{text}");
}

#[test]
fn a_busy_node_says_so_off_the_path_of_a_run_that_passes() {
    let scene = Opened::of(&shop(&pause("mail"), "availability >= 99%")).scene(3.0, STAGE);
    // 100 requests per second of 8.5 ms each.
    assert_eq!(card_words(&scene, "catalogue"), "catalogue | 85 % busy");
}

#[test]
fn a_backlog_is_on_its_broker_and_opens_no_close_up() {
    let mut design = shop(&pause("mail"), "event_p99 <= 1s");
    design["requests"]["browse"]["weight"] = json!(0);
    let opened = Opened::of(&design);
    assert!(opened.finding.figure.starts_with(SYSTEM), "{}", opened.finding.figure);
    let figure = opened.figure(12.0);
    assert_eq!(path_of(&figure), ["bus", "mail"]);
    assert!(drawing::of(&figure).cards.iter().any(|card| card.design.close_up == "log:bus"));
    let text = card_words(&opened.scene(12.0, STAGE), "bus");
    // Four seconds of 100 events each, of which each partition has delivered one.
    let has_backlog = (396..=400).any(|count| text.ends_with(&format!("| {count} events waiting")));
    assert!(text.contains("2 of 2 partitions busy") && has_backlog, "{text}");
}

#[test]
fn a_design_without_a_path_states_what_its_author_wrote_and_no_default() {
    let mut design = shop(&Value::Null, "availability >= 99%");
    design["faults"] = json!([]);
    let scene = Opened::of(&design).scene(3.0, (1326.0, 900.0));
    assert_eq!(card_words(&scene, "api"), "api | 8 threads");
    for name in ["stats", "mail", "bank"] {
        assert_eq!(card_words(&scene, name), name);
    }
    assert!(words(&scene).contains("700 ms"));
}

#[test]
fn a_rare_path_is_never_without_requests_for_long() {
    let slow =
        json!({ "fault": "slow", "target": "bank", "factor": 40, "at": "8s", "duration": "6s" });
    let opened = Opened::of(&shop(&slow, "p99 of checkout <= 100ms"));
    let has_request = |tenth: u32| {
        let at = Instant::from_secs(f64::from(tenth) / 10.0);
        let figure = opened.replay.figure_for(&playback_query(SYSTEM), at).expect("offered");
        let drawing = drawing::of(&figure);
        let on_wires = drawing.tokens.iter().filter(|token| token.is_on_wire);
        on_wires.map(|token| &drawing.wires[token.place as usize]).any(|wire| {
            wire.emphasis == Emphasis::OnPath && drawing.cards[wire.ends[1] as usize].id == "bank"
        })
    };
    let frames: Vec<_> = (20..180).map(has_request).collect();
    // The run plays in 20 seconds, so these are tenths of a second on the screen.
    let longest_gap = frames.split(|has_request| *has_request).map(<[bool]>::len).max();
    assert!(longest_gap <= Some(15), "{longest_gap:?}");
}

#[test]
fn the_path_changes_only_when_a_drag_ends() {
    let [before, after] = ["bank", "mail"]
        .map(|target| std::rc::Rc::new(Opened::of(&shop(&pause(target), "recovers")).figure(9.0)));
    assert_ne!(path_of(&before), path_of(&after));
    let mut continuity = Continuity::default();
    continuity.steady(&before, Gesture::default());
    for (is_active, expected) in [(true, &before), (false, &after)] {
        let steady = continuity.steady(&after, Gesture { count: 1, is_active, is_playing: false });
        assert_eq!(path_of(&steady.expect("a gesture")), path_of(expected));
    }
}

fn assert_paths_are_legible(count: u32) {
    let mut problems = Vec::new();
    for seed in 0..count {
        let opened = Opened::of(&seeded_design(seed, [6, 9, 12, 16, 20][seed as usize % 5]));
        for size in [STAGE, (680.0, 400.0), (378.0, 380.0)] {
            let scene = opened.scene(2.0, size);
            let mut found = shapes::problems(&scene);
            found.extend((scene.width > size.0).then(|| format!("it is {} px wide", scene.width)));
            problems
                .extend(found.iter().map(|problem| format!("seed {seed} at {size:?}: {problem}")));
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn a_sample_of_random_incidents_is_drawn_whole() {
    assert_paths_are_legible(5);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn random_incidents_are_drawn_whole() {
    assert_paths_are_legible(100);
}

#[test]
fn on_a_phone_every_call_ends_at_its_card() {
    let caller = |callees: &[&str]| {
        let calls: Vec<_> = callees.iter().map(|callee| json!({ "call": callee })).collect();
        json!({ "kind": "service", "handlers": { "any": calls } })
    };
    let opened = Opened::of(&json!({
        "v": 1, "duration": "4s",
        "nodes": {
            "users": { "kind": "client" },
            "storefront": caller(&["recommendations", "notifications", "reservations", "subscriptions", "bank"]),
            "recommendations": caller(&["ledger"]), "notifications": caller(&["ledger"]),
            "reservations": caller(&["ledger"]), "subscriptions": caller(&["ledger"]),
            "ledger": { "kind": "store" }, "bank": { "kind": "service" },
        },
        "workload": { "users": { "loop": "open", "to": "storefront", "rate": "20/s" } },
        "faults": [{ "fault": "crash", "target": "bank", "at": "1s" }],
    }));
    let scene = opened.scene(2.0, (360.0, 900.0));
    let cards = shapes::boxes(&scene, "f-card");
    let lines = shapes::lines(&scene);
    assert!(lines.iter().filter(|line| line.ends[1] == "ledger").count() >= 4);
    for line in lines {
        let end = line.points[line.points.len() - 1];
        let faces = |card: &&Rect| {
            (card.x..card.right()).contains(&end.x) || (card.y..card.bottom()).contains(&end.y)
        };
        let meets = cards.iter().filter(faces).any(|card| card.distance(end) < 10.0);
        assert!(meets, "{:?} ends at {end:?}", line.ends);
    }
}
