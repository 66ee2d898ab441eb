//! The time axis, which charts and the timeline share so that they line up.

use netsplit_base::unit::Unit;

use crate::geometry::Point;
use crate::number::trimmed;
use crate::scene::{Anchor, Element};
use crate::typography::Face;

/// The left margin of a picture with a time axis, in pixels. It holds a chart's y-axis labels.
pub(crate) const LEFT: f64 = 50.0;
/// The right margin of a picture with a time axis, in pixels.
pub(crate) const RIGHT: f64 = 18.0;

/// A linear mapping between time and x coordinates.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct TimeAxis {
    /// The x coordinate of the axis's left end, in pixels.
    pub left: f64,
    /// The x coordinate of the axis's right end, in pixels.
    pub right: f64,
    /// The start time in seconds; 0 if the whole run is shown.
    pub from: f64,
    /// The visible duration in seconds.
    pub duration: f64,
}

impl TimeAxis {
    /// The axis of a picture of this width that shows the whole run.
    pub fn new(width: f64, duration: f64) -> Self {
        Self::between(width, LEFT, 0.0, duration)
    }

    /// The axis for a time range in a picture of this width, with a margin of `left` pixels.
    pub fn between(width: f64, left: f64, from: f64, to: f64) -> Self {
        let from = if from.is_finite() { from } else { 0.0 };
        let duration = to - from;
        Self {
            left,
            right: (width - RIGHT).max(left + 1.0),
            from,
            duration: if duration.is_finite() && duration > 0.0 { duration } else { 1.0 },
        }
    }

    /// The end time in seconds.
    pub fn to(&self) -> f64 {
        self.from + self.duration
    }

    /// The x coordinate of a time, clamped to the axis.
    pub fn x(&self, seconds: f64) -> f64 {
        self.x_unclamped(seconds).clamp(self.left, self.right)
    }

    /// The x coordinate of a time, without clamping.
    pub(crate) fn x_unclamped(&self, seconds: f64) -> f64 {
        let fraction =
            if seconds.is_finite() { (seconds - self.from) / self.duration } else { 0.0 };
        self.left + (self.right - self.left) * fraction
    }

    /// The time at an x coordinate, clamped to the visible range.
    pub fn seconds(&self, x: f64) -> f64 {
        let fraction = (x - self.left) / (self.right - self.left);
        self.from + fraction.clamp(0.0, 1.0) * self.duration
    }

    /// Round tick times and their labels, spaced so that the labels do not overlap.
    pub fn ticks(&self) -> Vec<(f64, String)> {
        let axis_width = self.right - self.left;
        let label_spacing = Face::Small.width(&format_time(self.to(), self.duration / 10.0)) + 22.0;
        let max_ticks = (axis_width / label_spacing).floor().clamp(1.0, 12.0);
        let step = round_step(self.duration / max_ticks);
        let first_multiple = (self.from / step - 1e-9).ceil();
        let count = ((self.to() / step + 1e-9).floor() - first_multiple).clamp(0.0, 20.0) as u32;
        (0..=count)
            .map(|index| (first_multiple + f64::from(index)) * step)
            .map(|seconds| (seconds, format_time(seconds, step)))
            .collect()
    }

    /// The tick labels on this baseline, kept within the picture.
    pub(crate) fn draw_tick_labels(&self, baseline: f64) -> Vec<Element> {
        let tick_label = |(seconds, text): (f64, String)| {
            let x = self.x(seconds);
            let half_width = Face::Small.width(&text) / 2.0;
            let overflows = x + half_width > self.right + RIGHT - 1.0;
            let (anchor, x) = if overflows {
                (Anchor::End, self.right + RIGHT - 1.0)
            } else {
                (Anchor::Middle, x)
            };
            Element::words("p-faint", Face::Small, Point::new(x, baseline), anchor, text)
        };
        self.ticks().into_iter().map(tick_label).collect()
    }
}

/// Formats a time to the precision of the tick step.
fn format_time(seconds: f64, step: f64) -> String {
    match step {
        s if s >= 1.0 => format!("{seconds:.0} s"),
        s if s >= 0.1 => format!("{seconds:.1} s"),
        s if s >= 0.01 => format!("{seconds:.2} s"),
        // After the first second, a value in milliseconds would be too long, so use seconds.
        s if seconds >= 1.0 => {
            let digits = (-libm::log10(s)).ceil().clamp(3.0, 9.0) as usize;
            format!("{seconds:.digits$} s")
        }
        s if seconds >= 0.001 => {
            let digits = (-libm::log10(s * 1e3)).ceil().clamp(0.0, 6.0) as usize;
            format!("{:.digits$} ms", seconds * 1e3)
        }
        _ => {
            let (number, unit) = Unit::Seconds.parts(seconds);
            format!("{} {unit}", trimmed(&number))
        }
    }
}

/// The smallest round tick step of at least `min_step` seconds: decimal below a minute, and in minutes above.
fn round_step(min_step: f64) -> f64 {
    const LONG_STEPS: [f64; 9] = [30.0, 60.0, 120.0, 300.0, 600.0, 1200.0, 1800.0, 3600.0, 7200.0];
    if min_step > 20.0 {
        let step = LONG_STEPS.into_iter().find(|step| *step >= min_step);
        return step.unwrap_or_else(|| (min_step / 7200.0).ceil() * 7200.0);
    }
    round_up_to_nice_step(min_step)
}

/// Rounds up to 1, 2 or 5 times a power of ten.
pub(crate) fn round_up_to_nice_step(min_step: f64) -> f64 {
    let decade = libm::pow(10.0, libm::floor(libm::log10(min_step.max(1e-12))));
    let steps = [1.0, 2.0, 5.0].into_iter().map(|step| step * decade);
    steps.into_iter().find(|step| *step >= min_step * (1.0 - 1e-9)).unwrap_or(10.0 * decade)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn steps_are_round() {
        assert!((round_up_to_nice_step(0.3) - 0.5).abs() < 1e-12);
        assert!((round_up_to_nice_step(7.0) - 10.0).abs() < 1e-12);
        assert!((round_step(25.0) - 30.0).abs() < 1e-12);
        assert!((round_step(20_000.0) - 21_600.0).abs() < 1e-9);
    }

    #[test]
    fn pixel_and_time_conversions_are_inverses() {
        let axis = TimeAxis::new(400.0, 30.0);
        assert!((axis.seconds(axis.x(12.5)) - 12.5).abs() < 1e-9);
        assert!((axis.x(f64::NAN) - LEFT).abs() < 1e-9);
        assert!((axis.x(99.0) - (400.0 - RIGHT)).abs() < 1e-9);
    }

    #[test]
    fn a_time_range_axis_starts_at_its_start_time() {
        let axis = TimeAxis::between(500.0, 90.0, 12.0, 12.5);
        assert!((axis.x(12.0) - 90.0).abs() < 1e-9);
        assert!((axis.seconds(axis.x(12.125)) - 12.125).abs() < 1e-9);
        assert!((axis.x(3.0) - 90.0).abs() < 1e-9 && axis.x_unclamped(3.0) < 0.0);
        for pair in axis.ticks().windows(2) {
            assert!(pair[0].0 >= 12.0 && pair[1].0 <= 12.5 + 1e-9);
            assert_ne!(pair[0].1, pair[1].1);
        }
        for (from, to) in [(12.4311, 12.4319), (0.369, 0.3735), (0.0002, 0.0012)] {
            let fine_ticks = TimeAxis::between(500.0, 90.0, from, to).ticks();
            assert!(fine_ticks.windows(2).all(|pair| pair[0].1 != pair[1].1), "{fine_ticks:?}");
        }
    }

    #[test]
    fn tick_labels_do_not_overlap() {
        for duration in [0.004, 0.5, 3.0, 30.0, 61.0, 600.0, 86_400.0] {
            for width in [150.0, 390.0, 1200.0] {
                let axis = TimeAxis::new(width, duration);
                let ticks = axis.ticks();
                assert!(ticks.len() >= 2 || width < 200.0, "{duration} {width}");
                for pair in ticks.windows(2) {
                    let spacing = axis.x(pair[1].0) - axis.x(pair[0].0);
                    assert!(spacing >= Face::Small.width(&pair[1].1), "{duration} {width}");
                }
            }
        }
    }
}
