//! Call policies: the state that each calling process keeps for each of its routes.

use std::rc::Rc;
use std::sync::Arc;

use netsplit_base::internal::SortedMap;
use netsplit_base::luck::{DrawKey, Luck, Purpose};
use netsplit_base::time::Instant;
use netsplit_machines::detection::HealthChecks;
use netsplit_machines::resilience::{Ejection, Hedging, RetryLimits};
use netsplit_machines::traffic::{Endpoints, InstanceSet, LoadBalancer, Policy};

use super::call::{Call, Tickets};
use super::interned::Interned;
use super::leader_contact::LeaderContact;
use super::listings::Listings;
use crate::gate::{GATES, Gate};
use crate::packet::CallId;
use crate::plan::{Plan, RouteSettings, Settings, Shape};

/// The policy state of one calling process on one route. Each part is created on first use.
#[derive(Default)]
struct RouteState {
    /// The retry budgets.
    retry_limits: Option<Box<RetryLimits>>,
    /// The outlier detector.
    ejection: Option<Box<Ejection>>,
    /// The results of the caller's health checks.
    health: Option<Box<HealthChecks>>,
    /// The hedging state, including recent latencies.
    hedging: Option<Box<Hedging>>,
    /// The endpoint list from service discovery.
    endpoints: Option<Endpoints>,
    /// The cached DNS response, if the caller resolves the callee's name.
    dns: Option<Box<DnsRecord>>,
    leader: LeaderContact,
}

/// The earlier attempts of a call.
#[derive(Default)]
struct Tried {
    processes: Vec<u32>,
    /// Set while the call keeps its slot at the last process for a retry, with the tickets of that slot.
    slot: Option<Tickets>,
}

/// A DNS response for the name of a callee.
#[derive(Clone)]
pub(crate) struct DnsRecord {
    /// The end of the record's TTL, by the caller's clock.
    pub(crate) expires: Instant,
    /// The replicas that the record omits, in ascending order.
    pub(crate) unlisted: Vec<u32>,
    /// The replica that the record names as the primary, if the callee has one.
    pub(crate) primary: Option<u32>,
}

/// Load balancers, gates, retry limits, hedging, outlier detection and endpoint lists.
///
/// Each vector has one entry per calling process and route, at the index [`Shape::load_balancer`].
pub(crate) struct CallPolicies {
    shape: Arc<Shape>,
    load_balancers: Vec<LoadBalancer>,
    /// Each gate is created on first use.
    gates: Vec<[Option<Box<dyn Gate>>; GATES]>,
    /// For each gate: true if it has been given the current settings.
    configured: Vec<[bool; GATES]>,
    routes: Vec<RouteState>,
    /// The processes that a call has tried, for the calls whose retries depend on them.
    tried: SortedMap<CallId, Tried>,
    pub(crate) lists: Interned<Rc<InstanceSet>>,
}

impl CallPolicies {
    pub(crate) fn new(plan: &Plan) -> Self {
        let shape = &plan.shape;
        let mut policies = Self {
            shape: Arc::clone(shape),
            lists: Interned::default(),
            load_balancers: load_balancers(plan),
            gates: shape.load_balancers().map(|_| Default::default()).collect(),
            configured: shape.load_balancers().map(|_| [false; GATES]).collect(),
            routes: shape
                .load_balancers()
                .map(|_| RouteState::default())
                .collect(),
            tried: SortedMap::new(),
        };
        policies.set_distances(plan);
        policies
    }

    /// Gives distances to the load balancers that ever use the `nearest` policy.
    fn set_distances(&mut self, plan: &Plan) {
        for (index, route) in plan.shape.routes.iter().enumerate() {
            let mut settings = plan.settings.iter();
            if settings.any(|settings| settings.routes[index].policy == Policy::Nearest) {
                for caller in 0..plan.shape.replicas(route.from) {
                    let distances = plan.shape.distances(index as u16, caller);
                    self.load_balancers[(route.first_load_balancer + caller) as usize]
                        .place(&distances);
                }
            }
        }
    }

    #[inline]
    fn route_mut(&mut self, process: u32, route: u16) -> &mut RouteState {
        &mut self.routes[self.shape.load_balancer(process, route)]
    }

    #[inline]
    pub(crate) fn load_balancer(&mut self, process: u32, route: u16) -> &mut LoadBalancer {
        &mut self.load_balancers[self.shape.load_balancer(process, route)]
    }

    #[inline]
    pub(crate) fn leader_contact(
        &mut self,
        process: u32,
        route: u16,
    ) -> (&mut LoadBalancer, &mut LeaderContact) {
        let caller = self.shape.load_balancer(process, route);
        let contact = &mut self.routes[caller].leader;
        (&mut self.load_balancers[caller], contact)
    }

    /// Picks the known leader, or else a process by the route's algorithm, and counts a request to it.
    #[inline(always)]
    pub(crate) fn balance(
        &mut self,
        call: &Call,
        settings: &RouteSettings,
        luck: Luck,
        avoid: &[u32],
    ) -> u32 {
        let entity = self.shape.routes[call.route as usize].entity;
        if settings.needs_leader(call.context.verb) {
            let (load_balancer, contact) = self.leader_contact(call.process, call.route);
            if let Some(leader) = contact.choose(load_balancer, call.context.verb, avoid) {
                return leader;
            }
        }
        let load_balancer = self.load_balancer(call.process, call.route);
        let key = DrawKey::leg(call.context.fortune, call.attempt, 0);
        let draw = luck.draw(entity, Purpose::Balance, key);
        settings.balance(load_balancer, call.context.key, draw, avoid)
    }

    /// The retry limits of a caller, if the route has any.
    #[inline]
    pub(crate) fn retry_limits(
        &mut self,
        settings: &Settings,
        process: u32,
        route: u16,
    ) -> Option<&mut RetryLimits> {
        let settings = settings.routes[route as usize].retry_limits?;
        let state = &mut self.route_mut(process, route).retry_limits;
        let state = state.get_or_insert_with(|| RetryLimits::new(settings).into());
        state.configure(settings);
        Some(state)
    }

    /// The results of a caller's health checks.
    pub(crate) fn health_checks(&mut self, process: u32, route: u16) -> &mut HealthChecks {
        let backends = self.shape.routes[route as usize].callees;
        let state = &mut self.route_mut(process, route).health;
        state.get_or_insert_with(|| HealthChecks::new(backends).into())
    }

    /// A caller's health checks and its panic threshold, if any check has ended.
    pub(crate) fn health(
        &self,
        settings: &Settings,
        process: u32,
        route: u16,
    ) -> Option<(&HealthChecks, u32)> {
        let threshold = settings.routes[route as usize]
            .health_check
            .as_ref()?
            .panic_threshold;
        let state = &self.routes[self.shape.load_balancer(process, route)].health;
        Some((state.as_deref()?, threshold))
    }

    /// The hedging state of a caller, if the route hedges.
    #[inline]
    pub(crate) fn hedging(
        &mut self,
        settings: &Settings,
        process: u32,
        route: u16,
    ) -> Option<&mut Hedging> {
        let settings = settings.routes[route as usize].hedge?;
        let state = &mut self.route_mut(process, route).hedging;
        let state = state.get_or_insert_with(|| Hedging::new(settings).into());
        state.configure(settings);
        Some(state)
    }

    /// The outlier detector of a caller, if the route has one.
    #[inline]
    pub(crate) fn ejection(
        &mut self,
        (settings, listings): (&Settings, &Listings),
        process: u32,
        route: u16,
    ) -> Option<&mut Ejection> {
        let rules = settings.routes[route as usize].eject_rules;
        let settings = settings.routes[route as usize].eject?;
        let (first, last) = self.shape.routes[route as usize].endpoints;
        let state = &mut self.routes[self.shape.load_balancer(process, route)].ejection;
        let state =
            state.get_or_insert_with(|| Ejection::new(settings, first, last - first).into());
        state.configure(settings);
        state.set_rules(rules);
        state.set_unlisted(listings.unlisted(&self.shape, route));
        Some(state)
    }

    /// The processes that a call has tried, if its retries depend on them.
    pub(crate) fn tried(&self, call: CallId) -> &[u32] {
        self.tried.get(&call).map_or(&[], |tried| &tried.processes)
    }

    pub(crate) fn record_tried(&mut self, call: CallId, callee: u32) {
        self.tried.entry(call).or_default().processes.push(callee);
    }

    /// Counts a call as outstanding at its last process until [`Self::release_slot`].
    pub(crate) fn keep_slot(&mut self, id: CallId, call: &Call, tickets: Tickets) {
        self.load_balancer(call.process, call.route)
            .bind(call.callee);
        self.tried.entry(id).or_default().slot = Some(tickets);
    }

    /// Returns the tickets of the slot that a call has kept, if any.
    #[inline(never)]
    pub(crate) fn release_slot(&mut self, id: CallId, call: &Call) -> Option<Tickets> {
        let tickets = self.tried.get_mut(&id)?.slot.take()?;
        self.load_balancer(call.process, call.route)
            .done(call.callee, true);
        Some(tickets)
    }

    /// Forgets a call that has ended, and releases its slot.
    #[inline]
    pub(crate) fn forget_tried(&mut self, id: CallId, call: &Call) -> Option<Tickets> {
        if self.tried.is_empty() {
            return None;
        }
        let tickets = self.release_slot(id, call);
        self.tried.remove(&id);
        tickets
    }

    /// Starts a registry lookup if the endpoint list is stale, and returns its number.
    pub(crate) fn start_lookup(&mut self, process: u32, route: u16, now: Instant) -> Option<u32> {
        let endpoints = &mut self.route_mut(process, route).endpoints;
        endpoints
            .get_or_insert_with(|| Endpoints::new(now))
            .ask(now)
    }

    /// Stores the result of a registry lookup: the handle of a list, or `None` if it failed.
    pub(crate) fn finish_lookup(
        &mut self,
        process: u32,
        route: u16,
        handle: Option<u32>,
        expires: Instant,
    ) {
        let listed = handle.and_then(|handle| self.lists.get(handle));
        let listed = listed.map(Rc::as_ref).cloned();
        if let Some(endpoints) = &mut self.route_mut(process, route).endpoints {
            endpoints.update(listed, expires);
        }
    }

    /// The callee's replicas that are missing from the caller's endpoint list, in order.
    fn unlisted(&self, process: u32, route: u16) -> Vec<u32> {
        let (first, last) = self.shape.routes[route as usize].endpoints;
        let endpoints = &self.routes[self.shape.load_balancer(process, route)].endpoints;
        let is_missing = |position: &u32| {
            endpoints
                .as_ref()
                .is_some_and(|list| !list.contains(*position))
        };
        (first..last).filter(is_missing).collect()
    }

    /// A caller's cached DNS response.
    pub(crate) fn dns(&self, process: u32, route: u16) -> Option<&DnsRecord> {
        self.routes[self.shape.load_balancer(process, route)]
            .dns
            .as_deref()
    }

    /// Caches a DNS response, and returns the previous one.
    pub(crate) fn cache_dns(
        &mut self,
        process: u32,
        route: u16,
        record: DnsRecord,
    ) -> Option<Box<DnsRecord>> {
        self.route_mut(process, route).dns.replace(Box::new(record))
    }

    pub(crate) fn has_gate(&self, process: u32, route: u16, gate: usize) -> bool {
        self.gates[self.shape.load_balancer(process, route)][gate].is_some()
    }

    /// Makes each gate take the current settings when it acts next. Retry limits that are switched off stop counting, and so are dropped.
    pub(crate) fn reconfigure(&mut self, settings: &Settings) {
        self.configured.fill([false; GATES]);
        let routes = self.shape.routes.iter().zip(&settings.routes);
        for (route, _) in routes.filter(|(_, settings)| settings.retry_limits.is_none()) {
            for caller in 0..self.shape.replicas(route.from) {
                self.routes[(route.first_load_balancer + caller) as usize].retry_limits = None;
            }
        }
    }

    /// The connection that a process's pool has given to the attempt with these tickets.
    pub(crate) fn connection_of(
        &self,
        process: u32,
        route: u16,
        tickets: Tickets,
    ) -> Option<CallId> {
        let gates = &self.gates[self.shape.load_balancer(process, route)];
        let mut tickets = tickets.all();
        tickets.find_map(|(gate, ticket)| gates[gate].as_ref()?.connection_of(ticket))
    }

    /// Takes a gate out while it acts, and says whether it has the current settings. [`Self::put_gate`] returns it.
    #[inline]
    pub(crate) fn take_gate(
        &mut self,
        process: u32,
        route: u16,
        gate: usize,
    ) -> Option<(Box<dyn Gate>, bool)> {
        let caller = self.shape.load_balancer(process, route);
        let is_configured = std::mem::replace(&mut self.configured[caller][gate], true);
        Some((self.gates[caller][gate].take()?, is_configured))
    }

    #[inline]
    pub(crate) fn put_gate(&mut self, process: u32, route: u16, index: usize, gate: Box<dyn Gate>) {
        self.gates[self.shape.load_balancer(process, route)][index] = Some(gate);
    }

    /// Resets a route after its caller crashed, and returns its gates. Only the endpoint list is persistent.
    pub(crate) fn crash(
        &mut self,
        process: u32,
        route: u16,
        now: Instant,
    ) -> [Option<Box<dyn Gate>>; GATES] {
        let state = self.route_mut(process, route);
        let endpoints = state.endpoints.take().map(|list| list.restarted(now));
        *state = RouteState {
            endpoints,
            ..RouteState::default()
        };
        std::mem::take(&mut self.gates[self.shape.load_balancer(process, route)])
    }

    /// The replicas that load balancing avoids: the one that failed last, ejected ones and unlisted ones.
    pub(crate) fn excluded(
        &mut self,
        (settings, listings): (&Settings, &Listings),
        (process, route): (u32, u16),
        last: Option<u32>,
        now: Instant,
    ) -> Vec<u32> {
        let discovers = settings.routes[route as usize].discovery.is_some();
        let unlisted = if discovers {
            self.unlisted(process, route)
        } else {
            Vec::new()
        };
        let mut excluded = unlisted.clone();
        let out = self.ejection((settings, listings), process, route);
        for skipped in out
            .map_or(&[][..], |detector| detector.avoided(now))
            .iter()
            .chain(&last)
        {
            if let Err(position) = excluded.binary_search(skipped) {
                excluded.insert(position, *skipped);
            }
        }
        let endpoints = self.shape.routes[route as usize].endpoints;
        let count = (endpoints.1 - endpoints.0) as usize;
        if excluded.len() >= count {
            // Prefer retrying the last replica to using an ejected or unlisted one.
            excluded.retain(|process| Some(*process) != last || unlisted.contains(process));
        }
        // If no replica remains, avoid only the unlisted ones.
        if excluded.len() >= count {
            unlisted
        } else {
            excluded
        }
    }
}

/// One load balancer for each calling process of each route. Only a callee's sole caller starts at the first process, since it
/// cannot fall into lockstep with another.
fn load_balancers(plan: &Plan) -> Vec<LoadBalancer> {
    let shape = &plan.shape;
    let initial = |node| plan.initial_processes(node).len();
    let mut callers = vec![0; shape.traits.len()];
    for route in shape.routes.iter().filter(|route| route.from != route.to) {
        callers[route.to as usize] += initial(route.from);
    }
    let of_routes = shape.routes.iter().flat_map(|route| {
        let balancer = LoadBalancer::new(route.endpoints.0..route.endpoints.1);
        let is_sole = callers[route.to as usize] <= 1;
        let from_first = if is_sole { initial(route.from) } else { 0 };
        (0..shape.replicas(route.from) as usize).map(move |caller| {
            if caller < from_first {
                balancer.clone()
            } else {
                balancer.clone().with_random_start()
            }
        })
    });
    of_routes.collect()
}
