//! Parameters of a router.

use netsplit_base::luck::Distribution;
use netsplit_base::params::{Bytes, Money, Rate, choices, declare};
use netsplit_base::time::Span;

declare! {
    /// Divides keys among stores, its shards, and passes each request on to the one that has its key. If the division changes in the
    /// middle of a run, keys move: each is copied while requests for it wait.
    pub struct Router {
        /// The stores, in order.
        shards: Vec<String>, @fixed;
        /// Number of shards in use, the first ones. If left out, as many as there are ranges, or all.
        active: Option<u32> = None, in 1.0..=50.0;
        /// How keys are divided.
        by: Division = Division::Ring;
        /// Points of each shard on the ring (virtual nodes): the more, the more equal are the shares.
        points: u32 = 100, in 1.0..=1000.0;
        /// The most keys of a shard on the ring, as a multiple of the mean (bounded loads); no bound if left out.
        bound: Option<f64> = None, in 1.0..=100.0;
        /// Borders of the ranges, if keys are divided by them: the first key of each shard in use but the first. Equal ranges if empty.
        borders: Vec<u32> = Vec::new();
        /// Number of keys, from 0 on. A request for any other key is told that it does not exist.
        keys: u32 = 1000, in 1.0..=100_000.0, @fixed;
        /// Keys that begin to move a second, while there are any that must; fewer if `bandwidth` does not carry so many.
        pace: Rate = Rate(100.0), in 0.1..=1e5;
        /// Bytes a second for all keys that move, which are sent one after the other; without limit if left out.
        bandwidth: Option<Bytes> = None, in 1e3..=1e12;
        /// Size of the data of a key. With `bandwidth` it says how long a key is on its way, while requests for it wait.
        key_size: Bytes = Bytes(1_000_000), in 1.0..=1e10;
        /// Types of requests that are for no single key, such as a search: they ask every shard that has keys.
        everywhere: Vec<String> = Vec::new(), @fixed;
        /// Types of requests for a key and its neighbours, such as a list: one shard has them by ranges, else every shard is asked.
        neighbours: Vec<String> = Vec::new(), @fixed;
        /// Types of requests that read or write their key and a second one in a transaction: both or neither. The router locks them until
        /// their shards have answered, so its calls should have timeouts. Shards need compare-and-set, and no other caller.
        pairs: Vec<String> = Vec::new(), @fixed;
        /// Distance from the key of such a request to its second key; after the last key comes the first. Half of all keys if left out.
        distance: Option<u32> = None, in 1.0..=99_999.0, @fixed;
        /// Time the disk takes to note where a key is, or that a transaction is committed.
        fsync: Distribution = Distribution::Constant(Span::from_millis(1));
        /// Zone of the router, written `region/zone`.
        zone: String = "home/a".to_owned(), @fixed;
        /// Price a month.
        price: Money = Money(50.0), in 0.0..=1e6;
    }
}

choices! {
    /// How keys are divided among shards.
    pub enum Division {
        /// By the remainder of the key: another number of shards moves nearly all.
        Modulo = "modulo",
        /// By the next point on a ring (consistent hashing): a new shard takes its share, and no other key moves.
        Ring = "ring",
        /// By ranges of keys: neighbours stay together.
        Range = "range",
        /// On a ring of the shards in the router's own region: no data leaves it.
        Region = "region",
    }
}
