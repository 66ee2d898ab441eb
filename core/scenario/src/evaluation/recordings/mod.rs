//! Simulates the reruns of an analysis, and counts them.
//!
//! It shares the run of a design without its faults between all that compare with it: verdicts, the Impact, triggers and fixes.
//! Runs that differ only in their faults fork from one simulation of the time before them.

mod cache;
mod key;

use std::cell::OnceCell;
use std::fmt;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use netsplit_base::random::Seed;
use netsplit_base::time::Instant;
use netsplit_engine::observer::{Derived, EvaluationContext};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{Level, Recording};
use netsplit_engine::simulation::{Prefix, Simulation};

use cache::{Cache, Cached, Slot};
use key::Key;

/// The work of an analysis.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct Effort {
    /// The number of simulations.
    pub simulations: u64,
    /// The number of their events, in which a shared prefix counts once. A rerun that traces causes may end early, and adds none.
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

impl Cached for Arc<Recording> {
    const MAX_COUNT: usize = 5;

    fn bytes(&self) -> u64 {
        self.memory()
    }
}

impl Cached for Option<Prefix> {
    /// The cells of a table may need two durations on each of eight seeds.
    const MAX_COUNT: usize = 16;

    fn bytes(&self) -> u64 {
        self.as_ref().map_or(0, Prefix::memory)
    }
}

#[derive(Default)]
struct Caches {
    /// The runs without injected faults.
    runs: Cache<Key, Arc<Recording>>,
    /// Each with its end.
    prefixes: Cache<(Instant, Key), Option<Prefix>>,
}

/// Records runs without a trace, and keeps those that many others are compared with. Clones share them, also between threads.
#[derive(Clone, Default)]
pub struct Recordings {
    caches: Arc<Mutex<Caches>>,
    effort: Arc<Mutex<Effort>>,
}

impl fmt::Debug for Recordings {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("Recordings").finish_non_exhaustive()
    }
}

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

    /// Recordings that add to the same effort, but whose runs displace none of these.
    #[must_use]
    pub fn apart(&self) -> Self {
        Self { caches: Arc::default(), effort: Arc::clone(&self.effort) }
    }

    /// The recording of any plan, without a trace. If the plan has no injected fault, it is shared.
    pub fn record(&self, plan: &Arc<Plan>, seed: u32) -> Arc<Recording> {
        let simulate = || {
            let prefix = self.prefix(plan, seed);
            let prefix = prefix.as_ref().and_then(|slot| slot.get()?.as_ref());
            let start = || Simulation::at_level(Arc::clone(plan), Seed(seed.into()), Level::Totals);
            let recording = prefix.map_or_else(start, |it| it.fork(Arc::clone(plan))).run();
            let events = recording.events - prefix.map_or(0, Prefix::events);
            self.count(Effort { simulations: 1, events });
            Arc::new(recording)
        };
        Arc::clone(self.slot(plan, seed).get_or_init(simulate))
    }

    /// The run up to the first fault of `plan`. A plan without one takes the longest that there is.
    fn prefix(&self, plan: &Plan, seed: u32) -> Option<Slot<Option<Prefix>>> {
        let (mut end, key) = (plan.fork_time()?, Key::of(plan, seed)?);
        let mut caches = lock(&self.caches);
        if end == Instant::NEVER {
            let known = caches.prefixes.keys().filter(|(_, other)| *other == key);
            end = known.map(|(end, _)| *end).max()?;
        }
        let slot = caches.prefixes.slot((end, key));
        drop(caches);
        slot.get_or_init(|| {
            let prefix = Prefix::new(plan, Seed(seed.into()), end)?;
            self.count(Effort { simulations: 0, events: prefix.events() });
            Some(prefix)
        });
        Some(slot)
    }

    /// Counts work that was done without [`Self::record`].
    pub fn count(&self, Effort { simulations, events }: Effort) {
        let mut effort = lock(&self.effort);
        effort.simulations += simulations;
        effort.events += events;
    }

    /// The work so far.
    pub fn effort(&self) -> Effort {
        *lock(&self.effort)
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
    fn slot(&self, plan: &Plan, seed: u32) -> Slot<Arc<Recording>> {
        let is_calm = plan.faults.iter().all(|it| it.is_slider || it.from == Instant::NEVER);
        let key = is_calm.then(|| Key::of(plan, seed)).flatten();
        key.map_or_default(|key| lock(&self.caches).runs.slot(key))
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
