//! The rows that each request has committed, in any kind of database, and that survive the run.

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::time::Instant;
use netsplit_base::topology::NodeShape;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::accesses::applied_writes;
use netsplit_engine::vocabulary::{Observed, TransactionChange, Verb};
use netsplit_engine::write_values::writer_of;

use crate::node_kinds::database::{nodes_with_rows, surviving_writes};
use crate::stores::duplicates::has_version;
use crate::stores::losses::LostWrites;

/// The commits of one request at one database.
#[derive(Clone, Copy)]
pub(crate) struct Row {
    /// The time of the first commit.
    pub(crate) at: Instant,
    pub(super) commits: usize,
}

/// The tables, and the databases with an outbox. Each of their rows needs an event.
pub(super) fn tables(plan: &Plan) -> SortedSet<u16> {
    nodes_with_rows(plan).map(|node| plan.shape.processes[node.first as usize].node).collect()
}

/// The surviving rows, by request and node.
pub(crate) fn surviving_rows(facts: &EvaluationContext<'_>) -> SortedMap<(u32, u16), Row> {
    let mut rows = table_rows(facts);
    let tables = tables(facts.plan);
    let lost = facts.get::<LostWrites>();
    let plain_writes = applied_writes(facts.recording).iter().copied();
    let kept_writes = plain_writes.filter(|write| !lost.0.contains(&(write.store, write.request)));
    for write in kept_writes.chain(surviving_writes(facts)) {
        if !tables.contains(&write.store) {
            let row = Row { at: write.at, commits: 0 };
            rows.entry((write.request, write.store)).or_insert(row).commits += 1;
        }
    }
    // A replicated store may keep a write that it has not acknowledged.
    for call in &facts.recording.store_calls {
        if call.kind == Verb::Write
            && !tables.contains(&call.store)
            && !lost.0.contains(&(call.store, call.request))
            && has_version(facts, call.store, call.request)
        {
            rows.entry((call.request, call.store)).or_insert(Row { at: call.invoked, commits: 1 });
        }
    }
    rows
}

fn table_rows(facts: &EvaluationContext<'_>) -> SortedMap<(u32, u16), Row> {
    let mut rows: SortedMap<_, Row> = SortedMap::new();
    for table in nodes_with_rows(facts.plan) {
        let node = facts.plan.shape.processes[table.first as usize].node;
        for observation in facts.observations_of(table) {
            if let Observed::Stored { value, .. } = observation.what
                && let Some(request) = writer_of(value)
            {
                let row = Row { at: observation.at, commits: 0 };
                rows.entry((request, node)).or_insert(row).commits += 1;
            }
        }
        for (&request, &lost) in &lost_commit_counts(facts, table) {
            if let Some(row) = rows.get_mut(&(request, node)) {
                row.commits = row.commits.saturating_sub(lost as usize);
            }
        }
    }
    rows.retain(|_, row| row.commits > 0);
    rows
}

/// For each request, the number of its commits that a table has lost for good. A second failover can restore a commit, which only the final log shows.
pub(super) fn lost_commit_counts(
    facts: &EvaluationContext<'_>,
    table: &NodeShape,
) -> SortedMap<u32, u32> {
    let mut lost: SortedMap<u32, u32> = SortedMap::new();
    let mut unmatched: SortedMap<u32, u32> = SortedMap::new();
    for observation in facts.observations_of(table) {
        let (counts, request) = match observation.what {
            Observed::Transaction { request, change: TransactionChange::Lost { .. } } => {
                (&mut lost, Some(request))
            }
            // A transaction without writes can be logged too, and must not stand in for a lost row.
            Observed::Transaction {
                request,
                change: TransactionChange::Committed { commit: 0 },
            } => (&mut unmatched, Some(request)),
            Observed::Stored { value, .. } => (&mut unmatched, writer_of(value)),
            _ => continue,
        };
        if let Some(request) = request {
            *counts.entry(request).or_default() += 1;
        }
    }
    let node = facts.plan.shape.processes[table.first as usize].node;
    let final_log = facts.recording.stored_commits.get(&node).map_or_default(Vec::as_slice);
    for request in final_log.iter().filter_map(|(_, value, _)| writer_of(*value)) {
        if let Some((lost, unmatched)) = lost.get_mut(&request).zip(unmatched.get_mut(&request)) {
            *unmatched = unmatched.saturating_sub(1);
            *lost = (*lost).min(*unmatched);
        }
    }
    lost.retain(|_, count| *count > 0);
    lost
}
