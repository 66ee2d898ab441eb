//! Requests that a leader has accepted and not answered.
//!
//! ```text
//! leader                          others
//! read: remember it for round r + 1
//! round r + 1 ------------------> I still follow you
//!             <------------------ round r + 1
//! a quorum has answered: answer the read
//! ```
//!
//! No newer leader existed when a quorum answered a round that began after the read arrived, so the leader lacks nothing that the
//! read must show. Reads that arrive during a round share the next one.
//!
//! Source: Ongaro 2014 (dissertation), section 6.4.

use netsplit_base::internal::SortedMap;
use std::collections::VecDeque;

/// A read that waits until its leader is confirmed.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Read<Q, R> {
    /// The round that a quorum must acknowledge first.
    round: u64,
    request: R,
    query: Q,
}

/// Pending requests: commands wait for their entry to commit, and reads wait for a confirmation round.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Waiting<Q, R> {
    /// Number of rounds so far.
    round: u64,
    /// Commands by index.
    writes: SortedMap<u64, R>,
    /// Reads in order of arrival, and so of rounds.
    reads: VecDeque<Read<Q, R>>,
}

impl<Q, R> Default for Waiting<Q, R> {
    fn default() -> Self {
        Self {
            round: 0,
            writes: SortedMap::new(),
            reads: VecDeque::new(),
        }
    }
}

impl<Q, R> Waiting<Q, R> {
    /// The current round, which every message to the others carries.
    pub(super) fn round(&self) -> u64 {
        self.round
    }

    /// Registers a request that waits for the entry at `index`.
    pub(super) fn add_write(&mut self, index: u64, request: R) {
        self.writes.insert(index, request);
    }

    /// Removes the request that waits for the entry at `index`, if any.
    pub(super) fn take_write(&mut self, index: u64) -> Option<R> {
        self.writes.remove(&index)
    }

    /// Queues a read for the next round.
    pub(super) fn add_read(&mut self, request: R, query: Q) {
        let round = self.round + 1;
        self.reads.push_back(Read {
            round,
            request,
            query,
        });
    }

    /// True if any read waits.
    pub(super) fn has_reads(&self) -> bool {
        !self.reads.is_empty()
    }

    /// Removes and returns the reads whose round is at most `confirmed`.
    pub(super) fn take_reads(&mut self, confirmed: u64) -> Vec<(R, Q)> {
        let count = self.reads.partition_point(|read| read.round <= confirmed);
        let reads = self.reads.drain(..count);
        reads.map(|read| (read.request, read.query)).collect()
    }

    /// Begins another round, whether or not reads wait for one.
    pub(super) fn force_round(&mut self) {
        self.round += 1;
    }

    /// Begins another round if reads wait for one. Returns true if it did.
    pub(super) fn begin_round(&mut self, confirmed: u64) -> bool {
        let last = self.reads.back();
        let waits = last.is_some_and(|read| read.round > confirmed);
        self.round += u64::from(waits);
        waits
    }

    /// Returns the pending writes and the pending reads, when the leader steps down.
    pub(super) fn abandon(self) -> (impl Iterator<Item = R>, impl Iterator<Item = R>) {
        let reads = self.reads.into_iter().map(|read| read.request);
        (self.writes.into_values(), reads)
    }
}
