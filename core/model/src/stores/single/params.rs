//! Parameters of the mode `single`.

use netsplit_base::params::{choices, declare};
use netsplit_base::time::Span;

declare! {
    /// One process, no copy.
    pub struct Single {
        /// Moment at which a write is confirmed: once the disk has it, or as soon as memory has it.
        durability: Durability = Durability::Fsync;
        /// Keys by which it knows a write that comes again; it carries out every attempt if left out.
        idempotency: Option<Idempotency> = None, @fixed;
    }
}

choices! {
    /// Moment at which a write is confirmed.
    pub enum Durability {
        /// Once the disk has it: a crash loses nothing that was confirmed.
        Fsync = "fsync",
        /// As soon as memory has it: faster, and a crash loses what the disk did not have yet.
        Memory = "memory",
    }
}

declare! {
    /// Each write has a key, the same for all of its attempts. The store looks at it after the work, when it begins to commit.
    pub struct Idempotency {
        /// Keys are on disk, in one record with their writes. Otherwise they are in memory, and a crash forgets them.
        durable: bool = true, @fixed;
        /// Time for which a key is kept after its answer.
        lasts: Span = Span::from_millis(86_400_000), in 0.001..=31_536_000.0, @fixed;
        /// The first answer is kept with the key, and given again. Otherwise a later attempt ends with a conflict.
        answers: bool = true, @fixed;
        /// Treatment of an attempt that comes while another one with its key is being committed.
        overlap: Overlap = Overlap::Wait, @fixed;
    }
}

choices! {
    /// Treatment of an attempt that comes while another one with its key is being committed.
    pub enum Overlap {
        /// It waits for the answer of that one.
        Wait = "wait",
        /// It is told to come again.
        Refuse = "refuse",
        /// It is carried out too: a key is noted only with its answer.
        Ignore = "ignore",
    }
}
