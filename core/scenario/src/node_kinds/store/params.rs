//! Parameters of a store.

use netsplit_base::random::Distribution;
use netsplit_base::time::Span;

use crate::node_kinds::shared::node;
use crate::scenario::Replication;

node! {
    /// A key-value store, optionally replicated.
    pub struct Store {
        /// How the store is replicated, such as leader-follower, quorum or Raft replication.
        replication: Replication = Replication::UNREPLICATED, @fixed;
        /// Time that the store takes to process one read.
        read: Distribution = Distribution::Constant(Span::from_millis(1));
        /// Time that the store takes to process one write, excluding the disk flush (fsync).
        write: Distribution = Distribution::Constant(Span::from_millis(1));
        /// Time that a replica takes to apply a write that it receives from a leader. Defaults to `write`.
        apply: Option<Distribution> = None;
        /// Duration of an fsync: the time that the disk takes to make writes durable.
        fsync: Distribution = Distribution::Constant(Span::from_millis(1));
        /// The time between two flushes of the writes in memory, as between the snapshots of Redis. A crash loses the writes since the last
        /// flush. If omitted, the store flushes all the time.
        flush_interval: Option<Span> = None, in 0.001..=86400.0, @fixed;
    }
    shared {
        threads: 32;
        connections;
        /// The failover monitor promotes a follower when the leader fails; by default, the monitor itself fails only if a majority of the replicas' zones fail. To run the failover monitor in its own zone, list one zone per replica and then one extra zone.
        zones;
        price: 200.0;
    }
}
