//! Observations of locks, transactions and sagas.

use netsplit_base::time::Span;
use netsplit_machines::transactions::database::Abort;
use netsplit_machines::transactions::saga::{Effect, Phase};
use netsplit_machines::transactions::two_phase::{BranchState, Decision};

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
        /// The sequence number of the commit that wrote the value; 0 for the initial value.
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
        /// The commit's sequence number in its database; 0 if the transaction wrote nothing.
        commit: u32,
    },
    /// The transaction was aborted and rolled back.
    Aborted(Abort),
    /// A write-write dependency: the transaction overwrote a row last written by the commit with sequence number `commit`. Recorded only
    /// if a failover can lose commits.
    Follows {
        /// The sequence number of the commit that last wrote the row; 0 if the row was in its initial state.
        commit: u32,
    },
    /// The transaction committed, but was lost in a failover.
    Lost {
        /// The sequence number of the lost commit; 0 for a plain write outside a named transaction.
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
        /// Index of the transaction branch (one participant's part of the transaction), from 0.
        part: u16,
        /// The branch's new state.
        turn: BranchState,
    },
    /// A transaction branch (one participant's part of a money transfer) was routed to the shard that owns the bank account that it updates.
    Routed {
        /// Index of the transaction branch (one participant's part of the transaction), from 0.
        part: u16,
        /// Index of the route (caller-to-callee edge) to the shard.
        route: u16,
    },
    /// A participant's store lost a log record of a transaction branch. The branch's surviving records are then reported again.
    Lost {
        /// The incarnation of the coordinator that started the transaction.
        life: u16,
        /// Index of the transaction branch (one participant's part of the transaction), from 0.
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
        /// The signed change in the balance of the bank account that the step debits or credits, in dollars; at most one million in magnitude.
        change: i32,
    },
}
