//! Parameters of the mode `paxos`.

use netsplit_base::params::declare;
use netsplit_base::time::Span;

use crate::stores::Durability;

declare! {
    /// Leaderless Paxos: a majority agrees on each log slot, and any process that receives a
    /// request acts as its proposer.
    pub struct Paxos {
        /// Number of Paxos acceptors, which vote on proposed values and store the data.
        replicas: u32 = 3, in 1.0..=9.0, @fixed;
        /// Number of dedicated Paxos proposers, which do not vote. If `proposers` is 0, the Paxos acceptors also act as proposers.
        /// Availability zones (`zones`) are assigned in list order, first to the Paxos acceptors and then to the proposers.
        proposers: u32 = 0, in 0.0..=9.0, @fixed;
        /// Maximum random delay before a Paxos proposer retries after a higher ballot has preempted it. Without backoff, competing
        /// proposers can keep preempting each other (livelock).
        backoff: Span = Span::from_millis(100), in 0.0..=60.0;
        /// How long a Paxos proposer waits for a majority of acceptors to respond before it starts a new ballot.
        timeout: Span = Span::from_millis(500), in 0.001..=60.0;
        /// Maximum number of client requests that a proposer batches into one log entry.
        batch: u32 = 64, in 1.0..=10_000.0;
        /// When a replica acknowledges a write: after it reaches the disk, or as soon as it is in memory. With `memory`, the disk syncs
        /// in the background, so a power failure of all replicas loses acknowledged writes.
        durability: Durability = Durability::Fsync, @fixed;
    }
}
