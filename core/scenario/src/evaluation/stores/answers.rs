//! Staleness of the responses that clients get, through all caches and backends.
//!
//! A read is compared with the writes to its key that share a backend or a cache with it. A backend without values, such as a
//! database, always answers fresh; a cache entry from it carries the number of the read that loaded it, and is as old as that read.

use netsplit_base::internal::{SortedMap, SortedSet};
use netsplit_base::time::{Instant, Span};
use netsplit_engine::internal::{ordinal_of, writer_of};
use netsplit_engine::observer::{Derived, Facts};
use netsplit_engine::plan::DataPath;
use netsplit_engine::recording::{ClientRequest, Recording, StoreCall};
use netsplit_engine::vocabulary::{Observed, RequestKind, TransactionChange, Verb, written_by};

use super::history;
use super::staleness::{Read, is_successful_read, reads_with_load_times, share};
use super::superseded::SupersededValues;
use crate::cause::{Mechanism, Part, divide_by_total};

/// Every successful read of a client, with the id of the request.
pub(super) struct ClientReads(Vec<(Read, u32)>);

/// A client, a request type, and true for writes.
type RequestSource = (u16, RequestKind, bool);

fn kind_of(recording: &Recording, request: u32) -> RequestKind {
    let kind = recording.kinds.get(request as usize);
    kind.copied().unwrap_or_default()
}

fn request_source(recording: &Recording, request: u32) -> RequestSource {
    let record = &recording.operations[request as usize];
    (record.client, kind_of(recording, request), record.kind.mutates())
}

fn data_path(facts: &Facts<'_>, (client, kind, writes): RequestSource) -> DataPath {
    let (shape, settings) = (&facts.plan.shape, &facts.plan.settings[0]);
    let verb = if writes { Verb::Write } else { Verb::Read };
    let route = shape.client_routes[client as usize];
    DataPath::new(shape, settings, route, verb, kind)
}

/// False if a backend without values, such as a service, answered reads.
pub(super) fn reads_have_values(facts: &Facts<'_>) -> bool {
    let requests = (0..).zip(&facts.recording.operations);
    let reads = requests.filter(|(_, record)| record.is_full() && !record.kind.mutates());
    let sources: SortedSet<_> =
        reads.map(|(request, _)| request_source(facts.recording, request)).collect();
    sources.into_iter().all(|source| data_path(facts, source).has_values())
}

/// The requests of clients as calls to stores: one store for each distinct read path, which gets every write that concerns it.
fn as_store_calls(facts: &Facts<'_>) -> Vec<StoreCall> {
    let recording = facts.recording;
    let requests = || (0..).zip(&recording.operations);
    let mut paths = SortedMap::new();
    for (request, _) in requests() {
        let source = request_source(recording, request);
        paths.entry(source).or_insert_with(|| data_path(facts, source));
    }
    let mut read_paths: Vec<&DataPath> = Vec::new();
    for ((.., writes), path) in &paths {
        if !writes && !read_paths.contains(&path) {
            read_paths.push(path);
        }
    }
    // By source: the stores that it concerns, and whether its path has values.
    let mut targets = SortedMap::new();
    for (source @ (.., writes), path) in &paths {
        let concerns = |store: &DataPath| {
            if *writes { !path.is_unrelated_to(store) } else { store == path }
        };
        let affected_stores = (0..).zip(&read_paths).filter(|(_, store)| concerns(store));
        let affected_stores: Vec<u16> = affected_stores.map(|(store, _)| store).collect();
        targets.insert(*source, (affected_stores, path.has_values()));
    }
    let mut calls = Vec::with_capacity(recording.operations.len());
    for (request, record) in requests() {
        let (stores, has_values) = &targets[&request_source(recording, request)];
        for store in stores {
            calls.push(store_call(*store, request, record, *has_values));
        }
    }
    let superseded = facts.get::<SupersededValues>();
    if !superseded.0.is_empty() {
        for call in &mut calls {
            call.value = *superseded.0.get(&call.request).unwrap_or(&call.value);
        }
    }
    calls
}

fn store_call(store: u16, request: u32, record: &ClientRequest, has_values: bool) -> StoreCall {
    let is_from_backend = record.value == 0 && !has_values;
    StoreCall {
        store,
        value: if is_from_backend { written_by(request) } else { record.value },
        ..history::as_call(request, record)
    }
}

/// Maps each request whose transaction read a version that was overwritten before the request ended to the start of the overwriting request. In this
/// race, a slow load caches an old value after its invalidation.
fn overwrite_times(recording: &Recording) -> SortedMap<u32, Instant> {
    let operation = |request: u32| recording.operations.get(request as usize);
    // `versions` holds the last commit of each item. `successors` holds the request that overwrote each version, and when.
    let (mut versions, mut successors) = (SortedMap::new(), SortedMap::new());
    let (mut reads, mut written) = (Vec::new(), Vec::new());
    for observation in &recording.observations {
        let Observed::Transaction { request, change } = observation.what else {
            continue;
        };
        match change {
            TransactionChange::Read { item, commit } => {
                reads.push((request, ((observation.process, item), commit)));
            }
            TransactionChange::Wrote { item, .. } => written.push((observation.process, item)),
            TransactionChange::Committed { commit } => {
                for item in written.drain(..) {
                    let previous_commit = versions.insert(item, commit).unwrap_or(0);
                    successors.insert((item, previous_commit), (request, observation.at));
                }
            }
            TransactionChange::Aborted(_)
            | TransactionChange::Follows { .. }
            | TransactionChange::Lost { .. } => {}
        }
    }
    let mut overwritten = SortedMap::new();
    for (request, version) in reads {
        if let Some(&(writer, at)) = successors.get(&version)
            && let (Some(read), Some(write)) = (operation(request), operation(writer))
            && write.kind.mutates()
            && at < read.completed
        {
            let earliest_write = overwritten.entry(request).or_insert(write.arrived);
            *earliest_write = write.arrived.min(*earliest_write);
        }
    }
    overwritten
}

impl Derived for ClientReads {
    fn of(facts: &Facts<'_>) -> Self {
        let recording = facts.recording;
        let (calls, overwritten) = (as_store_calls(facts), overwrite_times(recording));
        let load_time = |read: &StoreCall| {
            let loader = writer_of(read.value)?;
            let load = recording.operations.get(loader as usize)?;
            if ordinal_of(read.value) > 0 {
                // A superseded write is older than its request's final write.
                return Some(Instant(load.arrived.0.saturating_sub(1)));
            }
            let overwritten_at = overwritten.get(&loader);
            let fresh_until =
                overwritten_at.map_or(load.completed, |at| Instant(at.0.saturating_sub(1)));
            (loader != read.request && load.kind == Verb::Read).then_some(fresh_until)
        };
        let reads = calls.iter().filter(|call| is_successful_read(call));
        let requests = reads.map(|read| read.request);
        Self(reads_with_load_times(&calls, load_time).into_iter().zip(requests).collect())
    }
}

impl ClientReads {
    /// The reads that started in the measured window.
    fn measured(&self, facts: &Facts<'_>) -> impl Iterator<Item = &(Read, u32)> {
        let (from, to) = facts.window();
        let reads = self.0.iter();
        reads.filter(move |(read, _)| (from..to).contains(&read.invoked))
    }

    /// The fraction of reads that were stale.
    pub(super) fn stale_ratio(&self, facts: &Facts<'_>) -> Option<f64> {
        let measured: Vec<_> = self.measured(facts).map(|(read, _)| *read).collect();
        share(&measured)
    }

    pub(super) fn max_staleness(&self, facts: &Facts<'_>) -> Option<Span> {
        self.measured(facts).map(|(read, _)| read.outdated).max()
    }

    /// The cost of the stale reads, in dollars.
    pub(super) fn stale_read_cost(&self, facts: &Facts<'_>) -> f64 {
        let stale = self.measured(facts).filter(|(read, _)| read.is_stale());
        // An empty sum of floats is a negative zero.
        stale.fold(0.0, |sum, (_, request)| sum + stale_response_price(facts, *request))
    }
}

/// The stale responses. A response that relays a store's stale read inherits the cause of that read.
pub(in crate::evaluation) fn attribute_stale_responses(facts: &Facts<'_>) -> Vec<Part> {
    let (answers, reads) =
        (facts.get::<ClientReads>(), super::stale_causes::attribute_stale_reads(facts));
    let causes: SortedMap<_, _> =
        reads.iter().map(|part| (part.witness.request, part.cause)).collect();
    let stale = answers.measured(facts).filter(|(read, _)| read.is_stale());
    let parts = stale.map(|&(read, request)| {
        let client = usize::from(facts.recording.operations[request as usize].client);
        let unknown = Mechanism::Unknown.at(facts.plan.shape.topology.nodes[client].first);
        causes.get(&Some(request)).unwrap_or(&unknown).hits(request, read.invoked)
    });
    divide_by_total(answers.measured(facts).count(), parts.collect())
}

/// The cost of a stale response to a request, in dollars.
fn stale_response_price(facts: &Facts<'_>, request: u32) -> f64 {
    let index = usize::from(kind_of(facts.recording, request).0).checked_sub(1);
    index.and_then(|index| facts.plan.stale_costs.get(index)).copied().unwrap_or_default()
}

pub(in crate::evaluation) fn attribute_stale_cost(facts: &Facts<'_>) -> Vec<Part> {
    attribute_stale_responses(facts)
        .into_iter()
        .filter_map(|part| Some(part.weighing(stale_response_price(facts, part.witness.request?))))
        .collect()
}
