//! The one table of thresholds: how large a difference must be to count, and how differences of unlike measures compare.

use netsplit_base::summary::Polarity;
use netsplit_base::unit::Unit;
use netsplit_scenario::cause::Harm;
use netsplit_scenario::results::Damage;

use super::{Concern, Measure, Reading};
use crate::experiment::seeds::Domain;

/// The size of a difference.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Grade {
    /// It shows in the printed numbers. It may be chance, so it is told only if seeds confirm it.
    Slight,
    /// It is worth a tile, or a mention as a cost.
    Clear,
    /// One pair of runs proves it, and users notice it.
    Serious,
}

/// A grade is reached by a gap that exceeds both this fraction of the larger harm and this absolute amount.
type Threshold = (f64, f64);

/// The thresholds of [`Grade::Slight`], [`Grade::Clear`] and [`Grade::Serious`].
const AVAILABILITY: [Threshold; 3] = [(0.05, 2e-4), (0.0, 0.005), (0.0, 0.05)];
const RATIO: [Threshold; 3] = [(0.05, 1e-3), (0.05, 0.005), (0.05, 0.05)];
const SECONDS: [Threshold; 3] = [(0.05, 1e-6), (1.0 / 6.0, 1e-3), (1.0 / 3.0, 0.05)];
/// Counts that are both above zero vary with any change of timing.
const VARYING_COUNT: [Threshold; 3] = [(0.05, 1.5), (0.1, 1.5), (1.0 / 3.0, 1.5)];
const OTHER: [Threshold; 3] = [(0.05, 1e-6), (0.1, 1e-6), (1.0 / 3.0, 1e-6)];

/// Failure ratios above this count as this, so that a point of availability is always a difference.
const MAX_FAILURE_SCALE: f64 = 0.2;

/// A fallback counts as this fraction of a failure.
const FALLBACK_WEIGHT: f64 = 0.25;

/// A count is beyond chance if it exceeds the expected count by this many standard deviations.
const MIN_DEVIATIONS: f64 = 2.0;

impl Grade {
    /// Where the sample's size is known, a difference is serious exactly if chance cannot explain it. One that crosses the bound of an SLO always is.
    pub(super) fn of(before: &Reading, after: &Reading) -> Option<Self> {
        let measure = &after.measure;
        let [old, new] = [before, after].map(|reading| measure.harm_amount(reading.value));
        let (low, high) = (old.min(new), old.max(new));
        let sample_size = if old > new { before } else { after }.sample_size;
        if sample_size.is_some_and(|size| is_beyond_chance(high * size, low * size))
            || after.bound.is_some_and(|bound| low < bound && bound < high)
        {
            return Some(Self::Serious);
        }
        let (thresholds, scale) = match measure.unit {
            Unit::Share if measure.better == Polarity::Higher => {
                (AVAILABILITY, high.min(MAX_FAILURE_SCALE))
            }
            Unit::Share => (RATIO, high),
            Unit::Seconds => (SECONDS, high),
            Unit::Count if low > 0.0 => (VARYING_COUNT, high),
            _ => (OTHER, high),
        };
        let gap = (after.value - before.value).abs();
        let grades = [Self::Slight, Self::Clear, Self::Serious].into_iter().zip(thresholds);
        let reached = grades.filter(|(_, (fraction, min))| gap > (scale * fraction).max(*min));
        let grade = reached.map(|(grade, _)| grade).max()?;
        (measure.unit.print(before.value) != measure.unit.print(after.value))
            .then_some(if sample_size.is_some() { grade.min(Self::Clear) } else { grade })
    }
}

/// True if a count of occurrences is too far above its expected value to be chance.
pub(crate) fn is_beyond_chance(count: f64, expected: f64) -> bool {
    count > expected + MIN_DEVIATIONS * expected.sqrt()
}

/// The latency in seconds above which work is seriously slower than `usual`. `bound` is that of its SLO.
pub(crate) fn slow_limit(usual: f64, bound: Option<f64>) -> f64 {
    let (fraction, gap) = SECONDS[Grade::Serious as usize];
    let limit = (usual / (1.0 - fraction)).max(usual + gap);
    bound.filter(|bound| *bound > usual).map_or(limit, |bound| bound.min(limit))
}

impl Concern {
    fn weight(self) -> f64 {
        match self {
            Self::LostData => 4.0,
            Self::Failures => 3.0,
            Self::WrongData => 1.5,
            Self::Latency => 1.0,
            Self::Other => 0.25,
        }
    }
}

impl Measure {
    /// The weight of one unit of [`Self::log_factor`].
    pub(super) fn weight(&self) -> f64 {
        let is_fallback = self.damage == Some(Damage::Fallback);
        self.concern().weight() * if is_fallback { FALLBACK_WEIGHT } else { 1.0 }
    }

    /// The value as an amount of harm: an availability counts by its failures.
    pub(crate) fn harm_amount(&self, value: f64) -> f64 {
        match (self.unit, self.better) {
            (Unit::Share, Polarity::Higher) => 1.0 - value,
            _ => value.abs(),
        }
    }

    /// The ratio of the larger harm to the smaller. An offset keeps a change from nothing to almost nothing small.
    pub(super) fn factor(&self, values: [f64; 2]) -> f64 {
        let id = self.metric.as_deref().unwrap_or_default();
        let offset = match (self.unit, Harm::of(id)) {
            (_, Some(Harm::Leaderless)) => 0.5,
            (_, Some(Harm::Backlog)) => 20.0,
            (Unit::Share, _) => 0.01,
            (Unit::Seconds, _) => 0.002,
            (Unit::Count, _) => 3.0,
            (Unit::PerSecond | Unit::Times | Unit::Dollars, _) => 0.1,
        };
        // Ratios compare by their odds, so that losing the last successes weighs as much as the first failures.
        let is_ratio = Domain::of(id, self.unit) == Domain::Ratio;
        let complement = |harm: f64| if is_ratio { (1.0 - harm).max(0.0) + offset } else { 1.0 };
        let [before, after] = values
            .map(|value| self.harm_amount(value))
            .map(|harm| (harm + offset) / complement(harm));
        before.max(after) / before.min(after)
    }

    /// About the logarithm of [`Self::factor`]. Square roots are identical on every platform.
    pub(super) fn log_factor(&self, values: [f64; 2]) -> f64 {
        16.0 * (self.factor(values).sqrt().sqrt().sqrt().sqrt() - 1.0)
    }
}
