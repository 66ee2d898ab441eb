//! Reduces trees of spans to trees of visits. A visit is one request at one service or store, without its internal spans.
//!
//! Clocks of different hosts disagree, so only durations and the order of spans within one service are used.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::{Index, Range};

use super::span::{Name, Role, Span, SpanKind};
use super::tree::SpanForest;

/// A call counts as asynchronous only if it outlasts its caller by more than this many nanoseconds, because timestamps may be rounded to a
/// millisecond.
const ASYNC_TOLERANCE_NANOS: u64 = 2_000_000;

/// The index of a visit. A caller always has a lower index than its callees.
pub(crate) type VisitId = usize;

/// A request at a service or store. Times are nanoseconds.
#[derive(Clone, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
pub(crate) struct Visit {
    /// The service or peer, and the address of a store.
    pub(crate) node: (Name, Name),
    pub(crate) role: Role,
    pub(crate) instance: Name,
    pub(crate) operation: Name,
    pub(crate) duration: u64,
    /// True if the visit's own span or the caller's client span failed.
    pub(crate) is_error: bool,
    /// True if the visit's HTTP status is 400 or above. Tracers do not mark a server span as failed for a 4xx status.
    pub(crate) has_error_status: bool,
    /// True if the client span failed, and nothing shows that it got a response.
    pub(crate) is_unanswered: bool,
    /// True if a timeout of the model ends the call.
    pub(crate) timed_out: bool,
    /// When the call began, by the caller's clock.
    pub(crate) start: u64,
    /// The duration that the caller saw, including the network.
    pub(crate) caller_duration: u64,
    /// True if the caller did not wait for this visit.
    pub(crate) is_async: bool,
    pub(crate) caller: Option<VisitId>,
    /// The visit of the entry point.
    pub(crate) root: VisitId,
    pub(crate) depth: u32,
    pub(crate) callees: Range<VisitId>,
    pub(crate) file_index: u32,
    /// The sampling probability of the trace, if it is stated.
    pub(crate) sampling_probability: Option<f32>,
    /// False if the caller has no span for the call, in which case `start` comes from the callee's clock.
    is_timed_by_caller: bool,
    /// The operation as the client span names it.
    client_operation: Name,
    span_index: u32,
}

/// The visits of all traces that have a root.
#[derive(Default, Debug)]
pub(crate) struct Visits(pub(crate) Vec<Visit>);

impl Index<VisitId> for Visits {
    type Output = Visit;

    fn index(&self, id: VisitId) -> &Visit {
        &self.0[id]
    }
}

impl Visit {
    /// The time by which the caller's span exceeds the callee's: the network, and waiting before the callee's span began.
    pub(crate) fn caller_overhead(&self) -> u64 {
        self.caller_duration.saturating_sub(self.duration)
    }

    pub(crate) fn failed(&self) -> bool {
        self.is_error || self.timed_out
    }

    /// True if the callee's span continued after its caller had given up.
    pub(crate) fn was_abandoned(&self) -> bool {
        self.is_unanswered
            && self.duration > self.caller_duration.saturating_add(ASYNC_TOLERANCE_NANOS)
    }

    /// True if this call failed, and `next` is the same call and began afterwards.
    pub(crate) fn is_retried_by(&self, next: &Self) -> bool {
        self.is_error
            && (self.node, self.operation) == (next.node, next.operation)
            && next.start.saturating_sub(self.start)
                >= self.caller_duration - self.caller_duration / 10
    }

    fn of_span(forest: &SpanForest, index: u32) -> Self {
        let span = &forest.spans[index as usize];
        // Some tracers report a store as a service that has only client spans.
        let is_store = span.kind == SpanKind::Client && forest.children(index).len() == 0;
        let role = is_store.then(|| Role::of_product(&forest.names[span.service]));
        Self {
            node: (span.service, Name::default()),
            role: role.filter(|role| *role != Role::Broker).unwrap_or_default(),
            instance: span.instance,
            operation: span.operation,
            duration: span.duration_or_zero(),
            is_error: span.is_error,
            has_error_status: span.http_status >= 400,
            is_unanswered: false,
            timed_out: false,
            start: span.start,
            caller_duration: span.duration_or_zero(),
            is_async: span.is_follows_from || span.kind == SpanKind::Consumer,
            caller: None,
            root: 0,
            depth: 0,
            callees: 0..0,
            file_index: span.file_index,
            sampling_probability: span.sampling_probability,
            is_timed_by_caller: false,
            client_operation: span.operation,
            span_index: index,
        }
    }

    /// The visit of the peer that a client or producer span names.
    fn of_peer(forest: &SpanForest, index: u32) -> Self {
        let span = &forest.spans[index as usize];
        let peer = span.peer;
        Self {
            node: (forest.peer_name(span), peer.address),
            role: peer.role,
            instance: Name::default(),
            is_async: peer.role == Role::Broker,
            is_unanswered: span.is_error && span.http_status == 0,
            is_timed_by_caller: true,
            ..Self::of_span(forest, index)
        }
    }
}

impl SpanForest {
    /// The number of distinct traces that `visits` belong to.
    pub(crate) fn count_traces<'a>(&self, visits: impl Iterator<Item = &'a Visit>) -> u64 {
        let mut traces: Vec<_> =
            visits.map(|visit| self.spans[visit.span_index as usize].trace_id).collect();
        traces.sort_unstable();
        traces.dedup();
        traces.len() as u64
    }
}

impl Visits {
    pub(crate) fn new(forest: &SpanForest) -> Self {
        let mut visits = Vec::new();
        for root in &forest.roots {
            let root_id = visits.len();
            visits.push(Visit {
                root: root_id,
                role: Role::Service,
                ..Visit::of_span(forest, *root)
            });
            let mut caller_id = root_id;
            while caller_id < visits.len() {
                let first_callee = visits.len();
                let depth = visits[caller_id].depth + 1;
                let callees = collect_callees(forest, &mut visits[caller_id]).into_iter();
                visits.extend(callees.map(|callee| Visit {
                    caller: Some(caller_id),
                    root: root_id,
                    depth,
                    ..callee
                }));
                visits[caller_id].callees = first_callee..visits.len();
                caller_id += 1;
            }
        }
        name_lost_calls(forest, &mut visits);
        Self(visits)
    }

    /// The visits of the traces whose root span is in one of `files`.
    pub(crate) fn of_files(&self, files: &BTreeSet<u32>) -> Self {
        let traces = self.0.chunk_by(|left, right| left.root == right.root);
        let mut kept_visits = Vec::new();
        for trace in traces.filter(|trace| files.contains(&trace[0].file_index)) {
            let shift = trace[0].root - kept_visits.len();
            kept_visits.extend(trace.iter().map(|visit| Visit {
                caller: visit.caller.map(|caller| caller - shift),
                root: visit.root - shift,
                callees: visit.callees.start - shift..visit.callees.end - shift,
                ..*visit
            }));
        }
        Self(kept_visits)
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = (VisitId, &Visit)> {
        self.0.iter().enumerate()
    }

    /// A visit and all visits below it.
    pub(crate) fn subtree(&self, id: VisitId) -> Vec<VisitId> {
        let mut subtree = vec![id];
        let mut next = 0;
        while let Some(id) = subtree.get(next) {
            subtree.extend(self[*id].callees.clone());
            next += 1;
        }
        subtree
    }

    /// The visits of entry points.
    pub(crate) fn roots(&self) -> impl Iterator<Item = (VisitId, &Visit)> {
        self.iter().filter(|(_, visit)| visit.caller.is_none())
    }
}

/// The calls of a visit, in the order in which they began.
fn collect_callees(forest: &SpanForest, visit: &mut Visit) -> Vec<Visit> {
    let entry_span = &forest.spans[visit.span_index as usize];
    if visit.role == Role::Broker {
        let consumers = forest.children(visit.span_index);
        return consumers.map(|span| Visit::of_span(forest, span)).collect();
    }
    let mut callees = Vec::new();
    let mut internal_spans = vec![visit.span_index];
    let mut end = entry_span.end();
    let is_remote = |index: &u32| {
        let span = &forest.spans[*index as usize];
        span.service != entry_span.service
            || matches!(span.kind, SpanKind::Server | SpanKind::Consumer)
    };
    while let Some(index) = internal_spans.pop() {
        let parent = &forest.spans[index as usize];
        end = end.max(parent.end());
        // A span with one remote child is the client's side of that call, whether or not it has a kind.
        let wraps_call = match (parent.kind, forest.children(index).len()) {
            (SpanKind::Client, 1) => true,
            _ if index == visit.span_index => false,
            (SpanKind::Client, _) => forest.children(index).filter(is_remote).count() == 1,
            (_, children) => children == 1,
        };
        for child in forest.children(index) {
            let span = &forest.spans[child as usize];
            let is_publish = span.peer.role == Role::Broker && !span.peer.name.is_empty();
            if is_remote(&child) {
                callees.push(remote_call(Visit::of_span(forest, child), parent, wraps_call));
            } else if is_publish || forest.is_leaf_call(child) {
                callees.push(Visit::of_peer(forest, child));
            } else {
                internal_spans.push(child);
            }
        }
    }
    // A Zipkin consumer span ends when the message arrives, and its children handle the message.
    if entry_span.kind == SpanKind::Consumer && visit.caller.is_some() {
        visit.duration = end - entry_span.start;
    }
    let end = entry_span.start.saturating_add(visit.duration);
    for callee in &mut callees {
        let overrun = callee.start.saturating_add(callee.caller_duration).saturating_sub(end);
        let margin = ASYNC_TOLERANCE_NANOS.max(callee.caller_duration / 4);
        callee.is_async |= !visit.is_error
            && ((callee.is_timed_by_caller && overrun > margin)
                || callee.caller_duration > visit.duration.saturating_add(margin));
    }
    callees.retain(|callee| callee.role != Role::Telemetry);
    callees.sort_by_key(|callee| callee.start);
    name_refused_calls(forest, &mut callees);
    callees
}

/// Gives a failed call without a server span the operation of the next call, if both have the same callee and client span name.
fn name_refused_calls(forest: &SpanForest, calls: &mut [Visit]) {
    for index in (1..calls.len()).rev() {
        let call = &calls[index - 1];
        let next = &calls[index];
        let is_same_request =
            (call.node, call.client_operation) == (next.node, next.client_operation);
        if call.is_error && is_same_request && forest.is_leaf_call(call.span_index) {
            calls[index - 1].operation = next.operation;
        }
    }
}

/// Gives each remaining failed call without a server span the operation that the same call reached in another request. Otherwise the call would become
/// a separate endpoint that no successful request uses, and the model would lose the failure.
fn name_lost_calls(forest: &SpanForest, visits: &mut [Visit]) {
    let key = |visit: &Visit, visits: &[Visit]| {
        let caller = visit.caller.map(|id| (visits[id].node, visits[id].operation));
        (caller, visit.node, visit.client_operation)
    };
    let mut lost_calls: BTreeMap<_, Vec<VisitId>> = BTreeMap::new();
    for (id, visit) in visits.iter().enumerate() {
        if visit.is_error
            && visit.operation == visit.client_operation
            && forest.is_leaf_call(visit.span_index)
        {
            lost_calls.entry(key(visit, visits)).or_default().push(id);
        }
    }
    let mut renames = Vec::new();
    for served_visit in visits.iter().filter(|visit| visit.operation != visit.client_operation) {
        if let Some(calls) = lost_calls.remove(&key(served_visit, visits)) {
            renames.extend(calls.into_iter().map(|id| (id, served_visit.operation)));
        }
    }
    for (id, operation) in renames {
        visits[id].operation = operation;
    }
}

fn remote_call(mut callee: Visit, parent: &Span, wraps_call: bool) -> Visit {
    callee.is_async |= parent.kind == SpanKind::Producer;
    if wraps_call {
        let limit = parent
            .duration_or_zero()
            .saturating_add(ASYNC_TOLERANCE_NANOS.max(parent.duration_or_zero() / 4));
        callee.is_async |= !parent.is_error && callee.duration > limit;
        (callee.start, callee.caller_duration) = (parent.start, parent.duration_or_zero());
        (callee.is_timed_by_caller, callee.client_operation) = (true, parent.operation);
        if parent.is_error && parent.kind == SpanKind::Client {
            let outlasted_caller =
                callee.duration > callee.caller_duration.saturating_add(ASYNC_TOLERANCE_NANOS);
            callee.is_unanswered = outlasted_caller || !callee.is_error && parent.http_status == 0;
            callee.is_error = true;
        }
    }
    callee
}
