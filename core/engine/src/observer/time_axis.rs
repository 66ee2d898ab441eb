//! Time series over a trailing window.

use std::ops::Range;

use netsplit_base::time::{Instant, SECOND, Span};

use crate::recording::Recording;

/// The maximum number of bins in a window.
const MAX_WINDOW_BINS: u64 = 5;

/// The time axis of a run's charts. Its sample points are the bin boundaries and the end of the run.
///
/// Each value covers a fixed window that ends at its sample point (a *moment*). A value thus never includes later events, and the
/// UI's diagram, metric tiles and charts agree.
///
/// ```text
/// bins      |  0  |  1  |  2  |  3  |  4  |  5  |
/// moments   0     1     2     3     4     5     6        moment 5 covers bins 0 to 4; moment 6 covers bins 1 to 5
/// ```
#[derive(Clone, Copy, Debug)]
pub struct TimeAxis {
    bin_width: Span,
    end: Instant,
    /// Number of bins in the run.
    bins: usize,
    /// Number of bins in a window.
    window_bins: usize,
}

impl TimeAxis {
    /// The time axis of a recording.
    pub fn of(recording: &Recording) -> Self {
        let bin = Span(recording.bin.0.max(1));
        Self {
            bin_width: bin,
            end: recording.end,
            bins: (recording.end.0.div_ceil(bin.0) as usize).max(1),
            window_bins: (SECOND / bin.0).clamp(1, MAX_WINDOW_BINS) as usize,
        }
    }

    /// The length of the sliding window: one second, clamped to between one and five time bins.
    pub fn window(&self) -> Span {
        Span(self.bin_width.0 * self.window_bins as u64)
    }

    /// Number of time bins in the run; at least one, even if the run was truncated at time zero.
    pub fn bins(&self) -> usize {
        self.bins
    }

    /// The indices of all sample points, from the start of the run to its end.
    pub fn moments(&self) -> Range<usize> {
        0..self.bins() + 1
    }

    /// Index of the last chart sample point at or before the time `at`.
    pub fn before(&self, at: Instant) -> usize {
        if at >= self.end { self.bins() } else { (at.0 / self.bin_width.0) as usize }
    }

    /// Index of the time bin that contains `at`. A boundary belongs to the later bin, and times past the end belong to the last bin.
    #[inline]
    pub fn bin_of(&self, at: Instant) -> usize {
        ((at.0 / self.bin_width.0) as usize).min(self.bins() - 1)
    }

    /// The indices of the time bins in the sliding window that ends at sample point `moment`. Near the start of the run the window has fewer bins.
    pub fn bins_before(&self, moment: usize) -> Range<usize> {
        moment.saturating_sub(self.window_bins)..moment
    }

    /// The length of the window that ends at a sample point, in nanoseconds; 0 at the start of the run.
    pub fn time_before(&self, moment: usize) -> f64 {
        let (from, until) = self.range_before(moment);
        until.0.saturating_sub(from.0) as f64
    }

    /// The time range of the window that ends at a sample point.
    pub fn range_before(&self, moment: usize) -> (Instant, Instant) {
        let until = (moment as u64 * self.bin_width.0).min(self.end.0);
        let from = moment.saturating_sub(self.window_bins) as u64 * self.bin_width.0;
        (Instant(from), Instant(until))
    }

    /// Sums `of_bin(bin index)` over the time bins in the sliding window that ends at sample point `moment`.
    pub fn sum(&self, moment: usize, of_bin: impl Fn(usize) -> u64) -> f64 {
        self.bins_before(moment).map(of_bin).sum::<u64>() as f64
    }

    /// Converts counts per time bin to a rate per second at each sample point. The first rate is NaN, because no time has elapsed.
    pub fn rates(&self, counts: &[u64]) -> Vec<f64> {
        let rate_at = |moment| {
            let seconds = self.time_before(moment) / 1e9;
            ratio(self.sum(moment, |bin| counts.get(bin).copied().unwrap_or(0)), seconds)
        };
        self.moments().map(rate_at).collect()
    }

    /// For each sample point, the sum of `parts` divided by the sum of `wholes` over its sliding window; NaN if the divisor is 0. Both
    /// slices hold one count per time bin.
    pub fn shares(&self, parts: &[u64], wholes: &[u64]) -> Vec<f64> {
        let ratio_at =
            |moment| ratio(self.sum(moment, |bin| parts[bin]), self.sum(moment, |bin| wholes[bin]));
        self.moments().map(ratio_at).collect()
    }

    /// Counts the event times that fall into each bin.
    pub fn count(&self, times: impl Iterator<Item = Instant>) -> Vec<u64> {
        let mut counts = vec![0; self.bins()];
        for at in times {
            counts[self.bin_of(at)] += 1;
        }
        counts
    }
}

/// A gauge's value at each sample point, given its initial value and its change in each bin.
pub fn levels(start: i64, changes: &[i64]) -> Vec<f64> {
    let running_totals = changes.iter().scan(start, |sum, change| {
        *sum += change;
        Some(*sum as f64)
    });
    std::iter::once(start as f64).chain(running_totals).collect()
}

/// `part / whole`, or NaN if `whole` is not positive.
pub fn ratio(part: f64, whole: f64) -> f64 {
    if whole > 0.0 { part / whole } else { f64::NAN }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A run of 3.1 s in bins of 200 ms.
    fn time_axis() -> TimeAxis {
        TimeAxis::of(&Recording {
            bin: Span::from_millis(200),
            end: Instant(3_100_000_000),
            ..Recording::default()
        })
    }

    fn at(millis: u64) -> Instant {
        Instant(millis * 1_000_000)
    }

    #[test]
    fn a_window_covers_one_second_of_completed_bins() {
        let time_axis = time_axis();
        assert_eq!((time_axis.window(), time_axis.bins()), (Span(SECOND), 16));
        assert_eq!(time_axis.moments(), 0..17);
        for (millis, moment) in [(0, 0), (199, 0), (200, 1), (2999, 14), (3099, 15), (3100, 16)] {
            assert_eq!(time_axis.before(at(millis)), moment, "{millis} ms");
        }
        assert_eq!((time_axis.bins_before(2), time_axis.bins_before(7)), (0..2, 2..7));
        assert_eq!(
            [0, 1, 5, 6].map(|moment| time_axis.time_before(moment)),
            [0.0, 0.2e9, 1e9, 1e9]
        );
        // The last bin is half as long.
        assert!((time_axis.time_before(16) - 0.9e9).abs() < 1.0);
    }

    #[test]
    fn an_event_counts_only_once_its_bin_has_ended() {
        let time_axis = time_axis();
        assert_eq!(
            [0, 1, 200, 201, 5000].map(|millis| time_axis.bin_of(at(millis))),
            [0, 0, 1, 1, 15]
        );
        let rates = time_axis.rates(&time_axis.count([at(200), at(201)].into_iter()));
        assert!(rates[0].is_nan());
        assert_eq!(rates[1..8], [0.0, 5.0, 10.0 / 3.0, 2.5, 2.0, 2.0, 0.0]);
    }

    #[test]
    fn a_window_spans_one_to_five_bins() {
        let window_for_bin = |bin| {
            let recording = Recording { bin, ..Recording::default() };
            TimeAxis::of(&recording).window()
        };
        assert_eq!(window_for_bin(Span::from_millis(10)), Span::from_millis(50));
        assert_eq!(window_for_bin(Span::from_millis(500)), Span(SECOND));
        assert_eq!(window_for_bin(Span::from_millis(5000)), Span::from_millis(5000));
    }
}
