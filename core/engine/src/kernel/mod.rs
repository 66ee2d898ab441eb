//! The simulation kernel: event queue, network, clocks, disks and fault effects. It knows no node kind.
//!
//! Ordering and loss are modelled per connection. [`Network`] carries a message that has a dedicated connection, and resolves its losses at
//! send time. `Streams` serves messages that share a connection, where the repair of a loss depends on later traffic.

mod clock;
mod condition;
mod disk;
mod network;
mod queue;
mod streams;
mod wheel;

pub use clock::Clock;
pub use condition::{ActiveEffects, Conditions, Effect, LinkCondition, ProcessCondition};
pub use disk::Disk;
pub(crate) use network::RETRANSMISSION_LIMIT;
pub use network::{LinkProfile, MessageLuck, Network, Transit};
pub(crate) use queue::Sequence;
pub use queue::{Class, Queue};
pub(crate) use streams::{Expiry, SegmentId, StreamId, Streams};
