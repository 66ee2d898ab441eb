//! Posters: the opening scene of an embedded block as an SVG animation. A page shows the poster until the engine runs.

use std::fmt::Write as _;

use netsplit_base::params::{Issue, Issues};
use netsplit_base::summary::Summary;
use netsplit_formats::block::Resolved;
use netsplit_formats::internal::variant_document;
use netsplit_model::internal::{Pictures, View, starting_design};
use netsplit_model::link::{DEFAULT_SEED, Link};
use netsplit_replay::figures;
use netsplit_replay::internal::Highlight;
use netsplit_replay::internal::drawing::TimeMap;
use netsplit_scenario::editing::changed;
use netsplit_scenario::internal::{DIAGRAM, Lesson, opening_text, question, value_text};
use netsplit_scenario::runner::{self, Run};
use netsplit_scenario::scenario::{Document, Scenario, Try};
use netsplit_session::internal::{
    Clip, Differences, Finder, Finding, FindingOptions, differing_metric, opening_metrics,
    step_comparison, step_rival, worst_run,
};
use netsplit_session::session::{OpenedLink, Outline};

use crate::export::{Renderer, scale_to_fit};
use crate::geometry::Point;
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
    /// The written text above the figure; empty if none describes it.
    statement: String,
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
        let link = &block.link;
        let scenario = link.document.scenario()?;
        let (index, step) = opening_step(block, &scenario).unzip();
        let document = match step {
            Some(step) => changed(&link.document, &step.set)?,
            None => link.document.clone(),
        };
        let mut runs = Vec::new();
        for variant in &block.variants {
            let design = variant_document(variant, &document)?;
            let run = runner::run(&design, variant.seed.unwrap_or(link.seed))?;
            runs.push((variant.name.clone(), run, design));
        }
        if runs.is_empty() {
            for (name, design) in step_sides(&document, index)? {
                runs.push((name, runner::run(&design, link.seed)?, design));
            }
        }
        let design = OpenedLink::of(&Link::to(document))?.first.0;
        let summaries: Vec<_> = runs.iter().map(|run| &run.1.summary).collect();
        let mut brief = requested_brief(link, &design.outline, index, &summaries);
        let statement = written_statement(block, &brief);
        brief.is_opening = statement.is_some() && brief.page.is_none();
        brief.is_answered |= statement.is_some() && brief.page.is_some();
        let statement = statement.filter(|_| block.hide.iter().all(|part| part != "sentence"));
        let (_, run, worst_design) = &runs[worst_run(summaries.into_iter(), brief.metrics.first())];
        let baseline = index
            .filter(|_| runs.len() == 1)
            .and_then(|index| step_comparison(&link.document, index));
        let finding = Finder::default().find(worst_design, run, baseline.as_ref(), &brief)?;
        let mut panels: Vec<_> =
            runs.into_iter().map(|run| Panel::new(run, link, &finding)).collect();
        if let [only] = &mut panels[..] {
            only.highlight = finding.highlight().clone();
        }
        let clip = &finding.clip;
        let (from, to) = finding.clip.range;
        let autoplays = link.shown("autoplay").map_or(link.at.is_none(), |value| value == "1");
        let instants = if autoplays && from < to {
            clip.speed(&design.outline).instants((from, to), FRAME_COUNT)
        } else {
            vec![link.at.unwrap_or(clip.still)]
        };
        Ok(Self {
            panels,
            still_frame_index: instants
                .partition_point(|at| *at < clip.still)
                .min(instants.len() - 1),
            frame_times: instants,
            clip: finding.clip,
            has_captions: true,
            statement: statement.unwrap_or_default(),
        })
    }

    /// Leaves out the names, numbers and statement above the figures.
    #[must_use]
    pub fn without_captions(mut self) -> Self {
        self.has_captions = false;
        self.statement.clear();
        self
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
        let statement = paragraph(&self.statement, size.0);
        let caption_height = if has_captions { CAPTION_HEIGHT } else { 0.0 };
        let top = caption_height + statement.height;
        let rows = self.panels.len().div_ceil(columns);
        let (width, height) = (size.0 * columns as f64, (top + size.1) * rows as f64);
        let mut out = format!(
            "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{width}\" height=\"{height}\" viewBox=\"0 0 {width} {height}\">\
             <rect class=\"p-ground\" width=\"{width}\" height=\"{height}\"/>\n"
        );
        let mut write_translated = |(x, y): (f64, f64), svg: &str| {
            let _ = writeln!(out, "<g transform=\"translate({x:.1} {y:.1})\">{svg}</g>");
        };
        let sides = self.panels.iter().filter(|_| self.panels.len() > 1);
        let still = self.frame_times[self.still_frame_index];
        let axes: Vec<_> = sides.filter_map(|side| side.axis(&self.clip, still)).collect();
        if !self.statement.is_empty() {
            write_translated((0.0, caption_height), &svg::to_text(&statement));
        }
        for (index, panel) in self.panels.iter().enumerate() {
            let (x, y) =
                (size.0 * (index % columns) as f64, (top + size.1) * (index / columns) as f64);
            if has_captions {
                write_translated((x, y), &svg::to_text(&panel.caption(size.0)));
            }
            let frames = panel.render_frames(size, &self.frame_times, &self.clip, &axes)?;
            let Scene { width, height, .. } = frames[self.still_frame_index];
            let scale = scale_to_fit((width, height), Some(size.0), Some(size.1)).min(MAX_SCALE);
            let corner =
                (x + (size.0 - width * scale) / 2.0, y + top + (size.1 - height * scale) / 2.0);
            write_translated(corner, &svg::file(&frames, self.still_frame_index, None, scale));
        }
        Ok(svg::with_fragments(&(out + "</svg>")))
    }
}

/// The lab's opening statement or the caption of its page, if the block shows the run and the figure that it describes.
fn written_statement(block: &Resolved, brief: &FindingOptions) -> Option<String> {
    let link = &block.link;
    let is_described = link.lab.is_some()
        && link.seed == DEFAULT_SEED
        && block.variants.is_empty()
        && brief.step.is_none()
        && brief.figure.is_none()
        && brief.window.is_none()
        && View::read(&link.view).pictures != Pictures::Charts
        && link.document.scenario() == starting_design(link).scenario();
    let page = brief.written_page(&link.document);
    is_described
        .then(|| page.map_or_else(|| opening_text(&link.document).to_owned(), |page| page.text))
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

/// The named sides of the step's race, or else its one design.
fn step_sides(design: &Document, step: Option<u32>) -> Result<Vec<(String, Document)>, Issues> {
    let Some((index, rival)) = step.and_then(|index| Some((index, step_rival(design, index)?)))
    else {
        return Ok(vec![(String::new(), design.clone())]);
    };
    let mut names = Lesson::of(design, index as usize).sides;
    if names.is_empty() {
        names = Differences::of(&[&rival, design])?.names(2);
    }
    Ok(names.into_iter().zip([rival, design.clone()]).collect())
}

/// The step, figure and metrics that a block asks to show. `summaries` are the results of its designs.
fn requested_brief(
    link: &Link,
    outline: &Outline,
    step: Option<u32>,
    summaries: &[&Summary],
) -> FindingOptions {
    let mut brief = FindingOptions { step, ..FindingOptions::of(link) };
    let diagram = link.shown("view").filter(|view| *view == DIAGRAM).map(str::to_owned);
    let step_figure = step.and_then(|index| outline.tries.get(index as usize)?.figure.clone());
    brief.figure = step_figure.or(brief.figure).or(diagram);
    let is_step_race =
        step.is_some_and(|index| !Lesson::of(&link.document, index as usize).versus.is_empty());
    if brief.metrics.is_empty() && is_step_race {
        brief.metrics = opening_metrics(outline, step, summaries[0]);
        brief.metrics.retain(|id| summaries[0].metric(id).is_some());
    } else if brief.metrics.is_empty() && summaries.len() > 1 {
        brief
            .metrics
            .extend(differing_metric(summaries, &outline.tiles).map(|metric| metric.id.clone()));
    }
    brief
}

/// The lab step that the block names. Defaults to the first step, unless an introduction precedes it.
fn opening_step<'a>(block: &Resolved, scenario: &'a Scenario) -> Option<(u32, &'a Try)> {
    let has_introduction =
        !scenario.story.claim.is_empty() || !question(&block.link.document).is_empty();
    let requested_step = block.link.shown("step").and_then(|step| step.parse::<usize>().ok());
    let number = requested_step.or((block.steps > 0 && !has_introduction).then_some(1))?;
    (0..).zip(&scenario.story.tries.0).nth(number.checked_sub(1)?)
}

impl Panel {
    fn new((name, run, document): (String, Run, Document), link: &Link, finding: &Finding) -> Self {
        let summary = &run.summary;
        let metric = match link.shown("tiles") {
            Some(ids) => ids.split(',').find_map(|id| summary.metric(id)),
            None => finding.metrics.iter().find_map(|id| summary.metric(id)),
        };
        let headline_metric =
            metric.and_then(|metric| Some(format!("{} {}", metric.name, value_text(metric)?)));
        let subject = match link.shown("view") {
            Some("charts") => {
                let first_chart = summary.charts.first().map(|chart| chart.id.as_str());
                PanelContent::Chart(
                    link.shown("chart").or(first_chart).unwrap_or_default().to_owned(),
                )
            }
            _ => PanelContent::Figure(available_figure(&finding.figure, &run)),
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
        instants: &[f64],
        clip: &Clip,
        axes: &[TimeMap],
    ) -> Result<Vec<Scene>, Issue> {
        let mut renderer = Renderer::new(&self.document, &self.run, Some(size.0), Some(size.1))?;
        renderer.highlight = self.highlight.clone();
        renderer.axes = axes.to_vec();
        renderer.clip = self.name.is_empty().then_some(clip);
        let frame = |at: &f64| match &self.content {
            PanelContent::Figure(id) => {
                renderer.figure(&clip.query(id, *at, instants.len() > 1), *at)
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

/// The id of the figure to draw. If the design lacks the requested figure, its most specific figure is used, as on the page.
fn available_figure(requested_id: &str, run: &Run) -> String {
    let names = figures::names(&run.plan);
    let figure = names.iter().find(|name| name.matches(requested_id)).or(names.first());
    let figure = figure.filter(|_| requested_id != DIAGRAM);
    figure.map_or(DIAGRAM, |name| &name.id).to_owned()
}

#[cfg(test)]
mod tests {
    use netsplit_formats::block::Block;
    use netsplit_model::presets;

    use super::*;

    #[test]
    fn only_the_poster_of_the_unchanged_lab_has_its_statement() {
        let lab = presets::first();
        let start: String = opening_text(&lab.document()).chars().take(30).collect();
        for keys in ["", "seed: 2", "set: { rate: 10/s }", "hide: [sentence]"] {
            let block = Block::parse(&format!("lab: start\nautoplay: false\n{keys}")).unwrap();
            let poster = Poster::of(&block.resolve(lab.text).unwrap()).unwrap();
            for (_, svg) in poster.files().unwrap() {
                assert_eq!(svg.contains(&start), keys.is_empty(), "{keys}");
            }
        }
    }
}
