//! Finds the text that an issue refers to.

use std::ops::Range;

use netsplit_base::params::{place, shorten};
use netsplit_scenario::scenario::source_path;
use serde_json::Value;

use super::syntax::{Entry, Node, Source};

/// Finds the byte range of each dotted path in a scenario's source text.
///
/// The range covers the key and value of a scalar, only the key of a collection, or the first line of a list item. A missing path
/// resolves to its nearest existing ancestor, or else to the document's first entry. If the text does not parse, every range is
/// `0..0`.
pub fn locate_paths(text: &str, paths: &[impl AsRef<str>]) -> Vec<Range<usize>> {
    let parsed = super::parse_raw(text).ok().and_then(|value| Some((Source::parse(text)?, value)));
    let locate = |path: &str| {
        let (source, value) = parsed.as_ref()?;
        let entry = find_entry(&source.root, value, &source_path(value, path))
            .or(source.root.entries.first())?;
        let Range { start, end } = match &entry.key {
            Some(key) if !entry.value.entries.is_empty() => key.range.clone(),
            _ => entry.range(),
        };
        let length =
            source.without_comments[start..end.min(source.line_end(start))].trim_end().len();
        Some(start..start + length)
    };
    paths.iter().map(|path| locate(path.as_ref()).unwrap_or_default()).collect()
}

/// Returns the deepest existing entry along `path`.
fn find_entry<'a>(node: &'a Node, value: &Value, path: &str) -> Option<&'a Entry> {
    let (entry, value, rest) = if let Value::Array(items) = value {
        let (part, rest) = path.split_once('.').unwrap_or((path, ""));
        let index = place(items, part)?;
        (node.entries.get(index)?, &items[index], rest)
    } else {
        // A key may contain dots, so the longest match wins. Paths abbreviate long keys.
        let matches = node.entries.iter().filter_map(|entry| {
            let name = entry.name()?;
            let rest = path.strip_prefix(name).or_else(|| path.strip_prefix(&shorten(name)))?;
            let rest = if rest.is_empty() { rest } else { rest.strip_prefix('.')? };
            Some((entry, &value[name], rest))
        });
        matches.min_by_key(|(.., rest)| rest.len())?
    };
    find_entry(&entry.value, value, rest).or(Some(entry))
}
