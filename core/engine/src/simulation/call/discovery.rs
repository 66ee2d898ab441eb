//! Service discovery: a caller picks instances from a cached endpoint list, which it refreshes from a registry when stale.
//!
//! The lookup is an ordinary background call. The old list stays in use until the response arrives.

use netsplit_machines::resilience::Deadline;

use crate::driver::OutboundCall;
use crate::simulation::run::Simulation;
use crate::simulation::state::call::{Call, Caller};
use crate::vocabulary::{Observed, Outcome, Verb};

impl Simulation {
    /// Starts a registry lookup if the caller's endpoint list is stale.
    pub(super) fn refresh_endpoints(&mut self, process: u32, route: u16) {
        let Some(settings) = self.settings.routes[route as usize].discovery else {
            return;
        };
        let now = self.local_now(process);
        let Some(lookup_count) = self.policies.start_lookup(process, route, now) else {
            return;
        };
        let lookup = OutboundCall {
            // The call id includes the route, because one registry may serve several callees.
            number: u32::from(route) << 20 | lookup_count,
            route: settings.registry,
            task: None,
            writer: None,
            verb: Verb::Read,
            key: u32::from(self.shape.routes[route as usize].to),
            value: 0,
        };
        let context = self.background_context(process, &lookup, None);
        self.start_call(Caller::Lookup { route }, process, lookup.route, 0, context);
    }

    /// The deadline of a registry lookup, which is one refresh interval from now.
    pub(super) fn deadline_of_lookup(&self, process: u32, route: u16) -> Deadline {
        let discovery = self.settings.routes[route as usize].discovery;
        discovery.map_or(Deadline::NONE, |discovery| {
            Deadline::NONE.within(self.local_now(process), discovery.refresh)
        })
    }

    /// Handles the result of a registry lookup. On success, `value` is the handle of the endpoint list.
    pub(super) fn finish_endpoint_lookup(
        &mut self,
        call: &Call,
        route: u16,
        outcome: Outcome,
        value: u32,
    ) {
        let now = self.local_now(call.process);

        let settings = self.settings.routes[route as usize].discovery;
        if let Some(settings) = settings {
            let list_handle = (outcome == Outcome::Success).then_some(value);
            self.policies.finish_lookup(call.process, route, list_handle, now + settings.refresh);
        }
    }

    /// Records a request that service discovery directed to a process that is down or not ready.
    #[inline]
    pub(super) fn record_misdirected(&mut self, process: u32, route: u16, callee: u32) {
        if self.settings.routes[route as usize].discovery.is_some() {
            self.record_if_down(process, route, callee);
        }
    }

    fn record_if_down(&mut self, process: u32, route: u16, callee: u32) {
        let node = self.shape.routes[route as usize].to;
        let callee = self.shape.topology.nodes[node as usize].first + callee;
        if !self.faults.process_condition(callee).is_running() || self.processes.is_starting(callee)
        {
            let observation = Observed::Misdirected { callee };
            self.recorder.observe(self.now, process, observation);
        }
    }
}
