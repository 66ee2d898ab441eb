//! Notices of the simplifications in `docs/limits.md` that a run depends on.
//!
//! Each limit is reported once, with the first node or call at which the run meets it.

mod hosts;

use netsplit_base::collections::SortedSet;
use netsplit_base::time::Span;
use netsplit_engine::driver::Leadership;
use netsplit_engine::kernel::{Effect, LinkProfile};
use netsplit_engine::plan::{
    DeploymentPlan, FaultSchedule, LifecycleSettings, NodeSettings, Plan, PlannedFault, Release,
    RouteSettings,
};
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::{
    DeploymentChange, HealthChange, Observed, Outcome, ReplicaRole, StartupChange,
};
use netsplit_machines::traffic::Strategy;

use crate::node_kinds::{database, delivers_to_group, guards_minimum_isr, limits_poll_interval};
use crate::policies::connects_per_attempt;
use crate::stores;

/// The payload of one TCP segment on Ethernet, in bytes.
const TCP_SEGMENT_BYTES: u64 = 1460;

/// TCP's initial congestion window, in bytes.
const INITIAL_WINDOW_BYTES: u64 = 10 * TCP_SEGMENT_BYTES;

/// The default limit of a listen backlog on Linux (`somaxconn`).
const LISTEN_BACKLOG: u64 = 4096;

/// A queue of this many requests needs significant memory.
const LONG_QUEUE: u32 = 10_000;

/// The time that a cloud load balancer may take to remove an endpoint.
const CLOUD_ENDPOINT_DELAY: Span = Span::from_millis(10_000);

/// Whether a run meets a limit at a call, and the consequence.
type CallLimit = (fn(&UsedCall<'_>) -> bool, &'static str);

/// Whether a run meets a limit at the node with this index, and the consequence.
type NodeLimit = (fn(&Plan, &Recording, usize) -> bool, &'static str);

const CALL_LIMITS: [CallLimit; 14] = [
    (
        |call| call.breaker_ignores(&[Outcome::BulkheadFull, Outcome::TooManyRequests]),
        "the circuit breaker does not count rejections by a bulkhead or a rate limit as failures, whereas resilience4j does unless it ignores their exceptions, so a burst can open a real breaker",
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
    ),
    (
        |call| call.is_lossy && call.largest_message() > TCP_SEGMENT_BYTES,
        "each message is one packet, so packet loss delays large messages less often than on a real network",
    ),
    (
        |call| call.is_lossy && call.has_long_round_trip,
        "the retransmission timeout does not adapt to the round-trip time, so lost packets are resent too early; raise `network.retransmit`",
    ),
    (
        |call| call.is_lossy && connects_per_attempt(call.settings),
        "a lost handshake packet is resent after `network.retransmit`, whereas Linux waits 1 s, so new connections open too quickly",
    ),
    (
        |call| call.settings.connect_round_trips > 2 && connects_per_attempt(call.settings),
        "TLS session resumption is not modelled, so every request pays for a full handshake",
    ),
    (
        |call| {
            call.is_silenced
                && call.settings.has_pool
                && call.settings.timeout.or(call.settings.deadline).is_none()
        },
        "keepalive pings are not modelled, so a call without a timeout never detects a dead connection",
    ),
    (
        |call| connects_per_attempt(call.settings) && call.largest_message() > INITIAL_WINDOW_BYTES,
        "TCP slow start is not modelled, so large messages on new connections take too few round trips",
    ),
    (
        |call| {
            call.settings.connect_round_trips > 1
                && connects_per_attempt(call.settings)
                && call.callee().accepts.is_none()
        },
        "encryption takes no CPU time, so a TLS handshake for every request is too cheap; set the callee's `connections.work`",
    ),
    (
        |call| !call.settings.has_pool && call.cannot_reconnect_in_time(),
        "connections are free, whereas a real client may reconnect after a timeout, and a TLS handshake would make it time out again; set the call's `connections`",
    ),
    (
        |call| call.is_lossy && call.settings.dns_ttl.is_some(),
        "DNS lookups are instant and never fail, whereas a lost query stalls a real resolver for seconds",
    ),
    (
        |call| {
            call.callee_faults(|effect| effect == Effect::Pause)
                .any(|fault| call.overflows_backlog(fault))
        },
        "kernel buffers are unlimited, so a paused process keeps requests that a real listen backlog would drop",
    ),
    (
        |call| call.holds_connection() && database::locks_rows(call.callee()),
        "a held connection releases its row locks after each call, so a real open transaction blocks other writers for longer",
    ),
    (
        |call| delivers_to_group(call.caller(), call.route) && call.has_crashed_callee(),
        "offsets are committed for each event, whereas Kafka consumers commit whole batches, so a real consumer crash repeats or loses more events",
    ),
];

const NODE_LIMITS: [NodeLimit; 22] = [
    (
        stores::reads_every_replica,
        "each read goes to all replicas, whereas Cassandra asks only the read quorum, so its reads need less capacity but wait for a slow or dead replica; set `replication.read_all_replicas` to false",
    ),
    (
        stores::needs_hash_ring,
        "every replica stores every key, whereas a ring with more nodes than replicas has more capacity, and can lose the quorum of only some keys; set `replication.nodes`",
    ),
    (
        stores::returns_without_hints,
        "no hints are kept for a replica that is down, whereas Cassandra's coordinators deliver the missed writes when it returns, so it is stale for a shorter time there; set `replication.coordinator_hints`",
    ),
    (
        stores::fails_over_as_in_paper,
        "followers vote before they notice the loss of the leader, whereas those of Consul, Nomad and Vault refuse, so an unplanned failover takes about twice as long there; set `replication.sticky_followers`",
    ),
    (
        stores::reads_before_heartbeat,
        "followers learn of a commit with the next write or heartbeat, whereas etcd and ZooKeeper announce it at once, so their follower reads are stale less often; set `replication.announce_commits`",
    ),
    (
        stores::has_random_leader_region,
        "the seed decides which region has the leader, and so the latency; set `replication.first_leader`",
    ),
    (
        has_cdc_failover,
        "change data capture resumes on the new primary, whereas it stops in PostgreSQL unless its replication slot is synchronised to the standby",
    ),
    (
        has_booted_without_scaling,
        "booting takes no CPU time, whereas a real autoscaler may scale up on the CPU use of starting replicas",
    ),
    (
        relies_on_endpoint_delay,
        "callers stop using a terminating replica after 500 ms, whereas a cloud load balancer can take 10 s or more; set `endpoint_delay`",
    ),
    (
        restarts_without_handover,
        "this mode has no planned switchover, so a rollout stops its leader like a crash, and a real switchover is shorter",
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
    ),
    (
        |plan, _, node| limits_poll_interval(&plan.settings[0].nodes[node]),
        "`max_poll_interval` applies to each event, whereas Kafka applies it to up to `max.poll.records` events, so a real consumer exceeds it sooner",
    ),
    (
        has_scaled_up,
        "the autoscaler gets metrics without delay and never waits for cluster capacity, so a real scale-up takes longer",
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
    ),
    (
        replaces_all_at_once,
        "a ready replica gets traffic at once, whereas a real load balancer takes time to add an endpoint, so the downtime of this rollout is too short",
    ),
    (
        exceeds_cpu_request,
        "replicas use more CPU than they request, and contention with other pods is not modelled, so they would be slower on a busy machine",
    ),
    (
        |plan, recording, node| {
            let is_long =
                recording.windows.get(node).is_some_and(|window| window.queue_max >= LONG_QUEUE);
            is_long && plan.settings[0].nodes[node].max_requests.is_none()
        },
        "10,000 or more requests are queued, and their memory is not modelled, so a real process might run out of memory",
    ),
    (
        |plan, _, node| database::needs_predicate_locks(&plan.settings[0].nodes[node]),
        "predicate locks are not modelled, so real transactions that scan a table abort more often",
    ),
    (
        |plan, recording, node| {
            let is_branch = |observed: &Observed| matches!(observed, Observed::Commitment { .. });
            database::has_coordinators(&plan.settings[0].nodes[node])
                && has_observed(plan, recording, node, is_branch)
        },
        "2PC branches do not count towards the thread limit, so a real database saturates earlier",
    ),
    (
        hosts::ignores_clock_offset,
        "a clock `offset` has no effect here, because this node uses only the monotonic clock, whereas Cassandra's drivers timestamp writes with the client's wall clock, and Redis expires locks by its own; skew a store's coordinator, or set the fault's `rate`",
    ),
    (
        hosts::has_fast_disk_in_slowdown,
        "a `slow` fault does not lengthen `fsync`, whereas a stalled disk on a real leader can block all writes; to test that, give the fault `disk: true`",
    ),
    (
        stores::has_disk_stall,
        "a leader whose disk stalls keeps sending heartbeats and commits through its followers, whereas etcd elects a new leader and hashicorp/raft blocks all writes; a `pause` fault is closer to etcd",
    ),
];

/// The notices of a run.
pub(super) fn notices(plan: &Plan, recording: &Recording) -> Vec<String> {
    let topology = &plan.shape.topology;
    let routes = 0..topology.routes.len();
    let calls: Vec<_> = routes.filter_map(|route| UsedCall::new(plan, recording, route)).collect();
    let mut notices = Vec::new();
    let mut add = |name: &str, text: &str| notices.push(format!("Model limit at {name}: {text}."));
    for (applies, text) in CALL_LIMITS {
        if let Some(call) = calls.iter().find(|call| applies(call)) {
            add(call.name, text);
        }
    }
    for (applies, text) in NODE_LIMITS {
        if let Some(node) = (0..topology.nodes.len()).find(|node| applies(plan, recording, *node)) {
            add(&topology.nodes[node].name, text);
        }
    }
    notices
}

/// A call that the run has used, with the conditions on its stream links.
struct UsedCall<'a> {
    plan: &'a Plan,
    recording: &'a Recording,
    route: usize,
    name: &'a str,
    settings: &'a RouteSettings,
    is_lossy: bool,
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
        let mut is_lossy = any_link(|link| link.loss > 0.0);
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
                Some(Effect::Loss { .. }) => is_lossy = is_lossy || affects_call(),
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
            is_lossy: is_lossy && any_link(|link| link.stream),
            has_long_round_trip: is_lossy && any_link(has_long_round_trip),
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
