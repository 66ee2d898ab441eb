//! A persistent map: a clone takes constant time and shares its nodes with the original.
//!
//! It is a trie over the digits of the key, the least significant first. A change copies only the shared nodes on the path to its key,
//! so a snapshot costs no more than the changes since the previous snapshot. The shape depends only on the set of keys, so maps with equal
//! contents are equal.

use std::sync::Arc;

/// The number of key bits consumed at each level of the trie.
const DIGIT_BITS: u32 = 2;

const FAN_OUT: usize = 1 << DIGIT_BITS;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
enum Node<V> {
    Leaf(u64, V),
    Branch([Option<Arc<Self>>; FAN_OUT]),
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct SharedMap<V> {
    root: Option<Arc<Node<V>>>,
    len: u64,
}

impl<V> Default for SharedMap<V> {
    fn default() -> Self {
        Self { root: None, len: 0 }
    }
}

impl<V: Clone> SharedMap<V> {
    pub(super) fn len(&self) -> u64 {
        self.len
    }

    /// Returns the value of `key`, inserting `make_value()` first if the key is missing.
    pub(super) fn get_or_insert_with(&mut self, key: u64, make_value: impl Fn() -> V) -> &mut V {
        let mut slot = &mut self.root;
        let mut level = 0;
        loop {
            let node = slot.get_or_insert_with(|| {
                self.len += 1;
                Arc::new(Node::Leaf(key, make_value()))
            });
            if let Node::Leaf(leaf_key, _) = **node
                && leaf_key != key
            {
                let mut children = [const { None }; FAN_OUT];
                children[digit(leaf_key, level)] = Some(Arc::clone(node));
                *node = Arc::new(Node::Branch(children));
            }
            match Arc::make_mut(node) {
                Node::Leaf(_, value) => return value,
                Node::Branch(children) => slot = &mut children[digit(key, level)],
            }
            level += 1;
        }
    }
}

fn digit(key: u64, level: u32) -> usize {
    ((key >> (level * DIGIT_BITS)) % FAN_OUT as u64) as usize
}

/// The serialized form is a plain map in key order, so no input can produce a malformed trie.
#[cfg(feature = "serde")]
mod serialization {
    use super::{Node, SharedMap};
    use netsplit_base::collections::SortedMap;
    use serde::{Deserialize, Deserializer, Serialize, Serializer};

    impl<V: Serialize> Serialize for SharedMap<V> {
        fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
            let mut entries = SortedMap::new();
            let mut stack = Vec::from_iter(&self.root);
            while let Some(node) = stack.pop() {
                match &**node {
                    Node::Leaf(key, value) => {
                        entries.insert(key, value);
                    }
                    Node::Branch(children) => stack.extend(children.iter().flatten()),
                }
            }
            entries.serialize(serializer)
        }
    }

    impl<'de, V: Deserialize<'de> + Clone> Deserialize<'de> for SharedMap<V> {
        fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
            let mut map = Self::default();
            for (key, value) in SortedMap::<u64, V>::deserialize(deserializer)? {
                map.get_or_insert_with(key, || value.clone());
            }
            Ok(map)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Test keys, including some that differ only in the digit at the deepest level of the trie.
    const KEYS: [u64; 6] = [0, 1, 4, 1 << 63, u64::MAX >> 1, u64::MAX];

    fn map_with_keys(keys: impl Iterator<Item = u64>) -> SharedMap<u64> {
        let mut map = SharedMap::default();
        for key in keys {
            map.get_or_insert_with(key, || key);
        }
        map
    }

    #[test]
    fn a_change_leaves_clones_unchanged() {
        let mut map = map_with_keys(KEYS.into_iter());
        let mut clone = map.clone();
        for key in KEYS {
            *map.get_or_insert_with(key, || 7) ^= 1;
        }
        for key in KEYS {
            assert_eq!(*map.get_or_insert_with(key, || 7), key ^ 1);
            assert_eq!(*clone.get_or_insert_with(key, || 7), key);
        }
        assert_eq!((map.len(), clone.len()), (6, 6));
    }

    #[test]
    fn the_order_of_insertion_does_not_affect_equality() {
        assert_eq!(map_with_keys(KEYS.into_iter()), map_with_keys(KEYS.into_iter().rev()));
    }
}
