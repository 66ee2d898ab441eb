//! Every value that may change in the middle of a run, resolved to what a simulation needs.

use std::collections::BTreeMap;
use std::fmt::Debug;
use std::sync::Arc;

use netsplit_base::luck::{Sampler, Zipf};
use netsplit_base::time::Instant;
use netsplit_machines::resilience::ProbeSettings;
use netsplit_machines::traffic::{Pace, PoolSettings, RateCurve};

use super::Expected;
use super::cpu::CpuSettings;
use super::health::CheckSettings;
use super::message_times::MessageTimes;
use super::program::{Handlers, Op, Program};
use super::route::RouteSettings;
use super::shape::Shape;
use crate::driver::{MachineSettings, Reach};
use crate::kernel::LinkProfile;
use crate::vocabulary::{RequestKind, Verb};

/// The live part of a plan.
#[derive(Clone, Debug)]
pub struct Settings {
    /// By index of the node.
    pub nodes: Vec<NodeSettings>,
    /// By index of the route.
    pub routes: Vec<RouteSettings>,
    /// By index of [`Shape::distances`].
    pub profiles: Vec<LinkProfile>,
    /// Time of kinds of messages on top of that, by index of the route.
    pub message_times: Vec<MessageTimes>,
    /// Priorities of the types of requests, by number; the first is that of plain requests.
    pub priorities: Vec<u8>,
}

/// The live values of a node.
#[derive(Clone, Debug, Default)]
pub struct NodeSettings {
    /// Slots of a process, and the queue before them.
    pub pool: PoolSettings,
    /// How work slows down in its processes, if it does.
    pub pace: Option<Pace>,
    /// The CPU that the work of each process shares. If `None`, every thread has a core of its own.
    pub cpu: Option<CpuSettings>,
    /// Programs for its requests.
    pub handlers: Handlers,
    /// Requests that it sends by itself.
    pub workload: Option<WorkloadSettings>,
    /// Machine that its processes run beside their slots.
    pub machine: Option<Arc<dyn MachineSettings>>,
    /// Time of a sync of the disk, where there is one.
    pub fsync: Option<Sampler>,
    /// The most connections that one process accepts, if that is limited.
    pub accepts: Option<u32>,
    /// How its processes start, if they are asked whether they are ready.
    pub startup: Option<StartupSettings>,
    /// The probe that lists and unlists its processes.
    pub readiness: Option<CheckSettings>,
    /// The probe that restarts its processes.
    pub liveness: Option<CheckSettings>,
    /// A process crashes when it holds more requests than this.
    pub max_requests: Option<u32>,
    /// Probability that a request fails, independently of faults.
    pub error_rate: f64,
    /// Forged request types, whose successful execution is recorded. Empty for nodes that only forward requests.
    pub forged: Vec<RequestKind>,
}

/// How a process starts.
#[derive(Clone, Debug)]
pub struct StartupSettings {
    /// Time until it has its program and opens its connections.
    pub takes: Sampler,
    /// Settings of the probes that ask whether it is ready.
    pub probe: ProbeSettings,
}

/// Workload of a client.
#[derive(Clone, Debug)]
pub struct WorkloadSettings {
    /// The load.
    pub load: Load,
    /// The mix of requests.
    pub mix: MixSettings,
    /// The first key.
    pub first: u32,
}

/// Mix of a client's requests.
#[derive(Clone, Debug)]
pub enum MixSettings {
    /// Reads and writes.
    Plain {
        /// Share of reads.
        reads: f64,
        /// Distribution of the keys.
        keys: Zipf,
    },
    /// Requests of the scenario's types.
    Types(Vec<TypeSettings>),
}

/// A type of requests, as a client sends it.
#[derive(Clone, Debug)]
pub struct TypeSettings {
    /// Number of the type.
    pub kind: RequestKind,
    /// Share of the requests that are of this type or one before it.
    pub up_to: f64,
    /// The operation.
    pub verb: Verb,
    /// Distribution of the keys.
    pub keys: Zipf,
}

/// Load of a client.
#[derive(Clone, Debug)]
pub enum Load {
    /// At a rate.
    Open {
        /// The rate over time.
        curve: RateCurve,
        /// Poisson, else evenly spaced.
        poisson: bool,
        /// Number of users who come back; 0 if each request comes from somebody new.
        users: u32,
    },
    /// So many users, each with at most one request at a time.
    Closed {
        /// Number of users.
        users: u32,
        /// Time between an answer and the next request.
        think: Sampler,
        /// Mean of that time, in seconds.
        think_mean: f64,
        /// Requests of each user, if there is an end.
        requests: Option<u32>,
        /// Operations of each user in turn; by chance if empty.
        journey: Vec<Verb>,
        /// True if reads name the last write of their user.
        tokens: bool,
    },
}

impl Settings {
    /// The machine that runs the transactions sent to a node: its own, or that of a router's first shard.
    pub(crate) fn database(&self, shape: &Shape, node: u16) -> Option<&dyn MachineSettings> {
        let routes = &shape.routes_of[node as usize];
        let mut callees = routes.iter().map(|route| shape.routes[*route as usize].to);
        let shard = callees.find(|callee| shape.traits[node as usize].is_router && *callee != node);
        self.nodes[shard.unwrap_or(node) as usize]
            .machine
            .as_deref()
    }

    /// True if a call may be made more than once.
    pub fn may_repeat(&self) -> bool {
        let mut routes = self.routes.iter();
        let mut machines = self.nodes.iter().filter_map(|node| node.machine.as_ref());
        routes.any(|route| route.retry.attempts > 1 || route.hedge.is_some())
            || machines.any(|machine| machine.repeats())
    }

    /// See [`MachineSettings::deduplicates_attempts`].
    #[doc(hidden)]
    pub fn deduplicates_attempts(&self, node: usize) -> bool {
        let machine = self.nodes[node].machine.as_ref();
        machine.is_some_and(|machine| machine.deduplicates_attempts())
    }

    /// True if attempts may be tied to each other.
    pub fn may_tie(&self) -> bool {
        let mut hedges = self.routes.iter().filter_map(|route| route.hedge);
        hedges.any(|hedge| hedge.tied)
    }

    /// About how much happens in a run, if nothing goes wrong.
    #[doc(hidden)]
    pub fn expected(&self, shape: &Shape, end: Instant) -> Expected {
        let mut known = BTreeMap::new();
        let mut expected = Expected::default();
        for (node, route) in self.nodes.iter().zip(&shape.client_routes) {
            let (Some(workload), Some(route)) = (&node.workload, route) else {
                continue;
            };
            let requests = workload.expected_requests(end);
            expected.requests += requests;
            expected.events +=
                requests * (1.0 + self.events_of_call(shape, (*route, 0), &mut known));
        }
        expected
    }

    /// About how many events one call to an endpoint on a route causes: two messages, work, and what it calls in turn.
    ///
    /// Each pair is looked at once: over all ways to it, a chain of calls could double the work at every step.
    fn events_of_call(
        &self,
        shape: &Shape,
        (route, endpoint): (u16, u16),
        known: &mut BTreeMap<(u16, u16), f64>,
    ) -> f64 {
        if let Some(events) = known.get(&(route, endpoint)) {
            return *events;
        }
        // Events may lead back to where they come from.
        known.insert((route, endpoint), 0.0);
        let to = shape.routes[route as usize].to as usize;
        let (node, is_service) = (&self.nodes[to], shape.traits[to].takes_events);
        let forwarded = if is_service { 0 } else { endpoint };
        let machine = node.machine.as_ref();
        let mut inside = 0.0_f64;
        for program in node.handlers.all_at(endpoint) {
            let mut events = |op: &Op| {
                let endpoint = op.endpoint().unwrap_or(forwarded);
                let calls = op.routes().iter();
                let calls =
                    calls.map(|route| self.events_of_call(shape, (*route, endpoint), known));
                match op {
                    Op::Work(_) | Op::Timed { .. } => 1.0,
                    Op::Act | Op::Consult(_) => {
                        machine.map_or(0.0, |machine| machine.expected_events())
                    }
                    // Any one of them.
                    Op::Pass {
                        reach: Reach::One, ..
                    } => calls.fold(0.0, f64::max),
                    _ => calls.sum(),
                }
            };
            let ops = program.used_ops();
            inside = inside.max(ops.map(|(op, usage)| usage.mean * events(op)).sum());
        }
        let timer = f64::from(u8::from(self.routes[route as usize].timeout.is_some()));
        let events = 2.0 + inside + timer;
        known.insert((route, endpoint), events);
        events
    }
}

impl NodeSettings {
    /// The machine that its processes run beside their slots, if it is of that type.
    pub fn machine_as<M: 'static>(&self) -> Option<&M> {
        let machine = self.machine.as_ref()?;
        let own = machine.as_any().downcast_ref();
        own.or_else(|| machine.embedded()?.as_any().downcast_ref())
    }

    /// The same program for every verb.
    pub fn handled_by(program: &Program) -> Handlers {
        Handlers::each(|_| program.clone())
    }
}

impl WorkloadSettings {
    fn expected_requests(&self, end: Instant) -> f64 {
        match &self.load {
            Load::Open { curve, .. } => curve.expected(end),
            // Nobody answers faster than this, so the estimate is on the high side.
            Load::Closed {
                users,
                think_mean,
                requests,
                ..
            } => {
                let each = end.as_secs() / (think_mean + 0.001);
                f64::from(*users) * requests.map_or(each, |requests| each.min(f64::from(requests)))
            }
        }
    }
}
