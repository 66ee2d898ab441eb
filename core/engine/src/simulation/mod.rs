//! Runs the nodes of a diagram on the kernel: clients, load balancers, services, stores and sagas.
//!
//! The folder has three layers, and imports only point downwards.
//!
//! 1. Handlers add methods to [`Simulation`] and coordinate its parts. They call each other through it.
//!    - `event_loop`: the public API and event dispatch; `budget` limits a run, and `fork` copies it.
//!    - `client` issues requests, `call` runs their attempts, `delivery` dispatches packets, and `task` executes them.
//!    - `drive` runs protocol drivers; `timers` and `connections` serve single processes.
//!    - `faults` and `outages` inject failures.
//!    - `replicas` and `controllers` execute the effects of the lifecycle machines, `state::replica` and `state::controller`.
//! 2. `run` defines [`Simulation`]: the clock, the event queue, the recorder and the parts below.
//! 3. `state` defines the parts, and `event` the events. A part keeps its fields private and never sees [`Simulation`].
//!
//! | part | owns |
//! |---|---|
//! | `Calls` | calls in flight, their cancellation index, results for drivers |
//! | `CallPolicies` | load balancers, gates, retry limits, hedging, outlier detection, endpoint lists |
//! | `Listings` | the processes that callers may pick |
//! | `Deployments` | the controllers that scale and roll out replicas |
//! | `Tasks` | requests inside processes, worker pools, the run queue |
//! | `Transport` | the network, payloads in flight, conversations |
//! | `Faults` | active faults, process and link conditions, held events |
//! | `Clients` | arrival gaps, users, session state |
//! | `Processes` | drivers, clocks, timers, accepted connections and lifecycle of each process |
//!
//! The order of scheduled events and recorder calls determines the digest of a run. Handling an event must not allocate.

mod budget;
pub mod call;
mod client;
mod connections;
mod consumers;
mod controllers;
mod delivery;
mod drive;
mod event;
mod event_loop;
mod faults;
mod fork;
pub mod lineage;
pub mod outages;
mod replicas;
mod run;
mod state;
mod task;
mod timers;
mod trace;

pub use event::Event;
pub use event_loop::Progress;
pub use fork::Prefix;
pub use run::Simulation;
pub use state::listings::Unlisted;
pub use trace::RequestTrace;
