//! The page while a run is in progress: the early frame replaces the picture, and all other results are pending.

use netsplit_base::frame::Frame;
use netsplit_base::topology::Topology;
use netsplit_model::figures::Figure;
use netsplit_session::session::{EarlyFrame, Response};

use super::{State, Tab};
use crate::ui::shared::Shared;

/// An [`EarlyFrame`] whose parts the views can share.
#[derive(Debug)]
pub(crate) struct EarlyPicture {
    run: u32,
    topology: Topology,
    frame: Shared<Frame>,
    figure: Option<Shared<Figure>>,
}

impl State {
    pub(crate) fn receive_early_frame(&mut self, early: EarlyFrame) {
        self.runs.early = Some(Shared::new(EarlyPicture {
            run: early.run,
            topology: early.topology,
            frame: Shared::new(early.frame),
            figure: early.figure.map(Shared::new),
        }));
    }

    /// The early picture, if it is newer than the results and shows the wanted figure at the cursor.
    fn early(&self) -> Option<&EarlyPicture> {
        let early = self.runs.early.as_deref()?;
        let is_wanted = |figure: &Shared<Figure>| figure.name.matches(self.wanted_figure());
        let is_usable = self.is_pending()
            && early.run > self.runs.shown
            && early.run >= self.runs.first
            && (self.view.is_calm || !self.playback.playing)
            && (early.frame.at - self.result_time()).abs() < 1e-9
            && (!self.shows_figure() || early.figure.as_ref().is_some_and(is_wanted));
        is_usable.then_some(early)
    }

    /// True if the picture is newer than the other results.
    pub fn has_early_frame(&self) -> bool {
        self.early().is_some()
    }

    /// The topology and frame that the architecture diagram draws.
    pub fn drawn_frame(&self) -> Option<(Topology, Shared<Frame>)> {
        Some(match self.early() {
            Some(early) => (early.topology.clone(), early.frame.clone()),
            None => (self.summary.as_ref()?.topology.clone(), self.frame.clone()?),
        })
    }

    /// The figure to draw.
    pub fn drawn_figure(&self) -> Option<Shared<Figure>> {
        match self.early().filter(|_| self.shows_figure()) {
            Some(early) => early.figure.clone(),
            None => self.figures.current.clone(),
        }
    }

    /// Number of the run that the picture belongs to. It exceeds `shown` while an early frame is drawn.
    pub fn pictured_run(&self) -> u32 {
        self.early().map_or(self.drawn_run(), |early| early.run)
    }

    /// True if the page shows results that a response in flight will replace.
    pub fn is_pending(&self) -> bool {
        let shows_details = matches!(self.panel.tab, Tab::Log | Tab::Operations | Tab::SpaceTime)
            || self.selected_node().is_some();
        let is_behind = self.is_changing()
            || self.runs.shown != self.runs.newest
            || self.is_race_pending()
            || shows_details && self.runs.details != self.runs.shown;
        is_behind
            && self.summary.is_some()
            && self.errors.issues.0.is_empty()
            && !self.errors.broken
    }

    /// Details follow a cached result only after its recording has been simulated again.
    pub(crate) fn note_details(&mut self, response: &Response) {
        if let Response::Log { run, .. }
        | Response::Inspected { run, .. }
        | Response::Operations { run, .. }
        | Response::SpaceTime { run, .. } = response
        {
            self.runs.details = *run;
        }
    }
}
