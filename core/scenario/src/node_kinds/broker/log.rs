//! A broker's storage for unfinished events: memory, a local disk or a replicated log.

use netsplit_base::collections::SortedSet;
use netsplit_base::random::Entity;
use netsplit_base::time::Instant;
use netsplit_engine::driver::{Driver, Runtime, TaskId, begin_sync};
use netsplit_engine::kernel::Disk;
use netsplit_engine::packet::{CallId, Request};
use netsplit_engine::payload::Payload;
use netsplit_engine::vocabulary::{EventId, RequestKind};

use super::plan::Settings;
use super::replicated::ReplicatedLog;

/// Gives transactionally published events a different random key from the event that caused them.
const TRANSACTIONAL_EVENT: Entity = Entity::named("enclosed");

/// The log is first compacted at this many records, then whenever it has doubled in size.
const MIN_COMPACTION_RECORDS: u64 = 10_000;

/// A record of the log.
#[derive(Clone, Copy, Debug)]
pub(super) enum LogRecord {
    /// An event was published.
    Published(PublishedEvent),
    /// A subscription has finished with an event.
    Committed { subscription: usize, event: u32 },
    /// A subscription has finished with an event, and its subscriber published new events in the same transaction.
    Handled { subscription: usize, enclosed: TransactionalEvents, since: Instant },
}

/// A published event and its origin.
#[derive(Clone, Copy, Debug)]
pub(super) struct PublishedEvent {
    pub(super) event: Request,
    /// The ID of the publish call. Retries have the same ID.
    pub(super) call: CallId,
    /// The arrival time, on the local clock.
    pub(super) arrived_at: Instant,
}

/// The events that a subscriber published atomically with the acknowledgement of a consumed event.
#[derive(Clone, Copy, Debug)]
pub(super) struct TransactionalEvents {
    /// The event that was acknowledged.
    pub(super) consumed_event: Request,
    /// The topics of the events, one byte each; 0 means no event.
    pub(super) packed_topics: u32,
    /// The first event number, and the stride between numbers.
    pub(super) numbering: (u32, u32),
}

impl TransactionalEvents {
    /// The delivery request of each event.
    pub(super) fn events(self) -> impl Iterator<Item = Request> {
        let topics = (0..).zip(self.packed_topics.to_be_bytes());
        let topics = topics.filter(|(_, topic)| *topic != 0);
        let (first_number, stride) = self.numbering;
        (0..).zip(topics).map(move |(count, (index, topic))| {
            let cause = Request {
                random_key: self.consumed_event.random_key.call(TRANSACTIONAL_EVENT, index),
                ..self.consumed_event
            };
            delivery_request(&cause, RequestKind(topic), first_number + count * stride)
        })
    }
}

/// Builds the delivery request of an event.
pub(super) fn delivery_request(request: &Request, topic: RequestKind, number: u32) -> Request {
    Request {
        call: CallId::default(),
        ..request.with_payload(Payload::Event(EventId::new(topic, number)))
    }
}

impl LogRecord {
    /// The events that this record publishes.
    pub(super) fn published_events(&self) -> impl Iterator<Item = Request> + use<> {
        let (direct_event, transactional_events) = match self {
            Self::Published(published) => (Some(published.event), None),
            Self::Committed { .. } => (None, None),
            Self::Handled { enclosed, .. } => (None, Some(enclosed.events())),
        };
        direct_event.into_iter().chain(transactional_events.into_iter().flatten())
    }

    /// The arrival time of the record's events.
    pub(super) fn arrived_at(&self) -> Option<Instant> {
        match self {
            Self::Published(PublishedEvent { arrived_at: since, .. })
            | Self::Handled { since, .. } => Some(*since),
            Self::Committed { .. } => None,
        }
    }

    /// The publish call, for a `Published` record.
    pub(super) fn publish_call(&self) -> Option<CallId> {
        match self {
            Self::Published(published) => Some(published.call),
            Self::Committed { .. } | Self::Handled { .. } => None,
        }
    }

    /// The subscription and event whose consumption this record commits, if any.
    pub(super) fn committed_delivery(&self) -> Option<(usize, u32)> {
        match self {
            Self::Published(_) => None,
            Self::Committed { subscription, event } => Some((*subscription, *event)),
            Self::Handled { subscription, enclosed, .. } => {
                Some((*subscription, enclosed.consumed_event.event_id().number()))
            }
        }
    }

    /// True if the record concerns an event for which `is_open` holds.
    fn is_needed(&self, is_open: impl Fn(u32) -> bool) -> bool {
        let committed = self.committed_delivery().map(|(_, event)| event);
        let published = self.published_events().map(|event| event.event_id().number());
        committed.into_iter().chain(published).any(is_open)
    }
}

/// The log of a process.
#[derive(Clone)]
pub(super) enum Log {
    /// No log: events are only in memory.
    Memory,
    /// The local disk of an unreplicated broker.
    Disk(DiskLog),
    /// A log replicated from a leader to followers.
    Replicated(Box<ReplicatedLog>),
}

/// A log on one disk. Publishers wait for the sync; a duplicate publish waits without adding an event.
#[derive(Clone)]
pub(super) struct DiskLog {
    pub(super) disk: Disk<LogRecord, (TaskId, Option<Request>)>,
    /// The number of records that triggers the next compaction.
    compact_at: u64,
}

impl DiskLog {
    /// Appends an event. Its publisher waits for the next sync.
    pub(super) fn publish(&mut self, task: TaskId, published: PublishedEvent) {
        self.disk.append(LogRecord::Published(published));
        self.disk.wait((task, Some(published.event)));
    }

    /// Compacts away finished events once the log is large enough. `is_open` tests whether an event is unfinished.
    pub(super) fn compact(&mut self, is_open: impl Fn(u32) -> bool) {
        if self.disk.records() < self.compact_at {
            return;
        }
        // An event may be removed only after its commit record is durable.
        let unsynced_commits = self.disk.fresh().iter().filter_map(LogRecord::committed_delivery);
        let unsynced_events: SortedSet<_> = unsynced_commits.map(|(_, event)| event).collect();
        let is_open = |event| is_open(event) || unsynced_events.contains(&event);
        self.disk.compact(|record| record.is_needed(is_open));
        self.compact_at = MIN_COMPACTION_RECORDS.max(self.disk.records() * 2);
    }
}

impl Log {
    /// Creates the log of process `number`.
    pub(super) fn new(settings: &Settings, number: u32) -> Self {
        match settings.replication {
            Some(replication) => {
                let log = ReplicatedLog::new(replication, settings.idempotent, number);
                Self::Replicated(Box::new(log))
            }
            None if settings.durable => {
                Self::Disk(DiskLog { disk: Disk::default(), compact_at: MIN_COMPACTION_RECORDS })
            }
            None => Self::Memory,
        }
    }

    /// Logs that a subscription has finished with an event.
    pub(super) fn commit_consumption(
        &mut self,
        subscription: usize,
        event: u32,
        run: &mut dyn Runtime,
    ) {
        let record = LogRecord::Committed { subscription, event };
        match self {
            Self::Memory => {}
            Self::Disk(log) => log.disk.append(record),
            Self::Replicated(log) => log.append(record, run),
        }
    }

    /// Starts making new records durable, unless a sync is in progress.
    pub(super) fn begin_sync(&mut self, run: &mut dyn Runtime) {
        if let Self::Disk(log) = self {
            begin_sync(&mut log.disk, run);
        }
    }

    /// Replaces the disk with an empty one.
    pub(super) fn lose_disk(&mut self) {
        match self {
            Self::Memory => {}
            Self::Disk(log) => log.disk = Disk::default(),
            Self::Replicated(log) => log.replica.lose_disk(),
        }
    }

    /// Number of records on the disk of the process.
    pub(super) fn record_count(&self) -> u64 {
        match self {
            Self::Memory => 0,
            Self::Disk(log) => log.disk.records(),
            Self::Replicated(log) => log.replica.records(),
        }
    }
}
