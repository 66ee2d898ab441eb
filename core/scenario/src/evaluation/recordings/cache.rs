//! Keeps the most recently used results, each of which is computed once.

use std::sync::{Arc, OnceLock};

/// The first user computes the value, and the others wait for it.
pub(super) type Slot<V> = Arc<OnceLock<V>>;

/// A value that a cache can keep.
pub(super) trait Cached {
    /// The most values that are kept besides the latest.
    const MAX_COUNT: usize;

    fn bytes(&self) -> u64;
}

/// The limit on the values of one cache, besides the latest.
const MAX_BYTES: u64 = 24_000_000;

/// The most recently used is the last.
pub(super) struct Cache<K, V>(Vec<(K, Slot<V>)>);

impl<K, V> Default for Cache<K, V> {
    fn default() -> Self {
        Self(Vec::new())
    }
}

impl<K: PartialEq, V: Cached> Cache<K, V> {
    /// The slot of a key, which is empty if it is new.
    pub(super) fn slot(&mut self, key: K) -> Slot<V> {
        let known = self.0.iter().position(|(other, _)| *other == key);
        let slot = known.map_or_default(|index| self.0.remove(index).1);
        let bytes = |(_, slot): &(K, Slot<V>)| slot.get().map_or(0, V::bytes);
        while self.0.len() > V::MAX_COUNT || self.0.iter().map(bytes).sum::<u64>() > MAX_BYTES {
            self.0.remove(0);
        }
        self.0.push((key, Arc::clone(&slot)));
        slot
    }

    pub(super) fn keys(&self) -> impl Iterator<Item = &K> {
        self.0.iter().map(|(key, _)| key)
    }
}
