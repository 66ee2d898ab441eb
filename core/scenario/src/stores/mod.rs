//! Replication modes of stores, and their parameters.
//!
//! Each folder holds one mode's parameters, validation and observers.
//!
//! A mode is registered twice: as a variant of [`Replication`], which names it in scenarios, and here. Other code
//! calls [`of`] for a mode's capabilities, and reads `OBSERVERS` for its metrics and verdicts.

pub(crate) mod duplicates;
pub mod leader_follower;
pub mod leadership;
pub(crate) mod losses;
pub(crate) mod mode;
pub mod multi_leader;
pub mod multi_paxos;
pub mod paxos;
pub mod quorum;
pub mod raft;
pub mod single;
pub(crate) mod wipes;

pub use mode::{ReplicaWork, StoreMode};
pub(crate) use quorum::limits::{needs_hash_ring, reads_every_replica, returns_without_hints};
pub(crate) use quorum::variants::unused_read_routing;
pub(crate) use raft::variants::{
    fails_over_as_in_paper, has_random_leader_region, reads_before_heartbeat,
};
// Durability and idempotency keys are the same in a database, whatever its replication mode.
pub(crate) use single::keys::Deduplicator;
pub(crate) use single::params::{Durability, Idempotency};

use netsplit_base::time::Span;
use netsplit_engine::observer::{EvaluationContext, Observer};
use netsplit_engine::plan::{NodeSettings, Plan};
use netsplit_engine::recording::StoreCall;
use netsplit_engine::vocabulary::Outcome;
use netsplit_machines::replication::multi_leader::MultiLeaderSettings;
use netsplit_machines::replication::quorum::QuorumSettings;
use serde_json::json;

use crate::node_kinds::contract::{Guarantee, Weakness};
use crate::scenario::Replication;

/// The default lag of asynchronous replication.
const ASYNC_LAG: Span = Span::from_millis(20);

/// True for a write that the store has reported as successful.
pub(crate) fn is_acknowledged_write(call: &StoreCall) -> bool {
    call.kind.mutates() && call.outcome == Some(Outcome::Success)
}

/// The observers (metric, check and chart definitions) of all replication modes.
pub(crate) const OBSERVERS: &[Observer] = &[
    leadership::LEADERSHIP,
    raft::observer::RAFT,
    paxos::observer::PAXOS,
    quorum::observer::QUORUM,
    leader_follower::observer::LEADER_FOLLOWER,
    multi_leader::observer::MULTI_LEADER,
    wipes::WIPES,
];

/// The functions that attribute the metrics of replication modes to their causes.
pub(crate) mod parts {
    pub(crate) use super::multi_leader::observer::causes::{
        OutrankedWrites, conflicting_writes, lost_updates, resurrected_items,
    };
    pub(crate) use super::raft::majorities::attribute_splits;
}

/// The number of acknowledged writes that exist only on replicas that are down or unreachable at the end of the run.
pub(crate) fn stranded_writes(facts: &EvaluationContext<'_>) -> usize {
    leadership::stranded_writes(facts)
        + quorum::observer::stranded_writes(facts)
        + multi_leader::observer::stranded_writes(facts)
}

/// True if a store orders writes by the wall clocks of its replicas.
pub(crate) fn assigns_timestamps(node: &NodeSettings) -> bool {
    node.machine_as::<QuorumSettings>().is_some()
        || node.machine_as::<MultiLeaderSettings>().is_some()
}

/// Returns the [`StoreMode`] implementation for a store's replication settings.
pub fn of(replication: &Replication) -> &dyn StoreMode {
    match replication {
        Replication::Single(mode) => mode,
        Replication::Raft(mode) => mode,
        Replication::MultiPaxos(mode) => mode,
        Replication::Paxos(mode) => mode,
        Replication::Quorum(mode) => mode,
        Replication::LeaderFollower(mode) => mode,
        Replication::MultiLeader(mode) => mode,
    }
}

/// The size of a majority quorum.
fn majority(replicas: u32) -> u32 {
    replicas / 2 + 1
}

/// The weakness of a majority quorum with an even replica count. The fix adds a replica.
fn even_replica_weakness(replicas: u32) -> Option<Weakness> {
    let fix = [("replication.replicas", json!(replicas + 1))];
    even_replica_warning(replicas).map(|reason| Weakness::new(Guarantee::Spare, reason, &fix))
}

/// Explains why an even replica count adds no fault tolerance under majority quorums. Returns `None` for an odd count.
fn even_replica_warning(replicas: u32) -> Option<String> {
    let quorum = majority(replicas);
    let tolerated_failures = replicas - quorum;
    match replicas {
        2 => Some("with two replicas, a majority needs both, so one failure stops the store and availability is lower than with a single replica".to_owned()),
        even if even % 2 == 0 => Some(format!(
            "{even} replicas need a majority of {quorum}, so they tolerate no more failures ({tolerated_failures}) than {} replicas do",
            even - 1
        )),
        _ => None,
    }
}

/// True for a node that keeps plain writes: a store, a database, a table, or a router in front of them.
pub(crate) fn holds_data(plan: &Plan, node: u16) -> bool {
    let traits = &plan.shape.traits[usize::from(node)];
    traits.is_store || traits.keeps_writes && traits.returns_values
}
