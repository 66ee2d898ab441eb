//! The value axis of a small plot, which has a label at each end. The page and its pictures share it.

use netsplit_base::summary::Polarity;
use netsplit_base::unit::Unit;

use crate::number::trimmed;

/// Points as `(x from 0 to 1, value)`. NaN leaves a gap.
pub type Series = Vec<(f64, f64)>;

/// An axis limit is one of these values times a power of ten.
const AXIS_MANTISSAS: [f64; 7] = [1.0, 2.0, 3.0, 4.0, 5.0, 6.0, 8.0];

/// The values at the bottom and at the top of a plot.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct ValueRange {
    /// The value at the bottom.
    pub low: f64,
    /// The value at the top.
    pub high: f64,
    is_logarithmic: bool,
}

impl ValueRange {
    /// A range with round ends that covers both series. It normally starts at zero. For a ratio such as availability, it ends at 100 % instead, so
    /// that small drops are visible.
    pub fn covering(unit: Unit, better: Polarity, series: [&Series; 2]) -> Self {
        let values = || series.into_iter().flatten().map(|(_, value)| *value);
        let (low, high) = if unit == Unit::Share && better == Polarity::Higher {
            let max_drop = 1.0 - values().fold(0.99, f64::min);
            ((1.0 - round_up(max_drop, &AXIS_MANTISSAS)).max(0.0), 1.0)
        } else {
            (values().fold(0.0, f64::min), round_up(values().fold(0.0, f64::max), &AXIS_MANTISSAS))
        };
        Self { low, high, is_logarithmic: false }
    }

    /// A logarithmic range from a power of ten below the positive values.
    pub(crate) fn logarithmic(series: [&Series; 2]) -> Self {
        let values = || series.into_iter().flatten().map(|(_, value)| *value);
        let lowest = values().filter(|value| *value > 0.0).fold(1.0, f64::min);
        let high = round_up(values().fold(lowest, f64::max), &AXIS_MANTISSAS);
        Self { low: round_up(lowest, &[1.0]) / 10.0, high, is_logarithmic: true }
    }

    /// The distance of a value from the top, from 0 to 1.
    pub fn fraction_from_top(self, value: f64) -> f64 {
        let [low, high, value] = [self.low, self.high, value].map(|value| {
            if self.is_logarithmic { libm::log10(value.max(self.low)) } else { value }
        });
        ((high - value) / (high - low)).clamp(0.0, 1.0)
    }
}

/// Rounds `value` up to one of `digits` times a power of ten. Returns 1 for zero.
pub fn round_up(value: f64, digits: &[f64]) -> f64 {
    let mut power = if value > 0.0 { 1e-6 } else { 1.0 };
    loop {
        for digit in digits {
            if digit * power >= value * (1.0 - 1e-9) || value.is_nan() {
                // Rounding removes the error of the repeated multiplication.
                return (digit * power * 1e6).round() / 1e6;
            }
        }
        power *= 10.0;
    }
}

/// Formats a round value compactly, as in `60k /s`.
pub fn format_axis_value(unit: Unit, value: f64) -> String {
    if value == 0.0 {
        return "0".to_owned();
    }
    let (number, symbol) = unit.parts(value);
    let number = if number.contains('.') { trimmed(&number) } else { &number };
    match number.strip_suffix(",000").filter(|_| unit != Unit::Seconds) {
        Some(thousands) => format!("{thousands}k {symbol}"),
        None => format!("{number} {symbol}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_scale_has_round_ends_that_include_every_value() {
        for (unit, better, value, ends) in [
            (Unit::Share, Polarity::Higher, 0.929, ["92 %", "100 %"]),
            (Unit::Share, Polarity::Higher, 1.0, ["99 %", "100 %"]),
            (Unit::Share, Polarity::Higher, 0.1, ["0", "100 %"]),
            (Unit::Seconds, Polarity::Lower, 0.282, ["0", "300 ms"]),
            (Unit::Seconds, Polarity::Lower, 990.0, ["0", "1,000 s"]),
            (Unit::Seconds, Polarity::Lower, 0.9, ["0", "1 s"]),
            (Unit::PerSecond, Polarity::Lower, 50_350.0, ["0", "60k /s"]),
        ] {
            let range = ValueRange::covering(unit, better, [&vec![(0.0, value)], &Series::new()]);
            assert_eq!([range.low, range.high].map(|end| format_axis_value(unit, end)), ends);
        }
    }

    #[test]
    fn a_logarithmic_scale_gives_each_decade_the_same_height() {
        let range = ValueRange::logarithmic([&vec![(0.0, 0.02), (1.0, 9.0)], &Series::new()]);
        let heights = [10.0, 1.0, 0.1, 0.0].map(|at| (3.0 * range.fraction_from_top(at)).round());
        assert_eq!(heights.map(|height| height as u8), [0, 1, 2, 3]);
    }
}
