//! Parameters of a limiter.

use netsplit_base::luck::Distribution;
use netsplit_base::params::{Money, declare};
use netsplit_base::time::Span;

use crate::scenario::{Limit, Queueing, TokenBucket, defaults};

declare! {
    /// Tells its callers whether a request may go on: one limit for all processes that ask. Handlers call it before they begin;
    /// with a fallback they go on where it does not answer.
    pub struct Limiter {
        /// The limit, by rate or by window.
        limit: Limit = Limit::TokenBucket(defaults::<TokenBucket>()), @fixed;
        /// Each key has the limit for itself, as where keys are customers.
        per_key: bool = false, @fixed;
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
        price: Money = Money(50.0), in 0.0..=1e6;
    }
}
