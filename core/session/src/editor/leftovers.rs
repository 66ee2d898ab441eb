//! Removes the faults, controls, SLOs and other items that an edit has invalidated.

use std::cell::OnceCell;

use netsplit_analysis::experiment;
use netsplit_base::params::{Issues, place};
use netsplit_scenario::internal::dangling_controls;
use netsplit_scenario::scenario::Document;
use serde_json::Value;

use super::DraftDesign;

/// The sections whose items may be dropped: the key, the number of path segments of an item, and the item's noun in messages.
const DROPPABLE_SECTIONS: &[(&str, usize, &str)] = &[
    ("faults", 2, "fault"),
    ("controls", 2, "control"),
    ("objectives", 2, "SLO"),
    ("claims", 2, "claim"),
    ("calls", 2, "call policies of"),
    ("network", 3, "link"),
    ("story", 3, "text"),
];

impl DraftDesign {
    /// Validates the design, dropping the items that the edit has invalidated. An item that was invalid before is never dropped.
    pub(super) fn validate_and_prune(mut self) -> Result<Self, Issues> {
        let original_issues = OnceCell::new();
        loop {
            let document = self.document()?;
            let issues = match experiment::plan(&document) {
                Ok(_) if self.drop_dangling_control(&document) => continue,
                Ok(plan) => {
                    self.plan = Some(plan.into());
                    return Ok(self);
                }
                Err(issues) => issues,
            };
            let existing_issues = original_issues
                .get_or_init(|| experiment::plan(&self.original).err().unwrap_or_default());
            let is_new = |path: &&str| {
                existing_issues.0.iter().all(|old| section_name(&old.path) != section_name(path))
            };
            // Drop one item at a time, because a removal shifts the later indices.
            let mut paths = issues.0.iter().map(|issue| issue.path.as_str()).filter(is_new);
            match paths.find_map(|path| self.drop_policy(path).or_else(|| self.drop_item_at(path)))
            {
                Some(description) => self.dropped_items.push(description),
                None => return Err(issues),
            }
        }
    }

    /// Drops a control whose target the edit has removed. Returns false if there is none.
    fn drop_dangling_control(&mut self, document: &Document) -> bool {
        let earlier = dangling_controls(&self.original);
        let is_new = |(_, target): &(usize, String)| earlier.iter().all(|(_, old)| old != target);
        let control = dangling_controls(document).into_iter().find(is_new);
        let dropped =
            control.and_then(|(index, _)| self.drop_item_at(&format!("controls.{index}")));
        dropped.map(|description| self.dropped_items.push(description)).is_some()
    }

    /// Drops the call policy that contains `path`, and returns its description.
    fn drop_policy(&mut self, path: &str) -> Option<String> {
        let (call, rest) = path.strip_prefix("calls.")?.split_once('.')?;
        let policies = self.value.get_mut("calls")?.get_mut(call)?.as_object_mut()?;
        let (policy, _) = policies.remove_entry(section_name(rest))?;
        Some(format!("call policy {policy} of {call}"))
    }

    /// Drops the item that contains `path` if its section is in [`DROPPABLE_SECTIONS`], and returns its description.
    fn drop_item_at(&mut self, path: &str) -> Option<String> {
        let (_, segment_count, noun) =
            DROPPABLE_SECTIONS.iter().find(|(key, ..)| section_name(path) == *key)?;
        let item = path.split('.').nth(segment_count - 1)?;
        let mut parent = &mut self.value;
        for part in path.split('.').take(segment_count - 1) {
            parent = parent.get_mut(part)?;
        }
        let (name, item) = match parent {
            Value::Array(items) => {
                let index = place(items, item)?;
                (None, items.remove(index))
            }
            Value::Object(map) => (Some(item), map.remove(item)?),
            _ => return None,
        };
        let name_keys = ["label", "name", "says", "want", "fault"].iter();
        let mut descriptions = name_keys.filter_map(|key| item.get(key)?.as_str());
        Some(format!("{noun} {}", name.or_else(|| descriptions.next()).unwrap_or_default()))
    }
}

/// The first key of a path.
fn section_name(path: &str) -> &str {
    path.split_once('.').map_or(path, |(key, _)| key)
}
