//! The numbers of the runs that the page has asked for and received.

use super::State;
use super::pending::EarlyPicture;
use crate::ui::shared::Shared;

/// Events of a full run from which a drag shows previews.
pub(crate) const HEAVY_RUN_EVENTS: u64 = 500_000;

/// Events that a preview aims for.
const PREVIEW_EVENTS: f64 = 100_000.0;

/// The progress of runs. They are numbered from 1, so 0 stands for none.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Runs {
    /// The run of the current settings.
    pub newest: u32,
    /// The run whose results are shown.
    pub shown: u32,
    /// The first run of this lab. Responses about earlier runs belong to another lab.
    pub first: u32,
    /// The last run whose log, state tables, operations or messages have arrived.
    pub details: u32,
    /// The last shortened run.
    pub preview: u32,
    /// Events of the last full run.
    pub full_events: u64,
    /// The picture of a run that is still in progress.
    pub early: Option<Shared<EarlyPicture>>,
}

impl Runs {
    pub(crate) fn starting_at(first: u32) -> Self {
        Self {
            newest: first,
            first,
            ..Self::default()
        }
    }

    /// True if the newest run is shortened.
    pub(crate) fn is_preview(&self) -> bool {
        self.preview == self.newest
    }

    /// Records the run that is now shown, and its cost unless it was shortened.
    pub(crate) fn show(&mut self, run: u32, events: u64) {
        self.shown = run;
        if run > self.preview {
            self.full_events = events;
        }
    }
}

impl State {
    /// The ratio of its measurement window that a heavy scenario runs during a drag. Labs always run in full, because their stories
    /// refer to times.
    pub(crate) fn preview_ratio(&self) -> Option<f64> {
        let events = self.runs.full_events;
        (self.lab.is_none() && events > HEAVY_RUN_EVENTS).then(|| PREVIEW_EVENTS / events as f64)
    }
}
