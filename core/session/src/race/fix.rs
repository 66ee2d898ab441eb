//! Applies a fix to a design that may have changed since the search.

use netsplit_base::params::{Issue, Issues};
use netsplit_scenario::scenario::scenario_text::ScenarioText;
use netsplit_scenario::scenario::standard_path;
use netsplit_scenario::scenario::{Document, canonical_path};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::editor::controls::apply_fix;
use crate::session::Documents;

/// The keys that tell one fault from another.
const FAULT_IDENTITY: [&str; 6] = ["fault", "name", "target", "targets", "from", "to"];

/// A fix that the reader has not applied yet.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct PendingFix {
    /// The design for which it was found.
    pub tested: ScenarioText,
    /// Its changes, as `PATH=VALUE`.
    pub changes: Vec<String>,
}

impl PendingFix {
    /// The current design with the fix.
    ///
    /// # Errors
    /// If the fix would undo an edit, or no longer fits the design.
    pub(super) fn apply(
        &self,
        current: &Document,
        documents: &Documents,
    ) -> Result<Document, Issues> {
        let tested = documents.parse(&self.tested)?;
        if tested.value() == current.value() {
            return apply_fix(current, &self.changes);
        }
        let mut changes = Vec::new();
        for (path, text) in self.changes.iter().filter_map(|change| change.split_once('=')) {
            let path = canonical_path(tested.value(), path);
            let moved =
                unchanged_path(&path, tested.value(), current.value()).ok_or_else(|| {
                    outdated(&format!("you have changed or removed {}", subject(&path, &tested)))
                })?;
            changes.push(format!("{moved}={text}"));
        }
        apply_fix(current, &changes)
            .and_then(|fixed| netsplit_scenario::runner::plan(&fixed).map(|_| fixed))
            .map_err(|_| outdated("it does not fit the edited design"))
    }
}

fn outdated(reason: &str) -> Issues {
    Issue::whole(format!("The fix no longer applies, because {reason}. Find a fix again.")).into()
}

/// The path in `current` of the setting at `path` in `tested`; `None` if its value has changed, or its list item or node is gone.
fn unchanged_path(path: &str, mut tested: &Value, mut current: &Value) -> Option<String> {
    let mut keys = Vec::new();
    for key in path.split('.') {
        let (Value::Array(old_items), Some(items)) = (tested, current.as_array()) else {
            (tested, current) = (&tested[key], &current[key]);
            if current.is_null() && (tested.get("kind").is_some() || tested.is_array()) {
                return None;
            }
            keys.push(key.to_owned());
            continue;
        };
        let named = || old_items.iter().position(|item| item["name"] == key);
        let old_index = key.parse().ok().or_else(named)?;
        let index = moved_index(old_index, old_items, items)?;
        (tested, current) = (&old_items[old_index], &items[index]);
        keys.push(index.to_string());
    }
    (tested == current).then(|| keys.join("."))
}

/// The index in `items` of the item that `old_items` has at `index`.
fn moved_index(index: usize, old_items: &[Value], items: &[Value]) -> Option<usize> {
    let old = old_items.get(index)?;
    let is_same = |item: &Value| {
        item == old
            || old["fault"].is_string() && FAULT_IDENTITY.iter().all(|key| item[key] == old[key])
    };
    let rank = old_items[..index].iter().filter(|item| is_same(item)).count();
    let matches: Vec<_> = (0..items.len()).filter(|index| is_same(&items[*index])).collect();
    let equal = matches.iter().filter(|index| items[**index] == *old);
    let is_unique = old_items.iter().filter(|item| *item == old).count() == 1;
    let has_all_namesakes = matches.len() >= old_items.iter().filter(|item| is_same(item)).count();
    let by_rank = matches.get(rank).filter(|_| has_all_namesakes);
    equal.take(usize::from(is_unique)).chain(by_rank).next().copied()
}

/// The setting at a path, in the diagram's names.
fn subject(path: &str, design: &Document) -> String {
    let label = |name| design.value()["nodes"][name]["label"].as_str().unwrap_or(name).to_owned();
    let path = standard_path(path);
    match path.split('.').collect::<Vec<_>>()[..] {
        ["calls" | "nodes" | "workload", part, key, ..] => {
            let part: Vec<_> = part.split("->").map(label).collect();
            format!("the {} setting of {}", key.replace('_', " "), part.join(" \u{2192} "))
        }
        ["faults", ..] => "a fault that it changes".to_owned(),
        _ => "a setting that it changes".to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_change_follows_its_fault_and_never_hits_another() {
        let crash =
            |target: &str, at: &str| json!({ "fault": "crash", "target": target, "at": at });
        let [first, second, other] = [crash("db", "1s"), crash("db", "5s"), crash("app", "2s")];
        let tested = json!({ "faults": [other, first, second] });
        for (faults, expected) in [
            (json!([first, second]), Some("faults.0.target")),
            (json!([other, crash("db", "2s"), second]), Some("faults.1.target")),
            (json!([other, first]), Some("faults.1.target")),
            (json!([other, second]), None),
            (json!([other]), None),
            (Value::Null, None),
        ] {
            let path = unchanged_path("faults.1.target", &tested, &json!({ "faults": faults }));
            assert_eq!(path.as_deref(), expected, "{faults}");
        }
    }
}
