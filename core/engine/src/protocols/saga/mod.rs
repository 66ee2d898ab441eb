//! Drivers of a saga's orchestrator and participants.

mod calls;
pub mod commands;
pub mod footprint;
pub mod keyed_timers;
pub mod log;
mod orchestrator;
pub mod pairing;
mod participant;
pub(crate) mod settings;
pub mod stored;
pub mod waiting;

pub(crate) use calls::is_rejection;
pub use calls::{CallStep, CallTarget, StepCall};
pub use settings::{
    BalanceChange, OrchestratorSettings, ParticipantSettings, RemoteLog, SagaStepPlan,
};
