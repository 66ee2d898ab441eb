//! Parameters of the mode `multi-leader`.

use netsplit_base::params::{choices, declare};
use netsplit_base::time::Span;

declare! {
    /// Multi-leader replication: every replica accepts writes and replicates them asynchronously, typically with one replica per data
    /// centre.
    pub struct MultiLeader {
        /// The number of replicas. Each accepts writes.
        replicas: u32 = 3, in 1.0..=9.0, @fixed;
        /// The data type of each key.
        data: Data = Data::Register, @fixed;
        /// Conflict resolution. Two writes of a key conflict if they are concurrent: neither replica had seen the other's write.
        conflicts: Conflicts = Conflicts::LastWriteWins, @fixed;
        /// Hybrid logical clocks: each timestamp exceeds all timestamps that its replica has seen.
        /// Without hybrid logical clocks, clock skew can make a newer write lose to an older write.
        hybrid_clock: bool = false, @fixed;
        /// Causal delivery: a replica makes a write visible only after its dependencies are
        /// visible. The dependencies are all writes that were already visible at the originating
        /// replica.
        causal: bool = false, @fixed;
        /// Session guarantees (read-your-writes and monotonic reads) at any replica: a read waits
        /// for the latest version that its user has seen. Also enables hybrid logical clocks.
        sessions: bool = false, @fixed;
        /// Causal dependencies: each write records the versions that its user has read or written, including transitive
        /// dependencies. After a user reads that write, the user's later reads wait for those versions. Tracking
        /// dependencies provides all four session guarantees.
        dependencies: bool = false, @fixed;
        /// With `sessions`, how long a read waits for a missing version before it fails.
        wait: Span = Span::from_millis(1_000), in 0.0..=60.0;
        /// Replication lag: how long a replica holds a write before sending it to the other replicas.
        lag: Span = Span::ZERO, in 0.0..=3600.0;
        /// Anti-entropy interval: how often replicas compare which writes they have and fetch the
        /// writes that they are missing.
        exchange: Span = Span::from_millis(1_000), in 0.001..=3600.0;
    }
}

choices! {
    /// Conflict resolution for concurrent writes.
    pub enum Conflicts {
        /// Last write wins (LWW): keeps the write with the later timestamp and silently discards the other.
        LastWriteWins = "last-write-wins",
        /// Keeps both writes as siblings, tracked by version vectors, until a later write replaces them. A read returns the newer
        /// sibling.
        Siblings = "siblings",
        /// Treats the key as a grow-only set (a CRDT) to which each write adds its value. A read returns the newest value.
        Union = "union",
        /// Application merge: takes the larger of two counters, or the union of two sets.
        Merge = "merge",
        /// Merges counters or sets as a CRDT, which keeps the updates from both replicas. An
        /// addition wins over a concurrent removal.
        Crdt = "crdt",
    }
}

choices! {
    /// The data type of each key.
    pub enum Data {
        /// A single value, which each write replaces.
        Register = "register",
        /// A counter, which each write increments by one.
        Counter = "counter",
        /// A set of up to eight items, such as a shopping cart. A write adds an item, or removes
        /// the item if it is already in the set.
        Set = "set",
    }
}

impl Data {
    /// The resolutions that fit it.
    pub(super) fn resolutions(self) -> [Conflicts; 3] {
        match self {
            Self::Register => [
                Conflicts::LastWriteWins,
                Conflicts::Siblings,
                Conflicts::Union,
            ],
            Self::Counter | Self::Set => {
                [Conflicts::LastWriteWins, Conflicts::Merge, Conflicts::Crdt]
            }
        }
    }
}
