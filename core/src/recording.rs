//! The output of a simulation: trace, client requests, observations, time series and digest.
//!
//! Every metric, verdict and view is computed from a [`Recording`].

pub use netsplit_engine::recording::*;

#[doc(hidden)]
pub use crate::deprecated::recording::{LogEntry, ReplicaLog};
#[doc(hidden)]
pub use crate::deprecated::recording::{Saga, SagaStep, sagas};
#[doc(hidden)]
pub use netsplit_engine::vocabulary::{
    BreakerState, Cause, MessageKind, NO_REQUEST, Observed, ReplicaRole as Standing, ReportName,
    SagaChange, Status, Verb as OperationKind, written_by,
};
#[doc(hidden)]
pub use netsplit_model::replay::Replay;

#[doc(hidden)]
#[deprecated = "use `recording::ClientRequest`"]
pub type Operation = crate::recording::ClientRequest;
