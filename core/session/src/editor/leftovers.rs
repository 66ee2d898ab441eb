//! Removes the faults, controls, SLOs and other items that an edit has invalidated.

use std::cell::OnceCell;

use netsplit_base::params::{Issues, place};
use netsplit_scenario::runner;
use netsplit_scenario::scenario::Document;
use netsplit_scenario::scenario::control_target::dangling_controls;
use netsplit_scenario::scenario::part_slider::PartSlider;
use netsplit_scenario::scenario::standard_path;
use serde_json::Value;

use super::DraftDesign;

/// The sections whose items may be dropped: the key, the number of path segments of an item, and the item's noun in messages.
const DROPPABLE_SECTIONS: &[(&str, usize, &str)] = &[
    ("faults", 2, "fault"),
    ("controls", 2, "control"),
    ("objectives", 2, "SLO"),
    ("claims", 2, "claim"),
    ("calls", 2, "call policies"),
    ("network", 3, "network settings"),
    ("story", 3, "text"),
];

impl DraftDesign {
    /// Validates the design, dropping the items that the edit has invalidated. An item that was invalid before is never dropped.
    pub(super) fn validate_and_prune(mut self) -> Result<Self, Issues> {
        let original_issues = OnceCell::new();
        loop {
            let document = self.document()?;
            let issues = match runner::plan(&document) {
                Ok(_) if self.drop_dangling_control(&document) => continue,
                Ok(plan) => {
                    self.plan = Some(plan.into());
                    return Ok(self);
                }
                Err(issues) => issues,
            };
            let existing_issues = original_issues
                .get_or_init(|| runner::plan(&self.original).err().unwrap_or_default());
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
        let path = standard_path(&format!("calls.{call}.{policy}"));
        let policy = path.rsplit('.').next()?.replace('_', " ");
        Some(format!("the {policy} setting of {}", self.node_label(call)))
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
        let mut texts = ["label", "name", "says", "want"].iter().map(|key| item[key].as_str());
        Some(match (name, texts.find_map(|text| text)) {
            _ if item["fault"].is_string() => self.describe_fault(&item),
            (Some(call), _) if call.contains("->") => {
                format!("the {noun} of {}", self.node_label(call))
            }
            (Some(text), _) | (None, Some(text)) => format!("the {noun} \"{text}\""),
            (None, None) => format!("a {noun}"),
        })
    }

    /// Such as "the crash fault of Orders 2 at 3s".
    fn describe_fault(&self, fault: &Value) -> String {
        let label = |target: &str| match target.split_once(':') {
            Some(("leader", node)) => format!("the leader of {}", self.node_label(node)),
            Some((scope, name)) => format!("{scope} {name}"),
            None => {
                let (node, number) = target.split_once('/').unwrap_or((target, ""));
                format!("{} {number}", self.node_label(node)).trim_end().to_owned()
            }
        };
        let fields = ["target", "targets", "from", "to"].iter().map(|key| &fault[key]);
        let targets = fields.flat_map(|field| {
            field.as_array().map_or(std::slice::from_ref(field), Vec::as_slice).iter()
        });
        let labels: Vec<_> = targets.filter_map(Value::as_str).map(label).collect();
        if let Some(slider) = PartSlider::of_fault(fault) {
            return format!("the {} of {}", slider.setting.noun(), labels.join(" \u{2194} "));
        }
        let kind = match fault["fault"].as_str().unwrap_or_default() {
            "cut" => "network partition",
            kind => kind,
        };
        let place = (!labels.is_empty()).then(|| format!(" of {}", labels.join(" and ")));
        let time = fault["at"].as_str().map(|at| format!(" at {at}"));
        format!("the {kind} fault{}{}", place.unwrap_or_default(), time.unwrap_or_default())
    }
}

/// The first key of a path.
fn section_name(path: &str) -> &str {
    path.split_once('.').map_or(path, |(key, _)| key)
}
