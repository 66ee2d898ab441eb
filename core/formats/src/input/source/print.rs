//! Prints new values as YAML or JSON.

use netsplit_base::sort;
use serde_json::{Map, Value};

use super::style::Style;

/// The line width beyond which a collection is split over several lines.
const MAX_WIDTH: usize = 100;

/// The top-level keys in reading order. Unlisted keys are printed last.
#[rustfmt::skip]
const SECTION_ORDER: &[&str] = &[
    "$schema", "v", "id", "family", "title", "description", "duration", "warm_up", "cool_down", "nodes", "calls", "network", "requests", "workload",
    "global", "faults", "objectives", "slos", "controls", "claims", "story", "provenance",
];

/// The keys that identify a map, and therefore come first.
#[rustfmt::skip]
const LEADING_KEYS: &[&str] = &[
    "text", "kind", "product", "fault", "mode", "loop", "name", "label", "want", "work", "call", "target", "at", "for", "from", "to", "rate", "replicas",
    "timeout", "min", "least",
];

/// The position of a new value.
pub(super) struct PrintContext {
    /// The indentation of the entry that holds the value.
    pub(super) indent: String,
    /// True inside a flow collection (brackets or braces).
    pub(super) in_flow: bool,
    pub(super) layout: Layout,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Layout {
    /// Print the value on one line.
    Inline,
    /// Print the value on one line if it fits and the style is compact.
    Fit,
    /// Print each entry on its own line.
    Expanded,
}

fn key_rank(keys: &[&str], key: &str) -> usize {
    keys.iter().position(|known| *known == key).unwrap_or(usize::MAX)
}

pub(super) fn section_rank(key: &str) -> usize {
    key_rank(SECTION_ORDER, key)
}

fn is_collection(value: &Value) -> bool {
    value.is_object() || value.is_array()
}

/// Returns a map's entries in print order: leading keys, other scalars, then collections.
pub(super) fn in_print_order(map: &Map<String, Value>) -> Vec<(&str, &Value)> {
    let mut entries: Vec<_> = map.iter().map(|(key, value)| (key.as_str(), value)).collect();
    entries.sort_by_cached_key(|(key, value)| (key_rank(LEADING_KEYS, key), is_collection(value)));
    entries
}

/// The entries of a map or the items of a list.
pub(super) fn children(value: &Value) -> Vec<(Option<&str>, &Value)> {
    match value {
        Value::Object(map) => {
            in_print_order(map).into_iter().map(|(key, value)| (Some(key), value)).collect()
        }
        Value::Array(items) => items.iter().map(|item| (None, item)).collect(),
        _ => Vec::new(),
    }
}

impl Style {
    pub(super) fn print_document(&self, root: &Value) -> String {
        let mut sections = children(root);
        sort::by_key(&mut sections, |(key, _)| key.map(section_rank));
        let context =
            PrintContext { indent: String::new(), in_flow: false, layout: Layout::Expanded };
        sections
            .into_iter()
            .map(|(key, value)| self.print_entry(key, value, &context) + "\n")
            .collect()
    }

    /// Prints a map entry or a list item, without indenting its first line.
    pub(super) fn print_entry(
        &self,
        key: Option<&str>,
        value: &Value,
        place: &PrintContext,
    ) -> String {
        let text = self.print_value(key, value, place);
        let space = if text.starts_with('\n') { "" } else { self.separator_space };
        match key {
            Some(key) => format!("{}:{space}{text}", self.print_string(key, true)),
            None if place.in_flow => text,
            None => format!("- {}", text.trim_start()),
        }
    }

    pub(super) fn print_inline_entry(&self, key: Option<&str>, value: &Value) -> String {
        let context = PrintContext { indent: String::new(), in_flow: true, layout: Layout::Inline };
        self.print_entry(key, value, &context)
    }

    /// Prints the value of an entry. The text of a block collection starts with a line break.
    pub(super) fn print_value(
        &self,
        key: Option<&str>,
        value: &Value,
        place: &PrintContext,
    ) -> String {
        let children = children(value);
        let (open, padding, close) = match value {
            Value::String(text) => return self.print_string(text, place.in_flow),
            _ if children.is_empty() => return value.to_string(),
            Value::Array(_) => ('[', "", ']'),
            _ => ('{', self.brace_padding, '}'),
        };
        let inline: Vec<_> =
            children.iter().map(|(key, value)| self.print_inline_entry(*key, value)).collect();
        let inline = format!(
            "{open}{padding}{}{padding}{close}",
            inline.join(&format!(",{}", self.separator_space))
        );
        let fits_on_line = self.is_compact
            && place.indent.len() + key.map_or(0, str::len) + 2 + inline.len() <= MAX_WIDTH;
        let is_scalar_list =
            children.iter().all(|(key, value)| key.is_none() && !is_collection(value));
        if place.layout == Layout::Inline
            || fits_on_line && (place.layout == Layout::Fit || is_scalar_list)
        {
            return inline;
        }
        let extra_indent = match (place.in_flow, key) {
            (false, None) => "  ",
            (false, Some(_)) if value.is_array() => self.list_indent,
            _ => self.indent,
        };
        let child_place = PrintContext {
            indent: format!("{}{extra_indent}", place.indent),
            in_flow: place.in_flow,
            layout: Layout::Fit,
        };
        let print_line = |(key, value)| {
            format!("\n{}{}", child_place.indent, self.print_entry(key, value, &child_place))
        };
        let lines: Vec<_> = children.into_iter().map(print_line).collect();
        if place.in_flow {
            format!("{open}{}\n{}{close}", lines.join(","), place.indent)
        } else {
            lines.concat()
        }
    }

    /// Prints `text` in the quoting style of `old`, the scalar that it replaces.
    pub(super) fn quote_like(&self, old: &str, text: &str, in_flow: bool) -> String {
        match old.chars().next() {
            Some('\'') if !text.contains(needs_escape) => format!("'{}'", text.replace('\'', "''")),
            Some('"') => double_quoted(text),
            _ => self.print_string(text, in_flow),
        }
    }

    fn print_string(&self, text: &str, in_flow: bool) -> String {
        if !self.is_json && is_safe_unquoted(text, in_flow) {
            text.to_owned()
        } else {
            double_quoted(text)
        }
    }
}

/// Prints `text` in the style of the block scalar `old` (`|` or `>`). Returns `None` if `old` is not a block scalar or the style cannot represent
/// `text`.
pub(super) fn print_block_scalar(old: &str, text: &str) -> Option<String> {
    let mut lines = old.strip_prefix(['|', '>'])?.lines();
    let comment =
        lines.next()?.trim_start_matches(|c: char| c == '+' || c == '-' || c.is_ascii_digit());
    let indents = lines.filter_map(|line| line.find(|c| c != ' '));
    let indent = " ".repeat(indents.min()?);
    let (body, chomping) = text.strip_suffix('\n').map_or((text, "-"), |body| (body, ""));
    if body.is_empty() || body.trim() != body || body.contains(|c| c != '\n' && needs_escape(c)) {
        return None;
    }
    let indicator = if body.contains('\n') { "|" } else { &old[..1] };
    let mut printed = format!("{indicator}{chomping}{comment}");
    for line in body.lines() {
        printed.extend(["\n", if line.is_empty() { "" } else { &indent }, line]);
    }
    Some(printed)
}

fn needs_escape(c: char) -> bool {
    c.is_control() || matches!(c, '\u{2028}' | '\u{2029}' | '\u{feff}' | '\u{fffe}' | '\u{ffff}')
}

fn double_quoted(text: &str) -> String {
    let escape = |c| {
        if needs_escape(c) { format!("\\u{:04x}", u32::from(c)) } else { String::from(c) }
    };
    Value::from(text).to_string().chars().map(escape).collect()
}

/// True if YAML 1.1 and 1.2 both read the text as a string without quotes.
fn is_safe_unquoted(text: &str, in_flow: bool) -> bool {
    const KEYWORDS: [&str; 7] = ["yes", "no", "on", "off", "true", "false", "null"];
    let is_numeric = text.starts_with(|c: char| c.is_ascii_digit())
        && (text.starts_with("0x")
            || text.chars().all(|c| c.is_ascii_digit() || "+-._:eEob".contains(c)));
    let is_special = |c: char| needs_escape(c) || in_flow && ",[]{}?:".contains(c);
    text.starts_with(|c: char| c.is_alphanumeric() || "$_/(".contains(c))
        && !text.ends_with([' ', ':', '-'])
        && !text.contains(is_special)
        && !text.contains(": ")
        && !text.contains(" #")
        && !is_numeric
        && !KEYWORDS.contains(&text.to_ascii_lowercase().as_str())
}
