//! The Impact of a custom design's incidents, which is the statement while the selected SLO does not fail.

use std::sync::Arc;

use netsplit_analysis::diagnosis::review::Review;
use netsplit_analysis::executor::Slices;
use netsplit_analysis::experiment::store::{Detail, PlannedRun, StoredRun};
use netsplit_scenario::sentence::Sentence;

use super::opening::recorded;

/// The review of a run. The store keeps it.
pub(crate) async fn review(run: &PlannedRun, slices: &Slices) -> Option<Arc<Review>> {
    let known = slices.store().peek(&run.key, Detail::Summary).and_then(|it| it.review.clone());
    if known.is_some() {
        return known;
    }
    let review = Arc::new(Review::of(&recorded(run, slices).await?, run.key.seed, slices).await);
    if let Some(stored) = slices.store().get(&run.key, Detail::Summary) {
        stored.review = Some(Arc::clone(&review));
    }
    Some(review)
}

/// The text of a run's Impact, once it is measured.
pub(super) fn text_of(stored: &StoredRun) -> Option<Sentence> {
    Some(stored.review.as_ref()?.impact.as_ref()?.text.clone())
}
