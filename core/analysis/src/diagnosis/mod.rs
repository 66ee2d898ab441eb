//! Diagnoses each objective or verdict that did not pass: its trigger, its cause and a measured fix.
//!
//! [`answer`] does so for one run, with few reruns. [`diagnose`] uses the same steps on more seeds, with a larger budget.

pub(crate) mod answer;
pub(crate) mod cause;
mod check;
pub(crate) mod fix;
pub(crate) mod trigger;

use netsplit_base::internal::SortedMap;
use netsplit_base::params::Issues;
use netsplit_base::summary::CheckOutcome;
use netsplit_scenario::scenario::Document;
use serde_json::Value;

use crate::experiment;
use crate::guidance::advisor::resources::Resource;
use crate::guidance::advisor::{Advice, Change};
use crate::guidance::assessment::{Assessment, Rating, assess};
use crate::guidance::simulator::{Run, Sample, Simulator};
use answer::Diagnosis;
use check::Check;
use fix::cures::Leads;
use fix::search::FixSearch;
use trigger::{TriggerSearch, Triggers};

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
    /// The faults and load changes without which the check is clearly better, in sentences without the last full stop.
    pub trigger: Option<String>,
    /// The measured cause in one run in which the check did not pass, in the same form. Empty if the cause is unknown.
    pub causes: Vec<String>,
    /// A fix that makes the check pass on every seed; `None` if no such fix was found.
    #[doc(alias = "fix")]
    pub cure: Option<Assessment>,
    /// The best partial fix, if no complete fix was found and some change still gave a net improvement.
    pub mitigation: Option<Assessment>,
    /// A message that explains why no complete fix is offered; `None` if [`Self::cure`] holds a fix.
    pub no_cure: Option<String>,
}

impl Failure {
    pub(crate) fn is_passed_by(&self, sample: &Sample) -> bool {
        let mut unmet_checks = Check::unmet_in(sample).into_iter();
        unmet_checks.all(|check| check.name != self.check)
    }

    /// Adds the trigger and the cause on the seed of `diagnosis`, and returns their places.
    fn explain(
        &mut self,
        check: &Check,
        baseline: &Sample,
        (diagnosis, seed): (&Diagnosis, u32),
        simulator: &Simulator<'_>,
    ) -> Leads {
        let summary = baseline.run(seed);
        let rerun = |document: &Document, seed| simulator.summary(document, seed);
        let search =
            TriggerSearch { check, document: &baseline.document, summary, seed, rerun: &rerun };
        let triggers = summary.truncated.is_none().then(|| search.run()).flatten();
        let triggers: Triggers = triggers.unwrap_or_default();
        let cause = diagnosis.cause_of(check, summary, &triggers.cleared);
        let without_full_stop = |text: &String| text.trim_end_matches('.').to_owned();
        self.trigger = triggers.text.as_ref().map(without_full_stop);
        self.causes = cause.iter().map(|chain| without_full_stop(&chain.text)).collect();
        Leads::new(&baseline.plan, cause.as_ref().map_or(&[], |chain| &chain.causes), &triggers)
    }

    fn advice(&self, change: Change, lab: &'static str) -> Advice {
        Advice {
            rule: self.rule,
            path: self.path.clone(),
            problem: self.problem.clone(),
            remedy: change.description,
            fix: change.settings,
            lab,
            source: "Simulation of this scenario",
            milder: Vec::new(),
            exposing_fault: Value::Null,
            key_metrics: &[],
        }
    }
}

/// Simulates a scenario, and searches for the causes of and a fix for each SLO or built-in check that does not pass.
///
/// SLOs are listed first. The list is empty if `simulator` has zero seeds.
///
/// # Errors
/// Every validation error in the scenario.
pub fn diagnose(document: &Document, simulator: &Simulator<'_>) -> Result<Vec<Failure>, Issues> {
    let baseline = simulator.run_all_seeds(document)?;
    let mut diagnoses = SortedMap::new();
    let mut failures = Vec::new();
    let mut known_fixes = Vec::new();
    for check in Check::unmet_in(&baseline) {
        let Some(seed) = check.first_unmet_seed(&baseline) else {
            continue;
        };
        let mut failure = check.describe_failure(&baseline, seed);
        let unconfirmed_slos = &baseline.run(seed).unconfirmed_slos;
        if check.slo_index.is_some_and(|index| unconfirmed_slos.contains(&index)) {
            failure.no_cure = Some("Supply the assumed values to decide this SLO".to_owned());
            failures.push(failure);
            continue;
        }
        let mut leads = Leads::default();
        if failure.holds == CheckOutcome::No || check.slo_index.is_some() {
            if !diagnoses.contains_key(&seed) {
                let run = experiment::run(document, seed)?;
                diagnoses
                    .insert(seed, Diagnosis::tracing_at_most(&run, seed, f64::INFINITY, &|| false));
            }
            leads = failure.explain(&check, &baseline, (&diagnoses[&seed], seed), simulator);
        }
        if baseline.is_truncated() {
            let advice = "Fixes cannot be evaluated because the run was truncated; shorten the duration or lower the request rate";
            failure.no_cure = Some(advice.to_owned());
        } else if failure.holds == CheckOutcome::No || check.slo_index.is_some() {
            let result = FixSearch::new(&check, &baseline, leads, simulator).run(&known_fixes);
            let candidate = result.best_fix.as_ref().map(|steps| {
                assess(document, &failure.advice(steps.change.clone(), steps.lab), simulator)
            });
            let candidate = candidate.filter(|assessment| assessment.rating != Rating::Harmful);
            if result.passes && candidate.is_some() {
                failure.cure = candidate;
                known_fixes.extend(result.best_fix);
            } else {
                failure.mitigation = candidate.filter(|assessment| assessment.benefit > 0.0);
                failure.no_cure = Some(result.to_string());
            }
        } else {
            failure.no_cure = Some(
                "Netsplit did not search for a fix, because this check is not an SLO; add the check to `slos` to enable the search".to_owned(),
            );
        }
        failures.push(failure);
    }
    Ok(failures)
}

/// A degradation that a stress test caused.
pub(crate) struct Incident<'a> {
    pub(crate) title: &'a str,
    /// The SLOs that the incident violates.
    pub(crate) violated_slos: &'a [String],
    pub(crate) bottleneck: Option<Resource>,
    /// Scores the degradation that remains in a run.
    pub(crate) degradation_score: &'a dyn Fn(&Run) -> f64,
}

/// Returns the best fix for an incident, and whether it removes the degradation on every seed.
pub(crate) fn find_incident_fix(
    sample: &Sample,
    incident: &Incident<'_>,
    simulator: &Simulator<'_>,
) -> Option<(Assessment, bool)> {
    let seed = sample.runs.first()?.seed;
    let mut checks = Check::unmet_in(sample).into_iter();
    let check = checks
        .find(|check| incident.violated_slos.contains(&check.name))
        .unwrap_or_else(Check::placeholder);
    let mut failure = check.describe_failure(sample, seed);
    if check.slo_index.is_none() {
        (failure.rule, failure.path, failure.problem) =
            ("harm", String::new(), incident.title.to_owned());
    }
    let result =
        FixSearch::new(&check, sample, Leads::default(), simulator).for_incident(incident).run(&[]);
    let steps = result.best_fix?;
    let mut fix = assess(&sample.document, &failure.advice(steps.change, steps.lab), simulator);
    // Keep a working fix even if it is rated harmful: the rating uses totals, in which a rarely used endpoint or a backlog may count for less than the
    // fix's cost.
    if fix.rating == Rating::Harmful {
        if !result.passes {
            return None;
        }
        fix.rating = Rating::TradeOff;
    }
    if let Some((_, difference)) = fix.trials.first_mut().filter(|_| result.passes) {
        if difference.better.is_empty() {
            difference.better.push("the harm ends".to_owned());
        }
        if fix.rating == Rating::TradeOff && !difference.worse.is_empty() {
            fix.warning = Some(format!("it is a trade-off: {}", difference.worse.join(", ")));
        }
    }
    Some((fix, result.passes))
}
