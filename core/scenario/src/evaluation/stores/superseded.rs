//! Client reads that return an earlier write of a request that wrote several times.
//!
//! A client's record names only the request whose value it read. The calls to the store show which of that request's writes it was.

use netsplit_base::internal::{SortedMap, SortedSet};
use netsplit_base::time::Instant;
use netsplit_engine::internal::{first_value, ordinal_of, writer_of};
use netsplit_engine::observer::{Derived, Facts};

use super::staleness::is_successful_read;
use crate::stores::is_acknowledged_write;

/// By read request: a value that stands for all the superseded writes of its writer. The writer had succeeded before the read began.
pub(super) struct SupersededValues(pub(super) SortedMap<u32, u32>);

impl Derived for SupersededValues {
    fn of(facts: &Facts<'_>) -> Self {
        let (calls, requests) = (&facts.recording.store_calls, &facts.recording.operations);
        // By store and request, the start of the last write that the client waited for.
        let (mut last_writes, mut stand_ins) = (SortedMap::new(), SortedMap::new());
        for call in calls.iter().filter(|call| ordinal_of(call.value) > 0) {
            let writer = &requests[call.request as usize];
            if is_acknowledged_write(call)
                && writer.kind.mutates()
                && writer.is_full()
                && call.completed <= writer.completed
            {
                last_writes.insert((call.store, call.request), call.invoked);
                stand_ins.insert(call.request, call.value);
            }
        }
        let mut reads = SortedMap::new();
        if last_writes.is_empty() {
            return Self(reads);
        }
        // The values that may be their request's final one.
        let final_writes = calls.iter().filter(|call| {
            let last = last_writes.get(&(call.store, call.request)).unwrap_or(&Instant::ZERO);
            call.kind.mutates() && (!is_acknowledged_write(call) || call.completed > *last)
        });
        let final_values: SortedSet<_> =
            final_writes.map(|call| (call.store, call.value)).collect();
        for call in calls.iter().filter(|call| is_successful_read(call)) {
            let reader = &requests[call.request as usize];
            let is_returned = !reader.kind.mutates() && reader.value == first_value(call.value);
            let Some(writer) = writer_of(call.value).filter(|_| is_returned) else {
                continue;
            };
            if last_writes.contains_key(&(call.store, writer))
                && !final_values.contains(&(call.store, call.value))
                && requests[writer as usize].completed < reader.arrived
            {
                reads.insert(call.request, stand_ins[&writer]);
            } else {
                reads.remove(&call.request);
            }
        }
        Self(reads)
    }
}
