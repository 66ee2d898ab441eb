//! Exact quantiles, and the histogram of latencies.

use netsplit_base::summary::Histogram;
use netsplit_base::time::Span;

/// Nearest-rank quantiles (Hyndman and Fan 1996, definition 1). `shares` are ascending fractions, such as 0.99 for p99. Each is `None`
/// if `values` is empty.
///
/// The values are partitioned around each quantile, which takes a fraction of the time of sorting them.
pub fn quantiles<const N: usize>(values: &mut [Span], shares: [f64; N]) -> [Option<Span>; N] {
    let count = values.len();
    // The values before this index are already partitioned: none exceeds a later value.
    let mut partitioned_len = 0;
    shares.map(|fraction| {
        let rank = nearest_rank(fraction, count as u64) as usize;
        let index = rank.min(count).checked_sub(1)?;
        let (_, quantile, _) =
            values[partitioned_len..].select_nth_unstable(index - partitioned_len);
        partitioned_len = index;
        Some(*quantile)
    })
}

/// The 1-based rank of a quantile among `count` values.
pub(crate) fn nearest_rank(fraction: f64, count: u64) -> u64 {
    // The epsilon keeps a product such as 0.99 * 100 from rounding up to rank 100.
    (fraction * count as f64 - 1e-9).ceil().max(1.0) as u64
}

/// The mean in seconds; `None` if there are no values.
pub fn mean(values: &[Span]) -> Option<f64> {
    let sum: f64 = values.iter().map(|value| value.as_secs()).sum();
    (!values.is_empty()).then(|| sum / values.len() as f64)
}

/// Bins of a histogram for each factor of ten.
const BINS_PER_DECADE: f64 = 20.0;

/// The lowest latency in a histogram, in seconds. Logarithmic bins cannot represent zero.
const MIN_LATENCY: f64 = 1e-9;

/// A histogram with logarithmic bins, of latencies that each come with a count.
pub(crate) fn weighted_histogram(samples: impl Iterator<Item = (Span, u64)> + Clone) -> Histogram {
    let ranges = samples.clone().map(|(latency, _)| (latency, latency));
    let range = ranges.reduce(|(min, max), (low, high)| (min.min(low), max.max(high)));
    let Some((min_latency, max_latency)) = range else {
        return Histogram::default();
    };
    let bin_of = |span: Span| {
        (libm::log10(span.as_secs().max(MIN_LATENCY)) * BINS_PER_DECADE).floor() as i32
    };
    let lower_edge = |bin: i32| libm::pow(10.0, f64::from(bin) / BINS_PER_DECADE);
    let bounds: Vec<f64> =
        (bin_of(min_latency)..=bin_of(max_latency) + 1).map(lower_edge).collect();
    let mut counts = vec![0; bounds.len() - 1];
    let inner_bounds = &bounds[1..bounds.len() - 1];
    for (latency, count) in samples {
        let seconds = latency.as_secs();
        counts[inner_bounds.partition_point(|bound| *bound <= seconds)] += count;
    }
    Histogram { bounds, counts }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quantiles_are_nearest_ranks() {
        // This is a permutation of 1 to 100, because 101 is prime.
        let mut values: Vec<_> = (1..=100).map(|step| Span(step * 37 % 101)).collect();
        let actual = quantiles(&mut values, [0.0, 0.005, 0.5, 0.99, 0.999, 1.0]);
        assert_eq!(actual, [1, 1, 50, 99, 100, 100].map(|nanos| Some(Span(nanos))));
        assert_eq!(quantiles(&mut [], [0.5, 0.9]), [None, None]);
    }

    #[test]
    fn a_histogram_counts_every_value_once() {
        let values: Vec<_> = (0..5000_u64).map(|index| Span(index * index * 1000)).collect();
        let histogram = weighted_histogram(values.iter().map(|value| (*value, 1)));
        assert_eq!(histogram.counts.iter().sum::<u64>(), 5000);
        assert_eq!(histogram.bounds.len(), histogram.counts.len() + 1);
        for (bin, count) in histogram.counts.iter().enumerate().skip(1) {
            let is_in_bin = |span: &&Span| {
                (histogram.bounds[bin]..histogram.bounds[bin + 1]).contains(&span.as_secs())
            };
            assert_eq!(values.iter().filter(is_in_bin).count() as u64, *count);
        }
        assert!(histogram.bounds.is_sorted());
    }
}
