//! Parameters of a table.

use netsplit_base::params::declare;
use netsplit_base::random::Distribution;
use netsplit_base::time::Span;

use crate::node_kinds::shared::node;

node! {
    /// A database table that writes each row in its own transaction, optionally with a transactional outbox.
    pub struct Table {
        /// Transactional outbox: each write stores the row and its event in one transaction. Without an outbox, the table publishes no
        /// events.
        outbox: Option<Outbox> = None, @fixed;
        /// Time that the table takes to process one read.
        read: Distribution = Distribution::Constant(Span::from_millis(1));
        /// Time that the table takes to process one write, excluding the disk flush (fsync).
        write: Distribution = Distribution::Constant(Span::from_millis(1));
        /// Time to flush writes to disk (fsync). Writes that arrive during one fsync are flushed together by the next fsync (group
        /// commit).
        fsync: Distribution = Distribution::Constant(Span::from_millis(1));
    }
    shared {
        threads: 32;
        zone;
        price: 200.0;
    }
}

declare! {
    /// A transactional outbox. A relay publishes its events in batches, in the order of each key, and retries each until the broker acknowledges it.
    pub struct Outbox {
        /// The topic to which the relay publishes the outbox's events.
        publish: String, @fixed;
        /// The broker that hosts the outbox's topic.
        to: String, @fixed;
        /// How often the outbox relay polls for unpublished events. The outbox relay retries a failed publish at its next poll.
        poll: Span = Span::from_millis(100), in 0.000_1..=3600.0;
        /// Change data capture (CDC): the outbox relay reads new events from the database's write-ahead log. Without CDC, the outbox
        /// relay polls the outbox table.
        capture: Option<ChangeDataCapture> = None, @fixed;
        /// Number of relays that poll the outbox without claiming its rows, as when every replica of a service runs a poller. Each
        /// publishes every row that is not yet marked as published. Write 1 if the pollers claim rows, as with `FOR UPDATE SKIP LOCKED`.
        /// If omitted, one relay is assumed.
        relays: Option<u32> = None, in 1.0..=100.0, @fixed;
    }
}

declare! {
    /// Change data capture (CDC). The relay receives each transaction as soon as it is durable, and checkpoints its log
    /// position periodically.
    pub struct ChangeDataCapture {
        /// Checkpoint interval: the number of events that the change data capture (CDC) relay publishes between saves of its log position. After a crash, the CDC relay
        /// republishes every event since its last checkpoint.
        checkpoint: u32 = 100, in 1.0..=1_000_000.0;
    }
}
