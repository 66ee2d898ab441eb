//! Parameters of the mode `paxos`.

use netsplit_base::params::declare;
use netsplit_base::time::Span;

declare! {
    /// Leaderless Paxos: a majority agrees on each log slot, and any process that receives a
    /// request acts as its proposer.
    pub struct Paxos {
        /// Number of acceptors, which vote on values and store the data.
        replicas: u32 = 3, in 1.0..=9.0, @fixed;
        /// Number of dedicated, non-voting proposers. If set to 0, the acceptors also act as
        /// proposers. Zones are assigned to the replicas first, then to the proposers.
        proposers: u32 = 0, in 0.0..=9.0, @fixed;
        /// Maximum random wait before a preempted proposer retries. Without backoff, competing proposers can livelock.
        backoff: Span = Span::from_millis(100), in 0.0..=60.0;
        /// Time that a proposer waits for a majority before it starts a new ballot.
        timeout: Span = Span::from_millis(500), in 0.001..=60.0;
        /// Maximum number of requests per log slot.
        batch: u32 = 64, in 1.0..=10_000.0;
    }
}
