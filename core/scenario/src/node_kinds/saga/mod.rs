//! Saga nodes: an orchestrator sends commands, and participants execute them and reply, see [`netsplit_machines::transactions::saga`].
//!
//! ```text
//! request --> orchestrator --command--> work --> disk --reply--> orchestrator --> disk --> next command, or response
//!             worker held until the saga has ended
//! ```
//!
//! Both sides identify each other by the route between them. A saga's id is that of the client request, so a retry reaches the same saga
//! by any path. Commands are not calls: the orchestrator retries them itself, even after the client has given up, so call policies are
//! rejected on these routes. Steps at services and databases are ordinary calls (`steps`).

pub mod observer;
pub mod params;
mod plan;
pub(super) mod settings;
mod steps;

pub use netsplit_engine::protocols::saga::{OrchestratorSettings, OrderPlan, ParticipantSettings};
