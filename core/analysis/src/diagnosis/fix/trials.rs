//! Grades a candidate by its reruns: on every seed, and with harder triggers.

use std::cell::RefCell;

use netsplit_base::result_names::split_metric_id;
use netsplit_base::summary::CheckOutcome;
use netsplit_base::unit::Unit;
use netsplit_engine::plan::{Comparison, Slo};
use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::cause::Family;
use netsplit_scenario::evaluation::harm_list::Victim;
use netsplit_scenario::scenario::Document;
use netsplit_scenario::sentence::{Quantity, Sentence};
use netsplit_scenario::{node_kinds, runner, sentence};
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
use crate::weak_points::cost_in_rows;

/// Without an SLO on availability, a fix must keep this fraction of it. A cure of correctness may lose more, for example to aborted transactions.
const MIN_AVAILABILITY_KEPT: f64 = 0.9;
const MIN_AVAILABILITY_KEPT_FOR_DATA: f64 = 0.5;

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
    pub(super) failing: Sample,
    /// The harder forms of the triggers that the planner accepts.
    severities: Vec<Severity>,
    /// The results of [`Self::cost_in_table`].
    table_costs: RefCell<Vec<(Candidate, Option<Sentence>)>>,
}

impl<'a> Trials<'a> {
    pub(crate) async fn new(
        goal: &'a Goal<'a>,
        failing: &Sample,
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
        let calm = if incident.has_trigger() {
            reruns.run_with(&failing.document, &incident.removals(), failing.runs[0].seed).await
        } else {
            None
        };
        let is_healthy = calm.is_some_and(|calm| {
            calm.runs[0].objectives.iter().all(|slo| slo.holds != CheckOutcome::No)
        });
        let distances = Distances::new(&system, &incident);
        let restraint =
            Restraint::new(&system, is_healthy, goal.triggers.as_ref().map(|_| &distances));
        let (original, failing) = (system.expanded_json, failing.clone());
        Some(Self {
            goal,
            reruns,
            incident,
            distances,
            restraint,
            original,
            failing,
            severities,
            table_costs: RefCell::default(),
        })
    }

    /// The design as the user wrote it.
    pub(super) fn design(&self) -> &Document {
        &self.failing.document
    }

    pub(super) fn has_harder_trigger(&self) -> bool {
        !self.severities.is_empty()
    }

    /// Runs the design with settings that are no candidate; `None` if it is invalid.
    pub(super) async fn run_with(
        &self,
        settings: &[(String, Value)],
        trial: Trial,
    ) -> Option<Sample> {
        self.reruns.run_with(self.design(), settings, trial.seed).await
    }

    pub(super) async fn meets(
        &self,
        target: &Target<'_>,
        candidate: &Candidate,
        trial: Trial,
    ) -> bool {
        self.run(candidate, trial).await.is_some_and(|sample| target.gap(&sample.runs[0]) <= 0.0)
    }

    /// The distance of a candidate from a target; `None` if it makes anything else worse.
    pub(super) async fn clean_gap(
        &self,
        target: &Target<'_>,
        candidate: &Candidate,
        trial: Trial,
    ) -> Option<f64> {
        let after = self.run(candidate, trial).await?;
        self.objection(target, candidate, &after, trial)
            .await
            .is_none()
            .then(|| target.gap(&after.runs[0]))
    }

    /// What a candidate's run makes worse, if anything.
    pub(super) async fn objection(
        &self,
        target: &Target<'_>,
        candidate: &Candidate,
        after: &Sample,
        trial: Trial,
    ) -> Option<Objection> {
        if let Some(harm) = self.added_harm(candidate, after, trial).await {
            Some(harm)
        } else if self.gap(target, candidate, after, trial).await.is_infinite() {
            Some(Objection::HidesFailure)
        } else {
            let broken = self.broken_checks(after, trial).await.into_iter().next()?;
            Some(Objection::Breaks(broken.name))
        }
    }

    /// The damaged work or the flood that a candidate adds to the design as written.
    pub(super) async fn added_harm(
        &self,
        candidate: &Candidate,
        after: &Sample,
        trial: Trial,
    ) -> Option<Objection> {
        let may_dead_letter = candidate.applies(Cure::DeadLetterQueue);
        (trial.severity == Severity::AsWritten).then_some(())?;
        let before = self.run_unchanged(trial).await?;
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
            weakness: Trial::as_written(target.failing_seed(&self.failing)),
        };
        TestedFix {
            candidate: Candidate::default(),
            marks: self.goal.targets.iter().map(mark).collect(),
        }
    }

    /// `None` if the design is invalid.
    pub(super) async fn run(&self, candidate: &Candidate, trial: Trial) -> Option<Sample> {
        self.reruns.run(&self.scenario(candidate, trial.severity)?, trial.seed).await
    }

    pub(super) async fn run_unchanged(&self, trial: Trial) -> Option<Sample> {
        self.run(&Candidate::default(), trial).await
    }

    fn scenario(&self, candidate: &Candidate, severity: Severity) -> Option<Document> {
        let design = candidate.apply_to(&self.failing.document)?;
        with_settings(&design, &self.incident.settings(severity)).ok()
    }

    /// Runs the next candidate, and those that may follow it on idle cores.
    pub(super) async fn prefetch(&self, candidates: impl Iterator<Item = Candidate>, trial: Trial) {
        let mut designs = candidates.filter_map(|it| self.scenario(&it, trial.severity));
        self.reruns.simulator.prefetch(&mut designs, trial.seed).await;
    }

    /// The distance of a candidate's run from a target. It is infinite if the candidate only trades the failure for a worse one.
    pub(super) async fn gap(
        &self,
        target: &Target<'_>,
        candidate: &Candidate,
        after: &Sample,
        trial: Trial,
    ) -> f64 {
        let is_honest = trial.severity != Severity::AsWritten
            || candidate.steps.is_empty()
            || self
                .run_unchanged(trial)
                .await
                .is_some_and(|before| !hides_failure(&target.check, &before.runs[0], after));
        if is_honest { target.gap(&after.runs[0]) } else { f64::INFINITY }
    }

    /// The checks that are worse in a run than without the change. Under a harder trigger, only new failures of correctness count.
    pub(super) async fn broken_checks(&self, after: &Sample, trial: Trial) -> Vec<Check> {
        let run = &after.runs[0];
        let is_worse_than = async |check: &Check, trial| {
            let before = self.run_unchanged(trial).await;
            before.is_none_or(|before| check.has_regressed(&before.runs[0], run))
        };
        let mut broken = Vec::new();
        for check in Check::unmet_in(after) {
            let fails = check.outcome(run) == Some(CheckOutcome::No);
            let counts = match trial.severity {
                Severity::AsWritten => fails || check.slo_index.is_some(),
                Severity::Longer | Severity::Stronger => fails && check.is_about_data(),
            };
            if counts
                && is_worse_than(&check, Trial::as_written(trial.seed)).await
                && is_worse_than(&check, trial).await
            {
                broken.push(check);
            }
        }
        broken
    }

    /// Marks the first `target_count` targets; `None` if the candidate is unsound, or passes without a margin.
    pub(super) async fn test(
        &self,
        candidate: &Candidate,
        target_count: usize,
    ) -> Option<TestedFix> {
        let [_, sample] = Box::pin(self.run_if_sound(candidate)).await?;
        let targets = &self.goal.targets[..target_count];
        let mut marks = Vec::new();
        for target in targets {
            marks.push(Box::pin(self.mark(target, candidate, &sample)).await?);
        }
        let [raised, _] = self.restraint.without_margins(candidate);
        for (target, mark) in targets.iter().zip(&marks) {
            if mark.grade > Grade::Missed && !raised.is_empty() {
                let seed = target.failing_seed(&self.failing);
                let tight = self.reruns.run_with(&sample.document, &raised, seed).await;
                tight.is_none_or(|run| target.gap(&run.runs[0]) <= 0.0).then_some(())?;
            }
        }
        Some(TestedFix { candidate: candidate.clone(), marks })
    }

    /// The runs without and with a candidate, on all seeds; `None` if it is invalid or has a flaw.
    pub(super) async fn run_if_sound(&self, candidate: &Candidate) -> Option<[Sample; 2]> {
        let design = candidate.apply_to(self.design())?;
        self.flaw(candidate, &design).await.is_none().then_some(())?;
        let simulator = self.reruns.simulator;
        let before = simulator.run_all_seeds(self.design()).await.ok()?;
        Some([before, simulator.run_all_seeds(&design).await.ok()?])
    }

    /// What is wrong with `design`, which has the candidate, whatever the incident. It is a clause that follows "but".
    async fn flaw(&self, candidate: &Candidate, design: &Document) -> Option<Sentence> {
        if count_missing_guarantees(design) > count_missing_guarantees(self.design()) {
            Some("it gives up a guarantee on data".into())
        } else if self.restraint.outlasts_caller(candidate) {
            Some("a call then outlasts the timeout of its caller".into())
        } else {
            self.harm_without_incident(candidate, design).await
        }
    }

    /// The work that a candidate fails when there is no incident, or nearly does. The price of a guarantee, such as an aborted transaction, is only a cost.
    async fn harm_without_incident(
        &self,
        candidate: &Candidate,
        design: &Document,
    ) -> Option<Sentence> {
        let guarantees = candidate.guarantees();
        if guarantees == *candidate {
            return None;
        }
        let [_, lowered] = self.restraint.without_margins(candidate);
        let tight = with_settings(design, &lowered).ok().filter(|it| runner::plan(it).is_ok());
        let (seed, removals) = (self.failing.runs[0].seed, self.incident.removals());
        let calm = async |design: &Document| self.reruns.run_with(design, &removals, seed).await;
        let base = guarantees.apply_to(self.design())?;
        let before = calm(&base).await?;
        let failed =
            async |design: &Document| failed_work(&before, &calm(design).await?).into_iter().next();
        if let Some(victim) = failed(tight.as_ref().unwrap_or(design)).await {
            let fails = failed(design).await.is_some();
            let verb = if fails { "then fail" } else { "then come close to failing" };
            return Some(sentence![work_noun(&victim), verb, "even without an incident"]);
        }
        // Work that arrives only during the incident has no calm run to vouch for it.
        let unchanged = self.reruns.run(&base, seed).await?;
        let mut victims = failed_work(&unchanged, &self.reruns.run(design, seed).await?);
        let after = calm(design).await?;
        let flows = &after.runs[0].harms().flows;
        victims.retain(|victim| {
            flows.get(victim).is_none_or(|it| it.work.iter().all(|work| work.has_failed))
        });
        Some(sentence!["more", work_noun(victims.first()?), "then fail"])
    }

    /// What a candidate makes worse when a node that it changes crashes, hangs or is slow.
    pub(super) async fn cost_in_table(&self, candidate: &Candidate) -> Option<Sentence> {
        if let Some((_, cost)) = self.table_costs.borrow().iter().find(|it| it.0 == *candidate) {
            return cost.clone();
        }
        let designs = [self.design(), &candidate.apply_to(self.design())?];
        let seed = self.failing.runs[0].seed;
        let cost = cost_in_rows(designs, &candidate.nodes(), seed, self.reruns.simulator).await;
        self.table_costs.borrow_mut().push((candidate.clone(), cost.clone()));
        cost
    }

    /// Why a candidate that meets the target at `index` in its first trial is no fix, as a clause that follows "but".
    pub(super) async fn refusal(&self, index: usize, candidate: &Candidate) -> Option<Sentence> {
        let target = &self.goal.targets[index];
        let objection = async |trial| {
            let after = self.run(candidate, trial).await?;
            Some(sentence![
                "only by",
                self.objection(target, candidate, &after, trial).await?.words()
            ])
        };
        let first = Trial::as_written(target.failing_seed(&self.failing));
        if let Some(reason) = self.flaw(candidate, &candidate.apply_to(self.design())?).await {
            return Some(reason);
        }
        if let Some(reason) = objection(first).await {
            return Some(reason);
        }
        if candidate.nodes().len() > self.restraint.max_nodes {
            return Some("it changes more than two nodes".into());
        }
        let Some(tested) = self.test(candidate, index + 1).await else {
            return Some("it would fail with a quarter less time".into());
        };
        let Mark { grade, weakness } = tested.marks[index];
        Some(match weakness.severity {
            _ if grade > Grade::Missed => "it undoes the fix of another SLO".into(),
            Severity::Longer | Severity::Stronger => {
                sentence!["a check on data then fails", weakness.severity.condition()]
            }
            Severity::AsWritten if !self.meets(target, candidate, weakness).await => {
                sentence!["not on seed", Quantity::number(weakness.seed.into())]
            }
            Severity::AsWritten => {
                objection(weakness).await.unwrap_or("only by lucky timing".into())
            }
        })
    }

    async fn mark(
        &self,
        target: &Target<'_>,
        candidate: &Candidate,
        sample: &Sample,
    ) -> Option<Mark> {
        let missed = |weakness| Some(Mark { grade: Grade::Missed, weakness });
        let first_seed = target.failing_seed(&self.failing);
        let other_seeds = sample.runs.iter().map(|run| run.seed).filter(|seed| *seed != first_seed);
        let seeds: Vec<_> = [first_seed].into_iter().chain(other_seeds).collect();
        for trial in seeds.iter().copied().map(Trial::as_written) {
            let after = sample.on_seed(trial.seed);
            if target.gap(&after.runs[0]) > 0.0
                || self.objection(target, candidate, &after, trial).await.is_some()
            {
                return missed(trial);
            }
        }
        let first = Trial::as_written(first_seed);
        let is_about_data = needs_guarantee(&target.check);
        let fails =
            |sample: &Sample| target.check.outcome(&sample.runs[0]) == Some(CheckOutcome::No);
        // Timing and capacity only make an anomaly rare.
        if is_about_data && fails(&self.run(&candidate.guarantees(), first).await?) {
            return missed(first);
        }
        let mut weaknesses = Vec::new();
        let severities = self.severities.iter().filter(|_| target.is_check());
        let mut harder = severities.clone().filter_map(|it| self.scenario(candidate, *it));
        self.reruns.simulator.prefetch(&mut harder, first_seed).await;
        for severity in severities {
            for seed in seeds.iter().take(MAX_HARDER_SEEDS) {
                let trial = Trial { severity: *severity, seed: *seed };
                let after = self.run(candidate, trial).await?;
                if is_about_data && fails(&after)
                    || !self.broken_checks(&after, trial).await.is_empty()
                {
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

fn failed_work(before: &Sample, after: &Sample) -> Vec<Victim> {
    let ratio = |sample: &Sample, victim: &Victim| {
        sample.runs[0].harms().flows.get(victim).map_or(0.0, |flow| {
            flow.work.iter().filter(|it| it.has_failed).count() as f64 / flow.work.len() as f64
        })
    };
    after.runs[0]
        .harms()
        .flows
        .keys()
        .filter(|victim| ratio(after, victim) > ratio(before, victim) + 0.01)
        .cloned()
        .collect()
}

fn work_noun(victim: &Victim) -> Sentence {
    match victim {
        Victim::Requests(name) => Sentence::of_request_type("requests", name.as_deref()),
        _ => "events".into(),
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
    let of_own_requests = |metric: &str| {
        let id = split_metric_id(check.id()).1.map(|kind| format!("{metric} of {kind}"));
        id.filter(|id| after.metric(id).is_some()).unwrap_or_else(|| metric.to_owned())
    };
    let [p99, id] = ["p99", "availability"].map(of_own_requests);
    let max_p99 = MAX_ACCEPTABLE_P99.max(2.0 * before.metric_or_zero(&p99));
    let waits =
        !check.is_about_data() && !is_within_slo(&p99) && after.metric_or_zero(&p99) > max_p99;
    let is_for_latency = Family::of(check.id()) == Family::Latency;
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
