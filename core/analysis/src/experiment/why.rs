//! The question why a latency is what it is: the run is made again, and the requests that matter are followed.

use std::sync::Arc;

use netsplit_base::luck::Seed;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{Level, Recording, Step};
use netsplit_engine::simulation::{Progress, Simulation};

use super::Run;
use crate::views::{Explanation, Groups, Viewer, WantedRequests, Waterfall, Why};

/// A run that is made again to follow some of its requests.
pub struct Inquiry {
    groups: Groups,
    simulation: Simulation,
}

impl Inquiry {
    /// Asks about a run that has ended.
    pub fn new(plan: &Arc<Plan>, recording: &Recording, seed: u32, wanted: WantedRequests) -> Self {
        let groups = Groups::of(plan, recording, wanted);
        let simulation = again(plan, recording, seed, &groups.requests());
        Self { groups, simulation }
    }

    /// Simulates up to so many events.
    pub fn advance(&mut self, events: u32) -> Progress {
        self.simulation.advance(events)
    }

    /// The answer, once the run has ended again.
    pub fn finish(self, viewer: &Viewer) -> Why {
        let steps = self.simulation.finish().steps;
        viewer.why(&self.groups, &steps)
    }

    /// The same, with the causes of failed requests and the delays of events.
    pub fn explain(self, viewer: &Viewer) -> Explanation {
        let steps = self.simulation.finish().steps;
        viewer.explain(&self.groups, &steps)
    }
}

/// The same run, with the steps of some requests.
fn again(plan: &Arc<Plan>, recording: &Recording, seed: u32, requests: &[u32]) -> Simulation {
    let seed = Seed(u64::from(seed));
    Simulation::at_level(Arc::clone(plan), seed, Level::Totals)
        .with_budget(recording.events)
        .following(requests)
}

/// Says where the time of slow requests went.
pub fn why(run: &Run, seed: u32) -> Why {
    explain(run, seed).latency
}

/// Says where the time of slow requests went, where requests failed, and where events were delayed.
pub fn explain(run: &Run, seed: u32) -> Explanation {
    let mut inquiry = Inquiry::new(&run.plan, &run.recording, seed, WantedRequests::Slowest);
    while inquiry.advance(u32::MAX) == Progress::Running {}
    inquiry.explain(&Viewer::new(
        Arc::clone(&run.plan),
        Arc::clone(&run.recording),
    ))
}

/// One request of a run, step by step; none if the run has no request of that number.
pub fn waterfall(run: &Run, seed: u32, request: u32) -> Option<Waterfall> {
    run.recording.operations.get(request as usize)?;
    let steps: Vec<Step> = again(&run.plan, &run.recording, seed, &[request])
        .run()
        .steps;
    Viewer::new(Arc::clone(&run.plan), Arc::clone(&run.recording)).request(request, &steps)
}
