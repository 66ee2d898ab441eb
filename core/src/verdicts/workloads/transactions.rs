//! Shared by transactions on lists and on registers: their small operations, the writers of values, and the wording of results.

use std::collections::BTreeMap;

use super::{Fault, Judgement, Link, Step, Tree, Workload, unfit, unknown};
use crate::history::Value;
use crate::history::workload::End;
use crate::params::{Issue, capital};
use crate::sort;
use crate::verdicts::isolation::{
    self, Dependency, Edge, Finding, History, Level, Period, Transaction,
};

/// Writes of a key that are placed although their order is not known, at most: each follows all readers of the version before them, so without
/// a limit the dependencies would grow with the square of the history.
pub(super) const UNORDERED: usize = 8;

/// A small operation of a transaction, `[:r 3 [1 2]]`: its word, its key, its value.
pub(super) type Part<'a> = (&'a str, &'a Value, &'a Tree);

/// The small operations of a transaction: as it was told if it happened, else as it asked.
pub(super) fn parts(step: &Step) -> Result<Vec<Part<'_>>, Issue> {
    const ALLOWED: &str = "a list of small operations such as [:r 3 nil]";
    // Jepsen's test of long forks calls them by what they do.
    if !["txn", "read", "write"].contains(&step.function.as_str()) {
        return Err(unknown(step, "txn"));
    }
    let told = if step.end == End::Done {
        &step.told
    } else {
        &step.asked
    };
    let parts = told.list().ok_or_else(|| unfit(step, ALLOWED))?;
    let read = parts.iter().map(|one| match one.list() {
        Some([Tree::Leaf(Value::Text(word)), Tree::Leaf(key), value]) => {
            Ok((word.as_str(), key, value))
        }
        _ => Err(unfit(step, ALLOWED)),
    });
    read.collect()
}

/// The workload whose transactions have small operations like these: a write tells it, or a read of a list.
pub(super) fn workload(step: &Step) -> Option<Workload> {
    parts(step).ok()?.iter().find_map(|part| match part {
        ("append", ..) | ("r", _, Tree::List(_)) => Some(Workload::ListAppend),
        ("w", ..) => Some(Workload::RwRegister),
        ("read" | "write", ..) => Some(Workload::MultiRegister),
        _ => None,
    })
}

/// The fault of a transaction on registers that reads another value of a key than it has last read or written.
pub(super) fn internal(step: &Step) -> Option<Fault> {
    let mut known = BTreeMap::new();
    let (_, key, _) = parts(step).ok()?.into_iter().find(|&(word, key, value)| {
        known.insert(key, value).is_some_and(|last| last != value) && word == "r"
    })?;
    let says = format!(
        "Internal: Line {} reads another value of key {key} than it has just read or written.",
        step.line
    );
    Some(Fault::shown_by(&[step], says))
}

/// Numbers of keys, in the order in which they were first seen.
#[derive(Default)]
pub(super) struct Keys<'a>(BTreeMap<&'a Value, u32>);

impl<'a> Keys<'a> {
    pub(super) fn number(&mut self, key: &'a Value) -> u32 {
        let next = self.0.len() as u32;
        *self.0.entry(key).or_insert(next)
    }

    fn name(&self, number: u32) -> String {
        let mut keys = self.0.iter();
        let found = keys.find(|(_, own)| **own == number);
        found.map_or_else(String::new, |(key, _)| key.to_string())
    }
}

/// How a workload writes.
pub(super) struct Form {
    /// The word of a write.
    pub(super) word: &'static str,
    /// The transactions that are allowed.
    pub(super) shape: &'static str,
    /// The rule against repeated values.
    pub(super) once: &'static str,
}

/// A write: who made it, and whether it was the last one of its transaction to that key.
#[derive(Clone, Copy)]
pub(super) struct Write {
    pub(super) by: u32,
    pub(super) is_last: bool,
}

/// All writes, by key and value.
pub(super) type Writes<'a> = BTreeMap<(u32, &'a Value), Write>;

/// Collects all writes.
pub(super) fn writes<'a>(
    steps: &'a [Step],
    keys: &mut Keys<'a>,
    form: &Form,
) -> Result<Writes<'a>, Issue> {
    let mut writes = Writes::new();
    for (step, by) in steps.iter().zip(0..) {
        let mut last = BTreeMap::new();
        for (word, key, value) in parts(step)? {
            let key = keys.number(key);
            match value {
                _ if word == "r" => {}
                Tree::Leaf(value) if word == form.word => {
                    let write = Write { by, is_last: false };
                    if writes.insert((key, value), write).is_some() {
                        return Err(unfit(step, form.once));
                    }
                    last.insert(key, value);
                }
                _ => return Err(unknown(step, form.shape)),
            }
        }
        for place in last {
            if let Some(write) = writes.get_mut(&place) {
                write.is_last = true;
            }
        }
    }
    Ok(writes)
}

/// Transactions without what they read: those that failed are aborted, and of those whose end nobody knows it counts what others saw.
pub(super) fn begun(steps: &[Step]) -> Vec<Transaction> {
    let begun = steps.iter().map(|step| Transaction {
        aborted: step.end == End::Failed,
        reads: Vec::new(),
    });
    begun.collect()
}

/// The result, from what is wrong at first sight and from the dependencies.
pub(super) fn judged(
    steps: &[Step],
    keys: &Keys<'_>,
    history: &History,
    mut evidence: Vec<Fault>,
    level: Level,
) -> Judgement {
    let mut finding = isolation::check_at(history, level).finding;
    if level == Level::StrictSerializable && finding.is_none() && evidence.is_empty() {
        let periods: Vec<_> = steps.iter().map(|step| period(step, keys)).collect();
        finding = isolation::check_real_time(history, &periods);
    }
    if let Some(finding) = &finding {
        evidence.insert(0, told(finding, steps, keys));
    }
    let count = steps.len();
    Judgement::of(
        format!("{count} transactions: {}.", level.name()),
        format!("{count} transactions: not {}.", level.name()),
        evidence,
    )
}

/// Only a transaction that was confirmed comes before those that begin later.
fn period(step: &Step, keys: &Keys<'_>) -> Period {
    let is_done = step.end == End::Done;
    let parts = parts(step).into_iter().flatten();
    let writes = parts.filter(|(word, ..)| is_done && *word != "r");
    Period {
        began: step.turns.0,
        ended: if is_done { step.turns.1 } else { u32::MAX },
        written: writes.map(|(_, key, _)| keys.0[key]).collect(),
    }
}

/// An anomaly with its name, its circle and a sentence for each dependency.
fn told(finding: &Finding, steps: &[Step], keys: &Keys<'_>) -> Fault {
    let (name, code) = (finding.anomaly.name(), finding.anomaly.code());
    let edges = finding.edges.iter();
    let circle: Vec<Link> = edges.map(|edge| link(edge, steps, keys)).collect();
    let sentences = circle.iter().map(|link| format!(" {}", link.says));
    let sentences: String = sentences.collect();
    let mut turns: Vec<u32> = circle
        .iter()
        .flat_map(|link| [link.from, link.to])
        .collect();
    sort::ascending(&mut turns);
    turns.dedup();
    Fault {
        says: format!("{} ({code}):{sentences}", capital(name)),
        turns,
        circle,
    }
}

fn link(edge: &Edge, steps: &[Step], keys: &Keys<'_>) -> Link {
    let [one, other] = [edge.from, edge.to].map(|transaction| &steps[transaction as usize]);
    let (from, to, mut key) = (one.line, other.line, keys.name(edge.item));
    let (code, says) = match edge.dependency {
        Dependency::Overwritten => (
            "ww",
            format!("Line {to} wrote key {key} after line {from}."),
        ),
        Dependency::Read => (
            "wr",
            format!("Line {to} read of key {key} what line {from} wrote."),
        ),
        Dependency::ReadBefore => (
            "rw",
            format!("Line {from} read key {key} before line {to} wrote it."),
        ),
        Dependency::RealTime => {
            key.clear();
            ("rt", format!("Line {from} had ended when line {to} began."))
        }
    };
    Link {
        from: one.turns.0,
        to: other.turns.0,
        key,
        code,
        says,
    }
}
