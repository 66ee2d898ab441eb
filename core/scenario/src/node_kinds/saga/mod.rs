//! Saga nodes: an orchestrator sends commands, and participants execute them and reply, see [`netsplit_machines::transactions::saga`].
//!
//! ```text
//! request --> orchestrator --command--> work --> disk --reply--> orchestrator --> disk --> next command, or response
//!             worker held until the saga has ended
//! ```
//!
//! An orchestrator and a participant identify each other by the route between them. A saga has the ID of its client request, so a retry reaches the
//! same saga by any path. Commands to participants are not ordinary calls: the orchestrator retries them itself, even after the client has given up.
//! Call policies are therefore rejected on these routes. Steps at services and databases are ordinary calls; see `steps`.

pub mod observer;
pub mod params;
mod plan;
pub(super) mod settings;
mod steps;
