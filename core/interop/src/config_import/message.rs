//! Protocol Buffers messages in their JSON or YAML form, which Envoy, Istio and gRPC all use.
//!
//! A list of keys is one string with spaces between the keys.

use netsplit_base::params::shorten;
use netsplit_base::time::Span;
use netsplit_formats::input::{InputError, yaml};
use serde_json::Value;

use super::fields::{Fields, Notes, is_same_key, parse_number};

/// The note for a valid setting that the simulation does not model.
pub(super) const NOT_MODELLED: &str = "not modelled";

/// Maximum number of configuration files inside the `ConfigMap`s of one input.
const MAX_EMBEDDED_FILES: usize = 20;

/// The top-level objects of a text, with lists, Kubernetes `List`s and the files in `ConfigMap`s unpacked.
pub(super) fn parse_documents(text: &str) -> Result<Vec<Value>, InputError> {
    let mut objects = Vec::new();
    unpack_lists(yaml::read(text)?, &mut objects);
    let config_maps = objects.iter().filter(|document| document["kind"] == "ConfigMap");
    let files = config_maps.filter_map(|map| map["data"].as_object()).flatten();
    let markers = ["static_resources", "envoy.config.", "methodConfig"];
    let files: Vec<_> = files
        .filter_map(|(name, file)| Some((name, file.as_str()?)))
        .filter(|(_, file)| markers.iter().any(|marker| file.contains(marker)))
        .collect();
    if files.len() > MAX_EMBEDDED_FILES {
        let count = files.len();
        let problem =
            format!("expected at most {MAX_EMBEDDED_FILES} files in ConfigMaps, found {count}");
        return Err(problem.into());
    }
    let mut embedded_objects = Vec::new();
    for (name, file) in files {
        let add_location = |problem| format!("{} in a ConfigMap: {problem}", shorten(name));
        unpack_lists(yaml::read(file).map_err(add_location)?, &mut embedded_objects);
    }
    objects.append(&mut embedded_objects);
    Ok(objects)
}

fn unpack_lists(values: Vec<Value>, objects: &mut Vec<Value>) {
    for mut value in values {
        let kind = value["kind"].as_str();
        if kind.is_some_and(|kind| kind.ends_with("List")) {
            value = value["items"].take();
        }
        match value {
            Value::Array(items) => unpack_lists(items, objects),
            Value::Object(_) => objects.push(value),
            _ => {}
        }
    }
}

/// Looks up a non-null field, whether its key is in snake case or camel case.
pub(super) fn get_field<'a>(value: &'a Value, name: &str) -> Option<&'a Value> {
    let mut entries = value.as_object()?.iter();
    let entry = entries.find(|(key, value)| is_same_key(key, name) && !value.is_null());
    entry.map(|(_, value)| value)
}

/// Whether an object has one of the keys.
pub(super) fn has_any_key(value: &Value, names: &[&str]) -> bool {
    names.iter().any(|name| get_field(value, name).is_some())
}

pub(super) fn is_listed(key: &str, names: &[&str]) -> bool {
    names.iter().any(|name| is_same_key(key, name))
}

impl<'a> Fields<'a> {
    /// The fields of an object. A null field counts as absent.
    pub(super) fn of_object(value: &'a Value, path: String, notes: &'a Notes) -> Option<Self> {
        let mut fields = Self::new(value.as_object()?, path, notes);
        fields.unread.retain(|(_, value)| !value.is_null());
        Some(fields)
    }

    /// Declares that the notes on this message concern only the policies that use it. Returns its path.
    pub(super) fn register_section(&self) -> String {
        self.notes.register_section(&self.path)
    }

    pub(super) fn peek(&self, name: &str) -> Option<&'a Value> {
        let entry = self.unread.iter().find(|(key, _)| is_same_key(key, name));
        entry.map(|(_, value)| *value)
    }

    pub(super) fn has_any_key(&self, names: &[&str]) -> bool {
        self.unread.iter().any(|(key, _)| is_listed(key, names))
    }

    /// Takes the nested message `name`, and reports it if it is not an object.
    pub(super) fn take_message(&mut self, name: &str) -> Option<Self> {
        let value = self.take(name)?;
        let message = Self::of_object(value, self.path_of(name), self.notes);
        if message.is_none() {
            self.report_invalid(name, value, "an object");
        }
        message
    }

    /// The messages of a repeated field. A single message counts as a list of one.
    pub(super) fn take_messages(&mut self, name: &str) -> Vec<Self> {
        let Some(Value::Array(items)) = self.peek(name) else {
            return self.take_message(name).into_iter().collect();
        };
        self.take(name);
        let read_item = |(index, item): (usize, &'a Value)| {
            let label = item["name"].as_str().filter(|name| !name.contains('.'));
            let label = label.map_or_else(|| index.to_string(), shorten);
            let path = format!("{}[{label}]", self.path_of(name));
            let message = Self::of_object(item, path, self.notes);
            if message.is_none() {
                self.report_invalid(name, item, "an object");
            }
            message
        };
        items.iter().enumerate().filter_map(read_item).collect()
    }

    /// The values of a repeated field. A single value counts as a list of one.
    pub(super) fn take_values(&mut self, name: &str) -> &'a [Value] {
        match self.take(name) {
            Some(Value::Array(items)) => items,
            Some(value) => std::slice::from_ref(value),
            None => &[],
        }
    }

    /// Takes a string field, which YAML may have parsed as a number.
    pub(super) fn take_string(&mut self, name: &str) -> Option<String> {
        self.take_parsed(name, "a string", |value| match value {
            Value::String(text) => Some(text.clone()),
            Value::Number(number) => Some(number.to_string()),
            _ => None,
        })
    }

    /// Takes an unsigned integer, given directly or in a wrapper message. Values above `u32::MAX` saturate.
    pub(super) fn take_uint(&mut self, name: &str) -> Option<u32> {
        self.take_parsed(name, "a whole number", |value| {
            let number = parse_number(value.get("value").unwrap_or(value))?;
            (number.fract() == 0.0).then_some(number as u32)
        })
    }

    /// A duration: `0.25s`, `{ seconds: 1, nanos: 500 }`, or Go's `1m30s`.
    pub(super) fn take_duration(&mut self, name: &str) -> Option<Span> {
        self.take_parsed(name, "a duration such as 0.25s", |value| match value {
            Value::String(text) => parse_go_duration(text.trim()),
            Value::Object(parts) => {
                let seconds = parts.iter().map(|(unit, count)| match unit.as_str() {
                    "seconds" => parse_number(count),
                    "nanos" => Some(parse_number(count)? / 1e9),
                    _ => None,
                });
                seconds.sum::<Option<f64>>().map(span_from_seconds)
            }
            _ => None,
        })
    }

    /// Reports the remaining fields, except for the `unrelated` ones, which do not affect call policies.
    pub(super) fn report_unread(self, unrelated: &[&str], not_modelled: &[&str]) {
        for (key, value) in &self.unread {
            if is_listed(key, not_modelled) {
                if !is_off(value) {
                    self.add_note(key, NOT_MODELLED);
                }
            } else if *key != "@type" && !is_listed(key, unrelated) {
                self.add_note(key, "not understood");
            }
        }
    }
}

/// Whether a value disables its setting.
pub(super) fn is_off(value: &Value) -> bool {
    match value {
        Value::Object(map) => !map.is_empty() && map.values().all(is_off),
        Value::Array(items) => items.is_empty(),
        _ => *value == "0s" || *value == 0 || *value == false,
    }
}

/// Seconds as a span, capped far above every allowed value so that multiples cannot overflow.
fn span_from_seconds(seconds: f64) -> Span {
    Span::nearest(seconds.min(1e8) * 1e9)
}

fn parse_go_duration(text: &str) -> Option<Span> {
    let is_numeric = |c: char| c.is_ascii_digit() || c == '.';
    let mut rest = text;
    let mut seconds = 0.0;
    loop {
        let (count, after_digits) = rest.split_at(rest.find(|c| !is_numeric(c))?);
        let (unit, after_unit) =
            after_digits.split_at(after_digits.find(is_numeric).unwrap_or(after_digits.len()));
        let unit_seconds = match unit {
            "h" => 3600.0,
            "m" => 60.0,
            "s" => 1.0,
            "ms" => 1e-3,
            "us" | "\u{b5}s" => 1e-6,
            "ns" => 1e-9,
            _ => return None,
        };
        seconds += count.parse::<f64>().ok()? * unit_seconds;
        if after_unit.is_empty() {
            return Some(span_from_seconds(seconds));
        }
        rest = after_unit;
    }
}
