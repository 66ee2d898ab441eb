//! Walks the places in which the JSON of several scenarios differs.

use serde_json::{Map, Value};

use super::document::child_value;

/// Calls `visit` with `path` and its `values` unless they are all equal, and then descends to each key that `visit` returns.
///
/// A key names an entry of an object, or a list item by its index or name. A missing value is `null`.
pub fn walk(path: &str, values: &[&Value], visit: &mut dyn FnMut(&str, &[&Value]) -> Vec<String>) {
    if values.iter().all(|value| *value == values[0]) {
        return;
    }
    for key in visit(path, values) {
        let children = values.iter().map(|value| child_value(value, &key).unwrap_or(&Value::Null));
        walk(&join_path(path, &key), &children.collect::<Vec<_>>(), visit);
    }
}

/// The keys of the objects among `values`, in the order in which they first appear.
pub fn keys(values: &[&Value]) -> Vec<String> {
    let mut keys = Vec::new();
    for (index, value) in values.iter().enumerate() {
        let is_new =
            |key: &&String| values[..index].iter().all(|earlier| earlier.get(key).is_none());
        keys.extend(value.as_object().into_iter().flat_map(Map::keys).filter(is_new).cloned());
    }
    keys
}

/// The length of `values`, if they are lists that are equally long.
pub fn common_length(values: &[&Value]) -> Option<usize> {
    let length = values[0].as_array()?.len();
    values.iter().all(|value| value.as_array().map(Vec::len) == Some(length)).then_some(length)
}

pub(crate) fn join_path(path: &str, key: &str) -> String {
    if path.is_empty() { key.to_owned() } else { format!("{path}.{key}") }
}
