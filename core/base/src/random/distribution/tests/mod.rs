//! Fixtures for the sampling and parsing tests.

mod sampling;
mod text;

use super::*;
use crate::random::{Draw, DrawKey, Entity, Purpose, Rng, Seed};

/// One distribution of each kind, as canonical text.
const EXAMPLE_DISTRIBUTIONS: [&str; 11] = [
    "250ms",
    "uniform(5ms, 10ms)",
    "exp(5ms)",
    "normal(10ms, 2ms)",
    "normal(1ms, 2ms)",
    "lognormal(p50=20ms, p99=90ms)",
    "pareto(50ms, 1.5)",
    "mix(95%: exp(5ms), 5%: pareto(50ms, 1.5))",
    "75ms + exp(5ms)",
    "quantiles(0%: 1ms, 50%: 5ms, 99%: 40ms, 100%: 200ms)",
    "mix(50%: 1ms + mix(20%: 2ms, 80%: exp(1ms)), 49.5%: uniform(1ms, 3ms), 0.5%: pareto(1ms, 3))",
];

fn parse_distribution(text: &str) -> Distribution {
    text.parse().unwrap_or_else(|error| panic!("{text}: {error}"))
}

fn draw(ordinal: u64) -> Draw {
    Rng::new(Seed(42)).draw(Entity::named("orders/2"), Purpose::Work, DrawKey::ordinal(ordinal))
}
