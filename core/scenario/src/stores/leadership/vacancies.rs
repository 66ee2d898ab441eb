//! Splits the time without a leader by its reason.

use netsplit_base::internal::SortedMap;
use netsplit_base::luck::Sampler;
use netsplit_base::time::Instant;
use netsplit_base::topology::NodeShape;
use netsplit_engine::driver::Leadership;
use netsplit_engine::internal::settings_at;
use netsplit_engine::observer::Facts;
use netsplit_engine::vocabulary::{NO_REQUEST, Observed, ReplicaRole};

use super::leaders::{Course, walk};
use crate::cause::{Delay, Mechanism, Part, Vacancy};

/// A period in which a store had no working leader, for one reason.
#[derive(Clone, Copy, Debug)]
pub struct VacantPeriod {
    /// Its start.
    pub from: Instant,
    /// Its end.
    pub to: Instant,
    /// Its reason.
    pub reason: Vacancy,
}

/// The periods of each store over the whole run, in time order, by the store's first process.
pub fn vacancies(facts: &Facts<'_>) -> Vec<(u32, Vec<VacantPeriod>)> {
    let of = |(group, leadership): (&NodeShape, Leadership)| {
        let (elections, mut periods) = (Elections::of(facts, group), Vec::<VacantPeriod>::new());
        walk(facts, group, leadership, &mut |course, from, to| {
            let reason = elections.reason(course);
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

/// The election of one term.
#[derive(Default)]
struct Election {
    candidates: u32,
    is_won: bool,
    /// True if a candidate stood again in less than a round trip.
    is_cut_short: bool,
}

/// The elections of a store, by term.
struct Elections(SortedMap<u32, Election>);

impl Elections {
    fn of(facts: &Facts<'_>, group: &NodeShape) -> Self {
        let mut all = SortedMap::<u32, Election>::new();
        let mut standing = vec![None; group.replicas as usize];
        for seen in facts.observations_of(group) {
            let Observed::Became { role, term } = seen.what else {
                continue;
            };
            let replica = seen.process - group.first;
            if let Some((earlier, since)) = standing[replica as usize].take()
                && matches!(role, ReplicaRole::Candidate | ReplicaRole::PreCandidate)
                && seen.at.since(since).as_secs() < round_trip(facts, group, replica, since)
            {
                all.entry(earlier).or_default().is_cut_short = true;
            }
            let election = all.entry(term).or_default();
            election.is_won |= role == ReplicaRole::Leader;
            if role == ReplicaRole::Candidate {
                election.candidates += 1;
                standing[replica as usize] = Some((term, seen.at));
            }
        }
        Self(all)
    }

    fn reason(&self, course: &Course<'_>) -> Vacancy {
        let replicas = 0..course.roles.len();
        let running = || {
            replicas
                .clone()
                .filter(|replica| course.is_running(*replica))
        };
        if course.leadership == Leadership::Appointed {
            return Vacancy::Failover;
        } else if !running().any(|replica| course.is_quorum(replica, running())) {
            return Vacancy::NoMajority;
        }
        let eligible = running().filter(|replica| course.reaches_quorum(*replica));
        let roles: Vec<_> = eligible
            .filter_map(|replica| course.roles[replica])
            .collect();
        let latest = |wanted| {
            roles
                .iter()
                .filter(|(role, _)| *role == wanted)
                .map(|(_, term)| *term)
                .max()
        };
        match latest(ReplicaRole::Candidate).and_then(|term| self.0.get(&term)) {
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
