//! Shrinks a violation to a minimal set of operations.
//!
//! Shrinking removes an operation by treating it as indeterminate: a read then constrains nothing, and a write may have taken effect at any time after
//! its invocation, or never. Deleting operations would create false violations: without the write of 7, every read of 7 looks wrong.

use netsplit_base::sort;

use super::Options;
use super::check_key;
use super::problem::{SearchRole, Timeline};
use super::search::SearchResult;
use crate::history::{Call, Operation, Timestamp};
use crate::verdicts::minimal::{self, Oracle};

/// Operations that cannot be ordered.
pub(super) struct Counterexample {
    /// Indices into the key's operations, sorted.
    pub(super) operations: Vec<usize>,
    /// The operation whose completion exposes the violation.
    pub(super) violating_operation: usize,
    /// True if no operation can be removed.
    pub(super) is_minimal: bool,
}

/// The step limit of one search during shrinking: a base amount, and an amount per operation. It trades minimality for speed.
const SEARCH_STEP_LIMIT: (u64, u64) = (500_000, 50);

/// The total step budget of shrinking, as a multiple of the limit of one search.
const BUDGET_FACTOR: u64 = 40;

/// Finds a minimal violating set. The operations that completed before `ordered_before` are known to be linearizable.
pub(super) fn shrink(
    options: &Options,
    timeline: &Timeline<'_>,
    ordered_before: usize,
) -> Counterexample {
    let step_limit = SEARCH_STEP_LIMIT.0 + SEARCH_STEP_LIMIT.1 * timeline.operations.len() as u64;
    shrink_within(step_limit, options, timeline, ordered_before)
}

/// Returns false if the operations that completed before `end` are proven linearizable.
pub(super) fn may_be_violated_before(
    options: &Options,
    timeline: &Timeline<'_>,
    end: Option<Timestamp>,
) -> bool {
    let operations = timeline.operations;
    let role = |index: usize| match operations[index] {
        operation if Some(operation.invoked) > end => SearchRole::Absent,
        operation if operation.known().is_some() && operation.known() < end => SearchRole::Counts,
        _ => SearchRole::Indeterminate,
    };
    let mut steps = SEARCH_STEP_LIMIT.0 + SEARCH_STEP_LIMIT.1 * operations.len() as u64;
    let result = check_key(options, timeline, role, &mut steps);
    result != SearchResult::Ordered
}

/// Like [`shrink`], with at most `steps` steps per search.
pub(super) fn shrink_within(
    steps: u64,
    options: &Options,
    timeline: &Timeline<'_>,
    ordered_before: usize,
) -> Counterexample {
    let operations = timeline.operations;
    let mut shrinker = Shrinker {
        options,
        timeline,
        base_roles: Vec::new(),
        steps_per_search: steps,
        steps_left: steps * BUDGET_FACTOR,
        is_minimal: true,
    };
    let mut by_completion: Vec<usize> =
        (0..operations.len()).filter(|index| operations[*index].known().is_some()).collect();
    sort::by_key(&mut by_completion, |index| operations[*index].known());
    let start = by_completion.iter().position(|index| *index == ordered_before).unwrap_or(0);
    let end = shrinker.first_violation(&by_completion, start);
    let violating_operation = by_completion[end];
    shrinker.base_roles = base_roles(operations, violating_operation);
    // Reads are removed first, then old writes, so that the counterexample favours writes.
    let mut candidates = by_completion[..end].to_vec();
    sort::by_key(&mut candidates, |index| (operations[*index].call != Call::Read, *index));
    let mut minimal_set =
        minimal::violating_subset(&mut shrinker, violating_operation, &candidates);
    sort::ascending(&mut minimal_set);
    Counterexample { operations: minimal_set, violating_operation, is_minimal: shrinker.is_minimal }
}

/// The base roles: operations invoked after `last` completed are excluded, and all others are indeterminate.
fn base_roles(operations: &[&Operation], last: usize) -> Vec<SearchRole> {
    let end = operations[last].known();
    let role = |operation: &&Operation| {
        if Some(operation.invoked) <= end { SearchRole::Indeterminate } else { SearchRole::Absent }
    };
    operations.iter().map(role).collect()
}

struct Shrinker<'a> {
    options: &'a Options,
    timeline: &'a Timeline<'a>,
    /// Each operation's default role, which is either indeterminate or excluded.
    base_roles: Vec<SearchRole>,
    steps_per_search: u64,
    steps_left: u64,
    is_minimal: bool,
}

impl Shrinker<'_> {
    /// The length of the longest linearizable prefix of `completed`, which is at least `low`.
    fn first_violation(&mut self, completed: &[usize], low: usize) -> usize {
        minimal::first_index_where(low, completed.len() - 1, |middle| {
            self.base_roles = base_roles(self.timeline.operations, completed[middle]);
            self.is_violation(&completed[..=middle], &[])
        })
    }
}

impl Oracle for Shrinker<'_> {
    fn is_violation(&mut self, needed: &[usize], rest: &[usize]) -> bool {
        let mut roles = self.base_roles.clone();
        for index in needed.iter().chain(rest) {
            roles[*index] = SearchRole::Counts;
        }
        let mut steps = self.steps_per_search.min(self.steps_left);
        let step_limit = steps;
        let result = check_key(self.options, self.timeline, |index| roles[index], &mut steps);
        self.steps_left -= step_limit - steps;
        self.is_minimal &= result != SearchResult::Undecided;
        matches!(result, SearchResult::Stuck(_))
    }

    fn is_exhausted(&self) -> bool {
        self.steps_left == 0
    }
}
