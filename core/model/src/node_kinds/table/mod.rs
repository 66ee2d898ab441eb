//! Tables that write rows and their events in one transaction (the transactional outbox), see [`netsplit_machines::events::Outbox`].
//!
//! A table is shorthand for an unreplicated [`database`](super::database) without declared transactions.

mod event_counts;
mod observer;
mod outbox_delay;
pub mod params;
mod plan;
#[cfg(test)]
mod tests;

pub(super) use observer::ROWS;
pub(crate) use observer::torn_writes;
