//! Keeps each comment with its item. An edit of the text may drop a comment or leave it behind, so this repairs the result.

use std::ops::Range;

use serde_json::Value;

use super::moves::{Moves, Path};
use super::splice::{self, Editor, Splice};
use super::style::Style;
use super::syntax::{Entry, Kind, Node, Source};

/// Each pass expands one more level of brackets.
const MAX_PASSES: usize = 16;

#[derive(Clone)]
struct Comment {
    text: String,
    /// Its bytes with the white space before them. A comment on a line of its own includes the preceding line break.
    range: Range<usize>,
    is_trailing: bool,
    /// The item that it describes. A comment above a blank line or at the top of the text has none.
    owner: Option<Path>,
}

/// An entry with its place in the scenario.
struct Located<'a> {
    path: Path,
    parent: &'a Node,
    entry: &'a Entry,
}

/// Returns `edited` with each comment of `original` at its item, and without those whose items are gone. `values` are those of the two texts.
pub(super) fn follow_items(original: &str, edited: &str, values: [&Value; 2]) -> Option<String> {
    let source = Source::parse(original)?;
    let (style, moves) = (Style::infer(&source), Moves::between(values[0], values[1]));
    let (mut wanted, mut gone) = (Vec::new(), Vec::new());
    for comment in comments(&source) {
        // A merge key is no item.
        match comment.owner.as_ref().filter(|path| value_at(values[0], path).is_some()) {
            None => wanted.push(Comment { owner: None, ..comment }),
            Some(path) => match moves.destination(path) {
                None => gone.push(comment.text),
                owner => wanted.push(Comment { owner, ..comment }),
            },
        }
    }
    let mut text = edited.to_owned();
    for _ in 0..MAX_PASSES {
        let source = Source::parse(&text)?;
        let (missing, strays) = compare(&wanted, comments(&source));
        let mut editor = Editor::new(&source, style);
        let is_known = |stray: &&Comment| {
            gone.contains(&stray.text) || missing.iter().any(|other| other.text == stray.text)
        };
        strays.iter().filter(is_known).for_each(|stray| editor.splice(stray.range.clone(), ""));
        let entries = located(&source.root, &[]);
        if editor.splices.is_empty() {
            make_room(&mut editor, &entries, &missing, values[1]);
        }
        if editor.splices.is_empty() {
            return splice::apply(&text, insertions(&source, style, &entries, &missing));
        }
        text = splice::apply(&text, editor.splices)?;
    }
    None
}

fn value_at<'a>(root: &'a Value, path: &Path) -> Option<&'a Value> {
    path.iter().try_fold(root, |value, key| {
        value.get(key).or_else(|| value.get(key.parse::<usize>().ok()?))
    })
}

/// The wanted comments that are not at their items, and the found comments that are not wanted where they are.
fn compare(wanted: &[Comment], mut found: Vec<Comment>) -> (Vec<&Comment>, Vec<Comment>) {
    let mut take = |comment: &Comment| {
        let is_same = |other: &Comment| {
            other.text == comment.text && (comment.owner.is_none() || other.owner == comment.owner)
        };
        found.iter().position(is_same).map(|index| found.remove(index)).is_some()
    };
    let (mut owned, free): (Vec<_>, Vec<_>) = wanted.iter().partition(|it| it.owner.is_some());
    owned.retain(|comment| !take(comment));
    for comment in free {
        take(comment);
    }
    (owned, found)
}

/// The entries in the order of the text.
fn located<'a>(parent: &'a Node, path: &[String]) -> Vec<Located<'a>> {
    let mut all = Vec::new();
    for (index, entry) in parent.entries.iter().enumerate() {
        let key = entry.name().map_or_else(|| index.to_string(), str::to_owned);
        let path = [path, &[key]].concat();
        all.push(Located { path: path.clone(), parent, entry });
        all.extend(located(&entry.value, &path));
    }
    all
}

fn comments(source: &Source<'_>) -> Vec<Comment> {
    let entries = located(&source.root, &[]);
    let mut comments = Vec::new();
    let mut start = 0;
    for line in source.text.split_inclusive('\n') {
        let end = start + line.trim_end_matches(['\r', '\n']).len();
        let code_end = start + source.without_comments[start..end].trim_end().len();
        let text = source.text[code_end..end].trim();
        // The parts of a block comment cannot move apart.
        if text.starts_with('#') || text.starts_with("//") {
            let is_trailing = code_end > start;
            let from = if is_trailing { code_end } else { start.saturating_sub(1) };
            let from = from - usize::from(!is_trailing && source.text[..from].ends_with('\r'));
            let owner = owner(source, &entries, start..end, is_trailing).map(|it| it.path.clone());
            comments.push(Comment { text: text.to_owned(), range: from..end, is_trailing, owner });
        }
        start += line.len();
    }
    comments
}

/// A comment describes the item that fills its line or begins last on it, or else the item directly below it, or else the item that encloses it.
fn owner<'a>(
    source: &Source<'_>,
    entries: &'a [Located<'a>],
    line: Range<usize>,
    is_trailing: bool,
) -> Option<&'a Located<'a>> {
    let index = entries.partition_point(|it| it.entry.head.start < line.start);
    let next = entries.get(index).map(|it| (it, it.entry.head.start));
    if is_trailing {
        let on_line = entries[index..].iter().take_while(|it| it.entry.head.start < line.end);
        let last = on_line.clone().last();
        let is_whole = |it: &&Located<'_>| {
            last.is_none_or(|last| last.path.starts_with(&it.path))
                && (line.start..=line.end).contains(&it.entry.value.range.end)
        };
        let is_closed_here = |it: &&Located<'_>| it.entry.value.kind == Kind::Flow && is_whole(it);
        let closed = entries[..index].iter().find(is_closed_here);
        return closed.or_else(|| on_line.clone().find(is_whole)).or(last);
    }
    let indent = source.indentation(line.start).len();
    let is_below = |(_, start): &(_, usize)| {
        let between = &source.text[line.end..source.line_start(*start)];
        index > 0
            && source.column(*start) >= indent
            && source.without_comments[line.end..source.line_start(*start)].trim().is_empty()
            && between.lines().skip(1).all(|line| !line.trim().is_empty())
    };
    let mut above = entries[..index].iter().rev();
    let mut outer = || {
        above.find(|it| {
            source.starts_line(it.entry.head.start) && source.column(it.entry.head.start) < indent
        })
    };
    // A comment between brackets describes nothing outside them.
    let is_around = |it: &&Located<'_>| {
        it.entry.value.kind == Kind::Flow && it.entry.value.range.contains(&line.start)
    };
    let brackets = entries[..index].iter().rfind(is_around);
    let next = next.filter(|(_, at)| brackets.is_none_or(|it| it.entry.value.range.contains(at)));
    next.filter(is_below)
        .map(|(it, _)| it)
        .or_else(|| outer().filter(|it| brackets.is_none_or(|inner| inner.path == it.path)))
}

/// Spreads the outermost one-line collection around each missing comment's item over several lines.
fn make_room(editor: &mut Editor<'_>, entries: &[Located<'_>], missing: &[&Comment], root: &Value) {
    let source = editor.source;
    for Located { path, parent, entry } in entries {
        let range = &entry.value.range;
        let is_around = |it: &&Comment| {
            it.owner.as_ref().is_some_and(|item| item.len() > path.len() && item.starts_with(path))
        };
        if entry.value.kind == Kind::Flow
            && !source.is_expanded(&entry.value)
            && !editor.removed.contains(range.start)
            && !source.text[range.clone()].contains(['&', '*', '\n'])
            && missing.iter().any(is_around)
            && entry
                .value
                .entries
                .iter()
                .any(|child| child.key.is_some() || !child.value.entries.is_empty())
            && let Some(value) = value_at(root, path)
        {
            editor.expand_value(parent, entry, value);
        }
    }
}

/// A trailing comment goes above its item if that line has one already.
fn insertions(
    source: &Source<'_>,
    style: Style,
    entries: &[Located<'_>],
    missing: &[&Comment],
) -> Vec<Splice> {
    let mut splices: Vec<Splice> = Vec::new();
    for comment in missing {
        let path = comment.owner.as_deref().unwrap_or_default();
        // The item may be written as an alias or a shorthand.
        let Some(item) = entries.iter().rfind(|it| path.starts_with(&it.path)) else { continue };
        let head = item.entry.head.start;
        let [start, end] = [source.line_start(head), source.line_end(head)];
        let is_free = source.text[start..end] == source.without_comments[start..end]
            && splices.iter().all(|(range, _)| range.start != end);
        splices.push(if comment.is_trailing && is_free {
            (end..end, format!(" {}", comment.text))
        } else {
            (start..start, [source.indentation(head), &comment.text, style.newline].concat())
        });
    }
    splices
}
