//! Follows every request of a run as it is first simulated, so that finding its causes needs no rerun.

use netsplit_engine::plan::Plan;
use netsplit_engine::simulation::{Progress, RequestTrace, Simulation};
use netsplit_scenario::assumptions::custom_document;

/// A trace takes much memory for each event, so a run that is expected to have more events than this is repeated instead.
const MAX_EVENTS: f64 = 500_000.0;

/// So is one whose steps exceed this number, as in a retry storm.
const MAX_STEPS: usize = 1 << 20;

/// A simulation that may trace all its requests.
pub(super) struct FirstRun {
    pub(super) simulation: Simulation,
    pub(super) trace: Option<RequestTrace>,
}

impl FirstRun {
    /// Traces the run if that `is_wanted`, and pays. A lab's run is short, and mostly has a written text.
    pub(super) fn new(mut simulation: Simulation, plan: &Plan, is_wanted: bool) -> Self {
        let is_traced =
            is_wanted && plan.expected.events <= MAX_EVENTS && custom_document(plan).is_some();
        simulation.follow_all(is_traced);
        Self { simulation, trace: is_traced.then(RequestTrace::default) }
    }

    /// Simulates up to `events` events.
    pub(super) fn advance(&mut self, events: u32) -> Progress {
        if self.trace.take_if(|trace| trace.steps.len() > MAX_STEPS).is_some() {
            self.simulation.follow_all(false);
        }
        match &mut self.trace {
            Some(trace) => trace.advance(&mut self.simulation, events),
            None => self.simulation.advance(events),
        }
    }
}
