//! Keeps a scenario's `provenance` correct while the scenario is edited.

use netsplit_base::params::Field;
use netsplit_scenario::scenario::settings::Setting;
use netsplit_scenario::scenario::{Document, Provenance, diff};
use serde_json::{Map, Value};

const PROVENANCE_KEY: &str = "provenance";

/// The provenance (origin) of the scenario value at `path`; `None` if the scenario records no provenance.
///
/// A default value counts as assumed. An explicit value takes the provenance recorded for the longest prefix of its path, or counts as
/// user-declared if there is none.
pub fn provenance(document: &Document, path: &str) -> Option<Provenance> {
    document.provenance(path)
}

/// Sets the provenance of each value that differs from `before` to declared, and drops the provenance of removed values.
pub(crate) fn update_provenance(before: &Value, after: &mut Document) {
    let Some(Value::Object(marks)) =
        after.get(PROVENANCE_KEY).filter(|_| before.get(PROVENANCE_KEY).is_some())
    else {
        return;
    };
    let mut updated_marks = ProvenanceEntries(marks.clone());
    diff::walk("", &[before, after.value()], &mut |path, values| {
        updated_marks.mark_change(path, values)
    });
    if updated_marks.0 != *marks {
        // A top-level key can always be set.
        let _ = after.set(PROVENANCE_KEY, updated_marks.0.into());
    }
}

struct ProvenanceEntries(Map<String, Value>);

impl ProvenanceEntries {
    /// Marks a difference, or returns the keys below which it lies.
    fn mark_change(&mut self, path: &str, values: &[&Value]) -> Vec<String> {
        match values {
            _ if Setting::is_presentation(path) => {}
            [Value::Object(_), Value::Object(_)] => return diff::keys(values),
            [Value::Array(before), Value::Array(after)] if before.len() == after.len() => {
                return (0..after.len()).map(|index| index.to_string()).collect();
            }
            [Value::Array(before), Value::Array(after)] => self.move_items(path, before, after),
            _ => {
                self.take_entries_under(path);
                if !values[1].is_null() {
                    self.mark_declared(path.to_owned());
                }
            }
        }
        Vec::new()
    }

    /// Updates a list to which items were added or from which they were removed. Each remaining item keeps its provenance at its new index.
    fn move_items(&mut self, path: &str, before: &[Value], after: &[Value]) {
        let item_path = |index: usize| format!("{path}.{index}");
        let old_marks: Vec<_> =
            (0..before.len()).map(|index| self.take_entries_under(&item_path(index))).collect();
        for (index, value) in after.iter().enumerate() {
            let Some(old_index) = before.iter().position(|old_value| old_value == value) else {
                self.mark_declared(item_path(index));
                continue;
            };
            for (suffix, mark) in &old_marks[old_index] {
                self.0.insert(item_path(index) + suffix, mark.clone());
            }
        }
    }

    fn mark_declared(&mut self, path: String) {
        self.0.insert(path, Provenance::Declared.write());
    }

    /// Removes the provenance entries at and below `path`, and returns them with paths relative to `path`.
    fn take_entries_under(&mut self, path: &str) -> Vec<(String, Value)> {
        let mut removed_marks = Vec::new();
        self.0.retain(|key, mark| {
            let suffix = key.strip_prefix(path);
            let suffix = suffix.filter(|rest| rest.is_empty() || rest.starts_with('.'));
            removed_marks.extend(suffix.map(|suffix| (suffix.to_owned(), mark.clone())));
            suffix.is_none()
        });
        removed_marks
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::editor::{Edit, edit};

    fn imported_document() -> Document {
        let steps = json!([{ "call": "db" }, { "work": "1ms" }]);
        let scenario = json!({
            "v": 1,
            "nodes": {
                "users": { "kind": "client" },
                "app": { "kind": "service", "replicas": 2, "concurrency": 9, "handlers": { "any": steps } },
                "db": { "kind": "service" },
            },
            "workload": { "users": { "loop": "open", "to": "app", "rate": "5/s" } },
            "provenance": {
                "nodes.app": "measured",
                "nodes.app.concurrency": "assumed",
                "nodes.app.handlers.any.1": "assumed",
                "nodes.db": "measured",
            },
        });
        Document::from_value(scenario).unwrap()
    }

    #[test]
    fn provenance_uses_the_longest_prefix_and_skips_defaults() {
        let mut document = imported_document();
        for (path, expected) in [
            ("nodes.app.replicas", Provenance::Measured),
            ("nodes.app.concurrency", Provenance::Assumed),
            ("nodes.db.replicas", Provenance::Assumed),
            ("workload.users.rate", Provenance::Declared),
        ] {
            assert_eq!(provenance(&document, path), Some(expected), "{path}");
        }
        document.set(PROVENANCE_KEY, Value::Null).unwrap();
        assert_eq!(provenance(&document, "nodes.app.replicas"), None);
    }

    #[test]
    fn only_the_changed_value_becomes_declared() {
        let mut document = imported_document();
        document.set("nodes.app.concurrency", json!(4)).unwrap();
        update_provenance(imported_document().value(), &mut document);
        let provenance_of = |path| provenance(&document, path);
        assert_eq!(provenance_of("nodes.app.concurrency"), Some(Provenance::Declared));
        assert_eq!(provenance_of("nodes.app.replicas"), Some(Provenance::Measured));
    }

    #[test]
    fn removing_a_node_drops_its_provenance_and_reindexes_later_steps() {
        let edited = edit(&imported_document(), &Edit::Remove("db".to_owned())).unwrap();
        let expected = json!({
            "nodes.app": "measured",
            "nodes.app.concurrency": "assumed",
            "nodes.app.handlers.any.0": "assumed",
        });
        assert_eq!(edited.document.get(PROVENANCE_KEY), Some(&expected));
    }
}
