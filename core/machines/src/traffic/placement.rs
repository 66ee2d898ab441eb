//! Sharding strategies.

use netsplit_base::luck::mixed;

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
        let count = shards.len() as u64;
        match self {
            Self::Modulo => (0..keys)
                .map(|key| shards[(u64::from(key) % count) as usize])
                .collect(),
            Self::Ring {
                points,
                bound,
                salt,
            } => {
                let most = bound.map(|bound| shard_capacity(keys, shards, bound));
                Ring::new(shards, *points, *salt).places(keys, most)
            }
            Self::Ranges(borders) if borders.is_empty() => (0..keys)
                .map(|key| shards[(u64::from(key) * count / u64::from(keys)) as usize])
                .collect(),
            Self::Ranges(borders) => (0..keys)
                .map(|key| {
                    let place = borders.partition_point(|first| *first <= key);
                    shards[place.min(shards.len() - 1)]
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
    fn new(shards: &[u16], points: u32, salt: u64) -> Self {
        let place =
            |shard: u16, point: u32| mixed(salt ^ (u64::from(shard) << 32 | u64::from(point)));
        let of_shard = |shard: &u16| {
            let shard = *shard;
            (0..points.max(1)).map(move |point| (place(shard, point), shard))
        };
        let mut all: Vec<_> = shards.iter().flat_map(of_shard).collect();
        all.sort_unstable();
        Self(all)
    }

    /// The shard of the next virtual node on the ring.
    fn next(&self, place: u64) -> u16 {
        let next = self.0.partition_point(|(point, _)| *point < place);
        self.0[next % self.0.len()].1
    }

    /// The shard of each key. A full shard leaves the ring, so later keys go to the next shard with capacity.
    fn places(mut self, keys: u32, most: Option<u32>) -> Vec<u16> {
        let mut counts = vec![
            0;
            self.0
                .iter()
                .map(|(_, shard)| *shard as usize + 1)
                .max()
                .unwrap_or(0)
        ];
        let mut places = Vec::with_capacity(keys as usize);
        for key in 0..keys {
            let shard = self.next(ring_position(key));
            places.push(shard);
            let count = &mut counts[shard as usize];
            *count += 1;
            if Some(*count) == most && places.len() < keys as usize {
                self.0.retain(|(_, new_shard)| *new_shard != shard);
            }
        }
        places
    }
}

/// A key's position on the ring. The top bit separates key hashes from virtual node hashes.
fn ring_position(key: u32) -> u64 {
    mixed(1 << 63 | u64::from(key))
}

#[cfg(test)]
mod tests {
    use super::*;

    const KEYS: u32 = 100_000;

    fn shards(count: u16) -> Vec<u16> {
        (0..count).collect()
    }

    /// The fraction of keys that move when the number of shards changes.
    fn moved(placement: &Placement, from: u16, to: u16) -> f64 {
        let [before, after] = [from, to].map(|count| placement.places(KEYS, &shards(count)));
        let moved = before
            .iter()
            .zip(&after)
            .filter(|(old_shard, new_shard)| old_shard != new_shard);
        moved.count() as f64 / f64::from(KEYS)
    }

    fn ring(points: u32, salt: u64) -> Placement {
        Placement::Ring {
            points,
            bound: None,
            salt,
        }
    }

    /// The key counts of the fullest and the emptiest shard, relative to the mean.
    fn extremes(placement: &Placement, count: u16) -> (f64, f64) {
        let places = placement.places(KEYS, &shards(count));
        let mut counts = vec![0_u32; count as usize];
        for shard in places {
            counts[shard as usize] += 1;
        }
        let mean = f64::from(KEYS) / f64::from(count);
        let by_mean = |count: Option<&u32>| f64::from(*count.expect("there are shards")) / mean;
        (by_mean(counts.iter().max()), by_mean(counts.iter().min()))
    }

    #[test]
    fn a_key_belongs_to_the_first_virtual_node_at_or_after_its_hash() {
        let ring = Ring(vec![(10, 0), (20, 1)]);
        assert_eq!(
            [9, 10, 11, 20, 21].map(|place| ring.next(place)),
            [0, 0, 1, 1, 0]
        );
    }

    #[test]
    fn modulo_moves_nearly_all_keys() {
        for (from, to, share) in [
            (10, 11, 10.0 / 11.0),
            (10, 12, 5.0 / 6.0),
            (4, 5, 0.8),
            (8, 16, 0.5),
        ] {
            let found = moved(&Placement::Modulo, from, to);
            assert!((found - share).abs() < 0.001, "{from} to {to}: {found}");
        }
    }

    #[test]
    fn consistent_hashing_moves_keys_only_to_the_new_shard() {
        let ring = ring(100, 7);
        let [before, after] = [4, 5].map(|count| ring.places(KEYS, &shards(count)));
        for (old, new) in before.iter().zip(&after) {
            assert!(old == new || *new == 4, "{old} to {new}");
        }
        let found = moved(&ring, 4, 5);
        assert!((found - 0.2).abs() < 0.05, "{found}");
    }

    #[test]
    fn adding_a_shard_to_equal_ranges_moves_half_the_keys() {
        for count in [1, 3, 10] {
            let found = moved(&Placement::Ranges(Vec::new()), count, count + 1);
            assert!((found - 0.5).abs() < 0.001, "{count}: {found}");
        }
    }

    /// With one virtual node each, the fullest shard's expected load over the mean is the harmonic number. This averages 400 rings.
    #[test]
    fn more_virtual_nodes_even_out_the_load() {
        let mean = |points| {
            let largest = (0..400).map(|salt| {
                let places = ring(points, mixed(salt)).places(2_000, &shards(10));
                let count = |shard| places.iter().filter(|place| **place == shard).count();
                (0..10).map(count).max().expect("there are shards") as f64 / 200.0
            });
            largest.sum::<f64>() / 400.0
        };
        let (single, many) = (mean(1), mean(100));
        assert!((single - 2.929).abs() < 0.15, "{single}");
        assert!((1.1..1.3).contains(&many), "{many}");
    }

    #[test]
    fn no_shard_has_more_than_its_bound() {
        for bound in [1.0, 1.05, 1.25, 2.0] {
            let placement = Placement::Ring {
                points: 3,
                bound: Some(bound),
                salt: 5,
            };
            let (most, _) = extremes(&placement, 7);
            assert!(most <= bound + 0.001, "{most} with a bound of {bound}");
        }
        assert!(extremes(&ring(3, 5), 7).0 > 1.25, "without one it has more");
    }

    #[test]
    fn ranges_begin_at_the_split_points() {
        let placement = Placement::Ranges(vec![10, 25]);
        let places = placement.places(30, &[4, 5, 6]);
        let of = |key: usize| places[key];
        assert_eq!([0, 9, 10, 24, 25, 29].map(of), [4, 4, 5, 5, 6, 6]);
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
