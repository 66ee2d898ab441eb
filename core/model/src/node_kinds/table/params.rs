//! Parameters of a table.

use netsplit_base::luck::Distribution;
use netsplit_base::params::declare;
use netsplit_base::time::Span;

use crate::node_kinds::shared::node;

node! {
    /// A database table that writes each row in its own transaction, optionally with a transactional outbox.
    pub struct Table {
        /// Transactional outbox: writes an event in the same transaction as each row. If omitted, the table publishes no events.
        outbox: Option<Outbox> = None, @fixed;
        /// Service time of a read.
        read: Distribution = Distribution::Constant(Span::from_millis(1));
        /// Service time of a write, excluding the fsync.
        write: Distribution = Distribution::Constant(Span::from_millis(1));
        /// Duration of an fsync. Writes that arrive during an fsync are batched into the next fsync (group commit).
        fsync: Distribution = Distribution::Constant(Span::from_millis(1));
    }
    shared {
        threads: 32;
        zone;
        price: 200.0;
    }
}

declare! {
    /// A transactional outbox. A relay publishes its events in order, and retries each until the broker acknowledges it.
    pub struct Outbox {
        /// The topic to which the relay publishes the outbox's events.
        publish: String, @fixed;
        /// The broker that hosts the outbox's topic.
        to: String, @fixed;
        /// How often the relay polls the outbox. The relay also waits this long before retrying a failed publish.
        poll: Span = Span::from_millis(100), in 0.000_1..=3600.0;
        /// Change data capture (CDC): the relay tails the database's write-ahead log. If omitted, the relay polls the outbox table.
        capture: Option<Capture> = None, @fixed;
    }
}

declare! {
    /// Change data capture (CDC). The relay receives each transaction as soon as it is durable, and checkpoints its log
    /// position periodically.
    pub struct Capture {
        /// Checkpoint interval, in events. After a crash, the events since the last checkpoint are published again.
        checkpoint: u32 = 100, in 1.0..=1_000_000.0;
    }
}
