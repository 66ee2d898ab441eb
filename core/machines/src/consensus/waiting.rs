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
//! If a quorum acknowledges a round that began after the read arrived, no newer leader existed at that time, so this leader has every write that the
//! read must reflect. Reads that arrive during a round share the next round.
//!
//! Source: Ongaro 2014 (dissertation), section 6.4.

use netsplit_base::collections::SortedMap;
use std::collections::VecDeque;

/// A read that waits until a quorum confirms the leader's leadership.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct PendingRead<Q, R> {
    /// The heartbeat round that a quorum must acknowledge before the read is answered.
    required_round: u64,
    request: R,
    query: Q,
}

/// Pending requests: commands wait for their entry to commit, and reads wait for a confirmation round.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct PendingRequests<Q, R> {
    /// Number of heartbeat rounds started so far.
    round: u64,
    /// Pending write requests, by log index.
    writes: SortedMap<u64, R>,
    /// Pending reads in arrival order, which is also ascending round order.
    reads: VecDeque<PendingRead<Q, R>>,
}

impl<Q, R> Default for PendingRequests<Q, R> {
    fn default() -> Self {
        Self { round: 0, writes: SortedMap::new(), reads: VecDeque::new() }
    }
}

impl<Q, R> PendingRequests<Q, R> {
    /// The current heartbeat round, which the leader includes in every message to a follower.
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
        self.reads.push_back(PendingRead { required_round: round, request, query });
    }

    /// True if any read waits.
    pub(super) fn has_reads(&self) -> bool {
        !self.reads.is_empty()
    }

    /// Removes and returns the reads whose round is at most `confirmed`.
    pub(super) fn take_reads(&mut self, confirmed: u64) -> Vec<(R, Q)> {
        let count = self.reads.partition_point(|read| read.required_round <= confirmed);
        let reads = self.reads.drain(..count);
        reads.map(|read| (read.request, read.query)).collect()
    }

    /// Begins another round, whether or not reads wait for one.
    pub(super) fn force_round(&mut self) {
        self.round += 1;
    }

    /// Begins another heartbeat round if any read needs a round later than `confirmed_round`. Returns true if a round began.
    pub(super) fn begin_round_if_needed(&mut self, confirmed_round: u64) -> bool {
        let newest_read = self.reads.back();
        let needs_round = newest_read.is_some_and(|read| read.required_round > confirmed_round);
        self.round += u64::from(needs_round);
        needs_round
    }

    /// Returns the pending writes and the pending reads, when the leader steps down.
    pub(super) fn abandon(self) -> (impl Iterator<Item = R>, impl Iterator<Item = R>) {
        let reads = self.reads.into_iter().map(|read| read.request);
        (self.writes.into_values(), reads)
    }
}
