//! Ledgers: event consumers that reserve stock or funds for orders and release them on failure, see [`netsplit_machines::events::Ledger`].

mod driver;
mod observer;
pub mod params;
mod plan;
mod states;
#[cfg(test)]
mod tests;

pub(super) use observer::{ORDERS, has_ledgers, money_conserved};
pub(crate) use plan::Settings as LedgerSettings;
