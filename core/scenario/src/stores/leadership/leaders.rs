//! Leaders of each store over time, and the time without one.

use netsplit_base::collections::SortedSet;
use netsplit_base::panel::{StateTimeline, StateTimelineRow, StateTimelineSpan, Tone};
use netsplit_base::time::{Instant, Span};
use netsplit_base::topology::NodeShape;
use netsplit_engine::driver::Leadership;
use netsplit_engine::observer::{Derived, EvaluationContext};
use netsplit_engine::plan::{Change, Plan};
use netsplit_engine::recording::{Observation, Recording};
use netsplit_engine::vocabulary::{GroupMembers, Observed, ReplicaRole};

use super::log_lines::epoch_name;
use crate::censoring::overrun;

/// The latest observed state of a replica.
#[derive(Clone, Copy)]
struct ReplicaState {
    /// The replica's role and term, or `None` while it is down.
    role_and_term: Option<(ReplicaRole, u32)>,
    role_since: Instant,
}

/// The periods of the measured window in which a store had no leader that could act.
pub(super) struct LeaderlessPeriods {
    /// The end of the written warm-up. Without one, the periods include the first election.
    window_start: Instant,
    /// The periods, sorted and not adjacent.
    time_ranges: Vec<(Instant, Instant)>,
}

impl LeaderlessPeriods {
    /// The total time without a leader.
    pub(super) fn total_duration(&self, facts: &EvaluationContext<'_>) -> Span {
        let start = facts.window().0;
        let measured = self.time_ranges.iter().filter(|(_, to)| *to > start);
        let lengths = measured.map(|(from, to)| length(facts, (start.max(*from), *to)));
        lengths.fold(Span::ZERO, |sum, period| sum + period)
    }

    /// Time from `window_start` to the first leader that could act.
    pub(super) fn time_to_first_leader(&self, facts: &EvaluationContext<'_>) -> Span {
        let initial_gap = self.time_ranges.first().filter(|(from, _)| *from == self.window_start);
        initial_gap.map_or(Span::ZERO, |range| length(facts, *range))
    }
}

/// The length of a leaderless period, which the end of the window may have cut off.
fn length(facts: &EvaluationContext<'_>, (from, to): (Instant, Instant)) -> Span {
    to - from + overrun(facts, to >= facts.window().1)
}

/// Periods in which each store was without a leader that could act.
struct LeaderlessByStore(Vec<LeaderlessPeriods>);

impl Derived for LeaderlessByStore {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let leaderless_periods = |(group, leadership)| LeaderlessPeriods {
            window_start: facts.plan.window.0,
            time_ranges: leaderless_ranges(facts, group, leadership),
        };
        Self(facts.plan.led_stores().map(leaderless_periods).collect())
    }
}

/// The maximum of `time` over all stores, in seconds; `None` without a store.
pub(super) fn max_leaderless_secs(
    facts: &EvaluationContext<'_>,
    time: fn(&LeaderlessPeriods, &EvaluationContext<'_>) -> Span,
) -> Option<f64> {
    let groups = facts.get::<LeaderlessByStore>();
    groups.0.iter().map(|periods| time(periods, facts)).max().map(Span::as_secs)
}

/// The number of terms that the stores began.
pub(super) fn count_terms(facts: &EvaluationContext<'_>) -> Option<f64> {
    let term_count = |(group, leadership)| {
        let replica_states =
            facts.observations_of(group).filter_map(ReplicaState::after_observation);
        let terms =
            replica_states.filter_map(|replica| replica.role_and_term.map(|(_, term)| term));
        match leadership {
            // Each replica has ballots of its own, so their numbers have gaps.
            Leadership::ByQuorum(_) => {
                let ballots: SortedSet<_> = terms.filter(|ballot| *ballot > 0).collect();
                ballots.len() as f64
            }
            Leadership::ByMajority | Leadership::Appointed => f64::from(terms.max().unwrap_or(0)),
        }
    };
    let groups = facts.plan.led_stores();
    groups.map(term_count).reduce(|sum, count| sum + count)
}

/// The roles and connectivity of a replica group during a run.
pub(super) struct GroupState<'a> {
    plan: &'a Plan,
    recording: &'a Recording,
    group: &'a NodeShape,
    pub(super) leadership: Leadership,
    active_faults: Vec<bool>,
    pub(super) roles: Vec<Option<(ReplicaRole, u32)>>,
    /// Each replica's view of the membership.
    membership_views: Vec<GroupMembers>,
    /// For each (sender, receiver) pair of replicas, true if messages get through.
    link_is_up: Vec<bool>,
    /// For each replica, true if no fault stops it.
    is_operational: Vec<bool>,
}

impl<'a> GroupState<'a> {
    fn new(
        EvaluationContext { plan, recording, .. }: &EvaluationContext<'a>,
        group: &'a NodeShape,
        leadership: Leadership,
    ) -> Self {
        let replica_count = group.members() as usize;
        Self {
            plan,
            recording,
            group,
            leadership,
            active_faults: vec![false; plan.faults.len()],
            roles: vec![None; replica_count],
            membership_views: vec![GroupMembers::first(group.members()); replica_count],
            link_is_up: vec![true; replica_count * replica_count],
            is_operational: vec![true; replica_count],
        }
    }

    fn replica_index(&self, process: u32) -> Option<usize> {
        let replica = process.wrapping_sub(self.group.first);
        (replica < self.group.members()).then_some(replica as usize)
    }

    fn apply_change(&mut self, change: Change) {
        match change {
            Change::Begin(fault) => self.active_faults[fault as usize] = true,
            Change::End(fault) => self.active_faults[fault as usize] = false,
            Change::Settings(..) => return,
        }
        let resolved_targets = &self.recording.resolved_targets;
        let conditions = self.plan.conditions(|fault| self.active_faults[fault], resolved_targets);
        let links = self.plan.shape.topology.links.iter();
        for (link, condition) in links.zip(&conditions.links) {
            if let (Some(from), Some(to)) =
                (self.replica_index(link.from), self.replica_index(link.to))
            {
                self.link_is_up[from * self.roles.len() + to] = !condition.cut;
            }
        }
        let first_process = self.group.first as usize;
        for (is_working, condition) in
            self.is_operational.iter_mut().zip(&conditions.processes[first_process..])
        {
            *is_working = condition.is_running() && !condition.stands_still();
        }
    }

    fn observe(&mut self, observation: &Observation) {
        let Some(replica) = self.replica_index(observation.process) else {
            return;
        };
        if let Some(new_state) = ReplicaState::after_observation(observation) {
            self.roles[replica] = new_state.role_and_term;
        }
        if let Observed::Configured(members) = observation.what {
            self.membership_views[replica] = members;
        }
    }

    pub(super) fn is_running(&self, replica: usize) -> bool {
        self.is_operational[replica] && self.roles[replica].is_some()
    }

    /// True if these replicas suffice for a leader to act.
    pub(super) fn is_quorum(&self, leader: usize, replicas: impl Iterator<Item = usize>) -> bool {
        match self.leadership {
            Leadership::ByMajority => self.membership_views[leader]
                .is_decided_by(replicas.fold(0, |mask, replica| mask | 1 << replica)),
            Leadership::ByQuorum(quorum_size) => replicas.count() >= quorum_size as usize,
            Leadership::Appointed => true,
        }
    }

    /// True if a replica can exchange messages with a quorum of running replicas.
    pub(super) fn reaches_quorum(&self, replica: usize) -> bool {
        let replica_count = self.roles.len();
        let can_send =
            |from: usize, to: usize| from == to || self.link_is_up[from * replica_count + to];
        let reachable_replicas = (0..replica_count).filter(|other| {
            self.is_running(*other) && can_send(replica, *other) && can_send(*other, replica)
        });
        self.is_quorum(replica, reachable_replicas)
    }

    /// True if the heartbeats of a leader without a quorum prevent an election: they reach every replica that could win or, during a pre-vote,
    /// so many that the others are no quorum.
    pub(super) fn has_deaf_leader(&self, is_pre_voting: bool) -> bool {
        let count = self.roles.len();
        let running = || (0..count).filter(|replica| self.is_running(*replica));
        running().any(|leader| {
            let Some((ReplicaRole::Leader, term)) = self.roles[leader] else {
                return false;
            };
            let is_unserved = |other: &usize| {
                !self.link_is_up[leader * count + other]
                    || self.roles[*other].is_some_and(|(_, newer)| newer > term)
            };
            let unserved = || running().filter(|other| *other != leader).filter(is_unserved);
            if is_pre_voting {
                !self.is_quorum(leader, unserved())
            } else {
                !unserved().any(|other| self.reaches_quorum(other))
            }
        })
    }

    /// True if a running replica leads and reaches a quorum.
    fn has_working_leader(&self) -> bool {
        (0..self.roles.len()).any(|replica| {
            matches!(self.roles[replica], Some((ReplicaRole::Leader, _)))
                && self.is_operational[replica]
                && self.reaches_quorum(replica)
        })
    }
}

/// The periods of the measured window in which a group had no working leader.
fn leaderless_ranges(
    facts: &EvaluationContext<'_>,
    group: &NodeShape,
    leadership: Leadership,
) -> Vec<(Instant, Instant)> {
    let (from, to) = (facts.plan.window.0, facts.plan.window.1.min(facts.recording.end));
    let clamp_to_window = |moment: Instant| moment.clamp(from, to.max(from));
    let mut time_ranges = Vec::new();
    visit_leaderless_periods(facts, group, leadership, &mut |_, since, until| {
        push_merged_range(&mut time_ranges, clamp_to_window(since), clamp_to_window(until));
    });
    time_ranges
}

/// Visits each period in which a group had no working leader and its state was constant.
pub(super) fn visit_leaderless_periods(
    facts: &EvaluationContext<'_>,
    group: &NodeShape,
    leadership: Leadership,
    visit: &mut dyn FnMut(&GroupState<'_>, Instant, Instant),
) {
    let mut group_state = GroupState::new(facts, group, leadership);
    let mut changes = facts.plan.changes.iter().peekable();
    let end = facts.recording.end;
    let mut period_start = Instant::ZERO;
    let mut advance_to = |group_state: &GroupState<'_>, at: Instant| {
        if period_start < at && !group_state.has_working_leader() {
            visit(group_state, period_start, at);
        }
        period_start = at;
    };
    let is_relevant = |observation: &&Observation| {
        ReplicaState::after_observation(observation).is_some()
            || matches!(observation.what, Observed::Configured(_))
    };
    for observation in facts.observations_of(group).filter(is_relevant) {
        while let Some((at, change)) = changes.next_if(|(at, _)| *at <= observation.at) {
            advance_to(&group_state, *at);
            group_state.apply_change(*change);
        }
        advance_to(&group_state, observation.at);
        group_state.observe(observation);
    }
    for (at, change) in changes.filter(|(at, _)| *at <= end) {
        advance_to(&group_state, *at);
        group_state.apply_change(*change);
    }
    advance_to(&group_state, end);
}

/// Appends a time range, merging it with the previous one if they are adjacent.
fn push_merged_range(time_ranges: &mut Vec<(Instant, Instant)>, from: Instant, to: Instant) {
    match time_ranges.last_mut() {
        _ if from == to => {}
        Some((_, end)) if *end == from => *end = to,
        Some(_) | None => time_ranges.push((from, to)),
    }
}

/// State timelines of the leaders and candidates of each store.
pub(super) fn role_timelines(facts: &EvaluationContext<'_>) -> Vec<StateTimeline> {
    let groups: Vec<_> = facts.plan.led_stores().map(|(group, _)| group).collect();
    let has_several_groups = groups.len() > 1;
    let group_timeline = |group: &&NodeShape| {
        StateTimeline {
        id: if has_several_groups {
            format!("leaders-{}", group.name)
        } else {
            "leaders".to_owned()
        },
        title: if has_several_groups {
            format!("Leaders of {}", group.label)
        } else {
            "Leaders".to_owned()
        },
        definition: "Shows when each replica was a leader, a candidate or down. Two replicas can act as leader in different terms until the older leader learns of the newer term."
            .to_owned(),
        rows: timeline_rows(facts, group),
    }
    };
    groups.iter().map(group_timeline).collect()
}

fn timeline_rows(facts: &EvaluationContext<'_>, group: &NodeShape) -> Vec<StateTimelineRow> {
    let mut rows: Vec<_> = group
        .member_processes()
        .map(|process| StateTimelineRow {
            label: facts.plan.process_label(process).to_owned(),
            spans: Vec::new(),
        })
        .collect();
    let term_name = epoch_name(facts.plan, group.first);
    let initial_state =
        ReplicaState { role_and_term: Some((ReplicaRole::Follower, 0)), role_since: Instant::ZERO };
    let mut replicas = vec![initial_state; rows.len()];
    for observation in facts.observations_of(group) {
        let index = (observation.process - group.first) as usize;
        let Some(new_state) = ReplicaState::after_observation(observation) else {
            continue;
        };
        rows[index].spans.extend(replicas[index].timeline_span(observation.at, term_name));
        replicas[index] = new_state;
    }
    for (row, replica) in rows.iter_mut().zip(&replicas) {
        row.spans.extend(replica.timeline_span(facts.recording.end, term_name));
    }
    rows
}

impl ReplicaState {
    /// The replica's state after an observation; `None` if the observation does not affect its role.
    fn after_observation(observation: &Observation) -> Option<Self> {
        let role = match observation.what {
            Observed::Became { role, term } => Some((role, term)),
            Observed::Crashed { .. } => None,
            _ => return None,
        };
        Some(Self { role_and_term: role, role_since: observation.at })
    }

    /// The timeline span of the current role; `None` for a follower.
    fn timeline_span(&self, now: Instant, term_name: &str) -> Option<StateTimelineSpan> {
        let (label, tone) = match self.role_and_term {
            Some((ReplicaRole::Follower, _)) => return None,
            Some((ReplicaRole::Leader, term)) => {
                (format!("leader of {term_name} {term}"), Tone::Good)
            }
            Some((ReplicaRole::PreCandidate, term)) => {
                (format!("pre-candidate in {term_name} {term}"), Tone::Busy)
            }
            Some((ReplicaRole::Candidate, term)) => {
                (format!("candidate in {term_name} {term}"), Tone::Busy)
            }
            None => ("down".to_owned(), Tone::Bad),
        };
        (self.role_since < now).then(|| StateTimelineSpan {
            from: self.role_since.as_secs(),
            to: now.as_secs(),
            says: label,
            tone,
        })
    }
}
