//! The interface between a store and its replication mode.

use std::sync::Arc;

use netsplit_base::params::{Issues, Path};
use netsplit_base::time::Span;
use netsplit_base::topology::Auxiliaries;
use netsplit_engine::driver::MachineSettings;
use netsplit_engine::vocabulary::MessageKind;

use crate::node_kinds::contract::Weakness;
use crate::scenario::phrase::Role;

/// The processing load that one client request puts on a store's replicas, beyond the process that received the request.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum ReplicaWork {
    /// The other replicas spend no processing time on the request.
    None,
    /// Every other replica applies each write.
    Apply,
    /// Every replica serves each request, and the coordinator only forwards it.
    Serve,
}

/// The replication mode of a store.
pub trait StoreMode {
    /// Number of processes that store each key.
    fn replicas(&self) -> u32;

    /// Number of processes that store data. It exceeds [`Self::replicas`] if the keys are spread over a token ring.
    fn nodes(&self) -> u32 {
        self.replicas()
    }

    /// The words on the store's card in the architecture diagram.
    fn role(&self) -> Role {
        Role::default()
    }

    /// Additional processes that store no data, such as coordinators.
    fn auxiliaries(&self) -> Auxiliaries {
        Auxiliaries::default()
    }

    /// True if the store's highest-numbered process is a monitor that triggers failover.
    fn has_failover_monitor(&self) -> bool {
        false
    }

    /// The message kinds that the node's own processes exchange.
    fn messages(&self) -> &'static [MessageKind] {
        &[]
    }

    /// True if the retries of a write are deduplicated.
    fn remembers_requests(&self) -> bool {
        false
    }

    /// The configured replication delay, if the mode has one.
    fn lag(&self) -> Option<Span> {
        None
    }

    /// True if any replica can serve reads, not only the leader.
    fn spreads_reads(&self) -> bool {
        false
    }

    /// True if followers pass requests on to the leader.
    fn forwards_requests(&self) -> bool {
        false
    }

    /// The processing load that one client request puts on the replicas, beyond the process that received the request.
    fn replica_work(&self) -> ReplicaWork {
        if self.spreads_reads() { ReplicaWork::Apply } else { ReplicaWork::None }
    }

    /// The reason why compare-and-set is unsupported; `None` if it is supported.
    fn cannot_compare(&self) -> Option<&'static str> {
        None
    }

    /// Reports validation errors that the range checks of single values cannot find.
    fn check(&self, _: &Path, _: &mut Issues) {}

    /// The guarantees that this configuration does not provide. Paths are relative to the store's node.
    fn weaknesses(&self) -> Vec<Weakness> {
        Vec::new()
    }

    /// Reports parameters that conflict with the store's zones, which are assigned round robin.
    fn check_zones(&self, _: &[String], _: &Path, _: &mut Issues) {}

    /// The settings from which the engine creates the protocol state machine of each of the store's processes.
    fn machine(&self, zones: &[String]) -> Arc<dyn MachineSettings>;
}
