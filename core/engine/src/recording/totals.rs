//! Counts and latencies of all client requests, from which the request metrics are computed.
//!
//! A sampled run does not keep its requests, so it counts each request on completion. Other runs are counted from the finished recording.

use netsplit_base::time::{Instant, SECOND, Span};

use super::ClientRequest;
use super::latency_set::LatencySet;
use crate::observer::{EvaluationContext, TimeAxis};
use crate::plan::sliders::injected_faults;
use crate::plan::{Load, Plan};
use crate::vocabulary::{Outcome, RequestKind};

/// The totals for one request type. A request is *measured* if it arrived in the measurement window.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct TypeTotals {
    /// Latencies of the measured requests that succeeded.
    pub successes: LatencySet,
    /// Latencies of the measured requests that failed.
    pub failures: LatencySet,
    /// The number of measured requests that succeeded with a fallback response.
    pub fallbacks: u64,
    /// The measured requests that are in flight at the end.
    pub unfinished: Vec<ClientRequest>,
    /// The `(completions, successes)` of the requests that arrived in each time bin, including requests outside the measurement window.
    pub ended: Vec<(u64, u64)>,
}

/// The totals of the measured requests that completed before the first fault. Until then, the run is identical to a fault-free run.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct BeforeFaults {
    /// The number of requests.
    pub requests: u64,
    /// The number of failed requests.
    pub failures: u64,
    /// The highest latency of a success.
    pub slowest: Span,
}

/// The request counts of a one-second interval, which starts at its first measured arrival.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Second {
    /// The end of the interval.
    pub end: Instant,
    /// The number of requests.
    pub requests: u64,
    /// The number of successful requests.
    pub successes: u64,
}

/// Counts and latencies over all client requests of a run.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RequestTotals {
    window: (Instant, Instant),
    bin_width: Span,
    first_fault: Instant,
    /// Whether each node, by index, is a closed-loop client.
    is_closed: Vec<bool>,
    /// The totals of each request type, indexed by [`RequestKind`].
    pub types: Vec<TypeTotals>,
    /// The number of arrivals in each bin.
    pub offered: Vec<u64>,
    /// The number of requests that got a fallback response, by the bin of their arrival.
    pub fallbacks: Vec<u64>,
    /// The latencies of the requests, by the bin of their arrival. An unfinished request counts with its age.
    pub latencies: Vec<LatencySet>,
    /// The request counts for each second of the measurement window.
    pub seconds: Vec<Second>,
    /// The totals before the first fault, which serve as a fault-free baseline.
    pub before_faults: BeforeFaults,
    /// The time that closed-loop users waited for each request, excluding the warm-up and any time after the run.
    pub closed_loop: LatencySet,
    /// The completion time of each client's last request, by node index.
    pub last_completion: Vec<Instant>,
}

impl RequestTotals {
    /// Computes the totals from the recorded requests, or returns the totals that a sampled run has accumulated.
    pub fn of(facts: &EvaluationContext<'_>) -> Self {
        let recording = facts.recording;
        if let Some(totals) = &recording.sampled_totals {
            return totals.clone();
        }
        let bins = TimeAxis::of(recording).bins();
        let mut totals = Self::new(facts.plan, facts.window(), bins, false);
        for (index, request) in recording.operations.iter().enumerate() {
            let kind = recording.kinds.get(index).copied().unwrap_or_default();
            totals.count_arrival(request.arrived);
            if request.outcome.is_some() {
                totals.count_completion(request, kind);
            } else {
                totals.count_unfinished(request, kind, recording.end);
            }
        }
        totals
    }

    pub(super) fn new(
        plan: &Plan,
        window: (Instant, Instant),
        bins: usize,
        is_sampled: bool,
    ) -> Self {
        let empty_set = LatencySet::new(is_sampled);
        let empty_totals = TypeTotals {
            successes: empty_set.clone(),
            failures: empty_set.clone(),
            ended: vec![(0, 0); bins],
            ..TypeTotals::default()
        };
        let nodes = &plan.settings[0].nodes;
        let loads = nodes.iter().map(|node| Some(&node.workload.as_ref()?.load));
        let faults = injected_faults(plan).filter(|fault| fault.does_something());
        let first_fault = faults.map(|fault| fault.from).min();
        Self {
            window,
            bin_width: plan.bin,
            first_fault: first_fault.unwrap_or(Instant::NEVER),
            is_closed: loads.map(|load| matches!(load, Some(Load::Closed { .. }))).collect(),
            types: vec![empty_totals; plan.request_types.len() + 1],
            offered: vec![0; bins],
            fallbacks: vec![0; bins],
            latencies: vec![empty_set.clone(); bins],
            seconds: Vec::new(),
            before_faults: BeforeFaults::default(),
            closed_loop: empty_set,
            last_completion: vec![Instant::ZERO; nodes.len()],
        }
    }

    /// Starts the measurement window of a sampled run again at `now`, without the requests so far.
    pub(super) fn restart_window(&mut self, now: Instant) {
        self.window.0 = now;
        for totals in &mut self.types {
            totals.successes = LatencySet::new(true);
            totals.failures = LatencySet::new(true);
            totals.fallbacks = 0;
        }
        self.seconds.clear();
        self.before_faults = BeforeFaults::default();
        self.closed_loop = LatencySet::new(true);
    }

    #[inline]
    fn bin_of(&self, at: Instant) -> usize {
        ((at.0 / self.bin_width.0) as usize).min(self.offered.len() - 1)
    }

    #[inline]
    fn is_measured(&self, arrived: Instant) -> bool {
        self.window.0 <= arrived && arrived < self.window.1
    }

    /// Counts a request's arrival. Calls must be in time order.
    #[inline]
    pub(super) fn count_arrival(&mut self, at: Instant) {
        let bin = self.bin_of(at);
        self.offered[bin] += 1;
        if !self.is_measured(at) {
            return;
        }
        match self.seconds.last_mut() {
            Some(second) if at < second.end => second.requests += 1,
            Some(_) | None => {
                self.seconds.push(Second { end: at + Span(SECOND), requests: 1, successes: 0 });
            }
        }
    }

    /// Counts a completed request.
    pub(super) fn count_completion(&mut self, request: &ClientRequest, kind: RequestKind) {
        let latency = request.completed - request.arrived;
        let is_success = request.is_success();
        let bin = self.bin_of(request.arrived);
        let is_measured = self.is_measured(request.arrived);
        let type_totals = &mut self.types[usize::from(kind.0)];
        let client = usize::from(request.client);
        type_totals.ended[bin].0 += 1;
        type_totals.ended[bin].1 += u64::from(is_success);
        let is_fallback = request.outcome == Some(Outcome::Fallback);
        self.fallbacks[bin] += u64::from(is_fallback);
        self.latencies[bin].push(latency);
        self.last_completion[client] = self.last_completion[client].max(request.completed);
        if self.is_closed[client] && request.arrived < self.window.1 {
            let wait_time = request.completed.since(request.arrived.max(self.window.0));
            self.closed_loop.push(wait_time);
        }
        if !is_measured {
            return;
        }
        if is_success {
            type_totals.successes.push(latency);
            type_totals.fallbacks += u64::from(is_fallback);
            let contains_arrival =
                |second: &&mut Second| second.end.0 - SECOND <= request.arrived.0;
            match self.seconds.last_mut().filter(contains_arrival) {
                Some(second) => second.successes += 1,
                None => second_of(&mut self.seconds, request.arrived).successes += 1,
            }
        } else {
            type_totals.failures.push(latency);
        }
        if request.completed < self.first_fault {
            let baseline = &mut self.before_faults;
            baseline.requests += 1;
            baseline.failures += u64::from(!is_success);
            baseline.slowest = baseline.slowest.max(latency * u64::from(is_success));
        }
    }

    /// Counts a request that is in flight at the end of the run.
    pub(super) fn count_unfinished(
        &mut self,
        request: &ClientRequest,
        kind: RequestKind,
        end: Instant,
    ) {
        if self.is_measured(request.arrived) {
            let bin = self.bin_of(request.arrived);
            self.latencies[bin].push(end - request.arrived);
            self.types[usize::from(kind.0)].unfinished.push(*request);
        }
        if self.is_closed[usize::from(request.client)] && request.arrived < self.window.1 {
            let wait_time = end.since(request.arrived.max(self.window.0));
            self.closed_loop.push(wait_time);
        }
    }

    /// Drops the bins that a truncated run did not reach.
    pub(super) fn truncate(&mut self, bins: usize) {
        self.offered.truncate(bins);
        self.fallbacks.truncate(bins);
        self.latencies.truncate(bins);
        for type_totals in &mut self.types {
            type_totals.ended.truncate(bins);
        }
    }
}

/// The one-second interval that contains the arrival time of a measured request.
pub fn second_of(seconds: &mut [Second], arrived: Instant) -> &mut Second {
    &mut seconds[seconds.partition_point(|second| second.end <= arrived)]
}
