//! Coordinators and participants of two-phase and three-phase commit, see [`netsplit_machines::transactions::two_phase`].
//!
//! ```text
//! request --> coordinator --prepare--> work, lock --> disk --vote--> coordinator --> disk --> response
//!                                                                         +--commit--> disk --> unlock
//! ```
//!
//! A coordinator with several processes replicates its log, so a new leader knows every decision and participants do not block.
//!
//! A `database` node can be a participant: it runs a named transaction and holds its locks until the decision.
//!
//! A participant may use ordinary nodes: a store instead of its disk, and a service that it calls before it votes.
//!
//! In three-phase commit, participants also talk to each other to finish the transactions of a failed coordinator.
//!
//! Coordinators and participants are the node kinds of [`crate::node_kinds::saga`], running a different protocol. Steps, accounts and IDs are the
//! same, so a lab can switch the protocol and change nothing else.

pub(super) mod branch;
mod coordinator;
pub mod observer;
mod participant;
mod routing;
pub mod settings;

pub(super) use observer::{TRANSACTIONS, check_money_conserved, has_transfers, requests_in_doubt};
pub(crate) use settings::CoordinatorSettings;
pub(super) use settings::ParticipantSettings;
