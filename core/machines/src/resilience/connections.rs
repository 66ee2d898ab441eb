//! The connection pool.

use std::collections::VecDeque;

use netsplit_base::time::{Instant, Span};

/// The size limits and timeouts of a connection pool.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct ConnectionSettings {
    /// Maximum number of connections.
    pub size: u32,
    /// Number of connections opened at startup.
    pub initial: u32,
    /// Minimum number of connections, kept open even when idle.
    #[doc(alias = "min")]
    pub least: u32,
    /// Idle timeout for connections above the minimum.
    pub idle: Span,
    /// Maximum time that a call waits for a connection.
    pub wait: Span,
    /// The backoff before reconnecting after a failed connection attempt.
    pub pause: Span,
}

/// The result of acquiring a connection from the pool.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Lease<C> {
    /// The call acquired this connection.
    Connection(C),
    /// No connection is available, so the call is queued. Remove it with [`ConnectionPool::give_up`] if it is still waiting after this timeout.
    Queued(Span),
}

/// A pool of reusable connections to one callee, with a FIFO wait queue. `T` identifies a call, and `C` a connection.
///
/// ```text
/// call -> [ idle | idle | ... ] -> busy -> idle -> ... -> idle for too long -> closed
///    |          ^ opened, or free again
///    +-> [ queue, first come first served ] -- waited too long --> timeout
/// ```
///
/// Idle connections are reused in LIFO order, so surplus ones reach their idle timeout. The pool opens a connection for each waiting call,
/// up to its size. After a failed connect it backs off, then tries one connection at a time until it succeeds.
///
/// A multiplexed pool (HTTP/2) carries several calls on each connection. It spreads calls over its connections, and opens another
/// only when all streams are in use.
///
/// Use it when a connection costs much more than a call, as with databases. Idle connections still count towards the callee's limit. Each
/// process has its own pool, so the callee must accept `processes x size` connections, or some callers are refused.
///
/// Sources: `HikariCP` (`maximumPoolSize`, `minimumIdle`, `idleTimeout`, `connectionTimeout`) and Tomcat's JDBC pool
/// (`initialSize`, `minIdle`).
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct ConnectionPool<T, C> {
    settings: ConnectionSettings,
    /// Idle connections and when each became idle, oldest first.
    idle: VecDeque<(C, Instant)>,
    busy_count: u32,
    /// The maximum number of calls on one connection.
    max_streams: u32,
    /// The busy connections of a multiplexed pool, each with its number of calls.
    in_use: Vec<(C, u32)>,
    opening_count: u32,
    waiters: VecDeque<T>,
    /// True until the initial connections have been opened.
    is_starting: bool,
    /// True if a connection attempt has failed and none has succeeded since.
    was_refused: bool,
    paused_until: Instant,
}

impl<T: PartialEq, C: Copy + PartialEq> ConnectionPool<T, C> {
    /// Creates an empty pool. [`Self::open_more`] tells the caller how many connections to open.
    pub fn new(settings: ConnectionSettings) -> Self {
        Self {
            settings,
            idle: VecDeque::new(),
            busy_count: 0,
            max_streams: 1,
            in_use: Vec::new(),
            opening_count: 0,
            waiters: VecDeque::new(),
            is_starting: true,
            was_refused: false,
            paused_until: Instant::ZERO,
        }
    }

    /// Lets each connection carry up to `streams` calls at once. Calls on such a pool end with [`Self::release`].
    #[must_use]
    pub fn with_streams(mut self, streams: u32) -> Self {
        self.max_streams = streams.max(1);
        self
    }

    /// Replaces the settings. Surplus connections stay open until their idle timeout.
    pub fn configure(&mut self, settings: ConnectionSettings) {
        self.settings = settings;
    }

    /// Warm-starts the pool with connections that are already open.
    pub fn resume(&mut self, connections: impl IntoIterator<Item = C>, now: Instant) {
        let connections = connections.into_iter();
        self.idle.extend(connections.map(|connection| (connection, now)));
        self.is_starting = self.open() < self.least();
    }

    /// The minimum number of connections, capped at the pool's maximum.
    pub fn least(&self) -> u32 {
        self.settings.least.min(self.settings.size)
    }

    /// Acquires a connection, or queues the call in FIFO order.
    #[doc(alias = "acquire")]
    pub fn lease(&mut self, call: T) -> Lease<C> {
        if self.waiters.is_empty()
            && let Some(connection) = self.lease_if(|_| true)
        {
            return Lease::Connection(connection);
        }
        self.waiters.push_back(call);
        Lease::Queued(self.settings.wait)
    }

    /// Acquires a free connection for which `accepts` returns true, bypassing the wait queue.
    pub fn lease_if(&mut self, accepts: impl Fn(C) -> bool) -> Option<C> {
        let streams = self.max_streams;
        let mut idle = self.idle.iter();
        let index = if streams == 1 {
            idle.rposition(|(connection, _)| accepts(*connection))
        } else {
            idle.position(|(connection, _)| accepts(*connection))
        };
        if let Some((connection, _)) = index.and_then(|index| self.idle.remove(index)) {
            self.busy_count += 1;
            self.in_use.extend((streams > 1).then_some((connection, 1)));
            return Some(connection);
        }
        let in_use = self.in_use.iter_mut();
        let with_free_stream =
            in_use.filter(|(connection, calls)| *calls < streams && accepts(*connection));
        let (connection, calls) = with_free_stream.min_by_key(|(_, calls)| *calls)?;
        *calls += 1;
        Some(*connection)
    }

    /// True if a connection attempt may start now. After a failed attempt, this requires that the backoff has ended and no
    /// other attempt is in flight.
    pub fn may_connect(&self, now: Instant) -> bool {
        !self.was_refused || self.opening_count == 0 && now >= self.paused_until
    }

    /// Reserves capacity for a connection that the caller opens itself, bypassing the wait queue. Returns false if the pool is full.
    pub fn reserve(&mut self) -> bool {
        let has_room = self.open() + self.opening_count < self.settings.size;
        self.opening_count += u32::from(has_room);
        has_room
    }

    /// Removes the connection that has been idle longest, to make room for another.
    pub fn evict(&mut self) -> Option<C> {
        self.idle.pop_front().map(|(connection, _)| connection)
    }

    /// Returns how many connections the driver should open now, and counts them as pending.
    pub fn open_more(&mut self, now: Instant) -> u32 {
        let open_count = match (self.was_refused, self.opening_count) {
            (false, _) => self.connections_needed(),
            (true, 0) if now >= self.paused_until => self.connections_needed().min(1),
            (true, _) => 0,
        };
        self.opening_count += open_count;
        open_count
    }

    /// Number of further connections needed.
    fn connections_needed(&self) -> u32 {
        let demand = self.busy_count + self.waiting().div_ceil(self.max_streams);
        let target_size = demand.max(self.min_open()).min(self.settings.size);
        target_size.saturating_sub(self.open() + self.opening_count)
    }

    /// Number of connections to keep open even when idle.
    fn min_open(&self) -> u32 {
        if self.is_starting {
            self.least().max(self.settings.initial.min(self.settings.size))
        } else {
            self.least()
        }
    }

    /// Adds a newly established connection to the pool.
    pub fn opened(&mut self, connection: C, now: Instant) {
        self.opening_count = self.opening_count.saturating_sub(1);
        self.was_refused = false;
        self.idle.push_back((connection, now));
        self.is_starting &= self.open() < self.min_open();
    }

    /// Records a refused or timed-out connection attempt, and starts the backoff.
    pub fn refused(&mut self, now: Instant) {
        self.opening_count = self.opening_count.saturating_sub(1);
        self.was_refused = true;
        self.paused_until = now + self.settings.pause;
    }

    /// Records a failed connection attempt without a backoff.
    pub fn abort_opening(&mut self) {
        self.opening_count = self.opening_count.saturating_sub(1);
    }

    /// Removes the call that has waited longest, unless more connections are being opened than calls wait.
    pub fn take_oldest(&mut self) -> Option<T> {
        (self.waiting() >= self.opening_count).then(|| self.waiters.pop_front())?
    }

    /// Overrides the end of the reconnect backoff, for callers with their own backoff policy.
    pub fn pause_until(&mut self, end: Instant) {
        self.paused_until = end;
    }

    /// Releases `connection` at the end of a call. If `reusable` is false, the connection is removed from the pool.
    pub fn release(&mut self, connection: C, reusable: bool, now: Instant) {
        if self.max_streams == 1 {
            return self.give_back(reusable.then_some(connection), now);
        }
        if !reusable {
            return self.lose(connection);
        }
        if let Some(index) = self.in_use.iter().position(|(busy, _)| *busy == connection) {
            self.in_use[index].1 -= 1;
            if self.in_use[index].1 == 0 {
                self.in_use.remove(index);
                self.give_back(Some(connection), now);
            }
        }
    }

    /// Returns a call's connection to the pool. Pass `None` if the connection is no longer usable.
    pub fn give_back(&mut self, connection: Option<C>, now: Instant) {
        debug_assert!(self.busy_count > 0, "a connection came back that was not out");
        self.busy_count = self.busy_count.saturating_sub(1);
        self.idle.extend(connection.map(|connection| (connection, now)));
    }

    /// Assigns a free connection to the call that has waited longest, and returns both; `None` if no connection is free or no call is queued.
    pub fn lease_next(&mut self) -> Option<(T, C)> {
        self.waiters.front()?;
        let connection = self.lease_if(|_| true)?;
        Some((self.waiters.pop_front()?, connection))
    }

    /// Removes all waiting calls from the queue.
    pub fn take_waiting(&mut self) -> VecDeque<T> {
        std::mem::take(&mut self.waiters)
    }

    /// Removes a call from the queue. Returns false if it was not queued.
    pub fn give_up(&mut self, call: &T) -> bool {
        let index = self.waiters.iter().position(|waiting| waiting == call);
        index.and_then(|index| self.waiters.remove(index)).is_some()
    }

    /// Removes a connection that the server closed. Has no effect on a busy, non-multiplexed connection; report that one when its call ends.
    pub fn lose(&mut self, connection: C) {
        // Search from the front: a callee that closes all connections starts with the oldest.
        let index = self.idle.iter().position(|(idle, _)| *idle == connection);
        index.and_then(|index| self.idle.remove(index));
        if let Some(index) = self.in_use.iter().position(|(busy, _)| *busy == connection) {
            self.in_use.remove(index);
            self.busy_count -= 1;
        }
    }

    /// Removes and returns a connection whose idle timeout has expired, if any.
    pub fn close_idle(&mut self, now: Instant) -> Option<C> {
        let idle_deadline = self.next_idle_expiry()?;
        let (connection, _) = self.idle.front().copied().filter(|_| idle_deadline <= now)?;
        self.idle.pop_front();
        Some(connection)
    }

    /// When the next idle timeout expires.
    fn next_idle_expiry(&self) -> Option<Instant> {
        let (_, idle_since) = self.idle.front()?;
        (self.open() > self.min_open()).then(|| *idle_since + self.settings.idle)
    }

    /// The time at which the caller should next poll the pool, to close idle connections or retry a failed connect; `None` if neither is
    /// pending.
    #[doc(alias = "poll_timeout")]
    pub fn next_look(&self) -> Option<Instant> {
        let needs_retry =
            self.was_refused && self.opening_count == 0 && self.connections_needed() > 0;
        let retry_at = needs_retry.then_some(self.paused_until);
        [self.next_idle_expiry(), retry_at].into_iter().flatten().min()
    }

    /// True once the pool has opened its initial connections.
    pub fn is_complete(&self) -> bool {
        !self.is_starting || self.min_open() == 0
    }

    /// Number of open connections.
    pub fn open(&self) -> u32 {
        self.idle.len() as u32 + self.busy_count
    }

    /// Number of connection attempts in flight.
    pub fn opening(&self) -> u32 {
        self.opening_count
    }

    /// Number of calls queued for a connection.
    pub fn waiting(&self) -> u32 {
        self.waiters.len() as u32
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SETTINGS: ConnectionSettings = ConnectionSettings {
        size: 4,
        initial: 3,
        least: 1,
        idle: Span(100),
        wait: Span(50),
        pause: Span(10),
    };

    /// Creates a pool that has opened its three initial connections, numbered 0 to 2, at time zero.
    fn warm_pool() -> ConnectionPool<u32, u32> {
        let mut pool = ConnectionPool::new(SETTINGS);
        assert_eq!(pool.open_more(Instant::ZERO), 3);
        for connection in 0..3 {
            assert!(!pool.is_complete());
            pool.opened(connection, Instant::ZERO);
        }
        assert!(pool.is_complete());
        pool
    }

    /// Creates a warm pool in which calls 10 to 12 hold all connections, and call 13 waits for a fourth that is being opened.
    fn pool_with_waiter() -> ConnectionPool<u32, u32> {
        let mut pool = warm_pool();
        for call in 10..14 {
            pool.lease(call);
        }
        assert_eq!(pool.open_more(Instant(1)), 1);
        pool
    }

    #[test]
    fn the_pool_opens_a_connection_per_waiter_up_to_its_size() {
        let mut pool = pool_with_waiter();
        pool.lease(14);
        pool.configure(ConnectionSettings { size: 5, ..SETTINGS });
        assert_eq!(pool.open_more(Instant(1)), 1);
    }

    #[test]
    fn a_failed_connect_is_not_retried_without_demand() {
        let mut pool = pool_with_waiter();
        pool.refused(Instant(2));
        assert_eq!(pool.next_look(), Some(Instant(12)));
        assert!(pool.give_up(&13));
        assert_eq!(pool.next_look(), None);
    }

    #[test]
    fn connections_are_reused_lifo_and_opened_on_demand() {
        let mut pool = warm_pool();
        let leases: Vec<_> = (10..15).map(|call| pool.lease(call)).collect();
        let queued = Lease::Queued(SETTINGS.wait);
        let connections = [2, 1, 0].map(Lease::Connection);
        assert_eq!(leases[..3], connections);
        assert_eq!(leases[3..], [queued, queued]);
        // Two calls wait, and the pool has room for one more connection.
        assert_eq!(pool.open_more(Instant(1)), 1);
        assert_eq!(pool.open_more(Instant(1)), 0);
        pool.opened(3, Instant(2));
        assert_eq!(pool.lease_next(), Some((13, 3)));
        pool.give_back(Some(1), Instant(3));
        assert_eq!(pool.lease_next(), Some((14, 1)));
        assert_eq!(pool.lease_next(), None);
        assert_eq!((pool.open(), pool.waiting()), (4, 0));
    }

    #[test]
    fn a_multiplexed_pool_opens_a_connection_only_when_all_streams_are_in_use() {
        let mut pool = ConnectionPool::<u32, u32>::new(SETTINGS).with_streams(2);
        pool.resume([7], Instant::ZERO);
        for call in 0..2 {
            assert_eq!(pool.lease(call), Lease::Connection(7));
        }
        for call in 2..4 {
            assert_eq!(pool.lease(call), Lease::Queued(SETTINGS.wait));
        }
        assert_eq!(pool.open_more(Instant(1)), 1);
        pool.release(7, true, Instant(2));
        assert_eq!((pool.lease_next(), pool.lease_next()), (Some((2, 7)), None));
        pool.lose(7);
        pool.release(7, false, Instant(3));
        assert_eq!(pool.open(), 0);
    }

    #[test]
    fn a_call_can_ask_for_a_particular_connection_or_for_room_to_open_one() {
        let mut pool = warm_pool();
        assert_eq!(pool.lease_if(|connection| connection == 1), Some(1));
        assert_eq!(pool.lease_if(|connection| connection == 1), None);
        assert_eq!((pool.reserve(), pool.reserve()), (true, false));
        assert_eq!((pool.evict(), pool.reserve()), (Some(0), true));
    }

    #[test]
    fn a_refused_connection_starts_the_backoff() {
        let mut pool = ConnectionPool::<u32, u32>::new(SETTINGS);
        assert_eq!(pool.open_more(Instant::ZERO), 3);
        pool.opened(0, Instant(5));
        pool.refused(Instant(5));
        pool.refused(Instant(6));
        assert_eq!((pool.open_more(Instant(15)), pool.is_complete()), (0, false));
        assert_eq!(pool.next_look(), Some(Instant(16)));
        assert_eq!(pool.open_more(Instant(16)), 1);
        assert_eq!(pool.open_more(Instant(17)), 0);
        pool.opened(1, Instant(18));
        assert_eq!(pool.open_more(Instant(18)), 1);
    }

    #[test]
    fn idle_connections_time_out_down_to_the_minimum() {
        let mut pool = warm_pool();
        assert_eq!(pool.lease(10), Lease::Connection(2));
        pool.give_back(Some(2), Instant(60));
        assert_eq!(pool.next_look(), Some(Instant(100)));
        assert_eq!(pool.close_idle(Instant(99)), None);
        assert_eq!(pool.close_idle(Instant(100)), Some(0));
        assert_eq!(pool.close_idle(Instant(100)), Some(1));
        assert_eq!(pool.close_idle(Instant(1000)), None);
        assert_eq!((pool.open(), pool.next_look()), (1, None));
    }

    #[test]
    fn a_warm_started_pool_has_its_minimum_connections() {
        let mut pool = ConnectionPool::<u32, u32>::new(SETTINGS);
        pool.resume([7], Instant::ZERO);
        assert!(pool.is_complete());
        assert_eq!((pool.open_more(Instant(1)), pool.next_look()), (0, None));
        let mut pool = ConnectionPool::<u32, u32>::new(SETTINGS);
        pool.resume([], Instant::ZERO);
        assert!(!pool.is_complete());
        assert_eq!(pool.open_more(Instant(1)), 3);
    }

    #[test]
    fn a_connection_that_broke_is_replaced_if_it_is_needed() {
        let mut pool = warm_pool();
        pool.lose(0);
        pool.lose(1);
        assert_eq!(pool.open_more(Instant(1)), 0);
        assert_eq!(pool.lease(10), Lease::Connection(2));
        pool.give_back(None, Instant(2));
        assert_eq!((pool.open(), pool.open_more(Instant(2))), (0, 1));
    }

    #[test]
    fn a_call_that_leaves_the_queue_gets_no_connection() {
        let mut pool = ConnectionPool::new(SETTINGS);
        for call in 0..2 {
            pool.lease(call);
        }
        assert!(pool.give_up(&0) && !pool.give_up(&0));
        pool.opened(7, Instant(1));
        assert_eq!(pool.lease_next(), Some((1, 7)));
    }
}
