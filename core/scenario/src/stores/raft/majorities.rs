//! Checks that the replicas' views of the membership never allow two disjoint majorities.
//!
//! ```text
//! 1 2 3  ->  1 2 3 4 5 at once     1 and 2 have not heard of it: a majority of the old three
//!                                  3, 4 and 5 have: a majority of the new five, and no replica is in both
//! ```
//!
//! Source: Ongaro and Ousterhout 2014, section 6 and figure 10.

use netsplit_base::panel::{StateTimeline, StateTimelineRow, StateTimelineSpan, Tone};
use netsplit_base::summary::Evidence;
use netsplit_base::time::{Instant, Span};
use netsplit_base::topology::NodeShape;
use netsplit_engine::observer::{CheckResult, Derived, EvaluationContext};
use netsplit_engine::plan::Plan;
use netsplit_engine::protocols::RaftSettings;
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::{GroupMembers, NO_REQUEST, Observed};

use super::raft_groups;
use crate::cause::{Mechanism, Part};
use crate::censoring::overrun;

/// The Raft groups in which, at some point, not every replica is a member.
pub(super) fn reconfigured_groups(plan: &Plan) -> impl Iterator<Item = &NodeShape> {
    raft_groups(plan).filter(|group| {
        let node = plan.shape.processes[group.first as usize].node as usize;
        let all_members = u64::from(GroupMembers::first(group.members()).members);
        let mut settings = plan.settings.iter();
        settings.any(|settings| {
            let raft = settings.nodes[node].machine_as::<RaftSettings>();
            let members = raft.and_then(|raft| raft.parameters.members);
            members.is_some_and(|members| members.bits() != all_members)
        })
    })
}

/// True if any group has a partial or changing membership.
pub(super) fn has_changing_membership(plan: &Plan) -> bool {
    reconfigured_groups(plan).next().is_some()
}

/// A period with two disjoint quorums.
#[derive(Clone, Debug)]
struct QuorumSplit {
    from: Instant,
    to: Instant,
    /// The first process of the group.
    first_process: u32,
    /// For each side, its view of the membership and its replicas.
    sides: [(GroupMembers, u16); 2],
}

/// Every split of every group.
struct QuorumSplits(Vec<QuorumSplit>);

impl Derived for QuorumSplits {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let splits = reconfigured_groups(facts.plan).flat_map(|group| find_splits(facts, group));
        Self(splits.collect())
    }
}

/// Each replica's view of the membership.
struct MembershipViews(Vec<GroupMembers>);

impl MembershipViews {
    fn initial(group: &NodeShape) -> Self {
        let replicas = group.members();
        Self(vec![GroupMembers::first(replicas); replicas as usize])
    }

    /// Applies an observation. Returns true if it changes the voting members.
    fn observe(&mut self, group: &NodeShape, observation: &Observation) -> bool {
        let Observed::Configured(members) = observation.what else {
            return false;
        };
        let view = &mut self.0[(observation.process - group.first) as usize];
        std::mem::replace(view, members).voters() != members.voters()
    }

    /// Each view of the membership that a quorum shares, with the replicas that hold it.
    fn quorum_views(&self) -> Vec<(GroupMembers, u16)> {
        let mut sides: Vec<(GroupMembers, u16)> = Vec::new();
        for (replica, members) in self.0.iter().enumerate() {
            let members = members.voters();
            let bit = 1 << replica;
            match sides.iter_mut().find(|(other, _)| *other == members) {
                Some((_, side)) => *side |= bit,
                None => sides.push((members, bit)),
            }
        }
        sides.retain(|(members, side)| members.is_decided_by(*side));
        sides
    }
}

fn find_splits(facts: &EvaluationContext<'_>, group: &NodeShape) -> Vec<QuorumSplit> {
    let mut views = MembershipViews::initial(group);
    let mut splits: Vec<QuorumSplit> = Vec::new();
    let mut is_split = false;
    for observation in facts.observations_of(group) {
        if !views.observe(group, observation) {
            continue;
        }
        if let Some(current_split) = splits.last_mut().filter(|_| is_split) {
            current_split.to = observation.at;
        }
        let sides = views.quorum_views();
        is_split = sides.len() > 1;
        if is_split {
            splits.push(QuorumSplit {
                from: observation.at,
                to: facts.recording.end,
                first_process: group.first,
                sides: [sides[0], sides[1]],
            });
        }
    }
    // Drop empty periods: the replicas report their initial membership one by one at the same instant.
    splits.retain(|split| split.from < split.to);
    splits
}

/// The total time during which two majorities could commit independently, in seconds.
pub(super) fn split_time(facts: &EvaluationContext<'_>) -> Option<f64> {
    let splits = facts.get::<QuorumSplits>();
    let lengths = splits
        .0
        .iter()
        .map(|split| split.to - split.from + overrun(facts, split.to == facts.recording.end));
    let time = lengths.fold(Span::ZERO, |sum, length| sum + length);
    has_changing_membership(facts.plan).then(|| time.as_secs())
}

pub(crate) fn attribute_splits(facts: &EvaluationContext<'_>) -> Vec<Part> {
    let part = |split: &QuorumSplit| {
        Mechanism::DisjointMajorities
            .at(split.first_process)
            .hits(NO_REQUEST, split.from)
            .weighing((split.to - split.from).as_secs())
    };
    facts.get::<QuorumSplits>().0.iter().map(part).collect()
}

/// Checks that any two majorities have a replica in common.
pub(super) fn check_quorum_overlap(facts: &EvaluationContext<'_>) -> CheckResult {
    let splits = facts.get::<QuorumSplits>();
    let Some(split) = splits.0.first() else {
        let summary = "Throughout the run, any two Raft quorums (majorities) overlapped in at least one replica.";
        let observations =
            reconfigured_groups(facts.plan).flat_map(|group| facts.observations_of(group));
        let changes = observations.filter(|observation| {
            observation.at > Instant::ZERO && matches!(observation.what, Observed::Configured(_))
        });
        return CheckResult::checked(
            changes.count(),
            "membership changes",
            summary.to_owned(),
            None,
        );
    };
    let processes_of = |side: u16| {
        let is_on_side = move |replica: &u32| side >> replica & 1 == 1;
        let replicas = (0..u16::BITS).filter(is_on_side);
        replicas.map(|replica| split.first_process + replica)
    };
    let descriptions = split.sides.map(|(members, side)| {
        let topology = &facts.plan.shape.topology;
        let names = processes_of(side).map(|process| &*topology.processes[process as usize].label);
        let names = names.collect::<Vec<_>>().join(", ");
        format!("{names} with members {}", members.says())
    });
    let [first_side, second_side] = descriptions;
    let description = format!(
        "At {:.3} s, two majorities with no replica in common could each commit writes: {first_side}; {second_side}.",
        split.from.as_secs()
    );
    let evidence = Evidence {
        at: split.from.as_secs(),
        requests: Vec::new(),
        says: description.clone(),
        processes: split.sides.iter().flat_map(|(_, side)| processes_of(*side)).collect(),
    };
    CheckResult::failed(description, evidence)
}

/// Builds one timeline per group, which shows each replica's view of the membership.
pub(super) fn membership_timelines(facts: &EvaluationContext<'_>) -> Vec<StateTimeline> {
    let group_timeline = |group: &NodeShape| {
        StateTimeline {
        id: format!("members-{}", group.name),
        title: format!("Members of {}", group.label),
        definition: "Shows the Raft membership configuration that each replica uses, even if that configuration is not yet committed. During joint consensus, elections and commits need separate majorities in both the old and the new configuration. A leader also tracks learners, which receive the log but do not vote."
            .to_owned(),
        rows: timeline_rows(facts, group),
    }
    };
    reconfigured_groups(facts.plan).map(group_timeline).collect()
}

fn timeline_rows(facts: &EvaluationContext<'_>, group: &NodeShape) -> Vec<StateTimelineRow> {
    let processes = &facts.plan.shape.topology.processes;
    let mut views = MembershipViews::initial(group);
    let mut view_start_times = vec![Instant::ZERO; views.0.len()];
    let mut rows: Vec<_> = group
        .member_processes()
        .map(|process| StateTimelineRow {
            label: processes[process as usize].label.clone(),
            spans: Vec::new(),
        })
        .collect();
    for observation in facts.observations_of(group) {
        if matches!(observation.what, Observed::Configured(_)) {
            let index = (observation.process - group.first) as usize;
            let previous_span =
                timeline_span(views.0[index], index, view_start_times[index], observation.at);
            rows[index].spans.extend(previous_span);
            view_start_times[index] = observation.at;
            views.observe(group, observation);
        }
    }
    for (index, row) in rows.iter_mut().enumerate() {
        let final_span =
            timeline_span(views.0[index], index, view_start_times[index], facts.recording.end);
        row.spans.extend(final_span);
    }
    rows
}

/// The timeline span of one replica's view of the membership.
fn timeline_span(
    members: GroupMembers,
    replica: usize,
    from: Instant,
    to: Instant,
) -> Option<StateTimelineSpan> {
    let tone = match members {
        GroupMembers { outgoing: 1.., .. } => Tone::Busy,
        GroupMembers { members, .. } if members >> replica & 1 == 1 => Tone::Good,
        GroupMembers { .. } => Tone::Plain,
    };
    (from < to).then(|| StateTimelineSpan {
        from: from.as_secs(),
        to: to.as_secs(),
        says: members.says(),
        tone,
    })
}
