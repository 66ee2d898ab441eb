//! A collection of latencies. It stores every value, except in a sampled run, where it keeps a bounded histogram.

use netsplit_base::summary::Histogram;
use netsplit_base::time::Span;

use crate::observer::quantile::{nearest_rank, weighted_histogram};
use crate::observer::quantiles;

/// Each power of two has `1 << PRECISION_BITS` buckets, as in an HDR histogram, so a bucket is at most 1.6 % wide.
const PRECISION_BITS: u32 = 6;

/// A set of latencies.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct LatencySet {
    is_histogram: bool,
    values: Vec<Span>,
    /// The `(highest latency, count)` of each bucket. Keeping the highest latency means that quantiles are never underestimated and a constant latency
    /// is exact.
    buckets: Vec<(Span, u64)>,
    /// The number of empty buckets below `buckets`. They would be most of the histogram.
    skipped_buckets: usize,
    /// The sum of the latencies in `buckets`, in nanoseconds.
    bucket_sum: u128,
}

impl LatencySet {
    pub(super) fn new(is_histogram: bool) -> Self {
        Self { is_histogram, ..Self::default() }
    }

    /// Adds a latency.
    #[inline]
    pub fn push(&mut self, latency: Span) {
        if self.is_histogram {
            self.bucket_sum += u128::from(latency.0);
            self.count_in_bucket(latency, 1);
        } else {
            self.values.push(latency);
        }
    }

    #[inline]
    fn count_in_bucket(&mut self, latency: Span, count: u64) {
        let shift = (latency.0 | 1 << PRECISION_BITS).ilog2() - PRECISION_BITS;
        let index = ((shift as usize) << PRECISION_BITS) + (latency.0 >> shift) as usize;
        if index.wrapping_sub(self.skipped_buckets) >= self.buckets.len() {
            self.extend_to(index);
        }
        let bucket = &mut self.buckets[index - self.skipped_buckets];
        *bucket = (bucket.0.max(latency), bucket.1 + count);
    }

    #[cold]
    fn extend_to(&mut self, index: usize) {
        const EMPTY: (Span, u64) = (Span::ZERO, 0);
        if self.buckets.is_empty() {
            self.skipped_buckets = index;
        }
        if let Some(position) = index.checked_sub(self.skipped_buckets) {
            self.buckets.resize(position + 1, EMPTY);
        } else {
            self.buckets.splice(..0, std::iter::repeat_n(EMPTY, self.skipped_buckets - index));
            self.skipped_buckets = index;
        }
    }

    /// Combines several latency sets from the same run.
    pub fn merged(sets: &[Self]) -> Self {
        let mut merged = Self::default();
        let count = sets.iter().map(|set| set.values.len()).sum();
        merged.values.reserve(count);
        for set in sets {
            merged.merge(set);
        }
        merged
    }

    /// Adds the latencies of another set of the same run.
    pub fn merge(&mut self, other: &Self) {
        self.is_histogram = other.is_histogram;
        self.values.extend_from_slice(&other.values);
        self.bucket_sum += other.bucket_sum;
        for (latency, count) in other.used_buckets() {
            self.count_in_bucket(latency, count);
        }
    }

    fn used_buckets(&self) -> impl Iterator<Item = (Span, u64)> + Clone {
        self.buckets.iter().copied().filter(|(_, count)| *count > 0)
    }

    fn weighted_latencies(&self) -> impl Iterator<Item = (Span, u64)> + Clone {
        let values = self.values.iter().map(|value| (*value, 1));
        values.chain(self.used_buckets())
    }

    /// The number of latencies.
    pub fn count(&self) -> u64 {
        self.values.len() as u64 + self.buckets.iter().map(|(_, count)| count).sum::<u64>()
    }

    /// The number of latencies above `limit`, and their sum in seconds.
    pub fn above(&self, limit: Span) -> (u64, f64) {
        let slow_latencies = self.weighted_latencies().filter(|(latency, _)| *latency > limit);
        slow_latencies.fold((0, 0.0), |(slow_count, sum), (latency, count)| {
            (slow_count + count, sum + latency.as_secs() * count as f64)
        })
    }

    /// The mean in seconds; `None` if the set is empty.
    pub fn mean(&self) -> Option<f64> {
        let sum: u128 = self.values.iter().map(|value| u128::from(value.0)).sum();
        let count = self.count();
        (count > 0).then(|| (sum + self.bucket_sum) as f64 / count as f64 / 1e9)
    }

    /// See [`quantiles`].
    pub fn quantiles<const N: usize>(&mut self, shares: [f64; N]) -> [Option<Span>; N] {
        if self.is_histogram {
            shares.map(|share| self.bucket_quantile(share))
        } else {
            quantiles(&mut self.values, shares)
        }
    }

    fn bucket_quantile(&self, fraction: f64) -> Option<Span> {
        let rank = nearest_rank(fraction, self.count());
        let mut cumulative_count = 0;
        self.used_buckets().find_map(|(latency, count)| {
            cumulative_count += count;
            (cumulative_count >= rank).then_some(latency)
        })
    }

    /// Builds the latency histogram for the run's summary.
    pub fn histogram(&self) -> Histogram {
        weighted_histogram(self.weighted_latencies())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn exact_and_histogram(values: &[u64]) -> [LatencySet; 2] {
        [false, true].map(|is_histogram| {
            let mut set = LatencySet::new(is_histogram);
            for value in values {
                set.push(Span(*value));
            }
            set
        })
    }

    #[test]
    fn a_histogram_never_understates_a_quantile_and_is_within_two_percent() {
        let cubes: Vec<_> = (0..20_000_u64).map(|index| index.pow(3)).collect();
        let [mut exact, mut histogram] = exact_and_histogram(&cubes);
        let fractions = [0.0, 0.001, 0.5, 0.9, 0.99, 0.999, 1.0];
        let exact_quantiles = exact.quantiles(fractions).into_iter();
        for (exact, estimate) in exact_quantiles.zip(histogram.quantiles(fractions)) {
            let exact = exact.unwrap().0;
            let estimate = estimate.unwrap().0;
            assert!((exact..=exact + exact / 64).contains(&estimate), "{estimate}");
        }
        assert_eq!(exact.mean(), histogram.mean());
        assert_eq!(exact.count(), histogram.count());
    }

    #[test]
    fn a_constant_latency_stays_exact_through_a_merge() {
        let [_, histogram] = exact_and_histogram(&[10_000_001; 50]);
        let mut merged = LatencySet::default();
        merged.merge(&histogram);
        merged.merge(&histogram);
        assert_eq!(merged.quantiles([0.99]), [Some(Span(10_000_001))]);
        assert_eq!(merged.above(Span(10_000_000)).0, 100);
        assert_eq!(merged.above(Span(10_000_001)).0, 0);
    }
}
