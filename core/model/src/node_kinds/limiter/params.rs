//! Parameters of a limiter.

use netsplit_base::luck::Distribution;
use netsplit_base::params::{Money, declare};
use netsplit_base::time::Span;

use crate::scenario::{Limit, Queueing, TokenBucket, defaults};

declare! {
    /// A global rate limiter, shared by all its callers. A handler calls it before doing other work. If the call to the limiter
    /// has a fallback, requests proceed even when that call fails (fail open).
    pub struct Limiter {
        /// The rate limiting algorithm, which is either bucket-based or window-based.
        limit: Limit = Limit::TokenBucket(defaults::<TokenBucket>()), @fixed;
        /// Applies the limit to each key separately, for example per customer.
        per_key: bool = false, @fixed;
        /// Service time per request.
        work: Distribution = Distribution::Constant(Span(200_000));
        /// Threads: the maximum number of requests in service at once.
        concurrency: u32 = 64, in 1.0..=100_000.0;
        /// Queue capacity: the maximum number of requests that wait for a thread. Unbounded if omitted.
        queue: Option<u32> = None, in 0.0..=10_000_000.0;
        /// The order in which queued requests are served (queue discipline), and when they are dropped (load shedding).
        queueing: Queueing = defaults();
        /// Availability zone, written `region/zone`.
        zone: String = "home/a".to_owned(), @fixed;
        /// Monthly price in dollars.
        price: Money = Money(50.0), in 0.0..=1e6;
    }
}
