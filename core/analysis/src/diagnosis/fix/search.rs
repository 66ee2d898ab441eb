//! Greedy search for changes that make a check pass. The "gap" is a run's distance from passing.
//!
//! Candidates are screened on one failing seed. A candidate that passes on that seed is then confirmed on all seeds. A candidate that only narrows the
//! gap is kept, and the search continues from the symptoms of its run.

use std::fmt;

use netsplit_base::internal::SortedSet;
use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::internal::cause::Family;
use netsplit_scenario::internal::node_weaknesses;
use netsplit_scenario::scenario::Document;

use super::cures::{self, CandidateFix, Leads};
use crate::diagnosis::Incident;
use crate::diagnosis::check::Check;
use crate::guidance::advisor::system::System;
use crate::guidance::effect::{MeasuredEffect, RegressionSeverity};
use crate::guidance::simulator::{Run, Sample, Simulator};

/// The maximum number of changes to combine.
const MAX_COMBINED_FIXES: usize = 5;

/// The number of candidates that run in parallel. It is fixed so that the result does not depend on the thread count.
const BATCH_SIZE: usize = 4;

/// A search with few reruns uses smaller batches, and continues from the first batch that leaves at most this fraction of the gap.
const SHORT_BATCH_SIZE: usize = 2;
const SHORT_SEARCH_RATIO: f64 = 0.5;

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

/// A change that makes p99 much worse, and longer than this many seconds, only waits for the fault to end.
const MAX_ACCEPTABLE_P99: f64 = 5.0;

/// When fixing an incident, a candidate that leaves at most this fraction of the gap is accepted without trying the rest.
const EARLY_ACCEPT_RATIO: f64 = 0.7;

/// The search budget for an incident, in runs. Scenarios with short runs get at least `MIN_EVENT_BUDGET` events.
const INCIDENT_RUN_BUDGET: f64 = 12.0;
const MIN_EVENT_BUDGET: f64 = 5e5;

/// The search for one check.
pub(crate) struct FixSearch<'a> {
    check: &'a Check,
    baseline: &'a Sample,
    leads: Leads,
    simulator: &'a Simulator<'a>,
    /// If set, the goal is to remove this incident's degradation, and the check only selects the candidates.
    incident: Option<&'a Incident<'a>>,
    /// The simulator's event count at which the search stops.
    event_limit: f64,
    /// The scenario text of each design tried so far.
    tried_designs: SortedSet<String>,
    /// The text of each design that passed on one seed, but worsened another check on another.
    rejected_designs: SortedSet<String>,
    /// If true, the search skips candidates that make latency or cost much worse.
    is_strict: bool,
}

/// The result of a search.
pub(crate) struct SearchResult {
    /// The best combination of changes, if any helped.
    pub(crate) best_fix: Option<CandidateFix>,
    /// True if these changes make the check pass on every seed.
    pub(crate) passes: bool,
    tried_count: usize,
    is_exhausted: bool,
}

impl fmt::Display for SearchResult {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "No fix was found (changes tried: {})", self.tried_count)?;
        if self.is_exhausted {
            write!(formatter, "; the search stopped because it used up its simulation budget")?;
        }
        Ok(())
    }
}

impl<'a> FixSearch<'a> {
    pub(crate) fn new(
        check: &'a Check,
        baseline: &'a Sample,
        leads: Leads,
        simulator: &'a Simulator<'a>,
    ) -> Self {
        let budget_ratio = if check.slo_index.is_some() { 1.0 } else { 0.25 };
        Self {
            check,
            baseline,
            leads,
            simulator,
            incident: None,
            event_limit: simulator.simulated_events() + budget_ratio * simulator.event_budget(),
            tried_designs: SortedSet::new(),
            rejected_designs: SortedSet::new(),
            is_strict: false,
        }
    }

    /// Configures the search to stop at the first change that resolves an incident.
    pub(crate) fn for_incident(self, incident: &'a Incident<'a>) -> Self {
        let events =
            (INCIDENT_RUN_BUDGET * self.baseline.runs[0].events as f64).max(MIN_EVENT_BUDGET);
        Self {
            incident: Some(incident),
            event_limit: self.simulator.simulated_events()
                + events.min(self.simulator.event_budget()),
            ..self
        }
    }

    fn gap_to_passing(&self, run: &Run) -> f64 {
        self.incident.map_or_else(
            || self.check.gap_to_passing(run),
            |incident| (incident.degradation_score)(run),
        )
    }

    fn first_unmet_seed(&self, sample: &Sample) -> Option<u32> {
        if self.incident.is_none() {
            return self.check.first_unmet_seed(sample);
        }
        Some(sample.runs.iter().find(|run| self.gap_to_passing(run) > 0.0)?.seed)
    }

    /// Returns the candidates for the next step. If the incident has a bottleneck, the first step must add capacity to it.
    fn candidates(
        &self,
        system: &System<'_>,
        current: &Sample,
        is_first: bool,
    ) -> Vec<CandidateFix> {
        let run = &current.runs[0];
        let Some(incident) = self.incident else {
            return cures::candidate_fixes(
                system,
                self.check,
                run,
                self.check.time_limit(run),
                Some(&self.leads),
            );
        };
        let mut candidates = incident
            .bottleneck
            .map_or_else(Vec::new, |resource| cures::bottleneck_fixes(system, resource));
        if candidates.is_empty() || !is_first {
            let limit = Check::unmet_in(current).iter().find_map(|check| check.time_limit(run));
            candidates.splice(0..0, cures::candidate_fixes(system, self.check, run, limit, None));
        }
        candidates
    }

    /// Searches for a fix that loses no requests or data, and falls back to a lossy fix. `known_fixes`, which fixed other checks, are tried first.
    pub(crate) fn run(mut self, known_fixes: &[CandidateFix]) -> SearchResult {
        // Allow losses for an incident, because its gap already counts lost requests and data.
        let max_harm =
            self.incident.map_or(RegressionSeverity::Overhead, |_| RegressionSeverity::Loss);
        let (mut steps, mut passes) = self.hill_climb(known_fixes, max_harm);
        if passes && self.incident.is_none() && self.has_large_regression(&steps) {
            self.is_strict = true;
            if let (cheaper_steps, true) = self.hill_climb(known_fixes, max_harm) {
                steps = cheaper_steps;
            }
        }
        if !passes && max_harm < RegressionSeverity::Loss {
            let (lossy_steps, lossy_passes) =
                self.hill_climb(known_fixes, RegressionSeverity::Loss);
            if lossy_passes || steps.is_empty() {
                (steps, passes) = (lossy_steps, lossy_passes);
            }
        }
        if passes {
            self.prune_redundant_steps(&mut steps);
        }
        SearchResult {
            best_fix: CandidateFix::merge_all(&steps),
            passes,
            tried_count: self.tried_designs.len(),
            is_exhausted: self.is_over_budget(),
        }
    }

    /// True if the changes make latency or cost much worse.
    fn has_large_regression(&self, steps: &[CandidateFix]) -> bool {
        let sample = self
            .design_with_fixes(steps)
            .and_then(|design| self.simulator.run_all_seeds(&design).ok());
        sample.is_some_and(|sample| is_much_worse(&self.baseline.runs[0], &sample.runs[0]))
    }

    fn is_over_budget(&self) -> bool {
        self.simulator.simulated_events() > self.event_limit
    }

    /// Returns the changes that come closest to passing without exceeding `max_harm`, and whether they pass on all seeds.
    fn hill_climb(
        &mut self,
        known_fixes: &[CandidateFix],
        max_harm: RegressionSeverity,
    ) -> (Vec<CandidateFix>, bool) {
        let mut steps: Vec<CandidateFix> = Vec::new();
        let Some(mut seed) = self.first_unmet_seed(self.baseline) else {
            return (steps, false);
        };
        let mut current_sample = self.baseline.on_seed(seed);
        for _ in 0..MAX_COMBINED_FIXES {
            let Ok(system) = System::new(&current_sample.document) else {
                break;
            };
            let mut candidates = if steps.is_empty() { known_fixes.to_vec() } else { Vec::new() };
            candidates.extend(self.candidates(&system, &current_sample, steps.is_empty()));
            if self.simulator.limits_runs() {
                candidates.retain(|fix| !steps.iter().any(|step| fix.contradicts(step)));
            }
            let fix_sequences: Vec<_> =
                candidates.into_iter().map(|cure| cure.appended_to(&steps)).collect();
            let gap = self.gap_to_passing(&current_sample.runs[0]);
            let Some((path, probe)) = self.pick_best_sequence(&fix_sequences, seed, gap, max_harm)
            else {
                break;
            };
            if self.gap_to_passing(&probe.runs[0]) > 0.0 {
                steps = path;
                current_sample = probe;
                continue;
            }
            let Ok(sample) = self.simulator.run_all_seeds(&probe.document) else {
                return (path, false);
            };
            if self.worsens_another_check(&sample) {
                self.rejected_designs.insert(sample.document.text());
                continue;
            }
            steps = path;
            let Some(failing_seed) = self.first_unmet_seed(&sample) else {
                return (steps, true);
            };
            seed = failing_seed;
            current_sample = sample.on_seed(failing_seed);
        }
        (steps, false)
    }

    /// Picks the first sequence of changes that passes on `seed`, preferring no overhead. If none passes, picks the sequence that narrows the gap
    /// most.
    fn pick_best_sequence(
        &mut self,
        paths: &[Vec<CandidateFix>],
        seed: u32,
        gap: f64,
        max_harm: RegressionSeverity,
    ) -> Option<(Vec<CandidateFix>, Sample)> {
        let before = self.baseline.on_seed(seed);
        let mut best: Option<((f64, RegressionSeverity), &Vec<CandidateFix>, Sample)> = None;
        let (batch_size, target_gap) = match self.incident {
            Some(_) => (1, EARLY_ACCEPT_RATIO * gap),
            None if self.simulator.limits_runs() => (SHORT_BATCH_SIZE, SHORT_SEARCH_RATIO * gap),
            None => (BATCH_SIZE, 0.0),
        };
        for batch in paths.chunks(batch_size) {
            let designs =
                batch.iter().filter_map(|path| Some((path, self.design_with_fixes(path)?)));
            let (batch, designs): (Vec<_>, Vec<_>) = designs.unzip();
            let samples = self.simulator.screen(&designs, seed);
            // Later candidates could only be planned, which takes as long as a short run.
            let is_last = self.simulator.is_exhausted() && samples.iter().any(Option::is_none);
            let probes = batch.into_iter().zip(samples);
            for (path, probe) in probes.filter_map(|(path, probe)| Some((path, probe?))) {
                self.tried_designs.insert(probe.document.text());
                let score = (
                    self.gap_to_passing(&probe.runs[0]),
                    MeasuredEffect::from_samples(&before, &probe, &[]).severity,
                );
                let is_progress = score.0 < PROGRESS_RATIO * gap
                    && score.1 <= max_harm
                    && !self.passes_by_refusing(&before, &probe)
                    && !self.worsens_another_check(&probe)
                    && !(self.is_strict && is_much_worse(&before.runs[0], &probe.runs[0]));
                // A later candidate is a larger change, so it has to be clearly better.
                let is_better_than = |(other, ..): &((f64, RegressionSeverity), _, _)| {
                    score.0 < PROGRESS_RATIO * other.0 || score.0 <= other.0 && score.1 < other.1
                };
                if is_progress && best.as_ref().is_none_or(is_better_than) {
                    best = Some((score, path, probe));
                }
            }
            if is_last
                || self.is_over_budget()
                || best.as_ref().is_some_and(|((gap, _), ..)| *gap <= target_gap)
            {
                break;
            }
        }
        best.map(|(_, path, probe)| (path.clone(), probe))
    }

    /// True if another SLO or verdict is worse on some seed of `after`, or if users now wait out the fault. The score of an incident covers both.
    fn worsens_another_check(&self, after: &Sample) -> bool {
        let mut other_checks = Check::unmet_in(after);
        other_checks.retain(|check| check.name != self.check.name);
        self.incident.is_none()
            && after.runs.iter().any(|run| {
                let before = self.baseline.run(run.seed);
                let p99 = run.metric_or_zero("p99");
                other_checks.iter().any(|check| check.has_regressed(before, run))
                    || p99
                        > MAX_ACCEPTABLE_P99
                            .max(MAX_REGRESSION_FACTOR * before.metric_or_zero("p99"))
            })
    }

    /// True if a design looks better only because it fails requests, which lowers latency and avoids anomalies.
    fn passes_by_refusing(&self, before: &Sample, after: &Sample) -> bool {
        let (old, new) = (&before.runs[0], &after.runs[0]);
        let [old_ratio, new_ratio] = [old, new].map(|run| run.metric_or_zero("availability"));
        let is_for_latency = Family::of(self.check.id()) == Family::Latency;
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
    fn prune_redundant_steps(&self, steps: &mut Vec<CandidateFix>) {
        let harm_if_passing = |steps: &[CandidateFix]| {
            let design = self.design_with_fixes(steps)?;
            let seed = self.first_unmet_seed(self.baseline)?;
            let probe = self.simulator.screen(std::slice::from_ref(&design), seed).pop()??;
            if self.gap_to_passing(&probe.runs[0]) > 0.0 {
                return None;
            }
            let sample = self.simulator.run_all_seeds(&design).ok()?;
            let passes =
                self.first_unmet_seed(&sample).is_none() && !self.worsens_another_check(&sample);
            passes.then(|| MeasuredEffect::from_samples(self.baseline, &sample, &[]).severity)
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

    /// Applies the changes to the baseline. Returns `None` if the result is invalid, has fewer guarantees or was rejected.
    fn design_with_fixes(&self, steps: &[CandidateFix]) -> Option<Document> {
        let design = CandidateFix::merge_all(steps)?.apply_to(&self.baseline.document)?;
        let keeps_guarantees = count_missing_guarantees(&design)?
            <= count_missing_guarantees(&self.baseline.document)?;
        (keeps_guarantees && !self.rejected_designs.contains(&design.text())).then_some(design)
    }
}

/// True if latency or cost rose by more than `MAX_REGRESSION_FACTOR`. Ignores latency that rose only because fewer requests fail fast.
fn is_much_worse(before: &Run, after: &Run) -> bool {
    let has_risen =
        |id: &&str| after.metric_or_zero(id) > MAX_REGRESSION_FACTOR * before.metric_or_zero(id);
    let metrics: [&[&str]; 3] = [&["p50", "p50_success"], &["p99", "p99_success"], &["cost"]];
    metrics.iter().any(|ids| ids.iter().all(has_risen))
}

/// Counts the guarantees, such as durability, that the nodes lack. A fix must not raise this count, even if no fault in the scenario would expose the
/// loss.
fn count_missing_guarantees(document: &Document) -> Option<usize> {
    let scenario = document.scenario().ok()?;
    Some(scenario.nodes.keys().map(|name| node_weaknesses(&scenario, name).len()).sum())
}

/// Counts the attempts that timed out or were rejected by a limit or a circuit breaker.
fn abandoned_attempts(run: &Run) -> u64 {
    let outcomes =
        [Outcome::Timeout, Outcome::Rejected, Outcome::BreakerOpen, Outcome::BulkheadFull];
    let counts = run
        .routes
        .iter()
        .flat_map(|route| outcomes.map(|outcome| route.outcomes.get(outcome as usize)));
    counts.flatten().sum()
}
