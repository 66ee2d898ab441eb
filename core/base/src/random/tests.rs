//! Statistical tests of draws. The seeds are fixed, so a test that passes once always passes.

use super::*;

const DRAW_COUNT: u64 = 1 << 17;
const RNG: Rng = Rng::new(Seed(7));
const ORDERS_ENTITY: Entity = Entity::named("orders/1");

fn nth_draw(n: u64) -> Draw {
    RNG.draw(ORDERS_ENTITY, Purpose::Work, DrawKey::ordinal(n))
}

/// Pearson's chi-squared statistic of counts that should be equal.
fn chi_square(counts: &[u32]) -> f64 {
    let expected = f64::from(counts.iter().sum::<u32>()) / counts.len() as f64;
    counts.iter().map(|n| (f64::from(*n) - expected) * (f64::from(*n) - expected) / expected).sum()
}

/// Fails unless the chi-squared statistic lies within five standard deviations of its expectation.
fn assert_uniform(counts: &[u32], label: &str) {
    let degrees_of_freedom = counts.len() as f64 - 1.0;
    let z_score = (chi_square(counts) - degrees_of_freedom) / (2.0 * degrees_of_freedom).sqrt();
    assert!(z_score.abs() < 5.0, "{label}: {z_score:.1} standard deviations");
}

fn bin_index(u: f64, bin_count: u32) -> u32 {
    (u * f64::from(bin_count)) as u32
}

/// Asserts that the pairs of random numbers fill a 16-by-16 grid evenly and are uncorrelated.
fn assert_independent(label: &str, nth_pair: impl Fn(u64) -> (f64, f64)) {
    let mut grid = [0_u32; 256];
    let mut product_sum = 0.0;
    for n in 0..DRAW_COUNT {
        let (first, second) = nth_pair(n);
        grid[(bin_index(first, 16) * 16 + bin_index(second, 16)) as usize] += 1;
        product_sum += (first - 0.5) * (second - 0.5);
    }
    assert_uniform(&grid, label);
    // The correlation of n independent pairs has a standard deviation of 1 / sqrt(n).
    let correlation = 12.0 * product_sum / DRAW_COUNT as f64;
    assert!(
        correlation.abs() < 5.0 / (DRAW_COUNT as f64).sqrt(),
        "{label}: correlation {correlation}"
    );
}

#[test]
fn both_words_fill_64_cells_evenly() {
    for to_uniform in [Draw::uniform, Draw::second] {
        let mut histogram = [0_u32; 64];
        (0..DRAW_COUNT)
            .for_each(|n| histogram[bin_index(to_uniform(nth_draw(n)), 64) as usize] += 1);
        assert_uniform(&histogram, "uniformity");
    }
}

#[test]
fn mean_and_variance_are_those_of_a_uniform() {
    let count = DRAW_COUNT as f64;
    let mean = (0..DRAW_COUNT).map(|n| nth_draw(n).uniform()).sum::<f64>() / count;
    let variance = (0..DRAW_COUNT)
        .map(|n| (nth_draw(n).uniform() - mean) * (nth_draw(n).uniform() - mean))
        .sum::<f64>()
        / count;
    assert!((mean - 0.5).abs() < 5.0 * (1.0 / 12.0 / count).sqrt(), "{mean}");
    assert!((variance - 1.0 / 12.0).abs() < 5.0 * (1.0 / 180.0 / count).sqrt(), "{variance}");
}

#[test]
fn draws_with_adjacent_inputs_are_independent() {
    let other_entity = Entity::named("orders/2");
    let other_rng = Rng::new(Seed(8));
    assert_independent("keys", |n| (nth_draw(n).uniform(), nth_draw(n + 1).uniform()));
    assert_independent("words", |n| (nth_draw(n).uniform(), nth_draw(n).second()));
    assert_independent("purposes", |n| {
        (
            nth_draw(n).uniform(),
            RNG.draw(ORDERS_ENTITY, Purpose::Latency, DrawKey::ordinal(n)).uniform(),
        )
    });
    assert_independent("entities", |n| {
        (
            nth_draw(n).uniform(),
            RNG.draw(other_entity, Purpose::Work, DrawKey::ordinal(n)).uniform(),
        )
    });
    assert_independent("seeds", |n| {
        (
            nth_draw(n).uniform(),
            other_rng.draw(ORDERS_ENTITY, Purpose::Work, DrawKey::ordinal(n)).uniform(),
        )
    });
    assert_independent("attempts", |n| {
        let draw_for_attempt = |attempt| {
            RNG.draw(ORDERS_ENTITY, Purpose::Loss, DrawKey::leg(stream_key(n as u32), attempt, 0))
                .uniform()
        };
        (draw_for_attempt(0), draw_for_attempt(1))
    });
}

fn stream_key(request: u32) -> RandomKey {
    RandomKey::of_request(ORDERS_ENTITY, 0, request)
}

/// Each call of a request, and each user's request, needs an independent random stream.
#[test]
fn stream_keys_of_requests_and_calls_do_not_collide() {
    let mut stream_keys = Vec::new();
    for request in 0..100 {
        for route in ["a->b", "b->a"] {
            for call_position in [0, 1, 1 << 16, 1 << 32] {
                stream_keys.push(stream_key(request).call(Entity::named(route), call_position));
            }
        }
        stream_keys.push(RandomKey::of_request(ORDERS_ENTITY, 1, request));
    }
    let count = stream_keys.len();
    stream_keys.sort_unstable();
    stream_keys.dedup();
    assert_eq!(stream_keys.len(), count);
}

/// Multi-seed studies use the same draw under many seeds, so it must be uniform across seeds too.
#[test]
fn one_draw_over_many_seeds_is_uniform() {
    let mut histogram = [0_u32; 64];
    for seed in 0..DRAW_COUNT {
        let draw = Rng::new(Seed(seed)).draw(ORDERS_ENTITY, Purpose::Arrival, DrawKey::ordinal(0));
        histogram[bin_index(draw.uniform(), 64) as usize] += 1;
    }
    assert_uniform(&histogram, "seeds");
}

/// Flipping any one bit of any input changes each output bit with probability one half.
#[test]
fn every_input_bit_changes_half_of_the_output() {
    const INPUT_COUNT: u64 = 64;
    let generate =
        |input: [u64; 4]| threefry::threefry2x64([input[0], input[1]], [input[2], input[3]]);
    for bit in 0..256_usize {
        let mut changed_bits = 0;
        for trial in 0..INPUT_COUNT {
            let input = [trial, ORDERS_ENTITY.0, trial * 3, Purpose::Work as u64];
            let mut flipped = input;
            flipped[bit / 64] ^= 1 << (bit % 64);
            let (before, after) = (generate(input), generate(flipped));
            changed_bits +=
                (before[0] ^ after[0]).count_ones() + (before[1] ^ after[1]).count_ones();
        }
        // 64 * 128 coin flips: mean 4096, standard deviation 45.
        assert!((f64::from(changed_bits) - 4096.0).abs() < 5.0 * 45.3, "bit {bit}: {changed_bits}");
    }
}

#[test]
fn extreme_words_stay_inside_the_open_interval() {
    assert_eq!(to_open_unit_interval(0).to_bits(), (0.5 / (1_u64 << 52) as f64).to_bits());
    assert!(to_open_unit_interval(u64::MAX) < 1.0);
    assert_eq!(
        (1.0 - to_open_unit_interval(u64::MAX)).to_bits(),
        to_open_unit_interval(0).to_bits()
    );
}

#[test]
fn below_covers_its_range_evenly() {
    let mut histogram = [0_u32; 10];
    (0..DRAW_COUNT).for_each(|n| histogram[nth_draw(n).below(10) as usize] += 1);
    assert_uniform(&histogram, "below");
    assert_eq!(scale_to_range(u64::MAX, 3), 2);
    assert_eq!(nth_draw(0).below(0), 0);
}

#[test]
fn chance_matches_its_probability() {
    let hit_count = (0..DRAW_COUNT).filter(|n| nth_draw(*n).chance(0.01)).count() as f64;
    assert!(
        (hit_count / DRAW_COUNT as f64 - 0.01).abs()
            < 5.0 * (0.01 * 0.99 / DRAW_COUNT as f64).sqrt(),
        "{hit_count}"
    );
    assert!((0..1000).all(|n| nth_draw(n).chance(1.0)
        && !nth_draw(n).chance(0.0)
        && !nth_draw(n).chance(f64::NAN)));
}

#[test]
fn attempts_and_their_steps_have_distinct_draw_keys() {
    let key_inputs = [
        (0, 0, 0),
        (0, 0, 1),
        (0, 1, 0),
        (1, 0, 0),
        (0, u16::MAX, 0),
        (0, 0, u16::MAX),
        (u32::MAX, 0, 0),
    ];
    let mut keys = key_inputs
        .map(|(request, attempt, leg)| DrawKey::leg(stream_key(request), attempt, leg))
        .to_vec();
    keys.sort_unstable();
    keys.dedup();
    assert_eq!(keys.len(), key_inputs.len());
}

/// These values must never change, because shared URLs rely on them to reproduce their runs.
#[test]
fn entity_hashes_and_draws_match_golden_values() {
    assert_eq!(Entity::named("").0, 0xefd0_1f60_ba99_2926);
    assert_eq!(Entity::named("orders/2").0, 0x42c2_f3d6_1778_6b2f);
    let draw = Rng::new(Seed(42)).draw(
        Entity::named("orders/2"),
        Purpose::Latency,
        DrawKey::leg(RandomKey(7), 1, 2),
    );
    assert_eq!(draw.random_words(), [0x3538_7c9e_2b42_4016, 0x4814_4489_27dd_77f1]);
}
