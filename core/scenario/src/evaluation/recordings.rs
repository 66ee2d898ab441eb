//! Simulates the reruns of an analysis, and counts them.
//!
//! It shares the run of a design without its faults between all that compare with it: verdicts, the Impact, triggers and fixes.

use std::cell::OnceCell;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

use netsplit_base::random::Seed;
use netsplit_base::time::Instant;
use netsplit_engine::observer::{Derived, EvaluationContext};
use netsplit_engine::plan::{Plan, RunLimits};
use netsplit_engine::recording::{Level, Recording};
use netsplit_engine::simulation::Simulation;
use serde_json::Value;

use crate::assumptions::custom_document;
use crate::scenario::POSITIONS;
use crate::scenario::settings::{Role, Setting};

/// The limits on the runs that are kept besides the latest.
const MAX_RUNS: usize = 5;
const MAX_BYTES: u64 = 24_000_000;

/// The first user simulates the run, and the others wait for it.
type Slot = Arc<OnceLock<Arc<Recording>>>;

/// The inputs of a run, apart from its injected faults.
#[derive(PartialEq, Debug)]
struct Key {
    seed: u32,
    /// A fault may add processes.
    process_count: usize,
    window: (Instant, Instant),
    limits: RunLimits,
    /// Each slider with its index among the plan's faults.
    sliders: Vec<(usize, Value)>,
    sections: Vec<(String, Value)>,
}

impl Key {
    /// `None` for a lab, and if a fault changes settings or releases, which also shapes the plan.
    fn of(plan: &Plan, seed: u32) -> Option<Self> {
        let has_release = plan.deployments.iter().any(|it| !it.releases.is_empty());
        let document =
            custom_document(plan).filter(|_| plan.settings.len() == 1 && !has_release)?;
        let sliders = plan.faults.iter().enumerate().filter(|(_, fault)| fault.is_slider);
        let faults = &document.value()["faults"];
        let sections = document.value().as_object()?.iter().filter(|(key, _)| {
            !["faults", POSITIONS].contains(&key.as_str()) && !Setting::has_role(key, Role::Lesson)
        });
        Some(Self {
            seed,
            process_count: plan.shape.processes.len(),
            window: plan.window,
            limits: plan.limits,
            sliders: sliders.map(|(at, it)| (at, faults[it.origin as usize].clone())).collect(),
            sections: sections.map(|(key, value)| (key.clone(), value.clone())).collect(),
        })
    }
}

/// The work of an analysis.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct Effort {
    /// The number of simulations.
    pub simulations: u64,
    /// The number of their events. A rerun that traces causes may end early, and adds none.
    pub events: u64,
}

impl Effort {
    /// One simulation whose events are not known yet.
    pub const STARTED: Self = Self { simulations: 1, events: 0 };

    /// That of one finished simulation.
    pub fn of(recording: &Recording) -> Self {
        Self { simulations: 1, events: recording.events }
    }
}

#[derive(Default, Debug)]
struct Shared {
    /// The latest runs without injected faults.
    runs: Vec<(Key, Slot)>,
    effort: Effort,
}

/// Records runs without a trace, and keeps those that many others are compared with. Clones share them, also between threads.
#[derive(Clone, Default, Debug)]
pub struct Recordings(Arc<Mutex<Shared>>);

struct Offered(OnceCell<Recordings>);

impl Derived for Offered {
    fn of(_: &EvaluationContext<'_>) -> Self {
        Self(OnceCell::new())
    }
}

impl Recordings {
    /// Makes the evaluation of a run use them.
    pub fn offer_to(&self, facts: &EvaluationContext<'_>) {
        facts.get::<Offered>().0.get_or_init(|| self.clone());
    }

    pub(super) fn offered_to(facts: &EvaluationContext<'_>) -> Self {
        facts.get::<Offered>().0.get_or_init(Self::default).clone()
    }

    /// The recording of any plan, without a trace. If the plan has no injected fault, it is shared.
    pub fn record(&self, plan: &Arc<Plan>, seed: u32) -> Arc<Recording> {
        let simulate = || {
            let recording =
                Simulation::at_level(Arc::clone(plan), Seed(seed.into()), Level::Totals).run();
            self.count(Effort::of(&recording));
            Arc::new(recording)
        };
        Arc::clone(self.slot(plan, seed).get_or_init(simulate))
    }

    /// Counts work that was done without [`Self::record`].
    pub fn count(&self, Effort { simulations, events }: Effort) {
        let effort = &mut self.shared().effort;
        effort.simulations += simulations;
        effort.events += events;
    }

    /// The work so far.
    pub fn effort(&self) -> Effort {
        self.shared().effort
    }

    /// Like [`Self::record`], if the recording is known.
    pub fn find(&self, plan: &Plan, seed: u32) -> Option<Arc<Recording>> {
        self.slot(plan, seed).get().cloned()
    }

    /// Adds a complete recording that was simulated elsewhere.
    pub fn insert(&self, plan: &Plan, seed: u32, recording: &Arc<Recording>) {
        self.slot(plan, seed).get_or_init(|| Arc::clone(recording));
    }

    /// The slot of a plan. It is a private one if the plan has an injected fault.
    fn slot(&self, plan: &Plan, seed: u32) -> Slot {
        let is_calm = plan.faults.iter().all(|it| it.is_slider || it.from == Instant::NEVER);
        let Some(key) = is_calm.then(|| Key::of(plan, seed)).flatten() else {
            return Slot::default();
        };
        let runs = &mut self.shared().runs;
        let known = runs.iter().position(|(other, _)| *other == key);
        let slot = known.map_or_default(|index| runs.remove(index).1);
        let bytes = |(_, slot): &(Key, Slot)| slot.get().map_or(0, |it| it.memory());
        while runs.len() > MAX_RUNS || runs.iter().map(bytes).sum::<u64>() > MAX_BYTES {
            runs.remove(0);
        }
        runs.push((key, Arc::clone(&slot)));
        slot
    }

    fn shared(&self) -> MutexGuard<'_, Shared> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
