//! Parameters of a router.

use netsplit_base::params::{Bytes, Rate, choices};
use netsplit_base::random::Distribution;
use netsplit_base::time::Span;

use crate::node_kinds::shared::node;

node! {
    /// A shard router: partitions keys among stores and forwards each request to the shard that owns its key. If the placement
    /// changes during a run, keys migrate, and requests for a key wait while that key is being copied.
    pub struct Router {
        /// The ordered list of stores or databases that the router uses as shards.
        shards: Vec<String>, @fixed;
        /// Number of router replicas. All router replicas forward requests using one shared routing table. Only the first router
        /// replica migrates keys between shards. Resharding pauses while any router replica is unreachable.
        replicas: u32 = 1, in 1.0..=50.0, @fixed;
        /// Number of shards in use: the router assigns keys only to the first `active` entries of `shards`. By default, the router
        /// uses all shards. With range partitioning and explicit split points, the number of active shards defaults to the number of
        /// key ranges.
        active: Option<u32> = None, in 1.0..=50.0;
        /// Partitioning strategy: how keys are assigned to shards.
        by: Partitioning = Partitioning::Ring;
        /// Virtual nodes per shard on the hash ring. More virtual nodes spread the keys more evenly over the shards.
        points: u32 = 100, in 1.0..=1000.0;
        /// Consistent hashing with bounded loads: the maximum number of keys on one shard, as a multiple of the mean per shard.
        /// Unbounded if omitted.
        bound: Option<f64> = None, in 1.0..=100.0;
        /// Split points for range partitioning: the keys at which one shard's range ends and the next shard's range begins. Without
        /// split points, the router divides the keys into ranges of equal size.
        borders: Vec<u32> = Vec::new();
        /// Number of keys that the router distributes over its shards. Keys are numbered from 0, and a request for a key outside the
        /// router's key range fails as not found.
        keys: u32 = 1000, in 1.0..=100_000.0, @fixed;
        /// Migration rate: the number of key migrations that the router starts per second during resharding. A `bandwidth` limit can
        /// keep resharding below the configured migration rate.
        pace: Rate = Rate(100.0), in 0.1..=1e5;
        /// Bandwidth for moving keys between shards, in bytes per second. The router migrates one key at a time. Unlimited if omitted.
        bandwidth: Option<Bytes> = None, in 1e3..=1e12;
        /// Size of the data stored under one key. Migrating a key takes `key_size` divided by `bandwidth`, and requests for that key
        /// wait meanwhile.
        key_size: Bytes = Bytes(1_000_000), in 1.0..=1e10;
        /// Scatter-gather: the request types, such as searches, that the router sends to every shard that holds keys.
        everywhere: Vec<String> = Vec::new(), @fixed;
        /// Range scans: request types that read adjacent keys. A range scan queries one shard under range partitioning, and every
        /// shard under any other partitioning strategy.
        neighbours: Vec<String> = Vec::new(), @fixed;
        /// Cross-shard transactions: request types that read or write two keys atomically. Set a timeout on the router's calls,
        /// because a cross-shard transaction keeps both keys locked until the shards respond. For cross-shard transactions, every shard must support compare-and-set and must have no caller other than this router.
        pairs: Vec<String> = Vec::new(), @fixed;
        /// Distance between the two keys of a cross-shard transaction: the second key is the first key plus `distance`, modulo `keys`.
        /// The default distance is half the number of keys.
        distance: Option<u32> = None, in 1.0..=99_999.0, @fixed;
        /// Time that the router takes to flush a key migration record or a commit record to its on-disk log (fsync).
        fsync: Distribution = Distribution::Constant(Span::from_millis(1));
    }
    shared {
        connections;
        zone;
        price: 50.0;
    }
}

choices! {
    /// Partitioning strategy: how keys are assigned to shards.
    pub enum Partitioning {
        /// Modulo hashing: a key's shard is the key modulo the number of shards. With modulo hashing, adding or removing a shard moves
        /// most keys.
        Modulo = "modulo",
        /// Consistent hashing: each key belongs to the shard that owns the next virtual node on the hash ring. With consistent hashing, adding a shard moves
        /// only the keys that the new shard takes over.
        Ring = "ring",
        /// Range partitioning: adjacent keys stay on the same shard.
        Range = "range",
        /// Geo-partitioning: the router uses only the shards in its own region, so data never leaves that region. Within the region,
        /// keys are assigned to shards by consistent hashing.
        Region = "region",
    }
}
