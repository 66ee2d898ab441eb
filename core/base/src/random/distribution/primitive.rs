//! Primitive distributions in nanoseconds: their quantile function, CDF and mean.

use crate::random::{ln, normal};

/// A primitive (non-mixture) distribution, in nanoseconds.
#[derive(Clone, Debug)]
pub(super) enum Primitive {
    /// A constant duration.
    Constant(f64),
    /// Uniform from `low` to `low + width`.
    Uniform { low: f64, width: f64 },
    /// Exponential with this mean.
    Exponential { mean: f64 },
    /// Normal, clamped at zero.
    Normal { mean: f64, sd: f64 },
    /// Lognormal: `median * exp(sigma * Z)`, where `Z` is standard normal.
    Lognormal { median: f64, sigma: f64 },
    /// A power-law tail above `minimum`.
    Pareto { minimum: f64, alpha: f64 },
    /// Linear interpolation between ascending `(probability, duration)` points.
    Quantiles(Box<[(f64, f64)]>),
}

impl Primitive {
    /// Quantile at `u`, for `u` strictly inside (0, 1).
    #[inline]
    pub(super) fn quantile(&self, u: f64) -> f64 {
        match self {
            Self::Constant(value) => *value,
            Self::Uniform { low, width } => low + width * u,
            Self::Exponential { mean } => -mean * ln(1.0 - u),
            Self::Normal { mean, sd } => (mean + sd * normal::quantile(u)).max(0.0),
            Self::Lognormal { median, sigma } => median * libm::exp(sigma * normal::quantile(u)),
            // Computing (1 - u)^(-1/alpha) with `exp` and `ln` is faster than `libm::pow`.
            Self::Pareto { minimum, alpha } => minimum * libm::exp(-ln(1.0 - u) / alpha),
            Self::Quantiles(points) => interpolate(points, u),
        }
    }

    /// The cumulative distribution function at `x`.
    pub(super) fn cdf(&self, x: f64) -> f64 {
        match self {
            Self::Constant(value) => f64::from(u8::from(x >= *value)),
            Self::Uniform { low, width } if x < low + width => ((x - low) / width).max(0.0),
            Self::Uniform { .. } => 1.0,
            _ if x < 0.0 => 0.0,
            Self::Exponential { mean } => -libm::expm1(-x / mean),
            Self::Normal { mean, sd } => normal::cdf((x - mean) / sd),
            Self::Lognormal { median, sigma } => normal::cdf(libm::log(x / median) / sigma),
            Self::Pareto { minimum, .. } if x < *minimum => 0.0,
            Self::Pareto { minimum, alpha } => 1.0 - libm::pow(minimum / x, *alpha),
            Self::Quantiles(points) => interpolate_cdf(points, x),
        }
    }

    /// Returns the mean, or `None` if it is infinite.
    pub(super) fn mean(&self) -> Option<f64> {
        match self {
            Self::Constant(value) => Some(*value),
            Self::Uniform { low, width } => Some(low + width / 2.0),
            Self::Exponential { mean } => Some(*mean),
            Self::Normal { mean, sd } => {
                Some(mean * normal::cdf(mean / sd) + sd * normal::density(mean / sd))
            }
            Self::Lognormal { median, sigma } => Some(median * libm::exp(sigma * sigma / 2.0)),
            Self::Pareto { minimum, alpha } => {
                (*alpha > 1.0).then(|| minimum * alpha / (alpha - 1.0))
            }
            Self::Quantiles(points) => Some(
                points
                    .windows(2)
                    .map(|segment| {
                        (segment[1].0 - segment[0].0) * (segment[0].1 + segment[1].1) / 2.0
                    })
                    .sum(),
            ),
        }
    }
}

/// The duration at cumulative probability `u`, by linear interpolation.
fn interpolate(points: &[(f64, f64)], u: f64) -> f64 {
    let upper_index = points.partition_point(|(p, _)| *p <= u);
    match (points.get(upper_index.wrapping_sub(1)), points.get(upper_index)) {
        (Some((p, low)), Some((next, high))) => low + (high - low) * ((u - p) / (next - p)),
        (Some((_, end)), None) | (None, Some((_, end))) => *end,
        (None, None) => 0.0,
    }
}

/// The cumulative probability of the duration `x`, by linear interpolation.
fn interpolate_cdf(points: &[(f64, f64)], x: f64) -> f64 {
    let upper_index = points.partition_point(|(_, duration)| *duration <= x);
    match (points.get(upper_index.wrapping_sub(1)), points.get(upper_index)) {
        (Some((p, low)), Some((next, high))) => p + (next - p) * ((x - low) / (high - low)),
        (Some(_), None) => 1.0,
        (None, _) => 0.0,
    }
}
