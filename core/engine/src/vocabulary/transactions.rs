//! Observations of locks, transactions and sagas.

use netsplit_base::time::Span;
use netsplit_machines::transactions::database::Abort;
use netsplit_machines::transactions::saga::{Effect, Phase};
use netsplit_machines::transactions::two_phase::{Decision, Turn};

/// A change in the ownership of a leased lock.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum LeaseChange {
    /// The lock was granted.
    Granted {
        /// How long the new owner waited.
        waited: Span,
    },
    /// The owner released the lock.
    Returned,
    /// The lease expired before the owner released the lock.
    Expired,
}

/// A read, a write or the outcome of a database transaction.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum TransactionChange {
    /// The transaction read an item that it had not written itself.
    Read {
        /// The item: one column of one row.
        item: u32,
        /// The commit that wrote the value; 0 for the initial value.
        commit: u32,
    },
    /// The transaction wrote an item.
    Wrote {
        /// The item written: one column of one row.
        item: u32,
        /// The value that was written.
        value: i64,
    },
    /// The transaction committed.
    Committed {
        /// Number of the commit; 0 if it wrote nothing.
        commit: u32,
    },
    /// The transaction was aborted and rolled back.
    Aborted(Abort),
    /// The transaction overwrites a row that `commit` last wrote. Recorded only if a failover can undo commits.
    Follows {
        /// The number of the commit; 0 for the initial state.
        commit: u32,
    },
    /// The transaction committed, but was lost in a failover.
    Lost {
        /// Number of the commit; 0 for a plain write.
        commit: u32,
    },
}

/// A step of a two-phase or three-phase commit.
#[doc(alias = "2PC")]
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum CommitmentChange {
    /// The coordinator started the prepare phase.
    Begun {
        /// The incarnation of the coordinator that started the transaction.
        life: u16,
    },
    /// The coordinator decided. A commit decision is durable at this point.
    Decided(Decision),
    /// All participants have applied the decision.
    Ended {
        /// Number of messages between the coordinator and the participants.
        messages: u32,
    },
    /// A participant durably logged a new state of its transaction branch.
    Part {
        /// The incarnation of the coordinator that started the transaction.
        life: u16,
        /// Index of the branch, from 0.
        part: u16,
        /// The branch's new state.
        turn: Turn,
    },
    /// A branch was routed to the shard that owns its account.
    Routed {
        /// Index of the branch, from 0.
        part: u16,
        /// Index of the route (caller-to-callee edge) to the shard.
        route: u16,
    },
    /// A participant's store lost a log record of a transaction branch. The branch's surviving records are then reported again.
    Lost {
        /// The incarnation of the coordinator that started the transaction.
        life: u16,
        /// Index of the branch, from 0.
        part: u16,
    },
}

/// A step in the progress of a saga. Each step is durable when it is observed.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum SagaChange {
    /// The orchestrator logged a new phase.
    Phase(Phase),
    /// The orchestrator abandoned the saga before its compensations finished.
    GivenUp,
    /// A participant logged the result of a command.
    Step {
        /// Index of the step within the saga.
        step: u32,
        /// The effect that the command had at the participant.
        effect: Effect,
        /// The change in the account's balance, in dollars; at most one million.
        change: i32,
    },
}
