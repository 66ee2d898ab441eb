//! Ledgers: event consumers that reserve stock or funds for orders and release them on failure, see [`netsplit_machines::events::Ledger`].

mod driver;
pub(super) mod observer;
pub mod params;
pub(crate) mod plan;
mod states;

pub(super) use observer::{ORDERS, checks_money, money_conserved};
