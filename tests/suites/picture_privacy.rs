//! A picture holds only what it shows: no key of a labelled part, no price and no disabled fault.

use netsplit_formats::block::Block;
use netsplit_labs::link::Link;
use netsplit_labs::presets;
use netsplit_picture::export::Renderer;
use netsplit_picture::poster::Poster;
use netsplit_picture::scene::{Element, Scene};
use netsplit_picture::stage::Stage;
use netsplit_picture::stage::panel::run_link;
use netsplit_picture::stage::picture::Framing;
use netsplit_picture::svg;
use netsplit_replay::figures;
use netsplit_scenario::runner;
use netsplit_scenario::scenario::{DIAGRAM, Document};
use netsplit_session::screen::lesson::Venue;
use netsplit_session::session::simple_view::is_slider;
use rayon::prelude::*;
use serde_json::{Value, json};

use crate::sample::{Sample, property_test};

/// Every key has the first, every price the second, and the disabled fault the third.
const SECRETS: [&str; 3] = ["secret", "7654", "3.917"];

/// The parts that all designs share. `BACKEND` stands for the nodes behind the service.
const DESIGN: &str = "
v: 1
title: Shop
duration: 6s
nodes:
  secret-users: { kind: client, label: Shoppers }
  secret-lb: { kind: balancer, label: Proxy, to: secret-app }
  secret-app:
    kind: service
    label: Orders
    replicas: 2
    price: $7654
    handlers: { any: [{ work: exp(5ms) }, STEP] }
BACKEND
calls:
  secret-users->secret-lb: { timeout: 1s }
  secret-lb->secret-app: { timeout: 400ms, retry: { attempts: 2 }, breaker: {} }
workload:
  secret-users: { loop: open, to: secret-lb, rate: 30/s, mix: { reads: 60% } }
faults:
  - { name: secret-crash, fault: crash, target: secret-db, at: 2s, duration: 1s }
  - { name: secret-slow, fault: slow, target: secret-app/1, factor: 30, at: 2.2s, duration: 2s }
  - { name: secret-drill, fault: pause, target: secret-app, at: 3.917s, duration: 1s, enabled: false }
controls:
  - { name: secret-attempts, label: Attempts, path: calls.secret-lb->secret-app.retry.attempts, from: 1, to: 2 }
slos: [availability >= 99.9%, p99 <= 100ms]
";

/// The service's last step, and the nodes that it needs.
const BACKENDS: [(&str, &str); 6] = [
    (
        "{ cached: secret-cache, load: [{ call: secret-db }] }",
        "secret-cache: { kind: cache, label: Redis, ttl: 1s }
  secret-db: { kind: store, label: Database, price: $7654 }",
    ),
    (
        "{ call: secret-db }",
        "secret-db: { kind: store, label: Database, replication: { mode: leader-follower, replicas: 3, reads: any } }",
    ),
    (
        "{ call: secret-db }",
        "secret-db: { kind: store, label: Database, replication: { mode: quorum, replicas: 3, read: 1, write: 1 } }",
    ),
    (
        "{ call: secret-db }",
        "secret-db: { kind: store, label: Database, replication: { mode: raft, replicas: 3 } }",
    ),
    (
        "{ publish: placed, to: secret-broker }",
        "secret-broker: { kind: broker, label: Kafka, topics: { placed: { to: [secret-db] } } }
  secret-db: { kind: service, label: Mailer }",
    ),
    (
        "{ call: secret-saga }",
        "secret-saga: { kind: orchestrator, label: Checkout, steps: [{ call: secret-stock, compensate: secret-stock }, { call: secret-db }] }
  secret-stock: { kind: service, label: Stock }
  secret-db: { kind: service, label: Payments }",
    ),
];

fn design((step, backend): (&str, &str)) -> String {
    DESIGN.replace("STEP", step).replace("BACKEND", &format!("  {backend}"))
}

fn link_of(block: &str) -> Link {
    Block::parse(block).unwrap().resolve("", &[]).unwrap().link
}

/// Each figure and chart, as `render` saves it.
fn single_pictures(link: &Link) -> Vec<(String, Scene)> {
    let run = run_link(link).unwrap();
    let renderer = Renderer::new(&link.document, &run, None, None).unwrap();
    let ids = figures::names(&run.plan).into_iter().map(|name| name.id).chain([DIAGRAM.to_owned()]);
    let mut scenes = Vec::new();
    for id in ids {
        let times = [0.15, 0.42, 0.8].map(|fraction| fraction * run.summary.duration);
        scenes.extend(times.map(|at| (id.clone(), renderer.figure(&id, at).unwrap())));
    }
    for chart in &run.summary.charts {
        scenes.push((chart.id.clone(), renderer.chart(&chart.id, Some(2.5)).unwrap()));
    }
    scenes
}

/// The whole screen of a block: as a still, an animation, a drag and posters.
fn screen_files(block: &str) -> Vec<String> {
    let stage = Stage::of(&link_of(block), Venue::Lesson, &run_link).unwrap();
    let controls = stage.controls();
    let framing =
        Framing { controls: &controls, is_figure_alone: false, width: None, widens: true };
    let times = [stage.still(), stage.playback((1.0, 4.0), 4)];
    let mut pictures = Vec::from(times.map(|times| stage.picture(framing, &times).unwrap()));
    if let Some(slider) = controls.iter().find(|it| is_slider(it) && it.name == "secret-attempts") {
        pictures.extend(stage.drag(slider, framing, &run_link).unwrap().pictures);
    }
    let poster = Poster::of(&Block::parse(block).unwrap().resolve("", &[]).unwrap()).unwrap();
    let posters = poster.files().unwrap().map(|(_, file)| file);
    pictures.iter().map(|picture| picture.to_svg(None, 1.0)).chain(posters).collect()
}

/// The surroundings of the first secret in a file.
fn leak(file: &str) -> Option<String> {
    let file = file.to_lowercase();
    Some(surroundings(&file, SECRETS.iter().find_map(|secret| file.find(secret))?))
}

fn surroundings(file: &str, at: usize) -> String {
    let bytes = &file.as_bytes()[at.saturating_sub(60)..file.len().min(at + 60)];
    String::from_utf8_lossy(bytes).replace('\n', " ")
}

#[test]
fn no_figure_or_chart_holds_a_secret() {
    let scenes =
        BACKENDS.into_iter().flat_map(|backend| single_pictures(&link_of(&design(backend))));
    let leaks =
        scenes.filter_map(|(id, scene)| Some(format!("{id}: {}", leak(&svg::to_text(&scene))?)));
    assert_eq!(leaks.collect::<Vec<_>>(), [""; 0]);
}

/// Renames a node wherever a name, a call or a target has its key.
fn rename_node(value: &mut Value, parent: &str, key: &str) {
    const OTHER_NAMES: [&str; 6] = ["kind", "mode", "label", "title", "zone", "zones"];
    let renamed = |text: &str| -> String {
        let ends = text.split("->").map(|end| {
            let words = end.split_inclusive(['/', ':', '+', '.']);
            let word = |word: &str| {
                if word.trim_end_matches(['/', ':', '+', '.']) == key {
                    format!("secret-{word}")
                } else {
                    word.to_owned()
                }
            };
            words.map(word).collect::<String>()
        });
        ends.collect::<Vec<_>>().join("->")
    };
    match value {
        Value::String(text) if !OTHER_NAMES.contains(&parent) => *text = renamed(text),
        Value::Array(items) => items.iter_mut().for_each(|item| rename_node(item, parent, key)),
        Value::Object(entries) => {
            let has_node_keys =
                ["nodes", "workload", "calls", "links", "positions"].contains(&parent);
            for (name, mut entry) in std::mem::take(entries) {
                rename_node(&mut entry, &name, key);
                entries.insert(if has_node_keys { renamed(&name) } else { name }, entry);
            }
        }
        _ => {}
    }
}

/// A lab's design, with a label and a secret key for each node that can be renamed.
fn with_secret_keys(lab: &Document) -> Document {
    let mut design = lab.value().clone();
    let prose = [
        "id",
        "story",
        "claims",
        "controls",
        "sliders",
        "immune_to",
        "introduction",
        "opening",
        "question",
    ];
    design.as_object_mut().unwrap().retain(|key, _| !prose.contains(&key.as_str()));
    for (number, key) in lab.value()["nodes"].as_object().unwrap().keys().enumerate() {
        let mut candidate = design.clone();
        candidate["nodes"][key]["label"] = format!("Part {number}").into();
        rename_node(&mut candidate, "", key);
        if Document::from_value(candidate.clone()).is_ok_and(|it| runner::plan(&it).is_ok()) {
            design = candidate;
        }
    }
    Document::from_value(design).unwrap()
}

property_test!(no_figure_or_chart_of_a_lab_holds_a_key);

fn no_figure_or_chart_of_a_lab_holds_a_key(sample: Sample) {
    let labs = sample.select(presets::all());
    let designs = labs.iter().map(|lab| (lab, with_secret_keys(&lab.document())));
    let designs: Vec<_> = designs.filter(|(_, design)| design.text().contains("secret-")).collect();
    assert!(designs.len() * 10 >= labs.len() * 9, "only {} labs have a secret", designs.len());
    let leaks = designs.into_par_iter().flat_map_iter(|(lab, design)| {
        single_pictures(&Link::to(design)).into_iter().filter_map(|(id, scene)| {
            let file = svg::to_text(&scene).to_lowercase();
            Some(format!("{} {id}: {}", lab.id, surroundings(&file, file.find("secret-")?)))
        })
    });
    let leaks: Vec<_> = leaks.collect();
    assert!(leaks.is_empty(), "{}", leaks.join("\n"));
}

fn check_screens(backends: &[(&str, &str)]) {
    let screens = [
        "",
        "figure: diagram",
        "view: charts",
        "sliders: [secret-attempts, nodes.secret-app.replicas, calls.secret-lb->secret-app.timeout]",
        "set: { latency@secret-lb->secret-app/2: 90ms, errors@secret-app: 5% }\nscreen: { changed-from: .errors@secret-app=0%25 }",
        "compare: { Now: {}, Once: { secret-attempts: 1 } }",
    ];
    let mut leaks = Vec::new();
    for (backend, keys) in backends.iter().flat_map(|backend| screens.map(|keys| (backend, keys))) {
        let files = screen_files(&(design(*backend) + keys));
        assert!(files.len() >= 4 && files[0].contains("Shop"));
        leaks
            .extend(files.iter().find_map(|file| leak(file)).map(|text| format!("{keys}: {text}")));
    }
    assert_eq!(leaks, [""; 0]);
}

#[test]
fn no_screen_or_poster_holds_a_secret() {
    check_screens(&BACKENDS[..1]);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn nor_does_one_of_any_other_backend() {
    check_screens(&BACKENDS[1..]);
}

#[test]
fn the_names_of_the_sides_of_a_race_hold_no_secret() {
    let link = link_of(&design(BACKENDS[0]));
    for (path, value) in [
        ("nodes.secret-app.replicas", json!(3)),
        ("nodes.secret-spare", json!({ "kind": "store", "label": "Spare" })),
        ("calls.secret-lb->secret-app.timeout", json!("20ms")),
        ("faults.0.enabled", json!(false)),
        ("faults.1.target", json!("secret-app/2")),
    ] {
        let mut rival = link.document.clone();
        rival.set(path, value).unwrap();
        let race = link.clone().compared_with(&rival, 1);
        let stage = Stage::of(&race, Venue::Lesson, &run_link).unwrap();
        let framing = Framing { controls: &[], is_figure_alone: false, width: None, widens: true };
        let file = stage.picture(framing, &stage.still()).unwrap().to_svg(None, 1.0);
        assert_eq!(leak(&file), None, "{path}");
    }
}

fn drawn_texts(elements: &[Element]) -> Vec<&str> {
    let texts =
        elements.iter().flat_map(|it| it.text().into_iter().chain(drawn_texts(it.children())));
    texts.collect()
}

#[test]
fn the_description_of_an_architecture_has_only_the_numbers_that_are_drawn() {
    let numbers = |text: &str| -> Vec<String> {
        let words = text.split(|letter: char| !letter.is_ascii_digit());
        words.filter(|word| !word.is_empty()).map(str::to_owned).collect()
    };
    let mut scenes = single_pictures(&link_of(&design(BACKENDS[0])));
    scenes.retain(|(id, _)| id == DIAGRAM || id.starts_with("system:"));
    assert_eq!(scenes.len(), 6);
    for (_, scene) in scenes {
        assert_eq!(numbers(&scene.label), numbers(&drawn_texts(&scene.elements).join(" ")));
        assert!(scene.label.contains("Proxy \u{2192} Orders"), "{}", scene.label);
    }
}

#[test]
fn the_chart_of_a_screen_names_each_incident() {
    let link = link_of(&design(BACKENDS[0]));
    let run = run_link(&link).unwrap();
    let incidents: Vec<_> =
        run.summary.faults.iter().filter(|fault| fault.is_ever_active()).collect();
    assert_eq!(incidents.len(), 2);
    let file = &screen_files(&design(BACKENDS[0]))[0];
    let (_, chart) = file.split_once("p-scene p-chart").unwrap();
    for incident in incidents {
        assert!(chart.contains(&format!(">{}</text>", incident.label)), "{}", incident.label);
    }
}
