//! The micro-operations and keys of transactions, shared by all transactional workloads.

use netsplit_base::collections::SortedMap;
use netsplit_base::params::Issue;

use super::{
    Tree, Workload, WorkloadAnomaly, WorkloadOperation, invalid_value_error, unsupported_error,
};
use crate::history::Value;
use crate::history::workload::End;

/// A micro-operation such as `[:r 3 [1 2]]`: its function, key and value.
pub(super) type MicroOp<'a> = (&'a str, &'a Value, &'a Tree);

/// A transaction's micro-operations: from its completion if it succeeded, otherwise from its invocation.
pub(super) fn parse_micro_ops(step: &WorkloadOperation) -> Result<Vec<MicroOp<'_>>, Issue> {
    const EXPECTED: &str = "a list of micro-operations such as [:r 3 nil]";
    // Jepsen's long-fork test names its transactions `read` and `write`.
    if !["txn", "read", "write"].contains(&step.function.as_str()) {
        return Err(unsupported_error(step, "txn"));
    }
    let micro_ops = if step.end == End::Done { &step.told } else { &step.asked };
    let parts = micro_ops.list().ok_or_else(|| invalid_value_error(step, EXPECTED))?;
    if parts.is_empty() && step.asked.list().is_some_and(|invoked_ops| !invoked_ops.is_empty()) {
        return Err(invalid_value_error(
            step,
            "a completion with the same micro-operations as its invocation",
        ));
    }
    let parsed_ops = parts.iter().map(|micro_op| match micro_op.list() {
        Some([Tree::Leaf(Value::Text(function)), Tree::Leaf(key), value]) => {
            Ok((function.as_str(), key, value))
        }
        _ => Err(invalid_value_error(step, EXPECTED)),
    });
    parsed_ops.collect()
}

/// Detects the workload from a transaction's micro-operations.
pub(super) fn detect_workload(step: &WorkloadOperation) -> Option<Workload> {
    parse_micro_ops(step).ok()?.iter().find_map(|micro_op| match micro_op {
        ("append", ..) | ("r", _, Tree::List(_)) => Some(Workload::ListAppend),
        ("w", ..) => Some(Workload::RwRegister),
        ("read" | "write", ..) => Some(Workload::MultiRegister),
        _ => None,
    })
}

/// Finds an internal inconsistency: a read that contradicts the transaction's own last read or write of the key.
pub(super) fn internal_inconsistency(step: &WorkloadOperation) -> Option<WorkloadAnomaly> {
    let mut last_values = SortedMap::new();
    let (_, key, _) = parse_micro_ops(step).ok()?.into_iter().find(|&(function, key, value)| {
        last_values.insert(key, value).is_some_and(|previous_value| previous_value != value)
            && function == "r"
    })?;
    let message = format!(
        "Internal inconsistency: the transaction on line {} reads a value of key {key} that differs from its own preceding read or write.",
        step.line
    );
    Some(WorkloadAnomaly::involving(&[step], message))
}

/// Interns keys as integers, in order of first appearance.
#[derive(Default)]
pub(super) struct KeyInterner<'a>(SortedMap<&'a Value, u32>);

impl<'a> KeyInterner<'a> {
    pub(super) fn intern(&mut self, key: &'a Value) -> u32 {
        let next_id = self.0.len() as u32;
        *self.0.entry(key).or_insert(next_id)
    }

    pub(super) fn count(&self) -> usize {
        self.0.len()
    }

    pub(super) fn name_of(&self, number: u32) -> String {
        let mut keys = self.0.iter();
        let entry = keys.find(|(_, id)| **id == number);
        entry.map_or_else(String::new, |(key, _)| key.to_string())
    }
}
