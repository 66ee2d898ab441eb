//! Adapters that run the state machines of `netsplit-machines` in a simulation: replication and consensus protocols, sagas and the circuit breaker.
//!
//! Each adapter implements [`MachineSettings`](crate::driver::MachineSettings) or [`GateSettings`](crate::gate::GateSettings) directly on the state
//! machine's parameter type, so a plan stores the parameters without conversion.

mod breaker;
mod commands;
mod leader_follower;
mod log_observer;
mod multi_leader;
mod multi_paxos;
mod paxos;
pub(crate) mod quorum;
pub(crate) mod raft;
pub mod saga;

#[doc(hidden)]
pub use leader_follower::StrictLeaderFollower;
pub use log_observer::LogEntry;
pub use raft::RaftWithLease;
