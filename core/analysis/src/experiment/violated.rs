//! Evaluates selected objectives and verdicts on a run, without computing a whole summary.

use netsplit_base::params::{Issue, join_names};
use netsplit_base::result_names::names_verdict;
use netsplit_base::summary::CheckOutcome;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::{Plan, Slo, check_type};
use netsplit_engine::recording::Recording;
use netsplit_scenario::evaluation;
use netsplit_scenario::runner::{catalogue, objective_of};

use super::{Inconclusive, RequestGoal, TrialResult};

/// The checks to evaluate: `requested` if given, or else every SLO and every applicable verdict.
///
/// # Errors
/// If `requested` is malformed or does not apply to the plan.
pub(super) fn checks_to_evaluate(
    plan: &Plan,
    requested: Option<&str>,
) -> Result<Vec<String>, Issue> {
    let mut checks: Vec<_> = plan.goals.iter().map(|(want, _)| want.clone()).collect();
    for verdict in evaluation::verdicts().filter(|verdict| (verdict.applies)(plan)) {
        if !checks.iter().any(|want| names_verdict(want, verdict.id)) {
            checks.push(verdict.id.to_owned());
        }
    }
    let Some(requested) = requested.map(str::trim) else {
        return Ok(checks);
    };
    match Slo::parse(requested, &catalogue()).map_err(Issue::whole)? {
        Slo::Metric { id, .. } => {
            let types = plan.request_types.iter().map(String::as_str);
            check_type(&id, types).map_err(Issue::whole)?;
        }
        Slo::Verdict(id) if !checks.iter().any(|want| names_verdict(want, &id)) => {
            let applicable_checks = join_names(checks.iter().map(String::as_str));
            let problem = format!(
                "expected a check that applies to this scenario ({applicable_checks}), found {id}"
            );
            return Err(Issue::whole(problem));
        }
        Slo::Verdict(_) => {}
    }
    Ok(vec![requested.to_owned()])
}

/// Evaluates objectives, verdicts and request goals. A truncated run can prove a violation, but never a pass.
pub(super) fn evaluate_checks(
    plan: &Plan,
    recording: &Recording,
    checks: &[String],
) -> TrialResult {
    let catalogue = catalogue();
    let goals: Vec<_> = checks.iter().map(|want| Slo::parse(want, &catalogue)).collect();
    let facts = EvaluationContext::new(plan, recording);
    evaluation::doubts::excuse_missed_faults(&facts);
    let is_complete = recording.truncated.is_none();
    let ids: Vec<_> = goals.iter().flatten().filter_map(bounded_metric).collect();
    // Metrics describe the whole measured window, so a truncated run has none.
    let metrics = if is_complete { evaluation::measure(&facts, Some(&ids)) } else { Vec::new() };
    let is_requested = |id: &str| {
        let mut goals = goals.iter().flatten();
        goals.any(|goal| matches!(goal, Slo::Verdict(asked) if asked == id))
    };
    let verdicts = evaluation::verdicts().filter(|verdict| is_requested(verdict.id));
    let verdicts: Vec<_> = verdicts.filter_map(|verdict| verdict.of(&facts)).collect();
    let mut result = TrialResult::default();
    result.inconclusive.extend(Inconclusive::truncated(recording));
    for (want, goal) in checks.iter().zip(goals) {
        let (outcome, message) = match (RequestGoal::parse(want), goal) {
            (Some(Ok(goal)), _) => (
                request_goal_outcome(goal, recording),
                "The check refers to a request number that does not exist in this run; use a lower number.".to_owned(),
            ),
            (None, Ok(goal)) => {
                let (result, _) = objective_of(&facts, want, &goal, &metrics, &verdicts);
                (result.holds, result.says)
            }
            (Some(Err(problem)), _) | (None, Err(problem)) => (CheckOutcome::Undecided, problem),
        };
        match outcome {
            CheckOutcome::No => result.violated.push(want.clone()),
            CheckOutcome::Undecided if is_complete => {
                result.inconclusive.push(Inconclusive::undecided(want, &message));
            }
            CheckOutcome::Undecided | CheckOutcome::Yes => {}
        }
    }
    result
}

/// The id of the metric that a goal bounds; `None` if the goal is a verdict.
pub(super) fn bounded_metric(goal: &Slo) -> Option<&str> {
    match goal {
        Slo::Metric { id, .. } => Some(id),
        Slo::Verdict(_) => None,
    }
}

/// The outcome of a request goal. A request that is in flight when the run is truncated may still have succeeded, unless it is already late.
fn request_goal_outcome(goal: RequestGoal, recording: &Recording) -> CheckOutcome {
    let Some(request) = goal.find_request(recording) else {
        return CheckOutcome::Undecided;
    };
    let is_late = |limit| request.latency_until(recording.end) > limit;
    let was_in_flight = recording.truncated.is_some() && request.outcome.is_none();
    if was_in_flight && !goal.within.is_some_and(is_late) {
        CheckOutcome::Undecided
    } else if goal.is_missed(recording) {
        CheckOutcome::No
    } else {
        CheckOutcome::Yes
    }
}
