//! Drivers of a saga's orchestrator and participants.

mod orchestrator;
mod participant;
mod settings;
pub mod waiting;

pub use settings::{Moves, OrchestratorSettings, OrderPlan, ParticipantSettings};
