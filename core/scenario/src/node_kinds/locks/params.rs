//! Parameters of a lock service.

use netsplit_base::random::Distribution;
use netsplit_base::time::Span;

use crate::node_kinds::shared::node;

node! {
    /// A distributed lock service with one lock per key. A handler acquires a lock with the `locked` step.
    pub struct Locks {
        /// Number of replicas of the lock service. A replicated lock service uses Raft, and grants a lock only after a majority of its
        /// replicas have logged the grant. After a failover, every lock stays with its holder, and its lease is renewed for the full lease duration.
        replicas: u32 = 1, in 1.0..=9.0, @fixed;
        /// Lease duration, measured by the lock service's clock. A lock expires when its lease ends, even if its holder is still
        /// running.
        lease: Span = Span::from_millis(5_000), in 0.001..=3600.0;
        /// Time that the lock service takes to process one request.
        work: Distribution = Distribution::Constant(Span(200_000));
        /// Time that a lock service replica takes to write a granted lock to disk (fsync). A lock service with one replica keeps its
        /// locks in memory and never writes to disk.
        fsync: Distribution = Distribution::Constant(Span::from_millis(1));
    }
    shared {
        /// A request does not occupy a thread while it waits for a lock.
        threads: 64;
        connections;
        zone;
        price: 100.0;
    }
}
