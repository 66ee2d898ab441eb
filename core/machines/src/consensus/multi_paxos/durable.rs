//! State that a replica keeps across crashes, and the records that persist it.

use std::sync::Arc;

use super::super::Payload;
use super::super::paxos::{Accepted, Ballot};
use super::Index;

/// A value for an entry of the log.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Entry<C> {
    /// The ballot in which it was proposed first: it keeps that in every later one.
    pub proposed: Ballot,
    /// Contents.
    pub payload: Payload<C>,
}

/// An entry, and the ballot in which a replica accepted it.
pub type Slot<C> = Accepted<Entry<C>>;

/// State that a replica keeps across crashes.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Durable<C> {
    /// It takes part in no lower ballot.
    pub promised: Ballot,
    /// Slots that it has accepted, by index from 1.
    pub log: Vec<Slot<C>>,
    /// Up to here it knew entries to be chosen, with the last record or later.
    pub chosen: Index,
}

/// A change of that state, written atomically.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Record<C> {
    /// It takes part in no lower ballot: it has promised that, or begun the ballot itself.
    Promised(Ballot),
    /// It has accepted entries.
    Accepted {
        /// The ballot of their leader.
        ballot: Ballot,
        /// The index before the first of them.
        after: Index,
        /// The entries.
        entries: Arc<[Entry<C>]>,
        /// Up to here it knows entries to be chosen.
        chosen: Index,
    },
}

impl<C> Default for Durable<C> {
    fn default() -> Self {
        Self {
            promised: Ballot::default(),
            log: Vec::new(),
            chosen: 0,
        }
    }
}

impl<C: Clone> Durable<C> {
    /// Restores the state from the records of a disk.
    pub fn restored(records: &[Record<C>]) -> Self {
        let mut durable = Self::default();
        for record in records {
            durable.write(record);
        }
        durable
    }

    /// Applies a record.
    pub fn write(&mut self, record: &Record<C>) {
        match record {
            Record::Promised(ballot) => self.promised = *ballot,
            Record::Accepted {
                ballot,
                after,
                entries,
                chosen,
            } => {
                self.promised = *ballot;
                self.chosen = *chosen;
                let slots = entries.iter().map(|entry| Accepted {
                    ballot: *ballot,
                    value: entry.clone(),
                });
                // What is beyond these stays: it may have been chosen, and others ask for it in phase one.
                let (from, to) = (*after as usize, *after as usize + entries.len());
                let replaced = from..to.min(self.log.len());
                self.log.splice(replaced, slots);
            }
        }
    }
}
