//! The output of a run: plain data from which every metric, verdict and view is computed.
//!
//! Operations and time series are exact and complete. Only the trace is sampled, by request, when a run is large.

pub mod accesses;
mod annotations;
mod breaker_calls;
mod cpu;
mod digest;
mod entry;
pub mod exhaustion;
pub mod failures;
pub mod gauges;
pub mod latency_set;
mod memory;
mod messages;
mod observation;
mod pairs;
mod recorder;
mod retried_writes;
pub(crate) mod saga_writes;
mod series;
mod steps;
pub mod totals;
mod unfinished;
mod unsampled;

pub use annotations::Annotation;
pub use breaker_calls::{BreakerAdmission, BreakerCall, BreakerResult};
pub use cpu::{CpuSeries, CpuUsage};
pub use digest::Digest;
pub use entry::{Entry, TraceEvent};
pub(crate) use messages::MessageNote;
pub use observation::Observation;
pub use pairs::with_second_keys;
pub(crate) use recorder::Recorder;
pub use retried_writes::RetriedWrite;
pub use saga_writes::{HandlerRun, SagaEffects, SagaWrite};
pub use series::{NodeTotals, NodeWindow, ProcessBin, ProcessSeries, RouteSeries, RouteWindow};
pub use steps::{Step, StepEvent};
pub use unfinished::Unfinished;

use std::collections::BTreeMap;
use std::ops::Range;

use netsplit_base::collections::SortedMap;
use netsplit_base::random::Seed;
use netsplit_base::time::{Instant, Span};

use crate::plan::{Plan, ResolvedTarget};
use crate::vocabulary::{Outcome, RequestKind, Verb};
use accesses::AccessLog;
use failures::TracedFailure;
use totals::RequestTotals;

/// The output of a run, from which every metric, verdict (correctness check) and view is computed.
///
/// The [digest](Self::digest) covers the trace, the requests and their types, store and breaker calls, observations, and the series of
/// processes and routes.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Recording {
    /// The seed that reproduces the run. `None` for a snapshot and for a run that was reseeded.
    pub seed: Option<Seed>,
    /// When the run ended.
    pub end: Instant,
    /// When the last of the plan's `awaited_leaders` was elected, if the measurement window starts there; otherwise zero.
    pub measured_from: Instant,
    /// The limit that truncated the run, if any.
    pub truncated: Option<Budget>,
    /// Number of simulated events.
    pub events: u64,
    /// The width of a time series bin.
    pub bin: Span,
    /// Every client request, in arrival order. Unless the run is sampled, a request's id is its index in this list.
    pub operations: Vec<ClientRequest>,
    /// The sampling factor: one request in this many was kept; 0 if all were.
    pub sampled: u32,
    /// The counts and latencies of all requests of a sampled run. [`RequestTotals::of`] serves any run.
    pub sampled_totals: Option<RequestTotals>,
    /// The type of each request in `operations`, if the scenario declares request types.
    pub kinds: Vec<RequestKind>,
    /// Every call to a store, in the order in which they began. A branch of a two-phase commit counts as a write.
    pub store_calls: Vec<StoreCall>,
    /// The accesses to other nodes that hold data, and the details of `store_calls`; see [`accesses::accesses`].
    pub accesses: AccessLog,
    /// The writes to replicated stores that were retried, and so may have been applied more than once.
    pub retried_writes: Vec<RetriedWrite>,
    /// The final [`Driver::stored_commits`](crate::driver::Driver::stored_commits) of each node that has them, by node index.
    pub stored_commits: SortedMap<u16, Vec<(u32, u32, u32)>>,
    /// The effects of saga steps.
    pub sagas: SagaEffects,
    /// The protocol events, such as elections and commits, that all processes recorded, in time order.
    pub observations: Vec<Observation>,
    /// The fault targets that were resolved during the run, such as `leader:db`, in the order of resolution.
    pub resolved_targets: Vec<ResolvedTarget>,
    /// Every call that a circuit breaker admitted or rejected, in order.
    pub guarded: Vec<BreakerCall>,
    /// Number of requests in flight at the end, counted from the simulation's state.
    pub in_flight: u64,
    /// The load series of each process, by index.
    pub processes: Vec<ProcessSeries>,
    /// The periods in which all threads of a process were busy, by process index. Empty if the run did not track them.
    pub exhausted_periods: Vec<Vec<Range<Instant>>>,
    /// The progress of asynchronous work in a sampled run, which keeps no observations.
    pub gauges: gauges::Gauges,
    /// The request counts and time totals of each node over the whole run, by node index.
    pub nodes: Vec<NodeTotals>,
    /// The totals of each node in the measurement window, by index.
    pub windows: Vec<NodeWindow>,
    /// The time series of attempt counts for each route (caller-to-callee edge), by route index.
    pub routes: Vec<RouteSeries>,
    /// CPU usage by index of the node, for nodes with `cpu` settings.
    pub cpus: BTreeMap<u16, CpuSeries>,
    /// The trace: the messages, load changes and state changes from which the run is replayed.
    pub entries: Vec<Entry>,
    /// The failed attempts of traced requests, in time order.
    pub failures: Vec<TracedFailure>,
    /// The events of the requests that were selected for detailed tracing.
    pub steps: Vec<Step>,
    /// Further details of the requests that were selected for detailed tracing, in time order.
    pub annotations: Vec<(Instant, Annotation)>,
    /// Work that was unfinished at the end.
    pub unfinished: Unfinished,
}

/// The level of detail of a recording.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub enum Level {
    /// Records everything, including the trace, so the run can be replayed.
    #[default]
    Full,
    /// Everything but the trace. Metrics and verdicts (correctness checks) are the same, but the run cannot be replayed.
    Totals,
    /// Records one in this many client requests, plus totals, to save memory. Request metrics still count every request, with
    /// percentiles from a histogram. Correctness checks are skipped.
    Sample(u32),
}

/// A resource limit that truncates a run when it is reached.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Budget {
    /// The limit on simulation events.
    Events,
    /// The memory limit for the recording and the work in flight.
    Memory,
    /// A wall-clock limit, imposed by the program that runs the simulation.
    Time,
}

/// The record of one client request: its operation, timing and outcome.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct ClientRequest {
    /// The intended send time, from which latency is measured.
    pub arrived: Instant,
    /// The completion time; [`Instant::NEVER`] if still in flight at the end of the run.
    pub completed: Instant,
    /// Index of the client among the nodes.
    pub client: u16,
    /// Index of the sending user within the client.
    pub user: u32,
    /// The kind of operation, such as a read or a write.
    pub kind: Verb,
    /// The data key that is read or written.
    pub key: u32,
    /// The value written or read; 0 if none. Every write has a unique value.
    pub value: u32,
    /// The outcome; `None` if still in flight at the end of the run.
    pub outcome: Option<Outcome>,
    /// The number of completions recorded for the request: 0 while it is in flight, then 1. A higher count indicates a simulator bug.
    pub endings: u8,
}

/// A call to a store, as its caller saw it.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct StoreCall {
    /// Index of the store among the nodes.
    pub store: u16,
    /// Number of attempts that the call made.
    pub attempts: u16,
    /// The id of the client request that caused the call.
    pub request: u32,
    /// The kind of operation, such as a read or a write.
    pub kind: Verb,
    /// The data key that is read or written.
    pub key: u32,
    /// The value written or read; 0 if none.
    pub value: u32,
    /// The value that a compare-and-set expects; 0 if none.
    pub expected: u32,
    /// When the first attempt was made.
    pub invoked: Instant,
    /// The completion time; [`Instant::NEVER`] if still in flight at the end of the run.
    pub completed: Instant,
    /// The outcome; `None` if still in flight at the end of the run.
    pub outcome: Option<Outcome>,
}

impl ClientRequest {
    /// The request's latency; `None` if it did not complete.
    pub fn latency(&self) -> Option<Span> {
        (self.completed != Instant::NEVER).then(|| self.completed - self.arrived)
    }

    /// The request's latency, or its age at `end` if it was still in flight.
    pub fn latency_until(&self, end: Instant) -> Span {
        self.completed.min(end) - self.arrived
    }

    /// True if the request succeeded, got a fallback response, or was declined by a business rule.
    pub fn is_success(&self) -> bool {
        let counts_as_success =
            |outcome: Outcome| outcome.is_success() || outcome == Outcome::Declined;
        self.outcome.is_some_and(counts_as_success)
    }

    /// True if the request succeeded without any fallback.
    pub fn is_full(&self) -> bool {
        self.outcome == Some(Outcome::Success)
    }
}

impl Recording {
    /// True if the fault with index `fault` could affect this run: it is not a no-op, and its target did not resolve to nothing.
    pub fn does_something(&self, plan: &Plan, fault: u32) -> bool {
        let mut targets = self.resolved_targets.iter();
        let resolved = targets.find(|resolved| resolved.fault == fault);
        plan.faults[fault as usize].does_something()
            && resolved.is_none_or(ResolvedTarget::hits_something)
    }

    /// The number of requests that each recorded request represents; 1 without sampling.
    pub fn times(&self) -> u64 {
        u64::from(self.sampled.max(1))
    }

    /// A hash of the recording, for determinism checks. The same scenario and seed give the same digest on every platform.
    pub fn digest(&self) -> Digest {
        self.digest_before(Instant::NEVER)
    }

    /// A hash of the part of the recording before `moment`. A fault or settings change at or after that time must not change the hash.
    pub fn digest_before(&self, moment: Instant) -> Digest {
        let mut digest = Digest::default();
        digest.add_all(self.entries.iter().take_while(|entry| entry.at < moment));
        let arrival_count = self.operations.partition_point(|operation| operation.arrived < moment);
        let operations = self.operations[..arrival_count].iter();
        digest.add_all(operations.map(|operation| operation.as_known_before(moment)));
        digest.add_all(self.kinds.iter().take(arrival_count));
        let calls = self.store_calls.iter().take_while(|call| call.invoked < moment);
        digest.add_all(calls.map(|call| call.as_known_before(moment)));
        let observations =
            self.observations.iter().take_while(|observation| observation.at < moment);
        digest.add_all(observations.filter(|observation| !observation.what.is_derived()));
        let breaker_calls = self.guarded.iter().take_while(|call| call.asked.at < moment);
        digest.add_all(breaker_calls.map(|call| call.as_known_before(moment)));
        let complete_bins =
            if moment > self.end { usize::MAX } else { (moment.0 / self.bin.0.max(1)) as usize };
        for series in &self.processes {
            series.digest_bins(complete_bins, &mut digest);
        }
        for series in &self.routes {
            series.digest_bins(complete_bins, &mut digest);
        }
        if moment > self.end {
            digest.add(&(self.end, self.truncated, self.events, self.in_flight));
            digest.add(&self.nodes);
            digest.add(&self.resolved_targets);
        }
        digest
    }
}

impl StoreCall {
    /// True if a compare-and-set definitely wrote nothing: its only attempt found an unexpected value.
    pub fn is_conflict(&self) -> bool {
        self.outcome == Some(Outcome::Conflict) && self.attempts == 1
    }

    /// True if the call definitely had no effect: its only attempt was rejected or found an unexpected value.
    pub fn is_untouched(&self) -> bool {
        let rejection_outcomes =
            [Outcome::Rejected, Outcome::NotLeader, Outcome::BreakerOpen, Outcome::Declined];
        let is_refused = self.outcome.is_some_and(|outcome| rejection_outcomes.contains(&outcome));
        self.is_conflict() || self.attempts == 1 && is_refused
    }

    fn as_known_before(self, cutoff: Instant) -> Self {
        if self.completed < cutoff {
            return self;
        }
        Self {
            completed: Instant::NEVER,
            outcome: None,
            attempts: 0,
            value: if self.kind.mutates() { self.value } else { 0 },
            ..self
        }
    }
}

impl ClientRequest {
    fn as_known_before(self, cutoff: Instant) -> Self {
        if self.completed < cutoff {
            return self;
        }
        Self {
            completed: Instant::NEVER,
            outcome: None,
            endings: 0,
            value: if self.kind.mutates() { self.value } else { 0 },
            ..self
        }
    }
}
