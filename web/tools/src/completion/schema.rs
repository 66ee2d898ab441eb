//! Follows a path through a document and the schema together.

use std::sync::LazyLock;

use netsplit_core::params::is_same_term;
use netsplit_core::scenario::annotated_schema;
use serde_json::Value;

static SCHEMA: LazyLock<Value> = LazyLock::new(annotated_schema);

/// A place in a document.
pub(super) struct Item<'a> {
    /// The path in canonical spelling.
    pub(super) path: Vec<String>,
    /// The value in the document; `null` if there is none yet.
    pub(super) value: &'a Value,
    /// The declarations that may apply; several while the parent's variant is undecided.
    pub(super) schemas: Vec<&'static Value>,
    pub(super) description: &'static str,
}

impl<'a> Item<'a> {
    pub(super) fn root(value: &'a Value) -> Self {
        Self {
            path: Vec::new(),
            value,
            schemas: vec![&SCHEMA],
            description: "A system with its workload, faults and SLOs.",
        }
    }

    pub(super) fn child(&self, part: &str) -> Self {
        let value = step(self.value, part);
        let forms = self.forms();
        // A tag may take the word of any variant.
        let is_tag = forms
            .iter()
            .any(|form| tag(form).is_some_and(|(key, _)| key == part));
        let (mut canonical, mut schemas) = (part, Vec::new());
        for form in if is_tag { forms } else { self.variants() } {
            if let Some((key, schema)) = property(form, part) {
                canonical = key;
                schemas.push(schema);
            } else {
                let inner = [&form["items"], &form["additionalProperties"]];
                schemas.extend(
                    inner
                        .into_iter()
                        .filter(|schema| schema.is_object() || **schema == true),
                );
            }
        }
        let mut path = self.path.clone();
        path.push(canonical.to_owned());
        let mut child = Self {
            path,
            value,
            schemas,
            description: "",
        };
        child.description = match child.schemas.first() {
            None => "",
            Some(_) if is_tag => {
                let chosen = child
                    .schemas
                    .iter()
                    .find(|option| is_spelled(option, value));
                chosen.map_or(
                    "Selects the variant, which decides the other keys.",
                    |option| description(option),
                )
            }
            Some(schema) if schema["description"].is_string() => description(schema),
            Some(_) => match child.variants()[..] {
                [only] if tag(only).is_some() => description(only),
                _ => self.description,
            },
        };
        child
    }

    /// Every form that the item may have.
    pub(super) fn forms(&self) -> Vec<&'static Value> {
        self.schemas
            .iter()
            .flat_map(|schema| alternatives(schema))
            .collect()
    }

    /// The forms that fit the item's tag, or else the most of its keys.
    fn variants(&self) -> Vec<&'static Value> {
        let fit = |form: &'static Value| match tag(form) {
            Some((key, word)) => usize::from(is_spelled(word, &self.value[key])),
            None => entries(self.value)
                .filter(|(key, _)| property(form, key).is_some())
                .count(),
        };
        let mut forms = self.forms();
        let best = forms.iter().map(|form| fit(form)).max();
        forms.retain(|form| Some(fit(form)) == best);
        forms
    }

    /// The keys to offer, each with its schema and whether it is required. An undecided variant offers the keys that decide it,
    /// and those that all variants share.
    pub(super) fn properties(&self) -> Vec<(&'static str, &'static Value, bool)> {
        let mut variants = self.variants();
        variants.retain(|form| form["properties"].is_object());
        let requires = |form: &Value, key: &str| {
            form["required"]
                .as_array()
                .is_some_and(|required_keys| required_keys.iter().any(|required| required == key))
        };
        let mut offered = Vec::new();
        for form in &variants {
            let is_started = entries(self.value).any(|(key, _)| property(form, key).is_some());
            for (key, schema) in entries(&form["properties"]) {
                let is_shared = variants
                    .iter()
                    .all(|other| other["properties"].get(key).is_some());
                if is_shared || tag(form).is_none() && (is_started || form["required"][0] == key) {
                    offered.push((key, schema, variants.iter().all(|form| requires(form, key))));
                }
            }
        }
        offered
    }
}

/// A schema's alternatives, with unions flattened and references resolved.
pub(super) fn alternatives(schema: &'static Value) -> Vec<&'static Value> {
    if let Some(target) = schema["$ref"]
        .as_str()
        .and_then(|target| SCHEMA.pointer(&target[1..]))
    {
        return alternatives(target);
    }
    match schema["oneOf"].as_array().or(schema["anyOf"].as_array()) {
        Some(variants) => variants.iter().flat_map(alternatives).collect(),
        None => vec![schema],
    }
}

/// The spellings of a key or option, with the preferred one first.
pub(super) fn spellings<'a>(canonical: &'a str, schema: &'a Value) -> Vec<&'a str> {
    match schema["spellings"].as_array() {
        Some(aliases) => aliases.iter().filter_map(Value::as_str).collect(),
        None => vec![canonical],
    }
}

fn is_spelled(option: &Value, found: &Value) -> bool {
    let (Some(word), Some(found)) = (option["const"].as_str(), found.as_str()) else {
        return false;
    };
    spellings(word, option)
        .iter()
        .any(|spelling| is_same_term(spelling, found))
}

fn property(form: &'static Value, name: &str) -> Option<(&'static str, &'static Value)> {
    entries(&form["properties"]).find(|(key, schema)| key_spellings(key, schema).contains(&name))
}

/// The spellings of a key. Those that a tag lists belong to its word.
pub(super) fn key_spellings<'a>(key: &'a str, schema: &'a Value) -> Vec<&'a str> {
    spellings(
        key,
        if schema["const"].is_null() {
            schema
        } else {
            &Value::Null
        },
    )
}

fn tag(form: &Value) -> Option<(&str, &Value)> {
    entries(&form["properties"]).find(|(_, schema)| schema["const"].is_string())
}

pub(super) fn description(schema: &Value) -> &str {
    schema["description"].as_str().unwrap_or_default()
}

pub(super) fn entries(value: &Value) -> impl Iterator<Item = (&str, &Value)> {
    value
        .as_object()
        .into_iter()
        .flatten()
        .map(|(key, value)| (key.as_str(), value))
}

/// The entry of a map, or the item of a list; `null` if there is none.
pub(super) fn step<'a>(value: &'a Value, part: &str) -> &'a Value {
    let item = part
        .parse::<usize>()
        .ok()
        .and_then(|index| value.get(index));
    item.unwrap_or(&value[part])
}

/// A scalar without quotes.
pub(super) fn text(value: &Value) -> String {
    value
        .as_str()
        .map_or_else(|| value.to_string(), str::to_owned)
}
