//! Isolation levels, named as in Elle. Each level combines a set of forbidden dependency cycles with an optional session or real-time order.

use std::str::FromStr;

use netsplit_base::params::choose;

use super::Level;

/// An isolation level that a history of transactions can be checked against. It includes every [`Level`].
///
/// Sources: Adya 1999, "Weak Consistency", chapter 3; Daudjee and Salem 2006, "Lazy Database Replication with Snapshot Isolation";
/// `elle.consistency-model` (names).
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
#[non_exhaustive]
pub enum IsolationLevel {
    /// No write cycles (G0).
    ReadUncommitted,
    /// Prohibits write cycles (G0), aborted reads (G1a), intermediate reads (G1b) and cyclic information flow (G1c).
    ReadCommitted,
    /// Like read committed, but also prohibits anti-dependency cycles on items (G2-item). Equivalent to serializable if there are no predicate
    /// reads.
    RepeatableRead,
    /// Each transaction reads from one snapshot, and concurrent transactions write different keys.
    SnapshotIsolation,
    /// Equivalent to a serial execution.
    #[default]
    Serializable,
    /// Read uncommitted that also respects each client's session order.
    StrongSessionReadUncommitted,
    /// Read committed that also respects each client's session order.
    StrongSessionReadCommitted,
    /// Snapshot isolation that also respects each client's session order.
    StrongSessionSnapshotIsolation,
    /// Serializability that also respects each client's session order.
    StrongSessionSerializable,
    /// Read uncommitted that also respects real-time order.
    StrongReadUncommitted,
    /// Read committed that also respects real-time order.
    StrongReadCommitted,
    /// Snapshot isolation that also respects real-time order.
    StrongSnapshotIsolation,
    /// Serializability that also respects real-time order.
    StrictSerializable,
}

/// The dependency cycles that a level forbids, weakest first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Isolation {
    /// Forbids cycles of write-write (ww) edges.
    Uncommitted,
    /// Forbids cycles of write-write (ww) and write-read (wr) edges.
    Committed,
    /// Forbids cycles that lack two adjacent read-write (rw) edges.
    Snapshot,
    /// Forbids all cycles.
    Serial,
}

/// The ordering constraint that a level imposes in addition to data dependencies, weakest first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Precedence {
    None,
    /// A transaction follows the earlier acknowledged transactions of its process.
    Process,
    /// A transaction follows all transactions that were acknowledged before it was invoked.
    RealTime,
}

/// Alternative level names: those of Elle and Adya, and `snapshot`, which scenario files use.
const ALIASES: [(&str, IsolationLevel); 9] = [
    ("snapshot", IsolationLevel::SnapshotIsolation),
    ("conflict-serializable", IsolationLevel::Serializable),
    ("strong-serializable", IsolationLevel::StrictSerializable),
    ("PL-1", IsolationLevel::ReadUncommitted),
    ("PL-2", IsolationLevel::ReadCommitted),
    ("PL-2.99", IsolationLevel::RepeatableRead),
    ("PL-SI", IsolationLevel::SnapshotIsolation),
    ("PL-3", IsolationLevel::Serializable),
    ("PL-SS", IsolationLevel::StrictSerializable),
];

impl IsolationLevel {
    /// All levels.
    pub const ALL: &[Self] = &[
        Self::ReadUncommitted,
        Self::ReadCommitted,
        Self::RepeatableRead,
        Self::SnapshotIsolation,
        Self::Serializable,
        Self::StrongSessionReadUncommitted,
        Self::StrongSessionReadCommitted,
        Self::StrongSessionSnapshotIsolation,
        Self::StrongSessionSerializable,
        Self::StrongReadUncommitted,
        Self::StrongReadCommitted,
        Self::StrongSnapshotIsolation,
        Self::StrictSerializable,
    ];

    /// The name on the command line.
    pub const fn name(self) -> &'static str {
        match self {
            Self::ReadUncommitted => "read-uncommitted",
            Self::ReadCommitted => "read-committed",
            Self::RepeatableRead => "repeatable-read",
            Self::SnapshotIsolation => "snapshot-isolation",
            Self::Serializable => "serializable",
            Self::StrongSessionReadUncommitted => "strong-session-read-uncommitted",
            Self::StrongSessionReadCommitted => "strong-session-read-committed",
            Self::StrongSessionSnapshotIsolation => "strong-session-snapshot-isolation",
            Self::StrongSessionSerializable => "strong-session-serializable",
            Self::StrongReadUncommitted => "strong-read-uncommitted",
            Self::StrongReadCommitted => "strong-read-committed",
            Self::StrongSnapshotIsolation => "strong-snapshot-isolation",
            Self::StrictSerializable => "strict-serializable",
        }
    }

    pub(crate) const fn isolation(self) -> Isolation {
        match self {
            Self::ReadUncommitted
            | Self::StrongSessionReadUncommitted
            | Self::StrongReadUncommitted => Isolation::Uncommitted,
            Self::ReadCommitted | Self::StrongSessionReadCommitted | Self::StrongReadCommitted => {
                Isolation::Committed
            }
            Self::SnapshotIsolation
            | Self::StrongSessionSnapshotIsolation
            | Self::StrongSnapshotIsolation => Isolation::Snapshot,
            Self::RepeatableRead
            | Self::Serializable
            | Self::StrongSessionSerializable
            | Self::StrictSerializable => Isolation::Serial,
        }
    }

    pub(super) const fn precedence(self) -> Precedence {
        match self {
            Self::ReadUncommitted
            | Self::ReadCommitted
            | Self::RepeatableRead
            | Self::SnapshotIsolation
            | Self::Serializable => Precedence::None,
            Self::StrongSessionReadUncommitted
            | Self::StrongSessionReadCommitted
            | Self::StrongSessionSnapshotIsolation
            | Self::StrongSessionSerializable => Precedence::Process,
            Self::StrongReadUncommitted
            | Self::StrongReadCommitted
            | Self::StrongSnapshotIsolation
            | Self::StrictSerializable => Precedence::RealTime,
        }
    }

    /// The [`Level`] that best approximates this isolation level.
    pub(crate) const fn closest_level(self) -> Level {
        match (self.isolation(), self.precedence()) {
            (Isolation::Uncommitted | Isolation::Committed, _) => Level::ReadCommitted,
            (Isolation::Snapshot, _) => Level::Snapshot,
            (Isolation::Serial, Precedence::RealTime) => Level::StrictSerializable,
            (Isolation::Serial, _) => Level::Serializable,
        }
    }
}

impl From<Level> for IsolationLevel {
    fn from(level: Level) -> Self {
        match level {
            Level::ReadCommitted => Self::ReadCommitted,
            Level::Snapshot => Self::SnapshotIsolation,
            Level::Serializable => Self::Serializable,
            Level::StrictSerializable => Self::StrictSerializable,
        }
    }
}

impl FromStr for IsolationLevel {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        if let Some((_, level)) = ALIASES.iter().find(|(alias, _)| *alias == text) {
            return Ok(*level);
        }
        let names = Self::ALL.iter().map(|level| (level.name(), *level));
        choose(text, &names.collect::<Vec<_>>())
    }
}
