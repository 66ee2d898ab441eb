//! Tolerance: the allowed distance between measured and expected value.

use netsplit_base::params::{Field, Ratio, one_entry};
use serde_json::Value;

use super::Quantity;

/// Tolerance: the allowed distance between measured and expected value.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Tolerance {
    /// A multiple of the standard error. A deterministic result must match, apart from rounding.
    Errors(f64),
    /// A percentage of the expected value, for sources that give a rounded or approximate value.
    Relative(Ratio),
    /// An absolute distance, in the unit of the expected value.
    Absolute(Quantity),
}

/// Relative rounding error allowed for deterministic results: sums of numbers such as 0.1 are not exact.
const ROUNDING_TOLERANCE: f64 = 1e-9;

impl Tolerance {
    /// The maximum allowed absolute difference between a measurement and `expected`. `standard_error` is that of the measurement; `None` counts
    /// as zero.
    pub fn distance(self, expected: f64, standard_error: Option<f64>) -> f64 {
        match self {
            Self::Errors(errors) => {
                let sampling_margin = errors * standard_error.unwrap_or_default();
                sampling_margin.max(ROUNDING_TOLERANCE * expected.abs())
            }
            Self::Relative(share) => share.0 * expected.abs(),
            Self::Absolute(distance) => distance.value,
        }
    }

    /// Describes the tolerance for display, without needing a measured standard error.
    pub fn says(self) -> String {
        match self {
            Self::Errors(errors) => format!("{errors} standard errors"),
            Self::Relative(share) => share.to_string(),
            Self::Absolute(distance) => match distance.write() {
                Value::String(text) => text,
                number => number.to_string(),
            },
        }
    }
}

one_entry! {
    Tolerance {
        Errors(f64) = "errors": "4",
        Relative(Ratio) = "relative": "\"5%\"",
        Absolute(Quantity) = "absolute": "\"2ms\"",
    }
}
