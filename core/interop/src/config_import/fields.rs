//! Helpers that consume the fields of a configuration object one by one and build call policies from them.

use netsplit_base::params::{Ratio, shorten};
use netsplit_base::time::Span;
use netsplit_scenario::scenario::FailureCondition;
use serde_json::{Map, Value};

use super::directive::child_path;
pub(super) use super::notes::Notes;

/// The unread fields of one configuration object. Names are compared ignoring case, hyphens and underscores.
pub(super) struct Fields<'a> {
    pub(super) unread: Vec<(&'a str, &'a Value)>,
    pub(super) path: String,
    pub(super) notes: &'a Notes,
}

impl<'a> Fields<'a> {
    pub(super) fn new(map: &'a Map<String, Value>, path: String, notes: &'a Notes) -> Self {
        let unread = map.iter().map(|(key, value)| (key.as_str(), value)).collect();
        Self { unread, path, notes }
    }

    pub(super) fn add_note(&self, key: &str, problem: &str) {
        self.notes.add(&self.path_of(key), problem);
    }

    pub(super) fn path_of(&self, key: &str) -> String {
        child_path(&self.path, &shorten(key))
    }

    pub(super) fn take(&mut self, name: &str) -> Option<&'a Value> {
        let index = self.unread.iter().position(|(key, _)| is_same_key(key, name))?;
        Some(self.unread.remove(index).1)
    }

    /// Takes a field and parses it with `parse`. Reports an invalid value, using `expected` to describe the valid form.
    pub(super) fn take_parsed<T>(
        &mut self,
        name: &str,
        expected: &str,
        parse: impl Fn(&Value) -> Option<T>,
    ) -> Option<T> {
        let value = self.take(name)?;
        let parsed = parse(value);
        if parsed.is_none() {
            self.report_invalid(name, value, expected);
        }
        parsed
    }

    pub(super) fn report_invalid(&self, name: &str, value: &Value, expected: &str) {
        let found = shorten(&value.to_string());
        self.add_note(name, &format!("expected {expected}, found {found}"));
    }

    pub(super) fn take_bool(&mut self, name: &str) -> Option<bool> {
        self.take_parsed(name, "true or false", |value| match value.as_str() {
            Some(text) => text.parse().ok(),
            None => value.as_bool(),
        })
    }

    pub(super) fn take_number(&mut self, name: &str) -> Option<f64> {
        self.take_parsed(name, "a number", parse_number)
    }

    /// A percentage, given as a number or as an object that wraps one.
    pub(super) fn take_percent(&mut self, name: &str) -> Option<Ratio> {
        self.take_parsed(name, "a percentage", |value| {
            let percent = match value.as_object() {
                // Protocol Buffers omit fields whose value is zero.
                Some(map) if map.is_empty() => 0.0,
                _ => parse_number(value.get("value").unwrap_or(value))?,
            };
            Some(Ratio(percent / 100.0))
        })
    }
}

pub(super) fn parse_number(value: &Value) -> Option<f64> {
    let parsed = match value.as_str() {
        Some(text) => text.parse().ok(),
        None => value.as_f64(),
    };
    parsed.filter(|number: &f64| number.is_finite() && *number >= 0.0)
}

/// Whether two keys are equal, ignoring case, hyphens and underscores.
pub(super) fn is_same_key(key: &str, name: &str) -> bool {
    fn normalize_key(text: &str) -> impl Iterator<Item = u8> {
        let letters = text.bytes().filter(|c| !matches!(c, b'-' | b'_'));
        letters.map(|c| c.to_ascii_lowercase())
    }
    normalize_key(key).eq(normalize_key(name))
}

/// A call's policies as scenario JSON.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct CallJson(pub(super) Value);

impl Default for CallJson {
    fn default() -> Self {
        Self(Value::Object(Map::new()))
    }
}

/// Conversion of a value to scenario JSON.
pub(super) trait ToScenarioJson {
    fn into_json(self) -> Value;
}

impl ToScenarioJson for Span {
    fn into_json(self) -> Value {
        self.to_string().into()
    }
}

impl ToScenarioJson for Ratio {
    fn into_json(self) -> Value {
        self.to_string().into()
    }
}

macro_rules! written {
    ($($type:ty),+) => {
        $(impl ToScenarioJson for $type {
            fn into_json(self) -> Value {
                Value::from(self)
            }
        })+
    };
}

written!(u32, f64, bool, &str, Value);

impl CallJson {
    /// Allows a backoff to outlast the deadline. This models products that start a backoff regardless of the time remaining.
    pub(super) fn allow_backoff_past_deadline(&mut self) {
        if self.0["deadline"].is_string() && self.0["retry"]["backoff"] == "exponential" {
            self.set("retry.wait_for_deadline", Some(true));
        }
    }

    /// Sets the policy at the dotted `path`. Does nothing if `value` is `None`.
    pub(super) fn set(&mut self, path: &str, value: Option<impl ToScenarioJson>) {
        let Some(value) = value.map(ToScenarioJson::into_json) else {
            return;
        };
        let (groups, name) = path.rsplit_once('.').unwrap_or(("", path));
        let mut parent = &mut self.0;
        for group in groups.split('.').filter(|group| !group.is_empty()) {
            parent = &mut parent[group];
        }
        parent[name] = value;
    }

    /// Sets the retryable failures, deduplicated and in declaration order.
    pub(super) fn set_retry_on(&mut self, words: &[&str]) {
        self.set_failures("retry.on", words);
    }

    /// Sets a list of failures, deduplicated and in declaration order.
    pub(super) fn set_failures(&mut self, path: &str, words: &[&str]) {
        let known_failures = FailureCondition::WORDS.iter().filter(|word| words.contains(word));
        let list: Value = known_failures.map(|word| Value::from(*word)).collect();
        self.set(path, Some(list));
    }
}

/// The failures that products report as HTTP status 503 or gRPC status `UNAVAILABLE`.
pub(super) const UNAVAILABLE_FAILURES: &[&str] =
    &["rejected", "not leader", "deposed", "unavailable", "service unavailable"];

/// Failures that an HTTP status stands for.
pub(super) fn failures_of_status(status: u64) -> &'static [&'static str] {
    match status {
        400 => &["bad request"],
        401 => &["unauthorized"],
        403 => &["forbidden"],
        404 => &["not found"],
        409 => &["conflict"],
        429 => &["too many requests"],
        500 => &["error"],
        502 => &["bad gateway"],
        503 => UNAVAILABLE_FAILURES,
        504 => &["gateway timeout"],
        _ => &[],
    }
}
