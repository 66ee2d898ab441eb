//! Predicts the probability of a fresh read by the age of the last write, from a store's link and disk latencies.
//!
//! The model ignores faults, repair and overlapping writes, which explain any difference from the measured curve.

use netsplit_base::random::{Draw, DrawKey, Entity, Purpose, Rng, Sampler, Seed};
use netsplit_base::time::Span;
use netsplit_base::topology::NodeShape;
use netsplit_engine::driver::Job;
use netsplit_engine::kernel::LinkProfile;
use netsplit_engine::observer::ExpectationDefinition;
use netsplit_engine::plan::{NodeSettings, Op, Plan};
use netsplit_engine::vocabulary::MessageKind;
use netsplit_machines::replication::quorum::{QuorumSettings, Ring, WarsLatencies, fresh_after};

/// Number of Monte Carlo trials, each a write followed by a read.
const TRIALS: u64 = 1_000;

/// The number of random draws reserved per trial. A trial needs at most 103: two for coordinators, two for client latencies, and eleven for each of
/// nine replicas.
const DRAWS_PER_TRIAL: u64 = 128;

/// The entity that keys the model's random draws.
const MODEL_ENTITY: Entity = Entity::named("expected");

/// The predicted freshness curve for a scenario with one quorum store. It assumes that reads go to all replicas.
pub(super) const FRESHNESS: ExpectationDefinition = ExpectationDefinition {
    curve: "freshness",
    name: "dashed: predicted from network and disk latency",
    says: "The dashed line is the prediction of the WARS staleness model (Bailis et al. 2012), from 1,000 samples of network, processing and disk latency. The predicted staleness ignores queueing, faults, read repair and later writes.",
    applies: |plan| {
        plan.quorum_stores().count() == 1
            && plan.quorum_stores().all(|(_, store)| store.variants.read_routing.is_none())
    },
    values: |facts, ages| {
        let model = facts
            .plan
            .quorum_stores()
            .next()
            .and_then(|(node, quorums)| FreshnessModel::new(facts.plan, node, quorums));
        model.map_or_else(Vec::new, |model| model.fresh_read_ratios(ages))
    },
};

/// A quorum store and its routes.
struct FreshnessModel<'a> {
    plan: &'a Plan,
    settings: QuorumSettings,
    ring: Ring,
    /// The route between the store's processes, and the route from its callers.
    peer_route: usize,
    caller_route: usize,
    node: &'a NodeSettings,
}

/// The random draws of one trial.
struct TrialDraws {
    randomness: Rng,
    draw_index: u64,
}

impl TrialDraws {
    fn draw(&mut self) -> Draw {
        self.draw_index += 1;
        let key = DrawKey::ordinal(self.draw_index);
        self.randomness.draw(MODEL_ENTITY, Purpose::Latency, key)
    }

    fn sample(&mut self, sampler: &Sampler) -> Span {
        sampler.sample(self.draw())
    }
}

impl<'a> FreshnessModel<'a> {
    fn new(plan: &'a Plan, node: &NodeShape, quorums: &QuorumSettings) -> Option<Self> {
        let shape = &plan.shape;
        let store = shape.processes[node.first as usize].node;
        let route = |is_peer: bool| {
            let mut routes = shape.routes.iter();
            routes.position(|route| route.to == store && (route.from == store) == is_peer)
        };
        Some(Self {
            plan,
            settings: *quorums,
            ring: quorums.ring(),
            peer_route: route(true)?,
            caller_route: route(false)?,
            node: &plan.settings[0].nodes[store as usize],
        })
    }

    /// The fraction of reads that are fresh at each of these ages, in seconds.
    fn fresh_read_ratios(&self, ages: &[f64]) -> Vec<f64> {
        let mut thresholds: Vec<Span> =
            (0..TRIALS).map(|trial| self.min_fresh_age(trial)).collect();
        thresholds.sort_unstable();
        let fresh_ratio = |age: &f64| {
            let fresh_count = thresholds.partition_point(|threshold| threshold.as_secs() <= *age);
            fresh_count as f64 / TRIALS as f64
        };
        ages.iter().map(fresh_ratio).collect()
    }

    /// For one trial, the minimum time from the write's response to the read's request at which the read is fresh.
    fn min_fresh_age(&self, trial: u64) -> Span {
        let mut draws =
            TrialDraws { randomness: Rng::new(Seed(1)), draw_index: trial * DRAWS_PER_TRIAL };
        let (start, end) = self.plan.shape.routes[self.caller_route].endpoints;
        let mut pick_coordinator = || start + draws.draw().below(end - start);
        let writer = pick_coordinator();
        let reader = pick_coordinator();
        let trip = |replica| {
            let mut delay =
                |coordinator, kind| self.message_latency(coordinator, replica, kind, &mut draws);
            let write = delay(writer, MessageKind::Write);
            let acknowledgement = delay(writer, MessageKind::Acknowledge);
            let read = delay(reader, MessageKind::Read);
            let answer = delay(reader, MessageKind::Value);
            let fsync = self.node.fsync.as_ref();
            let fsync_time = fsync.map_or(Span::ZERO, |fsync| draws.sample(fsync));
            WarsLatencies {
                write: write + self.service_time(Job::Write, &mut draws) + fsync_time,
                acknowledgement,
                read: read + self.service_time(Job::Read, &mut draws),
                answer,
            }
        };
        let mut trips: Vec<WarsLatencies> = self.ring.replicas_of(trial as u32).map(trip).collect();
        let min_age = fresh_after(&mut trips, self.settings.write, self.settings.read);
        let caller_link = self.link_profile(self.caller_route, 0, reader);
        let client_latency =
            draws.sample(&caller_link.latency) + draws.sample(&caller_link.latency);
        Span(min_age.0.saturating_sub(client_latency.0))
    }

    /// The time that a replica works on a request.
    fn service_time(&self, job: Job, draws: &mut TrialDraws) -> Span {
        let program = self.node.handlers.of_type(job.kind());
        match program.and_then(|program| program.op(0)) {
            Some(Op::Work(time)) => draws.sample(time),
            _ => Span::ZERO,
        }
    }

    /// The latency of a message between a coordinator and a replica; zero if they are the same process.
    fn message_latency(
        &self,
        coordinator: u32,
        replica: u32,
        kind: MessageKind,
        draws: &mut TrialDraws,
    ) -> Span {
        if coordinator == replica {
            return Span::ZERO;
        }
        let latency =
            draws.sample(&self.link_profile(self.peer_route, coordinator, replica).latency);
        let extra_delay = self.plan.settings[0].routes[self.peer_route].message_times.of(kind);
        latency + extra_delay.map_or(Span::ZERO, |sampler| draws.sample(sampler))
    }

    fn link_profile(&self, route: usize, from: u32, to: u32) -> &LinkProfile {
        let shape = &self.plan.shape;
        let link = shape.routes[route].link(from, to) as usize;
        &self.plan.settings[0].profiles[shape.link_profiles[link] as usize]
    }
}
