//! Notices of the simplifications in `docs/limits.md` that a run depends on.
//!
//! Each limit is reported once, with the first node or call at which the run meets it. One that could change a pass makes it inconclusive.

mod bias;
mod hosts;

use netsplit_base::caveat::{Caveat, CaveatCode};
use netsplit_base::collections::SortedSet;
use netsplit_base::time::Span;
use netsplit_engine::driver::Leadership;
use netsplit_engine::kernel::{Effect, LinkProfile, SEGMENT_BYTES};
use netsplit_engine::observer::{Derived, EvaluationContext};
use netsplit_engine::plan::{
    DeploymentPlan, FaultSchedule, LifecycleSettings, NodeSettings, Plan, PlannedFault, Release,
    RouteSettings, Slo,
};
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::{
    DeploymentChange, HealthChange, Observed, Outcome, ReplicaRole, StartupChange,
};
use netsplit_machines::traffic::Strategy;

use crate::assumptions::custom_document;
use crate::node_kinds::{
    database, delivers_to_group, guards_minimum_isr, limits_poll_interval, redelivers,
};
use crate::policies::connects_per_attempt;
use crate::stores;
use bias::Bias;

/// TCP's initial congestion window, in bytes.
const INITIAL_WINDOW_BYTES: u64 = 10 * SEGMENT_BYTES;

/// The default limit of a listen backlog on Linux (`somaxconn`).
const LISTEN_BACKLOG: u64 = 4096;

/// A queue of this many requests needs significant memory.
const LONG_QUEUE: u32 = 10_000;

/// The time that a cloud load balancer may take to remove an endpoint.
const CLOUD_ENDPOINT_DELAY: Span = Span::from_millis(10_000);

/// Whether a run meets a limit at a call, the consequence, and how it may flatter a result.
type CallLimit = (fn(&UsedCall<'_>) -> bool, &'static str, fn(&UsedCall<'_>) -> Bias);

/// Whether a run meets a limit at the node with this index, the consequence, and how it may flatter a result.
type NodeLimit = (fn(&Plan, &Recording, usize) -> bool, &'static str, Bias);

const CALL_LIMITS: [CallLimit; 14] = [
    (
        |call| call.breaker_ignores(&[Outcome::BulkheadFull, Outcome::TooManyRequests]),
        "the circuit breaker does not count rejections by a bulkhead or a rate limit as failures, whereas resilience4j does unless it ignores their exceptions, so a burst can open a real breaker",
        |_| Bias::Milder,
    ),
    (
        |call| {
            call.breaker_ignores(&[
                Outcome::BadRequest,
                Outcome::Unauthorized,
                Outcome::Forbidden,
                Outcome::NotFound,
            ])
        },
        "the circuit breaker counts HTTP 4xx as a success, whereas resilience4j counts every exception by default, so client errors can open a real breaker",
        |_| Bias::Milder,
    ),
    (
        |call| call.is_lossy && call.largest_message() > SEGMENT_BYTES,
        "each message is one packet, so packet loss delays large messages less often than on a real network",
        bias::of_large_messages,
    ),
    (
        |call| call.is_lossy && call.has_long_round_trip,
        "the retransmission timeout does not adapt to the round-trip time, so lost packets are resent too early; raise `network.retransmit`",
        bias::of_early_retransmission,
    ),
    (
        |call| call.is_lossy && connects_per_attempt(call.settings),
        "a lost handshake packet is resent after `network.retransmit`, whereas Linux waits 1 s, so new connections open too quickly",
        bias::of_handshake_loss,
    ),
    (
        |call| call.settings.connect_round_trips > 2 && connects_per_attempt(call.settings),
        "TLS session resumption is not modelled, so every request pays for a full handshake",
        |_| Bias::Unknown,
    ),
    (
        |call| {
            call.is_silenced
                && call.settings.has_pool
                && call.settings.timeout.or(call.settings.deadline).is_none()
        },
        "keepalive pings are not modelled, so a call without a timeout never detects a dead connection",
        |_| Bias::Unknown,
    ),
    (
        |call| connects_per_attempt(call.settings) && call.largest_message() > INITIAL_WINDOW_BYTES,
        "TCP slow start is not modelled, so large messages on new connections take too few round trips",
        bias::of_slow_start,
    ),
    (
        |call| {
            call.settings.connect_round_trips > 1
                && connects_per_attempt(call.settings)
                && call.callee().accepts.is_none()
        },
        "encryption takes no CPU time, so a TLS handshake for every request is too cheap; set the callee's `connections.work`",
        |_| Bias::Unknown,
    ),
    (
        |call| !call.settings.has_pool && call.cannot_reconnect_in_time(),
        "connections are free, whereas a real client may reconnect after a timeout, and a TLS handshake would make it time out again; set the call's `connections`",
        |_| Bias::Milder,
    ),
    (
        |call| call.is_lossy && call.settings.dns_ttl.is_some(),
        "DNS lookups are instant and never fail, whereas a lost query stalls a real resolver for seconds",
        |_| Bias::Unknown,
    ),
    (
        |call| {
            call.callee_faults(|effect| effect == Effect::Pause)
                .any(|fault| call.overflows_backlog(fault))
        },
        "kernel buffers are unlimited, so a paused process keeps requests that a real listen backlog would drop",
        |_| Bias::Unknown,
    ),
    (
        |call| call.holds_connection() && database::locks_rows(call.callee()),
        "a held connection releases its row locks after each call, so a real open transaction blocks other writers for longer",
        |_| Bias::Milder,
    ),
    (
        |call| delivers_to_group(call.caller(), call.route) && call.has_crashed_callee(),
        "offsets are committed for each event, whereas Kafka consumers commit whole batches, so a real consumer crash repeats or loses more events",
        |call| {
            if redelivers(call.caller(), call.route) { Bias::FewerRepeats } else { Bias::Unknown }
        },
    ),
];

const NODE_LIMITS: [NodeLimit; 21] = [
    (
        stores::reads_every_replica,
        "each read goes to all replicas, whereas Cassandra asks only the read quorum, so its reads need less capacity but wait for a slow or dead replica; set `replication.read_all_replicas` to false",
        Bias::Unknown,
    ),
    (
        stores::needs_hash_ring,
        "every replica stores every key, whereas a ring with more nodes than replicas has more capacity, and can lose the quorum of only some keys; set `replication.nodes`",
        Bias::Unknown,
    ),
    (
        stores::returns_without_hints,
        "no hints are kept for a replica that is down, whereas Cassandra's coordinators deliver the missed writes when it returns, so it is stale for a shorter time there; set `replication.coordinator_hints`",
        Bias::Unknown,
    ),
    (
        stores::fails_over_as_in_paper,
        "followers vote before they notice the loss of the leader, whereas those of Consul, Nomad and Vault refuse, so an unplanned failover takes about twice as long there; set `replication.sticky_followers`",
        Bias::Unknown,
    ),
    (
        stores::reads_before_heartbeat,
        "followers learn of a commit with the next write or heartbeat, whereas etcd and ZooKeeper announce it at once, so their follower reads are stale less often; set `replication.announce_commits`",
        Bias::Unknown,
    ),
    (
        stores::has_random_leader_region,
        "the seed decides which region has the leader, and so the latency; set `replication.first_leader`",
        Bias::Unknown,
    ),
    (
        has_cdc_failover,
        "change data capture resumes on the new primary, whereas it stops in PostgreSQL unless its replication slot is synchronised to the standby",
        Bias::Unknown,
    ),
    (
        has_booted_without_scaling,
        "booting takes no CPU time, whereas a real autoscaler may scale up on the CPU use of starting replicas",
        Bias::Unknown,
    ),
    (
        relies_on_endpoint_delay,
        "callers stop using a terminating replica after 500 ms, whereas a cloud load balancer can take 10 s or more; set `endpoint_delay`",
        Bias::Milder,
    ),
    (
        restarts_without_handover,
        "this mode has no planned switchover, so a rollout stops its leader like a crash, and a real switchover is shorter",
        Bias::Unknown,
    ),
    (
        |plan, _, node| {
            let first = plan.shape.topology.nodes[node].first;
            let restarts = |fault: &PlannedFault| {
                matches!(fault.turns, Some(FaultSchedule::Rollout(_)))
                    && fault.processes.contains(&first)
            };
            guards_minimum_isr(&plan.settings[0].nodes[node]) && plan.faults.iter().any(restarts)
        },
        "a restart waits until enough other replicas are in sync, whereas Kafka's controlled shutdown does not, so the tool that restarts the brokers must check the ISR",
        Bias::Unknown,
    ),
    (
        |plan, _, node| limits_poll_interval(&plan.settings[0].nodes[node]),
        "`max_poll_interval` applies to each event, whereas Kafka applies it to up to `max.poll.records` events, so a real consumer exceeds it sooner",
        Bias::Unknown,
    ),
    (
        has_scaled_up,
        "the autoscaler gets metrics without delay and never waits for cluster capacity, so a real scale-up takes longer",
        Bias::Milder,
    ),
    (
        |plan, recording, node| {
            let is_kill = |observed: &Observed| {
                matches!(observed, Observed::Health { change: HealthChange::Killed, .. })
            };
            plan.settings[0].nodes[node].liveness.is_some()
                && has_observed(plan, recording, node, is_kill)
        },
        "a failed liveness probe kills the replica at once, whereas Kubernetes waits up to the grace period, so a real restart can take longer",
        Bias::Milder,
    ),
    (
        replaces_all_at_once,
        "a ready replica gets traffic at once, whereas a real load balancer takes time to add an endpoint, so the downtime of this rollout is too short",
        Bias::Milder,
    ),
    (
        exceeds_cpu_request,
        "replicas use more CPU than they request, and contention with other pods is not modelled, so they would be slower on a busy machine",
        Bias::Unknown,
    ),
    (
        |plan, recording, node| {
            let is_long =
                recording.windows.get(node).is_some_and(|window| window.queue_max >= LONG_QUEUE);
            is_long && plan.settings[0].nodes[node].max_requests.is_none()
        },
        "10,000 or more requests are queued, and their memory is not modelled, so a real process might run out of memory",
        Bias::NoCrash,
    ),
    (
        |plan, _, node| database::needs_predicate_locks(&plan.settings[0].nodes[node]),
        "predicate locks are not modelled, so real transactions that scan a table abort more often",
        Bias::Milder,
    ),
    (
        |plan, recording, node| {
            let is_branch = |observed: &Observed| matches!(observed, Observed::Commitment { .. });
            database::has_coordinators(&plan.settings[0].nodes[node])
                && has_observed(plan, recording, node, is_branch)
        },
        "2PC branches do not count towards the thread limit, so a real database saturates earlier",
        Bias::Milder,
    ),
    (
        hosts::ignores_clock_offset,
        "a clock `offset` has no effect here, because this node uses only the monotonic clock, whereas Cassandra's drivers timestamp writes with the client's wall clock, and Redis expires locks by its own; skew a store's coordinator, or set the fault's `rate`",
        Bias::Unknown,
    ),
    (
        hosts::has_fast_disk_in_slowdown,
        "a `slow` fault does not lengthen `fsync`, whereas a stalled disk on a real leader can block all writes; to test that, give the fault `disk: true`",
        Bias::Unknown,
    ),
];

/// The limits that a run meets, at every call and node: the first of each kind, and then the others that may flatter a result.
pub(super) struct ModelLimits {
    notices: Vec<String>,
    biases: Vec<(Bias, String)>,
}

impl Derived for ModelLimits {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let (plan, recording) = (facts.plan, facts.recording);
        let topology = &plan.shape.topology;
        let routes = 0..topology.routes.len();
        let calls: Vec<_> = routes.filter_map(|it| UsedCall::new(plan, recording, it)).collect();
        let mut limits = Self { notices: Vec::new(), biases: Vec::new() };
        for (applies, text, bias) in CALL_LIMITS {
            limits.add(text, calls.iter().filter(|it| applies(it)).map(|it| (it.name, bias(it))));
        }
        for (applies, text, bias) in NODE_LIMITS {
            let node = (0..topology.nodes.len()).find(|node| applies(plan, recording, *node));
            limits.add(text, node.map(|node| (topology.nodes[node].name.as_str(), bias)));
        }
        limits
    }
}

impl ModelLimits {
    fn add<'a>(&mut self, text: &str, places: impl IntoIterator<Item = (&'a str, Bias)>) {
        for (index, (name, bias)) in places.into_iter().enumerate() {
            let notice = format!("Model limit at {name}: {text}.");
            self.notices.extend((index == 0).then(|| notice.clone()));
            self.biases.push((bias, notice));
        }
    }

    pub(super) fn notices(facts: &EvaluationContext<'_>) -> Vec<String> {
        facts.get::<Self>().notices.clone()
    }

    /// The warning of the first limit without which a real system could miss an SLO. A lab lists its own simplifications.
    pub(super) fn doubt(facts: &EvaluationContext<'_>, goal: &Slo) -> Option<Caveat> {
        custom_document(facts.plan)?;
        let limits = facts.get::<Self>();
        let (_, text) = limits.biases.iter().find(|(bias, _)| bias.could_break(facts, goal))?;
        Some(CaveatCode::ModelLimit.with(text.clone()))
    }
}

/// A call that the run has used, with the conditions on its stream links.
struct UsedCall<'a> {
    plan: &'a Plan,
    recording: &'a Recording,
    route: usize,
    name: &'a str,
    settings: &'a RouteSettings,
    is_lossy: bool,
    /// The highest packet loss rate.
    loss: f64,
    has_long_round_trip: bool,
    /// The initial mean round-trip time of its fastest link, in seconds; 0 for datagrams.
    round_trip: f64,
    /// True if a network partition or a lost host ends connections without a reset.
    is_silenced: bool,
}

impl<'a> UsedCall<'a> {
    fn new(plan: &'a Plan, recording: &'a Recording, index: usize) -> Option<Self> {
        recording.routes.get(index).filter(|series| series.was_used())?;
        let shape = &plan.shape;
        let route = &plan.shape.routes[index];
        let end = shape
            .routes
            .get(index + 1)
            .map_or(shape.link_profiles.len() as u32, |next| next.first_link);
        let links = route.first_link..end;
        let mut profiles = Vec::new();
        let mut seen = SortedSet::new();
        for profile in &shape.link_profiles[links.start as usize..end as usize] {
            if seen.insert(*profile) {
                profiles.push(*profile as usize);
            }
        }
        let any_link = |test: fn(&LinkProfile) -> bool| {
            plan.settings
                .iter()
                .any(|settings| profiles.iter().any(|profile| test(&settings.profiles[*profile])))
        };
        let all_profiles =
            plan.settings.iter().flat_map(|it| profiles.iter().map(|at| &it.profiles[*at]));
        let mut loss = all_profiles.map(|link| link.loss).fold(0.0, f64::max);
        let mut is_silenced = false;
        for fault in
            plan.faults.iter().filter(|fault| fault.from < recording.end && fault.does_something())
        {
            // The target of a fault such as `leader:db` is not in the plan.
            let affects_call = || {
                fault.dynamic_target.is_some() && shape.traits[route.to as usize].is_store
                    || fault.links.iter().any(|link| links.contains(link))
                    || fault
                        .processes
                        .iter()
                        .any(|process| shape.processes[*process as usize].node == route.to)
            };
            match fault.effect {
                Some(Effect::Loss { share, .. }) if affects_call() => loss = loss.max(share),
                Some(Effect::Cut | Effect::HostDown) if plan.settings[0].routes[index].has_pool => {
                    is_silenced = is_silenced || affects_call();
                }
                _ => {}
            }
        }
        Some(Self {
            plan,
            recording,
            route: index,
            round_trip: shortest_round_trip(plan, &profiles),
            name: &shape.topology.routes[index].name,
            settings: &plan.settings[0].routes[index],
            is_lossy: loss > 0.0 && any_link(|link| link.stream),
            loss,
            has_long_round_trip: loss > 0.0 && any_link(has_long_round_trip),
            is_silenced,
        })
    }

    fn caller(&self) -> &NodeSettings {
        &self.plan.settings[0].nodes[self.plan.shape.routes[self.route].from as usize]
    }

    fn callee(&self) -> &NodeSettings {
        &self.plan.settings[0].nodes[self.plan.shape.routes[self.route].to as usize]
    }

    /// The faults with a selected effect that hit a process of the callee during the run.
    fn callee_faults(
        &self,
        is_selected: fn(Effect) -> bool,
    ) -> impl Iterator<Item = &PlannedFault> {
        let shape = &self.plan.shape;
        let callee_processes =
            shape.topology.nodes[shape.routes[self.route].to as usize].processes();
        self.plan.faults.iter().filter(move |fault| {
            fault.effect.is_some_and(is_selected)
                && fault.from < self.recording.end
                && fault.processes.iter().any(|process| callee_processes.contains(process))
        })
    }

    /// True if the call has a circuit breaker and any of these outcomes, outside a lab.
    fn breaker_ignores(&self, outcomes: &[Outcome]) -> bool {
        let outcome_counts = &self.recording.routes[self.route].outcomes;
        outcomes.iter().any(|outcome| outcome_counts[*outcome as usize] > 0)
            && self.plan.has_breaker(self.route)
            && !self.plan.source.is_lab
    }

    fn largest_message(&self) -> u64 {
        self.settings.request_size.max(self.settings.response_size)
    }

    fn holds_connection(&self) -> bool {
        self.plan.settings[0].routes[self.route].holds_connection
    }

    /// True if attempts timed out, and the timeout allows one round trip but not the three of a new TLS 1.3 connection.
    fn cannot_reconnect_in_time(&self) -> bool {
        let too_short = self.round_trip..3.0 * self.round_trip;
        self.settings.timeout.is_some_and(|timeout| too_short.contains(&timeout.as_secs()))
            && self.recording.routes[self.route].outcomes[Outcome::Timeout as usize] > 0
    }

    /// True if more attempts per instance were sent during a pause than a listen backlog holds.
    fn overflows_backlog(&self, pause: &PlannedFault) -> bool {
        if self.settings.has_pool || pause.turns.is_some() {
            return false;
        }
        let series = &self.recording.routes[self.route];
        let bin = self.plan.bin.0;
        let paused_bins = pause.from.0.div_ceil(bin)..pause.to.0 / bin;
        let bins = (0..).zip(series.attempts.iter().zip(&series.refused));
        let sent = bins
            .filter(|(index, _)| paused_bins.contains(index))
            .map(|(_, (attempts, refused))| u64::from(attempts.saturating_sub(*refused)));
        let (first, end) = self.plan.shape.routes[self.route].endpoints;
        sent.sum::<u64>() > LISTEN_BACKLOG * u64::from(end - first)
    }

    /// A crash at time zero only delays the start.
    fn has_crashed_callee(&self) -> bool {
        self.callee_faults(|effect| matches!(effect, Effect::Crash | Effect::HostDown))
            .any(|fault| fault.from.0 > 0 || fault.turns.is_some())
    }
}

fn shortest_round_trip(plan: &Plan, profiles: &[usize]) -> f64 {
    let links = profiles.iter().map(|profile| &plan.settings[0].profiles[*profile]);
    let one_way = links.filter(|link| link.stream).filter_map(|link| link.latency.mean());
    2.0 * one_way.reduce(f64::min).unwrap_or(0.0)
}

/// True if a rollout leaves a service behind a load balancer without a ready replica.
fn replaces_all_at_once(plan: &Plan, recording: &Recording, node: usize) -> bool {
    let mut deployments =
        plan.deployments.iter().filter(|deployment| usize::from(deployment.node) == node);
    deployments.any(|deployment| {
        let has_downtime = |Release { settings, fault, .. }: &Release| {
            let stops_all = settings.strategy == Strategy::Recreate
                || settings.strategy == Strategy::Rolling
                    && settings.spare(deployment.replicas, deployment.replicas)
                        == deployment.replicas;
            stops_all && plan.faults[*fault as usize].from < recording.end
        };
        plan.settings[0].nodes[usize::from(deployment.node)].lifecycle.endpoint_delay.0 > 0
            && deployment.releases.iter().any(has_downtime)
    })
}

fn deployment_of(plan: &Plan, node: usize) -> Option<&DeploymentPlan> {
    let mut deployments = plan.deployments.iter();
    deployments.find(|deployment| usize::from(deployment.node) == node)
}

/// True if a standby takes over a database whose outbox uses change data capture.
fn has_cdc_failover(plan: &Plan, recording: &Recording, node: usize) -> bool {
    let settings = &plan.settings[0].nodes[node];
    let leadership = settings.machine.as_ref().and_then(|machine| machine.leadership());
    database::has_cdc(settings)
        && leadership == Some(Leadership::Appointed)
        && has_observed(plan, recording, node, is_promotion)
}

fn is_promotion(observed: &Observed) -> bool {
    matches!(observed, Observed::Became { role: ReplicaRole::Leader, term: 2.. })
}

/// True if a replica boots under an autoscaler that watches CPU use and never scales up.
fn has_booted_without_scaling(plan: &Plan, recording: &Recording, node: usize) -> bool {
    let is_boot = |observed: &Observed| matches!(observed, Observed::Startup(StartupChange::Begun));
    let deployment = deployment_of(plan, node);
    deployment
        .is_some_and(|deployment| deployment.autoscale.is_some() && deployment.target_lag.is_none())
        && has_observed(plan, recording, node, is_boot)
        && !has_scaled_up(plan, recording, node)
}

/// True if a preStop delay of a few seconds covers only the default endpoint delay.
fn relies_on_endpoint_delay(plan: &Plan, recording: &Recording, node: usize) -> bool {
    let is_terminating = |observed: &Observed| {
        matches!(observed, Observed::Deployment(DeploymentChange::Terminating))
    };
    let shutdown = deployment_of(plan, node).and_then(|deployment| deployment.shutdown);
    let endpoint_delay = plan.settings[0].nodes[node].lifecycle.endpoint_delay;
    endpoint_delay == LifecycleSettings::ENDPOINT_DELAY
        && shutdown
            .is_some_and(|(delay, _)| (endpoint_delay..CLOUD_ENDPOINT_DELAY).contains(&delay))
        && has_observed(plan, recording, node, is_terminating)
}

/// True if a rollout restarts a leader-follower or Multi-Paxos store.
fn restarts_without_handover(plan: &Plan, recording: &Recording, node: usize) -> bool {
    let machine = plan.settings[0].nodes[node].machine.as_ref();
    let leadership = machine.and_then(|machine| machine.leadership());
    let processes = plan.shape.topology.nodes[node].processes();
    let restarts = |fault: &PlannedFault| {
        matches!(fault.turns, Some(FaultSchedule::Rollout(_)))
            && fault.from < recording.end
            && fault.processes.iter().any(|process| processes.contains(process))
    };
    leadership.is_some_and(|leadership| leadership != Leadership::ByMajority)
        && plan.faults.iter().any(restarts)
}

/// Linux adds the round-trip time to its minimum timeout, which matters from about half of that minimum.
fn has_long_round_trip(link: &LinkProfile) -> bool {
    link.latency.mean().is_some_and(|one_way| 4.0 * one_way > link.retransmit.as_secs())
}

fn has_observed(
    plan: &Plan,
    recording: &Recording,
    node: usize,
    test: fn(&Observed) -> bool,
) -> bool {
    let processes = plan.shape.topology.nodes[node].processes();
    recording.observations.iter().any(|seen| processes.contains(&seen.process) && test(&seen.what))
}

fn has_scaled_up(plan: &Plan, recording: &Recording, node: usize) -> bool {
    let is_up = |observed: &Observed| matches!(observed, Observed::Deployment(DeploymentChange::Scaled { from, to }) if to > from);
    let mut autoscaled =
        plan.deployments.iter().filter(|deployment| deployment.autoscale.is_some());
    autoscaled.any(|deployment| usize::from(deployment.node) == node)
        && has_observed(plan, recording, node, is_up)
}

fn exceeds_cpu_request(plan: &Plan, recording: &Recording, node: usize) -> bool {
    let cpu_and_usage = plan.settings[0].nodes[node].cpu.zip(recording.cpus.get(&(node as u16)));
    cpu_and_usage.is_some_and(|(cpu, series)| {
        let guaranteed_ratio = cpu.request / cpu.capacity();
        guaranteed_ratio < 1.0
            && series.window.used > series.window.available.scaled(guaranteed_ratio)
    })
}
