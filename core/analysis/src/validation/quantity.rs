//! A number with its unit, as a person writes it: `10`, `287ms`, `97.4%`, `100/s`.

use std::fmt;

use netsplit_base::params::{Field, Issues, Kind, Path, Rate, Ratio, expected, shorten};
use netsplit_base::time::Span;
use netsplit_base::unit::Unit;
use serde_json::{Value, json};

/// A quantity: a number with its unit, written as `10`, `287ms`, `97.4%` or `100/s`.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Quantity {
    /// The value in the base unit, such as seconds for a duration.
    pub value: f64,
    /// The unit of `value`.
    pub unit: Unit,
}

/// The expected form, for error messages.
const EXPECTED_FORMAT: &str = "a number, or a string such as \"287ms\", \"97.4%\" or \"100/s\"";

impl Quantity {
    /// Parses a quantity such as `287ms`.
    ///
    /// # Errors
    /// A message with the expected form and the text found.
    pub fn parse(text: &str) -> Result<Self, String> {
        let in_unit = |unit| move |value| Self { value, unit };
        let number = text.parse::<f64>().ok().filter(|number| number.is_finite());
        let unitless = number.map(in_unit(Unit::Count));
        unitless
            .or_else(|| text.parse().ok().map(Span::as_secs).map(in_unit(Unit::Seconds)))
            .or_else(|| {
                let share = text.parse().ok();
                share.map(|Ratio(share)| share).map(in_unit(Unit::Share))
            })
            .or_else(|| {
                let rate = text.parse().ok();
                rate.map(|Rate(rate)| rate).map(in_unit(Unit::PerSecond))
            })
            .ok_or_else(|| format!("expected {EXPECTED_FORMAT}, found \"{}\"", shorten(text)))
    }
}

impl fmt::Display for Quantity {
    /// Formats the value at full precision in a suitable unit, such as `287 ms` or `97.4 %`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&DisplayScale::of(*self).format_exact(self.value))
    }
}

/// Scale and unit in which numbers are shown.
pub(super) struct DisplayScale {
    /// The factor that converts the base unit to the display unit.
    factor: f64,
    unit: &'static str,
}

/// Maximum number of decimals in any unit.
const MAX_DECIMALS: usize = 6;

impl DisplayScale {
    /// Chooses a readable display unit for `magnitude`.
    pub(super) fn of(magnitude: Quantity) -> Self {
        let Quantity { value, unit } = magnitude;
        let (factor, unit) = match unit {
            Unit::Seconds if value >= 1.0 => (1.0, " s"),
            Unit::Seconds if value >= 0.000_1 || value == 0.0 => (1e3, " ms"),
            Unit::Seconds => (1e6, " us"),
            Unit::Share => (100.0, " %"),
            Unit::PerSecond => (1.0, " /s"),
            Unit::Count | Unit::Times | Unit::Dollars => (1.0, ""),
        };
        Self { factor, unit }
    }

    /// The number of decimal places that shows two significant digits of `resolution`; `None` if `resolution` is nearly zero.
    pub(super) fn decimals(&self, resolution: f64) -> Option<usize> {
        let digits = 1.0 - libm::floor(libm::log10(resolution * self.factor));
        (digits <= MAX_DECIMALS as f64).then(|| digits.max(0.0) as usize)
    }

    /// Formats a number with this many decimal places, or at full precision for `None`.
    pub(super) fn format_value(&self, value: f64, decimals: Option<usize>) -> String {
        match decimals {
            Some(decimals) => format!("{:.decimals$}{}", value * self.factor, self.unit),
            None => self.format_exact(value),
        }
    }

    fn format_exact(&self, value: f64) -> String {
        let text = format!("{:.MAX_DECIMALS$}", value * self.factor);
        let number = text.trim_end_matches('0').trim_end_matches('.');
        format!("{number}{}", self.unit)
    }
}

impl Field for Quantity {
    const KIND: Kind = Kind::Text;

    fn read(value: &Value, path: &Path, issues: &mut Issues) -> Option<Self> {
        if let Some(value) = value.as_f64() {
            let unit = Unit::Count;
            return Some(Self { value, unit });
        }
        let Some(text) = value.as_str() else {
            expected(value, EXPECTED_FORMAT, path, issues);
            return None;
        };
        let result = Self::parse(text);
        result.map_err(|problem| issues.add(path, problem)).ok()
    }

    fn write(&self) -> Value {
        let kind = match self.unit {
            Unit::Seconds => Kind::Time,
            Unit::Share => Kind::Share,
            Unit::PerSecond => Kind::Rate,
            Unit::Count | Unit::Times | Unit::Dollars => Kind::Factor,
        };
        kind.value(self.value)
    }

    fn schema() -> Value {
        json!({ "type": ["number", "string"], "examples": [10, "287ms", "97.4%"] })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn published_values_print_at_full_precision() {
        let display = |text: &str| Quantity::parse(text).unwrap().to_string();
        assert_eq!(display("1.2657"), "1.2657");
        assert_eq!(display("287ms"), "287 ms");
        assert_eq!(display("0.66ms"), "0.66 ms");
        assert_eq!(display("20us"), "20 us");
        assert_eq!(display("63.397%"), "63.397 %");
        assert_eq!(display("100"), "100");
    }
}
