//! Every lab opens with a figure and tiles that exist, answers its questions, and draws each of its figures within the sheet.

mod agreement;
mod arrangement;
mod causes;
mod clock;
mod design_labels;
mod drawings;
mod geometry;
mod marks;
mod messages;
mod protocols;
mod request;
mod shapes;
mod system;
mod texts;
mod whole_design;

use netsplit_base::summary::Summary;
use netsplit_base::time::Instant;
use netsplit_labs::presets;
use netsplit_picture::figure;
use netsplit_picture::geometry::Rect;
use netsplit_picture::scene::{Anchor, Element, Shape};
use netsplit_replay::figures::Figure;
use netsplit_replay::replay::Replay;
use netsplit_scenario::scenario::{DIAGRAM, Document, Story};
use netsplit_tests::labs;
use rayon::prelude::*;

/// A phone, a wide embed and the page.
const VIEWPORT_SIZES: [(f64, f64); 3] = [(320.0, 220.0), (680.0, 220.0), (840.0, 380.0)];

/// Every line of text, with the box that its letters cover.
fn text_boxes(elements: &[Element]) -> Vec<(&str, Rect)> {
    let mut boxes = Vec::new();
    for element in elements {
        boxes.extend(text_boxes(element.children()));
        if let Shape::Text { at, anchor, face, content } = &element.shape
            && !content.is_empty()
        {
            let mut attributes = element.attributes().into_iter();
            let size = attributes.find(|(name, _)| *name == "font-size");
            let height = size.map_or(face.size(), |(_, size)| size.parse().expect("a number"));
            let width = face.width(content) * height / face.size();
            let left = match anchor {
                Anchor::Start => at.x,
                Anchor::Middle => at.x - width / 2.0,
                Anchor::End => at.x - width,
            };
            boxes.push((content.as_str(), Rect::new(left, at.y - 0.8 * height, width, height)));
        }
    }
    boxes
}

/// The lines of a figure's callout that are cut on a phone, in an embed or on the page.
pub(crate) fn cut_callout_lines(shown: &Figure) -> Vec<String> {
    let at_size = |(width, height)| {
        let problems = callout_problems(&figure::draw(shown, width, height).elements);
        problems.into_iter().map(move |problem| format!("{width}x{height}: {problem}"))
    };
    VIEWPORT_SIZES.into_iter().flat_map(at_size).collect()
}

fn callout_problems(layers: &[Element]) -> Vec<String> {
    let lines = text_boxes(layers.last().expect("the top layer").children()).into_iter();
    lines
        .filter(|(line, rect)| line.ends_with('…') || rect.y < 0.0)
        .map(|(line, _)| format!("the callout is cut: {line}"))
        .collect()
}

fn drawing_problems(shown: &Figure) -> Vec<String> {
    let mut problems = Vec::new();
    if shown.description.trim().is_empty() {
        problems.push("no description".to_owned());
    }
    // The page's worker sends figures in a format that does not allow skipped fields.
    let encoded_figure = postcard::to_vec(shown).expect("a figure is plain data");
    if postcard::from_bytes::<Figure>(&encoded_figure).is_err() {
        problems.push("the page cannot decode it".to_owned());
    }
    for (width, height) in VIEWPORT_SIZES {
        let scene = figure::draw(shown, width, height);
        let mut report = |problem: &str| problems.push(format!("{width}x{height}: {problem}"));
        for problem in callout_problems(&scene.elements) {
            report(&problem);
        }
        // SVG text prints NaN as 0, so the scene itself is inspected.
        if format!("{scene:?}").contains("NaN") {
            report("a number is NaN");
        }
        let texts = text_boxes(&scene.elements);
        if texts.is_empty() {
            report("no text");
        }
        // In the smallest box, a system may be wider, and the page scrolls it.
        let max_width = if (width, height) == figure::SMALLEST { scene.width } else { width };
        for (text, rect) in texts {
            let is_in_bounds = rect.x >= 0.0
                && rect.y >= 0.0
                && rect.right() <= max_width
                && rect.bottom() <= scene.height;
            if rect.height < if width < 480.0 { 11.0 } else { 13.0 } {
                report(&format!("{text:?} is only {} pixels high", rect.height));
            }
            if !is_in_bounds {
                report(&format!("{text:?} leaves the sheet: {rect:?}"));
            }
        }
    }
    problems
}

/// Each button of a figure names a process or connection that a network partition can hit.
fn target_problems(document: &Document, shown: &Figure) -> Vec<String> {
    let mut document = document.clone();
    let mut has_process = false;
    let scene = figure::draw_interactive(shown, 840.0, 380.0);
    for element in scene.elements.iter().flat_map(Element::children) {
        if let Shape::Group(group) = &element.shape
            && let Some(("data-part", part)) = &group.data
        {
            let endpoints: Vec<_> = part.split("->").map(|end| [end]).collect();
            has_process |= endpoints.len() == 1;
            document.intervene(serde_json::json!({ "fault": "cut", "at": "0s", "from": endpoints[0], "to": endpoints.get(1) }));
        }
    }
    match netsplit_scenario::runner::plan(&document) {
        Err(issues) => vec![issues.to_string()],
        Ok(_) if has_process => Vec::new(),
        Ok(_) => vec!["no process to act on".to_owned()],
    }
}

fn text_problems(story: &Story, summary: &Summary) -> Vec<String> {
    let mut problems = Vec::new();
    for tile in &story.tiles {
        let value = summary.metric(tile).and_then(|metric| metric.value);
        if !value.is_some_and(f64::is_finite) {
            problems.push(format!("the tile {tile} has no value"));
        }
    }
    for step in &story.tries.0 {
        if step.says.contains('?') && step.answer.trim().is_empty() {
            problems.push(format!("no answer to {:?}", step.says));
        }
    }
    problems
}

fn has_figure(replay: &Replay, id: &str) -> bool {
    id == DIAGRAM || replay.figure(id, Instant::from_secs(0.0)).is_some()
}

fn lab_problems(document: &Document) -> Vec<String> {
    let run = labs::run(document, 1);
    let scenario = document.scenario().expect("a lab is valid");
    let story = &scenario.story;
    let mut problems = text_problems(story, &run.summary);
    let replay = Replay::new(run.plan, run.recording);
    if !has_figure(&replay, &story.figure) {
        problems.push(format!("the figure {} does not exist", story.figure));
    }
    for name in replay.figures() {
        // Each request figure simulates the run again. The suite `request` covers the other selections.
        if name.matches("request") && name.id != "request:notable" {
            continue;
        }
        for at in [0.0, scenario.first_moment(), scenario.duration.as_secs()] {
            let figure_problems = match replay.figure(&name.id, Instant::from_secs(at)) {
                Some(shown) if at > 0.0 => {
                    [drawing_problems(&shown), target_problems(document, &shown)].concat()
                }
                Some(shown) => drawing_problems(&shown),
                None => vec!["listed, but missing".to_owned()],
            };
            let with_location = |problem| format!("{} at {at} s: {problem}", name.id);
            problems.extend(figure_problems.into_iter().map(with_location));
        }
    }
    problems
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn every_lab_has_its_figures_tiles_and_answers() {
    let check = |preset: &presets::Preset| {
        let problems = lab_problems(&preset.document()).into_iter();
        let with_lab_id = |problem| format!("{}: {problem}", preset.id);
        problems.map(with_lab_id).collect::<Vec<_>>()
    };
    let problems: Vec<_> = presets::all().par_iter().flat_map(check).collect();
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}
