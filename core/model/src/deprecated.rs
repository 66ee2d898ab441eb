//! Re-exports that keep the released paths of moved items working. `docs/upgrading.md` lists the replacements.

pub(crate) mod renamed;

pub(crate) mod scenario {
    pub use crate::node_kinds::balancer::params::Balancer;
    pub use crate::node_kinds::client::params::Client;
    pub use crate::node_kinds::saga::params::{Orchestrator, Participant, SagaStep};
    pub use crate::node_kinds::service::params::Service;
    pub use crate::node_kinds::store::params::Store;
    pub use crate::policies::breaker::params::{Breaker, FailureRate};
    pub use crate::stores::quorum::params::Quorum;
    pub use crate::stores::raft::params::{Raft, Reads};
    pub use crate::stores::single::params::{Durability, Single};
}
