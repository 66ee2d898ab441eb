//! Checks the invariants of a database after every commit.

use netsplit_base::collections::SortedMap;
use netsplit_base::summary::Evidence;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{CheckResult, EvaluationContext};
use netsplit_machines::transactions::database::Formula;

use super::fold::{EndedTransaction, Transactions};
use super::{Settings, transactional_databases};
use crate::violations;

/// A violated invariant, and the commit that violated it.
pub(super) struct Violation<'a> {
    settings: &'a Settings,
    pub(super) transaction: &'a EndedTransaction,
    pub(super) condition: &'a Formula,
    row: u32,
    /// The row after the commit.
    values: Vec<i64>,
}

/// A row after a commit.
#[derive(Clone)]
pub(super) struct RowVersion<'a> {
    pub(super) number: u32,
    pub(super) before: Vec<i64>,
    pub(super) after: Vec<i64>,
    pub(super) transaction: &'a EndedTransaction,
}

/// The row version that each commit wrote, in commit order.
pub(super) fn row_versions<'a>(
    settings: &Settings,
    transactions: &'a [EndedTransaction],
) -> impl Iterator<Item = RowVersion<'a>> {
    let columns = settings.initial_row.len() as u32;
    let initial_row = settings.initial_row.clone();
    let mut rows: SortedMap<u32, Vec<i64>> = SortedMap::new();
    let mut by_commit: SortedMap<u32, Vec<i64>> = SortedMap::new();
    let commits = transactions.iter().filter(|transaction| !transaction.writes.is_empty());
    commits.map(move |transaction| {
        let number = transaction.writes[0].0 / columns;
        let values = rows.entry(number).or_insert_with(|| initial_row.clone());
        if let Some(previous) = transaction.follows {
            values.clone_from(by_commit.get(&previous).unwrap_or(&initial_row));
        }
        let before = values.clone();
        for (item, value) in &transaction.writes {
            values[(item % columns) as usize] = *value;
        }
        if let (Some(_), Some(commit)) = (transaction.follows, transaction.commit()) {
            by_commit.insert(commit, values.clone());
        }
        RowVersion { number, before, after: values.clone(), transaction }
    })
}

/// True if a condition holds. A 64-bit overflow counts as a violation.
pub(super) fn holds(condition: &Formula, values: &[i64]) -> bool {
    condition.evaluate(|column| values[column as usize]) == Some(1)
}

/// The commits that violated an invariant which held before them.
pub(super) fn find_violations<'a>(
    settings: &'a Settings,
    transactions: &'a [EndedTransaction],
) -> Vec<Violation<'a>> {
    let violations = row_versions(settings, transactions).filter_map(|row| {
        let mut rules = settings.invariants.iter();
        let violated_rule = rules.find(|rule| holds(rule, &row.before) && !holds(rule, &row.after));
        violated_rule.map(|condition| new_violation(settings, condition, row))
    });
    violations.collect()
}

/// Checks the invariants after every commit.
pub(super) fn check_after_each_commit(facts: &EvaluationContext<'_>) -> CheckResult {
    let transactions = facts.get::<Transactions>();
    let databases = || {
        let databases = transactional_databases(facts.plan).zip(&transactions.0);
        databases.filter(|((_, settings), _)| !settings.invariants.is_empty())
    };
    let breaches = databases().flat_map(|((_, settings), ended)| find_violations(settings, ended));
    let breaches: Vec<_> = breaches.collect();
    violations::report(facts, breaches.len());
    let ended = databases().flat_map(|(_, ended)| ended);
    let count = ended.filter(|transaction| !transaction.writes.is_empty()).count();
    let commits = Unit::Count.print(count as f64);
    let summary = match breaches.first() {
        None => format!(
            "All invariants held after every committed write transaction ({commits} checked)."
        ),
        Some(violation) => format!(
            "Committed write transactions that violated an invariant which held before them: {} of {commits}. The first such transaction violated the invariant {}.",
            Unit::Count.print(breaches.len() as f64),
            violation.condition.text()
        ),
    };
    CheckResult::checked(count, "committed writes", summary, breaches.first().map(evidence))
}

pub(super) fn new_violation<'a>(
    settings: &'a Settings,
    condition: &'a Formula,
    row: RowVersion<'a>,
) -> Violation<'a> {
    Violation {
        settings,
        transaction: row.transaction,
        condition,
        row: row.number,
        values: row.after,
    }
}

pub(super) fn evidence(violation: &Violation<'_>) -> Evidence {
    let Violation { settings, transaction: ended, .. } = violation;
    let columns = settings.columns.iter().zip(&violation.values);
    let values: Vec<_> = columns.map(|(name, value)| format!("{name} = {value}")).collect();
    let row_suffix = match settings.row_count {
        1 => String::new(),
        _ => format!(" in row {}", violation.row),
    };
    Evidence {
        at: ended.at.as_secs(),
        requests: vec![ended.request],
        processes: vec![ended.process],
        says: format!(
            "A transaction in request {} committed {}{row_suffix}, which violates the invariant {}.",
            ended.request,
            values.join(", "),
            violation.condition.text()
        ),
    }
}
