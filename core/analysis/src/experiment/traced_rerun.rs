//! Explains latency and failures by repeating a run with selected requests traced.

use std::sync::Arc;

use netsplit_base::random::Seed;
use netsplit_base::time::Instant;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{Level, Recording};
use netsplit_engine::simulation::{Progress, RequestTrace, Simulation};

use crate::views::{Explanation, LatencyBreakdown, RequestQuery, RequestSample, Viewer, Waterfall};
use netsplit_scenario::runner::Run;

/// A rerun of a simulation that traces selected requests to explain their latency. It can be advanced incrementally.
pub struct TracedRerun {
    request_groups: RequestSample,
    tracer: Tracer,
}

impl TracedRerun {
    /// Selects requests from a finished run, and prepares its rerun. `seed` must be that run's seed.
    pub fn new(plan: &Arc<Plan>, recording: &Recording, seed: u32, wanted: RequestQuery) -> Self {
        let groups = RequestSample::of(plan, recording, wanted);
        let tracer = Tracer::rerun(plan, recording, seed).following(&groups.requests());
        Self { request_groups: groups, tracer }
    }

    /// Simulates at most `events` events.
    pub fn advance(&mut self, events: u32) -> Progress {
        self.tracer.advance(events)
    }

    /// Returns the latency breakdown. Call it once [`Self::advance`] has reached the end of the run.
    pub fn finish(self, viewer: &Viewer) -> LatencyBreakdown {
        self.explain(viewer).latency
    }

    /// Like [`Self::finish`], and also explains failed requests and event delays.
    pub fn explain(self, viewer: &Viewer) -> Explanation {
        let trace =
            self.tracer.finish().of_requests(&self.request_groups.requests(), Instant::NEVER);
        viewer.explain_with(&self.request_groups, &trace.steps, trace.lineage, &trace.annotations)
    }
}

/// The source of the steps of a finished run's requests.
pub(crate) enum Tracer {
    /// The run has followed all of them.
    Known(Arc<RequestTrace>),
    /// The steps are collected by repeating the run.
    Rerun(Box<Simulation>, RequestTrace),
}

impl Tracer {
    /// Prepares a rerun that follows no request yet.
    pub(crate) fn rerun(plan: &Arc<Plan>, recording: &Recording, seed: u32) -> Self {
        let simulation = Simulation::at_level(Arc::clone(plan), Seed(seed.into()), Level::Totals);
        Self::Rerun(simulation.with_budget(recording.events).into(), RequestTrace::default())
    }

    /// Makes sure that it has the steps of these requests.
    pub(crate) fn following(self, requests: &[u32]) -> Self {
        match self {
            Self::Rerun(run, trace) => Self::Rerun(run.following(requests).into(), trace),
            known @ Self::Known(_) => known,
        }
    }

    /// The fraction of the run that is traced.
    pub(crate) fn progress(&self) -> f64 {
        if let Self::Rerun(run, _) = self { run.progress() } else { 1.0 }
    }

    /// Simulates at most `events` events.
    pub(crate) fn advance(&mut self, events: u32) -> Progress {
        match self {
            Self::Rerun(run, trace) => trace.advance(run, events),
            Self::Known(_) => Progress::Ended,
        }
    }

    /// Stops tracing, and returns the collected trace.
    pub(crate) fn finish(self) -> Arc<RequestTrace> {
        match self {
            Self::Rerun(_, trace) => trace.into(),
            Self::Known(trace) => trace,
        }
    }
}

/// Compares the latency breakdowns of slow and typical requests. It repeats the run, so `seed` must be the run's seed.
pub fn latency_breakdown(run: &Run, seed: u32) -> LatencyBreakdown {
    explain(run, seed).latency
}

/// Repeats the run to break down the latency of slow requests, the causes of failures and the delays of events. `seed` must be the run's seed.
pub fn explain(run: &Run, seed: u32) -> Explanation {
    explain_requests(run, seed, RequestQuery::Slowest)
}

/// Repeats a run to trace one request; `None` if the run has no request with that number.
pub fn waterfall(run: &Run, seed: u32, request: u32) -> Option<Waterfall> {
    run.recording.operations.get(request as usize)?;
    explain_requests(run, seed, RequestQuery::One(request)).latency.shown.pop()
}

fn explain_requests(run: &Run, seed: u32, wanted: RequestQuery) -> Explanation {
    let mut analysis = TracedRerun::new(&run.plan, &run.recording, seed, wanted);
    while analysis.advance(u32::MAX) == Progress::Running {}
    analysis.explain(&Viewer::new(Arc::clone(&run.plan), Arc::clone(&run.recording)))
}
