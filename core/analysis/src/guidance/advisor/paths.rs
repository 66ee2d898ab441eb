//! Settings inside an entry whose name has a dot, such as the handler `orders.list`, which no dotted path can reach.

use netsplit_scenario::scenario::Document;
use serde_json::Value;

/// Replaces the settings inside such an entry with one setting of the whole map.
pub(crate) fn addressable(
    document: &Document,
    settings: Vec<(String, Value)>,
) -> Vec<(String, Value)> {
    let mut result: Vec<(String, Value)> = Vec::new();
    for (path, value) in settings {
        let keys = split(document.value(), &path);
        let Some(dotted) = keys.iter().position(|key| key.contains('.')) else {
            result.push((path, value));
            continue;
        };
        let map_path = keys[..dotted].join(".");
        let mut map = match result.iter().position(|(earlier, _)| *earlier == map_path) {
            Some(index) => result.remove(index).1,
            None => document.get(&map_path).cloned().unwrap_or_default(),
        };
        set_at(&mut map, &keys[dotted..], value);
        result.push((map_path, map));
    }
    result
}

/// Sets the value at `keys`, if their parents exist or can be created. Null removes an entry.
fn set_at(parent: &mut Value, keys: &[&str], value: Value) {
    match (parent, keys) {
        (slot, []) => *slot = value,
        (Value::Object(entries), [key]) if value.is_null() => drop(entries.remove(*key)),
        (Value::Array(items), [key, rest @ ..]) => {
            if let Some(item) = key.parse().ok().and_then(|index: usize| items.get_mut(index)) {
                set_at(item, rest, value);
            }
        }
        (map @ (Value::Object(_) | Value::Null), [key, rest @ ..]) => {
            set_at(&mut map[*key], rest, value);
        }
        _ => {}
    }
}

/// Splits a path into keys, and prefers the longest that exist.
fn split<'a>(mut parent: &Value, mut path: &'a str) -> Vec<&'a str> {
    let mut keys = Vec::new();
    while !path.is_empty() {
        let ends = path.match_indices('.').map(|(end, _)| end).chain([path.len()]);
        let longest = ends.rev().find(|end| parent.get(&path[..*end]).is_some());
        let (key, rest) = path.split_at(longest.or(path.find('.')).unwrap_or(path.len()));
        parent =
            key.parse::<usize>().ok().and_then(|index| parent.get(index)).unwrap_or(&parent[key]);
        keys.push(key);
        path = rest.strip_prefix('.').unwrap_or(rest);
    }
    keys
}
