//! Detects long forks: two reads that see two writes in opposite orders. The workload writes each key once.
//!
//! ```text
//! read x -> 1, y -> nil        x was written before y
//! read x -> nil, y -> 1        y was written before x
//! ```
//!
//! Reads alone prove a long fork, so a history may omit the writes. As in Jepsen, only reads of the same keys are compared.

use netsplit_base::collections::SortedMap;
use netsplit_base::params::Issue;
use netsplit_base::sort;

use super::transactions::{internal_inconsistency, parse_micro_ops};
use super::{Tree, WorkloadAnomaly, WorkloadOperation, WorkloadVerdict, invalid_value_error};
use crate::history::Value;
use crate::history::workload::End;

/// A read of a group of keys.
struct GroupRead<'a> {
    step: &'a WorkloadOperation,
    /// The keys read, sorted.
    keys: Vec<&'a Value>,
    /// The keys that had a value, sorted.
    present_keys: Vec<&'a Value>,
}

/// True if the history is not empty and has only read-only transactions.
pub(super) fn is_read_only_history(steps: &[WorkloadOperation]) -> bool {
    let is_read_only = |step| {
        parse_micro_ops(step).is_ok_and(|micro_ops| {
            !micro_ops.is_empty() && micro_ops.iter().all(|(function, ..)| *function == "r")
        })
    };
    !steps.is_empty() && steps.iter().all(is_read_only)
}

pub(super) fn check(steps: &[WorkloadOperation]) -> Result<WorkloadVerdict, Issue> {
    let mut values = SortedMap::new();
    let mut reads = Vec::new();
    for step in steps.iter().filter(|step| step.end == End::Done) {
        reads.push(GroupRead::parse(step, &mut values)?);
    }
    let mut reads: Vec<_> = reads.iter().filter(|read| !read.keys.is_empty()).collect();
    if reads.is_empty() {
        return Ok(WorkloadVerdict::inconclusive("No read succeeded."));
    }
    // In this sort order, each read of a key group sees a superset of the previous read's writes, unless there is a fork.
    sort::by_key(&mut reads, |read| (&read.keys, read.present_keys.len()));
    let mut pairs = reads.windows(2).filter(|pair| pair[0].keys == pair[1].keys);
    let mut anomalies: Vec<_> =
        pairs.clone().filter_map(|pair| find_fork(pair[0], pair[1])).collect();
    anomalies.extend(reads.iter().filter_map(|read| internal_inconsistency(read.step)));
    anomalies.extend(aborted_reads(steps, &reads));
    if anomalies.is_empty() {
        if let Some(says) = describe_overlap(&reads) {
            return Ok(WorkloadVerdict::inconclusive(&says));
        }
        if !pairs.any(|pair| pair[0].keys.len() > 1) {
            let message = "The long fork check needs two reads of the same group of keys, but the history has no such pair.";
            return Ok(WorkloadVerdict::inconclusive(message));
        }
        if values.is_empty() {
            return Ok(WorkloadVerdict::inconclusive(
                "There is nothing to check, because no write succeeded or was observed by a read.",
            ));
        }
    }
    Ok(WorkloadVerdict::pass_or_fail(
        format!("All reads agree on the order of writes ({} checked).", reads.len()),
        "Two reads observed the same writes in conflicting orders.".to_owned(),
        anomalies,
    ))
}

/// Finds reads that saw a value for a key even though every write to that key failed.
fn aborted_reads(steps: &[WorkloadOperation], reads: &[&GroupRead<'_>]) -> Vec<WorkloadAnomaly> {
    let mut writers: SortedMap<&Value, &WorkloadOperation> = SortedMap::new();
    for step in steps {
        let writes = parse_micro_ops(step).into_iter().flatten();
        for (_, key, _) in writes.filter(|(function, ..)| *function == "w") {
            let writer = writers.entry(key).or_insert(step);
            if step.end != End::Failed {
                *writer = step;
            }
        }
    }
    let anomalies = reads.iter().filter_map(|read| {
        let mut observed_writes = (read.present_keys.iter()).filter_map(|key| writers.get_key_value(key));
        let (key, writer) = observed_writes.find(|(_, writer)| writer.end == End::Failed)?;
        let message = format!(
            "An aborted read (G1a): the read on line {} sees key {key}, whose write on line {} failed.",
            read.step.line, writer.line
        );
        Some(WorkloadAnomaly::involving(&[writer, read.step], message))
    });
    anomalies.collect()
}

/// Describes two key groups that overlap, since a fork between them would be missed. `reads` must be sorted by group.
fn describe_overlap(reads: &[&GroupRead<'_>]) -> Option<String> {
    let groups = reads.chunk_by(|read, next| read.keys == next.keys);
    let groups = groups.map(|group| group[0]).filter(|read| read.keys.len() > 1);
    let mut keys = groups.flat_map(|read| read.keys.iter().map(|key| (key, read.step.line)));
    let mut lines = SortedMap::new();
    let (key, first_line, line) =
        keys.find_map(|(key, line)| Some((key, lines.insert(key, line)?, line)))?;
    Some(format!(
        "The reads on lines {first_line} and {line} share key {key} but cover different sets of keys. The long fork check requires any two reads to cover identical or disjoint sets of keys."
    ))
}

impl<'a> GroupRead<'a> {
    /// Collects a transaction's reads. `values` tracks each key's value, so that a second value for a key can be rejected.
    fn parse(
        step: &'a WorkloadOperation,
        values: &mut SortedMap<&'a Value, &'a Tree>,
    ) -> Result<Self, Issue> {
        let mut keys = Vec::new();
        let mut seen = Vec::new();
        for (function, key, value) in parse_micro_ops(step)? {
            let has_value = *value != Tree::Leaf(Value::Nil);
            let is_second_value = has_value && *values.entry(key).or_insert(value) != value;
            if is_second_value || !["r", "w"].contains(&function) {
                return Err(invalid_value_error(
                    step,
                    "[:r key nil] or [:w key value], with one value per key",
                ));
            }
            if function == "r" {
                keys.push(key);
                seen.extend(has_value.then_some(key));
            }
        }
        for list in [&mut keys, &mut seen] {
            sort::ascending(list);
            list.dedup();
        }
        Ok(Self { step, keys, present_keys: seen })
    }

    /// A key whose write this read saw and `other` missed.
    fn key_missed_by(&self, other: &Self) -> Option<&'a Value> {
        let mut present_keys = self.present_keys.iter().copied();
        present_keys.find(|key| other.present_keys.binary_search(key).is_err())
    }
}

fn find_fork<'a>(left: &GroupRead<'a>, right: &GroupRead<'a>) -> Option<WorkloadAnomaly> {
    let left_only_key = left.key_missed_by(right)?;
    let right_only_key = right.key_missed_by(left)?;
    let message = format!(
        "Long fork: the read on line {} sees the write to key {left_only_key} but not to key {right_only_key}, while the read on line {} sees the write to key {right_only_key} but not to key {left_only_key}.",
        left.step.line, right.step.line
    );
    Some(WorkloadAnomaly::involving(&[left.step, right.step], message))
}
