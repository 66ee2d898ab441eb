//! Event stores, and projections that follow their events.
//!
//! ```text
//! write -- [ slots ] --> expected version? --> log on disk --> state --> snapshots
//!                                                  |
//!                          events after my last <--+--> projection --> reads
//! ```
//!
//! The machines are [`netsplit_machines::events::EventStore`] and [`netsplit_machines::events::LogReader`].

mod driver;
mod follower;
pub(crate) mod observer;
pub mod params;
mod plan;

pub(super) use observer::{ENTITIES, PROJECTIONS};
