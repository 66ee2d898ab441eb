//! Races between the accesses of an application, which no check of its stores can see.
//!
//! ```text
//! lost update        request 1   read 0 ............ write 1
//!                    request 2          write 2
//!
//! event before row   publisher   publish ........... write
//!                    consumer            read
//! ```

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::params::counted;
use netsplit_base::sort;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{Derived, EvaluationContext};
use netsplit_engine::plan::Plan;
use netsplit_engine::protocols::saga::footprint::Footprint;
use netsplit_engine::recording::StoreCall;
use netsplit_engine::recording::accesses::{Access, AccessOrigin, accesses};
use netsplit_engine::vocabulary::RequestKind;
use netsplit_engine::write_values::writer_of;
use netsplit_machines::replication::multi_leader::{Conflicts, MultiLeaderSettings};

use super::staleness::{has_registers, is_successful_read};
use crate::node_kinds::surviving_rows;
use crate::stores::is_acknowledged_write;

/// A message for each kind of race that a run has.
pub(in crate::evaluation) struct Races {
    pub(in crate::evaluation) lost_updates: Option<String>,
    /// The store and the request of each write that replaced an update which it had not read.
    pub(in crate::evaluation) blind_writes: SortedSet<(u16, u32)>,
    pub(in crate::evaluation) early_events: Option<String>,
}

impl Derived for Races {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let requests = ByRequest::of(facts);
        let blind_writes = blind_writes(facts, &requests);
        Self {
            lost_updates: lost_updates(facts, &blind_writes),
            blind_writes,
            early_events: early_events(facts, &requests),
        }
    }
}

/// The successful accesses of the requests that both read and write a key, by request, store and key, in the order in which they began.
struct ByRequest(SortedMap<(u32, u16, u32), Vec<Access>>);

fn store_accesses(facts: &EvaluationContext<'_>) -> impl Iterator<Item = Access> {
    accesses(facts.recording).take(facts.recording.store_calls.len())
}

impl ByRequest {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let mut has_verb = vec![[false; 2]; facts.recording.operations.len()];
        for call in &facts.recording.store_calls {
            if let Some(verbs) = has_verb.get_mut(call.request as usize) {
                verbs[usize::from(call.kind.mutates())] = true;
            }
        }
        let mut groups: SortedMap<_, Vec<_>> = SortedMap::new();
        for access @ Access { call, .. } in store_accesses(facts) {
            if has_verb.get(call.request as usize) == Some(&[true; 2])
                && (is_successful_read(&call) || is_acknowledged_write(&call))
            {
                groups.entry((call.request, call.store, call.key)).or_default().push(access);
            }
        }
        Self(groups)
    }

    /// The read of the same key that directly precedes a write of a service. Other services may use other columns of the row.
    fn read_before(&self, write: &Access) -> Option<StoreCall> {
        let (call, source) = (write.call, write.source);
        let of_request = self.0.get(&(call.request, call.store, call.key))?.iter();
        let last = of_request.rev().find(|it| {
            (it.source.caller, it.source.origin) == (source.caller, source.origin)
                && it.call.completed <= call.invoked
        });
        last.map(|access| access.call).filter(is_successful_read)
    }
}

fn label(plan: &Plan, node: u16) -> &str {
    &plan.shape.topology.nodes[usize::from(node)].label
}

/// The place with the most affected requests, and their number as text.
fn worst<T: Ord + Copy>(races: &SortedSet<(T, u32)>) -> Option<(T, String)> {
    let mut counts: SortedMap<T, u32> = SortedMap::new();
    for (place, _) in races {
        *counts.entry(*place).or_default() += 1;
    }
    let (place, count) = counts.iter().max_by_key(|(_, count)| **count)?;
    Some((*place, Unit::Count.print((*count).into())))
}

/// False for a store that merges concurrent writes, or keeps both.
fn overwrites(facts: &EvaluationContext<'_>, store: u16) -> bool {
    let mode = facts.plan.settings[0].nodes[usize::from(store)].machine_as::<MultiLeaderSettings>();
    has_registers(facts, store.into()) && mode.is_none_or(|it| it.conflicts != Conflicts::Siblings)
}

fn blind_writes(facts: &EvaluationContext<'_>, requests: &ByRequest) -> SortedSet<(u16, u32)> {
    if requests.0.is_empty() {
        return SortedSet::new();
    }
    let mut writes: Vec<_> =
        store_accesses(facts).filter(|it| is_acknowledged_write(&it.call)).collect();
    sort::by_key(&mut writes, |it| (it.call.store, it.call.key, it.call.completed));
    let mut races = SortedSet::new();
    let is_same_key =
        |a: &Access, b: &Access| (a.call.store, a.call.key) == (b.call.store, b.call.key);
    for writes in writes.chunk_by(is_same_key).filter(|it| overwrites(facts, it[0].call.store)) {
        // By writer: the time of its latest acknowledgement so far.
        let mut acknowledged = SortedMap::new();
        for (previous, write) in writes.iter().zip(&writes[1..]) {
            acknowledged.insert(previous.call.request, previous.call.completed);
            let is_service = |node: u16| facts.plan.shape.traits[usize::from(node)].takes_events;
            let is_blind = write.source.overwrites && write.source.caller.is_some_and(is_service);
            let Some(read) = requests.read_before(write).filter(|_| is_blind) else {
                continue;
            };
            // The order of concurrent writes is unknown, unless one has read the other.
            let follows = |writer: u32| {
                acknowledged.get(&writer).is_some_and(|at| *at <= previous.call.invoked)
                    || requests.read_before(previous).is_some_and(|it| it.value == read.value)
            };
            if previous.call.request != write.call.request
                && writer_of(read.value).is_none_or(follows)
            {
                races.insert((write.call.store, write.call.request));
            }
        }
    }
    races
}

fn lost_updates(facts: &EvaluationContext<'_>, races: &SortedSet<(u16, u32)>) -> Option<String> {
    let (store, count) = worst(races)?;
    Some(format!(
        "Possible lost updates: {} read a value from {}, and overwrote it after another request had changed it. If the write depends on that read, make it `{{ compare_and_set: {} }}`; otherwise remove the read, or move it after the write.",
        counted(count, "request"),
        label(facts.plan, store),
        facts.plan.shape.topology.nodes[usize::from(store)].name
    ))
}

/// True if the work that made a write may be the publisher of the events that a consumer handles.
fn is_publisher(
    plan: &Plan,
    write: (AccessOrigin, u16),
    (consumer, topic): (u16, RequestKind),
) -> bool {
    match write {
        (AccessOrigin::Client, _) => true,
        (AccessOrigin::Consumer { node, topic: input }, _) => {
            Footprint::of_event(plan, node, input).topics.iter().any(|(_, output)| *output == topic)
        }
        (AccessOrigin::Unknown, store) => {
            !Footprint::of_event(plan, consumer, topic).nodes.contains(&store)
        }
    }
}

fn early_events(facts: &EvaluationContext<'_>, requests: &ByRequest) -> Option<String> {
    let plan = facts.plan;
    let rows = std::cell::LazyCell::new(|| surviving_rows(facts));
    let mut publishers = SortedMap::new();
    let mut races = SortedSet::new();
    for (&(request, store, _), of_request) in &requests.0 {
        for read in of_request.iter().filter(|access| is_successful_read(&access.call)) {
            let AccessOrigin::Consumer { node, topic } = read.source.origin else {
                continue;
            };
            let write = of_request.iter().filter(|it| it.call.kind.mutates()).find(|write| {
                let (write, consumer) = ((write.source.origin, store), (node, topic));
                *publishers
                    .entry((write, consumer))
                    .or_insert_with(|| is_publisher(plan, write, consumer))
            });
            let is_early = write.is_some_and(|write| {
                let committed = || rows.get(&(request, store)).map(|row| row.at);
                read.call.completed <= write.call.invoked
                    || read.call.completed < write.call.completed
                        && Some(read.call.completed) < committed()
            });
            if is_early && writer_of(read.call.value) != Some(request) {
                races.insert(((node, store), request));
            }
        }
    }
    let ((consumer, store), count) = worst(&races)?;
    Some(format!(
        "An event can overtake its row: for {}, {} read the row from {} before the publisher had written it. Publish after the write, or use an outbox.",
        counted(count, "event"),
        label(plan, consumer),
        label(plan, store)
    ))
}
