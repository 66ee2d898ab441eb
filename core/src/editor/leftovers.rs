//! Leftovers: parts of a scenario that are about others that are gone.

use netsplit_analysis::experiment;
use netsplit_base::params::{Issues, place};
use netsplit_model::scenario::Document;
use serde_json::Value;

use super::Design;

/// Lists whose items may go, each with the length of the path to an item, and the word for one.
const LISTS: &[(&str, usize, &str)] = &[
    ("faults", 2, "fault"),
    ("controls", 2, "control"),
    ("objectives", 2, "SLO"),
    ("claims", 2, "claim"),
    ("calls", 2, "call policies of"),
    ("network", 3, "link"),
    ("story", 3, "text"),
];

impl Design {
    /// The design without what no longer fits, if it can be run.
    pub(super) fn tried(mut self) -> Result<Self, Issues> {
        loop {
            let document = Document::from_value(self.value.clone())?;
            let Err(issues) = experiment::plan(&document) else {
                return Ok(self);
            };
            // One at a time: the numbers of those behind it change.
            let mut paths = issues.0.iter().map(|issue| issue.path.as_str());
            match paths.find_map(|path| self.drop_at(path)) {
                Some(told) => self.dropped.push(told),
                None => return Err(issues),
            }
        }
    }

    /// Drops the item that a path leads to or through, if it may go.
    fn drop_at(&mut self, path: &str) -> Option<String> {
        let (_, length, word) = LISTS
            .iter()
            .find(|(list, ..)| path.split('.').next() == Some(list))?;
        let item = path.split('.').nth(length - 1)?;
        let mut here = &mut self.value;
        for part in path.split('.').take(length - 1) {
            here = here.get_mut(part)?;
        }
        let (name, item) = match here {
            Value::Array(items) => {
                let place = place(items, item)?;
                (None, items.remove(place))
            }
            Value::Object(map) => (Some(item), map.remove(item)?),
            _ => return None,
        };
        let told = ["label", "name", "says", "want", "fault"].iter();
        let mut told = told.filter_map(|key| item.get(key)?.as_str());
        Some(format!(
            "{word} {}",
            name.or_else(|| told.next()).unwrap_or_default()
        ))
    }
}
