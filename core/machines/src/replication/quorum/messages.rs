//! Messages, records, timers, inputs and outputs of a quorum store.

use netsplit_base::machine;

use super::{Round, Sums, Version, Versioned};

/// Record that a process persists.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Record {
    /// A replica stored a version of a key. Recovery keeps the newest version.
    Copy {
        /// The key.
        key: u32,
        /// The new copy.
        copy: Versioned,
    },
    /// A spare stored a hint: a write for an unreachable replica.
    Hint {
        /// The replica.
        home: u32,
        /// The key.
        key: u32,
        /// The copy.
        copy: Versioned,
    },
    /// A spare delivered a hint and deleted it.
    HandedOver {
        /// The replica.
        home: u32,
        /// The key.
        key: u32,
    },
}

/// Message between processes.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum QuorumMessage {
    /// Requests a replica's version of a key.
    Read {
        /// The coordinator's operation.
        round: Round,
        /// The key.
        key: u32,
    },
    /// Asks a replica to store a version, unless it has a newer one.
    Write {
        /// The coordinator's operation.
        round: Round,
        /// The key.
        key: u32,
        /// The value and its version.
        copy: Versioned,
    },
    /// Asks a spare to store a hint for an unreachable replica.
    Hint {
        /// The coordinator's operation.
        round: Round,
        /// The replica.
        home: u32,
        /// The key.
        key: u32,
        /// The value and its version.
        copy: Versioned,
    },
    /// Anti-entropy: compares a Merkle tree node. The receiver descends into the children whose hashes differ.
    Compare {
        /// Number of the node.
        node: u32,
        /// The sender's hashes of the node's children.
        sums: Sums,
    },
    /// The response to `Read`.
    Value {
        /// The coordinator's operation.
        round: Round,
        /// The stored value and its version, if any.
        copy: Option<Versioned>,
    },
    /// Acknowledges a `Write` or `Hint`: that version or a newer one is durable.
    Written {
        /// The coordinator's operation.
        round: Round,
    },
}

/// Timer of a process.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    /// An operation's quorum timeout.
    GiveUp(Round),
    /// The timeout after which unresponsive replicas are replaced by spares.
    Silence {
        /// The operation.
        round: Round,
        /// True if the timer belongs to the write phase, false for the read phase.
        writes: bool,
    },
    /// A spare's next hinted handoff attempt is due.
    HandOver,
    /// A replica's next anti-entropy round is due.
    Compare,
}

/// Input of a process. `T` identifies a request.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Input<T> {
    /// Read request of a client.
    Read {
        /// The request.
        request: T,
        /// The key.
        key: u32,
        /// Timestamp of the newest version of the key that its user has seen; 0 if none.
        seen: u64,
    },
    /// Write request of a client.
    Write {
        /// The request.
        request: T,
        /// The key.
        key: u32,
        /// Value.
        value: u32,
        /// Timestamp of the newest version of the key that the user has seen; 0 if none.
        seen: u64,
    },
    /// A message arrives.
    Received {
        /// The sender.
        from: u32,
        /// The message.
        message: QuorumMessage,
    },
    /// A timer has run out.
    Timer(Timer),
    /// The first `records` records are durable. Optional: without it, replicas persist more than they must.
    Synced {
        /// Number of records since the process started.
        records: u64,
    },
}

/// Answer to a client.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum QuorumReply {
    /// Newest copy that was found, if any.
    Value(Option<Versioned>),
    /// The write is confirmed.
    Written(Version),
    /// Too few replicas responded in time, or none had the session's version. The outcome of a write is unknown.
    Unavailable {
        /// Number of replicas that responded.
        answered: u32,
        /// The quorum size.
        needed: u32,
    },
}

/// Output of a process. A `Send` to the process itself is delivered like any other.
pub type Output<T> = machine::Output<QuorumMessage, Record, Timer, T, QuorumReply>;
