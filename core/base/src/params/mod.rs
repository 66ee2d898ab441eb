//! Parameters declared as data.
//!
//! One field declaration (name, type, default, range, one line of help) drives parsing, validation, printing, the JSON Schema, the web UI's sliders
//! and the reference tables. The macros [`declare!`](crate::params), `choices!` and `tagged!` turn declarations into plain structs and enums that
//! implement [`Field`].
//!
//! Serde's derive is not used because it stops at the first error and loses the path inside tagged values. Declarations report every
//! error with its path.

mod count_or_percent;
mod declare;
pub mod declared;
pub mod example;
mod excluded;
mod field;
mod issue;
pub(crate) mod suggestion;
mod terms;
mod unit;

pub use crate::{choices, declare, one_entry, tagged};
pub use count_or_percent::CountOrPercent;
use declared::Declaration;
pub use excluded::ExcludedKeys;
pub use field::Field;
pub use field::{
    Object, SCHEMA, expected, expected_entry, expected_word, is_item_name, is_name, item_name,
    only_entry, place, word_of,
};
pub use issue::choose;
pub use issue::{Issue, Issues, Path, capitalize, shorten};
pub use issue::{counted, join_names};
pub use suggestion::{MAX_LISTED_NAMES, NameSource, nearest, nearest_key, unknown, unknown_key};
pub use terms::{OPTION_TERMS, STANDARD_TERMS};
pub use terms::{is_same_term, option_of};
pub use unit::{Bytes, Money, Rate, Ratio};

use serde::{Deserialize, Serialize};

/// Parses and validates a JSON document as a `T`.
///
/// # Errors
/// Returns every validation error, each with its path.
pub fn read<T: Field>(value: &serde_json::Value) -> Result<T, Issues> {
    let mut issues = Issues::default();
    let parsed_value = T::read(value, &Path::root(), &mut issues);
    match parsed_value {
        Some(read) if issues.is_empty() => Ok(read),
        _ => Err(issues),
    }
}

/// The value type of a parameter, which determines its unit, editor widget and text format.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Kind {
    /// A whole number.
    Count,
    /// A dimensionless real number.
    Factor,
    /// A duration. The base unit is seconds.
    Time,
    /// A ratio from 0 to 1, written as a percentage.
    Share,
    /// A rate. The base unit is events per second.
    Rate,
    /// A data size. The base unit is bytes.
    Bytes,
    /// US dollars per month.
    Money,
    /// A boolean.
    Flag,
    /// Free text.
    Text,
    /// A list of names.
    Names,
    /// A value of no fixed type. It is validated against the type of the parameter to which it is assigned.
    Any,
    /// A probability distribution of durations.
    Distribution,
    /// A nested object with its own fields.
    Group,
    // Static strings cannot be deserialised. These variants come last, so that the others keep their indices.
    /// One of a fixed set of options.
    #[serde(skip_deserializing)]
    Choice(&'static [&'static str]),
    /// A list of options from a fixed set.
    #[serde(skip_deserializing)]
    Several(&'static [&'static str]),
}

/// The declaration of one parameter.
#[allow(
    clippy::struct_excessive_bools,
    reason = "independent facts about a declaration, not a state"
)]
#[derive(Clone, PartialEq, Debug, Serialize)]
pub struct Param {
    /// Name of the field in the scenario, `snake_case`.
    pub name: &'static str,
    /// The parameter's value type, such as a duration or a rate.
    pub kind: Kind,
    /// One or two sentences of help.
    pub help: String,
    /// Minimum allowed value, in the base unit of `kind` (such as seconds or bytes).
    pub min: f64,
    /// Maximum allowed value, in the base unit of `kind` (such as seconds or bytes).
    pub max: f64,
    /// The default value in scenario syntax; `null` if the field is unset by default.
    pub default: serde_json::Value,
    /// The minimal JSON that sets this nested object to its defaults; `null` if it is not an object or has a required field.
    pub bare: serde_json::Value,
    /// True if the field may be left out to mean "none" or "without limit".
    pub optional: bool,
    /// True if this count may also be written as a percentage.
    #[serde(skip)]
    pub takes_percentage: bool,
    /// True if the field must be given.
    pub required: bool,
    /// True if the value can be changed during a run. False for structural settings, such as replicas and hosts.
    pub live: bool,
    /// True if the field is a discriminator, which selects the object's other fields.
    pub tag: bool,
}

impl Kind {
    /// Formats a number, given in this kind's base unit, in scenario syntax: `250ms`, `0.1%`, `100/s`, `3`.
    pub fn print(self, magnitude: f64) -> String {
        match self {
            Self::Time => crate::time::Span::from_secs(magnitude).to_string(),
            Self::Share => Ratio(magnitude).to_string(),
            Self::Rate => Rate(magnitude).to_string(),
            Self::Bytes => Bytes(magnitude.round() as u64).to_string(),
            Self::Money => Money(magnitude).to_string(),
            Self::Count => format!("{}", magnitude.round()),
            _ => format!("{magnitude}"),
        }
    }

    /// Parses text such as `250ms` into a number in this kind's base unit.
    ///
    /// # Errors
    /// Returns a message that says what was expected and what was found.
    pub fn parse(self, text: &str) -> Result<f64, String> {
        match self {
            Self::Time => text.parse::<crate::time::Span>().map(crate::time::Span::as_secs),
            Self::Share => text.parse::<Ratio>().map(|share| share.0),
            Self::Rate => text.parse::<Rate>().map(|rate| rate.0),
            Self::Bytes => text.parse::<Bytes>().map(|bytes| bytes.0 as f64),
            Self::Money => text.parse::<Money>().map(|money| money.0),
            Self::Count => text
                .trim()
                .parse::<u32>()
                .map(f64::from)
                .map_err(|_| format!("expected a whole number, found \"{}\"", shorten(text))),
            _ => text
                .trim()
                .parse::<f64>()
                .ok()
                .filter(|number| number.is_finite())
                .ok_or_else(|| format!("expected a number, found \"{}\"", shorten(text))),
        }
    }

    /// Converts a number in this kind's base unit to JSON: a number for counts and factors, a string for quantities with a unit.
    pub fn value(self, magnitude: f64) -> serde_json::Value {
        match self {
            Self::Count => serde_json::Value::from(magnitude.round() as u64),
            Self::Factor => serde_json::Value::from(magnitude),
            _ => serde_json::Value::from(self.print(magnitude)),
        }
    }

    /// Converts a JSON value to a number in this kind's base unit; `None` if it cannot be converted.
    pub fn magnitude(self, value: &serde_json::Value) -> Option<f64> {
        match value {
            serde_json::Value::Number(number) => number.as_f64(),
            serde_json::Value::String(text) => self.parse(text).ok(),
            _ => None,
        }
    }
}

impl Param {
    /// True if the parameter's UI slider should use a logarithmic scale: `min` is positive, and `max` is at least 500 times `min`.
    pub fn is_logarithmic(&self) -> bool {
        is_logarithmic(self.min, self.max)
    }
}

/// True if a UI slider for this range should use a logarithmic scale: `min` is positive, and `max` is at least 500 times `min`.
pub fn is_logarithmic(min: f64, max: f64) -> bool {
    min > 0.0 && max / min >= 500.0
}
