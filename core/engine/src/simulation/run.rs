//! The [`Simulation`] struct, which holds all state of a run in progress.

use std::sync::Arc;

use netsplit_base::random::{Rng, Seed};
use netsplit_base::time::Instant;
use netsplit_machines::events::Sequences;

use super::event::Event;
use super::state::attempt_timers::AttemptTimers;
use super::state::calls::Calls;
use super::state::clients::Clients;
use super::state::deployments::Deployments;
use super::state::faults::Faults;
use super::state::listings::Listings;
use super::state::policies::CallPolicies;
use super::state::processes::Processes;
use super::state::replica;
use super::state::saga_steps::SagaSteps;
use super::state::tasks::Tasks;
use super::state::transport::Transport;
use crate::kernel::Queue;
use crate::plan::{Plan, Settings, Shape};
use crate::recording::{Budget, Recorder};

/// A discrete-event simulation in progress: it executes a plan and produces a recording.
pub struct Simulation {
    pub(super) plan: Arc<Plan>,
    pub(super) shape: Arc<Shape>,
    pub(super) settings: Arc<Settings>,
    pub(super) rng: Rng,
    /// The run's original random number generator, which reseeding does not replace.
    pub(super) initial_rng: Rng,
    /// The run's seed; `None` once the run has been reseeded.
    pub(super) seed: Option<Seed>,
    pub(super) now: Instant,
    pub(super) queue: Queue<Event>,
    pub(super) transport: Transport,
    pub(super) faults: Faults,
    pub(super) clients: Clients,
    pub(super) calls: Calls,
    pub(super) attempt_timers: AttemptTimers,
    pub(super) policies: CallPolicies,
    pub(super) listings: Listings,
    pub(super) deployments: Deployments,
    pub(super) tasks: Tasks,
    pub(super) processes: Processes,
    /// A stack of the replica lifecycle effects being executed. A nested step pushes its effects and pops them when it finishes.
    pub(super) replica_effects: Vec<replica::Effect>,
    /// The sequence numbers of published events, for consumers that restore event order.
    pub(super) event_sequences: Sequences,
    pub(super) saga_steps: SagaSteps,
    pub(super) recorder: Recorder,
    pub(super) end: Instant,
    pub(super) event_count: u64,
    pub(super) event_budget: u64,
    /// The event count at which memory use is next checked.
    pub(super) next_memory_check: u64,
    pub(super) truncated_by: Option<Budget>,
}
