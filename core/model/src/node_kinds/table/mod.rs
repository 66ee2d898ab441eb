//! Tables: rows in transactions, and events that are written with them, see [`netsplit_machines::events::Outbox`].

mod driver;
mod observer;
pub mod params;
mod plan;
#[cfg(test)]
mod tests;

pub(super) use observer::ROWS;
