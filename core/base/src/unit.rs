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
        self.parts_with(value, 0)
    }

    /// Like [`Self::parts`], with more decimals than usual.
    pub fn parts_with(self, value: f64, extra_decimals: u8) -> (String, &'static str) {
        let (scale, decimals, symbol) = self.notation(value);
        let decimals = decimals + usize::from(extra_decimals);
        if self == Self::Dollars {
            let sign = if value < 0.0 { "-" } else { "" };
            return (format!("{sign}${}", format_fixed(value.abs(), decimals)), symbol);
        }
        (format_fixed(value * scale, decimals), symbol)
    }

    /// The fewest extra decimals with which `value` is printed on its own side of `bound`.
    pub fn decimals_to_separate(self, value: f64, bound: f64) -> u8 {
        const MAX_EXTRA: u8 = 6;
        let tolerance = 1e-11 * bound.abs();
        let side = |number: f64| ((number - bound).abs() > tolerance).then_some(number > bound);
        let (scale, decimals, _) = self.notation(value);
        let separates = |extra: &u8| {
            let factor = (0..decimals + usize::from(*extra)).fold(scale, |factor, _| factor * 10.0);
            side((value * factor).round() / factor) == side(value)
        };
        (0..MAX_EXTRA).find(separates).unwrap_or(MAX_EXTRA)
    }

    /// The factor, the number of decimals and the symbol with which a value is printed.
    fn notation(self, value: f64) -> (f64, usize, &'static str) {
        let significant = |scale: f64, symbol| (scale, significant_decimals(value * scale), symbol);
        match self {
            Self::Share => (100.0, percentage_decimals(value), "%"),
            Self::Seconds if value.abs() >= 1.0 => significant(1.0, "s"),
            Self::Seconds if value.abs() >= 0.001 || value == 0.0 => significant(1e3, "ms"),
            Self::Seconds => significant(1e6, "\u{b5}s"),
            Self::PerSecond => significant(1.0, "/s"),
            Self::Count => (1.0, 0, ""),
            Self::Times => (1.0, 2, "x"),
            Self::Dollars => (1.0, if value.abs() < 100.0 { 2 } else { 0 }, ""),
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

/// The decimals that give three significant digits, or an integer from 100 up.
fn significant_decimals(value: f64) -> usize {
    match value.abs() {
        size if size >= 99.95 || size == 0.0 => 0,
        size if size >= 9.995 => 1,
        _ => 2,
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
    fn a_value_near_a_bound_is_printed_on_its_own_side() {
        for (unit, value, bound, expected) in [
            (Unit::Share, 0.998_96, 0.999, "99.896"),
            (Unit::Share, 0.999, 0.999, "99.90"),
            (Unit::Share, 0.5, 0.999, "50.0"),
            (Unit::Seconds, 0.250_4, 0.25, "250.4"),
            (Unit::Seconds, 0.250_6, 0.250_8, "250.6"),
            (Unit::Dollars, 300.04, 300.0, "$300.04"),
        ] {
            let (number, _) = unit.parts_with(value, unit.decimals_to_separate(value, bound));
            assert_eq!(number, expected);
        }
    }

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
