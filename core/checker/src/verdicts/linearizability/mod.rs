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
pub(super) use memo::VisitedSet;
pub(super) use model::value_text;
pub use options::{FailedCas, Model, Nil, Options};

use netsplit_base::params::Issue;
use netsplit_base::summary::{CheckOutcome, Evidence, Verdict};

use crate::history::{Clock, Completion, History, Operation};
use problem::{SearchProblem, SearchRole, Timeline};
use search::{SearchResult, search};
use shrink::{Counterexample, may_be_violated_before, shrink};

/// The result of checking a history against a consistency guarantee.
#[derive(Clone, PartialEq, Debug)]
pub struct Finding {
    /// Whether the history satisfies the checked guarantee.
    pub holds: CheckOutcome,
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
        let mut shown_indices = self.operations.clone();
        let mut readers = shown_indices.clone();
        let start = shown_indices.first().map(|first| history.operations[*first].invoked);
        // Limit the look-ups, because each one scans the history and a non-minimal set can be as long as the history.
        for _ in 0..MAX_TRACED_READS {
            let Some(reader) = readers.pop() else { break };
            let origin =
                explain::source_write(history, &self.operations, &history.operations[reader]);
            if let Some(index) = origin.filter(|index| !shown_indices.contains(index)) {
                shown_indices.push(index);
                // A chain of compare-and-sets is followed back to the start of the proof.
                let writer = &history.operations[index];
                if writer.outcome == Completion::Done && writer.known() > start {
                    readers.push(index);
                }
            }
        }
        netsplit_base::sort::ascending(&mut shown_indices);
        shown_indices
    }
}

/// The maximum number of counterexample operations whose values are traced back to a write.
const MAX_TRACED_READS: usize = 64;

/// Checks a history for linearizability.
///
/// # Errors
/// Returns the first operation that the model does not support.
pub fn check(history: &History, options: &Options) -> Result<Finding, Issue> {
    reject_unsupported(history, options)?;
    let operations_by_key = group_by_key(history);
    let mut steps = options.steps;
    let mut undecided_keys = 0;
    let mut first_violation: Option<(&[&Operation], Counterexample)> = None;
    for operations in &operations_by_key {
        if sequence::is_valid_sequence(operations, options) {
            continue;
        }
        let timeline = Timeline::new(operations);
        match check_key(options, &timeline, |_| SearchRole::Counts, &mut steps) {
            SearchResult::Ordered => {}
            SearchResult::Undecided => undecided_keys += 1,
            SearchResult::Stuck(index) => {
                let violation_time =
                    |(key_operations, counterexample): &(&[&Operation], Counterexample)| {
                        key_operations[counterexample.violating_operation].known()
                    };
                let is_earlier = first_violation.as_ref().map(violation_time).is_none_or(|end| {
                    operations[index].known() < end
                        && may_be_violated_before(options, &timeline, end)
                });
                if is_earlier {
                    let violation = (operations.as_slice(), shrink(options, &timeline, index));
                    first_violation =
                        first_violation.into_iter().chain([violation]).min_by_key(violation_time);
                }
            }
        }
    }
    Ok(match first_violation {
        Some((operations, counterexample)) => {
            violation_finding(history, options, operations, &counterexample)
        }
        None => no_violation_finding(history, undecided_keys, operations_by_key.len()),
    })
}

/// Checks one key's operations, including each as `role` specifies. Uses the fast `zones` algorithm if every read identifies its write, and a search
/// otherwise.
fn check_key<'h>(
    options: &'h Options,
    timeline: &Timeline<'h>,
    role: impl Fn(usize) -> SearchRole,
    steps: &mut u64,
) -> SearchResult {
    match zones::try_decide(options, timeline, &role) {
        Some(true) => SearchResult::Ordered,
        Some(false) => SearchResult::Stuck(first_completed(timeline.operations)),
        None => search(&SearchProblem::new(options, timeline, role), steps),
    }
}

/// The index of the operation that completed first.
fn first_completed(operations: &[&Operation]) -> usize {
    let indexed_operations = operations.iter().enumerate();
    let completions =
        indexed_operations.filter_map(|(index, operation)| Some((operation.known()?, index)));
    completions.min().map_or(0, |(_, index)| index)
}

/// Converts a linearizability result to a [`Verdict`] for a run summary. The counterexample identifies operations by their `source` (request ID).
pub fn verdict(history: &History, finding: &Finding) -> Verdict {
    let evidence = finding.violation.as_ref().map(|violation| {
        let shown_indices = violation.with_writes(history);
        let sources = shown_indices.iter().map(|index| history.operations[*index].source);
        let at = history.operations[violation.last].known().unwrap_or_default().at as f64;
        Evidence {
            at: match history.clock {
                Clock::Nanoseconds => at / 1e9,
                Clock::Lines | Clock::Index => at,
            },
            requests: sources.filter(|source| *source != explain::NO_REQUEST).collect(),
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
pub(super) fn reject_unsupported(history: &History, options: &Options) -> Result<(), Issue> {
    let model = options.model;
    let is_unsupported = |operation: &&Operation| !model.allows(&operation.call);
    match history.operations.iter().find(is_unsupported) {
        None => Ok(()),
        Some(operation) => Err(Issue::new(
            explain::format_location(history, operation),
            format!(
                "expected {2} for model {1}, found {0}",
                operation.call,
                model.name(),
                model.operation_names()
            ),
        )),
    }
}

fn group_by_key(history: &History) -> Vec<Vec<&Operation>> {
    let mut keys = vec![Vec::new(); history.keys.len()];
    for operation in &history.operations {
        keys[operation.key as usize].push(operation);
    }
    keys
}

/// Builds the finding for a violation.
fn violation_finding(
    history: &History,
    options: &Options,
    operations: &[&Operation],
    counterexample: &Counterexample,
) -> Finding {
    let evidence: Vec<&Operation> =
        counterexample.operations.iter().map(|index| operations[*index]).collect();
    let message = explain::violation_message(
        history,
        options,
        operations,
        &evidence,
        operations[counterexample.violating_operation],
    );
    let indices = history_indices(history, operations);
    Finding {
        holds: CheckOutcome::No,
        says: format!("Not linearizable: {message}"),
        violation: Some(Violation {
            operations: counterexample.operations.iter().map(|index| indices[*index]).collect(),
            last: indices[counterexample.violating_operation],
            minimal: counterexample.is_minimal,
            says: message,
        }),
    }
}

/// The history indices of one key's operations, which must be in history order.
fn history_indices(history: &History, operations: &[&Operation]) -> Vec<usize> {
    let key = operations.first().map(|operation| operation.key);
    let index_if_same_key =
        |(index, operation): (usize, &Operation)| (Some(operation.key) == key).then_some(index);
    history.operations.iter().enumerate().filter_map(index_if_same_key).collect()
}

fn no_violation_finding(history: &History, undecided_keys: usize, key_count: usize) -> Finding {
    let (holds, says) = match undecided_keys {
        0 => (CheckOutcome::Yes, pass_message(history.operations.len(), key_count)),
        _ => (
            CheckOutcome::Undecided,
            format!(
                "Inconclusive: the checker reached its step limit with {undecided_keys} of {key_count} keys unchecked."
            ),
        ),
    };
    Finding { holds, says, violation: None }
}

/// The message for a linearizable history.
fn pass_message(operations: usize, keys: usize) -> String {
    let (count, verb) = match operations {
        1 => ("1 operation".to_owned(), "fits"),
        _ => (format!("{operations} operations"), "fit"),
    };
    match keys {
        1 => format!("Linearizable: {count} on one key {verb} a valid sequential order."),
        _ => format!(
            "Linearizable: {count} on {keys} keys {verb} a valid sequential order for each key."
        ),
    }
}
