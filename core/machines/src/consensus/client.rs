//! Commands and reads of clients, their form in the log, and the replies.
//!
//! ```text
//! execute   goes into the log with the identity of the command   Done once it is carried out
//! read      changes nothing                                      Done with the answer
//! ```
//!
//! Every protocol of this module takes and gives the same, so a store can exchange one for another.

use super::Stamp;

/// Request of a client; `Q` is a query of the state machine.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum ClientCommand<C, Q> {
    /// Append a command to the log and apply it.
    Execute {
        /// Identity of the command, the same for each attempt; `None` for at-least-once semantics.
        stamp: Option<Stamp>,
        /// The command.
        command: C,
    },
    /// Answer a query.
    Read(Q),
}

/// Contents of an entry of the log.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Payload<C> {
    /// No command.
    Noop,
    /// A command of a client.
    Command {
        /// Identity of the command; `None` for at-least-once semantics.
        stamp: Option<Stamp>,
        /// The command.
        command: C,
    },
}

/// Reply to a client; `A` is the reply of the state machine.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum ClientReply<A> {
    /// The command was committed and applied, or the query was answered.
    Done(A),
    /// Nothing was done: ask the leader.
    NotLeader {
        /// The leader, if this replica knows it.
        hint: Option<u32>,
    },
    /// The leader was deposed before the command was committed: it may take effect or not. A retry with the same stamp is
    /// applied at most once.
    Deposed,
    /// A late attempt at a command whose reply the client has confirmed. Nothing was done.
    Expired,
}
