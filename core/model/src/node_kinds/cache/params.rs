//! Parameters of a cache.

use netsplit_base::luck::Distribution;
use netsplit_base::params::{Share, choices};
use netsplit_base::time::Span;

use crate::node_kinds::shared::node;

node! {
    /// An in-memory LRU cache with a TTL. A crash empties it.
    pub struct Cache {
        /// Number of cache instances.
        replicas: u32 = 1, in 1.0..=200.0, @fixed;
        /// Sharding: callers pick each key's instance by consistent hashing, so every key is cached once. If false, the instances
        /// are independent caches, such as local caches or a CDN, and a write or invalidation reaches only one of them.
        sharded: bool = true, @fixed;
        /// In-process cache: each replica of the one service that uses it has an instance in its own memory. Lookups do not use the
        /// network, and a replica that restarts loses its entries. It must be cache-aside.
        in_process: bool = false, @fixed;
        /// Cache warming: the run starts with the most popular keys cached, each with a random remaining TTL. A restart or flush
        /// still empties the cache.
        warm: bool = false, @fixed;
        /// The backing store, which the cache reads and writes itself (read-through). If omitted, the cache is cache-aside: callers load
        /// missing values with the `cached` step.
        store: Option<String> = None, @fixed;
        /// Write policy for the backing store.
        write: WriteMode = WriteMode::Through, @fixed;
        /// Flush delay: how long a write-behind cache holds a write before it sends it to the store.
        delay: Span = Span::from_millis(1_000), in 0.000_1..=3600.0;
        /// Maximum number of entries per instance. The least recently used (LRU) entry is evicted first.
        capacity: u32 = 10_000, in 1.0..=1_000_000.0;
        /// Time to live (TTL) of an entry. If set to `null`, entries never expire.
        ttl: Option<Span> = Some(Span::from_millis(60_000)), in 0.000_1..=86400.0;
        /// TTL jitter: shortens each TTL by a random amount up to this percentage, so that entries expire at different times.
        jitter: Share = Share(0.0), in 0.0..=1.0;
        /// Request coalescing (single flight): one request loads a missing value, and the other requests wait for its result.
        coalesce: bool = false;
        /// Load lease: how long coalesced requests wait for a missing value before another request takes over loading it.
        lease: Span = Span::from_millis(1_000), in 0.000_1..=3600.0;
        /// Early refresh: how early a popular value is reloaded before it expires (beta in the XFetch algorithm). Higher values
        /// reload earlier; 0 disables early refresh, and 1 is typical.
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
}

choices! {
    /// The write policy of a cache with a backing store.
    pub enum WriteMode {
        /// Write-through: writes to the store, then to the cache, and acknowledges when both have the value.
        Through = "through",
        /// Write-behind (write-back): acknowledges when the cache has the value, and writes to the store later. A crash loses unflushed
        /// writes.
        Behind = "behind",
        /// Write-around: writes only to the store, and invalidates the cache entry.
        Around = "around",
    }
}
