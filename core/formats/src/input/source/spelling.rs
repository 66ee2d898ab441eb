//! Preserves the user's spelling of keys and values, which a [`Document`] normalizes.

use netsplit_scenario::scenario::products::restore_shorthands;
use netsplit_scenario::scenario::{Document, canonical_key, canonical_path};
use netsplit_scenario::scenario::{standard_entry, standardized};
use serde_json::{Map, Value};

use super::align::{approx_equal, detect_renames, match_old_indices};

/// Rewrites `after` with the aliases and shorthands of `written`, the source form of `before`.
pub(super) fn restore_spellings(written: &Value, before: &Value, after: &Value) -> Value {
    // New keys get their standard names, unless the text uses legacy names and no aliases.
    let naming_context = (written != before || standardized(before) == *before).then_some(after);
    let mut target =
        SpellingRestorer(before, naming_context).restore_value(&[], written, before, after);
    restore_shorthands(written, &mut target);
    // A changed `kind` or `mode` may reject an existing alias. The second iteration replaces only the rejected aliases.
    for _ in 0..2 {
        let Ok(parsed) = Document::from_value(target.clone()) else {
            break;
        };
        if approx_equal(parsed.value(), after) {
            return target;
        }
        target = SpellingRestorer(parsed.value(), None).restore_value(
            &[],
            &target,
            parsed.value(),
            after,
        );
    }
    after.clone()
}

/// Restores the user's spellings. Field 0 is the scenario before the edit, which determines what each alias means. Field 1 is the edited scenario,
/// present only if new keys should get their standard names.
struct SpellingRestorer<'a>(&'a Value, Option<&'a Value>);

impl SpellingRestorer<'_> {
    /// Returns the key and value to write for an entry that is not yet in the text.
    fn new_entry(&self, parent: &[&str], key: &str, value: &Value) -> (String, Value) {
        match self.1.filter(|_| !key.contains('.')) {
            Some(after) => standard_entry(after, &[parent, &[key]].concat().join("."), value),
            None => (key.to_owned(), value.clone()),
        }
    }

    fn restore_value(
        &self,
        path: &[&str],
        written: &Value,
        before: &Value,
        after: &Value,
    ) -> Value {
        match (written, before, after) {
            _ if approx_equal(before, after) => written.clone(),
            _ if written == before && self.1.is_none() => after.clone(),
            (Value::String(_), Value::Object(_), Value::Object(slo))
                if path.first() == Some(&"objectives") =>
            {
                slo.get("want").unwrap_or(after).clone()
            }
            (Value::Object(written), Value::Object(before), Value::Object(after)) => {
                self.restore_map(path, written, before, after).into()
            }
            (Value::Array(_), Value::Array(before), Value::Array(after)) => {
                let respell_item =
                    |(index, (origin, new)): (usize, (Option<usize>, &Value))| match origin {
                        Some(old) => self.restore_value(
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
                match_old_indices(before, after)
                    .into_iter()
                    .zip(after)
                    .enumerate()
                    .map(respell_item)
                    .collect()
            }
            // A name and a list of one name are interchangeable, so keep the form that the user wrote.
            (Value::String(_), Value::Array(_), Value::Array(names)) if names.len() == 1 => {
                names[0].clone()
            }
            (Value::Array(_), Value::String(_), Value::String(_)) => vec![after.clone()].into(),
            (_, _, Value::Object(_) | Value::Array(_)) if !path.is_empty() => {
                self.new_entry(&path[..path.len() - 1], path[path.len() - 1], after).1
            }
            _ => after.clone(),
        }
    }

    fn restore_map(
        &self,
        path: &[&str],
        written: &Map<String, Value>,
        before: &Map<String, Value>,
        after: &Map<String, Value>,
    ) -> Map<String, Value> {
        let renames = detect_renames(before, after);
        let respell_entry = |(key, new): (&String, &Value)| {
            let rename = renames.iter().find(|(_, to)| to == key);
            let old_key = rename.map_or(key.as_str(), |(from, _)| from);
            // The keys of `provenance` and of a control's `set` are paths.
            let is_alias = |(written_key, _): &(&String, &Value)| {
                canonical_key(self.0, path, written_key) == old_key
                    || canonical_path(self.0, written_key) == old_key
            };
            let written_entry =
                written.get_key_value(old_key).or_else(|| written.iter().find(is_alias));
            let Some(((spelling, written), before)) = written_entry.zip(before.get(old_key)) else {
                return self.new_entry(path, key, new);
            };
            let key = if rename.is_some() { key } else { spelling };
            (key.clone(), self.restore_value(&[path, &[old_key]].concat(), written, before, new))
        };
        after.iter().map(respell_entry).collect()
    }
}
