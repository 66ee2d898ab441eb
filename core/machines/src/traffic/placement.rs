//! Sharding strategies.

use netsplit_base::random::mix64;

/// A sharding strategy, which maps keys to shards.
///
/// ```text
/// modulo   key % n             adding a shard to n shards moves n / (n + 1) of the keys
/// ring     ---a--b-a---c-b--   a key goes to the next virtual node; adding a shard moves 1 / (n + 1) of the keys
/// ranges   |  a  |  b  |  c  | adjacent keys stay together; with equal ranges, adding a shard moves half of the keys
/// ```
///
/// Consistent hashing gives each shard V virtual nodes. The loads of n shards then vary by sqrt((n - 1) / (n V + 1)) of the mean; with V =
/// 1, the largest is about ln n times the mean. With bounded loads, a key skips full shards.
///
/// Use consistent hashing when shards are added or removed, ranges for range scans, and modulo hashing when the shard count is fixed.
/// Hashing turns every range scan into a scatter-gather. Ranges risk a hot shard, since new keys often fall into the same range.
///
/// Sources: Karger et al. 1997, "Consistent hashing and random trees", section 4; Mirrokni, Thorup and Zadimoghaddam 2018,
/// "Consistent hashing with bounded loads", section 1; Kleppmann 2017, "Designing Data-Intensive Applications", chapter 6.
#[doc(alias = "sharding")]
#[doc(alias = "partitioning")]
#[derive(Clone, PartialEq, Debug)]
pub enum Placement {
    /// Modulo hashing: `key % shards`.
    Modulo,
    /// Consistent hashing: a key belongs to the next virtual node on the ring.
    #[doc(alias = "ConsistentHashing")]
    Ring {
        /// Number of virtual nodes per shard.
        #[doc(alias = "vnodes")]
        points: u32,
        /// Maximum keys per shard, as a multiple of the mean; `None` for no bound.
        bound: Option<f64>,
        /// The hash seed for the positions of the virtual nodes.
        salt: u64,
    },
    /// Range partitioning at these ascending split points, each the first key of a shard. An empty list gives equal ranges.
    Ranges(Vec<u32>),
}

impl Placement {
    /// The shard of each key in `0..keys`. `shards` lists the shard IDs, and must not be empty.
    pub fn places(&self, keys: u32, shards: &[u16]) -> Vec<u16> {
        let shard_count = shards.len() as u64;
        match self {
            Self::Modulo => {
                (0..keys).map(|key| shards[(u64::from(key) % shard_count) as usize]).collect()
            }
            Self::Ring { points, bound, salt } => {
                let capacity = bound.map(|bound| shard_capacity(keys, shards, bound));
                Ring::new(shards, *points, *salt).assign_keys(keys, capacity)
            }
            Self::Ranges(split_points) if split_points.is_empty() => (0..keys)
                .map(|key| shards[(u64::from(key) * shard_count / u64::from(keys)) as usize])
                .collect(),
            Self::Ranges(split_points) => (0..keys)
                .map(|key| {
                    let range_index =
                        split_points.partition_point(|range_start| *range_start <= key);
                    shards[range_index.min(shards.len() - 1)]
                })
                .collect(),
        }
    }
}

/// A shard's capacity: `bound` times the mean, rounded up so that all keys fit.
fn shard_capacity(keys: u32, shards: &[u16], bound: f64) -> u32 {
    let mean = f64::from(keys) / shards.len() as f64;
    (mean * bound.max(1.0)).ceil() as u32
}

/// The virtual nodes, sorted by position on a 64-bit hash ring.
struct Ring(Vec<(u64, u16)>);

impl Ring {
    fn new(shards: &[u16], vnode_count: u32, salt: u64) -> Self {
        let vnode_position =
            |shard: u16, point: u32| mix64(salt ^ (u64::from(shard) << 32 | u64::from(point)));
        let shard_vnodes = |shard: &u16| {
            let shard = *shard;
            (0..vnode_count.max(1)).map(move |point| (vnode_position(shard, point), shard))
        };
        let mut vnodes: Vec<_> = shards.iter().flat_map(shard_vnodes).collect();
        vnodes.sort_unstable();
        Self(vnodes)
    }

    /// The shard of the next virtual node on the ring.
    fn shard_at(&self, position: u64) -> u16 {
        let index = self.0.partition_point(|(point, _)| *point < position);
        self.0[index % self.0.len()].1
    }

    /// The shard of each key. A full shard leaves the ring, so later keys go to the next shard with capacity.
    fn assign_keys(mut self, keys: u32, capacity: Option<u32>) -> Vec<u16> {
        let mut keys_per_shard =
            vec![0; self.0.iter().map(|(_, shard)| *shard as usize + 1).max().unwrap_or(0)];
        let mut key_shards = Vec::with_capacity(keys as usize);
        for key in 0..keys {
            let shard = self.shard_at(ring_position(key));
            key_shards.push(shard);
            let count = &mut keys_per_shard[shard as usize];
            *count += 1;
            if Some(*count) == capacity && key_shards.len() < keys as usize {
                self.0.retain(|(_, owner)| *owner != shard);
            }
        }
        key_shards
    }
}

/// A key's position on the ring. The top bit separates key hashes from virtual node hashes.
fn ring_position(key: u32) -> u64 {
    mix64(1 << 63 | u64::from(key))
}

#[cfg(test)]
mod tests {
    use super::*;

    const KEYS: u32 = 100_000;

    fn shards(count: u16) -> Vec<u16> {
        (0..count).collect()
    }

    /// The fraction of keys that move when the number of shards changes.
    fn moved_fraction(placement: &Placement, from: u16, to: u16) -> f64 {
        let [before, after] = [from, to].map(|count| placement.places(KEYS, &shards(count)));
        let moved_keys =
            before.iter().zip(&after).filter(|(old_shard, new_shard)| old_shard != new_shard);
        moved_keys.count() as f64 / f64::from(KEYS)
    }

    fn ring(points: u32, salt: u64) -> Placement {
        Placement::Ring { points, bound: None, salt }
    }

    /// The key counts of the fullest and the emptiest shard, relative to the mean.
    fn load_extremes(placement: &Placement, count: u16) -> (f64, f64) {
        let shard_by_key = placement.places(KEYS, &shards(count));
        let mut keys_per_shard = vec![0_u32; count as usize];
        for shard in shard_by_key {
            keys_per_shard[shard as usize] += 1;
        }
        let mean = f64::from(KEYS) / f64::from(count);
        let relative_to_mean =
            |count: Option<&u32>| f64::from(*count.expect("there are shards")) / mean;
        (
            relative_to_mean(keys_per_shard.iter().max()),
            relative_to_mean(keys_per_shard.iter().min()),
        )
    }

    #[test]
    fn a_key_belongs_to_the_first_virtual_node_at_or_after_its_hash() {
        let ring = Ring(vec![(10, 0), (20, 1)]);
        assert_eq!([9, 10, 11, 20, 21].map(|position| ring.shard_at(position)), [0, 0, 1, 1, 0]);
    }

    #[test]
    fn modulo_moves_nearly_all_keys() {
        for (from, to, expected) in
            [(10, 11, 10.0 / 11.0), (10, 12, 5.0 / 6.0), (4, 5, 0.8), (8, 16, 0.5)]
        {
            let actual = moved_fraction(&Placement::Modulo, from, to);
            assert!((actual - expected).abs() < 0.001, "{from} to {to}: {actual}");
        }
    }

    #[test]
    fn consistent_hashing_moves_keys_only_to_the_new_shard() {
        let ring = ring(100, 7);
        let [before, after] = [4, 5].map(|count| ring.places(KEYS, &shards(count)));
        for (old, new) in before.iter().zip(&after) {
            assert!(old == new || *new == 4, "{old} to {new}");
        }
        let actual = moved_fraction(&ring, 4, 5);
        assert!((actual - 0.2).abs() < 0.05, "{actual}");
    }

    #[test]
    fn adding_a_shard_to_equal_ranges_moves_half_the_keys() {
        for count in [1, 3, 10] {
            let actual = moved_fraction(&Placement::Ranges(Vec::new()), count, count + 1);
            assert!((actual - 0.5).abs() < 0.001, "{count}: {actual}");
        }
    }

    /// With one virtual node per shard, the expected ratio of the largest load to the mean is the harmonic number of the shard count. The test
    /// averages over 400 rings.
    #[test]
    fn more_virtual_nodes_even_out_the_load() {
        let mean_peak_load = |points| {
            let peak_loads = (0..400).map(|salt| {
                let places = ring(points, mix64(salt)).places(2_000, &shards(10));
                let count = |shard| places.iter().filter(|place| **place == shard).count();
                (0..10).map(count).max().expect("there are shards") as f64 / 200.0
            });
            peak_loads.sum::<f64>() / 400.0
        };
        let one_vnode = mean_peak_load(1);
        let many_vnodes = mean_peak_load(100);
        assert!((one_vnode - 2.929).abs() < 0.15, "{one_vnode}");
        assert!((1.1..1.3).contains(&many_vnodes), "{many_vnodes}");
    }

    #[test]
    fn no_shard_has_more_than_its_bound() {
        for bound in [1.0, 1.05, 1.25, 2.0] {
            let placement = Placement::Ring { points: 3, bound: Some(bound), salt: 5 };
            let (max_load, _) = load_extremes(&placement, 7);
            assert!(max_load <= bound + 0.001, "{max_load} with a bound of {bound}");
        }
        assert!(load_extremes(&ring(3, 5), 7).0 > 1.25, "without one it has more");
    }

    #[test]
    fn ranges_begin_at_the_split_points() {
        let placement = Placement::Ranges(vec![10, 25]);
        let places = placement.places(30, &[4, 5, 6]);
        let shard_of = |key: usize| places[key];
        assert_eq!([0, 9, 10, 24, 25, 29].map(shard_of), [4, 4, 5, 5, 6, 6]);
    }

    #[test]
    fn a_single_shard_owns_every_key() {
        for placement in [
            Placement::Modulo,
            ring(1, 0),
            Placement::Ranges(Vec::new()),
            Placement::Ranges(vec![3]),
        ] {
            assert_eq!(placement.places(5, &[9]), [9; 5]);
        }
    }
}
