//! A single-process database that runs multi-item transactions at a configurable isolation level.
//!
//! ```text
//!                         reads                   writes                  on conflict
//! read committed          the latest commit       locked until the end    the second writer waits
//! snapshot                a snapshot at begin     locked until the end    the second writer waits, and aborts if the first commits
//! serializable            locked until the end    locked until the end    one waits, or aborts in a deadlock
//! serializable snapshot   a snapshot at begin     locked until the end    the same; a transaction that may close a cycle aborts
//! ```
//!
//! Writes are buffered until commit, so there are no dirty reads. Read committed allows lost updates: other transactions may write between
//! a read and the write based on it. Snapshot isolation prevents that, but allows write skew: two transactions each read what
//! the other writes. Two-phase locking prevents write skew too, and blocks readers. Serializable snapshot isolation
//! aborts instead, with occasional false positives.
//!
//! Sources: Berenson et al. 1995, "A Critique of ANSI SQL Isolation Levels" (the levels, first committer wins); Gray and
//! Reuter 1992, "Transaction Processing", chapters 7 and 8 (two-phase locking, deadlocks); the PostgreSQL manual, "Transaction
//! Isolation" (first updater wins) and "Lock Management" (`deadlock_timeout`).

mod certifier;
mod execution;
mod expression;
mod prepared;
mod versions;

use std::collections::VecDeque;

pub use execution::{Execution, Formula, Statement};
pub use expression::Expression;
pub use versions::Version;

use netsplit_base::collections::SortedMap;

use super::locks::{LockMode, LockResult, Locks};
use certifier::{Certifier, CommitCandidate, PENDING};
use versions::Versions;

/// A transaction isolation level.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Isolation {
    /// Each read sees the latest committed value.
    ReadCommitted,
    /// Snapshot isolation: reads see the state at the start of the transaction, and the first updater wins a write conflict.
    Snapshot,
    /// Serializable, by two-phase locking (2PL).
    Serializable,
    /// Serializable snapshot isolation (SSI): snapshot isolation that also aborts transactions that may close a dependency cycle.
    SerializableSnapshot,
}

/// Why a statement did not complete.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Stop {
    /// The transaction is blocked on a lock. Repeat the statement when [`Database::next_woken`] returns the transaction.
    Waits,
    /// The transaction cannot continue. Roll it back with [`Database::abort`].
    Aborted(Abort),
}

/// Why a transaction was aborted.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Abort {
    /// A [`Statement::Require`] condition was false.
    Declined,
    /// An expression overflowed 64 bits.
    Overflow,
    /// A serialization failure: a concurrent transaction wrote an item that this one wrote or read.
    Conflict,
    /// The transaction was the victim of a deadlock.
    Deadlock,
    /// The transaction's fencing token is stale, because the lock has a newer holder.
    Outdated,
}

/// The read and write sets of a committed or prepared transaction.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Commit {
    /// The commit sequence number, starting at 1; 0 if the transaction is read-only or only prepared.
    pub number: u32,
    /// The read set, as `(item ID, commit number)` pairs. An item is one column of one row, and the commit number identifies the version that
    /// was read.
    pub reads: Vec<(u32, u32)>,
    /// The write set, as `(item ID, new value)` pairs. An item is one column of one row.
    pub writes: Vec<(u32, i64)>,
}

/// An open transaction.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
struct OpenTransaction {
    /// The number of the last commit that was visible when the transaction began.
    snapshot: u32,
    reads: Vec<(u32, u32)>,
    writes: SortedMap<u32, i64>,
    /// True once the transaction has been prepared for two-phase commit.
    is_prepared: bool,
}

impl OpenTransaction {
    /// The transaction's read set and write set, as item IDs.
    fn read_write_sets(&self) -> (Vec<u32>, Vec<u32>) {
        let reads = self.reads.iter().map(|(item, _)| *item);
        (reads.collect(), self.writes.keys().copied().collect())
    }
}

/// A multi-version database with item locks. The [module documentation](self) compares its isolation levels.
#[doc(alias = "MVCC")]
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Database {
    isolation: Isolation,
    versions: Versions,
    /// Number of commits with writes.
    commit_count: u32,
    /// The last commit that other transactions can see.
    visible_commit: u32,
    /// Transactions whose commit is not durable yet, oldest first.
    committing: VecDeque<(u32, OpenTransaction)>,
    locks: Locks,
    certifier: Certifier,
    open_transactions: SortedMap<u32, OpenTransaction>,
    /// The ID of the latest transaction to begin.
    latest_transaction: u32,
    /// Blocked transactions that have been granted their lock.
    unblocked_transactions: VecDeque<u32>,
}

impl Database {
    /// Rebuilds the database from a log of committed write sets. `start` holds the initial column values of every row.
    pub fn recover<'a>(
        isolation: Isolation,
        start: Vec<i64>,
        log: impl IntoIterator<Item = &'a Vec<(u32, i64)>>,
    ) -> Self {
        let mut database = Self {
            isolation,
            versions: Versions::new(start),
            commit_count: 0,
            visible_commit: 0,
            committing: VecDeque::new(),
            locks: Locks::default(),
            certifier: Certifier::default(),
            open_transactions: SortedMap::new(),
            latest_transaction: 0,
            unblocked_transactions: VecDeque::new(),
        };
        for writes in log {
            database.visible_commit = database.install_writes(writes);
        }
        database
    }

    /// Begins a transaction. The ID `transaction` must be greater than all earlier IDs.
    pub fn begin(&mut self, transaction: u32) {
        let snapshot = self.visible_commit;
        self.latest_transaction = transaction;
        self.open_transactions
            .insert(transaction, OpenTransaction { snapshot, ..OpenTransaction::default() });
    }

    /// Reads an item (one column of one row) as `transaction` sees it at the database's isolation level.
    ///
    /// # Errors
    /// Returns [`Stop::Waits`] if the transaction is blocked on a lock, or [`Stop::Aborted`] if it must roll back.
    pub fn read(&mut self, transaction: u32, item: u32) -> Result<i64, Stop> {
        if self.isolation == Isolation::Serializable {
            self.lock(transaction, item, LockMode::Shared)?;
        }
        let state = self.open_transactions.entry(transaction).or_default();
        if let Some(buffered) = state.writes.get(&item) {
            return Ok(*buffered);
        }
        let version = match self.isolation {
            Isolation::Snapshot | Isolation::SerializableSnapshot => {
                self.versions.visible_at(item, state.snapshot)
            }
            Isolation::ReadCommitted | Isolation::Serializable => {
                self.versions.visible_at(item, self.visible_commit)
            }
        };
        let read_entry = (item, version.commit);
        if !state.reads.contains(&read_entry) {
            state.reads.push(read_entry);
        }
        Ok(version.value)
    }

    /// Takes the write lock on an item (one column of one row). Under snapshot isolation, the transaction aborts if
    /// another has committed a write to the item since the snapshot.
    ///
    /// # Errors
    /// Returns [`Stop::Waits`] if the transaction is blocked on a lock, or [`Stop::Aborted`] if it must roll back.
    pub fn prepare(&mut self, transaction: u32, item: u32) -> Result<(), Stop> {
        let snapshot = self.open_transactions.get(&transaction).map_or(0, |state| state.snapshot);
        let has_newer_version = match self.isolation {
            Isolation::ReadCommitted | Isolation::Serializable => false,
            Isolation::Snapshot | Isolation::SerializableSnapshot => {
                self.versions.latest_version(item).commit > snapshot
            }
        };
        if has_newer_version {
            return Err(Stop::Aborted(Abort::Conflict));
        }
        self.lock(transaction, item, LockMode::Exclusive)
    }

    /// Sets whether deadlock detection is deferred. If so, the caller checks [`Self::is_deadlocked`] after a timeout. By
    /// default, a transaction that would deadlock is aborted immediately.
    pub fn defer_deadlock_detection(&mut self, defer: bool) {
        self.locks.defers_detection = defer;
    }

    /// Takes the next blocked transaction that has reached the head of its lock queue, so that the caller can restart its
    /// deadlock timeout. Used only with deferred deadlock detection.
    pub fn next_new_wait(&mut self) -> Option<u32> {
        self.locks.new_heads.pop_front()
    }

    /// True if a transaction is part of a cycle in the wait-for graph.
    pub fn is_deadlocked(&self, transaction: u32) -> bool {
        self.locks.is_deadlocked(transaction)
    }

    /// Buffers a write to an item (one column of one row) until commit. The transaction must first lock the item with [`Self::prepare`].
    pub fn write(&mut self, transaction: u32, item: u32, value: i64) {
        let state = self.open_transactions.entry(transaction).or_default();
        state.writes.insert(item, value);
    }

    fn lock(&mut self, transaction: u32, item: u32, mode: LockMode) -> Result<(), Stop> {
        match self.locks.acquire(transaction, item, mode) {
            LockResult::Granted => Ok(()),
            LockResult::Waits => Err(Stop::Waits),
            LockResult::Deadlock => Err(Stop::Aborted(Abort::Deadlock)),
        }
    }

    /// Commits a transaction: makes its writes visible atomically, and releases its locks.
    ///
    /// # Errors
    /// Returns [`Abort::Conflict`] on a serialization failure, and rolls the transaction back.
    pub fn commit(&mut self, transaction: u32) -> Result<Commit, Abort> {
        let commit = self.begin_commit(transaction)?;
        while !self.committing.is_empty() {
            self.finish_commit();
        }
        Ok(commit)
    }

    /// Validates a transaction and starts its commit. If it has writes, they stay invisible and its locks stay held until
    /// [`Self::finish_commit`].
    ///
    /// # Errors
    /// Returns [`Abort::Conflict`] on a serialization failure, and rolls the transaction back.
    pub fn begin_commit(&mut self, transaction: u32) -> Result<Commit, Abort> {
        let state = self.open_transactions.remove(&transaction).unwrap_or_default();
        let last_concurrent =
            if state.writes.is_empty() { self.latest_transaction } else { PENDING };
        if !state.is_prepared && !self.may_commit(transaction, &state, last_concurrent) {
            self.abort(transaction);
            return Err(Abort::Conflict);
        }
        let mut commit = Commit {
            number: 0,
            reads: state.reads.clone(),
            writes: state.writes.iter().map(|(item, value)| (*item, *value)).collect(),
        };
        if commit.writes.is_empty() {
            self.finish_transaction(transaction, &state);
        } else {
            commit.number = self.install_writes(&commit.writes);
            self.committing.push_back((transaction, state));
        }
        Ok(commit)
    }

    /// Completes the oldest pending commit: makes its writes visible and releases its locks. Call it once that commit is durable.
    pub fn finish_commit(&mut self) {
        if let Some((transaction, state)) = self.committing.pop_front() {
            self.visible_commit =
                self.visible_commit.max(self.commit_count - self.committing.len() as u32);
            self.finish_transaction(transaction, &state);
        }
    }

    /// Loads an item from storage as its version 0, unless it was loaded or written before.
    pub fn load(&mut self, item: u32, value: i64) {
        self.versions.set_initial_value(item, value);
    }

    /// Makes the unfinished commits visible. They keep their locks.
    pub fn expose_commits(&mut self) {
        self.visible_commit = self.commit_count;
    }

    fn finish_transaction(&mut self, transaction: u32, state: &OpenTransaction) {
        if self.isolation == Isolation::SerializableSnapshot {
            self.record_decided(transaction, state);
        }
        self.unblocked_transactions.extend(self.locks.release_all(transaction));
    }

    /// True if no concurrent transaction conflicts with this one. Transactions with IDs up to `last_concurrent` count as concurrent.
    fn may_commit(
        &mut self,
        transaction: u32,
        state: &OpenTransaction,
        last_concurrent: u32,
    ) -> bool {
        let has_newer_version =
            |item: &u32| self.versions.latest_version(*item).commit > state.snapshot;
        match self.isolation {
            Isolation::ReadCommitted | Isolation::Serializable => true,
            Isolation::Snapshot => !state.writes.keys().any(has_newer_version),
            Isolation::SerializableSnapshot => {
                let (reads, writes) = state.read_write_sets();
                let oldest_open = self.open_transactions.keys().next().copied();
                let candidate = CommitCandidate { transaction, reads: &reads, writes: &writes };
                !writes.iter().any(has_newer_version)
                    && self.certifier.certify(
                        candidate,
                        last_concurrent,
                        oldest_open.unwrap_or(self.latest_transaction),
                    )
            }
        }
    }

    /// Rolls a transaction back, and releases its locks.
    pub fn abort(&mut self, transaction: u32) {
        let open = self.open_transactions.remove(&transaction);
        if let Some(open) = open.filter(|open| open.is_prepared) {
            self.record_decided(transaction, &open);
        }
        self.unblocked_transactions.extend(self.locks.release_all(transaction));
    }

    /// Dequeues the ID of a transaction that was blocked and has now been granted its lock. The caller should retry the blocked statement.
    pub fn next_woken(&mut self) -> Option<u32> {
        self.unblocked_transactions.pop_front()
    }

    /// Number of transactions blocked on locks.
    pub fn waiting(&self) -> usize {
        self.locks.waiter_count()
    }

    fn install_writes(&mut self, writes: &[(u32, i64)]) -> u32 {
        self.commit_count += 1;
        let commit = self.commit_count;
        let oldest_snapshot = self
            .open_transactions
            .values()
            .next()
            .map_or(self.visible_commit, |state| state.snapshot);
        for (item, value) in writes {
            let value = *value;
            self.versions.write(*item, Version { commit, value }, oldest_snapshot);
        }
        commit
    }
}

#[cfg(test)]
mod tests;
