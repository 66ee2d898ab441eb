//! Checks the `at_rest` invariants of every written row at the end of a run.
//!
//! Requests arrive until the run ends, so a busy row may hold partial changes of unfinished requests. Such a row is checked in two ways: without those
//! changes, and as of the last time that no request was in progress on it.

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{CheckResult, EvaluationContext, IN_TRANSIT};
use netsplit_machines::transactions::database::Formula;

use super::fold::Transactions;
use super::rules::{RowVersion, evidence, holds, new_violation, row_versions};
use super::transactional_databases;
use crate::node_kinds::{broker, saga, two_phase};
use crate::stores::leadership::inconclusive_during_failover;
use crate::violations;

/// The progress of a client request at the end of the run, with all the work that it caused.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum RequestProgress {
    Finished,
    /// The request arrived too late to finish.
    InFlight,
    /// The request is unfinished after the whole cool-down.
    Overdue,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum InvariantResult {
    Holds,
    Violated,
    Unknown,
}

fn progress_lookup<'a>(facts: &EvaluationContext<'a>) -> impl Fn(u32) -> RequestProgress + use<'a> {
    let is_pending = broker::pending_predicate(facts);
    let mut open_requests: SortedSet<u32> = saga::observer::unfinished_requests(facts);
    open_requests.extend(two_phase::requests_in_doubt(facts));
    let recording = facts.recording;
    let (_, cool_down) = facts.window();
    move |number| {
        let Some(request) = recording.operations.get(number as usize) else {
            return RequestProgress::Finished;
        };
        if request.outcome.is_some() && !is_pending(number) && !open_requests.contains(&number) {
            RequestProgress::Finished
        } else if request.arrived >= cool_down || request.arrived + IN_TRANSIT >= recording.end {
            RequestProgress::InFlight
        } else {
            RequestProgress::Overdue
        }
    }
}

/// The surviving versions of one row, oldest first, each with the progress of the request that wrote it.
#[derive(Default)]
struct RowVersions<'a>(Vec<(RowVersion<'a>, RequestProgress)>);

impl RowVersions<'_> {
    /// The index of the latest version that contains no partial changes of a request.
    fn last_at_rest(&self) -> Option<usize> {
        let requests = self.0.iter().map(|(row, _)| row.transaction.request);
        let last_version_of: SortedMap<_, _> = requests.zip(0..).collect();
        let finished_versions =
            self.0.iter().take_while(|(_, progress)| *progress == RequestProgress::Finished);
        let mut open_until = 0;
        let mut at_rest = None;
        for (index, (row, _)) in finished_versions.enumerate() {
            open_until = last_version_of[&row.transaction.request].max(open_until);
            if open_until == index {
                at_rest = Some(index);
            }
        }
        at_rest
    }

    /// The final values, minus the changes made by in-flight requests.
    fn without_in_flight(&self, final_row: &RowVersion<'_>) -> Vec<i64> {
        let mut values = final_row.after.clone();
        for (row, _) in self.0.iter().filter(|(_, progress)| *progress == RequestProgress::InFlight)
        {
            for (value, (before, after)) in values.iter_mut().zip(row.before.iter().zip(&row.after))
            {
                *value = value.wrapping_sub(after.wrapping_sub(*before));
            }
        }
        values
    }

    fn check(&self, invariant: &Formula, final_row: &RowVersion<'_>) -> InvariantResult {
        let holds_finally = holds(invariant, &final_row.after);
        let count = |target| self.0.iter().filter(|(_, progress)| *progress == target).count();
        if count(RequestProgress::Finished) == self.0.len() {
            return if holds_finally { InvariantResult::Holds } else { InvariantResult::Violated };
        }
        // The initial values need not meet an invariant of the final state.
        let is_untouched = count(RequestProgress::InFlight) == self.0.len();
        if is_untouched || holds(invariant, &self.without_in_flight(final_row)) {
            return InvariantResult::Holds;
        }
        let at_rest = self.last_at_rest().map(|index| &self.0[index].0.after);
        let held_at_rest = at_rest.is_none_or(|values| holds(invariant, values));
        if held_at_rest || holds_finally {
            InvariantResult::Unknown
        } else {
            InvariantResult::Violated
        }
    }
}

pub(super) fn check(facts: &EvaluationContext<'_>) -> CheckResult {
    let transactions = facts.get::<Transactions>();
    let progress = progress_lookup(facts);
    let mut checked_rows = 0;
    let mut unknown_rows = 0;
    let mut violations = Vec::new();
    let databases = transactional_databases(facts.plan).zip(&transactions.0);
    for ((_, settings), history) in
        databases.filter(|((_, settings), _)| !settings.at_rest.is_empty())
    {
        let mut rows: SortedMap<u32, RowVersions<'_>> = SortedMap::new();
        for row in row_versions(settings, history).filter(|row| !row.transaction.is_lost) {
            let number = row.number;
            let progress = progress(row.transaction.request);
            rows.entry(number).or_default().0.push((row, progress));
        }
        for versions in rows.values() {
            let (final_row, _) = &versions.0[versions.0.len() - 1];
            let invariants = settings.at_rest.iter();
            let findings: Vec<_> = invariants
                .map(|invariant| (invariant, versions.check(invariant, final_row)))
                .collect();
            let find = |target| findings.iter().find(|(_, finding)| *finding == target);
            let violation = find(InvariantResult::Violated);
            violations.extend(
                violation
                    .map(|(invariant, _)| new_violation(settings, invariant, final_row.clone())),
            );
            unknown_rows += usize::from(find(InvariantResult::Unknown).is_some());
            checked_rows += usize::from(
                versions.0.iter().any(|(_, progress)| *progress == RequestProgress::Finished),
            );
        }
    }
    violations::report(facts, violations.len());
    let first_violation = violations.iter().min_by_key(|breach| breach.transaction.at);
    let checked_count = Unit::Count.print(checked_rows as f64);
    let summary = match first_violation {
        None => format!(
            "At the end of the run, every written row satisfied its invariants ({checked_count} checked)."
        ),
        Some(violation) => format!(
            "Written rows that violated an invariant at the end of the run: {} of {checked_count}. The first such row violated the invariant {}.",
            Unit::Count.print(violations.len() as f64),
            violation.condition.text()
        ),
    };
    let cases = "rows written by a finished request";
    let result = CheckResult::checked(checked_rows, cases, summary, first_violation.map(evidence));
    inconclusive_during_failover(facts, result)
        .unless_unfinished(unknown_rows, "rows")
        .of_final_state(facts)
}
