//! One pool of a caller: its connections to one instance of the callee, or to all of them.

use netsplit_base::sort;
use netsplit_base::time::Instant;
use netsplit_engine::gate::{Caller, Connection};
use netsplit_engine::packet::CallId;
use netsplit_engine::vocabulary::{EndpointChange, Outcome};
use netsplit_machines::resilience::{ConnectionPool, ConnectionSettings};

use super::Settings;

/// A pool with the state of its connection attempts.
#[derive(Clone)]
pub(super) struct Pool {
    pub(super) connections: ConnectionPool<CallId, CallId>,
    /// The instance that all of the pool's connections lead to, or `None` for a shared pool.
    pub(super) instance: Option<u32>,
    /// True if new connections lead to the primary that DNS names.
    follows_dns: bool,
    /// The connections that a DNS-following pool is opening.
    pub(super) connecting: Vec<CallId>,
    /// True while load balancing excludes the pool's instance.
    pub(super) is_excluded: bool,
    /// True if a connection attempt failed while the pool had no connections, and no connection has been opened since.
    pub(super) is_broken: bool,
    /// Consecutive failed rounds of connection attempts.
    consecutive_failures: u32,
    /// The start of the latest connection attempt.
    connected_at: Instant,
}

impl Pool {
    pub(super) fn new(settings: &Settings, instance: Option<u32>) -> Self {
        let mut pool = Self {
            connections: ConnectionPool::new(settings.pool).with_streams(settings.streams),
            instance,
            follows_dns: settings.follows_dns && instance.is_none(),
            connecting: Vec::new(),
            is_excluded: false,
            is_broken: false,
            consecutive_failures: 0,
            connected_at: Instant::ZERO,
        };
        pool.configure(settings);
        pool
    }

    /// Applies new settings. With `reconnect`, the pool maintains at least one connection. The pool of an excluded instance maintains none.
    pub(super) fn configure(&mut self, settings: &Settings) {
        let pool = settings.pool;
        let (initial, min_size) = if self.is_excluded {
            (0, 0)
        } else {
            (pool.initial, pool.least.max(u32::from(settings.reconnect.is_some())))
        };
        self.connections.configure(ConnectionSettings { initial, least: min_size, ..pool });
    }

    /// Excludes the pool's instance from load balancing, or readmits it with a fresh backoff.
    pub(super) fn set_excluded(&mut self, is_excluded: bool, settings: &Settings, now: Instant) {
        self.is_excluded = is_excluded;
        self.configure(settings);
        if !is_excluded {
            self.consecutive_failures = 0;
            self.connections.pause_until(now);
        }
    }

    /// True if the pool has a connection to a usable instance.
    pub(super) fn is_ready(&self) -> bool {
        !self.is_excluded && self.connections.open() > 0
    }

    /// True if an attempt fails at once. Without `reconnect`, attempts wait for a new connection once the pause is over.
    pub(super) fn fails_fast(&self, settings: &Settings, now: Instant) -> bool {
        let is_paused = !self.connections.may_connect(now) && self.connections.opening() == 0;
        self.is_broken && (is_paused || settings.reconnect.is_some() && !self.is_excluded)
    }

    /// The instance for a new connection; `None` if load balancing picks it.
    fn target_instance(&self, run: &mut dyn Caller) -> Option<u32> {
        if self.follows_dns { run.primary().or(Some(run.instances().start)) } else { self.instance }
    }

    /// Begins to open the connections that are missing.
    pub(super) fn open_missing(&mut self, run: &mut dyn Caller) {
        let now = run.local_now();
        for _ in 0..self.connections.open_more(now) {
            self.connected_at = now;
            let instance = self.target_instance(run);
            let connection = run.connect(instance);
            self.connecting.extend((self.follows_dns && instance.is_some()).then_some(connection));
        }
    }

    /// Creates the connections that are already open when the run begins.
    pub(super) fn open_initial(&mut self, run: &mut dyn Caller) -> Vec<Connection> {
        let connections = (0..self.connections.least()).map_while(|_| {
            let instance = self.target_instance(run);
            run.connected_before(instance)
        });
        let mut connections: Vec<_> = connections.collect();
        sort::by_key(&mut connections, |connection| connection.call);
        self.connections
            .resume(connections.iter().map(|connection| connection.call), run.local_now());
        connections
    }

    /// Handles a successful connection attempt.
    pub(super) fn handle_connected(&mut self, connection: Connection, run: &mut dyn Caller) {
        self.connections.opened(connection.call, run.local_now());
        self.consecutive_failures = 0;
        if std::mem::take(&mut self.is_broken) {
            run.endpoint_changed(connection.callee, EndpointChange::Reconnected);
        }
    }

    /// Handles a failed connection attempt. Returns the waiting calls that fail as a result.
    ///
    /// One call fails if connections are not reused, because each call then opens its own. One call also fails after a timeout, because the busy
    /// connections to that instance may hang too. `reserved` is the call for which the connection was opened, if that call is not in the queue.
    pub(super) fn handle_connect_failure(
        &mut self,
        settings: &Settings,
        (outcome, reserved): (Outcome, &mut Option<CallId>),
        run: &mut dyn Caller,
    ) -> Vec<CallId> {
        let is_unresponsive = outcome == Outcome::Timeout && self.instance.is_some();
        let mut failed_calls = Vec::new();
        if settings.reconnect.is_none() && (!settings.reuse || is_unresponsive) {
            failed_calls.extend(reserved.take().or_else(|| self.connections.take_oldest()));
        }
        if failed_calls.is_empty() || settings.reuse && self.connections.open() == 0 {
            failed_calls.extend(self.back_off(settings, run));
        } else {
            self.connections.abort_opening();
        }
        failed_calls
    }

    /// Delays the next connection attempt. Returns the waiting calls if their instance is unreachable.
    fn back_off(&mut self, settings: &Settings, run: &mut dyn Caller) -> Vec<CallId> {
        self.connections.refused(run.local_now());
        let (Some(instance), 0) = (self.instance, self.connections.opening()) else {
            return Vec::new();
        };
        if let Some(backoff) = &settings.reconnect {
            self.consecutive_failures += 1;
            let retry_at =
                self.connected_at + backoff.delay(self.consecutive_failures, run.jitter());
            self.connections.pause_until(retry_at);
        }
        if self.connections.open() > 0 {
            return Vec::new();
        }
        if !std::mem::replace(&mut self.is_broken, true) {
            run.endpoint_changed(instance, EndpointChange::Unreachable);
        }
        self.connections.take_waiting().into()
    }
}
