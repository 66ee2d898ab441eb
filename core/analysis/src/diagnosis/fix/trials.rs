//! Grades a candidate by its reruns: on every seed, and with harder triggers.

use netsplit_base::summary::CheckOutcome;
use netsplit_base::unit::Unit;
use netsplit_engine::plan::{Comparison, Slo};
use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::cause::Family;
use netsplit_scenario::scenario::Document;
use netsplit_scenario::{node_kinds, runner};
use serde_json::Value;

use super::Candidate;
use super::cures::Cure;
use super::faults::Distances;
use super::harder::{Incident, Severity};
use super::leads::needs_guarantee;
use super::restraint::Restraint;
use super::side_effects::{Objection, added_harm};
use crate::diagnosis::check::Check;
use crate::diagnosis::goal::{Goal, Target};
use crate::diagnosis::reruns::Reruns;
use crate::guidance::advisor::system::System;
use crate::guidance::advisor::with_settings;
use crate::guidance::simulator::{Run, Sample};

/// Without an SLO on availability, a fix must keep this fraction of it. A cure of correctness may lose more, for example to aborted transactions.
const MIN_AVAILABILITY_KEPT: f64 = 0.9;
const MIN_AVAILABILITY_KEPT_FOR_DATA: f64 = 0.5;

/// The fraction of the goodput that a timeout or a limit must keep when no trigger is active.
const MIN_HEALTHY_GOODPUT_KEPT: f64 = 0.98;

/// Limits for a latency fix without such an SLO: the availability that it may lose, and the fraction of requests that may fail fast.
const MAX_AVAILABILITY_LOSS: f64 = 0.001;
const MAX_FAIL_FAST_RATIO: f64 = 0.01;

/// A change that doubles p99, to more than this many seconds, only waits for the fault to end.
const MAX_ACCEPTABLE_P99: f64 = 5.0;

/// A harder incident runs on further seeds if it uses more than this fraction of what an SLO allows.
const NARROW_PASS_RATIO: f64 = 0.7;
const MAX_HARDER_SEEDS: usize = 3;

/// The conditions of one rerun.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Trial {
    pub(super) severity: Severity,
    pub(super) seed: u32,
}

impl Trial {
    pub(super) fn as_written(seed: u32) -> Self {
        Self { severity: Severity::AsWritten, seed }
    }
}

/// How well a candidate meets a target, from worst to best.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Grade {
    Missed,
    /// It passes on every seed, but under no harder trigger.
    AsWritten,
    /// It also passes under a longer or a stronger trigger.
    Lasting,
    /// It passes under every harder trigger that there is.
    Robust,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Mark {
    pub(super) grade: Grade,
    /// A trial that prevents a better grade.
    pub(super) weakness: Trial,
}

/// A candidate with a mark for each target that the search has reached.
#[derive(Clone, Default)]
pub(crate) struct TestedFix {
    pub(crate) candidate: Candidate,
    pub(super) marks: Vec<Mark>,
}

/// A failing design, and the means to test changes of it.
pub(crate) struct Trials<'a> {
    pub(super) goal: &'a Goal<'a>,
    pub(super) reruns: &'a Reruns<'a>,
    pub(super) incident: Incident,
    pub(super) distances: Distances,
    pub(super) restraint: Restraint,
    /// The unchanged design with its defaults.
    pub(super) original: Value,
    /// The unchanged design, on the seeds that are known to matter.
    pub(super) failing: &'a Sample,
    /// The harder forms of the triggers that the planner accepts.
    severities: Vec<Severity>,
}

impl<'a> Trials<'a> {
    pub(crate) fn new(
        goal: &'a Goal<'a>,
        failing: &'a Sample,
        triggers: &[String],
        reruns: &'a Reruns<'a>,
    ) -> Option<Self> {
        let system = System::new(&failing.document).ok()?;
        let incident = Incident::new(&system.scenario, triggers);
        let mut severities = vec![Severity::Stronger, Severity::Longer];
        severities.retain(|severity| {
            let settings = incident.settings(*severity);
            !settings.is_empty()
                && with_settings(&failing.document, &settings)
                    .is_ok_and(|harder| runner::plan(&harder).is_ok())
        });
        let removals = incident.removals();
        let calm = (!removals.is_empty()).then(|| with_settings(&failing.document, &removals).ok());
        let calm = calm.flatten().and_then(|calm| reruns.run(&calm, failing.runs[0].seed));
        let is_healthy = calm.is_some_and(|calm| {
            calm.runs[0].objectives.iter().all(|slo| slo.holds != CheckOutcome::No)
        });
        let distances = Distances::new(&system, &incident);
        let restraint =
            Restraint::new(&system, is_healthy, goal.triggers.as_ref().map(|_| &distances));
        let original = system.expanded_json;
        Some(Self { goal, reruns, incident, distances, restraint, original, failing, severities })
    }

    /// The design as the user wrote it.
    pub(super) fn design(&self) -> &Document {
        &self.failing.document
    }

    pub(super) fn has_harder_trigger(&self) -> bool {
        !self.severities.is_empty()
    }

    /// Runs the design with settings that are no candidate; `None` if it is invalid.
    pub(super) fn run_with(&self, settings: &[(String, Value)], trial: Trial) -> Option<Sample> {
        self.reruns.run(&with_settings(self.design(), settings).ok()?, trial.seed)
    }

    /// True if a changed design meets a target, and not by trading the failure for a worse one.
    pub(super) fn truly_meets(target: &Target<'_>, [before, after]: [&Sample; 2]) -> bool {
        target.gap(&after.runs[0]) <= 0.0 && !hides_failure(&target.check, &before.runs[0], after)
    }

    pub(super) fn meets(&self, target: &Target<'_>, candidate: &Candidate, trial: Trial) -> bool {
        self.run(candidate, trial).is_some_and(|sample| target.gap(&sample.runs[0]) <= 0.0)
    }

    /// The distance of a candidate from a target; `None` if it makes anything else worse.
    pub(super) fn clean_gap(
        &self,
        target: &Target<'_>,
        candidate: &Candidate,
        trial: Trial,
    ) -> Option<f64> {
        let after = self.run(candidate, trial)?;
        self.objection(target, candidate, &after, trial)
            .is_none()
            .then(|| target.gap(&after.runs[0]))
    }

    /// What a candidate's run makes worse, if anything.
    pub(super) fn objection(
        &self,
        target: &Target<'_>,
        candidate: &Candidate,
        after: &Sample,
        trial: Trial,
    ) -> Option<Objection> {
        let hides = || self.gap(target, candidate, after, trial).is_infinite();
        self.added_harm(candidate, after, trial)
            .or_else(|| hides().then_some(Objection::HidesFailure))
            .or_else(|| {
                (!self.broken_checks(after, trial).is_empty()).then_some(Objection::BreaksCheck)
            })
    }

    /// The damaged work or the flood that a candidate adds to the design as written.
    pub(super) fn added_harm(
        &self,
        candidate: &Candidate,
        after: &Sample,
        trial: Trial,
    ) -> Option<Objection> {
        let may_dead_letter =
            candidate.steps.iter().any(|step| step.applies(Cure::DeadLetterQueue));
        let before = (trial.severity == Severity::AsWritten)
            .then(|| self.run(&Candidate::default(), trial))??;
        added_harm(
            &before.runs[0],
            &after.runs[0],
            may_dead_letter,
            trial.seed == self.failing.runs[0].seed,
        )
    }

    /// The design as it is.
    pub(super) fn unchanged(&self) -> TestedFix {
        let mark = |target: &Target<'_>| Mark {
            grade: Grade::Missed,
            weakness: Trial::as_written(target.failing_seed(self.failing)),
        };
        TestedFix {
            candidate: Candidate::default(),
            marks: self.goal.targets.iter().map(mark).collect(),
        }
    }

    /// `None` if the design is invalid.
    pub(super) fn run(&self, candidate: &Candidate, trial: Trial) -> Option<Sample> {
        let design = candidate.apply_to(&self.failing.document)?;
        self.reruns
            .run(&with_settings(&design, &self.incident.settings(trial.severity)).ok()?, trial.seed)
    }

    /// The distance of a candidate's run from a target. It is infinite if the candidate only trades the failure for a worse one.
    pub(super) fn gap(
        &self,
        target: &Target<'_>,
        candidate: &Candidate,
        after: &Sample,
        trial: Trial,
    ) -> f64 {
        let is_honest = trial.severity != Severity::AsWritten
            || candidate.steps.is_empty()
            || self
                .run(&Candidate::default(), trial)
                .is_some_and(|before| !hides_failure(&target.check, &before.runs[0], after));
        if is_honest { target.gap(&after.runs[0]) } else { f64::INFINITY }
    }

    /// The checks that are worse in a run than without the change. Under a harder trigger, only new failures of correctness count.
    pub(super) fn broken_checks(&self, after: &Sample, trial: Trial) -> Vec<Check> {
        let run = &after.runs[0];
        let is_worse_than = |check: &Check, trial| {
            self.run(&Candidate::default(), trial)
                .is_none_or(|before| check.has_regressed(&before.runs[0], run))
        };
        let mut checks = Check::unmet_in(after);
        checks.retain(|check| {
            let fails = check.outcome(run) == Some(CheckOutcome::No);
            let counts = match trial.severity {
                Severity::AsWritten => fails || check.slo_index.is_some(),
                Severity::Longer | Severity::Stronger => fails && check.is_about_data(),
            };
            counts
                && is_worse_than(check, Trial::as_written(trial.seed))
                && is_worse_than(check, trial)
        });
        checks
    }

    /// Marks the first `target_count` targets; `None` if the candidate is unsound, or passes without a margin.
    pub(super) fn test(&self, candidate: &Candidate, target_count: usize) -> Option<TestedFix> {
        let [_, sample] = self.run_if_sound(candidate)?;
        let targets = &self.goal.targets[..target_count];
        let marks = targets.iter().map(|target| self.mark(target, candidate, &sample));
        let marks = marks.collect::<Option<Vec<_>>>()?;
        let [raised, _] = self.restraint.without_margins(candidate);
        let has_margin = |target: &Target<'_>| {
            let tight = with_settings(&sample.document, &raised).ok();
            let run =
                tight.and_then(|tight| self.reruns.run(&tight, target.failing_seed(self.failing)));
            run.is_none_or(|run| target.gap(&run.runs[0]) <= 0.0)
        };
        let mut met = targets.iter().zip(&marks).filter(|(_, mark)| mark.grade > Grade::Missed);
        (raised.is_empty() || met.all(|(target, _)| has_margin(target)))
            .then(|| TestedFix { candidate: candidate.clone(), marks })
    }

    /// The runs without and with a candidate, on all seeds; `None` if it is invalid, gives up a guarantee, or comes close to harming normal operation.
    pub(super) fn run_if_sound(&self, candidate: &Candidate) -> Option<[Sample; 2]> {
        let design = candidate.apply_to(&self.failing.document)?;
        let [_, lowered] = self.restraint.without_margins(candidate);
        let tight =
            with_settings(&design, &lowered).ok().filter(|tight| runner::plan(tight).is_ok());
        if count_missing_guarantees(&design)? > count_missing_guarantees(&self.failing.document)?
            || self.restraint.outlasts_caller(candidate)
            || candidate.may_refuse() && self.harms_healthy_run(tight.as_ref().unwrap_or(&design))
        {
            return None;
        }
        let run = |design| self.reruns.simulator.run_all_seeds(design).ok();
        Some([run(&self.failing.document)?, run(&design)?])
    }

    /// True if a design serves fewer requests than the original when no trigger is active.
    fn harms_healthy_run(&self, design: &Document) -> bool {
        let removals = self.incident.removals();
        let goodput = |document: &Document| {
            let sample = self
                .reruns
                .run(&with_settings(document, &removals).ok()?, self.failing.runs[0].seed)?;
            Some(sample.runs[0].metric_or_zero("goodput"))
        };
        goodput(design)
            .zip(goodput(&self.failing.document))
            .is_some_and(|(new, old)| new < MIN_HEALTHY_GOODPUT_KEPT * old)
    }

    fn mark(&self, target: &Target<'_>, candidate: &Candidate, sample: &Sample) -> Option<Mark> {
        let missed = |weakness| Some(Mark { grade: Grade::Missed, weakness });
        let first_seed = target.failing_seed(self.failing);
        let other_seeds = sample.runs.iter().map(|run| run.seed).filter(|seed| *seed != first_seed);
        let seeds: Vec<_> = [first_seed].into_iter().chain(other_seeds).collect();
        for trial in seeds.iter().copied().map(Trial::as_written) {
            let after = sample.on_seed(trial.seed);
            if target.gap(&after.runs[0]) > 0.0
                || self.objection(target, candidate, &after, trial).is_some()
            {
                return missed(trial);
            }
        }
        let first = Trial::as_written(first_seed);
        let is_about_data = needs_guarantee(&target.check);
        let fails =
            |sample: &Sample| target.check.outcome(&sample.runs[0]) == Some(CheckOutcome::No);
        // Timing and capacity only make an anomaly rare.
        if is_about_data && fails(&self.run(&candidate.guarantees(), first)?) {
            return missed(first);
        }
        let mut weaknesses = Vec::new();
        for severity in self.severities.iter().filter(|_| target.is_check()) {
            for seed in seeds.iter().take(MAX_HARDER_SEEDS) {
                let trial = Trial { severity: *severity, seed: *seed };
                let after = self.run(candidate, trial)?;
                if is_about_data && fails(&after) || !self.broken_checks(&after, trial).is_empty() {
                    return missed(trial);
                }
                let is_met = target.gap(&after.runs[0]) <= 0.0;
                weaknesses.extend((!is_met).then_some(trial));
                if !is_met || !passes_narrowly(&target.check, &after.runs[0]) {
                    break;
                }
            }
        }
        let grade = match weaknesses.len() {
            0 => Grade::Robust,
            count if count < self.severities.len() => Grade::Lasting,
            _ => Grade::AsWritten,
        };
        Some(Mark { grade, weakness: weaknesses.pop().unwrap_or(first) })
    }
}

fn passes_narrowly(check: &Check, run: &Run) -> bool {
    let Slo::Metric { id, comparison, bound } = &check.goal else {
        return false;
    };
    let value = run.metric_or_zero(id);
    match (comparison, run.metric(id).map(|metric| metric.unit)) {
        (Comparison::AtMost, _) => value > NARROW_PASS_RATIO * bound,
        (Comparison::AtLeast, Some(Unit::Share)) => 1.0 - value > NARROW_PASS_RATIO * (1.0 - bound),
        (Comparison::AtLeast, _) => NARROW_PASS_RATIO * value < *bound,
    }
}

/// True if a check looks better only because users wait out the fault, or because requests fail, which lowers latency and avoids anomalies.
fn hides_failure(check: &Check, before: &Run, sample: &Sample) -> bool {
    let after = &*sample.runs[0];
    let is_within_slo = |metric: &str| {
        let mut slos = sample.plan.goals.iter().zip(&after.objectives);
        slos.any(|((_, goal), result)| {
            matches!(goal, Slo::Metric { id, .. } if id == metric)
                && result.holds == CheckOutcome::Yes
        })
    };
    let max_p99 = MAX_ACCEPTABLE_P99.max(2.0 * before.metric_or_zero("p99"));
    let waits =
        !check.is_about_data() && !is_within_slo("p99") && after.metric_or_zero("p99") > max_p99;
    let is_for_latency = Family::of(check.id()) == Family::Latency;
    let own_requests =
        check.id().split_once(' ').map(|(_, of_type)| format!("availability {of_type}"));
    let id = own_requests
        .filter(|id| after.metric(id).is_some())
        .unwrap_or_else(|| "availability".to_owned());
    let [old, new] = [before, after].map(|run| run.metric_or_zero(&id));
    let refuses = if is_for_latency {
        let still_fails = 1.0 - new > MAX_FAIL_FAST_RATIO.max(MIN_AVAILABILITY_KEPT * (1.0 - old));
        new < old - MAX_AVAILABILITY_LOSS || still_fails && abandoned_attempts(after) > 0
    } else if check.is_about_data() {
        new < MIN_AVAILABILITY_KEPT_FOR_DATA * old
    } else {
        new < MIN_AVAILABILITY_KEPT * old
    };
    waits || refuses && !is_within_slo(&id)
}

/// Counts the guarantees, such as durability, that the nodes lack. A fix must not raise this count, even if no fault in the scenario would expose the
/// loss.
fn count_missing_guarantees(document: &Document) -> Option<usize> {
    let scenario = document.scenario().ok()?;
    Some(scenario.nodes.values().map(|node| node_kinds::of(node).weaknesses().len()).sum())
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
