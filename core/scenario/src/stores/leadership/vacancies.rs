//! Splits the time without a leader by its reason.

use netsplit_base::collections::SortedMap;
use netsplit_base::random::Sampler;
use netsplit_base::time::{Instant, Span};
use netsplit_base::topology::NodeShape;
use netsplit_engine::driver::Leadership;
use netsplit_engine::driver::replicated_log::ELECTION_TIMEOUT;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::timetable::settings_at;
use netsplit_engine::protocols::RaftSettings;
use netsplit_engine::vocabulary::{NO_REQUEST, Observed, ReplicaRole};
use netsplit_machines::consensus::multi_paxos;

use super::leaders::{GroupState, visit_leaderless_periods};
use crate::cause::{Delay, Mechanism, Part, Vacancy};

/// A period in which a store had no working leader, for one reason.
#[derive(Clone, Copy, Debug)]
pub struct VacantPeriod {
    /// The start of the period.
    pub from: Instant,
    /// The end of the period.
    pub to: Instant,
    /// The reason why the store had no leader.
    pub reason: Vacancy,
}

/// Each store's first process and its leaderless periods over the whole run, in time order. Replicated orchestrators follow the stores.
pub fn vacancies(facts: &EvaluationContext<'_>) -> Vec<(u32, Vec<VacantPeriod>)> {
    let store_periods = |(group, leadership): (&NodeShape, Leadership)| {
        let elections = Elections::of(facts, group);
        let mut periods = Vec::<VacantPeriod>::new();
        let mut trigger = None;
        visit_leaderless_periods(facts, group, leadership, &mut |group_state, from, to| {
            if periods.last().is_none_or(|last| last.to < from) {
                trigger = elections.step_downs.get(&from).copied();
            }
            // If a working leader was deposed, the period is attributed to the cause of that, unless the new election cannot be won.
            let reason = match elections.leaderless_reason(group_state) {
                Vacancy::Failover if trigger == Some(Vacancy::SelfFenced) => Vacancy::SelfFenced,
                reason @ (Vacancy::NoMajority
                | Vacancy::NoCommitQuorum
                | Vacancy::Partitioned
                | Vacancy::DeafLeader
                | Vacancy::SlowVotes
                | Vacancy::Failover) => reason,
                reason => trigger.unwrap_or(reason),
            };
            match periods.last_mut() {
                Some(last) if (last.to, last.reason) == (from, reason) => last.to = to,
                Some(_) | None => periods.push(VacantPeriod { from, to, reason }),
            }
        });
        for gap in periods.chunk_by_mut(|earlier, later| earlier.to == later.from) {
            if let [.., last] = gap
                && last.reason == Vacancy::Unnoticed
                && last.to < facts.recording.end
                && elections.starts.partition_point(|start| *start < last.from)
                    == elections.starts.partition_point(|start| *start <= last.to)
            {
                last.reason = Vacancy::AbsentLeader;
            }
        }
        (group.first, periods)
    };
    let nodes = facts.plan.shape.topology.nodes.iter();
    let orchestrators = nodes.filter(|node| node.kind == "orchestrator" && node.members() > 1);
    let groups =
        facts.plan.led_stores().chain(orchestrators.map(|node| (node, Leadership::ByMajority)));
    groups.map(store_periods).collect()
}

/// The leaderless periods in the measurement window, for the store that is without a leader the longest.
pub(crate) fn attribute_leaderless_time(facts: &EvaluationContext<'_>) -> Vec<Part> {
    let (start, end) = facts.window();
    let store_parts = |(store, periods): (u32, Vec<VacantPeriod>)| -> Vec<Part> {
        let measured_periods =
            periods.iter().filter(|period| period.from < end && start < period.to);
        let attribute_period = |period: &VacantPeriod| {
            let cause = Mechanism::Spent(Delay::Leaderless(period.reason)).at(store);
            let from = period.from.max(start);
            Part { amount: (period.to.min(end) - from).as_secs(), ..cause.hits(NO_REQUEST, from) }
        };
        measured_periods.map(attribute_period).collect()
    };
    let total = |parts: &[Part]| parts.iter().map(|part| part.amount).sum::<f64>();
    let parts_by_store =
        vacancies(facts).into_iter().take(facts.plan.led_stores().count()).map(store_parts);
    parts_by_store.max_by(|left, right| total(left).total_cmp(&total(right))).unwrap_or_default()
}

/// Attributes each term of each store to the reason for its election.
pub(crate) fn attribute_elections(facts: &EvaluationContext<'_>) -> Vec<Part> {
    let mut parts = Vec::new();
    for ((group, leadership), (_, periods)) in facts.plan.led_stores().zip(vacancies(facts)) {
        let mut previous_term = 0;
        for (term, election) in
            Elections::of(facts, group).by_term.iter().filter(|(term, _)| **term > 0)
        {
            let at = election.start;
            let period = periods
                .get(periods.partition_point(|period| period.to < at))
                .filter(|period| period.from <= at);
            let reason =
                period.map_or_else(|| disruption_reason(facts, group, at), |period| period.reason);
            // A gap in ballot numbers is normal, whereas every skipped term stands for an election.
            let term_count = if matches!(leadership, Leadership::ByQuorum(_)) {
                1
            } else {
                term - previous_term
            };
            parts.push(
                Mechanism::NoLeader(reason)
                    .at(group.first)
                    .hits(NO_REQUEST, at)
                    .weighing(term_count.into()),
            );
            previous_term = *term;
        }
    }
    parts
}

/// The reason for an election against a working leader.
fn disruption_reason(facts: &EvaluationContext<'_>, group: &NodeShape, at: Instant) -> Vacancy {
    let node = usize::from(facts.plan.shape.processes[group.first as usize].node);
    let raft = settings_at(facts.plan, at).nodes[node].machine_as::<RaftSettings>();
    if raft.is_some_and(|raft| raft.parameters.election_min < raft.parameters.heartbeat) {
        Vacancy::RareHeartbeats
    } else {
        Vacancy::Deposed
    }
}

/// The election of one term.
#[derive(Default)]
struct Election {
    start: Instant,
    candidate_count: u32,
    is_won: bool,
    /// True if a candidate started another election in less than a round trip.
    is_cut_short: bool,
}

/// The elections of a store.
struct Elections {
    by_term: SortedMap<u32, Election>,
    /// The times at which the terms began, in order.
    starts: Vec<Instant>,
    /// The reason for each time at which a running leader stepped down.
    step_downs: SortedMap<Instant, Vacancy>,
    /// The election quorum size in Multi-Paxos, where it can differ from the commit quorum. It is 0 for other modes.
    quorum: usize,
}

impl Elections {
    fn of(facts: &EvaluationContext<'_>, group: &NodeShape) -> Self {
        let node = usize::from(facts.plan.shape.processes[group.first as usize].node);
        let settings = &facts.plan.settings[0].nodes[node];
        let is_appointed = settings.machine.as_ref().and_then(|machine| machine.leadership())
            == Some(Leadership::Appointed);
        let mut by_term = SortedMap::<u32, Election>::new();
        let mut candidacies = vec![None; group.replicas as usize];
        let mut leader_terms = vec![None; candidacies.len()];
        let mut step_downs = SortedMap::new();
        // After a leader has resigned, only a leadership transfer starts an election sooner than this.
        let min_silence = match settings.machine_as::<RaftSettings>() {
            Some(RaftSettings { parameters, .. }) => {
                parameters.election_min - parameters.heartbeat.min(parameters.election_min)
            }
            None if group.kind == "orchestrator" => ELECTION_TIMEOUT.start.scaled(0.5),
            None => Span::ZERO,
        };
        let mut resigned_at = None;
        for observation in facts.observations_of(group) {
            let Observed::Became { role, term } = observation.what else {
                continue;
            };
            let replica = observation.process - group.first;
            if let Some((earlier_term, since)) = candidacies[replica as usize].take()
                && matches!(role, ReplicaRole::Candidate | ReplicaRole::PreCandidate)
                && observation.at.since(since).as_secs()
                    < vote_round_trip_secs(facts, group, replica, since)
            {
                by_term.entry(earlier_term).or_default().is_cut_short = true;
            }
            let previous_leader_term = std::mem::replace(
                &mut leader_terms[replica as usize],
                (role == ReplicaRole::Leader).then_some(term),
            );
            if previous_leader_term.is_some_and(|old_term| old_term < term) {
                step_downs.insert(observation.at, disruption_reason(facts, group, observation.at));
            } else if previous_leader_term.is_some() && is_appointed {
                step_downs.insert(observation.at, Vacancy::SelfFenced);
            } else if previous_leader_term.is_some() {
                resigned_at = Some(observation.at);
            } else if let Some(at) = resigned_at.take_if(|_| role == ReplicaRole::Candidate)
                && observation.at.since(at) < min_silence
            {
                step_downs.insert(at, Vacancy::Handover);
            }
            let election = by_term
                .entry(term)
                .or_insert(Election { start: observation.at, ..Election::default() });
            election.is_won |= role == ReplicaRole::Leader;
            if role == ReplicaRole::Candidate {
                election.candidate_count += 1;
                candidacies[replica as usize] = Some((term, observation.at));
            }
        }
        let paxos_parameters = settings.machine_as::<multi_paxos::Parameters>();
        let mut starts: Vec<_> = by_term.values().map(|election| election.start).collect();
        netsplit_base::sort::ascending(&mut starts);
        Self {
            by_term,
            starts,
            step_downs,
            quorum: paxos_parameters.map_or(0, |parameters| parameters.election_quorum as usize),
        }
    }

    fn leaderless_reason(&self, group_state: &GroupState<'_>) -> Vacancy {
        let replicas = 0..group_state.roles.len();
        let running_replicas =
            || replicas.clone().filter(|replica| group_state.is_running(*replica));
        if group_state.leadership == Leadership::Appointed {
            return Vacancy::Failover;
        } else if running_replicas().count() < self.quorum {
            return Vacancy::NoMajority;
        } else if !running_replicas()
            .any(|replica| group_state.is_quorum(replica, running_replicas()))
        {
            return if self.quorum > 0 { Vacancy::NoCommitQuorum } else { Vacancy::NoMajority };
        }
        let eligible_replicas =
            running_replicas().filter(|replica| group_state.reaches_quorum(*replica));
        let roles: Vec<_> =
            eligible_replicas.filter_map(|replica| group_state.roles[replica]).collect();
        let highest_term = |target_role| {
            roles.iter().filter(|(role, _)| *role == target_role).map(|(_, term)| *term).max()
        };
        let is_pre_voting = highest_term(ReplicaRole::PreCandidate).is_some();
        match highest_term(ReplicaRole::Candidate).and_then(|term| self.by_term.get(&term)) {
            None if roles.is_empty() => Vacancy::Partitioned,
            None if group_state.has_deaf_leader(is_pre_voting) => Vacancy::DeafLeader,
            None if !is_pre_voting => Vacancy::Unnoticed,
            None | Some(Election { is_won: true, .. }) => Vacancy::Voting,
            Some(Election { is_cut_short: true, .. }) => Vacancy::SlowVotes,
            Some(Election { candidate_count: 2.., .. }) => Vacancy::SplitVote,
            Some(_) => Vacancy::LostElection,
        }
    }
}

/// The mean time that a vote from a candidate's nearest peer takes, including the voter's disk sync, in seconds.
fn vote_round_trip_secs(
    facts: &EvaluationContext<'_>,
    group: &NodeShape,
    candidate: u32,
    at: Instant,
) -> f64 {
    let plan = facts.plan;
    let shape = &facts.plan.shape;
    let node = usize::from(shape.processes[group.first as usize].node);
    let Some(route) = shape.peer_routes[node] else {
        return 0.0;
    };
    let settings = settings_at(plan, at);
    let is_active = |fault: usize| (plan.faults[fault].from..plan.faults[fault].to).contains(&at);
    let links = plan.conditions(is_active, &facts.recording.resolved_targets).links;
    let latency = |from, to| {
        let link = shape.routes[usize::from(route)].link(from, to) as usize;
        let mean = settings.profiles[usize::from(shape.link_profiles[link])].latency.mean();
        mean.unwrap_or(0.0) + links[link].extra.as_secs()
    };
    let peers = (0..group.members()).filter(|peer| *peer != candidate);
    let min_round_trip =
        peers.map(|peer| latency(candidate, peer) + latency(peer, candidate)).reduce(f64::min);
    let fsync_means = settings.nodes[node].fsync.iter().filter_map(Sampler::mean);
    min_round_trip.unwrap_or(0.0) + fsync_means.sum::<f64>()
}
