//! Consensus on a sequence of commands: Raft, Paxos and Multi-Paxos.
//!
//! | module | contents |
//! |---|---|
//! | [`raft`] | an elected leader appends all commands to one log |
//! | [`paxos`] | any proposer can have a value chosen for each decree |
//! | [`multi_paxos`] | a leader runs phase one once, then only phase two for each entry |
//! | [`key_value`] | a replicated state machine with read, write and compare-and-set |
//! | [`quorum`] | majorities and vote counts |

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
pub use sessions::{CommandId, Sessions};
pub use state_machine::StateMachine;
