//! A map from the ids of a counter to short-lived values.

use std::collections::VecDeque;

/// A vector by id, which spans the ids from the oldest entry to the newest.
///
/// Its memory follows that span. So use a [`SortedMap`](super::SortedMap) if an entry may stay for ever, such as an undeliverable event.
#[derive(Clone, Debug)]
pub struct IdMap<V> {
    /// The first slot is never vacant.
    slots: VecDeque<Option<V>>,
    first_id: u32,
    len: usize,
}

impl<V> Default for IdMap<V> {
    fn default() -> Self {
        Self { slots: VecDeque::new(), first_id: 0, len: 0 }
    }
}

impl<V> IdMap<V> {
    /// The number of entries.
    pub const fn len(&self) -> usize {
        self.len
    }

    /// True if it has no entry.
    pub const fn is_empty(&self) -> bool {
        self.len == 0
    }

    /// Adds an entry. Its id must be above all earlier ones.
    pub fn push(&mut self, id: u32, value: V) {
        if self.is_empty() {
            self.first_id = id;
        }
        debug_assert!(self.index(id) >= self.slots.len(), "ids must ascend");
        while self.slots.len() < self.index(id) {
            self.slots.push_back(None);
        }
        self.slots.push_back(Some(value));
        self.len += 1;
    }

    /// The value of an id.
    pub fn get(&self, id: u32) -> Option<&V> {
        self.slots.get(self.index(id))?.as_ref()
    }

    /// Removes the value of an id.
    pub fn remove(&mut self, id: u32) -> Option<V> {
        let value = self.slots.get_mut(self.index(id))?.take()?;
        self.len -= 1;
        while self.slots.pop_front_if(|slot| slot.is_none()).is_some() {
            self.first_id += 1;
        }
        Some(value)
    }

    /// Removes all entries.
    pub fn clear(&mut self) {
        *self = Self::default();
    }

    /// An id before the first has an index beyond the last.
    fn index(&self, id: u32) -> usize {
        id.wrapping_sub(self.first_id) as usize
    }
}
