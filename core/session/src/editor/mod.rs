//! Diagram editing: adds, connects, duplicates and removes nodes, and keeps the scenario runnable.
//!
//! An edit is a patch to the document that the planner validates. The editor has no rules of its own; `refusal` words the planner's errors for the diagram.
//! Removing a node also removes the faults, controls and objectives that refer to it. `side_effects` reports all that an edit does unasked.

pub mod adjustment;
mod cdn;
pub(crate) mod controls;
pub mod form;
#[cfg(test)]
mod form_tests;
mod implied_settings;
mod leftovers;
pub(crate) mod naming;
pub mod operations;
mod palette;
pub(crate) mod placement;
mod provenance;
mod references;
mod refusal;
mod regions;
mod request_types;
mod side_effects;
pub mod slo_choices;
pub mod steps;
#[cfg(test)]
mod tests;
mod wiring;
pub(crate) mod zones;

pub use palette::{Palette, Part, Wire, palette};
pub use provenance::provenance;
pub(crate) use provenance::update_provenance;
pub use zones::{Zones, fault_domains};

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;

use netsplit_base::params::{Issue, Issues, shorten};
use netsplit_engine::plan::Plan;
use netsplit_scenario::node_kinds;
use netsplit_scenario::node_kinds::contract::NodeContext;
use netsplit_scenario::scenario::{Document, POSITIONS};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};

use adjustment::Adjustment;

/// An edit of the diagram. Nodes are identified by name, and calls as `caller->callee`.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Edit {
    /// Adds a node from a template.
    ///
    /// If `at` names a call, the new node is inserted on that edge. If `at` names a node, the new node is connected downstream of that
    /// node if possible, and otherwise upstream.
    Add {
        /// The node kind.
        kind: String,
        /// The selected node or call, if any.
        at: Option<String>,
    },
    /// Adds a call (an edge) between two nodes. If `from` supports only one outgoing call, that call is redirected to `to`.
    Connect {
        /// Name of the calling node.
        from: String,
        /// Name of the called node.
        to: String,
    },
    /// Adds a UI control, such as a slider, for the parameter at this path, or removes the existing control.
    Control(String),
    /// Copies a node with its workload and its incoming calls.
    Duplicate(String),
    /// Removes a node or a call.
    Remove(String),
    /// Clears all manual node positions, so that the layout is automatic.
    Tidy,
    /// Toggles whether a node is deployed in an availability zone.
    Zone {
        /// Name of the node.
        node: String,
        /// The zone, written `region/zone`.
        zone: String,
    },
    /// Changes a node or call from its dock.
    Adjust {
        /// The node or call.
        part: String,
        /// The change.
        adjustment: Adjustment,
    },
    /// Adds a node at a place that the editor chooses.
    AddNear {
        /// The node kind.
        kind: String,
        /// The node that was added last.
        previous: Option<String>,
    },
    /// Derives a node's key from the label that the user has finished typing.
    DeriveKey {
        /// The node.
        node: String,
        /// Its label before that.
        previous_label: String,
    },
}

/// The result of a diagram edit: the new scenario document, and the items added or removed.
#[derive(Clone, PartialEq, Debug)]
pub struct Edited {
    /// The edited, valid document.
    pub document: Document,
    /// The name of the added node, if any.
    pub new: Option<String>,
    /// Descriptions of the faults, controls and other items that the edit invalidated and removed.
    pub dropped: Vec<String>,
}

/// Applies an edit to a copy of the document.
///
/// # Errors
/// If the edit names an unknown node or kind, or the resulting scenario is invalid.
pub fn edit(document: &Document, edit: &Edit) -> Result<Edited, Issues> {
    edit_and_plan(document, edit).map(|outcome| outcome.edited)
}

/// An [`Edited`] with what only the page needs.
#[derive(Debug)]
pub(crate) struct EditOutcome {
    pub edited: Edited,
    /// The edited document's plan, if validation produced it.
    pub plan: Option<Arc<Plan>>,
    /// A sentence for each change beyond what was asked.
    pub side_effects: Vec<String>,
}

/// Like [`edit`], for the page.
pub(crate) fn edit_and_plan(document: &Document, edit: &Edit) -> Result<EditOutcome, Issues> {
    let before = DraftDesign::of(document)?;
    let applied = match edit {
        Edit::Add { kind, at } => before.add_node(kind, at.as_deref()),
        Edit::AddNear { kind, previous } => before.add_node_near(kind, previous.as_deref()),
        Edit::Adjust { part, adjustment } => before.adjust(part, adjustment).map(adds_no_node),
        Edit::Connect { from, to } => {
            before.connect(from, to).and_then(DraftDesign::add_implied_settings).map(adds_no_node)
        }
        Edit::Control(path) => before.toggle_control(path).map(adds_no_node),
        Edit::Duplicate(name) => before.duplicate_node(name),
        Edit::Remove(part) => before.remove_node_or_call(part).map(adds_no_node),
        Edit::Tidy => Ok(adds_no_node(before.clone().reset_layout())),
        Edit::Zone { node, zone } => before.toggle_zone(node, zone).map(adds_no_node),
        Edit::DeriveKey { node, previous_label } => {
            let (renamed, new) =
                naming::rename_to_match_label(document, node, previous_label).unzip();
            let document = renamed.unwrap_or_else(|| document.clone());
            let edited = Edited { document, new, dropped: Vec::new() };
            return Ok(EditOutcome { edited, plan: None, side_effects: Vec::new() });
        }
    };
    let (design, new) = applied.map_err(|issues| before.refusal(edit, issues))?;
    finish(design.keep_implied_zones()?, edit, new)
}

fn adds_no_node(design: DraftDesign) -> (DraftDesign, Option<String>) {
    (design, None)
}

/// Validates a draft, and drops the sections that the edit has emptied.
fn finish(design: DraftDesign, asked: &Edit, new: Option<String>) -> Result<EditOutcome, Issues> {
    let side_effects = design.side_effects(asked, new.as_deref())?;
    let document = &design.original;
    let validated = design.document()?;
    let mut edited = Document::clone(&validated);
    for key in ["calls", "controls", POSITIONS] {
        let is_empty = |section: &Value| *section == json!({}) || *section == json!([]);
        if edited.get(key).is_some_and(is_empty) && edited.get(key) != document.get(key) {
            edited.set(key, Value::Null)?;
        }
    }
    update_provenance(document.value(), &mut edited);
    let plan = design.plan.filter(|_| edited == *validated);
    let edited = Edited { document: edited, new, dropped: design.dropped_items };
    Ok(EditOutcome { edited, plan, side_effects })
}

/// A document that is being changed.
#[derive(Clone, Debug)]
struct DraftDesign {
    value: Value,
    /// The document before the edit.
    original: Rc<Document>,
    /// The document most recently built from `value`, which caches its parsed scenario.
    cached_document: RefCell<Rc<Document>>,
    /// The plan from the most recent validation. Every edit of the system ends with a validation.
    plan: Option<Arc<Plan>>,
    palette: Rc<Palette>,
    /// Descriptions of the items that the edit invalidated and removed.
    dropped_items: Vec<String>,
    /// The sentences of [`Self::report`].
    reports: Vec<String>,
}

impl DraftDesign {
    fn of(document: &Document) -> Result<Self, Issues> {
        document.scenario()?;
        let original = Rc::new(document.clone());
        Ok(Self {
            value: document.value().clone(),
            cached_document: RefCell::new(Rc::clone(&original)),
            original,
            plan: None,
            palette: Rc::new(palette()),
            dropped_items: Vec::new(),
            reports: Vec::new(),
        })
    }

    fn document(&self) -> Result<Rc<Document>, Issues> {
        let mut parsed = self.cached_document.borrow_mut();
        if *parsed.value() != self.value {
            *parsed = Rc::new(Document::from_value(self.value.clone())?);
        }
        Ok(Rc::clone(&parsed))
    }

    fn reset_layout(mut self) -> Self {
        self.value.as_object_mut().map(|fields| fields.remove(POSITIONS));
        for (_, node) in self.value["nodes"].as_object_mut().into_iter().flatten() {
            node.as_object_mut().map(|node| node.remove("place"));
        }
        self
    }

    /// The kind of the node `name`, or an error if there is no such node.
    fn node_kind(&self, name: &str) -> Result<&str, Issues> {
        let kind = self.value["nodes"].get(name).map(|node| &node["kind"]);
        kind.and_then(Value::as_str).ok_or_else(|| {
            edit_error(format!(
                "expected the name of an existing node in this scenario, found \"{}\"",
                shorten(name)
            ))
        })
    }

    /// Every call, as `(caller, callee)`.
    fn routes(&self) -> Result<Vec<(String, String)>, Issues> {
        let scenario = self.document()?.scenario()?;
        let calls = scenario.nodes.iter().flat_map(|(name, node)| {
            let callees =
                node_kinds::of(node).callees(NodeContext::new(&scenario, name, node_kinds::of));
            callees.into_iter().map(|callee| (name.clone(), callee))
        });
        Ok(calls.collect())
    }

    fn callers(&self, name: &str) -> Result<Vec<String>, Issues> {
        let routes = self.routes()?.into_iter();
        let callers = routes.filter(|(_, callee)| callee == name);
        Ok(distinct(callers.map(|(caller, _)| caller)))
    }

    fn callees(&self, name: &str) -> Result<Vec<String>, Issues> {
        let routes = self.routes()?.into_iter();
        let callees = routes.filter(|(caller, _)| caller == name);
        Ok(distinct(callees.map(|(_, callee)| callee)))
    }

    /// A node's label, even after its removal, or its name if it has no label. For a call, the labels of both ends.
    fn node_label(&self, name: &str) -> String {
        if let Some((from, to)) = name.split_once("->") {
            return format!("{} \u{2192} {}", self.node_label(from), self.node_label(to));
        }
        let nodes = [&self.value, self.original.value()].map(|design| &design["nodes"][name]);
        let node = nodes.into_iter().find(|node| node.is_object());
        node.and_then(|node| node["label"].as_str()).unwrap_or(name).to_owned()
    }

    fn add_node(&self, kind: &str, at: Option<&str>) -> Result<(Self, Option<String>), Issues> {
        let template = self.palette.template_for(kind)?.clone();
        let name = self.unused_name(kind);
        let with_node = |with_dependencies: bool| {
            let mut design = self.clone();
            design.add_template(&template, &name, with_dependencies);
            design
        };
        let entry = template.entry.replace("$new", &name);
        let design = match (at, self.insertion_call(at)?) {
            (_, Some((from, to))) if kind == "cache" && self.is_edge_call(&from, &to) => {
                with_node(false).insert_cdn(&from, &name, &to)
            }
            (_, Some((from, to))) => first_valid(&[
                &|| with_node(false).insert_between(&from, &name, &to),
                &|| with_node(false).connect(&to, &name),
                &|| with_node(false).insert_before(&name, &to),
                &|| with_node(true).connect(&to, &entry),
            ]),
            // A saga or a broker is preferably added downstream of the selected service, because it would get no requests upstream.
            (Some(at), None) if matches!(kind, "orchestrator" | "broker") => first_valid(&[
                &|| with_node(true).connect(at, &entry),
                &|| with_node(false).insert_before(&name, at),
            ]),
            (Some(at), None) => first_valid(&[
                &|| with_node(false).connect(at, &name),
                &|| with_node(false).insert_before(&name, at),
                &|| with_node(true).connect(at, &entry),
            ]),
            (None, None) => {
                first_valid(&[&|| with_node(false).validate_and_prune(), &|| with_node(true).validate_and_prune()]).map_err(|_| {
                    let title = &template.title;
                    edit_error(format!(
                        "{title} needs another node to call; first select that node, or a call to insert it into"
                    ))
                })
            }
        };
        Ok((design?.place_new_nodes(at)?.add_implied_settings()?, Some(name)))
    }

    /// The call to insert a node into: the selected call, or the call of a selected node that can have only one callee.
    fn insertion_call(&self, at: Option<&str>) -> Result<Option<(String, String)>, Issues> {
        let Some(at) = at else {
            return Ok(None);
        };
        if let Some((from, to)) = at.split_once("->") {
            return Ok(Some((from.to_owned(), to.to_owned())));
        }
        let single_callee = self.has_single_callee(at)?.then(|| self.callees(at)).transpose()?;
        let callee = single_callee.and_then(|callees| callees.into_iter().next());
        Ok(callee.map(|callee| (at.to_owned(), callee)))
    }

    /// Adds a palette entry to the design. If `with_dependencies` is true, also adds the nodes that the entry depends on.
    fn add_template(&mut self, part: &Part, name: &str, with_dependencies: bool) {
        let substitutions = [("$new", name)];
        let existing_workload = self.value["workload"]
            .as_object()
            .and_then(|workloads| workloads.values().next().cloned());
        wiring::merge_patch(&mut self.value, &part.adds, &substitutions);
        if let Some(dependencies) = part.alone.as_ref().filter(|_| with_dependencies) {
            wiring::merge_patch(&mut self.value, dependencies, &substitutions);
        }
        // A new client copies the workload of an existing client.
        if let (Some(existing_workload), Some(workload)) =
            (existing_workload, self.value["workload"].get_mut(name))
        {
            *workload = existing_workload;
        }
        let numeric_suffix = name.trim_start_matches(|c: char| !c.is_ascii_digit());
        let label = format!("{} {numeric_suffix}", part.title);
        self.value["nodes"][name]["label"] = label.trim_end().into();
    }

    /// Inserts the node `new` into the call from `from` to `to`.
    fn insert_between(&self, from: &str, new: &str, to: &str) -> Result<Self, Issues> {
        let mut redirected_design = self.clone();
        redirected_design.connect_unvalidated(new, to)?;
        redirected_design.redirect_call(from, to, new);
        redirected_design.validate_and_prune().or_else(|edit_error| {
            let mut rewired_design = self.clone();
            rewired_design.connect_unvalidated(new, to)?;
            rewired_design.remove_call(from, to);
            let call = format!("{from}->{to}");
            if self.value["calls"].get(&call).is_some_and(|policies| *policies != json!({})) {
                let call = self.node_label(&call);
                rewired_design.dropped_items.push(format!("the call policies of {call}"));
            }
            rewired_design.connect(from, new).map_err(|_| edit_error)
        })
    }

    /// Makes `new` call `to`. A pass-through node, such as a load balancer, also takes over the callers of `to`.
    fn insert_before(&self, new: &str, to: &str) -> Result<Self, Issues> {
        let mut design = self.clone();
        if self.palette.template_for(self.node_kind(new)?)?.passes {
            for caller in self.callers(to)? {
                design.redirect_call(&caller, to, new);
            }
        }
        if design.callees(new)?.iter().any(|callee| callee == to) {
            return design.validate_and_prune();
        }
        design.connect(new, to)
    }

    fn duplicate_node(&self, name: &str) -> Result<(Self, Option<String>), Issues> {
        self.node_kind(name)?;
        let copy_name = self.unused_name(name.trim_end_matches(|c: char| c.is_ascii_digit()));
        let mut design = self.clone();
        let copy_entry = |section: &mut Value| {
            if let Some(entry) = section.get(name).cloned() {
                section[&copy_name] = entry;
            }
        };
        copy_entry(&mut design.value["nodes"]);
        copy_entry(&mut design.value["workload"]);
        let numeric_suffix = copy_name.trim_start_matches(|c: char| !c.is_ascii_digit());
        let node = &mut design.value["nodes"][&copy_name];
        node["label"] = format!("{} {numeric_suffix}", self.node_label(name)).into();
        node.as_object_mut().map(|node| node.remove("place"));
        design.copy_policies(name, &copy_name);
        for caller in self.callers(name)? {
            let handlers = &self.value["nodes"][&caller]["handlers"];
            if references::without(handlers, name) != *handlers {
                let handlers = &mut design.value["nodes"][&caller]["handlers"];
                references::repeat_references(handlers, name, &copy_name);
            } else if !self.has_single_callee(&caller)? {
                // A caller that supports only one callee keeps calling the original.
                design = design.connect(&caller, &copy_name)?;
            }
        }
        Ok((design.validate_and_prune()?, Some(copy_name)))
    }

    fn remove_node_or_call(&self, part: &str) -> Result<Self, Issues> {
        if let Some((from, to)) = part.split_once("->") {
            if self.has_single_callee(from)? {
                let message = format!(
                    "{} must call exactly one node, so its call cannot be removed; connect it to another node instead",
                    self.node_label(from)
                );
                return Err(edit_error(message));
            }
            let mut design = self.clone();
            design.remove_call(from, to);
            return design.validate_and_prune();
        }
        let is_pass_through = self.palette.template_for(self.node_kind(part)?)?.passes;
        let first_callee = self.callees(part)?.into_iter().next();
        let mut design = self.clone();
        for caller in self.callers(part)? {
            match &first_callee {
                Some(callee) if is_pass_through || self.has_single_callee(&caller)? => {
                    design.redirect_call(&caller, part, callee);
                }
                _ if self.has_single_callee(&caller)? => {
                    let caller = self.node_label(&caller);
                    let part = self.node_label(part);
                    let message = format!(
                        "{part} is the only node that {caller} calls, so it cannot be removed; first connect the caller to another node, or remove {caller}"
                    );
                    return Err(edit_error(message));
                }
                _ => design.remove_call(&caller, part),
            }
        }
        for key in ["nodes", "workload", POSITIONS] {
            if let Some(Value::Object(section)) = design.value.get_mut(key) {
                section.remove(part);
            }
        }
        design.drop_policies(part);
        design.validate_and_prune()
    }

    /// An unused node name that is also not the prefix of another name.
    fn unused_name(&self, base: &str) -> String {
        let is_taken = |name: &str| {
            let nodes = self.value["nodes"].as_object().into_iter().flat_map(Map::keys);
            let prefix = format!("{name}-");
            nodes
                .into_iter()
                .any(|existing_name| existing_name == name || existing_name.starts_with(&prefix))
        };
        let mut candidates = (2..).map(|number| format!("{base}{number}"));
        if is_taken(base) {
            candidates.find(|name| !is_taken(name)).unwrap_or_default()
        } else {
            base.to_owned()
        }
    }
}

/// Returns the first alternative that gives a valid design, or else the errors of the first alternative.
fn first_valid(
    alternatives: &[&dyn Fn() -> Result<DraftDesign, Issues>],
) -> Result<DraftDesign, Issues> {
    let mut first_error = None;
    for alternative in alternatives {
        match alternative() {
            Ok(design) => return Ok(design),
            Err(issues) => first_error = first_error.or(Some(issues)),
        }
    }
    Err(first_error.unwrap_or_default())
}

fn edit_error(message: impl Into<String>) -> Issues {
    Issue::whole(message).into()
}

fn distinct(names: impl Iterator<Item = String>) -> Vec<String> {
    let mut unique_names = Vec::new();
    for name in names {
        if !unique_names.contains(&name) {
            unique_names.push(name);
        }
    }
    unique_names
}
