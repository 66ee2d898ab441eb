//! Parameters of a store.

use netsplit_base::luck::Distribution;
use netsplit_base::time::Span;

use crate::node_kinds::shared::node;
use crate::scenario::Replication;
use crate::stores::single::params::{Durability, Single};

node! {
    /// A key-value store, optionally replicated.
    pub struct Store {
        /// How the store is replicated, such as leader-follower, quorum or Raft replication.
        replication: Replication = Replication::Single(Single { durability: Durability::Fsync, idempotency: None }), @fixed;
        /// Time that the store takes to process one read.
        read: Distribution = Distribution::Constant(Span::from_millis(1));
        /// Time that the store takes to process one write, excluding the disk flush (fsync).
        write: Distribution = Distribution::Constant(Span::from_millis(1));
        /// Time that a follower or another leader takes to apply a replicated write. Defaults to `write`.
        apply: Option<Distribution> = None;
        /// Duration of an fsync: the time that the disk takes to make writes durable.
        fsync: Distribution = Distribution::Constant(Span::from_millis(1));
    }
    shared {
        threads: 32;
        connections;
        /// By default, the failover monitor, which promotes a follower when the leader fails, goes down only if a majority of the
        /// replicas' zones fail. To give the failover monitor its own zone, add one extra zone after the replicas' zones.
        zones;
        price: 200.0;
    }
}
