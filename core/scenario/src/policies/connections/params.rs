//! Parameters of connection pools, reconnection and DNS caching.

use netsplit_base::params::{Ratio, choices, declare};
use netsplit_base::time::Span;

declare! {
    /// A connection pool in each calling replica. Every attempt needs a connection, or a stream on a multiplexed connection.
    pub struct Connections {
        /// Maximum number of connections in the pool.
        size: u32 = 10, in 1.0..=10_000.0;
        /// Number of connections that a replica opens at startup. A replica passes its startup probe only after its initial
        /// connections are open.
        initial: u32 = 0, in 0.0..=10_000.0;
        /// Minimum pool size: the number of connections that stay open even when idle. The pool starts the run with its minimum number
        /// of connections already open.
        least: u32 = 0, in 0.0..=10_000.0;
        /// Idle timeout: how long a connection may stay unused before it is closed, unless the pool is already at its minimum size.
        idle: Span = Span::from_millis(600_000), in 0.001..=86400.0;
        /// Acquisition timeout: the maximum time that a request waits for a free connection from the pool.
        wait: Span = Span::from_millis(30_000), in 0.000_01..=3600.0;
        /// How long the pool waits before it reconnects after the server refuses a connection.
        pause: Span = Span::from_millis(1_000), in 0.001..=3600.0;
        /// The TLS version of the pool's connections. The TLS handshake adds round trips to each new connection. To model the CPU cost
        /// of a TLS handshake, set `connections.work` on the server node.
        tls: Tls = Tls::Off, @fixed;
        /// Keeps connections open for later requests (keep-alive). Without connection reuse, each connection is closed after one
        /// request.
        reuse: bool = true;
        /// Maximum connection lifetime: a connection of this age takes no new requests and is closed once its in-flight requests finish.
        /// Unlimited if omitted.
        lifetime: Option<Span> = None, in 0.001..=86400.0;
        /// Multiplexing: the maximum number of concurrent requests on one connection, as in HTTP/2.
        streams: u32 = 1, in 1.0..=1_000_000.0, @fixed;
        /// Keeps a separate connection pool for each instance of the callee, so that load is balanced per request instead of per
        /// connection. Calls to a replicated store, a consumer group or any other node with a leader use one pool per instance, unless they
        /// find the leader through `dns`.
        /// Calls that use consistent hashing, or that set `reconnect`, `backups`, `bulkhead.instance_permits` or `outlier_detection.half_open`, always have one connection pool per callee instance. If `retry.host` sends retries to the same instance or to an untried instance, the caller always keeps one connection pool per instance.
        per_instance: bool = false, @fixed;
        /// Connect timeout: the time limit of each round trip that opens a connection. Defaults to the call's `timeout`, or else
        /// to `wait` if the callee has several instances.
        connect_timeout: Option<Span> = None, in 0.000_01..=3600.0;
        /// Holds a connection from a request's first call until its handler ends, as an open transaction or an ORM session does.
        /// A slow call to another service then exhausts the connection pool.
        hold: bool = false, @fixed;
    }
}

declare! {
    /// Reconnection with backoff, as in a gRPC channel. The caller keeps a connection to each instance, skips instances whose
    /// connection is broken, and fails fast if all are broken.
    pub struct Reconnect {
        /// Initial reconnection backoff: the delay after the first failed connection attempt.
        base: Span = Span::from_millis(1_000), in 0.001..=3600.0;
        /// Maximum delay between reconnection attempts, before jitter is added.
        cap: Span = Span::from_millis(120_000), in 0.001..=86400.0;
        /// Backoff multiplier applied to the delay after each failed connection attempt.
        factor: f64 = 1.6, in 1.0..=100.0;
        /// Jitter: the maximum percentage by which each reconnection delay, except the first, is randomly lengthened or shortened.
        jitter: Ratio = Ratio(0.2), in 0.0..=1.0;
        /// Connect timeout: how long a connection attempt waits for a response.
        timeout: Span = Span::from_millis(20_000), in 0.001..=3600.0;
    }
}

declare! {
    /// DNS caching: the caller sees a change of the callee's ready instances, or of its primary, only after the cached DNS record
    /// expires.
    pub struct Dns {
        /// Time to live (TTL) of a DNS record.
        ttl: Span = Span::from_millis(30_000), in 0.001..=86400.0;
    }
}

choices! {
    /// The TLS version of a connection.
    pub enum Tls {
        /// No TLS: opening a connection takes one round trip, for the TCP handshake.
        Off = "off",
        /// TLS 1.2: opening a connection takes three round trips, one for TCP and two for TLS.
        Tls12 = "tls-1.2",
        /// TLS 1.3: opening a connection takes two round trips, one for TCP and one for TLS.
        Tls13 = "tls-1.3",
    }
}
