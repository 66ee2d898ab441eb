//! The data that a saga step can change.

use netsplit_base::collections::SortedSet;

use super::CallTarget;
use super::pairing::{Procedure, column_changes};
use crate::plan::{Op, Plan};
use crate::vocabulary::{RequestKind, Verb};

/// The data that a call can modify, directly or through any chain of services and load balancers.
#[derive(Default)]
pub struct Footprint {
    /// The write transactions that the call can run.
    pub procedures: SortedSet<Procedure>,
    /// The nodes that the call writes to without a transaction, including the services on the way.
    pub nodes: SortedSet<u16>,
    /// The node and endpoint of each handler that the call can run.
    pub handlers: SortedSet<(u16, u16)>,
    /// The brokers and topics that the call publishes to.
    pub topics: Vec<(u16, RequestKind)>,
}

impl Footprint {
    /// Finds the data that a saga step's action or compensation can modify.
    pub fn of_call(plan: &Plan, target: CallTarget, kind: RequestKind) -> Self {
        let node = plan.shape.routes[target.route as usize].to;
        let mut footprint = Self::walk_call_graph(plan, (node, target.endpoint), Verb::Write, kind);
        if let Some(index) = target.transaction {
            footprint.nodes.clear();
            footprint.add_if_writing(plan, Procedure { node, index });
        }
        footprint
    }

    /// Finds the data that a write to one endpoint of a node can modify.
    pub fn of_handler(plan: &Plan, handler: (u16, u16), kind: RequestKind) -> Self {
        Self::walk_call_graph(plan, handler, Verb::Write, kind)
    }

    /// Finds the data that a subscriber's handler for `topic` can modify.
    pub fn of_event(plan: &Plan, subscriber: u16, topic: RequestKind) -> Self {
        Self::walk_call_graph(plan, (subscriber, 0), Verb::Event, topic)
    }

    fn walk_call_graph(
        plan: &Plan,
        start: (u16, u16),
        first_verb: Verb,
        kind: RequestKind,
    ) -> Self {
        let callee = |route: u16| plan.shape.routes[route as usize].to;
        let mut footprint = Self::default();
        let mut pending_endpoints = vec![start];
        while let Some((node, endpoint)) = pending_endpoints.pop() {
            if !footprint.handlers.insert((node, endpoint)) {
                continue;
            }
            let traits = &plan.shape.traits[node as usize];
            footprint.nodes.insert(node);
            let verb = if (node, endpoint) == start { first_verb } else { Verb::Write };
            let node_versions = plan.settings.iter().map(|settings| &settings.nodes[node as usize]);
            for op in node_versions.flat_map(|node| node.handlers.at(endpoint, verb, kind).ops()) {
                if let Op::Transaction { route, number, .. } = *op {
                    footprint
                        .add_if_writing(plan, Procedure { node: callee(route), index: number });
                } else if let Op::Publish { route, topic, .. } = *op {
                    footprint.topics.push((callee(route), topic));
                } else if !matches!(op, Op::Read(_) | Op::Lock(_) | Op::Unlock(_)) {
                    let endpoint =
                        op.endpoint().unwrap_or(if traits.forwards { endpoint } else { 0 });
                    pending_endpoints
                        .extend(op.routes().iter().map(|route| (callee(*route), endpoint)));
                }
            }
        }
        footprint
    }

    fn add_if_writing(&mut self, plan: &Plan, procedure: Procedure) {
        if !column_changes(plan, procedure).is_empty() {
            self.procedures.insert(procedure);
        }
    }
}

/// True if a compensating transaction repeats the action's change instead of undoing it.
pub fn repeats(plan: &Plan, compensation: Procedure, action: Procedure) -> bool {
    let action_changes = column_changes(plan, action);
    compensation.node == action.node
        && action_changes.iter().any(|(_, delta)| *delta != 0)
        && action_changes == column_changes(plan, compensation)
}
