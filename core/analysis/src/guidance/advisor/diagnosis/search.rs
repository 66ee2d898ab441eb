//! Greedy search for a change with which a check passes.
//!
//! Candidates are screened on one seed on which the check fails. A candidate that passes there is confirmed on all seeds. One that only
//! comes closer is kept, and the search continues from the symptoms of its run.

use std::fmt;

use netsplit_base::internal::SortedSet;
use netsplit_engine::vocabulary::Outcome;
use netsplit_model::node_kinds;
use netsplit_model::scenario::Document;

use super::check::Check;
use super::cures::{self, Cure};
use super::{Failure, Incident};
use crate::guidance::advisor::system::System;
use crate::guidance::effect::{Effect, Harm, is_latency};
use crate::guidance::simulator::{Run, Sample, Simulator};

/// The maximum number of changes to combine.
const MAX_STEPS: usize = 5;

/// Candidates that run at once. It is fixed, so that the result does not depend on the number of threads.
const BATCH: usize = 4;

/// A step makes progress if at most this fraction of the gap remains.
const PROGRESS: f64 = 0.9;

/// The part of its availability that a design must keep. Correctness may cost more, for example in aborted transactions.
const MIN_KEPT: f64 = 0.9;
const MIN_KEPT_FOR_DATA: f64 = 0.5;

/// The availability that a cure for latency may lose, and the ratio of requests that it may fail fast.
const MAX_LOST_FOR_LATENCY: f64 = 0.001;
const MAX_FAILED_FAST: f64 = 0.01;

/// A cure that multiplies latency or cost by more than this is a last resort.
const MUCH_WORSE: f64 = 2.0;

/// For an incident: the part of the gap below which a step is taken without trying the other candidates.
const CLEAR_PROGRESS: f64 = 0.7;

/// The run budget for an incident. Cheap scenarios get at least `MIN_EVENTS` events.
const MAX_RUNS: f64 = 12.0;
const MIN_EVENTS: f64 = 5e5;

/// The search for one check.
pub(super) struct Search<'a> {
    check: &'a Check,
    baseline: &'a Sample,
    failure: &'a Failure,
    simulator: &'a Simulator<'a>,
    /// If set, the goal is to remove this incident's degradation, and the check only selects the candidates.
    incident: Option<&'a Incident<'a>>,
    /// The simulator's event count at which the search stops.
    deadline: f64,
    /// The designs that were tried, as text.
    tried: SortedSet<String>,
    /// True while candidates that make a headline metric much worse are passed over.
    is_strict: bool,
}

/// The result of a search.
pub(super) struct SearchResult {
    /// The best combination of changes, if any helped.
    pub(super) steps: Option<Cure>,
    /// True if these changes make the check pass on every seed.
    pub(super) passes: bool,
    tried: usize,
    is_exhausted: bool,
}

impl fmt::Display for SearchResult {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            formatter,
            "No fix was found (changes tried: {})",
            self.tried
        )?;
        if self.is_exhausted {
            write!(
                formatter,
                "; the search stopped because it used up its simulation budget"
            )?;
        }
        Ok(())
    }
}

impl<'a> Search<'a> {
    pub(super) fn new(
        check: &'a Check,
        baseline: &'a Sample,
        failure: &'a Failure,
        simulator: &'a Simulator<'a>,
    ) -> Self {
        let part = if check.objective.is_some() { 1.0 } else { 0.25 };
        Self {
            check,
            baseline,
            failure,
            simulator,
            incident: None,
            deadline: simulator.events() + part * simulator.budget(),
            tried: SortedSet::new(),
            is_strict: false,
        }
    }

    /// Searches for the first change that ends the harm of an incident.
    pub(super) fn for_incident(self, incident: &'a Incident<'a>) -> Self {
        let events = (MAX_RUNS * self.baseline.runs[0].events as f64).max(MIN_EVENTS);
        Self {
            incident: Some(incident),
            deadline: self.simulator.events() + events.min(self.simulator.budget()),
            ..self
        }
    }

    fn gap(&self, run: &Run) -> f64 {
        self.incident
            .map_or_else(|| self.check.gap(run), |incident| (incident.gap)(run))
    }

    fn first_miss(&self, sample: &Sample) -> Option<u32> {
        if self.incident.is_none() {
            return self.check.first_miss(sample);
        }
        Some(sample.runs.iter().find(|run| self.gap(run) > 0.0)?.seed)
    }

    /// The candidates for the next step. The first step for a bottleneck must relieve it.
    fn candidates(&self, system: &System<'_>, current: &Sample, is_first: bool) -> Vec<Cure> {
        let run = &current.runs[0];
        let Some(incident) = self.incident else {
            return cures::candidates(system, self.check, run, self.check.time_limit(run), false);
        };
        let mut candidates = incident
            .bottleneck
            .map_or_else(Vec::new, |resource| cures::relief(system, resource));
        if candidates.is_empty() || !is_first {
            let limit = Check::not_passed(current)
                .iter()
                .find_map(|check| check.time_limit(run));
            candidates.splice(
                0..0,
                cures::candidates(system, self.check, run, limit, true),
            );
        }
        candidates
    }

    /// Looks for a cure that loses no requests or data, then for one that does. `known` cures of other checks are tried first.
    pub(super) fn run(mut self, known: &[Cure]) -> SearchResult {
        // The gap of an incident already counts lost requests and data.
        let tolerated = self.incident.map_or(Harm::Overhead, |_| Harm::Loss);
        let (mut steps, mut passes) = self.climb(known, tolerated);
        if passes && self.incident.is_none() && self.has_high_price(&steps) {
            self.is_strict = true;
            if let (better, true) = self.climb(known, tolerated) {
                steps = better;
            }
        }
        if !passes && tolerated < Harm::Loss {
            let (lossy, lossy_passes) = self.climb(known, Harm::Loss);
            if lossy_passes || steps.is_empty() {
                (steps, passes) = (lossy, lossy_passes);
            }
        }
        if passes {
            self.prune(&mut steps);
        }
        SearchResult {
            steps: Cure::combined(&steps),
            passes,
            tried: self.tried.len(),
            is_exhausted: self.is_exhausted(),
        }
    }

    /// True if the changes make a headline metric much worse.
    fn has_high_price(&self, steps: &[Cure]) -> bool {
        let sample = self
            .design(steps)
            .and_then(|design| self.simulator.sample(&design).ok());
        sample.is_some_and(|sample| is_much_worse(&self.baseline.runs[0], &sample.runs[0]))
    }

    fn is_exhausted(&self) -> bool {
        self.simulator.events() > self.deadline
    }

    /// The changes that come closest without doing more than the tolerated harm, and whether they pass on all seeds.
    fn climb(&mut self, known: &[Cure], tolerated: Harm) -> (Vec<Cure>, bool) {
        let mut steps = Vec::new();
        let Some(mut seed) = self.first_miss(self.baseline) else {
            return (steps, false);
        };
        let mut current = self.baseline.on_seed(seed);
        for _ in 0..MAX_STEPS {
            let Ok(system) = System::new(&current.document) else {
                break;
            };
            let mut candidates = if steps.is_empty() {
                known.to_vec()
            } else {
                Vec::new()
            };
            candidates.extend(self.candidates(&system, &current, steps.is_empty()));
            let paths: Vec<_> = candidates
                .into_iter()
                .map(|cure| cure.after(&steps))
                .collect();
            let gap = self.gap(&current.runs[0]);
            let Some((path, probe)) = self.best(&paths, seed, gap, tolerated) else {
                break;
            };
            (steps, current) = (path, probe);
            if self.gap(&current.runs[0]) > 0.0 {
                continue;
            }
            let Ok(sample) = self.simulator.sample(&current.document) else {
                break;
            };
            let Some(next) = self.first_miss(&sample) else {
                return (steps, true);
            };
            (seed, current) = (next, sample.on_seed(next));
        }
        (steps, false)
    }

    /// The first path that passes on `seed`, preferring one without overhead, else the one that narrows the gap most.
    fn best(
        &mut self,
        paths: &[Vec<Cure>],
        seed: u32,
        gap: f64,
        tolerated: Harm,
    ) -> Option<(Vec<Cure>, Sample)> {
        let before = self.baseline.on_seed(seed);
        let mut best: Option<((f64, Harm), &Vec<Cure>, Sample)> = None;
        let (size, enough) = self
            .incident
            .map_or((BATCH, 0.0), |_| (1, CLEAR_PROGRESS * gap));
        for batch in paths.chunks(size) {
            let designs = batch
                .iter()
                .filter_map(|path| Some((path, self.design(path)?)));
            let (batch, designs): (Vec<_>, Vec<_>) = designs.unzip();
            let probes = batch.into_iter().zip(self.simulator.probe(&designs, seed));
            for (path, probe) in probes.filter_map(|(path, probe)| Some((path, probe?))) {
                self.tried.insert(probe.document.text());
                let score = (
                    self.gap(&probe.runs[0]),
                    Effect::of(&before, &probe, &[]).harm,
                );
                let is_progress = score.0 < PROGRESS * gap
                    && score.1 <= tolerated
                    && !self.passes_by_refusing(&before, &probe)
                    && !(self.is_strict && is_much_worse(&before.runs[0], &probe.runs[0]));
                // A later candidate is a larger change, so it has to be clearly better.
                let beats = |(other, ..): &((f64, Harm), _, _)| {
                    score.0 < PROGRESS * other.0 || score.0 <= other.0 && score.1 < other.1
                };
                if is_progress && best.as_ref().is_none_or(beats) {
                    best = Some((score, path, probe));
                }
            }
            if self.is_exhausted() || best.as_ref().is_some_and(|((gap, _), ..)| *gap <= enough) {
                break;
            }
        }
        best.map(|(_, path, probe)| (path.clone(), probe))
    }

    /// A design that fails its requests has low latency and no anomalies. That is no cure.
    fn passes_by_refusing(&self, before: &Sample, after: &Sample) -> bool {
        let (old, new) = (&before.runs[0], &after.runs[0]);
        let [old_ratio, new_ratio] = [old, new].map(|run| run.value("availability"));
        let is_for_latency = is_latency(self.check.id());
        if (is_for_latency || self.incident.is_some())
            && new_ratio < old_ratio - MAX_LOST_FOR_LATENCY
        {
            return true;
        }
        // Requests that failed slowly before must not just fail sooner.
        let still_fails = 1.0 - new_ratio > MAX_FAILED_FAST.max(PROGRESS * (1.0 - old_ratio));
        if is_for_latency && still_fails && abandoned_attempts(new) > 0 {
            return true;
        }
        let kept = if self.check.is_about_data() {
            MIN_KEPT_FOR_DATA
        } else {
            MIN_KEPT
        };
        new_ratio < kept * old_ratio
    }

    /// Drops the steps that later ones made unnecessary.
    fn prune(&self, steps: &mut Vec<Cure>) {
        let harm = |steps: &[Cure]| {
            let sample = self.simulator.sample(&self.design(steps)?).ok()?;
            let passes = self.first_miss(&sample).is_none();
            passes.then(|| Effect::of(self.baseline, &sample, &[]).harm)
        };
        let kept = usize::from(self.incident.is_some());
        for index in (kept..steps.len().saturating_sub(1)).rev() {
            let mut fewer = steps.clone();
            fewer.remove(index);
            if harm(&fewer).is_some_and(|pruned| Some(pruned) <= harm(steps)) {
                *steps = fewer;
            }
        }
    }

    /// The baseline with these changes; `None` if it is invalid or weaker.
    fn design(&self, steps: &[Cure]) -> Option<Document> {
        let cure = Cure::combined(steps)?;
        let advice = self.failure.advice(cure.change, cure.lab);
        let design = advice.mend(&self.baseline.document).ok()?;
        (missing_guarantees(&design)? <= missing_guarantees(&self.baseline.document)?)
            .then_some(design)
    }
}

/// Latency that rises only because fewer requests fail fast does not count.
fn is_much_worse(before: &Run, after: &Run) -> bool {
    let has_risen = |id: &&str| after.value(id) > MUCH_WORSE * before.value(id);
    let metrics: [&[&str]; 3] = [&["p50", "p50_success"], &["p99", "p99_success"], &["cost"]];
    metrics.iter().any(|ids| ids.iter().all(has_risen))
}

/// A cure must not give up a guarantee such as durability, even if no fault of the scenario would show the loss.
fn missing_guarantees(document: &Document) -> Option<usize> {
    let scenario = document.scenario().ok()?;
    let nodes = scenario.nodes.values();
    Some(
        nodes
            .map(|node| node_kinds::of(node).weaknesses().len())
            .sum(),
    )
}

/// The attempts that a timeout or a limit ended.
fn abandoned_attempts(run: &Run) -> u64 {
    let outcomes = [
        Outcome::Timeout,
        Outcome::Rejected,
        Outcome::BreakerOpen,
        Outcome::BulkheadFull,
    ];
    let counts = run
        .routes
        .iter()
        .flat_map(|route| outcomes.map(|outcome| route.outcomes.get(outcome as usize)));
    counts.flatten().sum()
}
