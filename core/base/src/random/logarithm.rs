//! A table-driven natural logarithm. The logarithm accounts for half the cost of an exponential sample.
//!
//! The method follows Tang, "Table-driven implementation of the logarithm function in IEEE floating-point arithmetic" (ACM Transactions on
//! Mathematical Software 16, 1990), with the division replaced by a multiplication:
//!
//! ```text
//! x = 2^k z,  z in [3/4, 3/2),  c the nearest of 128 centres,  r = (z - c) / c,  |r| <= 2^-8
//! ln x = k ln 2 + ln c + ln(1 + r)
//! ```
//!
//! One of the centres is 1 and its logarithm 0, so results near 0 are as exact as large ones. Only `+ - *` and operations
//! on bits are used, so every platform agrees; the compiler computes the table. Unlike `libm::log` it has neither a
//! division nor a branch.

#![expect(
    clippy::inline_always,
    reason = "half of an exponential draw is here, and the page is compiled for size"
)]

use std::f64::consts::LN_2;

/// The number of mantissa bits that index the lookup table. Each table entry covers one cell, an interval of inputs.
const CELL_BITS: u32 = 7;

/// The number of fraction bits that give the offset within a cell.
const OFFSET_BITS: u32 = f64::MANTISSA_DIGITS - 1 - CELL_BITS;

/// The bit pattern of the first cell's centre.
const LOWEST_CENTRE: u64 = 0.75_f64.to_bits();

/// The distance from the start of a cell to its centre, as a difference of bit patterns.
const HALF_CELL_WIDTH: u64 = 1 << (OFFSET_BITS - 1);

/// Selects the fraction bits of an `f64`.
const FRACTION_MASK: u64 = (1 << (f64::MANTISSA_DIGITS - 1)) - 1;

/// A lookup table entry: the reciprocal and the logarithm of a cell's centre.
#[derive(Clone, Copy)]
struct TableEntry {
    inverse: f64,
    logarithm: f64,
}

static CENTRES: [TableEntry; 1 << CELL_BITS] = build_lookup_table();

/// The natural logarithm of a positive number that is neither subnormal nor infinite, within two units in the last place.
#[inline(always)]
pub fn ln(x: f64) -> f64 {
    // After this subtraction, the bits hold the exponent, the cell index and the offset within the cell, from high to low.
    let relative_bits = x.to_bits().wrapping_sub(LOWEST_CENTRE - HALF_CELL_WIDTH);
    let exponent = relative_bits.cast_signed() >> (f64::MANTISSA_DIGITS - 1);
    let cell = (relative_bits & FRACTION_MASK) >> OFFSET_BITS;
    let z = f64::from_bits(LOWEST_CENTRE - HALF_CELL_WIDTH + (relative_bits & FRACTION_MASK));
    let centre = f64::from_bits(LOWEST_CENTRE + (cell << OFFSET_BITS));
    let entry = CENTRES[cell as usize];
    // The subtraction is exact, because `z` and `centre` are within a factor of two of each other.
    let r = (z - centre) * entry.inverse;
    exponent as f64 * LN_2 + entry.logarithm + r + r * r * higher_order_terms(r)
}

/// The Taylor series of `(ln(1 + r) - r) / r^2`, evaluated as three independent partial sums.
#[inline(always)]
fn higher_order_terms(r: f64) -> f64 {
    let square = r * r;
    let low = r * (1.0 / 3.0) - 1.0 / 2.0;
    let middle = r * (1.0 / 5.0) - 1.0 / 4.0;
    let high = r * (1.0 / 7.0) - 1.0 / 6.0;
    (low + square * middle) + square * square * high
}

const fn build_lookup_table() -> [TableEntry; 1 << CELL_BITS] {
    let mut centres = [TableEntry { inverse: 1.0, logarithm: 0.0 }; 1 << CELL_BITS];
    let mut cell = 0;
    while cell < centres.len() {
        let centre = f64::from_bits(LOWEST_CENTRE + ((cell as u64) << OFFSET_BITS));
        centres[cell] = TableEntry { inverse: 1.0 / centre, logarithm: ln_by_series(centre) };
        cell += 1;
    }
    centres
}

/// Logarithm of a number from 3/4 to 3/2 by `2 artanh((c - 1) / (c + 1))`, smallest terms first.
const fn ln_by_series(c: f64) -> f64 {
    let ratio = (c - 1.0) / (c + 1.0);
    let mut power = 29_u32;
    let mut sum = 0.0;
    while power > 1 {
        sum = (sum + 1.0 / power as f64) * (ratio * ratio);
        power -= 2;
    }
    2.0 * (ratio + ratio * sum)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The difference between [`ln`] and `libm::log`, in units in the last place (ULP).
    fn ulp_error(x: f64) -> u64 {
        let actual = ln(x);
        let reference = libm::log(x);
        actual.to_bits().abs_diff(reference.to_bits())
    }

    #[test]
    fn ln_agrees_with_libm() {
        let mut state = 1_u64;
        let mut max_ulp_error = 0;
        for _ in 0..1_000_000 {
            state = state
                .wrapping_mul(6_364_136_223_846_793_005)
                .wrapping_add(1_442_695_040_888_963_407);
            let uniform = ((state >> 12) as f64 + 0.5) / (1_u64 << 52) as f64;
            for x in [uniform, 1.0 - uniform * 1e-3, 1.0 + uniform, uniform * 1e-12, uniform * 1e12]
            {
                max_ulp_error = max_ulp_error.max(ulp_error(x));
            }
        }
        assert!(max_ulp_error <= 2, "{max_ulp_error} units in the last place");
    }

    #[test]
    fn ln_is_accurate_at_cell_boundaries() {
        for cell in 0..1_u64 << CELL_BITS {
            let boundary = LOWEST_CENTRE + (cell << OFFSET_BITS) - HALF_CELL_WIDTH;
            for bits in boundary - 2..=boundary + 2 {
                let x = f64::from_bits(bits);
                assert!(ulp_error(x) <= 2, "{x}");
            }
        }
    }

    #[test]
    fn ln_is_accurate_at_extreme_inputs() {
        assert_eq!(ln(1.0), 0.0);
        assert_eq!(ln(2.0), LN_2);
        assert_eq!(ln(f64::MIN_POSITIVE), libm::log(f64::MIN_POSITIVE));
        assert_eq!(ln(f64::EPSILON / 2.0), libm::log(f64::EPSILON / 2.0));
        assert!(ln(1.0 - f64::EPSILON / 2.0) < 0.0);
    }

    /// A larger uniform random number must never give a smaller sample, which requires a monotonic logarithm.
    #[test]
    fn ln_is_monotonic() {
        for cell in 0..1_u64 << CELL_BITS {
            let boundary = LOWEST_CENTRE + (cell << OFFSET_BITS) - HALF_CELL_WIDTH;
            let nearby_logarithms =
                (boundary - 1000..boundary + 1000).map(|bits| ln(f64::from_bits(bits)));
            assert!(nearby_logarithms.is_sorted(), "cell {cell}");
        }
    }
}
