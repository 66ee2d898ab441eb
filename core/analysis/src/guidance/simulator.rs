//! Runs scenarios for a diagnosis or for lint. Every design uses the same seeds, and results are cached.

use std::cell::{Cell, RefCell};
use std::rc::Rc;
use std::sync::{Arc, OnceLock};

use netsplit_base::internal::{Caveat, SortedMap};
use netsplit_base::params::{Issue, Issues};
use netsplit_base::summary::{CheckOutcome, Summary};
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Level;
use netsplit_scenario::internal::{evaluate, is_unconfirmed_pass, skip_fault_free_run};
use netsplit_scenario::runner::record;
use netsplit_scenario::scenario::Document;

use super::measurements::Measurements;
use crate::experiment::{self, seeds::RunResults};

/// The cache is cleared when it holds more summaries than this.
const MAX_CACHED_RUNS: usize = 4000;

/// A scenario as text, and a seed.
type RunKey = (String, u32);

/// A simulation run to execute: a compiled scenario and a seed.
#[derive(Clone, Debug)]
pub struct Job {
    plan: Arc<Plan>,
    seed: u32,
    /// Filled in by [`Job::run`]. It is shared because the caller-supplied runner returns only the summary.
    measurements: Arc<OnceLock<Arc<Measurements>>>,
}

/// The result of a job.
pub(crate) struct Run {
    summary: Summary,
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
    fn new(plan: &Plan, summary: Summary, seed: u32, measurements: Arc<Measurements>) -> Self {
        let slo_indices = 0..summary.objectives.len();
        Self {
            unconfirmed_slos: slo_indices
                .filter(|index| is_unconfirmed_pass(plan, &summary, *index))
                .collect(),
            summary: without_series(summary),
            seed,
            measurements,
        }
    }

    /// The text and result of each SLO, treating any assumed capacity as correct.
    pub(super) fn slo_outcomes(&self) -> impl Iterator<Item = (&str, CheckOutcome)> {
        self.objectives.iter().enumerate().map(|(index, slo)| {
            let is_met = self.unconfirmed_slos.contains(&index);
            (&*slo.want, if is_met { CheckOutcome::Yes } else { slo.holds })
        })
    }

    /// The value of a metric, or 0 if it has none.
    pub(crate) fn metric_or_zero(&self, id: &str) -> f64 {
        self.metric(id).and_then(|metric| metric.value).unwrap_or(0.0)
    }
}

impl Job {
    /// The compiled scenario that this job simulates.
    pub fn plan(&self) -> &Plan {
        &self.plan
    }

    /// Runs the simulation on the current thread, and returns its results.
    pub fn run(&self) -> Summary {
        let recording = record(&self.plan, self.seed, Level::Totals);
        let facts = EvaluationContext::new(&self.plan, &recording);
        skip_fault_free_run(&facts);
        let (summary, _) = evaluate(&facts);
        self.measurements
            .get_or_init(|| Arc::new(Measurements::of(&self.plan, &recording, &summary)));
        summary
    }
}

/// Like [`Job::run`], with the caveats of the run.
pub fn run_job_with_caveats(job: &Job) -> (Summary, Vec<Caveat>) {
    let (run, caveats) = experiment::diagnosis::diagnosed_run(&job.plan, job.seed);
    job.measurements
        .get_or_init(|| Arc::new(Measurements::of(&run.plan, &run.recording, &run.summary)));
    (run.summary, caveats)
}

/// Simulates scenarios on a fixed set of seeds, and caches the results. A caller-supplied function executes the runs, and may do so in
/// parallel.
pub struct Simulator<'a> {
    seeds: u32,
    event_budget: f64,
    run_jobs: &'a dyn Fn(&[Job]) -> Vec<Summary>,
    cache: RefCell<SortedMap<RunKey, Rc<Run>>>,
    simulated_events: Cell<u64>,
    first_seed: u32,
    run_limit: Option<RunLimit<'a>>,
}

/// A hard limit on the runs of a simulator. Its event budget is then a hard limit too.
struct RunLimit<'a> {
    remaining_runs: Cell<u32>,
    /// The expected events of one run.
    events_per_run: u64,
    is_cancelled: &'a dyn Fn() -> bool,
    has_refused_a_run: Cell<bool>,
}

/// A design and its runs.
#[derive(Clone)]
pub(crate) struct Sample {
    pub(crate) document: Document,
    pub(crate) plan: Arc<Plan>,
    /// One summary for each seed, in the order of the seeds.
    pub(crate) runs: Vec<Rc<Run>>,
}

impl<'a> Simulator<'a> {
    /// Creates a simulator that runs each scenario on seeds `1..=seeds`.
    ///
    /// `run` must call [`Job::run`] on each job and return the summaries in the same order. A search for a fix stops after about `budget`
    /// simulated events.
    pub fn new(seeds: u32, budget: f64, run: &'a dyn Fn(&[Job]) -> Vec<Summary>) -> Self {
        Self {
            seeds,
            event_budget: budget,
            run_jobs: run,
            cache: RefCell::default(),
            simulated_events: Cell::new(0),
            first_seed: 1,
            run_limit: None,
        }
    }

    /// Starts the seeds at that of a finished run of `document`, reuses that run, and allows at most `max_runs` others.
    pub(crate) fn repeating(
        mut self,
        document: &Document,
        (run, seed): (&experiment::Run, u32),
        max_runs: u32,
        is_cancelled: &'a dyn Fn() -> bool,
    ) -> Self {
        let measurements = Arc::new(Measurements::of(&run.plan, &run.recording, &run.summary));
        let known_run = Run::new(&run.plan, run.summary.clone(), seed, measurements);
        self.cache.get_mut().insert((document.text(), seed), Rc::new(known_run));
        let run_limit = RunLimit {
            remaining_runs: Cell::new(max_runs),
            events_per_run: run.summary.events.max(1),
            is_cancelled,
            has_refused_a_run: Cell::new(false),
        };
        Self { first_seed: seed, run_limit: Some(run_limit), ..self }
    }

    pub(crate) fn limits_runs(&self) -> bool {
        self.run_limit.is_some()
    }

    /// True if the limit has prevented a run.
    pub(crate) fn is_exhausted(&self) -> bool {
        self.run_limit.as_ref().is_some_and(|limit| limit.has_refused_a_run.get())
    }

    /// Returns how many of `wanted` new runs may start while `reserve` more remain possible, and charges them to the limit.
    fn admit(&self, wanted: usize, reserve: u32) -> usize {
        let Some(limit) = &self.run_limit else {
            return wanted;
        };
        let affordable =
            (self.event_budget - self.simulated_events()) / limit.events_per_run as f64;
        let available = limit.remaining_runs.get().min(affordable as u32).saturating_sub(reserve);
        let admitted = if (limit.is_cancelled)() { 0 } else { wanted.min(available as usize) };
        limit.remaining_runs.set(limit.remaining_runs.get() - admitted as u32);
        limit.has_refused_a_run.set(self.is_exhausted() || admitted < wanted);
        admitted
    }

    /// The number of seeds on which each scenario is simulated. Zero disables the measurement of fixes.
    pub fn seeds(&self) -> u32 {
        self.seeds
    }

    /// The number of events that the search for one fix may simulate.
    pub(crate) fn event_budget(&self) -> f64 {
        self.event_budget
    }

    /// Events simulated so far.
    pub(crate) fn simulated_events(&self) -> f64 {
        self.simulated_events.get() as f64
    }

    /// Runs a design on all seeds.
    pub(crate) fn run_all_seeds(&self, document: &Document) -> Result<Sample, Issues> {
        let mut sample = Sample::without_runs(document)?;
        let seeds = (0..self.seeds).map(|offset| self.first_seed.wrapping_add(offset));
        let jobs: Vec<_> = seeds.map(|seed| (&sample, seed)).collect();
        let runs: Option<_> = self.run_cached(&jobs, 0).into_iter().collect();
        sample.runs = runs.ok_or_else(|| Issue::whole("the budget for reruns is spent"))?;
        Ok(sample)
    }

    /// Runs designs on one seed; `None` for each design that is invalid or exceeds the limit.
    pub(super) fn run_on_seed(&self, documents: &[Document], seed: u32) -> Vec<Option<Sample>> {
        self.run_reserving(documents, seed, 0)
    }

    /// Like [`Self::run_on_seed`], but leaves enough runs to confirm one design on the other seeds.
    pub(crate) fn screen(&self, documents: &[Document], seed: u32) -> Vec<Option<Sample>> {
        self.run_reserving(documents, seed, self.seeds.saturating_sub(1))
    }

    /// The summary of one run, without its series.
    pub(crate) fn summary(&self, document: &Document, seed: u32) -> Option<Summary> {
        let sample = self.run_on_seed(std::slice::from_ref(document), seed).pop()??;
        Some(sample.runs[0].summary.clone())
    }

    fn run_reserving(
        &self,
        documents: &[Document],
        seed: u32,
        reserve: u32,
    ) -> Vec<Option<Sample>> {
        let planned_samples = documents.iter().map(|document| Sample::without_runs(document).ok());
        let samples: Vec<_> = planned_samples.collect();
        let jobs: Vec<_> = samples.iter().flatten().map(|sample| (sample, seed)).collect();
        let mut runs = self.run_cached(&jobs, reserve).into_iter();
        let with_run = |sample: Option<Sample>| {
            let sample = sample?;
            Some(Sample { runs: vec![runs.next()??], ..sample })
        };
        samples.into_iter().map(with_run).collect()
    }

    fn run_cached(&self, requests: &[(&Sample, u32)], reserve: u32) -> Vec<Option<Rc<Run>>> {
        let mut cache = self.cache.borrow_mut();
        if cache.len() > MAX_CACHED_RUNS {
            cache.clear();
        }
        let key = |(sample, seed): &(&Sample, u32)| (sample.document.text(), *seed);
        let keys: Vec<_> = requests.iter().map(key).collect();
        let keyed_requests = keys.iter().zip(requests);
        let cache_misses = keyed_requests.filter(|(key, _)| !cache.contains_key(*key));
        let (missing_keys, mut jobs): (Vec<_>, Vec<_>) = cache_misses
            .map(|(key, (sample, seed))| {
                let plan = Arc::clone(&sample.plan);
                let seed = *seed;
                (key.clone(), Job { plan, seed, measurements: Arc::default() })
            })
            .unzip();
        jobs.truncate(self.admit(jobs.len(), reserve));
        for ((key, job), summary) in missing_keys.into_iter().zip(&jobs).zip((self.run_jobs)(&jobs))
        {
            self.simulated_events.set(self.simulated_events.get() + summary.events);
            let measurements = job.measurements.get().cloned().unwrap_or_default();
            cache.insert(key, Rc::new(Run::new(&job.plan, summary, job.seed, measurements)));
        }
        keys.iter().map(|key| cache.get(key).cloned()).collect()
    }
}

/// Removes the charts, curves, timelines and topology from a summary. They are large, and lint does not read them.
fn without_series(summary: Summary) -> Summary {
    Summary {
        charts: Vec::new(),
        topology: netsplit_base::topology::Topology::default(),
        curves: Vec::new(),
        state_timelines: Vec::new(),
        ..summary
    }
}

/// Lists a run's SLOs, then its other verdicts, as (name, outcome, message). In a truncated run, a pass becomes inconclusive.
pub(crate) fn check_results(run: &Summary) -> impl Iterator<Item = (&str, CheckOutcome, &str)> {
    let objectives = run.objectives.iter();
    let objectives = objectives.map(|slo| (slo.want.as_str(), slo.holds, slo.says.as_str()));
    let is_objective = |id: &str| {
        run.objectives.iter().any(|slo| netsplit_base::internal::names_verdict(&slo.want, id))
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
    fn without_runs(document: &Document) -> Result<Self, Issues> {
        Ok(Self {
            plan: Arc::new(experiment::plan(document)?),
            document: document.clone(),
            runs: Vec::new(),
        })
    }

    /// The run for `seed`. `self` must contain the runs of all seeds.
    pub(crate) fn run(&self, seed: u32) -> &Rc<Run> {
        &self.runs[seed.wrapping_sub(self.runs[0].seed) as usize]
    }

    /// Returns a sample with only the run for `seed`. `self` must contain the runs of all seeds.
    pub(crate) fn on_seed(&self, seed: u32) -> Self {
        Self {
            document: self.document.clone(),
            plan: Arc::clone(&self.plan),
            runs: vec![Rc::clone(self.run(seed))],
        }
    }

    pub(crate) fn is_truncated(&self) -> bool {
        self.runs.iter().any(|run| run.truncated.is_some())
    }

    pub(super) fn run_results(&self) -> Vec<RunResults> {
        let to_results = |run: &Rc<Run>| RunResults {
            metrics: run.metrics.clone(),
            holds: check_results(run).map(|(name, holds, _)| (name.to_owned(), holds)).collect(),
        };
        self.runs.iter().map(to_results).collect()
    }
}
