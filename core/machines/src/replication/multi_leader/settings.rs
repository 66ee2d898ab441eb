//! Settings of a multi-leader store.

use netsplit_base::time::Span;

use super::Data;

/// The conflict resolution strategy for concurrent writes to a key.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Conflicts {
    /// The write with the later timestamp wins.
    LastWriteWins,
    /// Both writes are kept as siblings until a later write replaces them. Readers merge the siblings of a counter or a set.
    Siblings,
    /// Every write is kept: the key is a grow-only set.
    Union,
    /// The key is a CRDT counter or set, and both updates take effect.
    Crdt,
}

/// Settings of a store with several leaders.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "each is a switch of the scenario")]
pub struct MultiLeaderSettings {
    /// Number of replicas, each of which accepts writes. Default: 3.
    pub replicas: u32,
    /// The data type of every key. Default: register.
    pub data: Data,
    /// How concurrent writes to a key are resolved. Default: last write wins.
    pub conflicts: Conflicts,
    /// Uses hybrid logical clocks instead of wall-clock timestamps. Default: no.
    pub hybrid_clock: bool,
    /// Makes a write visible only after its causal dependencies. Default: no.
    pub causal: bool,
    /// Enables session guarantees, which imply hybrid logical clocks. The caller must pass each client's last seen timestamp as `seen`.
    /// Default: no.
    pub sessions: bool,
    /// Asks the calling code to include the causal dependencies of the writes that a client has read in its session token. The store itself
    /// does not read this flag. Default: no.
    pub dependencies: bool,
    /// How long a lagging replica holds a read, waiting for the version that the client last saw, before rejecting it. Default: 1 s.
    pub wait: Span,
    /// Replication lag: the delay before a local write is sent to the other replicas. Default: zero.
    pub lag: Span,
    /// The anti-entropy interval. Default: 1 s.
    pub exchange: Span,
}

impl Default for MultiLeaderSettings {
    fn default() -> Self {
        Self {
            replicas: 3,
            data: Data::Register,
            conflicts: Conflicts::LastWriteWins,
            hybrid_clock: false,
            causal: false,
            sessions: false,
            dependencies: false,
            wait: Span::from_millis(1_000),
            lag: Span::ZERO,
            exchange: Span::from_millis(1_000),
        }
    }
}
