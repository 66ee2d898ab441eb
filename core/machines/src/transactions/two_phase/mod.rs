//! Two-phase commit: all participants promise first, then all carry out, or none does.
//!
//! ```text
//! coordinator                       A: debit 100    B: credit 100        logs
//!   | Prepare ------------------------->|               |
//!   | Prepare ----------------------------------------->|                A, B: Prepared, and the account is locked
//!   |<---------------------------- Yes -|<--------- Yes-|
//!   | (all have promised)               |   in doubt    |                coordinator: Committed
//!   | Commit -------------------------->|               |
//!   | Commit ------------------------------------------>|                A, B: Committed, and the lock is gone
//!   |<--------------------------- Done -|<-------- Done-|                coordinator: Ended
//! ```
//!
//! A participant that has said yes may neither carry out nor give up by itself: it is in doubt, and keeps its locks, until it hears the
//! decision. If the coordinator is gone, it asks again and again, and everybody who needs the same account waits with it.
//!
//! Only a commit is written down by the coordinator. What its log does not know was aborted (presumed abort): so an abort costs
//! no disk, and a coordinator that has crashed before it decided gives the right answer to whoever asks.
//!
//! With cooperative termination it asks the other participants too. That helps if one of them has heard the decision; if all are in doubt,
//! all wait (Bernstein, Hadzilacos and Goodman 1987, "Concurrency Control and Recovery in Database Systems", section 7.4).
//!
//! Three-phase commit puts a phase in between, so that nobody is ever in doubt while another one may have committed:
//!
//! ```text
//! coordinator                       A               B                    logs
//!   | (all have promised)               |               |
//!   | PreCommit to both --------------->|-------------->|                A, B: PreCommitted
//!   |<-------------------------- Ready -|<------- Ready-|                coordinator: Committed
//!   | Commit to both ------------------>|-------------->|                A, B: Committed
//! ```
//!
//! If the coordinator is gone, the participants settle it among themselves: to commit if who takes over knows that everybody has
//! promised, else to abort. That cures the blocking as long as silence means a crash. Where the network is cut or somebody is only slow, both
//! sides decide, and not always the same.
//!
//! Use it where a change must be seen whole or not at all, between few participants that are near each other. It costs four
//! messages for each, and the availability of all: one that is away blocks the rest. Three phases cost six messages, and one more disk.
//!
//! Sources: Gray 1978, "Notes on data base operating systems", section 5.8.3.3; Mohan, Lindsay and Obermarck 1986, "Transaction
//! management in the R* distributed database management system", section 3.1 (presumed abort); Skeen 1981, "Nonblocking commit protocols",
//! sections 5 and 6 (three phases, and who decides when the coordinator is gone).

mod coordinator;
mod participant;
#[cfg(test)]
mod tests;
mod transaction;

pub use coordinator::{Coordinator, CoordinatorInput, CoordinatorOutput, CoordinatorRecord};
pub use participant::{
    Branch, BranchRecord, Participant, ParticipantInput, ParticipantMessage, ParticipantOutput,
    PeerMessage, PeerWord, Turn,
};
pub use transaction::Phase;

use netsplit_base::time::Span;

/// How patient both sides are.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Patience {
    /// Wait for the first answer; twice as long for each further one. Default: 1 s.
    pub timeout: Span,
    /// Longest wait. Default: 30 s.
    pub longest: Span,
    /// Number of times that votes are asked for before the transaction is aborted, at least once. Default: once.
    pub attempts: u32,
}

impl Default for Patience {
    fn default() -> Self {
        Self {
            timeout: Span::from_millis(1_000),
            longest: Span::from_millis(30_000),
            attempts: 1,
        }
    }
}

impl Patience {
    /// The shortest and the longest wait after so many attempts. Spread by half, so that those who failed together do not come back
    /// together.
    fn wait(self, attempt: u32) -> (Span, Span) {
        let doublings = attempt.saturating_sub(1).min(32);
        let min = (self.timeout * (1 << doublings)).min(self.longest);
        (min, min.scaled(1.5))
    }

    /// A wait for longer than a coordinator that is there may be silent: until it gives up on votes, and half a timeout for the way.
    fn outlast(self) -> (Span, Span) {
        let votes = (1..=self.attempts).fold(Span::ZERO, |sum, attempt| sum + self.wait(attempt).1);
        let min = votes + self.timeout.scaled(0.5);
        (min, min + self.timeout)
    }
}

/// Number of phases of a commit.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Phases {
    /// Promise, and decision: who has promised waits for the coordinator.
    Two,
    /// The same two, and a participant in doubt also asks the others.
    Cooperative,
    /// Before the decision everybody hears that all have promised: participants can settle it without the coordinator.
    Three,
}

/// The participants of a transaction, where they may turn to each other.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Peers {
    /// Number of parts.
    pub parts: u32,
    /// True if they may decide without the coordinator; otherwise they only tell what they have heard.
    pub decide: bool,
}

/// One participant's part of a transaction.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Key {
    /// The transaction. The client chooses the number, and uses the same to begin it again.
    pub transaction: u64,
    /// The life of the coordinator that began it: a transaction that an earlier life left undecided is another one.
    pub life: u32,
    /// The part, from 0.
    pub part: u32,
}

/// Message to a participant. `C` is a command of the participants.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Order<C> {
    /// Can you do this? If so, promise it.
    Prepare {
        /// The part.
        key: Key,
        /// The command.
        command: C,
        /// The participants, if they may turn to each other.
        peers: Option<Peers>,
    },
    /// Do what you have promised.
    Commit(Key),
    /// Forget it.
    Abort(Key),
    /// Everybody has promised: it will be done. Only in three phases.
    PreCommit(Key),
    /// The coordinator was gone: what has become of it? Only in three phases.
    Inquire(Key),
}

/// Message to the coordinator.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Answer {
    /// The part is promised: it can be done whatever happens.
    Yes(Key),
    /// The part will not be done.
    No(Key),
    /// The part is done.
    Done(Key),
    /// Is the transaction of this part committed or aborted?
    Ask(Key),
    /// It is known here that everybody has promised. Only in three phases.
    Ready(Key),
}

impl<C> Order<C> {
    /// The part that it is about.
    pub fn key(&self) -> Key {
        match self {
            Self::Prepare { key, .. }
            | Self::Commit(key)
            | Self::Abort(key)
            | Self::PreCommit(key)
            | Self::Inquire(key) => *key,
        }
    }
}

impl Answer {
    /// The part that it is about.
    pub fn key(self) -> Key {
        match self {
            Self::Yes(key)
            | Self::No(key)
            | Self::Done(key)
            | Self::Ask(key)
            | Self::Ready(key) => key,
        }
    }
}

/// Decision on a transaction.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Decision {
    /// All parts are done.
    Committed,
    /// None is.
    Aborted,
}
