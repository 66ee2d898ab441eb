//! Each beat of a written text lies in its loop, and names marks that are drawn there.

use netsplit_analysis::experiment::validate_tries;
use netsplit_labs::presets;
use netsplit_labs::subject::Subject;
use netsplit_replay::figures::beats::{Beats, Prominence};
use netsplit_replay::figures::drawing::Style;
use netsplit_replay::figures::{Figure, drawing};
use netsplit_scenario::scenario::Document;
use netsplit_scenario::scenario::lesson::Lesson;
use netsplit_session::finding::{Finder, FindingOptions};
use rayon::prelude::*;
use serde_json::{Value, json};

use super::findings::{Screen, custom_design};

fn problems(screen: &Screen) -> Vec<String> {
    let clip = &screen.finding.clip;
    let mut problems = Vec::new();
    for ((beat, figure), number) in clip.beats().iter().zip(&screen.beat_figures).zip(1..) {
        if !clip.includes(beat.at) {
            problems.push(format!("beat {number} is outside the loop {:?}", clip.range));
        }
        let undrawn =
            beat.parts.iter().filter(|part| beat.marks_of(part, drawing::of(figure)).is_empty());
        problems.extend(undrawn.map(|part| format!("beat {number} highlights nothing of {part}")));
    }
    if screen.beat_figures.is_empty() {
        problems.push("no beat has a figure".to_owned());
    }
    problems
}

fn lab_problems(id: &str, lab: &Document) -> Vec<String> {
    let mut finder = Finder::default();
    let mut screens = Vec::new();
    if !Lesson::of_opening(lab).beats.is_empty() {
        let brief = FindingOptions::about(Subject::Written(None));
        screens.push((0, Screen::with_brief(&mut finder, lab, None, &brief)));
    }
    let steps = 0..lab.scenario().expect("a lab").story.tries.0.len() as u32;
    for index in steps.filter(|index| !Lesson::of(lab, *index as usize).beats.is_empty()) {
        screens.push((index + 1, Screen::of_step_with(&mut finder, lab, index, true)));
    }
    let described = screens.iter().flat_map(|(number, screen)| {
        problems(screen).into_iter().map(move |problem| format!("{id}, step {number}: {problem}"))
    });
    described.collect()
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn every_beat_highlights_each_of_its_parts() {
    let problems: Vec<_> =
        presets::all().par_iter().flat_map(|lab| lab_problems(lab.id, &lab.document())).collect();
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn every_lab_on_a_path_opens_with_beats() {
    for id in presets::learning_paths().iter().flat_map(|path| path.labs) {
        let lab = presets::find(id).expect("a lab").document();
        assert!(Lesson::of_opening(&lab).beats.len() > 1, "{id}");
    }
}

/// A service that crashes at 4 s, and a step with these keys.
fn design_with(step: &Value) -> Result<Document, String> {
    let nodes = json!({ "front": { "kind": "service" }, "idle": { "kind": "service" } });
    let mut document = custom_design(nodes, "20/s", &[]);
    document.intervene(json!({ "fault": "crash", "target": "front", "at": "4s" }));
    document.set("story.tries", json!([step])).map_err(|issues| issues.to_string())?;
    validate_tries(&document).map_err(|issues| issues.to_string())?;
    Ok(document)
}

fn beat(at: &str, parts: &[&str]) -> Value {
    json!({ "text": "It is down.", "at": at, "parts": parts })
}

fn at_beat(screen: &Screen, index: usize) -> Figure {
    let beats = Beats { list: screen.finding.clip.beats().to_vec(), current: Some(index) };
    beats.applied_to(&screen.beat_figures[index]).expect("the beat names a mark")
}

#[test]
fn playback_holds_at_each_beat_and_the_figure_dims_the_rest() {
    let long_clause = json!({ "text": (["word"; 12].join(" ")), "at": "4.5s", "parts": ["users"] });
    let step =
        json!({ "text": "Why?", "at": "3s", "beats": [beat("4.01s", &["front"]), long_clause] });
    let document = design_with(&step).unwrap();
    assert!(document.scenario().unwrap().story.tries.0[0].answer.starts_with("It is down. word"));
    let screen = Screen::of_step_with(&mut Finder::default(), &document, 0, true);
    let rests = screen.finding.clip.rests();
    assert_eq!(
        rests.iter().map(|rest| (rest.at, rest.seconds)).collect::<Vec<_>>(),
        [(4.01, 2.0), (4.5, 3.0)]
    );
    assert_eq!([problems(&screen), screen.rest_problems.clone()].concat(), [""; 0]);
    for (index, named) in ["front", "users"].into_iter().enumerate() {
        let figure = at_beat(&screen, index);
        for card in &drawing::of(&figure).cards {
            let expected = if card.id == named { Prominence::Named } else { Prominence::Dimmed };
            assert_eq!(card.prominence, expected, "{}", card.id);
        }
        let svg =
            netsplit_picture::svg::to_text(&netsplit_picture::figure::draw(&figure, 840.0, 380.0));
        assert_eq!((svg.contains("f-dimmed"), svg.matches("f-beat").count()), (true, 1));
    }
}

#[test]
fn a_part_that_is_not_drawn_is_detected() {
    let step = json!({ "text": "Why?", "figure": "request", "beats": [beat("3s", &["idle"])] });
    let screen =
        Screen::of_step_with(&mut Finder::default(), &design_with(&step).unwrap(), 0, true);
    assert!(problems(&screen).contains(&"beat 1 highlights nothing of idle".to_owned()));
}

#[test]
fn invalid_beats_are_refused() {
    let valid = beat("4s", &["front"]);
    for (step, expected) in [
        (
            json!({ "beats": [valid], "answer": "No." }),
            "answer: expected either `answer` or `beats`",
        ),
        (
            json!({ "beats": [valid], "moment": "4s" }),
            "moment: expected either `moment` or `beats`",
        ),
        (json!({ "beats": [valid, valid] }), "beats.1.at: expected a time after 4s, found 4s"),
        (json!({ "beats": [valid, valid, valid, valid] }), "expected at most 3 beats, found 4"),
        (
            json!({ "beats": [beat("11s", &["front"])] }),
            "beats.0.at: expected a time within the run",
        ),
        (json!({ "beats": [beat("4s", &[])] }), "beats.0.parts: expected a node"),
        (json!({ "beats": [beat("4s", &["users->frnot"])] }), "frnot"),
    ] {
        let mut step = step;
        step["text"] = json!("Why?");
        let problem = design_with(&step).unwrap_err();
        assert!(problem.contains(expected), "{problem}");
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_lone_abort_is_red_and_its_lost_commits_are_one_arrow() {
    let figure = at_beat(&Screen::of_answer("two-phase-commit", 7), 1);
    let drawn = drawing::of(&figure);
    let bars = drawn
        .lanes
        .iter()
        .flat_map(|lane| &lane.bars)
        .chain(drawn.arrows.iter().map(|arrow| &arrow.bar));
    let named =
        bars.filter(|bar| bar.prominence == Prominence::Named && !bar.label.text.is_empty());
    assert_eq!(
        named
            .map(|bar| (bar.label.text.as_str(), bar.label.style == Style::Bad))
            .collect::<Vec<_>>(),
        [("in doubt, locked", false), ("aborted", true), ("commit \u{d7}3", false)]
    );
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_step_that_cures_a_harm_shows_an_operation_that_had_it() {
    for (id, number) in [("quorum", 8), ("multi-leader", 4), ("out-of-order-events", 2)] {
        let lab = presets::find(id).expect("a lab").document();
        let before = netsplit_session::finding::step_comparison(&lab, number - 1).unwrap();
        let brief = FindingOptions { step: Some(number - 1), ..FindingOptions::default() };
        let harmed = Screen::with_brief(&mut Finder::default(), &before, None, &brief).still_frame;
        let cured = Screen::of_answer(id, number).still_frame;
        assert_eq!(harmed.focus, cured.focus, "{id}");
        let is_harmed = |frame: &drawing::Drawing| {
            frame
                .lanes
                .iter()
                .flat_map(|lane| &lane.bars)
                .any(|bar| bar.label.style == Style::Bad && bar.from >= bar.to)
        };
        assert_eq!([&harmed, &cured].map(is_harmed), [true, false], "{id}");
    }
}
