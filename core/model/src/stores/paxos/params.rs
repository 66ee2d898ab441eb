//! Parameters of the mode `paxos`.

use netsplit_base::params::declare;
use netsplit_base::time::Span;

declare! {
    /// A log that a majority agrees on, entry by entry and without a leader: a process that has a request proposes it.
    pub struct Paxos {
        /// Number of acceptors: the processes that vote on values and keep the data.
        replicas: u32 = 3, in 1.0..=9.0, @fixed;
        /// Processes beside them that have no vote and propose what callers ask; without any, the replicas do that themselves.
        /// Their zones follow on those of the replicas.
        proposers: u32 = 0, in 0.0..=9.0, @fixed;
        /// The longest time that a proposer waits after another one was faster. It draws anew each time; without a wait, two that
        /// propose at once may stop each other for ever.
        backoff: Span = Span::from_millis(100), in 0.0..=60.0;
        /// Time that a proposer waits for a majority before it begins another ballot.
        timeout: Span = Span::from_millis(500), in 0.001..=60.0;
        /// The most requests that are decided together.
        batch: u32 = 64, in 1.0..=10_000.0;
    }
}
