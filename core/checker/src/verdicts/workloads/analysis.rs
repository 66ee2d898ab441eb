//! The analysis shared by `list-append` and `rw-register`. It finds each value's writer and the versions that were read, then computes the verdict.
//!
//! A transaction with an unknown outcome counts as committed if one of its writes was read, and as aborted otherwise. Its own reads are unknown. This
//! interpretation is the most lenient: if it violates a level, so does every other interpretation.

use netsplit_base::collections::SortedMap;
use netsplit_base::params::Issue;
use netsplit_base::summary::CheckOutcome;

use super::anomalies::{Anomalies, Anomaly, AnomalyDetail, AnomalyKind};
use super::transactions::{KeyInterner, parse_micro_ops};
use super::{Tree, WorkloadOperation, WorkloadVerdict, invalid_value_error, unsupported_error};
use crate::history::Value;
use crate::history::workload::End;
use crate::verdicts::isolation::polygraph::{
    self, KeyVersions, Observations, Outcome, TransactionSpan, VersionRead,
};
use crate::verdicts::isolation::{Isolation, IsolationLevel};

/// The syntax of a workload's writes.
pub(super) struct WorkloadSyntax {
    /// The name of the write micro-operation, such as `w` or `append`.
    pub(super) write_name: &'static str,
    /// A description of valid transactions, for error messages.
    pub(super) expected_format: &'static str,
    /// The rule against repeated values, for error messages.
    pub(super) uniqueness_rule: &'static str,
}

/// The index of a write. A transaction's writes are numbered in program order.
pub(super) type WriteId = u32;

/// A write or an append.
#[derive(Clone, Copy)]
pub(super) struct Write<'a> {
    pub(super) value: &'a Value,
    pub(super) key: u32,
    pub(super) writer: u32,
    /// The transaction's previous write to the key.
    pub(super) previous: Option<WriteId>,
    /// True for the transaction's last write to the key.
    pub(super) is_final: bool,
}

/// A read performed by an acknowledged transaction.
#[derive(Clone, Copy)]
pub(super) struct Read<'a> {
    pub(super) value: &'a Tree,
    pub(super) key: u32,
    pub(super) reader: u32,
    /// The transaction's latest write to the key before this read.
    pub(super) own_write: Option<WriteId>,
}

impl Read<'_> {
    /// Creates an anomaly that involves only the reading transaction.
    pub(super) fn anomaly(&self, kind: AnomalyKind, text: &str) -> Anomaly {
        self.anomaly_involving(kind, self.reader, text)
    }

    /// An anomaly that involves another transaction.
    pub(super) fn anomaly_involving(&self, kind: AnomalyKind, other: u32, text: &str) -> Anomaly {
        Anomaly {
            kind,
            key: self.key,
            reader: self.reader,
            other_transaction: other,
            detail: AnomalyDetail::Text(format!("as {}, {text}", self.value)),
        }
    }

    /// An anomaly in which this read returned `write`.
    pub(super) fn anomaly_for_write(&self, kind: AnomalyKind, write: &Write<'_>) -> Anomaly {
        Anomaly {
            kind,
            key: self.key,
            reader: self.reader,
            other_transaction: write.writer,
            detail: AnomalyDetail::ReadFrom,
        }
    }
}

/// A history of transactions under analysis.
pub(super) struct Analysis<'a> {
    pub(super) steps: &'a [WorkloadOperation],
    pub(super) level: IsolationLevel,
    pub(super) writes: Vec<Write<'a>>,
    pub(super) versions: Vec<KeyVersions>,
    pub(super) anomalies: Anomalies,
    keys: KeyInterner<'a>,
    by_value: SortedMap<(u32, &'a Value), WriteId>,
    is_committed: Vec<bool>,
    /// For each key, the latest read of another transaction's version.
    latest_read: Vec<Option<VersionRead>>,
}

impl<'a> Analysis<'a> {
    /// Indexes the writes of a history, and returns its reads in the order of their transactions.
    pub(super) fn new(
        steps: &'a [WorkloadOperation],
        level: IsolationLevel,
        syntax: &WorkloadSyntax,
    ) -> Result<(Self, Vec<Read<'a>>), Issue> {
        let mut keys = KeyInterner::default();
        let mut by_value = SortedMap::new();
        let mut writes = Vec::<Write<'a>>::new();
        let mut reads = Vec::new();
        for (step, transaction) in steps.iter().zip(0..) {
            let mut latest_writes = SortedMap::new();
            for (function, key, value) in parse_micro_ops(step)? {
                let key = keys.intern(key);
                match value {
                    _ if function == "r" => reads.extend((step.end == End::Done).then(|| Read {
                        value,
                        key,
                        reader: transaction,
                        own_write: latest_writes.get(&key).copied(),
                    })),
                    Tree::Leaf(value) if function == syntax.write_name => {
                        let id = writes.len() as WriteId;
                        if by_value.insert((key, value), id).is_some() {
                            return Err(invalid_value_error(step, syntax.uniqueness_rule));
                        }
                        let previous = latest_writes.insert(key, id);
                        if let Some(previous) = previous {
                            writes[previous as usize].is_final = false;
                        }
                        writes.push(Write {
                            value,
                            key,
                            writer: transaction,
                            previous,
                            is_final: true,
                        });
                    }
                    _ => return Err(unsupported_error(step, syntax.expected_format)),
                }
            }
        }
        let analysis = Self {
            steps,
            level,
            writes,
            versions: vec![KeyVersions::default(); keys.count()],
            anomalies: Anomalies::default(),
            latest_read: vec![None; keys.count()],
            keys,
            by_value,
            is_committed: steps.iter().map(|step| step.end == End::Done).collect(),
        };
        Ok((analysis, reads))
    }

    pub(super) fn step(&self, transaction: u32) -> &'a WorkloadOperation {
        &self.steps[transaction as usize]
    }

    pub(super) fn write_by_id(&self, id: WriteId) -> &Write<'a> {
        &self.writes[id as usize]
    }

    /// The write of a value to a key.
    pub(super) fn find_write(&self, key: u32, value: &'a Value) -> Option<WriteId> {
        self.by_value.get(&(key, value)).copied()
    }

    pub(super) fn allows_dirty_reads(&self) -> bool {
        self.level.isolation() == Isolation::Uncommitted
    }

    /// Checks that a write could be visible to a read, whether it is the read's result or an earlier element of a list.
    pub(super) fn check_visible(&mut self, read: &Read<'_>, id: WriteId) -> Result<(), Anomaly> {
        let write = *self.write_by_id(id);
        if write.writer == read.reader && read.own_write < Some(id) {
            let text = format!("but writes {} only later", write.value);
            return Err(read.anomaly(AnomalyKind::FutureRead, &text));
        }
        if !self.allows_dirty_reads() && !self.is_committed[write.writer as usize] {
            if self.step(write.writer).end == End::Failed {
                return Err(read.anomaly_for_write(AnomalyKind::AbortedRead, &write));
            }
            self.is_committed[write.writer as usize] = true;
        }
        Ok(())
    }

    /// Records which version a read observed. `id` is the latest write by another transaction in the result, or `None` for the initial version.
    pub(super) fn record_read_version(
        &mut self,
        read: &Read<'_>,
        id: Option<WriteId>,
    ) -> Result<(), Anomaly> {
        if self.allows_dirty_reads() {
            return Ok(());
        }
        let write = id.map(|id| self.write_by_id(id));
        if let Some(write) = write.filter(|write| !write.is_final) {
            return Err(read.anomaly_for_write(AnomalyKind::IntermediateRead, write));
        }
        let version_read =
            VersionRead { version: write.map(|write| write.writer), reader: read.reader };
        let latest_read = &mut self.latest_read[read.key as usize];
        if *latest_read == Some(version_read) {
            return Ok(());
        }
        let is_repeated = latest_read.is_some_and(|latest| latest.reader == read.reader);
        if is_repeated && self.level.isolation() >= Isolation::Snapshot {
            let text = "which contradicts its earlier read of that key";
            return Err(read.anomaly(AnomalyKind::Internal, text));
        }
        *latest_read = Some(version_read);
        self.versions[read.key as usize].reads.push(version_read);
        Ok(())
    }

    /// The verdict and the names of its anomalies. `has_reads` is false if no read constrains the history.
    pub(super) fn finish(
        mut self,
        has_reads: bool,
        max_steps: u64,
    ) -> (WorkloadVerdict, Vec<String>) {
        let count = self.steps.len();
        let name = self.level.name();
        let inconclusive = |reason: &str| {
            let message = format!(
                "{}: inconclusive. {reason}",
                netsplit_base::params::counted(count, "transaction")
            );
            (WorkloadVerdict::inconclusive(&message), Vec::new())
        };
        if !self.steps.iter().any(|step| step.end == End::Done) {
            return inconclusive("No transaction succeeded.");
        } else if !has_reads {
            return inconclusive("No read succeeded.");
        }
        let observations = self.take_observations();
        self.anomalies.cycle = if self.anomalies.is_empty() {
            match polygraph::check(&observations, self.level, max_steps) {
                Outcome::Valid => None,
                Outcome::Invalid(cycle) => Some(cycle),
                Outcome::Inconclusive => {
                    return inconclusive(&format!(
                        "The checker reached its limit of {max_steps} steps before it could determine the order of writes."
                    ));
                }
            }
        } else {
            polygraph::known_cycle(&observations, self.level)
        };
        let (holds, negation) = if self.anomalies.is_empty() {
            (CheckOutcome::Yes, "")
        } else {
            (CheckOutcome::No, "not ")
        };
        let judgement = WorkloadVerdict {
            holds,
            says: format!(
                "{}: {negation}{name}.",
                netsplit_base::params::counted(count, "transaction")
            ),
            evidence: self.anomalies.evidence(self.steps, &self.keys),
        };
        (judgement, self.anomalies.elle_names())
    }

    /// Builds the isolation checker's input. Committed writes whose position no read reveals become unordered versions.
    fn take_observations(&mut self) -> Observations {
        let mut keys = std::mem::take(&mut self.versions);
        for write in self.writes.iter().filter(|write| write.is_final) {
            if self.is_committed[write.writer as usize] {
                keys[write.key as usize].unordered.push(write.writer);
            }
        }
        for (key, versions) in (0..).zip(&mut keys) {
            versions.reads.sort_unstable();
            if self.level.isolation() >= Isolation::Snapshot {
                self.remove_lost_updates(key, &versions.unordered, &mut versions.reads);
            }
            let mut ordered = versions.ordered.clone();
            ordered.sort_unstable();
            (versions.unordered).retain(|writer| ordered.binary_search(writer).is_err());
        }
        let mut processes = SortedMap::new();
        let transactions = self.steps.iter().map(|step| {
            let next_id = processes.len() as u32;
            TransactionSpan {
                process: *processes.entry(step.process.as_str()).or_insert(next_id),
                invoked_at: step.turns.0,
                acknowledged_at: (step.end == End::Done).then_some(step.turns.1),
            }
        });
        Observations { transactions: transactions.collect(), keys }
    }

    /// Reports a lost update whenever two writers of `key` read the same version, and removes the second writer's read.
    fn remove_lost_updates(&mut self, key: u32, writers: &[u32], reads: &mut Vec<VersionRead>) {
        let mut first_updater: Option<VersionRead> = None;
        reads.retain(|read| {
            if writers.binary_search(&read.reader).is_err() {
                return true;
            }
            let Some(earlier_read) = first_updater.filter(|first| first.version == read.version)
            else {
                first_updater = Some(*read);
                return true;
            };
            self.anomalies.add(Anomaly {
                kind: AnomalyKind::LostUpdate,
                key,
                reader: read.reader,
                other_transaction: earlier_read.reader,
                detail: AnomalyDetail::SameVersion,
            });
            false
        });
    }
}
