//! Prepared transactions: the database's side of two-phase commit.

use super::certifier::CommitCandidate;
use super::{Abort, Commit, Database, Isolation, LockMode, OpenTransaction};

impl Database {
    /// Prepares a transaction for two-phase commit, like PostgreSQL's `PREPARE TRANSACTION`. Returns its read and write sets for the log.
    ///
    /// A prepared transaction has passed every check, so [`Database::commit`] cannot fail. Until the decision it keeps its locks, and its
    /// writes stay invisible.
    ///
    /// # Errors
    /// Returns [`Abort::Conflict`] on a serialization failure, and rolls the transaction back.
    pub fn vote(&mut self, transaction: u32) -> Result<Commit, Abort> {
        let state = self.open_transactions.remove(&transaction).unwrap_or_default();
        if !self.may_commit(transaction, &state, self.latest_transaction) {
            self.abort(transaction);
            return Err(Abort::Conflict);
        }
        let vote = Commit {
            number: 0,
            reads: state.reads.clone(),
            writes: state.writes.clone().into_iter().collect(),
        };
        self.hold_prepared(transaction, state);
        Ok(vote)
    }

    /// Restores a prepared transaction from the log and reacquires its locks. Call it after [`Self::recover`], before any other
    /// transaction begins.
    pub fn restore_prepared(&mut self, transaction: u32, vote: &Commit) {
        self.latest_transaction = transaction;
        if self.isolation == Isolation::Serializable {
            for (item, _) in &vote.reads {
                self.locks.acquire(transaction, *item, LockMode::Shared);
            }
        }
        for (item, _) in &vote.writes {
            self.locks.acquire(transaction, *item, LockMode::Exclusive);
        }
        let state = OpenTransaction {
            snapshot: self.commit_count,
            reads: vote.reads.clone(),
            writes: vote.writes.iter().copied().collect(),
            is_prepared: true,
        };
        self.hold_prepared(transaction, state);
    }

    fn hold_prepared(&mut self, transaction: u32, mut state: OpenTransaction) {
        state.is_prepared = true;
        let (reads, writes) = state.read_write_sets();
        self.open_transactions.insert(transaction, state);
        if self.isolation == Isolation::SerializableSnapshot {
            let oldest_open = self.open_transactions.keys().next().copied().unwrap_or(transaction);
            let candidate = CommitCandidate { transaction, reads: &reads, writes: &writes };
            self.certifier.record_prepared(candidate, oldest_open);
        }
    }

    /// Records the end of a prepared or committing transaction, so that transactions that begin later do not count as concurrent with it.
    pub(super) fn record_decided(&mut self, transaction: u32, state: &OpenTransaction) {
        let (reads, writes) = state.read_write_sets();
        let candidate = CommitCandidate { transaction, reads: &reads, writes: &writes };
        self.certifier.record_decided(candidate, self.latest_transaction);
    }
}
