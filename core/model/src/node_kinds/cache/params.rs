//! Parameters of a cache.

use netsplit_base::luck::Distribution;
use netsplit_base::params::{Money, Share, choices, declare};
use netsplit_base::time::Span;

use crate::scenario::{Queueing, defaults};

declare! {
    /// Keeps the values that were asked for last, for a while. A crash empties it.
    pub struct Cache {
        /// The store behind it, which it reads and writes by itself. Without one it stands aside: callers load what it does not
        /// have and put it there, as the step `cached` does.
        store: Option<String> = None, @fixed;
        /// How it writes to the store behind it.
        write: WriteMode = WriteMode::Through, @fixed;
        /// Time that a write may wait in memory if it is written behind.
        delay: Span = Span::from_millis(1_000), in 0.000_1..=3600.0;
        /// Values that it holds at most; the least recently used one makes room.
        capacity: u32 = 10_000, in 1.0..=1_000_000.0;
        /// Time to live: how old a value may get; without end if left out.
        ttl: Option<Span> = Some(Span::from_millis(60_000)), in 0.000_1..=86400.0;
        /// Share by which that time is shortened at most, at random for each value, so that not all expire at once.
        jitter: Share = Share(0.0), in 0.0..=1.0;
        /// One loads a missing value, and the others wait for it (single flight).
        coalesce: bool = false;
        /// Time that they wait before another one loads it.
        lease: Span = Span::from_millis(1_000), in 0.000_1..=3600.0;
        /// Eagerness to load a popular value anew before it expires (XFetch): 0 is never, 1 is usual.
        eagerness: f64 = 0.0, in 0.0..=100.0;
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

choices! {
    /// How a cache writes to the store behind it.
    pub enum WriteMode {
        /// The store first, then the cache; a write is confirmed when both have it.
        Through = "through",
        /// A write is confirmed when the cache has it, and reaches the store later. A crash loses what did not.
        Behind = "behind",
        /// The store only; the cache drops its value.
        Around = "around",
    }
}
