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
    let source = source(text);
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
    position_as_spelled(text, &super::source_path(&source(text), path))
}

/// Parses the text without resolving aliases; `null` if it is invalid.
fn source(text: &str) -> Value {
    let json = super::strict_json(text.trim_start_matches('\u{feff}'));
    super::read_json(json.as_bytes()).unwrap_or_default()
}

fn position_as_spelled(text: &str, path: &str) -> (usize, usize) {
    let text = text.trim_start_matches('\u{feff}');
    let json = super::strict_json(text);
    let (mut offset, mut rest) = (0, json.as_str());
    for part in path.split('.') {
        let Some((entry, value)) = find_entry(rest, part) else {
            break;
        };
        offset = json.len() - rest.len() + entry;
        rest = &rest[value..];
    }
    let before = &text[..offset];
    source_position(before).unwrap_or_else(|| {
        let column = before.chars().rev().take_while(|c| *c != '\n').count();
        (before.matches('\n').count() + 1, column + 1)
    })
}

/// The position in the comment that ends `before`.
fn source_position(before: &str) -> Option<(usize, usize)> {
    let (_, position) = before.strip_suffix("*/")?.rsplit_once('@')?;
    let (line, column) = position.split_once(':')?;
    Some((line.parse().ok()?, column.parse().ok()?))
}

/// The offsets of the entry `wanted` and of its value, in text that starts with a JSON object or list.
fn find_entry(text: &str, wanted: &str) -> Option<(usize, usize)> {
    let mut at = text.find(['{', '['])?;
    let is_object = text[..at]
        .trim()
        .is_empty()
        .then(|| text[at..].starts_with('{'))?;
    for index in 0.. {
        at += 1;
        let (start, end) = value(text, at)?;
        let token = &text[start..end];
        if is_object {
            let value_range = value(text, end + text[end..].find(':')? + 1)?;
            if serde_json::from_str::<String>(token).is_ok_and(|key| key == wanted) {
                return Some((start, value_range.0));
            }
            at = value_range.1;
        } else {
            let item: Option<Value> = serde_json::from_str(token).ok();
            if wanted == index.to_string() || item.as_ref().and_then(item_name) == Some(wanted) {
                return Some((start, start));
            }
            at = end;
        }
        at += text[at..].find([',', '}', ']'])?;
        if !text[at..].starts_with(',') {
            break;
        }
    }
    None
}

/// Start and end of the next value.
fn value(text: &str, from: usize) -> Option<(usize, usize)> {
    let rest = &text[from..];
    let start = rest.len() - rest.trim_start().len();
    let mut values = Deserializer::from_str(rest).into_iter::<IgnoredAny>();
    values.next()?.ok()?;
    Some((from + start, from + values.byte_offset()))
}
