//! Evaluates recordings: metrics, charts, verdicts and objectives.

use netsplit_base::internal::SortedMap;
use netsplit_base::summary::{FaultSpan, Holds, Metric, ObjectiveResult, Summary, Verdict};
use netsplit_base::time::Instant;
use netsplit_engine::ENGINE;
use netsplit_engine::observer::Facts;
use netsplit_engine::plan::{Goal, Plan};
use netsplit_engine::recording::{Budget, ClientRequest, Recording};
use netsplit_engine::vocabulary::{DeploymentChange, Observed};

use crate::assumptions::{self, Assumptions};
use crate::evaluation::{self, requests::Latencies};

/// Evaluates a recording: computes its metrics, charts, verdicts (built-in checks) and SLO results.
#[doc(alias = "evaluate")]
pub fn judge(plan: &Plan, recording: &Recording) -> Summary {
    let facts = Facts::new(plan, recording);
    let metrics = evaluation::measure(&facts);
    let verdicts = evaluation::check(&facts);
    let objectives = plan
        .goals
        .iter()
        .map(|(want, goal)| objective_of(&facts, want, goal, &metrics, &verdicts))
        .collect();
    Summary {
        engine: ENGINE.to_owned(),
        topology: plan.shape.topology.clone(),
        duration: plan.duration.as_secs(),
        window: (facts.window().0.as_secs(), facts.window().1.as_secs()),
        nodes: evaluation::node_summaries(&facts),
        routes: evaluation::route_summaries(&facts),
        charts: evaluation::charts(&facts),
        curves: evaluation::curves(&facts),
        state_timelines: evaluation::timelines(&facts),
        latencies: facts.get::<Latencies>().histogram.clone(),
        metrics,
        verdicts,
        objectives,
        faults: fault_spans(plan, recording),
        notices: notices(plan, recording),
        truncated: recording
            .truncated
            .map(|budget| truncation(budget, plan, recording)),
        events: recording.events,
        // It takes longer than the rest together, and is seldom needed.
        digest: None,
    }
}

fn truncation(budget: Budget, plan: &Plan, recording: &Recording) -> String {
    let why = match budget {
        Budget::Events => format!("it reached the limit of {} events", recording.events),
        Budget::Memory => format!(
            "it reached the limit of {} MB of memory",
            plan.limits.memory.0 as f64 / 1e6
        ),
        Budget::Time => "simulating the rest would take too long".to_owned(),
    };
    format!(
        "The run was truncated at {:.3} s because {why}. Results cover only the time before the truncation.",
        recording.end.as_secs()
    )
}

fn notices(plan: &Plan, recording: &Recording) -> Vec<String> {
    let later = recording
        .resolved_targets
        .iter()
        .flat_map(|resolved_targets| resolved_targets.notices(plan));
    let mut missed = evaluation::missed_faults(plan, recording);
    missed.extend(evaluation::postponed_replicas(plan, recording));
    let planned = plan.notices.iter().chain(&missed).map(ToString::to_string);
    let sampled = (recording.sampled > 0).then(|| {
        format!(
            "Only one request in {} was recorded (sampling). Request metrics are computed from the sampled requests, and correctness checks are skipped because they need every request.",
            recording.sampled
        )
    });
    let assumptions = Assumptions::of(plan);
    let assumed = assumptions.fit.iter().chain(&assumptions.capacity).cloned();
    let all = assumed.chain(sampled).chain(planned).chain(later);
    all.chain(super::model_limits::notices(plan, recording))
        .collect()
}

/// By fault: the time at which a deployment controller completed, rolled back or superseded its rollout.
fn rollout_ends(plan: &Plan, recording: &Recording) -> SortedMap<u32, Instant> {
    let (mut running, mut ends) = (SortedMap::new(), SortedMap::new());
    if plan.deployments.iter().all(|own| own.releases.is_empty()) {
        return ends;
    }
    for seen in &recording.observations {
        let ended = match seen.what {
            Observed::Deployment(DeploymentChange::Released { version }) => {
                let node = plan.shape.processes[seen.process as usize].node;
                let deployment = plan.deployments.iter().find(|own| own.node == node);
                let release = deployment.map(|own| &own.releases[version as usize - 1]);
                release.and_then(|own| running.insert(seen.process, own.fault))
            }
            Observed::Deployment(DeploymentChange::Completed { .. }) => {
                running.remove(&seen.process)
            }
            _ => None,
        };
        ends.extend(ended.map(|fault| (fault, seen.at)));
    }
    ends
}

fn fault_spans(plan: &Plan, recording: &Recording) -> Vec<FaultSpan> {
    let rollouts = rollout_ends(plan, recording);
    let end = plan.duration.as_secs();
    let span = |(index, fault): (usize, &netsplit_engine::plan::PlannedFault)| {
        let mut resolved_targets = recording.resolved_targets.iter();
        let resolved_targets =
            resolved_targets.find(|resolved_targets| resolved_targets.fault as usize == index);
        let is_active = recording.does_something(plan, index as u32);
        let from = fault.from.as_secs().min(end);
        let rolled_out = rollouts
            .get(&(index as u32))
            .copied()
            .unwrap_or(Instant::NEVER);
        FaultSpan {
            origin: fault.origin,
            label: resolved_targets.map_or_else(
                || fault.label.clone(),
                |resolved_targets| resolved_targets.label(plan),
            ),
            from,
            // A fault that changes nothing is active for no time at all.
            to: if is_active {
                fault
                    .to
                    .min(fault.replaced)
                    .min(rolled_out)
                    .as_secs()
                    .min(end)
            } else {
                from
            },
        }
    };
    plan.faults.iter().enumerate().map(span).collect()
}

/// Evaluates one SLO on a run. A pass that depends on guessed capacity is reported as inconclusive; see [`Assumptions`].
pub fn objective_of(
    facts: &Facts<'_>,
    want: &str,
    goal: &Goal,
    metrics: &[Metric],
    verdicts: &[Verdict],
) -> ObjectiveResult {
    let mut result = require_evidence(
        facts,
        goal,
        metrics,
        objective(want, goal, metrics, verdicts),
    );
    assumptions::qualify(Assumptions::of(facts.plan), goal, &mut result);
    result
}

/// A metric decides nothing if the run was truncated, nor by counting zero where no request succeeded.
fn require_evidence(
    facts: &Facts<'_>,
    goal: &Goal,
    metrics: &[Metric],
    result: ObjectiveResult,
) -> ObjectiveResult {
    let Goal::Metric { id, .. } = goal else {
        return result;
    };
    let recording = facts.recording;
    let is_zero = |metric: &Metric| metric.id == *id && metric.value == Some(0.0);
    let is_idle = || {
        let has_load = facts.plan.expected.requests > 0.0;
        has_load && !recording.operations.iter().any(ClientRequest::is_success)
    };
    let reason = if recording.truncated.is_some() {
        let end = recording.end.as_secs();
        format!("The run was truncated at {end:.3} s. Up to then:")
    } else if result.holds == Holds::Yes && metrics.iter().any(is_zero) && is_idle() {
        "No request succeeded, so the result is inconclusive:".to_owned()
    } else {
        return result;
    };
    ObjectiveResult {
        holds: Holds::Undecided,
        says: format!("{reason} {}", result.says),
        ..result
    }
}

/// Evaluates the SLO `goal`, whose text is `want`, against computed metrics and check results. Unlike [`judge`], it ignores
/// whether the run was truncated.
pub fn objective(
    want: &str,
    goal: &Goal,
    metrics: &[Metric],
    verdicts: &[Verdict],
) -> ObjectiveResult {
    let (holds, says) = match goal {
        Goal::Verdict(id) => match verdicts.iter().find(|verdict| verdict.id == *id) {
            Some(verdict) => (verdict.holds, verdict.says.clone()),
            None => (
                Holds::Undecided,
                "This check does not apply to this scenario.".to_owned(),
            ),
        },
        Goal::Metric {
            id,
            comparison,
            bound,
        } => {
            let metric = metrics.iter().find(|metric| metric.id == *id);
            match metric.and_then(|metric| Some((metric, metric.value?))) {
                Some((metric, value)) => {
                    let value_says = format!("{} is {}.", metric.name, metric.unit.print(value));
                    let note = metric.note.as_deref().map(|note| format!(" {note}"));
                    let says = value_says + &note.unwrap_or_default();
                    (comparison.holds(value, *bound), says)
                }
                None => (
                    Holds::Undecided,
                    "This metric has no value in this run.".to_owned(),
                ),
            }
        }
    };
    ObjectiveResult {
        want: want.to_owned(),
        holds,
        says,
    }
}

/// True if `run` met the SLO `plan.goals[index]`, which is inconclusive only because of [`Assumptions::capacity`].
pub fn is_unconfirmed_pass(plan: &Plan, run: &Summary, index: usize) -> bool {
    let has_successes = || run.metric("availability").and_then(|own| own.value) > Some(0.0);
    plan.goals.get(index).is_some_and(|(want, goal)| {
        assumptions::prevents_pass(Assumptions::of(plan), goal)
            && run.truncated.is_none()
            && has_successes()
            && objective(want, goal, &run.metrics, &run.verdicts).holds == Holds::Yes
    })
}
