//! Simulated time: instants and spans in whole nanoseconds.
//!
//! Times are integers, because the order of events must never depend on rounding. A `u64` of nanoseconds holds 584 years. [`Span`] parses and prints
//! durations such as `250ms` without loss of precision.

use serde::{Deserialize, Serialize};
use std::fmt;
use std::ops::{Add, AddAssign, Mul, Sub};
use std::str::FromStr;
use std::time::Duration;

use crate::params::shorten;

/// Nanoseconds in one second.
pub const SECOND: u64 = 1_000_000_000;

/// A moment of simulated time, in nanoseconds since the start of the run.
///
/// Outside the simulator, choose an origin on a monotonic clock and convert the time elapsed since then.
///
/// ```
/// use netsplit_base::time::Instant;
///
/// let origin = std::time::Instant::now();
/// let now = || Instant::from(origin.elapsed());
/// assert!(now() <= now());
/// ```
#[derive(
    Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Debug, Serialize, Deserialize,
)]
pub struct Instant(pub u64);

/// A duration of simulated time, in nanoseconds.
///
/// It converts to and from [`Duration`], and saturates at 584 years.
///
/// ```
/// use netsplit_base::time::Span;
/// use std::time::Duration;
///
/// assert_eq!(Span::from(Duration::from_millis(250)), Span::from_millis(250));
/// assert_eq!(Duration::from(Span::from_nanos(7)), Duration::from_nanos(7));
/// assert_eq!(Span::from(Duration::MAX), Span(u64::MAX));
/// ```
#[doc(alias = "Duration")]
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Debug)]
pub struct Span(pub u64);

impl Instant {
    /// Start of the run.
    pub const ZERO: Self = Self(0);
    /// A sentinel later than every event, for something that has not happened or is not scheduled.
    pub const NEVER: Self = Self(u64::MAX);

    /// Seconds since the start of the run, for display. The conversion may round, so do not use it for ordering.
    pub fn as_secs(self) -> f64 {
        self.0 as f64 / SECOND as f64
    }

    /// The instant `seconds` after the start of the run, rounded to the nanosecond and clamped to the representable range.
    pub fn from_secs(seconds: f64) -> Self {
        Self(Span::from_secs(seconds).0)
    }

    /// Time elapsed since `earlier`, saturating at zero.
    pub fn since(self, earlier: Self) -> Span {
        Span(self.0.saturating_sub(earlier.0))
    }
}

impl Span {
    /// A span of length zero.
    pub const ZERO: Self = Self(0);

    /// A span of whole nanoseconds.
    pub const fn from_nanos(nanos: u64) -> Self {
        Self(nanos)
    }

    /// Rounds `nanos` to whole nanoseconds. Negative values and NaN become zero, and overflow saturates.
    #[inline]
    pub fn nearest(nanos: f64) -> Self {
        Self(round_to_u64(nanos))
    }

    /// A span of whole milliseconds.
    pub const fn from_millis(millis: u64) -> Self {
        Self(millis * 1_000_000)
    }

    /// Converts seconds to a span, rounded to the nanosecond. Negative values and NaN become zero, and overflow saturates.
    pub fn from_secs(seconds: f64) -> Self {
        Self(round_to_u64(seconds * SECOND as f64))
    }

    /// The duration in seconds, for display. The conversion may round, so do not use it for ordering.
    pub fn as_secs(self) -> f64 {
        self.0 as f64 / SECOND as f64
    }

    /// The duration in milliseconds, for display.
    pub fn as_millis(self) -> f64 {
        self.0 as f64 / 1e6
    }

    /// Multiplies this duration by a non-negative `factor`, rounding to the nanosecond.
    #[must_use]
    pub fn scaled(self, factor: f64) -> Self {
        Self(round_to_u64(self.0 as f64 * factor))
    }
}

impl From<Duration> for Span {
    fn from(duration: Duration) -> Self {
        Self(u64::try_from(duration.as_nanos()).unwrap_or(u64::MAX))
    }
}

impl From<Span> for Duration {
    fn from(span: Span) -> Self {
        Self::from_nanos(span.0)
    }
}

impl From<Duration> for Instant {
    /// The instant that is `elapsed` after [`Instant::ZERO`]. Saturates at [`Instant::NEVER`].
    fn from(elapsed: Duration) -> Self {
        Self::ZERO + Span::from(elapsed)
    }
}

impl Add<Span> for Instant {
    type Output = Self;
    fn add(self, span: Span) -> Self {
        Self(self.0.saturating_add(span.0))
    }
}

impl AddAssign<Span> for Instant {
    fn add_assign(&mut self, span: Span) {
        *self = *self + span;
    }
}

impl Sub for Instant {
    type Output = Span;
    fn sub(self, earlier: Self) -> Span {
        self.since(earlier)
    }
}

impl Add for Span {
    type Output = Self;
    fn add(self, other: Self) -> Self {
        Self(self.0.saturating_add(other.0))
    }
}

impl Sub for Span {
    type Output = Self;
    fn sub(self, other: Self) -> Self {
        Self(self.0.saturating_sub(other.0))
    }
}

impl Mul<u64> for Span {
    type Output = Self;
    fn mul(self, factor: u64) -> Self {
        Self(self.0.saturating_mul(factor))
    }
}

/// Rounds to the nearest integer, with ties to even. Negative numbers and NaN become zero, and overflow saturates.
///
/// An `f64` of 2^52 or more has no fractional bits, so adding 2^52 rounds the value and leaves the result in the low bits. This is faster than a cast,
/// which needs a range check.
#[inline]
fn round_to_u64(value: f64) -> u64 {
    const TWO_POW_52: f64 = (1_u64 << 52) as f64;
    if value < TWO_POW_52 {
        let clamped_value = if value > 0.0 { value } else { 0.0 };
        (clamped_value + TWO_POW_52).to_bits() - TWO_POW_52.to_bits()
    } else {
        value as u64
    }
}

/// The accepted spellings of each time unit, and its length in nanoseconds.
const UNIT_SPELLINGS: [(&[&str], u64); 7] = [
    (&["ms", "msec", "millis", "millisecond", "milliseconds"], 1_000_000),
    (&["s", "sec", "secs", "second", "seconds"], SECOND),
    (&["us", "\u{b5}s", "\u{3bc}s", "usec", "microsecond", "microseconds"], 1_000),
    (&["ns", "nanosecond", "nanoseconds"], 1),
    (&["m", "min", "mins", "minute", "minutes"], 60 * SECOND),
    (&["h", "hr", "hrs", "hour", "hours"], 3600 * SECOND),
    (&["d", "day", "days"], 86_400 * SECOND),
];

/// The length of a unit of time, in any of its spellings.
pub(crate) fn parse_unit(name: &str) -> Option<Span> {
    let mut units = UNIT_SPELLINGS.iter();
    let (_, size) = units.find(|(names, _)| names.contains(&name))?;
    Some(Span(*size))
}

/// Units in which a span is printed, largest first.
const DISPLAY_UNITS: [(&str, u64); 4] =
    [("s", SECOND), ("ms", 1_000_000), ("us", 1_000), ("ns", 1)];

impl fmt::Display for Span {
    /// Formats the duration in the largest unit that needs at most three decimals: `250ms`, `1.5s`, `0s`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.0 == 0 {
            return write!(f, "0s");
        }
        let (unit, size) = DISPLAY_UNITS
            .into_iter()
            .find(|(_, size)| self.0 >= *size && self.0.is_multiple_of((*size / 1000).max(1)))
            .or_else(|| DISPLAY_UNITS.into_iter().find(|(_, size)| self.0.is_multiple_of(*size)))
            .unwrap_or(("ns", 1));
        let whole_units = self.0 / size;
        let remainder = self.0 % size;
        if remainder == 0 {
            return write!(f, "{whole_units}{unit}");
        }
        let decimals = format!("{:03}", u128::from(remainder) * 1000 / u128::from(size));
        write!(f, "{whole_units}.{}{unit}", decimals.trim_end_matches('0'))
    }
}

impl fmt::Display for Instant {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        Span(self.0).fmt(f)
    }
}

impl FromStr for Span {
    type Err = String;

    /// Reads `250ms`, `1.5 s`, `6m`, `2 minutes` or `1h30m`; a unit is required.
    fn from_str(text: &str) -> Result<Self, String> {
        parse_nanos(text.trim()).map(Self).ok_or_else(|| {
            format!("expected a time such as 250ms, 1.5s, 2min or 1h, found \"{}\"", shorten(text))
        })
    }
}

/// Parses a duration such as `1h30m` into nanoseconds. The units must be in descending order.
fn parse_nanos(mut text: &str) -> Option<u64> {
    let is_numeric = |c: char| c.is_ascii_digit() || c == '.';
    let mut total_nanos = 0_u64;
    let mut previous_unit = u64::MAX;
    loop {
        let (number, rest) = text.split_at(text.find(|c| !is_numeric(c))?);
        let (unit_name, rest) = rest.split_at(rest.find(is_numeric).unwrap_or(rest.len()));
        let Span(size) = parse_unit(unit_name.trim()).filter(|size| size.0 < previous_unit)?;
        total_nanos = total_nanos.checked_add(scale_decimal(number, size)?)?;
        if rest.is_empty() {
            // Only half the `u64` range is allowed, so that adding two parsed durations cannot overflow.
            return (total_nanos <= u64::MAX / 2).then_some(total_nanos);
        }
        (text, previous_unit) = (rest, size);
    }
}

/// Exact product of `number` (digits with an optional fraction) and `size`; `None` if malformed or too large.
fn scale_decimal(number: &str, size: u64) -> Option<u64> {
    let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
    if whole.is_empty() || fraction.len() > 12 || (number.contains('.') && fraction.is_empty()) {
        return None;
    }
    let whole: u128 = whole.parse().ok()?;
    let scale = 10_u128.pow(fraction.len() as u32);
    let fraction: u128 = if fraction.is_empty() { 0 } else { fraction.parse().ok()? };
    let size = u128::from(size);
    let total = whole.checked_mul(size)? + (fraction * size + scale / 2) / scale;
    u64::try_from(total).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_parse_in_common_spellings() {
        for (text, nanos) in [
            ("250ms", 250_000_000),
            ("1.5s", 1_500_000_000),
            ("2 min", 120 * SECOND),
            ("0.1ms", 100_000),
            ("3us", 3_000),
            ("1h", 3600 * SECOND),
            ("0s", 0),
            ("6m", 360 * SECOND),
            ("30 seconds", 30 * SECOND),
            ("1h30m", 5400 * SECOND),
            ("1m 0.5s", 60_500_000_000),
            ("7d", 604_800 * SECOND),
        ] {
            assert_eq!(text.parse::<Span>(), Ok(Span(nanos)), "{text}");
        }
    }

    #[test]
    fn floats_round_to_the_nearest_nanosecond() {
        for (nanos, expected) in [
            (0.0, 0),
            (-1.0, 0),
            (f64::NAN, 0),
            (0.49, 0),
            (1.5, 2),
            (2.5, 2),
            (2.51, 3),
            (4_503_599_627_370_495.5, 1 << 52),
            (9_007_199_254_740_993.0, 9_007_199_254_740_992),
            (f64::INFINITY, u64::MAX),
        ] {
            assert_eq!(Span::nearest(nanos), Span(expected), "{nanos}");
        }
    }

    #[test]
    fn malformed_durations_are_rejected() {
        for text in [
            "",
            "5",
            "ms",
            "-1s",
            "1.s",
            ".5s",
            "1e3s",
            "5 parsecs",
            "99999999999h",
            "1.2.3s",
            "1m30",
            "1s1s",
            "30s1m",
            "6M",
        ] {
            assert!(text.parse::<Span>().is_err(), "{text}");
        }
    }

    #[test]
    fn durations_round_trip_through_text() {
        for nanos in [
            0,
            1,
            999,
            1_000,
            1_234_567,
            250_000_000,
            1_500_000_000,
            86_400 * SECOND,
            1_000_000_001,
            u64::MAX / 2,
        ] {
            let text = Span(nanos).to_string();
            assert_eq!(text.parse::<Span>(), Ok(Span(nanos)), "{text}");
        }
        assert_eq!(Span(1_500_000).to_string(), "1.5ms");
    }
}
