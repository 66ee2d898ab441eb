//! Parameters of a registry.

use netsplit_base::luck::Distribution;
use netsplit_base::params::{Money, declare};
use netsplit_base::time::Span;

use crate::scenario::{Queueing, defaults};

declare! {
    /// A service registry, such as Consul or Eureka. Calls that use `discovery` look up the registered instances here.
    /// Registrations survive a registry crash, and their TTLs restart.
    pub struct Registry {
        /// Time to live (TTL): how long an instance stays registered after its last heartbeat.
        ttl: Span = Span::from_millis(10_000), in 0.001..=86400.0;
        /// Service time of a request.
        work: Distribution = Distribution::Constant(Span(200_000));
        /// Threads: the maximum number of requests served concurrently.
        concurrency: u32 = 64, in 1.0..=100_000.0;
        /// Maximum queue length; unbounded if omitted.
        queue: Option<u32> = None, in 0.0..=10_000_000.0;
        /// The order in which queued requests are served (queue discipline), and when they are dropped (load shedding).
        queueing: Queueing = defaults();
        /// Zone of the host, as `region/zone`.
        zone: String = "home/a".to_owned(), @fixed;
        /// Monthly price in dollars.
        price: Money = Money(100.0), in 0.0..=1e6;
    }
}
