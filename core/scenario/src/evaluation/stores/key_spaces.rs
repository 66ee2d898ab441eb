//! The relations between data nodes that a design declares. Accesses cannot show them, because a copy that never arrives leaves none.
//!
//! Nodes that hold the same data form one *key space*: a router and its shards, an inline cache and its store, a projection and its event
//! store, a store and the one that replaces it in the complete fallback of a read, and the stores among which a balancer, a `branch` or a
//! `set` fault chooses for the same requests.

use std::ops::Range;

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_engine::plan::is_in_degrading_try;
use netsplit_engine::plan::{Op, Plan, Program, Settings};
use netsplit_engine::simulation::call::accesses::transaction_writes;
use netsplit_engine::vocabulary::{RequestKind, Verb};

use crate::node_kinds::subscriber_routes;

/// A client, a request type, and true for writes.
pub(super) type RequestSource = (u16, RequestKind, bool);

/// Key spaces, each named by the node that holds its data.
pub(super) type Spaces = SortedSet<u16>;

/// When a response implies a write to a node, sooner or later. Later variants imply more.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Written {
    /// Only in some arms of a `branch`.
    Sometimes,
    /// In some pools of a balancer. Clients cannot tell the pools apart, so they expect the write from each.
    BySomePools,
    /// Unless the response is degraded.
    IfComplete,
    Always,
}

type Writes = SortedMap<u16, Written>;

/// The nodes that each arm reads or writes, and true if the arms are interchangeable by design, as the pools of a balancer are.
type Choice = (Vec<Spaces>, bool);

#[derive(Default)]
pub(super) struct KeySpaces {
    /// For each node, the node that holds its data, and the number of nodes in between.
    backends: Vec<(u16, u8)>,
    /// The key space that each fallback or alternative store replaces.
    replaced: SortedMap<u16, u16>,
    /// The stores that replace several key spaces at once.
    pub(super) ambiguous: Spaces,
    /// The nodes that the requests of a source write.
    pub(super) written: SortedMap<RequestSource, Writes>,
    /// The nodes from which a request type loads the entries of a cache-aside cache.
    pub(super) loads: SortedMap<(u16, RequestKind), Spaces>,
}

impl KeySpaces {
    pub(super) fn new(plan: &Plan, sources: &SortedSet<RequestSource>) -> Self {
        let backends = (0..plan.shape.traits.len() as u16).map(|node| backend_of(plan, node));
        let mut spaces = Self { backends: backends.collect(), ..Self::default() };
        let mut fallbacks = Vec::new();
        let mut choices = Vec::new();
        for &source @ (client, kind, writes) in sources {
            let Some(route) = plan.shape.client_routes[usize::from(client)] else {
                continue;
            };
            let verb = if writes { Verb::Write } else { Verb::Read };
            let reaches = plan.settings.iter().map(|settings| {
                let mut walk = Walk {
                    plan,
                    settings,
                    kind,
                    spaces: &mut spaces,
                    fallbacks: &mut fallbacks,
                    choices: &mut choices,
                    seen: SortedMap::new(),
                };
                let reach = walk.call(route, 0, verb, kind);
                reach.optional_if(settings.routes[usize::from(route)].fallback)
            });
            let reaches: Vec<_> = reaches.collect();
            spaces.written.insert(source, Reach::one_of(&reaches, true, &mut choices).writes);
        }
        for (tried, substitutes) in fallbacks {
            for substitute in substitutes {
                match tried.first().filter(|_| tried.len() == 1) {
                    Some(tried) => spaces.merge(*tried, substitute),
                    None => spaces.ambiguous.extend([substitute]),
                }
            }
        }
        for choice in &choices {
            spaces.merge_alternatives(choice);
        }
        spaces.ambiguous = spaces.ambiguous.iter().map(|node| spaces.space_of(*node)).collect();
        spaces
    }

    /// Merges the stores that stand in for each other in the arms of a choice.
    fn merge_alternatives(&mut self, (arms, are_interchangeable): &Choice) {
        for (index, arm) in arms.iter().enumerate() {
            for other in &arms[..index] {
                let [left, right] = [(other, arm), (arm, other)].map(|(nodes, except)| {
                    let mut spaces: Spaces =
                        nodes.iter().map(|node| self.space_of(*node)).collect();
                    spaces.retain(|space| except.iter().all(|node| self.space_of(*node) != *space));
                    spaces
                });
                let (Some(first), Some(second)) = (left.first(), right.first()) else {
                    continue;
                };
                let is_written =
                    |spaces| self.written.values().any(|writes| self.touches(writes, spaces));
                let are_distinct = !are_interchangeable
                    && self.has_own_writer(&left, &right)
                    && self.has_own_writer(&right, &left);
                if are_distinct || !is_written(&left) && !is_written(&right) {
                    continue;
                }
                // A store that is never written may hold other data, such as a catalogue.
                let is_same_data = *are_interchangeable || is_written(&left) && is_written(&right);
                if is_same_data && left.len() == 1 && right.len() == 1 {
                    self.merge(*first, *second);
                } else {
                    self.ambiguous.extend(left.into_iter().chain(right));
                }
            }
        }
    }

    /// True if some source writes to `spaces` and never to `others`, which suggests that they hold different data.
    fn has_own_writer(&self, spaces: &Spaces, others: &Spaces) -> bool {
        self.written
            .values()
            .any(|writes| self.touches(writes, spaces) && !self.touches(writes, others))
    }

    fn touches(&self, writes: &Writes, spaces: &Spaces) -> bool {
        writes.keys().any(|node| spaces.contains(&self.space_of(*node)))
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
    writes: Writes,
}

impl Reach {
    fn add(&mut self, other: Self) {
        self.reads.extend(other.reads);
        self.add_writes(other.writes);
    }

    fn add_writes(&mut self, writes: Writes) {
        for (node, written) in writes {
            let known = self.writes.entry(node).or_insert(written);
            *known = written.max(*known);
        }
    }

    /// If the steps are optional, a degraded response implies none of their writes.
    fn optional_if(mut self, is_optional: bool) -> Self {
        for written in self.writes.values_mut().filter(|_| is_optional) {
            *written = Written::IfComplete.min(*written);
        }
        self
    }

    /// The data of a choice among `arms`, which is added to `choices`.
    fn one_of(arms: &[Self], are_pools: bool, choices: &mut Vec<Choice>) -> Self {
        let mut all = Self::default();
        let mut alternatives = [Vec::new(), Vec::new()];
        for arm in arms {
            all.add(arm.clone());
            let used = [arm.reads.clone(), arm.writes.keys().copied().collect()];
            for (known, nodes) in alternatives.iter_mut().zip(used) {
                if !known.contains(&nodes) {
                    known.push(nodes);
                }
            }
        }
        choices.extend(alternatives.map(|nodes| (nodes, are_pools)));
        let floor = if are_pools { Written::BySomePools } else { Written::Sometimes };
        for (node, written) in &mut all.writes {
            let weakest = arms.iter().map(|arm| arm.writes.get(node).copied()).min().flatten();
            *written = weakest.unwrap_or(floor).max(floor).min(*written);
        }
        all
    }
}

/// A handler, as the node, endpoint, operation and request type that select it.
type Handler = (u16, u16, u8, RequestKind);

/// What plain calls forward: the endpoint, in a balancer only, and the operation.
type Context = (Option<u16>, Verb);

/// A walk through the handlers that one request type runs.
struct Walk<'a> {
    plan: &'a Plan,
    settings: &'a Settings,
    kind: RequestKind,
    spaces: &'a mut KeySpaces,
    /// The nodes that a read tries, with those that it reads instead.
    fallbacks: &'a mut Vec<(Spaces, Spaces)>,
    choices: &'a mut Vec<Choice>,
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
        let handlers = &self.settings.nodes[usize::from(node)].handlers;
        let program = handlers.at(endpoint, verb, kind);
        let context = (traits.forwards.then_some(endpoint), verb);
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
            for program in &self.settings.nodes[usize::from(node)].handlers.background {
                reach.add(self.steps(program, 0..program.ops().len(), (None, Verb::Write)));
            }
            reach.writes.insert(backend, Written::Always);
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

    fn steps(&mut self, program: &Program, range: Range<usize>, context: Context) -> Reach {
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
                    let is_optional = matches!(op, Op::Gather { .. })
                        || is_in_degrading_try(program, index as u16);
                    let step = self.step(op, context).optional_if(is_optional);
                    reach.add_writes(step.writes);
                    if !program.usage(index).is_async && !matches!(op, Op::Async(_)) {
                        reach.reads.extend(step.reads);
                    }
                    index + 1
                }
            };
        }
        reach
    }

    /// The data of the arms that have a weight, with the index after the branch.
    fn branch(
        &mut self,
        program: &Program,
        arms: &[(f64, u16)],
        context: Context,
    ) -> (Reach, usize) {
        let starts: Vec<_> = arms.iter().map(|(_, start)| usize::from(*start)).collect();
        let end = match program.ops()[starts[1] - 1] {
            Op::EndArm(end) => usize::from(end),
            _ => program.ops().len(),
        };
        let ranges = starts.iter().zip(starts[1..].iter().chain([&end]));
        let mut reaches = Vec::new();
        let mut previous_weight = 0.0;
        for ((start, end), (cumulative_weight, _)) in ranges.zip(arms) {
            if *cumulative_weight > previous_weight {
                reaches.push(self.steps(program, *start..*end, context));
            }
            previous_weight = *cumulative_weight;
        }
        (Reach::one_of(&reaches, context.0.is_some(), self.choices), end)
    }

    fn step(&mut self, op: &Op, (endpoint, verb): Context) -> Reach {
        let forwarded = if verb == Verb::Event { Verb::Write } else { verb };
        let mut reach = Reach::default();
        for &route in op.routes() {
            let called = match *op {
                Op::Transaction { number, .. } => self.transaction(route, number),
                Op::Publish { topic, .. } => self.publish(route, topic),
                Op::Read(_) => self.call(route, 0, Verb::Read, self.kind),
                Op::CompareAndSet(_) => self.call(route, 0, Verb::CompareAndSet, self.kind),
                Op::Lock(_) | Op::Unlock(_) | Op::Put { .. } | Op::HandOn(_) => Reach::default(),
                _ => {
                    self.call(route, op.endpoint().or(endpoint).unwrap_or(0), forwarded, self.kind)
                }
            };
            reach.add(called.optional_if(self.settings.routes[usize::from(route)].fallback));
        }
        reach
    }

    fn publish(&mut self, route: u16, topic: RequestKind) -> Reach {
        let plan: &'a Plan = self.plan;
        let broker = &plan.settings[0].nodes[usize::from(plan.shape.routes[usize::from(route)].to)];
        let mut reach = Reach::default();
        for route in subscriber_routes(broker, topic) {
            reach.add_writes(self.call(route, 0, Verb::Event, topic).writes);
        }
        reach
    }

    /// Records that the steps after `jump` are the fallback of earlier steps: the load after a cache miss, or the complete `else` of a `try`.
    fn relate(&mut self, program: &Program, jump: usize, substitutes: &Spaces, context: Context) {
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
