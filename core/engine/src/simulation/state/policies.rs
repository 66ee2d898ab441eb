//! Call policies: the state that each calling process keeps for each of its routes.

use std::sync::Arc;

use netsplit_base::collections::SortedMap;
use netsplit_base::random::{DrawKey, Purpose, Rng};
use netsplit_base::time::Instant;
use netsplit_machines::detection::HealthChecks;
use netsplit_machines::resilience::{Hedging, OutlierDetection, RetryLimits};
use netsplit_machines::traffic::{Endpoints, InstanceSet, LoadBalancer, Policy};

use super::call::{Call, Permits};
use super::interned::Interner;
use super::leader_contact::LeaderContact;
use super::listings::Listings;
use crate::gate::{GATES, Gate};
use crate::packet::CallId;
use crate::plan::{Plan, RouteSettings, Settings, Shape};

/// The policy state of one calling process on one route. Each part is created on first use.
#[derive(Clone, Default)]
struct RouteState {
    /// The retry budgets.
    retry_limits: Option<Box<RetryLimits>>,
    /// The outlier detector.
    outlier_detector: Option<Box<OutlierDetection>>,
    /// The results of the caller's health checks.
    health: Option<Box<HealthChecks>>,
    /// The hedging state, including recent latencies.
    hedging: Option<Box<Hedging>>,
    /// The endpoint list from service discovery.
    endpoints: Option<Endpoints>,
    /// The cached DNS response, if the caller resolves the callee's name.
    cached_dns: Option<Box<DnsRecord>>,
    leader_contact: LeaderContact,
}

/// The instances that a call has already tried.
#[derive(Clone, Default)]
struct AttemptHistory {
    processes: Vec<u32>,
    /// The permits that the call keeps during a backoff, while it holds its connection slot for a retry on the same instance.
    kept_tickets: Option<Permits>,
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

/// The state of all call policies: load balancers, admission policies (gates), retry limits, hedging, outlier detection and endpoint lists.
///
/// Each vector has one entry per calling process and route, at the index [`Shape::load_balancer`].
#[derive(Clone)]
pub(crate) struct CallPolicies {
    shape: Arc<Shape>,
    load_balancers: Vec<LoadBalancer>,
    /// The admission policies, each created on first use.
    gates: Vec<[Option<Box<dyn Gate>>; GATES]>,
    /// Whether each admission policy has received the current settings.
    gates_configured: Vec<[bool; GATES]>,
    routes: Vec<RouteState>,
    /// True once a fault has changed the settings, which the state of a route may then lack.
    is_reconfigured: bool,
    /// The instances that each call has tried. Tracked only if the call's retry rules need them.
    attempt_histories: SortedMap<CallId, AttemptHistory>,
    pub(crate) endpoint_lists: Interner<Arc<InstanceSet>>,
}

impl CallPolicies {
    pub(crate) fn new(plan: &Plan) -> Self {
        let shape = &plan.shape;
        let mut policies = Self {
            shape: Arc::clone(shape),
            endpoint_lists: Interner::default(),
            load_balancers: load_balancers(plan),
            gates: shape.load_balancers().map(|_| Default::default()).collect(),
            gates_configured: shape.load_balancers().map(|_| [false; GATES]).collect(),
            routes: shape.load_balancers().map(|_| RouteState::default()).collect(),
            is_reconfigured: false,
            attempt_histories: SortedMap::new(),
        };
        policies.set_distances(plan);
        policies
    }

    /// Passes the network distance of each instance to the load balancers that use the `nearest` policy at any time in the run.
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
        let caller_index = self.shape.load_balancer(process, route);
        let contact = &mut self.routes[caller_index].leader_contact;
        (&mut self.load_balancers[caller_index], contact)
    }

    /// Picks the known leader, or else an instance by the route's load-balancing algorithm, and increments its request count.
    #[inline(always)]
    pub(crate) fn pick_instance(
        &mut self,
        call: &Call,
        settings: &RouteSettings,
        rng: Rng,
        avoid: &[u32],
    ) -> u32 {
        let entity = self.shape.routes[call.route as usize].entity;
        if settings.needs_leader(call.context.verb) {
            let (load_balancer, contact) = self.leader_contact(call.process, call.route);
            if let Some(leader) = contact.pick_leader(load_balancer, call.context.verb, avoid) {
                return leader;
            }
        }
        let load_balancer = self.load_balancer(call.process, call.route);
        let key = DrawKey::leg(call.context.stream_key, call.attempt, 0);
        let draw = rng.draw(entity, Purpose::Balance, key);
        settings.pick_instance(load_balancer, call.context.key, draw, avoid)
    }

    /// The retry limits of a caller, if the route has any.
    #[inline]
    pub(crate) fn retry_limits(
        &mut self,
        settings: &Settings,
        process: u32,
        route: u16,
    ) -> Option<&mut RetryLimits> {
        let settings = settings.routes[route as usize].retry_limits.as_ref()?;
        let state = &mut self.routes[self.shape.load_balancer(process, route)].retry_limits;
        let state = state.get_or_insert_with(|| RetryLimits::new(*settings).into());
        if self.is_reconfigured {
            state.configure(*settings);
        }
        Some(state)
    }

    /// The results of a caller's health checks.
    pub(crate) fn health_checks(&mut self, process: u32, route: u16) -> &mut HealthChecks {
        let backends = self.shape.routes[route as usize].callees;
        let state = &mut self.route_mut(process, route).health;
        state.get_or_insert_with(|| HealthChecks::new(backends).into())
    }

    /// A caller's health check results and panic threshold; `None` if it has no results yet.
    pub(crate) fn health_and_threshold(
        &self,
        settings: &Settings,
        process: u32,
        route: u16,
    ) -> Option<(&HealthChecks, u32)> {
        let threshold = settings.routes[route as usize].health_check.as_ref()?.panic_threshold;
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
        let settings = settings.routes[route as usize].hedge.as_ref()?;
        let state = &mut self.routes[self.shape.load_balancer(process, route)].hedging;
        let state = state.get_or_insert_with(|| Hedging::new(*settings).into());
        if self.is_reconfigured {
            state.configure(*settings);
        }
        Some(state)
    }

    /// The outlier detector of a caller, if the route has one.
    #[inline]
    pub(crate) fn outlier_detector(
        &mut self,
        (settings, listings): (&Settings, &Listings),
        process: u32,
        route: u16,
    ) -> Option<&mut OutlierDetection> {
        let rules = settings.routes[route as usize].eject_rules;
        let settings = settings.routes[route as usize].eject?;
        let (first, end) = self.shape.routes[route as usize].endpoints;
        let state = &mut self.routes[self.shape.load_balancer(process, route)].outlier_detector;
        let state =
            state.get_or_insert_with(|| OutlierDetection::new(settings, first, end - first).into());
        state.configure(settings);
        state.set_rules(rules);
        state.set_unlisted(listings.unlisted(&self.shape, route));
        Some(state)
    }

    /// The instances that a call has tried; empty unless its retry rules need them.
    pub(crate) fn tried_instances(&self, call: CallId) -> &[u32] {
        self.attempt_histories.get(&call).map_or(&[], |tried| &tried.processes)
    }

    pub(crate) fn record_tried(&mut self, call: CallId, callee: u32) {
        self.attempt_histories.entry(call).or_default().processes.push(callee);
    }

    /// Keeps a call counted as outstanding at the instance that it last tried, until [`Self::release_slot`].
    pub(crate) fn keep_slot(&mut self, id: CallId, call: &Call, tickets: Permits) {
        self.load_balancer(call.process, call.route).bind(call.callee);
        self.attempt_histories.entry(id).or_default().kept_tickets = Some(tickets);
    }

    /// Undoes [`Self::keep_slot`], and returns the permits that the call kept, if any.
    #[inline(never)]
    pub(crate) fn release_slot(&mut self, id: CallId, call: &Call) -> Option<Permits> {
        let tickets = self.attempt_histories.get_mut(&id)?.kept_tickets.take()?;
        self.load_balancer(call.process, call.route).done(call.callee, true);
        Some(tickets)
    }

    /// Drops the attempt history of a finished call, and returns any permits that it kept for a retry.
    #[inline]
    pub(crate) fn forget_tried(&mut self, id: CallId, call: &Call) -> Option<Permits> {
        if self.attempt_histories.is_empty() {
            return None;
        }
        let tickets = self.release_slot(id, call);
        self.attempt_histories.remove(&id);
        tickets
    }

    /// Starts a registry lookup if the endpoint list is stale, and returns its number.
    pub(crate) fn start_lookup(&mut self, process: u32, route: u16, now: Instant) -> Option<u32> {
        let endpoints = &mut self.route_mut(process, route).endpoints;
        endpoints.get_or_insert_with(|| Endpoints::new(now)).ask(now)
    }

    /// Stores the result of a registry lookup: the handle of a list, or `None` if it failed.
    pub(crate) fn finish_lookup(
        &mut self,
        process: u32,
        route: u16,
        handle: Option<u32>,
        expires: Instant,
    ) {
        let instances = handle.and_then(|handle| self.endpoint_lists.get(handle));
        let instances = instances.map(Arc::as_ref).cloned();
        if let Some(endpoints) = &mut self.route_mut(process, route).endpoints {
            endpoints.update(instances, expires);
        }
    }

    /// The callee's replicas that are missing from the caller's endpoint list, in order.
    fn undiscovered_replicas(&self, process: u32, route: u16) -> Vec<u32> {
        let (first, end) = self.shape.routes[route as usize].endpoints;
        let endpoints = &self.routes[self.shape.load_balancer(process, route)].endpoints;
        let is_missing =
            |position: &u32| endpoints.as_ref().is_some_and(|list| !list.contains(*position));
        (first..end).filter(is_missing).collect()
    }

    /// A caller's cached DNS response.
    pub(crate) fn cached_dns(&self, process: u32, route: u16) -> Option<&DnsRecord> {
        self.routes[self.shape.load_balancer(process, route)].cached_dns.as_deref()
    }

    /// Caches a DNS response, and returns the previous one.
    pub(crate) fn cache_dns(
        &mut self,
        process: u32,
        route: u16,
        record: DnsRecord,
    ) -> Option<Box<DnsRecord>> {
        self.route_mut(process, route).cached_dns.replace(Box::new(record))
    }

    pub(crate) fn has_gate(&self, process: u32, route: u16, gate: usize) -> bool {
        self.gates[self.shape.load_balancer(process, route)][gate].is_some()
    }

    /// Marks every admission policy for reconfiguration on its next use, and drops the state of retry limits that are now disabled.
    pub(crate) fn reconfigure(&mut self, settings: &Settings) {
        self.is_reconfigured = true;
        self.gates_configured.fill([false; GATES]);
        let routes = self.shape.routes.iter().zip(&settings.routes);
        for (route, _) in routes.filter(|(_, settings)| settings.retry_limits.is_none()) {
            for caller in 0..self.shape.replicas(route.from) {
                self.routes[(route.first_load_balancer + caller) as usize].retry_limits = None;
            }
        }
    }

    /// The pooled connection assigned to the attempt that holds these permits.
    pub(crate) fn connection_of(
        &self,
        process: u32,
        route: u16,
        tickets: Permits,
    ) -> Option<CallId> {
        let gates = &self.gates[self.shape.load_balancer(process, route)];
        let mut tickets = tickets.by_gate();
        tickets.find_map(|(gate, ticket)| gates[gate].as_ref()?.connection_of(ticket))
    }

    /// Temporarily removes an admission policy so that it can run, and returns it with whether its settings are current. Restore it with
    /// [`Self::put_gate`].
    #[inline]
    pub(crate) fn take_gate(
        &mut self,
        process: u32,
        route: u16,
        gate: usize,
    ) -> Option<(Box<dyn Gate>, bool)> {
        let caller_index = self.shape.load_balancer(process, route);
        let is_configured = std::mem::replace(&mut self.gates_configured[caller_index][gate], true);
        Some((self.gates[caller_index][gate].take()?, is_configured))
    }

    #[inline]
    pub(crate) fn put_gate(&mut self, process: u32, route: u16, index: usize, gate: Box<dyn Gate>) {
        self.gates[self.shape.load_balancer(process, route)][index] = Some(gate);
    }

    /// Resets a crashed caller's policy state for a route, and returns its admission policies. Only the endpoint list survives.
    pub(crate) fn reset_after_crash(
        &mut self,
        process: u32,
        route: u16,
        now: Instant,
    ) -> [Option<Box<dyn Gate>>; GATES] {
        let state = self.route_mut(process, route);
        let endpoints = state.endpoints.take().map(|list| list.restarted(now));
        *state = RouteState { endpoints, ..RouteState::default() };
        std::mem::take(&mut self.gates[self.shape.load_balancer(process, route)])
    }

    /// The replicas that load balancing should avoid: the previous attempt's replica, ejected replicas, and replicas missing from service discovery.
    pub(crate) fn excluded_replicas(
        &mut self,
        (settings, listings): (&Settings, &Listings),
        (process, route): (u32, u16),
        previous_callee: Option<u32>,
        now: Instant,
    ) -> Vec<u32> {
        let uses_discovery = settings.routes[route as usize].discovery.is_some();
        let unlisted =
            if uses_discovery { self.undiscovered_replicas(process, route) } else { Vec::new() };
        let mut excluded = unlisted.clone();
        let ejection = self.outlier_detector((settings, listings), process, route);
        for replica in ejection
            .map_or(&[][..], |detector| detector.avoided(now))
            .iter()
            .chain(&previous_callee)
        {
            if let Err(position) = excluded.binary_search(replica) {
                excluded.insert(position, *replica);
            }
        }
        let endpoints = self.shape.routes[route as usize].endpoints;
        let endpoint_count = (endpoints.1 - endpoints.0) as usize;
        if excluded.len() >= endpoint_count {
            // Prefer retrying the last replica to using an ejected or unlisted one.
            excluded
                .retain(|process| Some(*process) != previous_callee || unlisted.contains(process));
        }
        // If no replica remains, avoid only the unlisted ones.
        if excluded.len() >= endpoint_count { unlisted } else { excluded }
    }
}

/// Creates a load balancer for each calling process of each route. Balancers start at a random instance so that they do not move in lockstep. A
/// callee's only caller starts at the first instance.
fn load_balancers(plan: &Plan) -> Vec<LoadBalancer> {
    let shape = &plan.shape;
    let initial_count = |node| plan.initial_processes(node).len();
    let mut caller_counts = vec![0; shape.traits.len()];
    for route in shape.routes.iter().filter(|route| route.from != route.to) {
        caller_counts[route.to as usize] += initial_count(route.from);
    }
    let balancers = shape.routes.iter().flat_map(|route| {
        let balancer = LoadBalancer::new(route.endpoints.0..route.endpoints.1);
        let is_sole_caller = caller_counts[route.to as usize] <= 1;
        let fixed_start_count = if is_sole_caller { initial_count(route.from) } else { 0 };
        (0..shape.replicas(route.from) as usize).map(move |caller| {
            if caller < fixed_start_count {
                balancer.clone()
            } else {
                balancer.clone().with_random_start()
            }
        })
    });
    balancers.collect()
}
