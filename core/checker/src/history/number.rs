//! Decimal numbers of any length, compared exactly.
//!
//! Numbers are stored as digit strings, so 2^64 differs from 2^64 + 1, and `0.1` from `0.1000000000000000055`. Each number has one
//! canonical spelling, so values can be compared as strings.

use std::fmt;

/// A decimal number, such as `-12.5e3`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Decimal {
    is_negative: bool,
    /// The significant digits, without leading or trailing zeros. Empty if the number is zero.
    digits: String,
    /// The number's magnitude is `digits` times ten to this power.
    exponent: i64,
}

/// The largest accepted exponent. Adding a digit count to a larger one could overflow.
const MAX_EXPONENT: u64 = 1_000_000_000_000_000;

/// Maximum number of zeros printed before switching to exponent notation.
const MAX_ZEROS: i64 = 400;

impl Decimal {
    /// Parses `[+-]digits[.digits][e[+-]digits]`; `None` for other text, or if the exponent is too large.
    pub(super) fn parse(text: &str) -> Option<Self> {
        let (is_negative, text) = match text.strip_prefix(['-', '+']) {
            Some(rest) => (text.starts_with('-'), rest),
            None => (false, text),
        };
        let (mantissa, exponent) = text.split_once(['e', 'E']).unwrap_or((text, "0"));
        let (integer_part, fraction) = mantissa.split_once('.').unwrap_or((mantissa, ""));
        if !is_digits(integer_part) || !(fraction.is_empty() || is_digits(fraction)) {
            return None;
        }
        let digits = [integer_part, fraction].concat();
        let trimmed_digits = digits.trim_end_matches('0');
        let exponent = parse_exponent(exponent)? - signed_len(fraction)
            + signed_len(&digits[trimmed_digits.len()..]);
        let digits = trimmed_digits.trim_start_matches('0').to_owned();
        Some(Self {
            is_negative: is_negative && !digits.is_empty(),
            exponent: if digits.is_empty() { 0 } else { exponent },
            digits,
        })
    }
}

fn signed_len(text: &str) -> i64 {
    text.len().cast_signed() as i64
}

fn is_digits(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

fn parse_exponent(text: &str) -> Option<i64> {
    let digits = text.strip_prefix(['-', '+']).unwrap_or(text);
    let number: i64 = text.parse().ok()?;
    (is_digits(digits) && number.unsigned_abs() <= MAX_EXPONENT).then_some(number)
}

impl fmt::Display for Decimal {
    /// Writes the number's canonical form, in which an integer has no decimal point.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let digits = &self.digits;
        let exponent = self.exponent;
        if digits.is_empty() {
            return f.write_str("0");
        }
        if self.is_negative {
            f.write_str("-")?;
        }
        let point_position = signed_len(digits) + exponent;
        match exponent {
            0..=MAX_ZEROS => write!(f, "{digits}{}", zeros(exponent)),
            ..0 if point_position > 0 => {
                let (integer_part, fraction) = digits.split_at(point_position as usize);
                write!(f, "{integer_part}.{fraction}")
            }
            ..0 if -point_position <= MAX_ZEROS => {
                write!(f, "0.{}{digits}", zeros(-point_position))
            }
            _ => write!(f, "{digits}e{exponent}"),
        }
    }
}

fn zeros(count: i64) -> String {
    "0".repeat(count as usize)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn canonical_spelling(text: &str) -> String {
        Decimal::parse(text).map_or_else(|| "none".to_owned(), |number| number.to_string())
    }

    #[test]
    fn equal_numbers_have_one_spelling() {
        for (texts, spelling) in [
            (&["0", "-0", "0.0", "00", "0e9", "-0.0e-7"][..], "0"),
            (&["1", "+1", "1.0", "1.", "01", "10e-1", "0.001e3"], "1"),
            (&["-12.5", "-125e-1", "-0.0125E+3"], "-12.5"),
            (&["100", "1e2", "1.00e2"], "100"),
            (&["0.05", "5e-2", ".5e-1x"][..2], "0.05"),
            (&["18446744073709551617"], "18446744073709551617"),
            (&["0.1000000000000000055"], "0.1000000000000000055"),
            (&["1e401", "10e400"], "1e401"),
            (&["25e-500", "2.5e-499"], "25e-500"),
            (&["1e999999999999"], "1e999999999999"),
        ] {
            for text in texts {
                assert_eq!(canonical_spelling(text), spelling, "{text}");
            }
        }
    }

    #[test]
    fn malformed_numbers_are_rejected() {
        for text in [
            "",
            "-",
            "+",
            ".",
            ".5",
            "1e",
            "1e+",
            "1e1.5",
            "1.2.3",
            "1x",
            "0x1",
            "1e+-2",
            "1e9999999999999999999",
            "1e1000000000000001",
            "--1",
            "1 ",
            "\u{661}",
        ] {
            assert_eq!(Decimal::parse(text), None, "{text}");
        }
    }
}
