//! Finds the objects that a group adds keys to.
//!
//! An owner's [pattern](crate::scenario::pattern) has one wildcard. `Any` is an entry of a map or a list, such as a call or a fault.
//! `AnyDepth` is any object at any depth, such as a step.

use serde_json::{Map, Value};

use super::Group;
use crate::scenario::pattern::{Segment, for_each_path};

/// Appends `key` to the dotted path `owner`.
pub(super) fn join_path(owner: &str, key: &str) -> String {
    if owner.is_empty() { key.to_owned() } else { format!("{owner}.{key}") }
}

/// Builds a path from `pattern` by replacing its wildcard with `name`.
pub(super) fn fill_wildcard(pattern: &[Segment], name: &str) -> String {
    let parts = pattern.iter().filter_map(|segment| match *segment {
        Segment::At(key) => Some(key),
        Segment::Any | Segment::AnyDepth => Some(name),
        Segment::When(..) | Segment::Unless(..) => None,
    });
    parts.collect::<Vec<_>>().join(".")
}

/// Returns every `(group, owner path)` pair in `scenario`. List items are identified by index.
pub(super) fn all_owner_paths<'a>(
    groups: &[&'a Group],
    scenario: &Value,
) -> Vec<(&'a Group, String)> {
    let mut owners = Vec::new();
    for group in groups {
        for_each_path(scenario, group.owner_pattern, &mut String::new(), &mut |path| {
            owners.push((*group, path.to_owned()));
        });
    }
    owners
}

/// The owner at a path that [`all_owner_paths`] returned.
pub(super) fn owner_mut<'a>(
    scenario: &'a mut Value,
    path: &str,
) -> Option<&'a mut Map<String, Value>> {
    let owner = path.split_terminator('.').try_fold(scenario, |value, key| match value {
        Value::Array(items) => items.get_mut(key.parse::<usize>().ok()?),
        value => value.get_mut(key),
    });
    owner?.as_object_mut()
}
