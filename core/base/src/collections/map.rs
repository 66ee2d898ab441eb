//! The map's storage, lookup, insertion and removal.

use std::borrow::Borrow;
use std::cmp::Ordering;
use std::mem;
use std::ops::{Bound, RangeBounds};

use super::entry::{Entry, OccupiedEntry, VacantEntry};
use super::iter::{Iter, IterMut};

/// The size at which a chunk is split. An insertion or removal moves at most this much memory.
const CHUNK_BYTES: usize = 2048;

/// An ordered map in a sorted vector. A large map is split into chunks, so that an insertion does not move every entry.
///
/// The list of chunks is itself a vector. Prefer a B-tree for many millions of entries in random order.
#[derive(Clone)]
pub struct SortedMap<K, V> {
    /// The chunks before the last. None is empty.
    pub(super) head: Vec<Vec<(K, V)>>,
    /// The last chunk, which is empty only if the map is.
    pub(super) tail: Vec<(K, V)>,
    pub(super) len: usize,
}

/// The position of an entry, or of the gap before it. The tail's chunk number is the length of the head.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) struct Position {
    pub(super) chunk: usize,
    pub(super) index: usize,
}

const FIRST: Position = Position { chunk: 0, index: 0 };

/// The methods are those of [`std::collections::BTreeMap`].
#[expect(missing_docs, reason = "the standard library documents them")]
impl<K, V> SortedMap<K, V> {
    const CHUNK_LEN: usize = 16 + CHUNK_BYTES / (size_of::<(K, V)>() + 1);

    pub const fn new() -> Self {
        Self {
            head: Vec::new(),
            tail: Vec::new(),
            len: 0,
        }
    }

    pub const fn len(&self) -> usize {
        self.len
    }

    pub const fn is_empty(&self) -> bool {
        self.len == 0
    }

    pub fn clear(&mut self) {
        self.head.clear();
        self.tail.clear();
        self.len = 0;
    }

    pub fn iter(&self) -> Iter<'_, K, V> {
        Iter::new(&[], &self.head, &self.tail)
    }

    pub fn iter_mut(&mut self) -> IterMut<'_, K, V> {
        IterMut::new(&mut [], &mut self.head, &mut self.tail)
    }

    pub fn keys(&self) -> impl DoubleEndedIterator<Item = &K> + ExactSizeIterator + Clone {
        self.iter().map(|(key, _)| key)
    }

    pub fn values(&self) -> impl DoubleEndedIterator<Item = &V> + ExactSizeIterator + Clone {
        self.iter().map(|(_, value)| value)
    }

    pub fn values_mut(&mut self) -> impl Iterator<Item = &mut V> {
        self.iter_mut().map(|(_, value)| value)
    }

    pub fn into_keys(self) -> impl DoubleEndedIterator<Item = K> {
        self.into_iter().map(|(key, _)| key)
    }

    pub fn into_values(self) -> impl DoubleEndedIterator<Item = V> {
        self.into_iter().map(|(_, value)| value)
    }

    pub fn first_key_value(&self) -> Option<(&K, &V)> {
        self.chunk(0).first().map(|(key, value)| (key, value))
    }

    pub fn last_key_value(&self) -> Option<(&K, &V)> {
        self.tail.last().map(|(key, value)| (key, value))
    }

    pub fn first_entry(&mut self) -> Option<OccupiedEntry<'_, K, V>> {
        (!self.is_empty()).then_some(OccupiedEntry {
            map: self,
            at: FIRST,
        })
    }

    pub fn last_entry(&mut self) -> Option<OccupiedEntry<'_, K, V>> {
        let mut at = self.end();
        at.index = at.index.checked_sub(1)?;
        Some(OccupiedEntry { map: self, at })
    }

    pub fn pop_first(&mut self) -> Option<(K, V)> {
        self.first_entry().map(OccupiedEntry::remove_entry)
    }

    pub fn pop_last(&mut self) -> Option<(K, V)> {
        self.last_entry().map(OccupiedEntry::remove_entry)
    }

    pub fn retain(&mut self, mut keep: impl FnMut(&K, &mut V) -> bool) {
        self.len = 0;
        for chunk in 0..=self.head.len() {
            let chunk = self.chunk_mut(chunk);
            chunk.retain_mut(|(key, value)| keep(key, value));
            self.len += chunk.len();
        }
        self.head.retain(|chunk| !chunk.is_empty());
        self.refill_tail();
    }

    pub(super) fn chunk(&self, chunk: usize) -> &[(K, V)] {
        self.head.get(chunk).unwrap_or(&self.tail)
    }

    pub(super) fn chunk_mut(&mut self, chunk: usize) -> &mut Vec<(K, V)> {
        self.head.get_mut(chunk).unwrap_or(&mut self.tail)
    }

    fn end(&self) -> Position {
        Position {
            chunk: self.head.len(),
            index: self.tail.len(),
        }
    }

    pub(super) fn insert_at(&mut self, mut at: Position, entry: (K, V)) -> &mut V {
        if self.chunk(at.chunk).len() >= Self::CHUNK_LEN {
            at = self.split(at);
        }
        self.len += 1;
        let chunk = self.chunk_mut(at.chunk);
        chunk.insert(at.index, entry);
        &mut chunk[at.index].1
    }

    /// Splits the chunk of a gap, and returns the gap's new position.
    #[cold]
    fn split(&mut self, at: Position) -> Position {
        // Ascending keys fill every chunk completely.
        let middle = if at == self.end() {
            at.index
        } else {
            Self::CHUNK_LEN / 2
        };
        let chunk = self.chunk_mut(at.chunk);
        let upper = chunk.split_off(middle);
        let lower = mem::replace(chunk, upper);
        self.head.insert(at.chunk, lower);
        at.index.checked_sub(middle).map_or(at, |index| Position {
            chunk: at.chunk + 1,
            index,
        })
    }

    pub(super) fn remove_at(&mut self, at: Position) -> (K, V) {
        self.len -= 1;
        let chunk = self.chunk_mut(at.chunk);
        let entry = chunk.remove(at.index);
        if chunk.is_empty() && !self.head.is_empty() {
            self.remove_chunk(at.chunk);
        }
        entry
    }

    #[cold]
    fn remove_chunk(&mut self, chunk: usize) {
        let previous = self.head.remove(chunk.min(self.head.len() - 1));
        if self.tail.is_empty() {
            self.tail = previous;
        }
    }

    fn refill_tail(&mut self) {
        if self.tail.is_empty() && !self.head.is_empty() {
            self.remove_chunk(self.head.len());
        }
    }
}

/// The methods are those of [`std::collections::BTreeMap`].
#[expect(missing_docs, reason = "the standard library documents them")]
impl<K: Ord, V> SortedMap<K, V> {
    pub fn get<Q: Ord + ?Sized>(&self, key: &Q) -> Option<&V>
    where
        K: Borrow<Q>,
    {
        self.get_key_value(key).map(|(_, value)| value)
    }

    pub fn get_key_value<Q: Ord + ?Sized>(&self, key: &Q) -> Option<(&K, &V)>
    where
        K: Borrow<Q>,
    {
        let at = self.search(key).ok()?;
        let (key, value) = self.chunk(at.chunk).get(at.index)?;
        Some((key, value))
    }

    pub fn get_mut<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<&mut V>
    where
        K: Borrow<Q>,
    {
        let at = self.search(key).ok()?;
        let entry = self.chunk_mut(at.chunk).get_mut(at.index);
        entry.map(|(_, value)| value)
    }

    pub fn contains_key<Q: Ord + ?Sized>(&self, key: &Q) -> bool
    where
        K: Borrow<Q>,
    {
        self.search(key).is_ok()
    }

    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        match self.entry(key) {
            Entry::Occupied(mut entry) => Some(entry.insert(value)),
            Entry::Vacant(entry) => {
                entry.insert(value);
                None
            }
        }
    }

    pub fn remove<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<V>
    where
        K: Borrow<Q>,
    {
        let at = self.search(key).ok()?;
        Some(self.remove_at(at).1)
    }

    pub fn entry(&mut self, key: K) -> Entry<'_, K, V> {
        match self.search(&key) {
            Ok(at) => Entry::Occupied(OccupiedEntry { map: self, at }),
            Err(at) => Entry::Vacant(VacantEntry { map: self, at, key }),
        }
    }

    /// Unlike the standard method, this does not panic if the range is reversed.
    pub fn range(&self, range: impl RangeBounds<K>) -> Iter<'_, K, V> {
        self.between(range.start_bound(), range.end_bound())
    }

    pub fn range_mut(&mut self, range: impl RangeBounds<K>) -> IterMut<'_, K, V> {
        let (from, to) = self.positions(range.start_bound(), range.end_bound());
        if from.chunk == to.chunk {
            let entries = &mut self.chunk_mut(from.chunk)[from.index..to.index];
            return IterMut::new(entries, &mut [], &mut []);
        }
        let (before, rest) = self.head.split_at_mut(to.chunk);
        let (first, middle) = before[from.chunk..].split_at_mut(1);
        let last = rest.first_mut().unwrap_or(&mut self.tail);
        IterMut::new(&mut first[0][from.index..], middle, &mut last[..to.index])
    }

    #[must_use]
    pub fn split_off(&mut self, key: &K) -> Self {
        let (Ok(at) | Err(at)) = self.search(key);
        let mut upper = mem::take(self);
        self.head = upper.head.drain(..at.chunk).collect();
        self.tail = upper.chunk_mut(0).drain(..at.index).collect();
        self.refill_tail();
        self.len = self.head.iter().map(Vec::len).sum::<usize>() + self.tail.len();
        upper.len -= self.len;
        upper
    }

    pub fn append(&mut self, other: &mut Self) {
        self.extend(mem::take(other));
    }

    /// The position of a key, or else of the gap where it belongs. Only the tail has a gap after its last entry.
    fn search<Q: Ord + ?Sized>(&self, key: &Q) -> Result<Position, Position>
    where
        K: Borrow<Q>,
    {
        let (mut chunk, mut end) = (0, self.head.len());
        while chunk < end {
            let middle = (chunk + end) >> 1;
            match self.head[middle].last() {
                Some((last, _)) if last.borrow() < key => chunk = middle + 1,
                _ => end = middle,
            }
        }
        let entries = self.chunk(chunk);
        let (mut index, mut end) = (0, entries.len());
        while index < end {
            let middle = (index + end) >> 1;
            match entries[middle].0.borrow().cmp(key) {
                Ordering::Less => index = middle + 1,
                Ordering::Greater => end = middle,
                Ordering::Equal => {
                    let index = middle;
                    return Ok(Position { chunk, index });
                }
            }
        }
        Err(Position { chunk, index })
    }

    fn between(&self, start: Bound<&K>, end: Bound<&K>) -> Iter<'_, K, V> {
        let (from, to) = self.positions(start, end);
        let (first, last) = (self.chunk(from.chunk), self.chunk(to.chunk));
        if from.chunk == to.chunk {
            return Iter::new(&first[from.index..to.index], &[], &[]);
        }
        let middle = &self.head[from.chunk + 1..to.chunk];
        Iter::new(&first[from.index..], middle, &last[..to.index])
    }

    fn positions(&self, start: Bound<&K>, end: Bound<&K>) -> (Position, Position) {
        let from = match start {
            Bound::Included(key) => self.gap(key, false),
            Bound::Excluded(key) => self.gap(key, true),
            Bound::Unbounded => FIRST,
        };
        let to = match end {
            Bound::Included(key) => self.gap(key, true),
            Bound::Excluded(key) => self.gap(key, false),
            Bound::Unbounded => self.end(),
        };
        (from, to.max(from))
    }

    /// The gap before or after a key.
    fn gap(&self, key: &K, is_after: bool) -> Position {
        match self.search(key) {
            Ok(at) => Position {
                index: at.index + usize::from(is_after),
                ..at
            },
            Err(at) => at,
        }
    }
}
