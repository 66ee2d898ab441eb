//! Parameters of a table.

use netsplit_base::luck::Distribution;
use netsplit_base::params::{Money, declare};
use netsplit_base::time::Span;

use crate::scenario::{Queueing, defaults};

declare! {
    /// Keeps rows, each written in a transaction of its own. It may write an event beside the row, and publish it afterwards.
    pub struct Table {
        /// An event for each row, in the same transaction; none if left out.
        outbox: Option<Outbox> = None, @fixed;
        /// Time of work for a read.
        read: Distribution = Distribution::Constant(Span::from_millis(1));
        /// Time of work for a write, before it is made durable.
        write: Distribution = Distribution::Constant(Span::from_millis(1));
        /// Time the disk takes to make transactions durable; those that come meanwhile share the next time.
        fsync: Distribution = Distribution::Constant(Span::from_millis(1));
        /// Requests that it works on at once.
        concurrency: u32 = 32, in 1.0..=100_000.0;
        /// Requests that may wait for a slot; without limit if left out.
        queue: Option<u32> = None, in 0.0..=10_000_000.0;
        /// Order of the queue, and whom it drops.
        queueing: Queueing = defaults();
        /// Zone of its host, written `region/zone`.
        zone: String = "home/a".to_owned(), @fixed;
        /// Price a month.
        price: Money = Money(200.0), in 0.0..=1e6;
    }
}

declare! {
    /// A table of events that a relay publishes, one after the other, until the broker has confirmed each (transactional outbox).
    pub struct Outbox {
        /// The topic.
        publish: String, @fixed;
        /// The broker that has the topic.
        to: String, @fixed;
        /// Pause before the relay looks for new events, or tries again.
        poll: Span = Span::from_millis(100), in 0.000_1..=3600.0;
        /// The relay follows the log of the database instead of looking at a table (change data capture); it looks if left out.
        capture: Option<Capture> = None, @fixed;
    }
}

declare! {
    /// The relay hears of each transaction as soon as it is durable, and deletes nothing: it notes its place in the log now and then.
    pub struct Capture {
        /// Events between two such notes. After a crash, those since the last one are published again.
        checkpoint: u32 = 100, in 1.0..=1_000_000.0;
    }
}
