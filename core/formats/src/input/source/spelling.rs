//! Keeps the user's spelling of keys and values, which a [`Document`] replaces with the canonical one.

use netsplit_model::internal::{standard_entry, standardized};
use netsplit_model::scenario::{Document, canonical_key, canonical_path};
use serde_json::{Map, Value};

use super::align::{origins, renames, same};

/// Rewrites `after` with the aliases and shorthands of `written`, the source form of `before`.
pub(super) fn respell(written: &Value, before: &Value, after: &Value) -> Value {
    // New keys get the standard term, unless the text has older spellings and no alias.
    let standard = (written != before || standardized(before) == *before).then_some(after);
    let mut target = Speller(before, standard).value(&[], written, before, after);
    // A new `kind` or `mode` may not accept an alias. The second round replaces only those aliases.
    for _ in 0..2 {
        let Ok(read) = Document::from_value(target.clone()) else {
            break;
        };
        if same(read.value(), after) {
            return target;
        }
        target = Speller(read.value(), None).value(&[], &target, read.value(), after);
    }
    after.clone()
}

/// Holds the scenario before the edit, which decides the meaning of each alias, and the one after it if new keys get standard terms.
struct Speller<'a>(&'a Value, Option<&'a Value>);

impl Speller<'_> {
    /// The key and value of an entry that the text does not have yet.
    fn new_entry(&self, parent: &[&str], key: &str, value: &Value) -> (String, Value) {
        match self.1.filter(|_| !key.contains('.')) {
            Some(after) => standard_entry(after, &[parent, &[key]].concat().join("."), value),
            None => (key.to_owned(), value.clone()),
        }
    }

    fn value(&self, path: &[&str], written: &Value, before: &Value, after: &Value) -> Value {
        match (written, before, after) {
            _ if same(before, after) => written.clone(),
            _ if written == before && self.1.is_none() => after.clone(),
            (Value::String(_), Value::Object(_), Value::Object(slo))
                if path.first() == Some(&"objectives") =>
            {
                slo.get("want").unwrap_or(after).clone()
            }
            (Value::Object(written), Value::Object(before), Value::Object(after)) => {
                self.map(path, written, before, after).into()
            }
            (Value::Array(_), Value::Array(before), Value::Array(after)) => {
                let item = |(index, (origin, new)): (usize, (Option<usize>, &Value))| match origin {
                    Some(old) => self.value(
                        &[path, &[&old.to_string()]].concat(),
                        &written[old],
                        &before[old],
                        new,
                    ),
                    None if written[0].is_string() && new["want"].is_string() => {
                        new["want"].clone()
                    }
                    None => self.new_entry(path, &index.to_string(), new).1,
                };
                origins(before, after)
                    .into_iter()
                    .zip(after)
                    .enumerate()
                    .map(item)
                    .collect()
            }
            // A name stands for a list of one name, or the reverse.
            (Value::String(_), Value::Array(_), Value::Array(names)) if names.len() == 1 => {
                names[0].clone()
            }
            (Value::Array(_), Value::String(_), Value::String(_)) => vec![after.clone()].into(),
            (_, _, Value::Object(_) | Value::Array(_)) if !path.is_empty() => {
                self.new_entry(&path[..path.len() - 1], path[path.len() - 1], after)
                    .1
            }
            _ => after.clone(),
        }
    }

    fn map(
        &self,
        path: &[&str],
        written: &Map<String, Value>,
        before: &Map<String, Value>,
        after: &Map<String, Value>,
    ) -> Map<String, Value> {
        let renames = renames(before, after);
        let entry = |(key, new): (&String, &Value)| {
            let renamed = renames.iter().find(|(_, to)| to == key);
            let old = renamed.map_or(key.as_str(), |(from, _)| from);
            // The keys of `provenance` and of a control's `set` are paths.
            let is_alias = |(spelled, _): &(&String, &Value)| {
                canonical_key(self.0, path, spelled) == old
                    || canonical_path(self.0, spelled) == old
            };
            let written_entry = written
                .get_key_value(old)
                .or_else(|| written.iter().find(is_alias));
            let Some(((spelling, written), before)) = written_entry.zip(before.get(old)) else {
                return self.new_entry(path, key, new);
            };
            let key = if renamed.is_some() { key } else { spelling };
            (
                key.clone(),
                self.value(&[path, &[old]].concat(), written, before, new),
            )
        };
        after.iter().map(entry).collect()
    }
}
