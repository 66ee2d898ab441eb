//! Duration distributions: syntax, validation, means and quantiles.

mod primitive;
mod sampler;
#[cfg(test)]
mod tests;
mod text;

pub use sampler::Sampler;

use crate::time::{SECOND, Span};
use text::{next_depth, parse_error};

/// The maximum duration of a distribution parameter or a sample.
const MAX_DURATION: Span = Span(3600 * SECOND);

/// The maximum total number of mixture components, or of points in a quantile list.
const MAX_COMPONENTS: usize = 32;

/// How far the sum of a mixture's weights may differ from 1.
const WEIGHT_SUM_TOLERANCE: f64 = 1e-9;

/// Smallest and largest probability that a draw can have.
const PROBABILITY_RANGE: (f64, f64) = (f64::EPSILON / 2.0, 1.0 - f64::EPSILON / 2.0);

/// A probability distribution of durations, parsed from and serialised as text.
///
/// | syntax | distribution |
/// |---|---|
/// | `250ms` | constant |
/// | `uniform(5ms, 10ms)` | uniform between two durations |
/// | `exp(5ms)` | exponential with this mean: memoryless |
/// | `normal(10ms, 2ms)` | normal with this mean and standard deviation, clamped at zero |
/// | `lognormal(p50=20ms, p99=90ms)` | lognormal through these two percentiles: fits most latencies |
/// | `pareto(50ms, 1.5)` | power-law tail with this minimum and exponent |
/// | `mix(95%: exp(5ms), 5%: pareto(50ms, 1.5))` | weighted mixture |
/// | `75ms + exp(5ms)` | a constant plus another distribution |
/// | `quantiles(0%: 1ms, 50%: 5ms, 100%: 200ms)` | measured percentiles, interpolated linearly |
///
/// Samples are capped at one hour: a power-law tail would otherwise produce centuries.
#[derive(Clone, PartialEq, Debug)]
pub enum Distribution {
    /// A constant duration.
    Constant(Span),
    /// Uniform between two durations.
    Uniform {
        /// The minimum.
        low: Span,
        /// The maximum.
        high: Span,
    },
    /// Exponential, like the inter-arrival times of a Poisson process.
    Exponential {
        /// The mean, which is also the standard deviation.
        mean: Span,
    },
    /// Normal, clamped: values below zero become zero.
    Normal {
        /// The mean before clamping.
        mean: Span,
        /// The standard deviation before clamping.
        sd: Span,
    },
    /// Lognormal, specified by its median and 99th percentile.
    Lognormal {
        /// The median.
        p50: Span,
        /// The 99th percentile, above the median.
        p99: Span,
    },
    /// Pareto: the fraction of samples above `x` is `(minimum / x)^alpha`.
    Pareto {
        /// The minimum (scale).
        minimum: Span,
        /// The tail exponent (shape), from 0.1 to 100. The mean is infinite if `alpha <= 1`.
        alpha: f64,
    },
    /// A weighted mixture of distributions. The weights sum to 1.
    Mixture(Vec<(f64, Distribution)>),
    /// A constant plus a sample of another distribution.
    Shifted {
        /// The constant duration added to every sample.
        offset: Span,
        /// The distribution that `offset` is added to. It must not be `Constant` or `Shifted`.
        rest: Box<Distribution>,
    },
    /// An empirical distribution: `(probability, duration)` points, interpolated linearly.
    Quantiles(Vec<(f64, Span)>),
}

impl Distribution {
    /// Validates the distribution's parameters. A distribution parsed from text is always valid.
    ///
    /// # Errors
    ///
    /// Returns a message that says what was expected and what was found.
    pub fn check(&self) -> Result<(), String> {
        self.check_at_depth(0)?;
        let component_count = self.component_count();
        if component_count > MAX_COMPONENTS {
            return Err(format!(
                "expected a distribution with at most {MAX_COMPONENTS} components or quantiles, found {component_count}"
            ));
        }
        Ok(())
    }

    /// Builds a [`Sampler`]. If [`check`](Self::check) rejects the distribution, sampling returns meaningless values but does not panic.
    pub fn sampler(&self) -> Sampler {
        Sampler::compile(self)
    }

    /// Mean in seconds; `None` if it is infinite: a Pareto distribution with an exponent of at most 1.
    ///
    /// The mean ignores the one-hour cap on samples.
    pub fn mean(&self) -> Option<f64> {
        self.sampler().mean()
    }

    /// The cumulative distribution function: the probability that a sample is at most `span`.
    pub fn cdf(&self, span: Span) -> f64 {
        self.sampler().cdf(span)
    }

    /// The `p`-quantile. 0 and 1 give the smallest and largest possible samples.
    ///
    /// Except for mixtures, this equals the result of [`Sampler::sample`] for a random draw whose uniform value is `p`.
    pub fn quantile(&self, p: f64) -> Span {
        self.sampler().quantile(p.clamp(PROBABILITY_RANGE.0, PROBABILITY_RANGE.1))
    }

    fn check_at_depth(&self, depth: u32) -> Result<(), String> {
        if let Some(constraint) = self.violated_constraint() {
            return Err(parse_error(&self.to_string(), constraint));
        }
        match self {
            Self::Mixture(parts) => {
                let child_depth = next_depth(depth)?;
                parts.iter().try_for_each(|(_, part)| part.check_at_depth(child_depth))
            }
            Self::Shifted { rest, .. } => rest.check_at_depth(depth),
            _ => Ok(()),
        }
    }

    /// The constraint that the parameters violate, if any. Mixture components are not checked.
    fn violated_constraint(&self) -> Option<&'static str> {
        let (is_satisfied, constraint) = match self {
            Self::Constant(value) => (*value <= MAX_DURATION, "a time of at most 1h"),
            Self::Uniform { low, high } => (
                low <= high && *high <= MAX_DURATION,
                "a minimum no greater than the maximum, both at most 1h",
            ),
            Self::Exponential { mean } => {
                (is_positive_in_range(*mean), "a mean above zero and at most 1h")
            }
            Self::Normal { mean, sd } => (
                is_positive_in_range(*mean) && is_positive_in_range(*sd),
                "a mean and a standard deviation above zero and at most 1h",
            ),
            Self::Lognormal { p50, p99 } => (
                is_positive_in_range(*p50) && p50 < p99 && *p99 <= MAX_DURATION,
                "a p50 above zero and a larger p99 of at most 1h",
            ),
            Self::Pareto { minimum, alpha } => (
                is_positive_in_range(*minimum) && (0.1..=100.0).contains(alpha),
                "a minimum above zero and at most 1h, and an exponent from 0.1 to 100",
            ),
            Self::Mixture(parts) => {
                (weights_sum_to_one(parts), "weights above 0% that add up to 100%")
            }
            Self::Shifted { offset, rest } => (
                *offset <= MAX_DURATION
                    && !matches!(**rest, Self::Constant(_) | Self::Shifted { .. }),
                "a time of at most 1h plus a distribution such as exp(5ms)",
            ),
            Self::Quantiles(points) => (
                is_valid_quantile_list(points),
                "percentages that increase from 0% to 100%, with non-decreasing times of at most 1h",
            ),
        };
        (!is_satisfied).then_some(constraint)
    }

    /// The total number of mixture components or quantile points, which bounds the work per sample.
    fn component_count(&self) -> usize {
        match self {
            Self::Mixture(parts) => parts.iter().map(|(_, part)| part.component_count()).sum(),
            Self::Shifted { rest, .. } => rest.component_count(),
            Self::Quantiles(points) => points.len(),
            _ => 1,
        }
    }
}

fn is_positive_in_range(span: Span) -> bool {
    span > Span::ZERO && span <= MAX_DURATION
}

fn weights_sum_to_one(components: &[(f64, Distribution)]) -> bool {
    let total: f64 = components.iter().map(|(weight, _)| weight).sum();
    components.iter().all(|(weight, _)| *weight > 0.0)
        && (total - 1.0).abs() <= WEIGHT_SUM_TOLERANCE
}

fn is_valid_quantile_list(points: &[(f64, Span)]) -> bool {
    let (Some(first), Some(last)) = (points.first(), points.last()) else {
        return false;
    };
    let has_valid_ends = (first.0, last.0) == (0.0, 1.0) && last.1 <= MAX_DURATION;
    has_valid_ends && points.windows(2).all(|pair| pair[0].0 < pair[1].0 && pair[0].1 <= pair[1].1)
}
