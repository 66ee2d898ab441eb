//! Decides which entries to replace, rename, insert and remove.

use serde_json::{Map, Value};

use super::align::{approx_equal, detect_renames, match_old_indices, reorder_moves};
use super::print::{children, in_print_order, section_rank};
use super::splice::{Editor, Splice};
use super::style::Style;
use super::syntax::{Entry, Kind, Node, Source};

const MERGE_KEY: &str = "<<";

/// A placeholder for an alias whose anchor was removed. A later pass replaces it with the full value.
const ALIAS_PLACEHOLDER: &str = "{}";

/// Returns edits that bring the text closer to `target`. The edits never overlap, because a pass makes one kind of change to a collection: it adds
/// entries, removes entries, renames keys or edits values.
pub(super) fn next_pass(
    source: &Source<'_>,
    style: Style,
    current: &Value,
    target: &Value,
) -> Vec<Splice> {
    let mut editor = Editor::new(source, style);
    if let (Value::Object(old), Value::Object(new)) = (current, target) {
        update_map(&mut editor, &source.root, old, new);
    }
    for (anchor, alias) in &source.aliases {
        let is_anchor_gone =
            editor.removed.contains(*anchor) || editor.former_maps.contains(*anchor);
        if is_anchor_gone && !editor.removed.contains(alias.start) {
            editor.splice(alias.clone(), ALIAS_PLACEHOLDER);
        }
    }
    editor.splices
}

fn update_entry(editor: &mut Editor<'_>, parent: &Node, entry: &Entry, old: &Value, new: &Value) {
    if approx_equal(old, new) {
        return;
    }
    editor.changed_heads.insert(&entry.head);
    // Skip an entry whose anchor changes in this pass, because that change may already give it the right value.
    if !inherits_change(editor, &entry.value) {
        update_value(editor, parent, entry, old, new);
    }
}

/// True if a value is an alias of an anchor that this pass changes or removes, or merges such an anchor.
fn inherits_change(editor: &Editor<'_>, node: &Node) -> bool {
    let range = match node.key_index(MERGE_KEY) {
        Some(index) => &node.entries[index].value.range,
        None if node.kind == Kind::Alias => &node.range,
        None => return false,
    };
    let mut aliases = editor.source.aliases_in(range).iter();
    aliases.any(|(anchor, _)| {
        editor.changed_heads.contains(*anchor) || editor.removed.contains(*anchor)
    })
}

fn update_value(editor: &mut Editor<'_>, parent: &Node, entry: &Entry, old: &Value, new: &Value) {
    let node = &entry.value;
    if old.is_object() && !new.is_object() {
        editor.former_maps.insert(&entry.head);
    }
    let has_content = match node.kind {
        Kind::Block => !children(new).is_empty(),
        Kind::Flow => !node.entries.is_empty() || editor.has_comment(node.range.clone()),
        Kind::Scalar | Kind::Alias => false,
    };
    match (old, new) {
        (Value::Object(old), Value::Object(new)) if has_content => {
            update_map(editor, node, old, new);
        }
        (Value::Array(old), Value::Array(new)) if has_content => {
            update_list(editor, node, old, new);
        }
        (Value::Object(old), Value::Object(new))
            if node.kind == Kind::Alias && can_use_merge_key(old, new) =>
        {
            let alias = &editor.source.text[node.range.clone()];
            let padding = editor.style.brace_padding;
            editor
                .splice(node.range.clone(), format!("{{{padding}{MERGE_KEY}: {alias}{padding}}}"));
        }
        _ => editor.replace_value(parent, entry, new),
    }
}

/// Returns true if `new` can be written as a merge of `old` plus overrides.
fn can_use_merge_key(old: &Map<String, Value>, new: &Map<String, Value>) -> bool {
    old.keys().all(|key| new.contains_key(key))
        && old.iter().any(|(key, old)| approx_equal(old, &new[key]))
}

fn update_map(
    editor: &mut Editor<'_>,
    node: &Node,
    old: &Map<String, Value>,
    new: &Map<String, Value>,
) {
    let prior_splice_count = editor.splices.len();
    for (from, to) in detect_renames(old, new) {
        if let Some(key) = node.key_index(from).and_then(|index| node.entries[index].key.as_ref()) {
            editor.rename_key(key, to);
        }
    }
    if editor.splices.len() > prior_splice_count {
        return;
    }
    let is_inherited = |key: &str| node.key_index(key).is_none();
    let removed_keys: Vec<_> = old.keys().filter(|key| !new.contains_key(*key)).collect();
    // An inherited key cannot be deleted on its own. Remove the merge key instead; a later pass writes out the remaining inherited keys.
    let obsolete_merge = node.key_index(MERGE_KEY).filter(|index| {
        let merge_text = &editor.source.text[node.entries[*index].value.range.clone()];
        merge_text == ALIAS_PLACEHOLDER || removed_keys.iter().any(|key| is_inherited(key))
    });
    let needs_entry = |(key, value): &(&str, &Value)| {
        is_inherited(key)
            && (obsolete_merge.is_some()
                || !old.get(*key).is_some_and(|old| approx_equal(old, value)))
    };
    let new_entries: Vec<_> = in_print_order(new)
        .into_iter()
        .filter(needs_entry)
        .map(|(key, value)| (Some(key), value))
        .collect();
    // A block map cannot be empty, so keep its only entry until the new entries are inserted.
    if let Some(index) = obsolete_merge.filter(|_| node.entries.len() > 1 || new_entries.is_empty())
    {
        editor.remove_keeping_comments(node, index);
    } else if let [(Some(key), _), ..] = new_entries[..] {
        if node.range == editor.source.root.range {
            editor.insert(node, section_index(node, key), &new_entries[..1]);
        } else {
            editor.insert(node, node.entries.len(), &new_entries);
        }
    } else if removed_keys.is_empty() {
        for entry in &node.entries {
            if let Some((old, new)) = entry.name().and_then(|key| old.get(key).zip(new.get(key))) {
                update_entry(editor, node, entry, old, new);
            }
        }
    } else {
        remove_every_other(
            editor,
            node,
            removed_keys.iter().filter_map(|key| node.key_index(key)).collect(),
        );
    }
}

/// Removes every second entry of `indices`. Adjacent entries share commas and blank lines, so the rest wait for a later pass.
fn remove_every_other(editor: &mut Editor<'_>, node: &Node, mut indices: Vec<usize>) {
    indices.sort_unstable();
    for index in indices.into_iter().step_by(2) {
        editor.remove(node, index);
    }
}

/// Returns the index at which to insert the top-level section `key`: directly after the section that usually precedes it.
fn section_index(node: &Node, key: &str) -> usize {
    let ranks = node.entries.iter().map(|entry| section_rank(entry.name().unwrap_or_default()));
    let preceding_sections = ranks.zip(1..).filter(|(rank, _)| *rank <= section_rank(key));
    preceding_sections.max().map_or(node.entries.len(), |(_, index)| index)
}

fn update_list(editor: &mut Editor<'_>, node: &Node, old: &[Value], new: &[Value]) {
    if node.entries.len() != old.len() {
        return;
    }
    let origins = match_old_indices(old, new);
    let prior_splice_count = editor.splices.len();
    if editor.has_comment(node.range.start..editor.source.line_end(node.range.end)) {
        reorder(editor, node, old, new);
    }
    if editor.splices.len() > prior_splice_count {
        return;
    }
    if let Some(first_new_index) = origins.iter().position(Option::is_none) {
        let previous_origin = origins[..first_new_index].last().copied().flatten();
        let new_items = new
            .iter()
            .zip(&origins)
            .skip(first_new_index)
            .take_while(|(_, origin)| origin.is_none());
        let items: Vec<_> = new_items.map(|(item, _)| (None, item)).collect();
        editor.insert(node, previous_origin.map_or(0, |index| index + 1), &items);
    } else if old.len() > new.len() {
        let is_removed = |index: &usize| origins.binary_search(&Some(*index)).is_err();
        remove_every_other(editor, node, (0..old.len()).filter(is_removed).collect());
    } else {
        for (entry, (old, new)) in node.entries.iter().zip(old.iter().zip(new)) {
            update_entry(editor, node, entry, old, new);
        }
    }
}

/// Moves the unchanged items of a list into their new order, so that each keeps its comments.
fn reorder(editor: &mut Editor<'_>, node: &Node, old: &[Value], new: &[Value]) {
    let moves = reorder_moves(old, new);
    // An alias must stay below its anchor.
    let has_anchor = editor.source.without_comments[node.range.clone()].contains('&')
        && !editor.source.aliases.is_empty();
    if moves.is_empty() || has_anchor {
        return;
    }
    let lines = node.entries.iter().map(|entry| editor.entry_line_ranges(entry));
    if let Some(lines) = lines.collect::<Option<Vec<_>>>() {
        for (from, to) in moves {
            editor.move_item(&lines[from], &lines[to]);
        }
    }
}
