//! Records a run in progress.

mod load;
mod peaks;
mod warm_up;

use netsplit_base::time::{Instant, Span};

use super::entry::{Entry, TraceEvent};
use super::exhaustion::ExhaustionTracker;
use super::gauges::Gauge;
use super::memory::{ENTRY_BYTES, OPERATION_BYTES};
use super::series::{BinCursor, NodeTotals, NodeWindow, ProcessSeries, RouteSeries};
use super::unsampled::SampledRequests;
use super::{
    BreakerAdmission, BreakerCall, BreakerResult, Budget, ClientRequest, Level, Observation,
    Recording, StoreCall,
};
use crate::plan::{Plan, ResolvedTarget};
use crate::vocabulary::{
    BreakerState, Feedback, Observed, Outcome, ReplicaRole, ReportName, RequestKind, Verb,
    written_by,
};
use netsplit_base::status::Status;
use warm_up::WarmUp;

/// Estimated trace entries per traced event: most events receive one message and send another.
const ENTRIES_PER_EVENT: f64 = 2.5;

/// The maximum number of bytes to preallocate.
const MAX_PREALLOCATION: u64 = 32_000_000;

/// Builds the [`Recording`] of a run in progress.
#[derive(Clone, Debug)]
pub(crate) struct Recorder {
    pub(super) recording: Recording,
    pub(super) level: Level,
    /// The number of trace entries omitted because the level is [`Level::Totals`].
    omitted_entries: u64,
    /// Number of requests sent.
    request_count: u32,
    /// The request tracker of a sampled run; `None` otherwise.
    pub(super) sampled_requests: Option<Box<SampledRequests>>,
    /// The start and end of the measurement window.
    pub(super) window: (Instant, Instant),
    warm_up: WarmUp,
    /// The current queue length of each node.
    queues: Vec<NodeQueue>,
    /// The current load of each process.
    loads: Vec<ProcessLoad>,
    /// The attempts in flight of each caller on each route, at the index `Shape::load_balancer`.
    open_attempts: Vec<u32>,
    exhaustion_trackers: Vec<ExhaustionTracker>,
    /// The time that probes have spent in each process, in nanoseconds.
    probe_time: Vec<u128>,
    /// The node index of each process.
    node_by_process: Vec<u16>,
    pub(super) bin_cursor: BinCursor,
    load_gap: Span,
    /// The sequence counter for circuit breaker events.
    breaker_sequence: u32,
    /// The last recorded `(time, value)` of each state value, by process and [`ReportName`].
    last_reports: Vec<[Option<(Instant, u64)>; ReportName::COUNT]>,
    /// Whether each request, by id, is selected for detailed tracing.
    pub(super) detailed_requests: Vec<bool>,
    pub(super) follows_all: bool,
}

/// The total queue length of a node, and the time of its last change.
#[derive(Clone, Copy, Debug, Default)]
struct NodeQueue {
    since: Instant,
    length: u32,
}

/// The current load of a process, and the time of its last change.
#[derive(Clone, Copy, Debug, Default)]
struct ProcessLoad {
    since: Instant,
    busy: u32,
    queued: u32,
    /// Number of busy requests that hold a thread.
    busy_threads: u32,
    /// When the load was last written to the trace.
    last_traced: Option<Instant>,
}

impl Recorder {
    /// Creates a recorder for a run of `plan`, at the given level of detail.
    pub(crate) fn new(plan: &Plan, level: Level) -> Self {
        let bin_count = plan.bins();
        let shape = &plan.shape;
        let expected_entries = match level {
            Level::Full => plan.expected.events * plan.tracing.share * ENTRIES_PER_EVENT,
            Level::Totals | Level::Sample(_) => 0.0,
        };
        let sampling_factor = match level {
            Level::Full | Level::Totals => 0,
            Level::Sample(factor) => factor.max(1),
        };
        let expected_requests = plan.expected.requests / f64::from(sampling_factor.max(1));
        Self {
            recording: Recording {
                bin: plan.bin,
                sampled: sampling_factor,
                operations: Vec::with_capacity(initial_capacity(
                    expected_requests,
                    OPERATION_BYTES,
                )),
                entries: Vec::with_capacity(initial_capacity(expected_entries, ENTRY_BYTES)),
                processes: vec![ProcessSeries::new(bin_count); shape.processes.len()],
                nodes: vec![NodeTotals::default(); shape.traits.len()],
                windows: vec![NodeWindow::default(); shape.traits.len()],
                routes: vec![RouteSeries::new(bin_count); shape.routes.len()],
                ..Recording::default()
            },
            level,
            omitted_entries: 0,
            probe_time: vec![0; shape.processes.len()],
            request_count: 0,
            sampled_requests: (sampling_factor > 0).then(|| Box::new(SampledRequests::new(plan))),
            window: plan.window,
            warm_up: WarmUp::of(plan),
            queues: vec![NodeQueue::default(); shape.traits.len()],
            loads: vec![ProcessLoad::default(); shape.processes.len()],
            open_attempts: vec![0; shape.load_balancers().count()],
            exhaustion_trackers: ExhaustionTracker::for_plan(plan),
            node_by_process: shape.processes.iter().map(|process| process.node).collect(),
            bin_cursor: BinCursor::new(plan.bin, bin_count, plan.window),
            load_gap: plan.tracing.load_gap,
            breaker_sequence: 0,
            last_reports: vec![[None; ReportName::COUNT]; shape.processes.len()],
            detailed_requests: Vec::new(),
            follows_all: false,
        }
    }

    /// True if every request is recorded, as verdicts (correctness checks) require.
    pub(crate) fn keeps_all(&self) -> bool {
        self.recording.sampled == 0
    }

    /// Records the arrival of a client request. Returns the request's id.
    pub(crate) fn invoke(
        &mut self,
        now: Instant,
        (client, user): (u16, u32),
        request_type: RequestKind,
        kind: Verb,
        key: u32,
    ) -> u32 {
        let request = self.request_count;
        self.request_count += 1;
        let value = match kind {
            Verb::Read => 0,
            Verb::Write | Verb::CompareAndSet | Verb::Event => written_by(request),
        };
        let operation = ClientRequest {
            arrived: now,
            completed: Instant::NEVER,
            client,
            user,
            kind,
            key,
            value,
            outcome: None,
            endings: 0,
        };
        if let Some(sampled) = &mut self.sampled_requests {
            sampled.add(request, operation, request_type);
        }
        if self.keeps_all() || request.is_multiple_of(self.recording.sampled) {
            self.record_kind(self.recording.operations.len(), request_type);
            self.recording.operations.push(operation);
        }
        request
    }

    /// Looks up a request; `None` if a sampled run has already discarded it.
    #[inline]
    fn request(&self, request: u32) -> Option<&ClientRequest> {
        match &self.sampled_requests {
            Some(sampled) => sampled.get(request),
            None => self.recording.operations.get(request as usize),
        }
    }

    /// Records the type of a retained request, if the scenario has request types.
    fn record_kind(&mut self, position: usize, kind: RequestKind) {
        if kind != RequestKind::default() {
            let kinds = &mut self.recording.kinds;
            // Requests of clients without types get the default type.
            kinds.resize(position, RequestKind::default());
            kinds.push(kind);
        }
    }

    /// The request type of the client request with this id; type 0 if the request is untyped.
    #[inline]
    pub(crate) fn kind_of(&self, request: u32) -> RequestKind {
        if let Some(sampled) = &self.sampled_requests {
            return sampled.kind_of(request);
        }
        let kind = self.recording.kinds.get(request as usize);
        kind.copied().unwrap_or_default()
    }

    /// The value that a request writes; 0 for a read.
    pub(crate) fn value_of(&self, request: u32) -> u32 {
        self.request(request).map_or(0, |request| request.value)
    }

    /// Records the completion of a client request.
    pub(crate) fn complete(&mut self, now: Instant, request: u32, outcome: Outcome, value: u32) {
        let mark_completed = |operation: &mut ClientRequest| {
            operation.completed = now;
            operation.outcome = Some(outcome);
            operation.endings = operation.endings.saturating_add(1);
            if operation.kind == Verb::Read {
                operation.value = value;
            }
        };
        let operations = &mut self.recording.operations;
        let factor = self.recording.sampled;
        let Some(sampled) = &mut self.sampled_requests else {
            return operations.get_mut(request as usize).map_or((), mark_completed);
        };
        if let Some(completed_request) = sampled.complete(request, mark_completed)
            && request.is_multiple_of(factor)
        {
            operations[(request / factor) as usize] = completed_request;
        }
    }

    /// Records the start of a store call. Returns its index, or `None` in a sampled run.
    pub(crate) fn call_store(&mut self, call: StoreCall) -> Option<u32> {
        let call_index = self.recording.store_calls.len() as u32;
        self.keeps_all().then(|| {
            self.recording.store_calls.push(call);
            call_index
        })
    }

    /// The `(client node index, user index, arrival time)` of a client request; all zero if the recorder does not hold the request.
    pub(crate) fn sender_of(&self, request: u32) -> (u16, u32, Instant) {
        self.request(request).map_or((0, 0, Instant::ZERO), |request| {
            (request.client, request.user, request.arrived)
        })
    }

    /// Appends an event to the trace, if the recording level is [`Level::Full`].
    #[inline]
    pub(crate) fn trace(&mut self, now: Instant, what: TraceEvent) {
        match self.level {
            Level::Full => self.recording.entries.push(Entry { at: now, what }),
            Level::Totals => self.omitted_entries += 1,
            Level::Sample(_) => {}
        }
    }

    /// Records a status change of a process.
    pub(crate) fn status(&mut self, now: Instant, process: u32, status: Status) {
        self.trace(now, TraceEvent::Status { process, status });
    }

    /// Records the resolved target of a fault that is starting.
    pub(crate) fn resolve_target(&mut self, target: ResolvedTarget) {
        self.recording.resolved_targets.push(target);
    }

    /// Records a protocol event. At [`Level::Sample`], only deployment events are kept.
    pub(crate) fn observe(&mut self, at: Instant, process: u32, what: Observed) {
        if matches!(what, Observed::Became { role: ReplicaRole::Leader, .. }) {
            self.note_leader(at, process);
        }
        // Cost and utilisation need the replica counts, even in a sampled run.
        if self.keeps_all() || matches!(what, Observed::Deployment(_)) {
            let observation = Observation { at, process, what };
            self.recording.observations.push(observation);
        } else if let Observed::Applied { index } = what {
            self.set_gauge(at, process, Gauge::Position, index.into());
        }
    }

    fn set_gauge(&mut self, at: Instant, process: u32, gauge: Gauge, value: u64) {
        let bin = (at.0 / self.recording.bin.0) as usize;
        self.recording.gauges.set(process, gauge, bin, value);
    }

    /// Allocates the next sequence number for a circuit breaker event.
    pub(crate) fn next_turn(&mut self) -> u32 {
        self.breaker_sequence += 1;
        self.breaker_sequence
    }

    /// Records a circuit breaker's admission decision. Returns the index for [`Self::told`].
    pub(crate) fn asked(&mut self, decision: BreakerAdmission) -> u32 {
        let record_index = self.recording.guarded.len() as u32;
        let turn = self.next_turn();
        if !self.keeps_all() {
            return record_index;
        }
        self.recording.guarded.push(BreakerCall { asked: decision, turn, told: None });
        record_index
    }

    /// Records the result of a call that a circuit breaker admitted. `local` is the time on the caller's clock.
    pub(crate) fn told(&mut self, record_index: u32, at: Instant, local: Instant, shows: Feedback) {
        let turn = self.next_turn();
        if let Some(breaker_call) = self.recording.guarded.get_mut(record_index as usize) {
            breaker_call.told = Some(BreakerResult { at, local, turn, shows });
        }
    }

    /// Records a state change of a circuit breaker.
    pub(crate) fn breaker(&mut self, now: Instant, process: u32, route: u16, state: BreakerState) {
        self.trace(now, TraceEvent::Breaker { process, route, state });
    }

    /// Records a driver's state values, skipping those that have not changed.
    pub(crate) fn report(&mut self, now: Instant, process: u32, parts: &[(ReportName, u64)]) {
        let min_interval = self.load_gap;
        for (name, value) in parts.iter().copied() {
            match name {
                _ if self.keeps_all() => {}
                ReportName::Backlog => self.set_gauge(now, process, Gauge::Backlog, value),
                ReportName::Seen => self.set_gauge(now, process, Gauge::Position, value),
                // Only an event store has both.
                ReportName::LogLength if parts.iter().any(|it| it.0 == ReportName::ToReplay) => {
                    self.set_gauge(now, process, Gauge::Position, value);
                }
                _ => {}
            }
            let last_report = &mut self.last_reports[process as usize][name as usize];
            if last_report.is_some_and(|(last_traced, last_value)| {
                last_value == value || now - last_traced < min_interval
            }) {
                continue;
            }
            *last_report = Some((now, value));
            self.trace(now, TraceEvent::Report { process, name, value });
        }
    }

    pub(super) fn is_in_window(&self, at: Instant) -> bool {
        self.window.0 <= at && at < self.window.1
    }

    /// Counts a request that a process admitted.
    pub(crate) fn entered(&mut self, process: u32) {
        let node = self.node_by_process[process as usize];
        self.recording.nodes[node as usize].arrived += 1;
    }

    /// Counts the departure of a request that was admitted at `arrived`.
    #[inline(always)]
    pub(crate) fn left(&mut self, now: Instant, process: u32, arrived: Instant) {
        let left_in_window = self.is_in_window(now);
        let arrived_in_window = self.is_in_window(arrived);
        let index = self.node_by_process[process as usize] as usize;
        let node = &mut self.recording.nodes[index];
        node.left += 1;
        node.time_inside += u128::from((now - arrived).0);
        let window = &mut self.recording.windows[index];
        window.left += u64::from(left_in_window);
        if arrived_in_window {
            window.record_departure(now - arrived);
        }
    }

    /// Accounts for a request that was admitted at `arrived` and is still in the process when the run ends.
    pub(crate) fn still_inside(&mut self, end: Instant, process: u32, arrived: Instant) {
        let arrived_in_window = self.is_in_window(arrived);
        let index = self.node_by_process[process as usize] as usize;
        self.recording.nodes[index].time_inside += u128::from((end - arrived).0);
        if arrived_in_window {
            self.recording.windows[index].count_unfinished(end - arrived);
        }
    }

    /// Removes a probe from the node's request totals, when the probe finishes or the run ends.
    #[cold]
    pub(crate) fn discount_probe(&mut self, now: Instant, process: u32, arrived: Instant) {
        self.recording.nodes[self.node_by_process[process as usize] as usize].arrived -= 1;
        self.probe_time[process as usize] += u128::from((now - arrived).0);
    }

    /// Adds the service time `work` to the total of the process's node. If the caller has given up, it also counts as wasted work.
    pub(crate) fn worked(&mut self, process: u32, work: Span, is_awaited: bool) {
        let node = &mut self.recording.nodes[self.node_by_process[process as usize] as usize];
        node.worked += u128::from(work.0);
        node.wasted += if is_awaited { 0 } else { u128::from(work.0) };
    }

    /// Counts an asynchronous call that its callee has finished after the timeout.
    pub(crate) fn finished_late(&mut self, route: u16) {
        self.recording.routes[usize::from(route)].finished_late += 1;
    }

    /// True if the client request has completed, or if the recorder does not hold a request with this id.
    pub(crate) fn has_ended(&self, request: u32) -> bool {
        self.request(request).is_none_or(|request| request.outcome.is_some())
    }

    /// Counts the start of an attempt. `original` is true if it is neither a retry nor caused by one.
    pub(crate) fn attempt(&mut self, now: Instant, route: u16, original: bool) {
        let bin = self.bin_cursor.seek(now);
        let is_measured = self.is_in_window(now);
        let series = &mut self.recording.routes[route as usize];
        series.attempts[bin] += 1;
        series.originals += u64::from(original);
        if is_measured {
            series.window.attempts += 1;
            series.window.originals += u64::from(original);
        }
    }

    /// Counts an attempt that client-side admission control, such as a circuit breaker, rejected before it was sent.
    pub(crate) fn refused(&mut self, now: Instant, route: u16, original: bool) {
        let bin = self.bin_cursor.seek(now);
        let series = &mut self.recording.routes[route as usize];
        series.attempts[bin] += 1;
        series.refused[bin] += 1;
        series.originals += u64::from(original);
    }

    /// Counts the outcome of an attempt.
    #[inline]
    pub(crate) fn attempt_ended(&mut self, now: Instant, route: u16, outcome: Outcome) {
        let bin = self.bin_cursor.seek(now);
        let series = &mut self.recording.routes[route as usize];
        series.count_outcome(outcome);
        series.ended[bin] += 1;
        series.failures[bin] += u32::from(outcome.is_failure());
    }

    /// The estimated bytes recorded so far. Omitted trace entries count too, so that a run is truncated at the same event with or without
    /// its trace.
    pub(crate) fn memory(&self) -> u64 {
        let tracked_requests =
            self.sampled_requests.as_ref().map_or(0, |sampled| sampled.count() as u64);
        self.recording.memory()
            + self.omitted_entries * ENTRY_BYTES
            + tracked_requests * OPERATION_BYTES
    }

    /// Closes the time series at `end` and returns the finished recording.
    pub(crate) fn close(
        mut self,
        end: Instant,
        events: u64,
        in_flight: u64,
        truncated: Option<Budget>,
    ) -> Recording {
        for process in 0..self.loads.len() as u32 {
            self.accumulate_load(end, process, self.loads[process as usize]);
            // This no-op update accounts for the time since the queue length last changed.
            self.update_queue_length(end, process, 0, 0);
            let node = self.node_by_process[process as usize] as usize;
            let series = &self.recording.processes[process as usize];
            self.recording.nodes[node].area +=
                series.request_nanos() - self.probe_time[process as usize];
            let window = &mut self.recording.windows[node];
            for bin in &series.bins[self.bin_cursor.measured_bins()] {
                window.busy_area += u128::from(bin.busy_area);
                window.slot_area += u128::from(bin.slot_area);
                window.queue_area += u128::from(bin.queue_area);
            }
        }
        let mut recording = Recording { end, truncated, events, in_flight, ..self.recording };
        recording.exhausted_periods =
            self.exhaustion_trackers.into_iter().map(|tracker| tracker.periods).collect();
        recording.sampled_totals = self.sampled_requests.map(|sampled| sampled.finish(&recording));
        recording
    }
}

/// The overlap of a time range with a window, in nanoseconds.
pub(super) fn overlap_nanos(window: (Instant, Instant), from: Instant, to: Instant) -> u64 {
    let (from, to) = (from.max(window.0), to.min(window.1));
    to.0.saturating_sub(from.0)
}

/// The capacity to preallocate for about `expected` items, to avoid reallocation.
fn initial_capacity(expected: f64, item_bytes: u64) -> usize {
    const MARGIN: f64 = 1.05;
    ((expected * MARGIN) as u64).min(MAX_PREALLOCATION / item_bytes) as usize
}
