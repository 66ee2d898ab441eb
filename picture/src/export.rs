//! Renders the pictures of a run for export to files. The command line and the Python package use this module.

use std::sync::{Arc, OnceLock};

use netsplit_analysis::diagnosis::{Profile, measure_causes};
use netsplit_base::params::{Issue, shorten};
use netsplit_base::summary::Summary;
use netsplit_base::time::Instant;
use netsplit_replay::figures::architecture::blueprint::{Blueprint, LabelChange};
use netsplit_replay::figures::architecture::highlight::Highlight;
use netsplit_replay::figures::beats::Beats;
use netsplit_replay::figures::cursor::Query;
use netsplit_replay::figures::scale::{Scale, on_shared_scale};
use netsplit_replay::figures::{Figure, design, drawing, tags};
use netsplit_replay::replay::Replay;
use netsplit_scenario::runner::Run;
use netsplit_scenario::scenario::DIAGRAM;
use netsplit_scenario::scenario::Document;
use netsplit_session::finding::Finding;
use netsplit_session::finding::clip::Clip;
use netsplit_session::screen::Callout;

use crate::chart::{self, ChartOptions};
use crate::diagram::{Diagram, Marks, describe_drawn};
use crate::figure;
use crate::geometry::Point;
use crate::layout::{Direction, Sheet};
use crate::scene::{Anchor, Element, Scene};
use crate::typography::Face;

/// The default size of a figure or chart, in pixels.
const DEFAULT_SIZE: (f64, f64) = (840.0, 380.0);

/// The height of the footer that [`with_timestamp`] adds, in pixels.
pub const FOOTER_HEIGHT: f64 = 26.0;

/// Draws the diagram, figures and charts of one run.
pub struct Renderer<'a> {
    run: &'a Run,
    replay: Replay,
    pub(crate) blueprint: Blueprint,
    /// The labels that a fix has changed.
    pub(crate) changes: Vec<LabelChange>,
    /// True if a design is only as tall as its cards need.
    pub(crate) crops_design: bool,
    /// True if a design that is too wide widens the picture, and does not turn.
    pub(crate) widens: bool,
    diagram: OnceLock<Diagram>,
    pub(crate) highlight: Highlight,
    /// The causes of the run, if they are known. Otherwise a figure measures them.
    pub(crate) profile: Option<&'a Profile>,
    /// The scales of all sides' figures, if the run is one side of a race.
    pub(crate) scales: Vec<Scale>,
    /// The results of all sides, whose charts share a scale.
    pub(crate) sides: Vec<&'a Summary>,
    /// The loop of a poster, and the callouts that its screen has.
    pub(crate) callout: Option<(&'a Clip, &'a Callout)>,
    /// The beats of the statement, at the time that is drawn.
    pub(crate) beats: Beats,
    sheet: Sheet,
    size: (f64, f64),
}

impl<'a> Renderer<'a> {
    /// Creates a renderer whose figures and charts are `width` by `height` pixels. The default width suits a README. Without a height,
    /// a large system is as tall as it needs. Without a width, a design that has positions is as wide as it needs.
    ///
    /// # Errors
    /// If the run was truncated.
    pub fn new(
        document: &Document,
        run: &'a Run,
        width: Option<f64>,
        height: Option<f64>,
    ) -> Result<Self, Issue> {
        if let Some(reason) = &run.summary.truncated {
            return Err(Issue::whole(format!("cannot draw a truncated run. {reason}")));
        }
        let size = (width.unwrap_or(DEFAULT_SIZE.0), height.unwrap_or(DEFAULT_SIZE.1));
        let positions = document.positions();
        let sheet = match height {
            Some(_) => Sheet::fixed(size, &positions),
            None => Sheet::document(size, &run.summary.topology, &positions),
        };
        Ok(Self {
            run,
            replay: Replay::new(Arc::clone(&run.plan), Arc::clone(&run.recording)),
            blueprint: Blueprint::of(document, Some(&run.plan)),
            changes: Vec::new(),
            crops_design: false,
            diagram: OnceLock::new(),
            highlight: Highlight::default(),
            profile: None,
            scales: Vec::new(),
            sides: Vec::new(),
            callout: None,
            beats: Beats::default(),
            widens: width.is_none() && !positions.is_empty(),
            sheet,
            size,
        })
    }

    /// Draws the figure `id` as of `at` seconds into the run. The id [`DIAGRAM`] selects the architecture diagram.
    ///
    /// # Errors
    /// If the run has no such figure.
    pub fn figure(&self, id: &str, at: f64) -> Result<Scene, Issue> {
        self.figure_for(&id.into(), at)
    }

    /// Makes the pictures show the diagnosis in a finding of its run.
    pub fn show_diagnosis(&mut self, finding: &Finding) {
        self.highlight = finding.highlight().clone();
    }

    /// Draws the figure that a query asks for.
    ///
    /// # Errors
    /// If the run has no such figure.
    pub fn figure_for(&self, query: &Query, at: f64) -> Result<Scene, Issue> {
        let (seconds, at) = (at, Instant::from_secs(at));
        if query.id == DIAGRAM {
            let diagram = self.diagram.get_or_init(|| {
                let topology = &self.run.summary.topology;
                let sliders = netsplit_scenario::assumptions::raised_sliders(&self.run.plan);
                Diagram::of_design(
                    topology.clone(),
                    self.blueprint.clone(),
                    tags::Tag::all(sliders, topology),
                )
            });
            let mut frame = self.replay.frame(at);
            if !query.is_playing {
                frame.messages.clear();
            }
            return Ok(diagram
                .draw_highlighted(
                    &self.sheet(true),
                    &frame,
                    &Marks::default(),
                    &self.highlight,
                    &|drawing| {
                        drawing.mark_changes(&self.changes);
                        self.beats.apply(drawing);
                    },
                )
                .scene);
        }
        let snapshot = self.snapshot(query, seconds).ok_or_else(|| {
            let ids = self.replay.figures().into_iter().map(|name| name.id);
            not_found("figure", &query.id, [DIAGRAM.to_owned()].into_iter().chain(ids))
        })?;
        let snapshot = on_shared_scale(&snapshot, &self.scales).unwrap_or(snapshot);
        let snapshot = if self.changes.is_empty() {
            snapshot
        } else {
            design::with_changes(&snapshot, &self.changes)
        };
        let snapshot = self.beats.applied_to(&snapshot).unwrap_or(snapshot);
        let sheet = self.sheet(drawing::of(&snapshot).design.is_some());
        let (mut scene, _) = figure::draw_on(&snapshot, &sheet, false);
        let is_playing = query.is_playing;
        if self.callout.is_some_and(|(clip, callout)| {
            callout.is_hidden(clip, Some(&snapshot), snapshot.at, is_playing)
        }) {
            scene.elements.retain(|layer| layer.class != "f-callout");
        }
        // The page's description also has the labels for which there is no room.
        if drawing::of(&snapshot).design.is_some() {
            scene.label = describe_drawn(&scene, drawing::of(&snapshot));
        }
        Ok(scene)
    }

    fn sheet(&self, is_design: bool) -> Sheet {
        let (min, max) = self.sheet.heights;
        Sheet {
            heights: (if is_design && self.crops_design { 0.0 } else { min }, max),
            direction: (is_design && self.widens).then_some(Direction::Across),
            ..self.sheet.clone()
        }
    }

    /// The content of a figure other than the diagram.
    pub(crate) fn snapshot(&self, query: &Query, at: f64) -> Option<Figure> {
        match self.profile {
            Some(profile) => profile.annotate(&self.replay),
            None => measure_causes(&self.replay, self.run),
        }
        self.replay.set_highlight(&self.highlight);
        self.replay.figure_for(query, Instant::from_secs(at))
    }

    /// The scales of a figure, for the other sides of a race.
    pub(crate) fn scale(&self, query: &Query, at: f64) -> Option<Scale> {
        Scale::of(&self.replay.figure_for(query, Instant::from_secs(at))?)
    }

    /// A chart with its title and legend. With a cursor, the legend has the values at that time.
    ///
    /// # Errors
    /// If the run has no such chart.
    pub fn chart(&self, id: &str, cursor: Option<f64>) -> Result<Scene, Issue> {
        let summary = &self.run.summary;
        let ids = || summary.charts.iter().map(|chart| chart.id.clone());
        let chart_data = summary.charts.iter().find(|chart| chart.id == id);
        let chart_data = chart_data.ok_or_else(|| not_found("chart", id, ids()))?;
        let mut options = ChartOptions {
            width: self.size.0,
            height: self.size.1,
            cursor,
            duration: summary.duration,
            window: summary.window,
            faults: &summary.faults,
            sides: &self.sides,
            ..ChartOptions::default()
        };
        let heading_height = chart::figure(chart_data, &options).height - options.height;
        options.height = (options.height - heading_height).max(options.height / 3.0);
        Ok(chart::figure(chart_data, &options))
    }
}

/// The error for an unknown id. It lists every valid id, because no other command does.
fn not_found(noun: &str, id: &str, valid_ids: impl Iterator<Item = String>) -> Issue {
    let id_list = valid_ids.collect::<Vec<_>>().join(", ");
    Issue::whole(format!("{noun}: expected one of {id_list}, found {:?}", shorten(id)))
}

/// The largest scale factor at which `size` fits within `width` and `height`; 1 if both are `None`.
pub fn scale_to_fit(size: (f64, f64), width: Option<f64>, height: Option<f64>) -> f64 {
    let factors = [width.map(|max| max / size.0), height.map(|max| max / size.1)];
    factors.into_iter().flatten().reduce(f64::min).unwrap_or(1.0)
}

/// Adds the simulated time below a frame of an animation.
pub fn with_timestamp(mut scene: Scene, at: f64) -> Scene {
    let position = Point::new(scene.width - 12.0, scene.height + FOOTER_HEIGHT / 2.0);
    scene.height += FOOTER_HEIGHT;
    scene.push(Element::words("", Face::Name, position, Anchor::End, format!("{at:.3} s")));
    scene
}
