//! Explains latency and failures by repeating a run with selected requests traced.

use std::sync::Arc;

use netsplit_base::random::Seed;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{Level, Recording};
use netsplit_engine::simulation::lineage::Lineage;
use netsplit_engine::simulation::{Progress, Simulation};

use crate::views::{Explanation, LatencyBreakdown, RequestQuery, RequestSample, Viewer, Waterfall};
use netsplit_scenario::runner::Run;

/// A rerun of a simulation that traces selected requests to explain their latency. It can be advanced incrementally.
pub struct TracedRerun {
    request_groups: RequestSample,
    simulation: Simulation,
    lineage: Lineage,
}

impl TracedRerun {
    /// Selects requests from a finished run, and prepares its rerun. `seed` must be that run's seed.
    pub fn new(plan: &Arc<Plan>, recording: &Recording, seed: u32, wanted: RequestQuery) -> Self {
        let groups = RequestSample::of(plan, recording, wanted);
        let simulation = traced_rerun(plan, recording, seed, &groups.requests());
        Self { request_groups: groups, simulation, lineage: Lineage::default() }
    }

    /// Simulates at most `events` events.
    pub fn advance(&mut self, events: u32) -> Progress {
        self.lineage.advance(&mut self.simulation, events)
    }

    /// Returns the latency breakdown. Call it once [`Self::advance`] has reached the end of the run.
    pub fn finish(self, viewer: &Viewer) -> LatencyBreakdown {
        self.explain(viewer).latency
    }

    /// Like [`Self::finish`], and also explains failed requests and event delays.
    pub fn explain(self, viewer: &Viewer) -> Explanation {
        let rerun = self.simulation.finish();
        viewer.explain_with(&self.request_groups, &rerun.steps, self.lineage, &rerun.annotations)
    }
}

/// A simulation that repeats a run and traces these requests.
pub(crate) fn traced_rerun(
    plan: &Arc<Plan>,
    recording: &Recording,
    seed: u32,
    requests: &[u32],
) -> Simulation {
    let seed = Seed(u64::from(seed));
    Simulation::at_level(Arc::clone(plan), seed, Level::Totals)
        .with_budget(recording.events)
        .following(requests)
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
