//! Greedy search for changes that make a check pass. The "gap" is a run's distance from passing.
//!
//! Candidates are screened on one failing seed. A candidate that passes on that seed is then confirmed on all seeds. A candidate that only narrows the
//! gap is kept, and the search continues from the symptoms of its run.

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

/// The number of candidates that run in parallel. It is fixed so that the result does not depend on the thread count.
const BATCH_SIZE: usize = 4;

/// A step makes progress if at most this fraction of the gap remains.
const PROGRESS_RATIO: f64 = 0.9;

/// The fraction of the baseline's availability that a fix must keep. Correctness fixes may lose more, for example to aborted transactions.
const MIN_AVAILABILITY_KEPT: f64 = 0.9;
const MIN_AVAILABILITY_KEPT_FOR_DATA: f64 = 0.5;

/// Limits for a latency fix: the availability that it may lose, and the fraction of requests that may fail fast.
const MAX_AVAILABILITY_LOSS: f64 = 0.001;
const MAX_FAIL_FAST_RATIO: f64 = 0.01;

/// A fix that multiplies latency or cost by more than this factor is a last resort.
const MAX_REGRESSION_FACTOR: f64 = 2.0;

/// When fixing an incident, a candidate that leaves at most this fraction of the gap is accepted without trying the rest.
const EARLY_ACCEPT_RATIO: f64 = 0.7;

/// The search budget for an incident, in runs. Scenarios with short runs get at least `MIN_EVENTS` events.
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
    /// The scenario text of each design tried so far.
    tried: SortedSet<String>,
    /// If true, the search skips candidates that make latency or cost much worse.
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
        let budget_ratio = if check.objective.is_some() { 1.0 } else { 0.25 };
        Self {
            check,
            baseline,
            failure,
            simulator,
            incident: None,
            deadline: simulator.events() + budget_ratio * simulator.budget(),
            tried: SortedSet::new(),
            is_strict: false,
        }
    }

    /// Configures the search to stop at the first change that resolves an incident.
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

    /// Returns the candidates for the next step. If the incident has a bottleneck, the first step must add capacity to it.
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

    /// Searches for a fix that loses no requests or data, and falls back to a lossy fix. `known_fixes`, which fixed other checks, are tried first.
    pub(super) fn run(mut self, known_fixes: &[Cure]) -> SearchResult {
        // Allow losses for an incident, because its gap already counts lost requests and data.
        let max_harm = self.incident.map_or(Harm::Overhead, |_| Harm::Loss);
        let (mut steps, mut passes) = self.hill_climb(known_fixes, max_harm);
        if passes && self.incident.is_none() && self.has_large_regression(&steps) {
            self.is_strict = true;
            if let (cheaper_steps, true) = self.hill_climb(known_fixes, max_harm) {
                steps = cheaper_steps;
            }
        }
        if !passes && max_harm < Harm::Loss {
            let (lossy_steps, lossy_passes) = self.hill_climb(known_fixes, Harm::Loss);
            if lossy_passes || steps.is_empty() {
                (steps, passes) = (lossy_steps, lossy_passes);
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

    /// True if the changes make latency or cost much worse.
    fn has_large_regression(&self, steps: &[Cure]) -> bool {
        let sample = self
            .design(steps)
            .and_then(|design| self.simulator.sample(&design).ok());
        sample.is_some_and(|sample| is_much_worse(&self.baseline.runs[0], &sample.runs[0]))
    }

    fn is_exhausted(&self) -> bool {
        self.simulator.events() > self.deadline
    }

    /// Returns the changes that come closest to passing without exceeding `max_harm`, and whether they pass on all seeds.
    fn hill_climb(&mut self, known_fixes: &[Cure], max_harm: Harm) -> (Vec<Cure>, bool) {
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
                known_fixes.to_vec()
            } else {
                Vec::new()
            };
            candidates.extend(self.candidates(&system, &current, steps.is_empty()));
            let paths: Vec<_> = candidates
                .into_iter()
                .map(|cure| cure.after(&steps))
                .collect();
            let gap = self.gap(&current.runs[0]);
            let Some((path, probe)) = self.best(&paths, seed, gap, max_harm) else {
                break;
            };
            (steps, current) = (path, probe);
            if self.gap(&current.runs[0]) > 0.0 {
                continue;
            }
            let Ok(sample) = self.simulator.sample(&current.document) else {
                break;
            };
            let Some(failing_seed) = self.first_miss(&sample) else {
                return (steps, true);
            };
            (seed, current) = (failing_seed, sample.on_seed(failing_seed));
        }
        (steps, false)
    }

    /// Picks the first sequence of changes that passes on `seed`, preferring no overhead. If none passes, picks the sequence that narrows the gap
    /// most.
    fn best(
        &mut self,
        paths: &[Vec<Cure>],
        seed: u32,
        gap: f64,
        max_harm: Harm,
    ) -> Option<(Vec<Cure>, Sample)> {
        let before = self.baseline.on_seed(seed);
        let mut best: Option<((f64, Harm), &Vec<Cure>, Sample)> = None;
        let (batch_size, target_gap) = self
            .incident
            .map_or((BATCH_SIZE, 0.0), |_| (1, EARLY_ACCEPT_RATIO * gap));
        for batch in paths.chunks(batch_size) {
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
                let is_progress = score.0 < PROGRESS_RATIO * gap
                    && score.1 <= max_harm
                    && !self.passes_by_refusing(&before, &probe)
                    && !(self.is_strict && is_much_worse(&before.runs[0], &probe.runs[0]));
                // A later candidate is a larger change, so it has to be clearly better.
                let is_better_than = |(other, ..): &((f64, Harm), _, _)| {
                    score.0 < PROGRESS_RATIO * other.0 || score.0 <= other.0 && score.1 < other.1
                };
                if is_progress && best.as_ref().is_none_or(is_better_than) {
                    best = Some((score, path, probe));
                }
            }
            if self.is_exhausted()
                || best
                    .as_ref()
                    .is_some_and(|((gap, _), ..)| *gap <= target_gap)
            {
                break;
            }
        }
        best.map(|(_, path, probe)| (path.clone(), probe))
    }

    /// True if a design looks better only because it fails requests, which lowers latency and avoids anomalies.
    fn passes_by_refusing(&self, before: &Sample, after: &Sample) -> bool {
        let (old, new) = (&before.runs[0], &after.runs[0]);
        let [old_ratio, new_ratio] = [old, new].map(|run| run.value("availability"));
        let is_for_latency = is_latency(self.check.id());
        if (is_for_latency || self.incident.is_some())
            && new_ratio < old_ratio - MAX_AVAILABILITY_LOSS
        {
            return true;
        }
        // Reject a change that only makes failing requests fail sooner.
        let still_fails =
            1.0 - new_ratio > MAX_FAIL_FAST_RATIO.max(PROGRESS_RATIO * (1.0 - old_ratio));
        if is_for_latency && still_fails && abandoned_attempts(new) > 0 {
            return true;
        }
        let min_kept_ratio = if self.check.is_about_data() {
            MIN_AVAILABILITY_KEPT_FOR_DATA
        } else {
            MIN_AVAILABILITY_KEPT
        };
        new_ratio < min_kept_ratio * old_ratio
    }

    /// Drops the steps that later ones made unnecessary.
    fn prune(&self, steps: &mut Vec<Cure>) {
        let harm_if_passing = |steps: &[Cure]| {
            let sample = self.simulator.sample(&self.design(steps)?).ok()?;
            let passes = self.first_miss(&sample).is_none();
            passes.then(|| Effect::of(self.baseline, &sample, &[]).harm)
        };
        let first_removable = usize::from(self.incident.is_some());
        for index in (first_removable..steps.len().saturating_sub(1)).rev() {
            let mut fewer_steps = steps.clone();
            fewer_steps.remove(index);
            if harm_if_passing(&fewer_steps)
                .is_some_and(|pruned| Some(pruned) <= harm_if_passing(steps))
            {
                *steps = fewer_steps;
            }
        }
    }

    /// Applies the changes to the baseline. Returns `None` if the result is invalid or has fewer guarantees.
    fn design(&self, steps: &[Cure]) -> Option<Document> {
        let cure = Cure::combined(steps)?;
        let advice = self.failure.advice(cure.change, cure.lab);
        let design = advice.mend(&self.baseline.document).ok()?;
        (missing_guarantees(&design)? <= missing_guarantees(&self.baseline.document)?)
            .then_some(design)
    }
}

/// True if latency or cost rose by more than `MAX_REGRESSION_FACTOR`. Ignores latency that rose only because fewer requests fail fast.
fn is_much_worse(before: &Run, after: &Run) -> bool {
    let has_risen = |id: &&str| after.value(id) > MAX_REGRESSION_FACTOR * before.value(id);
    let metrics: [&[&str]; 3] = [&["p50", "p50_success"], &["p99", "p99_success"], &["cost"]];
    metrics.iter().any(|ids| ids.iter().all(has_risen))
}

/// Counts the guarantees, such as durability, that the nodes lack. A fix must not raise this count, even if no fault in the scenario would expose the
/// loss.
fn missing_guarantees(document: &Document) -> Option<usize> {
    let scenario = document.scenario().ok()?;
    let nodes = scenario.nodes.values();
    Some(
        nodes
            .map(|node| node_kinds::of(node).weaknesses().len())
            .sum(),
    )
}

/// Counts the attempts that timed out or were rejected by a limit or a circuit breaker.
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
