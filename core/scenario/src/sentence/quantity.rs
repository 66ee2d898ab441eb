//! Numbers with their units, which a line break never separates.

use netsplit_base::params::counted;
use netsplit_base::time::Span;
use netsplit_base::unit::Unit;
use serde::{Deserialize, Serialize};

/// A printed number with its unit.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Quantity(pub(super) String);

impl Quantity {
    /// A measurement, with the digits that a tile shows: `2.50 s`.
    pub fn measured(unit: Unit, value: f64) -> Self {
        Self(unit.print(value))
    }

    /// A value without trailing zeros, as a setting is written: `2.5 s`, `50 %`.
    pub fn trimmed(unit: Unit, value: f64) -> Self {
        let (number, symbol) = unit.parts(value);
        let number = if number.contains('.') {
            number.trim_end_matches('0').trim_end_matches('.')
        } else {
            &number
        };
        Self::with_unit(number, symbol)
    }

    /// A duration that the user has set: `500 ms`.
    pub fn exact(duration: Span) -> Self {
        let text = duration.to_string();
        let unit_offset = text.find(char::is_alphabetic).unwrap_or(text.len());
        let (number, unit) = text.split_at(unit_offset);
        Self::with_unit(number, unit)
    }

    /// A ratio in whole percent. Only all gives 100 %, and only none 0 %.
    pub fn percent(ratio: f64) -> Self {
        let whole = (100.0 * ratio).round();
        if (1.0..=99.0).contains(&whole) {
            Self::with_unit(&whole.to_string(), "%")
        } else {
            Self::trimmed(Unit::Share, ratio)
        }
    }

    /// A count with its noun, which is given in the singular: `1,431 events`.
    pub fn count(count: u64, noun: &str) -> Self {
        Self(counted(Unit::Count.print(count as f64), noun))
    }

    /// A number without a unit.
    pub fn number(value: f64) -> Self {
        if value.fract() == 0.0 {
            Self::measured(Unit::Count, value)
        } else {
            Self(value.to_string())
        }
    }

    /// A number and a unit that are already printed.
    pub fn with_unit(number: &str, unit: &str) -> Self {
        Self(if unit.is_empty() { number.to_owned() } else { format!("{number} {unit}") })
    }
}
