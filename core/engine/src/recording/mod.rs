//! The output of a run: plain data from which every metric, verdict and view is computed.
//!
//! Operations and time series are exact and complete. Only the trace is sampled, by request, when a run is large.

mod annotations;
mod cpu;
mod digest;
mod entry;
mod guarded;
mod memory;
mod messages;
mod observation;
mod pairs;
mod passing;
mod recorder;
mod saga_writes;
mod series;
mod steps;
mod unfinished;

#[doc(hidden)]
pub use annotations::Annotation;
pub use cpu::{CpuSeries, CpuUsage};
pub use digest::Digest;
pub use entry::{Entry, What};
pub use guarded::{Asked, Guarded, Told};
pub use messages::MessageNote;
pub use observation::Observation;
pub use pairs::with_second_keys;
pub use recorder::Recorder;
#[doc(hidden)]
pub use saga_writes::SagaWrite;
pub use series::{NodeTotals, NodeWindow, ProcessBin, ProcessSeries, RouteSeries, RouteWindow};
pub use steps::{Step, Stepped};
pub use unfinished::{RetriedWrite, Unfinished};

use std::collections::BTreeMap;

use netsplit_base::time::{Instant, Span};

use crate::plan::{Plan, ResolvedTarget};
use crate::vocabulary::{RequestKind, Verb};

#[doc(hidden)]
pub use crate::vocabulary::Outcome;

/// The observed facts of a run.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Recording {
    /// When the run ended.
    pub end: Instant,
    /// Why it ended before its time, if it did.
    pub truncated: Option<Budget>,
    /// Number of simulated events.
    pub events: u64,
    /// Width of a bin of the series.
    pub bin: Span,
    /// Every request of every client, in the order of arrival. Its index is its number.
    pub operations: Vec<ClientRequest>,
    /// Requests for each one that was kept; 0 if all were. Not part of the digest.
    pub sampled: u32,
    /// The type of each of them, where the scenario has types.
    pub kinds: Vec<RequestKind>,
    /// Every call to a store, in the order in which they began.
    pub store_calls: Vec<StoreCall>,
    /// Actions of machines, in the order in which they happened.
    pub observations: Vec<Observation>,
    /// Targets that were known only when their faults began, in that order.
    pub resolved_targets: Vec<ResolvedTarget>,
    /// Every call that asked a breaker, in the order in which they did.
    pub guarded: Vec<Guarded>,
    /// Requests that were in flight at the end, counted where they are.
    pub in_flight: u64,
    /// By index of the process.
    pub processes: Vec<ProcessSeries>,
    /// By index of the node.
    pub nodes: Vec<NodeTotals>,
    /// Nodes in the measured window, by index. Not part of the digest.
    pub windows: Vec<NodeWindow>,
    /// By index of the route.
    pub routes: Vec<RouteSeries>,
    /// CPU usage by index of the node, for nodes with `cpu` settings. Not part of the digest.
    pub cpus: BTreeMap<u16, CpuSeries>,
    /// The trace.
    pub entries: Vec<Entry>,
    /// The steps of the requests that were followed. Not part of the digest.
    pub steps: Vec<Step>,
    /// Work that was unfinished at the end. Not part of the digest.
    pub unfinished: Unfinished,
}

/// How much of a run is kept.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub enum Level {
    /// All of it: every moment can be looked at.
    #[default]
    Full,
    /// All but the trace: metrics and verdicts are the same, moments cannot be looked at.
    Totals,
    /// One client's request of so many, and sums: memory does not grow with the others. Metrics are estimated from those that are kept;
    /// verdicts, which need all, are not given.
    Sample(u32),
}

/// A budget that ends a run when it is used up.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Budget {
    /// Events.
    Events,
    /// Memory of the recording and of what is in flight.
    Memory,
    /// The time of whoever waits for it.
    Time,
}

/// A request of a client.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct ClientRequest {
    /// When it was meant to be sent: latency is measured from here.
    pub arrived: Instant,
    /// When it ended; [`Instant::NEVER`] if it did not.
    pub completed: Instant,
    /// Index of the client among the nodes.
    pub client: u16,
    /// Which of the client's users sent it.
    pub user: u32,
    /// The operation.
    pub kind: Verb,
    /// The key.
    pub key: u32,
    /// The value that it writes, or that it has read; 0 if none. Every write has a value of its own.
    pub value: u32,
    /// How it ended.
    pub outcome: Option<Outcome>,
    /// How often it ended: more than once is a violation.
    pub endings: u8,
}

/// A call to a store, as its caller saw it.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct StoreCall {
    /// Index of the store among the nodes.
    pub store: u16,
    /// Attempts that were made.
    pub attempts: u16,
    /// The client's request that it was for.
    pub request: u32,
    /// The operation.
    pub kind: Verb,
    /// The key.
    pub key: u32,
    /// The value that it writes, or that it has read; 0 if none.
    pub value: u32,
    /// The value that the key must have for it to write; 0 is none.
    pub expected: u32,
    /// When the first attempt was made.
    pub invoked: Instant,
    /// When it ended; [`Instant::NEVER`] if it did not.
    pub completed: Instant,
    /// How it ended.
    pub outcome: Option<Outcome>,
}

impl ClientRequest {
    /// How long it took, if it ended.
    pub fn latency(&self) -> Option<Span> {
        (self.completed != Instant::NEVER).then(|| self.completed - self.arrived)
    }

    /// How long it took, or had taken when the run ended.
    pub fn latency_until(&self, end: Instant) -> Span {
        self.completed.min(end) - self.arrived
    }

    /// True if it ended with an answer to go on with, if only a fallback's, or a no for a good reason.
    pub fn is_success(&self) -> bool {
        let is_answer = |outcome: Outcome| outcome.is_success() || outcome == Outcome::Declined;
        self.outcome.is_some_and(is_answer)
    }

    /// True if it ended with all that was asked for, and no fallback on the way.
    pub fn is_full(&self) -> bool {
        self.outcome == Some(Outcome::Success)
    }
}

impl Recording {
    /// True if a fault of the plan changes anything, given what it hit if that was settled only when it began.
    pub fn does_something(&self, plan: &Plan, fault: u32) -> bool {
        let mut resolved = self.resolved_targets.iter();
        let resolved = resolved.find(|resolved| resolved.fault == fault);
        plan.faults[fault as usize].does_something()
            && resolved.is_none_or(ResolvedTarget::hits_something)
    }

    /// Requests that each of those that are kept stands for.
    pub fn times(&self) -> u64 {
        u64::from(self.sampled.max(1))
    }

    /// A digest of all of it: equal wherever the same scenario and seed ran.
    pub fn digest(&self) -> Digest {
        self.digest_before(Instant::NEVER)
    }

    /// A digest of what was known before a moment: no intervention at or after it may change that.
    pub fn digest_before(&self, moment: Instant) -> Digest {
        let mut digest = Digest::default();
        digest.add_all(self.entries.iter().take_while(|entry| entry.at < moment));
        let arrived = self
            .operations
            .partition_point(|operation| operation.arrived < moment);
        let operations = self.operations[..arrived].iter();
        digest.add_all(operations.map(|operation| operation.as_known_before(moment)));
        digest.add_all(self.kinds.iter().take(arrived));
        let calls = self
            .store_calls
            .iter()
            .take_while(|call| call.invoked < moment);
        digest.add_all(calls.map(|call| call.as_known_before(moment)));
        let observations = self
            .observations
            .iter()
            .take_while(|observation| observation.at < moment);
        digest.add_all(observations.filter(|observation| !observation.what.is_derived()));
        let guarded = self
            .guarded
            .iter()
            .take_while(|call| call.asked.at < moment);
        digest.add_all(guarded.map(|call| call.as_known_before(moment)));
        let whole = if moment > self.end {
            usize::MAX
        } else {
            (moment.0 / self.bin.0.max(1)) as usize
        };
        for series in &self.processes {
            series.digest_bins(whole, &mut digest);
        }
        for series in &self.routes {
            series.digest_bins(whole, &mut digest);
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
    /// True if it surely wrote nothing, because the first attempt already found another value than the expected one.
    pub fn is_conflict(&self) -> bool {
        self.outcome == Some(Outcome::Conflict) && self.attempts == 1
    }

    /// True if it surely did nothing: it was refused at its only attempt, or found another value than the expected one.
    pub fn is_untouched(&self) -> bool {
        let refused = [
            Outcome::Rejected,
            Outcome::NotLeader,
            Outcome::BreakerOpen,
            Outcome::Declined,
        ];
        let is_refused = self
            .outcome
            .is_some_and(|outcome| refused.contains(&outcome));
        self.is_conflict() || self.attempts == 1 && is_refused
    }

    fn as_known_before(self, moment: Instant) -> Self {
        if self.completed < moment {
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
    fn as_known_before(self, moment: Instant) -> Self {
        if self.completed < moment {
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
