//! Adds, redirects and removes calls between nodes.

use netsplit_base::params::{self, Field, Issues};
use netsplit_scenario::scenario::Node;
use serde_json::{Map, Value};

use super::{DraftDesign, Wire, edit_error, references};

/// The placeholders of a patch, each with its replacement.
type Substitutions<'a> = [(&'a str, &'a str)];

impl DraftDesign {
    /// True if the node can have only one callee.
    pub(super) fn has_single_callee(&self, name: &str) -> Result<bool, Issues> {
        let kind = self.node_kind(name)?;
        let mut wires = self.palette.wires.iter();
        let has_pools = self.pool_weights(name).is_some_and(|weights| weights.len() > 1);
        Ok(!has_pools && wires.any(|wire| wire.from == kind && wire.only))
    }

    /// The weighted pools of a load balancer, if it has any.
    fn pool_weights(&self, name: &str) -> Option<&Map<String, Value>> {
        let weights = self.value["nodes"][name]["to"].as_object();
        weights.filter(|weights| !weights.is_empty())
    }

    /// Adds a call with the first connection rule that gives a valid scenario.
    pub(super) fn connect(&self, from: &str, to: &str) -> Result<Self, Issues> {
        if self.callees(from)?.iter().any(|callee| callee == to) {
            let (from, to) = (self.node_label(from), self.node_label(to));
            return Err(edit_error(format!("{from} already calls {to}")));
        }
        let mut first_error = None;
        for should_reroute in [false, true] {
            for wire_index in 0..self.connection_rule_count(from, to)? {
                let mut design = self.clone();
                design.apply_connection_rule(from, to, wire_index);
                if should_reroute {
                    design.reroute_callers(from, to)?;
                }
                match design.validate_and_prune() {
                    Ok(design) => return Ok(design),
                    Err(issues) => first_error = first_error.or(Some(issues)),
                }
            }
        }
        Err(first_error.unwrap_or_else(|| {
            edit_error(format!("{} cannot call other nodes", self.node_label(from)))
        }))
    }

    /// Adds a call with the preferred connection rule, without validating the result.
    pub(super) fn connect_unvalidated(&mut self, from: &str, to: &str) -> Result<(), Issues> {
        if self.connection_rule_count(from, to)? == 0 {
            return Err(edit_error(format!("{} cannot call other nodes", self.node_label(from))));
        }
        self.apply_connection_rule(from, to, 0);
        Ok(())
    }

    fn connection_rule_count(&self, from: &str, to: &str) -> Result<usize, Issues> {
        Ok(self.connection_rules(from, to)?.len())
    }

    /// The connection rules between two nodes, except those that need a missing transaction or topic.
    fn connection_rules(&self, from: &str, to: &str) -> Result<Vec<Wire>, Issues> {
        let wires = self.palette.connection_rules(self.node_kind(from)?, self.node_kind(to)?);
        let resolved_rules = wires.filter_map(|wire| {
            let patch = resolve_list_placeholders(
                &wire.adds,
                &self.value,
                &[("$from", from), ("$to", to)],
            )?;
            Some(Wire { adds: patch, ..wire.clone() })
        });
        Ok(resolved_rules.collect())
    }

    fn apply_connection_rule(&mut self, from: &str, to: &str, wire_index: usize) {
        // A new pool gets the same weight as the heaviest existing pool.
        let weights = self.pool_weights(from).into_iter().flat_map(Map::values);
        let as_number = |weight: &Value| weight.as_f64().unwrap_or(0.0);
        let max_weight = weights
            .max_by(|weight, other_weight| as_number(weight).total_cmp(&as_number(other_weight)))
            .cloned();
        if let Some(weight) = max_weight {
            self.value["nodes"][from]["to"][to] = weight;
            return;
        }
        let Some(wire) =
            self.connection_rules(from, to).unwrap_or_default().into_iter().nth(wire_index)
        else {
            return;
        };
        if wire.only {
            for old_callee in self.callees(from).unwrap_or_default() {
                self.move_policies(from, &old_callee, to);
            }
        }
        // The patch extends the caller's handlers, so default handlers must first be made explicit.
        let caller = &mut self.value["nodes"][from];
        if wire.adds["nodes"]["$from"].get("handlers").is_some()
            && caller.get("handlers").is_none()
            && let Ok(node) = params::read::<Node>(caller)
        {
            caller["handlers"] = node.write()["handlers"].take();
        }
        merge_patch(&mut self.value, &wire.adds, &[("$from", from), ("$to", to)]);
    }

    /// Rewires the callers of `name` to reach `backend` only through it, as when cache-aside becomes read-through.
    fn reroute_callers(&mut self, name: &str, backend: &str) -> Result<(), Issues> {
        for caller in self.callers(name)? {
            if !self.has_single_callee(&caller)? {
                // This call returns in another form, so it keeps its policies.
                references::remove_references(&mut self.value["nodes"][&caller], name);
                self.remove_call(&caller, backend);
                let wire_count = self.connection_rule_count(&caller, name)?;
                self.apply_connection_rule(&caller, name, wire_count.saturating_sub(1));
            }
        }
        Ok(())
    }

    /// Redirects a call from the callee `old` to `new`, and keeps its policies.
    pub(super) fn redirect_call(&mut self, from: &str, old: &str, new: &str) {
        for section in ["nodes", "workload"] {
            if let Some(caller) = self.value[section].get_mut(from) {
                references::rename_references(caller, old, new);
            }
        }
        self.move_policies(from, old, new);
    }

    /// Removes a call and its policies.
    pub(super) fn remove_call(&mut self, from: &str, to: &str) {
        if let Some(node) = self.value["nodes"].get_mut(from) {
            references::remove_references(node, to);
        }
        self.retain_policies(|route| route != format!("{from}->{to}"));
    }

    /// Removes the policies of all calls from and to a node.
    pub(super) fn drop_policies(&mut self, name: &str) {
        self.retain_policies(|route| {
            let endpoints = route.split_once("->");
            endpoints.is_none_or(|(from, to)| from != name && to != name)
        });
    }

    fn retain_policies(&mut self, should_keep: impl Fn(&str) -> bool) {
        for section in self.route_sections() {
            section.retain(|route, _| should_keep(route));
        }
    }

    fn move_policies(&mut self, from: &str, old: &str, new: &str) {
        for section in self.route_sections() {
            if let Some(policies) = section.remove(&format!("{from}->{old}")) {
                section.insert(format!("{from}->{new}"), policies);
            }
        }
    }

    /// Copies the policies of the calls from and to `old` to the matching calls of `new`.
    pub(super) fn copy_policies(&mut self, old: &str, new: &str) {
        for section in self.route_sections() {
            let copies = section.iter().filter_map(|(route, policies)| {
                let (from, to) = route.split_once("->")?;
                match (from == old, to == old) {
                    (true, _) => Some((format!("{new}->{to}"), policies.clone())),
                    (_, true) => Some((format!("{from}->{new}"), policies.clone())),
                    _ => None,
                }
            });
            let copies: Vec<_> = copies.collect();
            section.extend(copies);
        }
    }

    /// The sections that are keyed by `caller->callee`.
    fn route_sections(&mut self) -> impl Iterator<Item = &mut Map<String, Value>> {
        let sections = self.value.as_object_mut().into_iter().flatten();
        sections.filter_map(|(name, part)| match name.as_str() {
            "calls" => part.as_object_mut(),
            "network" => part.get_mut("links")?.as_object_mut(),
            _ => None,
        })
    }
}

/// Replaces each placeholder such as `$topics of $to` with the first name in that node's list; `None` if the list is empty.
fn resolve_list_placeholders(
    patch: &Value,
    design: &Value,
    names: &Substitutions<'_>,
) -> Option<Value> {
    match patch {
        Value::String(text) => {
            let reference = text.strip_prefix('$').and_then(|text| text.split_once(" of "));
            let Some((list, node_placeholder)) = reference else {
                return Some(patch.clone());
            };
            let list = design["nodes"][fill_placeholders(node_placeholder, names)]
                .get(list)?
                .as_object()?;
            Some(Value::from(list.keys().next()?.as_str()))
        }
        Value::Array(items) => {
            items.iter().map(|item| resolve_list_placeholders(item, design, names)).collect()
        }
        Value::Object(map) => {
            let mut fields = map.clone();
            for value in fields.values_mut() {
                *value = resolve_list_placeholders(value, design, names)?;
            }
            Some(Value::Object(fields))
        }
        _ => Some(patch.clone()),
    }
}

fn fill_placeholders(text: &str, names: &Substitutions<'_>) -> String {
    let replacements = names.iter();
    replacements.fold(text.to_owned(), |text, (placeholder, name)| text.replace(placeholder, name))
}

/// Merges a patch into a value. Objects merge by key, where `*` matches every existing key; list items are added.
pub(super) fn merge_patch(target: &mut Value, patch: &Value, names: &Substitutions<'_>) {
    match patch {
        Value::Object(patch) => {
            if !target.is_object() {
                *target = Value::Object(Map::new());
            }
            for (key, patch) in patch {
                if key == "*" {
                    let children = target.as_object_mut().into_iter().flat_map(Map::values_mut);
                    children.for_each(|child| merge_patch(child, patch, names));
                } else {
                    merge_patch(&mut target[fill_placeholders(key, names)], patch, names);
                }
            }
        }
        Value::Array(patch) => {
            if !target.is_array() {
                *target = Value::Array(Vec::new());
            }
            if let Value::Array(items) = target {
                for item in patch {
                    add_item(items, item, names);
                }
            }
        }
        Value::String(text) => *target = fill_placeholders(text, names).into(),
        _ => *target = patch.clone(),
    }
}

/// Appends an item to a list. An item under `first` is prepended instead, and an item with `rest` wraps the steps after the leading `work`.
fn add_item(items: &mut Vec<Value>, item: &Value, names: &Substitutions<'_>) {
    let mut new_item = Value::Null;
    if let Some(item) = item.get("first") {
        merge_patch(&mut new_item, item, names);
        return items.insert(0, new_item);
    }
    merge_patch(&mut new_item, item, names);
    // A cache or lock is added to wrap a backend, so the first backend call replaces its placeholder step.
    let is_backend = ["call", "read", "transaction"].iter().any(|key| new_item.get(key).is_some());
    if is_backend && let Some(placeholder_steps) = references::find_placeholder_mut(items) {
        *placeholder_steps = Value::Array(vec![new_item]);
        return;
    }
    let fields = new_item.as_object_mut().into_iter().flat_map(Map::values_mut);
    for list in fields {
        if let Some(default_steps) = list.get("rest").cloned() {
            let is_work_step = |item: &&Value| item.get("work").is_some();
            let wrapped_steps = items.split_off(items.iter().take_while(is_work_step).count());
            *list = if wrapped_steps.is_empty() { default_steps } else { wrapped_steps.into() };
        }
    }
    items.push(new_item);
}
