//! The shape of a visit: which calls it makes in sequence, in parallel, repeatedly and asynchronously.

use std::collections::{BTreeMap, BTreeSet};

use super::graph::{EndpointId, Graph};
use crate::system_import::traces::{VisitId, Visits};

/// A shape with more steps than this is simplified to one loop per callee.
const MAX_STEPS: usize = 40;

/// The longest sequence that is recognised as the body of a loop.
const MAX_PERIOD: usize = 6;

/// Maximum number of iterations of a loop that a scenario allows.
pub(crate) const MAX_ITERATIONS: usize = 1000;

/// A step of a shape: a single call, or a group of nested steps.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum ShapeStep {
    Call(EndpointId),
    Repeat { count: usize, concurrency: usize, body: Vec<ShapeStep> },
    Parallel(Vec<Vec<ShapeStep>>),
    Async(Vec<ShapeStep>),
}

impl ShapeStep {
    /// The endpoints that this step calls.
    pub(super) fn callees(&self) -> Vec<EndpointId> {
        match self {
            Self::Call(callee) => vec![*callee],
            Self::Repeat { body, .. } | Self::Async(body) => {
                body.iter().flat_map(Self::callees).collect()
            }
            Self::Parallel(lanes) => lanes.iter().flatten().flat_map(Self::callees).collect(),
        }
    }
}

/// The number of steps, including nested ones.
pub(super) fn size(parts: &[ShapeStep]) -> usize {
    let nested_size = |part: &ShapeStep| match part {
        ShapeStep::Call(_) => 0,
        ShapeStep::Repeat { body, .. } | ShapeStep::Async(body) => size(body),
        ShapeStep::Parallel(lanes) => lanes.iter().map(|lane| size(lane)).sum(),
    };
    parts.len() + parts.iter().map(nested_size).sum::<usize>()
}

/// An awaited call. Times are nanoseconds.
#[derive(Clone, Copy)]
struct AwaitedCall {
    endpoint: EndpointId,
    start: u64,
    observed_duration: u64,
    /// The call's duration in the model: the callee's duration, plus network latency and any queueing at a capacity-limited callee.
    modelled_duration: u64,
}

impl AwaitedCall {
    /// The time from which another call counts as sequential. It is 10 % early, because rounded timestamps make sequential calls overlap slightly.
    fn end(&self) -> u64 {
        self.start.saturating_add(self.observed_duration - self.observed_duration / 10)
    }
}

/// The shape of a visit, and its self time: the part of its duration that the calls of the shape do not explain.
pub(super) fn shape_and_self_time(
    id: VisitId,
    visits: &Visits,
    graph: &Graph,
) -> (Vec<ShapeStep>, u64) {
    let (async_calls, awaited_calls): (Vec<_>, Vec<_>) =
        (visits[id].callees.clone()).partition(|callee| visits[*callee].is_async);
    let calls = collect_awaited_calls(id, &awaited_calls, visits, graph);
    let (parts, times): (Vec<_>, Vec<_>) = split_into_stages(&calls).map(stage_step).unzip();
    let mut parts = collapse_loops(&parts);
    let mut wait_time = saturating_sum(times);
    if size(&parts) > MAX_STEPS {
        (parts, wait_time) = loop_per_callee(&calls, wait_time);
    }
    let mut counts = BTreeMap::new();
    for callee in async_calls {
        *counts.entry(graph.endpoint_of[callee]).or_default() += 1;
    }
    if !counts.is_empty() {
        let concurrent_calls = |(endpoint, count)| repeated_call(endpoint, count, count);
        parts.push(ShapeStep::Async(
            counts.into_iter().take(MAX_STEPS).map(concurrent_calls).collect(),
        ));
    }
    let self_time = visits[id].duration.saturating_sub(wait_time);
    (parts, graph.service_time(id, self_time, visits))
}

/// The awaited calls of a visit. All attempts of a retried call are one call.
fn collect_awaited_calls(
    id: VisitId,
    attempts: &[VisitId],
    visits: &Visits,
    graph: &Graph,
) -> Vec<AwaitedCall> {
    let mut retries = BTreeSet::new();
    let call = |first_attempt: &VisitId| {
        if retries.contains(first_attempt) {
            return None;
        }
        let mut last_attempt = *first_attempt;
        while let Some(next) = graph.failure_handling.retried_attempts.get(&last_attempt) {
            retries.insert(*next);
            last_attempt = *next;
        }
        let start = visits[*first_attempt].start;
        let visit = &visits[last_attempt];
        let modelled_time = if visit.timed_out {
            visit.caller_duration
        } else {
            let network_time = graph.network_time(graph.node_of(id), last_attempt);
            saturating_sum([
                visit.duration,
                network_time,
                graph.queue_time_before_span(last_attempt, visits),
            ])
        };
        let retry_time = visit.start.saturating_sub(start);
        Some(AwaitedCall {
            endpoint: graph.endpoint_of[last_attempt],
            start,
            observed_duration: saturating_sum([retry_time, visit.caller_duration]),
            modelled_duration: saturating_sum([retry_time, modelled_time]),
        })
    };
    attempts.iter().filter_map(call).collect()
}

fn saturating_sum(times: impl IntoIterator<Item = u64>) -> u64 {
    times.into_iter().fold(0, u64::saturating_add)
}

/// Divides calls into groups that do not overlap each other.
fn split_into_stages(calls: &[AwaitedCall]) -> impl Iterator<Item = &[AwaitedCall]> {
    let mut end = 0;
    calls.chunk_by(move |previous, next| {
        end = end.max(previous.end());
        next.start < end
    })
}

/// The step for overlapping calls, and its duration in the model.
fn stage_step(calls: &[AwaitedCall]) -> (ShapeStep, u64) {
    let mut lanes: Vec<Vec<AwaitedCall>> = Vec::new();
    for call in calls {
        let is_free =
            |lane: &&mut Vec<AwaitedCall>| lane.last().is_some_and(|last| last.end() <= call.start);
        let is_full = lanes.len() == MAX_ITERATIONS;
        match lanes.iter_mut().find(|lane| is_full || is_free(lane)) {
            Some(lane) => lane.push(*call),
            None => lanes.push(vec![*call]),
        }
    }
    if calls.iter().all(|call| call.endpoint == calls[0].endpoint) {
        let part = repeated_call(calls[0].endpoint, calls.len(), lanes.len());
        return (part, makespan(calls, lanes.len()));
    }
    let duration =
        |lane: &Vec<AwaitedCall>| saturating_sum(lane.iter().map(|call| call.modelled_duration));
    let longest_duration = lanes.iter().map(duration).max().unwrap_or_default();
    let steps = |lane: &Vec<AwaitedCall>| {
        let calls: Vec<_> = lane.iter().map(|call| ShapeStep::Call(call.endpoint)).collect();
        collapse_loops(&calls)
    };
    let mut lanes: Vec<_> = lanes.iter().map(steps).collect();
    lanes.sort();
    let merged_lanes = lanes.chunk_by(PartialEq::eq).map(|equal_lanes| match equal_lanes {
        [lane] => lane.clone(),
        _ => vec![ShapeStep::Repeat {
            count: equal_lanes.len(),
            concurrency: equal_lanes.len(),
            body: equal_lanes[0].clone(),
        }],
    });
    (ShapeStep::Parallel(merged_lanes.collect()), longest_duration)
}

/// The time that calls take if each starts as soon as one of `concurrency` workers is free.
fn makespan(calls: &[AwaitedCall], concurrency: usize) -> u64 {
    let mut worker_free_times = vec![0_u64; concurrency];
    for call in calls.iter().take(MAX_ITERATIONS) {
        if let Some(earliest_worker) = worker_free_times.iter_mut().min() {
            *earliest_worker = earliest_worker.saturating_add(call.modelled_duration);
        }
    }
    worker_free_times.into_iter().max().unwrap_or_default()
}

fn repeated_call(endpoint: EndpointId, count: usize, concurrency: usize) -> ShapeStep {
    match count {
        1 => ShapeStep::Call(endpoint),
        _ => ShapeStep::Repeat {
            count: count.min(MAX_ITERATIONS),
            concurrency: concurrency.min(count).min(MAX_ITERATIONS),
            body: vec![ShapeStep::Call(endpoint)],
        },
    }
}

/// Replaces consecutive repetitions of a sequence by a loop.
fn collapse_loops(mut parts: &[ShapeStep]) -> Vec<ShapeStep> {
    let mut result = Vec::new();
    while let Some(first) = parts.first() {
        let find_repetition = |period: usize| {
            let chunks = parts.chunks_exact(period).take(MAX_ITERATIONS);
            let count = chunks.take_while(|chunk| *chunk == &parts[..period]).count();
            (count > 1).then_some((period, count))
        };
        let (period, count) = (1..=MAX_PERIOD).find_map(find_repetition).unwrap_or((1, 1));
        result.push(match count {
            1 => first.clone(),
            _ => ShapeStep::Repeat { count, concurrency: 1, body: parts[..period].to_vec() },
        });
        parts = &parts[period * count..];
    }
    result
}

/// Simplifies calls to one loop per callee. The loops use the calls' average concurrency over `wait_time`, the time that the caller waited for them.
fn loop_per_callee(calls: &[AwaitedCall], wait_time: u64) -> (Vec<ShapeStep>, u64) {
    let total_call_time = saturating_sum(calls.iter().map(|call| call.modelled_duration));
    let concurrency =
        (total_call_time.div_ceil(wait_time.max(1)) as usize).clamp(1, MAX_ITERATIONS);
    let mut calls = calls.to_vec();
    calls.sort_by_key(|call| call.endpoint);
    let callee_groups = calls.chunk_by(|left, right| left.endpoint == right.endpoint);
    let step = |callee_calls: &[AwaitedCall]| {
        let part = repeated_call(callee_calls[0].endpoint, callee_calls.len(), concurrency);
        (part, makespan(callee_calls, concurrency))
    };
    let (parts, times): (Vec<_>, Vec<_>) = callee_groups.take(4 * MAX_STEPS).map(step).unzip();
    (parts, saturating_sum(times))
}
