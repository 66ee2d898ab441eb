//! Duplicate writes: executions of a write beyond the first.
//!
//! A single process applies a write when it acknowledges it. A replicated store may apply a write and then fail to respond, or acknowledge
//! a write and then lose it, so its data decides.

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::topology::NodeShape;
use netsplit_engine::observer::{Derived, EvaluationContext};
use netsplit_engine::vocabulary::{DecreeChange, Observed, written_by};
use netsplit_engine::write_values::first_value;

use crate::node_kinds::broker::transactional::is_transactional_consumer;
use crate::stores::leadership::final_log;

/// The number of duplicates by node and request.
pub(crate) fn counts_by_request(facts: &EvaluationContext<'_>) -> SortedMap<(u16, u32), u32> {
    let shape = &facts.plan.shape;
    let mut duplicates: SortedMap<_, u32> = SortedMap::new();
    for observation in &facts.recording.observations {
        if let Observed::Repeated { request } = observation.what
            && !is_transactional_consumer(facts.plan, observation.process)
        {
            let node = shape.processes[observation.process as usize].node;
            *duplicates.entry((node, request)).or_default() += 1;
        }
    }
    for write in &facts.recording.retried_writes {
        let all_versions = facts.get::<VersionsByNode>();
        let versions = &all_versions.0[usize::from(write.store)];
        let applied = versions.count(written_by(write.request)).min(write.submitted);
        let count = duplicates.entry((write.store, write.request)).or_default();
        let lower_bound = if versions.is_complete { 0 } else { *count };
        *count = applied.saturating_sub(write.intended).max(lower_bound);
    }
    duplicates
}

/// True if a replicated store has created a version for a request, whether or not it has acknowledged the write.
pub(crate) fn has_version(facts: &EvaluationContext<'_>, store: u16, request: u32) -> bool {
    facts.get::<VersionsByNode>().0[usize::from(store)].count(written_by(request)) > 0
}

struct VersionsByNode(Vec<Versions>);

impl Derived for VersionsByNode {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        Self(facts.plan.shape.topology.nodes.iter().map(|node| Versions::of(facts, node)).collect())
    }
}

/// The versions that a replicated store has created.
struct Versions {
    /// The first value of each version's request, sorted.
    values: Vec<u32>,
    /// False for a store without a log, where a version that is outdated on arrival leaves no trace.
    is_complete: bool,
}

impl Versions {
    fn of(facts: &EvaluationContext<'_>, store: &NodeShape) -> Self {
        if let Some(log) = final_log(facts, store) {
            let mut values: Vec<_> = log.iter().map(|entry| first_value(entry.value)).collect();
            values.sort_unstable();
            return Self { values, is_complete: true };
        }
        let versions = facts.observations_of(store).filter_map(|seen| match seen.what {
            Observed::Stored { value, timestamp, coordinator, .. } => {
                Some((value, timestamp, coordinator))
            }
            // The replica that accepts a write may lose it in a crash.
            Observed::Merged { value, number, replica, .. }
                if store.first + u32::from(replica) != seen.process =>
            {
                Some((value, number.into(), replica))
            }
            Observed::Decree { decree, change: DecreeChange::Learned(chosen), .. } => {
                Some((chosen.writes, decree.into(), 0))
            }
            _ => None,
        });
        let versions: SortedSet<_> = versions.collect();
        let mut values: Vec<_> =
            versions.into_iter().map(|(value, ..)| first_value(value)).collect();
        values.sort_unstable();
        Self { values, is_complete: false }
    }

    fn count(&self, value: u32) -> u32 {
        let rest = &self.values[self.values.partition_point(|other| *other < value)..];
        rest.partition_point(|other| *other == value) as u32
    }
}
