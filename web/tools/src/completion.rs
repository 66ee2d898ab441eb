//! Completion and hover help for the text editor, from the scenario's declarations.

mod names;
mod schema;
#[cfg(test)]
mod tests;

use netsplit_scenario::scenario::none_label;
use serde_json::{Value, json};
use wasm_bindgen::prelude::wasm_bindgen;

use schema::{SchemaLocation, alternatives, scalar_text, spellings};

/// Describes the item at a path as JSON: `{help, keys: [{label, detail, help}], values: [{label, help}]}`.
///
/// `document` may be incomplete or invalid. `path` is a JSON list of keys and indices, spelled as in the document.
#[wasm_bindgen(js_name = describePath, skip_typescript)]
pub fn describe_path(document: &str, path: &str) -> String {
    let parse = |json| serde_json::from_str::<Value>(json).unwrap_or_default();
    let path: Vec<_> = parse(path).as_array().into_iter().flatten().map(scalar_text).collect();
    let mut document = parse(document);
    netsplit_scenario::scenario::products::add_implied_tags(&Value::Null, &[], &mut document);
    describe(&document, &path).to_string()
}

fn describe(document: &Value, path: &[String]) -> Value {
    let item = path.iter().fold(SchemaLocation::root(document), |item, part| item.child(part));
    json!({ "help": help_text(&item), "keys": key_completions(document, &item), "values": value_completions(document, &item) })
}

/// Returns an item's help text: its description, valid range, default value and aliases.
fn help_text(item: &SchemaLocation<'_>) -> String {
    let mut sentences = vec![item.description.to_owned()];
    if let Some(schema) = item.schemas.first().filter(|schema| schema["const"].is_null()) {
        let is_optional = schema["anyOf"][1]["type"] == "null";
        let label_if_omitted = none_label(&item.path.join(".")).filter(|_| is_optional);
        let default = default_text(schema).or(label_if_omitted.map(str::to_owned));
        sentences.extend(default.map(|default| format!("Default: {default}.")));
        if let aliases @ [_, _, ..] = spellings("", schema).as_slice() {
            sentences.push(format!("Spellings: `{}`.", aliases.join("`, `")));
        }
    }
    sentences.join(" ")
}

/// A scalar default, in its preferred spelling.
fn default_text(schema: &'static Value) -> Option<String> {
    let default = schema
        .get("default")
        .filter(|value| !value.is_object() && !value.is_array() && *value != "")?;
    let option = alternatives(schema).into_iter().find(|option| option["const"] == *default);
    Some(spellings(&scalar_text(default), option.unwrap_or(&Value::Null))[0].to_owned())
}

fn key_completions(document: &Value, item: &SchemaLocation<'_>) -> Vec<Value> {
    let mut completions = Vec::new();
    let is_absent = |key: &str| item.value.get(key).is_none();
    for (key, property, is_required) in item.properties() {
        let spellings = schema::key_spellings(key, property);
        if spellings.iter().all(|key| is_absent(key)) && key != "$schema" {
            let detail = type_hint(property) + if is_required { " (required)" } else { "" };
            add_completion(
                &mut completions,
                json!({ "label": spellings[0], "detail": detail, "help": help_text(&item.child(key)) }),
            );
        }
    }
    for (name, detail) in names::key_names(document, &item.path) {
        if is_absent(&name) {
            add_completion(
                &mut completions,
                json!({ "label": name, "detail": detail, "help": item.description }),
            );
        }
    }
    completions
}

/// Describes a value's type in one word, or by an example.
fn type_hint(schema: &'static Value) -> String {
    let first_form = alternatives(schema).first().copied().unwrap_or(schema);
    match (first_form["examples"][0].as_str(), first_form["type"].as_str()) {
        (Some(example), _) => format!("e.g. {example}"),
        (_, Some("array")) => "list".to_owned(),
        (_, Some(other)) => other.to_owned(),
        _ if first_form["const"].is_string() => "option".to_owned(),
        _ => "any value".to_owned(),
    }
}

fn value_completions(document: &Value, item: &SchemaLocation<'_>) -> Vec<Value> {
    let mut completions = Vec::new();
    let mut offer = |label: &str, help: &str| {
        add_completion(&mut completions, json!({ "label": label, "help": help }));
    };
    let forms = item.all_alternatives();
    for form in &forms {
        if let Some(word) = form["const"].as_str() {
            offer(spellings(word, form)[0], schema::description(form));
        } else if form["type"] == "boolean" {
            offer("true", "");
            offer("false", "");
        }
    }
    if let Some(default) = item.schemas.first().and_then(|schema| default_text(schema)) {
        offer(&default, "The default.");
    }
    let is_name = |form: &&Value| form["type"] == "string" && form["examples"].is_null();
    if forms.iter().any(is_name) {
        for (name, help) in names::value_names(document, &item.path) {
            offer(&name, &help);
        }
    }
    if item.path == ["v"] {
        offer(&netsplit_scenario::scenario::VERSION.to_string(), "The current version.");
    }
    completions
}

/// Adds a completion unless its label is already there.
fn add_completion(completions: &mut Vec<Value>, completion: Value) {
    if completions.iter().all(|existing| existing["label"] != completion["label"]) {
        completions.push(completion);
    }
}
