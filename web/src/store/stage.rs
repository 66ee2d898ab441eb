//! Chooses the figure or diagram frame to draw. While a run is in progress, its early frame replaces the previous run's frame.

use netsplit_base::frame::Frame;
use netsplit_base::topology::Topology;
use netsplit_replay::figures::Figure;
use netsplit_scenario::scenario::DIAGRAM;
use netsplit_session::session::simple_view::simple_figure;

use super::State;
use super::figure::Figures;
use super::runs::{EarlyPicture, Runs};
use crate::ui::shared::Shared;

/// A read-only view of the figures and the runs.
#[derive(Clone, Copy)]
pub(crate) struct Stage<'a> {
    figures: &'a Figures,
    /// The screen's figure, followed by its substitutes.
    figure_ids: [&'a str; 3],
    runs: &'a Runs,
    /// The time that an early frame must show; `None` if none is wanted.
    early_time: Option<f64>,
}

impl<'a> Stage<'a> {
    pub(super) fn of(state: &'a State) -> Self {
        let playback = &state.playback;
        let place = state.place();
        Self {
            figures: &state.figures,
            figure_ids: [
                &state.screen.figure,
                place.figure(state.findings.suggested_figure(&place)),
                simple_figure(state.design()),
            ],
            runs: &state.runs,
            early_time: state.is_pending().then(|| playback.result_time()),
        }
    }

    /// Id or family of the figure to show.
    pub(crate) fn wanted_figure(self) -> &'a str {
        self.figures.first_offered(&self.figure_ids)
    }

    /// Id or family of the figure that is shown unless another is chosen.
    pub(crate) fn default_figure(self) -> &'a str {
        self.figures.first_offered(&self.figure_ids[1..])
    }

    /// True if a figure takes the place of the architecture diagram, even if the figure is still loading.
    pub(crate) fn shows_figure(self) -> bool {
        self.wanted_figure() != DIAGRAM
    }

    /// True if the wanted figure at this time has arrived with its run.
    pub(crate) fn has_figure_at(self, at: f64) -> bool {
        let wanted_name = self.figures.find(self.wanted_figure());
        let is_current = |figure: &Shared<Figure>| {
            wanted_name == Some(&figure.name) && (figure.at - at).abs() < 1e-9
        };
        self.figures.run() == self.runs.shown_id() && self.figures.current().is_some_and(is_current)
    }

    /// The early picture, if it shows the wanted figure at the wanted time.
    fn early_picture(self) -> Option<&'a EarlyPicture> {
        let early = self.runs.early_picture()?;
        let is_wanted = |figure: &Shared<Figure>| figure.name.matches(self.wanted_figure());
        let is_usable = (early.frame.at - self.early_time?).abs() < 1e-9
            && (!self.shows_figure() || early.figure.as_ref().is_some_and(is_wanted));
        is_usable.then_some(early)
    }

    /// The number of the finished run that the figure or diagram shows; 0 until a run has finished.
    pub(crate) fn drawn_run(self) -> u32 {
        if self.shows_figure() {
            self.figures.run().min(self.runs.shown_id())
        } else {
            self.runs.shown_id()
        }
    }

    /// True if the picture is newer than the other results.
    pub(crate) fn has_early_frame(self) -> bool {
        self.early_picture().is_some()
    }

    /// The topology and frame that the architecture diagram draws.
    pub(crate) fn drawn_frame(self) -> Option<(Topology, Shared<Frame>)> {
        Some(match self.early_picture() {
            Some(early) => (early.topology.clone(), early.frame.clone()),
            None => (self.runs.summary()?.topology.clone(), self.runs.frame()?.clone()),
        })
    }

    /// The figure to draw.
    pub(crate) fn drawn_figure(self) -> Option<Shared<Figure>> {
        match self.early_picture().filter(|_| self.shows_figure()) {
            Some(early) => early.figure.clone(),
            None => self.figures.current().cloned(),
        }
    }

    /// Number of the run that the picture belongs to. It exceeds `shown` while an early frame is drawn.
    pub(crate) fn pictured_run(self) -> u32 {
        self.early_picture().map_or(self.drawn_run(), |early| early.run)
    }
}
