//! Renders the pictures of a run for export to files. The command line and the Python package use this module.

use std::sync::Arc;

use netsplit_base::params::{Issue, shorten};
use netsplit_base::time::Instant;
use netsplit_base::topology::Topology;
use netsplit_model::figures::DIAGRAM;
use netsplit_model::replay::Replay;
use netsplit_model::runner::Run;
use netsplit_model::scenario::Document;

use crate::chart::{self, ChartOptions};
use crate::diagram::{self, Marks};
use crate::figure;
use crate::geometry::Point;
use crate::layout::fitted::{best_fit_layout, for_width};
use crate::layout::{Direction, Layout};
use crate::lettering::Face;
use crate::scene::{Anchor, Element, Scene};

/// The default size of a figure or chart, in pixels.
const DEFAULT_SIZE: (f64, f64) = (840.0, 380.0);

/// The height of the footer that [`with_timestamp`] adds, in pixels.
pub const FOOTER_HEIGHT: f64 = 26.0;

/// Draws the diagram, figures and charts of one run.
pub struct Renderer<'a> {
    run: &'a Run,
    replay: Replay,
    layout: Layout,
    size: (f64, f64),
}

impl<'a> Renderer<'a> {
    /// Creates a renderer whose figures and charts are `width` by `height` pixels. Given a width, the architecture diagram
    /// is laid out for it, with compact nodes if detailed ones would be illegible. Otherwise it keeps its natural size.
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
        let (topology, positions) = (&run.summary.topology, document.positions());
        Ok(Self {
            run,
            replay: Replay::new(Arc::clone(&run.plan), Arc::clone(&run.recording)),
            layout: match (width, height) {
                (Some(width), Some(height)) => {
                    best_fit_layout(topology, &positions, (width, height)).0
                }
                (Some(width), None) => for_width(topology, &positions, width),
                (None, _) => natural_layout(topology, &positions, height),
            },
            size: (width.unwrap_or(DEFAULT_SIZE.0), height.unwrap_or(DEFAULT_SIZE.1)),
        })
    }

    /// Draws the figure `id` as of `at` seconds into the run. The id [`DIAGRAM`] selects the architecture diagram.
    ///
    /// # Errors
    /// If the run has no such figure.
    pub fn figure(&self, id: &str, at: f64) -> Result<Scene, Issue> {
        let at = Instant::from_secs(at);
        if id == DIAGRAM {
            let (topology, frame) = (&self.run.summary.topology, self.replay.frame(at));
            return Ok(diagram::draw(topology, &self.layout, &frame, &Marks::default()));
        }
        netsplit_analysis::internal::measure_causes(&self.replay, self.run);
        let snapshot = self.replay.figure(id, at).ok_or_else(|| {
            let ids = self.replay.figures().into_iter().map(|name| name.id);
            not_found(
                "figure",
                netsplit_model::internal::Query::parse(id).id,
                [DIAGRAM.to_owned()].into_iter().chain(ids),
            )
        })?;
        Ok(figure::draw(&snapshot, self.size.0, self.size.1))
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
            ..ChartOptions::default()
        };
        let heading_height = chart::figure(chart_data, &options).height - options.height;
        options.height = (options.height - heading_height).max(options.height / 3.0);
        Ok(chart::figure(chart_data, &options))
    }
}

/// The layout at its natural size, in the direction that best fits the given height.
fn natural_layout(
    topology: &Topology,
    positions: &[(String, [f64; 2])],
    height: Option<f64>,
) -> Layout {
    let [horizontal, vertical] = [Direction::Across, Direction::Down]
        .map(|direction| Layout::with_positions(topology, direction, positions));
    // Text stays readable down to a scale of 0.75, so keep the horizontal layout if it is only slightly too tall.
    let scale =
        |layout: &Layout| scale_to_fit((layout.width, layout.height), None, height).min(0.75);
    if scale(&vertical) > scale(&horizontal) { vertical } else { horizontal }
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
