//! Consistent hashing: every caller sends a key to the same process, so that each process caches only its own keys.

use netsplit_base::random::mix64;

use super::LoadBalancer;

/// The number of rehash attempts per process. Even if only one process is allowed, the probability that every attempt misses it is below e^-32.
const HASHES_PER_PROCESS: u64 = 32;

impl LoadBalancer {
    /// Picks the backend for `key` by consistent hashing, and records an outstanding request to it.
    ///
    /// Jump hash needs no table and spreads keys evenly. Adding an nth process moves one key in n, and only to that process. The keys of
    /// an avoided process are hashed again, which spreads them over the others and moves no other key.
    /// Source: Lamping and Veach 2014, "A fast, minimal memory, consistent hash algorithm".
    ///
    /// With bounded loads, a key is also hashed again while its process has too many outstanding requests, so a hot key always overflows
    /// to the same processes. Source: Mirrokni, Thorup and Zadimoghaddam 2018, "Consistent hashing with bounded loads", section 1.
    pub fn spread_by_key(&mut self, key: u32, avoid: &[u32]) -> u32 {
        self.pick_by_hash(key, u64::MAX, self.effective_avoid_list(avoid))
    }

    /// Picks the backend for `key` like [`Self::spread_by_key`], but skips overloaded backends (consistent hashing with bounded loads).
    ///
    /// `percent` caps a backend's outstanding requests relative to the mean: 125 allows 1.25 times the mean, rounded up. The mean includes this
    /// request, and values below 100 count as 100.
    pub fn spread_by_key_bounded(&mut self, key: u32, percent: u32, avoid: &[u32]) -> u32 {
        let avoid = self.effective_avoid_list(avoid);
        let allowed_count = (self.outstanding.len() - avoid.len()) as u64;
        let total_outstanding: u64 = self.outstanding.iter().copied().map(u64::from).sum();
        let load_bound =
            ((total_outstanding + 1) * u64::from(percent.max(100))).div_ceil(100 * allowed_count);
        self.pick_by_hash(key, load_bound, avoid)
    }

    /// Picks the first process in the key's hash sequence that is allowed and has fewer than `bound` outstanding requests, and records a request to
    /// it.
    fn pick_by_hash(&mut self, key: u32, bound: u64, avoid: &[u32]) -> u32 {
        // Avoided processes at the end of the ID range count as removed, so IDs reserved for scaling up do not change where keys go.
        let total_count = self.outstanding.len() as u32;
        let trailing = avoid.iter().rev().zip((0..total_count).rev());
        let trailing_avoided =
            trailing.take_while(|(avoided, last)| **avoided == self.first_backend + last);
        let count = total_count - trailing_avoided.count() as u32;
        let chosen = (0..HASHES_PER_PROCESS * u64::from(count))
            .map(|round| jump_hash(mix64(round << 32 | u64::from(key)), count))
            .filter(|process| u64::from(self.outstanding[*process as usize]) < bound)
            .find(|process| !avoid.contains(&(self.first_backend + process)))
            .unwrap_or_else(|| self.nth_allowed(avoid, 0));
        self.adjust_outstanding(chosen, 1);
        self.first_backend + chosen
    }
}

/// Maps a key to a bucket in `0..buckets` by jump consistent hashing.
fn jump_hash(mut key: u64, buckets: u32) -> u32 {
    let mut bucket = 0;
    let mut next = 0;
    while next < buckets {
        bucket = next;
        key = key.wrapping_mul(2_862_933_555_777_941_757).wrapping_add(1);
        let stride = f64::from(1_u32 << 31) / f64::from((key >> 33) as u32 + 1);
        next = (f64::from(bucket + 1) * stride) as u32;
    }
    bucket
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The process of each of 6,000 keys.
    fn key_owners(processes: u32, avoid: &[u32]) -> Vec<u32> {
        let mut balancer = LoadBalancer::new(10..10 + processes);
        let keys = 0..6_000;
        keys.map(|key| balancer.spread_by_key(key, avoid)).collect()
    }

    /// The old and new process of each key that moves.
    fn owner_changes(before: Vec<u32>, after: Vec<u32>) -> Vec<(u32, u32)> {
        let pairs = before.into_iter().zip(after);
        pairs.filter(|(from, to)| from != to).collect()
    }

    /// A sixth of the keys is 1,000, with a standard deviation of 29.
    #[test]
    fn a_new_process_takes_its_share_and_no_other_key_moves() {
        let moves = owner_changes(key_owners(5, &[]), key_owners(6, &[]));
        assert!(moves.iter().all(|(_, to)| *to == 15));
        assert!((900..1_100).contains(&moves.len()), "{}", moves.len());
    }

    /// A quarter of the keys move, and each remaining process receives a third of them: 500, with a standard deviation of 21.
    #[test]
    fn only_the_keys_of_an_avoided_process_move_and_they_spread_evenly() {
        let moves = owner_changes(key_owners(4, &[]), key_owners(4, &[11]));
        assert!(moves.iter().all(|(from, _)| *from == 11));
        for process in [10, 12, 13] {
            let received_keys = moves.iter().filter(|(_, to)| *to == process).count();
            assert!((425..575).contains(&received_keys), "{received_keys}");
        }
        assert_eq!(key_owners(2, &[10, 11]), key_owners(2, &[]));
        assert_eq!(key_owners(6, &[11, 14, 15]), key_owners(4, &[11]));
    }

    /// With 48 requests, 125% of the mean load is 15 for four processes, and 20 for three.
    #[test]
    fn a_hot_key_overflows_at_the_bound() {
        for (avoid, expected) in [(&[][..], [3, 15, 15, 15]), (&[11], [0, 8, 20, 20])] {
            let mut balancer = LoadBalancer::new(10..14);
            let first_pick = balancer.spread_by_key_bounded(7, 125, avoid);
            assert_eq!(first_pick, key_owners(4, avoid)[7]);
            for _ in 1..48 {
                balancer.spread_by_key_bounded(7, 125, avoid);
            }
            balancer.outstanding.sort_unstable();
            assert_eq!(balancer.outstanding, expected);
        }
    }

    #[test]
    #[ignore = "needs the shared data"]
    fn shared_data_jump_hash_matches_guava_and_go() {
        let path = crate::shared_data::path("vectors/jump_hash.csv");
        let text = std::fs::read_to_string(path).unwrap();
        assert!(text.lines().count() > 1);
        for line in text.lines().skip(1) {
            let row: Vec<_> = line.split(',').collect();
            let bucket = jump_hash(row[0].parse().unwrap(), row[1].parse().unwrap());
            assert_eq!(bucket.to_string(), row[2], "{line}");
        }
    }
}
