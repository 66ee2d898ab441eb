//! Finds, renames and removes references to other nodes in a node's JSON.

use serde_json::{Map, Value};

/// Keys under which a scenario names nodes.
const REFERENCE_KEYS: &[&str] = &[
    "action",
    "async",
    "at",
    "cached",
    "call",
    "compare_and_set",
    "credit",
    "debit",
    "fan_out",
    "follows",
    "locked",
    "parallel",
    "read",
    "shards",
    "store",
    "to",
];

/// The keys that hold nested steps.
const NESTED_STEP_KEYS: &[&str] = &["do", "load"];

/// The key of a database's transactions, whose statements name columns and not nodes.
const TRANSACTIONS_KEY: &str = "transactions";

/// For each key that holds nested steps, the duration of the placeholder `work` step that the palette puts there until a real step replaces it.
const PLACEHOLDERS: [(&str, &str); 2] = [("load", "exp(20ms)"), ("do", "exp(5ms)")];

/// True if the steps under `key` are empty or only the placeholder.
fn is_placeholder(key: &str, steps: &Value) -> bool {
    let work = PLACEHOLDERS.iter().find(|(known_key, _)| *known_key == key);
    match (work, steps.as_array().map(Vec::as_slice)) {
        (Some(_), Some([])) => true,
        (Some((_, work)), Some([only])) => is_name(&only["work"], work),
        _ => false,
    }
}

/// The placeholder within the last step, at any depth.
pub(super) fn find_placeholder_mut(steps: &mut [Value]) -> Option<&mut Value> {
    let last_step = steps.last_mut().filter(|step| step.get("repeat").is_none())?;
    let mut fields = last_step.as_object_mut()?.iter_mut();
    let (key, nested_steps) = fields.find(|(key, _)| NESTED_STEP_KEYS.contains(&key.as_str()))?;
    if is_placeholder(key, nested_steps) {
        return Some(nested_steps);
    }
    find_placeholder_mut(nested_steps.as_array_mut()?)
}

/// True if the value of `key` names nodes. A saga step's `compensate` names a node only if the step has a `call`; otherwise it names a transaction.
fn is_reference(key: &str, is_call: bool) -> bool {
    REFERENCE_KEYS.contains(&key) || is_call && key == "compensate"
}

fn is_name(value: &Value, name: &str) -> bool {
    value.as_str() == Some(name)
}

/// A load balancer's map from pool to weight, if this field holds that map.
fn pool_weights_mut<'a>(key: &str, value: &'a mut Value) -> Option<&'a mut Map<String, Value>> {
    value.as_object_mut().filter(|_| key == "to")
}

/// Replaces every reference to the node `old` with `new`.
pub(super) fn rename_references(value: &mut Value, old: &str, new: &str) {
    let rename_if_old = |value: &mut Value| {
        if is_name(value, old) {
            *value = new.into();
        }
    };
    match value {
        Value::Object(map) => {
            let is_call = map.contains_key("call");
            for (key, value) in map.iter_mut().filter(|(key, _)| *key != TRANSACTIONS_KEY) {
                if is_reference(key, is_call) {
                    rename_if_old(value);
                    if let Some(weights) = pool_weights_mut(key, value)
                        && let Some(weight) = weights.remove(old)
                    {
                        weights.insert(new.to_owned(), weight);
                    }
                    value.as_array_mut().into_iter().flatten().for_each(rename_if_old);
                }
                rename_references(value, old, new);
            }
        }
        Value::Array(items) => items.iter_mut().for_each(|item| rename_references(item, old, new)),
        _ => {}
    }
}

/// Makes handlers use `copy` wherever they use the node `name`, so that both serve the same request types and endpoints.
pub(super) fn repeat_references(value: &mut Value, name: &str, copy: &str) {
    match value {
        Value::Object(fields) => {
            for (key, field) in fields {
                let names = field.as_array_mut().filter(|_| is_reference(key, false));
                match names.filter(|names| names.iter().any(|entry| is_name(entry, name))) {
                    Some(names) => names.push(copy.into()),
                    None => repeat_references(field, name, copy),
                }
            }
        }
        Value::Array(steps) => {
            let repeat = |step| repeated_step(step, name, copy);
            *steps = std::mem::take(steps).into_iter().flat_map(repeat).collect();
        }
        _ => {}
    }
}

/// A step, and its twin for `copy`. The twin of a cache or a lock wraps the step, so that the nested steps still run once.
fn repeated_step(mut step: Value, name: &str, copy: &str) -> Vec<Value> {
    if !refers_only_to(&step, name) {
        repeat_references(&mut step, name, copy);
        return vec![step];
    }
    let mut twin = step.clone();
    rename_references(&mut twin, name, copy);
    match NESTED_STEP_KEYS.iter().find(|key| step.get(key).is_some()) {
        Some(key) => {
            twin[key] = Value::Array(vec![step]);
            vec![twin]
        }
        None => vec![step, twin],
    }
}

/// A handler's steps without those that use the node `name`.
pub(super) fn without(steps: &Value, name: &str) -> Value {
    let mut steps = steps.clone();
    remove_references(&mut steps, name);
    steps
}

/// Removes every reference to a node, along with the step or section that holds it. Steps nested in a removed step are kept.
pub(super) fn remove_references(value: &mut Value, name: &str) {
    match value {
        Value::Object(map) => {
            let is_call = map.contains_key("call");
            map.retain(|key, value| {
                let names_nodes = is_reference(key, is_call);
                if let Some(weights) = pool_weights_mut(key, value) {
                    weights.remove(name);
                }
                if let (true, Value::Array(node_names)) = (names_nodes, &mut *value) {
                    node_names.retain(|entry| !is_name(entry, name));
                }
                !(names_nodes && is_name(value, name)
                    || value.is_object() && refers_only_to(value, name))
            });
            if is_call && !map.contains_key("compensate") {
                map.remove("compensate_endpoint");
            }
            for (_, value) in map.iter_mut().filter(|(key, _)| *key != TRANSACTIONS_KEY) {
                remove_references(value, name);
            }
        }
        Value::Array(items) => {
            let steps = std::mem::take(items).into_iter();
            *items = steps.flat_map(|step| unwrap_step(step, name)).collect();
            items.retain_mut(|item| {
                let had_steps = !is_empty_step(item);
                remove_references(item, name);
                !(had_steps && is_empty_step(item))
            });
        }
        _ => {}
    }
}

/// True for an empty step list, and for a `parallel`, `async` or `repeat` step with nothing to run.
fn is_empty_step(item: &Value) -> bool {
    let is_empty = |value: &Value| value.as_array().is_some_and(Vec::is_empty);
    let repeats_nothing = item.get("repeat").is_some() && is_empty(&item["do"]);
    repeats_nothing || [item, &item["parallel"], &item["async"]].into_iter().any(is_empty)
}

/// True if one of the object's own fields refers to this node and no other.
fn refers_only_to(value: &Value, name: &str) -> bool {
    let mut fields = value.as_object().into_iter().flatten();
    fields.any(|(key, value)| {
        let is_sole_entry = value
            .as_array()
            .is_some_and(|entries| entries.len() == 1 && is_name(&entries[0], name));
        REFERENCE_KEYS.contains(&key.as_str()) && (is_name(value, name) || is_sole_entry)
    })
}

/// Replaces a step that refers to the node with its nested steps. Any other step is returned unchanged.
fn unwrap_step(step: Value, name: &str) -> Vec<Value> {
    if !refers_only_to(&step, name) {
        return vec![step];
    }
    let mut fields = step.as_object().into_iter().flatten();
    let nested_field = fields.find(|(key, _)| NESTED_STEP_KEYS.contains(&key.as_str()));
    let real_steps = nested_field.filter(|(key, steps)| !is_placeholder(key, steps));
    let nested_steps = real_steps.and_then(|(_, steps)| steps.as_array().cloned());
    nested_steps.unwrap_or_default()
}
