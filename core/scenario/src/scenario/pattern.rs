//! Patterns that select parts of a scenario, and the same parts of its schema.

use netsplit_base::params::option_of;
use serde_json::Value;

/// A path in which `*` matches every entry of a map or list, `tag=a|b` keeps those variants, and `tag=!a|b` keeps the others.
pub type Pattern = &'static [&'static str];

/// True if the value of a tag meets the condition after the `=`.
pub(super) fn admits(tag: &str, condition: &str, value: &Value) -> bool {
    let Some(tag_value) = value.as_str() else {
        return false;
    };
    let mut words = condition.trim_start_matches('!').split('|');
    words.any(|word| word == tag_value || option_of(tag, tag_value, &[word]).is_some())
        != condition.starts_with('!')
}

/// Calls `visit` with each value that a pattern matches.
pub fn each_value(value: &mut Value, pattern: &[&str], visit: &mut dyn FnMut(&mut Value)) {
    let Some((first, rest)) = pattern.split_first() else {
        return visit(value);
    };
    if let Some((tag, condition)) = first.split_once('=') {
        if admits(tag, condition, &value[tag]) {
            each_value(value, rest, visit);
        }
        return;
    }
    let descend = |inner: &mut Value| each_value(inner, rest, visit);
    match value {
        Value::Object(map) if *first == "*" => map.values_mut().for_each(descend),
        Value::Array(items) if *first == "*" => items.iter_mut().for_each(descend),
        _ => value.get_mut(first).into_iter().for_each(descend),
    }
}

/// Calls `visit` with each schema that a pattern matches. Each alternative of a union is visited separately.
pub fn each_schema(schema: &mut Value, pattern: &[&str], visit: &mut dyn FnMut(&mut Value)) {
    for union in ["oneOf", "anyOf"] {
        if let Some(Value::Array(variants)) = schema.get_mut(union) {
            for variant in variants
                .iter_mut()
                .filter(|variant| variant["type"] != "null")
            {
                each_schema(variant, pattern, visit);
            }
            return;
        }
    }
    let Some((first, rest)) = pattern.split_first() else {
        return visit(schema);
    };
    let next = match first.split_once('=') {
        Some((tag, condition)) => {
            admits(tag, condition, &schema["properties"][tag]["const"]).then_some(schema)
        }
        None if *first == "*" && schema["type"] == "array" => schema.get_mut("items"),
        None if *first == "*" => schema.get_mut("additionalProperties"),
        None => schema
            .get_mut("properties")
            .and_then(|properties| properties.get_mut(first)),
    };
    if let Some(next) = next {
        each_schema(next, rest, visit);
    }
}

/// Calls `visit` with the path of each object that a pattern matches, after the prefix `path`. `**` matches any depth.
pub(super) fn each_path(
    value: &Value,
    pattern: &[&str],
    path: &mut String,
    visit: &mut dyn FnMut(&str),
) {
    let Some((&first, rest)) = pattern.split_first() else {
        if value.is_object() {
            visit(path);
        }
        return;
    };
    if let Some((tag, word)) = first.split_once('=') {
        if admits(tag, word, &value[tag]) {
            each_path(value, rest, path, visit);
        }
        return;
    }
    let is_deep = first == "**";
    if is_deep {
        each_path(value, rest, path, visit);
    }
    // A name with a dot is invalid, and its path would be ambiguous.
    let mut descend = |key: &str, inner: &Value| {
        if !key.contains('.') {
            let length = path.len();
            path.extend((length > 0).then_some('.'));
            path.push_str(key);
            each_path(inner, if is_deep { pattern } else { rest }, path, visit);
            path.truncate(length);
        }
    };
    match value {
        Value::Object(map) if first.starts_with('*') => {
            map.iter().for_each(|(key, inner)| descend(key, inner));
        }
        Value::Array(items) if first.starts_with('*') => {
            (items.iter().enumerate())
                .for_each(|(index, inner)| descend(&index.to_string(), inner));
        }
        _ => value
            .get(first)
            .into_iter()
            .for_each(|inner| descend(first, inner)),
    }
}
