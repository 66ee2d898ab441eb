//! The diagram of a design states every role, policy, step and slider, and no label touches another.

use netsplit_base::frame::Frame;
use netsplit_picture::diagram::{Diagram, Drawn, Marks};
use netsplit_picture::geometry::Rect;
use netsplit_picture::layout::Sheet;
use netsplit_picture::scene::{Scene, Shape};
use netsplit_replay::figures::architecture::blueprint::{Blueprint, LabelChange};
use netsplit_replay::figures::architecture::highlight::Highlight;
use netsplit_replay::figures::cursor::{Focus, Query};
use netsplit_replay::figures::drawing;
use netsplit_replay::figures::tags::Tag;
use netsplit_replay::replay::Replay;
use netsplit_scenario::assumptions::raised_sliders;
use netsplit_scenario::editing::apply;
use netsplit_scenario::runner;
use netsplit_scenario::scenario::Document;
use netsplit_tests::dice::Dice;
use netsplit_tests::labs;
use rayon::prelude::*;
use serde_json::{Value, json};

use super::geometry::seeded_design;
use super::{shapes, text_boxes};

const WIDTHS: [f64; 3] = [390.0, 680.0, 1100.0];

fn with_settings(design: &Value, settings: &[(&str, &str)]) -> Document {
    let mut document = labs::document(design.clone());
    for (name, value) in settings {
        apply(&mut document, name, value).expect("a setting");
    }
    document
}

fn draw(document: &Document, width: f64, changes: &[LabelChange]) -> Drawn {
    let plan = runner::plan(document).expect("a valid design");
    let topology = &plan.shape.topology;
    let tags = Tag::all(raised_sliders(&plan), topology);
    let diagram = Diagram::of_design(topology.clone(), Blueprint::of(document, Some(&plan)), tags);
    let sheet = Sheet::document((width, 380.0), topology, &document.positions());
    let marks = Marks { interactive: true, ..Marks::default() };
    diagram.draw_highlighted(&sheet, &Frame::default(), &marks, Highlight::NONE, &|drawing| {
        drawing.mark_changes(changes);
    })
}

/// The boxes of the button of a node or call.
fn target_boxes(scene: &Scene, part: &str) -> Vec<Rect> {
    let buttons = shapes::all_elements(&scene.elements).into_iter().filter(|element| {
        matches!(&element.shape, Shape::Group(group) if group.data.as_ref().is_some_and(|(_, name)| name == part))
    });
    shapes::boxes(&Scene { elements: buttons.cloned().collect(), ..Scene::default() }, "f-target")
}

/// The text within the button of a node or call, and that of the notes to which it refers.
fn words_at(scene: &Scene, part: &str) -> String {
    let boxes = target_boxes(scene, part);
    let texts = text_boxes(&scene.elements);
    let mut words = Vec::new();
    for (text, _) in
        texts.iter().filter(|(_, rect)| boxes.iter().any(|part| part.holds(rect.center())))
    {
        let mut rest = texts
            .iter()
            .map(|(line, _)| *line)
            .skip_while(|line| !text.starts_with('[') || !line.starts_with(&format!("{text} ")));
        words.push(rest.next().unwrap_or(text));
        words.extend(rest.take_while(|line| !line.starts_with('[')));
    }
    words.join(" ").replace("tries", "attempts")
}

/// Each part with a text that its label must have.
type Expected = Vec<(String, String)>;

/// Gives some nodes regions, quorums and sagas. Returns the calls.
fn vary_nodes(design: &mut Value, dice: &mut Dice, expected: &mut Expected) -> Vec<String> {
    let has_regions = dice.chance(0.25);
    let mut has_saga = false;
    let original = design["nodes"].clone();
    let mut calls =
        vec![format!("users->{}", design["workload"]["users"]["to"].as_str().expect("a name"))];
    for (name, node) in design["nodes"].as_object_mut().expect("nodes") {
        let steps = original[name]["handlers"]["any"].as_array().into_iter().flatten();
        let callees: Vec<_> = steps.filter_map(|step| step["call"].as_str()).collect();
        calls.extend(callees.iter().map(|callee| format!("{name}->{callee}")));
        expected.push((name.clone(), name.split('-').next().expect("a name").to_owned()));
        if !callees.is_empty()
            && callees.iter().all(|callee| original[callee]["kind"] == "service")
            && !has_saga
            && dice.chance(0.5)
        {
            let steps = callees.iter().map(|callee| {
                let has_undo = dice.chance(0.6);
                expected.push((
                    (*callee).to_owned(),
                    if has_undo { "undo: compensate" } else { "no undo" }.to_owned(),
                ));
                json!({ "call": callee, "compensate": has_undo.then_some(callee) })
            });
            *node = json!({ "kind": "orchestrator", "steps": steps.collect::<Vec<_>>() });
            has_saga = true;
            continue;
        } else if node["kind"] == "service" {
            node["threads"] = json!(dice.between(2, 400));
            node["replicas"] = json!(dice.pick(&[1, 1, 2, 3, 5, 8]));
            expected.push((name.clone(), format!("{} threads", node["threads"])));
        } else if node["kind"] == "store" && dice.chance(0.3) {
            node["replication"] = json!({ "mode": "quorum", "read": 1, "write": 3 });
            expected.extend(["R 1", "W 3"].map(|text| (name.clone(), text.to_owned())));
        }
        if has_regions && node["kind"] != "client" {
            node["zones"] = dice.pick(&[json!(["eu/a"]), json!(["us/a", "eu/a", "asia/a"])]);
        }
    }
    calls
}

/// A random design with policies and three raised sliders.
fn labelled_design(seed: u32) -> (Document, Expected) {
    let mut dice = Dice::new(u64::from(seed) + 1000);
    let mut design = seeded_design(seed, [3, 4, 5, 6, 8, 12, 19][seed as usize % 7]);
    let mut expected = Vec::new();
    let calls = vary_nodes(&mut design, &mut dice, &mut expected);
    for (call, millis) in calls.iter().zip(101..) {
        let policies = [
            (0.8, "timeout", json!(format!("{millis}ms")), format!("{millis} ms")),
            (0.4, "retry", json!({ "attempts": 3 }), "3 attempts".to_owned()),
            (0.3, "breaker", json!({}), "breaker".to_owned()),
            (0.1, "bulkhead", json!({ "permits": 25 }), "bulkhead 25".to_owned()),
            (0.1, "eject", json!({}), "outlier detection".to_owned()),
            (0.2, "balance", json!("nearest"), "nearest".to_owned()),
        ];
        for (_, key, value, text) in policies.into_iter().filter(|policy| dice.chance(policy.0)) {
            design["calls"][call][key] = value;
            expected.push((call.clone(), text));
        }
    }
    let [slow, lossy] = [(); 2].map(|()| dice.pick(&calls));
    let flaky = calls[calls.len() - 1].split_once("->").expect("a call").1;
    let sliders = [format!("latency@{slow}"), format!("loss@{lossy}"), format!("errors@{flaky}/1")];
    expected.extend(
        [(slow, "+37 ms"), (lossy, "2 % loss"), (flaky.to_owned(), "3 % errors")]
            .map(|(part, text)| (part, text.to_owned())),
    );
    (
        with_settings(&design, &[(&sliders[0], "37ms"), (&sliders[1], "2%"), (&sliders[2], "3%")]),
        expected,
    )
}

fn label_problems(scene: &Scene, expected: &Expected) -> Vec<String> {
    let mut problems = shapes::problems(scene);
    let borders = [shapes::boxes(scene, "f-card"), shapes::boxes(scene, "f-row")].concat();
    for (text, rect) in text_boxes(&scene.elements) {
        let ink = rect.grown(-1.0);
        let straddles =
            |border: &Rect| border.overlaps(&ink) && border.united(ink) != border.united(*border);
        if text.contains('\u{2026}') || borders.iter().any(straddles) {
            problems.push(format!("{text:?} is cut, or touches a border"));
        }
    }
    for (part, text) in expected {
        let words = words_at(scene, part);
        problems
            .extend((!words.contains(text)).then(|| format!("{part} lacks {text:?}: {words:?}")));
    }
    problems
}

fn assert_designs_are_legible(count: u32) {
    let check = |seed: u32| {
        let (document, expected) = labelled_design(seed);
        let at_width = |width| {
            let scene = draw(&document, width, &[]).scene;
            let mut problems = label_problems(&scene, &expected);
            problems
                .extend((scene.width > width).then(|| format!("it is {} px wide", scene.width)));
            problems
                .iter()
                .map(|problem| format!("seed {seed} at {width} px: {problem}"))
                .collect::<Vec<_>>()
        };
        WIDTHS.map(at_width).concat()
    };
    let problems: Vec<_> = (0..count).into_par_iter().flat_map(check).collect();
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn a_sample_of_random_designs_has_every_label_in_the_clear() {
    assert_designs_are_legible(12);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn random_designs_have_every_label_in_the_clear() {
    assert_designs_are_legible(200);
}

fn checkout() -> Value {
    let service =
        json!({ "kind": "service", "replicas": 2, "handlers": { "any": [{ "work": "1ms" }] } });
    json!({
        "v": 1, "duration": "2s",
        "nodes": {
            "users": { "kind": "client" }, "pay": service, "book": service, "mail": service,
            "saga": { "kind": "orchestrator", "steps": [{ "call": "pay", "compensate": "pay" }, { "call": "book" }, { "call": "mail" }] },
        },
        "calls": { "saga->pay": { "timeout": "200ms" } },
        "workload": { "users": { "loop": "open", "to": "saga", "rate": "20/s", "mix": { "reads": "0%" } } },
    })
}

#[test]
fn a_moved_value_moves_no_card() {
    let settings = [
        ("calls.saga->pay.timeout", "1.5s"),
        ("global.load", "12"),
        ("errors@pay/2", "40%"),
        ("errors@book", "5%"),
        ("latency@saga->mail", "250ms"),
    ];
    for width in WIDTHS {
        let [before, after] = [&[][..], &settings]
            .map(|settings| draw(&with_settings(&checkout(), settings), width, &[]));
        assert!(words_at(&after.scene, "users").contains("240/s"));
        assert_eq!(before.nodes, after.nodes, "at {width} px");
    }
}

#[test]
fn saga_steps_stand_in_their_order_with_their_numbers() {
    for width in WIDTHS {
        let scene = draw(&labs::document(checkout()), width, &[]).scene;
        let cards = ["pay", "book", "mail"].map(|name| target_boxes(&scene, name)[0]);
        assert!(cards.is_sorted_by_key(|card| (card.y, card.x)), "at {width} px");
        assert!(words_at(&scene, "book").starts_with("2 book"));
    }
}

#[test]
fn a_change_highlights_only_its_own_label() {
    let [old, new] = [&[][..], &[("calls.saga->pay.retry.attempts", "2")]]
        .map(|settings| with_settings(&checkout(), settings));
    let changes = Blueprint::of(&new, None).changes_from(&Blueprint::of(&old, None));
    assert!(
        matches!(&changes[..], [change] if change.added == ["2 attempts"] && change.removed.is_empty()),
        "{changes:?}"
    );
    let scene = draw(&new, 1100.0, &changes).scene;
    let blue: Vec<_> = shapes::all_elements(&scene.elements)
        .into_iter()
        .filter(|element| element.class.contains("f-text-accent"))
        .cloned()
        .collect();
    let lines: Vec<_> = text_boxes(&blue).iter().map(|(line, _)| *line).collect();
    assert_eq!(lines.join(" \u{b7} ").replace("tries", "attempts"), "200 ms \u{b7} 2 attempts");
}

#[test]
fn a_card_spans_its_regions_and_a_call_never_has_a_wire_per_pair() {
    let zones = json!(["us/a", "eu/a", "asia/a"]);
    let design = json!({
        "v": 1, "duration": "2s",
        "nodes": {
            "users": { "kind": "client" },
            "api": { "kind": "service", "replicas": 3, "zones": zones, "handlers": { "any": [{ "call": "db" }] } },
            "db": { "kind": "store", "zones": zones, "replication": { "mode": "quorum" } },
        },
        "network": { "regions": { "us~asia": "75ms" } },
        "workload": { "users": { "loop": "open", "to": "api", "rate": "5/s" } },
    });
    for (balance, wire_count) in [("nearest", 3), ("random", 1)] {
        let document = with_settings(
            &design,
            &[("calls.api->db.balance", balance), ("latency@db/1->db/3", "60ms")],
        );
        for scene in WIDTHS.map(|width| draw(&document, width, &[]).scene) {
            let bands = shapes::boxes(&scene, "f-zone");
            assert_eq!(
                bands.iter().filter(|band| band.overlaps(&target_boxes(&scene, "db")[0])).count(),
                3
            );
            assert_eq!(
                shapes::lines(&scene).iter().filter(|line| line.ends == ["api", "db"]).count(),
                wire_count
            );
            assert_eq!(words_at(&scene, "db/1->db/3"), "75 ms +60 ms");
        }
    }
}

#[test]
fn a_saga_figure_has_every_step_and_the_replica_that_failed() {
    let run = labs::run(&with_settings(&checkout(), &[("errors@book/2", "100%")]), 1);
    let failed = run
        .recording
        .operations
        .iter()
        .find(|request| !request.is_success())
        .expect("a failure")
        .arrived;
    let request = run
        .recording
        .operations
        .iter()
        .position(|request| request.arrived == failed)
        .map(|index| index as u32);
    let query = Query { focus: Some(Focus { at: failed, request }), ..Query::from("transaction") };
    let figure = Replay::new(run.plan, run.recording).figure_for(&query, failed).expect("offered");
    let lanes = &drawing::of(&figure).lanes;
    let mut nodes: Vec<_> = lanes.iter().filter_map(|lane| lane.id.split('/').next()).collect();
    nodes.dedup();
    assert_eq!(nodes, ["saga", "pay", "book", "mail"]);
    let failing = lanes.iter().filter(|lane| lane.bars.iter().any(|bar| bar.label.text == "error"));
    assert!(failing.map(|lane| &lane.id).eq(["book/2"]));
    let arrows = &drawing::of(&figure).arrows;
    let committed = lanes
        .iter()
        .position(|lane| lane.bars.iter().any(|bar| bar.label.text == "step committed"));
    assert_eq!(committed, Some(arrows[0].lanes[1] as usize));
}

#[test]
fn labels_stay_in_the_clear_among_an_authors_positions() {
    for seed in (0..28).filter(|seed| seed % 7 < 4) {
        let (mut document, expected) = labelled_design(seed);
        let mut dice = Dice::new(seed.into());
        let plan = runner::plan(&document).expect("a valid design");
        let mut positions = json!({});
        for (node, card) in plan.shape.topology.nodes.iter().zip(draw(&document, 1400.0, &[]).nodes)
        {
            positions[&node.name] =
                json!([card.center().x, card.center().y + 30.0 * dice.uniform()].map(f64::round));
        }
        document.set("positions", positions).expect("valid");
        for width in [680.0, 1400.0] {
            assert_eq!(
                label_problems(&draw(&document, width, &[]).scene, &expected),
                [""; 0],
                "seed {seed} at {width} px: {}",
                document.text()
            );
        }
    }
}
