//! The main settings of a node, a call or a saga step, as the workspace's dock shows them. Only names need typing.

use netsplit_base::params::Issues;
use netsplit_scenario::challenge::Locks;
use netsplit_scenario::scenario::phrase::{region_title, scope_title};
use netsplit_scenario::scenario::products::Product;
use netsplit_scenario::scenario::{ControlState, Document, Kind, Widget, parameters};
use serde::{Deserialize, Serialize};

use super::DraftDesign;
use super::adjustment::{Adjustment, REPLICA_KEYS, STORE_REPLICAS, part_path};
use super::regions::region_of;
use super::steps::StepCall;
use super::zones::zones_of;

/// The fields of a part's dock.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct PartForm {
    /// The node or call.
    pub part: String,
    /// The number of the step that a node serves, if it serves exactly one.
    pub step: Option<u32>,
    /// The fields, in display order.
    pub fields: Vec<FormField>,
}

/// One field of a [`PartForm`].
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum FormField {
    /// A slider or a list.
    Control(ControlState),
    /// The name of a step's endpoint.
    Endpoint {
        /// The orchestrator.
        node: String,
        /// The index of the step.
        index: u32,
        /// The call that has the endpoint.
        call: StepCall,
        /// The name; empty if it has none.
        name: String,
    },
    /// The name of a client's next request type.
    NewRequestType,
    /// A label, a small count, and the buttons that lower and raise it.
    Stepper(String, u32, [FormButton; 2]),
    /// A setting that is on or off.
    Switch(FormButton),
    /// A labelled row of buttons.
    Buttons(String, Vec<FormButton>),
}

/// A button that adjusts a part.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct FormButton {
    /// Its name.
    pub label: String,
    /// Its state, if it is a toggle.
    pub is_on: Option<bool>,
    /// The node or call that it adjusts.
    pub part: String,
    /// Its effect; `None` if it is disabled.
    pub adjustment: Option<Adjustment>,
}

#[derive(Clone, Copy)]
enum Style {
    /// A slider over the usual range.
    Slider(f64, f64),
    Stepper,
    /// A switch between these values for off and on.
    Switch(&'static str, &'static str),
    /// A list of the options that the design accepts.
    Choice,
    /// A list of times, each written between this prefix and suffix.
    Times(&'static str, &'static str),
}

/// The key, label and style of a field. A part gets the fields whose keys it has.
type Entry<'a> = (&'a str, &'a str, Style);

const POLICY: Style = Style::Switch("none", "default");
const MEAN_TIME: Style = Style::Times("exp(", ")");
const MILLISECONDS: [u32; 10] = [1, 2, 3, 5, 10, 20, 40, 100, 200, 500];

const CALL: &[Entry<'_>] = &[
    ("timeout", "Timeout", Style::Slider(0.01, 10.0)),
    ("retry.attempts", "Attempts", Style::Stepper),
];
const PROTECTIONS: &[Entry<'_>] = &[
    ("breaker", "Breaker", POLICY),
    ("bulkhead", "Bulkhead", POLICY),
    ("fallback", "Fallback", Style::Switch("none", "static")),
];
const NEAREST: Entry<'_> = ("balance", "Nearest replica", Style::Switch("round-robin", "nearest"));
const WORKLOAD: &[Entry<'_>] = &[
    ("rate", "Rate", Style::Slider(1.0, 3000.0)),
    ("users", "Users", Style::Slider(1.0, 1024.0)),
    ("mix.reads", "Reads", Style::Slider(0.0, 1.0)),
];
const NODE: &[Entry<'_>] = &[
    ("replication.mode", "Replication", Style::Choice),
    ("protocol", "Protocol", Style::Choice),
    ("isolation", "Isolation level", Style::Choice),
    ("by", "Key placement", Style::Choice),
    ("ttl", "TTL", Style::Slider(0.1, 600.0)),
    ("limit.rate", "Rate", Style::Slider(1.0, 3000.0)),
];
const SERVICE: &[Entry<'_>] = &[
    ("concurrency", "Threads", Style::Slider(1.0, 1024.0)),
    ("handlers.any.0.work", "Service time", MEAN_TIME),
    ("external", "Third party", Style::Switch("false", "true")),
];
const AFTER_REPLICAS: &[Entry<'_>] = &[
    ("replication.acknowledge", "Standby", Style::Choice),
    ("replication.read", "Read quorum (R)", Style::Stepper),
    ("replication.write", "Write quorum (W)", Style::Stepper),
    ("warm", "Starts warm", Style::Switch("false", "true")),
];

impl PartForm {
    /// The form of a node, or of a call written `caller->callee`. It omits the settings that a challenge locks.
    ///
    /// # Errors
    /// If the document is invalid, or lacks the node.
    pub fn of(document: &Document, part: &str) -> Result<Self, Issues> {
        let design = DraftDesign::of(document)?;
        let form = Self { part: part.to_owned(), ..Self::default() };
        let mut builder = Builder { design: &design, locks: Locks::of(document), form };
        match part.split_once("->") {
            Some((_, callee)) => builder.add_call(part, callee)?,
            None => builder.add_node(part)?,
        }
        Ok(builder.form)
    }
}

impl DraftDesign {
    /// The orchestrator and the index of each step that a node serves.
    pub(super) fn steps_at(&self, node: &str) -> Result<Vec<(String, usize)>, Issues> {
        let mut found = Vec::new();
        for (name, other) in &self.document()?.scenario()?.nodes {
            if let Kind::Orchestrator(orchestrator) = &other.kind {
                let steps = orchestrator.steps.iter().enumerate();
                let served = steps.filter(|(_, step)| step.participant() == node);
                found.extend(served.map(|(index, _)| (name.clone(), index)));
            }
        }
        Ok(found)
    }

    /// False for the links between replicas, and from a saga to its wallets.
    fn takes_policies(&self, call: &str) -> bool {
        let timeout = Adjustment::Set("timeout".to_owned(), "1s".to_owned());
        self.value["calls"][call].get("timeout").is_some() || self.adjust(call, &timeout).is_ok()
    }
}

struct Builder<'a> {
    design: &'a DraftDesign,
    locks: Option<Locks>,
    form: PartForm,
}

impl Builder<'_> {
    fn is_editable(&self, path: &str) -> bool {
        self.locks.as_ref().is_none_or(|locks| !locks.is_locked(path))
    }

    fn add_call(&mut self, call: &str, callee: &str) -> Result<(), Issues> {
        if self.design.takes_policies(call) {
            let mut entries = [CALL, PROTECTIONS].concat();
            let scenario = self.design.original.scenario()?;
            let is_spread = scenario.nodes.get(callee).is_some_and(|node| zones_of(node).len() > 1);
            entries.extend(is_spread.then_some(NEAREST));
            self.add(call, &part_path(call), &entries);
        }
        self.add_users_of_call(call, callee)
    }

    /// A switch for each request type that reaches the caller. The last that makes the call stays on, because the call has its own Remove.
    fn add_users_of_call(&mut self, call: &str, callee: &str) -> Result<(), Issues> {
        let (design, caller) = (self.design, call.split("->").next().unwrap_or(call));
        if self.locks.is_some() || design.node_kind(caller)? != "service" {
            return Ok(());
        }
        let types = design.request_types_at(caller)?;
        let makes_call = |name: &String| design.type_makes_call(name, (caller, callee));
        let user_count = types.iter().filter(|name| makes_call(name)).count();
        let toggle = |name: &String| {
            let is_last = user_count == 1 && makes_call(name);
            let adjustment = (!is_last).then(|| Adjustment::ToggleCallOfType(name.clone()));
            FormButton {
                is_on: Some(makes_call(name)),
                ..button(&scope_title(name), call, adjustment)
            }
        };
        let buttons = (user_count > 0).then(|| types.iter().map(toggle).collect());
        self.form.fields.extend(buttons.map(|all| FormField::Buttons("Used by".to_owned(), all)));
        Ok(())
    }

    /// The field for a new request type, and then the weight and the buttons of each type that a client sends.
    fn add_request_types(&mut self, client: &str) {
        self.form.fields.push(FormField::NewRequestType);
        for name in self.design.request_types_of(client) {
            let title = scope_title(&name);
            let write = button("Write", client, Some(Adjustment::ToggleWrite(name.clone())));
            let remove = Some(Adjustment::RemoveRequestType(name.clone()));
            let buttons = vec![
                FormButton { is_on: Some(self.design.is_write(&name)), ..write },
                button("Delete", client, remove),
            ];
            let weight = ("share", &*format!("{title} weight"), Style::Slider(1.0, 100.0));
            self.add(client, &format!("requests.{name}"), &[weight]);
            self.form.fields.push(FormField::Buttons(title, buttons));
        }
    }

    fn add_node(&mut self, node: &str) -> Result<(), Issues> {
        let design = self.design;
        let kind = design.node_kind(node)?;
        let steps = design.steps_at(node)?;
        for (orchestrator, index) in &steps {
            self.add_step(orchestrator, *index, steps.len() == 1);
        }
        if kind != "client" {
            self.add_product(node, kind);
        }
        let mut entries = Vec::new();
        if let Some(call) = steps.first().map(|(caller, _)| format!("{caller}->{node}")) {
            if design.takes_policies(&call) {
                self.add(&call, &part_path(&call), CALL);
            }
        } else if kind == "client" {
            // The operations of its request types replace a client's read ratio.
            let has_types = !design.request_types_of(node).is_empty();
            let entries = &WORKLOAD[..WORKLOAD.len() - usize::from(has_types)];
            self.add(node, &format!("workload.{node}"), entries);
        } else {
            entries.extend(if kind == "service" { SERVICE } else { NODE });
        }
        let is_saga =
            design.value["nodes"][node]["protocol"].as_str().is_none_or(|word| word == "saga");
        if kind == "orchestrator" && is_saga && self.locks.is_none() {
            let add = button("Add a step", node, Some(Adjustment::AddStep));
            self.form.fields.push(FormField::Buttons("Steps".to_owned(), vec![add]));
        }
        if let Some((key, _)) = design.replicas(node) {
            let has_quorums = design.value["nodes"][node]["replication"]["mode"] == "quorum";
            entries.push((
                key,
                if has_quorums { "Replicas (N)" } else { "Replicas" },
                Style::Stepper,
            ));
        }
        entries.extend(AFTER_REPLICAS);
        self.add(node, &part_path(node), &entries);
        if self.locks.is_none() && (steps.is_empty() || !design.named_regions()?.is_empty()) {
            self.add_regions(node, kind == "client")?;
        }
        if kind == "client" && self.locks.is_none() {
            self.add_request_types(node);
        }
        Ok(())
    }

    /// The choice of a product, and a button for the one that the node's label mentions.
    fn add_product(&mut self, node: &str, kind: &str) {
        if self.locks.is_some() {
            return;
        }
        self.add(node, &part_path(node), &[("product", "Product", Style::Choice)]);
        let is_generic = self.design.value["nodes"][node]["product"].is_null();
        if let Some(product) =
            Product::mentioned_in(&self.design.node_label(node), kind).filter(|_| is_generic)
        {
            let choose = Adjustment::Set("product".to_owned(), product.id.clone());
            let offer =
                button(&format!("Use the defaults of {}", product.name), node, Some(choose));
            self.form.fields.push(FormField::Buttons("Suggested".to_owned(), vec![offer]));
        }
    }

    fn add_regions(&mut self, node: &str, is_client: bool) -> Result<(), Issues> {
        let scenario = self.design.original.scenario()?;
        let zones = zones_of(&scenario.nodes[node]);
        let is_in = |region: &String| zones.iter().any(|zone| region_of(zone) == region);
        let toggle = |region: &String| FormButton {
            is_on: Some(is_in(region)),
            ..button(region_title(region), node, Some(Adjustment::ToggleRegion(region.clone())))
        };
        let buttons = self.design.offered_regions()?.iter().map(toggle).collect();
        self.form.fields.push(FormField::Buttons("Regions".to_owned(), buttons));
        let named = self.design.named_regions()?;
        if is_client && !named.is_empty() && !named.iter().any(is_in) {
            self.add(node, "network", &[("wide", "Distance to regions", Style::Times("", ""))]);
        }
        Ok(())
    }

    fn add_step(&mut self, orchestrator: &str, index: usize, is_only: bool) {
        let path = format!("nodes.{orchestrator}.steps");
        let node = &self.design.value["nodes"][orchestrator];
        let step = &node["steps"][index];
        let position = index as u32;
        self.form.step = is_only.then_some(position + 1);
        if !self.is_editable(&path) {
            return;
        }
        let next = node["steps"].get(index + 1).map(|_| position);
        let moves = [("Move up", position.checked_sub(1)), ("Move down", next)]
            .map(|(label, first)| button(label, orchestrator, first.map(Adjustment::SwapSteps)));
        let label = if is_only { "Order".to_owned() } else { format!("Step {}", index + 1) };
        self.form.fields.push(FormField::Buttons(label, moves.into()));

        if step.get("call").is_some() {
            let has_undo = step["compensate"].is_string();
            let toggle = Some(Adjustment::ToggleUndo(position));
            let undo = button("Undo if a later step fails", orchestrator, toggle);
            self.form.fields.push(FormField::Switch(FormButton { is_on: Some(has_undo), ..undo }));
            for call in [StepCall::Action].into_iter().chain(has_undo.then_some(StepCall::Undo)) {
                let name = step[call.keys()[1]].as_str().unwrap_or_default().to_owned();
                self.form.fields.push(FormField::Endpoint {
                    node: orchestrator.to_owned(),
                    index: position,
                    call,
                    name,
                });
            }
        } else {
            let key = format!("steps.{index}.compensate");
            self.add(
                orchestrator,
                &part_path(orchestrator),
                &[(&key, "Undo transaction", Style::Choice)],
            );
        }
    }

    /// The transactions of the form's node, after the word for none.
    fn transactions(&self) -> Vec<String> {
        let declared = self.design.value["nodes"][&self.form.part]["transactions"].as_object();
        let names = declared.into_iter().flatten().map(|(name, _)| name.as_str());
        ["none"].into_iter().chain(names).map(str::to_owned).collect()
    }

    /// Adds the entries that exist below `parent`.
    fn add(&mut self, part: &str, parent: &str, entries: &[Entry<'_>]) {
        let document = &self.design.original;
        let listed = parameters(document, document, parent);
        let inheritance = document.inheritance();
        for &(key, label, style) in entries {
            let path = format!("{parent}.{key}");
            let source = inheritance.source_of(&path).filter(|_| key != "replication.mode");
            let label =
                &*source.map_or(label.to_owned(), |it| format!("{label} ({} default)", it.name));
            let entry = &(key, label, style);
            let field = match listed.iter().find(|control| control.name == path) {
                _ if !self.is_editable(&path) => None,
                // The users of an open loop are rarely set.
                Some(control) if key == "users" && control.optional => None,
                Some(control) => self.field(part, entry, control.clone()),
                None => REPLICA_KEYS[1..]
                    .contains(&key)
                    .then(|| stepper(part, (key, label), 1.0, (1.0, 2.0))),
            };
            self.form.fields.extend(field);
        }
    }

    fn field(
        &self,
        part: &str,
        &(key, label, style): &Entry<'_>,
        mut control: ControlState,
    ) -> Option<FormField> {
        match (style, &mut control.editor) {
            (Style::Stepper, Widget::Slider { min, max, magnitude, .. }) => {
                let is_quorum = key.starts_with("replication.") && key != STORE_REPLICAS;
                let replicas = self.design.replicas(part).filter(|_| is_quorum);
                let max = replicas.map_or(*max, |(_, count)| max.min(count.into()));
                return Some(stepper(part, (key, label), (*magnitude)?, (*min, max)));
            }
            (Style::Switch(off, on), editor) => {
                let is_on =
                    if *editor == Widget::Part { control.text != off } else { control.text == on };
                let toggle =
                    Adjustment::Set(key.to_owned(), if is_on { off } else { on }.to_owned());
                self.design.adjust(part, &toggle).ok()?;
                let switch = FormButton { is_on: Some(is_on), ..button(label, part, Some(toggle)) };
                return Some(FormField::Switch(switch));
            }
            (Style::Slider(from, to), Widget::Slider { min, max, .. }) => {
                // A time's listed maximum may be only the length of the run.
                if self.locks.is_none() {
                    *max = to;
                }
                (*min, *max) = (from.clamp(*min, *max), to.clamp(*min, *max));
            }
            (Style::Times(prefix, suffix), editor) => {
                let option = |time| (format!("{prefix}{time}ms{suffix}"), format!("{time} ms"));
                control.labels = MILLISECONDS.map(option).into();
                let options = control.labels.iter().map(|(value, _)| value.clone()).collect();
                *editor = Widget::Choice { options };
            }
            (Style::Choice, editor) => {
                let mut options = if let Widget::Choice { options } = editor {
                    options.clone()
                } else {
                    self.transactions()
                };
                options.retain(|option| {
                    self.design
                        .adjust(part, &Adjustment::Set(key.to_owned(), option.clone()))
                        .is_ok()
                });
                *editor = (options.len() > 1).then_some(Widget::Choice { options })?;
            }
            (Style::Stepper | Style::Slider(..), _) => return None,
        }
        Some(FormField::Control(ControlState {
            label: label.to_owned(),
            optional: false,
            ..control
        }))
    }
}

fn button(label: &str, part: &str, adjustment: Option<Adjustment>) -> FormButton {
    FormButton { label: label.to_owned(), is_on: None, part: part.to_owned(), adjustment }
}

fn stepper(
    part: &str,
    (key, label): (&str, &str),
    count: f64,
    (min, max): (f64, f64),
) -> FormField {
    let buttons = [("Decrease", -1, count > min), ("Increase", 1, count < max)].map(
        |(verb, change, is_possible)| {
            let adjustment = is_possible.then(|| Adjustment::Count(key.to_owned(), change));
            button(&format!("{verb} {label}"), part, adjustment)
        },
    );
    FormField::Stepper(label.to_owned(), count as u32, buttons)
}
