//! Immutable message content that does not fit into a packet. The packet carries a handle.

use netsplit_base::collections::SortedMap;

/// An interning table that gives each distinct value one handle. Values are never removed, so lost, late and duplicated messages need no bookkeeping.
///
/// The index holds a clone of each value, so a value that owns heap memory belongs in an `Arc`.
#[derive(Clone, Default)]
pub(crate) struct Interner<T> {
    values: Vec<T>,
    handles: SortedMap<T, u32>,
}

impl<T: Clone + Ord> Interner<T> {
    /// Returns the 1-based handle of a value, inserting the value if it is new.
    pub(crate) fn intern(&mut self, value: T) -> u32 {
        *self.handles.entry(value).or_insert_with_key(|value| {
            self.values.push(value.clone());
            self.values.len() as u32
        })
    }

    pub(crate) fn count(&self) -> u64 {
        self.values.len() as u64
    }

    pub(crate) fn get(&self, handle: u32) -> Option<&T> {
        self.values.get(handle.checked_sub(1)? as usize)
    }
}
