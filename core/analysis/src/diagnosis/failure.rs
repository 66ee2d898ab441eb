//! The diagnosis of `lint`: every check that does not pass on some seed.

use netsplit_base::params::Issues;
use netsplit_base::summary::CheckOutcome;
use netsplit_scenario::scenario::Document;

use super::answer::Answer;
use super::check::Check;
use super::fix::Candidate;
use super::goal::{Goal, Target};
use super::reruns::{Budget, Reruns};
use crate::guidance::assessment::{Assessment, Rating, assess};
use crate::guidance::simulator::{Sample, Simulator};
use netsplit_scenario::runner;

/// The diagnosis of an SLO or built-in correctness check that failed, or was inconclusive, on at least one seed.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Failure {
    /// The lint rule under which the failure is reported: `slo-failed`, `verdict-failed` or `inconclusive`.
    pub rule: &'static str,
    /// The check's dotted path: `objectives.<index>` for an SLO, or `verdicts.<id>` for a built-in check that is not listed as an SLO.
    pub path: String,
    /// The SLO as written in the scenario, or the id of the built-in check.
    pub check: String,
    /// [`CheckOutcome::No`] if the check failed on any seed; otherwise [`CheckOutcome::Undecided`] (inconclusive).
    pub holds: CheckOutcome,
    /// A message that says on how many seeds the check did not pass, and what was measured.
    pub problem: String,
    /// The trigger, the cause and the fix, as `run` states them. It is empty if no search has run.
    pub answer: Answer,
    /// A fix that makes the check pass on every seed; `None` if no such fix was found.
    #[doc(alias = "fix")]
    pub cure: Option<Assessment>,
    /// The best partial fix, if no complete fix was found and some change still gave a net improvement.
    pub mitigation: Option<Assessment>,
    /// A message that explains why no complete fix is offered; `None` if [`Self::cure`] holds a fix.
    pub no_cure: Option<String>,
}

impl Failure {
    /// The faults and load changes without which the check is clearly better, in sentences without the last full stop.
    pub fn trigger(&self) -> Option<String> {
        self.answer.triggers.text.clone().map(|text| text.without_stop().to_string())
    }

    /// The measured cause in the same form. Empty if it is unknown.
    pub fn causes(&self) -> Vec<String> {
        self.answer.cause_text.iter().map(|text| text.clone().without_stop().to_string()).collect()
    }

    pub(crate) fn is_passed_by(&self, sample: &Sample) -> bool {
        let mut unmet_checks = Check::unmet_in(sample).into_iter();
        unmet_checks.all(|check| check.name != self.check)
    }

    fn of(target: &Target<'_>, sample: &Sample) -> Self {
        target.check.describe_failure(sample, target.failing_seed(sample))
    }
}

/// Simulates a scenario, and searches for the causes of and a fix for each SLO or built-in check that does not pass.
///
/// SLOs are listed first. The list is empty if `simulator` has zero seeds.
///
/// # Errors
/// Every validation error in the scenario.
pub async fn diagnose(
    document: &Document,
    simulator: &Simulator<'_>,
) -> Result<Vec<Failure>, Issues> {
    runner::plan(document)?;
    let baseline = simulator.run_all_seeds(document).await?;
    let checks = Check::unmet_in(&baseline);
    let names: Vec<_> = checks.iter().map(|check| check.name.clone()).collect();
    let mut goal = Goal::default();
    let mut failures = Vec::new();
    for target in checks.into_iter().map(Target::of) {
        let failure = Failure::of(&target, &baseline);
        let unconfirmed_slos = &baseline.run(target.failing_seed(&baseline)).unconfirmed_slos;
        let is_inconclusive = failure.holds != CheckOutcome::No;
        let unfixed = |reason: &str| Failure { no_cure: Some(reason.to_owned()), ..failure };
        match target.check.slo_index {
            Some(index) if unconfirmed_slos.contains(&index) => {
                failures.push(unfixed("Supply the assumed values to decide this SLO"));
            }
            _ if is_inconclusive && target.check.is_untested(&baseline.runs[0]) => {
                failures.push(unfixed("No change of the design decides this SLO"));
            }
            _ if baseline.is_truncated() => failures.push(unfixed(TRUNCATED)),
            None if is_inconclusive => failures.push(unfixed(NOT_AN_SLO)),
            _ => goal.targets.push(target),
        }
    }
    if !goal.targets.is_empty() {
        let budget = Budget::of(simulator.event_budget());
        let reruns = Reruns::new(simulator, budget, baseline.runs[0].events);
        failures.extend(with_fixes(&goal, &baseline, &reruns).await);
    }
    let in_order =
        names.iter().filter_map(|name| failures.iter().find(|failure| failure.check == *name));
    Ok(in_order.cloned().collect())
}

const TRUNCATED: &str = "Fixes cannot be evaluated because the run was truncated; shorten the duration or lower the request rate";
const NOT_AN_SLO: &str = "Netsplit did not search for a fix, because this check is not an SLO; add the check to `slos` to enable the search";

async fn with_fixes(goal: &Goal<'_>, baseline: &Sample, reruns: &Reruns<'_>) -> Vec<Failure> {
    let findings = super::diagnose(goal, baseline, reruns).await;
    let (search, design, simulator) = (&findings.search, &baseline.document, reruns.simulator);
    let mut failures = Vec::new();
    for (index, target) in goal.targets.iter().enumerate() {
        let failure = failures.push_mut(Failure::of(target, baseline));
        failure.answer.explain(&findings, index, design).await;
        let advice = |candidate: &Candidate| {
            candidate.advice(design, failure.rule, &failure.path, &failure.problem)
        };
        if let Some(fix) = search.fix_of(index) {
            failure.cure = Some(fix.assess(design, &advice(&fix.candidate), simulator).await);
            continue;
        }
        if let Some(candidate) = search.partial_fix_of(index) {
            let partial = assess(design, &advice(candidate), simulator).await;
            failure.mitigation =
                Some(partial).filter(|it| it.rating != Rating::Harmful && it.benefit > 0.0);
        }
        let reason = if reruns.is_exhausted() {
            "; the search stopped because it used up its simulation budget"
        } else {
            ""
        };
        failure.no_cure =
            Some(format!("No fix was found (changes tried: {}){reason}", search.tried_count));
    }
    failures
}
