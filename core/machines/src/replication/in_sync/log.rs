//! A replica's log, and how much of it is durable.

use std::collections::VecDeque;

use super::Record;

/// An entry of the log.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Entry<R> {
    /// The term of the leader that created the entry.
    pub term: u64,
    /// The application data stored in the log entry.
    pub what: R,
}

/// The term and index of an entry. Two logs that contain the same position are identical up to it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Position {
    /// The entry's term, or the sentinel 0 for "no entry".
    pub term: u64,
    /// The entry's one-based log index, or the sentinel 0 for "no entry".
    pub index: u64,
}

/// Log of a replica.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Log<R> {
    entries: Vec<Entry<R>>,
    /// Volatile: the last index that is on disk.
    durable_index: u64,
    /// Volatile: the number of records issued since the process started.
    record_count: u64,
    /// Volatile: the sequence number of each unsynced record, and the last log index that it makes durable.
    unsynced_records: VecDeque<(u64, u64)>,
}

impl<R: Copy> Log<R> {
    /// Rebuilds the log from persisted records.
    pub(super) fn recover(records: &[Record<R>]) -> Self {
        let mut entries = Vec::new();
        for record in records {
            match record {
                Record::Decided(_) => {}
                Record::Appended(entry) => entries.push(*entry),
                Record::Truncated(after) => entries.truncate(*after as usize),
            }
        }
        Self {
            durable_index: entries.len() as u64,
            entries,
            record_count: 0,
            unsynced_records: VecDeque::new(),
        }
    }

    fn count_record(&mut self) {
        self.record_count += 1;
        self.unsynced_records.push_back((self.record_count, self.last_position().index));
    }

    /// Appends an entry, and returns the record to persist.
    pub(super) fn append(&mut self, entry: Entry<R>) -> Record<R> {
        self.entries.push(entry);
        self.count_record();
        Record::Appended(entry)
    }

    /// Drops the entries after index `after`. Returns the record to persist, or `None` if nothing was dropped.
    pub(super) fn truncate(&mut self, after: u64) -> Option<Record<R>> {
        if after >= self.last_position().index {
            return None;
        }
        self.entries.truncate(after as usize);
        self.durable_index = self.durable_index.min(after);
        for (_, end) in &mut self.unsynced_records {
            *end = (*end).min(after);
        }
        self.count_record();
        Some(Record::Truncated(after))
    }

    /// Notes how many records are on disk.
    pub(super) fn note_synced(&mut self, records: u64) {
        while let Some((record, end)) = self.unsynced_records.front().copied()
            && record <= records
        {
            self.unsynced_records.pop_front();
            self.durable_index = end;
        }
    }

    /// The position of the last entry.
    pub(super) fn last_position(&self) -> Position {
        self.position_at(self.entries.len() as u64)
    }

    /// The position at `index`, or the zero position if there is no such entry.
    pub(super) fn position_at(&self, index: u64) -> Position {
        let entry = self.entries.get((index as usize).wrapping_sub(1));
        entry.map_or_else(Position::default, |entry| Position { term: entry.term, index })
    }

    /// The entries with an index in `after + 1..=last`.
    pub(super) fn entries_between(&self, after: u64, last: u64) -> &[Entry<R>] {
        let last = last.min(self.entries.len() as u64);
        let slice = self.entries.get(after as usize..last as usize);
        slice.unwrap_or_default()
    }

    /// Number of entries from `term` or earlier. Binary search works because terms never decrease along the log.
    pub(super) fn count_through_term(&self, term: u64) -> u64 {
        self.entries.partition_point(|entry| entry.term <= term) as u64
    }

    pub(super) fn durable_index(&self) -> u64 {
        self.durable_index
    }
}
