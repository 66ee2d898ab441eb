//! Parses and formats the values that users enter.

use netsplit_base::params::{Kind, Param, shorten, unknown};
use netsplit_base::random::Distribution;
use serde_json::Value;

/// The keyword that unsets a value or removes a group.
pub(super) const NONE: &str = "none";

/// The keyword that adds a group, or resets it to its defaults.
pub(super) const DEFAULT: &str = "default";

/// Parses user input for a parameter into a JSON value.
pub(super) fn parse_input(param: &Param, range: (f64, f64), text: &str) -> Result<Value, String> {
    let text = text.trim();
    if param.optional && text == NONE {
        return Ok(Value::Null);
    }
    match param.kind {
        Kind::Count if param.takes_percentage && text.ends_with('%') => {
            Kind::Share.parse(text).map(|ratio| Kind::Share.value(ratio))
        }
        Kind::Rate if text.parse::<f64>().is_ok() => {
            parse_input(param, range, &format!("{text}/s"))
        }
        Kind::Time | Kind::Distribution if text == "0" => parse_input(param, range, "0s"),
        Kind::Choice(words) => parse_choice(param, words, text),
        Kind::Flag => text
            .parse::<bool>()
            .map(Value::from)
            .map_err(|_| format!("expected true or false, found \"{}\"", shorten(text))),
        Kind::Distribution => {
            text.parse::<Distribution>().map(|time| Value::from(time.to_string()))
        }
        Kind::Text => Ok(Value::from(text)),
        Kind::Any => Ok(serde_json::from_str(text).unwrap_or_else(|_| Value::from(text))),
        Kind::Names | Kind::Several(_) if text.starts_with('[') => parse_json(text),
        Kind::Names => Ok(split_names(text).into_iter().map(Value::from).collect()),
        Kind::Several(words) => {
            split_names(text).into_iter().map(|word| parse_choice(param, words, word)).collect()
        }
        Kind::Group => parse_group(param, text),
        Kind::Count
        | Kind::Factor
        | Kind::Time
        | Kind::Share
        | Kind::Rate
        | Kind::Bytes
        | Kind::Money => {
            let magnitude = param.kind.parse(text)?;
            check_in_range(param.kind, range, magnitude, text)?;
            Ok(param.kind.value(magnitude))
        }
    }
}

fn parse_choice(param: &Param, words: &[&str], text: &str) -> Result<Value, String> {
    let word = super::aliases::canonical_word(param.name, text, words);
    word.map(Value::from).ok_or_else(|| unknown("option", text, words.iter().copied()))
}

/// Splits a comma-separated list of names.
fn split_names(text: &str) -> Vec<&str> {
    let names = text.split(',').map(str::trim);
    names.filter(|name| !name.is_empty()).collect()
}

/// Parses the value of a parameter group: `default` if it has defaults, or JSON.
fn parse_group(param: &Param, text: &str) -> Result<Value, String> {
    let has_defaults = !(param.optional && param.bare.is_null());
    if text == DEFAULT && has_defaults {
        return Ok(param.bare.clone());
    }
    if text.starts_with(['{', '[']) {
        return parse_json(text);
    }
    let allowed_keywords = match (has_defaults, param.optional) {
        (true, true) => "default, none",
        (true, false) => DEFAULT,
        (false, _) => NONE,
    };
    let shortened_text = shorten(text);
    Err(format!(
        "expected {allowed_keywords} or JSON for a group of parameters, found \"{shortened_text}\""
    ))
}

pub(super) fn parse_json(text: &str) -> Result<Value, String> {
    super::read_json(text.as_bytes()).map_err(|issues| issues.to_string())
}

/// Returns an error if `magnitude` is outside the range.
pub(super) fn check_in_range(
    kind: Kind,
    (min, max): (f64, f64),
    magnitude: f64,
    text: &str,
) -> Result<(), String> {
    // Printed values are rounded, so allow a small tolerance when the user types a displayed limit.
    let tolerance = 1e-9 * max.abs().min(1e9);
    if magnitude >= min - tolerance && magnitude <= max + tolerance {
        return Ok(());
    }
    Err(format!("expected {} to {}, found {}", kind.print(min), kind.print(max), shorten(text)))
}

/// Formats a JSON value for display.
pub(super) fn display_text(kind: Kind, value: &Value) -> String {
    match (kind, value) {
        (_, Value::Null) => NONE.to_owned(),
        (_, Value::String(text)) => text.clone(),
        (Kind::Names | Kind::Several(_), Value::Array(items)) => {
            let names: Vec<_> = items.iter().filter_map(Value::as_str).collect();
            if names.iter().any(|name| name.contains(',')) {
                value.to_string()
            } else {
                names.join(", ")
            }
        }
        (_, other) => kind
            .magnitude(other)
            .map_or_else(|| other.to_string(), |magnitude| kind.print(magnitude)),
    }
}

/// A JSON value as a user would type it.
pub fn input_text(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}
