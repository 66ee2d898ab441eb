//! Finds where each item of a scenario is after an edit.

use serde_json::Value;

use super::align::{approx_equal, detect_renames, match_old_indices};

/// The keys and indices that lead to an item.
pub(super) type Path = Vec<String>;

/// An item moves only within its node, call or other entry of a section, whose path has this length.
const SCOPE_DEPTH: usize = 2;

#[derive(Clone)]
struct Item<'a> {
    path: Path,
    value: &'a Value,
    is_in_list: bool,
}

impl Item<'_> {
    fn children(&self) -> Vec<Self> {
        let child = |key: String, value| Self {
            path: [&self.path[..], &[key]].concat(),
            value,
            is_in_list: self.value.is_array(),
        };
        match self.value {
            Value::Object(map) => map.iter().map(|(key, it)| child(key.clone(), it)).collect(),
            Value::Array(items) => {
                (0..).zip(items).map(|(i, it)| child(i.to_string(), it)).collect()
            }
            _ => Vec::new(),
        }
    }

    /// This item and everything in it, parents first.
    fn subtree(&self) -> Vec<Self> {
        std::iter::once(self.clone())
            .chain(self.children().iter().flat_map(Self::subtree))
            .collect()
    }

    fn wraps(&self, other: &Self) -> bool {
        self.subtree()[1..]
            .iter()
            .any(|inner| inner.is_in_list && approx_equal(inner.value, other.value))
    }

    fn key(&self) -> &str {
        self.path.last().map_or("", String::as_str)
    }

    /// True if its key, or one of its own values in a list, refers to one of these nodes.
    fn names(&self, nodes: &[&str]) -> bool {
        let values = self
            .value
            .as_object()
            .filter(|_| self.is_in_list)
            .into_iter()
            .flat_map(|map| map.values());
        let texts = values.filter_map(Value::as_str).chain(self.key().split("->"));
        texts.filter_map(|text| text.split('/').next()).any(|name| nodes.contains(&name))
    }

    /// True if `other` is this item in another place.
    fn has_moved_to(&self, other: &Self) -> bool {
        let scope = ..SCOPE_DEPTH.min(self.path.len() - 1);
        let is_same_kind =
            if self.is_in_list { other.is_in_list } else { self.key() == other.key() };
        other.path.starts_with(&self.path[scope])
            && (is_same_kind || self.value.is_array())
            && approx_equal(self.value, other.value)
    }
}

/// The old and the new path of each item that an edit has kept.
#[derive(Default)]
pub(super) struct Moves<'a> {
    /// Items that have changed. Their contents have pairs of their own.
    edited: Vec<[Path; 2]>,
    unchanged: Vec<[Path; 2]>,
    removed: Vec<Item<'a>>,
    added: Vec<Item<'a>>,
    /// The keys of the removed nodes. An item that named one has no successor, however similar.
    lost_nodes: Vec<&'a str>,
}

impl<'a> Moves<'a> {
    pub(super) fn between(old: &'a Value, new: &'a Value) -> Self {
        let mut moves = Self::default();
        if let Some((old, new)) = old["nodes"].as_object().zip(new["nodes"].as_object()) {
            let is_kept = |key: &String, node| {
                new.contains_key(key)
                    || new.iter().any(|(other, it)| it == node && !old.contains_key(other))
            };
            moves.lost_nodes = old
                .iter()
                .filter(|(key, node)| !is_kept(key, *node))
                .map(|(key, _)| key.as_str())
                .collect();
        }
        let [old, new] =
            [old, new].map(|value| Item { path: Path::new(), value, is_in_list: false });
        moves.pair(&old, &new);
        let mut places: Vec<_> = moves.added.iter().flat_map(Item::subtree).collect();
        moves.removed.reverse();
        while let Some(item) = moves.removed.pop() {
            if let Some(place) = places.iter().find(|place| item.has_moved_to(place)).cloned() {
                places.retain(|other| !other.path.starts_with(&place.path));
                moves.unchanged.push([item.path, place.path]);
            } else {
                moves.removed.extend(item.children().into_iter().rev());
            }
        }
        moves
    }

    /// The new path of an item; `None` if it is gone.
    pub(super) fn destination(&self, path: &Path) -> Option<Path> {
        let edited = self.edited.iter().find(|[old, _]| old == path).map(|[_, new]| new.clone());
        let within = |[old, new]: &[Path; 2]| Some([new, path.strip_prefix(&old[..])?].concat());
        edited.or_else(|| self.unchanged.iter().find_map(within))
    }

    fn pair(&mut self, old: &Item<'a>, new: &Item<'a>) {
        let paths = [old.path.clone(), new.path.clone()];
        if approx_equal(old.value, new.value) {
            return self.unchanged.push(paths);
        }
        self.edited.push(paths);
        let (old_items, new_items) = (old.children(), new.children());
        let mut is_kept = vec![false; old_items.len()];
        for (item, origin) in new_items.iter().zip(origins(old, new)) {
            let is_kept_as_is = |before: &Item<'_>| {
                before.key() == item.key() && !before.is_in_list
                    || before.is_in_list && before.value == item.value
            };
            match origin.filter(|at| {
                is_kept_as_is(&old_items[*at]) || !old_items[*at].names(&self.lost_nodes)
            }) {
                Some(index) => {
                    is_kept[index] = true;
                    self.pair(&old_items[index], item);
                }
                None => self.added.push(item.clone()),
            }
        }
        self.removed.extend(old_items.into_iter().zip(is_kept).filter(|it| !it.1).map(|it| it.0));
    }
}

/// For each child of `new`, the index of the child of `old` that it continues.
fn origins(old: &Item<'_>, new: &Item<'_>) -> Vec<Option<usize>> {
    let (old_items, new_items) = (old.children(), new.children());
    match (old.value, new.value) {
        (Value::Object(old), Value::Object(new)) => {
            let mut renames = detect_renames(old, new);
            renames.retain(|(from, to)| {
                shares_end(from, to).unwrap_or_else(|| approx_equal(&old[*from], &new[*to]))
            });
            let origin = |item: &Item<'_>| {
                let rename = renames.iter().find(|(_, to)| *to == item.key());
                old.keys().position(|key| key == rename.map_or(item.key(), |(from, _)| from))
            };
            new_items.iter().map(origin).collect()
        }
        (Value::Array(old), Value::Array(new)) => {
            let is_elsewhere = |item: &Item<'_>, list: &[Value]| list.contains(item.value);
            let continues = |before: &Item<'_>, after: &Item<'_>| {
                approx_equal(before.value, after.value)
                    || is_same_item(before.value, after.value)
                        && !(is_elsewhere(before, new) || is_elsewhere(after, old))
                        && !(before.wraps(after) || after.wraps(before))
            };
            let origins = match_old_indices(old, new).into_iter().zip(&new_items);
            origins
                .map(|(origin, item)| origin.filter(|at| continues(&old_items[*at], item)))
                .collect()
        }
        _ => vec![None; new_items.len()],
    }
}

/// Whether two calls have a common caller or callee, as after a node is inserted between them; `None` for other keys.
fn shares_end(old: &str, new: &str) -> Option<bool> {
    let (old, new) = old.split_once("->").zip(new.split_once("->"))?;
    Some(old.0 == new.0 || old.1 == new.1)
}

/// True if an edit has kept what identifies a list item: the kind of a step or fault, a name, or the subject of an SLO.
fn is_same_item(old: &Value, new: &Value) -> bool {
    match (old, new) {
        (Value::Object(old), Value::Object(new)) => {
            let mut names =
                ["fault", "name", "want"].iter().filter_map(|key| old.get(*key).zip(new.get(*key)));
            let shares_entry =
                old.keys().any(|key| new.contains_key(key)) || !detect_renames(old, new).is_empty();
            shares_entry && names.all(|(old, new)| is_same_item(old, new))
        }
        _ => subject(old) == subject(new),
    }
}

/// A name, or an SLO without its bound; `None` for a quantity.
fn subject(item: &Value) -> Option<&str> {
    let text = item.as_str().filter(|text| !text.starts_with(char::is_numeric))?;
    text.split(['<', '>', '=']).next().map(str::trim)
}
