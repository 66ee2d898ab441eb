//! Event sourcing with snapshots.

use netsplit_base::collections::{SortedMap, SortedSet};

/// A domain event that changes an entity's balance.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct EntityEvent {
    /// ID of the event-sourced entity (aggregate).
    pub entity: u32,
    /// The event ID, starting at 1, used to detect duplicates.
    pub id: u32,
    /// The signed amount that the event adds to the entity's balance.
    pub amount: i32,
}

/// State of an entity, folded from its events.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Entity {
    /// ID of the latest event applied to the entity.
    pub newest: u32,
    /// The sum of the amounts of all applied events.
    pub balance: i32,
}

/// The expected version of an append, for optimistic concurrency control.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum ExpectedVersion {
    /// Append unconditionally.
    Any,
    /// Append only if this is the ID of the entity's latest event. `None` requires that it has no events.
    Newest(Option<u32>),
}

/// Result of an append.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Appended {
    /// The event was appended.
    New,
    /// The event is a duplicate, and was ignored.
    Known,
    /// A concurrency conflict: the entity's latest event is not the expected one.
    Refused,
}

/// An event store, which derives each entity's state from an append-only log of events (event sourcing).
///
/// ```text
/// append, expecting the newest event --> [log] -- durable --> applied to the state -- after n events --> snapshot
///                    <-- refused: a concurrent append came first
///
/// restart: the state of the snapshot, then every event since
/// ```
///
/// The log is the source of truth, so state and snapshots can be discarded at any time. Use it when the history matters, or when state may
/// need recomputing. Restarts take replay time, which snapshots bound, and queries across entities need a [projection](super::LogReader).
///
/// Sources: Fowler 2005, "Event Sourcing", "Application State Storage"; Young 2010, "CQRS Documents", "Events as a Storage
/// Mechanism" and "Rolling Snapshots".
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct EventStore {
    /// Durable: the latest snapshot.
    snapshot: Snapshot,
    /// Durable: the event handler version that last replayed the log from the start. Later versions may have extended the snapshot that it built.
    handler_version: u32,
    /// Volatile: the newest event of each entity in the log, durable or not.
    newest_event_by_entity: SortedMap<u32, u32>,
    /// Volatile: the IDs of all events in the log.
    known_event_ids: SortedSet<u32>,
    /// Volatile: the state after applying the durable events.
    entities: SortedMap<u32, Entity>,
    /// Volatile: number of applied events.
    applied_count: usize,
    /// Volatile: entities that have changed since the last snapshot began.
    changed_entities: SortedSet<u32>,
    /// Volatile: the snapshot being written, as a delta from the previous one.
    pending_snapshot: Option<Snapshot>,
}

/// The state of the entities after a prefix of the log.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
struct Snapshot {
    entities: SortedMap<u32, Entity>,
    /// Number of events covered.
    event_count: usize,
}

impl EventStore {
    /// Appends an event, unless it is a duplicate or the entity's version differs from `expected` (optimistic concurrency control).
    pub fn append(&mut self, event: EntityEvent, expected: ExpectedVersion) -> Appended {
        let newest_id = self.newest_event_by_entity.get(&event.entity).copied();
        if self.known_event_ids.contains(&event.id) {
            Appended::Known
        } else if expected == ExpectedVersion::Any || expected == ExpectedVersion::Newest(newest_id)
        {
            self.index_event(event);
            Appended::New
        } else {
            Appended::Refused
        }
    }

    fn index_event(&mut self, event: EntityEvent) {
        self.known_event_ids.insert(event.id);
        self.newest_event_by_entity.insert(event.entity, event.id);
    }

    /// Applies the next durable event to its entity, and returns the entity's new state.
    ///
    /// The event's amount is multiplied by `times`. Pass 1, or another value to simulate a bug in the event handler.
    pub fn apply(&mut self, event: EntityEvent, times: i32) -> Entity {
        let state = self.entities.entry(event.entity).or_default();
        state.newest = event.id;
        state.balance += event.amount * times;
        self.applied_count += 1;
        self.changed_entities.insert(event.entity);
        *state
    }

    /// The state of an entity, or `None` if no event has been applied to it.
    pub fn entity(&self, entity: u32) -> Option<Entity> {
        self.entities.get(&entity).copied()
    }

    /// All entities, each with its state.
    pub fn entities(&self) -> impl ExactSizeIterator<Item = (u32, Entity)> {
        self.entities.iter().map(|(entity, state)| (*entity, *state))
    }

    /// True if the entity has an event that was appended but not yet applied, and so may not be durable.
    pub fn is_ahead(&self, entity: u32) -> bool {
        let applied_id = self.entities.get(&entity).map(|state| state.newest);
        self.newest_event_by_entity.get(&entity).copied() != applied_id
    }

    /// Number of events covered by the latest snapshot, which a restart need not replay.
    pub fn saved(&self) -> usize {
        self.snapshot.event_count
    }

    /// Starts a snapshot of the current state, and returns the number of entities that it covers.
    pub fn begin_snapshot(&mut self) -> usize {
        let changed_entities = std::mem::take(&mut self.changed_entities);
        let with_state = |entity: u32| Some((entity, self.entity(entity)?));
        self.pending_snapshot = Some(Snapshot {
            entities: changed_entities.into_iter().filter_map(with_state).collect(),
            event_count: self.applied_count,
        });
        self.entities.len()
    }

    /// Installs the pending snapshot once it is durable. Returns the number of events that it covers.
    pub fn end_snapshot(&mut self) -> usize {
        if let Some(pending_snapshot) = self.pending_snapshot.take() {
            self.snapshot.entities.extend(pending_snapshot.entities);
            self.snapshot.event_count = pending_snapshot.event_count;
        }
        self.snapshot.event_count
    }

    /// Simulates a crash: discards all state except the latest snapshot.
    pub fn crash(&mut self) {
        *self = Self {
            snapshot: std::mem::take(&mut self.snapshot),
            handler_version: self.handler_version,
            ..Self::default()
        };
    }

    /// Discards the snapshot if `code`, the version of the event handler, has changed. Recovery then replays the whole log, so that state
    /// computed by the old version is not reused.
    pub fn distrust(&mut self, code: u32) {
        if self.handler_version != code {
            self.snapshot = Snapshot::default();
            self.handler_version = code;
        }
    }

    /// Loads the snapshot and replays the later events of `log`. Returns `(entities loaded, events replayed)`.
    ///
    /// `times` gives the multiplier of each event's amount, normally 1; see [`Self::apply`].
    pub fn recover(
        &mut self,
        log: &[EntityEvent],
        times: impl Fn(&EntityEvent) -> i32,
    ) -> (usize, usize) {
        for event in log {
            self.index_event(*event);
        }
        self.entities.clone_from(&self.snapshot.entities);
        self.applied_count = self.snapshot.event_count;
        let loaded_count = self.entities.len();
        let later_events = log.get(self.snapshot.event_count..).unwrap_or_default();
        for event in later_events {
            self.apply(*event, times(event));
        }
        (loaded_count, later_events.len())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn event(entity: u32, id: u32) -> EntityEvent {
        EntityEvent { entity, id, amount: id.cast_signed() }
    }

    /// Appends and applies events, alternating between two entities.
    fn append_events(
        store: &mut EventStore,
        log: &mut Vec<EntityEvent>,
        events: std::ops::Range<u32>,
    ) {
        for id in events {
            let event = event(id % 2, id);
            assert_eq!(store.append(event, ExpectedVersion::Any), Appended::New);
            store.apply(event, 1);
            log.push(event);
        }
    }

    fn balances(store: &EventStore) -> Vec<i32> {
        store.entities().map(|(_, state)| state.balance).collect()
    }

    #[test]
    fn a_second_append_with_the_same_expected_version_is_rejected() {
        let mut store = EventStore::default();
        let expect_empty = ExpectedVersion::Newest(None);
        assert_eq!(store.append(event(7, 1), expect_empty), Appended::New);
        assert_eq!(store.append(event(7, 2), expect_empty), Appended::Refused);
        assert_eq!(store.append(event(8, 2), expect_empty), Appended::New);
        let expect_event_one = ExpectedVersion::Newest(Some(1));
        assert_eq!(store.append(event(7, 3), expect_event_one), Appended::New);
        assert_eq!(store.append(event(7, 3), expect_event_one), Appended::Known);
        assert_eq!(store.append(event(7, 4), ExpectedVersion::Any), Appended::New);
    }

    #[test]
    fn unsynced_events_reach_neither_the_state_nor_a_snapshot() {
        let mut store = EventStore::default();
        store.append(event(7, 1), ExpectedVersion::Any);
        assert!(store.is_ahead(7) && store.entity(7).is_none());
        assert_eq!(store.begin_snapshot(), 0);
        let applied = store.apply(event(7, 1), 1);
        assert!(!store.is_ahead(7));
        assert_eq!(store.entity(7), Some(applied));
        store.end_snapshot();
        store.crash();
        assert_eq!(store.recover(&[event(7, 1)], |_| 1), (0, 1));
        assert_eq!(store.entity(7), Some(applied));
    }

    #[test]
    fn a_restart_replays_only_events_after_the_last_complete_snapshot() {
        let mut store = EventStore::default();
        let mut log = Vec::new();
        append_events(&mut store, &mut log, 1..11);
        assert_eq!(store.begin_snapshot(), 2);
        append_events(&mut store, &mut log, 11..14);
        store.end_snapshot();
        assert_eq!(store.saved(), 10);
        append_events(&mut store, &mut log, 14..16);
        // The crash interrupts this snapshot.
        store.begin_snapshot();
        let balances_before_crash = balances(&store);
        store.crash();
        assert_eq!(store.recover(&log, |_| 1), (2, 5));
        assert_eq!(balances(&store), balances_before_crash);
        assert_eq!(store.append(log[3], ExpectedVersion::Any), Appended::Known);
        // The next snapshot includes all changes, even those from before the crash.
        store.begin_snapshot();
        store.end_snapshot();
        store.crash();
        assert_eq!(store.recover(&log, |_| 1), (2, 0));
        assert_eq!(balances(&store), balances_before_crash);
    }

    #[test]
    fn a_corrupt_snapshot_persists_until_it_is_discarded() {
        let mut store = EventStore::default();
        let mut log = Vec::new();
        append_events(&mut store, &mut log, 1..5);
        let correct_balances = balances(&store);
        store.apply(log[3], 1);
        log.push(log[3]);
        store.begin_snapshot();
        store.end_snapshot();
        log.pop();
        store.crash();
        store.distrust(0);
        store.recover(&log, |_| 1);
        assert_ne!(balances(&store), correct_balances);
        // A new snapshot of the corrupt state preserves the error.
        store.begin_snapshot();
        store.end_snapshot();
        for (version, replay_count) in [(1, 4), (1, 4), (2, 4)] {
            store.crash();
            store.distrust(version);
            assert_eq!(store.recover(&log, |_| 1), (0, replay_count));
            assert_eq!(balances(&store), correct_balances);
        }
    }
}
