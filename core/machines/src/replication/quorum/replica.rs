//! Replica: stores the newest version of each key, and reports only durable versions.

use super::copies::VersionStore;
use super::merkle::{ChildHashes, MerkleTree};
use super::{Output, QuorumMessage, QuorumSettings, Record, Ring, Round, Versioned};

/// State of a replica.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Replica {
    versions: VersionStore<u32>,
    ring: Ring,
    /// The Merkle trees for anti-entropy; empty if it is disabled. A sharded ring needs one tree per node, over the keys shared with that node.
    /// Otherwise there is a single tree.
    trees: Vec<MerkleTree>,
    /// Volatile: number of anti-entropy rounds started.
    anti_entropy_rounds: u32,
}

impl Replica {
    pub(super) fn recover(settings: &QuorumSettings, log: &[Record]) -> Self {
        let ring = settings.ring();
        let tree_count = if ring.is_sharded() { ring.nodes() as usize } else { 1 };
        let mut replica = Self {
            versions: VersionStore::default(),
            ring,
            trees: vec![MerkleTree::default(); settings.anti_entropy.map_or(0, |_| tree_count)],
            anti_entropy_rounds: 0,
        };
        for record in log {
            if let Record::Copy { key, copy } = record {
                replica.store_if_newer(*key, *copy);
            }
        }
        replica
    }

    /// Counts the hint records in `outputs`, because hints share this replica's write-ahead log and so advance its record numbers.
    pub(super) fn count_hint_records<T>(&mut self, outputs: &[Output<T>]) {
        for output in outputs {
            if matches!(output, Output::Persist(Record::Hint { .. } | Record::HandedOver { .. })) {
                self.versions.count_record();
            }
        }
    }

    fn tree_for(&self, peer: u32) -> Option<&MerkleTree> {
        let index = if self.ring.is_sharded() { peer } else { 0 };
        self.trees.get(index as usize)
    }

    pub(super) fn read<T>(&mut self, from: u32, round: Round, key: u32, out: &mut Vec<Output<T>>) {
        self.await_durability(key, out);
        // The coordinator treats this response as proof that the version is stored here, so the version must survive a crash.
        let copy = self.version_of(key);
        let message = QuorumMessage::Value { round, copy };
        out.push(Output::Send { to: from, message });
    }

    pub(super) fn write<T>(
        &mut self,
        from: u32,
        round: Round,
        key: u32,
        copy: Versioned,
        out: &mut Vec<Output<T>>,
    ) {
        // A superseded write is acknowledged too: it is ordered before the stored version, which must then be durable in its place.
        if self.store_if_newer(key, copy) {
            self.persist(key, copy, out);
        } else {
            self.await_durability(key, out);
        }
        let message = QuorumMessage::Written { round };
        out.push(Output::Send { to: from, message });
    }

    /// Starts anti-entropy with the next peer, in round-robin order.
    pub(super) fn start_anti_entropy<T>(&mut self, me: u32, out: &mut Vec<Output<T>>) {
        let peer_index = self.anti_entropy_rounds as usize % self.ring.peers_of(me).count().max(1);
        if let Some(to) = self.ring.peers_of(me).nth(peer_index)
            && let Some(tree) = self.tree_for(to)
        {
            let node = MerkleTree::ROOT;
            let sums = tree.child_hashes(MerkleTree::ROOT);
            let message = QuorumMessage::Compare { node, sums };
            out.push(Output::Send { to, message });
        }
        self.anti_entropy_rounds = self.anti_entropy_rounds.wrapping_add(1);
    }

    /// Descends into the subtrees that differ, and sends the local versions of differing leaves.
    pub(super) fn compare_subtrees<T>(
        &self,
        from: u32,
        node: u32,
        sums: ChildHashes,
        out: &mut Vec<Output<T>>,
    ) {
        let Some(tree) = self.tree_for(from) else {
            return;
        };
        let mut send = |message| out.push(Output::Send { to: from, message });
        for node in tree.differing_children(node, sums) {
            if !MerkleTree::is_leaf(node) {
                let sums = tree.child_hashes(node);
                send(QuorumMessage::Compare { node, sums });
                continue;
            }
            for key in tree.keys_of(node) {
                if let Some(copy) = self.version_of(key) {
                    let round = Round::UNTRACKED;
                    send(QuorumMessage::Write { round, key, copy });
                }
            }
        }
    }

    pub(super) fn note_synced(&mut self, records: u64) {
        self.versions.note_synced(records);
    }

    pub(super) fn version_of(&self, key: u32) -> Option<Versioned> {
        self.versions.get(key)
    }

    pub(super) fn versions(&self) -> impl Iterator<Item = (u32, Versioned)> + '_ {
        self.versions.iter()
    }

    pub(super) fn key_count(&self) -> u64 {
        self.versions.len()
    }

    /// Stores a version if it is newer than the current one.
    fn store_if_newer(&mut self, key: u32, copy: Versioned) -> bool {
        let old_copy = self.version_of(key);
        let is_newer = self.versions.store_if_newer(key, copy);
        for (node, tree) in (0..).zip(&mut self.trees) {
            if is_newer && self.ring.stores(node, key) {
                tree.update_version(key, old_copy.map(|copy| copy.version), copy.version);
            }
        }
        is_newer
    }

    fn persist<T>(&mut self, key: u32, copy: Versioned, out: &mut Vec<Output<T>>) {
        self.versions.mark_unsynced(key);
        out.push(Output::Persist(Record::Copy { key, copy }));
    }

    /// Makes the next message wait until the key's newest version is durable. Only outputs after a `Persist` in the same step
    /// wait, so a version that may not be durable yet is persisted once more.
    fn await_durability<T>(&mut self, key: u32, out: &mut Vec<Output<T>>) {
        if !self.versions.is_durable(key)
            && let Some(copy) = self.version_of(key)
        {
            self.persist(key, copy, out);
        }
    }
}
