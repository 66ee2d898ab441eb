//! Runs scenarios for lint. Every design uses the same seeds, and results are cached.

use std::cell::{Cell, RefCell};
use std::rc::Rc;
use std::sync::{Arc, OnceLock};

use netsplit_base::internal::{Caveat, SortedMap};
use netsplit_base::params::Issues;
use netsplit_base::summary::{Holds, Summary};
use netsplit_engine::observer::Facts;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Level;
use netsplit_model::assumptions::is_unconfirmed_pass;
use netsplit_model::internal::{evaluate, skip_fault_free_run};
use netsplit_model::runner::record;
use netsplit_model::scenario::Document;

use super::measurements::Measurements;
use crate::experiment::{self, seeds::Answers};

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
pub(super) struct Run {
    summary: Summary,
    pub(super) seed: u32,
    pub(super) measurements: Arc<Measurements>,
    /// The indices of the SLOs that were met, but whose result depends on an assumed capacity.
    pub(super) unconfirmed_slos: Vec<usize>,
}

impl std::ops::Deref for Run {
    type Target = Summary;

    fn deref(&self) -> &Summary {
        &self.summary
    }
}

impl Run {
    /// The text and result of each SLO, treating any assumed capacity as correct.
    pub(super) fn slo_outcomes(&self) -> impl Iterator<Item = (&str, Holds)> {
        self.objectives.iter().enumerate().map(|(index, slo)| {
            let is_met = self.unconfirmed_slos.contains(&index);
            (&*slo.want, if is_met { Holds::Yes } else { slo.holds })
        })
    }

    /// The value of a metric, or 0 if it has none.
    pub(super) fn metric_or_zero(&self, id: &str) -> f64 {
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
        let facts = Facts::new(&self.plan, &recording);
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
}

/// A design and its runs.
#[derive(Clone)]
pub(super) struct Sample {
    pub(super) document: Document,
    pub(super) plan: Arc<Plan>,
    /// One summary for each seed, in the order of the seeds.
    pub(super) runs: Vec<Rc<Run>>,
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
        }
    }

    /// The number of seeds on which each scenario is simulated. Zero disables the measurement of fixes.
    pub fn seeds(&self) -> u32 {
        self.seeds
    }

    /// The number of events that the search for one fix may simulate.
    pub(super) fn event_budget(&self) -> f64 {
        self.event_budget
    }

    /// Events simulated so far.
    pub(super) fn simulated_events(&self) -> f64 {
        self.simulated_events.get() as f64
    }

    /// Runs a design on all seeds.
    pub(super) fn run_all_seeds(&self, document: &Document) -> Result<Sample, Issues> {
        let mut sample = Sample::without_runs(document)?;
        let jobs: Vec<_> = (1..=self.seeds).map(|seed| (&sample, seed)).collect();
        sample.runs = self.run_cached(&jobs);
        Ok(sample)
    }

    /// Runs designs on one seed; `None` for each invalid design.
    pub(super) fn run_on_seed(&self, documents: &[Document], seed: u32) -> Vec<Option<Sample>> {
        let planned_samples = documents.iter().map(|document| Sample::without_runs(document).ok());
        let mut samples: Vec<_> = planned_samples.collect();
        let jobs: Vec<_> = samples.iter().flatten().map(|sample| (sample, seed)).collect();
        let summaries = self.run_cached(&jobs);
        for (sample, summary) in samples.iter_mut().flatten().zip(summaries) {
            sample.runs.push(summary);
        }
        samples
    }

    fn run_cached(&self, requests: &[(&Sample, u32)]) -> Vec<Rc<Run>> {
        let mut cache = self.cache.borrow_mut();
        if cache.len() > MAX_CACHED_RUNS {
            cache.clear();
        }
        let key = |(sample, seed): &(&Sample, u32)| (sample.document.text(), *seed);
        let keys: Vec<_> = requests.iter().map(key).collect();
        let keyed_requests = keys.iter().zip(requests);
        let cache_misses = keyed_requests.filter(|(key, _)| !cache.contains_key(*key));
        let (missing_keys, jobs): (Vec<_>, Vec<_>) = cache_misses
            .map(|(key, (sample, seed))| {
                let (plan, seed) = (Arc::clone(&sample.plan), *seed);
                (key.clone(), Job { plan, seed, measurements: Arc::default() })
            })
            .unzip();
        for ((key, job), summary) in missing_keys.into_iter().zip(&jobs).zip((self.run_jobs)(&jobs))
        {
            self.simulated_events.set(self.simulated_events.get() + summary.events);
            let slo_indices = 0..summary.objectives.len();
            let run = Run {
                unconfirmed_slos: slo_indices
                    .filter(|index| is_unconfirmed_pass(&job.plan, &summary, *index))
                    .collect(),
                summary: without_series(summary),
                seed: job.seed,
                measurements: job.measurements.get().cloned().unwrap_or_default(),
            };
            cache.insert(key, Rc::new(run));
        }
        keys.iter().map(|key| Rc::clone(&cache[key])).collect()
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
pub(super) fn check_results(run: &Summary) -> impl Iterator<Item = (&str, Holds, &str)> {
    let objectives = run.objectives.iter();
    let objectives = objectives.map(|slo| (slo.want.as_str(), slo.holds, slo.says.as_str()));
    let is_objective = |id: &str| {
        run.objectives.iter().any(|slo| netsplit_base::internal::names_verdict(&slo.want, id))
    };
    let verdicts = run.verdicts.iter().filter(move |verdict| !is_objective(&verdict.id));
    let verdicts =
        verdicts.map(|verdict| (verdict.id.as_str(), verdict.holds, verdict.says.as_str()));
    objectives.chain(verdicts).map(|(name, holds, message)| {
        let is_unproven = holds == Holds::Yes && run.truncated.is_some();
        (name, if is_unproven { Holds::Undecided } else { holds }, message)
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

    /// Returns a sample with only the run for `seed`. `self` must contain the runs of all seeds.
    pub(super) fn on_seed(&self, seed: u32) -> Self {
        Self {
            document: self.document.clone(),
            plan: Arc::clone(&self.plan),
            runs: vec![Rc::clone(&self.runs[seed as usize - 1])],
        }
    }

    pub(super) fn is_truncated(&self) -> bool {
        self.runs.iter().any(|run| run.truncated.is_some())
    }

    pub(super) fn run_results(&self) -> Vec<Answers> {
        let to_results = |run: &Rc<Run>| Answers {
            metrics: run.metrics.clone(),
            holds: check_results(run).map(|(name, holds, _)| (name.to_owned(), holds)).collect(),
        };
        self.runs.iter().map(to_results).collect()
    }
}
