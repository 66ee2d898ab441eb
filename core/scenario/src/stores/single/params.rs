//! Parameters of the mode `single`.

use netsplit_base::params::{choices, declare};
use netsplit_base::time::Span;

declare! {
    /// A single process without replication.
    pub struct Single {
        /// When a write is acknowledged: after it reaches the disk, or as soon as it is in memory.
        durability: Durability = Durability::Fsync;
        /// Idempotency keys, which deduplicate retried writes. Without idempotency keys, the store executes each retry as a new write, so a write can be applied more than once.
        idempotency: Option<Idempotency> = None, @fixed;
    }
}

choices! {
    /// When a write is acknowledged.
    pub enum Durability {
        /// The store acknowledges a write after flushing it to disk (fsync), so a crash loses no acknowledged write.
        Fsync = "fsync",
        /// The store acknowledges a write as soon as it is in memory. Acknowledging from memory is faster, but a crash loses writes
        /// that have not reached the disk.
        Memory = "memory",
    }
}

declare! {
    /// Idempotency keys: all attempts of a write share one key, which the store checks just before it commits.
    pub struct Idempotency {
        /// Stores each idempotency key on disk, atomically with its write. If `durable` is false, idempotency keys are held only in
        /// memory and are lost in a crash.
        durable: bool = true, @fixed;
        /// Retention: how long the store keeps an idempotency key after responding to the write.
        lasts: Span = Span::from_millis(86_400_000), in 0.001..=31_536_000.0, @fixed;
        /// Stores the first response with the idempotency key and returns that response to retries. If responses are not stored (`store_responses` is false), retrying a write that has already completed returns a conflict error.
        answers: bool = true, @fixed;
        /// How the store handles a retry that arrives while an earlier attempt with the same idempotency key is still committing.
        overlap: Overlap = Overlap::Wait, @fixed;
    }
}

choices! {
    /// How the store handles a retry that arrives while an earlier attempt with the same idempotency key is still committing.
    pub enum Overlap {
        /// The retry waits for the original attempt to finish and receives the same response.
        Wait = "wait",
        /// The store rejects the overlapping retry, so the client must try again later.
        Refuse = "refuse",
        /// The store records an idempotency key only after its write finishes, so an overlapping retry is not detected and the write is applied twice.
        Ignore = "ignore",
    }
}
