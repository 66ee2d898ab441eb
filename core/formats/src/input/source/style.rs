//! Infers the formatting conventions of a text.

use netsplit_scenario::scenario::is_yaml;

use super::syntax::{Entry, Kind, Node, Source};

#[derive(Clone, Copy)]
pub(super) struct Style {
    pub(super) is_json: bool,
    /// Short collections are written on one line.
    pub(super) is_compact: bool,
    pub(super) newline: &'static str,
    /// One level of indentation.
    pub(super) indent: &'static str,
    /// The indentation of a block list below its key.
    pub(super) list_indent: &'static str,
    /// The white space inside the braces of a one-line map.
    pub(super) brace_padding: &'static str,
    /// The white space after a colon or a comma.
    pub(super) separator_space: &'static str,
}

impl Default for Style {
    fn default() -> Self {
        Self {
            is_json: false,
            is_compact: true,
            newline: "\n",
            indent: "  ",
            list_indent: "  ",
            brace_padding: " ",
            separator_space: " ",
        }
    }
}

impl Style {
    /// Infers each convention from its first occurrence in the text.
    pub(super) fn infer(source: &Source<'_>) -> Self {
        let text = source.text;
        let entries = descendants(&source.root);
        let is_json = !is_yaml(text);
        let nested_indent = |is_map: bool| {
            let mut expanded_entries = entries
                .iter()
                .filter(|entry| entry.key.is_some() && source.is_expanded(&entry.value));
            let outer = expanded_entries.find(|entry| {
                entry.value.is_map() == is_map && source.starts_line(entry.head.start)
            })?;
            let inner_indent = source.indentation(outer.value.entries.first()?.head.start);
            Some(normalize_indent(inner_indent.strip_prefix(source.indentation(outer.head.start))?))
        };
        let indent = nested_indent(true).filter(|indent| !indent.is_empty()).unwrap_or("  ");
        let mut maps = entries.iter().map(|entry| &entry.value).filter(|node| node.is_map());
        let has_maps = maps.clone().next().is_some();
        let inline_map = maps.find(|node| node.kind == Kind::Flow && !source.is_expanded(node));
        let is_minified =
            is_json && entries.first().is_some_and(|first| text[first.head.clone()].ends_with(':'));
        let is_padded =
            inline_map.map_or(!is_minified, |node| text[node.range.start..].starts_with("{ "));
        Self {
            is_json,
            is_compact: inline_map.is_some() || !has_maps,
            newline: if text.contains("\r\n") { "\r\n" } else { "\n" },
            indent,
            list_indent: nested_indent(false).unwrap_or(indent),
            brace_padding: if is_padded { " " } else { "" },
            separator_space: if is_minified { "" } else { " " },
        }
    }
}

/// Normalizes an indentation to one tab or at most eight spaces.
fn normalize_indent(indent: &str) -> &'static str {
    const SPACES: &str = "        ";
    if indent.starts_with('\t') { "\t" } else { SPACES.get(..indent.len()).unwrap_or(SPACES) }
}

fn descendants(node: &Node) -> Vec<&Entry> {
    let entries = node.entries.iter();
    entries.flat_map(|entry| std::iter::once(entry).chain(descendants(&entry.value))).collect()
}
