//! Diagnoses each objective or verdict that did not pass: its causes, and a measured fix.

mod causes;
mod check;
mod cures;
mod search;
mod symptoms;

use netsplit_base::params::Issues;
use netsplit_base::summary::Holds;
use netsplit_model::scenario::Document;
use serde_json::Value;

use super::system::System;
use super::{Advice, Change};
use crate::guidance::assessment::{Assessment, Rating, assess};
use crate::guidance::simulator::{Sample, Simulator};
use check::Check;
use search::Search;

/// An objective or verdict that failed, or was inconclusive, on at least one seed.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Failure {
    /// `slo-failed`, `verdict-failed` or `inconclusive`.
    pub rule: &'static str,
    /// `objectives.N` for an objective, `verdicts.ID` for another verdict.
    pub path: String,
    /// The objective as written, or the id of the verdict.
    pub check: String,
    /// `No` if it failed on any seed, else `Undecided`.
    pub holds: Holds,
    /// How often it did not pass, and what was measured.
    pub problem: String,
    /// The causes, from the first run in which it did not pass.
    pub causes: Vec<String>,
    /// A change with which it passes on every seed.
    pub cure: Option<Assessment>,
    /// Without a cure, the change that came closest, if any helped.
    pub mitigation: Option<Assessment>,
    /// Without a cure, a sentence that says so.
    pub no_cure: Option<String>,
}

impl Failure {
    pub(in crate::guidance) fn is_passed_by(&self, sample: &Sample) -> bool {
        let mut open = Check::not_passed(sample).into_iter();
        open.all(|check| check.name != self.check)
    }

    fn advice(&self, change: Change, lab: &'static str) -> Advice {
        Advice {
            rule: self.rule,
            path: self.path.clone(),
            problem: self.problem.clone(),
            remedy: change.remedy,
            fix: change.fix,
            lab,
            source: "Simulation of this scenario",
            milder: Vec::new(),
            trouble: Value::Null,
            tells: &[],
        }
    }
}

/// Runs a scenario and explains every check that does not pass, objectives first. Without seeds nothing runs, and the list is empty.
///
/// # Errors
/// Everything that is wrong with the scenario.
pub fn diagnose(document: &Document, simulator: &Simulator<'_>) -> Result<Vec<Failure>, Issues> {
    let baseline = simulator.sample(document)?;
    let system = System::new(document)?;
    let mut failures = Vec::new();
    let mut cures = Vec::new();
    for check in Check::not_passed(&baseline) {
        let Some(seed) = check.first_miss(&baseline) else {
            continue;
        };
        let mut failure = check.failure(&baseline, seed);
        if failure.holds == Holds::No || check.objective.is_some() {
            failure.causes = causes::causes(&system, &check, &baseline, seed, simulator);
        }
        if baseline.is_truncated() {
            let advice = "Fixes cannot be evaluated because the run was truncated; shorten the duration or lower the request rate";
            failure.no_cure = Some(advice.to_owned());
        } else if failure.holds == Holds::No || check.objective.is_some() {
            let found = Search::new(&check, &baseline, &failure, simulator).run(&cures);
            let assessed = found.steps.as_ref().map(|steps| {
                assess(
                    document,
                    &failure.advice(steps.change.clone(), steps.lab),
                    simulator,
                )
            });
            let assessed = assessed.filter(|one| one.rating != Rating::Harmful);
            if found.passes && assessed.is_some() {
                failure.cure = assessed;
                cures.extend(found.steps);
            } else {
                failure.mitigation = assessed.filter(|one| one.benefit > 0.0);
                failure.no_cure = Some(found.to_string());
            }
        } else {
            failure.no_cure = Some(
                "Netsplit did not search for a fix, because this check is not an SLO; add the check to `objectives` to enable the search".to_owned(),
            );
        }
        failures.push(failure);
    }
    Ok(failures)
}
