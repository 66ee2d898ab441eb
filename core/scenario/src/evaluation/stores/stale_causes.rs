//! The cause of each stale read, from the write that it missed.

use netsplit_base::internal::{SortedMap, SortedSet};
use netsplit_base::sort;
use netsplit_base::time::Instant;
use netsplit_engine::internal::{QuorumStore, settings_at};
use netsplit_engine::observer::{Derived, Facts};
use netsplit_engine::recording::StoreCall;
use netsplit_engine::vocabulary::Observed;
use netsplit_machines::replication::quorum::{QuorumSettings, Regions};

use super::history;
use super::staleness::{has_registers, is_successful_read, reads};
use crate::cause::{Mechanism, Part, divide_by_total};
use crate::evaluation::losses;
use crate::stores::is_acknowledged_write;

pub(in crate::evaluation) fn attribute_stale_reads(facts: &Facts<'_>) -> Vec<Part> {
    let ((from, to), mut parts, mut total) = (facts.window(), Vec::new(), 0);
    let losses = losses::attribute_lost_writes(facts);
    let lost: SortedMap<_, _> =
        losses.iter().map(|loss| ((loss.cause.place, loss.witness.request), loss)).collect();
    for store in (0..facts.plan.shape.traits.len()).filter(|store| has_registers(facts, *store)) {
        let calls = history::store_operations(facts, store);
        let writes = StoreWrites::of(&calls);
        let first_process = facts.plan.shape.topology.nodes[store].first;
        let measured_reads =
            calls.iter().filter(|call| is_successful_read(call)).zip(reads(&calls));
        for (call, read) in measured_reads.filter(|(call, _)| (from..to).contains(&call.invoked)) {
            total += 1;
            if let Some(missed) = writes.latest_before(call).filter(|_| read.is_stale()) {
                let quorums = settings_at(facts.plan, missed.invoked).nodes[store].machine_as();
                let mechanism = quorums.map_or(Mechanism::Unknown, |quorums| {
                    facts.get::<QuorumVersions>().miss_reason(*quorums, call, missed)
                });
                let cause = mechanism.at(first_process);
                let loss = lost.get(&(cause.place, Some(missed.request)));
                let loss = loss.filter(|loss| loss.witness.at <= call.completed);
                parts.push(loss.map_or(cause, |loss| loss.cause).hits(call.request, call.invoked));
            }
        }
    }
    divide_by_total(total, parts)
}

/// The request and completion time of each stale read of a store, over the whole run, sorted.
pub fn stale_reads(facts: &Facts<'_>, store: usize) -> Vec<(u32, Instant)> {
    let calls = history::store_operations(facts, store);
    let checked = calls.iter().filter(|call| is_successful_read(call)).zip(reads(&calls));
    let mut stale: Vec<_> = checked
        .filter(|(_, read)| read.is_stale())
        .map(|(call, _)| (call.request, call.completed))
        .collect();
    sort::ascending(&mut stale);
    stale
}

/// The reads that miss an unacknowledged write which an earlier read has returned.
pub(in crate::evaluation) fn read_inversions(facts: &Facts<'_>) -> Vec<Part> {
    let mut parts = Vec::new();
    let stores = facts.plan.shape.topology.nodes.iter().enumerate();
    for (store, node) in
        stores.filter(|(store, node)| has_registers(facts, *store) && node.members() > 1)
    {
        let calls = history::store_operations(facts, store);
        let writes = calls.iter().filter(|call| call.kind.mutates());
        let writes: SortedMap<_, _> = writes.map(|call| (call.value, call)).collect();
        let mut completed_reads: Vec<_> =
            calls.iter().filter(|call| is_successful_read(call)).collect();
        sort::by_key(&mut completed_reads, |call| call.completed);
        // By key: the start of the newest write that a read has returned.
        let (mut ended, mut newest) = (completed_reads.into_iter().peekable(), SortedMap::new());
        for (call, read) in calls.iter().filter(|call| is_successful_read(call)).zip(reads(&calls))
        {
            while let Some(earlier) = ended.next_if(|earlier| earlier.completed < call.invoked) {
                let start = newest.entry(earlier.key).or_insert(None);
                *start = writes.get(&earlier.value).map(|write| write.invoked).max(*start);
            }
            let returned_write_end = writes.get(&call.value).map(|write| write.completed);
            if !read.is_stale() && returned_write_end < newest.get(&call.key).copied().flatten() {
                parts.push(Mechanism::PartialWrite.at(node.first).hits(call.request, call.invoked));
            }
        }
    }
    parts
}

/// The versions that the quorum stores have stored.
#[derive(Default)]
pub(in crate::evaluation) struct QuorumVersions {
    /// By store and value: the time and timestamp of each copy. A write that is sent again gets a new timestamp.
    copies: SortedMap<(usize, u32), Vec<(Instant, u64)>>,
    /// By store and value: the writes whose timestamp is below one that was stored before they began. Only clock skew does that.
    backdated: SortedSet<(usize, u32)>,
    hinted: SortedSet<(usize, u32)>,
}

impl Derived for QuorumVersions {
    fn of(facts: &Facts<'_>) -> Self {
        let mut versions = Self::default();
        for (node, _) in QuorumStore::all(facts.plan) {
            let store = usize::from(facts.plan.shape.processes[node.first as usize].node);
            let writes = facts.calls_of(store).into_iter().filter(|call| call.kind.mutates());
            let mut writes = writes.peekable();
            let mut highest_by_key = SortedMap::<u32, u64>::new();
            let mut highest_before_write = SortedMap::new();
            for observation in facts.observations_of(node) {
                let (Observed::Stored { key, value, timestamp, .. }
                | Observed::Hinted { key, value, timestamp, .. }) = observation.what
                else {
                    continue;
                };
                while let Some(write) = writes.next_if(|write| write.invoked <= observation.at) {
                    let highest = highest_by_key.get(&write.key).copied();
                    highest_before_write.entry(write.value).or_insert(highest);
                }
                let highest = highest_by_key.entry(key).or_default();
                *highest = timestamp.max(*highest);
                if highest_before_write.get(&value) > Some(&Some(timestamp)) {
                    versions.backdated.insert((store, value));
                }
                if matches!(observation.what, Observed::Hinted { .. }) {
                    versions.hinted.insert((store, value));
                }
                versions
                    .copies
                    .entry((store, value))
                    .or_default()
                    .push((observation.at, timestamp));
            }
        }
        versions
    }
}

impl QuorumVersions {
    /// The reason why a write has a lower timestamp than a write that was acknowledged before it.
    pub(in crate::evaluation) fn inversion_cause(&self, store: usize, value: u32) -> Mechanism {
        if self.backdated.contains(&(store, value)) {
            Mechanism::OlderTimestamp
        } else {
            Mechanism::DelayedWrite
        }
    }

    /// The reason why `read` missed a write. A quorum read returns the highest version among the replicas that it reaches.
    fn miss_reason(
        &self,
        quorums: QuorumSettings,
        read: &StoreCall,
        missed: &StoreCall,
    ) -> Mechanism {
        let store = usize::from(read.store);
        let timestamps = |call: &StoreCall| {
            let copies = self.copies.get(&(store, call.value)).into_iter().flatten();
            copies.filter(|(at, _)| *at <= read.completed).map(|(_, timestamp)| *timestamp)
        };
        let is_overlapping = quorums.read + quorums.write > quorums.replicas
            && quorums.regions == Regions::default();
        if timestamps(missed).min().is_some_and(|newer| timestamps(read).max() >= Some(newer)) {
            self.inversion_cause(store, missed.value)
        } else if quorums.spares > 0 && self.hinted.contains(&(store, missed.value)) {
            Mechanism::SloppyQuorum
        } else if is_overlapping {
            Mechanism::Unknown
        } else {
            Mechanism::DisjointQuorums
        }
    }
}

/// The acknowledged writes to one store, sorted by key and start time.
struct StoreWrites<'a>(Vec<&'a StoreCall>);

impl<'a> StoreWrites<'a> {
    fn of(calls: &'a [StoreCall]) -> Self {
        let mut writes: Vec<_> = calls.iter().filter(|call| is_acknowledged_write(call)).collect();
        sort::by_key(&mut writes, |call| (call.key, call.invoked));
        Self(writes)
    }

    /// Of the writes that were acknowledged before a read began, the last to begin.
    fn latest_before(&self, read: &StoreCall) -> Option<&'a StoreCall> {
        let end =
            self.0.partition_point(|write| (write.key, write.invoked) < (read.key, read.invoked));
        self.0[..end].iter().copied().rfind(|write| write.completed < read.invoked)
    }
}
