//! The cause of each stale read, from the write that it missed.

use netsplit_base::internal::{SortedMap, SortedSet};
use netsplit_base::sort;
use netsplit_base::time::Instant;
use netsplit_engine::observer::Facts;
use netsplit_engine::recording::StoreCall;
use netsplit_engine::vocabulary::{Observed, Outcome};
use netsplit_machines::replication::quorum::QuorumSettings;

use super::history;
use super::staleness::{has_registers, is_successful_read, reads};
use crate::cause::{Mechanism, Part, divide_by_total};
use crate::evaluation::losses;

pub(in crate::evaluation) fn attribute_stale_reads(facts: &Facts<'_>) -> Vec<Part> {
    let ((from, to), mut parts, mut total) = (facts.window(), Vec::new(), 0);
    let losses = losses::attribute_lost_writes(facts);
    let lost: SortedMap<_, _> =
        losses.iter().map(|loss| ((loss.cause.place, loss.witness.request), loss)).collect();
    for store in (0..facts.plan.shape.traits.len()).filter(|store| has_registers(facts, *store)) {
        let calls = history::store_operations(facts, store);
        let writes = StoreWrites::of(facts, store, &calls);
        let first_process = facts.plan.shape.topology.nodes[store].first;
        let measured_reads =
            calls.iter().filter(|call| is_successful_read(call)).zip(reads(&calls));
        for (call, read) in measured_reads.filter(|(call, _)| (from..to).contains(&call.invoked)) {
            total += 1;
            if let Some(missed) = writes.latest_before(call).filter(|_| read.is_stale()) {
                let cause = writes.miss_reason(call, missed).at(first_process);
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

/// The writes to one store.
struct StoreWrites<'a> {
    /// The acknowledged writes, sorted by key and start time.
    acknowledged: Vec<&'a StoreCall>,
    /// The highest timestamp of each stored value.
    timestamps: SortedMap<u32, u64>,
    hinted_values: SortedSet<u32>,
    has_quorums: bool,
    inversion_cause: Mechanism,
}

impl<'a> StoreWrites<'a> {
    fn of(facts: &Facts<'_>, store: usize, calls: &'a [StoreCall]) -> Self {
        let is_acknowledged =
            |call: &&StoreCall| call.kind.mutates() && call.outcome == Some(Outcome::Success);
        let mut acknowledged: Vec<_> = calls.iter().filter(is_acknowledged).collect();
        sort::by_key(&mut acknowledged, |call| (call.key, call.invoked));
        let quorums = facts.plan.settings[0].nodes[store].machine_as::<QuorumSettings>();
        let is_sloppy = quorums.is_some_and(|settings| settings.spares > 0);
        let (mut timestamps, mut hinted) = (SortedMap::new(), SortedSet::new());
        for observation in facts.observations_of(&facts.plan.shape.topology.nodes[store]) {
            if let Observed::Stored { value, timestamp, .. }
            | Observed::Hinted { value, timestamp, .. } = observation.what
            {
                let highest = timestamps.entry(value).or_insert(timestamp);
                *highest = timestamp.max(*highest);
            }
            if is_sloppy && let Observed::Hinted { value, .. } = observation.what {
                hinted.insert(value);
            }
        }
        Self {
            acknowledged,
            timestamps,
            hinted_values: hinted,
            has_quorums: quorums.is_some(),
            inversion_cause: losses::timestamp_inversion_cause(facts, store),
        }
    }

    /// Of the writes that were acknowledged before a read began, the last to begin.
    fn latest_before(&self, read: &StoreCall) -> Option<&'a StoreCall> {
        let end = self
            .acknowledged
            .partition_point(|write| (write.key, write.invoked) < (read.key, read.invoked));
        self.acknowledged[..end].iter().copied().rfind(|write| write.completed < read.invoked)
    }

    /// The reason why `read` missed a write. A quorum read returns the highest version among the replicas that it reaches.
    fn miss_reason(&self, read: &StoreCall, missed: &StoreCall) -> Mechanism {
        let [returned, newer] = [read, missed].map(|call| self.timestamps.get(&call.value));
        if !self.has_quorums {
            Mechanism::Unknown
        } else if newer <= returned {
            self.inversion_cause
        } else if self.hinted_values.contains(&missed.value) {
            Mechanism::SloppyQuorum
        } else {
            Mechanism::DisjointQuorums
        }
    }
}
