//! The messaging and event sourcing observations that drivers report.

use netsplit_base::time::Span;

/// A step in an event's life cycle. A subscriber is identified by its route from the broker.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum EventChange {
    /// The broker accepted and acknowledged the event, durably if it persists events.
    Published {
        /// The client request that caused the event.
        request: u32,
    },
    /// The event was delivered or redelivered to a subscriber.
    Delivered {
        /// The subscriber.
        to: u16,
    },
    /// A service finished its handler for the event.
    Handled,
    /// The broker received a subscriber's acknowledgement.
    Acknowledged {
        /// The subscriber.
        to: u16,
    },
    /// The event reached its delivery limit and went to the dead-letter queue.
    Dead {
        /// The subscriber.
        to: u16,
    },
    /// The broker dropped the event without an acknowledgement from the subscriber.
    Dropped {
        /// The subscriber.
        to: u16,
    },
    /// A new broker leader's log ends with this event. Later events are lost.
    Led,
    /// The event's retention period ended before the subscriber acknowledged it.
    Expired {
        /// The subscriber.
        to: u16,
    },
}

/// A state change in an event store or one of its projections.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum SourceChange {
    /// The event store persisted and applied an event.
    Appended {
        /// The entity.
        entity: u32,
        /// The number of the event.
        id: u32,
        /// Change of the balance.
        amount: i32,
        /// The entity's new balance.
        balance: i32,
    },
    /// Replay after a restart gave an entity a different balance.
    Restored {
        /// The entity.
        entity: u32,
        /// The balance from now on.
        balance: i32,
    },
    /// An event store is ready after a restart.
    Replayed {
        /// Events that it has replayed.
        events: u32,
        /// Duration, including the time to load the snapshot before them.
        took: Took,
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
        /// Duration.
        took: Took,
    },
}

/// A duration in microseconds, up to 71 minutes: half as large as a [`Span`], so that observations stay small.
#[doc(alias = "Duration")]
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Took(u32);

impl From<Span> for Took {
    fn from(span: Span) -> Self {
        Self(u32::try_from(span.0 / 1_000).unwrap_or(u32::MAX))
    }
}

impl From<Took> for Span {
    fn from(took: Took) -> Self {
        Self(u64::from(took.0) * 1_000)
    }
}
