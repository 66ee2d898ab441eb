//! Tables that write rows and their events in one transaction (the transactional outbox), see [`netsplit_machines::events::Outbox`].
//!
//! A table is shorthand for an unreplicated [`database`](super::database) without declared transactions.

mod dual_writes;
mod event_counts;
mod flows;
pub(crate) mod observer;
mod outbox_delay;
pub mod params;
mod plan;
pub(crate) mod rows;

pub(super) use observer::DUAL_WRITES;
pub(crate) use outbox_delay::outbox_backlog;
pub(super) use outbox_delay::{OutboxPeriods, outboxes_flushed_at};
