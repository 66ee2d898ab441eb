//! Consistency models weaker than linearizability: sequential consistency, causal consistency and the session guarantees.
//!
//! ```text
//! linearizable -> sequential -> causal -> read your writes, monotonic reads, monotonic writes, writes follow reads
//! ```
//!
//! Each model implies those to its right. Only linearizability uses real time; the others use each client's program order and the values
//! that it read. Keys are therefore checked together, not one by one. A history that declares a real-time order of
//! writes makes the session guarantees stricter, so that only linearizability implies them.
//!
//! If written values are unique, causal consistency (`causal`) and the session guarantees (`sessions`) are decided on the causal order
//! (`graph`); otherwise the history is rejected. Sequential consistency needs one total order, which requires a search: `backjumping` for
//! reads and writes of unique values, and `order` for any history.
//!
//! Sources: Ahamad, Neiger, Burns, Kohli and Hutto 1995, "Causal memory"; Lamport 1979, "How to make a multiprocessor computer that correctly executes
//! multiprocess programs"; and those cited in the submodules.

mod accesses;
mod backjumping;
mod causal;
mod decision;
mod graph;
mod messages;
mod order;
mod sessions;
#[cfg(test)]
mod tests;

use std::str::FromStr;

use netsplit_base::params::{Issue, choose};
use netsplit_base::sort;
use netsplit_base::summary::CheckOutcome;

use super::linearizability::{self, Finding, Options, Violation};
use super::minimal::{self, Oracle};
use crate::history::{History, WriteOrder};
use accesses::{Accesses, ReadSource};
use decision::{GuaranteeChecker, STEPS_PER_OPERATION};

pub use decision::Decision;

/// A consistency model or session guarantee for operations on keys.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub enum Guarantee {
    /// Linearizability: a total order that respects real time explains every result.
    #[default]
    Linearizable,
    /// Sequential consistency: a total order that respects each client's program order explains every result.
    Sequential,
    /// Causal consistency: no client observes a write without its causal dependencies.
    Causal,
    /// A client reads its own latest write, or a newer one.
    ReadYourWrites,
    /// A client never reads an older value than it read before.
    MonotonicReads,
    /// Each client's writes become visible in the order in which it issued them.
    MonotonicWrites,
    /// A write becomes visible only after the writes that its client had read.
    WritesFollowReads,
}

/// All guarantees and their names, strongest first.
pub const GUARANTEES: [(Guarantee, &str); 7] = [
    (Guarantee::Linearizable, "linearizable"),
    (Guarantee::Sequential, "sequential"),
    (Guarantee::Causal, "causal"),
    (Guarantee::ReadYourWrites, "read-your-writes"),
    (Guarantee::MonotonicReads, "monotonic-reads"),
    (Guarantee::MonotonicWrites, "monotonic-writes"),
    (Guarantee::WritesFollowReads, "writes-follow-reads"),
];

impl FromStr for Guarantee {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        choose(text, &GUARANTEES.map(|(guarantee, name)| (name, guarantee)))
    }
}

impl Guarantee {
    /// The guarantee's command-line name.
    pub fn name(self) -> &'static str {
        let entry = GUARANTEES.iter().find(|(guarantee, _)| *guarantee == self);
        entry.map_or("", |(_, name)| name)
    }

    /// A short verdict label, such as "Linearizable" or "Not linearizable".
    pub fn verdict(self, holds: bool) -> &'static str {
        let (pass_message, fail_message) = match self {
            Self::Linearizable => ("Linearizable", "Not linearizable"),
            Self::Sequential => ("Sequentially consistent", "Not sequentially consistent"),
            Self::Causal => ("Causally consistent", "Not causally consistent"),
            Self::ReadYourWrites => ("Read-your-writes satisfied", "Read-your-writes violated"),
            Self::MonotonicReads => ("Monotonic reads satisfied", "Monotonic reads violated"),
            Self::MonotonicWrites => ("Monotonic writes satisfied", "Monotonic writes violated"),
            Self::WritesFollowReads => {
                ("Writes-follow-reads satisfied", "Writes-follow-reads violated")
            }
        };
        if holds { pass_message } else { fail_message }
    }
}

/// Checks a history against a guarantee.
///
/// # Errors
/// Returns the line of an operation that the model or the guarantee's checker does not support.
pub fn check(history: &History, options: &Options, guarantee: Guarantee) -> Result<Finding, Issue> {
    check_with_write_order(history, options, guarantee, WriteOrder::Causal)
}

/// As [`check`], for a history that declares the order of its writes.
pub(super) fn check_with_write_order(
    history: &History,
    options: &Options,
    guarantee: Guarantee,
    order: WriteOrder,
) -> Result<Finding, Issue> {
    if guarantee == Guarantee::Linearizable {
        return linearizability::check(history, options);
    }
    linearizability::reject_unsupported(history, options)?;
    let accesses = Accesses::new(history, options, guarantee, order)?;
    let sources = accesses.read_sources(history, guarantee);
    let sources = if guarantee == Guarantee::Sequential { sources.ok() } else { Some(sources?) };
    let mut checker = SubsetChecker {
        guarantee,
        accesses: &accesses,
        sources: sources.as_deref(),
        steps_per_search: options.steps,
        steps_left: options.steps,
        is_minimal: true,
    };
    let verdict = checker.check_subset(&vec![true; accesses.list.len()]);
    let has_failed_cas = accesses.list.iter().any(|access| access.mismatched_value.is_some());
    Ok(match verdict {
        CheckOutcome::No => checker.violation_finding(history),
        CheckOutcome::Yes => Finding {
            holds: verdict,
            says: messages::pass_message(history, guarantee, has_failed_cas),
            violation: None,
        },
        CheckOutcome::Undecided => Finding {
            holds: verdict,
            says: "Inconclusive: the checker reached its step limit.".to_owned(),
            violation: None,
        },
    })
}

/// Checks several guarantees weaker than linearizability on a history whose writes are ordered in real time.
///
/// The search budget is linear in the history's length, and counterexamples are not minimised. For speed, list the strongest guarantee first.
///
/// # Errors
/// If the history has an operation that registers do not support, or a read returns a value that was written more than once.
pub fn decide(history: &History, guarantees: &[Guarantee]) -> Result<Vec<Decision>, Issue> {
    let accesses =
        Accesses::new(history, &Options::default(), Guarantee::Causal, WriteOrder::RealTime)?;
    let sources = accesses.read_sources(history, Guarantee::Causal)?;
    let selection = vec![true; accesses.list.len()];
    let step_limit = STEPS_PER_OPERATION * selection.len() as u64;
    let decider = GuaranteeChecker::new(&accesses, Some(&sources), &selection, step_limit);
    let decide = |&guarantee: &Guarantee| {
        let mut decision = decider.decide(guarantee);
        if let Decision::Violated(positions) = &mut decision {
            if positions.is_empty() {
                let mut checker = SubsetChecker {
                    guarantee,
                    accesses: &accesses,
                    sources: Some(&sources),
                    steps_per_search: step_limit,
                    steps_left: step_limit,
                    is_minimal: false,
                };
                positions.push(checker.first_violation(history).0 as u32);
            }
            for position in positions {
                *position = accesses.list[*position as usize].operation;
            }
        }
        decision
    };
    Ok(guarantees.iter().map(decide).collect())
}

/// The limits for shrinking, as `(steps per search, number of such searches that the total budget allows)`.
const SHRINK_STEPS: (u64, u64) = (500_000, 40);

/// Checks subsets of a history against a guarantee.
struct SubsetChecker<'d> {
    guarantee: Guarantee,
    accesses: &'d Accesses,
    /// The reads-from relation, if written values are unique.
    sources: Option<&'d [Option<ReadSource>]>,
    /// The step limit of one search.
    steps_per_search: u64,
    steps_left: u64,
    is_minimal: bool,
}

impl SubsetChecker<'_> {
    /// Checks the accesses flagged in `selection`, and treats all other accesses as indeterminate.
    fn check_subset(&mut self, selection: &[bool]) -> CheckOutcome {
        let steps = self.steps_per_search.min(self.steps_left);
        let decider = GuaranteeChecker::new(self.accesses, self.sources, selection, steps);
        let decision = decider.decide(self.guarantee);
        // Only sequential consistency is charged to the budget. The other guarantees use the search only as a shortcut.
        if self.guarantee == Guarantee::Sequential {
            self.steps_left -= steps - decider.steps_left.get();
        }
        match decision {
            Decision::Satisfied { .. } => CheckOutcome::Yes,
            Decision::Violated(_) => CheckOutcome::No,
            Decision::Exhausted => CheckOutcome::Undecided,
        }
    }

    /// The first access whose completion violates the guarantee, and the accesses that completed before it.
    fn first_violation(&mut self, history: &History) -> (usize, Vec<usize>) {
        let accesses = &self.accesses.list;
        let operation =
            |position: usize| &history.operations[accesses[position].operation as usize];
        let end_time = |position: &usize| {
            let operation = operation(*position);
            operation.known().unwrap_or(operation.invoked)
        };
        let mut by_end_time: Vec<usize> = (0..accesses.len()).collect();
        sort::by_key(&mut by_end_time, end_time);
        let violation_index = minimal::first_index_where(0, by_end_time.len() - 1, |middle| {
            self.is_violation(&by_end_time[..=middle], &[])
        });
        (by_end_time[violation_index], by_end_time[..violation_index].to_vec())
    }

    /// Builds the finding for a violation, with a minimal set of operations.
    fn violation_finding(&mut self, history: &History) -> Finding {
        (self.steps_per_search, self.steps_left) =
            (SHRINK_STEPS.0, SHRINK_STEPS.0 * SHRINK_STEPS.1);
        let accesses = &self.accesses.list;
        let (violating_access, earlier_accesses) = self.first_violation(history);
        let mut minimal_set = minimal::violating_subset(self, violating_access, &earlier_accesses);
        sort::ascending(&mut minimal_set);
        let operation_index = |position: usize| accesses[position].operation as usize;
        let operations: Vec<usize> = minimal_set.into_iter().map(operation_index).collect();
        let violating_operation = operation_index(violating_access);
        let message = messages::violation_message(history, &operations, violating_operation);
        Finding {
            holds: CheckOutcome::No,
            says: format!("{}: {message}", self.guarantee.verdict(false)),
            violation: Some(Violation {
                operations,
                last: violating_operation,
                minimal: self.is_minimal,
                says: message,
            }),
        }
    }
}

impl Oracle for SubsetChecker<'_> {
    fn is_violation(&mut self, needed: &[usize], rest: &[usize]) -> bool {
        let mut selection = vec![false; self.accesses.list.len()];
        for position in needed.iter().chain(rest) {
            selection[*position] = true;
        }
        let holds = self.check_subset(&selection);
        self.is_minimal &= holds != CheckOutcome::Undecided;
        holds == CheckOutcome::No
    }

    fn is_exhausted(&self) -> bool {
        self.steps_left == 0
    }
}
