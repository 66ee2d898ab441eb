//! Reviews an own design's run while nothing else is to do, for the impact of its incidents.

use std::sync::Arc;

use netsplit_analysis::diagnosis::review::Review;
use netsplit_analysis::executor::Task;
use netsplit_analysis::experiment::store::{PlannedRun, RunStore};
use netsplit_scenario::assumptions::custom_document;

use super::Response;
use crate::finding::impact::review;

/// The review of the run with a number. A new run cancels it.
#[derive(Default)]
pub(super) struct Reviewer {
    task: Option<Task<Option<Arc<Review>>>>,
    /// The number of the latest run that was asked for.
    latest: u32,
}

impl Reviewer {
    /// Asks for the review of a run, unless it is a lab or has been asked for.
    pub(super) fn request(&mut self, number: u32, run: &PlannedRun) {
        if self.latest != number && custom_document(&run.plan).is_some() {
            let run = run.clone();
            let task = Task::new(async move |slices| review(&run, slices).await);
            *self = Self { task: Some(task), latest: number };
        }
    }

    pub(super) fn is_idle(&self) -> bool {
        self.task.is_none()
    }

    /// Simulates up to `events` events. Returns the review once it is complete.
    pub(super) fn advance(&mut self, events: u32, store: &mut RunStore) -> Option<Response> {
        let review = self.task.as_mut()?.advance(events, store)?;
        self.task = None;
        Some(Response::Reviewed(self.latest, Box::new(Arc::unwrap_or_clone(review?))))
    }
}
