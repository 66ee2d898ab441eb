//! Runs a lab at build time, to render its text and its opening figure.

use std::sync::Arc;

use netsplit_base::frame::Frame;
use netsplit_base::params::Issues;
use netsplit_base::time::Instant;
use netsplit_base::topology::Topology;
use netsplit_labs::link::DEFAULT_SEED;
use netsplit_labs::presets::{GalleryEntry, Preset};
use netsplit_labs::subject::Subject;
use netsplit_picture::diagram::{Diagram, Marks};
use netsplit_picture::export::scale_to_fit;
use netsplit_picture::figure::draw_figure;
use netsplit_picture::layout::Sheet;
use netsplit_picture::scene::Scene;
use netsplit_picture::svg;
use netsplit_picture::svg::with_fragments;
use netsplit_replay::figures::Figure;
use netsplit_replay::figures::architecture::blueprint::Blueprint;
use netsplit_replay::replay::Replay;
use netsplit_scenario::runner::{self, Run};
use netsplit_scenario::scenario::introduction::ResolvedPage;
use netsplit_scenario::scenario::question::{opening_text, question};
use netsplit_scenario::scenario::{DIAGRAM, Document, Scenario, controls};
use netsplit_session::finding::{Finding, FindingOptions};
use netsplit_session::session::introduction::page_document;
use serde::{Deserialize, Serialize};

/// The size of `labs/<id>.svg`.
pub(crate) const WIDE_SIZE: (f64, f64) = (680.0, 300.0);
/// The size of `labs/<id>.narrow.svg`.
pub(crate) const NARROW_SIZE: (f64, f64) = (340.0, 280.0);

/// A simulated lab, ready to be rendered.
pub(crate) struct Lab {
    /// The lab's entry in the gallery index.
    pub(crate) gallery_entry: GalleryEntry,
    /// The scenario as JSON.
    pub(crate) scenario_json: &'static str,
    /// The heading of the first page of the introduction.
    pub(crate) first_heading: Option<String>,
    pub(crate) scenario: Arc<Scenario>,
    /// The statement that the lab opens with.
    pub(crate) opening: String,
    positions: Vec<(String, [f64; 2])>,
    still: Still,
    /// The caption and the picture on the first page of the lab's introduction.
    introduction: Option<(String, Still)>,
}

/// The paused picture of a screen.
#[derive(Serialize, Deserialize)]
struct Still {
    topology: Topology,
    blueprint: Blueprint,
    frame: Frame,
    /// `None` for the architecture diagram.
    figure: Option<Figure>,
}

impl Still {
    fn of(document: &Document, run: &Run, brief: &FindingOptions) -> Result<Self, Issues> {
        let Finding { clip, figure, .. } = Finding::of(document, run, brief)?;
        let at = Instant::from_secs(clip.still);
        let replay = (figure != DIAGRAM)
            .then(|| Replay::new(Arc::clone(&run.plan), Arc::clone(&run.recording)))
            .inspect(|replay| netsplit_analysis::diagnosis::measure_causes(replay, run));
        Ok(Self {
            topology: run.summary.topology.clone(),
            blueprint: Blueprint::of(document, Some(&run.plan)),
            frame: Replay::first_frame(&run.plan, &run.recording, at),
            figure: replay
                .and_then(|replay| replay.figure_for(&clip.query(&figure, clip.still, true), at)),
        })
    }

    fn of_first_page(lab: &Document) -> Result<Option<(String, Self)>, Issues> {
        let Some(page) = ResolvedPage::all(lab).into_iter().next() else {
            return Ok(None);
        };
        let document = page_document(lab, &page)?;
        let run = runner::run(&document, DEFAULT_SEED)?;
        let brief =
            FindingOptions { page: Some(0), ..FindingOptions::about(Subject::Written(None)) };
        Ok(Some((page.text, Self::of(&document, &run, &brief)?)))
    }
}

/// The parts of a [`Lab`] that require running a simulation.
#[derive(Serialize, Deserialize)]
pub(crate) struct Snapshot(GalleryEntry, Still, Option<(String, Still)>);

impl Snapshot {
    /// Runs a preset.
    ///
    /// # Errors
    /// If the preset is refused.
    pub(crate) fn simulate(preset: &Preset) -> Result<Self, String> {
        let document = preset.document();
        let describe_error = |issues| format!("{}: {issues}", preset.id);
        let scenario = document.scenario().map_err(describe_error)?;
        let run = runner::run(&document, DEFAULT_SEED).map_err(describe_error)?;
        let brief = FindingOptions::about(Subject::Written(None));
        let still = Still::of(&document, &run, &brief).map_err(describe_error)?;
        let introduction = Still::of_first_page(&document).map_err(describe_error)?;
        let measured_metrics = run.summary.metrics.iter().filter(|metric| metric.value.is_some());
        let gallery_entry = GalleryEntry {
            id: preset.id.to_owned(),
            family: preset.family.to_owned(),
            title: scenario.title.clone(),
            question: question(&document).to_owned(),
            claim: scenario.story.claim.clone(),
            controls: controls(&document, &document)
                .into_iter()
                .map(|control| control.label)
                .collect(),
            metrics: measured_metrics.map(|metric| metric.name.clone()).collect(),
        };
        Ok(Self(gallery_entry, still, introduction))
    }
}

impl Lab {
    #[cfg(test)]
    pub(crate) fn of(preset: &Preset) -> Result<Self, String> {
        Self::new(preset, Snapshot::simulate(preset)?)
    }

    pub(crate) fn new(preset: &Preset, snapshot: Snapshot) -> Result<Self, String> {
        let Snapshot(listed, still, introduction) = snapshot;
        let document = preset.document();
        let scenario = document.scenario();
        Ok(Self {
            gallery_entry: listed,
            scenario_json: preset.text,
            scenario: scenario.map_err(|issues| format!("{}: {issues}", preset.id))?,
            first_heading: ResolvedPage::all(&document)
                .into_iter()
                .next()
                .and_then(|page| page.heading),
            opening: opening_text(&document).to_owned(),
            positions: document.positions(),
            still,
            introduction,
        })
    }

    /// Draws a figure, or else the architecture diagram, for the given size.
    fn draw(&self, still: &Still, size: (f64, f64)) -> Scene {
        let sheet = Sheet::fixed(size, &self.positions);
        let diagram =
            || {
                Diagram::of_design(still.topology.clone(), still.blueprint.clone(), Vec::new())
                    .draw(&sheet, &still.frame, &Marks::default())
            };
        still
            .figure
            .as_ref()
            .map_or_else(diagram, |figure| draw_figure(figure, &sheet, false))
            .scene
    }

    /// The first picture on the lab's page, laid out for the given size.
    pub(crate) fn first_picture(&self, size: (f64, f64)) -> Scene {
        self.draw(self.introduction.as_ref().map_or(&self.still, |(_, still)| still), size)
    }

    /// The text of the first page of the lab's introduction.
    pub(crate) fn introduction_text(&self) -> Option<&str> {
        self.introduction.as_ref().map(|(text, _)| text.as_str())
    }

    /// The lab's figure or diagram as an SVG file that supports the light and dark themes.
    pub(crate) fn themed_svg(&self, size: (f64, f64)) -> String {
        with_fragments(&self.fitted_svg(size, svg::in_both_themes))
    }

    /// An SVG of exactly this size. A picture that needs more room shrinks.
    pub(crate) fn fitted_svg(&self, size: (f64, f64), to_svg: impl Fn(&Scene) -> String) -> String {
        let (width, height) = size;
        let scene = self.draw(&self.still, size);
        if (scene.width, scene.height) == size {
            return to_svg(&scene);
        }
        let scale = scale_to_fit((scene.width, scene.height), Some(width), Some(height));
        let (x, y) = ((width - scene.width * scale) / 2.0, (height - scene.height * scale) / 2.0);
        format!(
            "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{width}\" height=\"{height}\" viewBox=\"0 0 {width} {height}\">\
             <rect class=\"p-ground\" width=\"{width}\" height=\"{height}\"/>\
             <g transform=\"translate({x:.1} {y:.1}) scale({scale:.3})\">{}</g></svg>\n",
            to_svg(&scene)
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use netsplit_scenario::runner;

    /// Widths of the diagram's card on screens of 1440, 1024 and 390 pixels.
    const CARD_WIDTHS: [f64; 3] = [856.0, 706.0, 364.0];

    #[test]
    fn pictures_have_their_size_and_show_the_figure_of_the_story() {
        for (id, has_figure) in [("own-architecture", false), ("exactly-once", true)] {
            let mut lab = Lab::of(&netsplit_labs::presets::find(id).unwrap()).unwrap();
            if has_figure {
                assert!(lab.still.figure.is_some(), "{id}");
            } else {
                lab.still.figure = None;
            }
            for (width, height) in [WIDE_SIZE, NARROW_SIZE] {
                let picture = lab.themed_svg((width, height));
                let root = picture.split_once('>').unwrap().0;
                assert!(root.contains(&format!("viewBox=\"0 0 {width} {height}\"")), "{root}");
            }
        }
    }

    #[test]
    fn no_diagram_of_a_lab_has_to_shrink() {
        let mut too_wide = Vec::new();
        for preset in netsplit_labs::presets::all() {
            let plan = runner::plan(&preset.document()).unwrap();
            let diagram = Diagram::of_design(
                plan.shape.topology.clone(),
                Blueprint::of(&preset.document(), Some(&plan)),
                Vec::new(),
            );
            for card_width in CARD_WIDTHS {
                let sheet = Sheet::document((card_width, 220.0), &plan.shape.topology, &[]);
                let Scene { width, .. } =
                    diagram.draw(&sheet, &Frame::default(), &Marks::default()).scene;
                if width > card_width + 1.0 {
                    too_wide.push(format!("{}: {width:.0} in {card_width}", preset.id));
                }
            }
        }
        assert!(too_wide.is_empty(), "{too_wide:#?}");
    }
}
