//! Spring Boot's property sources: YAML and `.properties` documents, relaxed names, placeholders and durations.

use std::collections::BTreeMap;

use netsplit_base::params::shorten;
use netsplit_base::time::Span;
use serde_json::Value;

use netsplit_formats::input::yaml;

/// The longest property name, in bytes.
const MAX_NAME_BYTES: usize = 300;
/// The longest value after placeholders are resolved, in bytes.
const MAX_VALUE_BYTES: usize = 4096;
/// Maximum number of placeholders in one value, including those in the values that it refers to.
const MAX_PLACEHOLDERS: u32 = 16;

/// Property names and values in file order. A list is stored as one comma-separated value, which Spring treats as equivalent.
pub(super) type Document = Vec<(String, String)>;

/// The documents of a YAML or `.properties` file.
pub(super) fn parse_documents(text: &str) -> Result<Vec<Document>, String> {
    if text.lines().any(is_assignment) {
        return parse_properties(text);
    }
    let to_document = |value: &Value| -> Result<Document, String> {
        let mut document = Document::new();
        flatten("", value, &mut document)?;
        Ok(document)
    };
    yaml::read(text)?.iter().map(to_document).collect()
}

/// Whether a line is `name=value`, which cannot start a line of a YAML mapping.
fn is_assignment(line: &str) -> bool {
    let is_name_char = |c: char| c.is_alphanumeric() || "._-[]".contains(c);
    line.split_once('=').is_some_and(|(name, _)| {
        name.starts_with(char::is_alphabetic) && name.trim_end().chars().all(is_name_char)
    })
}

fn check_length(name: &str) -> Result<(), String> {
    if name.len() <= MAX_NAME_BYTES {
        return Ok(());
    }
    let name = shorten(name);
    Err(format!("expected a property name of at most {MAX_NAME_BYTES} bytes, found \"{name}\""))
}

fn flatten(name: &str, value: &Value, document: &mut Document) -> Result<(), String> {
    check_length(name)?;
    let to_text = |value: &Value| match value {
        Value::String(text) => text.clone(),
        Value::Null => String::new(),
        other => other.to_string(),
    };
    match value {
        Value::Object(map) if !map.is_empty() => {
            let dot = if name.is_empty() { "" } else { "." };
            for (key, child) in map {
                flatten(&format!("{name}{dot}{key}"), child, document)?;
            }
        }
        Value::Object(_) => document.push((name.to_owned(), String::new())),
        Value::Array(items) => {
            let items: Vec<_> = items.iter().map(to_text).collect();
            document.push((name.to_owned(), items.join(",")));
        }
        scalar => document.push((name.to_owned(), to_text(scalar))),
    }
    Ok(())
}

fn parse_properties(text: &str) -> Result<Vec<Document>, String> {
    let mut documents = Vec::new();
    let mut document = Document::new();
    let mut list_indices: BTreeMap<String, usize> = BTreeMap::new();
    let mut lines = text.lines().map(str::trim);
    while let Some(first_line) = lines.next() {
        if matches!(first_line, "#---" | "!---") {
            documents.push(std::mem::take(&mut document));
            list_indices.clear();
        }
        if first_line.is_empty() || first_line.starts_with(['#', '!']) {
            continue;
        }
        let mut line = first_line.to_owned();
        let mut last_line = first_line;
        while (last_line.len() - last_line.trim_end_matches('\\').len()) % 2 == 1 {
            line.pop();
            last_line = lines.next().unwrap_or_default();
            line += last_line;
        }
        let (name, value) = line.split_at(line.find(['=', ':', ' ', '\t']).unwrap_or(line.len()));
        check_length(name)?;
        let value = value.trim_start();
        let value = value.strip_prefix(['=', ':']).unwrap_or(value).trim().replace("\\:", ":");
        let item = name.strip_suffix(']').and_then(|name| name.rsplit_once('['));
        match item.filter(|(_, index)| index.parse::<u32>().is_ok()) {
            Some((list, _)) if list_indices.contains_key(list) => {
                document[list_indices[list]].1.extend([",", &value]);
            }
            Some((list, _)) => {
                list_indices.insert(list.to_owned(), document.len());
                document.push((list.to_owned(), value));
            }
            // Convert the environment variable form of a name to the dotted form.
            None if name.starts_with("RESILIENCE4J_") => {
                document.push((name.replace('_', ".").to_lowercase(), value));
            }
            None => document.push((name.to_owned(), value)),
        }
    }
    documents.push(document);
    Ok(documents)
}

/// Normalises a name or enum constant as Spring's relaxed binding does: lower case, without hyphens or underscores.
pub(super) fn normalize_name(name: &str) -> String {
    name.replace(['-', '_'], "").to_lowercase()
}

/// Splits a property name at its dots, except for dots inside brackets, as in `instances[a.b]`.
pub(super) fn split_property_name(mut name: &str) -> Vec<&str> {
    let mut elements = Vec::new();
    while !name.is_empty() {
        let (element, rest) = match name.strip_prefix('[') {
            Some(inside) => inside.split_once(']').unwrap_or((inside, "")),
            None => name.split_at(name.find(['.', '[']).unwrap_or(name.len())),
        };
        elements.push(element);
        name = rest.trim_start_matches('.');
    }
    elements
}

/// The values that placeholders can refer to.
pub(super) struct Environment<'a>(BTreeMap<String, &'a str>);

impl<'a> Environment<'a> {
    /// Later documents override earlier ones.
    pub(super) fn of_documents(documents: &[&'a Document]) -> Self {
        let properties = documents.iter().copied().flatten();
        Self(properties.map(|(name, value)| (normalize_name(name), value.as_str())).collect())
    }

    pub(super) fn get(&self, name: &str) -> Option<&'a str> {
        self.0.get(&normalize_name(name)).copied()
    }

    /// The value with each `${name}` and `${name:default}` replaced, or `None` if the file does not determine it.
    pub(super) fn resolve_placeholders(&self, value: &str) -> Option<String> {
        let mut placeholders_left = MAX_PLACEHOLDERS;
        self.expand(value, &mut placeholders_left)
    }

    fn expand(&self, value: &str, budget: &mut u32) -> Option<String> {
        if value.len() > MAX_VALUE_BYTES {
            return None;
        }
        let Some((prefix, rest)) = value.split_once("${") else {
            return Some(value.to_owned());
        };
        *budget = budget.checked_sub(1)?;
        let mut depth = 1;
        let end = rest.find(|c| {
            depth += i32::from(c == '{') - i32::from(c == '}');
            depth == 0
        })?;
        let placeholder = &rest[..end];
        let replacement = match placeholder.split_once(':') {
            Some((name, default)) => self.get(name).unwrap_or(default),
            None => self.get(placeholder)?,
        };
        self.expand(&format!("{prefix}{replacement}{}", &rest[end + 1..]), budget)
    }
}

/// A duration: milliseconds, a number with a unit (`2m`), or ISO 8601 (`PT1M30S`).
pub(super) fn parse_duration(text: &str) -> Option<Span> {
    let text = text.to_ascii_lowercase();
    let Some(iso) = text.strip_prefix('p') else {
        return parse_seconds(&text).map(Span::from_secs);
    };
    let (days, time) = iso.split_once('t').unwrap_or((iso, ""));
    let is_valid = (days.is_empty() || days.ends_with('d')) && iso.ends_with(['d', 'h', 'm', 's']);
    let parts = days.split_inclusive('d').chain(time.split_inclusive(['h', 'm', 's']));
    let total: Option<f64> = parts.map(parse_seconds).sum();
    total.filter(|_| is_valid).map(Span::from_secs)
}

fn parse_seconds(text: &str) -> Option<f64> {
    let (number, unit) = text.split_at(text.find(char::is_alphabetic).unwrap_or(text.len()));
    let unit_seconds = match unit {
        "ns" => 1e-9,
        "us" => 1e-6,
        "" | "ms" => 1e-3,
        "s" => 1.0,
        "m" => 60.0,
        "h" => 3600.0,
        "d" => 86_400.0,
        _ => return None,
    };
    let seconds = number.parse::<f64>().ok()? * unit_seconds;
    (0.0..1e9).contains(&seconds).then_some(seconds)
}
