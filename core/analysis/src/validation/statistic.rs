//! Statistics of the samples of several runs, with their standard errors.

use netsplit_base::params::choices;
use netsplit_base::sort;

choices! {
    /// Statistic of the samples of several runs.
    pub enum Statistic {
        /// Mean.
        Mean = "mean",
        /// Median.
        Median = "median",
        /// Minimum.
        Least = "least",
        /// Maximum.
        Most = "most",
    }
}

impl Statistic {
    /// Computes the statistic of independent samples, with its standard error.
    ///
    /// For n samples, the standard error of the mean is their standard deviation divided by sqrt(n). That of the median is half the
    /// distance between the samples sqrt(n) / 2 ranks below and above it (the binomial interval of David and Nagaraja 2003, "Order
    /// statistics", section 7.1). A minimum or maximum has no standard error.
    ///
    /// # Panics
    /// If `samples` is empty.
    pub fn of(self, samples: &[f64]) -> (f64, Option<f64>) {
        let mut sorted = samples.to_vec();
        sort::by(&mut sorted, f64::total_cmp);
        match self {
            Self::Mean => mean_and_error(samples),
            Self::Median => median_and_error(&sorted),
            Self::Least => (sorted[0], None),
            Self::Most => (sorted[sorted.len() - 1], None),
        }
    }
}

fn mean_and_error(samples: &[f64]) -> (f64, Option<f64>) {
    let count = samples.len() as f64;
    let mean = samples.iter().sum::<f64>() / count;
    let squared_deviations = samples.iter().map(|sample| (sample - mean) * (sample - mean));
    let variance = squared_deviations.sum::<f64>() / (count - 1.0);
    let standard_error = (samples.len() > 1).then(|| (variance / count).sqrt());
    (mean, standard_error)
}

fn median_and_error(sorted: &[f64]) -> (f64, Option<f64>) {
    let last = sorted.len() - 1;
    let middle = f64::midpoint(sorted[last / 2], sorted[last.div_ceil(2)]);
    let half_width = (sorted.len() as f64).sqrt() / 2.0;
    let centre = last as f64 / 2.0;
    let low = (centre - half_width).floor().max(0.0) as usize;
    let high = ((centre + half_width).ceil() as usize).min(last);
    let standard_error = (sorted.len() > 1).then(|| (sorted[high] - sorted[low]) / 2.0);
    (middle, standard_error)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn statistics_match_their_definitions() {
        let samples = [4.0, 1.0, 3.0, 2.0, 10.0];
        assert_eq!(Statistic::Mean.of(&samples).0, 4.0);
        assert_eq!(Statistic::Median.of(&samples).0, 3.0);
        assert_eq!(Statistic::Median.of(&samples[..4]).0, 2.5);
        assert_eq!(Statistic::Least.of(&samples), (1.0, None));
        assert_eq!(Statistic::Most.of(&samples), (10.0, None));
    }

    /// The numbers 1 to 100 have a standard deviation of 29.0. The standard error of their median is half the distance between the 45th and 56th
    /// values.
    #[test]
    fn standard_errors_are_estimated_from_the_samples() {
        let samples: Vec<_> = (1..=100).map(f64::from).collect();
        let error = Statistic::Mean.of(&samples).1.unwrap();
        assert!((error - 2.901).abs() < 0.001, "{error}");
        assert_eq!(Statistic::Median.of(&samples), (50.5, Some(5.5)));
        assert_eq!(Statistic::Mean.of(&[7.0]), (7.0, None));
        assert_eq!(Statistic::Mean.of(&[7.0, 7.0]), (7.0, Some(0.0)));
    }
}
