//! Finds the requests that read several databases in separate transactions, which the check of serializability does not relate.

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_engine::observer::EvaluationContext;

use super::fold::Transactions;
use super::transactional_databases;
use crate::node_kinds::two_phase::observer::committed_branches;

/// The databases that one request has used.
#[derive(Default)]
struct Visits {
    /// Those of its read-only transactions, apart from the branches of a two-phase commit.
    queried: Vec<u16>,
    read: Vec<u16>,
    written: Vec<u16>,
}

/// Two databases that one request reads, at least one of them in a transaction of its own, and that one request writes.
pub(crate) fn split_read(facts: &EvaluationContext<'_>) -> Option<[u16; 2]> {
    transactional_databases(facts.plan).nth(1)?;
    let branches = committed_branches(facts);
    let mut by_request: SortedMap<u32, Visits> = SortedMap::new();
    let transactions = facts.get::<Transactions>();
    for transaction in transactions.ended().filter(|ended| ended.commit().is_some()) {
        let node = facts.plan.shape.processes[transaction.process as usize].node;
        let visits = by_request.entry(transaction.request).or_default();
        let [reads, writes] = [transaction.reads.len(), transaction.writes.len()].map(|n| n > 0);
        let is_query = reads && !writes && !branches.contains_key(&(transaction.request, node));
        for (nodes, is_listed) in [
            (&mut visits.queried, is_query),
            (&mut visits.read, reads),
            (&mut visits.written, writes),
        ] {
            if is_listed && !nodes.contains(&node) {
                nodes.push(node);
            }
        }
    }
    let written_together: SortedSet<_> =
        by_request.values().flat_map(|visits| pairs(&visits.written, &visits.written)).collect();
    let mut read_apart =
        by_request.values().flat_map(|visits| pairs(&visits.queried, &visits.read));
    read_apart.find(|pair| written_together.contains(pair))
}

fn pairs(firsts: &[u16], seconds: &[u16]) -> impl Iterator<Item = [u16; 2]> {
    let all = firsts.iter().flat_map(move |first| seconds.iter().map(|second| [*first, *second]));
    all.filter(|[first, second]| first != second)
}
