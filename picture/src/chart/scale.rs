//! The y axis: linear or logarithmic, with round ticks and units.

use netsplit_base::unit::Unit;

use crate::number::trimmed;
use crate::time_axis::{LEFT, round_up_to_nice_step};
use crate::typography::Face;

/// The minimum vertical space per tick, in pixels.
const TICK_HEIGHT: f64 = 30.0;

/// The y axis of a chart.
#[derive(Clone, Debug)]
pub(crate) struct YScale {
    min_value: f64,
    max_value: f64,
    is_logarithmic: bool,
    top: f64,
    bottom: f64,
    ticks: Vec<(f64, String)>,
}

impl YScale {
    /// A scale that maps these values to a vertical pixel range.
    pub(crate) fn covering(
        unit: Unit,
        values: impl Iterator<Item = f64>,
        log: bool,
        (top, bottom): (f64, f64),
    ) -> Self {
        let finite_values: Vec<f64> = values.filter(|value| value.is_finite()).collect();
        let max_ticks = ((bottom - top) / TICK_HEIGHT).floor().clamp(1.0, 5.0);
        let positive = finite_values.iter().copied().filter(|value| *value > 0.0);
        let min_positive = positive.fold(f64::INFINITY, f64::min);
        let max_value = finite_values.iter().copied().fold(f64::NEG_INFINITY, f64::max);
        let (lower, upper, tick_values) = if log && min_positive.is_finite() {
            logarithmic_axis(min_positive, max_value, max_ticks)
        } else {
            let min = finite_values.iter().copied().fold(0.0, f64::min);
            linear_axis(unit, min, max_value.max(0.0), max_ticks)
        };
        let ticks = tick_labels(unit, &tick_values, log);
        Self {
            min_value: lower,
            max_value: upper,
            is_logarithmic: log && min_positive.is_finite(),
            top,
            bottom,
            ticks,
        }
    }

    /// The tick values and their labels.
    pub(crate) fn ticks(&self) -> &[(f64, String)] {
        &self.ticks
    }

    /// Vertical position of a value, in pixels, within the plot.
    pub(crate) fn y(&self, value: f64) -> f64 {
        let fraction = if self.is_logarithmic {
            let log_of = |value: f64| libm::log10(value.max(self.min_value));
            (log_of(value) - log_of(self.min_value))
                / (log_of(self.max_value) - log_of(self.min_value))
        } else {
            (value - self.min_value) / (self.max_value - self.min_value)
        };
        let fraction = if fraction.is_finite() { fraction.clamp(0.0, 1.0) } else { 0.0 };
        self.bottom - (self.bottom - self.top) * fraction
    }

    /// The y coordinate of the baseline of filled areas.
    pub(crate) fn baseline_y(&self) -> f64 {
        self.y(self.min_value.max(0.0))
    }
}

/// The bounds and ticks of a linear axis that includes zero and the values.
fn linear_axis(unit: Unit, min_value: f64, max_value: f64, max_ticks: f64) -> (f64, f64, Vec<f64>) {
    let span = (max_value - min_value).max(min_range(unit));
    let mut step = round_up_to_nice_step(span / max_ticks);
    if unit == Unit::Count {
        step = step.max(1.0);
    }
    let first_multiple = (min_value / step + 1e-9).floor();
    let last_multiple = (max_value / step - 1e-9).ceil().max(first_multiple + 1.0);
    let count = (last_multiple - first_multiple) as u32;
    let tick_values: Vec<f64> =
        (0..=count).map(|i| (first_multiple + f64::from(i)) * step).collect();
    (first_multiple * step, last_multiple * step, tick_values)
}

/// The minimum axis range, so that values near zero are not magnified.
fn min_range(unit: Unit) -> f64 {
    match unit {
        Unit::Seconds => 0.001,
        Unit::Share | Unit::Dollars => 0.01,
        Unit::PerSecond | Unit::Count | Unit::Times => 1.0,
    }
}

/// Bounds and ticks at powers of ten, with 2 and 5 between them where there is room.
fn logarithmic_axis(min_value: f64, max_value: f64, max_ticks: f64) -> (f64, f64, Vec<f64>) {
    let min_exponent = libm::floor(libm::log10(min_value) + 1e-9);
    let max_exponent = libm::ceil(libm::log10(max_value) - 1e-9).max(min_exponent + 1.0);
    let decades = (max_exponent - min_exponent) as i32;
    let decades_per_tick = (f64::from(decades) / max_ticks).ceil().max(1.0) as i32;
    let mut tick_values = Vec::new();
    for decade in (0..=decades).step_by(decades_per_tick as usize) {
        let power = libm::pow(10.0, min_exponent + f64::from(decade));
        let factors: &[f64] =
            if f64::from(decades * 3) <= max_ticks { &[1.0, 2.0, 5.0] } else { &[1.0] };
        let upper = libm::pow(10.0, max_exponent) * (1.0 + 1e-9);
        let multiples = factors.iter().map(|factor| factor * power);
        tick_values.extend(multiples.filter(|mark| *mark <= upper));
    }
    (libm::pow(10.0, min_exponent), libm::pow(10.0, max_exponent), tick_values)
}

/// Labels the ticks. A linear axis shows its unit only on the top tick.
fn tick_labels(unit: Unit, marks: &[f64], log: bool) -> Vec<(f64, String)> {
    let largest = marks.iter().copied().fold(0.0, |a: f64, b| a.max(b.abs()));
    let step = marks.get(1).map_or(largest, |second| second - marks[0]);
    let top_index = marks.len().saturating_sub(1);
    let label_tick = |(index, mark): (usize, &f64)| {
        let text = if log {
            format_with_unit(unit, *mark)
        } else {
            let (number, suffix) = format_tick(unit, *mark, largest, step);
            with_suffix(&number, if index == top_index { suffix } else { "" })
        };
        (*mark, Face::Small.fit(&text, LEFT - 8.0).into_owned())
    };
    marks.iter().enumerate().map(label_tick).collect()
}

/// Formats a value with its own unit: `200 ms`, `1 s`.
pub(crate) fn format_with_unit(unit: Unit, value: f64) -> String {
    let (number, suffix) = unit.parts(value);
    with_suffix(trimmed(&number), suffix)
}

fn with_suffix(number: &str, suffix: &str) -> String {
    if suffix.is_empty() { number.to_owned() } else { format!("{number} {suffix}") }
}

/// Formats a tick of a linear axis. The largest tick determines the unit, and the step determines the precision.
fn format_tick(unit: Unit, value: f64, largest: f64, step: f64) -> (String, &'static str) {
    let (factor, suffix) = match unit {
        Unit::Share => (100.0, "%"),
        Unit::Seconds if largest >= 1.0 => (1.0, "s"),
        Unit::Seconds if largest >= 1e-3 => (1e3, "ms"),
        Unit::Seconds => (1e6, "\u{b5}s"),
        Unit::PerSecond => (1.0, "/s"),
        Unit::Times => (1.0, "x"),
        Unit::Count | Unit::Dollars => (1.0, ""),
    };
    let number = format_rounded(value * factor, step * factor);
    if unit == Unit::Dollars {
        return (format!("${number}"), suffix);
    }
    (number, suffix)
}

/// Formats a number to the precision of the step, with a k or M suffix if that is lossless.
fn format_rounded(value: f64, step: f64) -> String {
    let (value, step, letter) = match step {
        s if s >= 500_000.0 => (value / 1e6, s / 1e6, "M"),
        s if s >= 1000.0 => (value / 1e3, s / 1e3, "k"),
        s => (value, s, ""),
    };
    let decimals = libm::ceil(-libm::log10(step) - 1e-9).clamp(0.0, 6.0) as usize;
    let is_zero = value.abs() < step / 2.0;
    let value = if is_zero { 0.0 } else { value };
    let letter = if is_zero { "" } else { letter };
    format!("{value:.decimals$}{letter}")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn labels_for(unit: Unit, values: &[f64], log: bool) -> Vec<String> {
        let scale = YScale::covering(unit, values.iter().copied(), log, (0.0, 150.0));
        scale.ticks().iter().map(|tick| tick.1.clone()).collect()
    }

    #[test]
    fn ticks_are_round_and_show_the_unit_once() {
        assert_eq!(
            labels_for(Unit::Seconds, &[0.1, 0.41], false),
            ["0", "100", "200", "300", "400", "500 ms"]
        );
        assert_eq!(labels_for(Unit::PerSecond, &[12_000.0], false), ["0", "5k", "10k", "15k /s"]);
        assert_eq!(labels_for(Unit::Count, &[2.0], false), ["0", "1", "2"]);
    }

    #[test]
    fn logarithmic_ticks_each_have_a_unit() {
        assert_eq!(
            labels_for(Unit::Seconds, &[0.002, 3.0], true),
            ["1 ms", "10 ms", "100 ms", "1 s", "10 s"]
        );
    }

    #[test]
    fn empty_data_gets_a_default_axis() {
        assert_eq!(labels_for(Unit::Count, &[], false), ["0", "1"]);
        assert_eq!(labels_for(Unit::Count, &[f64::NAN, 0.0], true), ["0", "1"]);
    }

    #[test]
    fn every_value_maps_into_the_plot() {
        for log in [false, true] {
            let values = [1e-9, 5.0, 1e12];
            let scale = YScale::covering(Unit::Count, values.into_iter(), log, (8.0, 100.0));
            for value in [f64::NAN, -5.0, 0.0, 1e-9, 5.0, 1e12, f64::INFINITY] {
                assert!((8.0..=100.0).contains(&scale.y(value)), "{value}");
            }
        }
    }
}
