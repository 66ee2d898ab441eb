//! A validated scenario with names resolved to indices: the input of a simulation.
//!
//! [`experiment::plan`](crate::experiment::plan) builds a [`Plan`] from a document.

pub use netsplit_engine::plan::*;
pub use netsplit_model::node_kinds::contract::*;

use netsplit_machines::consensus::raft::Parameters;
use netsplit_machines::replication::quorum::QuorumSettings;

#[doc(hidden)]
pub use crate::deprecated::plan::{OrchestratorSettings, OrderPlan, ParticipantSettings};
#[doc(hidden)]
pub use netsplit_engine::plan::{Load as Demand, Op as StepPlan};

#[doc(hidden)]
#[deprecated = "use `plan::DynamicTarget`"]
pub type Aim = crate::plan::DynamicTarget;
#[doc(hidden)]
#[deprecated = "use `plan::ResolvedTarget`"]
pub type Aimed = crate::plan::ResolvedTarget;
#[doc(hidden)]
#[deprecated = "use `plan::MessageTimes`"]
pub type Kinds = crate::plan::MessageTimes;

#[doc(hidden)]
#[deprecated = "use `plan::Program`"]
pub type Handler = Vec<StepPlan>;

/// The kind of a node. Kept only for API compatibility; plans no longer use this type.
#[doc(hidden)]
#[deprecated = "use `Shape::traits` or `NodeShape::kind`"]
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Role {
    Client,
    Balancer,
    Service,
    Store,
    Orchestrator,
    Participant,
}

/// The replication mode of a store. Kept only for API compatibility; plans no longer use this type.
#[doc(hidden)]
#[deprecated = "use `NodeSettings::machine_as`"]
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ReplicationSettings {
    Single { durable: bool },
    Raft(Parameters),
    Quorum(QuorumSettings),
}
