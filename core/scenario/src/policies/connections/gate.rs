//! The admission control (gate) that gives each attempt a pooled connection.
//!
//! With a pool per instance, load balancing picks the instance, and the attempt waits for a connection to that instance. In a shared pool, an attempt
//! normally takes any free connection. If the attempt is a retry, or the algorithm is not round robin, it prefers the instance that load balancing
//! picks, and opens a connection to it if possible.
//!
//! If the caller finds the primary through DNS, only new connections look up the address. An open connection stays with its instance after a failover.

use std::collections::VecDeque;

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::time::Instant;
use netsplit_engine::gate::{Admission, Caller, Connection, Gate, GatePermit, GateSettings, Slab};
use netsplit_engine::packet::CallId;
use netsplit_engine::vocabulary::Outcome;
use netsplit_machines::resilience::Lease;

use super::Settings;
use super::pool::Pool;

/// The pools of one calling process on one route.
#[derive(Clone)]
pub(super) struct PoolGate {
    settings: Settings,
    /// One pool per instance in order, or one shared pool, or both with the shared pool last. The pools are created on first use.
    pools: Vec<Pool>,
    /// The index of the pool in which a connection may have become free.
    pool_to_dispatch: usize,
    open_connections: SortedMap<CallId, OpenConnection>,
    /// Open connections by the end of their lifetime.
    expiries: SortedSet<(Instant, CallId)>,
    /// The instances that load balancing leaves out, in ascending order.
    excluded_instances: Vec<u32>,
    leases: Slab<AttemptLease>,
    /// Connections that are being opened for a particular call, with that call.
    reserved_connections: SortedMap<CallId, CallId>,
    /// The calls that may proceed without passing through a pool's queue.
    admitted_calls: VecDeque<(CallId, GatePermit)>,
    /// The time of the next scheduled wake-up.
    wakes_at: Option<Instant>,
    /// The generation of the wake-up timer. Earlier generations are ignored.
    wake_generation: u32,
    /// True once DNS has named a primary.
    knows_primary: bool,
}

/// An open connection.
#[derive(Clone)]
struct OpenConnection {
    pool: usize,
    callee: u32,
    /// The number of attempts in flight on the connection.
    in_flight: u32,
    opened_at: Instant,
    /// True if the connection takes no new attempts, and closes when its last attempt ends.
    is_draining: bool,
}

/// The instance of an attempt, and its connection unless that instance is unreachable.
#[derive(Clone, Copy)]
struct AttemptLease {
    pool: usize,
    callee: u32,
    connection: Option<CallId>,
}

impl PoolGate {
    pub(super) fn new(settings: Settings) -> Self {
        Self {
            settings,
            pools: Vec::new(),
            pool_to_dispatch: 0,
            open_connections: SortedMap::new(),
            expiries: SortedSet::new(),
            excluded_instances: Vec::new(),
            leases: Slab::default(),
            reserved_connections: SortedMap::new(),
            admitted_calls: VecDeque::new(),
            wakes_at: None,
            wake_generation: 0,
            knows_primary: false,
        }
    }

    /// The index of the pool with the connections to an instance.
    fn pool_of(&self, callee: u32) -> usize {
        let first_instance = self.pools.first().and_then(|pool| pool.instance);
        first_instance.map_or(0, |offset| (callee - offset) as usize)
    }

    /// Creates the pools if necessary, and updates the set of instances that load balancing excludes. Returns true if the set changed.
    fn update_instances(&mut self, run: &mut dyn Caller) -> bool {
        let settings = self.settings;
        if self.pools.is_empty() {
            let instances = run.instances().filter(|_| settings.per_instance).map(Some);
            let shared_pool = (!settings.per_instance || settings.follows_dns).then_some(None);
            self.pools = instances
                .chain(shared_pool)
                .map(|instance| Pool::new(&settings, instance))
                .collect();
        }
        if settings.follows_dns && !self.knows_primary {
            self.drain_to_first_primary(run);
        }
        let excluded = run.excluded();
        if excluded == self.excluded_instances {
            return false;
        }
        let is_excluded = |instance: u32| excluded.binary_search(&instance).is_ok();
        for pool in &mut self.pools {
            if pool.instance.is_some_and(is_excluded) != pool.is_excluded {
                pool.set_excluded(!pool.is_excluded, &settings, run.local_now());
            }
        }
        if !settings.per_instance {
            let stale_connections = self
                .open_connections
                .iter()
                .filter(|(_, connection)| is_excluded(connection.callee));
            let stale_ids: Vec<_> = stale_connections.map(|(connection, _)| *connection).collect();
            for connection in stale_ids {
                self.drain(connection, run);
            }
        }
        self.excluded_instances = excluded;
        true
    }

    /// Drains shared connections that do not lead to the first primary. The first election happens only because the run has just started, so it must
    /// not act like a failover.
    fn drain_to_first_primary(&mut self, run: &mut dyn Caller) {
        let shared_index = self.pools.len() - 1;
        let Some(primary) = run.primary() else {
            return;
        };
        self.knows_primary = self.pools[shared_index].connecting.is_empty();
        let stale_connections = self.open_connections.iter().filter(|(_, connection)| {
            connection.pool == shared_index && connection.callee != primary
        });
        let stale_ids: Vec<_> = stale_connections.map(|(connection, _)| *connection).collect();
        for connection in stale_ids {
            self.drain(connection, run);
        }
    }

    /// The index of the pool whose connection attempt has ended.
    fn finish_connecting(&mut self, connection: Connection) -> usize {
        if let Some(shared_pool) = self.pools.last_mut()
            && let Some(index) = shared_pool.connecting.iter().position(|id| *id == connection.call)
        {
            shared_pool.connecting.swap_remove(index);
            return self.pools.len() - 1;
        }
        self.pool_of(connection.callee)
    }

    /// Brings all pools up to date if the excluded instances have changed.
    fn refresh_pools(&mut self, run: &mut dyn Caller) {
        if self.update_instances(run) {
            self.maintain_all(run);
        }
    }

    fn maintain_all(&mut self, run: &mut dyn Caller) {
        for index in 0..self.pools.len() {
            self.maintain_pool(index, run);
        }
    }

    /// Closes a pool's idle connections, opens the missing ones, and schedules the next wake-up.
    fn maintain_pool(&mut self, index: usize, run: &mut dyn Caller) {
        let now = run.local_now();
        self.pool_to_dispatch = index;
        while let Some(connection) = self.pools[index].connections.close_idle(now) {
            self.close(connection, run);
        }
        self.pools[index].open_missing(run);
        let expiry = self.expiries.first().map(|(at, _)| *at);
        let next_check = self.pools[index].connections.next_look().into_iter();
        if let Some(next_wake) = next_check.chain(expiry).min()
            && self.wakes_at.is_none_or(|scheduled_at| next_wake < scheduled_at)
        {
            self.wakes_at = Some(next_wake);
            self.wake_generation += 1;
            run.wake_after(next_wake.max(now) - now, self.wake_generation);
        }
    }

    fn track_connection(&mut self, pool: usize, connection: Connection, now: Instant) {
        let expires_at = self.settings.lifetime.map(|lifetime| now + lifetime);
        self.expiries.extend(expires_at.map(|at| (at, connection.call)));
        let state = OpenConnection {
            pool,
            callee: connection.callee,
            in_flight: 0,
            opened_at: now,
            is_draining: false,
        };
        self.open_connections.insert(connection.call, state);
    }

    /// Forgets a connection, and returns its state if it was open.
    fn untrack_connection(&mut self, connection: CallId) -> Option<OpenConnection> {
        let state = self.open_connections.remove(&connection)?;
        if let Some(lifetime) = self.settings.lifetime {
            self.expiries.remove(&(state.opened_at + lifetime, connection));
        }
        Some(state)
    }

    fn close(&mut self, call: CallId, run: &mut dyn Caller) {
        if let Some(OpenConnection { callee, .. }) = self.untrack_connection(call) {
            run.disconnect(Connection { call, callee });
        }
    }

    /// Takes a connection out of use, and closes it as soon as it has no attempt in flight.
    fn drain(&mut self, connection: CallId, run: &mut dyn Caller) {
        let Some(state) = self.open_connections.get_mut(&connection) else {
            return;
        };
        state.is_draining = true;
        let index = state.pool;
        let is_idle = state.in_flight == 0;
        self.pools[index].connections.lose(connection);
        if is_idle {
            self.close(connection, run);
        }
    }

    /// The ticket of an attempt that has leased a connection.
    fn issue_ticket(&mut self, connection: CallId) -> GatePermit {
        let (pool, callee) = self.open_connections.get_mut(&connection).map_or((0, 0), |state| {
            state.in_flight += 1;
            (state.pool, state.callee)
        });
        let connection = Some(connection);
        self.leases.keep(AttemptLease { pool, callee, connection })
    }

    /// The ticket of an attempt that fails, because its instance is unreachable.
    fn issue_unreachable_ticket(&mut self, callee: u32) -> GatePermit {
        let pool = self.pool_of(callee);
        let connection = None;
        self.leases.keep(AttemptLease { pool, callee, connection })
    }

    /// Gives a call any connection of a pool, or queues it.
    fn lease(&mut self, index: usize, call: CallId, run: &mut dyn Caller) -> Admission {
        match self.pools[index].connections.lease(call) {
            Lease::Connection(connection) => Admission::Passes(self.issue_ticket(connection)),
            Lease::Queued(wait) => {
                self.maintain_pool(index, run);
                Admission::Waits(wait)
            }
        }
    }

    /// Leases or opens a connection to `callee` in the shared pool. Only a retry or hedge may evict an idle connection to make room.
    fn lease_to_instance(
        &mut self,
        callee: u32,
        call: CallId,
        run: &mut dyn Caller,
    ) -> Option<Admission> {
        let pool = &mut self.pools[0].connections;
        let open = &self.open_connections;
        let is_to_callee =
            |id: CallId| open.get(&id).is_some_and(|connection| connection.callee == callee);
        if let Some(connection) = pool.lease_if(is_to_callee) {
            return Some(Admission::Passes(self.issue_ticket(connection)));
        }
        if !pool.may_connect(run.local_now()) {
            return None;
        }
        if !pool.reserve() {
            let idle_connection = run.is_repeat().then(|| pool.evict())??;
            let has_room = pool.reserve();
            self.close(idle_connection, run);
            has_room.then_some(())?;
        }
        self.reserved_connections.insert(run.connect(Some(callee)), call);
        Some(Admission::Waits(self.settings.pool.wait))
    }

    /// Gives a new connection to a waiting call, or fails the calls that depended on it.
    fn finish_handshake(&mut self, connection: Connection, outcome: Outcome, run: &mut dyn Caller) {
        let Connection { call: connection_id, callee } = connection;
        let index = self.finish_connecting(connection);
        let mut reserving_call = self.reserved_connections.remove(&connection_id);
        if outcome.is_success() {
            self.track_connection(index, connection, run.local_now());
            self.pools[index].handle_connected(connection, run);
        } else {
            for call in self.pools[index].handle_connect_failure(
                &self.settings,
                (outcome, &mut reserving_call),
                run,
            ) {
                let ticket = self.issue_unreachable_ticket(callee);
                self.admitted_calls.push_back((call, ticket));
            }
        }
        self.refresh_pools(run);
        if !self.settings.per_instance
            && !self.settings.follows_dns
            && self.excluded_instances.binary_search(&callee).is_ok()
        {
            self.drain(connection_id, run);
        }
        if let Some(call) = reserving_call {
            let admission = match self.pools[index]
                .connections
                .lease_if(|candidate| candidate == connection_id)
            {
                Some(connection) => Admission::Passes(self.issue_ticket(connection)),
                None => self.lease(index, call, run),
            };
            if let Admission::Passes(ticket) = admission {
                self.admitted_calls.push_back((call, ticket));
            }
        }
        self.maintain_pool(index, run);
    }

    /// True if the connection can be reused. After an abandoned attempt, an exclusive connection would deliver the late response to the next attempt,
    /// whereas a multiplexed connection only resets the stream.
    fn is_reusable_after(&self, outcome: Outcome) -> bool {
        let is_abandoned = matches!(outcome, Outcome::Timeout | Outcome::Cancelled);
        outcome != Outcome::Refused && (!is_abandoned || self.settings.streams > 1)
    }
}

impl Gate for PoolGate {
    fn configure(&mut self, settings: &dyn GateSettings) {
        if let Some(&settings) = settings.downcast::<Settings>()
            && settings != self.settings
        {
            // The pools exist already, so their layout stays.
            let Settings { per_instance, follows_dns, .. } = self.settings;
            self.settings = Settings { per_instance, follows_dns, ..settings };
            for pool in &mut self.pools {
                pool.configure(&settings);
            }
            let expiries = self.open_connections.iter().filter_map(|(connection, state)| {
                Some((state.opened_at + settings.lifetime?, *connection))
            });
            self.expiries = expiries.collect();
        }
    }

    fn admit(&mut self, call: CallId, run: &mut dyn Caller) -> Admission {
        self.refresh_pools(run);
        if self.settings.follows_dns && (run.needs_primary() || !self.settings.per_instance) {
            return self.lease(self.pools.len() - 1, call, run);
        }
        let instances = run.instances().len();
        if self.settings.per_instance {
            let Some(callee) = run.choose(&self.broken()) else {
                return Admission::Refused(Outcome::ServiceUnavailable);
            };
            let index = self.pool_of(callee);
            if self.pools[index].fails_fast(&self.settings, run.local_now()) {
                return Admission::Passes(self.issue_unreachable_ticket(callee));
            }
            return self.lease(index, call, run);
        }
        if self.excluded_instances.len() == instances {
            return Admission::Refused(Outcome::ServiceUnavailable);
        }
        if instances > 1
            && (self.settings.balances_attempts || run.is_repeat())
            && self.pools[0].connections.waiting() == 0
            && let Some(callee) = run.choose(&[])
            && let Some(admission) = self.lease_to_instance(callee, call, run)
        {
            return admission;
        }
        self.lease(0, call, run)
    }

    fn ended(&mut self, ticket: GatePermit, outcome: Outcome, run: &mut dyn Caller) {
        let AttemptLease { pool: index, connection, .. } = self.leases.take(ticket);
        self.refresh_pools(run);
        let Some(connection) = connection else {
            return;
        };
        // A `set` fault may have lowered the size.
        let has_room = self.pools[index].connections.open() <= self.settings.pool.size;
        let is_reusable_after = self.settings.reuse && has_room && self.is_reusable_after(outcome);
        let reusable = self.open_connections.get_mut(&connection).is_some_and(|state| {
            state.in_flight -= 1;
            is_reusable_after && !state.is_draining
        });
        if !reusable {
            self.drain(connection, run);
        }
        self.pools[index].connections.release(connection, reusable, run.local_now());
        self.maintain_pool(index, run);
    }

    fn next(&mut self) -> Option<(CallId, GatePermit)> {
        self.admitted_calls.pop_front().or_else(|| {
            let (call, connection) =
                self.pools.get_mut(self.pool_to_dispatch)?.connections.lease_next()?;
            Some((call, self.issue_ticket(connection)))
        })
    }

    fn give_up(&mut self, call: CallId) -> Option<Outcome> {
        let reservation_count = self.reserved_connections.len();
        self.reserved_connections.retain(|_, waiter| *waiter != call);
        let mut pools = self.pools.iter_mut();
        let was_waiting = self.reserved_connections.len() < reservation_count
            || pools.any(|pool| pool.connections.give_up(&call));
        was_waiting.then_some(Outcome::NoConnection)
    }

    fn crash(&mut self, run: &mut dyn Caller) {
        for (call, OpenConnection { callee, .. }) in std::mem::take(&mut self.open_connections) {
            run.disconnect(Connection { call, callee });
        }
    }

    fn start(&mut self, run: &mut dyn Caller) {
        self.update_instances(run);
        self.maintain_all(run);
    }

    fn resume(&mut self, run: &mut dyn Caller) {
        self.update_instances(run);
        for index in 0..self.pools.len() {
            for connection in self.pools[index].open_initial(run) {
                self.track_connection(index, connection, run.local_now());
            }
        }
        // If initial connections are missing, the process is about to be started or restarted, so maintenance is skipped.
        if self.is_complete() {
            self.maintain_all(run);
        }
    }

    /// True if the initial connections to at least one usable instance are open. The extra connection that `reconnect` maintains is not required.
    fn is_complete(&self) -> bool {
        let needs_none = self.settings.pool.least == 0 && self.settings.pool.initial == 0;
        let mut usable_pools = self.pools.iter().filter(|pool| !pool.is_excluded);
        let none_listed = !self.pools.is_empty() && usable_pools.clone().next().is_none();
        needs_none || none_listed || usable_pools.any(|pool| pool.connections.is_complete())
    }

    fn bound_to(&self, ticket: GatePermit) -> Option<u32> {
        Some(self.leases.of(ticket).callee)
    }

    fn connection_of(&self, ticket: GatePermit) -> Option<CallId> {
        self.leases.of(ticket).connection
    }

    fn is_connected(&self, ticket: GatePermit) -> bool {
        self.leases.of(ticket).connection.is_some()
    }

    fn connected(&mut self, connection: Connection, open: bool, run: &mut dyn Caller) {
        let outcome = if open { Outcome::Success } else { Outcome::Refused };
        self.finish_handshake(connection, outcome, run);
    }

    fn connect_timed_out(&mut self, connection: Connection, run: &mut dyn Caller) {
        self.finish_handshake(connection, Outcome::Timeout, run);
    }

    fn can_reuse(&self, ticket: GatePermit, run: &mut dyn Caller) -> bool {
        let lease = self.leases.of(ticket);
        let is_open = lease
            .connection
            .is_some_and(|connection| self.open_connections.contains_key(&connection));
        let is_shared = self.pools[lease.pool].instance.is_none();
        // Without DNS, a follower redirects a write.
        is_open
            && (is_shared
                || !run.needs_primary()
                || run.primary().is_none_or(|primary| primary == lease.callee))
    }

    /// The instances that `reconnect` skips. If no instance is connected, only failed instances are skipped, so attempts wait for the rest.
    fn broken(&self) -> Vec<u32> {
        if self.settings.reconnect.is_none() {
            return Vec::new();
        }
        let any_ready = self.pools.iter().any(Pool::is_ready);
        let pools = self.pools.iter();
        let skipped_pools = pools.filter(|pool| pool.is_broken || any_ready && !pool.is_ready());
        skipped_pools.filter_map(|pool| pool.instance).collect()
    }

    fn disconnected(&mut self, connection: CallId, run: &mut dyn Caller) {
        if let Some(OpenConnection { pool: index, .. }) = self.untrack_connection(connection) {
            self.pools[index].connections.lose(connection);
            self.refresh_pools(run);
            self.maintain_pool(index, run);
        }
    }

    fn woken(&mut self, generation: u32, run: &mut dyn Caller) {
        if generation != self.wake_generation {
            return;
        }
        self.wakes_at = None;
        while let Some(&(at, connection)) = self.expiries.first()
            && at <= run.local_now()
        {
            self.expiries.pop_first();
            self.drain(connection, run);
        }
        self.update_instances(run);
        self.maintain_all(run);
    }
}
