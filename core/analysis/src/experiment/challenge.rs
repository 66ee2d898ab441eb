//! Grades the solution of a challenge.

use netsplit_base::params::{Issue, Issues};
use netsplit_base::summary::CheckOutcome;
use netsplit_engine::plan::Slo;
use netsplit_labs::presets;
use netsplit_scenario::censoring::value_text;
use netsplit_scenario::scenario::Document;
use serde::Serialize;

use super::optimize::validate::require_fault_targets;
use super::seeds::{Design, RunResults};
use super::violated::bounded_metric;

/// The result of grading a solution to a challenge (a design exercise) on all of the challenge's seeds.
#[derive(Clone, PartialEq, Debug, Serialize)]
#[non_exhaustive]
pub struct Grade {
    /// True if every requirement passed on every seed. An inconclusive result does not count as a pass.
    pub passed: bool,
    /// One entry per SLO, followed by any validity condition that a run did not meet, such as `The run completes`.
    pub requirements: Vec<Requirement>,
}

/// One requirement of a challenge, such as an SLO, with its result on each seed.
#[derive(Clone, PartialEq, Debug, Serialize)]
#[non_exhaustive]
pub struct Requirement {
    /// The SLO as written in the scenario, or a validity condition such as `The run completes`.
    pub name: String,
    /// One entry per seed, starting at seed 1: the outcome, and the formatted value of the SLO's metric, if any.
    pub runs: Vec<(CheckOutcome, Option<String>)>,
}

/// Grades `solution` by the rules of `challenge`, and calls `on_run` with the seed before each run.
///
/// If `challenge` has the id of a built-in challenge, the built-in rules apply, so an edited copy cannot make it easier.
///
/// # Errors
/// If `challenge` has no `challenge` section, or the solution is invalid, changes a locked setting or removes the target of a fault.
pub fn grade(
    challenge: &Document,
    solution: &Document,
    on_run: &dyn Fn(u32),
) -> Result<Grade, Issues> {
    let built_in = challenge.scenario()?.id.as_deref().and_then(presets::challenge);
    let challenge_document = built_in.map_or_else(|| challenge.clone(), |preset| preset.document());
    let missing_section_error = || Issue::whole("expected a `challenge` section, found none");
    let seeds = challenge_document.challenge_seeds().ok_or_else(missing_section_error)?;
    challenge_document.check_solution(solution)?;
    let design = require_fault_targets(Design::new(solution)?)?;
    let run = |seed| {
        on_run(seed);
        design.run(seed)
    };
    let runs: Vec<_> = (1..=seeds).map(run).collect();
    let slos = design.plan().goals.iter().enumerate();
    let requirements: Vec<_> = slos
        .map(|(index, (name, goal))| slo_requirement(index, name, goal, &runs))
        .chain(unmet_condition("The run completes", RunResults::is_truncated, &runs))
        .chain(unmet_condition("Every fault hits an instance", RunResults::missed_a_fault, &runs))
        .collect();
    let mut outcomes = requirements.iter().flat_map(|requirement| &requirement.runs);
    Ok(Grade { passed: outcomes.all(|(holds, _)| *holds == CheckOutcome::Yes), requirements })
}

fn slo_requirement(index: usize, name: &str, goal: &Slo, runs: &[RunResults]) -> Requirement {
    let formatted_value = |run: &RunResults| {
        let id = bounded_metric(goal)?;
        let metric = run.metrics.iter().find(|metric| metric.id == id)?;
        value_text(metric)
    };
    Requirement {
        name: name.to_owned(),
        runs: runs.iter().map(|run| (run.holds[index].1, formatted_value(run))).collect(),
    }
}

/// Returns a requirement for the validity condition `name` if any run violates the condition.
fn unmet_condition(
    name: &str,
    violates: fn(&RunResults) -> bool,
    runs: &[RunResults],
) -> Option<Requirement> {
    let outcome = |run| {
        if violates(run) { CheckOutcome::Undecided } else { CheckOutcome::Yes }
    };
    runs.iter().any(violates).then(|| Requirement {
        name: name.to_owned(),
        runs: runs.iter().map(|run| (outcome(run), None)).collect(),
    })
}
