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

use netsplit_base::internal::SortedMap;

/// A sentinel for `until`: every transaction counts as concurrent until [`Certifier::release`].
pub(super) const PENDING: u32 = u32::MAX;

/// Accesses of committed transactions that may be concurrent with open ones, by item.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(super) struct Certifier(SortedMap<u32, Vec<Access>>);

/// A committed or prepared transaction's access to an item.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Access {
    /// The last transaction that began before this one committed. Open transactions up to that number are concurrent with it.
    until: u32,
    wrote: bool,
    /// True if the transaction has an outgoing rw dependency: a concurrent transaction overwrote an item that it read.
    missed: bool,
    /// The transaction, while it is prepared or its commit is not yet durable.
    prepared: Option<u32>,
}

/// A transaction that wants to commit.
#[derive(Clone, Copy, Debug)]
pub(super) struct Candidate<'a> {
    pub(super) transaction: u32,
    /// Items that it read, in its snapshot.
    pub(super) reads: &'a [u32],
    pub(super) writes: &'a [u32],
}

impl Certifier {
    /// Records the transaction's accesses and returns true, unless it may close a cycle. `begun` is the newest transaction, and `oldest`
    /// the oldest open one.
    pub(super) fn passes(&mut self, candidate: Candidate<'_>, begun: u32, oldest: u32) -> bool {
        let Candidate {
            transaction,
            reads,
            writes,
        } = candidate;
        let at_once = |items: &[u32], wrote: bool| {
            let traces = items.iter().filter_map(|item| self.0.get(item)).flatten();
            let traces = traces.filter(|trace| trace.until >= transaction && trace.wrote == wrote);
            traces.copied().collect::<Vec<_>>()
        };
        let overwritten = at_once(reads, true);
        let missed = !overwritten.is_empty();
        let was_missed = !at_once(writes, false).is_empty();
        if missed && (was_missed || overwritten.iter().any(|trace| trace.missed)) {
            return false;
        }
        let trace = Access {
            until: begun,
            wrote: false,
            missed,
            prepared: (begun == PENDING).then_some(transaction),
        };
        self.add(candidate, trace, oldest);
        true
    }

    /// Records a prepared transaction. It is concurrent with every transaction until it is decided, and can no longer be aborted, so
    /// it counts as a pivot: other transactions abort in its place.
    pub(super) fn hold(&mut self, candidate: Candidate<'_>, oldest: u32) {
        let trace = Access {
            until: PENDING,
            wrote: false,
            missed: !candidate.reads.is_empty(),
            prepared: Some(candidate.transaction),
        };
        self.add(candidate, trace, oldest);
    }

    /// A prepared transaction is decided. `begun` is the last transaction that has begun.
    pub(super) fn release(&mut self, candidate: Candidate<'_>, begun: u32) {
        for item in candidate.reads.iter().chain(candidate.writes) {
            for trace in self.0.get_mut(item).into_iter().flatten() {
                if trace.prepared == Some(candidate.transaction) {
                    (trace.until, trace.prepared) = (begun, None);
                }
            }
        }
    }

    fn add(&mut self, candidate: Candidate<'_>, trace: Access, oldest: u32) {
        for (items, wrote) in [(candidate.reads, false), (candidate.writes, true)] {
            for item in items {
                let traces = self.0.entry(*item).or_default();
                traces.retain(|trace| trace.until >= oldest);
                traces.push(Access { wrote, ..trace });
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Transactions 1 to 3 run concurrently with these read and write sets, and commit in this order. Returns whether each may commit.
    fn commits(all: [(u32, &[u32], &[u32]); 3]) -> [bool; 3] {
        let mut certifier = Certifier::default();
        all.map(|(transaction, reads, writes)| {
            let candidate = Candidate {
                transaction,
                reads,
                writes,
            };
            certifier.passes(candidate, 3, 1)
        })
    }

    #[test]
    fn write_skew_aborts_one_of_the_two_transactions() {
        let found = commits([(1, &[7, 8], &[7]), (2, &[7, 8], &[8]), (3, &[7], &[])]);
        assert_eq!(found, [true, false, true]);
    }

    #[test]
    fn a_reader_that_makes_an_anomaly_visible_is_aborted() {
        // 2 missed the write of 1 and so precedes it. 3 saw neither, and would precede 2.
        let found = commits([(1, &[], &[7]), (2, &[7], &[8]), (3, &[8, 9], &[])]);
        assert_eq!(found, [true, true, false]);
    }

    #[test]
    fn transactions_that_are_not_concurrent_do_not_conflict() {
        let mut certifier = Certifier::default();
        for transaction in 1..=9 {
            let candidate = Candidate {
                transaction,
                reads: &[7, 8],
                writes: &[7],
            };
            assert!(certifier.passes(candidate, transaction, transaction));
        }
        assert_eq!(certifier.0[&7].len(), 2, "old traces are dropped");
    }
}
