//! A replica's log, and how much of it is durable and applied.

use std::collections::VecDeque;

use netsplit_base::internal::SortedMap;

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
    durable: u64,
    /// Volatile: the number of records issued since the process started.
    records: u64,
    /// Volatile: the sequence number of each unsynced record, and the last log index that it makes durable.
    writing: VecDeque<(u64, u64)>,
    /// Volatile: each key's value as of index `applied`, with the index of the entry that wrote the value.
    table: SortedMap<u32, (u32, u64)>,
    /// Volatile: the last applied index.
    applied: u64,
    /// Volatile: the index of each key's last unapplied entry.
    ahead: SortedMap<u32, u64>,
    /// Volatile: for each applied entry, the index of the entry that it overwrote; 0 if none.
    undo: Vec<u64>,
    checkpoint: Checkpoint,
}

/// The contents of the disk at the last recovery.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
struct Checkpoint {
    records: usize,
    entries: Vec<Entry>,
    appointed: u64,
}

impl Log {
    /// Restores the log from disk and applies all of it. Returns the last unchanged index.
    pub(super) fn recover(&mut self, records: &[Record]) -> u64 {
        if records.len() < self.checkpoint.records {
            *self = Self::default();
        }
        let disk = &mut self.checkpoint;
        for record in &records[disk.records..] {
            match record {
                Record::Appointed { term, .. } => disk.appointed = disk.appointed.max(*term),
                Record::Appended(entry) => disk.entries.push(*entry),
                Record::Truncated(after) => disk.entries.truncate(*after as usize),
            }
        }
        disk.records = records.len();
        let synced_len = disk.entries.len().min(self.durable as usize);
        let unsynced_pairs = self.entries[synced_len..]
            .iter()
            .zip(&disk.entries[synced_len..]);
        let unchanged_len = synced_len
            + unsynced_pairs
                .take_while(|(in_memory, stored)| in_memory == stored)
                .count();
        self.truncate(unchanged_len as u64);
        self.entries
            .extend_from_slice(&self.checkpoint.entries[unchanged_len..]);
        self.writing.clear();
        (self.records, self.durable) = (0, self.last().index);
        self.apply(self.durable);
        unchanged_len as u64
    }

    /// The latest term for which the replica was appointed before its last recovery.
    pub(super) fn recovered_term(&self) -> u64 {
        self.checkpoint.appointed
    }

    /// Counts a record that is handed to the disk.
    pub(super) fn count_record(&mut self) -> u64 {
        self.records += 1;
        self.writing.push_back((self.records, self.last().index));
        self.records
    }

    /// Appends an entry, and returns the record to persist.
    pub(super) fn append(&mut self, entry: Entry) -> Record {
        self.entries.push(entry);
        self.ahead.insert(entry.key, self.last().index);
        self.count_record();
        Record::Appended(entry)
    }

    /// Drops the entries after index `after`. Returns the record to persist, or `None` if nothing was dropped.
    pub(super) fn truncate(&mut self, after: u64) -> Option<Record> {
        if after >= self.last().index {
            return None;
        }
        self.unapply(after);
        self.entries.truncate(after as usize);
        self.durable = self.durable.min(after);
        for (_, end) in &mut self.writing {
            *end = (*end).min(after);
        }
        self.ahead.clear();
        for (index, entry) in (self.applied + 1..).zip(&self.entries[self.applied as usize..]) {
            self.ahead.insert(entry.key, index);
        }
        self.count_record();
        Some(Record::Truncated(after))
    }

    /// Reverts the applied entries after an index.
    fn unapply(&mut self, after: u64) {
        while self.applied > after
            && let Some(previous_index) = self.undo.pop()
        {
            self.applied -= 1;
            let key = self.entries[self.applied as usize].key;
            match self.entries.get((previous_index as usize).wrapping_sub(1)) {
                Some(entry) => self.table.insert(key, (entry.value, previous_index)),
                None => self.table.remove(&key),
            };
        }
    }

    /// Notes how many records are on disk.
    pub(super) fn note_synced(&mut self, records: u64) {
        while let Some((record, end)) = self.writing.front().copied()
            && record <= records
        {
            self.writing.pop_front();
            self.durable = end;
        }
    }

    /// Applies the entries up to index `to`.
    pub(super) fn apply(&mut self, to: u64) {
        let to = to.min(self.last().index);
        while self.applied < to {
            let entry = self.entries[self.applied as usize];
            self.applied += 1;
            let previous = self.table.insert(entry.key, (entry.value, self.applied));
            self.undo.push(previous.map_or(0, |(_, index)| index));
            if self.ahead.get(&entry.key) == Some(&self.applied) {
                self.ahead.remove(&entry.key);
            }
        }
    }

    /// The value of a key as of the last applied entry.
    pub(super) fn value(&self, key: u32) -> Option<u32> {
        self.version(key).0
    }

    /// The applied value of a key, and the index that wrote it, or 0.
    pub(super) fn version(&self, key: u32) -> (Option<u32>, u64) {
        let entry = self.table.get(&key);
        entry.map_or((None, 0), |(value, index)| (Some(*value), *index))
    }

    /// The value of a key including unapplied entries, and the index of the unapplied entry that wrote it, or 0.
    pub(super) fn newest(&self, key: u32) -> (Option<u32>, u64) {
        match self.ahead.get(&key) {
            Some(index) => (Some(self.entries[*index as usize - 1].value), *index),
            None => (self.value(key), 0),
        }
    }

    /// The position of the last entry.
    pub(super) fn last(&self) -> Position {
        self.at(self.entries.len() as u64)
    }

    /// The position at `index`, or the zero position if there is no such entry.
    pub(super) fn at(&self, index: u64) -> Position {
        let entry = self.entries.get((index as usize).wrapping_sub(1));
        entry.map_or_else(Position::default, |entry| Position {
            term: entry.term,
            index,
        })
    }

    /// Returns up to `limit` entries after `index`.
    pub(super) fn after(&self, index: u64, limit: usize) -> &[Entry] {
        let suffix = &self.entries[index as usize..];
        &suffix[..suffix.len().min(limit)]
    }

    /// Number of entries from `term` or earlier. Binary search works because terms never decrease along the log.
    pub(super) fn up_to_term(&self, term: u64) -> u64 {
        self.entries.partition_point(|entry| entry.term <= term) as u64
    }

    pub(super) fn entries(&self) -> &[Entry] {
        &self.entries
    }

    pub(super) fn durable(&self) -> u64 {
        self.durable
    }

    pub(super) fn applied(&self) -> u64 {
        self.applied
    }

    pub(super) fn keys(&self) -> u64 {
        self.table.len() as u64
    }
}
