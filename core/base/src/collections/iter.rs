//! Iterators over a map's chunks. They avoid `Flatten` and `Chain`, which generate several times more code.

use std::{mem, slice, vec};

use super::SortedMap;

/// The entries of a map or a range, in key order.
pub struct Iter<'a, K, V> {
    front: &'a [(K, V)],
    middle: &'a [Vec<(K, V)>],
    back: &'a [(K, V)],
}

impl<'a, K, V> Iter<'a, K, V> {
    pub(super) fn new(front: &'a [(K, V)], middle: &'a [Vec<(K, V)>], back: &'a [(K, V)]) -> Self {
        Self { front, middle, back }
    }
}

impl<K, V> Clone for Iter<'_, K, V> {
    fn clone(&self) -> Self {
        Self { ..*self }
    }
}

impl<'a, K, V> Iterator for Iter<'a, K, V> {
    type Item = (&'a K, &'a V);

    fn next(&mut self) -> Option<Self::Item> {
        if self.front.is_empty() {
            self.front = match self.middle.split_off_first() {
                Some(chunk) => chunk,
                None => mem::take(&mut self.back),
            };
        }
        let (key, value) = self.front.split_off_first()?;
        Some((key, value))
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        let middle_len: usize = self.middle.iter().map(Vec::len).sum();
        let len = self.front.len() + middle_len + self.back.len();
        (len, Some(len))
    }

    fn last(mut self) -> Option<Self::Item> {
        self.next_back()
    }
}

impl<K, V> ExactSizeIterator for Iter<'_, K, V> {}

impl<K, V> DoubleEndedIterator for Iter<'_, K, V> {
    fn next_back(&mut self) -> Option<Self::Item> {
        if self.back.is_empty() {
            self.back = match self.middle.split_off_last() {
                Some(chunk) => chunk,
                None => mem::take(&mut self.front),
            };
        }
        let (key, value) = self.back.split_off_last()?;
        Some((key, value))
    }
}

/// The entries of a map or a range, in key order, with mutable values.
pub struct IterMut<'a, K, V> {
    front: &'a mut [(K, V)],
    middle: slice::IterMut<'a, Vec<(K, V)>>,
    back: &'a mut [(K, V)],
}

impl<'a, K, V> IterMut<'a, K, V> {
    pub(super) fn new(
        front: &'a mut [(K, V)],
        middle: &'a mut [Vec<(K, V)>],
        back: &'a mut [(K, V)],
    ) -> Self {
        Self { front, middle: middle.iter_mut(), back }
    }
}

impl<'a, K, V> Iterator for IterMut<'a, K, V> {
    type Item = (&'a K, &'a mut V);

    fn next(&mut self) -> Option<Self::Item> {
        if self.front.is_empty() {
            self.front = match self.middle.next() {
                Some(chunk) => chunk,
                None => mem::take(&mut self.back),
            };
        }
        let (key, value) = self.front.split_off_first_mut()?;
        Some((key, value))
    }
}

impl<K, V> DoubleEndedIterator for IterMut<'_, K, V> {
    fn next_back(&mut self) -> Option<Self::Item> {
        if self.back.is_empty() {
            self.back = match self.middle.next_back() {
                Some(chunk) => chunk,
                None => mem::take(&mut self.front),
            };
        }
        let (key, value) = self.back.split_off_last_mut()?;
        Some((key, value))
    }
}

impl<K, V> IntoIterator for SortedMap<K, V> {
    type Item = (K, V);
    type IntoIter = vec::IntoIter<(K, V)>;

    fn into_iter(mut self) -> Self::IntoIter {
        if self.leading_chunks.is_empty() {
            return self.last_chunk.into_iter();
        }
        let mut entries = Vec::with_capacity(self.len);
        for chunk in 0..=self.leading_chunks.len() {
            entries.append(&mut mem::take(self.chunk_mut(chunk)));
        }
        entries.into_iter()
    }
}

impl<'a, K, V> IntoIterator for &'a SortedMap<K, V> {
    type Item = (&'a K, &'a V);
    type IntoIter = Iter<'a, K, V>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}

impl<'a, K, V> IntoIterator for &'a mut SortedMap<K, V> {
    type Item = (&'a K, &'a mut V);
    type IntoIter = IterMut<'a, K, V>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter_mut()
    }
}
