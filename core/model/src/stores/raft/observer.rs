//! Observations of Raft groups alone: that logs which share an entry share all before it, and that two majorities share a
//! replica, whoever joins and leaves.

use netsplit_base::summary::Better;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    MetricDefinition, Observer, Shown, TimelineDefinition, VerdictDefinition, no_note,
};
use netsplit_engine::plan::Plan;

use super::{groups, majorities};
use crate::stores::leadership::{InvariantChecker, judge};

/// Raft groups.
pub(in crate::stores) const RAFT: Observer = Observer {
    metrics: &[MetricDefinition {
        id: "two_majorities",
        name: "Split-brain time",
        unit: Unit::Seconds,
        better: Better::Lower,
        shown: Shown::First,
        line: None,
        text: "Time during which two disjoint sets of replicas each formed a majority under the membership configuration that they were using. Both sets could elect a leader and commit writes.",
        applies: majorities::is_there,
        measure: majorities::split_time,
        note: no_note,
    }],
    verdicts: &[
        VerdictDefinition {
            id: "log-matching",
            name: "Log matching",
            applies: |plan| groups(plan).next().is_some(),
            check: |facts| judge(facts, is_group, InvariantChecker::log_matching),
        },
        VerdictDefinition {
            id: "one-majority",
            name: "Majority overlap",
            applies: majorities::is_there,
            check: majorities::one_majority,
        },
    ],
    timelines: &[TimelineDefinition {
        applies: majorities::is_there,
        find: majorities::timelines,
    }],
    ..Observer::NONE
};

/// True if a Raft group begins with that process.
fn is_group(plan: &Plan, first: u32) -> bool {
    groups(plan).any(|group| group.first == first)
}
