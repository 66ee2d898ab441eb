//! The state of a run. Each part owns its data, and none depends on `Simulation`.

pub(super) mod attempt_timers;
pub(super) mod call;
pub(super) mod calls;
pub(super) mod clients;
pub(super) mod cpu;
mod dependencies;
pub(super) mod deployments;
pub(super) mod faults;
mod forks;
mod interned;
pub(super) mod listings;
pub(super) mod policies;
pub(super) mod probes;
pub(super) mod process;
mod process_index;
pub(super) mod processes;
pub(super) mod saga_steps;
pub(super) mod task;
pub(super) mod tasks;
pub(super) mod transport;
mod versions;
