//! The newest version of each key, and whether it is durable.

use std::ops::RangeInclusive;

use netsplit_base::collections::SortedMap;

use super::Versioned;

/// The newest version for each key `K`.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct VersionStore<K> {
    /// Durable: the newest version of each key, rebuilt from the log on recovery.
    newest: SortedMap<K, Versioned>,
    /// Volatile: the record number of each version that may not be durable yet.
    unsynced_records: SortedMap<K, u64>,
    /// Volatile: the number of records issued since the process started.
    record_count: u64,
}

impl<K> Default for VersionStore<K> {
    fn default() -> Self {
        Self { newest: SortedMap::new(), unsynced_records: SortedMap::new(), record_count: 0 }
    }
}

impl<K: Ord + Copy> VersionStore<K> {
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
    pub(super) fn store_if_newer(&mut self, key: K, copy: Versioned) -> bool {
        let is_newer = self.get(key) < Some(copy);
        if is_newer {
            self.newest.insert(key, copy);
        }
        is_newer
    }

    /// Removes a key.
    pub(super) fn remove(&mut self, key: K) {
        self.newest.remove(&key);
        self.unsynced_records.remove(&key);
    }

    /// Counts a record that the caller persists.
    pub(super) fn count_record(&mut self) {
        self.record_count += 1;
    }

    /// Counts a record that holds a key's newest version, and marks the key as unsynced.
    pub(super) fn mark_unsynced(&mut self, key: K) {
        self.count_record();
        self.unsynced_records.insert(key, self.record_count);
    }

    pub(super) fn note_synced(&mut self, records: u64) {
        self.unsynced_records.retain(|_, record| *record > records);
    }

    /// True if the key's newest version is durable.
    pub(super) fn is_durable(&self, key: K) -> bool {
        !self.unsynced_records.contains_key(&key)
    }
}
