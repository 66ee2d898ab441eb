//! Parameters of the mode `multi-leader`.

use netsplit_base::params::{choices, declare};
use netsplit_base::time::Span;

declare! {
    /// Every replica takes writes at once and sends them to the others later, such as one in each data centre.
    pub struct MultiLeader {
        /// Replicas, each of which takes writes.
        replicas: u32 = 3, in 1.0..=9.0, @fixed;
        /// Type of the content of keys.
        data: Data = Data::Register, @fixed;
        /// Resolution of conflicts: two writes of a key conflict if neither replica had the other write when it took its own.
        conflicts: Conflicts = Conflicts::LastWriteWins, @fixed;
        /// Timestamps exceed all that their replica has seen, whatever its clock says. Without it, a write by a clock that is behind
        /// may lose to an older one.
        hybrid_clock: bool = false, @fixed;
        /// A replica shows a write only after all that the writer's replica had shown before it.
        causal: bool = false, @fixed;
        /// Users see their own writes and never less than before, whichever replica they turn to: a read says what its user has seen of the
        /// key, and waits for it. Timestamps are hybrid then.
        sessions: bool = false, @fixed;
        /// Causal sessions, with all four guarantees: a write carries the versions of all keys that its user has written and
        /// read, and those that they depend on. Whoever reads it waits for them from then on.
        dependencies: bool = false, @fixed;
        /// Time that a read waits for what its user has seen before the replica refuses it, with sessions.
        wait: Span = Span::from_millis(1_000), in 0.0..=60.0;
        /// Time that a write waits before it is sent to the other replicas.
        lag: Span = Span::ZERO, in 0.0..=3600.0;
        /// Time after which a replica tells the others again which writes it has, and gets those that it lacks (anti-entropy).
        exchange: Span = Span::from_millis(1_000), in 0.001..=3600.0;
    }
}

choices! {
    /// Resolution of conflicts.
    pub enum Conflicts {
        /// The one with the later timestamp counts; the other is gone, and nobody is told.
        LastWriteWins = "last-write-wins",
        /// Both count, told apart by version vectors, until somebody writes where both are. A read shows the newer one.
        Siblings = "siblings",
        /// A key is a set: each write adds its value, and none is ever removed (a CRDT). A read shows the newest.
        Union = "union",
        /// The application merges both counters or sets: it takes the larger count, and every item that either has.
        Merge = "merge",
        /// The updates of both counters or sets count. Where one adds an item and the other removes it, the addition wins.
        Crdt = "crdt",
    }
}

choices! {
    /// Type of the content of keys.
    pub enum Data {
        /// A value, which each write replaces.
        Register = "register",
        /// A number, to which each write adds one.
        Counter = "counter",
        /// Up to eight items, such as a shopping cart. A write adds one of them, or removes it if it is there.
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
