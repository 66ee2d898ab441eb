//! The calls that a saga makes to services and databases. Its state machine sends them, so they are not part of any handler.

use netsplit_engine::vocabulary::Verb;
use serde_json::Value;

use super::system::{Flow, System};

impl System<'_> {
    /// The steps of an orchestrator; none for any other node.
    fn saga_steps(&self, node: u16) -> &[Value] {
        let steps = self.parameters(node)["steps"].as_array();
        steps.map_or(&[], Vec::as_slice)
    }

    /// True if a node coordinates an atomic commit. Call policies do not apply to a coordinator's messages.
    pub(super) fn is_coordinator(&self, node: u16) -> bool {
        !self.saga_steps(node).is_empty() && self.parameters(node)["protocol"] != "saga"
    }

    /// The downstream requests that an orchestrator sends for one incoming request, if no step fails.
    pub(super) fn saga_flows(&self, (node, kind, ..): Flow) -> impl Iterator<Item = Flow> {
        let shape = &self.plan.shape;
        self.saga_steps(node).iter().filter_map(move |step| {
            let callee = step["call"].as_str().or_else(|| step["at"].as_str())?;
            let endpoint = step["endpoint"].as_str().and_then(|name| shape.endpoint(name));
            Some((shape.node(callee)?, kind, endpoint.unwrap_or(0), Verb::Write))
        })
    }

    /// Whether a callee may apply a retried saga step twice; `None` if the node is not an orchestrator.
    pub(super) fn saga_repeats_effects(&self, node: u16, callee: &str) -> Option<bool> {
        let is_orchestrator = !self.saga_steps(node).is_empty();
        is_orchestrator.then(|| self.repeatable_steps(node, callee).next().is_some())
    }

    /// The indices of the steps that call `callee` and are not idempotent.
    pub(crate) fn repeatable_steps(&self, node: u16, callee: &str) -> impl Iterator<Item = usize> {
        let steps = self.saga_steps(node);
        (0..steps.len()).filter(move |index| {
            let step = &steps[*index];
            let is_called = ["call", "at", "compensate"].iter().any(|key| step[*key] == callee);
            is_called && step["idempotent"] == false
        })
    }
}
