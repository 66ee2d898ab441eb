//! The versions of a key at one replica, and conflict resolution between them.

use netsplit_base::collections::SortedMap;

use super::content::Crdt;
use super::{Conflicts, Data, Dot, VersionVector, Write};

/// The versions of one key at one replica.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Versions {
    /// The surviving writes, oldest first.
    writes: SortedMap<(u64, Dot), Write>,
    crdt: Crdt,
}

impl Versions {
    /// The surviving write with the latest timestamp, which is the write that a read returns.
    pub(super) fn newest(&self) -> Option<&Write> {
        self.writes.last_key_value().map(|(_, write)| write)
    }

    /// Content of a counter or a set.
    pub(super) fn content(&self, data: Data, conflicts: Conflicts) -> u32 {
        if conflicts == Conflicts::Crdt {
            return self.crdt.content();
        }
        let contents = self.writes.values().map(|write| write.content);
        contents.fold(0, |merged, content| data.merge(merged, content))
    }

    /// The surviving values, oldest first.
    #[cfg(test)]
    pub(super) fn values(&self) -> Vec<u32> {
        self.writes.values().map(|write| write.value).collect()
    }

    /// A version vector that covers the surviving writes and every write that they superseded.
    pub(super) fn causal_history(&self) -> VersionVector {
        let mut history = VersionVector::default();
        for write in self.writes.values() {
            history.join(&write.replaces);
            history.add(write.dot);
        }
        history
    }

    /// Merges a write, and returns the superseded writes, which may include the new one. The survivors do not depend on the merge order.
    pub(super) fn merge(&mut self, write: Write, conflicts: Conflicts) -> Vec<Write> {
        match conflicts {
            Conflicts::LastWriteWins => {
                self.add(write);
                let loser = (self.writes.len() > 1).then(|| self.writes.pop_first()).flatten();
                loser.into_iter().map(|(_, write)| write).collect()
            }
            Conflicts::Siblings => self.add_sibling(write),
            Conflicts::Crdt => {
                self.crdt.apply_write(&write);
                self.add_sibling(write)
            }
            Conflicts::Union => {
                self.add(write);
                Vec::new()
            }
        }
    }

    /// Adds a sibling and removes the versions that it supersedes. Ignores a sibling that is already superseded.
    fn add_sibling(&mut self, write: Write) -> Vec<Write> {
        if self.writes.values().any(|sibling| sibling.replaces.covers(write.dot)) {
            return vec![write];
        }
        let mut replaced = Vec::new();
        self.writes.retain(|_, sibling| {
            let survives = !write.replaces.covers(sibling.dot);
            replaced.extend((!survives).then_some(*sibling));
            survives
        });
        self.add(write);
        replaced
    }

    fn add(&mut self, write: Write) {
        self.writes.insert((write.timestamp, write.dot), write);
    }
}
