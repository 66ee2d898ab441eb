//! Two-phase commit (2PC): all participants prepare and vote, then either all commit or none does.
//!
//! ```text
//! coordinator                       A: debit 100    B: credit 100        logs
//!   | Prepare ------------------------->|               |
//!   | Prepare ----------------------------------------->|                A, B: Prepared, and the account is locked
//!   |<---------------------------- Yes -|<--------- Yes-|
//!   | (all have voted yes)              |   in doubt    |                coordinator: Committed
//!   | Commit -------------------------->|               |
//!   | Commit ------------------------------------------>|                A, B: Committed, and the lock is gone
//!   |<--------------------------- Done -|<-------- Done-|                coordinator: Ended
//! ```
//!
//! A participant that has voted yes cannot commit or abort on its own: it is in doubt, and holds its locks, until it learns the
//! decision. If the coordinator is down, the participant keeps polling, and every transaction that needs the same account blocks.
//!
//! The coordinator logs only commits. A transaction that is not in its log was aborted (presumed abort), so an abort needs
//! no disk write, and a coordinator that crashed before deciding still answers inquiries correctly.
//!
//! With cooperative termination, a participant also asks the other participants. That helps if one of them knows the decision; if all are in doubt,
//! all block (Bernstein, Hadzilacos and Goodman 1987, "Concurrency Control and Recovery in Database Systems", section 7.4).
//!
//! Three-phase commit (3PC) adds a pre-commit phase, so that no participant is in doubt while another may have committed:
//!
//! ```text
//! coordinator                       A               B                    logs
//!   | (all have voted yes)              |               |
//!   | PreCommit to both --------------->|-------------->|                A, B: PreCommitted
//!   |<-------------------------- Ready -|<------- Ready-|                coordinator: Committed
//!   | Commit to both ------------------>|-------------->|                A, B: Committed
//! ```
//!
//! If the coordinator is down, the participants decide among themselves: commit if the backup coordinator knows that all voted yes,
//! otherwise abort. That avoids blocking only if a timeout implies a crash. With a network partition or a slow process, both
//! sides decide, and their decisions may differ.
//!
//! Use it where a change must be atomic across a few nearby participants. It costs four messages for each participant, and needs
//! all of them to be available: one that is down blocks the rest. 3PC costs six messages and one more disk write.
//!
//! Sources: Gray 1978, "Notes on data base operating systems", section 5.8.3.3; Mohan, Lindsay and Obermarck 1986, "Transaction
//! management in the R* distributed database management system", section 3.1 (presumed abort); Skeen 1981, "Nonblocking commit protocols",
//! sections 5 and 6 (three phases, and the termination protocol).

mod coordinator;
mod participant;
#[cfg(test)]
mod tests;
mod transaction;

pub use coordinator::{Coordinator, CoordinatorInput, CoordinatorOutput, CoordinatorRecord};
pub use participant::{
    Branch, BranchRecord, BranchState, Participant, ParticipantInput, ParticipantMessage,
    ParticipantOutput, PeerMessage, TerminationMessage,
};
pub use transaction::Phase;

use netsplit_base::time::Span;

/// Timeouts and the retry limit of coordinators and participants.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Timeouts {
    /// Timeout of the first attempt. It doubles with each retry, and up to 50% jitter is added. Default: 1 s.
    pub timeout: Span,
    /// Maximum timeout, before jitter. Default: 30 s.
    pub longest: Span,
    /// Maximum number of `Prepare` attempts before the transaction is aborted, at least 1. Default: 1.
    pub attempts: u32,
}

impl Default for Timeouts {
    fn default() -> Self {
        Self { timeout: Span::from_millis(1_000), longest: Span::from_millis(30_000), attempts: 1 }
    }
}

impl Timeouts {
    /// The timeout range of an attempt: exponential backoff with up to 50% jitter.
    pub fn wait(self, attempt: u32) -> (Span, Span) {
        let doublings = attempt.saturating_sub(1).min(32);
        let min = (self.timeout * (1 << doublings)).min(self.longest);
        (min, min.scaled(1.5))
    }

    /// A timeout range that exceeds a live coordinator's longest silence: all its vote timeouts, plus half a timeout for network delay.
    pub fn takeover_timeout(self) -> (Span, Span) {
        let voting_time =
            (1..=self.attempts).fold(Span::ZERO, |sum, attempt| sum + self.wait(attempt).1);
        let min = voting_time + self.timeout.scaled(0.5);
        (min, min + self.timeout)
    }
}

/// The atomic commit protocol.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum CommitProtocol {
    /// Two-phase commit (2PC): a prepared participant blocks until the coordinator responds.
    Two,
    /// 2PC with cooperative termination: an in-doubt participant also queries the other participants.
    Cooperative,
    /// Three-phase commit (3PC): a pre-commit phase lets the participants decide without the coordinator.
    Three,
}

/// The information that a participant needs to run the termination protocol with its peers.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Peers {
    /// Number of branches in the transaction. A branch is one participant's part of it.
    pub parts: u32,
    /// True in 3PC, where participants may decide without the coordinator. Otherwise they only relay a known decision.
    pub decide: bool,
}

/// The ID of a transaction branch: one participant's part of a transaction.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct BranchId {
    /// The transaction ID. The client chooses it, and reuses it when retrying.
    pub transaction: u64,
    /// The coordinator's incarnation number, which increases with each restart. It distinguishes a retry from an attempt left undecided by a
    /// crash.
    #[doc(alias = "incarnation")]
    pub life: u32,
    /// The branch index, starting at 0.
    pub part: u32,
}

/// A request from the coordinator to a participant. `C` is the participant's command type.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum CoordinatorRequest<C> {
    /// Asks the participant to prepare a command, and to vote on it.
    Prepare {
        /// ID of the transaction branch (this participant's part of the transaction).
        key: BranchId,
        /// The command that the participant applies if the transaction commits.
        command: C,
        /// The information needed to resolve the transaction with other participants if the coordinator fails; `None` in plain 2PC.
        peers: Option<Peers>,
    },
    /// Commits a prepared branch.
    Commit(BranchId),
    /// Rolls a branch back.
    Abort(BranchId),
    /// Announces that all participants voted yes (3PC only).
    PreCommit(BranchId),
    /// A restarted coordinator's query for the outcome of a branch (3PC only).
    Inquire(BranchId),
}

/// A participant's vote, acknowledgement or inquiry to the coordinator.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum ParticipantReply {
    /// A yes vote: the branch is durably prepared.
    Yes(BranchId),
    /// A no vote, or a report that the branch aborted.
    No(BranchId),
    /// Acknowledges that the branch committed.
    Done(BranchId),
    /// An in-doubt participant's request for the decision.
    Ask(BranchId),
    /// Acknowledges `PreCommit` (3PC only).
    Ready(BranchId),
}

impl<C> CoordinatorRequest<C> {
    /// ID of the transaction branch (one participant's part of the transaction) that this message concerns.
    pub fn key(&self) -> BranchId {
        match self {
            Self::Prepare { key, .. }
            | Self::Commit(key)
            | Self::Abort(key)
            | Self::PreCommit(key)
            | Self::Inquire(key) => *key,
        }
    }
}

impl ParticipantReply {
    /// ID of the transaction branch (one participant's part of the transaction) that this message concerns.
    pub fn key(self) -> BranchId {
        match self {
            Self::Yes(key)
            | Self::No(key)
            | Self::Done(key)
            | Self::Ask(key)
            | Self::Ready(key) => key,
        }
    }
}

/// The outcome of a distributed transaction: commit or abort.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Decision {
    /// The transaction commits on every participant.
    Committed,
    /// The transaction rolls back on every participant.
    Aborted,
}
