//! The messaging and event sourcing observations that drivers report.

use netsplit_base::time::Span;

/// A step in the life cycle of a published event, from the broker to its subscribers.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum EventChange {
    /// The broker accepted and acknowledged the event, durably if it persists events.
    Published {
        /// ID of the client request that caused the event.
        request: u32,
    },
    /// The event was delivered or redelivered to a subscriber.
    Delivered {
        /// The subscriber, identified by the index of its route (broker-to-subscriber edge).
        to: u16,
    },
    /// A service finished its handler for the event.
    Handled,
    /// The broker received a subscriber's acknowledgement.
    Acknowledged {
        /// The subscriber, identified by the index of its route (broker-to-subscriber edge).
        to: u16,
    },
    /// The event reached its delivery limit and went to the dead-letter queue.
    Dead {
        /// The subscriber, identified by the index of its route (broker-to-subscriber edge).
        to: u16,
    },
    /// The broker dropped the event without an acknowledgement from the subscriber.
    Dropped {
        /// The subscriber, identified by the index of its route (broker-to-subscriber edge).
        to: u16,
    },
    /// A broker failover: this event is the last one in the new leader's log, and later events are lost.
    Led,
    /// The event's retention period ended before the subscriber acknowledged it.
    Expired {
        /// The subscriber, identified by the index of its route (broker-to-subscriber edge).
        to: u16,
    },
}

/// A state change in an event store or one of its projections.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum SourceChange {
    /// The event store persisted and applied an event.
    Appended {
        /// ID of the event-sourced entity (aggregate).
        entity: u32,
        /// The event ID.
        id: u32,
        /// The signed amount that the event adds to the entity's balance.
        amount: i32,
        /// The entity's new balance.
        balance: i32,
    },
    /// Replaying the event log after a restart gave an entity a different balance than it had before the restart.
    Restored {
        /// ID of the event-sourced entity (aggregate).
        entity: u32,
        /// The entity's balance after the replay.
        balance: i32,
    },
    /// An event store finished replaying its log after a restart, and is ready for requests.
    Replayed {
        /// Number of events replayed.
        events: u32,
        /// The recovery time, including loading the snapshot.
        took: CompactDuration,
    },
    /// A snapshot became durable.
    Snapshot {
        /// Number of events that the snapshot covers.
        events: u32,
    },
    /// A projection's read model advanced or was reset.
    Shown {
        /// Number of events that the read model reflects.
        events: u32,
    },
    /// A projection finished rebuilding, and now serves reads.
    Rebuilt {
        /// How long the rebuild took.
        took: CompactDuration,
    },
}

/// A compact 32-bit duration in microseconds. Conversion from a [`Span`] saturates at about 71 minutes.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct CompactDuration(u32);

impl From<Span> for CompactDuration {
    fn from(span: Span) -> Self {
        Self(u32::try_from(span.0 / 1_000).unwrap_or(u32::MAX))
    }
}

impl From<CompactDuration> for Span {
    fn from(took: CompactDuration) -> Self {
        Self(u64::from(took.0) * 1_000)
    }
}
