//! Orchestrators and participants that carry out transactions by two-phase or three-phase commit, see [`netsplit_machines::transactions::two_phase`].
//!
//! ```text
//! request --> coordinator --prepare--> work, lock --> disk --promise--> coordinator --> disk --> answer
//!                                                                            +--commit--> disk --> unlock
//! ```
//!
//! A coordinator of several processes has its log on all of them: whoever leads knows what was decided, and the others wait for nobody.
//!
//! A participant may stand on ordinary nodes: a store in the place of its disk (`stored`), and a service that it calls before it promises.
//!
//! With three phases participants talk to each other, too, and settle what their coordinator has left.
//!
//! They are the nodes of [`crate::node_kinds::saga`] with another protocol: steps, accounts and numbers are the same.

mod alarms;
mod coordinator;
mod group;
mod observer;
mod participant;
mod settings;
mod stored;
#[cfg(test)]
mod tests;

pub(super) use observer::TRANSACTIONS;
pub(super) use settings::{CoordinatorSettings, ParticipantSettings};
