//! Parameters of a registry.

use netsplit_base::luck::Distribution;
use netsplit_base::params::{Money, declare};
use netsplit_base::time::Span;

use crate::scenario::{Queueing, defaults};

declare! {
    /// Lists the processes of the services that register here, for callers with `discovery`. Its list is on disk: after a crash each process has its whole
    /// time to live again.
    pub struct Registry {
        /// Time for which a process is listed after its last heartbeat.
        ttl: Span = Span::from_millis(10_000), in 0.001..=86400.0;
        /// Time of work for a request.
        work: Distribution = Distribution::Constant(Span(200_000));
        /// Requests that it works on at once.
        concurrency: u32 = 64, in 1.0..=100_000.0;
        /// Requests that may wait for a slot; without limit if left out.
        queue: Option<u32> = None, in 0.0..=10_000_000.0;
        /// Order of the queue, and whom it drops.
        queueing: Queueing = defaults();
        /// Zone of its host, written `region/zone`.
        zone: String = "home/a".to_owned(), @fixed;
        /// Price a month.
        price: Money = Money(100.0), in 0.0..=1e6;
    }
}
