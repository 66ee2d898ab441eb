//! Brokers: events on their way to those who subscribe, see [`netsplit_machines::events`].
//!
//! ```text
//! service -- publish --> [ slots ] --> disk --> each subscription --> a request of the subscriber, under its topic
//!        <-- confirmed ----------------+             ^                    |
//!                                                    +-- acknowledged ----+
//! ```
//!
//! The processes of a subscriber may share out the partitions of a topic. Then each tells the broker that it is up, as it would tell a
//! registry, and an event goes to the owner of its partition alone.
//!
//! A broker on several processes has its log on all of them ([`netsplit_machines::replication::in_sync`]). The leader alone takes and delivers events.

mod ages;
mod driver;
mod log;
mod members;
mod notices;
mod observer;
pub mod params;
mod plan;
mod replicated;
#[cfg(test)]
mod tests;

pub(super) use observer::{EVENTS, GROUPS, REPLICAS, TRANSFORMS, is_pending};
