//! The resolved settings that may change during a run.

use std::fmt::Debug;
use std::sync::Arc;

use netsplit_base::collections::SortedMap;
use netsplit_base::random::{Sampler, Zipf};
use netsplit_base::time::Instant;
use netsplit_base::time::Span;
use netsplit_machines::resilience::ProbeSettings;
use netsplit_machines::traffic::{PoolSettings, RateCurve, SlowdownModel};

use super::SizeEstimate;
use super::cpu::CpuSettings;
use super::health::CheckSettings;
use super::lifecycle::LifecycleSettings;
use super::program::{Handlers, Op, Program};
use super::route::RouteSettings;
use super::shape::Shape;
use crate::driver::{FanOut, MachineSettings};
use crate::kernel::LinkProfile;
use crate::vocabulary::{RequestKind, Verb};

/// The part of a plan that a `set` fault can change during a run.
#[derive(Clone, Debug)]
pub struct Settings {
    /// The settings of each node, by index.
    pub nodes: Vec<NodeSettings>,
    /// The call policies of each route (caller-to-callee edge), by index.
    pub routes: Vec<RouteSettings>,
    /// The link properties for each entry of [`Shape::distances`].
    pub profiles: Vec<LinkProfile>,
    /// The queueing priority of each request type, by type id; higher values are served first. Entry 0 is for untyped requests.
    pub priorities: Vec<u8>,
}

/// The resolved settings of a node.
#[derive(Clone, Debug, Default)]
pub struct NodeSettings {
    /// The thread pool and queue of each process.
    pub pool: PoolSettings,
    /// The model of how contention and warm-up lengthen service times; `None` if neither applies.
    pub pace: Option<SlowdownModel>,
    /// The CPU that the work of each process shares. If `None`, every thread has a core of its own.
    pub cpu: Option<CpuSettings>,
    /// The compiled request handlers.
    pub handlers: Handlers,
    /// The workload, if the node is a client.
    pub workload: Option<WorkloadSettings>,
    /// The settings of the node's driver (stateful component), if it has one.
    pub machine: Option<Arc<dyn MachineSettings>>,
    /// The duration of a disk sync, if the node has a disk.
    pub fsync: Option<Sampler>,
    /// True if the replicas acknowledge a record before its fsync.
    pub defers_fsync: bool,
    /// The time between two syncs, if they are periodic.
    pub flush_interval: Option<Span>,
    /// How the replicas start and leave load balancing.
    pub lifecycle: LifecycleSettings,
    /// The connection limit of each process, if any.
    pub accepts: Option<u32>,
    /// The boot time and startup probe, if configured.
    pub startup: Option<StartupSettings>,
    /// The readiness probe, which adds a process to load balancing or removes it.
    pub readiness: Option<CheckSettings>,
    /// The liveness probe, which restarts a process that fails it.
    pub liveness: Option<CheckSettings>,
    /// The number of requests that a process can hold before it runs out of memory and crashes; unlimited if `None`.
    pub max_requests: Option<u32>,
    /// Probability that a request fails, independently of faults.
    pub error_rate: f64,
    /// The request types that carry no valid credentials (`forged` in the scenario). Executing such a request successfully is recorded
    /// as a violation. Empty for nodes that only forward requests.
    pub forged: Vec<RequestKind>,
}

/// The boot time and startup probe of a process.
#[derive(Clone, Debug)]
pub struct StartupSettings {
    /// The boot time, after which the process opens its connections.
    pub takes: Sampler,
    /// The settings of the startup probe.
    pub probe: ProbeSettings,
}

/// Workload of a client.
#[derive(Clone, Debug)]
pub struct WorkloadSettings {
    /// The arrival model: open or closed loop.
    pub load: Load,
    /// The proportions of reads and writes, or of request types, and their key distributions.
    pub mix: MixSettings,
    /// The lowest key that the client uses.
    pub first: u32,
}

/// The request mix of a client: which operations it sends, in which proportions and on which keys.
#[derive(Clone, Debug)]
pub enum MixSettings {
    /// Untyped reads and writes in a given ratio.
    Plain {
        /// The fraction of requests that are reads.
        reads: f64,
        /// Distribution of the keys.
        keys: Zipf,
    },
    /// A weighted mix of the request types that the scenario declares.
    Types(Vec<TypeSettings>),
}

/// One request type in a client's mix.
#[derive(Clone, Debug)]
pub struct TypeSettings {
    /// The id of the request type.
    pub kind: RequestKind,
    /// The cumulative probability of this type and all earlier ones.
    pub up_to: f64,
    /// The kind of operation, such as a read or a write.
    pub verb: Verb,
    /// Distribution of the keys.
    pub keys: Zipf,
}

/// The arrival model of a client.
#[derive(Clone, Debug)]
pub enum Load {
    /// An open loop: requests arrive at a given rate, regardless of responses.
    Open {
        /// The rate over time.
        curve: RateCurve,
        /// The time range of the spike in `curve`.
        spike: Option<(Instant, Instant)>,
        /// True for Poisson arrivals, false for evenly spaced ones.
        poisson: bool,
        /// Number of returning users; 0 if each request comes from a new user.
        users: u32,
    },
    /// A closed loop: a fixed number of users, each with at most one request in flight.
    Closed {
        /// Number of users.
        users: u32,
        /// The think time between a response and the user's next request.
        think: Sampler,
        /// The mean think time, in seconds.
        think_mean: f64,
        /// The number of requests per user; unlimited if `None`.
        requests: Option<u32>,
        /// The sequence of operations that each user repeats; random if empty.
        journey: Vec<Verb>,
        /// True if reads carry a session token for the user's last write.
        tokens: bool,
    },
}

impl Settings {
    /// The settings of the database that runs the transactions sent to `node`: the node itself, or its first shard if the node is a router.
    pub(crate) fn database_settings(
        &self,
        shape: &Shape,
        node: u16,
    ) -> Option<&dyn MachineSettings> {
        let routes = &shape.routes_of[node as usize];
        let mut callees = routes.iter().map(|route| shape.routes[*route as usize].to);
        let shard = callees.find(|callee| shape.traits[node as usize].is_router && *callee != node);
        self.nodes[shard.unwrap_or(node) as usize].machine.as_deref()
    }

    /// True if any operation may execute more than once, through retries, hedging or a node's own protocol.
    pub fn may_repeat(&self) -> bool {
        let mut routes = self.routes.iter();
        let mut machines = self.nodes.iter().filter_map(|node| node.machine.as_ref());
        routes.any(|route| route.retry.attempts > 1 || route.hedge.is_some())
            || machines.any(|machine| machine.repeats())
    }

    /// True if the node deduplicates the retries of one call; see [`MachineSettings::deduplicates_attempts`].
    pub(crate) fn deduplicates_attempts(&self, node: usize) -> bool {
        let machine = self.nodes[node].machine.as_ref();
        machine.is_some_and(|machine| machine.deduplicates_attempts())
    }

    /// True if any call is hedged with tied requests, where the first attempt to start executing cancels the others.
    pub(crate) fn may_tie(&self) -> bool {
        let mut hedges = self.routes.iter().filter_map(|route| route.hedge);
        hedges.any(|hedge| hedge.tied)
    }

    /// Estimates the numbers of client requests and simulation events in a fault-free run that lasts until `end`.
    pub fn expected(&self, shape: &Shape, end: Instant) -> SizeEstimate {
        let mut memo = SortedMap::new();
        let mut estimate = SizeEstimate::default();
        for (node, route) in self.nodes.iter().zip(&shape.client_routes) {
            let (Some(workload), Some(route)) = (&node.workload, route) else {
                continue;
            };
            let requests = workload.expected_requests(end);
            estimate.requests += requests;
            estimate.events +=
                requests * (1.0 + self.estimate_call_events(shape, (*route, 0), &mut memo));
        }
        estimate
    }

    /// Estimates the events of one call to an endpoint: two messages, its work and its nested calls.
    ///
    /// Results are cached in `memo`, because the number of paths can grow exponentially.
    fn estimate_call_events(
        &self,
        shape: &Shape,
        (route, endpoint): (u16, u16),
        memo: &mut SortedMap<(u16, u16), f64>,
    ) -> f64 {
        if let Some(events) = memo.get(&(route, endpoint)) {
            return *events;
        }
        // This placeholder ends the recursion if the call graph has a cycle.
        memo.insert((route, endpoint), 0.0);
        let callee = shape.routes[route as usize].to as usize;
        let node = &self.nodes[callee];
        let is_service = shape.traits[callee].takes_events;
        let forwarded_endpoint = if is_service { 0 } else { endpoint };
        let machine = node.machine.as_ref();
        let mut handler_events = 0.0_f64;
        for program in node.handlers.endpoint_programs(endpoint) {
            let mut events_of_op = |op: &Op| {
                let endpoint = op.endpoint().unwrap_or(forwarded_endpoint);
                let calls = op.routes().iter();
                let calls =
                    calls.map(|route| self.estimate_call_events(shape, (*route, endpoint), memo));
                match op {
                    Op::Work(_) | Op::Timed { .. } => 1.0,
                    Op::Act | Op::Consult(_) => {
                        machine.map_or(0.0, |machine| machine.expected_events())
                    }
                    // Only one route is taken, so assume the most expensive.
                    Op::Pass { reach: FanOut::One, .. } => calls.fold(0.0, f64::max),
                    _ => calls.sum(),
                }
            };
            let ops = program.used_ops();
            handler_events =
                handler_events.max(ops.map(|(op, usage)| usage.mean * events_of_op(op)).sum());
        }
        let timeout_events = f64::from(u8::from(self.routes[route as usize].timeout.is_some()));
        let events = 2.0 + handler_events + timeout_events;
        memo.insert((route, endpoint), events);
        events
    }
}

impl NodeSettings {
    /// The node's driver settings, or those of its embedded store, if they have type `M`.
    pub fn machine_as<M: MachineSettings>(&self) -> Option<&M> {
        let machine = self.machine.as_ref()?;
        let own_settings = machine.downcast();
        own_settings.or_else(|| machine.embedded()?.downcast())
    }

    /// Creates handlers that run `program` for every operation (read, write and so on).
    pub fn handled_by(program: &Program) -> Handlers {
        Handlers::each(|_| program.clone())
    }
}

impl WorkloadSettings {
    fn expected_requests(&self, end: Instant) -> f64 {
        match &self.load {
            Load::Open { curve, .. } => curve.expected(end),
            // Assumes a minimal response time, so the estimate is an upper bound.
            Load::Closed { users, think_mean, requests, .. } => {
                let per_user = end.as_secs() / (think_mean + 0.001);
                f64::from(*users)
                    * requests.map_or(per_user, |requests| per_user.min(f64::from(requests)))
            }
        }
    }
}
