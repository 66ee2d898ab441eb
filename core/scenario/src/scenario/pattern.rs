//! Patterns that select parts of a scenario, and the same parts of its schema.

use netsplit_base::params::option_of;
use serde_json::Value;

use Segment::{Any, At, Unless, When};

/// A path pattern.
pub type Pattern = &'static [Segment];

/// One step of a [`Pattern`].
#[derive(Clone, Copy, Debug)]
pub enum Segment {
    /// The value of a key.
    At(&'static str),
    /// Every entry of a map or list.
    Any,
    /// The current object, if its tag, such as `kind`, has one of these values.
    When(&'static str, &'static [&'static str]),
    /// The current object, if its tag has any other value.
    Unless(&'static str, &'static [&'static str]),
}

pub(super) const NODES: Segment = At("nodes");
pub(super) const CALLS: Segment = At("calls");
pub(super) const FAULTS: Segment = At("faults");

impl Segment {
    /// The tag that this segment tests, if it is a condition.
    pub(super) fn tag(self) -> Option<&'static str> {
        match self {
            When(tag, _) | Unless(tag, _) => Some(tag),
            _ => None,
        }
    }

    /// True if this segment descends into `key`.
    pub(super) fn matches_key(self, key: &str) -> bool {
        matches!(self, Any) || matches!(self, At(name) if name == key)
    }

    /// True if this segment is a condition that the value of its tag meets.
    pub(super) fn matches_tag(self, value: &Value) -> bool {
        let (When(tag, words) | Unless(tag, words), Value::String(value)) = (self, value) else {
            return false;
        };
        words.iter().any(|word| word == value || option_of(tag, value, &[word]).is_some())
            == matches!(self, When(..))
    }
}

/// Calls `visit` with each value that a pattern matches.
pub(crate) fn each_value(
    value: &mut Value,
    pattern: &[Segment],
    visit: &mut dyn FnMut(&mut Value),
) {
    let Some((segment, rest)) = pattern.split_first() else {
        return visit(value);
    };
    let mut descend = |inner: &mut Value| each_value(inner, rest, visit);
    match (segment, value) {
        (When(tag, _) | Unless(tag, _), value) if segment.matches_tag(&value[tag]) => {
            descend(value);
        }
        (At(key), value) => value.get_mut(key).into_iter().for_each(descend),
        (Any, Value::Object(map)) => map.values_mut().for_each(descend),
        (Any, Value::Array(items)) => items.iter_mut().for_each(descend),
        _ => {}
    }
}

/// Calls `visit` with each schema that a pattern matches. Each alternative of a union is visited separately.
pub fn each_schema(schema: &mut Value, pattern: &[Segment], visit: &mut dyn FnMut(&mut Value)) {
    for union in ["oneOf", "anyOf"] {
        if let Some(Value::Array(variants)) = schema.get_mut(union) {
            for variant in variants.iter_mut().filter(|variant| variant["type"] != "null") {
                each_schema(variant, pattern, visit);
            }
            return;
        }
    }
    let Some((segment, rest)) = pattern.split_first() else {
        return visit(schema);
    };
    let next = match segment {
        When(tag, _) | Unless(tag, _) => {
            segment.matches_tag(&schema["properties"][tag]["const"]).then_some(schema)
        }
        Any if schema["type"] == "array" => schema.get_mut("items"),
        Any => schema.get_mut("additionalProperties"),
        At(key) => schema.get_mut("properties").and_then(|properties| properties.get_mut(key)),
    };
    if let Some(next) = next {
        each_schema(next, rest, visit);
    }
}

/// Calls `visit` with the path, prefixed by `path`, of each object that matches `pattern`.
pub(super) fn for_each_path(
    value: &Value,
    pattern: &[Segment],
    path: &mut String,
    visit: &mut dyn FnMut(&str),
) {
    let Some((&segment, rest)) = pattern.split_first() else {
        if value.is_object() {
            visit(path);
        }
        return;
    };
    if let Some(tag) = segment.tag() {
        if segment.matches_tag(&value[tag]) {
            for_each_path(value, rest, path, visit);
        }
        return;
    }
    // A name with a dot is invalid, and its path would be ambiguous.
    let mut descend = |key: &str, inner: &Value| {
        if !key.contains('.') {
            let parent_length = path.len();
            path.extend((parent_length > 0).then_some('.'));
            path.push_str(key);
            for_each_path(inner, rest, path, visit);
            path.truncate(parent_length);
        }
    };
    match (segment, value) {
        (At(key), _) => value.get(key).into_iter().for_each(|inner| descend(key, inner)),
        (_, Value::Object(map)) => map.iter().for_each(|(key, inner)| descend(key, inner)),
        (_, Value::Array(items)) => {
            (items.iter().enumerate())
                .for_each(|(index, inner)| descend(&index.to_string(), inner));
        }
        _ => {}
    }
}
