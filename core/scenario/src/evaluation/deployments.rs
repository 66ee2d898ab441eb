//! Metrics, charts and log lines of autoscaling, rollouts and graceful shutdown.

use netsplit_base::panel::{Badge, Mark, Tone};
use netsplit_base::params::Path;
use netsplit_base::status::Status;
use netsplit_base::summary::{Line, Polarity};
use netsplit_base::time::{Instant, Span};
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    ChartDefinition, DisplayPriority, EvaluationContext, MetricDefinition, Observer, RunSnapshot,
    TimeAxis, no_note,
};
use netsplit_engine::plan::{DeploymentPlan, Notice, Plan};
use netsplit_engine::recording::{Observation, Recording};
use netsplit_engine::vocabulary::{DeploymentChange, Observed, ReportName};

use super::replica_counts::{ReplicaCounts, StepSeries};
use crate::censoring::censoring_time;

/// Services whose replicas change during the run.
pub(super) const DEPLOYMENTS: Observer = Observer {
    metrics: &METRICS,
    charts: &[
        ChartDefinition {
            id: "replicas",
            title: "Replicas",
            unit: Unit::Count,
            applies: has_deployments,
            lines: replica_lines,
        },
        ChartDefinition {
            id: "autoscaler",
            title: "Utilisation seen by the autoscaler",
            unit: Unit::Share,
            applies: has_autoscalers,
            lines: autoscaler_lines,
        },
    ],
    tells: &[log_line],
    marks: &[version_mark],
    ..Observer::NONE
};

const METRICS: [MetricDefinition; 7] = [
    MetricDefinition {
        id: "peak_replicas",
        name: "Peak replicas",
        unit: Unit::Count,
        better: Polarity::Neither,
        shown: DisplayPriority::First,
        line: None,
        text: "The highest number of replicas in the measurement window, including replicas that are starting or terminating. Each service that scales or rolls out a new version adds its own peak.",
        applies: has_deployments,
        measure: |facts| {
            let replica_counts = facts.get::<ReplicaCounts>();
            let peak =
                |steps: &StepSeries| steps.segments(facts.window()).map(|(_, count)| count).max();
            let peaks = replica_counts.0.values().map(|replicas| peak(&replicas.all));
            peaks.sum::<Option<u32>>().map(f64::from)
        },
        note: no_note,
    },
    MetricDefinition {
        id: "final_replicas",
        name: "Replicas at the end",
        unit: Unit::Count,
        better: Polarity::Neither,
        shown: DisplayPriority::Later,
        line: None,
        text: "The total number of replicas at the end of the run, over all services that scale or roll out a new version.",
        applies: has_deployments,
        measure: |facts| {
            let replica_counts = facts.get::<ReplicaCounts>();
            Some(replica_counts.0.values().map(|replicas| f64::from(replicas.all.last())).sum())
        },
        note: no_note,
    },
    MetricDefinition {
        id: "scaling_reversals",
        name: "Scaling reversals",
        unit: Unit::Count,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: None,
        text: "The number of times that a service switched from scaling up to scaling down or back, over the whole run. Frequent changes of scaling direction mean that the autoscaler is oscillating (flapping).",
        applies: has_autoscalers,
        measure: |facts| {
            let deployments = facts.plan.deployments.iter();
            Some(deployments.map(|deployment| scaling_reversals(facts, deployment)).sum::<usize>()
                as f64)
        },
        note: no_note,
    },
    MetricDefinition {
        id: "aborted_at_shutdown",
        name: "Aborted at shutdown",
        unit: Unit::Count,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: None,
        text: "Number of requests that were aborted because their replica was removed before they finished, over the whole run.",
        applies: has_deployments,
        measure: |facts| {
            Some(sum_over_changes(facts, |change| match change {
                DeploymentChange::Removed { aborted } | DeploymentChange::Replaced { aborted } => {
                    aborted
                }
                _ => 0,
            }))
        },
        note: no_note,
    },
    MetricDefinition {
        id: "updated_replicas",
        name: "Updated replicas",
        unit: Unit::Count,
        better: Polarity::Neither,
        shown: DisplayPriority::First,
        line: None,
        text: "The number of replicas that run a newly deployed version at the end of the run.",
        applies: has_releases,
        measure: |facts| {
            let replica_counts = facts.get::<ReplicaCounts>();
            Some(
                replica_counts
                    .0
                    .values()
                    .map(|replicas| f64::from(replicas.new_version.last()))
                    .sum(),
            )
        },
        note: no_note,
    },
    MetricDefinition {
        id: "rollbacks",
        name: "Rollbacks",
        unit: Unit::Count,
        better: Polarity::Neither,
        shown: DisplayPriority::First,
        line: None,
        text: "The number of rollouts that were rolled back because the new version's error rate was too high.",
        applies: has_releases,
        measure: |facts| {
            Some(sum_over_changes(facts, |change| {
                matches!(change, DeploymentChange::Checked { passed: false, .. }).into()
            }))
        },
        note: no_note,
    },
    MetricDefinition {
        id: "rollout_time",
        name: "Rollout time",
        unit: Unit::Seconds,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: None,
        text: "The duration of the longest rollout, including its error rate checks and any rollback. For an unfinished rollout, the rollout time is measured until the run ends.",
        applies: has_releases,
        measure: |facts| {
            let deployments = facts.plan.deployments.iter();
            let rollout_durations =
                deployments.filter_map(|deployment| longest_rollout(facts, deployment));
            rollout_durations.max().map(Span::as_secs)
        },
        note: no_note,
    },
];

fn has_deployments(plan: &Plan) -> bool {
    !plan.deployments.is_empty()
}

fn has_autoscalers(plan: &Plan) -> bool {
    plan.deployments.iter().any(|deployment| deployment.autoscale.is_some())
}

fn has_releases(plan: &Plan) -> bool {
    plan.deployments.iter().any(|deployment| !deployment.releases.is_empty())
}

/// The changes of one deployment, in order.
fn changes(
    facts: &EvaluationContext<'_>,
    deployment: &DeploymentPlan,
) -> Vec<(Instant, DeploymentChange)> {
    let observations =
        facts.observations_of(&facts.plan.shape.topology.nodes[deployment.node as usize]);
    let changes = observations.filter_map(|seen| match seen.what {
        Observed::Deployment(change) => Some((seen.at, change)),
        _ => None,
    });
    changes.collect()
}

fn sum_over_changes(facts: &EvaluationContext<'_>, count: fn(DeploymentChange) -> u32) -> f64 {
    let deployments = facts.plan.deployments.iter();
    let all_changes = deployments.flat_map(|deployment| changes(facts, deployment));
    all_changes.map(|(_, change)| u64::from(count(change))).sum::<u64>() as f64
}

fn scaling_reversals(facts: &EvaluationContext<'_>, deployment: &DeploymentPlan) -> usize {
    let mut directions = Vec::new();
    for (_, change) in changes(facts, deployment) {
        if let DeploymentChange::Scaled { from, to } = change {
            directions.push(to > from);
        }
    }
    directions.dedup();
    directions.len().saturating_sub(1)
}

fn longest_rollout(facts: &EvaluationContext<'_>, deployment: &DeploymentPlan) -> Option<Span> {
    let mut started = None;
    let mut longest = None;
    for (at, change) in changes(facts, deployment) {
        match change {
            DeploymentChange::Released { .. } => started = started.or(Some(at)),
            DeploymentChange::Completed { .. } => {
                longest = longest.max(started.take().map(|start| at - start));
            }
            _ => {}
        }
    }
    longest.max(started.map(|start| censoring_time(facts) - start))
}

/// A chart line that samples `value` at each point of the time axis.
fn sampled_line(
    facts: &EvaluationContext<'_>,
    name: String,
    value: impl Fn(Instant) -> f64,
) -> Line {
    let time_axis = TimeAxis::of(facts.recording);
    let times = time_axis.moments().map(|moment| time_axis.range_before(moment).1);
    Line::new(name, times.map(value).collect::<Vec<_>>())
}

fn replica_lines(facts: &EvaluationContext<'_>) -> Vec<Line> {
    let replica_counts = facts.get::<ReplicaCounts>();
    let mut lines = Vec::new();
    for (deployment, counts) in facts.plan.deployments.iter().zip(replica_counts.0.values()) {
        let label = &facts.plan.shape.topology.nodes[deployment.node as usize].label;
        lines.push(sampled_line(facts, label.clone(), |at| counts.all.at(at).into()));
        if !deployment.releases.is_empty() {
            let name = format!("{label}, new version");
            lines.push(sampled_line(facts, name, |at| counts.new_version.at(at).into()));
        }
    }
    lines
}

fn autoscaler_lines(facts: &EvaluationContext<'_>) -> Vec<Line> {
    let mut lines = Vec::new();
    for deployment in &facts.plan.deployments {
        let Some(settings) = deployment.autoscale else {
            continue;
        };
        let mut samples = vec![(Instant::ZERO, f64::NAN)];
        for (at, change) in changes(facts, deployment) {
            if let DeploymentChange::Measured { percent } = change {
                samples.push((at, f64::from(percent) / 100.0));
            }
        }
        let sample_at = |time| samples[samples.partition_point(|(at, _)| *at <= time) - 1].1;
        let label = &facts.plan.shape.topology.nodes[deployment.node as usize].label;
        let metric_suffix = deployment.target_lag.map_or("", |_| ", consumer lag");
        lines.push(sampled_line(facts, format!("{label}{metric_suffix}"), sample_at));
        lines.push(sampled_line(facts, format!("{label}, target"), |_| settings.target));
    }
    lines
}

/// The notice of a run in which the limit on terminating replicas delayed a new replica.
pub(crate) fn postponed_replica_notice(plan: &Plan, recording: &Recording) -> Option<Notice> {
    if !has_deployments(plan) {
        return None;
    }
    let mut observations = recording.observations.iter();
    let postponement = observations
        .find(|seen| matches!(seen.what, Observed::Deployment(DeploymentChange::Postponed)))?;
    let node = plan.shape.processes[postponement.process as usize].node;
    let path = Path::root().child("nodes").child(&plan.shape.topology.nodes[node as usize].name);
    let problem = "a new replica waited for a terminating replica to exit, because the simulation reserves a limited number of instances";
    Some(Notice::new(
        &path,
        problem.to_owned(),
        "expect earlier starts and a higher peak replica count in Kubernetes",
    ))
}

fn log_line(_: &EvaluationContext<'_>, observation: &Observation) -> Option<(String, bool)> {
    let Observed::Deployment(change) = observation.what else {
        return None;
    };
    let is_bad = matches!(
        change,
        DeploymentChange::Removed { .. } | DeploymentChange::Checked { passed: false, .. }
    );
    Some((observation.what.says()?, is_bad))
}

/// Marks the replicas that run a new version.
fn version_mark(moment: &RunSnapshot<'_>, process: u32) -> Option<Mark> {
    let version = moment.report(process, ReportName::Version)?;
    (version > 1 && moment.status(process) != Status::Absent).then(|| Mark {
        badges: vec![Badge::NewVersion],
        says: format!("new version (version {version})"),
        tone: Tone::Plain,
    })
}
