//! The causes of conflicts, and of the updates that their resolution discards.

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_engine::observer::{Derived, EvaluationContext};
use netsplit_engine::vocabulary::{NO_REQUEST, Observed};
use netsplit_machines::replication::multi_leader::{Conflicts, MultiLeaderSettings};

use super::guarantees::writer_request;
use super::updates::UndoneUpdates;
use super::writes::{AcceptedWrite, AllWrites, WriteHistory};
use crate::cause::{Mechanism, Part, divide_by_total};

/// Attributes one occurrence of `mechanism` to the replica that accepted a write.
pub(super) fn attribute_write(
    mechanism: Mechanism,
    store: &WriteHistory,
    write: &AcceptedWrite,
) -> Part {
    mechanism
        .at(store.first_process + write.dot.replica)
        .hits(writer_request(write).unwrap_or(NO_REQUEST), write.at)
}

/// True if the store of a process resolves conflicts by their timestamps.
pub(super) fn is_last_write_wins(facts: &EvaluationContext<'_>, process: u32) -> bool {
    let node = usize::from(facts.plan.shape.processes[process as usize].node);
    let settings = facts.plan.settings[0].nodes[node].machine_as::<MultiLeaderSettings>();
    settings.is_some_and(|settings| settings.conflicts == Conflicts::LastWriteWins)
}

pub(crate) fn lost_updates(facts: &EvaluationContext<'_>) -> Vec<Part> {
    facts.get::<UndoneUpdates>().lost.clone()
}

pub(crate) fn resurrected_items(facts: &EvaluationContext<'_>) -> Vec<Part> {
    facts.get::<UndoneUpdates>().resurrected.clone()
}

pub(crate) fn conflicting_writes(facts: &EvaluationContext<'_>) -> Vec<Part> {
    let (from, to) = facts.window();
    let mut parts = Vec::new();
    let mut total = 0;
    for store in &facts.get::<AllWrites>().0 {
        for (index, write) in
            store.durable_writes().filter(|(_, write)| (from..to).contains(&write.at))
        {
            total += 1;
            parts.extend(
                store
                    .concurrent_write(index)
                    .map(|_| attribute_write(Mechanism::ConcurrentWrite, store, write)),
            );
        }
    }
    divide_by_total(total, parts)
}

/// The values that a replica discarded in favour of the higher timestamp of a write that was accepted earlier.
pub(crate) struct OutrankedWrites(pub(crate) SortedSet<u32>);

impl Derived for OutrankedWrites {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let mut accepted_at = SortedMap::new();
        let mut current_values = SortedMap::new();
        let mut outranked_values = SortedSet::new();
        for observation in &facts.recording.observations {
            if let Observed::Written { value, .. } = observation.what {
                accepted_at.insert(value, observation.at);
            } else if let Observed::Merged { key, value, counts, .. } = observation.what {
                let winner = current_values.entry((observation.process, key)).or_insert(value);
                let loser = if counts { std::mem::replace(winner, value) } else { value };
                if accepted_at.get(&*winner) < accepted_at.get(&loser)
                    && is_last_write_wins(facts, observation.process)
                {
                    outranked_values.insert(loser);
                }
            }
        }
        Self(outranked_values)
    }
}
