//! A hash of a recording that is identical on every platform.

use std::fmt;
use std::hash::{Hash, Hasher};

use netsplit_base::random::mix64;

/// A 64-bit hash that is the same on every platform.
///
/// It builds on [`Hash`], but treats `usize` as 64 bits and bytes as little endian. Each word is mixed in by the finaliser of `SplitMix64`
/// (Steele, Lea and Flood 2014, figure 9).
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Digest(u64);

impl Digest {
    /// Mixes a value into the hash.
    pub fn add(&mut self, value: &impl Hash) {
        value.hash(self);
    }
}

/// A cheaper hash for long lists: one rotation and one multiplication per word. Each step is a bijection of the state, so lists that
/// differ in one word never collide.
struct ListHasher(u64);

impl Digest {
    /// Adds a list of values.
    pub(super) fn add_all<T: Hash>(&mut self, values: impl IntoIterator<Item = T>) {
        let mut hasher = ListHasher(GOLDEN_RATIO);
        for value in values {
            value.hash(&mut hasher);
        }
        self.write_u64(hasher.0);
    }
}

impl fmt::Display for Digest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:016x}", self.0)
    }
}

/// Implements [`Hasher`] for a 64-bit state, given the function that mixes a word into it.
macro_rules! hasher {
    ($name:ident, $mix:expr) => {
        impl Hasher for $name {
            fn finish(&self) -> u64 {
                self.0
            }

            fn write(&mut self, bytes: &[u8]) {
                for chunk in bytes.chunks(8) {
                    let mut word = [0; 8];
                    word[..chunk.len()].copy_from_slice(chunk);
                    self.write_u64(u64::from_le_bytes(word));
                }
            }

            #[inline]
            fn write_u64(&mut self, word: u64) {
                self.0 = $mix(self.0, word);
            }

            fn write_u8(&mut self, word: u8) {
                self.write_u64(u64::from(word));
            }

            fn write_u16(&mut self, word: u16) {
                self.write_u64(u64::from(word));
            }

            fn write_u32(&mut self, word: u32) {
                self.write_u64(u64::from(word));
            }

            fn write_usize(&mut self, word: usize) {
                self.write_u64(word as u64);
            }

            // An enum discriminant is hashed as an `isize`, whose width differs on wasm32.
            fn write_isize(&mut self, word: isize) {
                self.write_u64(word as u64);
            }
        }
    };
}

hasher!(Digest, mix);
hasher!(ListHasher, fold);

/// An odd multiplier: 2^64 divided by the golden ratio.
const GOLDEN_RATIO: u64 = 0x9e37_79b9_7f4a_7c15;

#[inline]
fn mix(state: u64, word: u64) -> u64 {
    mix64(state.rotate_left(5) ^ word)
}

#[inline]
fn fold(state: u64, word: u64) -> u64 {
    (state.rotate_left(26) ^ word).wrapping_mul(GOLDEN_RATIO)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_digest_depends_on_values_and_their_order() {
        let digest = |values: &[u64]| {
            let mut digest = Digest::default();
            for value in values {
                digest.add(value);
            }
            digest
        };
        assert_ne!(digest(&[1, 2]), digest(&[2, 1]));
        assert_ne!(digest(&[0]), digest(&[0, 0]));
        assert_eq!(digest(&[1, 2, 3]).to_string(), "2546d8f3370b99c2");
    }

    #[test]
    fn lists_differ_by_value_order_and_length() {
        let lists: [&[u64]; 7] =
            [&[], &[0], &[0, 0], &[1, 2], &[2, 1], &[1 << 63, 0], &[0, 1 << 63]];
        let digests = lists.map(|list| {
            let mut digest = Digest::default();
            digest.add_all(list);
            digest.to_string()
        });
        assert_eq!(std::collections::BTreeSet::from(digests).len(), lists.len());
    }
}
