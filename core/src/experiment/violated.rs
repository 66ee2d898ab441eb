//! Objectives and verdicts that a run violates, and nothing else of it.

use std::sync::Arc;

use super::{RequestGoal, catalogue, objective};
use crate::observer::Facts;
use crate::observers;
use crate::params::{Issue, listed};
use crate::plan::{Goal, Plan, check_type};
use crate::recording::Recording;
use crate::summary::Holds;

/// Names by which runs of a plan are judged: the objective or verdict that is asked for, or all objectives as written, and the verdicts that apply.
///
/// # Errors
/// If the runs cannot be judged by what is asked for: what was found and what is allowed.
pub(super) fn judged_by(plan: &Plan, asked: Option<&str>) -> Result<Vec<String>, Issue> {
    let mut wants: Vec<_> = plan.goals.iter().map(|(want, _)| want.clone()).collect();
    for verdict in observers::verdicts().filter(|verdict| (verdict.applies)(plan)) {
        if !wants.iter().any(|want| want == verdict.id) {
            wants.push(verdict.id.to_owned());
        }
    }
    let Some(asked) = asked.map(str::trim) else {
        return Ok(wants);
    };
    match Goal::parse(asked, &catalogue()).map_err(Issue::whole)? {
        Goal::Metric { id, .. } => {
            let types = plan.request_types.iter().map(String::as_str);
            check_type(&id, types).map_err(Issue::whole)?;
        }
        Goal::Verdict(id) if !wants.contains(&id) => {
            let allowed = listed(wants.iter().map(String::as_str));
            let problem =
                format!("this scenario has nothing to check {id} on; allowed are {allowed}");
            return Err(Issue::whole(problem));
        }
        Goal::Verdict(_) => {}
    }
    Ok(vec![asked.to_owned()])
}

/// Those of some objectives, verdicts and goals for requests that a run violates. One that was cut short cannot tell.
pub(super) fn violated(plan: &Arc<Plan>, recording: &Recording, wants: &[String]) -> Vec<String> {
    if recording.truncated.is_some() {
        return Vec::new();
    }
    let catalogue = catalogue();
    let goals = wants.iter();
    let goals = goals.filter_map(|want| Some((want, Goal::parse(want, &catalogue).ok()?)));
    let goals: Vec<_> = goals.collect();
    let facts = Facts::new(plan, recording);
    let is_measured = |(_, goal): &(&String, Goal)| matches!(goal, Goal::Metric { .. });
    let metrics = if goals.iter().any(is_measured) {
        observers::measure(&facts)
    } else {
        Vec::new()
    };
    let is_asked = |id: &str| {
        let mut goals = goals.iter();
        goals.any(|(_, goal)| matches!(goal, Goal::Verdict(asked) if asked == id))
    };
    let verdicts = observers::verdicts().filter(|verdict| is_asked(verdict.id));
    let verdicts: Vec<_> = verdicts.filter_map(|verdict| verdict.of(&facts)).collect();
    let is_violated = |(want, goal): &(&String, Goal)| {
        objective(want, goal, &metrics, &verdicts).holds == Holds::No
    };
    let violated = goals.iter().filter(|one| is_violated(one));
    let missed = wants.iter().filter(
        |want| matches!(RequestGoal::parse(want), Some(Ok(goal)) if goal.is_missed(recording)),
    );
    violated
        .map(|(want, _)| *want)
        .chain(missed)
        .cloned()
        .collect()
}
