//! A replica's log, and how much of it is durable and applied.

use std::collections::VecDeque;

use netsplit_base::collections::SortedMap;

use super::Record;

/// A write in the log.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Entry {
    /// The term of the leader that created the entry.
    pub term: u64,
    /// The key being written.
    pub key: u32,
    /// The value being written.
    pub value: u32,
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

/// Log and data of a replica.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Log {
    entries: Vec<Entry>,
    /// Volatile: the last index that is on disk.
    durable_index: u64,
    /// Volatile: the number of records issued since the process started.
    record_count: u64,
    /// Volatile: the sequence number of each unsynced record, and the last log index that it makes durable.
    unsynced_records: VecDeque<(u64, u64)>,
    /// Volatile: each key's value as of index `applied_index`, with the index of the entry that wrote the value.
    applied_values: SortedMap<u32, (u32, u64)>,
    /// Volatile: the last applied index.
    applied_index: u64,
    /// Volatile: the index of each key's last unapplied entry.
    unapplied_index_by_key: SortedMap<u32, u64>,
    /// Volatile: for each applied entry, the index of the entry that it overwrote; 0 if none.
    overwritten_indices: Vec<u64>,
    checkpoint: Checkpoint,
}

/// The contents of the disk at the last recovery.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
struct Checkpoint {
    record_count: usize,
    entries: Vec<Entry>,
    appointed_term: u64,
}

impl Log {
    /// Restores the log from disk and applies all of it. Returns the last unchanged index.
    pub(super) fn recover(&mut self, records: &[Record]) -> u64 {
        if records.len() < self.checkpoint.record_count {
            *self = Self::default();
        }
        let checkpoint = &mut self.checkpoint;
        for record in &records[checkpoint.record_count..] {
            match record {
                Record::Appointed { term, .. } => {
                    checkpoint.appointed_term = checkpoint.appointed_term.max(*term);
                }
                Record::Appended(entry) => checkpoint.entries.push(*entry),
                Record::Truncated(after) => checkpoint.entries.truncate(*after as usize),
            }
        }
        checkpoint.record_count = records.len();
        let mut synced_len = checkpoint.entries.len().min(self.durable_index as usize);
        // A driver that reports records as durable before their sync can lose a truncation.
        while synced_len > 0 && self.entries[synced_len - 1] != checkpoint.entries[synced_len - 1] {
            synced_len -= 1;
        }
        let unsynced_pairs =
            self.entries[synced_len..].iter().zip(&checkpoint.entries[synced_len..]);
        let unchanged_len = synced_len
            + unsynced_pairs.take_while(|(in_memory, stored)| in_memory == stored).count();
        self.truncate(unchanged_len as u64);
        self.entries.extend_from_slice(&self.checkpoint.entries[unchanged_len..]);
        self.unsynced_records.clear();
        (self.record_count, self.durable_index) = (0, self.last_position().index);
        self.apply_through(self.durable_index);
        unchanged_len as u64
    }

    /// The latest term for which the replica was appointed before its last recovery.
    pub(super) fn recovered_term(&self) -> u64 {
        self.checkpoint.appointed_term
    }

    /// Counts a record that is handed to the disk.
    pub(super) fn count_record(&mut self) -> u64 {
        self.record_count += 1;
        self.unsynced_records.push_back((self.record_count, self.last_position().index));
        self.record_count
    }

    /// Appends an entry, and returns the record to persist.
    pub(super) fn append(&mut self, entry: Entry) -> Record {
        self.entries.push(entry);
        self.unapplied_index_by_key.insert(entry.key, self.last_position().index);
        self.count_record();
        Record::Appended(entry)
    }

    /// Drops the entries after index `after`. Returns the record to persist, or `None` if nothing was dropped.
    pub(super) fn truncate(&mut self, after: u64) -> Option<Record> {
        if after >= self.last_position().index {
            return None;
        }
        self.revert_after(after);
        self.entries.truncate(after as usize);
        self.durable_index = self.durable_index.min(after);
        for (_, end) in &mut self.unsynced_records {
            *end = (*end).min(after);
        }
        self.unapplied_index_by_key.clear();
        for (index, entry) in
            (self.applied_index + 1..).zip(&self.entries[self.applied_index as usize..])
        {
            self.unapplied_index_by_key.insert(entry.key, index);
        }
        self.count_record();
        Some(Record::Truncated(after))
    }

    /// Reverts the applied entries after an index.
    fn revert_after(&mut self, after: u64) {
        while self.applied_index > after
            && let Some(previous_index) = self.overwritten_indices.pop()
        {
            self.applied_index -= 1;
            let key = self.entries[self.applied_index as usize].key;
            match self.entries.get((previous_index as usize).wrapping_sub(1)) {
                Some(entry) => self.applied_values.insert(key, (entry.value, previous_index)),
                None => self.applied_values.remove(&key),
            };
        }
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

    /// Applies the entries up to index `to`.
    pub(super) fn apply_through(&mut self, to: u64) {
        let to = to.min(self.last_position().index);
        while self.applied_index < to {
            let entry = self.entries[self.applied_index as usize];
            self.applied_index += 1;
            let previous = self.applied_values.insert(entry.key, (entry.value, self.applied_index));
            self.overwritten_indices.push(previous.map_or(0, |(_, index)| index));
            if self.unapplied_index_by_key.get(&entry.key) == Some(&self.applied_index) {
                self.unapplied_index_by_key.remove(&entry.key);
            }
        }
    }

    /// The value of a key as of the last applied entry.
    pub(super) fn applied_value(&self, key: u32) -> Option<u32> {
        self.applied_version(key).0
    }

    /// The applied value of a key, and the index that wrote it, or 0.
    pub(super) fn applied_version(&self, key: u32) -> (Option<u32>, u64) {
        let entry = self.applied_values.get(&key);
        entry.map_or((None, 0), |(value, index)| (Some(*value), *index))
    }

    /// The value of a key including unapplied entries, and the index of the unapplied entry that wrote it, or 0.
    pub(super) fn newest_version(&self, key: u32) -> (Option<u32>, u64) {
        match self.unapplied_index_by_key.get(&key) {
            Some(index) => (Some(self.entries[*index as usize - 1].value), *index),
            None => (self.applied_value(key), 0),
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

    /// Returns up to `limit` entries after `index`.
    pub(super) fn entries_after(&self, index: u64, limit: usize) -> &[Entry] {
        let suffix = &self.entries[index as usize..];
        &suffix[..suffix.len().min(limit)]
    }

    /// Number of entries from `term` or earlier. Binary search works because terms never decrease along the log.
    pub(super) fn count_through_term(&self, term: u64) -> u64 {
        self.entries.partition_point(|entry| entry.term <= term) as u64
    }

    pub(super) fn entries(&self) -> &[Entry] {
        &self.entries
    }

    pub(super) fn durable_index(&self) -> u64 {
        self.durable_index
    }

    pub(super) fn applied_index(&self) -> u64 {
        self.applied_index
    }

    pub(super) fn key_count(&self) -> u64 {
        self.applied_values.len() as u64
    }
}
