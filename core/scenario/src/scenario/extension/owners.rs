//! Finds the objects that a group adds keys to.
//!
//! An owner's [pattern](crate::scenario::pattern) has one wildcard. `*` is an entry of a map or a list, such as a call or a fault.
//! `**` is any object at any depth, such as a step.

use serde_json::{Map, Value};

use super::Group;
use crate::scenario::pattern::admits;

/// The path of a key in an owner.
pub(super) fn join(owner: &str, key: &str) -> String {
    if owner.is_empty() {
        key.to_owned()
    } else {
        format!("{owner}.{key}")
    }
}

/// The path that a pattern matches if its wildcard stands for `name`.
pub(super) fn path(pattern: &[&str], name: &str) -> String {
    let parts = pattern.iter().filter(|part| !part.contains('='));
    let parts = parts.map(|part| if part.starts_with('*') { name } else { part });
    parts.collect::<Vec<_>>().join(".")
}

/// Each group with the path of each of its owners. List items are named by their index.
pub(super) fn all<'a>(groups: &[&'a Group], scenario: &Value) -> Vec<(&'a Group, String)> {
    let mut all = Vec::new();
    for group in groups {
        visit(scenario, group.owner, &mut String::new(), &mut |path| {
            all.push((*group, path.to_owned()));
        });
    }
    all
}

fn visit(value: &Value, pattern: &[&str], path: &mut String, found: &mut dyn FnMut(&str)) {
    let Some((&first, rest)) = pattern.split_first() else {
        if value.is_object() {
            found(path);
        }
        return;
    };
    if let Some((tag, word)) = first.split_once('=') {
        if admits(tag, word, &value[tag]) {
            visit(value, rest, path, found);
        }
        return;
    }
    let is_deep = first == "**";
    if is_deep {
        visit(value, rest, path, found);
    }
    // A name with a dot is invalid, and its path would be ambiguous.
    let mut descend = |key: &str, inner: &Value| {
        if !key.contains('.') {
            let length = path.len();
            path.extend((length > 0).then_some('.'));
            path.push_str(key);
            visit(inner, if is_deep { pattern } else { rest }, path, found);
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

/// The owner at a path that [`all`] returned.
pub(super) fn get_mut<'a>(
    scenario: &'a mut Value,
    path: &str,
) -> Option<&'a mut Map<String, Value>> {
    let owner = path
        .split_terminator('.')
        .try_fold(scenario, |value, key| match value {
            Value::Array(items) => items.get_mut(key.parse::<usize>().ok()?),
            value => value.get_mut(key),
        });
    owner?.as_object_mut()
}
