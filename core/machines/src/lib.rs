//! Sans-IO state machines: Raft, Paxos, quorums, sagas, two-phase commit, circuit breakers, caches and failure detectors.

#[doc(hidden)]
mod deprecated;
#[cfg(test)]
#[path = "../../../tests/shared_data.rs"]
mod shared_data;

pub mod consensus;
pub mod detection;
pub mod events;
pub mod replication;
pub mod resilience;
pub mod traffic;
pub mod transactions;
