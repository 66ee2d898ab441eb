//! Splits the time without a leader by its reason.

use netsplit_base::internal::{SortedMap, SortedSet};
use netsplit_base::luck::Sampler;
use netsplit_base::time::Instant;
use netsplit_base::topology::NodeShape;
use netsplit_engine::driver::Leadership;
use netsplit_engine::internal::settings_at;
use netsplit_engine::observer::Facts;
use netsplit_engine::vocabulary::{NO_REQUEST, Observed, ReplicaRole};
use netsplit_machines::consensus::{multi_paxos, raft};

use super::leaders::{GroupState, walk};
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

/// The periods of each store over the whole run, in time order, by the store's first process.
pub fn vacancies(facts: &Facts<'_>) -> Vec<(u32, Vec<VacantPeriod>)> {
    let of = |(group, leadership): (&NodeShape, Leadership)| {
        let (elections, mut periods) = (Elections::of(facts, group), Vec::<VacantPeriod>::new());
        let mut trigger = None;
        walk(facts, group, leadership, &mut |group_state, from, to| {
            if periods.last().is_none_or(|last| last.to < from) {
                trigger = elections
                    .depositions
                    .contains(&from)
                    .then(|| disruption(facts, group, from));
            }
            // An election that was not needed is blamed on its trigger, unless it cannot be won.
            let reason = match elections.reason(group_state) {
                reason @ (Vacancy::NoMajority
                | Vacancy::Partitioned
                | Vacancy::SlowVotes
                | Vacancy::Failover) => reason,
                reason => trigger.unwrap_or(reason),
            };
            match periods.last_mut() {
                Some(last) if (last.to, last.reason) == (from, reason) => last.to = to,
                Some(_) | None => periods.push(VacantPeriod { from, to, reason }),
            }
        });
        (group.first, periods)
    };
    facts.plan.led_stores().map(of).collect()
}

/// The measured periods of the store that lacks a leader for longest.
pub(crate) fn parts(facts: &Facts<'_>) -> Vec<Part> {
    let (start, end) = facts.window();
    let of = |(store, periods): (u32, Vec<VacantPeriod>)| -> Vec<Part> {
        let measured = periods
            .iter()
            .filter(|period| period.from < end && start < period.to);
        let part = |period: &VacantPeriod| {
            let (cause, from) = (
                Mechanism::Spent(Delay::Leaderless(period.reason)).at(store),
                period.from.max(start),
            );
            Part {
                amount: (period.to.min(end) - from).as_secs(),
                ..cause.hits(NO_REQUEST, from)
            }
        };
        measured.map(part).collect()
    };
    let total = |parts: &[Part]| parts.iter().map(|part| part.amount).sum::<f64>();
    let stores = vacancies(facts).into_iter().map(of);
    stores
        .max_by(|left, right| total(left).total_cmp(&total(right)))
        .unwrap_or_default()
}

/// Each term of each store, with the state of that store just before it.
pub(crate) fn elections(facts: &Facts<'_>) -> Vec<Part> {
    let mut parts = Vec::new();
    for ((group, leadership), (_, periods)) in facts.plan.led_stores().zip(vacancies(facts)) {
        let mut previous = 0;
        for (term, election) in Elections::of(facts, group)
            .terms
            .iter()
            .filter(|(term, _)| **term > 0)
        {
            let at = election.start;
            let period = periods
                .get(periods.partition_point(|period| period.to < at))
                .filter(|period| period.from <= at);
            let reason =
                period.map_or_else(|| disruption(facts, group, at), |period| period.reason);
            // Ballot numbers have gaps, which are not elections; every skipped term counts.
            let count = if matches!(leadership, Leadership::ByQuorum(_)) {
                1
            } else {
                term - previous
            };
            parts.push(
                Mechanism::NoLeader(reason)
                    .at(group.first)
                    .hits(NO_REQUEST, at)
                    .weighing(count.into()),
            );
            previous = *term;
        }
    }
    parts
}

/// The reason for an election against a working leader.
fn disruption(facts: &Facts<'_>, group: &NodeShape, at: Instant) -> Vacancy {
    let node = usize::from(facts.plan.shape.processes[group.first as usize].node);
    let parameters = settings_at(facts.plan, at).nodes[node].machine_as::<raft::Parameters>();
    if parameters.is_some_and(|raft| raft.election_min < raft.heartbeat) {
        Vacancy::RareHeartbeats
    } else {
        Vacancy::Deposed
    }
}

/// The election of one term.
#[derive(Default)]
struct Election {
    start: Instant,
    candidates: u32,
    is_won: bool,
    /// True if a candidate stood again in less than a round trip.
    is_cut_short: bool,
}

/// The elections of a store.
struct Elections {
    terms: SortedMap<u32, Election>,
    /// The times at which a leader stepped down for a higher term.
    depositions: SortedSet<Instant>,
    /// The number of replicas that elect a leader, if that differs from those that commit.
    quorum: usize,
}

impl Elections {
    fn of(facts: &Facts<'_>, group: &NodeShape) -> Self {
        let mut by_term = SortedMap::<u32, Election>::new();
        let mut standing = vec![None; group.replicas as usize];
        let (mut leading, mut depositions) = (vec![None; standing.len()], SortedSet::new());
        for observation in facts.observations_of(group) {
            let Observed::Became { role, term } = observation.what else {
                continue;
            };
            let replica = observation.process - group.first;
            if let Some((earlier, since)) = standing[replica as usize].take()
                && matches!(role, ReplicaRole::Candidate | ReplicaRole::PreCandidate)
                && observation.at.since(since).as_secs() < round_trip(facts, group, replica, since)
            {
                by_term.entry(earlier).or_default().is_cut_short = true;
            }
            let led = std::mem::replace(
                &mut leading[replica as usize],
                (role == ReplicaRole::Leader).then_some(term),
            );
            if led.is_some_and(|led| led < term) {
                depositions.insert(observation.at);
            }
            let election = by_term.entry(term).or_insert(Election {
                start: observation.at,
                ..Election::default()
            });
            election.is_won |= role == ReplicaRole::Leader;
            if role == ReplicaRole::Candidate {
                election.candidates += 1;
                standing[replica as usize] = Some((term, observation.at));
            }
        }
        let node = usize::from(facts.plan.shape.processes[group.first as usize].node);
        let flexible = facts.plan.settings[0].nodes[node].machine_as::<multi_paxos::Parameters>();
        Self {
            terms: by_term,
            depositions,
            quorum: flexible.map_or(0, |parameters| parameters.election_quorum as usize),
        }
    }

    fn reason(&self, group_state: &GroupState<'_>) -> Vacancy {
        let replicas = 0..group_state.roles.len();
        let running = || {
            replicas
                .clone()
                .filter(|replica| group_state.is_running(*replica))
        };
        if group_state.leadership == Leadership::Appointed {
            return Vacancy::Failover;
        } else if running().count() < self.quorum
            || !running().any(|replica| group_state.is_quorum(replica, running()))
        {
            return Vacancy::NoMajority;
        }
        let eligible = running().filter(|replica| group_state.reaches_quorum(*replica));
        let roles: Vec<_> = eligible
            .filter_map(|replica| group_state.roles[replica])
            .collect();
        let latest = |wanted| {
            roles
                .iter()
                .filter(|(role, _)| *role == wanted)
                .map(|(_, term)| *term)
                .max()
        };
        match latest(ReplicaRole::Candidate).and_then(|term| self.terms.get(&term)) {
            None if roles.is_empty() => Vacancy::Partitioned,
            None if latest(ReplicaRole::PreCandidate).is_none() => Vacancy::Unnoticed,
            None | Some(Election { is_won: true, .. }) => Vacancy::Voting,
            Some(Election {
                is_cut_short: true, ..
            }) => Vacancy::SlowVotes,
            Some(Election {
                candidates: 2.., ..
            }) => Vacancy::SplitVote,
            Some(_) => Vacancy::LostElection,
        }
    }
}

/// The mean time that a vote from a candidate's nearest peer takes, including the voter's disk sync, in seconds.
fn round_trip(facts: &Facts<'_>, group: &NodeShape, candidate: u32, at: Instant) -> f64 {
    let (plan, shape) = (facts.plan, &facts.plan.shape);
    let node = usize::from(shape.processes[group.first as usize].node);
    let Some(route) = shape.peer_routes[node] else {
        return 0.0;
    };
    let settings = settings_at(plan, at);
    let is_active = |fault: usize| (plan.faults[fault].from..plan.faults[fault].to).contains(&at);
    let links = plan
        .conditions(is_active, &facts.recording.resolved_targets)
        .links;
    let latency = |from, to| {
        let link = shape.routes[usize::from(route)].link(from, to) as usize;
        let mean = settings.profiles[usize::from(shape.link_profiles[link])]
            .latency
            .mean();
        mean.unwrap_or(0.0) + links[link].extra.as_secs()
    };
    let peers = (0..group.members()).filter(|peer| *peer != candidate);
    let nearest = peers
        .map(|peer| latency(candidate, peer) + latency(peer, candidate))
        .reduce(f64::min);
    let sync = settings.nodes[node].fsync.iter().filter_map(Sampler::mean);
    nearest.unwrap_or(0.0) + sync.sum::<f64>()
}
