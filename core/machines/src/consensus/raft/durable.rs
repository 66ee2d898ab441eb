//! Persistent state on all servers, as in figure 2, and the records that persist it.

use super::super::StateMachine;
use super::log::{Entry, Index, Log, Term};
use super::snapshots::Snapshot;
use std::collections::VecDeque;
use std::sync::Arc;

/// The persistent state of a Raft replica (figure 2 of the paper).
///
/// ```text
/// step       memory changes, Persist(record)   later messages of the step wait for the record
/// Persisted  the record is on disk             a leader counts its own entries, a candidate its own vote
/// crash      unsynced records are lost         messages that waited for them are never sent
/// ```
///
/// Records become durable in the order in which they were issued, as in a log file.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(
    feature = "serde",
    derive(serde::Serialize, serde::Deserialize),
    serde(bound(
        serialize = "C: serde::Serialize, Snapshot<C, S>: serde::Serialize",
        deserialize = "C: serde::Deserialize<'de>, Snapshot<C, S>: serde::Deserialize<'de>"
    ))
)]
pub struct Durable<C, S: StateMachine<C>> {
    /// Latest term the replica has seen (`currentTerm`).
    pub term: Term,
    /// The candidate that this replica voted for in the current term (`votedFor`).
    pub voted_for: Option<u32>,
    /// The latest snapshot, if there is one. The log has all entries after it.
    pub snapshot: Option<Arc<Snapshot<C, S>>>,
    /// This replica's log, including entries that are not committed yet.
    pub log: Log<C>,
}

/// A replacement for the tail of the log: truncate after index `after`, then append `entries`.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Suffix<C> {
    /// Index of the last log entry to keep. All later entries are replaced.
    pub after: Index,
    /// The entries that replace everything after index `after`.
    pub entries: Arc<[Entry<C>]>,
}

/// A change of the persistent state, written atomically.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(
    feature = "serde",
    derive(serde::Serialize, serde::Deserialize),
    serde(bound(
        serialize = "C: serde::Serialize, Snapshot<C, S>: serde::Serialize",
        deserialize = "C: serde::Deserialize<'de>, Snapshot<C, S>: serde::Deserialize<'de>"
    ))
)]
pub struct Record<C, S: StateMachine<C>> {
    /// The replica's current term (`currentTerm`).
    pub term: Term,
    /// The candidate voted for in `term`, if any (`votedFor`).
    pub voted_for: Option<u32>,
    /// New suffix of the log, if it has changed.
    pub suffix: Option<Suffix<C>>,
    /// The new snapshot, if any. It is applied after `suffix`.
    pub snapshot: Option<Arc<Snapshot<C, S>>>,
}

impl<C, S: StateMachine<C>> Default for Durable<C, S> {
    fn default() -> Self {
        Self { term: 0, voted_for: None, snapshot: None, log: Log::default() }
    }
}

impl<C: Clone, S: StateMachine<C>> Durable<C, S> {
    /// Rebuilds the durable state by replaying the persisted records in order.
    pub fn restored(records: &[Record<C, S>]) -> Self {
        let mut durable = Self::default();
        for record in records {
            durable.write(record);
        }
        durable
    }

    /// Updates this in-memory state with the changes in `record`.
    pub fn write(&mut self, record: &Record<C, S>) {
        self.term = record.term;
        self.voted_for = record.voted_for;
        if let Some(suffix) = &record.suffix {
            self.log.truncate(suffix.after);
            let entries = suffix.entries.iter().cloned();
            entries.for_each(|entry| self.log.push(entry));
        }
        if let Some(snapshot) = &record.snapshot {
            self.install_snapshot(snapshot);
        }
    }

    /// Replaces the snapshot and compacts the log.
    ///
    /// Entries since the previous snapshot are retained for slightly lagging followers. A log that does not contain the snapshot's last
    /// entry is discarded.
    pub(super) fn install_snapshot(&mut self, snapshot: &Arc<Snapshot<C, S>>) {
        let old_snapshot = self.snapshot.replace(Arc::clone(snapshot));
        if self.log.position(snapshot.last.index) != Some(snapshot.last) {
            self.log = Log::starting_after(snapshot.last, snapshot.configuration);
        } else if let Some(previous) = old_snapshot {
            self.log.compact_through(previous.last);
        }
    }

    fn build_record(&self, changed_after: Option<Index>, with_snapshot: bool) -> Record<C, S> {
        let suffix =
            changed_after.map(|after| Suffix { after, entries: self.log.slice(after, u64::MAX) });
        Record {
            term: self.term,
            voted_for: self.voted_for,
            suffix,
            snapshot: self.snapshot.clone().filter(|_| with_snapshot),
        }
    }
}

/// Tracks which in-memory changes are not durable yet.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct DurabilityTracker {
    /// True if the current step has made a change that no record contains yet. Always false between steps.
    dirty: bool,
    /// The index after which the current step has changed the log. Always `None` between steps.
    changed_after: Option<Index>,
    /// True if the current step has installed a snapshot that no record contains yet. Always false between steps.
    new_snapshot: bool,
    /// One item per unsynced record: the index up to which the in-memory log will be durable once that record is synced.
    unsynced_indices: VecDeque<Index>,
    /// The number of unsynced records up to the last one with a change. Later records only delay a message, so nothing else waits for them.
    awaited_records: usize,
    /// Index up to which the log in memory is durable.
    durable_index: Index,
}

impl DurabilityTracker {
    pub(super) fn synced_up_to(durable: Index) -> Self {
        Self { durable_index: durable, ..Self::default() }
    }

    /// Notes a change of the term or the vote.
    pub(super) fn mark_dirty(&mut self) {
        self.dirty = true;
    }

    /// Notes a log change after index `after`. Earlier records no longer make entries beyond that index durable.
    pub(super) fn mark_log_dirty(&mut self, after: Index) {
        self.dirty = true;
        self.changed_after =
            Some(self.changed_after.map_or(after, |earlier_change| earlier_change.min(after)));
        self.durable_index = self.durable_index.min(after);
        let unsynced_indexes = self.unsynced_indices.iter_mut();
        unsynced_indexes.for_each(|index| *index = (*index).min(after));
    }

    /// Notes a new snapshot.
    pub(super) fn mark_snapshot_dirty(&mut self) {
        self.dirty = true;
        self.new_snapshot = true;
    }

    pub(super) fn is_dirty(&self) -> bool {
        self.dirty
    }

    /// True if everything is durable.
    pub(super) fn is_synced(&self) -> bool {
        !self.dirty && self.awaited_records == 0
    }

    /// Builds the record for this step's changes, and tracks it as unsynced.
    pub(super) fn issue_record<C: Clone, S: StateMachine<C>>(
        &mut self,
        state: &Durable<C, S>,
    ) -> Record<C, S> {
        self.unsynced_indices.push_back(state.log.last().index);
        if std::mem::take(&mut self.dirty) {
            self.awaited_records = self.unsynced_indices.len();
        }
        let with_snapshot = std::mem::take(&mut self.new_snapshot);
        state.build_record(self.changed_after.take(), with_snapshot)
    }

    /// Marks the oldest `records` unsynced records as durable.
    pub(super) fn mark_synced(&mut self, records: u64) {
        let count = self.unsynced_indices.len().min(records as usize);
        self.awaited_records = self.awaited_records.saturating_sub(count);
        if let Some(durable) = self.unsynced_indices.drain(..count).next_back() {
            self.durable_index = durable;
        }
    }

    pub(super) fn durable_index(&self) -> Index {
        self.durable_index
    }
}

#[cfg(test)]
mod tests {
    use super::super::super::Payload;
    use super::super::super::key_value::{Command, KeyValue};
    use super::super::log::Content;
    use super::*;

    fn append(
        state: &mut Durable<Command, KeyValue>,
        disk: &mut DurabilityTracker,
        term: Term,
    ) -> Record<Command, KeyValue> {
        disk.mark_log_dirty(state.log.last().index);
        state.log.push(Entry { term, content: Content::Payload(Payload::Noop) });
        disk.issue_record(state)
    }

    #[test]
    fn records_rebuild_the_state() {
        let mut state = Durable::default();
        let mut disk = DurabilityTracker::default();
        let mut rebuilt_state = Durable::default();
        rebuilt_state.write(&append(&mut state, &mut disk, 1));
        rebuilt_state.write(&append(&mut state, &mut disk, 1));
        state.log.truncate(1);
        disk.mark_log_dirty(1);
        state.voted_for = Some(2);
        rebuilt_state.write(&append(&mut state, &mut disk, 3));
        assert_eq!(rebuilt_state, state);
    }

    #[test]
    fn an_entry_overwritten_before_its_sync_never_counts_as_durable() {
        let mut state = Durable::default();
        let mut disk = DurabilityTracker::default();
        append(&mut state, &mut disk, 1);
        append(&mut state, &mut disk, 1);
        state.log.truncate(1);
        disk.mark_log_dirty(1);
        append(&mut state, &mut disk, 2);
        disk.mark_synced(2);
        assert_eq!(disk.durable_index(), 1);
        disk.mark_synced(1);
        assert_eq!((disk.durable_index(), disk.is_synced()), (2, true));
    }
    #[test]
    fn recovered_entries_count_as_durable_until_overwritten() {
        let mut disk = DurabilityTracker::synced_up_to(3);
        assert_eq!((disk.durable_index(), disk.is_synced()), (3, true));
        disk.mark_log_dirty(2);
        assert_eq!((disk.durable_index(), disk.is_synced()), (2, false));
    }
}
