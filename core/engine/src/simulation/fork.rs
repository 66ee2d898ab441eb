//! Copies a run in progress, so that runs with different faults share what happens before them.

use std::sync::Arc;

use netsplit_base::random::Seed;
use netsplit_base::time::Instant;

use super::run::Simulation;
use crate::cloning::CAN_FORK;
use crate::kernel::Effect;
use crate::plan::{Plan, PlannedFault};
use crate::recording::Level;

/// The start of a run without a trace, up to an instant.
///
/// Another plan can continue it if both have a [`Plan::fork_time`] that is no earlier, and differ only in the faults that start after time zero.
pub struct Prefix {
    simulation: Simulation,
    end: Instant,
}

impl Prefix {
    /// Simulates the events before `end`; `None` if the run is truncated by then, and in WebAssembly.
    pub fn new(plan: &Plan, seed: Seed, end: Instant) -> Option<Self> {
        CAN_FORK.then_some(())?;
        let mut plan = plan.clone();
        plan.changes.retain(|(at, _)| *at < end);
        let mut simulation = Simulation::at_level(plan.into(), seed, Level::Totals);
        simulation.run_before(end);
        simulation.truncated_by.is_none().then_some(Self { simulation, end })
    }

    /// The number of its events.
    pub fn events(&self) -> u64 {
        self.simulation.event_count
    }

    /// See [`Simulation::memory`].
    pub fn memory(&self) -> u64 {
        self.simulation.memory()
    }

    /// The run of `plan` at the end of the prefix. Every part that reads the faults of its plan when it is created must adopt the new ones here.
    pub fn fork(&self, plan: Arc<Plan>) -> Simulation {
        let mut simulation = self.simulation.copy();
        simulation.faults.adopt(&plan);
        simulation.calls.adopt(&plan);
        simulation.tasks.adopt(&plan);
        simulation.recorder.adopt(&plan);
        simulation.plan = plan;
        simulation.schedule_changes(self.end);
        simulation
    }
}

impl Plan {
    /// The first change after time zero, or [`Instant::NEVER`]. It is `None` if a fault also shapes the run before it starts, and in WebAssembly.
    #[inline]
    pub fn fork_time(&self) -> Option<Instant> {
        let acts_early = |fault: &PlannedFault| {
            matches!(fault.effect, Some(Effect::Clock { .. }))
                || fault.from == Instant::ZERO && fault.turns.is_some()
        };
        let has_fixed_parts = self.settings.len() == 1
            && self.deployments.iter().all(|it| it.scales.is_empty() && it.releases.is_empty());
        let first = self.changes.iter().map(|(at, _)| *at).find(|at| *at > Instant::ZERO);
        (CAN_FORK && has_fixed_parts && !self.faults.iter().any(acts_early))
            .then(|| first.unwrap_or(Instant::NEVER))
    }
}

#[cfg(not(target_family = "wasm"))]
impl Clone for Simulation {
    fn clone(&self) -> Self {
        self.copy()
    }
}

impl Simulation {
    fn copy(&self) -> Self {
        let (mut transport, mut processes) = (self.transport.clone(), self.processes.clone());
        processes.reattach_drivers(transport.payloads());
        Self {
            plan: Arc::clone(&self.plan),
            shape: Arc::clone(&self.shape),
            settings: Arc::clone(&self.settings),
            queue: self.queue.clone(),
            transport,
            faults: self.faults.clone(),
            clients: self.clients.clone(),
            calls: self.calls.clone(),
            attempt_timers: self.attempt_timers.clone(),
            policies: self.policies.clone(),
            listings: self.listings.clone(),
            deployments: self.deployments.clone(),
            tasks: self.tasks.clone(),
            processes,
            replica_effects: self.replica_effects.clone(),
            event_sequences: self.event_sequences.clone(),
            saga_steps: self.saga_steps.clone(),
            recorder: self.recorder.clone(),
            ..*self
        }
    }
}
