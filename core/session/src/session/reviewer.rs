//! Reviews an own design's run while nothing else is to do, for the impact of its incidents.

use netsplit_analysis::diagnosis::review::Review;
use netsplit_analysis::experiment::store::{PlannedRun, RunStore};
use netsplit_scenario::assumptions::custom_document;

use super::Response;
use crate::finding::impact::ImpactJob;

/// The review of the run with a number. A new run cancels it.
#[derive(Default)]
pub(super) struct Reviewer {
    /// The run whose review is wanted or under way.
    wanted: Option<(u32, PlannedRun)>,
    job: ImpactJob,
    /// The number of the latest run that was asked for.
    latest: u32,
}

impl Reviewer {
    /// Asks for the review of a run, unless it is a lab or has been asked for.
    pub(super) fn request(&mut self, number: u32, run: &PlannedRun) {
        if self.latest != number && custom_document(&run.plan).is_some() {
            *self = Self {
                wanted: Some((number, run.clone())),
                job: ImpactJob::default(),
                latest: number,
            };
        }
    }

    pub(super) fn is_idle(&self) -> bool {
        self.wanted.is_none()
    }

    /// Simulates up to `events` events. Returns the review once it is complete.
    pub(super) fn advance(&mut self, events: u32, store: &mut RunStore) -> Option<Response> {
        let (number, run) = self.wanted.as_ref()?;
        let review = self.job.advance(run, store, events)?;
        let update = Response::Reviewed(*number, Box::new(Review::clone(&review)));
        (self.wanted, self.job) = (None, ImpactJob::default());
        Some(update)
    }
}
