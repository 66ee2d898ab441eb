//! The accesses of a run as each store sees them, and their conversion for the checker.

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::sort;
use netsplit_base::time::Instant;
use netsplit_checker::history::{Call, Clock, Completion, History, Operation, Timestamp, Value};
use netsplit_engine::observer::{Derived, EvaluationContext};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{Recording, StoreCall, with_second_keys};
use netsplit_engine::vocabulary::{Outcome, Verb};
use netsplit_engine::write_values::has_idempotency_keys;

/// The calls to a store as operations on single keys, in the order of their invocations.
pub(super) fn store_operations(facts: &EvaluationContext<'_>, store: usize) -> Vec<StoreCall> {
    let shape = &facts.plan.shape;
    let calls = facts.calls_of(store);
    let mut calls = if shape.traits[store].pairs_keys {
        with_second_keys(&calls, facts.observations_of(&shape.topology.nodes[store]))
    } else {
        calls.into_iter().copied().collect()
    };
    keep_program_order(facts, &mut calls);
    if may_replay(facts.plan, store) {
        backdate_replays(&mut calls);
    }
    calls
}

/// The instants at which a request's write to a store ends and its next call to that store begins.
struct BackToBackInstants(SortedSet<(u32, Instant)>);

impl Derived for BackToBackInstants {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let mut last_writes: Vec<Option<&StoreCall>> = vec![None; facts.recording.operations.len()];
        let mut instants = SortedSet::new();
        for call in &facts.recording.store_calls {
            let Some(last_write) = last_writes.get_mut(call.request as usize) else {
                continue;
            };
            if last_write
                .is_some_and(|write| (write.store, write.completed) == (call.store, call.invoked))
            {
                instants.insert((call.request, call.invoked));
            }
            // A write that ends earlier is nested, such as a router's call to its shard.
            if call.kind.mutates()
                && last_write.is_none_or(|write| write.completed <= call.completed)
            {
                *last_write = Some(call);
            }
        }
        Self(instants)
    }
}

/// Delays a call by a nanosecond if it starts just as its request's write ends. Otherwise the two would count as concurrent.
fn keep_program_order(facts: &EvaluationContext<'_>, calls: &mut [StoreCall]) {
    let back_to_back = facts.get::<BackToBackInstants>();
    if back_to_back.0.is_empty() {
        return;
    }
    for call in calls.iter_mut().filter(|call| call.invoked < call.completed) {
        call.invoked.0 += u64::from(back_to_back.0.contains(&(call.request, call.invoked)));
    }
    sort::by_key(calls, |call| call.invoked);
}

/// True if a call to a store may get the stored response of an earlier call. The idempotency key may be the store's, a shard's or a saga's.
fn may_replay(plan: &Plan, store: usize) -> bool {
    let shape = &plan.shape;
    let is_orchestrated = shape.routes.iter().any(|route| {
        let (from, to) = (usize::from(route.from), usize::from(route.to));
        let is_keyed = || !shape.traits[from].is_router && has_idempotency_keys(plan, from);
        to == store && is_keyed()
            || from == store && to != store && shape.traits[store].is_router && may_replay(plan, to)
    });
    is_orchestrated || has_idempotency_keys(plan, store)
}

/// A replayed write took effect during the first call, so it starts with that call. The response to a replayed compare-and-set says
/// nothing about the present value.
fn backdate_replays(calls: &mut [StoreCall]) {
    let mut first_starts = SortedMap::new();
    let mut is_sorted = true;
    for call in calls.iter_mut().filter(|call| call.kind.mutates()) {
        match first_starts.get(&(call.key, call.value)) {
            Some(_) if call.kind == Verb::CompareAndSet => call.outcome = None,
            Some(first) => (call.invoked, is_sorted) = (*first, false),
            None if call.is_untouched() => {}
            None => first_starts.extend([((call.key, call.value), call.invoked)]),
        }
    }
    if !is_sorted {
        sort::by_key(calls, |call| call.invoked);
    }
}

/// For each entry of `calls`, the index of the simulated user that made the call. Users are numbered from 0, in order of first
/// appearance.
pub fn users_of(recording: &Recording, calls: &[StoreCall]) -> Vec<u32> {
    let mut user_indices = SortedMap::new();
    let user_index = |call: &StoreCall| {
        let request = recording.operations.get(call.request as usize);
        let user = request
            .map_or(u64::MAX, |request| u64::from(request.client) << 32 | u64::from(request.user));
        let next = user_indices.len() as u32;
        *user_indices.entry(user).or_insert(next)
    };
    calls.iter().map(user_index).collect()
}

/// Converts store calls, each with its process, to a history for the checker.
pub fn for_checker(calls: &[StoreCall], processes: impl IntoIterator<Item = u32>) -> History {
    let mut keys: Vec<u32> = calls.iter().map(|call| call.key).collect();
    keys.sort_unstable();
    keys.dedup();
    let key_index = |key: u32| keys.partition_point(|other| *other < key) as u32;
    let operation = |(call, process): (&StoreCall, u32)| Operation {
        process,
        key: key_index(call.key),
        call: match call.kind {
            Verb::Read => Call::Read,
            Verb::Write | Verb::Event => Call::Write(value(call.value)),
            Verb::CompareAndSet => {
                Call::CompareAndSet { expected: value(call.expected), new: value(call.value) }
            }
        },
        invoked: Timestamp::nanos(call.invoked.0),
        completed: (call.completed != Instant::NEVER).then_some(Timestamp::nanos(call.completed.0)),
        outcome: completion(call),
        source: call.request,
    };
    History {
        clock: Clock::Nanoseconds,
        processes: Vec::new(),
        keys: keys.iter().map(|key| Value::Int(i64::from(*key))).collect(),
        operations: calls.iter().zip(processes).map(operation).collect(),
    }
}

/// Converts a stored value for the checker; 0 means nil.
pub fn value(value: u32) -> Value {
    match value {
        0 => Value::Nil,
        value => Value::Int(i64::from(value)),
    }
}

/// Classifies a store call for the consistency checker: succeeded, definitely failed, or outcome unknown.
pub fn completion(call: &StoreCall) -> Completion {
    match (call.outcome, call.kind) {
        (Some(Outcome::Success), Verb::Write | Verb::CompareAndSet | Verb::Event) => {
            Completion::Done
        }
        (Some(Outcome::Success), Verb::Read) => Completion::Returned(value(call.value)),
        // A retry may conflict with the write of an earlier attempt, so not every conflict proves a mismatch.
        (Some(Outcome::Conflict), _) if call.is_conflict() => Completion::Mismatch,
        // A failed read has no effect.
        (Some(Outcome::Unavailable), Verb::Read) => Completion::Failed,
        (
            Some(Outcome::Rejected | Outcome::NotLeader | Outcome::BreakerOpen | Outcome::Declined),
            _,
        ) if call.attempts == 1 => Completion::Failed,
        (Some(_) | None, _) => Completion::Unknown,
    }
}
