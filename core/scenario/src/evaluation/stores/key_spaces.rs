//! The relations between data nodes that a design declares. Accesses cannot show them, because a copy that never arrives leaves none.
//!
//! Nodes that hold the same data form one *key space*: a router and its shards, an inline cache and its store, a projection and its event
//! store, and a store and the one that replaces it in the complete fallback of a read.

use std::ops::Range;

use netsplit_base::internal::{SortedMap, SortedSet};
use netsplit_engine::internal::transaction_writes;
use netsplit_engine::plan::{Op, Plan, Program};
use netsplit_engine::vocabulary::{RequestKind, Verb};

use crate::node_kinds::subscriber_routes;

/// A client, a request type, and true for writes.
pub(super) type RequestSource = (u16, RequestKind, bool);

/// Key spaces, each named by the node that holds its data.
pub(super) type Spaces = SortedSet<u16>;

#[derive(Default)]
pub(super) struct KeySpaces {
    /// For each node, the node that holds its data, and the number of nodes in between.
    backends: Vec<(u16, u8)>,
    /// The key space that each fallback store replaces.
    replaced: SortedMap<u16, u16>,
    /// The fallback stores that replace several key spaces at once.
    pub(super) ambiguous: Spaces,
    /// The nodes that every successful request of a source writes, sooner or later.
    pub(super) written: SortedMap<RequestSource, Spaces>,
    /// The nodes from which a request type loads the entries of a cache-aside cache.
    pub(super) loads: SortedMap<(u16, RequestKind), Spaces>,
}

impl KeySpaces {
    pub(super) fn new(plan: &Plan, sources: &SortedSet<RequestSource>) -> Self {
        let backends = (0..plan.shape.traits.len() as u16).map(|node| backend_of(plan, node));
        let mut spaces = Self { backends: backends.collect(), ..Self::default() };
        let mut fallbacks = Vec::new();
        for &source @ (client, kind, writes) in sources {
            let Some(route) = plan.shape.client_routes[usize::from(client)] else {
                continue;
            };
            let mut walk = Walk {
                plan,
                kind,
                spaces: &mut spaces,
                fallbacks: &mut fallbacks,
                seen: SortedMap::new(),
            };
            let reach = walk.call(route, 0, if writes { Verb::Write } else { Verb::Read }, kind);
            spaces.written.insert(source, reach.writes);
        }
        for (tried, substitutes) in fallbacks {
            for substitute in substitutes {
                match tried.first().filter(|_| tried.len() == 1) {
                    Some(tried) => spaces.merge(*tried, substitute),
                    None => spaces.ambiguous.extend([substitute]),
                }
            }
        }
        spaces
    }

    fn merge(&mut self, tried: u16, substitute: u16) {
        let [tried, substitute] = [tried, substitute].map(|node| self.space_of(node));
        if tried != substitute {
            self.replaced.insert(substitute, tried);
        }
    }

    /// The key space of a node.
    pub(super) fn space_of(&self, node: u16) -> u16 {
        let mut space = self.backends[usize::from(node)].0;
        while let Some(replaced) = self.replaced.get(&space) {
            space = *replaced;
        }
        space
    }

    /// Of the accesses of one request to one key space, clients see those at the node with the highest level.
    pub(super) fn level_of(&self, node: u16) -> u8 {
        self.backends[usize::from(node)].1
    }

    /// The nodes whose data is in a key space, as far as they hold it themselves.
    pub(super) fn members(&self, space: u16) -> impl Iterator<Item = u16> {
        let substitutes = self.replaced.keys().copied();
        std::iter::once(space).chain(substitutes.filter(move |node| self.space_of(*node) == space))
    }
}

/// The node that stands for the data of `node`. A router stands for its shards.
fn backend_of(plan: &Plan, node: u16) -> (u16, u8) {
    let shape = &plan.shape;
    let mut routes = shape.routes.iter().filter(|route| route.from != route.to);
    if shape.traits[usize::from(node)].is_cache {
        let store = routes.find(|route| route.from == node);
        let (backend, level) = store.map_or((node, 0), |route| backend_of(plan, route.to));
        return (backend, level + 1);
    }
    match routes.find(|route| route.to == node && shape.traits[usize::from(route.from)].is_router) {
        Some(route) => {
            let (backend, level) = backend_of(plan, route.from);
            (backend, level.saturating_sub(1))
        }
        None if shape.traits[usize::from(node)].is_router => (first_peer_router(plan, node), 8),
        None => (node, 0),
    }
}

/// The first router that shares a shard with this one.
fn first_peer_router(plan: &Plan, router: u16) -> u16 {
    let routes = &plan.shape.routes;
    let is_shard = |node| routes.iter().any(|route| (route.from, route.to) == (router, node));
    let peers = routes.iter().filter(|route| is_shard(route.to)).map(|route| route.from);
    peers.filter(|node| plan.shape.traits[usize::from(*node)].is_router).min().unwrap_or(router)
}

/// The data that some steps use.
#[derive(Clone, Default)]
struct Reach {
    /// The nodes that they may read for their response.
    reads: Spaces,
    /// The nodes that they write whenever they succeed.
    writes: Spaces,
}

impl Reach {
    fn add(&mut self, other: Self) {
        self.reads.extend(other.reads);
        self.writes.extend(other.writes);
    }
}

/// A handler, as the node, endpoint, operation and request type that select it.
type Handler = (u16, u16, u8, RequestKind);

/// A walk through the handlers that one request type runs.
struct Walk<'a> {
    plan: &'a Plan,
    kind: RequestKind,
    spaces: &'a mut KeySpaces,
    /// The nodes that a read tries, with those that it reads instead.
    fallbacks: &'a mut Vec<(Spaces, Spaces)>,
    seen: SortedMap<Handler, Reach>,
}

impl<'a> Walk<'a> {
    fn call(&mut self, route: u16, endpoint: u16, verb: Verb, kind: RequestKind) -> Reach {
        let plan: &'a Plan = self.plan;
        let node = plan.shape.routes[usize::from(route)].to;
        let handler = (node, endpoint, verb as u8, kind);
        if let Some(reach) = self.seen.get(&handler) {
            return reach.clone();
        }
        // Events can form a cycle.
        self.seen.insert(handler, Reach::default());
        let traits = plan.shape.traits[usize::from(node)];
        let handlers = &plan.settings[0].nodes[usize::from(node)].handlers;
        let program = handlers.at(endpoint, verb, kind);
        let context = (if traits.forwards { endpoint } else { 0 }, verb);
        let mut reach = self.steps(program, 0..program.ops().len(), context);
        if traits.is_store || traits.returns_values || traits.is_cache && !traits.is_aside {
            reach.add(self.access(node, verb));
        }
        let saga = plan.orchestrator(plan.shape.topology.nodes[usize::from(node)].first);
        if let Some(saga) = saga.filter(|_| verb.mutates()) {
            for step in (0..saga.steps.len() as u32).filter_map(|step| saga.call(step)) {
                let target = step.action;
                reach.add(match target.transaction {
                    Some(transaction) => self.transaction(target.route, transaction),
                    None => self.call(target.route, target.endpoint, Verb::Write, self.kind),
                });
            }
        }
        self.seen.insert(handler, reach.clone());
        reach
    }

    /// An access to a node with data. A write also starts the node's outbox relay or write-behind flush.
    fn access(&mut self, node: u16, verb: Verb) -> Reach {
        let mut reach = Reach::default();
        let backend = self.spaces.backends[usize::from(node)].0;
        if verb.mutates() {
            let plan: &'a Plan = self.plan;
            for program in &plan.settings[0].nodes[usize::from(node)].handlers.background {
                reach.add(self.steps(program, 0..program.ops().len(), (0, Verb::Write)));
            }
            reach.writes.insert(backend);
        } else {
            reach.reads.insert(backend);
        }
        reach
    }

    fn transaction(&mut self, route: u16, transaction: u32) -> Reach {
        let node = self.plan.shape.routes[usize::from(route)].to;
        let writes = transaction_writes(self.plan, node, transaction);
        self.access(node, if writes { Verb::Write } else { Verb::Read })
    }

    /// `context` is the endpoint and the operation that plain calls forward.
    fn steps(&mut self, program: &Program, range: Range<usize>, context: (u16, Verb)) -> Reach {
        let mut reach = Reach::default();
        let mut index = range.start;
        while index < range.end {
            index = match &program.ops()[index] {
                Op::Jump(end) => {
                    let end = usize::from(*end).min(range.end);
                    let substitutes = self.steps(program, index + 1..end, context).reads;
                    self.relate(program, index, &substitutes, context);
                    reach.reads.extend(substitutes);
                    end
                }
                Op::Branch(arms) if arms.len() > 1 => {
                    let (arms, end) = self.branch(program, arms, context);
                    reach.add(arms);
                    end
                }
                Op::Fork(fork) if fork.count == 0 => fork.next.into(),
                op => {
                    let step = self.step(op, context);
                    reach.writes.extend(step.writes);
                    if !program.usage(index).is_async && !matches!(op, Op::Async(_)) {
                        reach.reads.extend(step.reads);
                    }
                    index + 1
                }
            };
        }
        reach
    }

    /// The reads of any arm and the writes of all arms, with the index after the branch.
    fn branch(
        &mut self,
        program: &Program,
        arms: &[(f64, u16)],
        context: (u16, Verb),
    ) -> (Reach, usize) {
        let starts: Vec<_> = arms.iter().map(|(_, start)| usize::from(*start)).collect();
        let end = match program.ops()[starts[1] - 1] {
            Op::EndArm(end) => usize::from(end),
            _ => program.ops().len(),
        };
        let ranges = starts.iter().zip(starts[1..].iter().chain([&end]));
        let arms = ranges.map(|(start, end)| self.steps(program, *start..*end, context));
        let reach = arms.reduce(|mut all, arm| {
            all.reads.extend(arm.reads);
            all.writes.retain(|node| arm.writes.contains(node));
            all
        });
        (reach.unwrap_or_default(), end)
    }

    fn step(&mut self, op: &Op, (endpoint, verb): (u16, Verb)) -> Reach {
        let forwarded = if verb == Verb::Event { Verb::Write } else { verb };
        let mut reach = Reach::default();
        for &route in op.routes() {
            reach.add(match *op {
                Op::Transaction { number, .. } => self.transaction(route, number),
                Op::Publish { topic, .. } => self.publish(route, topic),
                Op::Read(_) => self.call(route, 0, Verb::Read, self.kind),
                Op::CompareAndSet(_) => self.call(route, 0, Verb::CompareAndSet, self.kind),
                Op::Lock(_) | Op::Unlock(_) | Op::Put { .. } | Op::HandOn(_) => Reach::default(),
                _ => self.call(route, op.endpoint().unwrap_or(endpoint), forwarded, self.kind),
            });
        }
        reach
    }

    fn publish(&mut self, route: u16, topic: RequestKind) -> Reach {
        let plan: &'a Plan = self.plan;
        let broker = &plan.settings[0].nodes[usize::from(plan.shape.routes[usize::from(route)].to)];
        let mut reach = Reach::default();
        for route in subscriber_routes(broker, topic) {
            reach.writes.extend(self.call(route, 0, Verb::Event, topic).writes);
        }
        reach
    }

    /// Records that the steps after `jump` are the fallback of earlier steps: the load after a cache miss, or the complete `else` of a `try`.
    fn relate(
        &mut self,
        program: &Program,
        jump: usize,
        substitutes: &Spaces,
        context: (u16, Verb),
    ) {
        let mut tried = Spaces::new();
        let mut is_complete = false;
        for (op, index) in program.ops()[..jump].iter().zip(0..) {
            let Some(fallback) = program.on_failure(index) else {
                continue;
            };
            if usize::from(fallback.next) != jump + 1 {
                continue;
            }
            is_complete |= !fallback.is_partial;
            for route in op.routes() {
                let callee = self.plan.shape.routes[usize::from(*route)].to;
                if self.plan.shape.traits[usize::from(callee)].is_aside {
                    let loads = self.spaces.loads.entry((callee, self.kind)).or_default();
                    loads.extend(substitutes.iter().copied());
                }
            }
            tried.extend(self.step(op, context).reads);
        }
        let only_tried: Spaces = tried.difference(substitutes).copied().collect();
        if is_complete && !only_tried.is_empty() {
            self.fallbacks.push((only_tried, substitutes.difference(&tried).copied().collect()));
        }
    }
}
