//! Exact linearizability checking: is there a total order of the operations that respects real time and in which every read returns
//! the latest write?
//!
//! ```text
//!   client 0   |-- write 1 --|   |-- write 2 --|
//!   client 1                                      |-- read -> 1 --|      stale: no such order
//! ```
//!
//! Keys are checked separately: a history is linearizable if and only if each key's subhistory is (locality: Herlihy
//! and Wing 1990, "Linearizability: a correctness condition for concurrent objects", theorem 1). The result is exact,
//! or undecided if the step limit is reached. A violation comes with a minimal set of operations that cannot be ordered, and an explanation.

mod explain;
mod memo;
mod model;
mod options;
mod problem;
mod search;
mod sequence;
mod shrink;
#[cfg(test)]
mod tests;
mod value_counts;
mod zones;

pub(super) use explain::failed_write;
pub(super) use memo::Memo;
pub(super) use model::text;
pub use options::{FailedCas, Model, Nil, Options};

use netsplit_base::params::Issue;
use netsplit_base::summary::{Evidence, Holds, Verdict};

use crate::history::{Clock, Completion, History, Operation};
use problem::{Problem, Role, Timeline};
use search::{SearchResult, search};
use shrink::{Counterexample, may_be_violated_before, shrink};

/// The result of checking a history against a consistency guarantee.
#[derive(Clone, PartialEq, Debug)]
pub struct Finding {
    /// Whether the history satisfies the checked guarantee.
    pub holds: Holds,
    /// The verdict in one sentence.
    pub says: String,
    /// The counterexample, if the guarantee is violated.
    pub violation: Option<Violation>,
}

/// A counterexample: a set of operations for which no order satisfies the checked guarantee.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Violation {
    /// The operations, as indices into the history, in the order of their invocations.
    ///
    /// They cannot be ordered even if every other operation is treated as indeterminate. In a minimal set, treating any one of them as
    /// indeterminate too removes the violation.
    pub operations: Vec<usize>,
    /// Index in the history of the operation whose completion exposes the violation. The operations that completed earlier have a valid order.
    pub last: usize,
    /// True if the set of operations is known to be minimal; false if shrinking reached the step limit.
    pub minimal: bool,
    /// One-sentence explanation of the violation.
    pub says: String,
}

impl Violation {
    /// The operations to show, as ascending indices: [`Self::operations`] and the write of each value that they observed.
    ///
    /// The minimal set omits a write whose outcome does not matter, such as a concurrent write, a failed one or one that timed out.
    pub fn with_writes(&self, history: &History) -> Vec<usize> {
        let mut shown = self.operations.clone();
        let mut readers = shown.clone();
        let start = shown
            .first()
            .map(|first| history.operations[*first].invoked);
        // A set that is not minimal can be as long as the history, and each look-up scans the history.
        for _ in 0..MAX_EXPLAINED {
            let Some(reader) = readers.pop() else { break };
            let origin = explain::origin(history, &self.operations, &history.operations[reader]);
            if let Some(index) = origin.filter(|index| !shown.contains(index)) {
                shown.push(index);
                // A chain of compare-and-sets is followed back to the start of the proof.
                let writer = &history.operations[index];
                if writer.outcome == Completion::Done && writer.known() > start {
                    readers.push(index);
                }
            }
        }
        netsplit_base::sort::ascending(&mut shown);
        shown
    }
}

/// The maximum number of operations of a proof whose values are traced back to a write.
const MAX_EXPLAINED: usize = 64;

/// Checks a history for linearizability.
///
/// # Errors
/// Returns the first operation that the model does not support.
pub fn check(history: &History, options: &Options) -> Result<Finding, Issue> {
    allowed(history, options)?;
    let keys = by_key(history);
    let mut steps = options.steps;
    let mut undecided = 0;
    let mut first: Option<(&[&Operation], Counterexample)> = None;
    for operations in &keys {
        if sequence::fits(operations, options) {
            continue;
        }
        let timeline = Timeline::new(operations);
        match decide(options, &timeline, |_| Role::Counts, &mut steps) {
            SearchResult::Ordered => {}
            SearchResult::Undecided => undecided += 1,
            SearchResult::Stuck(index) => {
                let shown = |(key, set): &(&[&Operation], Counterexample)| key[set.last].known();
                let is_earlier = first.as_ref().map(shown).is_none_or(|end| {
                    operations[index].known() < end
                        && may_be_violated_before(options, &timeline, end)
                });
                if is_earlier {
                    let violation = (operations.as_slice(), shrink(options, &timeline, index));
                    first = first.into_iter().chain([violation]).min_by_key(shown);
                }
            }
        }
    }
    Ok(match first {
        Some((operations, set)) => violated(history, options, operations, &set),
        None => satisfied(history, undecided, keys.len()),
    })
}

/// Checks one key, with each operation's `role`: by zones if every read identifies its write, otherwise by search.
fn decide<'h>(
    options: &'h Options,
    timeline: &Timeline<'h>,
    role: impl Fn(usize) -> Role,
    steps: &mut u64,
) -> SearchResult {
    match zones::judge(options, timeline, &role) {
        Some(true) => SearchResult::Ordered,
        Some(false) => SearchResult::Stuck(earliest(timeline.operations)),
        None => search(&Problem::new(options, timeline, role), steps),
    }
}

/// The operation that completed first.
fn earliest(operations: &[&Operation]) -> usize {
    let known = operations.iter().enumerate();
    let known = known.filter_map(|(index, operation)| Some((operation.known()?, index)));
    known.min().map_or(0, |(_, index)| index)
}

/// Converts a linearizability result to a [`Verdict`] for a run summary. The counterexample identifies operations by their `source` (request ID).
pub fn verdict(history: &History, finding: &Finding) -> Verdict {
    let evidence = finding.violation.as_ref().map(|violation| {
        let shown = violation.with_writes(history);
        let sources = shown.iter().map(|index| history.operations[*index].source);
        let at = history.operations[violation.last]
            .known()
            .unwrap_or_default()
            .at as f64;
        Evidence {
            at: match history.clock {
                Clock::Nanoseconds => at / 1e9,
                Clock::Lines | Clock::Index => at,
            },
            requests: sources
                .filter(|source| *source != explain::NO_REQUEST)
                .collect(),
            processes: Vec::new(),
            says: violation.says.clone(),
        }
    });
    Verdict {
        id: "linearizable".to_owned(),
        name: "Linearizability".to_owned(),
        holds: finding.holds,
        says: finding.says.clone(),
        evidence,
    }
}

/// Rejects operations that the model does not support.
pub(super) fn allowed(history: &History, options: &Options) -> Result<(), Issue> {
    let model = options.model;
    let wrong = |operation: &&Operation| !model.allows(&operation.call);
    match history.operations.iter().find(wrong) {
        None => Ok(()),
        Some(operation) => Err(Issue {
            path: explain::place(history, operation),
            problem: format!(
                "expected {2} for model {1}, found {0}",
                operation.call,
                model.name(),
                model.calls()
            ),
        }),
    }
}

fn by_key(history: &History) -> Vec<Vec<&Operation>> {
    let mut keys = vec![Vec::new(); history.keys.len()];
    for operation in &history.operations {
        keys[operation.key as usize].push(operation);
    }
    keys
}

/// Builds the finding for a violation.
fn violated(
    history: &History,
    options: &Options,
    operations: &[&Operation],
    set: &Counterexample,
) -> Finding {
    let shown: Vec<&Operation> = set
        .operations
        .iter()
        .map(|index| operations[*index])
        .collect();
    let says = explain::sentence(history, options, operations, &shown, operations[set.last]);
    let indices = indices(history, operations);
    Finding {
        holds: Holds::No,
        says: format!("Not linearizable: {says}"),
        violation: Some(Violation {
            operations: set.operations.iter().map(|index| indices[*index]).collect(),
            last: indices[set.last],
            minimal: set.minimal,
            says,
        }),
    }
}

/// The history indices of one key's operations, which must be in history order.
fn indices(history: &History, operations: &[&Operation]) -> Vec<usize> {
    let key = operations.first().map(|operation| operation.key);
    let of_key =
        |(index, operation): (usize, &Operation)| (Some(operation.key) == key).then_some(index);
    history
        .operations
        .iter()
        .enumerate()
        .filter_map(of_key)
        .collect()
}

fn satisfied(history: &History, undecided: usize, keys: usize) -> Finding {
    let (holds, says) = match undecided {
        0 => (Holds::Yes, pass_message(history.operations.len(), keys)),
        _ => (
            Holds::Undecided,
            format!(
                "Inconclusive: the checker reached its step limit with {undecided} of {keys} keys unchecked."
            ),
        ),
    };
    Finding {
        holds,
        says,
        violation: None,
    }
}

/// The message for a linearizable history.
fn pass_message(operations: usize, keys: usize) -> String {
    let (count, fit) = match operations {
        1 => ("1 operation".to_owned(), "fits"),
        _ => (format!("{operations} operations"), "fit"),
    };
    match keys {
        1 => format!("Linearizable: {count} on one key {fit} a valid sequential order."),
        _ => format!(
            "Linearizable: {count} on {keys} keys {fit} a valid sequential order for each key."
        ),
    }
}
