//! A count that may be written as a percentage of a total, like `maxSurge` in Kubernetes.

use serde_json::{Value, json};

use super::{Field, Issues, Kind, Path, Ratio, expected};

/// A whole number, or a percentage from 0 to `MAX_PERCENT`. The range of a declaration applies to the whole number.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum CountOrPercent<const MAX_PERCENT: u32 = 100> {
    /// An absolute count.
    Count(u32),
    /// A percentage of the total.
    Percent(Ratio),
}

impl<const MAX_PERCENT: u32> CountOrPercent<MAX_PERCENT> {
    /// The count, unless this is a percentage.
    pub fn count(self) -> Option<u32> {
        match self {
            Self::Count(count) => Some(count),
            Self::Percent(_) => None,
        }
    }

    /// The percentage as a fraction, unless this is a count.
    pub fn fraction(self) -> Option<f64> {
        match self {
            Self::Count(_) => None,
            Self::Percent(ratio) => Some(ratio.0),
        }
    }

    /// True for `0` and for `0%`.
    pub fn is_zero(self) -> bool {
        self == Self::Count(0) || self == Self::Percent(Ratio(0.0))
    }
}

impl<const MAX_PERCENT: u32> Field for CountOrPercent<MAX_PERCENT> {
    const KIND: Kind = Kind::Count;
    const TAKES_PERCENTAGE: bool = true;

    fn read(value: &Value, path: &Path, issues: &mut Issues) -> Option<Self> {
        if !value.as_str().is_some_and(|text| text.ends_with('%')) {
            return u32::read(value, path, issues).map(Self::Count);
        }
        let ratio = Ratio::read(value, path, issues)?;
        if !(0.0..=f64::from(MAX_PERCENT) / 100.0).contains(&ratio.0) {
            expected(value, &format!("0% to {MAX_PERCENT}%"), path, issues);
            return None;
        }
        Some(Self::Percent(ratio))
    }

    fn write(&self) -> Value {
        match self {
            Self::Count(count) => count.write(),
            Self::Percent(ratio) => ratio.write(),
        }
    }

    fn schema() -> Value {
        json!({ "anyOf": [u32::schema(), { "type": "string", "pattern": "%$", "examples": ["25%"] }] })
    }

    fn magnitude(&self) -> Option<f64> {
        self.count().map(f64::from)
    }
}
