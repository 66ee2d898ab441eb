//! The scenario reference page, generated from the JSON Schema.

use std::collections::BTreeSet;

use netsplit_picture::svg::escape_html;
use netsplit_scenario::scenario;
use serde_json::Value;

use crate::markup::{PageInfo, titled_page};

const PAGE_INFO: PageInfo<'_> = PageInfo {
    folder: "reference/",
    title: "Scenario reference",
    description: "A scenario is a JSON file that describes nodes, the calls between them, the load, faults and SLOs. This page lists every key.",
};

/// The opening paragraph, which explains how to use the schema in an editor.
const INTRODUCTION: &str = r#"    <p>For completion and validation in your editor, set <code>$schema</code> at the top of the file to the URL of the
      <a href="scenario.schema.json">JSON Schema</a>. Every <a href="../labs/">lab</a> is a scenario file; use <b>Share</b> to download the open one.</p>
"#;

/// Renders the reference page.
pub(crate) fn page() -> String {
    let schema = scenario::annotated_schema();
    let parts = properties(&schema).filter(|(name, _)| !name.starts_with('$'));
    let sections: String = parts.map(|(name, part)| render_section(name, part)).collect();
    let step = render_section("step", &schema["$defs"]["step"]);
    let body = with_unique_anchors(&format!("{INTRODUCTION}{sections}{step}"));
    titled_page(&PAGE_INFO, &body)
}

/// Removes duplicate `id` attributes, keeping the first of each. Duplicates arise because several step variants share a key, such as `call`.
fn with_unique_anchors(html: &str) -> String {
    let mut seen_ids = BTreeSet::new();
    let mut pieces = html.split(" id=\"");
    let prefix = pieces.next().unwrap_or_default().to_owned();
    pieces.fold(prefix, |html, piece| match piece.split_once('"') {
        Some((id, rest)) if !seen_ids.insert(id) => html + rest,
        _ => html + " id=\"" + piece,
    })
}

fn render_section(name: &str, schema: &Value) -> String {
    let body = format!("<p>{}</p>{}", help_html(schema), nested_entries(schema, name));
    let (title, aliases) = spellings(name, schema);
    format!("    <h2 id=\"{name}\">{title}{aliases}</h2>\n    {body}\n")
}

fn properties(schema: &Value) -> impl Iterator<Item = (&String, &Value)> {
    schema["properties"].as_object().into_iter().flatten()
}

/// A schema's description and allowed values.
fn help_html(schema: &Value) -> String {
    let summary = description(schema);
    let default = match &schema["default"] {
        Value::Null | Value::Array(_) | Value::Object(_) => String::new(),
        Value::String(text) if text.is_empty() => String::new(),
        Value::String(text) => format!(", default <code>{}</code>", escape_html(text)),
        value => format!(", default <code>{value}</code>"),
    };
    format!("{summary} <small>{}{default}</small>", type_text(schema))
}

/// A schema's description as HTML, with code spans marked up.
fn description(schema: &Value) -> String {
    let text = escape_html(schema["description"].as_str().unwrap_or_default());
    let pieces = text.split('`').enumerate();
    let mark_up = |(index, piece): (usize, &str)| match index % 2 {
        0 => piece.to_owned(),
        _ => format!("<code>{piece}</code>"),
    };
    pieces.map(mark_up).collect()
}

/// A schema's type, in words.
fn type_text(schema: &Value) -> String {
    if let Some(inner) = unwrap_optional(schema) {
        return format!("{} (optional)", type_text(inner));
    }
    if let Some(example) = schema["examples"][0].as_str() {
        return format!("for example <code>{}</code>", escape_html(example));
    }
    let type_name = match schema["type"].as_str() {
        Some("array") => return format!("list: {}", type_text(&schema["items"])),
        Some("object") if schema["additionalProperties"].is_object() => {
            return format!("map from name to {}", type_text(&schema["additionalProperties"]));
        }
        Some("integer") => "integer",
        Some("boolean") => "<code>true</code> or <code>false</code>",
        Some("string") => "string",
        Some("object") => "object",
        Some(other) => other,
        None if schema["$ref"].is_string() => "<a href=\"#step\">step</a>",
        None if schema["oneOf"][0]["const"].is_string() => "one of the listed values",
        None if schema["oneOf"].is_array() => "one of the listed objects",
        None => "any value",
    };
    type_name.to_owned()
}

/// The inner schema of an optional value.
fn unwrap_optional(schema: &Value) -> Option<&Value> {
    let alternatives = schema["anyOf"].as_array()?;
    let is_optional = alternatives.iter().any(|alternative| alternative["type"] == "null");
    alternatives.first().filter(|_| is_optional)
}

/// The fields and variants of a schema, looking through lists, maps and optional values.
fn nested_entries(schema: &Value, path: &str) -> String {
    if let Some(alternatives) = schema["anyOf"].as_array() {
        return alternatives.iter().map(|alternative| nested_entries(alternative, path)).collect();
    }
    let element_schemas = [&schema["items"], &schema["additionalProperties"]];
    if let Some(element) = element_schemas.into_iter().find(|held| held.is_object()) {
        return nested_entries(element, path);
    }
    if let Some(choices) = schema["oneOf"].as_array() {
        return choices.iter().map(|choice| variant_entry(choice, path)).collect();
    }
    let fields: String = properties(schema)
        .filter(|(_, field)| field["const"].is_null())
        .map(|(name, field)| field_entry(name, field, &format!("{path}.{name}")))
        .collect();
    if fields.is_empty() { fields } else { format!("<dl>{fields}</dl>") }
}

fn field_entry(name: &str, field: &Value, path: &str) -> String {
    let nested_entries = nested_entries(field, path);
    let details = if nested_entries.is_empty() {
        nested_entries
    } else {
        format!("<details><summary>Details</summary>{nested_entries}</details>")
    };
    let (name, aliases) = spellings(name, field);
    format!(
        "<dt id=\"{path}\"><code>{name}</code>{aliases}</dt><dd>{}{details}</dd>",
        help_html(field)
    )
}

/// Returns the preferred spelling of a key or option, and HTML that lists its aliases.
fn spellings<'a>(canonical: &'a str, schema: &'a Value) -> (&'a str, String) {
    let mut aliases =
        schema["spellings"].as_array().into_iter().flatten().filter_map(Value::as_str);
    let Some(preferred) = aliases.next() else {
        return (canonical, String::new());
    };
    let alias_list = aliases.collect::<Vec<_>>().join("</code>, <code>");
    (preferred, format!(" <small>(or <code>{alias_list}</code>)</small>"))
}

/// One variant of a `oneOf`: a keyword or a tagged object.
fn variant_entry(choice: &Value, path: &str) -> String {
    let summary = description(choice);
    if let Some(word) = choice["const"].as_str() {
        let (word, aliases) = spellings(word, choice);
        return format!("<p class=\"choice\"><code>{word}</code>{aliases} {summary}</p>");
    }
    let tag = properties(choice).find_map(|(name, field)| {
        let word = field["const"].as_str()?;
        let (preferred, aliases) = spellings(word, field);
        Some((format!("\"{name}\": \"{preferred}\""), word, aliases))
    });
    let Some((title, word, aliases)) = tag else {
        return untagged_variant_entry(choice, path, &summary);
    };
    let path = format!("{path}.{word}");
    let title = escape_html(&title);
    let nested_entries = nested_entries(choice, &path);
    format!(
        "<details id=\"{path}\"><summary><code>{title}</code>{aliases} {summary}</summary>{nested_entries}</details>"
    )
}

/// A variant that is identified by its only required field.
fn untagged_variant_entry(choice: &Value, path: &str, summary: &str) -> String {
    let name = choice["required"][0].as_str().unwrap_or_default();
    let path = format!("{path}.{name}");
    let field = &choice["properties"][name];
    let is_only_field = properties(choice).count() == 1 && !summary.is_empty();
    let summary = if is_only_field {
        format!("{summary} {}", description(field))
    } else {
        summary.to_owned()
    };
    let nested_entries = nested_entries(if is_only_field { field } else { choice }, &path);
    format!(
        "<div class=\"choice\" id=\"{path}\"><code>{name}</code> {summary}{nested_entries}</div>"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn schema_keys_have_unique_anchors_and_descriptions() {
        let page = page();
        for id in [
            "nodes",
            "nodes.service.replicas",
            "calls.retry.attempts",
            "faults.crash.target",
            "step.call",
        ] {
            let count = page.matches(&format!("id=\"{id}\"")).count();
            assert_eq!(count, 1, "{id}");
        }
        assert!(page.contains("<code>partitions</code> <small>(or <code>parallel</code>)"));
        assert!(page.contains("Simulated duration of the run. Range: 1ms to 86400s."), "{page}");
    }
}
