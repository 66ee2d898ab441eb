//! The Impact of a custom design's incidents, which is the statement while the selected SLO does not fail.

use std::sync::Arc;

use netsplit_analysis::diagnosis::review::ReviewJob;
use netsplit_analysis::experiment::store::StoredRun;
use netsplit_scenario::sentence::Sentence;

use super::opening::run_of;

/// The measurement of a run's Impact.
#[derive(Default)]
pub(super) struct ImpactJob(Option<Box<ReviewJob>>);

impl ImpactJob {
    /// Simulates up to `events` events. Returns true once `stored` has its Impact, or has none.
    pub(super) fn advance(&mut self, seed: u32, stored: &mut StoredRun, events: u32) -> bool {
        match &mut self.0 {
            _ if stored.review.is_some() => {}
            Some(job) => stored.review = job.advance(events).map(Arc::new),
            None => match run_of(stored) {
                Some(run) => self.0 = Some(Box::new(ReviewJob::new(run, seed))),
                None => return true,
            },
        }
        stored.review.is_some()
    }
}

/// The text of a run's Impact, once it is measured.
pub(super) fn text_of(stored: &StoredRun) -> Option<Sentence> {
    Some(stored.review.as_ref()?.impact.as_ref()?.text.clone())
}
