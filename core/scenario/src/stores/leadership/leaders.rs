//! Leaders of each store over time, and the time without one.

use netsplit_base::internal::SortedSet;
use netsplit_base::panel::{StateTimeline, StateTimelineRow, StateTimelineSpan, Tone};
use netsplit_base::time::{Instant, Span};
use netsplit_base::topology::NodeShape;
use netsplit_engine::driver::Leadership;
use netsplit_engine::observer::{Derived, Facts};
use netsplit_engine::plan::{Change, Plan};
use netsplit_engine::recording::{Observation, Recording};
use netsplit_engine::vocabulary::{GroupMembers, Observed, ReplicaRole};

use super::log_lines::term_of;

/// The latest observed state of a replica.
#[derive(Clone, Copy)]
struct Replica {
    /// The replica's role and term, or `None` while it is down.
    role: Option<(ReplicaRole, u32)>,
    since: Instant,
}

/// The periods of the measured window in which a store had no leader that could act.
pub(super) struct Leaderless {
    /// Start of the window.
    from: Instant,
    /// The periods, sorted and not adjacent.
    time_ranges: Vec<(Instant, Instant)>,
}

impl Leaderless {
    /// The total time without a leader.
    pub(super) fn total(&self) -> Span {
        let lengths = self.time_ranges.iter().map(|(from, to)| *to - *from);
        lengths.fold(Span::ZERO, |sum, length| sum + length)
    }

    /// Time from the beginning of the window to the first leader that could act.
    pub(super) fn until_first_leader(&self) -> Span {
        let initial_gap = self
            .time_ranges
            .first()
            .filter(|(from, _)| *from == self.from);
        initial_gap.map_or(Span::ZERO, |(from, to)| *to - *from)
    }
}

/// Periods in which each store was without a leader that could act.
struct AllLeaderless(Vec<Leaderless>);

impl Derived for AllLeaderless {
    fn of(facts: &Facts<'_>) -> Self {
        let leaderless_periods = |(group, leadership)| Leaderless {
            from: facts.plan.window.0,
            time_ranges: without_leader(facts, group, leadership),
        };
        Self(facts.plan.led_stores().map(leaderless_periods).collect())
    }
}

/// The maximum of `time` over all stores, in seconds; `None` without a store.
pub(super) fn longest(facts: &Facts<'_>, time: fn(&Leaderless) -> Span) -> Option<f64> {
    let groups = facts.get::<AllLeaderless>();
    groups.0.iter().map(time).max().map(Span::as_secs)
}

/// The number of terms that the stores began.
pub(super) fn terms(facts: &Facts<'_>) -> Option<f64> {
    let term_count = |(group, leadership)| {
        let replicas = facts.observations_of(group).filter_map(Replica::after);
        let terms = replicas.filter_map(|replica| replica.role.map(|(_, term)| term));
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
    active: Vec<bool>,
    pub(super) roles: Vec<Option<(ReplicaRole, u32)>>,
    /// Each replica's view of the membership.
    members: Vec<GroupMembers>,
    /// For each (sender, receiver) pair of replicas, true if messages get through.
    passes: Vec<bool>,
    /// For each replica, true if no fault stops it.
    works: Vec<bool>,
}

impl<'a> GroupState<'a> {
    fn new(
        Facts {
            plan, recording, ..
        }: &Facts<'a>,
        group: &'a NodeShape,
        leadership: Leadership,
    ) -> Self {
        let replicas = group.members() as usize;
        Self {
            plan,
            recording,
            group,
            leadership,
            active: vec![false; plan.faults.len()],
            roles: vec![None; replicas],
            members: vec![GroupMembers::first(group.members()); replicas],
            passes: vec![true; replicas * replicas],
            works: vec![true; replicas],
        }
    }

    fn replica(&self, process: u32) -> Option<usize> {
        let replica = process.wrapping_sub(self.group.first);
        (replica < self.group.members()).then_some(replica as usize)
    }

    fn change(&mut self, change: Change) {
        match change {
            Change::Begin(fault) => self.active[fault as usize] = true,
            Change::End(fault) => self.active[fault as usize] = false,
            Change::Settings(..) => return,
        }
        let resolved_targets = &self.recording.resolved_targets;
        let conditions = self
            .plan
            .conditions(|fault| self.active[fault], resolved_targets);
        let links = self.plan.shape.topology.links.iter();
        for (link, condition) in links.zip(&conditions.links) {
            if let (Some(from), Some(to)) = (self.replica(link.from), self.replica(link.to)) {
                self.passes[from * self.roles.len() + to] = !condition.cut;
            }
        }
        let first_process = self.group.first as usize;
        for (is_working, condition) in self
            .works
            .iter_mut()
            .zip(&conditions.processes[first_process..])
        {
            *is_working = condition.is_running() && !condition.stands_still();
        }
    }

    fn observe(&mut self, observation: &Observation) {
        let Some(replica) = self.replica(observation.process) else {
            return;
        };
        if let Some(new_state) = Replica::after(observation) {
            self.roles[replica] = new_state.role;
        }
        if let Observed::Configured(members) = observation.what {
            self.members[replica] = members;
        }
    }

    pub(super) fn is_running(&self, replica: usize) -> bool {
        self.works[replica] && self.roles[replica].is_some()
    }

    /// True if these replicas suffice for a leader to act.
    pub(super) fn is_quorum(&self, leader: usize, replicas: impl Iterator<Item = usize>) -> bool {
        match self.leadership {
            Leadership::ByMajority => self.members[leader]
                .is_decided_by(replicas.fold(0, |mask, replica| mask | 1 << replica)),
            Leadership::ByQuorum(quorum_size) => replicas.count() >= quorum_size as usize,
            Leadership::Appointed => true,
        }
    }

    /// True if a replica can exchange messages with a quorum of running replicas.
    pub(super) fn reaches_quorum(&self, replica: usize) -> bool {
        let replicas = self.roles.len();
        let can_send = |from: usize, to: usize| from == to || self.passes[from * replicas + to];
        let reachable_replicas = (0..replicas).filter(|other| {
            self.is_running(*other) && can_send(replica, *other) && can_send(*other, replica)
        });
        self.is_quorum(replica, reachable_replicas)
    }

    /// True if a running replica leads and reaches a quorum.
    fn has_working_leader(&self) -> bool {
        (0..self.roles.len()).any(|replica| {
            matches!(self.roles[replica], Some((ReplicaRole::Leader, _)))
                && self.works[replica]
                && self.reaches_quorum(replica)
        })
    }
}

/// The periods of the measured window in which a group had no working leader.
fn without_leader(
    facts: &Facts<'_>,
    group: &NodeShape,
    leadership: Leadership,
) -> Vec<(Instant, Instant)> {
    let (from, to) = (
        facts.plan.window.0,
        facts.plan.window.1.min(facts.recording.end),
    );
    let clamp_to_window = |moment: Instant| moment.clamp(from, to.max(from));
    let mut time_ranges = Vec::new();
    walk(facts, group, leadership, &mut |_, since, until| {
        extend(
            &mut time_ranges,
            clamp_to_window(since),
            clamp_to_window(until),
        );
    });
    time_ranges
}

/// Visits each period in which a group had no working leader and its state was constant.
pub(super) fn walk(
    facts: &Facts<'_>,
    group: &NodeShape,
    leadership: Leadership,
    visit: &mut dyn FnMut(&GroupState<'_>, Instant, Instant),
) {
    let mut group_state = GroupState::new(facts, group, leadership);
    let (mut changes, end) = (facts.plan.changes.iter().peekable(), facts.recording.end);
    let mut since = Instant::ZERO;
    let mut advance_to = |group_state: &GroupState<'_>, at: Instant| {
        if since < at && !group_state.has_working_leader() {
            visit(group_state, since, at);
        }
        since = at;
    };
    let is_relevant = |observation: &&Observation| {
        Replica::after(observation).is_some() || matches!(observation.what, Observed::Configured(_))
    };
    for observation in facts.observations_of(group).filter(is_relevant) {
        while let Some((at, change)) = changes.next_if(|(at, _)| *at <= observation.at) {
            advance_to(&group_state, *at);
            group_state.change(*change);
        }
        advance_to(&group_state, observation.at);
        group_state.observe(observation);
    }
    for (at, change) in changes.filter(|(at, _)| *at <= end) {
        advance_to(&group_state, *at);
        group_state.change(*change);
    }
    advance_to(&group_state, end);
}

/// Appends a time range, merging it with the previous one if they are adjacent.
fn extend(time_ranges: &mut Vec<(Instant, Instant)>, from: Instant, to: Instant) {
    match time_ranges.last_mut() {
        _ if from == to => {}
        Some((_, end)) if *end == from => *end = to,
        Some(_) | None => time_ranges.push((from, to)),
    }
}

/// State timelines of the leaders and candidates of each store.
pub(super) fn timelines(facts: &Facts<'_>) -> Vec<StateTimeline> {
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
        rows: rows(facts, group),
    }
    };
    groups.iter().map(group_timeline).collect()
}

fn rows(facts: &Facts<'_>, group: &NodeShape) -> Vec<StateTimelineRow> {
    let mut rows: Vec<_> = group
        .member_processes()
        .map(|process| StateTimelineRow {
            label: facts.plan.process_label(process).to_owned(),
            spans: Vec::new(),
        })
        .collect();
    let term = term_of(facts.plan, group.first);
    let start = Replica {
        role: Some((ReplicaRole::Follower, 0)),
        since: Instant::ZERO,
    };
    let mut replicas = vec![start; rows.len()];
    for observation in facts.observations_of(group) {
        let index = (observation.process - group.first) as usize;
        let Some(new_state) = Replica::after(observation) else {
            continue;
        };
        rows[index]
            .spans
            .extend(replicas[index].span(observation.at, term));
        replicas[index] = new_state;
    }
    for (row, replica) in rows.iter_mut().zip(&replicas) {
        row.spans.extend(replica.span(facts.recording.end, term));
    }
    rows
}

impl Replica {
    /// The replica's state after an observation; `None` if the observation does not affect its role.
    fn after(observation: &Observation) -> Option<Self> {
        let role = match observation.what {
            Observed::Became { role, term } => Some((role, term)),
            Observed::Crashed { .. } => None,
            _ => return None,
        };
        Some(Self {
            role,
            since: observation.at,
        })
    }

    /// The timeline span of the current role; `None` for a follower.
    fn span(&self, now: Instant, term_name: &str) -> Option<StateTimelineSpan> {
        let (label, tone) = match self.role {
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
        (self.since < now).then(|| StateTimelineSpan {
            from: self.since.as_secs(),
            to: now.as_secs(),
            says: label,
            tone,
        })
    }
}
