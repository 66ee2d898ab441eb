//! Parameters of a router.

use netsplit_base::luck::Distribution;
use netsplit_base::params::{Bytes, Money, Rate, choices, declare};
use netsplit_base::time::Span;

declare! {
    /// A shard router: partitions keys among stores and forwards each request to the shard that owns its key. If the placement changes
    /// during a run, keys migrate, and requests for a key wait while it is copied.
    pub struct Router {
        /// The stores that act as shards, in order.
        shards: Vec<String>, @fixed;
        /// The number of active shards, counted from the start of `shards`. The default is one per key range, or else all of them.
        active: Option<u32> = None, in 1.0..=50.0;
        /// Partitioning strategy: how keys are assigned to shards.
        by: Division = Division::Ring;
        /// Virtual nodes per shard on the hash ring. More virtual nodes spread keys more evenly.
        points: u32 = 100, in 1.0..=1000.0;
        /// Bounded loads: the maximum number of keys per shard on the ring, as a multiple of the mean. Unbounded if unset.
        bound: Option<f64> = None, in 1.0..=100.0;
        /// Split points for range partitioning: the first key of every active shard except the first shard. If empty, the ranges are
        /// equal.
        borders: Vec<u32> = Vec::new();
        /// The number of keys, numbered from 0. A request for any other key fails as not found.
        keys: u32 = 1000, in 1.0..=100_000.0, @fixed;
        /// Migration rate: keys that start to migrate per second. `bandwidth` can limit it further.
        pace: Rate = Rate(100.0), in 0.1..=1e5;
        /// Migration bandwidth in bytes per second. Keys are transferred one at a time. Unlimited if unset.
        bandwidth: Option<Bytes> = None, in 1e3..=1e12;
        /// The size of one key's data. With `bandwidth`, it determines how long a key's requests wait during its migration.
        key_size: Bytes = Bytes(1_000_000), in 1.0..=1e10;
        /// Scatter-gather: request types, such as searches, that query every shard that owns keys.
        everywhere: Vec<String> = Vec::new(), @fixed;
        /// Range scans: request types that read adjacent keys. They query one shard with range partitioning, and every shard otherwise.
        neighbours: Vec<String> = Vec::new(), @fixed;
        /// Cross-shard transactions: request types that read or write two keys atomically. The router locks both keys until the shards
        /// respond, so give its calls timeouts. Shards must support compare-and-set and have no other callers.
        pairs: Vec<String> = Vec::new(), @fixed;
        /// The offset from the first key of a cross-shard transaction to its second key, wrapping around. The default is half of
        /// `keys`.
        distance: Option<u32> = None, in 1.0..=99_999.0, @fixed;
        /// The time that the router's disk takes to log a migration or a commit.
        fsync: Distribution = Distribution::Constant(Span::from_millis(1));
        /// The router's zone, written `region/zone`.
        zone: String = "home/a".to_owned(), @fixed;
        /// The monthly price.
        price: Money = Money(50.0), in 0.0..=1e6;
    }
}

choices! {
    /// Partitioning strategy: how keys are assigned to shards.
    pub enum Division {
        /// Modulo hashing: the key modulo the number of shards. Changing that number moves most keys.
        Modulo = "modulo",
        /// Consistent hashing: each key belongs to the next virtual node on a hash ring. A new shard takes over its share, and no other
        /// key moves.
        Ring = "ring",
        /// Range partitioning: adjacent keys stay on the same shard.
        Range = "range",
        /// Geo-partitioning: consistent hashing over the shards in the router's own region, so that data never leaves it.
        Region = "region",
    }
}
