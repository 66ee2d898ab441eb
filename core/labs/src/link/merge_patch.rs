//! JSON Merge Patch (RFC 7396). As in a scenario, `null` stands for an absent key.

use serde_json::{Map, Value};

/// The patch that turns `from` into `to`.
pub(super) fn patch_between(from: &Value, to: &Value) -> Value {
    let (Value::Object(from), Value::Object(to)) = (from, to) else {
        return to.clone();
    };
    let removed = from.keys().filter(|key| !to.contains_key(*key));
    let mut patch: Map<_, _> = removed.map(|key| (key.clone(), Value::Null)).collect();
    for (key, new) in to {
        let old = from.get(key).unwrap_or(&Value::Null);
        if old != new {
            patch.insert(key.clone(), patch_between(old, new));
        }
    }
    patch.into()
}

/// Applies a patch.
pub(super) fn apply_patch(target: &mut Value, patch: Value) {
    let Value::Object(entries) = patch else {
        *target = patch;
        return;
    };
    let mut keys = if let Value::Object(keys) = target.take() { keys } else { Map::new() };
    for (key, value) in entries {
        if value.is_null() {
            keys.remove(&key);
        } else {
            apply_patch(keys.entry(key).or_insert(Value::Null), value);
        }
    }
    *target = keys.into();
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_patch_has_only_the_differences_and_restores_them() {
        let mut from = json!({ "a": { "b.c": 1, "d": 2, "e": 3 }, "f": [1], "g": 4, "h": {} });
        let to = json!({ "a": { "b.c": 5, "d": 2 }, "f": [1, 2], "g": {}, "h": {} });
        let patch = patch_between(&from, &to);
        assert_eq!(patch, json!({ "a": { "b.c": 5, "e": null }, "f": [1, 2], "g": {} }));
        apply_patch(&mut from, patch);
        assert_eq!(from, to);
    }
}
