//! The resolved settings of bulkheads, limits and connection pools.

use netsplit_base::time::Span;
use netsplit_machines::resilience::{
    AdaptiveSettings, BulkheadSettings, RateSettings, ThrottleSettings,
};
use netsplit_machines::resilience::{ConnectBackoff, ConnectionSettings};

/// The resolved settings of a bulkhead.
#[derive(Clone, Debug)]
pub struct ResolvedBulkhead {
    /// The limits for all instances of the callee together.
    pub total: BulkheadSettings,
    /// The permits for each instance, of which the last applies to all further ones. Empty if there is only the total limit.
    pub(super) instance_permits: Vec<u32>,
    /// True if an attempt waits for the instance that load balancing picks, even if another has a free permit.
    pub(super) sticky: bool,
}

/// The resolved settings of a limit.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ResolvedLimit {
    /// A rate limit.
    Rate(RateSettings),
    /// An adaptive concurrency limit.
    Adaptive(AdaptiveSettings),
    /// Client-side adaptive throttling.
    Throttle(ThrottleSettings),
}

/// The resolved settings of a pool.
#[derive(Clone, Copy, PartialEq, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "independent flags")]
pub struct ResolvedPool {
    /// The settings of the pool's state machine.
    pub pool: ConnectionSettings,
    /// The number of concurrent requests on one connection.
    pub streams: u32,
    /// True if each instance of the callee has its own pool.
    pub per_instance: bool,
    /// True if attempts that need the primary share one pool, which opens connections to the address that DNS gives.
    pub follows_dns: bool,
    /// True if a connection stays open for later requests.
    pub reuse: bool,
    pub(super) lifetime: Option<Span>,
    pub(super) reconnect: Option<ConnectBackoff>,
    /// True if load balancing picks an instance for every attempt of a shared pool, and not only for new connections.
    pub(super) balances_attempts: bool,
}
