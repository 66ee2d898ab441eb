//! Single-decree Paxos.

use netsplit_base::collections::{SortedMap, SortedSet};

/// A ballot (proposal number). It includes the proposer's index, so two proposers never use the same ballot.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Ballot {
    /// The round number, starting at 1. Round 0 is a sentinel for "no ballot yet".
    pub round: u64,
    /// The proposer's index, which breaks ties between equal rounds.
    pub proposer: u32,
}

impl Ballot {
    /// Returns the ballot that has the next round number and belongs to `proposer`.
    #[must_use]
    pub const fn next(self, proposer: u32) -> Self {
        Self { round: self.round + 1, proposer }
    }
}

/// A value, and the ballot in which it was accepted.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Accepted<V> {
    /// The ballot in which the value was accepted.
    pub ballot: Ballot,
    /// The accepted value.
    pub value: V,
}

/// One instance of single-decree Paxos: a replica's acceptor and proposer state for choosing one value.
///
/// ```text
/// start        pick a ballot above every known ballot; request promises
/// prepare      above the promised ballot: promise, and report the last accepted value
/// promised     by a quorum: propose the accepted value with the highest ballot, or a new value if there is none
/// accept       not below the promised ballot: accept
/// accepted     by a quorum: the value is chosen, in this and every later ballot
/// ```
///
/// Phase one intersects every quorum that may have chosen a value, so no later ballot proposes a different one.
#[doc(alias = "instance")]
#[doc(alias = "synod")]
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Decree<V> {
    /// Durable: the highest ballot promised, accepted or started.
    ballot: Ballot,
    /// Durable: the last accepted value.
    accepted: Option<Accepted<V>>,
    /// The promises for this replica's ballot, each with the acceptor's last accepted value.
    promises: SortedMap<u32, Option<Accepted<V>>>,
    /// The value proposed in this replica's ballot, once a quorum has promised.
    proposal: Option<V>,
    /// Acceptors that have accepted `proposal`.
    accepted_by: SortedSet<u32>,
}

impl<V> Default for Decree<V> {
    fn default() -> Self {
        Self::restored(Ballot::default(), None)
    }
}

impl<V> Decree<V> {
    /// Restores an instance from its persisted ballot and accepted value.
    pub const fn restored(ballot: Ballot, accepted: Option<Accepted<V>>) -> Self {
        Self {
            ballot,
            accepted,
            promises: SortedMap::new(),
            proposal: None,
            accepted_by: SortedSet::new(),
        }
    }

    /// The highest ballot that this replica has promised, accepted or started.
    pub const fn ballot(&self) -> Ballot {
        self.ballot
    }

    /// The last accepted value.
    pub const fn accepted(&self) -> Option<&Accepted<V>> {
        self.accepted.as_ref()
    }
}

impl<V: Clone> Decree<V> {
    /// Phase 1a: starts and returns a new ballot for proposer `me`, above both the current ballot and `heard`, the highest ballot seen from a
    /// peer.
    ///
    /// Persist the ballot before sending it, or it could be reused after a crash.
    #[doc(alias = "campaign")]
    pub fn stand(&mut self, me: u32, heard: Ballot) -> Ballot {
        self.ballot = self.ballot.max(heard).next(me);
        // Promises and acceptances hold for one ballot only, and must not count towards the new ballot's quorums.
        self.promises.clear();
        self.proposal = None;
        self.accepted_by.clear();
        self.ballot
    }

    /// Phase 1b: promises to reject lower ballots, and returns the last accepted value. Persist the promise before sending it.
    ///
    /// # Errors
    /// Returns the promised ballot if `ballot` does not exceed it.
    pub fn prepare(&mut self, ballot: Ballot) -> Result<Option<Accepted<V>>, Ballot> {
        if ballot <= self.ballot {
            return Err(self.ballot);
        }
        self.ballot = ballot;
        Ok(self.accepted.clone())
    }

    /// Counts a promise. If it completes the quorum, returns the value to propose: the one accepted in the highest ballot, or `new()` if no
    /// acceptor reported one.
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
        let previous_count = self.promises.len();
        self.promises.insert(from, accepted);
        // Propose exactly once. A later promise could report another value, and a ballot must never carry two values.
        if self.promises.len() == previous_count || self.promises.len() as u32 != quorum {
            return None;
        }
        // This quorum intersects any quorum that has chosen a value, and every ballot since then has proposed that value.
        let value = highest(self.promises.values().flatten()).map_or_else(new, Clone::clone);
        self.proposal = Some(value.clone());
        Some(value)
    }

    /// Phase 2b: accepts a value. Persist the value before replying.
    ///
    /// # Errors
    /// Returns the promised ballot if it exceeds `ballot`.
    pub fn accept(&mut self, ballot: Ballot, value: V) -> Result<(), Ballot> {
        // The higher ballot's proposer relies on the promise: it would not learn of a value accepted in a lower ballot now.
        if ballot < self.ballot {
            return Err(self.ballot);
        }
        self.ballot = ballot;
        self.accepted = Some(Accepted { ballot, value });
        Ok(())
    }

    /// Counts an acceptance of this replica's proposal. If it completes the quorum, returns the chosen value.
    pub fn count_accept(&mut self, from: u32, ballot: Ballot, quorum: u32) -> Option<V> {
        let is_new_acceptance = ballot == self.ballot && self.accepted_by.insert(from);
        let is_chosen = is_new_acceptance && self.accepted_by.len() as u32 == quorum;
        self.proposal.clone().filter(|_| is_chosen)
    }
}

/// The value that was accepted in the highest ballot: the only one that may have been chosen.
pub fn highest<'a, V>(accepted: impl Iterator<Item = &'a Accepted<V>>) -> Option<&'a V> {
    let highest = accepted.max_by_key(|accepted| accepted.ballot)?;
    Some(&highest.value)
}

#[cfg(test)]
mod tests;
