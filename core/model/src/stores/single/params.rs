//! Parameters of the mode `single`.

use netsplit_base::params::{choices, declare};
use netsplit_base::time::Span;

declare! {
    /// A single process without replication.
    pub struct Single {
        /// When a write is acknowledged: after it reaches the disk, or as soon as it is in memory.
        durability: Durability = Durability::Fsync;
        /// Idempotency keys, which deduplicate retried writes. If unset, every attempt is executed.
        idempotency: Option<Idempotency> = None, @fixed;
    }
}

choices! {
    /// When a write is acknowledged.
    pub enum Durability {
        /// After fsync, so a crash loses no acknowledged write.
        Fsync = "fsync",
        /// As soon as the write is in memory. Acknowledgement is faster, but a crash loses writes
        /// that have not reached the disk.
        Memory = "memory",
    }
}

declare! {
    /// Idempotency keys: all attempts of a write share one key, which the store checks just before it commits.
    pub struct Idempotency {
        /// Stores each idempotency key on disk, atomically with its write. If disabled, the keys
        /// are held in memory and lost in a crash.
        durable: bool = true, @fixed;
        /// Retention: how long the store keeps an idempotency key after responding to the write.
        lasts: Span = Span::from_millis(86_400_000), in 0.001..=31_536_000.0, @fixed;
        /// Stores the first response with the idempotency key and returns that response to retries.
        /// If disabled, a retry fails with a conflict error.
        answers: bool = true, @fixed;
        /// How to handle a retry that arrives while another attempt with the same key is committing.
        overlap: Overlap = Overlap::Wait, @fixed;
    }
}

choices! {
    /// How to handle a retry that arrives while another attempt with the same key is committing.
    pub enum Overlap {
        /// Waits for the first attempt and returns its response.
        Wait = "wait",
        /// Rejects the retry, so that the client tries again later.
        Refuse = "refuse",
        /// Executes the retry too, because the idempotency key is not recorded until the first
        /// attempt has a response.
        Ignore = "ignore",
    }
}
