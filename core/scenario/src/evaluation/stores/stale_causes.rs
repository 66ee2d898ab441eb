//! The cause of each stale read, from the write that it missed.

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::sort;
use netsplit_base::time::Instant;
use netsplit_engine::observer::{Derived, EvaluationContext, Loss};
use netsplit_engine::plan::Plan;
use netsplit_engine::plan::timetable::settings_at;
use netsplit_engine::recording::StoreCall;
use netsplit_engine::vocabulary::Observed;
use netsplit_machines::replication::quorum::{QuorumSettings, Regions};

use super::history;
use super::staleness::{has_registers, is_successful_read, reads};
use crate::cause::{Mechanism, Part, divide_by_total};
use crate::evaluation::losses;
use crate::stores::is_acknowledged_write;
use crate::stores::wipes::Wipes;

pub(in crate::evaluation) fn attribute_stale_reads(facts: &EvaluationContext<'_>) -> Vec<Part> {
    let (from, to) = facts.window();
    let mut parts = Vec::new();
    let mut total = 0;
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
                    facts.get::<QuorumVersions>().miss_reason(facts.plan, *quorums, call, missed)
                });
                let period = [missed.invoked, call.completed];
                let is_erased = mechanism == Mechanism::Unknown
                    && facts.get::<Wipes>().explain_miss(facts.plan, store, period);
                let cause =
                    if is_erased { facts.get::<Wipes>().mechanism(store) } else { mechanism }
                        .at(first_process);
                let loss = lost.get(&(cause.place, Some(missed.request)));
                let loss = loss.filter(|loss| loss.witness.at <= call.completed);
                parts.push(loss.map_or(cause, |loss| loss.cause).hits(call.request, call.invoked));
            }
        }
    }
    divide_by_total(total, parts)
}

/// The request and completion time of each stale read of a store, over the whole run, sorted.
pub fn stale_reads(facts: &EvaluationContext<'_>, store: usize) -> Vec<(u32, Instant)> {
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
pub(in crate::evaluation) fn read_inversions(facts: &EvaluationContext<'_>) -> Vec<Part> {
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
        let mut ended = completed_reads.into_iter().peekable();
        let mut newest = SortedMap::new();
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
    /// By store and key: the times at which a write that was already stored got another timestamp.
    repeats: SortedMap<(usize, u32), Vec<Instant>>,
    hinted: SortedSet<(usize, u32)>,
}

impl Derived for QuorumVersions {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let mut versions = Self::default();
        for (node, _) in facts.plan.quorum_stores() {
            let store = usize::from(facts.plan.shape.processes[node.first as usize].node);
            for observation in facts.observations_of(node) {
                let (Observed::Stored { key, value, timestamp, .. }
                | Observed::Hinted { key, value, timestamp, .. }) = observation.what
                else {
                    continue;
                };
                if matches!(observation.what, Observed::Hinted { .. }) {
                    versions.hinted.insert((store, value));
                }
                let copies = versions.copies.entry((store, value)).or_default();
                if copies
                    .iter()
                    .map(|(_, earlier)| *earlier)
                    .max()
                    .is_some_and(|max| max < timestamp)
                {
                    versions.repeats.entry((store, key)).or_default().push(observation.at);
                }
                copies.push((observation.at, timestamp));
            }
        }
        versions
    }
}

impl QuorumVersions {
    /// The reason why a store has lost an acknowledged write. A write that it had stored may be overwritten at any later time.
    pub(in crate::evaluation) fn loss_cause(
        &self,
        facts: &EvaluationContext<'_>,
        store: usize,
        loss: &Loss,
    ) -> Mechanism {
        let request = loss.request().and_then(|id| facts.recording.operations.get(id as usize));
        let from = request.map_or(loss.at, |request| request.arrived);
        let is_stored = self.copies.contains_key(&(store, loss.value));
        let to = if is_stored { facts.recording.end } else { loss.at };
        self.inversion_cause(facts.plan, (store, loss.key), [from, to])
    }

    /// The reason why a write to a key that began at `from` has lost to an earlier write by `to`.
    fn inversion_cause(
        &self,
        plan: &Plan,
        (store, key): (usize, u32),
        [from, to]: [Instant; 2],
    ) -> Mechanism {
        let repeats = self.repeats.get(&(store, key)).map_or(&[][..], Vec::as_slice);
        if repeats.get(repeats.partition_point(|at| *at < from)).is_some_and(|at| *at <= to) {
            Mechanism::DelayedWrite
        } else if losses::has_clock_fault(plan, store, to) {
            Mechanism::OlderTimestamp
        } else {
            Mechanism::Unknown
        }
    }

    /// The reason why `read` missed a write. A quorum read returns the highest version among the replicas that it reaches.
    fn miss_reason(
        &self,
        plan: &Plan,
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
        // A replica acknowledges a write without storing it if it has a higher version.
        if timestamps(missed).min() <= timestamps(read).max() {
            self.inversion_cause(plan, (store, read.key), [missed.invoked, read.completed])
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
