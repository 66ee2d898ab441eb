//! An objective or verdict under diagnosis, and how far a run is from passing it.

use super::answer::Answer;
use super::failure::Failure;
use crate::guidance::simulator::{Sample, check_results};
use netsplit_base::caveat::CaveatCode;
use netsplit_base::result_names::split_metric_id;
use netsplit_base::summary::{CheckOutcome, Metric, Summary};
use netsplit_base::unit::Unit;
use netsplit_engine::plan::{Comparison, Plan, Slo};
use netsplit_scenario::cause::{Family, Harm};
use netsplit_scenario::censoring::bound_prefix;
use netsplit_scenario::results::Declaration;
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::{Quantity, Sentence};

/// The distance from passing that is assigned to a run without a value to compare with the threshold.
const UNMEASURED_GAP: f64 = f64::MAX;

/// A metric is clearly better if this fraction of its harm is gone, or the smaller fraction if its SLO then passes.
const CLEAR_GAIN: f64 = 0.2;
const CLEAR_GAIN_WITH_PASS: f64 = 0.05;

/// An objective or a verdict.
pub(super) struct Check {
    /// The objective as written, or the id of the verdict.
    pub(super) name: String,
    /// The index among the SLOs; `None` for a verdict.
    pub(super) slo_index: Option<usize>,
    pub(super) goal: Slo,
}

impl Check {
    pub(super) fn of_slo(plan: &Plan, index: usize) -> Self {
        let (name, goal) = plan.goals[index].clone();
        Self { name, slo_index: Some(index), goal }
    }

    /// Returns the checks that fail or are inconclusive in at least one run of the sample, with SLOs first.
    pub(super) fn unmet_in(sample: &Sample) -> Vec<Self> {
        let mut unmet_checks: Vec<Self> = Vec::new();
        let goals = &sample.plan.goals;
        // Truncation makes every verdict inconclusive, so report only one inconclusive check.
        let is_redundant = |holds, unmet: &[Self]| {
            holds == CheckOutcome::Undecided && sample.is_truncated() && !unmet.is_empty()
        };
        for (name, holds, _) in sample.runs.iter().flat_map(|run| check_results(run)) {
            let slo_index = goals.iter().position(|(want, _)| want == name);
            let is_listed = unmet_checks.iter().any(|check| check.name == name);
            if holds == CheckOutcome::Yes
                || is_listed
                || slo_index.is_none() && is_redundant(holds, &unmet_checks)
            {
                continue;
            }
            let verdict = || Slo::Verdict(name.to_owned());
            unmet_checks.push(Self {
                name: name.to_owned(),
                slo_index,
                goal: slo_index.map_or_else(verdict, |index| goals[index].1.clone()),
            });
        }
        unmet_checks.sort_by_key(|check| check.slo_index.unwrap_or(usize::MAX));
        unmet_checks
    }

    /// The id of the checked metric or verdict.
    pub(super) fn id(&self) -> &str {
        let (Slo::Metric { id, .. } | Slo::Verdict(id)) = &self.goal;
        id
    }

    /// The same check, but on the mean for a latency. A small harm adds to the mean, and may leave a percentile as it is.
    pub(super) fn additive(&self) -> Self {
        let mut goal = self.goal.clone();
        if let Slo::Metric { id, .. } = &mut goal
            && Family::of(id) == Family::Latency
        {
            *id = split_metric_id(id)
                .1
                .map_or_else(|| "mean".to_owned(), |kind| format!("mean of {kind}"));
        }
        Self { name: self.name.clone(), slo_index: self.slo_index, goal }
    }

    /// True if the check concerns data correctness rather than serving requests.
    pub(super) fn is_about_data(&self) -> bool {
        Declaration::of(self.id()).is_some_and(Declaration::checks_correctness)
    }

    /// True if the run meets the SLO but leaves a part of the scenario untested, which no fix is meant to change.
    pub(super) fn is_untested(&self, run: &Summary) -> bool {
        run.has_warning(&self.name, CaveatCode::NotExercised)
    }

    /// The outcome as a fix is judged: an SLO that is only untested counts as passed.
    pub(super) fn outcome(&self, run: &Summary) -> Option<CheckOutcome> {
        self.reported_outcome(run)
            .map(|it| if self.is_untested(run) { CheckOutcome::Yes } else { it })
    }

    fn reported_outcome(&self, run: &Summary) -> Option<CheckOutcome> {
        let check = check_results(run).find(|(name, ..)| *name == self.name);
        check.map(|(_, holds, _)| holds)
    }

    /// True if `run` is clearly better than `other`, in which the check does not pass.
    pub(super) fn is_clearly_better(&self, run: &Summary, other: &Summary) -> bool {
        if run.truncated.is_some() {
            return false;
        }
        let outcome = self.outcome(run);
        match self.gain(run, other) {
            Some(gain) if outcome == Some(CheckOutcome::Yes) => gain >= CLEAR_GAIN_WITH_PASS,
            Some(gain) => gain >= CLEAR_GAIN,
            None if self.outcome(other) == Some(CheckOutcome::No) => {
                // Without any fault, a verdict on resilience has nothing to check, however bad the run still is.
                let is_vacuous = outcome != Some(CheckOutcome::Yes)
                    && Family::of(self.id()) == Family::Resilience;
                outcome != Some(CheckOutcome::No) && (!is_vacuous || serves_better(run, other))
            }
            None => outcome == Some(CheckOutcome::Yes),
        }
    }

    /// The fraction of the metric's harm in `other` that is gone in `run`; `None` for a verdict or a missing value.
    pub(super) fn gain(&self, run: &Summary, other: &Summary) -> Option<f64> {
        let Slo::Metric { id, comparison, .. } = &self.goal else {
            return None;
        };
        let metric = other.metric(id)?;
        let old = metric.value?;
        let new = run.metric(id)?.value?;
        Some(match (comparison, metric.unit) {
            (Comparison::AtLeast, Unit::Share) => (new - old) / (1.0 - old),
            (Comparison::AtLeast, _) => (new - old) / new,
            (Comparison::AtMost, _) => (old - new) / old,
        })
    }

    /// True if this check is worse in `after` than in `before`: it no longer passes, newly fails, or fails by clearly more.
    pub(super) fn has_regressed(&self, before: &Summary, after: &Summary) -> bool {
        match (self.outcome(before), self.outcome(after)) {
            (_, Some(CheckOutcome::Yes) | None)
            | (Some(CheckOutcome::Undecided) | None, Some(CheckOutcome::Undecided)) => false,
            (Some(CheckOutcome::No), _) => {
                self.gain(before, after).is_some_and(|gain| gain >= CLEAR_GAIN)
            }
            _ => true,
        }
    }

    /// The check's result in a run, as a clause such as "the p99 latency is 48.0 ms".
    pub(super) fn result_clause(&self, run: &Summary) -> Sentence {
        run.metric(self.id()).and_then(metric_clause).unwrap_or_else(|| {
            let passes = self.outcome(run) == Some(CheckOutcome::Yes);
            let subject = match (run.metric(self.id()), run.verdict(self.id())) {
                (Some(_), _) | (None, None) => "the SLO".into(),
                (None, Some(verdict)) => Sentence::check(&verdict.id, &verdict.name),
            };
            sentence![subject, if passes { "passes" } else { "does not fail" }]
        })
    }

    /// The distance of a run from passing: 0 if it passes.
    pub(super) fn gap_to_passing(&self, run: &Summary) -> f64 {
        match (&self.goal, self.outcome(run)) {
            (_, Some(CheckOutcome::Yes)) => 0.0,
            (Slo::Metric { id, bound, .. }, Some(CheckOutcome::No)) => {
                let value = run.metric(id).and_then(|metric| metric.value);
                value.map_or(UNMEASURED_GAP, |value| (value - bound).abs().max(f64::MIN_POSITIVE))
            }
            (Slo::Verdict(id), Some(CheckOutcome::No)) => {
                let size = Harm::metric_of_verdict(id).and_then(|metric| run.metric(metric)?.value);
                size.map_or(UNMEASURED_GAP, |size| size.max(f64::EPSILON))
            }
            _ => UNMEASURED_GAP,
        }
    }

    /// Describes the failure on `seed`. The caller adds the causes and the fix.
    pub(super) fn describe_failure(&self, sample: &Sample, seed: u32) -> Failure {
        let name = &self.name;
        let run = sample.run(seed);
        let check = check_results(run).find(|(check_name, ..)| check_name == name);
        let (_, holds, message) = check.unwrap_or((
            name,
            CheckOutcome::Undecided,
            "This SLO or verdict was not evaluated",
        ));
        let (rule, verb) = match (holds, self.slo_index) {
            (CheckOutcome::No, Some(_)) => ("slo-failed", "failed"),
            (CheckOutcome::No, None) => ("verdict-failed", "failed"),
            (CheckOutcome::Undecided | CheckOutcome::Yes, _) => {
                ("inconclusive", "was inconclusive")
            }
        };
        let truncation = run.truncated.as_deref().filter(|_| holds != CheckOutcome::No);
        let message = truncation.unwrap_or(message).trim_end_matches('.');
        let outcomes = sample.runs.iter().map(|run| self.reported_outcome(run));
        let same_outcomes =
            outcomes.filter(|other| other.unwrap_or(CheckOutcome::Undecided) == holds);
        let count = same_outcomes.count();
        let seeds = sample.runs.len();
        let path = match self.slo_index {
            Some(index) => format!("objectives.{index}"),
            None => format!("verdicts.{name}"),
        };
        Failure {
            rule,
            path,
            check: name.clone(),
            holds,
            problem: format!(
                "\"{name}\" {verb} on {count} of {seeds} seeds. Seed {seed}: {message}"
            ),
            answer: Answer { slo: Some(name.clone()), ..Answer::default() },
            cure: None,
            mitigation: None,
            no_cure: None,
        }
    }
}

/// The clause for the value of a metric; `None` if it has none.
pub(super) fn metric_clause(metric: &Metric) -> Option<Sentence> {
    let value = metric.value?;
    if let (("availability", kind @ Some(_)), 1.0) = (split_metric_id(&metric.id), value) {
        return Some(sentence!["no", Sentence::of_request_type("request", kind), "fails"]);
    }
    let bound = bound_prefix(metric.is_lower_bound).trim_end();
    Some(sentence![Sentence::metric(metric), "is", bound, Quantity::measured(metric.unit, value)])
}

/// True if `run` has clearly fewer failures, or clearly less of another harm to its users, than `other`.
fn serves_better(run: &Summary, other: &Summary) -> bool {
    let harms = [Harm::Failures, Harm::Fallbacks, Harm::Leaderless, Harm::Backlog];
    harms.into_iter().filter_map(Harm::metric).chain(["p99"]).any(|id| {
        let [new, old] = [run, other].map(|run| {
            let value = run.metric(id)?.value?;
            Some(if Harm::of(id) == Some(Harm::Failures) { 1.0 - value } else { value })
        });
        new.zip(old).is_some_and(|(new, old)| new < (1.0 - CLEAR_GAIN) * old)
    })
}
