//! Consensus on a sequence of commands: one folder for each protocol, plus the parts that they share.

mod client;
pub mod key_value;
pub mod multi_paxos;
pub mod paxos;
pub mod quorum;
pub mod raft;
mod sessions;
mod shared_map;
mod state_machine;
mod waiting;

pub use client::{ClientCommand, ClientReply, Payload};
pub use sessions::{Sessions, Stamp};
pub use state_machine::StateMachine;
