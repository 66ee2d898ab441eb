//! Checks serializability across databases. The branches of a two-phase commit are one transaction, so they can form a dependency cycle
//! that no single database has.

use netsplit_base::collections::SortedMap;
use netsplit_base::params::join_names;
use netsplit_base::summary::Evidence;
use netsplit_checker::verdicts::isolation::{self, History, Read, Transaction};
use netsplit_engine::observer::{CheckResult, EvaluationContext};

use super::fold::{EndedTransaction, Transactions};
use super::isolation::history;
use crate::node_kinds::two_phase::observer::committed_branches;

/// The history of all databases.
#[derive(Default)]
struct GlobalHistory<'a> {
    history: History,
    /// The first branch of each transaction of the history.
    first_branches: Vec<&'a EndedTransaction>,
    /// The index in the history of each two-phase commit, by id.
    indices: SortedMap<u64, u32>,
    /// The global id of each item, by database and local id.
    items: SortedMap<(usize, u32), u32>,
}

impl<'a> GlobalHistory<'a> {
    /// The index of a local transaction, or of the two-phase commit `id` to which it belongs.
    fn index_of(&mut self, local: &'a EndedTransaction, id: Option<u64>) -> u32 {
        let next = self.first_branches.len() as u32;
        let index = id.map_or(next, |id| *self.indices.entry(id).or_insert(next));
        if index == next {
            self.first_branches.push(local);
            let aborted = local.commit().is_none();
            self.history.transactions.push(Transaction { aborted, reads: Vec::new() });
        }
        index
    }

    fn item(&mut self, database: usize, item: u32) -> u32 {
        let next = self.items.len() as u32;
        *self.items.entry((database, item)).or_insert(next)
    }

    /// Adds the history of a database, given the global index of each of its transactions.
    fn add(&mut self, database: usize, local: &History, indices: &[u32]) {
        for (transaction, index) in local.transactions.iter().zip(indices) {
            for read in &transaction.reads {
                let item = self.item(database, read.item);
                let writer = read.writer.map(|writer| indices[writer as usize]);
                self.history.transactions[*index as usize].reads.push(Read {
                    item,
                    writer,
                    ..*read
                });
            }
        }
        for (item, writers) in &local.versions {
            let item = self.item(database, *item);
            let writers = writers.iter().map(|writer| indices[*writer as usize]);
            self.history.versions.insert(item, writers.collect());
        }
    }
}

/// The failure for a dependency cycle through two-phase commits, if there is such a cycle.
pub(super) fn find_cycle(facts: &EvaluationContext<'_>) -> Option<CheckResult> {
    let branches = committed_branches(facts);
    if branches.is_empty() {
        return None;
    }
    let transactions = facts.get::<Transactions>();
    let place = |local: &EndedTransaction| {
        (local.request, facts.plan.shape.processes[local.process as usize].node)
    };
    let mut commit_counts: SortedMap<_, usize> = SortedMap::new();
    for local in transactions.ended().filter(|local| local.commit().is_some()) {
        *commit_counts.entry(place(local)).or_default() += 1;
    }
    // A commit is known to be a branch only if its request has committed nothing else at that database.
    let id_of = |local: &EndedTransaction| {
        local.commit()?;
        let ids = branches.get(&place(local))?;
        (commit_counts[&place(local)] == ids.len() && ids.first() == ids.last()).then(|| ids[0])
    };
    let mut global = GlobalHistory::default();
    for (database, ended) in transactions.0.iter().enumerate() {
        let indices: Vec<_> =
            ended.iter().map(|local| global.index_of(local, id_of(local))).collect();
        global.add(database, &history(ended), &indices);
    }
    let report = isolation::check(&global.history);
    let finding = report.finding?;
    let cycle = || finding.edges.iter().map(|edge| global.first_branches[edge.from as usize]);
    let names: Vec<_> = cycle().map(|local| local.request.to_string()).collect();
    let summary = format!(
        "Each database is serializable alone, but their two-phase commits together contain {} (transactions in a dependency cycle: {}).",
        finding.anomaly.name(),
        report.entangled.len()
    );
    let evidence = Evidence {
        at: cycle().map(|local| local.at).max()?.as_secs(),
        requests: cycle().map(|local| local.request).collect(),
        processes: cycle().map(|local| local.process).take(1).collect(),
        says: format!(
            "No serial order fits the branches of these requests: {}.",
            join_names(names.iter().map(String::as_str))
        ),
    };
    Some(CheckResult::failed(summary, evidence))
}
