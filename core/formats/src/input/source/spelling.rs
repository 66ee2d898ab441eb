//! Keeps the user's spelling of keys and values, which a [`Document`] replaces with the canonical one.

use netsplit_model::scenario::{Document, canonical_key, canonical_path};
use serde_json::{Map, Value};

use super::align::{origins, renames, same};

/// A value that reads as `after`, with the aliases and shorthands of `written`, which reads as `before`.
pub(super) fn respell(written: &Value, before: &Value, after: &Value) -> Value {
    let mut target = Speller(before).value(&[], written, before, after);
    // A new `kind` or `mode` may not accept an alias. The second round replaces only those aliases.
    for _ in 0..2 {
        let Ok(read) = Document::from_value(target.clone()) else {
            break;
        };
        if same(read.value(), after) {
            return target;
        }
        target = Speller(read.value()).value(&[], &target, read.value(), after);
    }
    after.clone()
}

/// Holds the scenario before the edit, which decides the meaning of each alias.
struct Speller<'a>(&'a Value);

impl Speller<'_> {
    fn value(&self, path: &[&str], written: &Value, before: &Value, after: &Value) -> Value {
        match (written, before, after) {
            _ if same(before, after) => written.clone(),
            _ if written == before => after.clone(),
            (Value::Object(written), Value::Object(before), Value::Object(after)) => {
                self.map(path, written, before, after).into()
            }
            (Value::Array(_), Value::Array(before), Value::Array(after)) => {
                let item = |(origin, new): (Option<usize>, &Value)| match origin {
                    Some(old) => self.value(
                        &[path, &[&old.to_string()]].concat(),
                        &written[old],
                        &before[old],
                        new,
                    ),
                    None => new.clone(),
                };
                origins(before, after)
                    .into_iter()
                    .zip(after)
                    .map(item)
                    .collect()
            }
            // A name stands for a list of one name, or the reverse.
            (Value::String(_), Value::Array(_), Value::Array(names)) if names.len() == 1 => {
                names[0].clone()
            }
            (Value::Array(_), Value::String(_), Value::String(_)) => vec![after.clone()].into(),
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
            let is_alias = |(own, _): &(&String, &Value)| {
                canonical_key(self.0, path, own) == old || canonical_path(self.0, own) == old
            };
            let own = written
                .get_key_value(old)
                .or_else(|| written.iter().find(is_alias));
            let Some(((spelling, written), before)) = own.zip(before.get(old)) else {
                return (key.clone(), new.clone());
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
