//! The reruns of one diagnosis, and their budget. It is counted in events, so that every machine gives the same answer.

use std::cell::{Cell, RefCell};
use std::rc::Rc;
use std::sync::Arc;

use netsplit_engine::observer::EvaluationContext;
use netsplit_scenario::cause::Harm;
use netsplit_scenario::evaluation::defaults::symptom_ids;
use netsplit_scenario::evaluation::fault_free::skip_fault_free_run;
use netsplit_scenario::evaluation::recordings::Effort;
use netsplit_scenario::runner::evaluate;
use netsplit_scenario::runner::{Run, simulation};
use netsplit_scenario::scenario::Document;
use serde_json::Value;

use crate::diagnosis::{CauseChain, Profile};
use crate::experiment::store::RunKey;
use crate::guidance::advisor::with_settings;
use crate::guidance::simulator::{Sample, Simulator};

/// The cost of measuring the causes of a run, in plain runs.
const TRACING_COST: u64 = 3;

/// The limits of a diagnosis.
#[derive(Clone, Copy)]
pub(crate) struct Budget<'a> {
    /// The events after which no further change is tried. A fix that has been found is still confirmed and pruned.
    pub(crate) events: f64,
    /// The most events of a traced rerun.
    pub(crate) traced_events: f64,
    pub(crate) is_cancelled: &'a dyn Fn() -> bool,
}

impl Budget<'_> {
    pub(crate) fn of(events: f64) -> Self {
        Self { events, traced_events: f64::INFINITY, is_cancelled: &|| false }
    }
}

/// The causes of one result of a run, or of all its symptoms.
struct Trace {
    run: RunKey,
    result: Option<&'static str>,
    profile: Option<Rc<Profile>>,
}

pub(crate) struct Reruns<'a> {
    pub(super) simulator: &'a Simulator<'a>,
    budget: Budget<'a>,
    spent_before: f64,
    events_per_run: f64,
    is_exhausted: Cell<bool>,
    traces: RefCell<Vec<Trace>>,
}

impl<'a> Reruns<'a> {
    pub(crate) fn new(
        simulator: &'a Simulator<'a>,
        budget: Budget<'a>,
        events_per_run: u64,
    ) -> Self {
        Self {
            simulator,
            budget,
            spent_before: simulator.spent_events(),
            events_per_run: events_per_run as f64,
            is_exhausted: Cell::new(false),
            traces: RefCell::default(),
        }
    }

    /// True if `count` more runs fit into this fraction of the budget.
    pub(super) fn can_afford(&self, count: u32, fraction: f64) -> bool {
        let spent = self.simulator.spent_events() - self.spent_before;
        spent + f64::from(count) * self.events_per_run <= fraction * self.budget.events
            && !(self.budget.is_cancelled)()
    }

    /// True if one more design can run on every seed.
    pub(super) fn can_continue(&self) -> bool {
        self.is_exhausted.set(!self.can_afford(self.simulator.seeds(), 1.0));
        !self.is_exhausted()
    }

    pub(super) fn is_exhausted(&self) -> bool {
        self.is_exhausted.get() || (self.budget.is_cancelled)()
    }

    /// Runs a design on one seed; `None` if it is invalid, or the diagnosis is cancelled.
    pub(super) async fn run(&self, document: &Document, seed: u32) -> Option<Sample> {
        if (self.budget.is_cancelled)() {
            return None;
        }
        self.simulator.run(document, seed).await
    }

    /// Like [`Self::run`], for a design with some settings.
    pub(super) async fn run_with(
        &self,
        document: &Document,
        settings: &[(String, Value)],
        seed: u32,
    ) -> Option<Sample> {
        self.run(&with_settings(document, settings).ok()?, seed).await
    }

    /// Supplies the causes of the symptoms of a sample's first run.
    pub(super) fn add_profile(&self, sample: &Sample, profile: Option<Rc<Profile>>) {
        self.traces.borrow_mut().push(Trace { run: self.key(sample), result: None, profile });
    }

    /// The cause of a bad result of a sample's first run, apart from the faults with the indices `cleared`.
    pub(super) fn cause(&self, sample: &Sample, id: &str, cleared: &[u32]) -> Option<CauseChain> {
        let profile = self.profile(sample, None)?;
        // If a verdict's counterexample shows no cause, the harms that violate the verdict may.
        let harms = Harm::violating(id).iter();
        let mut ids = std::iter::once(id).chain(harms.filter_map(|harm| harm.metric()));
        ids.find_map(|id| profile.explain_without(id, cleared))
    }

    /// The cause of a run's failed requests, or of its slow requests if none fail.
    pub(super) fn cause_of_harm(&self, sample: &Sample) -> Option<CauseChain> {
        let id = if sample.runs[0].metric_or_zero("availability") < 1.0 {
            "availability"
        } else {
            "p99"
        };
        self.profile(sample, Some(id))?.explain(id)
    }

    /// The key of a sample's first run.
    fn key(&self, sample: &Sample) -> RunKey {
        self.simulator.key(&sample.document, sample.runs[0].seed)
    }

    fn profile(&self, sample: &Sample, result: Option<&'static str>) -> Option<Rc<Profile>> {
        let key = self.key(sample);
        let mut traces = self.traces.borrow_mut();
        if let Some(trace) = traces.iter().find(|trace| trace.run == key && trace.result == result)
        {
            return trace.profile.clone();
        }
        if sample.is_truncated() {
            return None;
        }
        let recording = Arc::new(simulation(&sample.plan, key.seed, None).run());
        self.simulator.charge(TRACING_COST * recording.events);
        self.simulator.recordings().count(Effort::of(&recording));
        let facts = EvaluationContext::new(&sample.plan, &recording);
        self.simulator.recordings().offer_to(&facts);
        skip_fault_free_run(&facts);
        let summary = evaluate(&facts);
        let ids = result.map_or_else(|| symptom_ids(&facts, &summary), |id| vec![id.to_owned()]);
        let run =
            Run { plan: Arc::clone(&sample.plan), recording: Arc::clone(&recording), summary };
        let Budget { traced_events, is_cancelled, .. } = self.budget;
        let profile =
            Profile::of_results(&run, key.seed, &ids, traced_events, is_cancelled).map(Rc::new);
        traces.push(Trace { run: key, result, profile: profile.clone() });
        profile
    }
}
