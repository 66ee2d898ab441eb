//! Compares the acknowledged writes of a quorum store with the versions on its disks.
//!
//! A later or concurrent write may replace a write. Under clock skew, last-write-wins can instead keep an earlier write, and discard the
//! new one although it is acknowledged. An erased disk loses the writes of which it had the last copy.

use crate::stores::is_acknowledged_write;
use crate::stores::wipes::Wipes;
use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::time::{Instant, Span};
use netsplit_base::topology::NodeShape;
use netsplit_engine::observer::{EvaluationContext, Loss};
use netsplit_engine::recording::{Observation, StoreCall};
use netsplit_engine::vocabulary::Observed;
use netsplit_machines::replication::quorum::QuorumSettings;

use super::under_replicated::{Version, stored_version};

/// The acknowledged writes by key and value. If a write was retried, its last call is used.
fn acknowledged_writes<'a>(
    facts: &EvaluationContext<'a>,
    store: &NodeShape,
) -> SortedMap<(u32, u32), &'a StoreCall> {
    let node = facts.plan.shape.processes[store.first as usize].node;
    let calls = facts.calls_of(node.into()).into_iter();
    let writes = calls.filter(|call| is_acknowledged_write(call));
    writes.map(|call| ((call.key, call.value), call)).collect()
}

pub(super) fn find_losses(facts: &EvaluationContext<'_>) -> Vec<Loss> {
    let stores = facts.plan.quorum_stores();
    let store_losses = |(store, _)| {
        let mut losses = erased_writes(facts, store);
        for loss in discarded_writes(facts, store) {
            losses.entry((loss.key, loss.value)).or_insert(loss);
        }
        losses.into_values()
    };
    stores.flat_map(store_losses).collect()
}

/// The acknowledged writes, by key and value, whose last copy was erased while no disk had a newer version.
fn erased_writes(facts: &EvaluationContext<'_>, store: &NodeShape) -> SortedMap<(u32, u32), Loss> {
    let mut losses = SortedMap::new();
    let is_wipe = |seen: &Observation| matches!(seen.what, Observed::Crashed { .. });
    if !facts.observations_of(store).any(is_wipe) {
        return losses;
    }
    // By key: every version so far, and the version of each process, in its data or in a hint for a replica.
    let mut versions: SortedMap<u32, SortedSet<Version>> = SortedMap::new();
    let mut copies: SortedMap<u32, SortedMap<(u32, Option<u8>), Version>> = SortedMap::new();
    let mut last_wipe = None;
    for seen @ &Observation { at, process, what } in facts.observations_of(store) {
        if let Some((key, version)) = stored_version(seen) {
            let home = if let Observed::Hinted { home, .. } = what { Some(home) } else { None };
            let copy = copies.entry(key).or_default().entry((process, home)).or_default();
            *copy = version.max(*copy);
            versions.entry(key).or_default().insert(version);
            losses.remove(&(key, version.2));
            // A copy that survives a crash is observed again at once, and still supersedes the older versions.
            if last_wipe == Some((at, process)) {
                for &(.., value) in versions[&key].range(..version) {
                    if losses
                        .get(&(key, value))
                        .is_some_and(|loss: &Loss| (loss.at, loss.process) == (at, process))
                    {
                        losses.remove(&(key, value));
                    }
                }
            }
        } else if let Observed::HandedOver { key, home } = what {
            copies.entry(key).or_default().remove(&(process, Some(home)));
        } else if is_wipe(seen) {
            last_wipe = Some((at, process));
            for (&key, copies) in &mut copies {
                copies.retain(|(holder, _), _| *holder != process);
                let newest = copies.values().max().copied().unwrap_or_default();
                for &(.., value) in versions[&key].range(newest..).filter(|lost| lost.2 != newest.2)
                {
                    losses.entry((key, value)).or_insert(Loss { at, process, key, value });
                }
            }
        }
    }
    let writes = acknowledged_writes(facts, store);
    losses.retain(|write, _| writes.contains_key(write));
    losses
}

/// The writes that were acknowledged although an earlier write still had the highest version on any disk.
fn discarded_writes(facts: &EvaluationContext<'_>, store: &NodeShape) -> Vec<Loss> {
    // For each key, the history of its highest version.
    let mut winners: SortedMap<u32, Vec<(Instant, Version)>> = SortedMap::new();
    for observation in facts.observations_of(store) {
        if let Some((key, version)) = stored_version(observation) {
            let history = winners.entry(key).or_default();
            if history.last().is_none_or(|(_, highest)| *highest < version) {
                history.push((observation.at, version));
            }
        }
    }
    let writes = acknowledged_writes(facts, store);
    let lost_writes = writes.values().filter(|call| {
        let history = winners.get(&call.key).map_or(&[][..], Vec::as_slice);
        let past_versions = &history[..history.partition_point(|(at, _)| *at <= call.completed)];
        past_versions.last().is_none_or(|&(stored_at, (.., value))| {
            let winner = writes.get(&(call.key, value));
            winner.is_some_and(|winner| {
                let ended_at = stored_at.max(winner.completed);
                // A handler starts its next write at the same instant as its previous write ends.
                let is_previous = winner.request == call.request && winner.value < call.value;
                ended_at < call.invoked || is_previous && ended_at == call.invoked
            })
        })
    });
    let loss = |call: &&StoreCall| Loss {
        at: call.completed,
        process: store.first,
        key: call.key,
        value: call.value,
    };
    lost_writes.map(loss).collect()
}

/// The number of keys whose newest acknowledged write exists only on processes that are down at the end of the run.
pub(crate) fn stranded_writes(facts: &EvaluationContext<'_>) -> usize {
    let is_down = |process| facts.recording.unfinished.is_unready(process);
    let count_stranded = |(store, quorums): (&NodeShape, &QuorumSettings)| {
        let writes = acknowledged_writes(facts, store);
        let mut versions_by_key: SortedMap<u32, (Version, Version)> = SortedMap::new();
        let node = facts.plan.shape.processes[store.first as usize].node.into();
        let wipes = facts.get::<Wipes>();
        let survives = |seen: &&Observation| {
            wipes
                .between(node, seen.at + Span(1), Instant::NEVER)
                .all(|process| process != seen.process)
        };
        for observation in facts.observations_of(store).filter(survives) {
            let Some((key, version)) =
                stored_version(observation).filter(|_| observation.what.is_readable(quorums))
            else {
                continue;
            };
            let (required, available) = versions_by_key.entry(key).or_default();
            if !is_down(observation.process) {
                *available = version.max(*available);
            } else if writes.contains_key(&(key, version.2)) {
                *required = version.max(*required);
            }
        }
        // A retry stores the same value under another timestamp.
        versions_by_key
            .values()
            .filter(|(required, available)| available < required && available.2 != required.2)
            .count()
    };
    let degraded_stores =
        facts.plan.quorum_stores().filter(|(store, _)| store.processes().any(is_down));
    degraded_stores.map(count_stranded).sum()
}
