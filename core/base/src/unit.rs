//! Units of values, and their printed form.

use serde::{Deserialize, Serialize};

/// The unit of a metric value, which determines how it is formatted.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Unit {
    /// A fraction from 0 to 1, displayed as a percentage.
    Share,
    /// Seconds.
    Seconds,
    /// A rate per second.
    PerSecond,
    /// A count, displayed as an integer.
    Count,
    /// A multiplier, displayed with the suffix `x`.
    Times,
    /// US dollars.
    Dollars,
}

impl Unit {
    /// A count as [`Self::Count`] prints it, with its noun: `1 write`, `2 entries`.
    pub fn counted(count: u32, noun: &str) -> String {
        crate::params::counted(Self::Count.print(f64::from(count)), noun)
    }

    /// Prints a value with its unit: `99.8 %`, `412 ms`, `486 /s`.
    pub fn print(self, value: f64) -> String {
        let (number, unit) = self.parts(value);
        if unit.is_empty() { number } else { format!("{number} {unit}") }
    }

    /// Formats a value and returns the number and unit symbol separately, such as `("412", "ms")`.
    pub fn parts(self, value: f64) -> (String, &'static str) {
        match self {
            Self::Share => (format_fixed(value * 100.0, percentage_decimals(value)), "%"),
            Self::Seconds if value.abs() >= 1.0 => (format_significant(value), "s"),
            Self::Seconds if value.abs() >= 0.001 || value == 0.0 => {
                (format_significant(value * 1e3), "ms")
            }
            Self::Seconds => (format_significant(value * 1e6), "\u{b5}s"),
            Self::PerSecond => (format_significant(value), "/s"),
            Self::Count => (format_fixed(value, 0), ""),
            Self::Times => (format_fixed(value, 2), "x"),
            Self::Dollars => {
                let sign = if value < 0.0 { "-" } else { "" };
                let decimals = if value.abs() < 100.0 { 2 } else { 0 };
                (format!("{sign}${}", format_fixed(value.abs(), decimals)), "")
            }
        }
    }
}

/// The number of decimals to show in a percentage. Values near 100 % get more, to distinguish 99.95 % from 99.999 %.
fn percentage_decimals(value: f64) -> usize {
    match 1.0 - value {
        missing if missing <= 0.0 => 0,
        missing if missing < 0.0001 => 4,
        missing if missing < 0.001 => 3,
        missing if missing < 0.1 => 2,
        // A non-zero ratio must not be displayed as zero.
        _ if value != 0.0 && value.abs() < 0.000_05 => 4,
        _ if value != 0.0 && value.abs() < 0.0005 => 2,
        _ => 1,
    }
}

/// Formats a value with three significant digits, or as an integer from 100 up.
fn format_significant(value: f64) -> String {
    match value.abs() {
        size if size >= 99.95 || size == 0.0 => format_fixed(value, 0),
        size if size >= 9.995 => format_fixed(value, 1),
        _ => format_fixed(value, 2),
    }
}

/// Formats a number with `decimals` decimal places and thousands separators.
fn format_fixed(value: f64, decimals: usize) -> String {
    let text = format!("{value:.decimals$}");
    let (whole, fraction) = text.split_once('.').unwrap_or((&text, ""));
    let (sign, whole) = whole.strip_prefix('-').map_or(("", whole), |rest| ("-", rest));
    let mut grouped_digits = String::new();
    for (index, digit) in whole.chars().enumerate() {
        if index > 0 && (whole.len() - index).is_multiple_of(3) {
            grouped_digits.push(',');
        }
        grouped_digits.push(digit);
    }
    if fraction.is_empty() {
        format!("{sign}{grouped_digits}")
    } else {
        format!("{sign}{grouped_digits}.{fraction}")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_are_formatted_with_their_unit_and_precision() {
        assert_eq!(Unit::Share.print(0.998), "99.80 %");
        assert_eq!(Unit::Share.print(1.0), "100 %");
        assert_eq!(Unit::Share.print(0.5), "50.0 %");
        assert_eq!(Unit::Share.print(0.0003), "0.03 %");
        assert_eq!(Unit::Share.print(0.999_95), "99.9950 %");
        assert_eq!(Unit::Seconds.print(0.412), "412 ms");
        assert_eq!(Unit::Seconds.print(0.0123), "12.3 ms");
        assert_eq!(Unit::Seconds.print(2.5), "2.50 s");
        assert_eq!(Unit::PerSecond.print(12345.0), "12,345 /s");
        assert_eq!(Unit::Count.print(1_234_567.0), "1,234,567");
    }
}
