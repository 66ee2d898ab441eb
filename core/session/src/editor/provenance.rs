//! Keeps a scenario's `provenance` correct while the scenario is edited.

use netsplit_base::params::Field;
use netsplit_model::scenario::{Document, POSITIONS, Provenance};
use serde_json::{Map, Value};

const KEY: &str = "provenance";

/// Top-level keys that do not describe the system, and so get no marks.
const UNMARKED: [&str; 6] = [KEY, POSITIONS, "controls", "recorded", "story", "title"];

/// The provenance (origin) of the scenario value at `path`; `None` if the scenario records no provenance.
///
/// A default value counts as assumed. An explicit value takes the provenance recorded for the longest prefix of its path, or counts as
/// user-declared if there is none.
pub fn provenance(document: &Document, path: &str) -> Option<Provenance> {
    document.provenance(path)
}

/// Marks the values that differ from `before` as declared, and drops the marks of removed values.
pub(crate) fn track_changes(before: &Value, after: &mut Document) {
    let Some(Value::Object(marks)) = after.get(KEY).filter(|_| before.get(KEY).is_some()) else {
        return;
    };
    let mut changed = Marks(marks.clone());
    changed.compare("", Some(before), Some(after.value()));
    if changed.0 != *marks {
        // A top-level key can always be set.
        let _ = after.set(KEY, changed.0.into());
    }
}

struct Marks(Map<String, Value>);

impl Marks {
    fn compare(&mut self, path: &str, before: Option<&Value>, after: Option<&Value>) {
        match (before, after) {
            _ if before == after || UNMARKED.contains(&path) => {}
            (Some(Value::Object(before)), Some(Value::Object(after))) => {
                let added = after.keys().filter(|key| !before.contains_key(*key));
                for key in before.keys().chain(added) {
                    let below = format!("{path}.{key}");
                    self.compare(
                        below.trim_start_matches('.'),
                        before.get(key),
                        after.get(key),
                    );
                }
            }
            (Some(Value::Array(before)), Some(Value::Array(after))) => {
                self.compare_lists(path, before, after);
            }
            _ => {
                self.take(path);
                if after.is_some() {
                    self.declare(path.to_owned());
                }
            }
        }
    }

    /// If items were added or removed, the marks of the others move with them.
    fn compare_lists(&mut self, path: &str, before: &[Value], after: &[Value]) {
        let item = |index: usize| format!("{path}.{index}");
        if before.len() == after.len() {
            for (index, (before, after)) in before.iter().zip(after).enumerate() {
                self.compare(&item(index), Some(before), Some(after));
            }
            return;
        }
        let old: Vec<_> = (0..before.len())
            .map(|index| self.take(&item(index)))
            .collect();
        for (index, value) in after.iter().enumerate() {
            let Some(from) = before.iter().position(|old_value| old_value == value) else {
                self.declare(item(index));
                continue;
            };
            for (suffix, mark) in &old[from] {
                self.0.insert(item(index) + suffix, mark.clone());
            }
        }
    }

    fn declare(&mut self, path: String) {
        self.0.insert(path, Provenance::Declared.write());
    }

    /// Removes the marks at and below a path, and returns them by the rest of their paths.
    fn take(&mut self, path: &str) -> Vec<(String, Value)> {
        let mut taken = Vec::new();
        self.0.retain(|key, mark| {
            let suffix = key.strip_prefix(path);
            let suffix = suffix.filter(|rest| rest.is_empty() || rest.starts_with('.'));
            taken.extend(suffix.map(|suffix| (suffix.to_owned(), mark.clone())));
            suffix.is_none()
        });
        taken
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::editor::{Edit, edit};

    fn imported() -> Document {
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
    fn the_longest_prefix_applies_to_stated_values_only() {
        let mut document = imported();
        for (path, expected) in [
            ("nodes.app.replicas", Provenance::Measured),
            ("nodes.app.concurrency", Provenance::Assumed),
            ("nodes.db.replicas", Provenance::Assumed),
            ("workload.users.rate", Provenance::Declared),
        ] {
            assert_eq!(provenance(&document, path), Some(expected), "{path}");
        }
        document.set(KEY, Value::Null).unwrap();
        assert_eq!(provenance(&document, "nodes.app.replicas"), None);
    }

    #[test]
    fn only_the_changed_value_becomes_declared() {
        let mut document = imported();
        document.set("nodes.app.concurrency", json!(4)).unwrap();
        track_changes(imported().value(), &mut document);
        let of = |path| provenance(&document, path);
        assert_eq!(of("nodes.app.concurrency"), Some(Provenance::Declared));
        assert_eq!(of("nodes.app.replicas"), Some(Provenance::Measured));
    }

    #[test]
    fn removing_a_node_drops_its_marks_and_moves_those_of_later_steps() {
        let edited = edit(&imported(), &Edit::Remove("db".to_owned())).unwrap();
        let expected = json!({
            "nodes.app": "measured",
            "nodes.app.concurrency": "assumed",
            "nodes.app.handlers.any.0": "assumed",
        });
        assert_eq!(edited.document.get(KEY), Some(&expected));
    }
}
