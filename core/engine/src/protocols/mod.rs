//! Adapters that run the state machines of `netsplit-machines` in a simulation: replication and consensus protocols, sagas and the circuit breaker.
//!
//! Each adapter implements [`MachineSettings`](crate::driver::MachineSettings) or [`GateSettings`](crate::gate::GateSettings) for exactly one type:
//! the parameters of its state machine, or a struct that adds the settings of the driver.

mod breaker;
mod commands;
mod leader_follower;
mod log_observer;
mod multi_leader;
mod multi_paxos;
mod paxos;
mod quorum;
mod raft;
pub mod saga;

pub use log_observer::LogEntry;
pub use raft::RaftSettings;
