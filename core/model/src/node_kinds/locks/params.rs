//! Parameters of a lock service.

use netsplit_base::luck::Distribution;
use netsplit_base::params::{Money, declare};
use netsplit_base::time::Span;

use crate::scenario::{Queueing, defaults};

declare! {
    /// A distributed lock service with one lock per key. A handler acquires a lock with the `locked` step.
    pub struct Locks {
        /// Lease duration, measured by the lock service's clock. A lock that is not released within this time expires, even if
        /// its holder is still running.
        lease: Span = Span::from_millis(5_000), in 0.001..=3600.0;
        /// Processing time per request.
        work: Distribution = Distribution::Constant(Span(200_000));
        /// Number of threads. A request does not occupy a thread while it waits for a lock.
        concurrency: u32 = 64, in 1.0..=100_000.0;
        /// Maximum number of queued requests. The default is unbounded.
        queue: Option<u32> = None, in 0.0..=10_000_000.0;
        /// The order in which queued requests are served (queue discipline), and when they are dropped (load shedding).
        queueing: Queueing = defaults();
        /// Availability zone, written `region/zone`.
        zone: String = "home/a".to_owned(), @fixed;
        /// Monthly price in dollars.
        price: Money = Money(100.0), in 0.0..=1e6;
    }
}
