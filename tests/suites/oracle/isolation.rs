//! Decides isolation levels by trying every set of committed `info` transactions and every commit order.
//!
//! Sources: Adya 1999, "Weak Consistency" (PL-1, PL-2, PL-2.99); Cerone and Gotsman 2016, "Analysing Snapshot
//! Isolation"; `elle.consistency-model` (names, session and real-time variants).
//!
//! Below snapshot isolation, a dependency graph is acyclic if and only if some total order of the transactions contains
//! it. So the commit orders enumerate all version orders that can be free of G0 and G1c.

use super::schedule::{Outcome, Timing, any_permutation, subsets};
use super::tally::OracleVerdict;
use super::transactions::{History, Model, Read, Transaction, values_written_to};

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Isolation {
    ReadUncommitted,
    ReadCommitted,
    Snapshot,
    Serializable,
}

/// The order of transactions that a level must respect besides their data dependencies.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum OrderConstraint {
    Any,
    Session,
    RealTime,
}

impl OrderConstraint {
    fn must_precede(self, first: Timing, second: Timing) -> bool {
        match self {
            Self::Any => false,
            Self::Session => first.process == second.process && first.precedes(second),
            Self::RealTime => first.precedes(second),
        }
    }
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Level(pub(super) Isolation, pub(super) OrderConstraint);

/// Without predicate reads, G2-item equals G2, so repeatable read equals serializability.
pub(super) const LEVELS: [(&str, Level); 14] = {
    use Isolation::{ReadCommitted, ReadUncommitted, Serializable, Snapshot};
    use OrderConstraint::{Any, RealTime, Session};
    [
        ("read-uncommitted", Level(ReadUncommitted, Any)),
        ("strong-session-read-uncommitted", Level(ReadUncommitted, Session)),
        ("strong-read-uncommitted", Level(ReadUncommitted, RealTime)),
        ("read-committed", Level(ReadCommitted, Any)),
        ("strong-session-read-committed", Level(ReadCommitted, Session)),
        ("strong-read-committed", Level(ReadCommitted, RealTime)),
        ("snapshot-isolation", Level(Snapshot, Any)),
        ("strong-session-snapshot-isolation", Level(Snapshot, Session)),
        ("strong-snapshot-isolation", Level(Snapshot, RealTime)),
        ("repeatable-read", Level(Serializable, Any)),
        ("serializable", Level(Serializable, Any)),
        ("strong-session-serializable", Level(Serializable, Session)),
        ("strong-serializable", Level(Serializable, RealTime)),
        ("strict-serializable", Level(Serializable, RealTime)),
    ]
};

pub(super) fn level_by_name(name: &str) -> Level {
    let entry = LEVELS.iter().find(|(level_name, _)| *level_name == name);
    entry.expect("a known level").1
}

/// The sources disagree below snapshot isolation. A history that only `Lenient` allows may get either verdict.
///
/// | anomaly | disputed at |
/// |---|---|
/// | a transaction misses its own write | read committed, read uncommitted |
/// | a transaction reads its own later write | read uncommitted |
/// | two reads of a list have incompatible orders | read uncommitted |
/// | appends of an aborted transaction are torn or reordered | read uncommitted |
/// | an observed `info` transaction must have aborted | read uncommitted |
#[derive(Clone, Copy, PartialEq, Eq)]
enum IsolationDefinition {
    Strict,
    Lenient,
}

pub(super) fn expected_verdict(history: &History, level: Level) -> OracleVerdict {
    if !history.transactions.iter().any(|transaction| transaction.timing.is_ok()) {
        OracleVerdict::NothingToCheck
    } else if is_valid(history, level, IsolationDefinition::Strict) {
        OracleVerdict::Valid
    } else if level.0 < Isolation::Snapshot
        && is_valid(history, level, IsolationDefinition::Lenient)
    {
        OracleVerdict::Disputed
    } else {
        OracleVerdict::Invalid
    }
}

fn is_valid(history: &History, level: Level, definition: IsolationDefinition) -> bool {
    let with_outcome = |outcome| -> Vec<&Transaction> {
        let transactions = history.transactions.iter();
        transactions.filter(|transaction| transaction.timing.outcome == outcome).collect()
    };
    subsets(&with_outcome(Outcome::Info)).any(|mut committed| {
        committed.extend(with_outcome(Outcome::Ok));
        let execution = Execution { history, level, definition, committed: &committed };
        execution.has_valid_order()
    })
}

/// A history with a choice of the transactions that committed.
struct Execution<'a> {
    history: &'a History,
    level: Level,
    definition: IsolationDefinition,
    committed: &'a [&'a Transaction],
}

impl Execution<'_> {
    fn has_valid_order(&self) -> bool {
        let Level(isolation, order) = self.level;
        let is_possible = |read| isolation >= Isolation::Snapshot || self.is_possible_read(&read);
        self.history.reads().all(is_possible)
            && any_permutation(self.committed, &|prefix, rest| {
                let (last, earlier) = prefix.split_last().expect("a non-empty prefix");
                !rest.iter().any(|later| order.must_precede(later.timing, last.timing))
                    && match isolation {
                        Isolation::Serializable => self.reads_match(last, earlier),
                        Isolation::Snapshot => self.has_snapshot(last, earlier),
                        Isolation::ReadCommitted => {
                            last.reads().all(|read| self.reads_committed(&read, earlier))
                                && self.lists_match_order(prefix)
                        }
                        Isolation::ReadUncommitted => self.lists_match_order(prefix),
                    }
            })
    }

    /// True if the transaction returns its recorded reads when it runs alone after `visible`.
    fn reads_match(&self, transaction: &Transaction, visible: &[&Transaction]) -> bool {
        let model = self.history.model;
        transaction.reads().all(|read| {
            let mut version = self.visible_version(read.key, visible);
            values_written_to(read.earlier_ops, read.key)
                .for_each(|value| model.write(&mut version, value));
            version == read.version
        })
    }

    fn visible_version(&self, key: usize, visible: &[&Transaction]) -> Vec<u32> {
        let model = self.history.model;
        let mut version = model.initial_value().into_iter().collect();
        let values =
            visible.iter().flat_map(|transaction| values_written_to(&transaction.ops, key));
        values.for_each(|value| model.write(&mut version, value));
        version
    }

    /// Tries every start point among the earlier commits. A transaction that commits between the start and the commit
    /// may neither write the same key (first committer wins) nor be a required predecessor.
    fn has_snapshot(&self, transaction: &Transaction, earlier: &[&Transaction]) -> bool {
        (0..=earlier.len()).any(|start| {
            let (visible, concurrent) = earlier.split_at(start);
            concurrent.iter().all(|other| {
                !other.conflicts_with(transaction)
                    && !self.level.1.must_precede(other.timing, transaction.timing)
            }) && self.reads_match(transaction, visible)
        })
    }

    /// Whether the read is free of G1: apart from the reader's own writes, it returns a version that an earlier transaction installed.
    fn reads_committed(&self, read: &Read<'_>, earlier: &[&Transaction]) -> bool {
        let is_own_write = |value: &u32| {
            values_written_to(read.earlier_ops, read.key).any(|written| written == *value)
        };
        let local_writes =
            read.version.iter().rev().take_while(|value| is_own_write(value)).count();
        let foreign_writes = &read.version[..read.version.len() - local_writes];
        local_writes > 0 && self.history.model != Model::ListAppend
            || (0..=earlier.len())
                .any(|end| self.visible_version(read.key, &earlier[..end]) == foreign_writes)
    }

    /// Whether the lists are free of G0: the committed elements of every list read match the version order that begins with `prefix`.
    fn lists_match_order(&self, prefix: &[&Transaction]) -> bool {
        self.history.model != Model::ListAppend
            || self.history.reads().all(|read| {
                let elements = read.version.iter().copied();
                let elements = elements.filter(|value| self.is_committed(read.key, *value));
                let order = prefix
                    .iter()
                    .flat_map(|transaction| values_written_to(&transaction.ops, read.key));
                elements.zip(order).all(|(actual, expected)| actual == expected)
                    || self.lacks_version_order(read.key)
            })
    }

    /// Whether `key` has no version order to check because its reads have incompatible orders, which Elle allows at read uncommitted.
    fn lacks_version_order(&self, key: usize) -> bool {
        let key_reads = || self.history.reads().filter(|read| read.key == key);
        let diverge = |a: &[u32], b: &[u32]| !a.starts_with(b) && !b.starts_with(a);
        self.definition == IsolationDefinition::Lenient
            && self.level.0 == Isolation::ReadUncommitted
            && key_reads().any(|a| key_reads().any(|b| diverge(a.version, b.version)))
    }

    fn is_committed(&self, key: usize, value: u32) -> bool {
        self.committed.iter().any(|transaction| transaction.writes_value(key, value))
    }

    /// Checks the conditions on a read that do not depend on the commit order.
    fn is_possible_read(&self, read: &Read<'_>) -> bool {
        let Read { key, version, .. } = *read;
        let transactions = &self.history.transactions;
        let is_written = |(index, value): (usize, &u32)| {
            !version[..index].contains(value)
                && transactions.iter().any(|transaction| transaction.writes_value(key, *value))
        };
        let version_exists = version == self.visible_version(key, &[])
            || !version.is_empty() && version.iter().enumerate().all(is_written);
        version_exists
            && (self.definition == IsolationDefinition::Lenient
                || self.follows_program_order(read) && self.has_valid_dirty_appends(read))
    }

    /// Whether the read includes its transaction's earlier writes, and no value that only the transaction's later writes produce.
    fn follows_program_order(&self, read: &Read<'_>) -> bool {
        let model = self.history.model;
        let key = read.key;
        let mut local_writes = Vec::new();
        values_written_to(read.earlier_ops, key)
            .for_each(|value| model.write(&mut local_writes, value));
        let count_writes =
            |ops, value| values_written_to(ops, key).filter(|written| *written == value).count();
        let is_future = |value: &u32| {
            let transactions = self.history.transactions.iter();
            let total_writes: usize =
                transactions.map(|transaction| count_writes(&transaction.ops, *value)).sum();
            model.initial_value() != Some(*value)
                && total_writes == count_writes(read.later_ops, *value)
        };
        read.version.ends_with(&local_writes) && !read.version.iter().any(is_future)
    }

    /// Whether a list's uncommitted elements all come from `fail` transactions, each contributing a contiguous prefix of its appends.
    fn has_valid_dirty_appends(&self, read: &Read<'_>) -> bool {
        let is_orderly = |writer: &Transaction| {
            let is_dirty = |value: &&u32| {
                writer.writes_value(read.key, **value) && !self.is_committed(read.key, **value)
            };
            let dirty_count = read.version.iter().filter(is_dirty).count();
            let append_prefix: Vec<u32> =
                values_written_to(&writer.ops, read.key).take(dirty_count).collect();
            dirty_count == 0
                || writer.timing.outcome == Outcome::Fail
                    && read.version.windows(dirty_count).any(|window| window == append_prefix)
        };
        self.history.model != Model::ListAppend || self.history.transactions.iter().all(is_orderly)
    }
}
