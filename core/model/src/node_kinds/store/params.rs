//! Parameters of a store.

use netsplit_base::luck::Distribution;
use netsplit_base::params::{Money, declare};
use netsplit_base::time::Span;

use crate::scenario::{Accepts, Queueing, Replication, defaults};
use crate::stores::single::params::{Durability, Single};

declare! {
    /// Keeps keys and values, replicated as it says.
    pub struct Store {
        /// How the data is replicated.
        replication: Replication = Replication::Single(Single { durability: Durability::Fsync, idempotency: None }), @fixed;
        /// Requests that one process works on at once.
        concurrency: u32 = 32, in 1.0..=100_000.0;
        /// Requests that may wait for a slot in one process; without limit if left out.
        queue: Option<u32> = None, in 0.0..=10_000_000.0;
        /// Order of the queue, and whom it drops.
        queueing: Queueing = defaults();
        /// Limits the connections to one process, and says what each costs; without limit, and free, if left out.
        connections: Option<Accepts> = None;
        /// Time of work for a read.
        read: Distribution = Distribution::Constant(Span::from_millis(1));
        /// Time of work for a write, before it is made durable.
        write: Distribution = Distribution::Constant(Span::from_millis(1));
        /// Time the disk takes to make writes durable.
        fsync: Distribution = Distribution::Constant(Span::from_millis(1));
        /// Zones of the processes, in turn, each written `region/zone`. A failover monitor spans the zones of the replicas and is
        /// lost only with a majority of them, unless an entry after those of the replicas places it.
        zones: Vec<String> = vec!["home/a".to_owned()], @fixed;
        /// Price of one process a month.
        price: Money = Money(200.0), in 0.0..=1e6;
    }
}
