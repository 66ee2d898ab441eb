//! Client requests, their log payloads, and replies.

use super::CommandId;

/// A client request: a command `C` that goes through the log, or a read-only query `Q`.
///
/// Raft, Paxos and Multi-Paxos share this type and [`ClientReply`], so a store can swap one protocol for another.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum ClientCommand<C, Q> {
    /// Append a command to the log and apply it.
    Execute {
        /// Deduplication ID, the same for every retry; `None` for at-least-once semantics.
        stamp: Option<CommandId>,
        /// The command to apply to the state machine.
        command: C,
    },
    /// Run a read-only query against the state machine.
    Read(Q),
}

/// The payload of a log entry: a client command or a no-op.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Payload<C> {
    /// A no-op, which occupies a log position without changing the state machine.
    Noop,
    /// A client command.
    Command {
        /// Deduplication ID; `None` for at-least-once semantics.
        stamp: Option<CommandId>,
        /// The command to apply to the state machine.
        command: C,
    },
}

/// Reply to a client; `A` is the reply of the state machine.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum ClientReply<A> {
    /// The command was committed and applied, or the query was answered.
    Done(A),
    /// This replica is not the leader. The request had no effect.
    NotLeader {
        /// Replica index of the current leader, if known.
        hint: Option<u32>,
    },
    /// The leader lost its leadership before the command was committed, so the outcome is unknown. Retrying with the same deduplication ID
    /// (`stamp`) is safe.
    Deposed,
    /// A delayed duplicate of a command whose reply the client has already acknowledged. It was not applied again.
    Expired,
}
