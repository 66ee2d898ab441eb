//! Quantiles of samples, and distributions fitted to them. Times are nanoseconds.

use netsplit_base::random::Distribution;
use netsplit_base::time::Span;

/// The probabilities at which a distribution may have a point.
const PROBABILITIES: [f64; 16] =
    [0.0, 0.02, 0.1, 0.25, 0.4, 0.5, 0.6, 0.75, 0.9, 0.95, 0.98, 0.99, 0.995, 0.998, 0.9995, 1.0];

/// A point is omitted if interpolating its neighbours has at most this error, relative to the larger of the point's value and the median.
const TOLERANCE: f64 = 0.03;

/// The longest time that a distribution can have.
const HOUR: u64 = 3_600_000_000_000;

/// Samples in ascending order; there is at least one.
#[derive(Clone, Debug)]
pub(crate) struct SortedSamples(Vec<u64>);

impl SortedSamples {
    /// Sorts samples. An empty input becomes a single sample of 0.
    pub(crate) fn of(samples: impl IntoIterator<Item = u64>) -> Self {
        let mut samples: Vec<_> = samples.into_iter().collect();
        samples.sort_unstable();
        samples.resize(samples.len().max(1), 0);
        Self(samples)
    }

    /// The quantile by nearest rank.
    pub(crate) fn quantile(&self, probability: f64) -> u64 {
        let rank = (probability * self.0.len() as f64 - 1e-9).ceil() as usize;
        self.0[rank.clamp(1, self.0.len()) - 1]
    }

    /// The 95 % confidence interval of a quantile, from the order statistics.
    pub(crate) fn confidence_interval(&self, probability: f64) -> [u64; 2] {
        let standard_error = (probability * (1.0 - probability) / self.0.len() as f64).sqrt();
        [-1.96, 1.96].map(|z_score| self.quantile(probability + z_score * standard_error))
    }

    /// The fraction of samples below a value, with ties counted half.
    pub(crate) fn percentile_rank(&self, value: u64) -> f64 {
        let count_below = self.0.partition_point(|sample| *sample < value);
        let count_at_most = self.0.partition_point(|sample| *sample <= value);
        (count_below + count_at_most) as f64 / (2 * self.0.len()) as f64
    }

    /// Fits a distribution with as few points as are needed to describe the samples.
    pub(crate) fn fit_distribution(&self) -> Distribution {
        let point = |probability: f64| (probability, self.interpolated_quantile(probability));
        let mut points = vec![point(0.0)];
        let mut skipped_points = Vec::new();
        let median = self.interpolated_quantile(0.5);
        for pair in PROBABILITIES[1..].windows(2) {
            let (from, to) = (points[points.len() - 1], point(pair[1]));
            skipped_points.push(point(pair[0]));
            let is_predicted = |(probability, value): &(f64, f64)| {
                let predicted = from.1 + (to.1 - from.1) * (probability - from.0) / (to.0 - from.0);
                (predicted - value).abs() <= TOLERANCE * value.max(median) + 1000.0
            };
            if !skipped_points.iter().all(is_predicted) {
                points.push(point(pair[0]));
                skipped_points.clear();
            }
        }
        points.push(point(1.0));
        let points: Vec<_> = (points.into_iter())
            .map(|(probability, value)| (probability, rounded_span(value as u64)))
            .collect();
        if points.iter().all(|point| point.1 == points[0].1) {
            return Distribution::Constant(points[0].1);
        }
        Distribution::Quantiles(points)
    }

    /// Like [`Self::fit_distribution`], but splits the samples at their widest relative gap and never generates values inside that gap.
    pub(crate) fn bimodal_distribution(&self) -> Distribution {
        let offset = self.quantile(0.5) as f64 + 1.0;
        let ratio =
            |index: &usize| (self.0[*index] as f64 + offset) / (self.0[index - 1] as f64 + offset);
        let widest_gap_index =
            (1..self.0.len()).max_by(|left, right| ratio(left).total_cmp(&ratio(right)));
        let Some(gap) = widest_gap_index.filter(|gap| ratio(gap) > 1.5) else {
            return self.fit_distribution();
        };
        // Probabilities are in millionths, and must increase.
        let split_millionths =
            (1e6 * gap as f64 / self.0.len() as f64).round().clamp(100.0, 999_900.0);
        let (fast, slow) = self.0.split_at(gap);
        let mut points = Vec::new();
        for (samples, from, to) in
            [(fast, 0.0, split_millionths), (slow, split_millionths + 1.0, 1e6)]
        {
            let mode_points = match Self(samples.to_vec()).fit_distribution() {
                Distribution::Quantiles(quantiles) => quantiles,
                _ => [0.0, 1.0].map(|probability| (probability, rounded_span(samples[0]))).to_vec(),
            };
            let rescale = |(fraction, time): (f64, Span)| {
                ((from + fraction * (to - from)).round() as u32, time)
            };
            points.extend(mode_points.into_iter().map(rescale));
        }
        points.dedup_by_key(|point| point.0);
        let points =
            points.into_iter().map(|(millionths, time)| (f64::from(millionths) / 1e6, time));
        Distribution::Quantiles(points.collect())
    }

    /// The linearly interpolated quantile. Each sample sits at the midpoint of its probability interval, which preserves the mean.
    fn interpolated_quantile(&self, probability: f64) -> f64 {
        let last_index = self.0.len() - 1;
        let index = (probability * self.0.len() as f64 - 0.5).clamp(0.0, last_index as f64);
        let [low, high] = [index.floor(), index.ceil()].map(|index| self.0[index as usize] as f64);
        low + (high - low) * index.fract()
    }
}

/// Rounds a time to three significant digits and whole microseconds.
pub(crate) fn rounded_span(nanos: u64) -> Span {
    let nanos = nanos.min(HOUR);
    let unit = 10_u64.pow(nanos.max(1).ilog10().saturating_sub(2).max(3));
    Span((nanos + unit / 2) / unit * unit)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn evenly_spread_samples_need_two_points() {
        let samples = SortedSamples::of((0..=1000).map(|step| 10_000_000 + step * 10_000));
        let expected = "quantiles(0%: 10ms, 100%: 20ms)";
        assert_eq!(samples.fit_distribution().to_string(), expected);
        assert_eq!(samples.quantile(0.5), 15_000_000);
    }

    #[test]
    fn the_median_of_100_samples_lies_between_ranks_41_and_60() {
        // 50 +- 1.96 * sqrt(100 / 4) = 40.2 and 59.8.
        assert_eq!(SortedSamples::of(1..=100).confidence_interval(0.5), [41, 60]);
    }
}
