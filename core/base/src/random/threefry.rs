//! Threefry-2x64, a counter-based random number generator. Its draws need no state and can be made in any order.
//!
//! See Salmon, Moraes, Dror and Shaw, "Parallel random numbers: as easy as 1, 2, 3" (SC 2011). Threefry is the Threefish cipher without its tweak and
//! with fewer rounds. At this width, 13 rounds are the minimum that passes all of `BigCrush`. The algorithm only adds, rotates and XORs, so its
//! results are the same on every platform.

#![expect(
    clippy::inline_always,
    reason = "the page is compiled for size, where rounds would be calls that pass their words through memory"
)]

/// Rotation distances for the odd-numbered groups of four rounds (`R_64x2` in the authors' Random123).
const ODD_GROUP_ROTATIONS: [u32; 4] = [16, 42, 12, 31];

/// Rotation distances for the even-numbered groups of four rounds.
const EVEN_GROUP_ROTATIONS: [u32; 4] = [16, 32, 24, 21];

/// The word that completes the key schedule: the constant `C240` of Threefish.
const KEY_SCHEDULE_PARITY: u64 = 0x1BD1_1BDA_A9FC_1A22;

/// Two pseudo-random words, a function of key and counter.
///
/// The rounds are unrolled manually, because compilers do not unroll the loop. Constant rotation distances make a draw more than twice as fast.
#[inline(always)]
pub(crate) fn threefry2x64(key: [u64; 2], counter: [u64; 2]) -> [u64; 2] {
    let schedule = key_schedule(key);
    let words = [counter[0].wrapping_add(key[0]), counter[1].wrapping_add(key[1])];
    let words = four_rounds(words, ODD_GROUP_ROTATIONS, schedule, 1);
    let words = four_rounds(words, EVEN_GROUP_ROTATIONS, schedule, 2);
    let words = four_rounds(words, ODD_GROUP_ROTATIONS, schedule, 3);
    mix_round(words, EVEN_GROUP_ROTATIONS[0])
}

/// Builds the key schedule: the two key words and a parity word, which makes the XOR of all three a constant.
#[inline(always)]
fn key_schedule(key: [u64; 2]) -> [u64; 3] {
    [key[0], key[1], KEY_SCHEDULE_PARITY ^ key[0] ^ key[1]]
}

/// Applies four rounds, followed by key injection number `step`.
#[inline(always)]
fn four_rounds(words: [u64; 2], rotation: [u32; 4], schedule: [u64; 3], step: usize) -> [u64; 2] {
    let words = mix_round(
        mix_round(mix_round(mix_round(words, rotation[0]), rotation[1]), rotation[2]),
        rotation[3],
    );
    let second_subkey = schedule[(step + 1) % 3].wrapping_add(step as u64);
    [words[0].wrapping_add(schedule[step % 3]), words[1].wrapping_add(second_subkey)]
}

#[inline(always)]
fn mix_round([left, right]: [u64; 2], rotation: u32) -> [u64; 2] {
    let left = left.wrapping_add(right);
    [left, right.rotate_left(rotation) ^ left]
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Counter and key of the third known answer: the first hexadecimal digits of pi.
    const PI_COUNTER: [u64; 2] = [0x243f_6a88_85a3_08d3, 0x1319_8a2e_0370_7344];
    const PI_KEY: [u64; 2] = [0xa409_3822_299f_31d0, 0x082e_fa98_ec4e_6c89];
    const ALL_ONES: [u64; 2] = [u64::MAX; 2];

    /// Known answers from the file `kat_vectors` of Random123, the authors' implementation.
    #[test]
    fn thirteen_rounds_match_the_published_test_vectors() {
        assert_eq!(threefry2x64([0; 2], [0; 2]), [0xf167_b032_c3b4_80bd, 0xe91f_9fee_4b7a_6fb5]);
        assert_eq!(
            threefry2x64(ALL_ONES, ALL_ONES),
            [0xccde_c5c9_17a8_74b1, 0x4df5_3abc_a26c_eb01]
        );
        assert_eq!(
            threefry2x64(PI_KEY, PI_COUNTER),
            [0xc3aa_c715_6104_2993, 0x3fe7_ae88_01af_f316]
        );
    }

    /// Runs Threefry with `count` groups of four rounds, to check the test vectors for 20 and 32 rounds.
    fn with_round_groups(count: usize, key: [u64; 2], counter: [u64; 2]) -> [u64; 2] {
        let initial_words = [counter[0].wrapping_add(key[0]), counter[1].wrapping_add(key[1])];
        (1..=count).fold(initial_words, |words, step| {
            four_rounds(
                words,
                if step % 2 == 1 { ODD_GROUP_ROTATIONS } else { EVEN_GROUP_ROTATIONS },
                key_schedule(key),
                step,
            )
        })
    }

    /// The 20- and 32-round variants cover parts of the key schedule that the 13-round variant does not.
    #[test]
    fn more_rounds_match_the_published_test_vectors() {
        assert_eq!(
            with_round_groups(5, [0; 2], [0; 2]),
            [0xc2b6_e3a8_c2c6_9865, 0x6f81_ed42_f350_084d]
        );
        assert_eq!(
            with_round_groups(5, ALL_ONES, ALL_ONES),
            [0xe02c_b7c4_d95d_277a, 0xd066_33d0_893b_8b68]
        );
        assert_eq!(
            with_round_groups(5, PI_KEY, PI_COUNTER),
            [0x263c_7d30_bb0f_0af1, 0x56be_8361_d331_1526]
        );
        assert_eq!(
            with_round_groups(8, PI_KEY, PI_COUNTER),
            [0xdad4_92f3_2efb_d0c4, 0xb6d7_d0cd_1f19_3e84]
        );
    }
}
