//! Quantities with a unit: `0.1%`, `100/s`, `64KB`, `$100`.

use std::fmt;
use std::str::FromStr;

/// A ratio, where 1 is 100%. It is printed as a percentage, and parsed from either `20%` or `0.2`.
#[derive(Clone, Copy, PartialEq, PartialOrd, Default, Debug)]
pub struct Ratio(pub f64);

impl Ratio {
    /// The ratio in parts per thousand, rounded to the nearest integer: 0.25 gives 250.
    pub fn thousandths(self) -> u32 {
        libm::round(self.0 * 1000.0) as u32
    }
}

/// A rate per second; written `100/s`, `6/min` or `3600/h`.
#[derive(Clone, Copy, PartialEq, PartialOrd, Default, Debug)]
pub struct Rate(pub f64);

/// A size in bytes; written `512B`, `64KB`, `1.5MB` (powers of 1000).
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Debug)]
pub struct Bytes(pub u64);

/// US dollars per month; written `$100`.
#[derive(Clone, Copy, PartialEq, PartialOrd, Default, Debug)]
pub struct Money(pub f64);

const SIZE_UNITS: [(&str, f64); 4] = [("GB", 1e9), ("MB", 1e6), ("KB", 1e3), ("B", 1.0)];
const INPUT_ONLY_SIZE_UNITS: [(&str, f64); 4] =
    [("kB", 1e3), ("KiB", 1024.0), ("MiB", 1_048_576.0), ("GiB", 1_073_741_824.0)];

/// The nouns allowed in a rate, such as `req` in `40 req/s`. Other words are rejected, because they could be a multiplier or a size unit.
const RATE_NOUNS: &[&str] =
    &["r", "req", "request", "op", "call", "msg", "message", "event", "tx", "txn"];

/// Parses a finite, non-negative decimal number.
fn parse_decimal(text: &str) -> Option<f64> {
    let text = text.trim();
    let is_unsigned_decimal =
        !text.is_empty() && text.len() < 20 && text.chars().all(|c| c.is_ascii_digit() || c == '.');
    is_unsigned_decimal.then(|| text.parse().ok()).flatten()
}

fn parse_error<T>(text: &str, expected: &str) -> Result<T, String> {
    Err(format!("expected {expected}, found \"{}\"", super::issue::shorten(text)))
}

impl FromStr for Ratio {
    type Err = String;
    fn from_str(text: &str) -> Result<Self, String> {
        let trimmed_text = text.trim();
        let parse_fraction =
            || parse_decimal(trimmed_text).filter(|_| trimmed_text.starts_with("0."));
        let percent = trimmed_text.strip_suffix('%').and_then(parse_decimal);
        match percent.map(|percent| percent / 100.0).or_else(parse_fraction) {
            Some(share) => Ok(Self(share)),
            None => parse_error(text, "a percentage such as 0.1% or 50%"),
        }
    }
}

impl fmt::Display for Ratio {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // Rounding to ten decimals hides the floating-point error of the multiplication.
        write!(f, "{}%", format_decimal(self.0 * 100.0, 10))
    }
}

impl FromStr for Rate {
    type Err = String;
    fn from_str(text: &str) -> Result<Self, String> {
        let normalised_text = text.trim().to_ascii_lowercase().replace(" per ", "/");
        let parse_rate = || {
            let count_per_second =
                ["rps", "qps", "tps"].iter().find_map(|unit| normalised_text.strip_suffix(unit));
            let (count, period) =
                normalised_text.split_once('/').or(count_per_second.zip(Some("s")))?;
            let digits = count.trim_end().trim_end_matches(char::is_alphabetic);
            let noun = count[digits.len()..].trim().trim_end_matches('s');
            let count = parse_decimal(if RATE_NOUNS.contains(&noun) { digits } else { count })?;
            Some(Self(count / crate::time::parse_unit(period.trim())?.as_secs()))
        };
        parse_rate().map_or_else(|| parse_error(text, "a rate such as 100/s, 6/min or 3600/h"), Ok)
    }
}

impl fmt::Display for Rate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/s", format_decimal(self.0, 10))
    }
}

impl FromStr for Bytes {
    type Err = String;
    fn from_str(text: &str) -> Result<Self, String> {
        let trimmed_text = text.trim();
        for (unit, size) in SIZE_UNITS.into_iter().chain(INPUT_ONLY_SIZE_UNITS) {
            if let Some(count) = trimmed_text.strip_suffix(unit).and_then(parse_decimal) {
                return Ok(Self((count * size).round() as u64));
            }
        }
        parse_error(text, "a size such as 512B, 64KB or 1.5MB")
    }
}

impl fmt::Display for Bytes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let size = self.0 as f64;
        let (unit, scale) =
            SIZE_UNITS.into_iter().find(|(_, scale)| size >= *scale).unwrap_or(("B", 1.0));
        write!(f, "{}{unit}", format_decimal(size / scale, 9))
    }
}

impl FromStr for Money {
    type Err = String;
    fn from_str(text: &str) -> Result<Self, String> {
        match text.trim().strip_prefix('$').and_then(parse_decimal) {
            Some(dollars) => Ok(Self(dollars)),
            None => parse_error(text, "an amount such as $100"),
        }
    }
}

impl fmt::Display for Money {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "${}", format_decimal(self.0, 4))
    }
}

/// Formats a number with at most `decimals` decimal places and no trailing zeros.
fn format_decimal(value: f64, decimals: usize) -> String {
    let text = format!("{value:.decimals$}");
    if text.contains('.') {
        text.trim_end_matches('0').trim_end_matches('.').to_owned()
    } else {
        text
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quantities_round_trip() {
        for text in ["0%", "0.1%", "33.3%", "99.999%", "100%"] {
            assert_eq!(text.parse::<Ratio>().unwrap().to_string(), text);
        }
        for text in ["0.5/s", "100/s", "12345/s"] {
            assert_eq!(text.parse::<Rate>().unwrap().to_string(), text);
        }
        for text in ["0B", "512B", "64KB", "1.5MB", "2GB"] {
            assert_eq!(text.parse::<Bytes>().unwrap().to_string(), text);
        }
        assert_eq!("$6400".parse::<Money>().unwrap().to_string(), "$6400");
        for text in [
            "60/min",
            "60/m",
            "1/sec",
            "3600/hour",
            "1 rps",
            "1 TPS",
            "1 req/s",
            "60r/m",
            "1 ops / s",
            "60 requests per minute",
        ] {
            assert_eq!(text.parse::<Rate>(), Ok(Rate(1.0)), "{text}");
        }
        assert_eq!("64KiB".parse::<Bytes>(), Ok(Bytes(65_536)));
    }

    #[test]
    fn quantities_need_their_unit() {
        assert_eq!("0.2".parse::<Ratio>().unwrap().to_string(), "20%");
        assert!("5".parse::<Ratio>().is_err());
        assert!("-5%".parse::<Ratio>().is_err());
        assert!("NaN%".parse::<Ratio>().is_err());
        for text in ["100", "1k/s", "1k req/s", "1 MB/s", "1s/s", "req/s"] {
            assert!(text.parse::<Rate>().is_err(), "{text}");
        }
        assert!("10 parsecs".parse::<Bytes>().is_err());
        assert!("100".parse::<Money>().is_err());
    }
}
