//! Parameters of a cache.

use netsplit_base::params::{Ratio, choices};
use netsplit_base::random::Distribution;
use netsplit_base::time::Span;

use crate::node_kinds::shared::node;

node! {
    /// An in-memory LRU cache with a TTL. A crash empties it.
    pub struct Cache {
        /// Number of cache instances.
        replicas: u32 = 1, in 1.0..=200.0, @fixed;
        /// Shards the cache by consistent hashing, so that each key is cached on only one instance. Without sharding, each instance is
        /// an independent cache, as in a CDN. In an unsharded cache, a write or invalidation reaches only one instance, so the other instances can serve stale values.
        sharded: bool = true, @fixed;
        /// In-process cache: each replica of the calling service keeps its own cache in local memory. Lookups in an in-process cache
        /// do not use the network. A replica loses its in-process cache when it restarts. An in-process cache cannot have a backing
        /// `store`.
        in_process: bool = false, @fixed;
        /// Cache warming: the run starts with the most popular keys cached, each with a random remaining TTL. The cache is not warmed
        /// again after a restart or a flush.
        warm: bool = false, @fixed;
        /// The backing store, from which the cache loads missing values (read-through) and to which it forwards writes. Without a backing store, callers load missing
        /// values themselves with the `cached` step (cache-aside).
        store: Option<String> = None, @fixed;
        /// How the cache passes writes to its backing store: write-through, write-behind or write-around.
        write: WriteMode = WriteMode::Through, @fixed;
        /// Flush delay: how long a write-behind cache buffers a write before sending the write to the backing store.
        delay: Span = Span::from_millis(1_000), in 0.000_1..=3600.0;
        /// Maximum number of entries per cache instance. A full cache evicts its least recently used (LRU) entry.
        capacity: u32 = 10_000, in 1.0..=1_000_000.0;
        /// Time to live (TTL) of a cache entry. If the TTL is `null`, cache entries never expire.
        ttl: Option<Span> = Some(Span::from_millis(60_000)), in 0.000_1..=86400.0;
        /// TTL jitter: shortens each TTL by a random amount up to this percentage, so that entries expire at different times.
        jitter: Ratio = Ratio(0.0), in 0.0..=1.0;
        /// Request coalescing (single flight): on a cache miss, one request loads the value while other requests for that key wait for
        /// the result. The timeout of a cache-aside lookup does not end that wait.
        coalesce: bool = false;
        /// Cache lease: how long coalesced requests wait for one request to load a missing value before another request takes over the load.
        lease: Span = Span::from_millis(1_000), in 0.000_1..=3600.0;
        /// Early refresh: how early a popular value is reloaded before it expires (beta in the XFetch algorithm). A higher `early_refresh`
        /// refreshes cache entries earlier. An `early_refresh` of 0 disables early refresh; a typical value is 1.
        eagerness: f64 = 0.0, in 0.0..=100.0;
        /// Service time of a cache lookup or write.
        work: Distribution = Distribution::Constant(Span(200_000));
    }
    shared {
        threads: 64;
        connections;
        zone;
        price: 100.0;
    }
    advanced {
        /// The probability that a lookup hits, in place of simulating capacity, expiry and invalidation. The cache starts warm. After a
        /// crash or a flush, a key can hit only once it has been loaded again. If omitted, the hit ratio follows from the keys,
        /// `capacity` and `ttl`.
        hit_ratio: Option<Ratio> = None, in 0.0..=1.0, @fixed;
    }
}

choices! {
    /// The write policy of a cache with a backing store.
    pub enum WriteMode {
        /// Write-through: the cache writes to the backing store, updates its own entry, and then acknowledges the write.
        Through = "through",
        /// Write-behind (write-back): the cache acknowledges a write immediately and sends it to the backing store later. If a write-behind cache crashes, it loses the writes that have not yet reached the backing store.
        Behind = "behind",
        /// Write-around: a write goes only to the backing store and invalidates the cache entry.
        Around = "around",
    }
}
