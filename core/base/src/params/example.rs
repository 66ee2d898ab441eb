//! Opens a JSON object for parsing. If the value is not an object, the error message shows an example of the expected object.

use serde_json::Value;

use super::{Declaration, Issues, Kind, Object, Path, expected, is_name};

/// The maximum number of keys in an example.
const MAX_EXAMPLE_KEYS: usize = 3;

/// Like [`Object::open`], but the error includes an example. The example shows the first few keys that are required or have a scalar default.
pub fn open_declared<'a>(
    value: &'a Value,
    declared: &[Declaration],
    path: &'a Path,
    issues: &mut Issues,
) -> Option<Object<'a>> {
    let example_entry = |field: &Declaration| {
        let text = match field.default.map(|default| default()) {
            None => "...".to_owned(),
            Some(Value::String(text)) if !text.is_empty() && !text.contains(',') => text,
            Some(scalar @ (Value::Number(_) | Value::Bool(_))) => scalar.to_string(),
            Some(_) => return None,
        };
        Some(format!("{}: {text}", field.name()))
    };
    expect_object(value, path, issues, &|| {
        let entries: Vec<_> =
            declared.iter().filter_map(example_entry).take(MAX_EXAMPLE_KEYS).collect();
        match declared.first() {
            Some(first) if entries.is_empty() => format!("{}: ...", first.name()),
            Some(_) | None => entries.join(", "),
        }
    })
}

/// Like [`Object::open`], for an object whose `tag` is one of `tag_values`.
pub fn open_tagged<'a>(
    value: &'a Value,
    tag: &str,
    tag_values: &[&str],
    path: &'a Path,
    issues: &mut Issues,
) -> Option<Object<'a>> {
    expect_object(value, path, issues, &|| {
        let tag_value = tag_values.iter().find(|word| value == **word).or(tag_values.first());
        format!("{tag}: {}", tag_value.unwrap_or(&"..."))
    })
}

/// An example entry of the map at `path`, whose values are of this kind. A name that was written in place of the map becomes the key.
pub(super) fn map_entry(kind: Kind, value: &Value, path: &Path) -> String {
    let name = value.get(0).unwrap_or(value).as_str().filter(|name| is_name(name));
    let (key, example) = match (kind, path.as_str().rsplit('.').next()) {
        (Kind::Share, _) => ("503", "1%"),
        (Kind::Count | Kind::Factor, _) => (name.unwrap_or("NAME"), "1"),
        (_, Some("calls")) => ("users->app", "{ timeout: 1s }"),
        (_, Some("links")) => ("users->app", "{ latency: 5ms }"),
        (_, Some("handlers")) => ("any", "[{ work: 5ms }]"),
        (_, Some("nodes")) => (name.unwrap_or("app"), "{ kind: service }"),
        (_, Some("workload")) => ("users", "{ loop: open, to: app, rate: 100/s }"),
        _ => (name.unwrap_or("NAME"), "..."),
    };
    format!("{key}: {example}")
}

fn expect_object<'a>(
    value: &'a Value,
    path: &'a Path,
    issues: &mut Issues,
    example_entries: &dyn Fn() -> String,
) -> Option<Object<'a>> {
    if !value.is_object() {
        expected(value, &format!("an object such as {{ {} }}", example_entries()), path, issues);
        return None;
    }
    Object::open(value, path, issues)
}
