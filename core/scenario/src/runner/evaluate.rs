//! Evaluates recordings: metrics, charts, verdicts and objectives.

use netsplit_base::caveat::{Caveat, CaveatCode};
use netsplit_base::collections::SortedMap;
use netsplit_base::result_names::split_metric_id;
use netsplit_base::summary::{CheckOutcome, FaultSpan, Metric, ObjectiveResult, Summary, Verdict};
use netsplit_base::time::Instant;
use netsplit_base::unit::Unit;
use netsplit_engine::ENGINE;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::{Comparison, Plan, Slo};
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::{DeploymentChange, Observed};

use super::bounds::ambiguous_bound;
use super::model_limits::ModelLimits;
use super::{cache_errors, caveats};
use crate::censoring::{in_worst_case, value_text};
use crate::evaluation::incident::is_incident_metric;
use crate::evaluation::{self, InFlightEffect, SloSample, doubts, requests::Latencies};
use crate::sentence::Sentence;

/// Evaluates a recording: computes its metrics, charts, verdicts (built-in checks) and SLO results.
pub fn evaluate_recording(plan: &Plan, recording: &Recording) -> Summary {
    evaluate(&EvaluationContext::new(plan, recording))
}

/// Like [`evaluate_recording`], for a context whose derived data the caller also uses.
pub fn evaluate(facts: &EvaluationContext<'_>) -> Summary {
    let notices = |metrics: &[Metric]| {
        let mut caveats = caveats::run_caveats(facts);
        caveats.extend(cache_errors::notice(facts, metrics));
        caveats
    };
    Summary {
        charts: evaluation::charts(facts, &|_| true),
        curves: evaluation::curves(facts),
        state_timelines: evaluation::timelines(facts),
        ..summarise(facts, &notices)
    }
}

/// What a comparison reads of a run: no charts, curves or timelines, and of the caveats only the doubts about its results.
pub fn evaluate_trial(facts: &EvaluationContext<'_>) -> Summary {
    summarise(facts, &|_| Vec::new())
}

fn summarise(facts: &EvaluationContext<'_>, notices: &dyn Fn(&[Metric]) -> Vec<Caveat>) -> Summary {
    let plan = facts.plan;
    let recording = facts.recording;
    let metrics = evaluation::measure(facts, None);
    let verdicts = evaluation::check(facts, &|_| true);
    let mut objectives = Vec::new();
    let mut warnings = Vec::new();
    for (want, goal) in &plan.goals {
        let (result, warning) = objective_of(facts, want, goal, &metrics, &verdicts);
        objectives.push(result);
        warnings.extend(warning);
    }
    let mut caveats = notices(&metrics);
    caveats.extend(doubts::of_run(facts));
    let has_failure = objectives.iter().any(|slo| slo.holds == CheckOutcome::No);
    // The cause of a failed SLO names its backlog.
    caveats.retain(|notice| {
        !(has_failure && notice.code == CaveatCode::GrowingBacklog)
            && warnings.iter().all(|warning| warning.text != notice.text)
    });
    caveats.append(&mut warnings);
    let mut summary = Summary {
        engine: ENGINE.to_owned(),
        topology: plan.shape.topology.clone(),
        duration: plan.duration.as_secs(),
        window: (facts.window().0.as_secs(), facts.window().1.as_secs()),
        nodes: evaluation::node_summaries(facts),
        routes: evaluation::route_summaries(facts),
        charts: Vec::new(),
        curves: Vec::new(),
        state_timelines: Vec::new(),
        latencies: facts.get::<Latencies>().histogram.clone(),
        metrics,
        verdicts,
        objectives,
        faults: fault_spans(plan, recording),
        caveats: Vec::new(),
        notices: Vec::new(),
        truncated: caveats::truncation_warning(plan, recording),
        events: recording.events,
        // The digest costs more than the rest of the summary, and is seldom needed.
        digest: None,
    };
    summary.edit_caveats(|list| *list = caveats);
    summary
}

/// By fault: the time at which a deployment controller completed, rolled back or superseded its rollout.
fn rollout_ends(plan: &Plan, recording: &Recording) -> SortedMap<u32, Instant> {
    let mut running = SortedMap::new();
    let mut ends = SortedMap::new();
    if plan.deployments.iter().all(|deployment| deployment.releases.is_empty()) {
        return ends;
    }
    for observation in &recording.observations {
        let ended_fault = match observation.what {
            Observed::Deployment(DeploymentChange::Released { version }) => {
                let node = plan.shape.processes[observation.process as usize].node;
                let deployment = plan.deployments.iter().find(|deployment| deployment.node == node);
                let release =
                    deployment.map(|deployment| &deployment.releases[version as usize - 1]);
                release.and_then(|release| running.insert(observation.process, release.fault))
            }
            Observed::Deployment(DeploymentChange::Completed { .. }) => {
                running.remove(&observation.process)
            }
            _ => None,
        };
        ends.extend(ended_fault.map(|fault| (fault, observation.at)));
    }
    ends
}

fn fault_spans(plan: &Plan, recording: &Recording) -> Vec<FaultSpan> {
    let rollout_end_times = rollout_ends(plan, recording);
    let end = plan.duration.as_secs();
    let span = |(index, fault): (usize, &netsplit_engine::plan::PlannedFault)| {
        let mut resolved_targets = recording.resolved_targets.iter();
        let resolved_targets =
            resolved_targets.find(|resolved_targets| resolved_targets.fault as usize == index);
        let is_active = recording.does_something(plan, index as u32);
        let from = fault.from.as_secs().min(end);
        let rolled_out = rollout_end_times.get(&(index as u32)).copied().unwrap_or(Instant::NEVER);
        FaultSpan {
            origin: fault.origin,
            label: resolved_targets.map_or_else(
                || fault.label.to_string(),
                |resolved_targets| resolved_targets.label(plan),
            ),
            from,
            // A fault that changes nothing is active for no time at all.
            to: if is_active {
                fault.to.min(fault.replaced).min(rolled_out).as_secs().min(end)
            } else {
                from
            },
        }
    };
    plan.faults.iter().enumerate().filter(|(_, fault)| !fault.is_slider).map(span).collect()
}

/// Evaluates one SLO on a run. An SLO that the run meets is inconclusive if there is a reason to doubt it, which is returned as its warning.
pub fn objective_of(
    facts: &EvaluationContext<'_>,
    want: &str,
    goal: &Slo,
    metrics: &[Metric],
    verdicts: &[Verdict],
) -> (ObjectiveResult, Option<Caveat>) {
    let mut result = measured_objective(facts, want, goal, metrics, verdicts);
    result.sample = SloSample::of(facts, goal)
        .map(|sample| doubts::with_unexcused_failures(facts, goal, sample));
    let is_met = result.holds == CheckOutcome::Yes;
    let doubt = ambiguous_bound(want, goal).map(|text| CaveatCode::BareThreshold.with(text));
    let doubt_of_pass = || doubts::of_slo(facts, goal).or_else(|| ModelLimits::doubt(facts, goal));
    let doubt = doubt.or_else(|| is_met.then(doubt_of_pass).flatten());
    let warning = doubt.map(|doubt| result.doubt(doubt));
    if facts.plan.assumptions.is_assumed_slo(want) {
        result.says += " This SLO is assumed; replace it with your own.";
    }
    (result, warning)
}

/// Whether the measurements of a run meet an SLO, whatever that says about its design.
pub fn measured_objective(
    facts: &EvaluationContext<'_>,
    want: &str,
    goal: &Slo,
    metrics: &[Metric],
    verdicts: &[Verdict],
) -> ObjectiveResult {
    require_evidence(facts, goal, metrics, objective(want, goal, metrics, verdicts))
}

/// Makes a result inconclusive if the run does not support it, and says why.
fn require_evidence(
    facts: &EvaluationContext<'_>,
    goal: &Slo,
    metrics: &[Metric],
    mut result: ObjectiveResult,
) -> ObjectiveResult {
    let id = goal.id();
    if result.holds == CheckOutcome::Undecided && evaluation::needs_all_requests(facts, id) {
        "This SLO needs the record of every request, which sampling drops. Run without sampling."
            .clone_into(&mut result.says);
        return result;
    }
    if matches!(goal, Slo::Verdict(_)) {
        return result;
    }
    let metric = metrics.iter().find(|metric| metric.id == id);
    let has_passed = result.holds == CheckOutcome::Yes;
    let says = &result.says;
    let is_zero = metric.is_some_and(|metric| metric.value == Some(0.0));
    let is_idle = || facts.plan.expected.requests > 0.0 && !evaluation::has_successes(facts);
    let message = if facts.recording.truncated.is_some() {
        let end = facts.recording.end.as_secs();
        format!("The run was truncated at {end:.3} s. Up to then: {says}")
    } else if has_passed && is_zero && is_idle() {
        format!("No request succeeded, so the result is inconclusive: {says}")
    } else if result.holds == CheckOutcome::Undecided {
        return result;
    } else {
        match InFlightEffect::of(facts, goal, has_passed) {
            InFlightEffect::Overdue => {
                result.says += " The SLO fails because requests that are in flight at the end count as failed. If they are only slow, add time to both `cool_down` and `duration`.";
                return result;
            }
            InFlightEffect::Irrelevant
                if !(has_passed && fails_in_worst_case(facts, goal, metric)) =>
            {
                return result;
            }
            // This metric's note gives the reason, which is not unfinished work.
            InFlightEffect::Irrelevant if id == "visible_after" || is_incident_metric(id) => {
                return ObjectiveResult { holds: CheckOutcome::Undecided, ..result };
            }
            InFlightEffect::Irrelevant if id == "writes_lost" => format!(
                "Some writes are unconfirmed, or exist only on replicas that are down or unreachable at the end of the run. Apart from those: {says}"
            ),
            InFlightEffect::Irrelevant | InFlightEffect::Decisive => format!(
                "The result depends on work that was unfinished at the end of the run. To let it finish, set timeouts or add time to both `cool_down` and `duration`. Up to then: {says}"
            ),
        }
    };
    ObjectiveResult { holds: CheckOutcome::Undecided, says: message, ..result }
}

/// True if an upper bound on a duration or a count would fail if unfinished work never ended.
fn fails_in_worst_case(facts: &EvaluationContext<'_>, goal: &Slo, metric: Option<&Metric>) -> bool {
    let Some(metric) = metric.filter(|metric| matches!(metric.unit, Unit::Seconds | Unit::Count))
    else {
        return false;
    };
    if metric.is_lower_bound {
        return matches!(goal, Slo::Metric { comparison: Comparison::AtMost, .. });
    }
    let measure = || evaluation::measure(facts, Some(&[&metric.id]));
    objective("", goal, &in_worst_case(facts, measure), &[]).holds == CheckOutcome::No
}

/// Evaluates the SLO `goal`, whose text is `want`, against computed metrics and check results. Unlike [`evaluate_recording`], it ignores
/// whether the run was truncated.
pub fn objective(
    want: &str,
    goal: &Slo,
    metrics: &[Metric],
    verdicts: &[Verdict],
) -> ObjectiveResult {
    let (holds, says) = match goal {
        Slo::Verdict(id) => match verdicts.iter().find(|verdict| verdict.id == *id) {
            Some(verdict) => (verdict.holds, verdict.says.clone()),
            None => {
                (CheckOutcome::Undecided, "This check does not apply to this scenario.".to_owned())
            }
        },
        Slo::Metric { id, comparison, bound } => {
            let metric = metrics.iter().find(|metric| metric.id == *id);
            match metric.and_then(|metric| Some((metric, metric.value?, value_text(metric)?))) {
                Some((metric, value, text)) => {
                    let value_says = match split_metric_id(id) {
                        (_, Some(_)) => format!("{} is {text}.", Sentence::metric(metric)),
                        _ if metric.unit == Unit::Count => {
                            format!("{} is {text}.", Sentence::metric(metric))
                        }
                        (_, None) => format!("{} is {text}.", metric.name),
                    };
                    let note = metric.note.as_ref().map(|note| format!(" {note}"));
                    let message = value_says + &note.unwrap_or_default();
                    (comparison.holds(value, *bound), message)
                }
                None => {
                    (CheckOutcome::Undecided, "This metric has no value in this run.".to_owned())
                }
            }
        }
    };
    ObjectiveResult::new(want, holds, says)
}
