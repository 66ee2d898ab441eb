//! Decides which entries to replace, rename, insert and remove.

use serde_json::{Map, Value};

use super::align::{origins, renames, same};
use super::print::{children, ordered, section_rank};
use super::splice::{Editor, Splice};
use super::style::Style;
use super::syntax::{Entry, Kind, Node, Source};

const MERGE_KEY: &str = "<<";

/// Stands in for an alias whose anchor is removed, until a later pass writes out its value.
const LOST_ALIAS: &str = "{}";

/// Edits that bring a text closer to `target`. They never overlap: in one pass, a collection either gains or loses entries,
/// or has its keys renamed, or has its values edited.
pub(super) fn next_pass(
    source: &Source<'_>,
    style: Style,
    current: &Value,
    target: &Value,
) -> Vec<Splice> {
    let mut editor = Editor {
        source,
        style,
        splices: Vec::new(),
        former_maps: Vec::new(),
    };
    if let (Value::Object(old), Value::Object(new)) = (current, target) {
        update_map(&mut editor, &source.root, old, new);
    }
    for (anchor, alias) in &source.aliases {
        let is_lost =
            editor.removes(*anchor) || editor.former_maps.iter().any(|head| head.contains(anchor));
        if is_lost && !editor.removes(alias.start) {
            editor.splice(alias.clone(), LOST_ALIAS);
        }
    }
    editor.splices
}

fn update_entry(editor: &mut Editor<'_>, parent: &Node, entry: &Entry, old: &Value, new: &Value) {
    let node = &entry.value;
    let inherits = node.kind == Kind::Alias || node.position(MERGE_KEY).is_some();
    // An earlier edit of this pass may change the anchor, and give this entry the right value.
    if same(old, new) || inherits && !editor.splices.is_empty() {
        return;
    }
    if old.is_object() && !new.is_object() {
        editor.former_maps.push(entry.head.clone());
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
            if node.kind == Kind::Alias && extends(old, new) =>
        {
            let (alias, pad) = (
                &editor.source.text[node.range.clone()],
                editor.style.padding,
            );
            editor.splice(
                node.range.clone(),
                format!("{{{pad}{MERGE_KEY}: {alias}{pad}}}"),
            );
        }
        _ => editor.replace(parent, entry, new),
    }
}

/// True if a merge key with some overrides can turn one map into the other.
fn extends(old: &Map<String, Value>, new: &Map<String, Value>) -> bool {
    old.keys().all(|key| new.contains_key(key)) && old.iter().any(|(key, old)| same(old, &new[key]))
}

fn update_map(
    editor: &mut Editor<'_>,
    node: &Node,
    old: &Map<String, Value>,
    new: &Map<String, Value>,
) {
    let pending = editor.splices.len();
    for (from, to) in renames(old, new) {
        if let Some(key) = node
            .position(from)
            .and_then(|index| node.entries[index].key.as_ref())
        {
            editor.rename(key, to);
        }
    }
    if editor.splices.len() > pending {
        return;
    }
    let is_inherited = |key: &str| node.position(key).is_none();
    let removed: Vec<_> = old.keys().filter(|key| !new.contains_key(*key)).collect();
    // A merge key cannot drop an inherited key, so it is removed, and a later pass writes out the other inherited keys.
    let obsolete_merge = node.position(MERGE_KEY).filter(|index| {
        let merged = &editor.source.text[node.entries[*index].value.range.clone()];
        merged == LOST_ALIAS || removed.iter().any(|key| is_inherited(key))
    });
    let is_needed = |(key, value): &(&str, &Value)| {
        is_inherited(key)
            && (obsolete_merge.is_some() || !old.get(*key).is_some_and(|old| same(old, value)))
    };
    let added: Vec<_> = ordered(new)
        .into_iter()
        .filter(is_needed)
        .map(|(key, value)| (Some(key), value))
        .collect();
    // A block map cannot be empty, so its only entry stays until it has others.
    if let Some(index) = obsolete_merge.filter(|_| node.entries.len() > 1 || added.is_empty()) {
        editor.remove(node, index);
    } else if let [(Some(key), _), ..] = added[..] {
        if node.range == editor.source.root.range {
            editor.insert(node, section_index(node, key), &added[..1]);
        } else {
            editor.insert(node, node.entries.len(), &added);
        }
    } else if removed.is_empty() {
        for entry in &node.entries {
            if let Some((old, new)) = entry.name().and_then(|key| old.get(key).zip(new.get(key))) {
                update_entry(editor, node, entry, old, new);
            }
        }
    } else {
        remove_some(
            editor,
            node,
            removed
                .iter()
                .filter_map(|key| node.position(key))
                .collect(),
        );
    }
}

/// Removes every second one of some entries, because neighbours share commas and blank lines.
fn remove_some(editor: &mut Editor<'_>, node: &Node, mut indices: Vec<usize>) {
    indices.sort_unstable();
    for index in indices.into_iter().step_by(2) {
        editor.remove(node, index);
    }
}

/// A new section of the scenario follows the section that usually precedes it.
fn section_index(node: &Node, key: &str) -> usize {
    let ranks = node
        .entries
        .iter()
        .map(|entry| section_rank(entry.name().unwrap_or_default()));
    let earlier = ranks
        .zip(1..)
        .filter(|(rank, _)| *rank <= section_rank(key));
    earlier.max().map_or(node.entries.len(), |(_, index)| index)
}

fn update_list(editor: &mut Editor<'_>, node: &Node, old: &[Value], new: &[Value]) {
    if node.entries.len() != old.len() {
        return;
    }
    let origins = origins(old, new);
    if let Some(added) = origins.iter().position(Option::is_none) {
        let previous = origins[..added].last().copied().flatten();
        let run = new
            .iter()
            .zip(&origins)
            .skip(added)
            .take_while(|(_, origin)| origin.is_none());
        let items: Vec<_> = run.map(|(item, _)| (None, item)).collect();
        editor.insert(node, previous.map_or(0, |index| index + 1), &items);
    } else if old.len() > new.len() {
        let is_removed = |index: &usize| origins.binary_search(&Some(*index)).is_err();
        remove_some(editor, node, (0..old.len()).filter(is_removed).collect());
    } else {
        for (entry, (old, new)) in node.entries.iter().zip(old.iter().zip(new)) {
            update_entry(editor, node, entry, old, new);
        }
    }
}
