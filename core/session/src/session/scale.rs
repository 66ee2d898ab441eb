//! Maps slider positions to round values on a linear or logarithmic scale.

use std::collections::VecDeque;

use netsplit_base::params::Kind;
use netsplit_base::sort;

/// A linear slider has between about 1 and 2.5 times this many steps.
const LINEAR_STEPS: f64 = 100.0;

const MAX_STEPS: f64 = 1000.0;

/// The target number of steps in a coarse scale, where every position is simulated.
const COARSE_STEPS: u32 = 23;

/// The number of equal steps with which a scale of added latency starts.
const FINE_STEPS: u32 = 30;

/// A slider's values in ascending order.
#[derive(Clone, PartialEq, Debug)]
pub struct Scale {
    values: Vec<f64>,
    logarithmic: bool,
    /// True if the steps grow from zero. A coarse scale keeps all of them.
    starts_fine: bool,
}

impl Scale {
    /// Creates a scale from `min` to `max` for values of `kind`. If `step` is given, the values are that far apart.
    pub fn new(kind: Kind, (min, max): (f64, f64), logarithmic: bool, step: Option<f64>) -> Self {
        let is_integer = matches!(kind, Kind::Count | Kind::Bytes);
        let starts_fine = logarithmic && min <= 0.0 && step.is_none();
        let logarithmic = logarithmic && min > 0.0 && step.is_none();
        let step = step.map(|step| step.max((max - min) / MAX_STEPS));
        let candidates = if let Some(step) = step.filter(|step| *step > 0.0) {
            let count = ((max - min) / step) as u32;
            let value = |index: u32| round_decimal(min + step * f64::from(index));
            (1..=count).map(value).collect()
        } else if starts_fine {
            values_above_zero(kind, max)
        } else if logarithmic {
            logarithmic_values(min, max, is_integer)
        } else {
            linear_values(min, max, is_integer)
        };
        let is_interior = |value: &f64| *value > min * (1.0 + 1e-9) && *value < max * (1.0 - 1e-9);
        let mut values = vec![min];
        values.extend(candidates.into_iter().filter(is_interior));
        values.push(max);
        Self { values, logarithmic, starts_fine }
    }

    /// A scale of the values that are usual in a configuration: powers of two for a count, and eight values per decade for a time or a rate.
    pub fn customary(kind: Kind, range: (f64, f64)) -> Self {
        const MANTISSAS: [f64; 8] = [1.0, 1.5, 2.0, 3.0, 4.0, 5.0, 6.0, 8.0];
        if range.0 <= 0.0 {
            return Self::new(kind, range, false, None).coarse(&[]);
        }
        let in_decade = |power| {
            MANTISSAS.map(|mantissa| round_decimal(mantissa * libm::exp10(f64::from(power))))
        };
        let mut values: Vec<_> = match kind {
            Kind::Count => (0..20).map(|power| f64::from(1 << power)).collect(),
            _ => (-3..6).flat_map(in_decade).collect(),
        };
        values.retain(|value| range.0 < *value && *value < range.1);
        Self {
            values: [&[range.0][..], &values, &[range.1]].concat(),
            logarithmic: true,
            starts_fine: false,
        }
    }

    /// Reduces the scale to about two dozen positions: both ends, the `anchors`, and the roundest value near each evenly spaced position that is not
    /// too close to an end or an anchor.
    #[must_use]
    pub fn coarse(&self, anchors: &[f64]) -> Self {
        let last_position = self.last();
        let ends = [self.value(0), self.value(self.last())];
        let anchors = anchors.iter().filter(|value| (ends[0]..=ends[1]).contains(value));
        let mut values: Vec<f64> = anchors.chain(&ends).copied().collect();
        let fixed_positions: Vec<_> =
            values.iter().map(|value| f64::from(self.position(*value))).collect();
        // A whole-number stride keeps a linear scale evenly spaced, and such a scale's values are already round.
        let strides = [1, 2, 4, 5, 10, 20, 40, 50].into_iter();
        let stride = strides
            .min_by_key(|stride| (last_position / stride).abs_diff(COARSE_STEPS))
            .filter(|_| !self.starts_fine)
            .unwrap_or(1);
        let has_whole_stride =
            !self.logarithmic || last_position <= COARSE_STEPS + COARSE_STEPS / 4;
        let stride = if has_whole_stride {
            f64::from(stride)
        } else {
            f64::from(last_position) / f64::from(COARSE_STEPS)
        };
        let mut from = 0;
        for step in 0..=(f64::from(last_position) / stride) as u32 {
            let to = (((f64::from(step) + 0.5) * stride).ceil() as u32).min(last_position);
            let roundest_position = (from..to).min_by_key(|position| {
                roundness_rank(self.value(*position), self.stride_width(stride))
            });
            let is_clear_of_anchors = |position: &u32| {
                fixed_positions
                    .iter()
                    .all(|other| (other - f64::from(*position)).abs() >= stride / 2.0)
            };
            values.extend(
                roundest_position.filter(is_clear_of_anchors).map(|position| self.value(position)),
            );
            from = to;
        }
        sort::by(&mut values, f64::total_cmp);
        values.dedup();
        Self { values, ..*self }
    }

    /// The distance between the values of a linear scale that are `stride` positions apart.
    fn stride_width(&self, stride: f64) -> Option<f64> {
        (!self.logarithmic && self.last() > 2).then(|| (self.value(2) - self.value(1)) * stride)
    }

    /// All positions, ordered so that each prefix covers the range evenly: the ends, the middle, the quarters, and so on.
    pub fn coarse_first(&self) -> Vec<u32> {
        let mut order = vec![0, self.last()];
        let mut gaps = VecDeque::from([(0, self.last())]);
        while let Some((low, high)) = gaps.pop_front() {
            if high - low > 1 {
                let middle = u32::midpoint(low, high);
                order.push(middle);
                gaps.extend([(low, middle), (middle, high)]);
            }
        }
        order
    }

    /// Position of the largest value; the smallest is at 0.
    pub fn last(&self) -> u32 {
        self.values.len() as u32 - 1
    }

    /// The position nearest to a value.
    pub fn position(&self, value: f64) -> u32 {
        let distance = |other: f64| {
            if self.logarithmic { libm::log(other / value).abs() } else { (other - value).abs() }
        };
        let nearest = (0u32..)
            .zip(&self.values)
            .min_by(|(_, a), (_, b)| distance(**a).total_cmp(&distance(**b)));
        nearest.map_or(0, |(position, _)| position)
    }

    /// The value at `position`, or the largest value if `position` is past the end.
    pub fn value(&self, position: u32) -> f64 {
        self.values[position.min(self.last()) as usize]
    }
}

/// A sort key that is lower for rounder values: multiples of `unit` come first, then values with fewer digits.
fn roundness_rank(value: f64, unit: Option<f64>) -> usize {
    let is_multiple = |unit: f64| (value / unit - (value / unit).round()).abs() < 1e-6;
    let decade = libm::exp10(libm::log10(value.max(1e-12)).floor());
    let units = [unit.unwrap_or(10.0 * decade), 5.0 * decade, decade, decade / 2.0, decade / 5.0];
    units.into_iter().take_while(|unit| !is_multiple(*unit)).count()
}

/// The values of a linear scale: multiples of a round step that cover `min` to `max`.
fn linear_values(min: f64, max: f64, is_integer: bool) -> Vec<f64> {
    let step = round_step((max - min) / LINEAR_STEPS);
    let step = if is_integer { step.max(1.0) } else { step };
    let first_multiple = (min / step).floor() as i64;
    let last_multiple = (max / step).ceil() as i64;
    (first_multiple..=last_multiple).map(|count| round_decimal(count as f64 * step)).collect()
}

/// The values of a logarithmic scale. Within each decade, the mantissa steps by 0.1 from 1 to 2, by 0.2 up to 5, and by 0.5 up to 10.
fn logarithmic_values(min: f64, max: f64, is_integer: bool) -> Vec<f64> {
    let first_decade = libm::log10(min).floor() as i32;
    let end_decade = libm::log10(max).ceil() as i32;
    let mantissas = (10..20).chain((20..50).step_by(2)).chain((50..100).step_by(5));
    (first_decade..end_decade)
        .flat_map(|decade| mantissas.clone().map(move |mantissa| (decade, mantissa)))
        .map(|(decade, mantissa)| {
            round_decimal(f64::from(mantissa) * libm::exp10(f64::from(decade - 1)))
        })
        .filter(|value| !is_integer || value.fract() == 0.0)
        .collect()
}

/// The values of a logarithmic scale that starts at zero: the three decades below `max`. A few milliseconds can saturate a thread pool, so
/// a time also has each thousandth up to [`FINE_STEPS`].
fn values_above_zero(kind: Kind, max: f64) -> Vec<f64> {
    const MANTISSAS: [f64; 9] = [1.0, 1.5, 2.0, 2.5, 3.0, 4.0, 5.0, 6.0, 8.0];
    let top = libm::exp10(libm::log10(max).ceil());
    let decades = [1e-3, 1e-2, 1e-1];
    let mut fractions = decades.map(|decade| MANTISSAS.map(|mantissa| decade * mantissa)).concat();
    if matches!(kind, Kind::Time) {
        let fine = (1..=FINE_STEPS).chain((FINE_STEPS + 5..=60).step_by(5));
        let coarse = fractions.into_iter().filter(|fraction| *fraction > 0.07);
        fractions = fine.map(|step| f64::from(step) / 1e3).chain(coarse).collect();
    }
    fractions.into_iter().map(|fraction| round_decimal(top * fraction)).collect()
}

/// Rounds `size` down to 1, 2 or 5 times a power of ten.
fn round_step(size: f64) -> f64 {
    let power = libm::exp10(libm::log10(size.max(1e-12)).floor());
    let factor = [5.0, 2.0].into_iter().find(|factor| factor * power <= size * (1.0 + 1e-9));
    factor.unwrap_or(1.0) * power
}

/// Rounds to twelve significant digits to remove floating-point error.
fn round_decimal(value: f64) -> f64 {
    // An `f64` holds powers of ten exactly up to this exponent, so the division below gives the float nearest to the decimal number.
    const MAX_EXACT_EXPONENT: f64 = 22.0;
    let decimals = (11.0 - libm::log10(value.abs()).floor()).clamp(0.0, MAX_EXACT_EXPONENT);
    let power = (0..decimals as u32).fold(1.0, |power, _| power * 10.0);
    (value * power).round() / power
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rounding_removes_floating_point_error() {
        let inexact = [0.1 * 3.0, 0.0, 1.1 * 1e-7 * 3.0, -0.7 * 0.1, 1.1 * 1e14];
        assert_eq!(inexact.map(round_decimal), [0.3, 0.0, 3.3e-7, -0.07, 1.1e14]);
    }

    #[test]
    fn linear_scale_has_round_values() {
        let scale = Scale::new(Kind::Rate, (12.0, 600.0), false, None);
        assert_eq!(scale.value(0), 12.0);
        assert_eq!(scale.value(1), 15.0);
        assert_eq!(scale.value(scale.last()), 600.0);
        assert_eq!(scale.value(scale.position(300.0)), 300.0);
    }

    #[test]
    fn counts_move_by_whole_numbers() {
        let scale = Scale::new(Kind::Count, (1.0, 5.0), false, None);
        let values: Vec<_> = (0..=scale.last()).map(|step| scale.value(step)).collect();
        assert_eq!(values, [1.0, 2.0, 3.0, 4.0, 5.0]);
        let scale = Scale::new(Kind::Count, (1.0, 100_000.0), true, None);
        assert_eq!([1, 2, 3].map(|step| scale.value(step)), [2.0, 3.0, 4.0]);
    }

    #[test]
    fn an_explicit_step_is_honoured() {
        let scale = Scale::new(Kind::Rate, (10.0, 100.0), true, Some(25.0));
        let values: Vec<_> = (0..=scale.last()).map(|step| scale.value(step)).collect();
        assert_eq!(values, [10.0, 35.0, 60.0, 85.0, 100.0]);
        let fine_scale = Scale::new(Kind::Rate, (0.0, 100.0), false, Some(1e-9));
        assert_eq!(fine_scale.last(), 1000);
    }

    #[test]
    fn logarithmic_scale_spans_decades() {
        let scale = Scale::new(Kind::Time, (0.0001, 0.2), true, None);
        assert_eq!(scale.value(0), 0.0001);
        assert_eq!(scale.value(1), 0.000_11);
        assert_eq!(scale.value(scale.last()), 0.2);
        assert_eq!(scale.value(scale.position(0.02)), 0.02);
        assert!(scale.last() > 100 && scale.last() < 150);
    }

    fn values(scale: &Scale) -> Vec<f64> {
        (0..=scale.last()).map(|position| scale.value(position)).collect()
    }

    #[test]
    fn a_coarse_scale_has_about_two_dozen_round_values_and_its_anchors() {
        let loss_scale = Scale::new(Kind::Share, (0.0, 0.5), false, None).coarse(&[0.03]);
        assert_eq!(values(&loss_scale)[..5], [0.0, 0.02, 0.03, 0.04, 0.06]);
        let attempts_scale = Scale::new(Kind::Count, (1.0, 5.0), false, None).coarse(&[2.0, 9.0]);
        assert_eq!(values(&attempts_scale), [1.0, 2.0, 3.0, 4.0, 5.0]);
        for (range, is_logarithmic, anchor) in [
            ((0.0001, 0.035), true, 0.001),
            ((10.0, 600.0), false, 137.0),
            ((0.001, 3600.0), true, 0.25),
        ] {
            let coarse_values =
                values(&Scale::new(Kind::Time, range, is_logarithmic, None).coarse(&[anchor]));
            assert!(
                (18..=32).contains(&coarse_values.len()) && coarse_values.contains(&anchor),
                "{coarse_values:?}"
            );
            assert_eq!((coarse_values[0], coarse_values[coarse_values.len() - 1]), range);
        }
    }

    #[test]
    fn a_logarithmic_scale_from_zero_gives_half_its_length_to_small_values() {
        for max in [0.5, 1.0] {
            let scale = Scale::new(Kind::Share, (0.0, max), true, None);
            assert_eq!(scale.coarse(&[0.0]), scale);
            assert_eq!([0, 1, 13, 14].map(|at| scale.value(at)), [0.0, 0.001, 0.025, 0.03]);
            assert_eq!(scale.position(0.0), 0);
            assert!(scale.last() <= 28);
        }
    }

    #[test]
    fn added_latency_has_every_millisecond_up_to_thirty() {
        let scale = Scale::new(Kind::Time, (0.0, 0.5), true, None).coarse(&[0.0]);
        let millis: Vec<_> = values(&scale).iter().map(|at| (at * 1e3).round() as u32).collect();
        let rest = [35, 40, 45, 50, 55, 60, 80, 100, 150, 200, 250, 300, 400, 500];
        assert_eq!(millis, (0..=30).chain(rest).collect::<Vec<_>>());
    }

    #[test]
    fn coarse_positions_come_first() {
        let scale = Scale::new(Kind::Count, (1.0, 9.0), false, None);
        assert_eq!(scale.coarse_first(), [0, 8, 4, 2, 6, 1, 3, 5, 7]);
    }

    #[test]
    fn positions_round_trip() {
        for scale in [
            Scale::new(Kind::Share, (0.0, 1.0), false, None),
            Scale::new(Kind::Rate, (1.0, 37.0), false, None),
            Scale::new(Kind::Factor, (1.0, 10.0), false, None),
            Scale::new(Kind::Time, (0.000_01, 3600.0), true, None),
            Scale::new(Kind::Count, (0.0, 10_000_000.0), false, None),
        ] {
            for position in 0..=scale.last() {
                assert_eq!(scale.position(scale.value(position)), position);
            }
        }
    }
}
