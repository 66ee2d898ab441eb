//! Prepared transactions: the database's side of two-phase commit.

use super::certifier::Candidate;
use super::{Abort, Commit, Database, Isolation, Mode, OpenTransaction};

impl Database {
    /// Prepares a transaction for two-phase commit, like PostgreSQL's `PREPARE TRANSACTION`. Returns its read and write sets for the log.
    ///
    /// A prepared transaction has passed every check, so [`Database::commit`] cannot fail. Until the decision it keeps its locks, and its
    /// writes stay invisible.
    ///
    /// # Errors
    /// Returns [`Abort::Conflict`] on a serialization failure, and rolls the transaction back.
    pub fn vote(&mut self, transaction: u32) -> Result<Commit, Abort> {
        let state = self.open.remove(&transaction).unwrap_or_default();
        if !self.may_commit(transaction, &state, self.begun) {
            self.abort(transaction);
            return Err(Abort::Conflict);
        }
        let vote = Commit {
            number: 0,
            reads: state.reads.clone(),
            writes: state.writes.clone().into_iter().collect(),
        };
        self.hold(transaction, state);
        Ok(vote)
    }

    /// Restores a prepared transaction from the log and reacquires its locks. Call it after [`Self::recover`], before any other
    /// transaction begins.
    pub fn restore_prepared(&mut self, transaction: u32, vote: &Commit) {
        self.begun = transaction;
        if self.isolation == Isolation::Serializable {
            for (item, _) in &vote.reads {
                self.locks.take(transaction, *item, Mode::Shared);
            }
        }
        for (item, _) in &vote.writes {
            self.locks.take(transaction, *item, Mode::Exclusive);
        }
        let state = OpenTransaction {
            snapshot: self.commits,
            reads: vote.reads.clone(),
            writes: vote.writes.iter().copied().collect(),
            is_prepared: true,
        };
        self.hold(transaction, state);
    }

    fn hold(&mut self, transaction: u32, mut state: OpenTransaction) {
        state.is_prepared = true;
        let (reads, writes) = state.items();
        self.open.insert(transaction, state);
        if self.isolation == Isolation::SerializableSnapshot {
            let oldest_open = self.open.keys().next().copied().unwrap_or(transaction);
            let candidate = Candidate {
                transaction,
                reads: &reads,
                writes: &writes,
            };
            self.certifier.hold(candidate, oldest_open);
        }
    }

    /// Records the end of a prepared or committing transaction, so that transactions that begin later do not count as concurrent with it.
    pub(super) fn decide(&mut self, transaction: u32, state: &OpenTransaction) {
        let (reads, writes) = state.items();
        let candidate = Candidate {
            transaction,
            reads: &reads,
            writes: &writes,
        };
        self.certifier.release(candidate, self.begun);
    }
}
