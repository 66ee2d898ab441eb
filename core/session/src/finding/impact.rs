//! The Impact of a custom design's incidents, which is the statement while the selected SLO does not fail.

use std::sync::Arc;

use netsplit_analysis::diagnosis::review::{Review, ReviewJob};
use netsplit_analysis::experiment::store::{Detail, PlannedRun, RunStore, StoredRun};
use netsplit_scenario::sentence::Sentence;

use super::opening::run_of;

/// The measurement of a run's Impact.
#[derive(Default)]
pub(crate) struct ImpactJob(Option<Box<ReviewJob>>);

impl ImpactJob {
    /// Simulates up to `events` events. Returns the review of the run once the store has it.
    pub(crate) fn advance(
        &mut self,
        run: &PlannedRun,
        store: &mut RunStore,
        events: u32,
    ) -> Option<Arc<Review>> {
        if let Some(review) = store.peek(&run.key, Detail::Summary).and_then(|it| it.review.clone())
        {
            return Some(review);
        }
        let Some(job) = &mut self.0 else {
            let recorded = run_of(store.advance(run, Detail::Recording, events)?)?;
            self.0 = Some(Box::new(ReviewJob::new(recorded, run.key.seed)));
            return None;
        };
        let review = Arc::new(job.advance(events, store)?);
        if let Some(stored) = store.get(&run.key, Detail::Summary) {
            stored.review = Some(Arc::clone(&review));
        }
        Some(review)
    }
}

/// The text of a run's Impact, once it is measured.
pub(super) fn text_of(stored: &StoredRun) -> Option<Sentence> {
    Some(stored.review.as_ref()?.impact.as_ref()?.text.clone())
}
