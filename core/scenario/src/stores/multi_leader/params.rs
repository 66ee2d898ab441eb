//! Parameters of the mode `multi-leader`.

use netsplit_base::params::{choices, declare};
use netsplit_base::time::Span;

use crate::stores::{ASYNC_LAG, Durability};

declare! {
    /// Multi-leader replication: every replica accepts writes and replicates them asynchronously, typically with one replica per data
    /// centre.
    pub struct MultiLeader {
        /// Number of replicas, each of which is a leader that accepts writes.
        replicas: u32 = 3, in 1.0..=9.0, @fixed;
        /// The type of value stored under each key: a register, a counter or a set.
        data: Data = Data::Register, @fixed;
        /// The conflict resolution strategy for concurrent writes to the same key. Two writes are concurrent if each was accepted by a
        /// replica that had not yet seen the other write.
        conflicts: Conflicts = Conflicts::LastWriteWins, @fixed;
        /// Hybrid logical clocks: a replica gives each new write a later timestamp than every write that it has seen. Without hybrid
        /// logical clocks, clock skew can make a newer write lose to an older write.
        hybrid_clock: bool = false, @fixed;
        /// Causal delivery: a replica makes a write visible only after all writes that causally precede it are visible. A write's dependencies are all the writes that were visible at the accepting replica when the write arrived.
        causal: bool = false, @fixed;
        /// Enables the read-your-writes and monotonic reads session guarantees: a read waits until its replica has the latest version that the user has written or read. Enabling session guarantees also enables hybrid logical clocks.
        sessions: bool = false, @fixed;
        /// Causal dependency tracking: each write records the earlier writes that the writing user had seen, including their transitive dependencies. Once a
        /// user has seen a write, that user's later reads wait until the write's causal dependencies are visible. Dependency tracking
        /// guarantees read-your-writes, monotonic reads, monotonic writes and writes-follow-reads.
        dependencies: bool = false, @fixed;
        /// With session guarantees enabled, how long a read waits for a lagging replica to catch up before the read fails.
        wait: Span = Span::from_millis(1_000), in 0.0..=60.0;
        /// Replication lag: how long a replica holds a write before sending it to the other replicas.
        lag: Span = ASYNC_LAG, in 0.0..=3600.0;
        /// Anti-entropy interval: how often replicas compare which writes they have and fetch the
        /// writes that they are missing.
        exchange: Span = Span::from_millis(1_000), in 0.001..=3600.0;
        /// When a replica acknowledges a write: after it reaches the disk, or as soon as it is in memory. With `memory`, the disk syncs
        /// in the background, so a power failure of all replicas loses acknowledged writes.
        durability: Durability = Durability::Fsync, @fixed;
    }
}

choices! {
    /// Conflict resolution for concurrent writes.
    pub enum Conflicts {
        /// Last write wins (LWW): of two concurrent writes, keeps the one with the later timestamp and silently discards the other.
        LastWriteWins = "last-write-wins",
        /// Keeps concurrent writes side by side as siblings, tracked by version vectors, until a later write replaces them. A read of
        /// a key that has siblings returns the newest sibling.
        Siblings = "siblings",
        /// Resolves conflicts by set union: each key is a grow-only set (a CRDT), and each write adds its value to the set. Although a grow-only set keeps every written value, a read returns only the newest value.
        Union = "union",
        /// Application-level merge: resolves a conflict by taking the larger of two counters or the union of two sets.
        Merge = "merge",
        /// Merges counters and sets as conflict-free replicated data types (CRDTs), which preserve concurrent updates. If one replica
        /// adds an item to a CRDT set while another removes it, the item stays in the set (add-wins).
        Crdt = "crdt",
    }
}

choices! {
    /// The type of value stored under each key: a register, a counter or a set.
    pub enum Data {
        /// Each key holds a single value, which every write overwrites.
        Register = "register",
        /// Each key holds a counter, which every write increments by one.
        Counter = "counter",
        /// Each key holds a set of up to eight items, such as a shopping cart. A write to a set adds an item, or removes that item if
        /// it is already in the set.
        Set = "set",
    }
}

impl Data {
    /// The conflict resolution strategies that this data type supports.
    pub(super) fn supported_strategies(self) -> [Conflicts; 3] {
        match self {
            Self::Register => [Conflicts::LastWriteWins, Conflicts::Siblings, Conflicts::Union],
            Self::Counter | Self::Set => {
                [Conflicts::LastWriteWins, Conflicts::Merge, Conflicts::Crdt]
            }
        }
    }
}
