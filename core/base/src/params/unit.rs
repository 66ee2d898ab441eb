//! Quantities with a unit: `0.1%`, `100/s`, `64KB`, `$100`.

use std::fmt;
use std::str::FromStr;

/// A ratio, where 1 is 100%. It is printed as a percentage, and parsed from either `20%` or `0.2`.
#[doc(alias = "Ratio")]
#[doc(alias = "Percentage")]
#[derive(Clone, Copy, PartialEq, PartialOrd, Default, Debug)]
pub struct Share(pub f64);

impl Share {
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

const SIZES: [(&str, f64); 4] = [("GB", 1e9), ("MB", 1e6), ("KB", 1e3), ("B", 1.0)];
const OTHER_SIZES: [(&str, f64); 4] = [
    ("kB", 1e3),
    ("KiB", 1024.0),
    ("MiB", 1_048_576.0),
    ("GiB", 1_073_741_824.0),
];

/// The nouns that a rate may name, as in `40 req/s`. Any other word may be a multiplier or a size, so it is refused.
const RATE_NOUNS: &str = "r req request op call msg message event tx txn";

/// Parses a finite, non-negative decimal number.
fn number(text: &str) -> Option<f64> {
    let text = text.trim();
    let plain =
        !text.is_empty() && text.len() < 20 && text.chars().all(|c| c.is_ascii_digit() || c == '.');
    plain.then(|| text.parse().ok()).flatten()
}

fn parse_error<T>(text: &str, allowed: &str) -> Result<T, String> {
    Err(format!(
        "expected {allowed}, found \"{}\"",
        super::issue::shorten(text)
    ))
}

impl FromStr for Share {
    type Err = String;
    fn from_str(text: &str) -> Result<Self, String> {
        let trimmed = text.trim();
        let fraction = || number(trimmed).filter(|_| trimmed.starts_with("0."));
        let percent = trimmed.strip_suffix('%').and_then(number);
        match percent.map(|percent| percent / 100.0).or_else(fraction) {
            Some(share) => Ok(Self(share)),
            None => parse_error(text, "a percentage such as 0.1% or 50%"),
        }
    }
}

impl fmt::Display for Share {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // Ten decimals hide the rounding of the multiplication; trailing zeros are dropped.
        write!(f, "{}%", trimmed(self.0 * 100.0, 10))
    }
}

impl FromStr for Rate {
    type Err = String;
    fn from_str(text: &str) -> Result<Self, String> {
        let trimmed = text.trim().to_ascii_lowercase().replace(" per ", "/");
        let rate = || {
            let per_second = ["rps", "qps", "tps"]
                .iter()
                .find_map(|unit| trimmed.strip_suffix(unit));
            let (count, period) = trimmed.split_once('/').or(per_second.zip(Some("s")))?;
            let digits = count.trim_end().trim_end_matches(char::is_alphabetic);
            let noun = count[digits.len()..].trim().trim_end_matches('s');
            let is_counted = RATE_NOUNS.split(' ').any(|known| known == noun);
            let count = number(if is_counted { digits } else { count })?;
            Some(Self(count / crate::time::unit(period.trim())?.as_secs()))
        };
        rate().map_or_else(
            || parse_error(text, "a rate such as 100/s, 6/min or 3600/h"),
            Ok,
        )
    }
}

impl fmt::Display for Rate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/s", trimmed(self.0, 10))
    }
}

impl FromStr for Bytes {
    type Err = String;
    fn from_str(text: &str) -> Result<Self, String> {
        let trimmed = text.trim();
        for (unit, size) in SIZES.into_iter().chain(OTHER_SIZES) {
            if let Some(count) = trimmed.strip_suffix(unit).and_then(number) {
                return Ok(Self((count * size).round() as u64));
            }
        }
        parse_error(text, "a size such as 512B, 64KB or 1.5MB")
    }
}

impl fmt::Display for Bytes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let size = self.0 as f64;
        let (unit, scale) = SIZES
            .into_iter()
            .find(|(_, scale)| size >= *scale)
            .unwrap_or(("B", 1.0));
        write!(f, "{}{unit}", trimmed(size / scale, 9))
    }
}

impl FromStr for Money {
    type Err = String;
    fn from_str(text: &str) -> Result<Self, String> {
        match text.trim().strip_prefix('$').and_then(number) {
            Some(dollars) => Ok(Self(dollars)),
            None => parse_error(text, "an amount such as $100"),
        }
    }
}

impl fmt::Display for Money {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "${}", trimmed(self.0, 4))
    }
}

/// A number with at most `decimals` decimals and no trailing zeros.
fn trimmed(value: f64, decimals: usize) -> String {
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
            assert_eq!(text.parse::<Share>().unwrap().to_string(), text);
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
        assert_eq!("0.2".parse::<Share>().unwrap().to_string(), "20%");
        assert!("5".parse::<Share>().is_err());
        assert!("-5%".parse::<Share>().is_err());
        assert!("NaN%".parse::<Share>().is_err());
        for text in ["100", "1k/s", "1k req/s", "1 MB/s", "1s/s", "req/s"] {
            assert!(text.parse::<Rate>().is_err(), "{text}");
        }
        assert!("10 parsecs".parse::<Bytes>().is_err());
        assert!("100".parse::<Money>().is_err());
    }
}
