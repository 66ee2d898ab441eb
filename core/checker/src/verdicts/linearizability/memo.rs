//! The set of visited configurations: an open-addressing hash set.
//!
//! Full keys are compared, so hash collisions cannot change a verdict. All keys share one vector, which avoids an allocation per insert.

/// A set of `u64` sequences.
pub(in crate::verdicts) struct VisitedSet {
    /// The hash table: an index into `keys` plus one, or 0 for an empty slot. Its length is a power of two.
    slots: Vec<u32>,
    /// Each key's start offset in `words`, and its hash.
    keys: Vec<(u32, u64)>,
    words: Vec<u64>,
    /// The maximum number of stored words.
    max_words: usize,
}

/// The memo's capacity in words (128 MB). A full memo stores no more keys, which slows the search but keeps it correct.
const MAX_WORDS: usize = 1 << 24;

impl VisitedSet {
    pub(in crate::verdicts) fn new() -> Self {
        Self::with_max_words(MAX_WORDS)
    }

    fn with_max_words(max_words: usize) -> Self {
        Self { slots: vec![0; 64], keys: Vec::new(), words: Vec::new(), max_words }
    }

    /// Inserts a key. Returns false if it was already present.
    pub(in crate::verdicts) fn insert(&mut self, key: &[u64]) -> bool {
        let digest = digest(key);
        let mut slot = digest as usize & (self.slots.len() - 1);
        while self.slots[slot] != 0 {
            if self.key_matches(self.slots[slot] as usize - 1, digest, key) {
                return false;
            }
            slot = (slot + 1) & (self.slots.len() - 1);
        }
        if self.words.len() + key.len() <= self.max_words {
            self.slots[slot] = self.keys.len() as u32 + 1;
            self.keys.push((self.words.len() as u32, digest));
            self.words.extend_from_slice(key);
            if self.keys.len() * 2 > self.slots.len() {
                self.grow();
            }
        }
        true
    }

    fn key_matches(&self, index: usize, digest: u64, key: &[u64]) -> bool {
        let (start, stored_digest) = self.keys[index];
        let end = self.keys.get(index + 1).map_or(self.words.len(), |(next, _)| *next as usize);
        stored_digest == digest && self.words[start as usize..end] == *key
    }

    fn grow(&mut self) {
        let mask = self.slots.len() * 2 - 1;
        self.slots = vec![0; mask + 1];
        for (index, (_, digest)) in self.keys.iter().enumerate() {
            let mut slot = *digest as usize & mask;
            while self.slots[slot] != 0 {
                slot = (slot + 1) & mask;
            }
            self.slots[slot] = index as u32 + 1;
        }
    }
}

/// A multiply-and-fold hash. Collisions only cost time, since full keys are compared.
fn digest(key: &[u64]) -> u64 {
    let mut digest = 0x9e37_79b9_7f4a_7c15_u64;
    for word in key {
        let product = u128::from(digest ^ word) * 0xd6e8_feb8_6659_fd93_u128;
        digest = (product as u64) ^ ((product >> 64) as u64) ^ 0xa076_1d64_78bd_642f;
    }
    digest ^ (digest >> 29)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn contains_exactly_the_inserted_keys() {
        let mut memo = VisitedSet::new();
        let key = |n: u64| vec![n % 7, n / 7, n, 0][..2 + (n % 3) as usize].to_vec();
        for n in 0..5000 {
            assert!(memo.insert(&key(n)), "{n} is new");
            assert!(!memo.insert(&key(n)), "{n} is there");
        }
        for n in 0..5000 {
            assert!(!memo.insert(&key(n)), "{n} is still there");
        }
    }

    #[test]
    fn load_factor_is_at_most_half() {
        let mut memo = VisitedSet::new();
        for n in 1..1000 {
            memo.insert(&[n]);
            let expected_size = (2 * n as usize).next_power_of_two().max(64);
            assert_eq!(memo.slots.len(), expected_size, "{n} keys");
        }
    }

    #[test]
    fn keys_beyond_the_capacity_are_not_stored() {
        let mut memo = VisitedSet::with_max_words(7);
        for (key, is_kept) in [(&[1, 2, 3][..], true), (&[4, 5, 6, 7], true), (&[8], false)] {
            assert!(memo.insert(key));
            assert_eq!(!memo.insert(key), is_kept, "{key:?}");
        }
        assert!(!memo.insert(&[1, 2, 3]));
    }

    #[test]
    fn colliding_keys_stay_distinct() {
        // The hash state after the first word.
        let hash_state = |word: u64| {
            let final_hash = digest(&[word]);
            final_hash ^ final_hash >> 29 ^ final_hash >> 58
        };
        // The second word cancels the difference between the first words.
        let key = [1, 7];
        let colliding_key = [2, 7 ^ hash_state(1) ^ hash_state(2)];
        assert_eq!(digest(&key), digest(&colliding_key));
        let mut memo = VisitedSet::new();
        assert!(memo.insert(&key));
        assert!(memo.insert(&colliding_key));
    }

    #[test]
    fn flipping_a_key_bit_changes_about_half_of_the_digest() {
        for base in [[0, 0, 0], [1, 2, 3], [u64::MAX, 7, 1 << 40]] {
            for bit in 0..192 {
                let mut flipped_key = base;
                flipped_key[bit / 64] ^= 1 << (bit % 64);
                let changed_bits = (digest(&base) ^ digest(&flipped_key)).count_ones();
                assert!((12..=52).contains(&changed_bits), "bit {bit}: {changed_bits}");
            }
        }
    }
}
