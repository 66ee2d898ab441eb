//! Prepared transactions: the database's side of two-phase commit.

use super::certifier::Candidate;
use super::{Abort, Commit, Database, Isolation, Mode, Open};

impl Database {
    /// Prepares a transaction for two-phase commit, like PostgreSQL's `PREPARE TRANSACTION`. Returns its read and write sets for the log.
    ///
    /// A prepared transaction has passed every check, so [`Database::commit`] cannot fail. Until the decision it keeps its locks, and its
    /// writes stay invisible.
    ///
    /// # Errors
    /// Returns [`Abort::Conflict`] on a serialization failure, and rolls the transaction back.
    pub fn vote(&mut self, transaction: u32) -> Result<Commit, Abort> {
        let open = self.open.remove(&transaction).unwrap_or_default();
        if !self.may_commit(transaction, &open, self.begun) {
            self.abort(transaction);
            return Err(Abort::Conflict);
        }
        let vote = Commit {
            number: 0,
            reads: open.reads.clone(),
            writes: open.writes.clone().into_iter().collect(),
        };
        self.hold(transaction, open);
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
        let open = Open {
            snapshot: self.commits,
            reads: vote.reads.clone(),
            writes: vote.writes.iter().copied().collect(),
            is_prepared: true,
        };
        self.hold(transaction, open);
    }

    fn hold(&mut self, transaction: u32, mut open: Open) {
        open.is_prepared = true;
        let (reads, writes) = open.items();
        self.open.insert(transaction, open);
        if self.isolation == Isolation::SerializableSnapshot {
            let oldest = self.open.keys().next().copied().unwrap_or(transaction);
            let candidate = Candidate {
                transaction,
                reads: &reads,
                writes: &writes,
            };
            self.certifier.hold(candidate, oldest);
        }
    }

    /// A prepared or committing transaction ends: transactions that begin from now on are not concurrent with it.
    pub(super) fn decide(&mut self, transaction: u32, open: &Open) {
        let (reads, writes) = open.items();
        let candidate = Candidate {
            transaction,
            reads: &reads,
            writes: &writes,
        };
        self.certifier.release(candidate, self.begun);
    }
}
