//! The system that the rules judge: a scenario with its plan, and its traffic while nothing fails.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use crate::driver::Reach;
use crate::experiment;
use crate::kinds;
use crate::params::{Issues, Path};
use crate::plan::{Load, MixSettings, NodeKind, Op, Plan, Program, RouteSettings, Site, Traits};
use crate::scenario::{Document, Scenario};
use crate::time::Span;
use crate::topology::NodeShape;
use crate::vocabulary::{RequestKind, Verb};

/// A scenario with its plan.
pub(super) struct System<'a> {
    pub(super) document: &'a Document,
    pub(super) scenario: std::sync::Arc<Scenario>,
    pub(super) plan: Plan,
    /// Requests a second that each node gets while nothing fails, by their type and what they do.
    flows: BTreeMap<Flow, f64>,
    /// For each node the most attempts that one request at it may become at the end of any chain of calls, and the node there.
    attempts: Vec<(u32, u16)>,
    /// For each node, if whatever it is asked for ends with the deadline that came with it.
    bounded: Vec<bool>,
}

/// Requests of one sort at one node.
pub(super) type Flow = (u16, RequestKind, Verb);

/// A call of a scenario, with the policies that it has.
pub(super) struct Call<'a> {
    pub(super) route: u16,
    pub(super) name: &'a str,
    pub(super) from: u16,
    pub(super) to: u16,
    pub(super) settings: &'a RouteSettings,
}

/// Chains of calls that are looked at.
pub(super) const DEPTH: usize = 16;

impl<'a> System<'a> {
    pub(super) fn new(document: &'a Document) -> Result<Self, Issues> {
        let plan = experiment::plan(document)?;
        let mut system = Self {
            document,
            scenario: document.scenario()?,
            plan,
            flows: BTreeMap::new(),
            attempts: Vec::new(),
            bounded: Vec::new(),
        };
        system.flows = system.flow();
        system.bounded = system.bound();
        system.attempts = system.multiply();
        Ok(system)
    }

    /// Every call that has policies, in the order of their names.
    pub(super) fn calls(&self) -> impl Iterator<Item = Call<'_>> {
        let routes = 0..self.plan.shape.routes.len() as u16;
        let calls = routes.map(|route| self.call(route));
        // Orders of sagas and the like are no calls, and have no policies.
        calls.filter(|call| {
            call.from != call.to
                && !self.traits(call.from).has_protocol
                && self.traits(call.to).refuses_calls.is_none()
        })
    }

    pub(super) fn call(&self, route: u16) -> Call<'_> {
        let place = route as usize;
        let shape = &self.plan.shape;
        Call {
            route,
            name: &shape.topology.routes[place].name,
            from: shape.routes[place].from,
            to: shape.routes[place].to,
            settings: &self.plan.settings[0].routes[place],
        }
    }

    pub(super) fn traits(&self, node: u16) -> &Traits {
        &self.plan.shape.traits[node as usize]
    }

    pub(super) fn node(&self, node: u16) -> &NodeShape {
        &self.plan.shape.topology.nodes[node as usize]
    }

    pub(super) fn nodes(&self) -> impl Iterator<Item = (u16, &NodeShape, &dyn NodeKind)> {
        let nodes = self.plan.shape.topology.nodes.iter().enumerate();
        nodes.filter_map(|(index, node)| {
            let kind = kinds::of(self.scenario.nodes.get(&node.name)?);
            Some((index as u16, node, kind))
        })
    }

    /// Slots of all processes of a node; `None` if they are without limit.
    pub(super) fn slots(&self, node: u16) -> Option<f64> {
        let slots = self.plan.settings[0].nodes[node as usize].pool.slots?;
        Some(f64::from(slots) * f64::from(self.node(node).members()))
    }

    /// The calls that the callee of a call makes in turn.
    pub(super) fn below(&self, call: &Call<'_>) -> impl Iterator<Item = Call<'_>> {
        let callee = call.to;
        self.calls().filter(move |below| below.from == callee)
    }

    /// True if a call may change what its callee keeps or does.
    pub(super) fn writes(&self, call: &Call<'_>) -> bool {
        let (from, to) = (&self.node(call.from).name, &self.node(call.to).name);
        let site = Site::new(&self.scenario, from, kinds::of);
        let caller = self.scenario.nodes.get(from);
        let may_write = caller.is_some_and(|node| kinds::of(node).writes_to(site, to));
        // What comes by events is not known: there it counts what may be.
        let mut sent = self.arrivals(call.to).peekable();
        may_write && (sent.peek().is_none() || sent.any(|((.., verb), _)| verb.mutates()))
    }

    /// The most attempts that one request at a node may become at the end of any chain of calls, and the node there.
    pub(super) fn attempts_below(&self, node: u16) -> (u32, u16) {
        self.attempts[node as usize]
    }

    fn multiply(&self) -> Vec<(u32, u16)> {
        let nodes = self.plan.shape.topology.nodes.len() as u16;
        let mut most: Vec<_> = (0..nodes).map(|node| (1, node)).collect();
        // Each round looks one call further. Calls lead in circles only by mistake; then a few tell enough.
        for _ in 0..DEPTH {
            let before = most.clone();
            for call in self.calls() {
                let (below, end) = before[call.to as usize];
                let all = call.settings.retry.attempts.saturating_mul(below);
                let known = &mut most[call.from as usize];
                *known = (*known).max((all, end));
            }
        }
        most
    }

    /// True if a caller ends a call in any case, because its own deadline does.
    pub(super) fn ends(&self, call: &Call<'_>) -> bool {
        call.longest_attempt().is_some() || self.bounded[call.from as usize]
    }

    /// Deadlines travel from the clients on, as far as each caller hands them on.
    fn bound(&self) -> Vec<bool> {
        let mut bounded = vec![false; self.plan.shape.topology.nodes.len()];
        for _ in 0..DEPTH {
            let before = bounded.clone();
            for (node, bounded) in (0u16..).zip(&mut bounded) {
                let mut to = self.calls().filter(|call| call.to == node).peekable();
                let ends = |call: Call<'_>| {
                    let ends = call.longest_attempt().is_some() || before[call.from as usize];
                    call.settings.propagate && ends
                };
                *bounded = to.peek().is_some() && to.all(ends);
            }
        }
        bounded
    }

    /// Requests a second at the caller of a route that wait for a call on it, and the others.
    pub(super) fn split_by(&self, route: u16) -> (f64, f64) {
        let mut split = (0.0, 0.0);
        for (flow, rate) in self.arrivals(self.call(route).from) {
            let course = self.course(self.program(flow));
            let waits = course
                .iter()
                .any(|op| waits(op) && op.routes().contains(&route));
            *(if waits { &mut split.0 } else { &mut split.1 }) += rate;
        }
        split
    }

    /// True if anybody waits for calls on a route.
    pub(super) fn is_waited_for(&self, route: u16) -> bool {
        let from = self.call(route).from;
        let settings = &self.plan.settings[0].nodes[from as usize];
        let mut ops = settings.handlers.all().flat_map(Program::ops);
        self.traits(from).sends || ops.any(|op| waits(op) && op.routes().contains(&route))
    }

    /// Requests a second that a node gets, by their sort.
    pub(super) fn arrivals(&self, node: u16) -> impl Iterator<Item = (Flow, f64)> {
        let own = self.flows.iter().filter(move |((to, ..), _)| *to == node);
        own.map(|(flow, rate)| (*flow, *rate))
    }

    /// The program that a node runs for such a request.
    pub(super) fn program(&self, (node, kind, verb): Flow) -> &Program {
        let settings = &self.plan.settings[0].nodes[node as usize];
        settings.handlers.of(verb, kind)
    }

    /// The instructions of a program that are carried out while nothing fails, and caches have nothing.
    pub(super) fn course<'p>(&self, program: &'p Program) -> Vec<&'p Op> {
        let mut course = Vec::new();
        let mut place = 0;
        // Jumps lead forwards, so there are no more steps than instructions.
        for _ in 0..program.ops().len() {
            let Some(op) = program.op(place) else { break };
            let may_miss = match op {
                Op::Read(route) => self.traits(self.call(*route).to).is_aside,
                Op::Consult(_) => true,
                _ => false,
            };
            let missed = program.on_failure(place).filter(|_| may_miss);
            place = match (op, missed) {
                (Op::Jump(next), _) => *next,
                (_, Some(other)) => other.next,
                (_, None) => place + 1,
            };
            course.push(op);
        }
        course
    }

    /// The traffic that the requests of clients cause, call by call.
    fn flow(&self) -> BTreeMap<Flow, f64> {
        let mut all = BTreeMap::new();
        let mut front = self.sources();
        for _ in 0..DEPTH {
            let mut next = BTreeMap::new();
            for (flow, rate) in &front {
                *all.entry(*flow).or_insert(0.0) += rate;
                for (to, times) in self.onwards(*flow) {
                    *next.entry(to).or_insert(0.0) += rate * times;
                }
            }
            front = next;
        }
        all
    }

    /// The requests that follow from one, each with how many of them there are.
    fn onwards(&self, flow: Flow) -> Vec<(Flow, f64)> {
        let (_, kind, verb) = flow;
        let mut onwards = Vec::new();
        for op in self.course(self.program(flow)) {
            let verb = match op {
                Op::Read(_) => Verb::Read,
                Op::CompareAndSet(_) => Verb::CompareAndSet,
                _ => verb,
            };
            let routes = op.routes();
            let times = match op {
                Op::Pass {
                    reach: Reach::One, ..
                } => 1.0 / routes.len().max(1) as f64,
                Op::Pass {
                    reach: Reach::Two, ..
                } => {
                    // Both keys are read before they are written.
                    let calls = if verb.mutates() { 4.0 } else { 2.0 };
                    calls / routes.len().max(1) as f64
                }
                Op::Publish { .. } | Op::Unlock(_) | Op::HandOn(_) => 0.0,
                _ => 1.0,
            };
            let to = |route: &u16| ((self.call(*route).to, kind, verb), times);
            onwards.extend(routes.iter().map(to).filter(|_| times > 0.0));
        }
        onwards
    }

    /// The traffic that clients send.
    fn sources(&self) -> BTreeMap<Flow, f64> {
        let mut sources = BTreeMap::new();
        let clients = self.plan.shape.client_routes.iter();
        for (settings, route) in self.plan.settings[0].nodes.iter().zip(clients) {
            let (Some(workload), Some(route)) = (&settings.workload, route) else {
                continue;
            };
            let rate = match &workload.load {
                Load::Open { curve, .. } => {
                    let end = crate::time::Instant::ZERO + self.plan.duration;
                    curve.expected(end) / self.plan.duration.as_secs()
                }
                // Nobody answers faster than this.
                Load::Closed {
                    users, think_mean, ..
                } => f64::from(*users) / (think_mean + 0.01),
            };
            let to = self.call(*route).to;
            for (kind, verb, share) in sorts(&workload.mix) {
                *sources.entry((to, kind, verb)).or_insert(0.0) += rate * share;
            }
        }
        sources
    }
}

/// True if the handler goes on only when its calls have ended.
fn waits(op: &Op) -> bool {
    !matches!(
        op,
        Op::Async(_)
            | Op::Unlock(_)
            | Op::Put { waits: false, .. }
            | Op::Publish { waits: false, .. }
    )
}

/// The sorts of requests of a client, with their shares.
fn sorts(mix: &MixSettings) -> Vec<(RequestKind, Verb, f64)> {
    let sorts = match mix {
        MixSettings::Plain { reads, .. } => vec![
            (RequestKind::default(), Verb::Read, *reads),
            (RequestKind::default(), Verb::Write, 1.0 - reads),
        ],
        MixSettings::Types(types) => {
            let before = [0.0].into_iter().chain(types.iter().map(|one| one.up_to));
            let types = types.iter().zip(before);
            types
                .map(|(one, before)| (one.kind, one.verb, one.up_to - before))
                .collect()
        }
    };
    sorts
        .into_iter()
        .filter(|(.., share)| *share > 0.0)
        .collect()
}

impl Call<'_> {
    /// The path of a policy of the call.
    pub(super) fn path(&self, policy: &str) -> String {
        path("calls", self.name, policy)
    }

    /// Longest time that an attempt can take.
    pub(super) fn longest_attempt(&self) -> Option<Span> {
        let settings = self.settings;
        match (settings.timeout, settings.deadline) {
            (Some(timeout), Some(deadline)) => Some(timeout.min(deadline)),
            (timeout, deadline) => timeout.or(deadline),
        }
    }

    /// Longest time that the call can take with all its attempts, without the waits between them.
    pub(super) fn longest(&self) -> Option<Span> {
        let all = |attempt: Span| attempt * u64::from(self.settings.retry.attempts);
        match (self.settings.deadline, self.settings.timeout.map(all)) {
            (Some(deadline), Some(all)) => Some(deadline.min(all)),
            (deadline, all) => deadline.or(all),
        }
    }
}

/// The path of a field of a named part; of the part itself if it is empty.
pub(super) fn path(place: &str, name: &str, field: &str) -> String {
    let part = Path::root().child(place).child(name);
    match field {
        "" => part.as_str().to_owned(),
        field => format!("{}.{field}", part.as_str()),
    }
}

/// The host of a node falls silent: nobody hears that it is gone.
pub(super) fn silence(target: &str) -> Value {
    json!({ "fault": "crash", "scope": "host", "target": target })
}

/// A fault that hits a node, without its time.
pub(super) fn trouble(kind: &str, target: &str) -> Value {
    json!({ "fault": kind, "target": target })
}
