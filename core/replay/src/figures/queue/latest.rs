//! A hash table from a message's key to the latest attempt with that key.
//!
//! The trace of a lab has up to a million messages, and each needs a lookup. With a `BTreeMap`, the lookups took as long as the simulation itself. The
//! table cannot be iterated, so its order affects nothing.

/// The index of the request's link, the client request ID and the attempt number.
pub(super) type Key = (u32, u32, u16);

#[derive(Clone, Copy)]
struct Slot {
    key: Key,
    index: u32,
}

/// The `index` value that marks a slot as unused.
const VACANT: u32 = u32::MAX;

/// This many consecutive requests have neighbouring slots. Their messages are close in time, so most lookups hit the processor's cache.
const GROUP: u32 = 8;

/// It leaves the colliding group, and is odd so that it visits every slot.
const PROBE_STEP: usize = GROUP as usize + 1;

/// A hash table with open addressing and linear probing. The number of slots is a power of two, and at least a third of them stay vacant.
pub struct Latest(Vec<Slot>);

impl Latest {
    /// Creates a table that holds at most `keys` keys.
    pub fn with_capacity(keys: usize) -> Self {
        let vacant = Slot { key: (0, 0, 0), index: VACANT };
        Self(vec![vacant; (keys + keys / 2 + 1).next_power_of_two()])
    }

    /// The latest index that was stored for `key`.
    #[inline]
    pub fn get(&self, key: Key) -> Option<usize> {
        let index = self.0[self.position(key)].index;
        (index != VACANT).then_some(index as usize)
    }

    /// Inserts an index, and returns the key's previous index.
    #[inline]
    pub fn insert(&mut self, key: Key, index: usize) -> Option<usize> {
        let position = self.position(key);
        let index = index as u32;
        let previous_index = std::mem::replace(&mut self.0[position], Slot { key, index }).index;
        (previous_index != VACANT).then_some(previous_index as usize)
    }

    /// The position of the slot that holds `key`, or of the vacant slot where `key` would be inserted.
    #[inline]
    pub fn position(&self, key: Key) -> usize {
        let (link, request, attempt) = key;
        let mask = self.0.len() - 1;
        let group = u64::from(link) << 40 ^ u64::from(attempt) << 32 ^ u64::from(request / GROUP);
        // Fibonacci hashing spreads consecutive groups evenly, so collisions are rare.
        let hash = group.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 32;
        let first = (hash * self.0.len() as u64) >> 32;
        let mut position = (first as usize + (request % GROUP) as usize) & mask;
        while self.0[position].index != VACANT && self.0[position].key != key {
            position = (position + PROBE_STEP) & mask;
        }
        position
    }
}
