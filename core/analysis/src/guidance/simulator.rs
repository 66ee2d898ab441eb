//! Runs scenarios for a diagnosis or for lint. Every design uses the same seeds, and a [`RunStore`] keeps the results.

use std::cell::{Cell, RefCell};
use std::sync::Arc;

use netsplit_base::caveat::CaveatCode;
use netsplit_base::params::Issues;
use netsplit_base::summary::{CheckOutcome, Summary};
use netsplit_engine::plan::Plan;
use netsplit_scenario::evaluation::harm_list::HarmList;
use netsplit_scenario::evaluation::recordings::Recordings;
use netsplit_scenario::scenario::Document;
use netsplit_scenario::scenario::settings::{Role, Setting};
use netsplit_scenario::scenario::value_at;

use super::measurements::Measurements;
use super::run_job::{RunJob, RunOutcome};
use crate::executor::{Executor, Outcome, execute};
use crate::experiment::seeds::RunResults;
use crate::experiment::store::{PlannedRun, RunKey, RunStore};
use crate::judge::{Judgement, Periods, judge, readings};
use netsplit_scenario::runner;

/// Planning takes about as long as this many events, and one more for each byte of the scenario.
const PLANNING_EVENTS: u64 = 1000;

/// The price of planning a run, in events.
fn planning_events(key: &RunKey) -> u64 {
    PLANNING_EVENTS + key.scenario.json.len() as u64
}

/// The result of a job.
pub(crate) struct Run {
    summary: Summary,
    plan: Arc<Plan>,
    pub(crate) seed: u32,
    pub(super) measurements: Arc<Measurements>,
    /// The indices of the SLOs that were met, but whose result depends on an assumed capacity.
    pub(crate) unconfirmed_slos: Vec<usize>,
}

impl std::ops::Deref for Run {
    type Target = Summary;

    fn deref(&self) -> &Summary {
        &self.summary
    }
}

impl Run {
    fn new(plan: &Arc<Plan>, seed: u32, RunOutcome { summary, measurements }: RunOutcome) -> Self {
        let slo_indices = 0..summary.objectives.len();
        Self {
            unconfirmed_slos: slo_indices
                .filter(|index| {
                    summary.has_warning(&summary.objectives[*index].want, CaveatCode::Assumption)
                })
                .collect(),
            summary,
            plan: Arc::clone(plan),
            seed,
            measurements,
        }
    }

    /// The harms that users care about, by request type and topic.
    pub(crate) fn harms(&self) -> &HarmList {
        &self.measurements.harms
    }

    /// This run as one of `plan`, if no difference between the designs could act in it.
    fn reused_for(&self, plan: &Arc<Plan>) -> Option<Self> {
        self.measurements.activity.is_unaffected(&self.plan, plan).then(|| {
            let (summary, measurements) = (self.summary.clone(), Arc::clone(&self.measurements));
            Self::new(plan, self.seed, RunOutcome { summary, measurements })
        })
    }

    /// What is worse and better than in `before`, for the work of the measurement window.
    pub(crate) fn against(&self, before: &Self) -> Judgement {
        let [before, after] = [before, self].map(|run| {
            let window = Periods(vec![run.plan.window]);
            readings((&run.plan, run.harms()), &|_| &window)
        });
        judge(&before, &after)
    }

    /// The value of a metric, or 0 if it has none.
    pub(crate) fn metric_or_zero(&self, id: &str) -> f64 {
        self.metric(id).and_then(|metric| metric.value).unwrap_or(0.0)
    }
}

/// Simulates scenarios on a fixed set of seeds, and caches the results.
pub struct Simulator<'a> {
    seeds: u32,
    event_budget: f64,
    pub(crate) executor: &'a dyn Executor,
    store: RefCell<RunStore>,
    /// The runs of the last [`Self::prefetch`]. Each is charged and stored only once it is asked for.
    prefetched: RefCell<Vec<(RunKey, Arc<Run>)>>,
    spent_events: Cell<u64>,
    first_seed: u32,
    /// The form in which a design is planned and stored.
    prepare: fn(&Document) -> Document,
}

/// A design and its runs.
#[derive(Clone)]
pub(crate) struct Sample {
    pub(crate) document: Document,
    pub(crate) plan: Arc<Plan>,
    /// One summary for each seed, in the order of the seeds.
    pub(crate) runs: Vec<Arc<Run>>,
}

impl<'a> Simulator<'a> {
    /// Creates a simulator that runs each scenario on seeds `1..=seeds`.
    ///
    /// A search for a fix stops after about `budget` simulated events.
    pub fn new(seeds: u32, budget: f64, executor: &'a dyn Executor) -> Self {
        Self {
            seeds,
            event_budget: budget,
            executor,
            store: RefCell::default(),
            prefetched: RefCell::default(),
            spent_events: Cell::new(0),
            first_seed: 1,
            prepare: without_lesson,
        }
    }

    /// A simulator that leaves each design as it is written, so that an executor's store shares the runs with other analyses.
    pub(crate) fn sharing_runs(executor: &'a dyn Executor) -> Self {
        Self { prepare: Document::clone, ..Self::new(1, 0.0, executor) }
    }

    /// Takes the fault-free runs that the evaluation of a finished run has simulated.
    pub(crate) fn reusing(mut self, recordings: &Recordings) -> Self {
        self.store.get_mut().recordings = recordings.clone();
        self
    }

    /// The recorder of its runs, which counts them.
    pub fn recordings(&self) -> Recordings {
        self.store.borrow().recordings.clone()
    }

    /// Starts the seeds at that of a finished run of `document`, and reuses that run.
    pub(crate) fn start_from(
        &mut self,
        document: &Document,
        run: &runner::Run,
        seed: u32,
    ) -> Sample {
        let sample = Sample::of_run(document, run, seed);
        self.first_seed = seed;
        let key = self.key(document, seed);
        self.store.get_mut().insert_measured(&key, Arc::clone(&sample.runs[0]));
        sample
    }

    /// The number of seeds on which each scenario is simulated. Zero disables the measurement of fixes.
    pub fn seeds(&self) -> u32 {
        self.seeds
    }

    /// The number of events that the search for one fix may simulate.
    pub(crate) fn event_budget(&self) -> f64 {
        self.event_budget
    }

    /// The events simulated so far, with the price of planning and tracing.
    pub(crate) fn spent_events(&self) -> f64 {
        self.spent_events.get() as f64
    }

    pub(crate) fn charge(&self, events: u64) {
        self.spent_events.set(self.spent_events.get() + events);
    }

    pub(crate) fn has_run(&self, document: &Document, seed: u32) -> bool {
        self.store.borrow().has_measured(&self.key(document, seed))
    }

    pub(crate) fn key(&self, document: &Document, seed: u32) -> RunKey {
        RunKey::of(&(self.prepare)(document), seed)
    }

    /// Runs a design on all seeds.
    pub(crate) async fn run_all_seeds(&self, document: &Document) -> Result<Sample, Issues> {
        let first = self.plan(document, self.first_seed)?;
        let runs: Vec<_> = (0..self.seeds)
            .map(|offset| first.with_seed(self.first_seed.wrapping_add(offset)))
            .collect();
        Ok(Sample {
            document: document.clone(),
            plan: first.plan,
            runs: self.complete(&runs).await,
        })
    }

    /// Runs a design on one seed; `None` if it is invalid.
    pub(crate) async fn run(&self, document: &Document, seed: u32) -> Option<Sample> {
        self.run_on_seed(std::slice::from_ref(document), seed).await.pop()?
    }

    /// Runs designs on one seed; `None` for each design that is invalid.
    pub(crate) async fn run_on_seed(
        &self,
        documents: &[Document],
        seed: u32,
    ) -> Vec<Option<Sample>> {
        let planned: Vec<_> =
            documents.iter().map(|document| self.plan(document, seed).ok()).collect();
        let valid: Vec<_> = planned.iter().flatten().cloned().collect();
        let mut runs = self.complete(&valid).await.into_iter();
        let sample = |(document, planned): (&Document, Option<PlannedRun>)| {
            Some(Sample {
                plan: planned?.plan,
                document: document.clone(),
                runs: vec![runs.next()?],
            })
        };
        documents.iter().zip(planned).map(sample).collect()
    }

    /// Simulates the first of `designs` together with those that may be needed next, one for each thread. It changes no result and no budget.
    pub(crate) async fn prefetch(&self, designs: &mut dyn Iterator<Item = Document>, seed: u32) {
        let thread_count = self.executor.thread_count();
        if thread_count < 2 {
            return;
        }
        let mut planned = Vec::new();
        for (index, design) in designs.map(|it| (self.prepare)(&it)).enumerate() {
            let key = RunKey::of(&design, seed);
            let is_known =
                self.store.borrow().has_measured(&key) || self.prefetched(&key).is_some();
            let plan = (!is_known).then(|| runner::plan(&design).ok()).flatten();
            let run = plan.map(|plan| PlannedRun { key, plan: plan.into() });
            let run = run.filter(|run| self.equivalent(run).is_none());
            if run.is_none() && index == 0 {
                return;
            }
            planned.extend(run);
            if planned.len() == thread_count {
                break;
            }
        }
        let runs = self.simulate(&planned.iter().collect::<Vec<_>>()).await;
        self.prefetched.replace(planned.into_iter().map(|run| run.key).zip(runs).collect());
    }

    fn prefetched(&self, key: &RunKey) -> Option<Arc<Run>> {
        let runs = self.prefetched.borrow();
        runs.iter().find(|(other, _)| other == key).map(|(_, run)| Arc::clone(run))
    }

    fn plan(&self, document: &Document, seed: u32) -> Result<PlannedRun, Issues> {
        let design = (self.prepare)(document);
        let key = RunKey::of(&design, seed);
        let known = self.store.borrow_mut().measured(&key).or_else(|| {
            self.charge(planning_events(&key));
            self.prefetched(&key)
        });
        let plan = match known {
            Some(run) => Arc::clone(&run.plan),
            None => Arc::new(runner::plan(&design)?),
        };
        Ok(PlannedRun { key, plan })
    }

    /// The stored run of another design that is certain to be the same.
    fn equivalent(&self, planned: &PlannedRun) -> Option<Arc<Run>> {
        let store = self.store.borrow();
        let mut known = store.all_measured().filter(|run| run.seed == planned.key.seed);
        known.find_map(|run| run.reused_for(&planned.plan)).map(Arc::new)
    }

    /// Stores a new run. One that was not simulated costs as much, so that a budget reaches equally far.
    fn add(&self, planned: &PlannedRun, run: Arc<Run>) -> Arc<Run> {
        self.charge(run.events);
        self.store.borrow_mut().insert_measured(&planned.key, Arc::clone(&run));
        run
    }

    /// Takes each run from the store, or else simulates it.
    async fn complete(&self, planned: &[PlannedRun]) -> Vec<Arc<Run>> {
        let stored = |run: &PlannedRun| {
            let exact = self.store.borrow_mut().measured(&run.key);
            exact.or_else(|| Some(self.add(run, self.equivalent(run)?)))
        };
        let stored: Vec<_> = planned.iter().map(stored).collect();
        let missing = planned
            .iter()
            .zip(&stored)
            .filter(|(planned, run)| run.is_none() && self.prefetched(&planned.key).is_none());
        let missing: Vec<_> = missing.map(|(planned, _)| planned).collect();
        let mut simulated = self.simulate(&missing).await.into_iter();
        let mut add = |planned: &PlannedRun| {
            let run = self.prefetched(&planned.key).or_else(|| simulated.next())?;
            Some(self.add(planned, run))
        };
        let runs = planned.iter().zip(stored);
        runs.filter_map(|(planned, run)| run.or_else(|| add(planned))).collect()
    }

    async fn simulate(&self, planned: &[&PlannedRun]) -> Vec<Arc<Run>> {
        let to_job =
            |run: &&PlannedRun| RunJob { run: (*run).clone(), recordings: self.recordings() };
        let jobs: Vec<_> = planned.iter().map(to_job).collect();
        let to_run = |(run, outcome): (&&PlannedRun, Outcome)| {
            let Outcome::Run(outcome) = outcome else { return None };
            Some(Arc::new(Run::new(&run.plan, run.key.seed, *outcome)))
        };
        planned.iter().zip(execute(self.executor, &jobs).await).filter_map(to_run).collect()
    }
}

/// The design alone. It plans much faster than a lab, whose every control is checked.
pub(crate) fn without_lesson(document: &Document) -> Document {
    let mut design = document.clone();
    for key in Setting::sections().filter(|key| Setting::has_role(key, Role::Lesson)) {
        remove(&mut design, key);
    }
    if document.value().get("controls").is_some()
        && let Err(issues) = runner::plan(&design)
    {
        // A lab may have policies for the calls that only its controls add.
        for issue in issues
            .0
            .iter()
            .filter(|issue| matches!(issue.path.rsplit_once('.'), Some(("calls", _))))
        {
            remove(&mut design, &issue.path);
        }
        if runner::plan(&design).is_err() {
            return document.clone();
        }
    }
    design
}

fn remove(document: &mut Document, path: &str) {
    if value_at(document.value(), path).is_some() {
        // Cannot fail: the path exists.
        let _ = document.set(path, serde_json::Value::Null);
    }
}

/// Lists a run's SLOs, then its other verdicts, as (name, outcome, message). In a truncated run, a pass becomes inconclusive.
pub(crate) fn check_results(run: &Summary) -> impl Iterator<Item = (&str, CheckOutcome, &str)> {
    let objectives = run.objectives.iter();
    let objectives = objectives.map(|slo| (slo.want.as_str(), slo.holds, slo.says.as_str()));
    let is_objective = |id: &str| {
        run.objectives.iter().any(|slo| netsplit_base::result_names::names_verdict(&slo.want, id))
    };
    let verdicts = run.verdicts.iter().filter(move |verdict| !is_objective(&verdict.id));
    let verdicts =
        verdicts.map(|verdict| (verdict.id.as_str(), verdict.holds, verdict.says.as_str()));
    objectives.chain(verdicts).map(|(name, holds, message)| {
        let is_unproven = holds == CheckOutcome::Yes && run.truncated.is_some();
        (name, if is_unproven { CheckOutcome::Undecided } else { holds }, message)
    })
}

impl Sample {
    /// A finished run of `document`.
    pub(crate) fn of_run(document: &Document, run: &runner::Run, seed: u32) -> Self {
        let measured = Arc::new(Run::new(&run.plan, seed, RunOutcome::of_run(run)));
        Self { document: document.clone(), plan: Arc::clone(&run.plan), runs: vec![measured] }
    }

    /// The run for `seed`. `self` must contain the runs of all seeds.
    pub(crate) fn run(&self, seed: u32) -> &Arc<Run> {
        &self.runs[seed.wrapping_sub(self.runs[0].seed) as usize]
    }

    /// Returns a sample with only the run for `seed`. `self` must contain the runs of all seeds.
    pub(crate) fn on_seed(&self, seed: u32) -> Self {
        Self {
            document: self.document.clone(),
            plan: Arc::clone(&self.plan),
            runs: vec![Arc::clone(self.run(seed))],
        }
    }

    pub(crate) fn is_truncated(&self) -> bool {
        self.runs.iter().any(|run| run.truncated.is_some())
    }

    pub(super) fn run_results(&self) -> Vec<RunResults> {
        let to_results = |run: &Arc<Run>| RunResults {
            warnings: Vec::new(),
            metrics: run.metrics.clone(),
            holds: check_results(run).map(|(name, holds, _)| (name.to_owned(), holds)).collect(),
        };
        self.runs.iter().map(to_results).collect()
    }
}
