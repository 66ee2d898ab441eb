//! Turns the change of one entry into replacements of byte ranges.

use std::collections::BTreeMap;
use std::ops::Range;

use serde_json::Value;

use super::print::{Layout, PrintContext, children, print_block_scalar};
use super::style::Style;
use super::syntax::{Entry, Key, Kind, Node, Source};

/// A byte range and its new text.
pub(super) type Splice = (Range<usize>, String);

/// Applies `splices` to `text`. Returns `None` if two ranges overlap.
pub(super) fn apply(text: &str, mut splices: Vec<Splice>) -> Option<String> {
    splices.sort_by_key(|(range, _)| (range.start, range.end));
    let mut edited = String::new();
    let mut copied_until = 0;
    for (range, replacement) in splices {
        edited.extend([text.get(copied_until..range.start)?, &replacement]);
        copied_until = range.end;
    }
    Some(edited + &text[copied_until..])
}

/// Byte ranges that do not overlap.
#[derive(Default)]
pub(super) struct DisjointRanges(BTreeMap<usize, usize>);

impl DisjointRanges {
    pub(super) fn insert(&mut self, range: &Range<usize>) {
        if !range.is_empty() {
            self.0.insert(range.start, range.end);
        }
    }

    pub(super) fn contains(&self, offset: usize) -> bool {
        let preceding_range = self.0.range(..=offset).next_back();
        preceding_range.is_some_and(|(_, end)| offset < *end)
    }
}

/// Collects the splices of one pass.
pub(super) struct Editor<'a> {
    pub(super) source: &'a Source<'a>,
    pub(super) style: Style,
    pub(super) splices: Vec<Splice>,
    /// The text that the splices replace.
    pub(super) removed: DisjointRanges,
    /// The `Entry::head` ranges of entries whose value changes in this pass or the next.
    pub(super) changed_heads: DisjointRanges,
    /// The `Entry::head` ranges of entries that stop being maps, so that merge keys can no longer refer to their anchors.
    pub(super) former_maps: DisjointRanges,
}

impl<'a> Editor<'a> {
    pub(super) fn new(source: &'a Source<'a>, style: Style) -> Self {
        Self {
            source,
            style,
            splices: Vec::new(),
            removed: DisjointRanges::default(),
            changed_heads: DisjointRanges::default(),
            former_maps: DisjointRanges::default(),
        }
    }

    pub(super) fn splice(&mut self, range: Range<usize>, text: impl AsRef<str>) {
        self.removed.insert(&range);
        self.splices.push((range, text.as_ref().replace('\n', self.style.newline)));
    }

    pub(super) fn has_comment(&self, range: Range<usize>) -> bool {
        self.source.text[range.clone()] != self.source.without_comments[range]
    }

    pub(super) fn rename_key(&mut self, key: &Key, name: &str) {
        let old = &self.source.text[key.range.clone()];
        self.splice(key.range.clone(), self.style.quote_like(old, name, true));
    }

    /// Replaces the value of an entry, preserving its key, anchor and trailing comment.
    pub(super) fn replace_value(&mut self, parent: &Node, entry: &Entry, value: &Value) {
        self.print_at(entry, value, &self.print_context(parent, entry, value));
    }

    /// Prints the value of an entry again, with each of its entries on a line of its own.
    pub(super) fn expand_value(&mut self, parent: &Node, entry: &Entry, value: &Value) {
        let place = self.print_context(parent, entry, value);
        self.print_at(entry, value, &PrintContext { layout: Layout::Expanded, ..place });
    }

    fn print_at(&mut self, entry: &Entry, value: &Value, place: &PrintContext) {
        let source = self.source;
        let range = entry.value.range.clone();
        let head_end = entry.head.end;
        if let Some(tag) = &entry.tag {
            // The tag applies to the old value, so remove it now and replace the value in the next pass.
            return self.splice(tag.start..self.skip_spaces(tag.end), "");
        }
        let old_text = &source.text[range.clone()];
        let new_text = match value {
            Value::String(text) => print_block_scalar(old_text, text)
                .unwrap_or_else(|| self.style.quote_like(old_text, text, place.in_flow)),
            _ => self.style.print_value(entry.name(), value, place),
        };
        let head_line_end = source.line_end(head_end);
        let is_block = new_text.starts_with('\n');
        if range.start > head_line_end && (is_block || entry.value.kind == Kind::Block) {
            self.splice(self.extend_to_lines(range), if is_block { &new_text } else { "" });
            if !is_block {
                self.splice(head_end..head_end, format!(" {new_text}"));
            }
        } else if is_block && entry.head.len() == 1 {
            // A collection starts on the line of its dash.
            self.splice(head_end..range.end, format!(" {}", new_text.trim_start()));
        } else if is_block {
            let end = source.line_end(range.end);
            self.splice(head_end..end, format!("{}{new_text}", &source.text[range.end..end]));
        } else {
            let space = if range.is_empty() { " " } else { "" };
            self.splice(range, format!("{space}{new_text}"));
        }
    }

    /// Inserts `entries` into `parent`, starting at `index`. List items have no key.
    pub(super) fn insert(
        &mut self,
        parent: &Node,
        index: usize,
        entries: &[(Option<&str>, &Value)],
    ) {
        let (key, value) = entries[0];
        let Some(neighbour) = parent.entries.get(index.saturating_sub(1)) else {
            return self.insert_into_empty(parent, key, value);
        };
        let context = self.print_context(parent, neighbour, value);
        let start = neighbour.head.start;
        let indent = &context.indent;
        let separator = match context.layout {
            Layout::Inline => format!(",{}", self.style.separator_space),
            _ if context.in_flow => format!(",\n{indent}"),
            _ if self.uses_blank_lines(parent, index) => format!("\n\n{indent}"),
            _ => format!("\n{indent}"),
        };
        let printed =
            entries.iter().map(|(key, value)| self.style.print_entry(*key, value, &context));
        let new_text = printed.collect::<Vec<_>>().join(&separator);
        if index > 0 && context.in_flow {
            self.insert_in_flow(neighbour, &new_text, &context);
        } else if index > 0 {
            let offset = self.nested_comments_end(neighbour);
            self.splice(offset..offset, separator + &new_text);
        } else if self.source.starts_line(start) {
            let offset = self.leading_comments_start(start);
            self.splice(offset..offset, format!("{indent}{new_text}{}\n", separator.trim_end()));
        } else {
            self.splice(start..start, new_text + &separator);
        }
    }

    /// Inserts the first entry between brackets that contain only comments.
    fn insert_into_empty(&mut self, parent: &Node, key: Option<&str>, value: &Value) {
        let closing_bracket = parent.range.end - 1;
        let new_text = self.style.print_inline_entry(key, value);
        if self.source.starts_line(closing_bracket) {
            let at = self.source.line_start(closing_bracket);
            let indent = self.source.indentation(closing_bracket);
            self.splice(at..at, format!("{indent}{}{new_text}\n", self.style.indent));
        } else {
            self.splice(closing_bracket..closing_bracket, new_text);
        }
    }

    fn insert_in_flow(&mut self, previous: &Entry, new_text: &str, place: &PrintContext) {
        let end = previous.value.range.end;
        let comma = self.comma_after(previous);
        let previous_end = comma.map_or(end, |comma| comma + 1);
        if place.layout == Layout::Inline || !self.source.ends_line(previous_end) {
            return self.splice(end..end, format!(",{}{new_text}", self.style.separator_space));
        }
        let (previous_comma, trailing_comma) = if comma.is_some() { ("", ",") } else { (",", "") };
        let at = self.source.line_end(previous_end);
        self.splice(end..end, previous_comma);
        self.splice(at..at, format!("\n{}{new_text}{trailing_comma}", place.indent));
    }

    /// Removes an entry. It must not be the only entry of a block collection.
    pub(super) fn remove(&mut self, parent: &Node, index: usize) {
        let source = self.source;
        let entry = &parent.entries[index];
        let Range { start, mut end } = entry.range();
        if parent.kind == Kind::Block {
            return self.remove_from_block(start..end);
        }
        if parent.entries.len() == 1 && !self.has_comment(parent.range.clone()) {
            return self.splice(parent.range.start + 1..parent.range.end - 1, "");
        }
        let trailing_comma = self.comma_after(entry);
        match trailing_comma.or_else(|| self.comma_after(parent.entries[..index].last()?)) {
            Some(comma) if (end..source.line_end(end)).contains(&comma) => end = comma + 1,
            Some(comma) => self.splice(comma..comma + 1, ""),
            None => {}
        }
        let range = match (source.starts_line(start), source.ends_line(end)) {
            (true, true) => self.extend_to_lines(start..end),
            (false, ends_line) if ends_line || trailing_comma.is_none() => {
                source.text[..start].trim_end().len()..end
            }
            _ => start..self.skip_spaces(end),
        };
        self.splice(range, "");
    }

    /// Removes an entry, but leaves its comments in its place.
    pub(super) fn remove_keeping_comments(&mut self, parent: &Node, index: usize) {
        let source = self.source;
        let entry = &parent.entries[index];
        let start = entry.head.start;
        let Some(tail) = self.rest_of_line(entry).filter(|tail| self.has_comment(start..tail.end))
        else {
            return self.remove(parent, index);
        };
        let lines = source.text[start..tail.end]
            .lines()
            .zip(source.without_comments[start..tail.end].lines());
        let comments = lines.map(|(text, code)| text[code.trim_end().len()..].trim());
        let comments: Vec<_> = comments.filter(|comment| !comment.is_empty()).collect();
        let separator = format!("\n{}", " ".repeat(source.column(start)));
        self.splice(start..tail.end, comments.join(&separator));
    }

    /// Overwrites the list item `to` with the item `from`, including leading and trailing comments.
    pub(super) fn move_item(&mut self, from: &[Range<usize>; 3], to: &[Range<usize>; 3]) {
        for (from, to) in from.iter().zip(to) {
            let text = self.source.text[from.clone()].replace("\r\n", "\n");
            self.splice(to.clone(), text);
        }
    }

    /// Returns the ranges of an entry's leading comments, the entry itself and the rest of its line. Returns `None` if it shares a line with another
    /// entry.
    pub(super) fn entry_line_ranges(&self, entry: &Entry) -> Option<[Range<usize>; 3]> {
        let start = entry.head.start;
        let tail = self.rest_of_line(entry).filter(|_| self.source.starts_line(start))?;
        let leading_comments = self.leading_comments_start(start)..self.source.line_start(start);
        Some([leading_comments, entry.range(), tail])
    }

    /// Returns the rest of an entry's last line, after any comma, provided that it is blank or a comment.
    pub(super) fn rest_of_line(&self, entry: &Entry) -> Option<Range<usize>> {
        let end = entry.value.range.end;
        let line_end = self.source.line_end(entry.value.range.end);
        let start = self.comma_after(entry).map_or(end, |comma| comma + 1);
        (start <= line_end && self.source.ends_line(start)).then_some(start..line_end)
    }

    fn remove_from_block(&mut self, range: Range<usize>) {
        let text = self.source.text;
        if self.source.line_start(range.start) == 0 || !self.source.starts_line(range.start) {
            // Move the next line up, to the start of the text or to just after the dash.
            let rest = text[self.source.line_end(range.end)..].trim_start();
            return self.splice(range.start..text.len() - rest.len(), "");
        }
        let mut lines = self.extend_to_lines(range);
        let newline = self.style.newline;
        let rest = &text[lines.end..];
        // Keep one of the blank lines around the entry.
        if text[..lines.start].ends_with(newline)
            && (rest == newline || rest.starts_with(&newline.repeat(2)))
        {
            lines.start -= newline.len();
        }
        self.splice(lines, "");
    }

    /// Chooses the indentation and layout for a value that replaces `entry` or is inserted next to it.
    fn print_context(&self, parent: &Node, entry: &Entry, value: &Value) -> PrintContext {
        let source = self.source;
        let start = entry.head.start;
        let in_flow = parent.kind == Kind::Flow;
        let mut siblings = std::iter::once(entry).chain(parent.entries.iter().rev());
        let is_table = parent.range == source.root.range
            && children(value).iter().any(|(_, row)| row.is_object());
        let layout = match siblings.find(|sibling| sibling.value.is_map()) {
            _ if in_flow && !source.starts_line(start) => Layout::Inline,
            Some(sibling) if source.is_expanded(&sibling.value) => Layout::Expanded,
            _ if is_table => Layout::Expanded,
            _ => Layout::Fit,
        };
        let indent = if in_flow {
            source.indentation(start).to_owned()
        } else {
            " ".repeat(source.column(start))
        };
        PrintContext { indent, in_flow, layout }
    }

    /// Extends `range` to whole lines, including the preceding line break.
    fn extend_to_lines(&self, range: Range<usize>) -> Range<usize> {
        let before = &self.source.text[..self.source.line_start(range.start)];
        let before = before.strip_suffix('\n').unwrap_or(before);
        before.trim_end_matches('\r').len()..self.source.line_end(range.end)
    }

    fn skip_spaces(&self, offset: usize) -> usize {
        self.source.text.len() - self.source.text[offset..].trim_start_matches(' ').len()
    }

    fn comma_after(&self, entry: &Entry) -> Option<usize> {
        let rest = self.source.without_comments[entry.value.range.end..].trim_start();
        rest.starts_with(',').then(|| self.source.without_comments.len() - rest.len())
    }

    fn is_comment_line(&self, start: usize) -> bool {
        self.source.ends_line(start) && self.has_comment(start..self.source.line_end(start))
    }

    /// Returns the start of the comment lines directly above `offset`, or the start of its line if there are none.
    fn leading_comments_start(&self, offset: usize) -> usize {
        let mut start = self.source.line_start(offset);
        while start > 0 && self.is_comment_line(self.source.line_start(start - 1)) {
            start = self.source.line_start(start - 1);
        }
        start
    }

    /// The end of the last line of an entry, including the comment lines that are indented below it.
    fn nested_comments_end(&self, entry: &Entry) -> usize {
        let source = self.source;
        let mut end = source.line_end(entry.value.range.end);
        while let Some(next) = source.text[end..].find('\n').map(|length| end + length + 1)
            && self.is_comment_line(next)
            && source.indentation(next).len() > source.column(entry.head.start)
        {
            end = source.line_end(next);
        }
        end
    }

    /// True if a blank line separates the two entries before an index.
    fn uses_blank_lines(&self, parent: &Node, index: usize) -> bool {
        let [.., first, second] = &parent.entries[..index] else {
            return false;
        };
        let gap = &self.source.text[first.value.range.end..second.head.start];
        gap.contains(&self.style.newline.repeat(2))
    }
}
