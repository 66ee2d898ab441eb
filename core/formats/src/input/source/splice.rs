//! Turns the change of one entry into replacements of byte ranges.

use std::collections::BTreeMap;
use std::ops::Range;

use serde_json::Value;

use super::print::{Layout, Place, block_scalar, children};
use super::style::Style;
use super::syntax::{Entry, Key, Kind, Node, Source};

/// A byte range and its new text.
pub(super) type Splice = (Range<usize>, String);

/// The edited text, or `None` if two ranges overlap.
pub(super) fn apply(text: &str, mut splices: Vec<Splice>) -> Option<String> {
    splices.sort_by_key(|(range, _)| (range.start, range.end));
    let (mut edited, mut copied) = (String::new(), 0);
    for (range, new) in splices {
        edited.extend([text.get(copied..range.start)?, &new]);
        copied = range.end;
    }
    Some(edited + &text[copied..])
}

/// Byte ranges that do not overlap.
#[derive(Default)]
pub(super) struct Ranges(BTreeMap<usize, usize>);

impl Ranges {
    pub(super) fn insert(&mut self, range: &Range<usize>) {
        if !range.is_empty() {
            self.0.insert(range.start, range.end);
        }
    }

    pub(super) fn contains(&self, at: usize) -> bool {
        let before = self.0.range(..=at).next_back();
        before.is_some_and(|(_, end)| at < *end)
    }
}

/// Collects the splices of one pass.
pub(super) struct Editor<'a> {
    pub(super) source: &'a Source<'a>,
    pub(super) style: Style,
    pub(super) splices: Vec<Splice>,
    /// The text that the splices replace.
    pub(super) removed: Ranges,
    /// The heads of the entries whose value changes in this pass or the next.
    pub(super) changed: Ranges,
    /// The heads of the entries that stop being maps. A merge key can no longer refer to their anchors.
    pub(super) former_maps: Ranges,
}

impl<'a> Editor<'a> {
    pub(super) fn new(source: &'a Source<'a>, style: Style) -> Self {
        Self {
            source,
            style,
            splices: Vec::new(),
            removed: Ranges::default(),
            changed: Ranges::default(),
            former_maps: Ranges::default(),
        }
    }

    pub(super) fn splice(&mut self, range: Range<usize>, text: impl AsRef<str>) {
        self.removed.insert(&range);
        self.splices
            .push((range, text.as_ref().replace('\n', self.style.newline)));
    }

    pub(super) fn has_comment(&self, range: Range<usize>) -> bool {
        self.source.text[range.clone()] != self.source.code[range]
    }

    pub(super) fn rename(&mut self, key: &Key, name: &str) {
        let old = &self.source.text[key.range.clone()];
        self.splice(key.range.clone(), self.style.string_like(old, name, true));
    }

    /// Replaces the value of an entry. Its key, anchor and trailing comment stay.
    pub(super) fn replace(&mut self, parent: &Node, entry: &Entry, value: &Value) {
        let (source, range, head) = (self.source, entry.value.range.clone(), entry.head.end);
        if let Some(tag) = &entry.tag {
            // The tag describes the old value. The next pass replaces the value.
            return self.splice(tag.start..self.after_spaces(tag.end), "");
        }
        let (old, place) = (
            &source.text[range.clone()],
            self.place(parent, entry, value),
        );
        let new = match value {
            Value::String(text) => block_scalar(old, text)
                .unwrap_or_else(|| self.style.string_like(old, text, place.in_flow)),
            _ => self.style.value(entry.name(), value, &place),
        };
        let (head_line, is_block) = (source.line_end(head), new.starts_with('\n'));
        if range.start > head_line && (is_block || entry.value.kind == Kind::Block) {
            self.splice(self.lines(range), if is_block { &new } else { "" });
            if !is_block {
                self.splice(head..head, format!(" {new}"));
            }
        } else if is_block && entry.head.len() == 1 {
            // A collection starts on the line of its dash.
            self.splice(head..range.end, format!(" {}", new.trim_start()));
        } else if is_block {
            let end = source.line_end(range.end);
            self.splice(head..end, format!("{}{new}", &source.text[range.end..end]));
        } else {
            let space = if range.is_empty() { " " } else { "" };
            self.splice(range, format!("{space}{new}"));
        }
    }

    /// Inserts entries, each with its key if it has one, so that the first gets this index.
    pub(super) fn insert(
        &mut self,
        parent: &Node,
        index: usize,
        entries: &[(Option<&str>, &Value)],
    ) {
        let (key, value) = entries[0];
        let Some(neighbour) = parent.entries.get(index.saturating_sub(1)) else {
            return self.insert_only(parent, key, value);
        };
        let place = self.place(parent, neighbour, value);
        let (start, indent) = (neighbour.head.start, &place.indent);
        let separator = match place.layout {
            Layout::Inline => format!(",{}", self.style.space),
            _ if place.in_flow => format!(",\n{indent}"),
            _ if self.is_spaced(parent, index) => format!("\n\n{indent}"),
            _ => format!("\n{indent}"),
        };
        let printed = entries
            .iter()
            .map(|(key, value)| self.style.entry(*key, value, &place));
        let new = printed.collect::<Vec<_>>().join(&separator);
        if index > 0 && place.in_flow {
            self.insert_in_flow(neighbour, &new, &place);
        } else if index > 0 {
            let at = self.after_nested_comments(neighbour);
            self.splice(at..at, separator + &new);
        } else if self.source.starts_line(start) {
            let at = self.before_comments(start);
            self.splice(at..at, format!("{indent}{new}{}\n", separator.trim_end()));
        } else {
            self.splice(start..start, new + &separator);
        }
    }

    /// Inserts the first entry between brackets that contain only comments.
    fn insert_only(&mut self, parent: &Node, key: Option<&str>, value: &Value) {
        let close = parent.range.end - 1;
        let new = self.style.inline_entry(key, value);
        if self.source.starts_line(close) {
            let (at, indent) = (
                self.source.line_start(close),
                self.source.indentation(close),
            );
            self.splice(at..at, format!("{indent}{}{new}\n", self.style.indent));
        } else {
            self.splice(close..close, new);
        }
    }

    fn insert_in_flow(&mut self, previous: &Entry, new: &str, place: &Place) {
        let (end, comma) = (previous.value.range.end, self.comma_after(previous));
        let after = comma.map_or(end, |comma| comma + 1);
        if place.layout == Layout::Inline || !self.source.ends_line(after) {
            return self.splice(end..end, format!(",{}{new}", self.style.space));
        }
        let (previous_comma, added) = if comma.is_some() {
            ("", ",")
        } else {
            (",", "")
        };
        let at = self.source.line_end(after);
        self.splice(end..end, previous_comma);
        self.splice(at..at, format!("\n{}{new}{added}", place.indent));
    }

    /// Removes an entry, which must not be the only one of a block collection.
    pub(super) fn remove(&mut self, parent: &Node, index: usize) {
        let (source, entry) = (self.source, &parent.entries[index]);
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
            (true, true) => self.lines(start..end),
            (false, ends_line) if ends_line || trailing_comma.is_none() => {
                source.text[..start].trim_end().len()..end
            }
            _ => start..self.after_spaces(end),
        };
        self.splice(range, "");
    }

    /// Removes an entry, but leaves its comments in its place.
    pub(super) fn remove_keeping_comments(&mut self, parent: &Node, index: usize) {
        let (source, entry) = (self.source, &parent.entries[index]);
        let start = entry.head.start;
        let Some(tail) = self
            .tail(entry)
            .filter(|tail| self.has_comment(start..tail.end))
        else {
            return self.remove(parent, index);
        };
        let lines = source.text[start..tail.end]
            .lines()
            .zip(source.code[start..tail.end].lines());
        let comments = lines.map(|(text, code)| text[code.trim_end().len()..].trim());
        let comments: Vec<_> = comments.filter(|comment| !comment.is_empty()).collect();
        let separator = format!("\n{}", " ".repeat(source.column(start)));
        self.splice(start..tail.end, comments.join(&separator));
    }

    /// Puts the item `from` of a list in the place of the item `to`, with the comments above and behind it.
    pub(super) fn move_item(&mut self, from: &[Range<usize>; 3], to: &[Range<usize>; 3]) {
        for (from, to) in from.iter().zip(to) {
            let text = self.source.text[from.clone()].replace("\r\n", "\n");
            self.splice(to.clone(), text);
        }
    }

    /// The comment lines above an entry, the entry and its tail, if it shares no line with another entry.
    pub(super) fn own_lines(&self, entry: &Entry) -> Option<[Range<usize>; 3]> {
        let start = entry.head.start;
        let tail = self
            .tail(entry)
            .filter(|_| self.source.starts_line(start))?;
        let above = self.before_comments(start)..self.source.line_start(start);
        Some([above, entry.range(), tail])
    }

    /// The rest of the last line of an entry, after its comma, if that is at most a comment.
    pub(super) fn tail(&self, entry: &Entry) -> Option<Range<usize>> {
        let (end, line_end) = (
            entry.value.range.end,
            self.source.line_end(entry.value.range.end),
        );
        let start = self.comma_after(entry).map_or(end, |comma| comma + 1);
        (start <= line_end && self.source.ends_line(start)).then_some(start..line_end)
    }

    fn remove_from_block(&mut self, range: Range<usize>) {
        let text = self.source.text;
        if self.source.line_start(range.start) == 0 || !self.source.starts_line(range.start) {
            // The next line moves up, to the start of the text or behind the dash.
            let rest = text[self.source.line_end(range.end)..].trim_start();
            return self.splice(range.start..text.len() - rest.len(), "");
        }
        let (mut lines, newline) = (self.lines(range), self.style.newline);
        let rest = &text[lines.end..];
        // Keep one of the blank lines around the entry.
        if text[..lines.start].ends_with(newline)
            && (rest == newline || rest.starts_with(&newline.repeat(2)))
        {
            lines.start -= newline.len();
        }
        self.splice(lines, "");
    }

    /// Where and how a value is printed in the position of an entry, or next to it.
    fn place(&self, parent: &Node, entry: &Entry, value: &Value) -> Place {
        let (source, start) = (self.source, entry.head.start);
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
        Place {
            indent,
            in_flow,
            layout,
        }
    }

    /// The whole lines of a range, with the line break before them.
    fn lines(&self, range: Range<usize>) -> Range<usize> {
        let before = &self.source.text[..self.source.line_start(range.start)];
        let before = before.strip_suffix('\n').unwrap_or(before);
        before.trim_end_matches('\r').len()..self.source.line_end(range.end)
    }

    fn after_spaces(&self, at: usize) -> usize {
        self.source.text.len() - self.source.text[at..].trim_start_matches(' ').len()
    }

    fn comma_after(&self, entry: &Entry) -> Option<usize> {
        let rest = self.source.code[entry.value.range.end..].trim_start();
        rest.starts_with(',')
            .then(|| self.source.code.len() - rest.len())
    }

    fn is_comment_line(&self, start: usize) -> bool {
        self.source.ends_line(start) && self.has_comment(start..self.source.line_end(start))
    }

    /// The start of the comment lines directly above an offset, or else of its own line.
    fn before_comments(&self, at: usize) -> usize {
        let mut start = self.source.line_start(at);
        while start > 0 && self.is_comment_line(self.source.line_start(start - 1)) {
            start = self.source.line_start(start - 1);
        }
        start
    }

    /// The end of the last line of an entry, including the comment lines that are indented below it.
    fn after_nested_comments(&self, entry: &Entry) -> usize {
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
    fn is_spaced(&self, parent: &Node, index: usize) -> bool {
        let [.., first, second] = &parent.entries[..index] else {
            return false;
        };
        let gap = &self.source.text[first.value.range.end..second.head.start];
        gap.contains(&self.style.newline.repeat(2))
    }
}
