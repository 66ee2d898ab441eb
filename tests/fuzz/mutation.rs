//! Small mutations of valid input, so that most inputs get past the parser.

use std::sync::LazyLock;

use netsplit_labs::presets;
use serde_json::{Map, Value, json};

use crate::choices::Choices;

/// A fuzzing dictionary: the keys and values of every lab, plus boundary values.
struct Vocabulary {
    names: Vec<String>,
    values: Vec<Value>,
}

static VOCABULARY: LazyLock<Vocabulary> = LazyLock::new(|| {
    let mut vocabulary = Vocabulary {
        names: ["", "app", "x", "<b>", "a/b~c", "\u{7}", "..", "nodes.app"]
            .map(str::to_owned)
            .to_vec(),
        values: boundary_values(),
    };
    for preset in presets::all() {
        vocabulary.collect_from(preset.document().value());
    }
    vocabulary.names.sort();
    vocabulary.names.dedup();
    vocabulary
});

/// Boundary values, both valid and invalid.
fn boundary_values() -> Vec<Value> {
    let texts = [
        "",
        "0s",
        "1ns",
        "1us",
        "24h",
        "9e99s",
        "-5ms",
        "NaNms",
        "0%",
        "100%",
        "101%",
        "0/s",
        "0.001/s",
        "1000000/s",
        "1B",
        "1TB",
        "exp(0s)",
        "exp(1ns)",
        "exp(24h)",
        "normal(1ms, 24h)",
        "pareto(1ms, 0.01)",
        "pareto(1ns, 1e9)",
        "uniform(0s, 24h)",
        "lognormal(p50=1ns, p99=24h)",
        "mix(50%: 0s, 50%: exp(24h))",
        "1ms + exp(1ms) + pareto(1ms, 1)",
        "weibull(0.01, 1ms)",
        "app/1",
        "db/9",
        "zone:home/a",
        "region:home",
        "home/a",
        "eu/a",
        "nodes.app.concurrency",
        "network.latency",
        "nodes.db.fsync",
        "workload.users.rate",
        "<script>",
        "\u{7}\u{1b}[31m",
        "\u{202e}",
    ];
    let numbers = [
        json!(0),
        json!(1),
        json!(2),
        json!(9),
        json!(200),
        json!(100_000),
        json!(-1),
        json!(1.5),
        json!(1e308),
        json!(u64::MAX),
    ];
    let others = [Value::Null, json!(true), json!(false), json!([]), json!({})];
    texts.into_iter().map(Value::from).chain(numbers).chain(others).collect()
}

impl Vocabulary {
    fn collect_from(&mut self, value: &Value) {
        match value {
            Value::Object(map) => {
                for (name, inner) in map {
                    self.names.push(name.clone());
                    self.collect_from(inner);
                }
            }
            Value::Array(items) => items.iter().for_each(|item| self.collect_from(item)),
            plain => {
                if !self.values.contains(plain) {
                    self.values.push(plain.clone());
                }
            }
        }
    }
}

/// Picks a key name from the vocabulary.
pub(crate) fn random_key(choices: &mut Choices<'_>) -> String {
    choices.pick(&VOCABULARY.names).clone()
}

/// Picks a value that a lab uses, or a boundary value.
pub(crate) fn value(choices: &mut Choices<'_>) -> Value {
    choices.pick(&VOCABULARY.values).clone()
}

/// Picks a lab's scenario and applies a few random mutations.
pub(crate) fn mutated_scenario(choices: &mut Choices<'_>) -> Value {
    let mut value = choices.pick(presets::all()).document().value().clone();
    while choices.has_bytes() && !choices.once_in(5) {
        mutate(&mut value, choices);
    }
    value
}

/// Mutates one random location in a JSON value.
fn mutate(root: &mut Value, choices: &mut Choices<'_>) {
    let mut pointers = Vec::new();
    collect_pointers("", root, &mut pointers);
    let donor = root.pointer(choices.pick::<String>(&pointers)).cloned().unwrap_or_default();
    let Some(target) = root.pointer_mut(choices.pick::<String>(&pointers)) else {
        return;
    };
    match (choices.next_below(7), target) {
        (2, place) => *place = donor,
        (3, Value::Object(map)) => drop(map.insert(random_key(choices), donor)),
        (3, Value::Array(items)) => items.push(donor),
        (4, Value::Object(map)) => remove_random_key(map, choices),
        (5, Value::Object(map)) => drop(map.insert(random_key(choices), value(choices))),
        (_, place) => *place = value(choices),
    }
}

fn remove_random_key(map: &mut Map<String, Value>, choices: &mut Choices<'_>) {
    let names: Vec<_> = map.keys().cloned().collect();
    if !names.is_empty() {
        map.remove(choices.pick(&names));
    }
}

/// Collects the JSON pointer of every location in a value.
fn collect_pointers(pointer: &str, value: &Value, pointers: &mut Vec<String>) {
    pointers.push(pointer.to_owned());
    match value {
        Value::Object(map) => {
            for (name, inner) in map {
                let name = name.replace('~', "~0").replace('/', "~1");
                collect_pointers(&format!("{pointer}/{name}"), inner, pointers);
            }
        }
        Value::Array(items) => {
            for (index, item) in items.iter().enumerate() {
                collect_pointers(&format!("{pointer}/{index}"), item, pointers);
            }
        }
        Value::Null | Value::Bool(_) | Value::Number(_) | Value::String(_) => {}
    }
}

/// Deletes, replaces or inserts a few random characters, or truncates the text.
pub(crate) fn garbled(text: &str, choices: &mut Choices<'_>) -> String {
    let characters = [
        '"', '{', '}', '[', ']', '(', ')', ':', ',', '#', '\\', '%', '&', '=', '-', '9', '.', 'e',
        '\n', '\0', '\u{feff}', 'é',
    ];
    let mut text: Vec<char> = text.chars().collect();
    while choices.has_bytes() && choices.once_in(2) && !text.is_empty() {
        let index = choices.next_below(text.len());
        match choices.next_below(4) {
            0 => drop(text.remove(index)),
            1 => text[index] = *choices.pick(&characters),
            2 => text.insert(index, *choices.pick(&characters)),
            _ => text.truncate(index),
        }
    }
    text.into_iter().collect()
}
