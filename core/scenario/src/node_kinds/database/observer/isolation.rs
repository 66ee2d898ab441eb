//! Checks serializability. The evidence of a violation is a short dependency cycle.

use std::collections::BTreeMap;

use netsplit_base::collections::SortedMap;
use netsplit_base::params::capitalize;
use netsplit_base::summary::Evidence;
use netsplit_base::unit::Unit;
use netsplit_checker::verdicts::isolation::{
    self, Dependency, Edge, Finding, History, Read, Report, Transaction,
};
use netsplit_engine::observer::{CheckResult, Derived, EvaluationContext};

use super::fold::{EndedTransaction, Transactions};
use super::{Settings, transactional_databases};

/// Reports on the dependencies in each database, in the order of the plan.
pub(super) struct IsolationReports(Vec<Report>);

impl Derived for IsolationReports {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let transactions = facts.get::<Transactions>();
        let report = |ended: &Vec<EndedTransaction>| isolation::check(&history(ended));
        Self(transactions.0.iter().map(report).collect())
    }
}

impl IsolationReports {
    /// The transactions that are part of a dependency cycle.
    pub(super) fn in_cycles<'a>(
        &self,
        transactions: &'a Transactions,
    ) -> impl Iterator<Item = &'a EndedTransaction> {
        let per_database = self.0.iter().zip(&transactions.0);
        per_database.flat_map(|(report, ended)| {
            let indices = report.entangled.iter();
            indices.map(|index| &ended[*index as usize])
        })
    }
}

/// Converts transactions to the checker's history, keeping their indices. Commit numbers give the version order.
pub fn history(ended: &[EndedTransaction]) -> History {
    let mut writers = SortedMap::new();
    let mut versions: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for (index, transaction) in ended.iter().enumerate() {
        if let Some(commit) = transaction.commit().filter(|commit| *commit > 0) {
            writers.insert(commit, index as u32);
        }
        for (item, _) in &transaction.writes {
            versions.entry(*item).or_default().push(index as u32);
        }
    }
    let to_read = |(item, commit): &(u32, u32)| Read {
        item: *item,
        writer: writers.get(commit).copied(),
        intermediate: false,
    };
    let transactions = ended.iter().map(|transaction| Transaction {
        aborted: transaction.commit().is_none(),
        reads: transaction.reads.iter().map(to_read).collect(),
    });
    History { transactions: transactions.collect(), versions, ..History::default() }
}

pub(super) fn check(facts: &EvaluationContext<'_>) -> CheckResult {
    let transactions = facts.get::<Transactions>();
    let reports = facts.get::<IsolationReports>();
    let count = transactions.ended().filter(|transaction| transaction.commit().is_some()).count();
    let committed_count = Unit::Count.print(count as f64);
    let databases = transactional_databases(facts.plan);
    let mut per_database = databases.zip(transactions.0.iter().zip(&reports.0));
    let violation = per_database.find_map(|((_, settings), (ended, report))| {
        Some((settings, ended, report.finding.as_ref()?))
    });
    let Some((settings, ended, finding)) = violation else {
        let summary = format!(
            "The committed transactions ({committed_count}) are equivalent to a serial execution."
        );
        return super::distributed::find_cycle(facts).unwrap_or_else(|| {
            CheckResult::checked(count, "committed transactions", summary, None)
        });
    };
    let in_cycles = Unit::Count.print(reports.in_cycles(&transactions).count() as f64);
    let summary = format!(
        "The history contains {}. Committed transactions that are not serializable because they form a dependency cycle: {in_cycles} of {committed_count}.",
        finding.anomaly.name()
    );
    CheckResult::failed(summary, evidence(settings, ended, finding))
}

fn evidence(settings: &Settings, transactions: &[EndedTransaction], finding: &Finding) -> Evidence {
    let edges = finding.edges.iter();
    let descriptions: Vec<_> =
        edges.clone().map(|edge| describe_edge(settings, transactions, edge)).collect();
    let cycle_transactions = || edges.clone().map(|edge| &transactions[edge.from as usize]);
    let last_commit_at =
        cycle_transactions().map(|transaction| transaction.at).max().unwrap_or_default();
    let mut processes: Vec<_> =
        cycle_transactions().map(|transaction| transaction.process).collect();
    processes.dedup();
    Evidence {
        at: last_commit_at.as_secs(),
        requests: cycle_transactions().map(|transaction| transaction.request).collect(),
        processes,
        says: format!("{}.", capitalize(&descriptions.join(", and "))),
    }
}

/// Describes a dependency edge.
fn describe_edge(settings: &Settings, transactions: &[EndedTransaction], edge: &Edge) -> String {
    let [from, to] = [edge.from, edge.to].map(|index| transactions[index as usize].request);
    let item = settings.item_name(edge.item);
    match edge.dependency {
        Dependency::Overwritten => {
            format!("request {to} overwrote {item} after request {from} wrote it")
        }
        Dependency::Read => {
            format!("request {to} read the value of {item} that request {from} wrote")
        }
        Dependency::RealTime => format!("request {from} completed before request {to} started"),
        Dependency::ReadBefore => {
            format!("request {from} read {item} without seeing the write of request {to}")
        }
    }
}
