//! The simulation kernel: event queue, network, clocks, disks and fault effects. It is independent of node kinds.
//!
//! Ordering and loss are modelled per connection. `Network` decides the fate of each transmission.
//! `Streams` handles messages that share a connection, where loss recovery depends on later traffic and on the congestion window.

mod clock;
mod condition;
mod congestion;
mod disk;
mod network;
mod queue;
mod streams;
mod wheel;

pub(crate) use clock::Clock;
pub(crate) use condition::ActiveEffects;
pub use condition::{Conditions, Effect, LinkCondition, ProcessCondition};
pub use disk::Disk;
pub use network::LinkProfile;
pub(crate) use network::{MessageRng, Network, Transit};
pub(crate) use network::{RETRANSMISSION_LIMIT, is_lossy, transmission_offsets};
pub(crate) use queue::Sequence;
pub use queue::{Class, Queue};
pub use streams::SEGMENT_BYTES;
pub(crate) use streams::{Outgoing, SegmentId, StreamId, Streams};
