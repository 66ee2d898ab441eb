//! The Zipf distribution.

use std::sync::Arc;

/// Largest number of keys: 12 bytes each, so at most 16 MB.
const MAX_KEYS: u32 = 1_000_000;

/// Largest exponent; beyond it nearly every request goes to one key.
const MAX_EXPONENT: f64 = 10.0;

/// A Zipf distribution over the keys `0..n`, where key 0 is the most popular. Clones share the lookup tables.
///
/// Key `k` has weight `1 / (k + 1)^s`, where `s` is the exponent. Sampling inverts a table of cumulative weights, which is exact for every
/// exponent, including 0 and 1. It needs one uniform random number per sample, whereas rejection sampling needs several. A guide table (Chen
/// and Asau, "On generating random variates from an empirical distribution", 1974) makes the lookup take constant time on average.
#[derive(Clone, Debug)]
pub struct Zipf {
    /// Cumulative probability of each key.
    cdf: Arc<[f64]>,
    /// The guide table. It splits [0, 1) into 2^k equal cells and holds the lowest key of each cell, followed by the highest key overall.
    guide_table: Arc<[u32]>,
}

impl Zipf {
    /// Creates a distribution over `n` keys with exponent `s`: 0 is uniform, and the YCSB benchmark uses 0.99.
    ///
    /// # Errors
    ///
    /// Returns a message if `n` is outside 1 to 1,000,000, or `s` is outside 0 to 10.
    pub fn new(n: u32, s: f64) -> Result<Self, String> {
        if n == 0 || n > MAX_KEYS {
            return Err(format!("expected 1 to {MAX_KEYS} keys, found {n}"));
        }
        if !(0.0..=MAX_EXPONENT).contains(&s) {
            return Err(format!(
                "expected a key skew (Zipf exponent) from 0 to {MAX_EXPONENT}, found {s}"
            ));
        }
        let cumulative = build_cdf(n, s);
        let guide = build_guide_table(&cumulative).into();
        Ok(Self { cdf: cumulative.into(), guide_table: guide })
    }

    /// The key for a uniform `u` in (0, 1), from [`Draw::uniform`](super::Draw::uniform); a larger `u` never gives a more
    /// popular key.
    pub fn sample(&self, u: f64) -> u32 {
        let cell_count = self.guide_table.len() - 1;
        let cell = ((u * cell_count as f64) as usize).min(cell_count - 1);
        let min_key = self.guide_table[cell];
        let max_key = self.guide_table[cell + 1];
        let candidates = &self.cdf[min_key as usize..max_key as usize];
        min_key + candidates.partition_point(|threshold| *threshold <= u) as u32
    }
}

/// Computes the cumulative probability of each key. The last value is exactly 1.
fn build_cdf(n: u32, s: f64) -> Vec<f64> {
    let mut total = 0.0;
    let mut accumulate_weight = |rank: u32| {
        total += libm::pow(f64::from(rank), -s);
        total
    };
    let sums: Vec<f64> = (1..=n).map(&mut accumulate_weight).collect();
    sums.into_iter().map(|sum| sum / total).collect()
}

/// Builds the guide table: for each cell of [0, 1), the lowest key that a random number in that cell can select.
///
/// The cell count is a power of two, so the cell index is computed exactly. Otherwise a number just below a cell boundary could round into the next
/// cell and select the wrong key.
fn build_guide_table(cumulative: &[f64]) -> Vec<u32> {
    let cell_count = cumulative.len().next_power_of_two();
    let mut key = 0;
    let mut guide: Vec<u32> = (0..cell_count)
        .map(|cell| {
            while cumulative[key] <= cell as f64 / cell_count as f64 {
                key += 1;
            }
            key as u32
        })
        .collect();
    guide.push(cumulative.len() as u32 - 1);
    guide
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::random::{DrawKey, Entity, Purpose, Rng, Seed};

    const DRAW_COUNT: u64 = 200_000;

    fn frequencies(zipf: &Zipf, n: usize) -> Vec<f64> {
        let rng = Rng::new(Seed(3));
        let mut counts = vec![0.0; n];
        for ordinal in 0..DRAW_COUNT {
            let draw = rng.draw(Entity::named("users"), Purpose::Key, DrawKey::ordinal(ordinal));
            counts[zipf.sample(draw.uniform()) as usize] += 1.0 / DRAW_COUNT as f64;
        }
        counts
    }

    /// The frequency of every key is within five standard deviations of its probability.
    #[test]
    fn keys_are_as_frequent_as_their_weight() {
        for s in [0.0, 0.5, 0.99, 1.0, 2.0] {
            let weights: Vec<f64> = (1..=100).map(|rank| libm::pow(f64::from(rank), -s)).collect();
            let total: f64 = weights.iter().sum();
            let measured_frequencies = frequencies(&Zipf::new(100, s).unwrap(), 100);
            for (key, weight) in weights.iter().enumerate() {
                let p = weight / total;
                let deviation = (p * (1.0 - p) / DRAW_COUNT as f64).sqrt();
                assert!(
                    (measured_frequencies[key] - p).abs() < 5.0 * deviation,
                    "s {s}, key {key}: {}",
                    measured_frequencies[key]
                );
            }
        }
    }

    #[test]
    fn zero_skew_selects_keys_uniformly() {
        for n in [1, 2, 8, 1024] {
            let zipf = Zipf::new(n, 0.0).unwrap();
            for step in 0..10_000 {
                let u = (f64::from(step) + 0.5) / 10_000.0;
                assert_eq!(zipf.sample(u), (u * f64::from(n)) as u32, "{n} keys at {u}");
            }
        }
    }

    /// The guide only shortens the search: the result is that of searching the whole table.
    #[test]
    fn the_guide_table_agrees_with_a_full_search() {
        for (n, s) in [(1, 1.0), (3, 0.7), (1000, 0.99), (1000, 10.0), (65_537, 1.3)] {
            let zipf = Zipf::new(n, s).unwrap();
            let boundaries = zipf.cdf.iter().flat_map(|c| [c.next_down(), *c, c.next_up()]);
            let grid = (0..10_000).map(|step| f64::from(step) / 10_000.0);
            for u in boundaries.chain(grid).filter(|u| *u < 1.0) {
                let full_search_key = zipf.cdf.partition_point(|threshold| *threshold <= u);
                assert_eq!(
                    zipf.sample(u) as usize,
                    full_search_key.min(n as usize - 1),
                    "{n} keys, s {s}, u {u}"
                );
            }
        }
    }

    #[test]
    fn the_maximum_key_count_can_be_sampled() {
        let zipf = Zipf::new(MAX_KEYS, 0.99).unwrap();
        assert_eq!(zipf.sample(f64::MIN_POSITIVE), 0);
        assert_eq!(zipf.sample(1.0_f64.next_down()), MAX_KEYS - 1);
    }

    #[test]
    fn out_of_range_parameters_are_rejected() {
        for (n, s) in [(0, 1.0), (MAX_KEYS + 1, 1.0), (10, -0.1), (10, 10.1), (10, f64::NAN)] {
            let error = Zipf::new(n, s).unwrap_err();
            assert!(error.contains("found") && error.contains("expected"), "{error}");
        }
    }
}
