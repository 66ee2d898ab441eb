//! Warns about handlers that run a transaction several times at a database that deduplicates it.

use netsplit_base::collections::SortedMap;
use netsplit_base::params::{Path, shorten};
use netsplit_engine::plan::Notice;

use super::params::Service;
use crate::node_kinds::contract::NodeContext;
use crate::scenario::Step;

/// The number of executions of each transaction, by its database and name.
type ExecutionCounts<'a> = SortedMap<(&'a str, &'a str), u32>;

/// One notice per handler and repeated transaction.
pub(super) fn notices(service: &Service, site: NodeContext<'_>, path: &Path) -> Vec<Notice> {
    let mut notices = Vec::new();
    for (handler, steps) in &service.handlers {
        let counts = max_executions(steps).into_iter();
        let duplicates = counts
            .filter(|((database, name), count)| *count > 1 && deduplicates(site, database, name));
        notices.extend(duplicates.map(|((database, name), count)| {
            let database = shorten(database);
            let name = shorten(name);
            let problem = format!(
                "the handler runs the transaction {name} up to {count} times, but {database} commits it only once, because all executions have the same idempotency key"
            );
            let fix = "give each execution its own transaction name, or remove `idempotency`";
            Notice::new(&path.child("handlers").child(handler), problem, fix)
        }));
    }
    notices
}

fn deduplicates(site: NodeContext<'_>, node: &str, transaction: &str) -> bool {
    let database = site.kind_of(site.database_behind(node));
    database.is_some_and(|kind| kind.traits().remembers_requests && !kind.is_read_only(transaction))
}

/// The maximum number of executions on any path through the steps. The `else` of a `try` counts as a retry.
fn max_executions(steps: &[Step]) -> ExecutionCounts<'_> {
    let mut counts = ExecutionCounts::new();
    for (transaction, count) in steps.iter().flat_map(step_executions) {
        let sum = counts.entry(transaction).or_default();
        *sum = sum.saturating_add(count);
    }
    counts
}

fn step_executions(step: &Step) -> ExecutionCounts<'_> {
    if let Step::Transaction(transaction) = step {
        return ExecutionCounts::from([(
            (transaction.at.as_str(), transaction.transaction.as_str()),
            1,
        )]);
    }
    let mut counts = ExecutionCounts::new();
    let bodies = step.bodies().into_iter();
    for (transaction, count) in bodies.flat_map(|(_, steps)| max_executions(steps)) {
        let total = counts.entry(transaction).or_default();
        *total = match step {
            Step::Branch(_) | Step::Try(_) => count.max(*total),
            Step::Repeat(repeat) => count.saturating_mul(repeat.repeat),
            _ => count.saturating_add(*total),
        };
    }
    counts
}
