//! Ledgers: what services take for orders and give back, by the events that they hear, see [`netsplit_machines::events::Ledger`].

mod driver;
mod observer;
pub mod params;
mod plan;
mod states;
#[cfg(test)]
mod tests;

pub(super) use observer::ORDERS;
