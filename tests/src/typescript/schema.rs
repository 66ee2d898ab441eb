//! Converts a JSON Schema to a TypeScript type. Supports only the keywords that the scenario schema uses.

use std::fmt::Write as _;

use serde_json::{Map, Value};

use super::{array_type, doc_comment};

/// Declares a TypeScript type alias called `name` for a schema.
///
/// The keyword `tsType` overrides the type of a subschema. If the schema has shorthand forms, the alias needs the type parameter `Short`, which
/// enables them.
///
/// # Panics
/// If the schema uses a keyword in a way that is not supported here.
pub fn alias(name: &str, help: &str, schema: &Value) -> String {
    format!("\n{}export type {name} = {};\n", doc_comment(help, 0), to_typescript(schema, 0))
}

fn to_typescript(schema: &Value, level: usize) -> String {
    let Value::Object(schema) = schema else {
        return "unknown".to_owned();
    };
    if let Some(Value::String(kind)) = schema.get("tsType") {
        return kind.clone();
    }
    if let Some(value) = schema.get("const") {
        return value.to_string();
    }
    if let Some(Value::Array(words)) = schema.get("enum") {
        return union_type(words.iter().map(ToString::to_string));
    }
    for keyword in ["anyOf", "oneOf"] {
        if let Some(Value::Array(alternatives)) = schema.get(keyword) {
            return union_type(
                alternatives.iter().map(|alternative| to_typescript(alternative, level)),
            );
        }
    }
    let kind = schema.get("type").unwrap_or(&Value::Null);
    match kind.as_array().map(Vec::as_slice) {
        Some([long, short]) => format!(
            "{} | Shorthand<Short, {}>",
            convert_type(long, schema, level),
            shorthand_type(short, schema, level)
        ),
        _ => convert_type(kind, schema, level),
    }
}

/// The type of a shorthand, as literals if the schema allows only a few values.
fn shorthand_type(kind: &Value, schema: &Map<String, Value>, level: usize) -> String {
    let pattern = schema.get("pattern").and_then(Value::as_str);
    if let Some(words) = pattern.and_then(|text| text.strip_prefix("^(")?.strip_suffix(")$")) {
        union_type(words.split('|').map(|word| format!("\"{word}\"")))
    } else if schema.get("maximum").is_some_and(|maximum| maximum == 0) {
        "0".to_owned()
    } else {
        convert_type(kind, schema, level)
    }
}

fn convert_type(kind: &Value, schema: &Map<String, Value>, level: usize) -> String {
    match kind.as_str() {
        Some("string") => "string".to_owned(),
        Some("integer" | "number") => "number".to_owned(),
        Some("boolean") => "boolean".to_owned(),
        Some("null") => "null".to_owned(),
        Some("array") => {
            array_type(&to_typescript(schema.get("items").unwrap_or(&Value::Bool(true)), level))
        }
        Some("object") => object_type(schema, level),
        None if schema.keys().all(|keyword| keyword == "description") => "unknown".to_owned(),
        other => panic!("a schema of type {other:?} is not known here"),
    }
}

fn union_type(alternatives: impl Iterator<Item = String>) -> String {
    let mut members: Vec<_> = alternatives.collect();
    members.dedup();
    if members.contains(&"unknown".to_owned()) {
        return "unknown".to_owned();
    }
    members.join(" | ")
}

fn object_type(schema: &Map<String, Value>, level: usize) -> String {
    let Some(Value::Object(properties)) = schema.get("properties") else {
        let value_schema = schema.get("additionalProperties").unwrap_or(&Value::Bool(true));
        return format!("Record<string, {}>", to_typescript(value_schema, level));
    };
    let required = schema.get("required").and_then(Value::as_array);
    let mut text = "{\n".to_owned();
    for (name, property) in properties {
        let is_required = required.is_some_and(|names| names.contains(&Value::from(name.as_str())));
        let optional_mark = if is_required { "" } else { "?" };
        text += &doc_comment(&property_doc(property), level + 1);
        let ts_type = to_typescript(property, level + 1);
        let _ = writeln!(text, "{}{name}{optional_mark}: {ts_type};", "  ".repeat(level + 1));
    }
    text + &"  ".repeat(level) + "}"
}

/// Description of a property, with its default.
fn property_doc(property: &Value) -> String {
    let description = property.get("description").and_then(Value::as_str).unwrap_or_default();
    match property.get("default") {
        Some(default) if !default.is_object() && !default.is_array() => {
            format!("{description} Default: `{default}`.")
        }
        _ => description.to_owned(),
    }
}
