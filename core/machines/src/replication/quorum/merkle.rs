//! A Merkle tree over a replica's versions. It lets two replicas find their differing keys with a few short messages.
//!
//! ```text
//! level 0            0                     one node: all keys
//! level 1      1 ......... 8               8 children each
//! level 2    9..16 ..... 65..72
//! level 3  73..80 ........ 577..584        leaves: the keys that fall there
//! ```
//!
//! A node's hash covers all versions below it, so subtrees with equal hashes are skipped. Source: Merkle 1987, "A digital signature based
//! on a conventional encryption function".

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::random::mix64;

use super::Version;

/// Number of children of each inner node.
const FAN_OUT: u32 = 8;

/// The first node of the lowest level.
const FIRST_LEAF: u32 = 1 + FAN_OUT + FAN_OUT * FAN_OUT;

/// Number of leaves.
const LEAF_COUNT: u32 = FAN_OUT * FAN_OUT * FAN_OUT;

/// The hashes of a Merkle tree node's children.
pub type ChildHashes = [u64; FAN_OUT as usize];

/// The tree of a replica.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct MerkleTree {
    /// Hashes by node number. A missing node has hash 0.
    hashes: SortedMap<u32, u64>,
    /// The keys of all leaves, as `(leaf, key)` pairs.
    keys: SortedSet<(u32, u32)>,
}

impl MerkleTree {
    /// The root node.
    pub(super) const ROOT: u32 = 0;

    pub(super) fn is_leaf(node: u32) -> bool {
        node >= FIRST_LEAF
    }

    /// Updates the hashes after a key's version changes.
    pub(super) fn update_version(
        &mut self,
        key: u32,
        old_version: Option<Version>,
        new_version: Version,
    ) {
        let leaf = FIRST_LEAF + (mix64(u64::from(key)) % u64::from(LEAF_COUNT)) as u32;
        self.keys.insert((leaf, key));
        let hash_delta =
            old_version.map_or(0, |version| hash(key, version)) ^ hash(key, new_version);
        let mut node = leaf;
        while node != Self::ROOT {
            *self.hashes.entry(node).or_default() ^= hash_delta;
            node = (node - 1) / FAN_OUT;
        }
    }

    /// The hashes of an inner node's children.
    pub(super) fn child_hashes(&self, node: u32) -> ChildHashes {
        let first_child = node * FAN_OUT + 1;
        std::array::from_fn(|child| {
            let child_hash = self.hashes.get(&(first_child + child as u32));
            child_hash.copied().unwrap_or_default()
        })
    }

    /// The children of `node` whose hashes differ from `sums`.
    pub(super) fn differing_children(
        &self,
        node: u32,
        sums: ChildHashes,
    ) -> impl Iterator<Item = u32> + use<> {
        let local_sums = self.child_hashes(node);
        let first_child = node * FAN_OUT + 1;
        let hash_pairs = (first_child..).zip(local_sums.into_iter().zip(sums));
        hash_pairs.filter_map(|(child, (local, remote))| (local != remote).then_some(child))
    }

    /// The keys of a leaf.
    pub(super) fn keys_of(&self, leaf: u32) -> impl Iterator<Item = u32> + '_ {
        let keys = self.keys.range((leaf, 0)..=(leaf, u32::MAX));
        keys.map(|(_, key)| *key)
    }
}

fn hash(key: u32, version: Version) -> u64 {
    let Version { timestamp, coordinator, round } = version;
    let words = [key, coordinator, round.incarnation, round.number].map(u64::from);
    let all_words = words.into_iter().chain([timestamp]);
    all_words.fold(0, |hash, word| mix64(hash ^ word))
}

#[cfg(test)]
mod tests {
    use super::super::Round;
    use super::*;

    fn version(timestamp: u64) -> Version {
        let round = Round { incarnation: 0, number: 0 };
        Version { timestamp, coordinator: 0, round }
    }

    fn tree(versions: &[(u32, u64)]) -> MerkleTree {
        let mut tree = MerkleTree::default();
        for (key, timestamp) in versions {
            tree.update_version(*key, None, version(*timestamp));
        }
        tree
    }

    /// The leaves in which two trees differ.
    fn find_differing_leaves(local: &MerkleTree, remote: &MerkleTree) -> Vec<u32> {
        let mut nodes = vec![MerkleTree::ROOT];
        let mut leaves = Vec::new();
        while let Some(node) = nodes.pop() {
            if MerkleTree::is_leaf(node) {
                leaves.push(node);
            } else {
                nodes.extend(local.differing_children(node, remote.child_hashes(node)));
            }
        }
        leaves
    }

    #[test]
    fn trees_differ_in_the_leaves_of_keys_that_differ() {
        let versions: Vec<_> = (0..2000).map(|key| (key, 5)).collect();
        let local = tree(&versions);
        let mut remote = tree(&versions);
        assert_eq!(find_differing_leaves(&local, &remote), [] as [u32; 0]);
        remote.update_version(7, Some(version(5)), version(6));
        let differing_leaves = find_differing_leaves(&local, &remote);
        assert_eq!(differing_leaves.len(), 1);
        assert!(local.keys_of(differing_leaves[0]).any(|key| key == 7));
        assert!(local.keys_of(differing_leaves[0]).count() < 20);
    }

    #[test]
    fn the_order_of_changes_does_not_matter() {
        let mut updated = tree(&[(1, 5), (2, 5)]);
        updated.update_version(1, Some(version(5)), version(6));
        assert_eq!(updated, tree(&[(2, 5), (1, 6)]));
    }

    #[test]
    fn every_key_has_a_leaf() {
        let tree = tree(&[(0, 1), (1, 1), (u32::MAX, 1)]);
        let leaves = FIRST_LEAF..FIRST_LEAF + LEAF_COUNT;
        let keys: SortedSet<_> = leaves.flat_map(|leaf| tree.keys_of(leaf)).collect();
        assert_eq!(keys, SortedSet::from([0, 1, u32::MAX]));
    }
}
