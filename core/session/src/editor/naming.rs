//! Derives a new node's key from the first label that the user gives it, so that the scenario says `orders` instead of `service2`.

use netsplit_base::params::{Issues, is_item_name};
use netsplit_scenario::scenario::{Document, POSITIONS};
use serde_json::Value;

use super::{DraftDesign, references};

/// Renames a node after its label, and returns the new document and key; `None` if the node keeps its key.
pub(crate) fn rename_to_match_label(
    document: &Document,
    node: &str,
    previous_label: &str,
) -> Option<(Document, String)> {
    let mut design = DraftDesign::of(document).ok()?;
    let kind = design.node_kind(node).ok()?;
    let had_default_label = design.palette.is_default_name(kind, node, previous_label);
    let label = design.node_label(node).to_ascii_lowercase();
    let words: Vec<_> =
        label.split(|c: char| !c.is_ascii_alphanumeric()).filter(|word| !word.is_empty()).collect();
    let key = words.join("-");
    if !had_default_label
        || design.node_label(node) == previous_label
        || !is_item_name(&key)
        || design.value["nodes"].get(&key).is_some()
    {
        return None;
    }
    design.rename_node(node, &key).ok()?;
    // Keep the old key if renaming would drop another reference to the node, such as a claim.
    let design =
        design.validate_and_prune().ok().filter(|renamed| renamed.dropped_items.is_empty())?;
    let mentions_node = |section| design.value[section].to_string().contains(&format!(".{node}."));
    if ["story", "claims", "provenance"].into_iter().any(mentions_node) {
        return None;
    }
    Some((Document::clone(&*design.document().ok()?), key))
}

impl DraftDesign {
    fn rename_node(&mut self, old: &str, new: &str) -> Result<(), Issues> {
        for (from, to) in self.routes()? {
            if to == old {
                self.redirect_call(&from, old, new);
            }
        }
        self.copy_policies(old, new);
        self.drop_policies(old);
        for section in ["nodes", "workload", POSITIONS] {
            if let Some(Value::Object(entries)) = self.value.get_mut(section)
                && let Some(entry) = entries.remove(old)
            {
                entries.insert(new.to_owned(), entry);
            }
        }
        references::rename_references(&mut self.value["nodes"][new], old, new);
        for section in ["faults", "controls"] {
            let items = self.value.get_mut(section).and_then(Value::as_array_mut);
            for item in items.into_iter().flatten() {
                for key in ["target", "targets", "from", "to", "path"] {
                    item.get_mut(key)
                        .into_iter()
                        .for_each(|field| rename_in_paths(field, old, new));
                }
            }
        }
        Ok(())
    }
}

/// Renames a node in fault targets and parameter paths, where its name follows the first `.`, a `->` or `leader:`.
fn rename_in_paths(value: &mut Value, old: &str, new: &str) {
    match value {
        Value::Array(items) => {
            for element in items {
                rename_in_paths(element, old, new);
            }
        }
        Value::String(text) if !text.starts_with("zone:") && !text.starts_with("region:") => {
            let mut parts: Vec<_> = text.split('.').map(str::to_owned).collect();
            let index = usize::from(parts.len() > 1);
            let endpoints = parts[index].split("->").map(|end| {
                let name = end.trim_start_matches("leader:").split(['/', '+']).next();
                if name == Some(old) { end.replacen(old, new, 1) } else { end.to_owned() }
            });
            parts[index] = endpoints.collect::<Vec<_>>().join("->");
            *text = parts.join(".");
        }
        _ => {}
    }
}
