//! Messages, records and inputs of a process.

use std::sync::Arc;

use netsplit_base::machine::Output;
use netsplit_base::time::Span;

use super::super::{ClientCommand, ClientReply, Payload};
use super::decree::{Accepted, Ballot};

/// Number of a decree, from 1: the place of its value in the log.
pub type Number = u64;

/// A value: commands of clients that are carried out together.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Proposal<C> {
    /// The ballot in which it was proposed first. It has the same identity in every later one.
    pub ballot: Ballot,
    /// The commands; a read has no effect, and only its place counts.
    pub commands: Arc<[Payload<C>]>,
}

/// Message between processes; the input carries the sender.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum PaxosMessage<C> {
    /// Phase 1a: promise to take part in no lower ballot.
    Prepare {
        /// The decree.
        decree: Number,
        /// The ballot.
        ballot: Ballot,
    },
    /// Phase 1b: promised, durably.
    Promise {
        /// The decree.
        decree: Number,
        /// The ballot.
        ballot: Ballot,
        /// The proposal that the sender had accepted before.
        accepted: Option<Accepted<Proposal<C>>>,
    },
    /// Phase 2a: accept this value.
    Accept {
        /// The decree.
        decree: Number,
        /// The ballot.
        ballot: Ballot,
        /// The value.
        value: Proposal<C>,
    },
    /// Phase 2b: accepted, durably.
    Accepted {
        /// The decree.
        decree: Number,
        /// The ballot.
        ballot: Ballot,
    },
    /// The sender has promised a higher ballot.
    Refused {
        /// The decree.
        decree: Number,
        /// The ballot that is refused.
        ballot: Ballot,
        /// The ballot that it has promised.
        promised: Ballot,
    },
    /// Phase 3: these values were chosen.
    Decided {
        /// The decree of the first.
        first: Number,
        /// The values, in the order of their decrees.
        values: Arc<[Proposal<C>]>,
    },
    /// A request for the values that were chosen from this decree on.
    Ask {
        /// The first that the sender does not know.
        first: Number,
    },
}

/// A record on the disk of a process.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Record<C> {
    /// It takes part in no lower ballot of a decree: it has promised that, or begun the ballot itself.
    Promised {
        /// The decree.
        decree: Number,
        /// The ballot.
        ballot: Ballot,
    },
    /// It has accepted a value.
    Accepted {
        /// The decree.
        decree: Number,
        /// The ballot.
        ballot: Ballot,
        /// The value.
        value: Proposal<C>,
    },
    /// It has learned the value that was chosen.
    Chosen {
        /// The decree.
        decree: Number,
        /// The value.
        value: Proposal<C>,
    },
}

/// The timer of a proposer.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    /// Its next ballot is due: it has waited long enough, for answers or for others.
    Ballot,
}

/// Input of a process. `R` identifies a request.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Input<C, Q, R> {
    /// A message arrives.
    Received {
        /// The sender.
        from: u32,
        /// The message.
        message: PaxosMessage<C>,
    },
    /// The timer expires.
    Timer(Timer),
    /// A client makes a request.
    Request {
        /// Identifier of the request, repeated in the reply.
        request: R,
        /// The request.
        command: ClientCommand<C, Q>,
    },
}

/// An output of a process: commands `C`, replies `A` of the state machine, request identifiers `R`.
pub type Effect<C, A, R> = Output<PaxosMessage<C>, Record<C>, Timer, R, ClientReply<A>>;

/// Outputs of a process, in order.
pub type Effects<C, A, R> = Vec<Effect<C, A, R>>;

/// Parameters; all processes of a group should have the same.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Parameters {
    /// Acceptors: the first of the processes.
    pub acceptors: u32,
    /// All processes. Those that are no acceptors only propose and learn.
    pub processes: u32,
    /// The longest time that a proposer waits after another was faster; it draws anew each time.
    pub backoff: Span,
    /// Time that a proposer waits for a quorum before it begins another ballot.
    pub timeout: Span,
    /// The most commands in one value, at least 1.
    pub batch: u32,
}
