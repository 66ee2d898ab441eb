//! Changes of events and of entities, in words that drivers and observers share.

use netsplit_base::time::Span;

/// A step in the life of an event. Subscribers are told apart by their routes from the broker.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum EventChange {
    /// A broker has it, for good if it keeps events on disk, and has told so.
    Published {
        /// The client's request that brought it about.
        request: u32,
    },
    /// It was sent to a subscriber, for the first time or again.
    Delivered {
        /// The subscriber.
        to: u16,
    },
    /// A service has carried out its handler of it, to the end.
    Handled,
    /// A broker is done with it: a subscriber has acknowledged it.
    Acknowledged {
        /// The subscriber.
        to: u16,
    },
    /// A broker has put it aside after too many deliveries to a subscriber.
    Dead {
        /// The subscriber.
        to: u16,
    },
    /// A broker has it no more, and does not know that a subscriber has carried it out.
    Dropped {
        /// The subscriber.
        to: u16,
    },
    /// It is the last event that a process of a broker has, which leads the others from now on: later ones are gone.
    Led,
    /// A broker has dropped it, because it was too old, before a subscriber acknowledged it.
    Expired {
        /// The subscriber.
        to: u16,
    },
}

/// A change of entities whose state follows from events, or of their readers.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum SourceChange {
    /// An event store has an event for good, and has applied it.
    Appended {
        /// The entity.
        entity: u32,
        /// The number of the event.
        id: u32,
        /// Change of the balance.
        amount: i32,
        /// The balance from now on, as the event store has it.
        balance: i32,
    },
    /// After a restart an entity has another balance than before.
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
    /// An event store has a snapshot for good.
    Snapshot {
        /// Events before it.
        events: u32,
    },
    /// A projection shows so many events from now on.
    Shown {
        /// Number of events.
        events: u32,
    },
    /// A projection that had begun anew answers reads from now on.
    Rebuilt {
        /// Duration.
        took: Took,
    },
}

/// A duration in microseconds, up to 71 minutes: half as large as a [`Span`], so that observations stay small.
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
