//! Parameters of a store.

use netsplit_base::luck::Distribution;
use netsplit_base::time::Span;

use crate::node_kinds::shared::node;
use crate::scenario::Replication;
use crate::stores::single::params::{Durability, Single};

node! {
    /// A key-value store, optionally replicated.
    pub struct Store {
        /// The replication mode and its settings.
        replication: Replication = Replication::Single(Single { durability: Durability::Fsync, idempotency: None }), @fixed;
        /// The service time of a read.
        read: Distribution = Distribution::Constant(Span::from_millis(1));
        /// The service time of a write, excluding fsync.
        write: Distribution = Distribution::Constant(Span::from_millis(1));
        /// The service time of applying a replicated write on a follower or another leader. Defaults to `write`.
        apply: Option<Distribution> = None;
        /// Duration of an fsync: the time that the disk takes to make writes durable.
        fsync: Distribution = Distribution::Constant(Span::from_millis(1));
    }
    shared {
        threads: 32;
        connections;
        /// By default, the failover monitor spans the replicas' zones and fails only if a majority of those zones fail. To put the
        /// monitor in a specific zone, list one zone per replica, then that zone.
        zones;
        price: 200.0;
    }
}
