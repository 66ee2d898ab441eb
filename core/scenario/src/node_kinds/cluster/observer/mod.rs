//! Cluster metrics: detection time, false positives and message overhead.

mod fold;
mod statuses;

use netsplit_base::panel::{Badge, Mark, StateTimeline, StateTimelineRow, StateTimelineSpan, Tone};
use netsplit_base::summary::{Evidence, Line, Polarity};
use netsplit_base::time::Instant;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    ChartDefinition, CheckResult, DisplayPriority, EvaluationContext, MetricDefinition, Observer,
    RunSnapshot, TimeAxis, TimelineDefinition, VerdictDefinition, mean, no_note,
};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::{Observed, ReportName};

use super::plan::Settings;
use crate::censoring::censoring_time;
use fold::{Crash, DetectionHistories, MemberState};

/// The observer of clusters.
pub(in crate::node_kinds) const CLUSTERS: Observer = Observer {
    metrics: &METRICS,
    verdicts: &[VerdictDefinition {
        id: "one-leader",
        name: "Single leader",
        applies: has_clusters,
        check: check_single_leader,
    }],
    charts: &[ChartDefinition {
        id: "failed",
        title: "Crashed and declared failed",
        unit: Unit::Count,
        applies: has_clusters,
        lines: member_state_lines,
    }],
    timelines: &[TimelineDefinition { applies: has_clusters, find: timelines }],
    tables: &[statuses::node_table],
    tells: &[log_line],
    marks: &[leader_badge],
    ..Observer::NONE
};

const METRICS: [MetricDefinition; 5] = [
    MetricDefinition {
        id: "detection",
        name: "Detection time",
        unit: Unit::Seconds,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: None,
        text: "Detection time: the mean time from a cluster member's crash until another member first declared it failed. If a crash is never detected and the crashed member does not restart, the detection time is measured until the run ends.",
        applies: has_clusters,
        measure: |facts| mean_detection_time(facts, |crash| crash.first_detected),
        note: undetected_note,
    },
    MetricDefinition {
        id: "all_know",
        name: "Full detection time",
        unit: Unit::Seconds,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: None,
        text: "The mean time from a cluster member's crash until all running members had declared that member failed.",
        applies: has_clusters,
        measure: |facts| mean_detection_time(facts, |crash| crash.detected_by_all),
        note: no_note,
    },
    MetricDefinition {
        id: "false_alarms",
        name: "False positives",
        unit: Unit::Count,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: Some(("failed", "declared failed")),
        text: "False positives: the number of times in the measurement window that a running or paused member was declared failed. If several members wrongly declare the same member failed at the same time, that counts as one false positive.",
        applies: has_clusters,
        measure: |facts| Some(count_in_window(facts, |history| &history.false_positives)),
        note: no_note,
    },
    MetricDefinition {
        id: "member_messages",
        name: "Messages per member",
        unit: Unit::PerSecond,
        better: Polarity::Lower,
        shown: DisplayPriority::First,
        line: None,
        text: "The mean number of messages per second that each member sent to other members in the measurement window.",
        applies: has_clusters,
        measure: message_rate_per_member,
        note: no_note,
    },
    MetricDefinition {
        id: "false_suspicions",
        name: "False suspicions",
        unit: Unit::Count,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: None,
        text: "False suspicions: the number of times in the measurement window that a running member was suspected or declared failed. If several members wrongly suspect the same member, each suspicion is counted.",
        applies: has_clusters,
        measure: |facts| Some(count_in_window(facts, |history| &history.false_suspicions)),
        note: no_note,
    },
];

fn has_clusters(plan: &Plan) -> bool {
    plan.nodes_with::<Settings>().next().is_some()
}

/// The crashes in the measurement window.
fn crashes(facts: &EvaluationContext<'_>) -> Vec<Crash> {
    let (from, to) = facts.window();
    let histories = facts.get::<DetectionHistories>();
    let crashes = histories.0.iter().flat_map(|history| &history.crashes);
    let measured_crashes = crashes.filter(|crash| (from..to).contains(&crash.at));
    measured_crashes.copied().collect()
}

fn mean_detection_time(
    facts: &EvaluationContext<'_>,
    detected_at: fn(&Crash) -> Option<Instant>,
) -> Option<f64> {
    let crashes = crashes(facts);
    let delay = |crash: &Crash| match (detected_at(crash), crash.restarted_at) {
        (Some(at), _) => Some(at - crash.at),
        (None, None) => Some(censoring_time(facts) - crash.at),
        (None, Some(_)) => None,
    };
    let delays: Vec<_> = crashes.iter().filter_map(delay).collect();
    mean(&delays)
}

fn undetected_note(facts: &EvaluationContext<'_>) -> Option<String> {
    let crashes = crashes(facts);
    let undetected_crashes = crashes.iter().filter(|crash| crash.first_detected.is_none());
    let undetected_count = undetected_crashes.count();
    (undetected_count > 0).then(|| {
        let total = crashes.len();
        format!("Undetected crashes: {undetected_count} of {total}.")
    })
}

/// Counts the selected instants that fall in the measured window.
fn count_in_window(
    facts: &EvaluationContext<'_>,
    select_times: fn(&fold::DetectionHistory) -> &Vec<Instant>,
) -> f64 {
    let (from, to) = facts.window();
    let histories = facts.get::<DetectionHistories>();
    let times = histories.0.iter().flat_map(select_times);
    times.filter(|at| (from..to).contains(at)).count() as f64
}

fn message_rate_per_member(facts: &EvaluationContext<'_>) -> Option<f64> {
    let shape = &facts.plan.shape;
    let clusters = facts.plan.nodes_with::<Settings>();
    let mut messages = 0;
    let mut members = 0;
    for (node, _) in clusters {
        let index = shape.processes[node.first as usize].node;
        let route = shape.peer_routes[index as usize]?;
        messages += facts.recording.routes[route as usize].window.attempts;
        members += node.replicas;
    }
    Some(facts.rate(messages)? / f64::from(members))
}

fn check_single_leader(facts: &EvaluationContext<'_>) -> CheckResult {
    let histories = facts.get::<DetectionHistories>();
    let clusters = facts.plan.nodes_with::<Settings>().zip(&histories.0);
    let mut split_brains =
        clusters.filter_map(|((node, _), history)| Some((node, history.two_leaders?)));
    let evidence = split_brains.next().map(|(node, split_brain)| {
        let processes = split_brain.leaders.map(|leader| node.first + leader);
        let name = |process: u32| facts.plan.process_label(process);
        let [old_leader, new_leader] = processes.map(name);
        Evidence {
            at: split_brain.at.as_secs(),
            requests: Vec::new(),
            processes: processes.to_vec(),
            says: format!("Split brain: {old_leader} still acts as leader, but {new_leader} has declared that leader failed and taken over."),
        }
    });
    let summary = match evidence {
        None => "At most one cluster member acted as leader at any time.",
        Some(_) => "Two cluster members acted as leader at the same time (split brain).",
    };
    // A second leader can appear only if the failure detectors run, so the check is conclusive only if members exchanged messages.
    let shape = &facts.plan.shape;
    let clusters = facts.plan.nodes_with::<Settings>();
    let routes = clusters.filter_map(|(node, _)| {
        shape.peer_routes[shape.processes[node.first as usize].node as usize]
    });
    let used_routes = routes.filter(|route| facts.recording.routes[*route as usize].was_used());
    CheckResult::checked(
        used_routes.count(),
        "messages within a cluster",
        summary.to_owned(),
        evidence,
    )
}

/// Chart lines for the members that are down, and for those declared failed.
fn member_state_lines(facts: &EvaluationContext<'_>) -> Vec<Line> {
    let time_axis = TimeAxis::of(facts.recording);
    let histories = facts.get::<DetectionHistories>();
    let count_series = |is_counted: fn(MemberState) -> bool| {
        let mut changes = vec![0_i32; time_axis.bins()];
        for cluster in &histories.0 {
            let mut counted_members = netsplit_base::collections::SortedMap::new();
            for (at, member, state) in &cluster.state_changes {
                let current = i32::from(is_counted(*state));
                let previous = counted_members.insert(*member, current).unwrap_or(0);
                changes[time_axis.bin_of(*at)] += current - previous;
            }
        }
        let sums = changes.iter().scan(0, |sum, change| {
            *sum += change;
            Some(f64::from(*sum))
        });
        std::iter::once(0.0).chain(sums).collect()
    };
    let is_down = |state| matches!(state, MemberState::Undetected | MemberState::Detected);
    let is_declared_failed =
        |state| matches!(state, MemberState::FalsePositive | MemberState::Detected);
    vec![
        Line::new("down", count_series(is_down)),
        Line::new("declared failed", count_series(is_declared_failed)),
    ]
}

/// State timelines of the members that were ever down or suspected.
fn timelines(facts: &EvaluationContext<'_>) -> Vec<StateTimeline> {
    let clusters = facts.plan.nodes_with::<Settings>().enumerate();
    let cluster_timeline = |(index, (node, _)): (
        usize,
        (&netsplit_base::topology::NodeShape, _),
    )| {
        let history = &facts.get::<DetectionHistories>().0[index];
        let rows = node.processes().map(|process| StateTimelineRow {
            label: facts.plan.process_label(process).to_owned(),
            spans: Vec::new(),
        });
        let mut rows: Vec<_> = rows.collect();
        let mut last_changes = vec![(Instant::ZERO, MemberState::Healthy); rows.len()];
        for (at, member, state) in &history.state_changes {
            let previous_change =
                std::mem::replace(&mut last_changes[*member as usize], (*at, *state));
            rows[*member as usize].spans.extend(timeline_span(previous_change, *at));
        }
        for (row, last_change) in rows.iter_mut().zip(last_changes) {
            row.spans.extend(timeline_span(last_change, facts.recording.end));
        }
        StateTimeline {
            id: format!("members-{}", node.name),
            title: format!("Members of {}", node.label),
            definition: "Shows when each cluster member was down and whether its crash was detected. The timeline also shows when a running member was wrongly suspected or declared failed.".to_owned(),
            rows,
        }
    };
    clusters.map(cluster_timeline).collect()
}

fn timeline_span((from, state): (Instant, MemberState), to: Instant) -> Option<StateTimelineSpan> {
    let (label, tone) = match state {
        MemberState::Healthy => return None,
        MemberState::Suspected => ("up, but suspected", Tone::Busy),
        MemberState::FalsePositive => ("up, but declared failed", Tone::Bad),
        MemberState::Undetected => ("down, undetected", Tone::Bad),
        MemberState::Detected => ("down, detected", Tone::Good),
    };
    (from < to).then(|| StateTimelineSpan {
        from: from.as_secs(),
        to: to.as_secs(),
        says: label.to_owned(),
        tone,
    })
}

fn log_line(facts: &EvaluationContext<'_>, observation: &Observation) -> Option<(String, bool)> {
    use netsplit_machines::detection::MemberStatus;
    let Observed::Thinks { of, opinion } = observation.what else {
        return None;
    };
    let name = facts.plan.process_label(of);
    match opinion {
        // Crashes and restarts already have log lines.
        _ if of == observation.process => None,
        MemberStatus::Up => Some((format!("marks {name} as up again"), false)),
        MemberStatus::Suspected => Some((format!("suspects {name}"), false)),
        MemberStatus::Failed => Some((format!("declares {name} failed"), true)),
    }
}

/// Marks the members that consider themselves the leader.
fn leader_badge(moment: &RunSnapshot<'_>, process: u32) -> Option<Mark> {
    let replica = moment.plan.shape.processes[process as usize].replica;
    let leader = moment.report(process, ReportName::Leader)?;
    let is_up = moment.condition(process).is_running();
    (is_up && leader == u64::from(replica) + 1).then(|| Mark {
        badges: vec![Badge::Leader],
        says: "acts as leader".to_owned(),
        tone: Tone::Good,
    })
}
