//! The gate that gives each attempt a connection.
//!
//! With a pool per instance, load balancing picks the instance, and the attempt waits for a connection to it. In a shared pool
//! an attempt takes any free connection, unless it is a retry or the algorithm is not round robin: then it prefers the picked
//! instance, and opens a connection to it if it can.
//!
//! Behind the DNS name of a primary, only new connections look up the address. An open connection stays with its instance after a failover.

use std::collections::VecDeque;

use netsplit_base::internal::{SortedMap, SortedSet};
use netsplit_base::time::Instant;
use netsplit_engine::gate::{Admission, Caller, Connection, Gate, GateSettings, Notes, Ticket};
use netsplit_engine::packet::CallId;
use netsplit_engine::vocabulary::Outcome;
use netsplit_machines::resilience::Lease;

use super::Settings;
use super::pool::Pool;

/// The pools of one calling process on one route.
pub(super) struct PoolGate {
    settings: Settings,
    /// One pool per instance in order, or one shared pool, or both with the shared pool last. The pools are created on first use.
    pools: Vec<Pool>,
    /// The index of the pool in which a connection may have become free.
    current: usize,
    open: SortedMap<CallId, Open>,
    /// Open connections by the end of their lifetime.
    expiries: SortedSet<(Instant, CallId)>,
    /// The instances that load balancing leaves out, in ascending order.
    excluded: Vec<u32>,
    leases: Notes<Leased>,
    /// Connections that are being opened for a particular call, with that call.
    reserved: SortedMap<CallId, CallId>,
    /// Calls that may go on without passing through a pool's queue.
    granted: VecDeque<(CallId, Ticket)>,
    /// Time of its next wake-up.
    wakes_at: Option<Instant>,
    /// The generation of the wake-up timer. Earlier generations are ignored.
    wake_generation: u32,
    /// True once DNS has named a primary.
    knows_primary: bool,
}

/// An open connection.
struct Open {
    pool: usize,
    callee: u32,
    /// The attempts in flight on it.
    attempts: u32,
    opened: Instant,
    /// True if it takes no new attempts, and is closed after the last one.
    is_draining: bool,
}

/// The instance of an attempt, and its connection unless that instance is unreachable.
#[derive(Clone, Copy)]
struct Leased {
    pool: usize,
    callee: u32,
    connection: Option<CallId>,
}

impl PoolGate {
    pub(super) fn new(settings: Settings) -> Self {
        Self {
            settings,
            pools: Vec::new(),
            current: 0,
            open: SortedMap::new(),
            expiries: SortedSet::new(),
            excluded: Vec::new(),
            leases: Notes::default(),
            reserved: SortedMap::new(),
            granted: VecDeque::new(),
            wakes_at: None,
            wake_generation: 0,
            knows_primary: false,
        }
    }

    /// The index of the pool with the connections to an instance.
    fn pool_of(&self, callee: u32) -> usize {
        let first = self.pools.first().and_then(|pool| pool.instance);
        first.map_or(0, |first| (callee - first) as usize)
    }

    /// Creates the pools if necessary, and follows the instances that load balancing excludes. Returns true if these changed.
    fn update_instances(&mut self, run: &mut dyn Caller) -> bool {
        let settings = self.settings;
        if self.pools.is_empty() {
            let instances = run.instances().filter(|_| settings.per_instance).map(Some);
            let shared = (!settings.per_instance || settings.follows_dns).then_some(None);
            self.pools = instances
                .chain(shared)
                .map(|instance| Pool::new(&settings, instance))
                .collect();
        }
        if settings.follows_dns && !self.knows_primary {
            self.find_first_primary(run);
        }
        let excluded = run.excluded();
        if excluded == self.excluded {
            return false;
        }
        let is_excluded = |instance: u32| excluded.binary_search(&instance).is_ok();
        for pool in &mut self.pools {
            if pool.instance.is_some_and(is_excluded) != pool.is_excluded {
                pool.set_excluded(!pool.is_excluded, &settings, run.local_now());
            }
        }
        if !settings.per_instance {
            let stale = self
                .open
                .iter()
                .filter(|(_, connection)| is_excluded(connection.callee));
            let stale: Vec<_> = stale.map(|(connection, _)| *connection).collect();
            for connection in stale {
                self.drain(connection, run);
            }
        }
        self.excluded = excluded;
        true
    }

    /// The first election is an artefact of the run's start, so connections that were opened before it move to its winner.
    fn find_first_primary(&mut self, run: &mut dyn Caller) {
        let shared = self.pools.len() - 1;
        let Some(primary) = run.primary() else {
            return;
        };
        self.knows_primary = self.pools[shared].connecting.is_empty();
        let stale = self
            .open
            .iter()
            .filter(|(_, connection)| connection.pool == shared && connection.callee != primary);
        let stale: Vec<_> = stale.map(|(connection, _)| *connection).collect();
        for connection in stale {
            self.drain(connection, run);
        }
    }

    /// The index of the pool whose connection attempt has ended.
    fn finish_connecting(&mut self, connection: Connection) -> usize {
        if let Some(shared) = self.pools.last_mut()
            && let Some(index) = shared
                .connecting
                .iter()
                .position(|opening| *opening == connection.call)
        {
            shared.connecting.swap_remove(index);
            return self.pools.len() - 1;
        }
        self.pool_of(connection.callee)
    }

    /// Brings all pools up to date if the excluded instances have changed.
    fn refresh(&mut self, run: &mut dyn Caller) {
        if self.update_instances(run) {
            self.maintain_all(run);
        }
    }

    fn maintain_all(&mut self, run: &mut dyn Caller) {
        for index in 0..self.pools.len() {
            self.maintain(index, run);
        }
    }

    /// Closes a pool's idle connections, opens the missing ones, and schedules the next wake-up.
    fn maintain(&mut self, index: usize, run: &mut dyn Caller) {
        let now = run.local_now();
        self.current = index;
        while let Some(connection) = self.pools[index].connections.close_idle(now) {
            self.close(connection, run);
        }
        self.pools[index].open_missing(run);
        let expiry = self.expiries.first().map(|(at, _)| *at);
        let looks = self.pools[index].connections.next_look().into_iter();
        if let Some(next) = looks.chain(expiry).min()
            && self.wakes_at.is_none_or(|known| next < known)
        {
            self.wakes_at = Some(next);
            self.wake_generation += 1;
            run.wake_after(next.max(now) - now, self.wake_generation);
        }
    }

    fn remember(&mut self, pool: usize, connection: Connection, now: Instant) {
        let expires = self.settings.lifetime.map(|lifetime| now + lifetime);
        self.expiries
            .extend(expires.map(|at| (at, connection.call)));
        let open = Open {
            pool,
            callee: connection.callee,
            attempts: 0,
            opened: now,
            is_draining: false,
        };
        self.open.insert(connection.call, open);
    }

    /// Forgets a connection, and returns its state if it was open.
    fn forget(&mut self, connection: CallId) -> Option<Open> {
        let open = self.open.remove(&connection)?;
        if let Some(lifetime) = self.settings.lifetime {
            self.expiries.remove(&(open.opened + lifetime, connection));
        }
        Some(open)
    }

    fn close(&mut self, call: CallId, run: &mut dyn Caller) {
        if let Some(Open { callee, .. }) = self.forget(call) {
            run.disconnect(Connection { call, callee });
        }
    }

    /// Takes a connection out of use, and closes it as soon as it has no attempt in flight.
    fn drain(&mut self, connection: CallId, run: &mut dyn Caller) {
        let Some(open) = self.open.get_mut(&connection) else {
            return;
        };
        open.is_draining = true;
        let (index, is_idle) = (open.pool, open.attempts == 0);
        self.pools[index].connections.lose(connection);
        if is_idle {
            self.close(connection, run);
        }
    }

    /// The ticket of an attempt that has leased a connection.
    fn ticket(&mut self, connection: CallId) -> Ticket {
        let (pool, callee) = self.open.get_mut(&connection).map_or((0, 0), |open| {
            open.attempts += 1;
            (open.pool, open.callee)
        });
        let connection = Some(connection);
        self.leases.keep(Leased {
            pool,
            callee,
            connection,
        })
    }

    /// The ticket of an attempt that fails, because its instance is unreachable.
    fn unconnected(&mut self, callee: u32) -> Ticket {
        let (pool, connection) = (self.pool_of(callee), None);
        self.leases.keep(Leased {
            pool,
            callee,
            connection,
        })
    }

    /// Gives a call any connection of a pool, or queues it.
    fn lease(&mut self, index: usize, call: CallId, run: &mut dyn Caller) -> Admission {
        match self.pools[index].connections.lease(call) {
            Lease::Connection(connection) => Admission::Passes(self.ticket(connection)),
            Lease::Queued(wait) => {
                self.maintain(index, run);
                Admission::Waits(wait)
            }
        }
    }

    /// Leases or opens a connection of the shared pool to one instance. Only a retry or hedge evicts an idle connection for it.
    fn prefer(&mut self, callee: u32, call: CallId, run: &mut dyn Caller) -> Option<Admission> {
        let (pool, open) = (&mut self.pools[0].connections, &self.open);
        let is_to_callee = |id: CallId| {
            open.get(&id)
                .is_some_and(|connection| connection.callee == callee)
        };
        if let Some(connection) = pool.lease_if(is_to_callee) {
            return Some(Admission::Passes(self.ticket(connection)));
        }
        if !pool.may_connect(run.local_now()) {
            return None;
        }
        if !pool.reserve() {
            let evicted = run.is_repeat().then(|| pool.evict())??;
            let has_room = pool.reserve();
            self.close(evicted, run);
            has_room.then_some(())?;
        }
        self.reserved.insert(run.connect_to(callee), call);
        Some(Admission::Waits(self.settings.pool.wait))
    }

    /// Gives a new connection to a waiting call, or fails the calls that depended on it.
    fn finish_handshake(&mut self, connection: Connection, outcome: Outcome, run: &mut dyn Caller) {
        let Connection { call: name, callee } = connection;
        let index = self.finish_connecting(connection);
        let mut reserved = self.reserved.remove(&name);
        if outcome.is_success() {
            self.remember(index, connection, run.local_now());
            self.pools[index].opened(connection, run);
        } else {
            for call in self.pools[index].failed(&self.settings, (outcome, &mut reserved), run) {
                let ticket = self.unconnected(callee);
                self.granted.push_back((call, ticket));
            }
        }
        self.refresh(run);
        if !self.settings.per_instance
            && !self.settings.follows_dns
            && self.excluded.binary_search(&callee).is_ok()
        {
            self.drain(name, run);
        }
        if let Some(call) = reserved {
            let admission = match self.pools[index]
                .connections
                .lease_if(|candidate| candidate == name)
            {
                Some(connection) => Admission::Passes(self.ticket(connection)),
                None => self.lease(index, call, run),
            };
            if let Admission::Passes(ticket) = admission {
                self.granted.push_back((call, ticket));
            }
        }
        self.maintain(index, run);
    }

    /// True if the connection can be used again. After an abandoned attempt, an exclusive connection would deliver the late
    /// response to the next one; a multiplexed connection only resets the stream.
    fn is_reusable_after(&self, outcome: Outcome) -> bool {
        let is_abandoned = matches!(outcome, Outcome::Timeout | Outcome::Cancelled);
        outcome != Outcome::Refused && (!is_abandoned || self.settings.streams > 1)
    }
}

impl Gate for PoolGate {
    fn configure(&mut self, settings: &dyn GateSettings) {
        if let Some(&settings) = settings.as_any().downcast_ref::<Settings>()
            && settings != self.settings
        {
            // The pools exist already, so their layout stays.
            let Settings {
                per_instance,
                follows_dns,
                ..
            } = self.settings;
            self.settings = Settings {
                per_instance,
                follows_dns,
                ..settings
            };
            for pool in &mut self.pools {
                pool.configure(&settings);
            }
            let expiries = self.open.iter().filter_map(|(connection, open)| {
                Some((open.opened + settings.lifetime?, *connection))
            });
            self.expiries = expiries.collect();
        }
    }

    fn admit(&mut self, call: CallId, run: &mut dyn Caller) -> Admission {
        self.refresh(run);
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
                return Admission::Passes(self.unconnected(callee));
            }
            return self.lease(index, call, run);
        }
        if self.excluded.len() == instances {
            return Admission::Refused(Outcome::ServiceUnavailable);
        }
        if instances > 1
            && (self.settings.balances_attempts || run.is_repeat())
            && self.pools[0].connections.waiting() == 0
            && let Some(callee) = run.choose(&[])
            && let Some(admission) = self.prefer(callee, call, run)
        {
            return admission;
        }
        self.lease(0, call, run)
    }

    fn ended(&mut self, ticket: Ticket, outcome: Outcome, run: &mut dyn Caller) {
        let Leased {
            pool: index,
            connection,
            ..
        } = self.leases.take(ticket);
        self.refresh(run);
        let Some(connection) = connection else {
            return;
        };
        // A `set` fault may have lowered the size.
        let has_room = self.pools[index].connections.open() <= self.settings.pool.size;
        let is_reusable_after = self.settings.reuse && has_room && self.is_reusable_after(outcome);
        let reusable = self.open.get_mut(&connection).is_some_and(|open| {
            open.attempts -= 1;
            is_reusable_after && !open.is_draining
        });
        if !reusable {
            self.drain(connection, run);
        }
        self.pools[index]
            .connections
            .release(connection, reusable, run.local_now());
        self.maintain(index, run);
    }

    fn next(&mut self) -> Option<(CallId, Ticket)> {
        self.granted.pop_front().or_else(|| {
            let (call, connection) = self.pools.get_mut(self.current)?.connections.lease_next()?;
            Some((call, self.ticket(connection)))
        })
    }

    fn give_up(&mut self, call: CallId) -> Option<Outcome> {
        let reserved = self.reserved.len();
        self.reserved.retain(|_, waiter| *waiter != call);
        let mut pools = self.pools.iter_mut();
        let waited =
            self.reserved.len() < reserved || pools.any(|pool| pool.connections.give_up(&call));
        waited.then_some(Outcome::NoConnection)
    }

    fn crash(&mut self, run: &mut dyn Caller) {
        for (call, Open { callee, .. }) in std::mem::take(&mut self.open) {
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
            for connection in self.pools[index].resume(run) {
                self.remember(index, connection, run.local_now());
            }
        }
        // An incomplete gate is started or restarted next.
        if self.is_complete() {
            self.maintain_all(run);
        }
    }

    /// One usable instance is enough, and the connection that `reconnect` keeps does not delay readiness.
    fn is_complete(&self) -> bool {
        let needs_none = self.settings.pool.least == 0 && self.settings.pool.initial == 0;
        let mut usable = self.pools.iter().filter(|pool| !pool.is_excluded);
        let none_listed = !self.pools.is_empty() && usable.clone().next().is_none();
        needs_none || none_listed || usable.any(|pool| pool.connections.is_complete())
    }

    fn bound_to(&self, ticket: Ticket) -> Option<u32> {
        Some(self.leases.of(ticket).callee)
    }

    fn connection_of(&self, ticket: Ticket) -> Option<CallId> {
        self.leases.of(ticket).connection
    }

    fn is_connected(&self, ticket: Ticket) -> bool {
        self.leases.of(ticket).connection.is_some()
    }

    fn connected(&mut self, connection: Connection, open: bool, run: &mut dyn Caller) {
        let outcome = if open {
            Outcome::Success
        } else {
            Outcome::Refused
        };
        self.finish_handshake(connection, outcome, run);
    }

    fn connect_timed_out(&mut self, connection: Connection, run: &mut dyn Caller) {
        self.finish_handshake(connection, Outcome::Timeout, run);
    }

    fn can_reuse(&self, ticket: Ticket, run: &mut dyn Caller) -> bool {
        let lease = self.leases.of(ticket);
        let is_open = lease
            .connection
            .is_some_and(|connection| self.open.contains_key(&connection));
        let is_shared = self.pools[lease.pool].instance.is_none();
        // Without DNS, a follower redirects a write.
        is_open
            && (is_shared
                || !run.needs_primary()
                || run.primary().is_none_or(|primary| primary == lease.callee))
    }

    /// The instances that `reconnect` skips. While none is connected, attempts wait for those that have not failed yet.
    fn broken(&self) -> Vec<u32> {
        if self.settings.reconnect.is_none() {
            return Vec::new();
        }
        let any_ready = self.pools.iter().any(Pool::is_ready);
        let pools = self.pools.iter();
        let broken = pools.filter(|pool| pool.is_broken || any_ready && !pool.is_ready());
        broken.filter_map(|pool| pool.instance).collect()
    }

    fn disconnected(&mut self, connection: CallId, run: &mut dyn Caller) {
        if let Some(Open { pool: index, .. }) = self.forget(connection) {
            self.pools[index].connections.lose(connection);
            self.refresh(run);
            self.maintain(index, run);
        }
    }

    fn woken(&mut self, number: u32, run: &mut dyn Caller) {
        if number != self.wake_generation {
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
