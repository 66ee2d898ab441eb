//! State that a replica keeps across crashes, and the records that persist it.

use std::sync::Arc;

use super::super::Payload;
use super::super::paxos::{Accepted, Ballot};
use super::Index;

/// A log entry: the value proposed for one log index.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Entry<C> {
    /// The ballot in which the entry was first proposed. Proposing it again does not change this field.
    pub proposed: Ballot,
    /// The payload of a log entry: a client command or a no-op.
    pub payload: Payload<C>,
}

/// An entry, and the ballot in which a replica accepted it.
pub type Slot<C> = Accepted<Entry<C>>;

/// State that a replica keeps across crashes.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Durable<C> {
    /// The highest promised ballot. The replica rejects lower ballots.
    pub promised: Ballot,
    /// The accepted slots, starting at log index 1.
    pub log: Vec<Slot<C>>,
    /// The commit index: the highest log index known to be chosen. After a restart it may lag, because it is persisted only with accepted
    /// entries.
    pub chosen: Index,
}

/// An atomic update to the [`Durable`] state.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Record<C> {
    /// The replica promised this ballot to a candidate, or started it as a candidate itself. It rejects lower ballots from then on.
    Promised(Ballot),
    /// The replica accepted entries.
    Accepted {
        /// The ballot of the leader that sent the entries.
        ballot: Ballot,
        /// The log index just before the first entry of `entries`.
        after: Index,
        /// The accepted entries, in log order.
        entries: Arc<[Entry<C>]>,
        /// The highest index known to be chosen.
        chosen: Index,
    },
}

impl<C> Default for Durable<C> {
    fn default() -> Self {
        Self { promised: Ballot::default(), log: Vec::new(), chosen: 0 }
    }
}

impl<C: Clone> Durable<C> {
    /// Rebuilds the durable state by replaying the persisted records in order.
    pub fn restored(records: &[Record<C>]) -> Self {
        let mut durable = Self::default();
        for record in records {
            durable.write(record);
        }
        durable
    }

    /// Updates this in-memory state with the changes in `record`.
    pub fn write(&mut self, record: &Record<C>) {
        match record {
            Record::Promised(ballot) => self.promised = *ballot,
            Record::Accepted { ballot, after, entries, chosen } => {
                self.promised = *ballot;
                self.chosen = *chosen;
                let slots =
                    entries.iter().map(|entry| Accepted { ballot: *ballot, value: entry.clone() });
                // Keep later slots: they may have been chosen, and candidates need them in phase one.
                let (start, end) = (*after as usize, *after as usize + entries.len());
                let replaced_range = start..end.min(self.log.len());
                self.log.splice(replaced_range, slots);
            }
        }
    }
}
