//! The system figure and the diagram fit their column, keep their nodes in place, and show where those run.

use netsplit_analysis::diagnosis::measure_causes;
use netsplit_base::time::Instant;
use netsplit_labs::presets;
use netsplit_picture::diagram::{Diagram, Marks};
use netsplit_picture::figure::draw_figure;
use netsplit_picture::geometry::{Point, Rect};
use netsplit_picture::layout::Sheet;
use netsplit_picture::scene::Scene;
use netsplit_replay::figures::architecture::blueprint::Blueprint;
use netsplit_replay::figures::system::SYSTEM;
use netsplit_replay::replay::Replay;
use netsplit_scenario::runner::Run;
use netsplit_scenario::scenario::Document;
use netsplit_scenario::scenario::built_in::as_lab;
use netsplit_tests::dice::Dice;
use netsplit_tests::{labs, seeds};
use rayon::prelude::*;
use serde_json::{Value, json};

use super::drawings::playback_query;
use super::{shapes, text_boxes};

const DESIGN_HEIGHT_PER_NODE: f64 = 140.0;

const NAMES: [&str; 10] = [
    "api",
    "cart",
    "search",
    "billing",
    "profiles",
    "inventory",
    "mail",
    "notifications",
    "card-processor",
    "geo",
];

/// A design of `count` nodes in which each calls a few later ones. Every third has two regions, and one of its services crashes.
pub(super) fn seeded_design(seed: u32, count: u32) -> Value {
    let mut dice = Dice::new(seed.into());
    let name = |node: u32| {
        format!(
            "{}{}",
            NAMES[node as usize % NAMES.len()],
            ["", "-v2"][node as usize / NAMES.len() % 2]
        ) + &"x".repeat(node as usize / 20)
    };
    let mut callees = vec![Vec::new(); count as usize];
    for node in 2..count {
        let extra_callers = u32::from(dice.chance(0.35)) + u32::from(dice.chance(0.1));
        for _ in 0..=extra_callers {
            callees[dice.between(1.max(node / 5), (node - 1).min(count * 2 / 3)) as usize]
                .push(node);
        }
    }
    let mut nodes = json!({ "users": { "kind": "client" } });
    for (node, callees) in (0..).zip(&mut callees).skip(1) {
        callees.dedup();
        let calls = callees.iter().map(|callee| json!({ "call": name(*callee) }));
        let steps: Vec<_> = calls.chain([json!({ "work": "1ms" })]).collect();
        let mut config = if callees.is_empty() && node > 1 {
            dice.pick(&[
                json!({ "kind": "store" }),
                json!({ "kind": "store", "replication": { "mode": "raft", "replicas": 3 } }),
            ])
        } else {
            json!({ "kind": "service", "replicas": dice.pick(&[1, 2, 3]), "handlers": { "any": steps } })
        };
        if seed % 3 == 2 {
            config["zones"] =
                dice.pick(&[json!(["home/a"]), json!(["home/a"]), json!(["home/a", "far/a"])]);
        }
        nodes[name(node)] = config;
    }
    json!({
        "v": 1, "duration": "3s", "nodes": nodes,
        "workload": { "users": { "loop": "open", "to": name(1), "rate": "5/s" } },
        "faults": [{ "fault": "crash", "target": name(dice.between(1, count - 1)), "at": "1s" }],
    })
}

/// A finished run that draws both of its pictures.
struct Pictures {
    run: Run,
    replay: Replay,
    blueprint: Blueprint,
    positions: Vec<(String, [f64; 2])>,
}

impl Pictures {
    fn of(document: &Document) -> Self {
        let run = labs::run(document, 1);
        let replay = Replay::new(run.plan.clone(), run.recording.clone());
        measure_causes(&replay, &run);
        Self {
            blueprint: Blueprint::of(document, Some(&run.plan)),
            run,
            replay,
            positions: document.positions(),
        }
    }

    /// The system figure then shows queues and threads.
    fn of_lab(scenario: Value) -> Self {
        Self::of(&as_lab(labs::document(scenario)))
    }

    fn sheet(&self, width: f64) -> Sheet {
        Sheet::document((width, 380.0), &self.run.summary.topology, &self.positions)
    }

    /// The system figure and the diagram, as `netsplit render` draws them for a width.
    fn at(&self, seconds: f64, width: f64) -> [Scene; 2] {
        let at = Instant::from_secs(seconds);
        let topology = &self.run.summary.topology;
        let sheet = self.sheet(width);
        let figure = self.replay.figure(SYSTEM, at).expect("the design has a client");
        let diagram = Diagram::of_design(topology.clone(), self.blueprint.clone(), Vec::new());
        let marks = Marks { interactive: true, ..Marks::default() };
        [
            draw_figure(&figure, &sheet, true).scene,
            diagram.draw(&sheet, &self.replay.frame(at), &marks).scene,
        ]
    }

    fn problems(&self, name: &str, seconds: f64) -> Vec<String> {
        let nodes = self.run.summary.topology.nodes.len();
        let playing = self
            .replay
            .figure_for(&playback_query(SYSTEM), Instant::from_secs(seconds))
            .expect("offered");
        let mut problems = Vec::new();
        for (width, max_height) in
            [(390.0, f64::MAX), (624.0, if nodes <= 5 { 400.0 } else { f64::MAX }), (840.0, 900.0)]
        {
            let frame = draw_figure(&playing, &self.sheet(width), true).scene;
            let scenes = ["figure", "diagram"].into_iter().zip(self.at(seconds, width));
            for (kind, scene) in scenes.chain([("playback", frame)]) {
                let mut found = shapes::problems(&scene);
                // A design has a row for each replica and drops no label, so its height follows its size.
                let max_height = max_height.max(
                    DESIGN_HEIGHT_PER_NODE * nodes as f64 * f64::from(shapes::is_design(&scene)),
                );
                if nodes <= 20 && (scene.width > width || scene.height > max_height) {
                    found.push(format!("it is {} by {}", scene.width, scene.height));
                }
                problems.extend(found.iter().map(|problem| {
                    format!("{name}, {kind} at {seconds} s and {width} px: {problem}")
                }));
            }
        }
        problems
    }
}

/// The centre of the card that has this text.
fn card_center(scene: &Scene, name: &str) -> Point {
    let (_, text) =
        *text_boxes(&scene.elements).iter().find(|(text, _)| *text == name).expect("a whole name");
    shapes::boxes(scene, "f-card")
        .into_iter()
        .find(|card| card.holds(text.center()))
        .expect("a card")
        .center()
}

fn has_text(scene: &Scene, wanted: &str) -> bool {
    text_boxes(&scene.elements).iter().any(|(text, _)| text.contains(wanted))
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn every_lab_fits_its_column() {
    let check = |preset: &presets::Preset| {
        let document = preset.document();
        let pictures = Pictures::of(&document);
        let duration = pictures.run.summary.duration;
        let opening = document.scenario().expect("a lab").first_moment();
        [opening, duration * 0.37, duration * 0.71]
            .map(|at| pictures.problems(preset.id, at))
            .concat()
    };
    let problems: Vec<_> = presets::all().par_iter().flat_map(check).collect();
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn seeded_designs_fit_their_column() {
    let check = |seed: u32| {
        let count = [3, 5, 5, 7, 9, 12, 16, 20, 20, 32][seed as usize % 10];
        let document = labs::document(seeded_design(seed, count));
        Pictures::of(&if seed % 7 < 2 { document } else { as_lab(document) })
            .problems(&format!("seed {seed}"), 2.0)
    };
    let problems: Vec<_> = (0..seeds(60)).into_par_iter().flat_map(check).collect();
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[cfg(not(target_arch = "wasm32"))]
fn graphviz_crossings(run: &Run) -> usize {
    use std::process::{Command, Stdio};

    let calls = run.summary.topology.routes.iter().filter(|route| !route.is_between_peers());
    let edges: Vec<_> = calls.map(|route| format!("{} -> {};", route.from, route.to)).collect();
    let mut dot = Command::new("dot");
    dot.args(["-v", "-Tplain"]).stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::piped());
    let mut dot = dot.spawn().expect("Graphviz is installed");
    let graph = format!("digraph {{ node [shape=box]; {} }}", edges.concat());
    std::io::Write::write_all(&mut dot.stdin.take().expect("a pipe"), graph.as_bytes())
        .expect("dot reads");
    let log = String::from_utf8(dot.wait_with_output().expect("dot ends").stderr).expect("text");
    let count = |line: &str| line.split_once(" crossings")?.0.rsplit(' ').next()?.parse().ok();
    log.lines().rev().find_map(count).expect("dot counts its crossings")
}

#[cfg(not(target_arch = "wasm32"))]
#[test]
#[ignore = "long: cargo xtask test --full"]
fn long_references_graphviz_has_at_most_two_crossings_fewer() {
    let count = |seed: u32| {
        let pictures = Pictures::of(&labs::document(seeded_design(seed * 3, 10 + seed % 11)));
        let ours = pictures.at(2.0, 840.0).map(|scene| shapes::crossings(&shapes::lines(&scene)));
        (seed * 3, ours[0].max(ours[1]), graphviz_crossings(&pictures.run))
    };
    let mut counts: Vec<_> = (0..200).into_par_iter().map(count).collect();
    println!(
        "crossings: {:?}",
        counts.iter().fold((0, 0), |sums, (_, ours, theirs)| (sums.0 + ours, sums.1 + theirs))
    );
    counts.retain(|(_, ours, theirs)| *ours > theirs + 2);
    for (seed, ours, theirs) in &counts {
        println!("{ours} against {theirs}: {}", seeded_design(*seed, 10 + seed / 3 % 11));
    }
    assert_eq!(counts, [] as [(u32, usize, usize); 0]);
}

#[test]
fn nodes_keep_their_places_through_a_fault_in_both_pictures() {
    let mut design = seeded_design(1, 14);
    let with_fault = Pictures::of_lab(design.clone());
    let broken_design = Pictures::of(&labs::document(design.clone()));
    design["faults"] = json!([]);
    design["workload"]["users"]["rate"] = json!("40/s");
    let [healthy, _] = Pictures::of_lab(design.clone()).at(2.0, 840.0);
    let [broken, _] = with_fault.at(2.0, 840.0);
    assert!(
        shapes::boxes(&healthy, "f-card") != shapes::boxes(&broken, "f-card"),
        "the fault opens a card"
    );
    let names = with_fault.run.summary.topology.nodes.iter().map(|node| &node.label);
    for name in names {
        let place = card_center(&healthy, name);
        let cards = shapes::boxes(&broken, "f-card");
        assert!(
            cards.iter().any(|card| card.center() == card_center(&broken, name)
                && card.grown(-13.0).holds(place)),
            "{name}"
        );
    }
    let corners = |scene: Scene| -> Vec<_> {
        shapes::boxes(&scene, "f-card").iter().map(|card| (card.x, card.y)).collect()
    };
    let [_, healthy_diagram] = Pictures::of(&labs::document(design)).at(2.0, 840.0);
    let [before, during] = [0.5, 2.0].map(|at| broken_design.at(at, 840.0).map(corners));
    assert_eq!(before, during);
    assert_eq!(corners(healthy_diagram), during[1]);
}

fn three_regions(faults: &Value) -> Document {
    labs::document(json!({
        "v": 1, "duration": "3s", "faults": faults,
        "nodes": {
            "users": { "kind": "client", "zone": "oslo/a" },
            "app": { "kind": "service", "zone": "oslo/a", "handlers": { "any": [{ "call": "db" }] } },
            "db": { "kind": "store", "zones": ["oslo/a", "lima/a", "pune/a"], "replication": { "mode": "raft", "replicas": 3, "first_leader": 1 } },
        },
        "network": { "regions": { "oslo~lima": "90ms", "oslo~pune": "60ms", "lima~pune": "140ms" } },
        "workload": { "users": { "loop": "open", "to": "app", "rate": "5/s" } },
    }))
}

#[test]
fn regions_enclose_their_replicas_and_a_failed_one_is_shaded() {
    let pictures = Pictures::of(&as_lab(three_regions(
        &json!([{ "fault": "crash", "target": "region:lima", "at": "1s" }]),
    )));
    let texts = [["lima \u{2194} oslo 90 ms", "raft", "leader"], ["90 ms", "Raft", "leader"]];
    for (scene, texts) in pictures.at(2.0, 840.0).into_iter().zip(texts) {
        let frames = shapes::boxes(&scene, "f-zone");
        let frame_of = |wanted: &str| -> Rect {
            let (_, text) = *text_boxes(&scene.elements)
                .iter()
                .find(|(text, _)| *text == wanted)
                .expect("a text");
            *frames.iter().find(|frame| frame.holds(text.center())).expect("a frame")
        };
        for (card, region) in
            [("app", "oslo"), ("db/1", "oslo"), ("db/2", "lima is down"), ("db/3", "pune")]
        {
            assert_eq!(frame_of(card), frame_of(region));
        }
        assert_eq!(frames.len(), 3);
        assert!(texts.iter().all(|text| has_text(&scene, text)));
    }
    let figure = pictures.replay.figure("consensus", Instant::from_secs(2.0)).expect("offered");
    let cluster = netsplit_picture::figure::draw(&figure, 840.0, 380.0);
    assert_eq!(text_boxes(&cluster.elements).iter().filter(|(text, _)| *text == "pune").count(), 1);
}

#[test]
fn an_authors_positions_win() {
    let mut document = three_regions(&json!([]));
    document
        .set("positions", json!({ "users": [500, 0], "app": [250, 120], "db": [0, 60] }))
        .unwrap();
    for scene in Pictures::of(&document).at(2.0, 840.0) {
        let [users, app, store] = ["users", "app", "db"].map(|name| card_center(&scene, name));
        assert!(store.x < app.x && app.x < users.x);
        assert_eq!(shapes::problems(&scene), [""; 0]);
    }
}

#[test]
fn a_large_system_opens_only_the_path_to_its_problem() {
    let pictures = Pictures::of_lab(seeded_design(1, 32));
    let figure = pictures.replay.figure(SYSTEM, Instant::from_secs(2.0)).expect("offered");
    let cards = &netsplit_replay::figures::drawing::of(&figure).cards;
    let open: Vec<_> = cards.iter().filter(|card| !card.is_small).collect();
    assert!(cards.len() == 32 && open.len() < 8 && open.iter().any(|card| card.is_down));
    let [scene, _] = pictures.at(2.0, 840.0);
    assert_eq!(
        shapes::all_elements(&scene.elements)
            .iter()
            .filter(|element| element.class == "p-icon")
            .count(),
        32
    );
}

/// Users call `app`, and it calls a store.
fn service_and_store(app: &Value, store: &Value, faults: &Value) -> Pictures {
    Pictures::of_lab(json!({
        "v": 1, "duration": "40s", "faults": faults,
        "nodes": { "users": { "kind": "client" }, "app": app, "db": store },
        "workload": { "users": { "loop": "open", "to": "app", "rate": "60/s" } },
    }))
}

#[test]
fn a_shared_card_counts_only_the_threads_of_replicas_that_serve() {
    let app = json!({
        "kind": "service", "replicas": 5, "threads": 3, "queue": 10, "cpu": { "cores": 1, "request": 1 },
        "startup": { "boot_time": "60s", "period": "2s", "failures": 60 },
        "autoscale": { "min": 5, "max": 12, "target": "50%" },
        "handlers": { "any": [{ "work": "100ms" }, { "call": "db" }] },
    });
    let pictures = service_and_store(&app, &json!({ "kind": "store" }), &json!([]));
    for (seconds, is_starting) in [(5.0, false), (35.0, true)] {
        let [figure, _] = pictures.at(seconds, 840.0);
        assert!(has_text(&figure, "15 threads"), "at {seconds} s");
        assert_eq!(has_text(&figure, "5 of 10 not ready"), is_starting);
    }
}

#[test]
fn a_callout_counts_the_replicas_that_are_down() {
    let app = json!({ "kind": "service", "handlers": { "any": [{ "call": "db" }] } });
    let store = json!({ "kind": "store", "replication": { "mode": "raft", "replicas": 5, "first_leader": 1 } });
    let crash = |target: &str, at: &str| json!({ "fault": "crash", "target": target, "at": at });
    let faults = json!([crash("db/4", "5s"), crash("db/5", "20s")]);
    let pictures = service_and_store(&app, &store, &faults);
    assert!(has_text(&pictures.at(15.0, 840.0)[0], "db/4 is down"));
    assert!(has_text(&pictures.at(30.0, 840.0)[0], "2 replicas of db are down"));
}

#[test]
fn a_cause_counts_the_replicas_that_are_down() {
    let app =
        json!({ "kind": "service", "replicas": 4, "handlers": { "any": [{ "call": "db" }] } });
    let crash = |target: &str| json!({ "fault": "crash", "target": target, "at": "5s" });
    let faults = json!([crash("app/1"), crash("app/3")]);
    let pictures = service_and_store(&app, &json!({ "kind": "store" }), &faults);
    assert!(has_text(&pictures.at(15.0, 840.0)[0], "2 replicas of app are down, so requests fail"));
}
