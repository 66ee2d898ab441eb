//! Means over runs in which a duration was cut off.

use netsplit_base::unit::Unit;
use netsplit_scenario::censoring::{bound_prefix, has_lower_bound};

use super::seeds::{PairedComparison, RunResults};

/// True if the mean of the metric `id` over these runs is a lower bound.
pub fn is_mean_lower_bound<'a>(id: &str, runs: impl IntoIterator<Item = &'a RunResults>) -> bool {
    runs.into_iter().any(|run| has_lower_bound(&run.metrics, id))
}

/// For each of two compared values, whether it is a lower bound.
#[derive(Clone, Copy, Debug)]
pub struct LowerBounds(pub [bool; 2]);

impl LowerBounds {
    /// The bounds of the means of the metric `id` in two designs.
    pub fn of(id: &str, designs: [&[RunResults]; 2]) -> Self {
        Self(designs.map(|runs| is_mean_lower_bound(id, runs)))
    }

    /// True if the smaller mean is a lower bound, so that even the sign of the difference is unknown.
    pub fn hides_difference(self, row: &PairedComparison) -> bool {
        self.0[0] && row.a.mean <= row.b.mean || self.0[1] && row.b.mean <= row.a.mean
    }

    /// The words before the difference, the second value minus the first.
    pub fn difference_prefix(self) -> &'static str {
        if self.0[0] { "at most " } else { bound_prefix(self.0[1]) }
    }

    pub(crate) fn print(self, unit: Unit, values: [f64; 2]) -> [String; 2] {
        [0, 1].map(|side| bound_prefix(self.0[side]).to_owned() + &unit.print(values[side]))
    }
}
