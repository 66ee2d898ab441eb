//! Starts reading a JSON object. For any other value, the error shows an example object.

use serde_json::Value;

use super::{Declaration, Issues, Object, Path, expected};

/// The maximum number of keys in an example.
const MAX_KEYS: usize = 3;

/// Like [`Object::open`]. The example has the first keys that are required or have a scalar default.
pub fn open_declared<'a>(
    value: &'a Value,
    declared: &[Declaration],
    path: &'a Path,
    issues: &mut Issues,
) -> Option<Object<'a>> {
    let entry = |field: &Declaration| {
        let text = match field.default.map(|default| default()) {
            None => "...".to_owned(),
            Some(Value::String(text)) if !text.is_empty() && !text.contains(',') => text,
            Some(scalar @ (Value::Number(_) | Value::Bool(_))) => scalar.to_string(),
            Some(_) => return None,
        };
        Some(format!("{}: {text}", field.name()))
    };
    open(value, path, issues, &|| {
        let entries: Vec<_> = declared.iter().filter_map(entry).take(MAX_KEYS).collect();
        match declared.first() {
            Some(first) if entries.is_empty() => format!("{}: ...", first.name()),
            Some(_) | None => entries.join(", "),
        }
    })
}

/// Like [`Object::open`], for an object whose `tag` is one of `words`.
pub fn open_tagged<'a>(
    value: &'a Value,
    tag: &str,
    words: &[&str],
    path: &'a Path,
    issues: &mut Issues,
) -> Option<Object<'a>> {
    open(value, path, issues, &|| {
        let word = words.iter().find(|word| value == **word).or(words.first());
        format!("{tag}: {}", word.unwrap_or(&"..."))
    })
}

fn open<'a>(
    value: &'a Value,
    path: &'a Path,
    issues: &mut Issues,
    entries: &dyn Fn() -> String,
) -> Option<Object<'a>> {
    if !value.is_object() {
        expected(
            value,
            &format!("an object such as {{ {} }}", entries()),
            path,
            issues,
        );
        return None;
    }
    Object::open(value, path, issues)
}
