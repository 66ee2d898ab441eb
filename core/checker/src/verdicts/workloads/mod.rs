//! Checkers for Jepsen workloads other than registers: sets, counters, banks, queues and transactions.
//!
//! Each checks the operations parsed by [`workload::read`](crate::history::workload::read) and describes the anomalies that it finds.
//! Where a history is open to interpretation they follow Jepsen and Elle, as noted in each file.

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
use netsplit_base::summary::Holds;

use crate::history::Value;
use crate::history::workload::{End, Step, Tree};
use crate::verdicts::isolation::{IsolationLevel, Level};
use crate::verdicts::linearizability::Options;
pub(super) use set::is_keyed as is_keyed_set;

/// A workload, by what its operations work on.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Workload {
    /// Transactions that append to lists and read them.
    ListAppend,
    /// Transactions that write and read registers; every write of a key has a value of its own.
    RwRegister,
    /// Transactions that write and read registers, and must be linearizable; values may repeat.
    MultiRegister,
    /// Reads of groups of keys, each of which is written once.
    LongFork,
    /// Transfers between accounts, and reads of all balances.
    Bank,
    /// Additions to a number, and reads of it.
    Counter,
    /// Additions to a set, and reads of all of it.
    Set,
    /// Elements put into a queue and taken out of it.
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
    /// Its name on the command line.
    pub fn name(self) -> &'static str {
        let found = WORKLOADS.iter().find(|(workload, _)| *workload == self);
        found.map_or("", |(_, name)| name)
    }

    /// The workload that has such operations, if there is one.
    pub fn of(steps: &[Step]) -> Option<Self> {
        let found = steps.iter().find_map(|step| match step.function.as_str() {
            "transfer" => Some(Self::Bank),
            "enqueue" | "dequeue" | "drain" => Some(Self::Queue),
            "add" => Some(Self::of_additions(steps)),
            "txn" | "write" => transactions::workload(step),
            _ => None,
        });
        found.or_else(|| long_fork::only_reads(steps).then_some(Self::LongFork))
    }

    /// Reads tell where things are added: to a number, or to a set.
    fn of_additions(steps: &[Step]) -> Self {
        let has_number = |step: &Step| {
            step.function == "read" && step.end == End::Done && step.told.number().is_some()
        };
        if steps.iter().any(has_number) {
            Self::Counter
        } else {
            Self::Set
        }
    }
}

impl FromStr for Workload {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let found = WORKLOADS.iter().find(|(_, name)| *name == text);
        let names = WORKLOADS.map(|(_, name)| name);
        found.map(|(workload, _)| *workload).ok_or_else(|| {
            format!(
                "expected one of {}, found \"{}\"",
                names.join(", "),
                netsplit_base::params::shorten(text)
            )
        })
    }
}

/// Judgement of a history.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Judgement {
    /// True if it is what the workload promises.
    pub holds: Holds,
    /// The result in a sentence.
    pub says: String,
    /// Faults of the history; the first ones of many.
    pub evidence: Vec<Fault>,
}

/// A fault of a history.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Fault {
    /// Description in sentences.
    pub says: String,
    /// Operations that show it, each by the number of events before its invocation.
    pub turns: Vec<u32>,
    /// Circle of dependencies, where transactions are not isolated.
    pub circle: Vec<Link>,
}

/// Reason why one transaction comes before another.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Link {
    /// The transaction that comes before, by the number of events before its invocation.
    pub from: u32,
    /// The transaction that comes after, likewise.
    pub to: u32,
    /// The key that both are about; empty for real time and session order.
    pub key: String,
    /// Letters for the dependency, as in papers: `ww`, `wr`, `rw`, `rt` for real time, or `so` for session order.
    pub code: &'static str,
    /// Description in a sentence.
    pub says: String,
}

impl Fault {
    /// A fault that some operations show.
    fn shown_by(steps: &[&Step], says: String) -> Self {
        Self {
            says,
            turns: steps.iter().map(|step| step.turns.0).collect(),
            circle: Vec::new(),
        }
    }
}

/// The most sentences of evidence.
const MOST: usize = 8;

impl Judgement {
    /// The result of a check that found these problems; without any the first sentence holds, else the second.
    fn of(well: String, badly: String, mut evidence: Vec<Fault>) -> Self {
        let more = evidence.len().saturating_sub(MOST);
        evidence.truncate(MOST);
        if more > 0 {
            evidence.push(Fault::shown_by(&[], format!("{more} more")));
        }
        let (holds, says) = if evidence.is_empty() {
            (Holds::Yes, well)
        } else {
            (Holds::No, badly)
        };
        Self {
            holds,
            says,
            evidence,
        }
    }

    /// The result of a history that has nothing to judge.
    fn undecided(says: &str) -> Self {
        Self {
            holds: Holds::Undecided,
            says: says.to_owned(),
            evidence: Vec::new(),
        }
    }
}

/// Judges a history; transactions by the consistency that they should have. `options` give the initial value, the meaning of nil and
/// the search budget.
///
/// # Errors
/// An operation that the workload does not have, with its line.
pub fn check(
    workload: Workload,
    steps: &[Step],
    level: Level,
    options: &Options,
) -> Result<Judgement, Issue> {
    let checked = check_with_anomalies(workload, steps, level.into(), options);
    checked.map(|(judgement, _)| judgement)
}

/// [`check`] at any isolation level, with Elle's names of the anomalies found in `list-append` and `rw-register`.
pub(super) fn check_with_anomalies(
    workload: Workload,
    steps: &[Step],
    level: IsolationLevel,
    options: &Options,
) -> Result<(Judgement, Vec<String>), Issue> {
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

/// An operation that a workload does not have.
fn unknown(step: &Step, allowed: &str) -> Issue {
    Issue {
        path: format!("line {}", step.line),
        problem: format!("expected {allowed}, found operation {}", step.function),
    }
}

/// A value that an operation cannot have.
fn unfit(step: &Step, allowed: &str) -> Issue {
    Issue {
        path: format!("line {}", step.line),
        problem: format!(
            "expected {allowed}, found something else as the value of this {} operation",
            step.function
        ),
    }
}

/// The parts of a list that an operation was told.
fn told_list<'a>(step: &'a Step, allowed: &str) -> Result<&'a [Tree], Issue> {
    step.told.list().ok_or_else(|| unfit(step, allowed))
}
