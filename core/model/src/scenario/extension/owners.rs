//! Finds the objects that an extension adds keys to.

use serde_json::{Map, Value};

use super::{EXTENSIONS, Registered};

/// The path of a key in an owner.
pub(super) fn join(owner: &str, key: &str) -> String {
    if owner.is_empty() {
        key.to_owned()
    } else {
        format!("{owner}.{key}")
    }
}

/// Each extension with the path of each of its owners.
pub(super) fn all(scenario: &Value) -> Vec<(&'static dyn Registered, Vec<String>)> {
    let mut all = Vec::new();
    for extension in EXTENSIONS {
        visit(scenario, extension.owner(), &mut Vec::new(), &mut |path| {
            all.push((
                *extension,
                path.iter().copied().map(str::to_owned).collect(),
            ));
        });
    }
    all
}

fn visit<'a>(
    value: &'a Value,
    pattern: &[&str],
    path: &mut Vec<&'a str>,
    found: &mut dyn FnMut(&[&str]),
) {
    let Value::Object(entries) = value else {
        return;
    };
    let Some((first, rest)) = pattern.split_first() else {
        return found(path);
    };
    if let Some((tag, word)) = first.split_once('=') {
        if crate::scenario::pattern::admits(tag, word, &value[tag]) {
            visit(value, rest, path, found);
        }
        return;
    }
    for (key, entry) in entries
        .iter()
        .filter(|(key, _)| *first == "*" || key == first)
    {
        path.push(key);
        visit(entry, rest, path, found);
        path.pop();
    }
}

/// The owner at a path that [`all`] returned.
pub(super) fn get_mut<'a>(
    scenario: &'a mut Value,
    path: &[String],
) -> Option<&'a mut Map<String, Value>> {
    path.iter()
        .try_fold(scenario, |value, key| value.get_mut(key))?
        .as_object_mut()
}
