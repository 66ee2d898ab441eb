//! The state of links, processes and stores at any time of a run.

use std::cell::OnceCell;

use netsplit_base::collections::SortedMap;
use netsplit_base::random::{DrawKey, Entity, Purpose, Rng, Seed};
use netsplit_base::status::Status;
use netsplit_base::time::{Instant, Span};
use netsplit_base::topology::NodeShape;
use netsplit_engine::driver::Leadership;
use netsplit_engine::kernel::Effect;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::Plan;
use netsplit_engine::plan::timetable::settings_at;
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::{DecreeChange, Observed};
use netsplit_machines::consensus::paxos;
use netsplit_machines::replication::quorum::Regions;
use netsplit_scenario::cause::{Delay, Place};
use netsplit_scenario::node_kinds::two_phase::settings::CoordinatorSettings;
use netsplit_scenario::scenario::fault_sentence::MESSAGE_LOSS;
use netsplit_scenario::stores::leadership::vacancies::vacancies;

use super::call_tree::{CallTree, Outage, outages};

/// The number of samples that bound the latency of a link.
const LATENCY_SAMPLES: u64 = 2000;

/// A time range, and the activity that fills it.
pub(super) type DelayPeriod = (Instant, Instant, Delay);

pub(super) struct RunConditions<'a> {
    plan: &'a Plan,
    pub(super) outages: Vec<Vec<Outage>>,
    /// The faults of each link.
    link_faults: SortedMap<u32, Vec<(Instant, Instant, Effect)>>,
    /// By process: the periods in which its store has no leader or its ballot is preempted, in time order.
    stalls: Vec<Vec<DelayPeriod>>,
    /// Cached latency bounds, by settings version and link profile.
    max_latencies: Vec<Vec<OnceCell<Span>>>,
    /// By store and start time: the key of each call to a ring; `None` if simultaneous calls differ.
    ring_keys: SortedMap<(u16, Instant), Option<u32>>,
}

impl<'a> RunConditions<'a> {
    pub(super) fn of(plan: &'a Plan, recording: &Recording) -> Self {
        let mut faults = SortedMap::<_, Vec<_>>::new();
        let static_targets = plan.faults.iter().map(|fault| (fault, &fault.links));
        let resolved_targets = recording
            .resolved_targets
            .iter()
            .map(|hit| (&plan.faults[hit.fault as usize], &hit.links));
        for (fault, links) in static_targets.chain(resolved_targets) {
            for link in links {
                faults
                    .entry(*link)
                    .or_default()
                    .extend(fault.effect.map(|effect| (fault.from, fault.to, effect)));
            }
        }
        let mut stalls = preemption_periods(plan, recording);
        for (store, periods) in vacancies(&EvaluationContext::new(plan, recording)) {
            for process in node_of(plan, store).processes() {
                let periods = periods
                    .iter()
                    .map(|period| (period.from, period.to, Delay::Leaderless(period.reason)));
                stalls[process as usize] = periods.collect();
            }
        }
        let max_latencies =
            vec![vec![OnceCell::new(); plan.settings[0].profiles.len()]; plan.settings.len()];
        Self {
            plan,
            outages: outages(plan, recording),
            link_faults: faults,
            stalls,
            max_latencies,
            ring_keys: ring_keys(plan, recording),
        }
    }

    fn link_fault_effects(
        &self,
        link: u32,
        from: Instant,
        to: Instant,
    ) -> impl Iterator<Item = Effect> {
        let faults = self.link_faults.get(&link).into_iter().flatten();
        faults.filter(move |fault| fault.0 <= to && from < fault.1).map(|fault| fault.2)
    }

    /// True if a link is cut for longer than it takes to lose a single message.
    pub(super) fn is_partitioned(&self, link: u32, from: Instant, to: Instant) -> bool {
        self.link_faults.get(&link).into_iter().flatten().any(|&(start, end, effect)| {
            effect == Effect::Cut && start <= to && from < end && end.since(start) != MESSAGE_LOSS
        })
    }

    /// True if a fault loses a single message of a route in a time range.
    pub(super) fn loses_message(&self, route: u16, from: Instant, to: Instant) -> bool {
        self.link_faults.iter().any(|(link, _)| {
            self.plan.shape.topology.links[*link as usize].route == u32::from(route)
                && self.classify_transit(*link, from, to) == Delay::LostMessage
        })
    }

    /// The link that carries requests between two processes.
    pub(super) fn request_link(&self, route: u16, caller: u32, callee: u32) -> u32 {
        let [from, to] =
            [caller, callee].map(|process| self.plan.shape.processes[process as usize].replica);
        self.plan.shape.routes[usize::from(route)].link(from, to)
    }

    /// Classifies the time of a message on a link. A stream records a lost packet only as a delay beyond the link's latency.
    pub(super) fn classify_transit(&self, link: u32, from: Instant, to: Instant) -> Delay {
        let settings = settings_at(self.plan, from);
        let index = usize::from(self.plan.shape.link_profiles[link as usize]);
        let profile = &settings.profiles[index];
        let mut loss = profile.loss + profile.added_loss;
        let mut added_latency = Span::ZERO;
        for effect in self.link_fault_effects(link, from, to) {
            match effect {
                Effect::Cut if self.is_partitioned(link, from, to) => return Delay::Partition,
                Effect::Cut => return Delay::LostMessage,
                Effect::Loss { share, .. } => loss += share,
                Effect::Latency(extra) => added_latency = added_latency + extra,
                _ => {}
            }
        }
        if loss == 0.0 || profile.bandwidth.is_some() {
            return Delay::Network;
        }
        let version =
            self.plan.settings.iter().position(|other| std::ptr::eq(&raw const **other, settings));
        let max_latency = self.max_latencies[version.unwrap_or(0)][index].get_or_init(|| {
            let draw = |index| {
                Rng::new(Seed(0)).draw(Entity::named(""), Purpose::Latency, DrawKey::ordinal(index))
            };
            (0..LATENCY_SAMPLES)
                .map(|index| profile.latency.sample(draw(index)))
                .max()
                .unwrap_or_default()
        });
        let shape = &self.plan.shape;
        let mut tolerance = profile.retransmit.scaled(0.25);
        // A caller may time out long before a retransmission. Peer messages and reordered datagrams have delays that the sample lacks.
        if profile.reorder == 0.0
            && !shape.is_between_peers(shape.topology.links[link as usize].route as u16)
        {
            tolerance = tolerance.min(*max_latency);
        }
        if to - from > added_latency + *max_latency + tolerance {
            Delay::Retransmission
        } else {
            Delay::Network
        }
    }

    /// The mean latency of a link at an instant, in seconds.
    pub(super) fn mean_latency(&self, link: u32, at: Instant) -> f64 {
        let profile = &settings_at(self.plan, at).profiles
            [usize::from(self.plan.shape.link_profiles[link as usize])];
        let extra = self.link_fault_effects(link, at, at).map(|effect| match effect {
            Effect::Latency(extra) => extra.as_secs(),
            _ => 0.0,
        });
        profile.latency.mean().unwrap_or(f64::INFINITY) + extra.sum::<f64>()
    }

    /// The parts of a time range in which a process's store has no leader, or its ballot is preempted.
    pub(super) fn stalls_between(
        &self,
        process: u32,
        from: Instant,
        to: Instant,
    ) -> impl Iterator<Item = DelayPeriod> {
        let periods = &self.stalls[process as usize];
        let later = periods[periods.partition_point(|period| period.1 <= from)..].iter();
        later
            .take_while(move |period| period.0 < to)
            .map(move |period| (period.0.max(from), period.1.min(to), period.2))
    }

    /// The reason why the replicated store of a process makes no progress at an instant.
    pub(super) fn stall_at(&self, process: u32, at: Instant) -> Option<Delay> {
        let (.., stall) = self.stalls_between(process, at, at + Span(1)).next()?;
        (node_of(self.plan, process).members() > 1).then_some(stall)
    }

    /// True if a process of a quorum store reaches enough replicas for both reads and writes, and asks them all.
    pub(super) fn has_spare_replicas(&self, process: u32, key: Option<u32>, at: Instant) -> bool {
        let node = usize::from(self.plan.shape.processes[process as usize].node);
        let (cut, down) = self.unreachable_peer_counts(process, key, at);
        self.plan.quorum_store(node).is_some_and(|settings| {
            settings.variants.read_routing.is_none()
                && settings.regions == Regions::default()
                && cut + down + settings.read.max(settings.write) <= settings.replicas
        })
    }

    /// The outages of a process, after the time in which it is a spare that has yet to start.
    pub(super) fn absences(&self, recording: &Recording, process: u32) -> Vec<Outage> {
        let mut outages = self.outages[process as usize].clone();
        if self.plan.absent_processes().any(|spare| spare == process) {
            let bins = &recording.processes[process as usize].bins;
            let first_use = bins.iter().position(|bin| bin.busy_area > 0);
            let used =
                first_use.map_or(Instant::NEVER, |bin| Instant(recording.bin.0 * bin as u64));
            let to = outages.first().map_or(used, |first| first.from.min(used));
            outages.insert(0, Outage { from: Instant::ZERO, to, status: Status::Absent });
        }
        outages
    }

    /// The reason why a process does not run at an instant.
    pub(super) fn outage_at(&self, process: u32, at: Instant) -> Option<Delay> {
        let mut outages = self.outages[process as usize].iter();
        outages
            .find(|outage| {
                (outage.from..outage.to).contains(&at) && outage.status != Status::Absent
            })
            .map(outage_delay)
    }

    /// The key for which a request has last called a process, if that process belongs to a ring.
    pub(super) fn ring_key(&self, journey: &CallTree, process: u32, at: Instant) -> Option<u32> {
        if self.ring_keys.is_empty() {
            return None;
        }
        let call = journey.calls.iter().rfind(|call| {
            call.attempts.iter().any(|attempt| attempt.to == Some(process) && attempt.sent <= at)
        })?;
        let store = self.plan.shape.processes[process as usize].node;
        *self.ring_keys.get(&(store, call.from))?
    }

    /// The replicas of a process's node; on a ring, only those of `key`.
    fn replicas(&self, process: u32, key: Option<u32>) -> impl Iterator<Item = u32> {
        let node = usize::from(self.plan.shape.processes[process as usize].node);
        let placement = key.and_then(|key| Some((self.plan.quorum_store(node)?.ring(), key)));
        let shape = node_of(self.plan, process);
        shape.member_processes().filter(move |member| {
            placement.is_none_or(|(ring, key)| ring.stores(member - shape.first, key))
        })
    }

    /// The number of a process's fellow replicas that a partition separates from it, and the number that are otherwise unreachable.
    pub(super) fn unreachable_peer_counts(
        &self,
        process: u32,
        key: Option<u32>,
        at: Instant,
    ) -> (u32, u32) {
        let shape = &self.plan.shape;
        let Some(route) = shape.peer_routes[usize::from(shape.processes[process as usize].node)]
        else {
            return (0, 0);
        };
        let mut cut = 0;
        let mut down = 0;
        for peer in self.replicas(process, key).filter(|peer| *peer != process) {
            let links =
                [self.request_link(route, process, peer), self.request_link(route, peer, process)];
            if links.iter().any(|link| self.is_partitioned(*link, at, at)) {
                cut += 1;
            } else if self.outage_at(peer, at).is_some() {
                down += 1;
            }
        }
        (cut, down)
    }

    /// True if a partition leaves a replica without a majority.
    pub(super) fn is_isolated(&self, process: u32, key: Option<u32>, at: Instant) -> bool {
        let (cut, down) = self.unreachable_peer_counts(process, key, at);
        cut > 0 && 2 * (cut + down) >= self.replicas(process, key).count() as u32
    }

    /// The unreachable peer or participant of a process whose protocol makes no progress at an instant.
    pub(super) fn unreachable_dependency(
        &self,
        process: u32,
        key: Option<u32>,
        at: Instant,
    ) -> Option<(Delay, Place)> {
        let shape = &self.plan.shape;
        let node = usize::from(shape.processes[process as usize].node);
        let is_coordinator = self.plan.orchestrator(process).is_some()
            || self.plan.settings[0].nodes[node].machine_as::<CoordinatorSettings>().is_some();
        let routes = shape.routes_of[node]
            .iter()
            .filter(|route| is_coordinator && !shape.is_between_peers(**route));
        let participant =
            routes.copied().find_map(|route| self.unreachable_callee(route, process, at));
        let machine = self.plan.settings[0].nodes[node].machine.as_ref();
        let needs_majority =
            machine.and_then(|machine| machine.leadership()) == Some(Leadership::ByMajority);
        participant.or_else(|| match self.unreachable_peer_counts(process, key, at) {
            (0, 0) => None,
            _ if self.has_spare_replicas(process, key, at) => None,
            // A majority is up, so the replica that is down does not explain the wait.
            (0, down) if needs_majority && 2 * down < shape.topology.nodes[node].members() => None,
            (0, _) => Some((Delay::NoQuorum, Place::Process(process))),
            _ => Some((Delay::Partition, Place::Call(shape.peer_routes[node]?))),
        })
    }

    /// The reason why the callee of a route cannot respond to a caller. The loss of some replicas of a store is none, while the others serve.
    pub(super) fn unreachable_callee(
        &self,
        route: u16,
        caller: u32,
        at: Instant,
    ) -> Option<(Delay, Place)> {
        let shape = &self.plan.shape;
        let index = usize::from(shape.routes[usize::from(route)].to);
        let node = &shape.topology.nodes[index];
        let obstacle = |callee| {
            let link = self.request_link(route, caller, callee);
            let is_cut = self.is_partitioned(link, at, at) || self.is_partitioned(link ^ 1, at, at);
            let outage = self.outage_at(callee, at).map(|delay| (delay, Place::Process(callee)));
            outage.or(is_cut.then_some((Delay::Partition, Place::Call(route))))
        };
        let reachable = node.member_processes().find(|callee| obstacle(*callee).is_none());
        if let Some(replica) = reachable.filter(|_| shape.peer_routes[index].is_some()) {
            let stall = self.stall_at(replica, at).map(|stall| (stall, Place::Process(replica)));
            return stall.or_else(|| {
                self.plan.quorum_store(index).filter(|store| !store.ring().is_sharded())?;
                self.unreachable_dependency(replica, None, at)
            });
        }
        // A participant responds only after it has written to the store that keeps its log.
        let mut logs = shape.routes_of[index].iter().filter(|route| {
            node.kind == "participant"
                && shape.traits[usize::from(shape.routes[usize::from(**route)].to)].is_store
                && !shape.is_between_peers(**route)
        });
        let at_members = node.member_processes().find_map(obstacle);
        at_members
            .or_else(|| logs.find_map(|route| self.unreachable_callee(*route, node.first, at)))
    }
}

fn ring_keys(plan: &Plan, recording: &Recording) -> SortedMap<(u16, Instant), Option<u32>> {
    let mut keys = SortedMap::new();
    for call in &recording.store_calls {
        if plan.quorum_store(call.store.into()).is_some_and(|store| store.ring().is_sharded()) {
            let known = keys.entry((call.store, call.invoked)).or_insert(Some(call.key));
            known.take_if(|key| *key != call.key);
        }
    }
    keys
}

pub(super) fn node_of(plan: &Plan, process: u32) -> &NodeShape {
    &plan.shape.topology.nodes[usize::from(plan.shape.processes[process as usize].node)]
}

pub(super) fn outage_delay(outage: &Outage) -> Delay {
    if outage.status == Status::Paused { Delay::Pause } else { Delay::Downtime }
}

pub(super) fn paxos_parameters(
    plan: &Plan,
    process: u32,
    at: Instant,
) -> Option<&paxos::Parameters> {
    settings_at(plan, at).nodes[usize::from(plan.shape.processes[process as usize].node)]
        .machine_as()
}

/// The periods from the start of each process's losing ballot until its next ballot. Once it has learned the winner, it is in backoff.
fn preemption_periods(plan: &Plan, recording: &Recording) -> Vec<Vec<DelayPeriod>> {
    let processes = &plan.shape.processes;
    let mut periods = vec![Vec::new(); processes.len()];
    let mut open_ballots = vec![None; processes.len()];
    let mut backoff_starts = vec![None; processes.len()];
    // Both maps are keyed by node and Paxos decree.
    let mut promised = SortedMap::new();
    let mut chosen = SortedMap::new();
    for observation in &recording.observations {
        let Observed::Decree { decree, ballot, change } = observation.what else {
            continue;
        };
        let process = observation.process as usize;
        let slot = (processes[process].node, decree);
        match change {
            DecreeChange::Promised | DecreeChange::Accepted(_) => {
                let highest_ballot = promised.entry(slot).or_insert(ballot.0);
                *highest_ballot = ballot.0.max(*highest_ballot);
            }
            DecreeChange::Learned(value) => {
                chosen.insert(slot, value.proposed.proposer());
                if paxos_parameters(plan, observation.process, observation.at)
                    .is_some_and(|paxos| paxos.backoff > Span::ZERO)
                {
                    backoff_starts[process].get_or_insert(observation.at);
                }
            }
            DecreeChange::Begun => {
                let lost_at = backoff_starts[process].take().unwrap_or(observation.at);
                let Some((since, earlier_slot, earlier_ballot)) =
                    open_ballots[process].replace((observation.at, slot, ballot))
                else {
                    continue;
                };
                let is_outbid =
                    earlier_slot == slot && promised.get(&slot) > Some(&earlier_ballot.0);
                if is_outbid
                    || chosen
                        .get(&earlier_slot)
                        .is_some_and(|winner| *winner != earlier_ballot.proposer())
                {
                    periods[process].push((since, lost_at, Delay::Preempted));
                    if lost_at < observation.at {
                        periods[process].push((lost_at, observation.at, Delay::BallotBackoff));
                    }
                }
            }
        }
    }
    periods
}
