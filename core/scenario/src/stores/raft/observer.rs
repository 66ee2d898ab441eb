//! Raft-specific verdicts: log matching, and quorum overlap during membership changes.

use netsplit_base::summary::Polarity;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    DisplayPriority, EvaluationContext, MetricDefinition, Observer, TimelineDefinition,
    VerdictDefinition, no_note,
};
use netsplit_engine::plan::Plan;
use netsplit_engine::protocols::RaftSettings;
use netsplit_engine::vocabulary::Observed;

use super::{majorities, raft_groups};
use crate::stores::leadership::{InvariantChecker, check_property};

/// The observer of Raft groups.
pub(in crate::stores) const RAFT: Observer = Observer {
    metrics: &[
        MetricDefinition {
            id: "two_majorities",
            name: "Split-brain time",
            unit: Unit::Seconds,
            better: Polarity::Lower,
            shown: DisplayPriority::First,
            line: None,
            text: "Total time during which a Raft membership change allowed two majorities with no replica in common. Two disjoint majorities can each elect a leader and commit writes (split brain).",
            applies: majorities::has_changing_membership,
            measure: majorities::split_time,
            note: no_note,
        },
        MetricDefinition {
            id: "snapshots_installed",
            name: "Snapshots installed",
            unit: Unit::Count,
            better: Polarity::Neither,
            shown: DisplayPriority::Later,
            line: None,
            text: "Number of snapshots that Raft followers installed during the run. A leader sends a snapshot when it has already compacted the log entries that a follower is missing.",
            applies: takes_snapshots,
            measure: |facts| Some(snapshots_installed(facts) as f64),
            note: no_note,
        },
    ],
    verdicts: &[
        VerdictDefinition {
            id: "log-matching",
            name: "Log matching",
            applies: |plan| raft_groups(plan).next().is_some(),
            check: |facts| check_property(facts, is_raft_group, InvariantChecker::log_matching),
        },
        VerdictDefinition {
            id: "one-majority",
            name: "Majority overlap",
            applies: majorities::has_changing_membership,
            check: majorities::check_quorum_overlap,
        },
    ],
    timelines: &[TimelineDefinition {
        applies: majorities::has_changing_membership,
        find: majorities::membership_timelines,
    }],
    ..Observer::NONE
};

fn takes_snapshots(plan: &Plan) -> bool {
    let mut groups = plan.nodes_with::<RaftSettings>();
    groups.any(|(_, raft)| raft.parameters.snapshot_after.is_some())
}

fn snapshots_installed(facts: &EvaluationContext<'_>) -> usize {
    raft_groups(facts.plan)
        .flat_map(|group| facts.observations_of(group))
        .filter(|observation| matches!(observation.what, Observed::Installed { .. }))
        .count()
}

/// True if `process` is the first process of a Raft group.
fn is_raft_group(plan: &Plan, process: u32) -> bool {
    raft_groups(plan).any(|group| group.first == process)
}
