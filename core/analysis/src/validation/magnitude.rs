//! A number with its unit, as a person writes it: `10`, `287ms`, `97.4%`, `100/s`.

use std::fmt;

use netsplit_base::params::{Field, Issues, Kind, Path, Rate, Share, expected, shorten};
use netsplit_base::time::Span;
use netsplit_base::unit::Unit;
use serde_json::{Value, json};

/// A quantity: a number with its unit, written as `10`, `287ms`, `97.4%` or `100/s`.
#[doc(alias = "Quantity")]
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Magnitude {
    /// The value in the base unit, such as seconds for a duration.
    pub value: f64,
    /// The unit of `value`.
    pub unit: Unit,
}

/// The expected form, for error messages.
const ALLOWED: &str = "a number, or a string such as \"287ms\", \"97.4%\" or \"100/s\"";

impl Magnitude {
    /// Parses a quantity such as `287ms`.
    ///
    /// # Errors
    /// A message with the expected form and the text found.
    pub fn parse(text: &str) -> Result<Self, String> {
        let in_unit = |unit| move |value| Self { value, unit };
        let number = text.parse::<f64>().ok().filter(|number| number.is_finite());
        let plain = number.map(in_unit(Unit::Count));
        plain
            .or_else(|| {
                text.parse()
                    .ok()
                    .map(Span::as_secs)
                    .map(in_unit(Unit::Seconds))
            })
            .or_else(|| {
                let share = text.parse().ok();
                share.map(|Share(share)| share).map(in_unit(Unit::Share))
            })
            .or_else(|| {
                let rate = text.parse().ok();
                rate.map(|Rate(rate)| rate).map(in_unit(Unit::PerSecond))
            })
            .ok_or_else(|| format!("expected {ALLOWED}, found \"{}\"", shorten(text)))
    }
}

impl fmt::Display for Magnitude {
    /// Printed as in a source, in a suitable unit: `287 ms`, `97.4 %`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&Scale::of(*self).exact(self.value))
    }
}

/// Scale and unit in which numbers are shown.
pub(super) struct Scale {
    /// Factor from the base unit.
    factor: f64,
    unit: &'static str,
}

/// Maximum number of decimals in any unit.
const MAX_DECIMALS: usize = 6;

impl Scale {
    /// The scale that suits a magnitude.
    pub(super) fn of(magnitude: Magnitude) -> Self {
        let Magnitude { value, unit } = magnitude;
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

    /// The decimal places that show two significant digits of `finest`; `None` if it is nearly zero.
    pub(super) fn decimals(&self, finest: f64) -> Option<usize> {
        let digits = 1.0 - libm::floor(libm::log10(finest * self.factor));
        (digits <= MAX_DECIMALS as f64).then(|| digits.max(0.0) as usize)
    }

    /// Formats a number with this many decimal places, or at full precision for `None`.
    pub(super) fn print(&self, value: f64, decimals: Option<usize>) -> String {
        match decimals {
            Some(decimals) => format!("{:.decimals$}{}", value * self.factor, self.unit),
            None => self.exact(value),
        }
    }

    fn exact(&self, value: f64) -> String {
        let text = format!("{:.MAX_DECIMALS$}", value * self.factor);
        let number = text.trim_end_matches('0').trim_end_matches('.');
        format!("{number}{}", self.unit)
    }
}

impl Field for Magnitude {
    const KIND: Kind = Kind::Text;

    fn read(value: &Value, path: &Path, issues: &mut Issues) -> Option<Self> {
        if let Some(value) = value.as_f64() {
            let unit = Unit::Count;
            return Some(Self { value, unit });
        }
        let Some(text) = value.as_str() else {
            expected(value, ALLOWED, path, issues);
            return None;
        };
        let read = Self::parse(text);
        read.map_err(|problem| issues.add(path, problem)).ok()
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
        let shown = |text: &str| Magnitude::parse(text).unwrap().to_string();
        assert_eq!(shown("1.2657"), "1.2657");
        assert_eq!(shown("287ms"), "287 ms");
        assert_eq!(shown("0.66ms"), "0.66 ms");
        assert_eq!(shown("20us"), "20 us");
        assert_eq!(shown("63.397%"), "63.397 %");
        assert_eq!(shown("100"), "100");
    }
}
