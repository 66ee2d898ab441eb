//! Patterns that select parts of a scenario, and the same parts of its schema.

use netsplit_base::params::option_of;
use serde_json::Value;

/// A path pattern. `*` matches every entry of a map or list, `tag=a|b` matches objects whose tag is `a` or `b`, and `tag=!a|b` matches objects with
/// any other tag.
pub type Pattern = &'static [&'static str];

/// True if the value of a tag meets the condition after the `=`.
pub(super) fn tag_matches(tag: &str, condition: &str, value: &Value) -> bool {
    let Some(tag_value) = value.as_str() else {
        return false;
    };
    let mut words = condition.trim_start_matches('!').split('|');
    words.any(|word| word == tag_value || option_of(tag, tag_value, &[word]).is_some())
        != condition.starts_with('!')
}

/// Calls `visit` with each value that a pattern matches.
pub fn each_value(value: &mut Value, pattern: &[&str], visit: &mut dyn FnMut(&mut Value)) {
    let Some((segment, rest)) = pattern.split_first() else {
        return visit(value);
    };
    if let Some((tag, condition)) = segment.split_once('=') {
        if tag_matches(tag, condition, &value[tag]) {
            each_value(value, rest, visit);
        }
        return;
    }
    let descend = |inner: &mut Value| each_value(inner, rest, visit);
    match value {
        Value::Object(map) if *segment == "*" => map.values_mut().for_each(descend),
        Value::Array(items) if *segment == "*" => items.iter_mut().for_each(descend),
        _ => value.get_mut(segment).into_iter().for_each(descend),
    }
}

/// Calls `visit` with each schema that a pattern matches. Each alternative of a union is visited separately.
pub fn each_schema(schema: &mut Value, pattern: &[&str], visit: &mut dyn FnMut(&mut Value)) {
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
    let next = match segment.split_once('=') {
        Some((tag, condition)) => {
            tag_matches(tag, condition, &schema["properties"][tag]["const"]).then_some(schema)
        }
        None if *segment == "*" && schema["type"] == "array" => schema.get_mut("items"),
        None if *segment == "*" => schema.get_mut("additionalProperties"),
        None => schema.get_mut("properties").and_then(|properties| properties.get_mut(segment)),
    };
    if let Some(next) = next {
        each_schema(next, rest, visit);
    }
}

/// Calls `visit` with the path, prefixed by `path`, of each object that matches `pattern`. `**` matches any depth.
pub(super) fn for_each_path(
    value: &Value,
    pattern: &[&str],
    path: &mut String,
    visit: &mut dyn FnMut(&str),
) {
    let Some((&segment, rest)) = pattern.split_first() else {
        if value.is_object() {
            visit(path);
        }
        return;
    };
    if let Some((tag, word)) = segment.split_once('=') {
        if tag_matches(tag, word, &value[tag]) {
            for_each_path(value, rest, path, visit);
        }
        return;
    }
    let is_recursive = segment == "**";
    if is_recursive {
        for_each_path(value, rest, path, visit);
    }
    // A name with a dot is invalid, and its path would be ambiguous.
    let mut descend = |key: &str, inner: &Value| {
        if !key.contains('.') {
            let parent_length = path.len();
            path.extend((parent_length > 0).then_some('.'));
            path.push_str(key);
            for_each_path(inner, if is_recursive { pattern } else { rest }, path, visit);
            path.truncate(parent_length);
        }
    };
    match value {
        Value::Object(map) if segment.starts_with('*') => {
            map.iter().for_each(|(key, inner)| descend(key, inner));
        }
        Value::Array(items) if segment.starts_with('*') => {
            (items.iter().enumerate())
                .for_each(|(index, inner)| descend(&index.to_string(), inner));
        }
        _ => value.get(segment).into_iter().for_each(|inner| descend(segment, inner)),
    }
}
