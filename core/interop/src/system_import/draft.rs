//! A scenario under construction, with the provenance of its values.

use netsplit_base::params::{Field, Issues};
use netsplit_scenario::scenario::{Document, Provenance};
use serde_json::{Value, json};

use super::slug::SlugAllocator;

#[derive(Clone, Debug)]
pub(super) struct ScenarioDraft {
    pub(super) scenario: Value,
}

impl Default for ScenarioDraft {
    fn default() -> Self {
        let scenario = json!({ "v": 1, "title": "Imported system", "nodes": {}, "workload": {}, "provenance": {}, "recorded": {} });
        Self { scenario }
    }
}

impl ScenarioDraft {
    /// Sets the value at a dotted path, creating any missing parent objects.
    pub(super) fn set(&mut self, path: &str, value: Value, provenance: Provenance) {
        *self.value_at_mut(path) = value;
        self.record_provenance(path, provenance);
    }

    fn value_at_mut(&mut self, path: &str) -> &mut Value {
        (path.split('.')).fold(&mut self.scenario, |object, key| &mut object[key])
    }

    /// Appends to a list at the top level.
    pub(super) fn push(&mut self, list: &str, value: Value, provenance: Provenance) {
        let mut values = self.scenario[list].as_array().cloned().unwrap_or_default();
        self.record_provenance(&format!("{list}.{}", values.len()), provenance);
        values.push(value);
        self.scenario[list] = values.into();
    }

    /// Removes the value at a dotted path, and its provenance.
    pub(super) fn remove(&mut self, path: &str) {
        let (parent, key) = path.rsplit_once('.').unwrap_or(("", path));
        if let Some(Value::Object(object)) = self.scenario.pointer_mut(&json_pointer(parent)) {
            object.remove(key);
        }
        if let Value::Object(marks) = &mut self.scenario["provenance"] {
            marks.retain(|marked_path, _| strip_ancestor(marked_path, path).is_none());
        }
    }

    /// Copies the value at a dotted path, if there is one, and its provenance.
    pub(super) fn copy(&mut self, from: &str, to: &str) {
        let Some(value) = self.scenario.pointer(&json_pointer(from)).cloned() else {
            return;
        };
        *self.value_at_mut(to) = value;
        if let Value::Object(marks) = &mut self.scenario["provenance"] {
            let copy_mark = |(marked_path, mark): (&String, &Value)| {
                Some((format!("{to}{}", strip_ancestor(marked_path, from)?), mark.clone()))
            };
            let copies: Vec<_> = marks.iter().filter_map(copy_mark).collect();
            marks.extend(copies);
        }
    }

    /// The callers and callees of the network's links.
    pub(super) fn links(&self) -> Vec<(String, String)> {
        let links = self.scenario["network"]["links"].as_object().into_iter();
        let pairs = links.flatten().filter_map(|(link, _)| link.split_once("->"));
        (pairs.map(|(from, to)| (from.to_owned(), to.to_owned()))).collect()
    }

    /// Records the provenance of `path`, unless the path already inherits the same provenance from an ancestor.
    pub(super) fn record_provenance(&mut self, path: &str, provenance: Provenance) {
        let marks = &mut self.scenario["provenance"];
        let mark = provenance.write();
        let mut ancestors = path.rmatch_indices('.').map(|(end, _)| &path[..end]);
        let is_inherited = ancestors.find_map(|ancestor| marks.get(ancestor)) == Some(&mark);
        if !is_inherited || marks.get(path).is_some() {
            marks[path] = mark;
        }
    }

    /// Adds a zero-cost, zero-latency service to subscribe to topics whose consumers are unknown. Returns its name.
    pub(super) fn add_placeholder_consumer(&mut self) -> &'static str {
        // This name cannot collide with an imported node, because generated names never contain an underscore.
        let name = "untraced_consumers";
        let node =
            json!({ "kind": "service", "handlers": { "any": [{ "work": "0s" }] }, "price": "$0" });
        self.set(&format!("nodes.{name}"), node, Provenance::Assumed);
        name
    }

    /// Returns a node name based on `preferred_name` that is not yet in use.
    pub(super) fn unused_node_name(&self, preferred_name: &str) -> String {
        let nodes = self.scenario["nodes"].as_object().into_iter().flatten();
        let used_names: Vec<_> = nodes.map(|(name, _)| name.as_str()).collect();
        SlugAllocator::with_reserved(&used_names).allocate(preferred_name)
    }

    pub(super) fn document(&self) -> Result<Document, Issues> {
        Document::from_value(self.scenario.clone())
    }
}

/// The JSON pointer of a dotted path.
fn json_pointer(path: &str) -> String {
    let keys = path.split_terminator('.');
    keys.flat_map(|key| ["/", key]).collect()
}

/// Strips `ancestor` from a dotted path. Returns `None` unless the path equals `ancestor` or lies below it.
fn strip_ancestor<'a>(path: &'a str, ancestor: &str) -> Option<&'a str> {
    let rest = path.strip_prefix(ancestor)?;
    (rest.is_empty() || rest.starts_with('.')).then_some(rest)
}
