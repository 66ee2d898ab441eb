//! A distribution compiled for sampling: a flat list of components, each with a weight and an offset.

use super::primitive::Primitive;
use super::{Distribution, MAX_DURATION};
use crate::random::{Draw, normal};
use crate::time::{SECOND, Span};

/// One component of the flattened mixture.
#[derive(Clone, Debug)]
struct Component {
    /// The component's weight.
    weight: f64,
    /// The cumulative weight, including this component.
    cumulative_weight: f64,
    /// A constant added to each sample.
    offset: Span,
    primitive: Primitive,
}

/// A [`Distribution`] with precomputed constants; sampling allocates nothing.
#[derive(Clone, Debug)]
pub struct Sampler {
    components: Box<[Component]>,
    /// The value of every sample if the distribution is constant, as the latency of most network links is.
    pub(crate) constant: Option<Span>,
}

impl Sampler {
    /// True if all samples are equal.
    pub fn is_constant(&self) -> bool {
        self.constant.is_some()
    }

    /// Converts a random draw to a duration, rounded to the nanosecond and capped at one hour.
    ///
    /// Uses inverse transform sampling on [`Draw::uniform`], so a larger uniform never gives a shorter duration. A mixture selects its component
    /// with [`Draw::second`].
    #[inline]
    pub fn sample(&self, draw: Draw) -> Span {
        if let Some(span) = self.constant {
            return span;
        }
        match &*self.components {
            [only] => only.sample_at(draw.uniform()),
            parts => choose_component(parts, draw.second())
                .map_or(Span::ZERO, |part| part.sample_at(draw.uniform())),
        }
    }

    /// Samples a duration that is correlated with other samples that use the same `common` draw (a one-factor Gaussian copula).
    ///
    /// `independent` supplies the randomness specific to this sample. `correlation`, from 0 to 1, is the correlation between the underlying normal
    /// variables. The marginal distribution is unchanged.
    pub fn sample_correlated(&self, independent: Draw, common: Draw, correlation: f64) -> Span {
        if let Some(span) = self.constant {
            return span;
        }
        let z_score = correlation.sqrt() * normal::quantile(common.uniform())
            + (1.0 - correlation).sqrt() * normal::quantile(independent.uniform());
        self.quantile(normal::cdf(z_score).clamp(f64::EPSILON, 1.0 - f64::EPSILON))
    }

    pub(super) fn compile(distribution: &Distribution) -> Self {
        let mut components = Vec::new();
        flatten(distribution, 1.0, Span::ZERO, &mut components);
        let mut cumulative_weight = 0.0;
        for part in &mut components {
            cumulative_weight += part.weight;
            part.cumulative_weight = cumulative_weight;
        }
        let constant = match &components[..] {
            [only @ Component { primitive: Primitive::Constant(_), .. }] => {
                Some(only.sample_at(0.5))
            }
            _ => None,
        };
        Self { components: components.into(), constant }
    }

    /// The cumulative distribution function at `span`, with samples capped at one hour.
    pub(super) fn cdf(&self, span: Span) -> f64 {
        if span >= MAX_DURATION {
            return 1.0;
        }
        let weighted_cdf = |part: &Component| {
            part.weight * part.primitive.cdf(span.0 as f64 - part.offset.0 as f64)
        };
        self.components.iter().map(weighted_cdf).sum::<f64>().min(1.0)
    }

    /// Mean in seconds; `None` if it is infinite.
    pub fn mean(&self) -> Option<f64> {
        let mut total = 0.0;
        for part in &self.components {
            total += part.weight * (part.offset.0 as f64 + part.primitive.mean()?);
        }
        Some(total / SECOND as f64)
    }

    /// The `p`-quantile.
    pub(super) fn quantile(&self, p: f64) -> Span {
        match &*self.components {
            [only] => only.sample_at(p),
            _ => self.bisect_quantile(p),
        }
    }

    /// Finds the `p`-quantile of a mixture, which has no closed form. 42 bisections narrow one hour down to a nanosecond.
    fn bisect_quantile(&self, p: f64) -> Span {
        let (mut low, mut high) = (0, MAX_DURATION.0);
        while low < high {
            let middle = u64::midpoint(low, high);
            if self.cdf(Span(middle)) >= p {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        Span(high)
    }
}

impl Component {
    /// The component's sample for the uniform random number `u`.
    #[inline]
    fn sample_at(&self, u: f64) -> Span {
        (self.offset + Span::nearest(self.primitive.quantile(u))).min(MAX_DURATION)
    }
}

/// Selects the component whose cumulative weight range contains `uniform`. Falls back to the last component if rounding left the total weight below 1.
fn choose_component(components: &[Component], uniform: f64) -> Option<&Component> {
    components.iter().find(|part| uniform < part.cumulative_weight).or(components.last())
}

/// Appends the components of `distribution`. The weights of nested mixtures are multiplied, so a single random number can select any component.
fn flatten(distribution: &Distribution, share: f64, offset: Span, parts: &mut Vec<Component>) {
    let nanos = |span: &Span| span.0 as f64;
    let primitive = match distribution {
        Distribution::Constant(value) => Primitive::Constant(nanos(value)),
        Distribution::Uniform { low, high } => {
            Primitive::Uniform { low: nanos(low), width: nanos(high) - nanos(low) }
        }
        Distribution::Exponential { mean } => Primitive::Exponential { mean: nanos(mean) },
        Distribution::Normal { mean, sd } => Primitive::Normal { mean: nanos(mean), sd: nanos(sd) },
        Distribution::Lognormal { p50, p99 } => lognormal(nanos(p50), nanos(p99)),
        Distribution::Pareto { minimum, alpha } => {
            Primitive::Pareto { minimum: nanos(minimum), alpha: *alpha }
        }
        Distribution::Quantiles(points) => {
            Primitive::Quantiles(points.iter().map(|(p, span)| (*p, nanos(span))).collect())
        }
        Distribution::Shifted { offset: more, rest } => {
            return flatten(rest, share, offset + *more, parts);
        }
        Distribution::Mixture(mixed) => {
            let total_weight: f64 = mixed.iter().map(|(share, _)| share).sum();
            return mixed.iter().for_each(|(weight, part)| {
                flatten(part, share * weight / total_weight, offset, parts);
            });
        }
    };
    parts.push(Component { weight: share, cumulative_weight: 0.0, offset, primitive });
}

/// The lognormal distribution with this median and 99th percentile.
fn lognormal(p50: f64, p99: f64) -> Primitive {
    /// The 99th percentile of the standard normal distribution.
    const Z99: f64 = 2.326_347_874_040_841;
    Primitive::Lognormal { median: p50, sigma: libm::log(p99 / p50) / Z99 }
}
