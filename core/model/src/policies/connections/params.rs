//! Parameters of a pool of connections.

use netsplit_base::params::{choices, declare};
use netsplit_base::time::Span;

declare! {
    /// A connection pool in each calling replica. Every attempt needs exclusive use of one connection.
    pub struct Connections {
        /// Maximum pool size.
        size: u32 = 10, in 1.0..=10_000.0;
        /// Number of connections that a replica opens at startup. A replica with a startup probe is
        /// not ready until these connections are open.
        initial: u32 = 0, in 0.0..=10_000.0;
        /// Minimum pool size: the number of connections that stay open even when idle. These
        /// connections are already open when the run begins.
        least: u32 = 0, in 0.0..=10_000.0;
        /// Idle timeout: connections above the minimum are closed after being unused for this long.
        idle: Span = Span::from_millis(600_000), in 0.001..=86400.0;
        /// Acquisition timeout: the maximum time that an attempt waits for a connection.
        wait: Span = Span::from_millis(30_000), in 0.000_01..=3600.0;
        /// Delay before reconnecting after a refused connection.
        pause: Span = Span::from_millis(1_000), in 0.001..=3600.0;
        /// TLS version. The TLS handshake adds round trips to each new connection. The callee's `connections.work` sets the CPU
        /// time of the handshake.
        tls: Tls = Tls::Off, @fixed;
        /// Connection reuse (keep-alive). If false, each connection is closed after one attempt.
        reuse: bool = true;
    }
}

choices! {
    /// The TLS version of a connection.
    pub enum Tls {
        /// No TLS: opening a connection takes one round trip, for TCP.
        Off = "off",
        /// TLS 1.2: opening a connection takes three round trips, one for TCP and two for TLS.
        Tls12 = "tls-1.2",
        /// TLS 1.3: opening a connection takes two round trips, one for TCP and one for TLS.
        Tls13 = "tls-1.3",
    }
}
