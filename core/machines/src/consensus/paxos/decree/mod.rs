//! Single-decree Paxos: a replica's state while one value is chosen, and the rules of the paper.
//!
//! ```text
//! stand        pick a ballot above every known ballot; request promises
//! prepare      above the promised ballot: promise, and report the last accepted value
//! promised     by a quorum: propose the accepted value with the highest ballot, or a new value if there is none
//! accept       not below the promised ballot: accept
//! accepted     by a quorum: the value is chosen, in this and every later ballot
//! ```
//!
//! Phase one intersects every quorum that may have chosen a value, so no later ballot proposes a different one.

use std::collections::{BTreeMap, BTreeSet};

/// Number of a ballot. Proposers have numbers of their own, so no two ballots are equal.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct Ballot {
    /// Counts up; 0 is before every ballot.
    pub round: u64,
    /// Its proposer, which decides among equal rounds.
    pub proposer: u32,
}

impl Ballot {
    /// A greater ballot of a proposer.
    #[must_use]
    pub const fn next(self, proposer: u32) -> Self {
        Self {
            round: self.round + 1,
            proposer,
        }
    }
}

/// A value, and the ballot in which it was accepted.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Accepted<V> {
    /// The ballot.
    pub ballot: Ballot,
    /// The value.
    pub value: V,
}

/// A decree as one replica knows it, as acceptor and as proposer.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Decree<V> {
    /// Durable: the highest ballot that it has promised, accepted or begun.
    ballot: Ballot,
    /// Durable: what it accepted last.
    accepted: Option<Accepted<V>>,
    /// Acceptors that have promised its own ballot, each with the value that it had accepted.
    promises: BTreeMap<u32, Option<Accepted<V>>>,
    /// The value of its own ballot, once a quorum has promised.
    proposal: Option<V>,
    /// Acceptors that have accepted that proposal.
    accepts: BTreeSet<u32>,
}

impl<V> Default for Decree<V> {
    fn default() -> Self {
        Self::restored(Ballot::default(), None)
    }
}

impl<V> Decree<V> {
    /// The decree as a disk has it.
    pub const fn restored(ballot: Ballot, accepted: Option<Accepted<V>>) -> Self {
        Self {
            ballot,
            accepted,
            promises: BTreeMap::new(),
            proposal: None,
            accepts: BTreeSet::new(),
        }
    }

    /// The highest ballot that it has promised, accepted or begun.
    pub const fn ballot(&self) -> Ballot {
        self.ballot
    }

    /// The value that it accepted last.
    pub const fn accepted(&self) -> Option<&Accepted<V>> {
        self.accepted.as_ref()
    }
}

impl<V: Clone> Decree<V> {
    /// Begins a ballot of its own, greater than all that it knows and than another that it has heard of. It must be durable
    /// before anybody hears of it, or a crash would use it twice.
    pub fn stand(&mut self, me: u32, heard: Ballot) -> Ballot {
        self.ballot = self.ballot.max(heard).next(me);
        self.promises.clear();
        self.proposal = None;
        self.accepts.clear();
        self.ballot
    }

    /// Phase 1b: promises to take part in no lower ballot. The promise must be durable before it leaves.
    ///
    /// # Errors
    /// The ballot that it has promised, if the other is not greater.
    pub fn prepare(&mut self, ballot: Ballot) -> Result<Option<Accepted<V>>, Ballot> {
        if ballot <= self.ballot {
            return Err(self.ballot);
        }
        self.ballot = ballot;
        Ok(self.accepted.clone())
    }

    /// Counts a promise. When it completes a quorum, returns the value to be accepted: what was accepted in the highest
    /// ballot, or a new one if nothing was.
    pub fn count_promise(
        &mut self,
        from: u32,
        ballot: Ballot,
        accepted: Option<Accepted<V>>,
        quorum: u32,
        new: impl FnOnce() -> V,
    ) -> Option<V> {
        if ballot != self.ballot {
            return None;
        }
        let before = self.promises.len();
        self.promises.insert(from, accepted);
        if self.promises.len() == before || self.promises.len() as u32 != quorum {
            return None;
        }
        let value = highest(self.promises.values().flatten()).map_or_else(new, Clone::clone);
        self.proposal = Some(value.clone());
        Some(value)
    }

    /// Phase 2b: accepts a value, unless it has promised a higher ballot. It must be durable before the answer leaves.
    ///
    /// # Errors
    /// The ballot that it has promised.
    pub fn accept(&mut self, ballot: Ballot, value: V) -> Result<(), Ballot> {
        if ballot < self.ballot {
            return Err(self.ballot);
        }
        self.ballot = ballot;
        self.accepted = Some(Accepted { ballot, value });
        Ok(())
    }

    /// Counts a replica that has accepted the value of its own ballot. When it completes a quorum, the value is chosen.
    pub fn count_accept(&mut self, from: u32, ballot: Ballot, quorum: u32) -> Option<V> {
        let counts = ballot == self.ballot && self.accepts.insert(from);
        let chosen = counts && self.accepts.len() as u32 == quorum;
        self.proposal.clone().filter(|_| chosen)
    }
}

/// The value that was accepted in the highest ballot: the only one that may have been chosen.
pub fn highest<'a, V>(accepted: impl Iterator<Item = &'a Accepted<V>>) -> Option<&'a V> {
    let highest = accepted.max_by_key(|accepted| accepted.ballot)?;
    Some(&highest.value)
}

#[cfg(test)]
mod tests;
