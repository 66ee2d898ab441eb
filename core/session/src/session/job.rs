//! A simulation that runs incrementally, one slice of events at a time.

use std::sync::Arc;

use netsplit_base::internal::SortedMap;
use netsplit_base::luck::Seed;
use netsplit_base::time::Instant;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_engine::simulation::{Progress, Simulation};
use netsplit_model::scenario::{Document, POSITIONS};

use super::Documents;

/// An early frame is worth drawing only if at least this many events remain.
const MIN_REMAINING_EVENTS: f64 = 10_000.0;

/// No early frame is sent after this fraction of the run is simulated, because the full result will follow soon.
const EARLY_FRAME_MAX_PROGRESS: f64 = 0.7;

/// The inputs that determine a run's result, for a given engine version.
#[derive(Clone, Debug)]
pub(super) struct RunKey {
    pub(super) seed: u32,
    pub(super) scenario: String,
    /// The scenario text without node positions, which do not affect the run. If set, keys are compared by this text. `None` if the scenario is
    /// invalid or has no positions.
    without_positions: Option<String>,
}

impl RunKey {
    pub(super) fn new(seed: u32, scenario: String, documents: &Documents) -> Self {
        let document = scenario.contains(POSITIONS).then(|| documents.read(&scenario));
        let without_positions = document.and_then(|document| without_positions(&*document.ok()?));
        Self { seed, scenario, without_positions }
    }

    pub(super) fn of(seed: u32, document: &Document) -> Self {
        Self { seed, scenario: document.text(), without_positions: without_positions(document) }
    }

    pub(super) fn size_bytes(&self) -> usize {
        self.scenario.len() + self.without_positions.as_ref().map_or(0, String::len)
    }

    fn compared_text(&self) -> &str {
        self.without_positions.as_ref().unwrap_or(&self.scenario)
    }
}

impl PartialEq for RunKey {
    fn eq(&self, other: &Self) -> bool {
        self.seed == other.seed && self.compared_text() == other.compared_text()
    }
}

fn without_positions(document: &Document) -> Option<String> {
    document.get(POSITIONS)?;
    document.scenario().ok()?;
    let entries = document.value().as_object()?.iter();
    let other_entries: SortedMap<_, _> = entries.filter(|(key, _)| *key != POSITIONS).collect();
    serde_json::to_string(&other_entries).ok()
}

/// A run that is in progress or finished: its plan, and its simulation or recording.
pub(super) struct SimulationJob {
    pub(super) key: RunKey,
    pub(super) plan: Arc<Plan>,
    /// Events simulated so far, rounded up to whole slices.
    pub(super) simulated_events: u64,
    simulation: Option<Box<Simulation>>,
    recording: Option<Arc<Recording>>,
}

impl SimulationJob {
    /// Starts a run. `plan` must be the plan of `key.scenario`.
    pub(super) fn start(key: RunKey, plan: Arc<Plan>) -> Self {
        let simulation = Simulation::new(Arc::clone(&plan), Seed(u64::from(key.seed)));
        Self {
            simulation: Some(Box::new(simulation)),
            key,
            plan,
            simulated_events: 0,
            recording: None,
        }
    }

    /// A job whose recording exists already.
    pub(super) fn finished(key: RunKey, plan: Arc<Plan>, recording: Arc<Recording>) -> Self {
        Self {
            key,
            plan,
            simulated_events: recording.events,
            simulation: None,
            recording: Some(recording),
        }
    }

    pub(super) fn is_finished(&self) -> bool {
        self.recording.is_some()
    }

    /// Simulates up to `events` events. The recording is returned one call after the last event, so that evaluation gets its own time slice.
    pub(super) fn advance(&mut self, events: u32) -> Option<Arc<Recording>> {
        let Some(simulation) = &mut self.simulation else {
            return self.recording.clone();
        };
        self.simulated_events += u64::from(events);
        if simulation.advance(events) == Progress::Ended {
            self.recording = self.simulation.take().map(|simulation| Arc::new(simulation.finish()));
        }
        None
    }

    /// The simulated fraction of the run's duration.
    pub(super) fn progress(&self) -> f64 {
        self.simulation.as_ref().map_or(1.0, |simulation| simulation.progress())
    }

    pub(super) fn stop_early(&mut self) {
        if let Some(simulation) = &mut self.simulation {
            simulation.cut_short();
        }
    }

    /// The recording so far, if it covers `at` and enough work remains to make an early frame useful.
    pub(super) fn early_recording(&self, at: Instant) -> Option<Recording> {
        let simulation = self.simulation.as_ref()?;
        let progress = simulation.progress();
        let is_useful = progress * self.plan.duration.as_secs() > at.as_secs()
            && progress <= EARLY_FRAME_MAX_PROGRESS
            && self.simulated_events as f64 * (1.0 - progress) >= MIN_REMAINING_EVENTS * progress;
        is_useful.then(|| simulation.snapshot())
    }
}
