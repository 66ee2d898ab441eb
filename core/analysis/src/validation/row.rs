//! A row of the validation report.

use netsplit_base::unit::Unit;
use serde::Serialize;

use super::quantity::DisplayScale;
use super::{Figure, Quantity, Reference};

/// A measured value compared with its expected value. Numbers are seconds, ratios from 0 to 1, or counts.
#[derive(Clone, PartialEq, Debug, Serialize)]
pub struct Row {
    /// The display name of the compared quantity.
    pub name: String,
    /// The origin of the expected value: a paper and section, or a description of a closed-form formula.
    pub source: String,
    /// The published or calculated value.
    pub expected: f64,
    /// The simulated value.
    pub measured: f64,
    /// Number of independent runs.
    pub samples: u32,
    /// The standard error of the measured value; `None` for a single run, a minimum or a maximum.
    pub standard_error: Option<f64>,
    /// The maximum allowed absolute difference between the measured and expected values.
    pub tolerance: f64,
    /// True if the measured value is within `tolerance` of the expected value.
    pub holds: bool,
    /// Unit of the numbers.
    #[serde(skip)]
    unit: Unit,
}

/// The numbers of a [`Row`], formatted for display.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct FormattedRow {
    /// The published or calculated value.
    pub expected: String,
    /// The simulated value.
    pub measured: String,
    /// The standard error of the measured value, or a dash if there is none.
    pub standard_error: String,
    /// The maximum allowed difference between the measured and expected values.
    pub tolerance: String,
}

impl Row {
    /// Builds the row for `figure` from one sample per run.
    pub(super) fn new(reference: &Reference, figure: &Figure, samples: &[f64]) -> Self {
        let (measured, standard_error) = figure.statistic.of(samples);
        let expected = figure.expected.value;
        let tolerance = figure.tolerance.distance(expected, standard_error);
        Self {
            name: reference.title(figure),
            source: reference.source.clone(),
            expected,
            measured,
            samples: samples.len() as u32,
            standard_error,
            tolerance,
            holds: (measured - expected).abs() <= tolerance,
            unit: figure.expected.unit,
        }
    }

    /// True if the row's name ends in `(known miss)`, which marks a documented difference between the simulation and the published result.
    pub fn is_known_miss(&self) -> bool {
        self.name.ends_with("(known miss)")
    }

    /// Formats the row's numbers in one common unit, with a precision that suits the size of the error.
    pub fn shown(&self) -> FormattedRow {
        let scale = DisplayScale::of(Quantity { value: self.expected, unit: self.unit });
        let error = self.standard_error.filter(|error| *error > 0.0);
        let decimals = scale.decimals(error.unwrap_or(self.tolerance));
        let print = |value: f64| scale.format_value(value, decimals);
        FormattedRow {
            expected: print(self.expected),
            measured: print(self.measured),
            standard_error: self.standard_error.map_or_else(|| "-".to_owned(), print),
            tolerance: print(self.tolerance),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn formatted_row(unit: Unit, numbers: [f64; 4]) -> FormattedRow {
        let [expected, measured, error, tolerance] = numbers;
        let row = Row {
            name: String::new(),
            source: String::new(),
            expected,
            measured,
            samples: 10,
            standard_error: (error >= 0.0).then_some(error),
            tolerance,
            holds: true,
            unit,
        };
        row.shown()
    }

    #[test]
    fn precision_follows_the_standard_error() {
        let cells = formatted_row(Unit::Seconds, [0.287, 0.275_123, 0.001_2, 0.0574]);
        assert_eq!(
            [cells.expected, cells.measured, cells.standard_error, cells.tolerance],
            ["287.0 ms", "275.1 ms", "1.2 ms", "57.4 ms"]
        );
        let cells = formatted_row(Unit::Share, [0.050_814, 0.0507, 0.000_12, 0.000_48]);
        assert_eq!([cells.expected, cells.measured], ["5.081 %", "5.070 %"]);
        let cells = formatted_row(Unit::Count, [64.0, 64.0, 0.0, 0.0]);
        assert_eq!([cells.measured, cells.tolerance], ["64", "0"]);
        assert_eq!(formatted_row(Unit::Count, [64.0, 64.0, -1.0, 2.0]).standard_error, "-");
    }
}
