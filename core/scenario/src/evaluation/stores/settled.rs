//! The time until a client's write has reached every store, including asynchronous writes.

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::time::{Instant, Span};
use netsplit_engine::observer::{EvaluationContext, quantiles};
use netsplit_engine::vocabulary::{Outcome, RequestKind};

use crate::censoring::censoring_time;
use crate::node_kinds::pending_predicate;

/// The p99 time from a write's acknowledgement until every store has it, in seconds.
pub(super) fn p99_propagation_time(facts: &EvaluationContext<'_>) -> Option<f64> {
    let written = write_end_times(facts);
    let stores = stores_by_type(facts, &written);
    let (from, to) = facts.window();
    let operations = (0..).zip(&facts.recording.operations);
    let measured = operations.filter(|(_, record)| {
        record.kind.mutates() && record.is_success() && (from..to).contains(&record.arrived)
    });
    let end = censoring_time(facts);
    let is_pending = pending_predicate(facts);
    let spans = measured.map(|(request, record)| {
        let store_writes = written.range((request, 0)..=(request, u16::MAX));
        let (count, last) = store_writes
            .fold((0, record.completed), |(count, last), (_, ended)| (count + 1, last.max(*ended)));
        let is_done = count >= stores.get(&request_kind(facts, request)).map_or(0, SortedSet::len);
        let until = if is_done && !is_pending(request) { last } else { Instant::NEVER };
        until.min(end) - record.completed
    });
    let [p99] = quantiles(&mut spans.collect::<Vec<_>>(), [0.99]);
    p99.map(Span::as_secs)
}

/// The end of the last write call, by request and store; `NEVER` if one is unfinished.
fn write_end_times(facts: &EvaluationContext<'_>) -> SortedMap<(u32, u16), Instant> {
    let mut end_times = SortedMap::new();
    let calls = facts.recording.store_calls.iter();
    // A write reaches only one of a router's shards, so the router stands for them.
    let shape = &facts.plan.shape;
    let to_shards = shape.routes.iter().filter(|route| shape.traits[route.from as usize].is_router);
    let shards: Vec<_> = to_shards.map(|route| route.to).collect();
    let writes = calls.filter(|call| call.kind.mutates() && !shards.contains(&call.store));
    for call in writes.filter(|call| matches!(call.outcome, None | Some(Outcome::Success))) {
        let last = end_times.entry((call.request, call.store)).or_default();
        *last = call.completed.max(*last);
    }
    end_times
}

/// The stores that writes of each type reach.
fn stores_by_type(
    facts: &EvaluationContext<'_>,
    written: &SortedMap<(u32, u16), Instant>,
) -> SortedMap<RequestKind, SortedSet<u16>> {
    let mut stores: SortedMap<_, SortedSet<_>> = SortedMap::new();
    for (request, store) in written.keys() {
        let reached = stores.entry(request_kind(facts, *request)).or_default();
        reached.insert(*store);
    }
    stores
}

fn request_kind(facts: &EvaluationContext<'_>, request: u32) -> RequestKind {
    let kind = facts.recording.kinds.get(request as usize);
    kind.copied().unwrap_or_default()
}
