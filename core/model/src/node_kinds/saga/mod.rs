//! Sagas: an orchestrator gives orders, participants carry them out and report, see [`netsplit_machines::transactions::saga`].
//!
//! ```text
//! request --> orchestrator --order--> work --> disk --report--> orchestrator --> disk --> next order, or answer
//!             slot held until the saga has ended
//! ```
//!
//! Both sides name each other by the route between them. A saga has the number of the request that it is for,
//! so whoever asks again, on whatever way, gets the same saga.

pub mod observer;
pub mod params;
mod plan;
pub(super) mod settings;
#[cfg(test)]
mod tests;

pub use netsplit_engine::protocols::saga::{OrchestratorSettings, OrderPlan, ParticipantSettings};
