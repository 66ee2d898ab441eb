//! Staleness of the responses that clients get, through all caches and backends.

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::sort;
use netsplit_base::time::{Instant, Span};
use netsplit_engine::observer::{Derived, EvaluationContext, checked_ratio};
use netsplit_engine::plan::Shape;
use netsplit_engine::recording::StoreCall;
use netsplit_engine::recording::accesses::accesses;
use netsplit_engine::write_values::{ordinal_of, writer_of};

use super::client_view::{ClientView, as_write, kind_of};
use super::staleness::{Read, is_successful_read, reads_with_load_times};
use crate::cause::{Mechanism, Part, divide_by_total};

/// The stale responses, each with the id of its request. A response is as stale as the stalest value that it has read.
pub(in crate::evaluation) struct ClientReads(pub(super) Vec<(Read, u32)>);

impl Derived for ClientReads {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let view = facts.get::<ClientView>();
        let mut extended = service_writes(facts, &view);
        if !extended.is_empty() {
            extended.extend(&view.operations);
            sort::by_key(&mut extended, |call| call.invoked);
        }
        let calls = if extended.is_empty() { &view.operations } else { &extended };
        // An entry that was loaded from a service is marked with the id of its load, and is as old as that request.
        let load_time = |read: &StoreCall| {
            let load = facts.recording.operations.get(writer_of(read.value)? as usize)?;
            match ordinal_of(read.value) {
                0 => Some(load.completed),
                // A superseded write is older than its request's final write.
                _ => Some(Instant(load.arrived.0.saturating_sub(1))),
            }
        };
        // A superseded write was not acknowledged on its own.
        let is_superseded = |call: &StoreCall| call.kind.mutates() && ordinal_of(call.value) > 0;
        let calls: Vec<_> = calls.iter().copied().filter(|call| !is_superseded(call)).collect();
        let requests =
            calls.iter().filter(|call| is_successful_read(call)).map(|read| read.request);
        let reads = reads_with_load_times(&calls, load_time).into_iter().zip(requests);
        let mut stale: Vec<_> = reads.filter(|(read, _)| read.is_stale()).collect();
        sort::by_key(&mut stale, |(read, request)| (*request, std::cmp::Reverse(read.outdated)));
        stale.dedup_by_key(|(_, request)| *request);
        Self(stale)
    }
}

/// The writes behind caches whose entries come from no store. They are the writes of connected clients that use the cache, or no store.
fn service_writes(facts: &EvaluationContext<'_>, view: &ClientView) -> Vec<StoreCall> {
    let shape = &facts.plan.shape;
    let mut caches = SortedSet::new();
    for read in view.operations.iter().filter(|call| shape.traits[usize::from(call.store)].is_aside)
    {
        caches.insert(read.store);
    }
    let mut writes = Vec::new();
    for cache in caches {
        let connected = connected_nodes(shape, cache);
        let mut concerns_cache = vec![true; facts.recording.operations.len()];
        for write in view.operations.iter().filter(|call| call.kind.mutates()) {
            concerns_cache[write.request as usize] = false;
        }
        for access in accesses(facts.recording).filter(|access| access.call.store == cache) {
            concerns_cache[access.call.request as usize] = true;
        }
        for write in
            view.operations.iter().filter(|call| call.kind.mutates() && call.store == cache)
        {
            concerns_cache[write.request as usize] = false;
        }
        let requests = (0..).zip(&facts.recording.operations).filter(|(request, record)| {
            record.kind.mutates()
                && concerns_cache[*request as usize]
                && connected.contains(&record.client)
        });
        writes.extend(requests.map(|(request, record)| as_write(request, record, cache)));
    }
    writes
}

/// The nodes that calls in either direction connect with `node`.
fn connected_nodes(shape: &Shape, node: u16) -> Vec<u16> {
    let mut nodes = vec![node];
    while let Some(route) =
        shape.routes.iter().find(|route| nodes.contains(&route.from) != nodes.contains(&route.to))
    {
        nodes.push(if nodes.contains(&route.from) { route.to } else { route.from });
    }
    nodes
}

/// The number of successful reads of clients in the measurement window. A degraded response counts if it has read data.
fn response_count(facts: &EvaluationContext<'_>) -> usize {
    let (from, to) = facts.window();
    let view = facts.get::<ClientView>();
    let degraded = view.operations.iter().filter(|call| {
        is_successful_read(call)
            && (from..to).contains(&call.invoked)
            && !facts.recording.operations[call.request as usize].is_full()
    });
    let mut degraded: Vec<_> = degraded.map(|read| read.request).collect();
    degraded.dedup();
    let complete = facts.measured().iter().filter(|request| request.is_full());
    complete.filter(|request| !request.kind.mutates()).count() + degraded.len()
}

impl ClientReads {
    /// The stale responses to requests of the measurement window.
    fn measured(&self, facts: &EvaluationContext<'_>) -> impl Iterator<Item = &(Read, u32)> {
        let (from, to) = facts.window();
        self.0.iter().filter(move |(read, _)| (from..to).contains(&read.invoked))
    }

    /// The fraction of responses that were stale. It is unknown if none was, but some cannot be followed.
    pub(super) fn stale_ratio(&self, facts: &EvaluationContext<'_>) -> Option<f64> {
        let stale = self.measured(facts).count();
        let is_known = stale > 0 || !facts.get::<ClientView>().has_ambiguous_reads;
        checked_ratio(stale as u64, response_count(facts) as u64).filter(|_| is_known)
    }

    pub(super) fn max_staleness(&self, facts: &EvaluationContext<'_>) -> Option<Span> {
        self.stale_ratio(facts)?;
        Some(self.measured(facts).map(|(read, _)| read.outdated).max().unwrap_or_default())
    }

    /// The cost of the stale responses, in dollars.
    pub(super) fn stale_read_cost(&self, facts: &EvaluationContext<'_>) -> f64 {
        // An empty sum of floats is a negative zero.
        self.measured(facts)
            .fold(0.0, |sum, (_, request)| sum + stale_response_price(facts, *request))
    }
}

/// The stale responses. A response that relays a store's stale read inherits the cause of that read.
pub(in crate::evaluation) fn attribute_stale_responses(facts: &EvaluationContext<'_>) -> Vec<Part> {
    let answers = facts.get::<ClientReads>();
    let reads = super::stale_causes::attribute_stale_reads(facts);
    let causes: SortedMap<_, _> =
        reads.iter().map(|part| (part.witness.request, part.cause)).collect();
    let parts = answers.measured(facts).map(|&(read, request)| {
        let client = usize::from(facts.recording.operations[request as usize].client);
        let unknown = Mechanism::Unknown.at(facts.plan.shape.topology.nodes[client].first);
        causes.get(&Some(request)).unwrap_or(&unknown).hits(request, read.invoked)
    });
    divide_by_total(response_count(facts), parts.collect())
}

/// The parts of the metric `stale_reads`.
pub(in crate::evaluation) fn attribute_stale_reads(facts: &EvaluationContext<'_>) -> Vec<Part> {
    match super::scope::stale_client_reads(facts) {
        Some(_) => attribute_stale_responses(facts),
        None => super::stale_causes::attribute_stale_reads(facts),
    }
}

/// The cost of a stale response to a request, in dollars.
fn stale_response_price(facts: &EvaluationContext<'_>, request: u32) -> f64 {
    let index = usize::from(kind_of(facts, request).0).checked_sub(1);
    index.and_then(|index| facts.plan.stale_costs.get(index)).copied().unwrap_or_default()
}

pub(in crate::evaluation) fn attribute_stale_cost(facts: &EvaluationContext<'_>) -> Vec<Part> {
    attribute_stale_responses(facts)
        .into_iter()
        .filter_map(|part| Some(part.weighing(stale_response_price(facts, part.witness.request?))))
        .collect()
}
