//! The difference between two JSON values: `[value]` replaces a value, `[]` removes it, and an object has the deltas of its members, by key or index.

use serde_json::{Map, Value, json};

pub(super) fn between(old: &Value, new: &Value) -> Value {
    let members = |value: &Value| match value {
        Value::Array(items) => (0..)
            .zip(items)
            .map(|(index, item): (u32, _)| (index.to_string(), item.clone()))
            .collect(),
        other => other.as_object().cloned().unwrap_or_default(),
    };
    let old_members: Map<_, _> = members(old);
    let new_members: Map<_, _> = members(new);
    let is_same_length = old.is_array() && new.is_array() && old_members.len() == new_members.len();
    if !(is_same_length || old.is_object() && new.is_object()) {
        return json!([new]);
    }
    let removed = old_members.keys().filter(|key| !new_members.contains_key(*key));
    let changed = new_members.iter().filter(|(key, value)| old_members.get(*key) != Some(value));
    let changed = changed
        .map(|(key, value)| (key, between(old_members.get(key).unwrap_or(&Value::Null), value)));
    removed.map(|key| (key, json!([]))).chain(changed).collect()
}

pub(super) fn apply(value: &mut Value, delta: &Value) {
    let Some(members) = delta.as_object() else {
        return value.clone_from(&delta[0]);
    };
    for (key, delta) in members {
        match value {
            Value::Array(items) => {
                apply(&mut items[key.parse::<usize>().expect("an index")], delta);
            }
            Value::Object(map) if *delta == json!([]) => drop(map.remove(key)),
            _ => apply(&mut value[key], delta),
        }
    }
}

#[test]
fn a_delta_has_only_the_changes_and_restores_the_new_value() {
    let mut value = json!({ "same": 1, "gone": 2, "list": [{ "a": 1 }, 2], "short": [1] });
    let new = json!({ "same": 1, "added": null, "list": [{ "a": null }, 2], "short": [] });
    let delta = between(&value, &new);
    assert_eq!(
        delta,
        json!({ "gone": [], "added": [null], "list": { "0": { "a": [null] } }, "short": [[]] })
    );
    apply(&mut value, &delta);
    assert_eq!(value, new);
}
