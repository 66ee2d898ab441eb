//! The accesses of a run as clients see them: one operation for each request, key space and key, with the interval of the request.
//!
//! A write counts from the client's acknowledgement, so a read is stale until a late copy arrives. A cache hit reads the stores from which
//! its entry was loaded.

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::sort;
use netsplit_engine::observer::{Derived, EvaluationContext};
use netsplit_engine::recording::accesses::accesses;
use netsplit_engine::recording::{ClientRequest, StoreCall, with_second_keys};
use netsplit_engine::vocabulary::{DROP, Outcome, RequestKind, Verb, written_by};
use netsplit_engine::write_values::{first_value, ordinal_of, writer_of};

use super::key_spaces::{KeySpaces, RequestSource, Written};
use super::staleness::{has_registers, is_successful_read};
use crate::stores::is_acknowledged_write;

/// The deepest nesting of caches through which a read is followed.
const MAX_CACHE_DEPTH: u32 = 4;

pub(in crate::evaluation) struct ClientView {
    /// The operations in the order of their invocations. Their `store` is a key space, or a cache whose entries come from no store.
    pub(super) operations: Vec<StoreCall>,
    /// The writes of successful requests that no node has acknowledged.
    pub(super) undelivered: Vec<StoreCall>,
    /// The writes that a fallback has skipped, of requests that stored something else. They may be optional.
    pub(super) skipped: Vec<StoreCall>,
    pub(super) spaces: KeySpaces,
    /// True if a response came from a store that replaces several stores at once.
    pub(super) has_ambiguous_reads: bool,
    /// True if a response came from a store of counters or sets, whose operations are left out.
    pub(super) has_omitted_reads: bool,
}

impl Derived for ClientView {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let mut builder = Builder::new(facts);
        let requests = (0..).zip(&facts.recording.operations);
        let mut writes = Vec::new();
        let (mut undelivered, mut skipped) = (Vec::new(), Vec::new());
        for (request, record) in requests.clone() {
            builder.add_writes(request, record, &mut writes, &mut undelivered);
            builder.add_skipped_writes(request, record, &mut undelivered, &mut skipped);
        }
        let mut reads = Vec::new();
        for (request, record) in requests.filter(|(_, record)| !record.kind.mutates()) {
            builder.add_reads(request, record, &mut reads);
        }
        let ambiguous = &builder.spaces.ambiguous;
        let has_ambiguous_reads = reads
            .iter()
            .any(|read| read.outcome == Some(Outcome::Success) && ambiguous.contains(&read.store));
        let mut operations = builder.join(reads, writes);
        let stores = &facts.plan.shape.traits;
        let is_register = |store: usize| !stores[store].is_store || has_registers(facts, store);
        let is_register: Vec<_> = (0..stores.len()).map(is_register).collect();
        let has_omitted_reads = operations
            .iter()
            .any(|call| is_successful_read(call) && !is_register[usize::from(call.store)]);
        operations.retain(|operation| is_register[usize::from(operation.store)]);
        Self {
            operations,
            undelivered,
            skipped,
            spaces: builder.spaces,
            has_ambiguous_reads,
            has_omitted_reads,
        }
    }
}

pub(super) fn kind_of(facts: &EvaluationContext<'_>, request: u32) -> RequestKind {
    facts.recording.kinds.get(request as usize).copied().unwrap_or_default()
}

fn source_of(facts: &EvaluationContext<'_>, request: u32, record: &ClientRequest) -> RequestSource {
    (record.client, kind_of(facts, request), record.kind.mutates())
}

/// True if the client got a complete or a degraded response.
fn is_served(record: &ClientRequest) -> bool {
    matches!(record.outcome, Some(Outcome::Success | Outcome::Fallback))
}

/// A client's request as a write to one key space.
pub(super) fn as_write(request: u32, record: &ClientRequest, store: u16) -> StoreCall {
    StoreCall {
        store,
        // The number of attempts is unknown, so no failure proves that a write had no effect.
        attempts: 0,
        request,
        kind: Verb::Write,
        key: record.key,
        value: written_by(request),
        expected: 0,
        invoked: record.arrived,
        completed: record.completed,
        outcome: record.outcome,
    }
}

struct Builder<'a> {
    facts: &'a EvaluationContext<'a>,
    spaces: KeySpaces,
    /// The accesses that clients can notice, grouped by request.
    calls: Vec<StoreCall>,
    /// The index of each request's first access, and the number of accesses.
    starts: Vec<u32>,
    /// The fills of caches that load from several stores, by cache, key and value.
    fills: SortedMap<(u16, u32, u32), Vec<StoreCall>>,
    /// By key space and value: a value that stands for all the writes that their request has overwritten itself.
    superseded: SortedMap<(u16, u32), u32>,
}

impl<'a> Builder<'a> {
    fn new(facts: &'a EvaluationContext<'a>) -> Self {
        let recording = facts.recording;
        let traits = |call: &StoreCall| &facts.plan.shape.traits[usize::from(call.store)];
        let mut sources = SortedSet::new();
        for (request, record) in (0..).zip(&recording.operations) {
            sources.insert(source_of(facts, request, record));
        }
        let spaces = KeySpaces::new(facts.plan, &sources);
        let awaited = accesses(recording).filter(|access| !access.is_detached);
        let calls = awaited.map(|access| access.call).filter(|call| {
            !traits(call).takes_events && (call.request as usize) < recording.operations.len()
        });
        let (pairs, mut calls): (Vec<_>, Vec<_>) = calls.partition(|call| traits(call).pairs_keys);
        if !pairs.is_empty() {
            let pairs: Vec<_> = pairs.iter().collect();
            calls.extend(with_second_keys(&pairs, recording.observations.iter()));
        }
        let mut fills: SortedMap<_, Vec<_>> = SortedMap::new();
        if spaces.loads.values().any(|stores| stores.len() > 1) {
            for call in calls.iter().filter(|call| traits(call).is_aside && call.kind.mutates()) {
                fills.entry((call.store, call.key, call.value)).or_default().push(*call);
            }
        }
        let (calls, starts) = group_by_request(&calls, recording.operations.len());
        Self { facts, spaces, calls, starts, fills, superseded: SortedMap::new() }
    }

    fn calls_of(&self, request: u32) -> &[StoreCall] {
        let [start, end] = [0, 1].map(|next| self.starts[request as usize + next] as usize);
        &self.calls[start..end]
    }

    fn is_aside(&self, call: &StoreCall) -> bool {
        self.facts.plan.shape.traits[usize::from(call.store)].is_aside
    }

    /// The selected accesses of a request, without those that a router or an inline cache made for another of them.
    fn outermost(
        &self,
        request: u32,
        select: impl Fn(&StoreCall) -> bool + Copy,
    ) -> impl Iterator<Item = &StoreCall> {
        let calls = self.calls_of(request);
        let is_outer = move |outer: &StoreCall, inner: &StoreCall| {
            self.spaces.level_of(outer.store) > self.spaces.level_of(inner.store)
                && self.spaces.space_of(outer.store) == self.spaces.space_of(inner.store)
                && select(outer)
        };
        calls.iter().filter(move |call| {
            select(call) && !self.is_aside(call) && !calls.iter().any(|outer| is_outer(outer, call))
        })
    }

    fn add_writes(
        &mut self,
        request: u32,
        record: &ClientRequest,
        writes: &mut Vec<StoreCall>,
        undelivered: &mut Vec<StoreCall>,
    ) {
        let first = writes.len();
        let mut refused = Vec::new();
        let mut last_writes = Vec::new();
        for call in self.outermost(request, |call| call.kind.mutates() && call.value != DROP) {
            let write = as_write(request, record, self.spaces.space_of(call.store));
            let write = StoreCall { key: call.key, ..write };
            if is_served(record)
                && matches!(call.outcome, Some(Outcome::Conflict | Outcome::Declined))
            {
                refused.push(write.store);
            } else if !writes[first..].contains(&write) {
                writes.push(write);
            }
            last_writes.extend((ordinal_of(call.value) > 0).then_some(*call));
        }
        if !is_served(record) {
            return;
        }
        let mut promised = Vec::new();
        let mut optional = Vec::new();
        let threshold = if record.is_full() { Written::BySomePools } else { Written::Always };
        let declared = &self.spaces.written[&source_of(self.facts, request, record)];
        for (node, written) in declared.iter().filter(|(_, written)| **written >= threshold) {
            let space = self.spaces.space_of(*node);
            promised.extend((!record.is_full()).then_some(space));
            if !refused.contains(&space) && writes[first..].iter().all(|write| write.store != space)
            {
                writes.push(as_write(request, record, space));
                optional.extend((*written == Written::BySomePools).then_some(space));
            }
        }
        for write in &mut writes[first..] {
            let acknowledgements = self.calls_of(request).iter().filter(|call| {
                is_acknowledged_write(call) && self.spaces.space_of(call.store) == write.store
            });
            let acknowledged_at = acknowledgements.map(|call| call.completed).min();
            // A degraded response confirms the writes that its fallback cannot have replaced.
            if record.is_full()
                || promised.contains(&write.store)
                || acknowledged_at.is_some_and(|at| at <= record.completed)
            {
                write.outcome = Some(Outcome::Success);
                let is_missing = acknowledged_at.is_none() && !optional.contains(&write.store);
                undelivered.extend(is_missing.then_some(*write));
            }
        }
        last_writes
            .retain(|call| is_acknowledged_write(call) && call.completed <= record.completed);
        for last in last_writes {
            self.supersede(&last);
        }
    }

    /// Finds the writes that a fallback has replaced with a default response. If the request stored nothing at all, they are undelivered.
    fn add_skipped_writes(
        &self,
        request: u32,
        record: &ClientRequest,
        undelivered: &mut Vec<StoreCall>,
        skipped: &mut Vec<StoreCall>,
    ) {
        if !is_served(record) || record.is_full() || !record.kind.mutates() {
            return;
        }
        let is_decided = |call: &&StoreCall| {
            is_acknowledged_write(call)
                || matches!(call.outcome, Some(Outcome::Conflict | Outcome::Declined))
        };
        let calls = self.calls_of(request).iter().filter(|call| !self.is_aside(call));
        let stored: Vec<_> =
            calls.filter(is_decided).map(|call| self.spaces.space_of(call.store)).collect();
        let declared = self.spaces.written[&source_of(self.facts, request, record)].iter();
        let expected: SortedSet<_> = declared
            .filter(|(_, written)| **written == Written::IfComplete)
            .map(|(node, _)| self.spaces.space_of(*node))
            .collect();
        let missing = expected.iter().filter(|space| !stored.contains(space));
        let list = if stored.is_empty() { undelivered } else { skipped };
        list.extend(missing.map(|space| as_write(request, record, *space)));
    }

    /// Notes the values that `last` has overwritten, unless a retry may have written them again.
    fn supersede(&mut self, last: &StoreCall) {
        let calls = self.calls_of(last.request).iter();
        let writes = calls.filter(|call| call.store == last.store && call.kind.mutates());
        let (earlier, later): (Vec<StoreCall>, Vec<StoreCall>) =
            writes.partition(|call| is_acknowledged_write(call) && call.completed <= last.invoked);
        let space = self.spaces.space_of(last.store);
        for call in earlier {
            if later.iter().all(|other| other.value != call.value) {
                self.superseded.insert((space, call.value), last.value);
            }
        }
    }

    fn add_reads(&self, request: u32, record: &ClientRequest, reads: &mut Vec<StoreCall>) {
        let as_read = |(store, key, value)| StoreCall {
            kind: Verb::Read,
            key,
            value,
            ..as_write(request, record, store)
        };
        if is_served(record) {
            let values = self.values_read(request, MAX_CACHE_DEPTH).into_iter().map(as_read);
            reads.extend(values.map(|read| StoreCall { outcome: Some(Outcome::Success), ..read }));
        } else if let Some(call) = self.outermost(request, |call| !call.kind.mutates()).next() {
            reads.push(as_read((self.spaces.space_of(call.store), call.key, 0)));
        }
    }

    /// The `(key space, key, value)` of everything that a request has read before its response.
    fn values_read(&self, request: u32, depth: u32) -> Vec<(u16, u32, u32)> {
        let record = &self.facts.recording.operations[request as usize];
        let is_answered =
            |call: &StoreCall| is_successful_read(call) && call.completed <= record.completed;
        let mut values: Vec<(u16, u32, u32)> = Vec::new();
        // Of several reads of a key, the one that the client got counts, or else the last.
        let mut add = |read: (u16, u32, u32)| match values
            .iter_mut()
            .find(|known| (known.0, known.1) == (read.0, read.1))
        {
            Some(known) if first_value(known.2) == record.value => {}
            Some(known) => *known = read,
            None => values.push(read),
        };
        for call in self.outermost(request, is_answered) {
            add((self.spaces.space_of(call.store), call.key, call.value));
        }
        for hit in
            self.calls_of(request).iter().filter(|call| self.is_aside(call) && is_answered(call))
        {
            self.follow_hit(hit, depth, &mut add);
        }
        values
    }

    fn follow_hit(&self, hit: &StoreCall, depth: u32, add: &mut impl FnMut((u16, u32, u32))) {
        let loads = self.spaces.loads.get(&(hit.store, kind_of(self.facts, hit.request)));
        let Some(stores) = loads.filter(|stores| !stores.is_empty()) else {
            return add((hit.store, hit.key, hit.value));
        };
        let requests = &self.facts.recording.operations;
        let is_read = |request: u32| !requests[request as usize].kind.mutates();
        let fills = self.fills.get(&(hit.store, hit.key, hit.value)).map_or(&[][..], Vec::as_slice);
        let fill = fills[..fills.partition_point(|fill| fill.invoked < hit.completed)].last();
        let writer = writer_of(hit.value).filter(|writer| (*writer as usize) < requests.len());
        // A load whose responses carry no value marks its entry with the id of its request.
        let marker = writer.filter(|writer| is_read(*writer));
        let loader = marker.or(fill.map(|fill| fill.request).filter(|request| is_read(*request)));
        let loaded = loader.filter(|_| depth > 0).map(|loader| self.values_read(loader, depth - 1));
        for space in stores.iter().map(|node| self.spaces.space_of(*node)) {
            let has_written = |writer: u32| {
                let mut writes = self.outermost(writer, |call| call.kind.mutates());
                writes.any(|call| self.spaces.space_of(call.store) == space)
            };
            let value = match (&loaded, writer) {
                (Some(loaded), _) => loaded.iter().find(|read| read.0 == space).map(|read| read.2),
                (None, Some(writer)) if stores.len() > 1 && !has_written(writer) => None,
                (None, _) => Some(hit.value),
            };
            if let Some(value) = value {
                add((space, hit.key, value));
            }
        }
    }

    /// Gives each read the value of its writer's operation, and orders all operations.
    fn join(&self, mut reads: Vec<StoreCall>, mut writes: Vec<StoreCall>) -> Vec<StoreCall> {
        let requests = &self.facts.recording.operations;
        let mut further_writes = SortedMap::new();
        reads.retain_mut(|read| {
            let writer = writer_of(read.value).filter(|writer| (*writer as usize) < requests.len());
            let Some(writer) = writer else {
                return true;
            };
            let record = &requests[writer as usize];
            let write = StoreCall { key: read.key, ..as_write(writer, record, read.store) };
            let stand_in = self.superseded.get(&(read.store, read.value));
            read.value =
                *stand_in.filter(|_| record.completed < read.invoked).unwrap_or(&write.value);
            let of_writer = &writes[writes.partition_point(|write| write.request < writer)..];
            let mut of_writer = of_writer.iter().take_while(|write| write.request == writer);
            if read.value != write.value {
                // A superseded write comes just before its request's final write.
                let earlier = StoreCall { value: read.value, completed: write.invoked, ..write };
                further_writes.insert((writer, read.store, read.key, read.value), earlier);
            } else if record.kind.mutates()
                && !of_writer.any(|known| (known.store, known.key) == (write.store, write.key))
            {
                // The value has reached this key space by a route that has no access.
                further_writes.insert((writer, read.store, read.key, read.value), write);
            }
            writer != read.request
        });
        for earlier in further_writes.values().filter(|write| ordinal_of(write.value) > 0) {
            let first = writes.partition_point(|write| write.request < earlier.request);
            let of_writer =
                writes[first..].iter_mut().take_while(|write| write.request == earlier.request);
            for write in of_writer.filter(|write| write.store == earlier.store) {
                write.invoked.0 = earlier.invoked.0 + 1;
            }
        }
        reads.extend(writes.into_iter().chain(further_writes.into_values()));
        sort::by_key(&mut reads, |operation| (operation.invoked, operation.request));
        reads
    }
}

/// Sorts calls by request in linear time. Also returns the index of each request's first call, and then the number of calls.
fn group_by_request(calls: &[StoreCall], requests: usize) -> (Vec<StoreCall>, Vec<u32>) {
    let mut starts = vec![0; requests + 1];
    for call in calls {
        starts[call.request as usize] += 1;
    }
    for request in 1..=requests {
        starts[request] += starts[request - 1];
    }
    let mut grouped = calls.to_vec();
    for call in calls.iter().rev() {
        let start = &mut starts[call.request as usize];
        *start -= 1;
        grouped[*start as usize] = *call;
    }
    (grouped, starts)
}
