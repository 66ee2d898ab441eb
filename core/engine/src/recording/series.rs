//! Exact time series for each process and route.

use std::ops::Range;

use netsplit_base::time::{Instant, Span};

use super::Digest;
use crate::vocabulary::Outcome;

/// The time series of one process's load.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct ProcessSeries {
    /// The load in each time bin.
    pub bins: Vec<ProcessBin>,
    /// The maximum queue length, also if it lasted no time. Excluded from the recording's digest (hash).
    pub peak_queue: u32,
}

/// The load of one process in one time bin.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct ProcessBin {
    /// The time integral of requests in progress, with or without a thread, in request-nanoseconds.
    pub busy_area: u64,
    /// The time integral of busy threads, in thread-nanoseconds. Excluded from the recording's digest (hash).
    ///
    /// Unlike `busy_area`, it omits work that holds no thread, such as requests waiting for a lock and events waiting in a broker.
    pub slot_area: u64,
    /// The time integral of the queue length, in request-nanoseconds.
    pub queue_area: u64,
    /// The maximum queue length.
    pub queue_max: u32,
}

/// The attempt counts of one route (caller-to-callee edge), per time bin.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct RouteSeries {
    /// Number of attempts started in each time bin.
    pub attempts: Vec<u32>,
    /// Number of attempts that failed in each time bin.
    pub failures: Vec<u32>,
    /// Number of attempts that ended in each time bin, with any outcome. Excluded from the recording's digest (hash).
    pub ended: Vec<u32>,
    /// Number of attempts in each time bin that client-side admission control rejected before they were sent. Excluded from the
    /// recording's digest (hash).
    pub refused: Vec<u32>,
    /// The counts of attempts sent in the measurement window. Excluded from the recording's digest (hash).
    pub window: RouteWindow,
    /// Number of attempts in the whole run that were neither retries nor caused by one.
    pub originals: u64,
    /// Number of asynchronous calls that the callee finished after they had timed out. Excluded from the recording's digest (hash).
    pub finished_late: u64,
    /// The duration of the longest attempt, finished or not. Excluded from the recording's digest (hash).
    pub longest_attempt: Span,
    /// The most attempts that one caller had in flight. Excluded from the recording's digest (hash).
    pub peak_attempts: u32,
    /// The number of attempts with each outcome over the whole run, in the order of [`Outcome::ALL`].
    pub outcomes: [u64; Outcome::ALL.len()],
}

/// The number of leading [`Outcome`] variants whose counts are always hashed, even when zero.
const ALWAYS_HASHED_OUTCOMES: usize = 12;

/// The counts of attempts that started on a route (caller-to-callee edge) in the measurement window.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct RouteWindow {
    /// Number of attempts or, for traffic between replicas, of protocol messages.
    pub attempts: u64,
    /// Number of attempts that were neither retries nor caused by one.
    pub originals: u64,
}

/// The load and residence-time totals of a node in the measurement window. Excluded from the recording's digest (hash).
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct NodeWindow {
    /// The time integral of requests in progress, with or without a thread, in request-nanoseconds.
    pub busy_area: u128,
    /// The time integral of busy threads, in thread-nanoseconds.
    pub slot_area: u128,
    /// The time integral of the queue length, in request-nanoseconds.
    pub queue_area: u128,
    /// The maximum total queue length over the node's processes.
    pub queue_max: u32,
    /// Number of requests that left the node.
    pub left: u64,
    /// The count and total residence time, in nanoseconds, of requests that arrived in the window and have left.
    pub stays: (u64, u128),
    /// The count and total age, in nanoseconds, of requests that arrived in the window and are unfinished at the end of the run.
    ///
    /// Only requests older than the mean residence time in `stays` are counted.
    pub longer: (u64, u128),
}

impl NodeWindow {
    /// The mean time that a request spends in the node, in seconds; `None` if no request finished.
    ///
    /// An unfinished request is included, with its age, only if that age exceeds the mean of the finished requests.
    pub fn mean_stay(&self) -> Option<f64> {
        let count = self.stays.0 + self.longer.0;
        let time = self.stays.1 + self.longer.1;
        (count > 0).then(|| time as f64 / count as f64 / 1e9)
    }

    pub(super) fn record_departure(&mut self, residence_time: Span) {
        self.stays = (self.stays.0 + 1, self.stays.1 + u128::from(residence_time.0));
    }

    /// Counts a request that is still in the process when the run ends.
    pub(super) fn count_unfinished(&mut self, residence_time: Span) {
        let residence_time = u128::from(residence_time.0);
        if residence_time * u128::from(self.stays.0) > self.stays.1 {
            self.longer = (self.longer.0 + 1, self.longer.1 + residence_time);
        }
    }
}

/// The request counts and time totals of a node over the whole run.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct NodeTotals {
    /// Number of admitted requests.
    pub arrived: u64,
    /// Number of requests that left the node, either with a response or by being dropped in a crash.
    pub left: u64,
    /// The total residence time of all requests, including unfinished ones, in nanoseconds.
    pub time_inside: u128,
    /// The total service time, in nanoseconds.
    pub worked: u128,
    /// Wasted work, in nanoseconds: the part of `worked` that finished after its caller had given up.
    pub wasted: u128,
    /// The time integral of requests in the node, in request-nanoseconds. By Little's law it equals `time_inside`.
    pub area: u128,
}

/// A cursor on the current time bin. Time never goes back, so most lookups need no division.
#[derive(Clone, Debug)]
pub(super) struct BinCursor {
    width: Span,
    last_index: usize,
    /// The start and end of the measurement window.
    window: (Instant, Instant),
    /// The bins that lie entirely in the measured window.
    measured_bins: Range<usize>,
    index: usize,
    /// The start of the current bin; [`Instant::NEVER`] if it straddles an edge of the window.
    current_start: Instant,
    current_end: Instant,
}

impl BinCursor {
    /// Creates a cursor on the first of `count` bins.
    pub(super) fn new(width: Span, count: usize, window: (Instant, Instant)) -> Self {
        let last = count.saturating_sub(1);
        let first_measured = window.0.0.div_ceil(width.0).min(last as u64) as usize;
        // The last bin is open-ended, so it never lies entirely within the window.
        let measured_end = (window.1.0 / width.0).min(last as u64) as usize;
        let mut bins = Self {
            width,
            last_index: last,
            window,
            measured_bins: first_measured..measured_end.max(first_measured),
            index: 0,
            current_start: Instant::ZERO,
            current_end: Instant::ZERO,
        };
        bins.advance_to(Instant::ZERO);
        bins
    }

    /// A cursor on the first of the same bins, for another window.
    pub(super) fn with_window(&self, window: (Instant, Instant)) -> Self {
        Self::new(self.width, self.last_index + 1, window)
    }

    /// Returns the index of the bin that contains `now`. Time must not go backwards between calls.
    #[inline]
    pub(super) fn seek(&mut self, now: Instant) -> usize {
        if now >= self.current_end {
            self.advance_to(now);
        }
        self.index
    }

    /// True if `from` is in the current bin, and that bin does not straddle an edge of the window.
    #[inline]
    pub(super) fn fits_current_bin(&self, from: Instant) -> bool {
        from >= self.current_start
    }

    /// The bins that lie entirely in the measured window.
    pub(super) fn measured_bins(&self) -> Range<usize> {
        self.measured_bins.clone()
    }

    #[cold]
    fn advance_to(&mut self, now: Instant) {
        (self.index, self.current_end) = self.bin_containing(now);
        let bin_start = Instant(self.index as u64 * self.width.0);
        let is_outside_window = self.current_end <= self.window.0 || self.window.1 <= bin_start;
        self.current_start = if is_outside_window || self.measured_bins.contains(&self.index) {
            bin_start
        } else {
            Instant::NEVER
        };
    }

    /// Splits a time range at the bin boundaries.
    pub(super) fn split_by_bin(
        &self,
        mut from: Instant,
        to: Instant,
    ) -> impl Iterator<Item = (usize, Instant, Instant)> {
        std::iter::from_fn(move || {
            let start = from;
            let (index, bin_end) = self.bin_containing(start);
            from = bin_end.min(to);
            (start < to).then_some((index, start, from))
        })
    }

    /// The bin that contains `moment`, and its end. The last bin is open-ended.
    fn bin_containing(&self, moment: Instant) -> (usize, Instant) {
        let index = moment.0 / self.width.0;
        if index >= self.last_index as u64 {
            (self.last_index, Instant::NEVER)
        } else {
            (index as usize, Instant((index + 1) * self.width.0))
        }
    }
}

impl ProcessSeries {
    pub(super) fn new(bins: usize) -> Self {
        Self { bins: vec![ProcessBin::default(); bins], peak_queue: 0 }
    }

    /// Adds a period of constant load within one bin.
    #[inline]
    pub(super) fn add_load(
        &mut self,
        index: usize,
        duration: Span,
        busy: u32,
        queued: u32,
        busy_threads: u32,
    ) {
        let bin = &mut self.bins[index];
        bin.busy_area += duration.0 * u64::from(busy);
        bin.slot_area += duration.0 * u64::from(busy_threads);
        bin.queue_area += duration.0 * u64::from(queued);
        bin.queue_max = bin.queue_max.max(queued);
    }

    /// The integral of the number of requests in the process over the run, in request-nanoseconds.
    pub(super) fn request_nanos(&self) -> u128 {
        let area = |bin: &ProcessBin| u128::from(bin.busy_area) + u128::from(bin.queue_area);
        self.bins.iter().map(area).sum()
    }

    pub(super) fn digest_bins(&self, complete_bins: usize, digest: &mut Digest) {
        let bins = self.bins.iter().take(complete_bins);
        digest.add_all(bins.clone().map(|bin| bin.busy_area));
        digest.add_all(bins.clone().map(|bin| bin.queue_area));
        digest.add_all(bins.map(|bin| bin.queue_max));
    }
}

impl RouteSeries {
    /// True if the route (caller-to-callee edge) carried any attempt or message.
    pub fn was_used(&self) -> bool {
        self.attempts.iter().any(|count| *count > 0)
    }

    pub(super) fn new(bins: usize) -> Self {
        Self {
            attempts: vec![0; bins],
            failures: vec![0; bins],
            ended: vec![0; bins],
            refused: vec![0; bins],
            ..Self::default()
        }
    }

    /// The total number of attempts in the whole run.
    pub fn total(&self) -> u64 {
        self.attempts.iter().map(|count| u64::from(*count)).sum()
    }

    pub(super) fn digest_bins(&self, complete_bins: usize, digest: &mut Digest) {
        digest.add_all(self.attempts.iter().take(complete_bins));
        digest.add_all(self.failures.iter().take(complete_bins));
        if complete_bins == usize::MAX {
            let (base_counts, newer_counts) = self.outcomes.split_at(ALWAYS_HASHED_OUTCOMES);
            digest.add(&(self.originals, base_counts));
            // Newer outcomes are hashed only where they occurred, so that recordings without them keep their digests.
            let nonzero_counts = newer_counts.iter().enumerate().filter(|(_, count)| **count > 0);
            digest.add_all(nonzero_counts);
        }
    }

    pub(super) fn count_outcome(&mut self, outcome: Outcome) {
        self.outcomes[outcome as usize] += 1;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_time_range_is_split_across_bins() {
        let bins = BinCursor::new(Span(10), 3, (Instant(0), Instant(30)));
        let parts = |from, to| -> Vec<_> {
            let parts = bins.split_by_bin(Instant(from), Instant(to));
            parts.map(|(index, from, to)| (index, from.0, to.0)).collect()
        };
        assert_eq!(parts(2, 5), [(0, 2, 5)]);
        assert_eq!(parts(5, 27), [(0, 5, 10), (1, 10, 20), (2, 20, 27)]);
        assert_eq!(parts(27, 35), [(2, 27, 35)]);
        assert_eq!(parts(5, 5), []);
    }

    #[test]
    fn only_bins_entirely_in_the_window_are_measured() {
        let measured =
            |from, to| BinCursor::new(Span(10), 6, (Instant(from), Instant(to))).measured_bins();
        assert_eq!(measured(0, 60), 0..5, "the last bin has no end");
        assert_eq!(measured(10, 40), 1..4);
        assert_eq!(measured(11, 39), 2..3);
        assert!(measured(11, 12).is_empty());
    }
}
