//! Messages, records, timers, inputs and outputs of a quorum store.

use netsplit_base::machine;

use super::{ChildHashes, Round, Version, Versioned};

/// A record that a process appends to its write-ahead log (WAL) and replays after a crash.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Record {
    /// A replica stored a version of a key. Recovery keeps the newest version.
    Copy {
        /// The key that was written.
        key: u32,
        /// The stored value and its version.
        copy: Versioned,
    },
    /// A spare (fallback node) or a coordinator stored a hint: a write held for an unreachable replica.
    Hint {
        /// Index of the replica that the hinted write is intended for.
        home: u32,
        /// The key of the hinted write.
        key: u32,
        /// The stored value and its version.
        copy: Versioned,
    },
    /// Hinted handoff completed: the process delivered a hint to its replica and deleted it.
    HandedOver {
        /// Index of the replica that the hinted write is intended for.
        home: u32,
        /// The key of the hinted write.
        key: u32,
    },
}

/// A message between the coordinators, replicas and spares (fallback nodes) of a quorum store.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum QuorumMessage {
    /// Requests a replica's version of a key.
    Read {
        /// The operation ID, which the response echoes.
        round: Round,
        /// The key to read.
        key: u32,
    },
    /// Asks a replica to store a version. A replica with a newer version keeps that version.
    Write {
        /// The operation ID, which the response echoes.
        round: Round,
        /// The key being written.
        key: u32,
        /// The value and its version.
        copy: Versioned,
    },
    /// Asks a spare (fallback node) to hold a write for an unreachable replica, for later hinted handoff.
    Hint {
        /// The operation ID, which the response echoes.
        round: Round,
        /// Index of the replica that the hinted write is intended for.
        home: u32,
        /// The key being written.
        key: u32,
        /// The value and its version.
        copy: Versioned,
    },
    /// Anti-entropy: compares a Merkle tree node. The receiver descends into the children whose hashes differ.
    Compare {
        /// Breadth-first index of the Merkle tree node; the root is 0.
        node: u32,
        /// The sender's hashes of the node's children.
        sums: ChildHashes,
    },
    /// The response to `Read`.
    Value {
        /// The operation ID, echoed from the request.
        round: Round,
        /// The stored value and its version, if any.
        copy: Option<Versioned>,
    },
    /// Acknowledges a `Write` or `Hint`: the sender has persisted the requested version or a newer one.
    Written {
        /// The operation ID, echoed from the request.
        round: Round,
    },
}

/// A timer of a [`Quorum`](super::Quorum) process.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    /// The operation with this ID timed out waiting for a quorum.
    GiveUp(Round),
    /// The timeout after which a sloppy quorum falls back from unresponsive replicas to spare nodes, or a routed read speculates.
    Silence {
        /// ID of the operation that is waiting for responses.
        round: Round,
        /// True if the timer belongs to the write phase, false for the read phase.
        writes: bool,
    },
    /// A spare (fallback node) or a coordinator is due to retry hinted handoff: delivering the writes that it holds to their intended replicas.
    HandOver,
    /// A replica's next anti-entropy round is due.
    Compare,
}

/// Input of a process. `T` identifies a request.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Input<T> {
    /// Read request of a client.
    Read {
        /// Identifier of the request, repeated in the reply.
        request: T,
        /// The key to read.
        key: u32,
        /// The session token: the timestamp of the newest version of the key that the client has seen, or 0.
        seen: u64,
    },
    /// Write request of a client.
    Write {
        /// Identifier of the request, repeated in the reply.
        request: T,
        /// The key being written.
        key: u32,
        /// The value being written.
        value: u32,
        /// The session token: the timestamp of the newest version of the key that the client has seen, or 0.
        seen: u64,
    },
    /// A message arrives.
    Received {
        /// Index of the sending process.
        from: u32,
        /// The received message.
        message: QuorumMessage,
    },
    /// A timer expires.
    Timer(Timer),
    /// Reports that the first `records` records persisted since startup are durable. This input is optional, but saves redundant disk writes.
    Synced {
        /// Cumulative number of records that have become durable since the process started.
        records: u64,
    },
}

/// The response to a client's read or write.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum QuorumReply {
    /// The result of a read: the newest version that the read quorum returned, or `None` if it has no value for the key.
    Value(Option<Versioned>),
    /// A write quorum stored the write under this version.
    Written(Version),
    /// Too few replicas responded in time, or none had the version that the client last saw. A write that fails this way may still take effect.
    Unavailable {
        /// Number of replicas that responded.
        answered: u32,
        /// The quorum size.
        needed: u32,
    },
}

/// An action for the caller to execute. A `Send` addressed to the sending process must be delivered like any other message.
pub type Output<T> = machine::Output<QuorumMessage, Record, Timer, T, QuorumReply>;
