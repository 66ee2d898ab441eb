//! Maps document paths to positions in the source text.

use netsplit_base::params::{Issues, item_name};
use serde::de::IgnoredAny;
use serde_json::{Deserializer, Value};

/// The line of the value at `path` in a JSON text, from 1. If the path does not exist, the line of its deepest existing ancestor.
pub fn line_of(text: &str, path: &str) -> usize {
    position_of(text, path).0
}

/// Adds to each error its line and column in the JSON `text`, and rewrites its path with the key aliases that `text` uses.
/// Syntax errors already have a position.
pub fn located(text: &str, mut issues: Issues) -> Issues {
    let source = parse_source(text);
    for issue in issues.0.iter_mut().filter(|issue| !issue.path.is_empty()) {
        issue.path = super::source_path(&source, &issue.path);
        let (line, column) = position_as_spelled(text, &issue.path);
        issue.problem = format!("{} (line {line}, column {column})", issue.problem);
    }
    issues
}

/// The 1-based `(line, column)` of `path` in a JSON text, located as in [`line_of`]. Columns count characters.
///
/// A comment `/*@12:5*/` directly before a key or an item overrides its position. JSON converted from YAML has these comments.
pub fn position_of(text: &str, path: &str) -> (usize, usize) {
    position_as_spelled(text, &super::source_path(&parse_source(text), path))
}

/// Parses the text without resolving aliases; `null` if it is invalid.
fn parse_source(text: &str) -> Value {
    let json = super::strict_json(text);
    super::read_json(json.as_bytes()).unwrap_or_default()
}

fn position_as_spelled(text: &str, path: &str) -> (usize, usize) {
    let json = super::strict_json(text);
    let mut offset = 0;
    let mut rest = json.as_str();
    for part in path.split('.') {
        let Some((entry, value)) = find_entry(rest, part) else {
            break;
        };
        offset = json.len() - rest.len() + entry;
        rest = &rest[value..];
    }
    let prefix = &text[..offset];
    source_position(prefix).unwrap_or_else(|| {
        let column = prefix.chars().rev().take_while(|c| *c != '\n').count();
        (prefix.matches('\n').count() + 1, column + 1)
    })
}

/// Parses the `/*@line:column*/` comment at the end of `prefix`, if there is one.
fn source_position(prefix: &str) -> Option<(usize, usize)> {
    let (_, position) = prefix.strip_suffix("*/")?.rsplit_once('@')?;
    let (line, column) = position.split_once(':')?;
    Some((line.parse().ok()?, column.parse().ok()?))
}

/// Returns the offsets of the entry called `name` and of its value. `text` must start with a JSON object or list.
fn find_entry(text: &str, name: &str) -> Option<(usize, usize)> {
    let mut offset = text.find(['{', '['])?;
    let is_object = text[..offset].trim().is_empty().then(|| text[offset..].starts_with('{'))?;
    for index in 0.. {
        offset += 1;
        let (start, end) = next_value_range(text, offset)?;
        let token = &text[start..end];
        if is_object {
            let value_range = next_value_range(text, end + text[end..].find(':')? + 1)?;
            if serde_json::from_str::<String>(token).is_ok_and(|key| key == name) {
                return Some((start, value_range.0));
            }
            offset = value_range.1;
        } else {
            let item: Option<Value> = serde_json::from_str(token).ok();
            if name == index.to_string() || item.as_ref().and_then(item_name) == Some(name) {
                return Some((start, start));
            }
            offset = end;
        }
        offset += text[offset..].find([',', '}', ']'])?;
        if !text[offset..].starts_with(',') {
            break;
        }
    }
    None
}

/// Returns the start and end offsets of the first JSON value at or after `from`.
fn next_value_range(text: &str, from: usize) -> Option<(usize, usize)> {
    let rest = &text[from..];
    let start = rest.len() - rest.trim_start().len();
    let mut values = Deserializer::from_str(rest).into_iter::<IgnoredAny>();
    values.next()?.ok()?;
    Some((from + start, from + values.byte_offset()))
}
