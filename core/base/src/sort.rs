//! Sorting functions that share one compiled implementation, to keep binaries small.
//!
//! The standard library's sort is monomorphised for every type and comparator, at about 5 KB of code each. These functions share one
//! instance. Use them for lists of up to a few thousand items, and the standard sort for longer ones.

use std::cmp::Ordering;

/// Sorts in ascending order; equal items keep their order.
pub fn ascending<T: Ord>(items: &mut [T]) {
    by(items, T::cmp);
}

/// Sorts by a key, computed at each comparison; items with equal keys keep their order.
pub fn by_key<T, K: Ord>(items: &mut [T], key: impl Fn(&T) -> K) {
    by(items, |left, right| key(left).cmp(&key(right)));
}

/// Sorts by a comparison; equal items keep their order.
pub fn by<T>(items: &mut [T], compare: impl Fn(&T, &T) -> Ordering) {
    let mut permutation =
        sorting_permutation(items.len(), &|left, right| compare(&items[left], &items[right]));
    // Applies the permutation cycle by cycle. A finished index maps to itself.
    for start in 0..items.len() {
        let mut index = start;
        loop {
            let source_index = std::mem::replace(&mut permutation[index], index);
            if source_index == start {
                break;
            }
            items.swap(index, source_index);
            index = source_index;
        }
    }
}

/// The sorting permutation: the current index of the item at each sorted position.
fn sorting_permutation(count: usize, compare: &dyn Fn(usize, usize) -> Ordering) -> Vec<usize> {
    let mut order: Vec<usize> = (0..count).collect();
    order.sort_by(|left, right| compare(*left, *right));
    order
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Pseudo-random digits, each with its index.
    fn shuffled_digits(count: u32) -> Vec<(u32, u32)> {
        let digit = |index: u32| index.wrapping_mul(0x9e37_79b9) >> 16;
        (0..count).map(|index| (digit(index) % 10, index)).collect()
    }

    #[test]
    fn sorting_matches_the_standard_library_at_any_length() {
        for count in (0..40).chain([1000]) {
            let mut sorted = shuffled_digits(count);
            ascending(&mut sorted);
            let mut expected = shuffled_digits(count);
            expected.sort_unstable();
            assert_eq!(sorted, expected);
        }
    }

    #[test]
    fn sorting_by_key_is_stable() {
        let mut sorted = shuffled_digits(100);
        by_key(&mut sorted, |(digit, _)| std::cmp::Reverse(*digit));
        assert!(sorted.is_sorted_by(|left, right| {
            left.0 > right.0 || (left.0 == right.0 && left.1 < right.1)
        }));
    }
}
