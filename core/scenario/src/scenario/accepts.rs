//! Connections that a node accepts.

use netsplit_base::params::declare;
use netsplit_base::random::Distribution;
use netsplit_base::time::Span;

declare! {
    /// The connection limit of an instance, and the cost of opening a connection. Applies to callers with connection pools.
    pub struct ConnectionLimit {
        /// Maximum number of open connections, idle or in use (`max_connections`). An instance that has reached its connection limit
        /// refuses new connections.
        most: u32 = 100, in 1.0..=1_000_000.0;
        /// How long a server thread is busy accepting one new connection.
        work: Distribution = Distribution::Constant(Span::from_millis(5));
    }
}
