//! An objective or verdict under diagnosis, and how far a run is from passing it.

use netsplit_base::summary::{Holds, Summary};
use netsplit_base::unit::Unit;
use netsplit_engine::plan::Goal;

use super::Failure;
use crate::guidance::effect::is_anomaly;
use crate::guidance::simulator::{Sample, checks};

/// Verdicts about serving requests. The others are about data.
const SERVICE_VERDICTS: [&str; 3] = ["recovers", "contained", "no-crash-loop"];

/// The gap of a run that has no value to compare with the bound.
const UNMEASURED: f64 = f64::MAX;

/// An objective or a verdict.
pub(super) struct Check {
    /// The objective as written, or the id of the verdict.
    pub(super) name: String,
    /// The index among the SLOs; `None` for a verdict.
    pub(super) objective: Option<usize>,
    goal: Goal,
}

impl Check {
    /// The checks that some run of a sample does not pass, objectives first.
    pub(super) fn not_passed(sample: &Sample) -> Vec<Self> {
        let mut unmet: Vec<Self> = Vec::new();
        let goals = &sample.plan.goals;
        // Truncation leaves every verdict open. One inconclusive check is enough to say so.
        let is_implied = |holds, unmet: &[Self]| {
            holds == Holds::Undecided && sample.is_truncated() && !unmet.is_empty()
        };
        for (name, holds, _) in sample.runs.iter().flat_map(|run| checks(run)) {
            let objective = goals.iter().position(|(want, _)| want == name);
            let is_known = unmet.iter().any(|check| check.name == name);
            if holds == Holds::Yes || is_known || objective.is_none() && is_implied(holds, &unmet) {
                continue;
            }
            let verdict = || Goal::Verdict(name.to_owned());
            unmet.push(Self {
                name: name.to_owned(),
                objective,
                goal: objective.map_or_else(verdict, |index| goals[index].1.clone()),
            });
        }
        unmet.sort_by_key(|check| check.objective.unwrap_or(usize::MAX));
        unmet
    }

    /// A placeholder check for a degradation that violates no SLO.
    pub(super) fn unstated() -> Self {
        Self {
            name: String::new(),
            objective: None,
            goal: Goal::Verdict("contained".to_owned()),
        }
    }

    /// The id of the checked metric or verdict.
    pub(super) fn id(&self) -> &str {
        let (Goal::Metric { id, .. } | Goal::Verdict(id)) = &self.goal;
        id
    }

    /// True if the check concerns data correctness rather than serving requests.
    pub(super) fn is_about_data(&self) -> bool {
        match &self.goal {
            Goal::Metric { id, .. } => is_anomaly(id),
            Goal::Verdict(id) => !SERVICE_VERDICTS.contains(&id.as_str()),
        }
    }

    /// The threshold in seconds, if the check limits a duration.
    pub(super) fn time_limit(&self, run: &Summary) -> Option<f64> {
        let Goal::Metric { id, bound, .. } = &self.goal else {
            return None;
        };
        (run.metric(id)?.unit == Unit::Seconds).then_some(*bound)
    }

    pub(super) fn outcome(&self, run: &Summary) -> Option<Holds> {
        let check = checks(run).find(|(name, ..)| *name == self.name);
        check.map(|(_, holds, _)| holds)
    }

    /// The distance of a run from passing: 0 if it passes.
    pub(super) fn gap(&self, run: &Summary) -> f64 {
        match (&self.goal, self.outcome(run)) {
            (_, Some(Holds::Yes)) => 0.0,
            (Goal::Metric { id, bound, .. }, Some(Holds::No)) => {
                let value = run.metric(id).and_then(|metric| metric.value);
                value.map_or(UNMEASURED, |value| {
                    (value - bound).abs().max(f64::MIN_POSITIVE)
                })
            }
            _ => UNMEASURED,
        }
    }

    /// The first seed on which the check fails, or else the first on which it is inconclusive.
    pub(super) fn first_miss(&self, sample: &Sample) -> Option<u32> {
        let outcomes = || sample.runs.iter().map(|run| self.outcome(run));
        let failed = outcomes().position(|holds| holds == Some(Holds::No));
        let missed = failed.or_else(|| outcomes().position(|holds| holds != Some(Holds::Yes)));
        missed.map(|index| index as u32 + 1)
    }

    /// The failure, as seen on `seed`, without causes or cure.
    pub(super) fn failure(&self, sample: &Sample, seed: u32) -> Failure {
        let (name, run) = (&self.name, &sample.runs[seed as usize - 1]);
        let check = checks(run).find(|(known, ..)| known == name);
        let (_, holds, says) = check.unwrap_or((
            name,
            Holds::Undecided,
            "This SLO or verdict was not evaluated",
        ));
        let (rule, verb) = match (holds, self.objective) {
            (Holds::No, Some(_)) => ("slo-failed", "failed"),
            (Holds::No, None) => ("verdict-failed", "failed"),
            (Holds::Undecided | Holds::Yes, _) => ("inconclusive", "was inconclusive"),
        };
        let truncated = run.truncated.as_deref().filter(|_| holds != Holds::No);
        let says = truncated.unwrap_or(says).trim_end_matches('.');
        let outcomes = sample.runs.iter().map(|run| self.outcome(run));
        let times = outcomes.filter(|other| other.unwrap_or(Holds::Undecided) == holds);
        let (times, seeds) = (times.count(), sample.runs.len());
        let path = match self.objective {
            Some(index) => format!("objectives.{index}"),
            None => format!("verdicts.{name}"),
        };
        Failure {
            rule,
            path,
            check: name.clone(),
            holds,
            problem: format!("\"{name}\" {verb} on {times} of {seeds} seeds. Seed {seed}: {says}"),
            causes: Vec::new(),
            cure: None,
            mitigation: None,
            no_cure: None,
        }
    }
}
