//! Drivers of a saga's orchestrator and participants.

mod calls;
#[doc(hidden)]
pub mod commands;
pub(crate) mod footprint;
#[doc(hidden)]
pub mod keyed_timers;
#[doc(hidden)]
pub mod log;
mod orchestrator;
#[doc(hidden)]
pub mod pairing;
mod participant;
pub(crate) mod settings;
#[doc(hidden)]
pub mod stored;
pub mod waiting;

pub(crate) use calls::is_rejection;
#[doc(hidden)]
pub use calls::{CallStep, CallTarget, StepCall};
pub use settings::{
    BalanceChange, OrchestratorSettings, ParticipantSettings, RemoteLog, SagaStepPlan,
};
