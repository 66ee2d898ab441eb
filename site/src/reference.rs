//! The scenario reference page, generated from the JSON Schema.

use std::collections::BTreeSet;

use netsplit_core::scenario;
use serde_json::Value;

use crate::markup::{PageInfo, escaped, plain};

const PAGE_INFO: PageInfo<'_> = PageInfo {
    folder: "reference/",
    title: "Scenario reference",
    says: "A scenario is a JSON file that describes nodes, the calls between them, the load, faults and SLOs. This page lists every key.",
};

/// The opening paragraph, which explains how to use the schema in an editor.
const INTRODUCTION: &str = r#"    <p>For completion and validation in your editor, set <code>$schema</code> at the top of the file to the URL of the
      <a href="scenario.schema.json">JSON Schema</a>. Every <a href="../labs/">lab</a> is a scenario file; use <b>Share</b> to download the open one.</p>
"#;

/// Renders the reference page.
pub(crate) fn page() -> String {
    let schema = scenario::annotated_schema();
    let parts = properties(&schema).filter(|(name, _)| !name.starts_with('$'));
    let sections: String = parts.map(|(name, part)| section(name, part)).collect();
    let step = section("step", &schema["$defs"]["step"]);
    let body = with_unique_anchors(&format!("{INTRODUCTION}{sections}{step}"));
    plain(&PAGE_INFO, &body)
}

/// Several forms of a step share a key, such as `call`. The first keeps the anchor.
fn with_unique_anchors(html: &str) -> String {
    let (mut seen, mut pieces) = (BTreeSet::new(), html.split(" id=\""));
    let first = pieces.next().unwrap_or_default().to_owned();
    pieces.fold(first, |html, piece| match piece.split_once('"') {
        Some((id, rest)) if !seen.insert(id) => html + rest,
        _ => html + " id=\"" + piece,
    })
}

fn section(name: &str, part: &Value) -> String {
    let body = format!("<p>{}</p>{}", help_html(part), nested_entries(part, name));
    let (title, others) = spellings(name, part);
    format!("    <h2 id=\"{name}\">{title}{others}</h2>\n    {body}\n")
}

fn properties(schema: &Value) -> impl Iterator<Item = (&String, &Value)> {
    schema["properties"].as_object().into_iter().flatten()
}

/// A schema's description and allowed values.
fn help_html(part: &Value) -> String {
    let says = description(part);
    let default = match &part["default"] {
        Value::Null | Value::Array(_) | Value::Object(_) => String::new(),
        Value::String(text) if text.is_empty() => String::new(),
        Value::String(text) => format!(", default <code>{}</code>", escaped(text)),
        value => format!(", default <code>{value}</code>"),
    };
    format!("{says} <small>{}{default}</small>", form(part))
}

/// A schema's description as HTML, with code spans marked up.
fn description(part: &Value) -> String {
    let says = escaped(part["description"].as_str().unwrap_or_default());
    let pieces = says.split('`').enumerate();
    let marked = |(index, piece): (usize, &str)| match index % 2 {
        0 => piece.to_owned(),
        _ => format!("<code>{piece}</code>"),
    };
    pieces.map(marked).collect()
}

/// A schema's type, in words.
fn form(part: &Value) -> String {
    if let Some(other) = optional(part) {
        return format!("{} (optional)", form(other));
    }
    if let Some(example) = part["examples"][0].as_str() {
        return format!("for example <code>{}</code>", escaped(example));
    }
    let word = match part["type"].as_str() {
        Some("array") => return format!("list: {}", form(&part["items"])),
        Some("object") if part["additionalProperties"].is_object() => {
            return format!("map from name to {}", form(&part["additionalProperties"]));
        }
        Some("integer") => "integer",
        Some("boolean") => "<code>true</code> or <code>false</code>",
        Some("string") => "string",
        Some("object") => "object",
        Some(other) => other,
        None if part["$ref"].is_string() => "<a href=\"#step\">step</a>",
        None if part["oneOf"][0]["const"].is_string() => "one of the listed values",
        None if part["oneOf"].is_array() => "one of the listed objects",
        None => "any value",
    };
    word.to_owned()
}

/// The inner schema of an optional value.
fn optional(part: &Value) -> Option<&Value> {
    let alternatives = part["anyOf"].as_array()?;
    let is_optional = alternatives
        .iter()
        .any(|alternative| alternative["type"] == "null");
    alternatives.first().filter(|_| is_optional)
}

/// The fields and variants of a schema, looking through lists, maps and optional values.
fn nested_entries(part: &Value, path: &str) -> String {
    if let Some(alternatives) = part["anyOf"].as_array() {
        return alternatives
            .iter()
            .map(|alternative| nested_entries(alternative, path))
            .collect();
    }
    let around = [&part["items"], &part["additionalProperties"]];
    if let Some(held) = around.into_iter().find(|held| held.is_object()) {
        return nested_entries(held, path);
    }
    if let Some(choices) = part["oneOf"].as_array() {
        return choices.iter().map(|choice| one_of(choice, path)).collect();
    }
    let fields: String = properties(part)
        .filter(|(_, field)| field["const"].is_null())
        .map(|(name, field)| entry(name, field, &format!("{path}.{name}")))
        .collect();
    if fields.is_empty() {
        fields
    } else {
        format!("<dl>{fields}</dl>")
    }
}

fn entry(name: &str, field: &Value, path: &str) -> String {
    let nested_entries = nested_entries(field, path);
    let more = if nested_entries.is_empty() {
        nested_entries
    } else {
        format!("<details><summary>Details</summary>{nested_entries}</details>")
    };
    let (name, others) = spellings(name, field);
    format!(
        "<dt id=\"{path}\"><code>{name}</code>{others}</dt><dd>{}{more}</dd>",
        help_html(field)
    )
}

/// The preferred spelling of a key or option, and the others as markup.
fn spellings<'a>(canonical: &'a str, part: &'a Value) -> (&'a str, String) {
    let mut aliases = part["spellings"]
        .as_array()
        .into_iter()
        .flatten()
        .filter_map(Value::as_str);
    let Some(preferred) = aliases.next() else {
        return (canonical, String::new());
    };
    let others = aliases.collect::<Vec<_>>().join("</code>, <code>");
    (
        preferred,
        format!(" <small>(or <code>{others}</code>)</small>"),
    )
}

/// One variant of a `oneOf`: a keyword or a tagged object.
fn one_of(choice: &Value, path: &str) -> String {
    let says = description(choice);
    if let Some(word) = choice["const"].as_str() {
        let (word, others) = spellings(word, choice);
        return format!("<p class=\"choice\"><code>{word}</code>{others} {says}</p>");
    }
    let tag = properties(choice).find_map(|(name, field)| {
        let word = field["const"].as_str()?;
        let (preferred, others) = spellings(word, field);
        Some((format!("\"{name}\": \"{preferred}\""), word, others))
    });
    let Some((title, word, others)) = tag else {
        return untagged_variant_entry(choice, path, &says);
    };
    let path = format!("{path}.{word}");
    let (title, nested_entries) = (escaped(&title), nested_entries(choice, &path));
    format!(
        "<details id=\"{path}\"><summary><code>{title}</code>{others} {says}</summary>{nested_entries}</details>"
    )
}

/// A variant that is identified by its only required field.
fn untagged_variant_entry(choice: &Value, path: &str, says: &str) -> String {
    let name = choice["required"][0].as_str().unwrap_or_default();
    let path = format!("{path}.{name}");
    let held = &choice["properties"][name];
    let is_all = properties(choice).count() == 1 && !says.is_empty();
    let says = if is_all {
        format!("{says} {}", description(held))
    } else {
        says.to_owned()
    };
    let nested_entries = nested_entries(if is_all { held } else { choice }, &path);
    format!("<div class=\"choice\" id=\"{path}\"><code>{name}</code> {says}{nested_entries}</div>")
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
        assert!(
            page.contains("Simulated duration of the run. Range: 1ms to 86400s."),
            "{page}"
        );
    }
}
