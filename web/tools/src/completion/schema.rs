//! Walks a document and the scenario schema in parallel along a path.

use std::sync::LazyLock;

use netsplit_base::params::is_same_term;
use netsplit_scenario::scenario::annotated_schema;
use serde_json::Value;

static SCHEMA: LazyLock<Value> = LazyLock::new(annotated_schema);

/// A location in a document, with the schemas that apply to it.
pub(super) struct SchemaLocation<'a> {
    /// The path in canonical spelling.
    pub(super) path: Vec<String>,
    /// The value in the document; `null` if there is none yet.
    pub(super) value: &'a Value,
    /// The schemas that may apply. There are several if the parent's variant is not yet known.
    pub(super) schemas: Vec<&'static Value>,
    pub(super) description: &'static str,
}

impl<'a> SchemaLocation<'a> {
    pub(super) fn root(value: &'a Value) -> Self {
        Self {
            path: Vec::new(),
            value,
            schemas: vec![&SCHEMA],
            description: "A system with its workload, faults and SLOs.",
        }
    }

    pub(super) fn child(&self, part: &str) -> Self {
        let value = child_value(self.value, part);
        let forms = self.all_alternatives();
        // A tag key (such as `kind`) selects the variant, so consider every variant rather than only the current one.
        let is_tag =
            forms.iter().any(|form| tag_property(form).is_some_and(|(key, _)| key == part));
        let mut canonical = part;
        let mut schemas = Vec::new();
        for form in if is_tag { forms } else { self.matching_alternatives() } {
            if let Some((key, schema)) = property(form, part) {
                canonical = key;
                schemas.push(schema);
            } else {
                let element_schemas = [&form["items"], &form["additionalProperties"]];
                schemas.extend(
                    element_schemas
                        .into_iter()
                        .filter(|schema| schema.is_object() || **schema == true),
                );
            }
        }
        let mut path = self.path.clone();
        path.push(canonical.to_owned());
        let mut child = Self { path, value, schemas, description: "" };
        child.description = match child.schemas.first() {
            None => "",
            Some(_) if is_tag => {
                let selected_option =
                    child.schemas.iter().find(|option| matches_option(option, value));
                selected_option
                    .map_or("Selects the variant, which decides the other keys.", |option| {
                        description(option)
                    })
            }
            Some(schema) if schema["description"].is_string() => description(schema),
            Some(_) => match child.matching_alternatives()[..] {
                [only] if tag_property(only).is_some() => description(only),
                _ => self.description,
            },
        };
        child
    }

    /// Every schema alternative that the item may match.
    pub(super) fn all_alternatives(&self) -> Vec<&'static Value> {
        self.schemas.iter().flat_map(|schema| alternatives(schema)).collect()
    }

    /// The alternatives that match the item's tag. For untagged alternatives, those that match the largest number of its keys.
    fn matching_alternatives(&self) -> Vec<&'static Value> {
        let match_score = |form: &'static Value| match tag_property(form) {
            Some((key, word)) => usize::from(matches_option(word, &self.value[key])),
            None => entries(self.value).filter(|(key, _)| property(form, key).is_some()).count(),
        };
        let mut forms = self.all_alternatives();
        let best_score = forms.iter().map(|form| match_score(form)).max();
        forms.retain(|form| Some(match_score(form)) == best_score);
        forms
    }

    /// The keys to suggest, each with its schema and whether it is required. If the variant is not yet known, suggests the keys that select a variant
    /// and the keys that all variants share.
    pub(super) fn properties(&self) -> Vec<(&'static str, &'static Value, bool)> {
        let mut variants = self.matching_alternatives();
        variants.retain(|form| form["properties"].is_object());
        let requires = |form: &Value, key: &str| {
            form["required"]
                .as_array()
                .is_some_and(|required_keys| required_keys.iter().any(|required| required == key))
        };
        let mut suggestions = Vec::new();
        for form in &variants {
            let has_any_key = entries(self.value).any(|(key, _)| property(form, key).is_some());
            for (key, schema) in entries(&form["properties"]) {
                let is_shared = variants.iter().all(|other| other["properties"].get(key).is_some());
                if is_shared
                    || tag_property(form).is_none() && (has_any_key || form["required"][0] == key)
                {
                    suggestions.push((
                        key,
                        schema,
                        variants.iter().all(|form| requires(form, key)),
                    ));
                }
            }
        }
        suggestions
    }
}

/// A schema's alternatives, with unions flattened and references resolved.
pub(super) fn alternatives(schema: &'static Value) -> Vec<&'static Value> {
    if let Some(target) = schema["$ref"].as_str().and_then(|target| SCHEMA.pointer(&target[1..])) {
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

fn matches_option(option: &Value, value: &Value) -> bool {
    let (Some(word), Some(actual)) = (option["const"].as_str(), value.as_str()) else {
        return false;
    };
    spellings(word, option).iter().any(|spelling| is_same_term(spelling, actual))
}

fn property(form: &'static Value, name: &str) -> Option<(&'static str, &'static Value)> {
    entries(&form["properties"]).find(|(key, schema)| key_spellings(key, schema).contains(&name))
}

/// The spellings of a key. A tag key has no aliases, because the `spellings` in its schema apply to its value.
pub(super) fn key_spellings<'a>(key: &'a str, schema: &'a Value) -> Vec<&'a str> {
    spellings(key, if schema["const"].is_null() { schema } else { &Value::Null })
}

fn tag_property(form: &Value) -> Option<(&str, &Value)> {
    entries(&form["properties"]).find(|(_, schema)| schema["const"].is_string())
}

pub(super) fn description(schema: &Value) -> &str {
    schema["description"].as_str().unwrap_or_default()
}

pub(super) fn entries(value: &Value) -> impl Iterator<Item = (&str, &Value)> {
    value.as_object().into_iter().flatten().map(|(key, value)| (key.as_str(), value))
}

/// The entry of a map, or the item of a list; `null` if there is none.
pub(super) fn child_value<'a>(value: &'a Value, part: &str) -> &'a Value {
    let item = part.parse::<usize>().ok().and_then(|index| value.get(index));
    item.unwrap_or(&value[part])
}

/// Formats a scalar value without quotes.
pub(super) fn scalar_text(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}
