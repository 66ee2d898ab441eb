//! Call policies that act as gates: they admit, delay or reject an attempt.
//!
//! Each folder holds one policy's parameters, validation and gate.
//!
//! All four entries of [`Gates`] are in use, so a new policy wraps or replaces a gate, as the per-user and per-instance limits do.

pub mod breaker;
pub mod bulkhead;
pub mod connections;
pub(crate) mod limiter;
pub mod resolved;

use netsplit_base::params::{Issues, Path};
use netsplit_engine::gate::Gates;
use netsplit_engine::observer::Observer;
use netsplit_engine::plan::RouteSettings;

use crate::scenario::Call;
pub(crate) use connections::per_instance_policy;

/// The observers (metric, check and chart definitions) for admission control policies, such as circuit breakers.
pub(crate) const OBSERVERS: &[Observer] =
    &[breaker::observer::BREAKERS, connections::observer::CONNECTIONS];

/// A call's admission controls, in order: limiter, bulkhead, circuit breaker, connection pool. The pool is last, so that the
/// breaker counts a failure to get a connection.
pub(crate) fn gates(call: &Call) -> Gates {
    [limiter::gate(call), bulkhead::gate(call), breaker::gate(call), connections::gate(call)]
}

/// Validates a call's admission control policies, and adds any errors to `issues`.
pub fn check(call: &Call, path: &Path, issues: &mut Issues) {
    limiter::check(call, path, issues);
    connections::check(call, path, issues);
    breaker::check(call, path, issues);
}

/// True if every attempt of a call opens a new connection.
pub(crate) fn connects_per_attempt(route: &RouteSettings) -> bool {
    route.gate_as::<connections::Settings>().is_some_and(|pool| !pool.reuse)
}

/// True if a call has one pool for the DNS name of its callee's primary.
pub(crate) fn follows_dns(route: &RouteSettings) -> bool {
    route.gate_as::<connections::Settings>().is_some_and(|pool| pool.follows_dns)
}

/// The number of calls that one connection pool of a route carries at once; `None` if the route has no pool.
pub fn pool_capacity(route: &RouteSettings) -> Option<u32> {
    route.gate_as::<connections::Settings>().map(|it| it.pool.size.saturating_mul(it.streams))
}
