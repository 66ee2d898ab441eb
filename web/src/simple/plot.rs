//! Line plots. The SVG stretches to fill its container, so no size has to be measured; the labels are separate HTML elements.

use std::fmt::Write;

use netsplit_base::summary::Polarity;
use netsplit_base::unit::Unit;
use netsplit_picture::number::trimmed;
use yew::prelude::*;

/// Points as `(x from 0 to 1, value)`. NaN leaves a gap.
pub(super) type Series = Vec<(f64, f64)>;

/// An axis limit is one of these values times a power of ten.
const AXIS_MANTISSAS: [f64; 7] = [1.0, 2.0, 3.0, 4.0, 5.0, 6.0, 8.0];

/// The values at the bottom and at the top of a plot.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) struct ValueRange(pub(super) f64, pub(super) f64);

impl ValueRange {
    /// A range with round ends that covers both series. It normally starts at zero. For a ratio such as availability, it ends at 100 % instead, so
    /// that small drops are visible.
    pub(super) fn covering(unit: Unit, better: Polarity, series: [&Series; 2]) -> Self {
        let values = || series.into_iter().flatten().map(|(_, value)| *value);
        if unit == Unit::Share && better == Polarity::Higher {
            let max_drop = 1.0 - values().fold(0.99, f64::min);
            return Self((1.0 - round_up(max_drop, &AXIS_MANTISSAS)).max(0.0), 1.0);
        }
        let top = values().fold(0.0, f64::max);
        Self(values().fold(0.0, f64::min), round_up(top, &AXIS_MANTISSAS))
    }

    /// Renders the labels of the range's maximum and minimum.
    pub(super) fn draw_labels(self, unit: Unit) -> Html {
        html! { <div class="c-scale" aria-hidden="true"><span>{ format_axis_value(unit, self.1) }</span><span>{ format_axis_value(unit, self.0) }</span></div> }
    }

    /// The distance of a value from the top, from 0 to 1.
    pub(super) fn fraction_from_top(self, value: f64) -> f64 {
        ((self.1 - value) / (self.1 - self.0)).clamp(0.0, 1.0)
    }
}

/// Rounds `value` up to one of `digits` times a power of ten. Returns 1 for zero.
pub(super) fn round_up(value: f64, digits: &[f64]) -> f64 {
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
pub(super) fn format_axis_value(unit: Unit, value: f64) -> String {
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

/// The SVG path data of a series, including the area below the line if `is_filled`.
fn svg_path_data(series: &Series, range: ValueRange, is_filled: bool) -> String {
    let mut data = String::new();
    for piece in series.split(|(_, value)| value.is_nan()).filter(|piece| !piece.is_empty()) {
        for (index, (x, value)) in piece.iter().enumerate() {
            let _ = write!(
                data,
                "{}{:.0} {:.0}",
                if index == 0 { 'M' } else { 'L' },
                x * 1e3,
                range.fraction_from_top(*value) * 1e3
            );
        }
        // The zero-length segment `h0` makes an isolated point visible as a dot.
        let _ = if is_filled {
            write!(data, "V1000H{:.0}Z", piece[0].0 * 1e3)
        } else {
            write!(data, "h0")
        };
    }
    data
}

/// Draws the current series over the previous run's series.
pub(super) fn draw(current: &Series, previous: &Series, range: ValueRange) -> Html {
    html! {
        <svg class="c-plot" viewBox="0 0 1000 1000" preserveAspectRatio="none" aria-hidden="true">
            <path class="c-area" d={svg_path_data(current, range, true)} />
            <path class="c-ghost" d={svg_path_data(previous, range, false)} />
            <path class="c-line" d={svg_path_data(current, range, false)} />
        </svg>
    }
}

/// The inline CSS for an element that spans `from` to `to`, both fractions of the plot's width.
pub(super) fn span_style(from: f64, to: f64) -> String {
    format!("--from:{:.4};--to:{:.4}", from.max(0.0), to.min(1.0))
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
            assert_eq!([range.0, range.1].map(|end| format_axis_value(unit, end)), ends);
        }
    }

    #[test]
    fn a_missing_value_leaves_a_gap() {
        let series = vec![(0.0, 1.0), (0.25, 2.0), (0.5, f64::NAN), (1.0, 4.0)];
        let range = ValueRange::covering(Unit::Count, Polarity::Lower, [&series, &Series::new()]);
        assert_eq!(svg_path_data(&series, range, false), "M0 750L250 500h0M1000 0h0");
    }
}
