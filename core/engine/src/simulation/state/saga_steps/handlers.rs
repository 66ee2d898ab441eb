//! Records the handlers of services that run for a saga step.

use netsplit_base::collections::SortedMap;
use netsplit_base::random::RandomKey;
use netsplit_base::time::Instant;

use super::SagaSteps;
use crate::packet::{CallId, Request};
use crate::recording::saga_writes::HandlerRun;

/// Identifies the calls of one endpoint of one node within one execution of a step's handler.
type HandlerCallKey = ((CallId, u16), u16, u16);

/// The handlers that have run for one step.
#[derive(Clone, Default)]
pub(super) struct HandlerLog {
    runs: Vec<HandlerRun>,
    /// The lineage (retry identity) of each distinct call, in order.
    lineages: SortedMap<HandlerCallKey, Vec<RandomKey>>,
}

impl SagaSteps {
    /// Records that the service `node` has handled a request successfully, if the request belongs to a saga step.
    pub(crate) fn record_handler(
        &mut self,
        at: Instant,
        node: u16,
        request: &Request,
        lineage: RandomKey,
    ) {
        let Some(context) = self.context_by_call.get(&request.call) else {
            return;
        };
        let (step, compensates) = (context.step.key, context.step.compensates);
        let endpoint = request.endpoint;
        let log = &mut self.steps[context.id.0].handlers;
        let occurrence = context.execution.map_or(0, |execution| {
            let known = log.lineages.entry((execution, node, endpoint)).or_default();
            super::occurrence(known, lineage) as u32
        });
        log.runs.push(HandlerRun { step, compensates, node, endpoint, occurrence, at });
    }

    pub(crate) fn handler_runs(&self) -> Vec<HandlerRun> {
        self.in_order().flat_map(|(_, step)| &step.handlers.runs).copied().collect()
    }
}
