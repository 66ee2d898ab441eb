//! Checkers for Jepsen workloads other than registers: sets, counters, banks, queues and transactions.
//!
//! Each checker takes the operations parsed by [`detect_workload::read`](crate::history::workload::read) and describes the anomalies that it finds. Where a
//! history is ambiguous, the checkers follow Jepsen and Elle, as noted in each file.

mod analysis;
mod anomalies;
mod appends;
mod bank;
mod counter;
mod long_fork;
mod multi_register;
mod queue;
mod registers;
mod set;
#[cfg(test)]
mod tests;
mod transactions;

use std::str::FromStr;

use netsplit_base::params::Issue;
use netsplit_base::summary::CheckOutcome;

use crate::history::Value;
use crate::history::workload::{End, Tree, WorkloadOperation};
use crate::verdicts::isolation::{IsolationLevel, Level};
use crate::verdicts::linearizability::Options;
pub(super) use set::is_keyed as is_keyed_set;

/// A Jepsen workload: the data type and operations of a test.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Workload {
    /// Transactions that append to lists and read them.
    ListAppend,
    /// Transactions that write and read registers. The values written to each key are unique.
    RwRegister,
    /// Transactions that write and read registers, and must be linearizable; values may repeat.
    MultiRegister,
    /// The long-fork test: each key is written once, and multi-key reads must agree on the order of the writes.
    LongFork,
    /// Jepsen's bank test: clients transfer money between bank accounts, and every read of all balances must show the same total.
    Bank,
    /// Increments and reads of a counter.
    Counter,
    /// Insertions into a set, and reads of the whole set.
    Set,
    /// Enqueue and dequeue operations on a queue.
    Queue,
}

/// All workloads and their names.
pub const WORKLOADS: [(Workload, &str); 8] = [
    (Workload::ListAppend, "list-append"),
    (Workload::RwRegister, "rw-register"),
    (Workload::MultiRegister, "multi-register"),
    (Workload::LongFork, "long-fork"),
    (Workload::Bank, "bank"),
    (Workload::Counter, "counter"),
    (Workload::Set, "set"),
    (Workload::Queue, "queue"),
];

impl Workload {
    /// The workload's command-line name.
    pub fn name(self) -> &'static str {
        let entry = WORKLOADS.iter().find(|(workload, _)| *workload == self);
        entry.map_or("", |(_, name)| name)
    }

    /// Detects the workload from a history's operations; `None` if they match no known workload.
    pub fn of(steps: &[WorkloadOperation]) -> Option<Self> {
        let detected = steps.iter().find_map(|step| match step.function.as_str() {
            "transfer" => Some(Self::Bank),
            "enqueue" | "dequeue" | "drain" => Some(Self::Queue),
            "add" => Some(Self::counter_or_set(steps)),
            "txn" | "write" => transactions::detect_workload(step),
            _ => None,
        });
        detected.or_else(|| long_fork::is_read_only_history(steps).then_some(Self::LongFork))
    }

    /// Distinguishes a counter from a set by the values that reads return.
    fn counter_or_set(steps: &[WorkloadOperation]) -> Self {
        let is_numeric_read = |step: &WorkloadOperation| {
            step.function == "read" && step.end == End::Done && step.told.number().is_some()
        };
        if steps.iter().any(is_numeric_read) { Self::Counter } else { Self::Set }
    }
}

impl FromStr for Workload {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let entry = WORKLOADS.iter().find(|(_, name)| *name == text);
        let names = WORKLOADS.map(|(_, name)| name);
        entry.map(|(workload, _)| *workload).ok_or_else(|| {
            format!(
                "expected one of {}, found \"{}\"",
                names.join(", "),
                netsplit_base::params::shorten(text)
            )
        })
    }
}

/// The verdict on a Jepsen workload history, with the anomalies found.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct WorkloadVerdict {
    /// Whether the history satisfies the workload's invariants.
    pub holds: CheckOutcome,
    /// The result in a sentence.
    pub says: String,
    /// The anomalies found, truncated if there are many.
    pub evidence: Vec<WorkloadAnomaly>,
}

/// An anomaly found in a workload history.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct WorkloadAnomaly {
    /// Human-readable description of the anomaly.
    pub says: String,
    /// The operations involved, each identified by the event index of its invocation.
    pub turns: Vec<u32>,
    /// The dependency cycle, for an isolation anomaly.
    #[doc(alias = "cycle")]
    pub circle: Vec<CycleEdge>,
}

/// A dependency edge between two transactions, with its explanation.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct CycleEdge {
    /// The earlier transaction, identified by the event index of its invocation.
    pub from: u32,
    /// The later transaction, identified by the event index of its invocation.
    pub to: u32,
    /// The key that both transactions accessed; empty for real-time and session-order edges.
    pub key: String,
    /// The dependency type: `ww`, `wr`, `rw`, `rt` (real time) or `so` (session order).
    pub code: &'static str,
    /// One-sentence explanation of the dependency.
    pub says: String,
}

impl WorkloadAnomaly {
    /// An anomaly that involves these operations.
    fn involving(steps: &[&WorkloadOperation], says: String) -> Self {
        Self { says, turns: steps.iter().map(|step| step.turns.0).collect(), circle: Vec::new() }
    }
}

/// Maximum number of anomalies reported.
const MAX_ANOMALIES: usize = 8;

impl WorkloadVerdict {
    /// A pass with the message `pass_message` if `evidence` is empty, and otherwise a failure with the message `fail_message`.
    fn pass_or_fail(
        pass_message: String,
        fail_message: String,
        mut evidence: Vec<WorkloadAnomaly>,
    ) -> Self {
        let omitted_count = evidence.len().saturating_sub(MAX_ANOMALIES);
        evidence.truncate(MAX_ANOMALIES);
        if omitted_count > 0 {
            evidence.push(WorkloadAnomaly::involving(&[], format!("{omitted_count} more")));
        }
        let (holds, says) = if evidence.is_empty() {
            (CheckOutcome::Yes, pass_message)
        } else {
            (CheckOutcome::No, fail_message)
        };
        Self { holds, says, evidence }
    }

    /// An inconclusive verdict.
    fn inconclusive(says: &str) -> Self {
        Self { holds: CheckOutcome::Undecided, says: says.to_owned(), evidence: Vec::new() }
    }
}

/// Checks a workload history. `level` applies to `list-append` and `rw-register`. `options` give the initial value, the meaning of nil and
/// the search budget.
///
/// # Errors
/// Returns the line of an operation that the workload does not support.
pub fn check(
    workload: Workload,
    steps: &[WorkloadOperation],
    level: Level,
    options: &Options,
) -> Result<WorkloadVerdict, Issue> {
    let result = check_with_anomalies(workload, steps, level.into(), options);
    result.map(|(judgement, _)| judgement)
}

/// Like [`check`], but accepts any isolation level and also returns Elle's names for `list-append` and `rw-register` anomalies.
pub(super) fn check_with_anomalies(
    workload: Workload,
    steps: &[WorkloadOperation],
    level: IsolationLevel,
    options: &Options,
) -> Result<(WorkloadVerdict, Vec<String>), Issue> {
    let initial = match options.initial {
        Value::Int(number) => Some(number),
        Value::Nil | Value::Text(_) | Value::Form(_) => None,
    };
    let judgement = match workload {
        Workload::ListAppend => return appends::check(steps, level, options),
        Workload::RwRegister => return registers::check(steps, level, options),
        Workload::MultiRegister => multi_register::check(steps, options),
        Workload::LongFork => long_fork::check(steps),
        Workload::Bank => bank::check(steps, initial),
        Workload::Counter => counter::check(steps, initial.unwrap_or(0)),
        Workload::Set => set::check(steps),
        Workload::Queue => queue::check(steps),
    };
    Ok((judgement?, Vec::new()))
}

/// The error for an unsupported operation.
fn unsupported_error(step: &WorkloadOperation, expected: &str) -> Issue {
    Issue::new(
        format!("line {}", step.line),
        format!("expected {expected}, found operation {}", step.function),
    )
}

/// The error for an operation with an invalid value.
fn invalid_value_error(step: &WorkloadOperation, expected: &str) -> Issue {
    Issue::new(
        format!("line {}", step.line),
        format!(
            "expected {expected}, found something else as the value of this {} operation",
            step.function
        ),
    )
}

/// The items of the list that an operation returned.
fn result_list<'a>(step: &'a WorkloadOperation, expected: &str) -> Result<&'a [Tree], Issue> {
    step.told.list().ok_or_else(|| invalid_value_error(step, expected))
}
