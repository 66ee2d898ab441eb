//! Database metrics and verdicts: transaction outcomes, serializability and invariants.

mod distributed;
mod final_state;
pub mod fold;
pub mod isolation;
mod log_lines;
pub(crate) mod races;
pub(super) mod read_skew;
mod rules;
mod table;

use netsplit_base::collections::SortedMap;
use netsplit_base::summary::{Line, Polarity};
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    ChartDefinition, DisplayPriority, EvaluationContext, MetricDefinition, Observer, TimeAxis,
    VerdictDefinition, checked_ratio, no_note,
};
use netsplit_engine::plan::Plan;
use netsplit_engine::vocabulary::Outcome;
use netsplit_machines::transactions::database::Abort;

use super::settings::{Settings, transactional_databases};
use crate::cause::{Mechanism, Part, divide_by_total};
use fold::{EndedTransaction, Transactions};
pub(in crate::node_kinds) use fold::{surviving_commits, surviving_writes};
use isolation::IsolationReports;

pub use races::Race;

/// The observer of databases.
pub(in crate::node_kinds) const DATABASES: Observer = Observer {
    metrics: &METRICS,
    verdicts: &[
        VerdictDefinition {
            id: "serializable",
            name: "Serializability",
            applies: has_databases,
            check: isolation::check,
        },
        VerdictDefinition {
            id: "rules-hold",
            name: "Data invariants",
            applies: has_invariants,
            check: rules::check_after_each_commit,
        },
        VerdictDefinition {
            id: "adds-up",
            name: "Final-state invariants",
            applies: |plan| {
                let mut databases = transactional_databases(plan);
                databases.any(|(_, settings)| !settings.at_rest.is_empty())
            },
            check: final_state::check,
        },
    ],
    charts: &[ChartDefinition {
        id: "aborts",
        title: "Aborted transactions",
        unit: Unit::Share,
        applies: has_databases,
        lines: |facts| {
            let course = TimeAxis::of(facts.recording);
            let transactions = facts.get::<Transactions>();
            let count_per_bin = |aborted_only: bool| {
                let matches = transactions
                    .ended()
                    .filter(|transaction| transaction.is_aborted() || !aborted_only);
                course.count(matches.map(|transaction| transaction.at))
            };
            vec![Line::new("aborted", course.shares(&count_per_bin(true), &count_per_bin(false)))]
        },
    }],
    tables: &[table::node_table],
    tells: &[log_lines::log_line],
    ..Observer::NONE
};

const METRICS: [MetricDefinition; 2] = [
    MetricDefinition {
        id: "aborts",
        name: "Aborted transactions",
        unit: Unit::Share,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: Some(("aborts", "aborted")),
        text: "The percentage of transactions in the measurement window that were aborted by a conflict, a deadlock or a stale fencing token. Callers may retry aborted transactions.",
        applies: has_databases,
        measure: |facts| {
            let transactions = facts.get::<Transactions>();
            let aborted = measured_transactions(facts, &transactions)
                .filter(|transaction| transaction.is_aborted());
            checked_ratio(
                aborted.count() as u64,
                measured_transactions(facts, &transactions).count() as u64,
            )
        },
        note: no_note,
    },
    MetricDefinition {
        id: "anomalies",
        name: "Isolation anomalies",
        unit: Unit::Share,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: None,
        text: "Serialization anomalies: the percentage of committed transactions in the measurement window that are part of a dependency cycle. Transactions in a dependency cycle produce results that no serial execution could produce.",
        applies: has_databases,
        measure: |facts| {
            let transactions = facts.get::<Transactions>();
            let reports = facts.get::<IsolationReports>();
            let committed = measured_transactions(facts, &transactions)
                .filter(|transaction| transaction.commit().is_some());
            let in_cycles = reports.in_cycles(&transactions);
            let (from, to) = facts.window();
            let in_cycles = in_cycles.filter(|transaction| (from..to).contains(&transaction.at));
            checked_ratio(in_cycles.count() as u64, committed.count() as u64)
        },
        note: no_note,
    },
];

fn has_databases(plan: &Plan) -> bool {
    transactional_databases(plan).next().is_some()
}

fn has_invariants(plan: &Plan) -> bool {
    let mut databases = transactional_databases(plan);
    databases.any(|(_, settings)| !settings.invariants.is_empty())
}

/// Transactions that ended in the measured window.
fn measured_transactions<'a>(
    facts: &EvaluationContext<'_>,
    transactions: &'a Transactions,
) -> impl Iterator<Item = &'a EndedTransaction> {
    let (from, to) = facts.window();
    transactions.ended().filter(move |transaction| (from..to).contains(&transaction.at))
}

pub(crate) fn aborts(facts: &EvaluationContext<'_>) -> Vec<Part> {
    let transactions = facts.get::<Transactions>();
    let parts = measured_transactions(facts, &transactions)
        .filter(|transaction| transaction.is_aborted())
        .map(|transaction| {
            let mechanism = match transaction.end {
                Err(Abort::Conflict) => Mechanism::Failed(Outcome::Conflict),
                Err(Abort::Deadlock) => Mechanism::Deadlock,
                Err(Abort::Outdated) => Mechanism::Fenced,
                _ => Mechanism::Unknown,
            };
            mechanism.at(transaction.process).hits(transaction.request, transaction.at)
        });
    divide_by_total(measured_transactions(facts, &transactions).count(), parts.collect())
}

pub(crate) fn anomalies(facts: &EvaluationContext<'_>) -> Vec<Part> {
    let transactions = facts.get::<Transactions>();
    let reports = facts.get::<IsolationReports>();
    let (from, to) = facts.window();
    let mut mechanisms = SortedMap::new();
    for race in races::races(facts) {
        let mechanism = match race.kind {
            races::RaceKind::LostUpdate(_) => Mechanism::LostUpdate,
            races::RaceKind::WriteSkew => Mechanism::WriteSkew,
            _ => continue,
        };
        mechanisms.extend([(race.request, mechanism), (race.rival, mechanism)]);
    }
    let in_cycles =
        reports.in_cycles(&transactions).filter(|transaction| (from..to).contains(&transaction.at));
    let parts = in_cycles.map(|transaction| {
        let mechanism = mechanisms.get(&transaction.request).unwrap_or(&Mechanism::Unknown);
        mechanism.at(transaction.process).hits(transaction.request, transaction.at)
    });
    let committed = measured_transactions(facts, &transactions)
        .filter(|transaction| transaction.commit().is_some());
    divide_by_total(committed.count(), parts.collect())
}

/// The finished requests that committed at least one write transaction, but fewer than the median of such requests.
pub(crate) fn partial_requests(facts: &EvaluationContext<'_>) -> Vec<Part> {
    let transactions = facts.get::<Transactions>();
    let mut commits = SortedMap::new();
    let is_finished = |transaction: &EndedTransaction| {
        facts
            .recording
            .operations
            .get(transaction.request as usize)
            .is_some_and(|request| request.outcome.is_some())
    };
    for transaction in transactions
        .ended()
        .filter(|transaction| transaction.commit() > Some(0) && is_finished(transaction))
    {
        commits.entry(transaction.request).or_insert((0_u32, transaction)).0 += 1;
    }
    let mut commit_counts: Vec<_> = commits.values().map(|(count, _)| *count).collect();
    netsplit_base::sort::ascending(&mut commit_counts);
    let below_median =
        commits.values().filter(|(count, _)| *count < commit_counts[commit_counts.len() / 2]);
    below_median
        .map(|(_, first_commit)| {
            Mechanism::Unknown.at(first_commit.process).hits(first_commit.request, first_commit.at)
        })
        .collect()
}
