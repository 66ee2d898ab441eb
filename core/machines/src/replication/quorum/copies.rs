//! The newest version of each key, and whether it is durable.

use std::ops::RangeInclusive;

use netsplit_base::internal::SortedMap;

use super::Versioned;

/// The newest version for each key `K`.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Copies<K> {
    /// Durable: the newest version of each key, rebuilt from the log on recovery.
    newest: SortedMap<K, Versioned>,
    /// Volatile: the record number of each version that may not be durable yet.
    unsynced: SortedMap<K, u64>,
    /// Volatile: the number of records issued since the process started.
    records: u64,
}

impl<K> Default for Copies<K> {
    fn default() -> Self {
        Self {
            newest: SortedMap::new(),
            unsynced: SortedMap::new(),
            records: 0,
        }
    }
}

impl<K: Ord + Copy> Copies<K> {
    pub(super) fn get(&self, key: K) -> Option<Versioned> {
        self.newest.get(&key).copied()
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = (K, Versioned)> + '_ {
        self.newest.iter().map(|(key, copy)| (*key, *copy))
    }

    /// The versions in a key range.
    pub(super) fn range(
        &self,
        keys: RangeInclusive<K>,
    ) -> impl Iterator<Item = (K, Versioned)> + '_ {
        let entries = self.newest.range(keys);
        entries.map(|(key, copy)| (*key, *copy))
    }

    pub(super) fn len(&self) -> u64 {
        self.newest.len() as u64
    }

    /// Stores a version if it is newer than the current one.
    pub(super) fn keep(&mut self, key: K, copy: Versioned) -> bool {
        let is_newer = self.get(key) < Some(copy);
        if is_newer {
            self.newest.insert(key, copy);
        }
        is_newer
    }

    /// Removes a key.
    pub(super) fn forget(&mut self, key: K) {
        self.newest.remove(&key);
        self.unsynced.remove(&key);
    }

    /// Counts a record that the caller persists.
    pub(super) fn count_record(&mut self) {
        self.records += 1;
    }

    /// Counts a record that holds a key's newest version, and marks the key as unsynced.
    pub(super) fn note_record(&mut self, key: K) {
        self.count_record();
        self.unsynced.insert(key, self.records);
    }

    pub(super) fn note_synced(&mut self, records: u64) {
        self.unsynced.retain(|_, record| *record > records);
    }

    /// True if the key's newest version is durable.
    pub(super) fn is_durable(&self, key: K) -> bool {
        !self.unsynced.contains_key(&key)
    }
}
