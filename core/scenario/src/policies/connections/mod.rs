//! Connection pools: every attempt needs a connection, see [`netsplit_machines::resilience::ConnectionPool`].

mod gate;
pub(super) mod observer;
pub mod params;
mod pool;

use std::sync::Arc;

use netsplit_base::params::{Issues, Path};
use netsplit_base::time::{Instant, Span};
use netsplit_engine::gate::{Gate, GateSettings};
use netsplit_engine::plan::RouteSettings;
use netsplit_machines::resilience::{ConnectBackoff, ConnectionSettings};

pub(crate) use super::resolved::ResolvedPool as Settings;
use crate::scenario::{Balance, Call, RetryHost, defaults};
pub(crate) use observer::refusals;
use params::{Connections, Tls};

/// Adds the pool settings that a call's other policies imply. `is_addressed` is true if attempts must reach a particular instance.
pub(crate) fn add_implied_settings(call: &mut Call, is_addressed: bool) {
    if call.reconnect.is_some() && call.connections.is_none() {
        call.connections = Some(Connections { size: 1, streams: u32::MAX, ..defaults() });
    }
    let is_split = is_addressed || per_instance_policy(call).is_some();
    if let Some(pool) = &mut call.connections {
        pool.per_instance |= is_split;
    }
}

/// The policy of a call that needs a pool per instance, if there is one.
pub(crate) fn per_instance_policy(call: &Call) -> Option<&'static str> {
    let policies = [
        (call.reconnect.is_some(), "`reconnect`"),
        (call.balance == Balance::ConsistentHash, "consistent hashing"),
        (matches!(call.retry.host, RetryHost::Same | RetryHost::Untried), "`retry.host`"),
        (call.backups > 0, "`backups`"),
        (
            call.eject.as_ref().is_some_and(|outlier_detection| outlier_detection.half_open),
            "`outlier_detection.half_open`",
        ),
    ];
    policies.into_iter().find_map(|(is_set, name)| is_set.then_some(name))
}

/// The pool of a call, if it has one.
pub(super) fn gate(call: &Call) -> Option<Arc<dyn GateSettings>> {
    let params = call.connections.as_ref()?;
    let pool = ConnectionSettings {
        size: params.size,
        initial: params.initial,
        least: params.least,
        idle: params.idle,
        wait: params.wait,
        pause: params.pause,
    };
    let reconnect = call.reconnect.as_ref();
    Some(Arc::new(Settings {
        pool,
        streams: params.streams,
        per_instance: params.per_instance,
        follows_dns: false,
        reuse: params.reuse,
        lifetime: params.lifetime,
        reconnect: reconnect.map(|backoff| {
            ConnectBackoff::new(backoff.base, backoff.cap, backoff.factor, backoff.jitter.0)
        }),
        balances_attempts: call.balance != Balance::RoundRobin,
    }))
}

/// Gives the route one shared pool for the DNS name of the callee's primary, if it uses DNS. Follower reads keep their per-instance pools.
pub(crate) fn use_shared_dns_pool(route: &mut RouteSettings) {
    if route.has_primary
        && route.dns_ttl.is_some()
        && let Some(&pool) = route.gate_as::<Settings>()
        && pool.reconnect.is_none()
    {
        route.pools_per_instance = route.spreads_reads;
        let [.., gate] = &mut route.gates;
        *gate = Some(Arc::new(Settings {
            per_instance: route.spreads_reads,
            follows_dns: true,
            ..pool
        }));
    }
}

/// The timeout of each handshake round trip. It keeps one unresponsive instance from holding a pool slot for ever.
pub(crate) fn connect_timeout(call: &Call, instances: u32) -> Option<Span> {
    let wait = call.connections.as_ref().map(|pool| pool.wait);
    let reconnect = call.reconnect.as_ref().map(|reconnect| reconnect.timeout);
    reconnect.or(call.timeout).or(wait.filter(|_| instances > 1))
}

/// The number of round trips needed to open a connection.
pub(crate) fn handshake_round_trips(call: &Call) -> u16 {
    match call.connections.as_ref().map_or(Tls::Off, |pool| pool.tls) {
        Tls::Off => 1,
        Tls::Tls13 => 2,
        Tls::Tls12 => 3,
    }
}

/// Reports inconsistent connection pool settings.
pub(super) fn check(call: &Call, path: &Path, issues: &mut Issues) {
    if let Some(reconnect) =
        call.reconnect.as_ref().filter(|reconnect| reconnect.cap < reconnect.base)
    {
        let problem = format!(
            "expected a maximum reconnection delay of at least the initial delay `base` ({}), found {}",
            reconnect.base, reconnect.cap
        );
        issues.add(&path.child("reconnect").child("cap"), problem);
    }
    if call.dns.is_some() && call.discovery.is_some() {
        issues.add(
            &path.child("dns"),
            "expected either `dns` or `discovery`, found both; remove one (`discovery.refresh` is the equivalent of the DNS TTL)",
        );
    }
    let Some(pool) = &call.connections else {
        return;
    };
    let path = path.child("connections");
    if pool.streams > 1 && !pool.reuse {
        let problem = format!(
            "expected 1 stream per connection when `reuse` is false, found {}; set `reuse` to true to multiplex requests",
            pool.streams
        );
        issues.add(&path.child("streams"), problem);
    }
    for (name, count) in [("initial", pool.initial), ("least", pool.least)] {
        if count > pool.size {
            let problem = format!(
                "expected a number of connections no larger than the pool size ({}), found {count}",
                pool.size
            );
            issues.add(&path.child(name), problem);
        }
    }
}

impl GateSettings for Settings {
    fn gate(&self, _: Instant) -> Box<dyn Gate> {
        Box::new(gate::PoolGate::new(*self))
    }

    fn holds_connections(&self) -> bool {
        true
    }

    fn multiplexes(&self) -> bool {
        self.streams > 1
    }
}
