//! Parsing, validation, serialisation and JSON Schemas for the value types of a scenario.

use std::borrow::Cow;
use std::collections::BTreeMap;

use serde_json::{Map, Value, json};

use super::issue::shorten;
use super::suggestion::{
    NameSource, describe_valid_names, nearest, nearest_key, unknown_key, unknown_name_message,
};
use super::terms::option_of;
use super::{Bytes, Declaration, Issue, Issues, Kind, Money, Param, Path, Rate, Ratio};
use crate::random::Distribution;
use crate::time::Span;

/// The JSON key that points editors to a document's JSON Schema.
pub const SCHEMA: &str = "$schema";

/// A type that can be a scenario value: it can be parsed, validated, printed and described.
pub trait Field: Sized {
    /// The value type, which determines the unit, editor widget and text format.
    const KIND: Kind;

    /// True if the field may be left out to mean "none".
    const OPTIONAL: bool = false;

    /// True if this count may also be written as a percentage.
    const TAKES_PERCENTAGE: bool = false;

    /// True if a path can address a list item of this type by its `name` field.
    const NAMED: bool = false;

    /// Parses a JSON value. If it is invalid, adds a validation error to `issues` and returns `None`.
    fn read(value: &Value, path: &Path, issues: &mut Issues) -> Option<Self>;

    /// Serialises the value to JSON, including fields that equal their defaults.
    fn write(&self) -> Value;

    /// JSON Schema of the value.
    fn schema() -> Value;

    /// The minimal JSON for an object of this type with all defaults; `null` if the type is not an object or has a required field.
    fn bare() -> Value {
        Value::Null
    }

    /// The numeric value used for range checks, in the base unit (such as seconds); `None` if the value is not numeric.
    fn magnitude(&self) -> Option<f64> {
        None
    }

    /// Looks up the declaration of a nested field by its path relative to this value.
    fn find(&self, _path: &[&str]) -> Option<Param> {
        None
    }

    /// Appends every nested parameter, with its path, to the output vector. An object precedes its fields.
    fn list(&self, _prefix: &str, _into: &mut Vec<(String, Param)>) {}

    /// Name by which paths refer to this value in a list, if it has one.
    fn name(&self) -> Option<&str> {
        None
    }
}

/// The maximum length of a name, in bytes.
const MAX_NAME_LEN: usize = 40;

/// True if `text` is a valid name in a scenario: 1 to 40 lowercase ASCII letters, digits, hyphens or underscores.
pub fn is_name(text: &str) -> bool {
    let is_name_byte =
        |c: u8| c.is_ascii_lowercase() || c.is_ascii_digit() || matches!(c, b'-' | b'_');
    (1..=MAX_NAME_LEN).contains(&text.len()) && text.bytes().all(is_name_byte)
}

/// True if `text` is a valid list item name. Numbers are not, because paths use them as indices.
pub fn is_item_name(text: &str) -> bool {
    is_name(text) && !text.bytes().all(|c| c.is_ascii_digit())
}

/// The `name` field of a list item; `None` if it is missing or is not a valid item name.
pub fn item_name(item: &Value) -> Option<&str> {
    let name = item.get("name")?.as_str()?;
    is_item_name(name).then_some(name)
}

/// Resolves a path `segment`, an index or an item name, to an index into `items`; `None` if there is no such item.
pub fn place(items: &[Value], segment: &str) -> Option<usize> {
    if let Ok(index) = segment.parse::<usize>() {
        return (index < items.len()).then_some(index);
    }
    items.iter().position(|item| item_name(item) == Some(segment))
}

/// Adds a validation error such as "expected a string, found 5" to `issues`.
pub fn expected(value: &Value, allowed: &str, path: &Path, issues: &mut Issues) {
    issues.add(path, format!("expected {allowed}, found {}", describe_value(value)));
}

/// The option that a value spells. One that is a number, such as a replica's, needs no quotes.
pub fn word_of<'a>(value: &'a Value, words: &[&'a str]) -> Option<&'a str> {
    let number = || value.as_u64().map(|number| number.to_string());
    value
        .as_str()
        .or_else(|| number().and_then(|it| words.iter().copied().find(|word| *word == it)))
}

/// Adds a validation error for a value that is not one of `words`, and suggests the closest match.
pub fn expected_word(value: &Value, words: &[&str], path: &Path, issues: &mut Issues) {
    let key = path.as_str().rsplit('.').next().unwrap_or_default();
    let problem = match value.as_str() {
        Some(input) => {
            let noun = if matches!(key, "kind" | "fault" | "mode") { key } else { "option" };
            let suggestion = option_of(key, input, words).or_else(|| nearest(input, words));
            unknown_name_message(NameSource::Scenario, noun, input, suggestion, words)
        }
        None => format!(
            "found {}; {}",
            describe_value(value),
            describe_valid_names(NameSource::Scenario, "option", words)
        ),
    };
    issues.add(path, problem);
}

/// Adds a validation error for a value that matches no enum variant. `forms` has a `(key, example)` pair for each variant.
pub fn expected_entry(value: &Value, forms: &[(&str, &str)], path: &Path, issues: &mut Issues) {
    let mut keys = Vec::new();
    let mut examples = Vec::new();
    for (key, example) in forms {
        if !keys.contains(key) {
            keys.push(*key);
        }
        if value.get(key).is_some() {
            examples.push(*example);
        }
    }
    let given_keys = value.as_object().into_iter().flat_map(Map::keys);
    let given_keys: Vec<_> = given_keys.map(String::as_str).collect();
    let misspelled_key = given_keys.iter().find(|key| nearest_key(key, &keys).is_some());
    let problem = match misspelled_key.or(given_keys.first()) {
        Some(key) if examples.is_empty() => unknown_key(key, &keys),
        Some(_) => {
            let given_keys = super::join_names(given_keys);
            let examples = examples.join(" or ");
            format!("found the keys {given_keys} in one object; expected {examples}")
        }
        None => {
            let example = forms.first().map_or("", |(_, example)| example);
            format!("found {}; expected an object such as {example}", describe_value(value))
        }
    };
    issues.add(path, problem);
}

/// The key and value of a JSON object with exactly one entry; `None` for any other value.
pub fn only_entry(value: &Value) -> Option<(&str, &Value)> {
    let entries = value.as_object().filter(|entries| entries.len() == 1)?;
    entries.iter().next().map(|(name, inner)| (name.as_str(), inner))
}

/// Describes a JSON value for an error message.
fn describe_value(value: &Value) -> String {
    match value {
        Value::Object(_) => "an object".to_owned(),
        Value::Array(_) => "a list".to_owned(),
        other => shorten(&other.to_string()),
    }
}

/// A reader for a JSON object. It tracks which keys were read, so that [`close`](Self::close) can report unknown keys.
pub struct Object<'a> {
    map: &'a Map<String, Value>,
    path: &'a Path,
    known_keys: Vec<&'static str>,
}

impl<'a> Object<'a> {
    /// Starts reading `value`. If it is not a JSON object, adds a validation error and returns `None`.
    pub fn open(value: &'a Value, path: &'a Path, issues: &mut Issues) -> Option<Self> {
        let Value::Object(map) = value else {
            expected(value, "an object { ... }", path, issues);
            return None;
        };
        Some(Self { map, path, known_keys: Vec::new() })
    }

    /// Reads the discriminator field `tag`. If it is missing or not one of `words`, adds a validation error and returns `None`.
    pub fn tag(
        &mut self,
        tag: &'static str,
        words: &'static [&'static str],
        issues: &mut Issues,
    ) -> Option<&'static str> {
        self.known_keys.push(tag);
        let tag_value = self.map.get(tag).unwrap_or(&Value::Null);
        let matching_tag = words.iter().find(|word| tag_value == **word);
        if !self.map.contains_key(tag) {
            let problem = format!(
                "found no `{tag}` key; {}",
                describe_valid_names(NameSource::Scenario, "option", words)
            );
            issues.add(&self.path.child(tag), problem);
        } else if matching_tag.is_none() {
            expected_word(tag_value, words, &self.path.child(tag), issues);
        }
        matching_tag.copied()
    }

    /// Parses and range-checks the `declared` field, using `default` if it is absent. If the field is invalid, or required but absent, adds an
    /// error to `issues` and returns `None`.
    pub fn field<T: Field>(
        &mut self,
        declared: &Declaration,
        default: Option<fn() -> T>,
        issues: &mut Issues,
    ) -> Option<T> {
        let path = self.path.child(declared.name());
        let Some(value) = self.field_value(declared, &path, issues) else {
            return default.map(|default| default());
        };
        let parsed_value = T::read(value, &path, issues)?;
        let is_in_range = parsed_value
            .magnitude()
            .is_none_or(|magnitude| declared.allows(magnitude, value, &path, issues));
        is_in_range.then_some(parsed_value)
    }

    /// Looks up the JSON value of a declared field. Adds a validation error if a required field is missing.
    fn field_value(
        &mut self,
        declared: &Declaration,
        path: &Path,
        issues: &mut Issues,
    ) -> Option<&'a Value> {
        self.known_keys.push(declared.name());
        let value = self.map.get(declared.name());
        if let Some(value) = value {
            declared.excluded.check(value, path, issues);
        } else if declared.default.is_none() {
            issues.add(path, "expected a value for this required key, found nothing; add the key");
        }
        value
    }

    /// Reports every unknown key. The root object may also have `$schema`.
    pub fn close(&self, issues: &mut Issues) {
        let is_known = |name: &&String| {
            self.known_keys.contains(&name.as_str())
                || *name == SCHEMA && self.path.as_str().is_empty()
        };
        for name in self.map.keys().filter(|name| !is_known(name)).take(issues.room()) {
            issues.0.push(Issue {
                valid_keys: Some(self.known_keys.clone()),
                ..Issue::new(self.path.child(name).as_str(), unknown_key(name, &self.known_keys))
            });
        }
    }
}

/// Converts a JSON value to text with a unit. A bare number is accepted only if it is zero or a rate per second.
fn quantity_text(value: &Value, kind: Kind) -> Option<Cow<'_, str>> {
    match (value.as_f64(), kind) {
        (None, _) => value.as_str().map(Cow::from),
        (Some(_), Kind::Rate) => Some(format!("{value}/s").into()),
        (Some(0.0), Kind::Distribution) => Some("0s".into()),
        (Some(0.0), _) => Some(kind.print(0.0).into()),
        _ => None,
    }
}

/// Implements `Field` for a type that is serialised as a string and parsed with `FromStr`.
macro_rules! text_field {
    ($type:ty, $kind:expr, $example:literal, $magnitude:expr) => {
        impl Field for $type {
            const KIND: Kind = $kind;

            fn read(value: &Value, path: &Path, issues: &mut Issues) -> Option<Self> {
                let Some(text) = quantity_text(value, Self::KIND) else {
                    expected(value, concat!("a string such as \"", $example, "\""), path, issues);
                    return None;
                };
                text.parse().map_err(|problem: String| issues.add(path, problem)).ok()
            }

            fn write(&self) -> Value {
                Value::from(self.to_string())
            }

            fn schema() -> Value {
                json!({ "type": "string", "examples": [$example] })
            }

            fn magnitude(&self) -> Option<f64> {
                let magnitude: fn(&Self) -> Option<f64> = $magnitude;
                magnitude(self)
            }
        }
    };
}

text_field!(Span, Kind::Time, "250ms", |span| Some(span.as_secs()));
text_field!(Ratio, Kind::Share, "0.1%", |share| Some(share.0));
text_field!(Rate, Kind::Rate, "100/s", |rate| Some(rate.0));
text_field!(Bytes, Kind::Bytes, "64KB", |bytes| Some(bytes.0 as f64));
text_field!(Money, Kind::Money, "$100", |money| Some(money.0));
text_field!(Distribution, Kind::Distribution, "lognormal(p50=20ms, p99=90ms)", |_| None);

impl Field for u32 {
    const KIND: Kind = Kind::Count;

    fn read(value: &Value, path: &Path, issues: &mut Issues) -> Option<Self> {
        let number = value.as_u64().and_then(|number| Self::try_from(number).ok());
        if number.is_none() {
            expected(value, "a whole number", path, issues);
        }
        number
    }

    fn write(&self) -> Value {
        Value::from(*self)
    }

    fn schema() -> Value {
        json!({ "type": "integer", "minimum": 0 })
    }

    fn magnitude(&self) -> Option<f64> {
        Some(f64::from(*self))
    }
}

impl Field for f64 {
    const KIND: Kind = Kind::Factor;

    fn read(value: &Value, path: &Path, issues: &mut Issues) -> Option<Self> {
        let number = value.as_f64().filter(|number| number.is_finite());
        if number.is_none() {
            expected(value, "a number", path, issues);
        }
        number
    }

    fn write(&self) -> Value {
        Value::from(*self)
    }

    fn schema() -> Value {
        json!({ "type": "number" })
    }

    fn magnitude(&self) -> Option<f64> {
        Some(*self)
    }
}

impl Field for bool {
    const KIND: Kind = Kind::Flag;

    fn read(value: &Value, path: &Path, issues: &mut Issues) -> Option<Self> {
        if value.as_bool().is_none() {
            expected(value, "true or false", path, issues);
        }
        value.as_bool()
    }

    fn write(&self) -> Value {
        Value::from(*self)
    }

    fn schema() -> Value {
        json!({ "type": "boolean" })
    }
}

impl Field for String {
    const KIND: Kind = Kind::Text;

    fn read(value: &Value, path: &Path, issues: &mut Issues) -> Option<Self> {
        const MAX_TEXT_LEN: usize = 4000;
        let text = value.as_str().filter(|text| text.len() <= MAX_TEXT_LEN);
        if value.is_null() {
            issues
                .add(path, "expected a string, found null; in YAML, quote text that starts with #");
        } else if text.is_none() {
            expected(value, "a string of at most 4000 bytes", path, issues);
        }
        text.map(str::to_owned)
    }

    fn write(&self) -> Value {
        Value::from(self.as_str())
    }

    fn schema() -> Value {
        json!({ "type": "string" })
    }
}

/// Accepts any JSON value unchanged. This is the value type of a `set` intervention.
impl Field for Value {
    const KIND: Kind = Kind::Any;

    fn read(value: &Value, _path: &Path, _issues: &mut Issues) -> Option<Self> {
        Some(value.clone())
    }

    fn write(&self) -> Value {
        self.clone()
    }

    fn schema() -> Value {
        json!(true)
    }
}

/// Extends a schema to accept `null`, without nesting unions.
fn nullable(schema: Value) -> Value {
    let mut types = match only_entry(&schema) {
        Some(("anyOf", Value::Array(types))) => types.clone(),
        _ => vec![schema],
    };
    types.push(json!({ "type": "null" }));
    json!({ "anyOf": types })
}

impl<T: Field> Field for Option<T> {
    const KIND: Kind = T::KIND;
    const OPTIONAL: bool = true;
    const TAKES_PERCENTAGE: bool = T::TAKES_PERCENTAGE;

    fn read(value: &Value, path: &Path, issues: &mut Issues) -> Option<Self> {
        if value.is_null() { Some(None) } else { T::read(value, path, issues).map(Some) }
    }

    fn write(&self) -> Value {
        self.as_ref().map_or(Value::Null, T::write)
    }

    fn schema() -> Value {
        nullable(T::schema())
    }

    fn bare() -> Value {
        T::bare()
    }

    fn magnitude(&self) -> Option<f64> {
        self.as_ref().and_then(T::magnitude)
    }

    fn find(&self, path: &[&str]) -> Option<Param> {
        self.as_ref()?.find(path)
    }

    fn list(&self, prefix: &str, into: &mut Vec<(String, Param)>) {
        if let Some(inner) = self {
            inner.list(prefix, into);
        }
    }
}

impl<T: Field> Field for Vec<T> {
    const KIND: Kind = match T::KIND {
        Kind::Choice(words) => Kind::Several(words),
        Kind::Text => Kind::Names,
        _ => Kind::Group,
    };

    fn read(value: &Value, path: &Path, issues: &mut Issues) -> Option<Self> {
        let Value::Array(items) = value else {
            expected(value, "a list [ ... ]", path, issues);
            return None;
        };
        let indexed_items = items.iter().enumerate();
        indexed_items
            .map(|(index, item)| {
                let index_text = index.to_string();
                let name = item_name(item).filter(|_| T::NAMED);
                T::read(item, &path.child(name.unwrap_or(&index_text)), issues)
            })
            .collect()
    }

    fn write(&self) -> Value {
        self.iter().map(T::write).collect()
    }

    fn schema() -> Value {
        json!({ "type": "array", "items": T::schema() })
    }

    fn find(&self, path: &[&str]) -> Option<Param> {
        let (segment, subpath) = path.split_first()?;
        let item = match segment.parse::<usize>() {
            Ok(index) => self.get(index),
            Err(_) => self.iter().find(|item| item.name() == Some(*segment)),
        };
        item?.find(subpath)
    }

    fn list(&self, prefix: &str, into: &mut Vec<(String, Param)>) {
        for (index, item) in self.iter().enumerate() {
            match item.name() {
                Some(name) => item.list(&format!("{prefix}.{name}"), into),
                None => item.list(&format!("{prefix}.{index}"), into),
            }
        }
    }
}

impl<T: Field> Field for BTreeMap<String, T> {
    const KIND: Kind = Kind::Group;

    fn read(value: &Value, path: &Path, issues: &mut Issues) -> Option<Self> {
        let Value::Object(map) = value else {
            let example = super::example::map_entry(T::KIND, value, path);
            expected(value, &format!("an object such as {{ {example} }}"), path, issues);
            return None;
        };
        let mut entries = Self::new();
        for (name, item) in map {
            entries.insert(name.clone(), T::read(item, &path.child(name), issues)?);
        }
        Some(entries)
    }

    fn write(&self) -> Value {
        let mut map = Map::new();
        for (name, item) in self {
            map.insert(name.clone(), item.write());
        }
        Value::Object(map)
    }

    fn schema() -> Value {
        json!({ "type": "object", "additionalProperties": T::schema() })
    }

    fn find(&self, path: &[&str]) -> Option<Param> {
        let (key, subpath) = path.split_first()?;
        self.get(*key)?.find(subpath)
    }

    fn list(&self, prefix: &str, into: &mut Vec<(String, Param)>) {
        for (name, item) in self {
            item.list(&format!("{prefix}.{name}"), into);
        }
    }
}
