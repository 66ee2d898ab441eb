//! The time range of a view.

use netsplit_base::time::{Instant, Span};
use serde::{Deserialize, Serialize};

/// The minimum length of a time range.
const MIN_LENGTH: Span = Span(1_000);

/// The time range that a view shows.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum TimeRange {
    /// An explicit range, in seconds.
    Between {
        /// The start of the range, in seconds.
        from: f64,
        /// The end of the range, in seconds.
        to: f64,
    },
    /// A range around an instant, sized by the number of operations or messages that start in it.
    Around {
        /// The time around which the range extends, in seconds.
        at: f64,
        /// The approximate number of operations or messages that the range should contain.
        about: u32,
    },
    /// The range that covers these requests, with a margin on both sides.
    Of {
        /// Ids of the client requests that the range must cover.
        requests: Vec<u32>,
    },
}

/// The start and end of a non-empty time range.
pub(super) type ResolvedRange = (Instant, Instant);

/// Clamps a range to the run, and extends it to the minimum length.
pub(super) fn clamp_to_run(from: Instant, to: Instant, end: Instant) -> ResolvedRange {
    let from = from.min(Instant(end.0.saturating_sub(MIN_LENGTH.0)));
    (from, to.min(end).max(from + MIN_LENGTH))
}

/// Returns a range that contains roughly `count` of the sorted `starts`, half before `at` and half after.
pub(super) fn around(starts: &[Instant], at: f64, count: u32, end: Instant) -> ResolvedRange {
    let middle = starts.partition_point(|start| *start <= Instant::from_secs(at));
    let half = count as usize / 2;
    let first_index = middle.saturating_sub(half);
    let from = match first_index {
        0 => Instant::ZERO,
        _ => starts[first_index],
    };
    let to = starts.get(middle + half).copied().unwrap_or(end);
    clamp_to_run(from, to, end)
}

/// Returns the range that covers all `spans`, with a margin on both sides.
pub(super) fn enclosing(
    spans: impl Iterator<Item = ResolvedRange>,
    end: Instant,
) -> Option<ResolvedRange> {
    let (from, to) = spans
        .map(|(from, to)| (from, if to == Instant::NEVER { from } else { to }))
        .reduce(|(first, last), (from, to)| (first.min(from), last.max(to)))?;
    let margin = Span((to - from).0 / 5).0.max(MIN_LENGTH.0);
    let from = Instant(from.0.saturating_sub(margin));
    Some(clamp_to_run(from, to + Span(margin), end))
}
