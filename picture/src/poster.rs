//! Posters: the opening scene of an embedded block as an SVG animation. A page shows the poster until the engine runs.

use std::fmt::Write as _;

use netsplit_base::params::{Issue, Issues};
use netsplit_formats::block::Resolved;
use netsplit_formats::internal::variant_document;
use netsplit_model::internal::{View, ViewStep, reference_run};
use netsplit_model::link::Link;
use netsplit_replay::internal::Highlight;
use netsplit_replay::internal::drawing::TimeMap;
use netsplit_scenario::internal::{DIAGRAM, Lesson, question, value_text};
use netsplit_scenario::runner::{self, Run};
use netsplit_scenario::scenario::Document;
use netsplit_session::internal::{
    Callout, Clip, Differences, RaceKind, Screen, Venue, step_document, step_rival,
};

use crate::export::{Renderer, scale_to_fit};
use crate::geometry::Point;
use crate::linked::{LinkedScreen, Side, available_figure, still_query};
use crate::scene::{Anchor, Element, Scene};
use crate::svg;
use crate::typography::Face;

/// The number of frames in a poster: six seconds of animation.
const FRAME_COUNT: usize = 48;

/// The panel sizes in pixels. A block that compares designs has a narrow panel for each design.
const WIDE_SIZE: (f64, f64) = (680.0, 300.0);
const NARROW_SIZE: (f64, f64) = (340.0, 260.0);
const CAPTION_HEIGHT: f64 = 28.0;
const MARGIN: f64 = 12.0;
const LINE_HEIGHT: f64 = 17.0;

/// The largest factor by which a small diagram is enlarged.
const MAX_SCALE: f64 = 1.15;

/// The runs that a block opens with, and the times to draw.
pub struct Poster {
    panels: Vec<Panel>,
    frame_times: Vec<f64>,
    clip: Clip,
    /// The index in `frame_times` of the frame that is shown when animation is off.
    still_frame_index: usize,
    has_captions: bool,
    view: View,
    /// The text above the figure; empty if the poster leaves it out.
    statement: String,
    callout: Callout,
}

struct Panel {
    name: String,
    /// The headline metric with its value.
    headline_metric: String,
    document: Document,
    run: Run,
    content: PanelContent,
    highlight: Highlight,
}

enum PanelContent {
    Figure(String),
    Chart(String),
}

impl Poster {
    /// Runs each design of a block, as the embed does when it opens.
    ///
    /// # Errors
    /// If a design cannot be planned.
    pub fn of(block: &Resolved) -> Result<Self, Issues> {
        let link = &opening_link(block)?;
        let view = View::read(&link.view);
        let (kind, designs) = sides(block, link, &view)?;
        let runs = designs.iter().map(|(_, document, seed)| runner::run(document, *seed));
        let runs = runs.collect::<Result<Vec<_>, _>>()?;
        let side = |((name, document, seed), run)| Side { name, document, seed, run };
        let named = designs.iter().map(|(name, document, seed)| (name.as_str(), document, *seed));
        let sides: Vec<_> = named.zip(&runs).map(side).collect();
        let venue = if block.steps > 0 { Venue::Quiz } else { Venue::Lesson };
        let LinkedScreen { screen, finding, speed } = LinkedScreen::of(link, &sides, kind, venue)?;
        let panel = |((name, document, _), run)| Panel::new((name, run, document), link, &screen);
        let mut panels: Vec<_> = designs.into_iter().zip(runs).map(panel).collect();
        if let [only] = &mut panels[..] {
            only.highlight = finding.highlight().clone();
        }
        let clip = &finding.clip;
        let (from, to) = finding.clip.range;
        let autoplays = link.shown("autoplay").map_or(link.at.is_none(), |value| value == "1");
        let instants = if autoplays && from < to {
            speed.instants((from, to), FRAME_COUNT)
        } else {
            vec![link.at.unwrap_or(clip.still)]
        };
        let poster = Self {
            panels,
            still_frame_index: instants
                .partition_point(|at| *at < clip.still)
                .min(instants.len() - 1),
            frame_times: instants,
            clip: finding.clip,
            has_captions: true,
            view,
            statement: screen.statement.text(),
            callout: screen.callout,
        };
        let hides_statement = block.hide.iter().any(|part| part == "sentence");
        Ok(if hides_statement { poster.without_statement() } else { poster })
    }

    /// The text above the figure.
    pub fn statement(&self) -> &str {
        &self.statement
    }

    /// Leaves out the statement, and so draws the callout that would repeat it.
    fn without_statement(self) -> Self {
        let callout =
            if self.callout == Callout::OnTopic { Callout::OnTopic } else { Callout::All };
        Self { statement: String::new(), callout, ..self }
    }

    /// Leaves out the names, numbers and statement above the figures.
    #[must_use]
    pub fn without_captions(self) -> Self {
        Self { has_captions: false, ..self.without_statement() }
    }

    /// The poster for a text column and for a phone, each as `(file name suffix, SVG text)`. The URL fragment `#still` turns the animation off.
    /// `#dark` and `#dark-still` select the dark theme.
    ///
    /// # Errors
    /// If a run was truncated, or lacks the block's chart.
    pub fn files(&self) -> Result<[(&'static str, String); 2], Issue> {
        let wide_svg = match self.panels.len() {
            1 => self.draw(WIDE_SIZE, 1),
            _ => self.draw(NARROW_SIZE, 2),
        };
        Ok([(".svg", wide_svg?), (".narrow.svg", self.draw(NARROW_SIZE, 1)?)])
    }

    fn draw(&self, size: (f64, f64), columns: usize) -> Result<String, Issue> {
        let has_captions = self.has_captions
            && self.panels.iter().any(|panel| panel.name.len() + panel.headline_metric.len() > 0);
        let statement = paragraph(&self.statement, size.0 * columns as f64);
        let caption_height = if has_captions { CAPTION_HEIGHT } else { 0.0 };
        // The statement of a race stands above all sides, and that of one run below its number.
        let is_race = self.panels.len() > 1;
        let heading = if is_race { statement.height } else { 0.0 };
        let top = caption_height + statement.height - heading;
        let rows = self.panels.len().div_ceil(columns);
        let (width, height) = (size.0 * columns as f64, heading + (top + size.1) * rows as f64);
        let mut out = format!(
            "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{width}\" height=\"{height}\" viewBox=\"0 0 {width} {height}\">\
             <rect class=\"p-ground\" width=\"{width}\" height=\"{height}\"/>\n"
        );
        let mut write_translated = |(x, y): (f64, f64), svg: &str| {
            let _ = writeln!(out, "<g transform=\"translate({x:.1} {y:.1})\">{svg}</g>");
        };
        let sides = self.panels.iter().filter(|_| is_race);
        let still = self.frame_times[self.still_frame_index];
        let axes: Vec<_> = sides.filter_map(|side| side.axis(&self.clip, still)).collect();
        if !self.statement.is_empty() {
            let y = if is_race { 0.0 } else { caption_height };
            write_translated((0.0, y), &svg::to_text(&statement));
        }
        for (index, panel) in self.panels.iter().enumerate() {
            let (x, y) = (
                size.0 * (index % columns) as f64,
                heading + (top + size.1) * (index / columns) as f64,
            );
            if has_captions {
                write_translated((x, y), &svg::to_text(&panel.caption(size.0)));
            }
            let frames = panel.render_frames(size, self, &axes)?;
            let Scene { width, height, .. } = frames[self.still_frame_index];
            let scale = scale_to_fit((width, height), Some(size.0), Some(size.1)).min(MAX_SCALE);
            let corner =
                (x + (size.0 - width * scale) / 2.0, y + top + (size.1 - height * scale) / 2.0);
            write_translated(corner, &svg::file(&frames, self.still_frame_index, None, scale));
        }
        Ok(svg::with_fragments(&(out + "</svg>")))
    }
}

/// Breaks a text into lines. The scene is as tall as they need.
fn paragraph(text: &str, width: f64) -> Scene {
    let mut lines: Vec<String> = Vec::new();
    for word in text.split_inclusive(' ') {
        match lines.last_mut() {
            Some(line) if Face::Detail.width(&[line, word].concat()) <= width - 2.0 * MARGIN => {
                line.push_str(word);
            }
            _ => lines.push(word.to_owned()),
        }
    }
    let mut scene = Scene::new("", width, LINE_HEIGHT * lines.len() as f64);
    for (index, line) in lines.iter().enumerate() {
        let at = Point::new(MARGIN, LINE_HEIGHT * (index as f64 + 0.5));
        scene.push(Element::words("", Face::Detail, at, Anchor::Start, line));
    }
    scene
}

/// The name, the scenario and the seed of a side.
type Entrant = (String, Document, u32);

/// The sides of the block's race, of the link's or of the step's, or else the one design.
fn sides(block: &Resolved, link: &Link, view: &View) -> Result<(RaceKind, Vec<Entrant>), Issues> {
    let design = &link.document;
    if !block.variants.is_empty() {
        let sides = block.variants.iter().map(|variant| {
            Ok((
                variant.name.clone(),
                variant_document(variant, design)?,
                variant.seed.unwrap_or(link.seed),
            ))
        });
        return Ok((RaceKind::Authors, sides.collect::<Result<_, Issues>>()?));
    }
    let of_link = reference_run(link).filter(|_| view.baseline.is_some());
    let of_link = of_link
        .map(|rival| (RaceKind::Authors, rival, view.names.iter().flatten().cloned().collect()));
    let of_step = || {
        let index = view.step?.index;
        Some((
            RaceKind::Step,
            (step_rival(design, index)?, link.seed),
            Lesson::of(design, index as usize).sides,
        ))
    };
    let Some((kind, rival, mut names)) = of_link.or_else(of_step) else {
        return Ok((RaceKind::Authors, vec![(String::new(), design.clone(), link.seed)]));
    };
    if names.len() < 2 {
        names = Differences::of(&[&rival.0, design])?.with_seeds(&[rival.1, link.seed]).names(2);
    }
    let sides = names.into_iter().zip([rival, (design.clone(), link.seed)]);
    Ok((kind, sides.map(|(name, (document, seed))| (name, document, seed)).collect()))
}

/// The block's link at the step that it names. That defaults to the first step, unless an introduction precedes it.
fn opening_link(block: &Resolved) -> Result<Link, Issues> {
    let mut link = block.link.clone();
    let story = &link.document.scenario()?.story;
    let has_introduction = !story.claim.is_empty() || !question(&link.document).is_empty();
    let view = View::read(&link.view);
    let first =
        (block.steps > 0 && !has_introduction).then_some(ViewStep { index: 0, is_applied: true });
    let step = view.step.or(first).filter(|step| (step.index as usize) < story.tries.0.len());
    if let Some(step) = step.filter(|step| step.is_applied) {
        link.document = step_document(&link.document, &link.document, step.index)?;
    }
    link.view = View { step, ..view }.parameters();
    Ok(link)
}

impl Panel {
    fn new((name, run, document): (String, Run, Document), link: &Link, screen: &Screen) -> Self {
        let summary = &run.summary;
        let metric = screen.numbers.iter().find_map(|id| summary.metric(id));
        let headline_metric =
            metric.and_then(|metric| Some(format!("{} {}", metric.name, value_text(metric)?)));
        let subject = match link.shown("view") {
            Some("charts") => {
                let first_chart = summary.charts.first().map(|chart| chart.id.as_str());
                PanelContent::Chart(
                    link.shown("chart").or(first_chart).unwrap_or_default().to_owned(),
                )
            }
            Some(DIAGRAM) if link.shown("figure").is_none() => {
                PanelContent::Figure(DIAGRAM.to_owned())
            }
            _ => PanelContent::Figure(available_figure(&screen.figure, &run)),
        };
        Self {
            name,
            headline_metric: headline_metric.unwrap_or_default(),
            document,
            run,
            content: subject,
            highlight: Highlight::default(),
        }
    }

    fn axis(&self, clip: &Clip, at: f64) -> Option<TimeMap> {
        let PanelContent::Figure(id) = &self.content else { return None };
        let renderer = Renderer::new(&self.document, &self.run, None, None).ok()?;
        renderer.axis(&clip.query(id, at, false), at)
    }

    fn render_frames(
        &self,
        size: (f64, f64),
        poster: &Poster,
        axes: &[TimeMap],
    ) -> Result<Vec<Scene>, Issue> {
        let mut renderer = Renderer::new(&self.document, &self.run, Some(size.0), Some(size.1))?;
        renderer.highlight = self.highlight.clone();
        renderer.axes = axes.to_vec();
        let Poster { frame_times: instants, clip, .. } = poster;
        renderer.callout = self.name.is_empty().then_some((clip, &poster.callout));
        let frame = |at: &f64| match &self.content {
            PanelContent::Figure(id) if instants.len() > 1 => {
                renderer.figure_for(&clip.query(id, *at, true), *at)
            }
            PanelContent::Figure(id) => {
                renderer.figure_for(&still_query(clip, id, &poster.view, *at), *at)
            }
            PanelContent::Chart(id) => renderer.chart(id, Some(*at)),
        };
        instants.iter().map(frame).collect()
    }

    /// The caption: the design's name on the left and its headline metric on the right.
    fn caption(&self, width: f64) -> Scene {
        let mut scene = Scene::new("", width, CAPTION_HEIGHT);
        let at = |x| Point::new(x, CAPTION_HEIGHT / 2.0);
        if self.name.is_empty() {
            scene.push(Element::words(
                "",
                Face::Title,
                at(MARGIN),
                Anchor::Start,
                &self.headline_metric,
            ));
        } else {
            let number = Face::Detail.fit(&self.headline_metric, width * 0.6);
            let name =
                Face::Title.fit(&self.name, width - 3.0 * MARGIN - Face::Detail.width(&number));
            scene.push(Element::words("", Face::Title, at(MARGIN), Anchor::Start, name));
            scene.push(Element::words("", Face::Detail, at(width - MARGIN), Anchor::End, number));
        }
        scene
    }
}

#[cfg(test)]
mod tests {
    use netsplit_formats::block::Block;
    use netsplit_model::presets;
    use netsplit_scenario::internal::opening_text;

    use super::*;

    #[test]
    fn only_the_poster_of_the_unchanged_lab_has_its_opening() {
        let lab = presets::first();
        let start: String = opening_text(&lab.document()).chars().take(30).collect();
        for keys in ["", "seed: 2", "set: { rate: 10/s }", "hide: [sentence]", "t: 1s"] {
            let block = Block::parse(&format!("lab: start\nautoplay: false\n{keys}")).unwrap();
            let poster = Poster::of(&block.resolve(lab.text).unwrap()).unwrap();
            for (_, svg) in poster.files().unwrap() {
                assert_eq!(svg.contains(&start), keys.is_empty(), "{keys}");
            }
        }
    }
}
