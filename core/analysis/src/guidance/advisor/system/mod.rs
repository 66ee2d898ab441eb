//! The input of the rules: a scenario with its plan, and its estimated traffic without failures.

mod flows;

use std::collections::BTreeMap;

use netsplit_base::collections::SortedMap;
use netsplit_base::collections::SortedSet;

use netsplit_base::params::{Field, Issues, Path};
use netsplit_base::time::Span;
use netsplit_base::topology::NodeShape;
use netsplit_base::unit::Unit;
use netsplit_engine::plan::{Capabilities, Op, Plan, Program, RouteSettings, Usage};
use netsplit_engine::vocabulary::{RequestKind, Verb};
use netsplit_scenario::node_kinds::contract::{NodeContext, NodeKind};
use netsplit_scenario::scenario::products::Product;
use netsplit_scenario::scenario::{Document, Provenance, RequestOperation, Scenario, Step};
use netsplit_scenario::{node_kinds, runner};
use serde_json::{Value, json};

use super::steps::{self, Operation};
use super::words::suggests_read_only;
use crate::weak_points::{CellKey, FailureMode, Part};

/// A scenario with its plan.
pub(crate) struct System<'a> {
    pub(crate) document: &'a Document,
    pub(crate) scenario: std::sync::Arc<Scenario>,
    pub(crate) plan: Plan,
    /// The scenario as JSON, with all defaults filled in.
    pub(crate) expanded_json: Value,
    /// The routes that follow call policies.
    policy_routes: Vec<u16>,
    /// The requests per second of each flow, without failures.
    flow_rates: SortedMap<Flow, f64>,
    /// For each node, the worst-case retry amplification downstream, and the node that receives it.
    retry_amplification: Vec<(u32, u16)>,
    /// For each node, whether every incoming call propagates a deadline.
    inherits_deadline: Vec<bool>,
    /// Routes that lead back to an earlier service in the call chain. Call graph traversals skip them.
    back_edges: SortedSet<u16>,
}

/// A class of requests, identified by node, request type, endpoint (0 if none) and operation.
pub(super) type Flow = (u16, RequestKind, u16, Verb);

/// A call in a scenario, with its policies.
pub(crate) struct Call<'a> {
    pub(crate) route: u16,
    pub(crate) name: &'a str,
    pub(crate) from: u16,
    pub(crate) to: u16,
    pub(crate) settings: &'a RouteSettings,
}

/// The maximum call depth to analyse.
pub(super) const MAX_CALL_DEPTH: usize = 16;

impl<'a> System<'a> {
    pub(crate) fn new(document: &'a Document) -> Result<Self, Issues> {
        let plan = runner::plan(document)?;
        let scenario = document.scenario()?;
        let mut system = Self {
            document,
            expanded_json: scenario.write(),
            scenario,
            plan,
            policy_routes: Vec::new(),
            flow_rates: SortedMap::new(),
            retry_amplification: Vec::new(),
            inherits_deadline: Vec::new(),
            back_edges: SortedSet::new(),
        };
        let routes = 0..system.plan.shape.routes.len() as u16;
        system.policy_routes = routes.filter(|route| system.has_policies(*route)).collect();
        system.back_edges = super::cycles::back_edges(&system.plan.shape);
        system.flow_rates = system.estimate_flows();
        system.inherits_deadline = system.propagate_deadlines();
        system.retry_amplification = system.compute_amplification();
        Ok(system)
    }

    /// Every call that has policies, in the order of their names.
    pub(crate) fn calls(&self) -> impl Iterator<Item = Call<'_>> {
        self.policy_routes.iter().map(|route| self.call(*route))
    }

    /// Those of [`Self::calls`] whose callee is this node.
    pub(crate) fn calls_to(&self, node: u16) -> impl Iterator<Item = Call<'_>> {
        self.calls().filter(move |call| call.to == node)
    }

    /// The calls that do not close a cycle of services.
    pub(super) fn forward_calls(&self) -> impl Iterator<Item = Call<'_>> {
        self.calls().filter(|call| !self.back_edges.contains(&call.route))
    }

    /// True if call policies apply to a route. They do not apply to protocol messages, such as saga commands. They do apply to the steps and outbox
    /// relays that reach databases, brokers and lock services, although those nodes reject the `call` step.
    fn has_policies(&self, route: u16) -> bool {
        let call = self.call(route);
        let is_reached_by_step = || {
            let callee = &self.node(call.to).name;
            let handlers = self.handlers(call.from).into_iter().flatten();
            let mut calls = handlers.flat_map(|(_, steps)| steps::all_calls(steps));
            calls.any(|(name, _)| name == callee)
        };
        !self.plan.shape.is_between_peers(route)
            && !self.plan.shape.is_in_process(route)
            && !self.traits(call.from).has_protocol
            && !self.is_coordinator(call.from)
            && (self.traits(call.to).refuses_calls.is_none()
                || is_reached_by_step()
                || self.is_outbox_route(route))
    }

    /// True if an outbox relay publishes on a route.
    pub(super) fn is_outbox_route(&self, route: u16) -> bool {
        let settings = &self.plan.settings[0].nodes[self.call(route).from as usize];
        let mut ops = settings.handlers.background.iter().flat_map(Program::ops);
        ops.any(|op| matches!(op, Op::Publish { .. }) && op.routes().contains(&route))
    }

    fn node_kind(&self, node: u16) -> &dyn NodeKind {
        node_kinds::of(&self.scenario.nodes[&self.node(node).name])
    }

    /// The handlers of a node, if the scenario describes them as steps.
    pub(crate) fn handlers(&self, node: u16) -> Option<&BTreeMap<String, Vec<Step>>> {
        self.node_kind(node).handlers()
    }

    /// The parameters of a node, with all defaults filled in.
    pub(crate) fn parameters(&self, node: u16) -> &Value {
        &self.expanded_json["nodes"][&self.node(node).name]
    }

    /// The policies of a call, with all defaults filled in; `null` if the scenario has no entry for it.
    pub(crate) fn policies(&self, call: &Call<'_>) -> &Value {
        &self.expanded_json["calls"][call.name]
    }

    /// The maximum replica count of a node, excluding the extra replicas of a rollout.
    pub(crate) fn max_replicas(&self, node: u16) -> u64 {
        let parameters = self.parameters(node);
        let replica_counts = [&parameters["autoscale"]["max"], &parameters["replicas"]];
        replica_counts.into_iter().find_map(Value::as_u64).unwrap_or(1)
    }

    /// The name of the handler that serves a flow. Looks for the flow's endpoint, request type or topic first, then its operation, then `any`.
    pub(super) fn handler_for(&self, (node, kind, endpoint, verb): Flow) -> Option<&String> {
        let specific_name = if endpoint > 0 {
            self.plan.shape.endpoints[usize::from(endpoint) - 1].as_str()
        } else if verb == Verb::Event {
            self.plan.shape.topic_name(kind)
        } else {
            let type_index = (kind.0 as usize).checked_sub(1);
            let name = type_index.and_then(|index| self.plan.request_types.get(index));
            name.map_or("", String::as_str)
        };
        let operation = if verb.mutates() { "write" } else { "read" };
        let handlers = self.handlers(node)?;
        let mut names = [specific_name, operation, "any"].into_iter();
        names.find_map(|name| Some(handlers.get_key_value(name)?.0))
    }

    pub(crate) fn call(&self, route: u16) -> Call<'_> {
        let index = route as usize;
        let shape = &self.plan.shape;
        Call {
            route,
            name: &shape.topology.routes[index].name,
            from: shape.routes[index].from,
            to: shape.routes[index].to,
            settings: &self.plan.settings[0].routes[index],
        }
    }

    pub(crate) fn traits(&self, node: u16) -> &Capabilities {
        &self.plan.shape.traits[node as usize]
    }

    pub(crate) fn node(&self, node: u16) -> &NodeShape {
        &self.plan.shape.topology.nodes[node as usize]
    }

    pub(crate) fn nodes(&self) -> impl Iterator<Item = (u16, &NodeShape, &dyn NodeKind)> {
        let nodes = self.plan.shape.topology.nodes.iter().enumerate();
        nodes.filter_map(|(index, node)| {
            let kind = node_kinds::of(self.scenario.nodes.get(&node.name)?);
            Some((index as u16, node, kind))
        })
    }

    /// The nodes with at least one process that a fault targets.
    pub(crate) fn faulted_nodes(&self) -> impl Iterator<Item = u16> {
        let is_targeted = |node: &NodeShape| {
            let mut targets = self.plan.faults.iter().flat_map(|fault| &fault.processes);
            targets.any(|process| node.processes().contains(process))
        };
        let nodes = self.nodes().filter(move |(_, node, _)| is_targeted(node));
        nodes.map(|(index, ..)| index)
    }

    /// The total number of threads of a node's processes; `None` if it is unlimited.
    pub(super) fn total_threads(&self, node: u16) -> Option<f64> {
        let threads = self.plan.settings[0].nodes[node as usize].pool.slots?;
        Some(f64::from(threads) * f64::from(self.initial_replicas(node)))
    }

    /// The replica count of a node at the start of a run, excluding instances reserved for autoscaling and rollouts.
    pub(crate) fn initial_replicas(&self, node: u16) -> u32 {
        (self.plan.initial_processes(node).len() as u32).min(self.node(node).members())
    }

    /// The calls that the callee makes while its caller waits. Empty for a broker, which delivers asynchronously.
    pub(crate) fn nested_calls(&self, call: &Call<'_>) -> impl Iterator<Item = Call<'_>> {
        let callee = Some(call.to).filter(|to| !self.traits(*to).calls_later);
        self.calls().filter(move |below| Some(below.from) == callee)
    }

    /// The other calls of the handlers that make this one.
    pub(crate) fn calls_beside(&self, call: &Call<'_>) -> impl Iterator<Item = Call<'_>> {
        let (from, to) = (call.from, call.to);
        let calls_node = move |steps: &[Step], node| {
            steps::all_calls(steps).iter().any(|(name, _)| *name == self.node(node).name)
        };
        self.calls().filter(move |other| {
            let mut handlers = self.handlers(from).into_iter().flat_map(BTreeMap::values);
            other.from == from
                && other.to != to
                && handlers.any(|steps| calls_node(steps, to) && calls_node(steps, other.to))
        })
    }

    /// True if some handler has a `poison` step.
    pub(crate) fn has_poison(&self) -> bool {
        let handlers = self.nodes().filter_map(|(.., kind)| kind.handlers()).flatten();
        let blocks = handlers.flat_map(|(_, steps)| steps::step_blocks(String::new(), steps));
        blocks.flat_map(|block| block.steps).any(|step| matches!(step, Step::Poison(_)))
    }

    /// True if repeating a call may repeat its effect.
    pub(crate) fn has_side_effects(&self, call: &Call<'_>) -> bool {
        let callee = &self.node(call.to).name;
        if let Some(repeats) = self.saga_repeats_effects(call.from, callee) {
            return repeats;
        }
        let Some(handlers) = self.handlers(call.from) else {
            let site = NodeContext::new(&self.scenario, &self.node(call.from).name, node_kinds::of);
            let mut incoming = self.inbound_flows(call.to).peekable();
            let may_write =
                incoming.peek().is_none() || incoming.any(|((.., verb), _)| verb.mutates());
            return may_write && self.node_kind(call.from).writes_to(site, callee);
        };
        let parameters = self.parameters(call.to);
        handlers.iter().any(|(handler, steps)| {
            let mut calls = steps::all_calls(steps).into_iter();
            calls.any(|(name, operation)| {
                name == callee
                    && match operation {
                        Operation::Forward => self.handles_writes(call.from, handler),
                        Operation::Idempotent => false,
                        Operation::Write => true,
                        Operation::Publish => parameters["idempotent"] != true,
                        Operation::Transaction(name) => {
                            let statements = parameters["transactions"][name].as_array();
                            let mut statements = statements.into_iter().flatten();
                            statements.any(|statement| statement.get("write").is_some())
                        }
                    }
            })
        })
    }

    /// Like [`Self::has_side_effects`], but also true for traced operations that may be writes. Traces do not show whether an operation changes data.
    pub(crate) fn may_write(&self, call: &Call<'_>) -> bool {
        let is_unknown = |downstream: Call<'_>| {
            ["handlers", "transactions"].iter().any(|key| {
                let path = format!("nodes.{}.{key}", self.node(downstream.to).name);
                let operations = self.document.get(&path).and_then(Value::as_object);
                self.document.import_provenance(&path) == Some(Provenance::Measured)
                    && operations.is_some_and(|operations| {
                        !operations.keys().all(|name| suggests_read_only(name))
                    })
            })
        };
        self.has_side_effects(call) || self.call_tree(call).any(is_unknown)
    }

    /// This call and all the downstream calls that it causes while its caller waits.
    pub(crate) fn call_tree(&self, call: &Call<'_>) -> impl Iterator<Item = Call<'_>> {
        let mut routes = vec![call.route];
        let mut next = 0;
        while let Some(route) = routes.get(next).copied() {
            for child in self.nested_calls(&self.call(route)) {
                if !routes.contains(&child.route) {
                    routes.push(child.route);
                }
            }
            next += 1;
        }
        routes.into_iter().map(|route| self.call(route))
    }

    /// True if a handler may receive writes. Falls back to the handler's name if its node has no estimated traffic, as behind an `else` branch or an
    /// outbox.
    fn handles_writes(&self, node: u16, handler: &str) -> bool {
        let mut flows = self.inbound_flows(node).map(|(flow, _)| flow).peekable();
        if flows.peek().is_none() {
            let request = self.scenario.requests.get(handler);
            return request
                .map_or(handler != "read", |request| request.does == RequestOperation::Write);
        }
        let is_topic = self.plan.shape.topics.iter().any(|topic| topic == handler);
        let is_handled = |flow| self.handler_for(flow).is_some_and(|name| name == handler);
        is_topic || flows.any(|flow| flow.3.mutates() && is_handled(flow))
    }

    /// The worst-case retry amplification downstream of a node, and the node that receives it.
    pub(super) fn downstream_amplification(&self, node: u16) -> (u32, u16) {
        if self.traits(node).calls_later {
            (1, node)
        } else {
            self.retry_amplification[node as usize]
        }
    }

    fn compute_amplification(&self) -> Vec<(u32, u16)> {
        let node_count = self.plan.shape.topology.nodes.len() as u16;
        let mut worst_cases: Vec<_> = (0..node_count).map(|node| (1, node)).collect();
        // Each round propagates the amplification one hop upstream.
        for _ in 0..MAX_CALL_DEPTH {
            let previous_round = worst_cases.clone();
            for call in self.forward_calls() {
                let (inner_factor, leaf) = if self.traits(call.to).calls_later {
                    (1, call.to)
                } else {
                    previous_round[call.to as usize]
                };
                let amplification = call.settings.retry.attempts.saturating_mul(inner_factor);
                let worst_case = &mut worst_cases[call.from as usize];
                *worst_case = (*worst_case).max((amplification, leaf));
            }
        }
        worst_cases
    }

    /// True if a call has a time limit of its own, or inherits a propagated deadline.
    pub(crate) fn has_time_limit(&self, call: &Call<'_>) -> bool {
        call.max_attempt_duration().is_some() || self.inherits_deadline[call.from as usize]
    }

    /// Propagates deadlines from the clients, and returns for each node whether all its incoming calls carry one.
    fn propagate_deadlines(&self) -> Vec<bool> {
        let mut inherits_deadline = vec![false; self.plan.shape.topology.nodes.len()];
        for _ in 0..MAX_CALL_DEPTH {
            let previous = inherits_deadline.clone();
            for (node, bounded) in (0u16..).zip(&mut inherits_deadline) {
                let mut incoming = self.calls_to(node).peekable();
                let has_deadline = |call: Call<'_>| {
                    let has_limit =
                        call.max_attempt_duration().is_some() || previous[call.from as usize];
                    call.settings.propagate && has_limit
                };
                *bounded = !self.traits(node).calls_later
                    && incoming.peek().is_some()
                    && incoming.all(has_deadline);
            }
        }
        inherits_deadline
    }

    /// Splits the caller's request rate into the requests that wait for this route, and the rest.
    pub(crate) fn split_rate_by_route(&self, route: u16) -> (f64, f64) {
        let mut rates = (0.0, 0.0);
        for (flow, rate) in self.inbound_flows(self.call(route).from) {
            let ops = self.happy_path_ops(self.handler_program(flow));
            let waits = ops
                .iter()
                .any(|(op, usage)| blocks_handler(op, *usage) && op.routes().contains(&route));
            *(if waits { &mut rates.0 } else { &mut rates.1 }) += rate;
        }
        rates
    }

    /// True if requests of this type make a call.
    pub(crate) fn carries(&self, call: &Call<'_>, request_type: &str) -> bool {
        let mix = &self.expanded_json["workload"][&self.node(call.from).name]["mix"]["requests"];
        let position = self.plan.request_types.iter().position(|name| name == request_type);
        let makes_call = |(flow, _): (Flow, f64)| {
            flow.3 != Verb::Event
                && position.is_some_and(|index| index + 1 == usize::from(flow.1.0))
                && self
                    .handler_program(flow)
                    .ops()
                    .iter()
                    .any(|op| op.routes().contains(&call.route))
        };
        mix.as_array().is_some_and(|types| types.contains(&json!(request_type)))
            || self.inbound_flows(call.from).any(makes_call)
    }

    /// True if a client or handler waits for calls on this route.
    pub(crate) fn is_waited_for(&self, route: u16) -> bool {
        let from = self.call(route).from;
        let settings = &self.plan.settings[0].nodes[from as usize];
        let mut ops = settings.handlers.all().flat_map(Program::used_ops);
        self.traits(from).sends
            || ops.any(|(op, usage)| blocks_handler(op, usage) && op.routes().contains(&route))
    }

    /// The flows into a node, with their requests per second.
    pub(super) fn inbound_flows(&self, node: u16) -> impl Iterator<Item = (Flow, f64)> {
        let inbound = self.flow_rates.iter().filter(move |((to, ..), _)| *to == node);
        inbound.map(|(flow, rate)| (*flow, *rate))
    }

    /// The program that handles a flow.
    pub(super) fn handler_program(&self, (node, kind, endpoint, verb): Flow) -> &Program {
        let settings = &self.plan.settings[0].nodes[node as usize];
        settings.handlers.at(endpoint, verb, kind)
    }

    /// The instructions that a program executes if nothing fails and every cache lookup misses. All arms of a branch are included.
    pub(super) fn happy_path_ops<'p>(&self, program: &'p Program) -> Vec<(&'p Op, Usage)> {
        let mut ops = Vec::new();
        let mut position = 0;
        // Jumps only go forwards, so the instruction count bounds this loop.
        for _ in 0..program.ops().len() {
            let Some(op) = program.op(position) else {
                break;
            };
            ops.push((op, program.usage(position.into())));
            let may_miss = matches!(op, Op::Consult(_))
                || matches!(op, Op::Read(route) if self.traits(self.call(*route).to).is_aside);
            let miss_branch = program.on_failure(position).filter(|_| may_miss);
            position = match (op, miss_branch) {
                (Op::Jump(next), _) => *next,
                (_, Some(other)) => other.next,
                (_, None) => position + 1,
            };
        }
        ops
    }
}

/// True if the instruction blocks the handler until its calls have ended.
fn blocks_handler(op: &Op, usage: Usage) -> bool {
    !usage.is_async
        && !matches!(
            op,
            Op::Async(_)
                | Op::Unlock(_)
                | Op::Put { waits: false, .. }
                | Op::Publish { waits: false, .. }
        )
}

impl Call<'_> {
    /// The path of a policy of the call.
    pub(crate) fn policy_path(&self, policy: &str) -> String {
        parameter_path("calls", self.name, policy)
    }

    /// Longest time that an attempt can take.
    pub(crate) fn max_attempt_duration(&self) -> Option<Span> {
        let settings = self.settings;
        match (settings.timeout, settings.deadline) {
            (Some(timeout), Some(deadline)) => Some(timeout.min(deadline)),
            (timeout, deadline) => timeout.or(deadline),
        }
    }

    /// Longest time that the call can take with all its attempts, without the waits between them.
    pub(super) fn max_call_duration(&self) -> Option<Span> {
        let total = |attempt: Span| attempt * u64::from(self.settings.retry.attempts);
        match (self.settings.deadline, self.settings.timeout.map(total)) {
            (Some(deadline), Some(total)) => Some(deadline.min(total)),
            (deadline, total) => deadline.or(total),
        }
    }
}

/// The path `section.name.field`, or `section.name` if `field` is empty.
pub(crate) fn parameter_path(section: &str, name: &str, field: &str) -> String {
    let base_path = Path::root().child(section).child(name);
    match field {
        "" => base_path.as_str().to_owned(),
        field => format!("{}.{field}", base_path.as_str()),
    }
}

/// True if someone else decides the setting at `path`: it belongs to an external node or to a call that such a node makes, or a provider keeps it.
pub(crate) fn is_external(design: &Value, path: &str) -> bool {
    let mut keys = path.split('.');
    let is_part = matches!(keys.next(), Some("nodes" | "calls"));
    let owner = keys.next().and_then(|part| part.split("->").next()).unwrap_or_default();
    is_part && design["nodes"][owner]["external"] == true
        || Product::owning(design, path)
            .is_some_and(|(it, owner, key)| !it.lets_customer_change(owner, key))
}

/// The typed value of a parameter; `None` if it is not set.
pub(crate) fn parse_parameter<T: Field>(value: &Value) -> Option<T> {
    T::read(value, &Path::root(), &mut Issues::default())
}

/// Formats a duration with three significant digits, such as `1.67 s`.
pub(crate) fn format_duration(span: Span) -> String {
    Unit::Seconds.print(span.as_secs())
}

/// The cell of a node in the table of weak points.
#[expect(clippy::unnecessary_wraps, reason = "a finding may have no cell")]
pub(super) fn cell(failure: FailureMode, node: &str) -> Option<CellKey> {
    Some(CellKey { part: Part::Node(node.to_owned()), failure })
}
