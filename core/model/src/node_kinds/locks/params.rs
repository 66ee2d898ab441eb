//! Parameters of a lock service.

use netsplit_base::luck::Distribution;
use netsplit_base::params::{Money, declare};
use netsplit_base::time::Span;

use crate::scenario::{Queueing, defaults};

declare! {
    /// Grants locks, one for each key, to the handlers of services: the step `locked` asks for one.
    pub struct Locks {
        /// Time after which a lock expires if its owner does not give it back, by the clock here. Others get it then, whether the owner has
        /// crashed or is only slow.
        lease: Span = Span::from_millis(5_000), in 0.001..=3600.0;
        /// Time of work for a request.
        work: Distribution = Distribution::Constant(Span(200_000));
        /// Requests that it works on at once; those that wait for a lock are not among them.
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
