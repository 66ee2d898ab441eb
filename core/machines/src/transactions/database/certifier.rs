//! Serializable snapshot isolation (SSI): tracks read-write dependencies between concurrent transactions.
//!
//! ```text
//! T1 reads a, T2 writes a     T1 -rw-> T2     T1 did not see T2, so it comes before
//! T2 reads b, T3 writes b     T2 -rw-> T3     a pivot: if T3 committed first, this may be part of a cycle
//! ```
//!
//! Under snapshot isolation, every dependency cycle has two consecutive rw edges, and the second leads to the transaction that committed
//! first. Whichever of T1 and T2 commits last is therefore aborted. The check never blocks, but has false positives.
//!
//! Source: Cahill, Röhm and Fekete 2008, "Serializable isolation for snapshot databases", section 3.

use netsplit_base::collections::SortedMap;

/// A sentinel for `Access::last_concurrent` that makes the access concurrent with every transaction, until [`Certifier::record_decided`] is called.
pub(super) const PENDING: u32 = u32::MAX;

/// Accesses of committed transactions that may be concurrent with open ones, by item.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(super) struct Certifier(SortedMap<u32, Vec<Access>>);

/// A committed or prepared transaction's access to an item.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Access {
    /// The ID of the last transaction that began before the accessing transaction committed. Open transactions up to this ID are concurrent with the
    /// access.
    last_concurrent: u32,
    is_write: bool,
    /// True if the transaction has an outgoing rw dependency: a concurrent transaction overwrote an item that it read.
    has_rw_dependency: bool,
    /// The accessing transaction's ID while it is prepared or its commit is not durable yet; otherwise `None`.
    prepared_transaction: Option<u32>,
}

/// A transaction that wants to commit.
#[derive(Clone, Copy, Debug)]
pub(super) struct CommitCandidate<'a> {
    pub(super) transaction: u32,
    /// The items that the transaction read from its snapshot.
    pub(super) reads: &'a [u32],
    pub(super) writes: &'a [u32],
}

impl Certifier {
    /// Records the transaction's accesses and returns true, unless its commit could close a dependency cycle. `newest` is the ID of the latest
    /// transaction to begin, and `oldest` that of the oldest open transaction.
    pub(super) fn certify(
        &mut self,
        candidate: CommitCandidate<'_>,
        newest: u32,
        oldest: u32,
    ) -> bool {
        let CommitCandidate { transaction, reads, writes } = candidate;
        let concurrent_accesses = |items: &[u32], wrote: bool| {
            let accesses = items.iter().filter_map(|item| self.0.get(item)).flatten();
            let accesses = accesses
                .filter(|access| access.last_concurrent >= transaction && access.is_write == wrote);
            accesses.copied().collect::<Vec<_>>()
        };
        let concurrent_writes = concurrent_accesses(reads, true);
        let has_outgoing_rw = !concurrent_writes.is_empty();
        let has_incoming_rw = !concurrent_accesses(writes, false).is_empty();
        if has_outgoing_rw
            && (has_incoming_rw || concurrent_writes.iter().any(|write| write.has_rw_dependency))
        {
            return false;
        }
        let new_access = Access {
            last_concurrent: newest,
            is_write: false,
            has_rw_dependency: has_outgoing_rw,
            prepared_transaction: (newest == PENDING).then_some(transaction),
        };
        self.record_accesses(candidate, new_access, oldest);
        true
    }

    /// Records a prepared transaction. It is concurrent with every transaction until it is decided, and can no longer be aborted, so
    /// it counts as a pivot: other transactions abort in its place.
    pub(super) fn record_prepared(&mut self, candidate: CommitCandidate<'_>, oldest: u32) {
        let access = Access {
            last_concurrent: PENDING,
            is_write: false,
            has_rw_dependency: !candidate.reads.is_empty(),
            prepared_transaction: Some(candidate.transaction),
        };
        self.record_accesses(candidate, access, oldest);
    }

    /// Records that a prepared transaction has been decided. `newest` is the ID of the latest transaction to begin.
    pub(super) fn record_decided(&mut self, candidate: CommitCandidate<'_>, newest: u32) {
        for item in candidate.reads.iter().chain(candidate.writes) {
            for access in self.0.get_mut(item).into_iter().flatten() {
                if access.prepared_transaction == Some(candidate.transaction) {
                    (access.last_concurrent, access.prepared_transaction) = (newest, None);
                }
            }
        }
    }

    fn record_accesses(&mut self, candidate: CommitCandidate<'_>, access: Access, oldest: u32) {
        for (items, wrote) in [(candidate.reads, false), (candidate.writes, true)] {
            for item in items {
                let accesses = self.0.entry(*item).or_default();
                accesses.retain(|earlier| earlier.last_concurrent >= oldest);
                accesses.push(Access { is_write: wrote, ..access });
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Transactions 1 to 3 run concurrently with these read and write sets, and commit in this order. Returns whether each may commit.
    fn commit_outcomes(transactions: [(u32, &[u32], &[u32]); 3]) -> [bool; 3] {
        let mut certifier = Certifier::default();
        transactions.map(|(transaction, reads, writes)| {
            let candidate = CommitCandidate { transaction, reads, writes };
            certifier.certify(candidate, 3, 1)
        })
    }

    #[test]
    fn write_skew_aborts_one_of_the_two_transactions() {
        let outcomes = commit_outcomes([(1, &[7, 8], &[7]), (2, &[7, 8], &[8]), (3, &[7], &[])]);
        assert_eq!(outcomes, [true, false, true]);
    }

    #[test]
    fn a_reader_that_makes_an_anomaly_visible_is_aborted() {
        // T2 missed the write of T1, so T2 precedes T1. T3 saw neither write, so it would precede T2.
        let outcomes = commit_outcomes([(1, &[], &[7]), (2, &[7], &[8]), (3, &[8, 9], &[])]);
        assert_eq!(outcomes, [true, true, false]);
    }

    #[test]
    fn transactions_that_are_not_concurrent_do_not_conflict() {
        let mut certifier = Certifier::default();
        for transaction in 1..=9 {
            let candidate = CommitCandidate { transaction, reads: &[7, 8], writes: &[7] };
            assert!(certifier.certify(candidate, transaction, transaction));
        }
        assert_eq!(certifier.0[&7].len(), 2, "old traces are dropped");
    }
}
