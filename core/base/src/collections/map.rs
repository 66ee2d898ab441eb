//! The map's storage, lookup, insertion and removal.

use std::borrow::Borrow;
use std::cmp::Ordering;
use std::mem;
use std::ops::{Bound, RangeBounds};

use super::entry::{Entry, OccupiedEntry, VacantEntry};
use super::iter::{Iter, IterMut};

/// The size at which a chunk is split. An insertion or removal moves at most this much memory.
const CHUNK_BYTES: usize = 2048;

/// Most keys are ids or times, so most searches end in the last few chunks. This many are tried before the others.
const RECENT_CHUNKS: usize = 3;

/// An ordered map in a sorted vector. A large map is split into chunks, so that an insertion does not move every entry.
///
/// The list of chunks is itself a vector. Prefer a B-tree for many millions of entries in random order.
#[derive(Clone)]
pub struct SortedMap<K, V> {
    /// All chunks except the last. No chunk in this list is empty.
    pub(super) leading_chunks: Vec<Vec<(K, V)>>,
    /// The last chunk, which is empty only if the map is.
    pub(super) last_chunk: Vec<(K, V)>,
    pub(super) len: usize,
}

/// The position of an entry, or of the insertion point before it. The chunk index of `last_chunk` is `leading_chunks.len()`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) struct Position {
    pub(super) chunk: usize,
    pub(super) index: usize,
}

const FIRST_POSITION: Position = Position { chunk: 0, index: 0 };

/// The methods are those of [`std::collections::BTreeMap`].
#[expect(missing_docs, reason = "the standard library documents them")]
impl<K, V> SortedMap<K, V> {
    const MAX_CHUNK_LEN: usize = 16 + CHUNK_BYTES / (size_of::<(K, V)>() + 1);

    pub const fn new() -> Self {
        Self { leading_chunks: Vec::new(), last_chunk: Vec::new(), len: 0 }
    }

    pub const fn len(&self) -> usize {
        self.len
    }

    pub const fn is_empty(&self) -> bool {
        self.len == 0
    }

    pub fn clear(&mut self) {
        self.leading_chunks.clear();
        self.last_chunk.clear();
        self.len = 0;
    }

    pub fn iter(&self) -> Iter<'_, K, V> {
        Iter::new(&[], &self.leading_chunks, &self.last_chunk)
    }

    pub fn iter_mut(&mut self) -> IterMut<'_, K, V> {
        IterMut::new(&mut [], &mut self.leading_chunks, &mut self.last_chunk)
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
        self.last_chunk.last().map(|(key, value)| (key, value))
    }

    pub fn first_entry(&mut self) -> Option<OccupiedEntry<'_, K, V>> {
        (!self.is_empty()).then_some(OccupiedEntry { map: self, at: FIRST_POSITION })
    }

    pub(crate) fn last_entry(&mut self) -> Option<OccupiedEntry<'_, K, V>> {
        let mut at = self.end_position();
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
        for chunk_index in 0..=self.leading_chunks.len() {
            let chunk = self.chunk_mut(chunk_index);
            chunk.retain_mut(|(key, value)| keep(key, value));
            self.len += chunk.len();
        }
        self.leading_chunks.retain(|chunk| !chunk.is_empty());
        self.refill_tail();
    }

    pub(super) fn chunk(&self, chunk: usize) -> &[(K, V)] {
        self.leading_chunks.get(chunk).unwrap_or(&self.last_chunk)
    }

    pub(super) fn chunk_mut(&mut self, chunk_index: usize) -> &mut Vec<(K, V)> {
        self.leading_chunks.get_mut(chunk_index).unwrap_or(&mut self.last_chunk)
    }

    fn end_position(&self) -> Position {
        Position { chunk: self.leading_chunks.len(), index: self.last_chunk.len() }
    }

    pub(super) fn insert_at(&mut self, mut position: Position, entry: (K, V)) -> &mut V {
        if self.chunk(position.chunk).len() >= Self::MAX_CHUNK_LEN {
            position = self.split_chunk(position);
        }
        self.len += 1;
        let chunk = self.chunk_mut(position.chunk);
        chunk.insert(position.index, entry);
        &mut chunk[position.index].1
    }

    /// Splits the chunk that contains an insertion point, and returns the new position of that point.
    #[cold]
    fn split_chunk(&mut self, position: Position) -> Position {
        // An append starts a new chunk, so keys inserted in ascending order fill every chunk completely.
        let split_index =
            if position == self.end_position() { position.index } else { Self::MAX_CHUNK_LEN / 2 };
        let chunk = self.chunk_mut(position.chunk);
        let upper = chunk.split_off(split_index);
        let lower = mem::replace(chunk, upper);
        self.leading_chunks.insert(position.chunk, lower);
        position
            .index
            .checked_sub(split_index)
            .map_or(position, |index| Position { chunk: position.chunk + 1, index })
    }

    pub(super) fn remove_at(&mut self, position: Position) -> (K, V) {
        self.len -= 1;
        let chunk = self.chunk_mut(position.chunk);
        let entry = chunk.remove(position.index);
        if chunk.is_empty() && !self.leading_chunks.is_empty() {
            self.remove_chunk(position.chunk);
        }
        entry
    }

    #[cold]
    fn remove_chunk(&mut self, chunk_index: usize) {
        let removed_chunk =
            self.leading_chunks.remove(chunk_index.min(self.leading_chunks.len() - 1));
        if self.last_chunk.is_empty() {
            self.last_chunk = removed_chunk;
        }
    }

    fn refill_tail(&mut self) {
        if self.last_chunk.is_empty() && !self.leading_chunks.is_empty() {
            self.remove_chunk(self.leading_chunks.len());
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
        let position = self.search(key).ok()?;
        let (key, value) = self.chunk(position.chunk).get(position.index)?;
        Some((key, value))
    }

    pub fn get_mut<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<&mut V>
    where
        K: Borrow<Q>,
    {
        let position = self.search(key).ok()?;
        let entry = self.chunk_mut(position.chunk).get_mut(position.index);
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
        let position = self.search(key).ok()?;
        Some(self.remove_at(position).1)
    }

    pub fn entry(&mut self, key: K) -> Entry<'_, K, V> {
        match self.search(&key) {
            Ok(at) => Entry::Occupied(OccupiedEntry { map: self, at }),
            Err(at) => Entry::Vacant(VacantEntry { map: self, at, key }),
        }
    }

    /// Unlike the standard method, this does not panic if the range is reversed.
    pub fn range(&self, range: impl RangeBounds<K>) -> Iter<'_, K, V> {
        self.iter_between(range.start_bound(), range.end_bound())
    }

    pub fn range_mut(&mut self, range: impl RangeBounds<K>) -> IterMut<'_, K, V> {
        let (from, to) = self.bound_positions(range.start_bound(), range.end_bound());
        if from.chunk == to.chunk {
            let entries = &mut self.chunk_mut(from.chunk)[from.index..to.index];
            return IterMut::new(entries, &mut [], &mut []);
        }
        let (earlier_chunks, later_chunks) = self.leading_chunks.split_at_mut(to.chunk);
        let (first_chunk, middle) = earlier_chunks[from.chunk..].split_at_mut(1);
        let last_chunk = later_chunks.first_mut().unwrap_or(&mut self.last_chunk);
        IterMut::new(&mut first_chunk[0][from.index..], middle, &mut last_chunk[..to.index])
    }

    #[must_use]
    pub fn split_off(&mut self, key: &K) -> Self {
        let (Ok(at) | Err(at)) = self.search(key);
        let mut upper_map = mem::take(self);
        self.leading_chunks = upper_map.leading_chunks.drain(..at.chunk).collect();
        self.last_chunk = upper_map.chunk_mut(0).drain(..at.index).collect();
        self.refill_tail();
        self.len = self.leading_chunks.iter().map(Vec::len).sum::<usize>() + self.last_chunk.len();
        upper_map.len -= self.len;
        upper_map
    }

    pub fn append(&mut self, other: &mut Self) {
        self.extend(mem::take(other));
    }

    /// Returns `Ok` with the position of a key, or `Err` with its insertion point. Only in `last_chunk` can an insertion point follow a chunk's last entry.
    fn search<Q: Ord + ?Sized>(&self, key: &Q) -> Result<Position, Position>
    where
        K: Borrow<Q>,
    {
        let mut chunk = 0;
        let mut end = self.leading_chunks.len();
        let mut middle = end.saturating_sub(RECENT_CHUNKS + 1);
        while chunk < end {
            match self.leading_chunks[middle].last() {
                Some((last, _)) if last.borrow() < key => chunk = middle + 1,
                _ => end = middle,
            }
            middle = usize::midpoint(chunk, end);
        }
        let entries = self.chunk(chunk);
        let mut index = 0;
        let mut end = entries.len();
        while index < end {
            let middle = usize::midpoint(index, end);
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

    fn iter_between(&self, start: Bound<&K>, end: Bound<&K>) -> Iter<'_, K, V> {
        let (from, to) = self.bound_positions(start, end);
        let first_chunk = self.chunk(from.chunk);
        let last_chunk = self.chunk(to.chunk);
        if from.chunk == to.chunk {
            return Iter::new(&first_chunk[from.index..to.index], &[], &[]);
        }
        let middle = &self.leading_chunks[from.chunk + 1..to.chunk];
        Iter::new(&first_chunk[from.index..], middle, &last_chunk[..to.index])
    }

    fn bound_positions(&self, start: Bound<&K>, end: Bound<&K>) -> (Position, Position) {
        let from = match start {
            Bound::Included(key) => self.position_beside(key, false),
            Bound::Excluded(key) => self.position_beside(key, true),
            Bound::Unbounded => FIRST_POSITION,
        };
        let to = match end {
            Bound::Included(key) => self.position_beside(key, true),
            Bound::Excluded(key) => self.position_beside(key, false),
            Bound::Unbounded => self.end_position(),
        };
        (from, to.max(from))
    }

    /// The position just before `key`, or just after it if `is_after` is set.
    fn position_beside(&self, key: &K, is_after: bool) -> Position {
        match self.search(key) {
            Ok(at) => Position { index: at.index + usize::from(is_after), ..at },
            Err(at) => at,
        }
    }
}
