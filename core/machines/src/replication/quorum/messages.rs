//! Messages, records and timers of a store with quorums, and what a process takes and gives.

use netsplit_base::machine;

use super::{Round, Sums, Version, Versioned};

/// Record that a process persists.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Record {
    /// A replica has another copy of a key, unless it has a newer one.
    Copy {
        /// The key.
        key: u32,
        /// The new copy.
        copy: Versioned,
    },
    /// A spare keeps a copy for a replica that is away, unless it keeps a newer one for it.
    Hint {
        /// The replica.
        home: u32,
        /// The key.
        key: u32,
        /// The copy.
        copy: Versioned,
    },
    /// That replica has the copy, and the spare keeps it no more.
    HandedOver {
        /// The replica.
        home: u32,
        /// The key.
        key: u32,
    },
}

/// Message between processes.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum QuorumMessage {
    /// To a replica: report your copy.
    Read {
        /// The coordinator's operation.
        round: Round,
        /// The key.
        key: u32,
    },
    /// To a replica: take this copy, unless yours is newer.
    Write {
        /// The coordinator's operation.
        round: Round,
        /// The key.
        key: u32,
        /// The value and its version.
        copy: Versioned,
    },
    /// To a spare: keep this copy for a replica that is away.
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
    /// To a replica: what do you have below this node of the Merkle tree, if it is something else?
    Compare {
        /// Number of the node.
        node: u32,
        /// The sums of its children here.
        sums: Sums,
    },
    /// To a coordinator: this is my copy.
    Value {
        /// The coordinator's operation.
        round: Round,
        /// Copy, if there is one.
        copy: Option<Versioned>,
    },
    /// To a coordinator: this version or a newer one is durable here.
    Written {
        /// The coordinator's operation.
        round: Round,
    },
}

/// Timer of a process.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    /// An operation has waited long enough for its quorum.
    GiveUp(Round),
    /// A replica that has not answered an operation by now may be away.
    Silence {
        /// The operation.
        round: Round,
        /// True if replicas were to take a version, false if they were asked for theirs.
        writes: bool,
    },
    /// A spare tries to hand over its hints.
    HandOver,
    /// A replica compares its copies with those of another one.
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
        /// As of a read.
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
pub enum QuorumReply {
    /// Newest copy that was found, if any.
    Value(Option<Versioned>),
    /// The write is confirmed.
    Written(Version),
    /// Too few replicas answered in time, or none with what the user had seen. The outcome of a write is unknown.
    Unavailable {
        /// Number that answered.
        answered: u32,
        /// Number that must answer.
        needed: u32,
    },
}

/// Output of a process. A `Send` to the process itself is delivered like any other.
pub type Output<T> = machine::Output<QuorumMessage, Record, Timer, T, QuorumReply>;
