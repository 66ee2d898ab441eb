//! Event ids.

use super::RequestKind;

/// The id of an event: its topic, and its number among all events of its broker.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct EventId(pub u32);

impl EventId {
    /// The number of bits for the event number. No run has enough events to overflow it.
    const NUMBER_BITS: u32 = 24;

    /// Creates an event id. `number` counts from 1, and is 0 until a broker assigns it.
    pub const fn new(topic: RequestKind, number: u32) -> Self {
        Self((topic.0 as u32) << Self::NUMBER_BITS | number & ((1 << Self::NUMBER_BITS) - 1))
    }

    /// The id of the event's topic. Topics and request types share one id space, in which the topics come last.
    pub const fn topic(self) -> RequestKind {
        RequestKind((self.0 >> Self::NUMBER_BITS) as u8)
    }

    /// The event's number at its broker.
    pub const fn number(self) -> u32 {
        self.0 & ((1 << Self::NUMBER_BITS) - 1)
    }
}
