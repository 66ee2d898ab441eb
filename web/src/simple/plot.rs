//! Line plots without axes. They stretch to their box, so they need no measuring, and their labels are HTML.

use std::fmt::Write;

use netsplit_base::summary::Better;
use netsplit_base::unit::Unit;
use yew::prelude::*;

/// Points as `(x from 0 to 1, value)`. NaN leaves a gap.
pub(super) type Series = Vec<(f64, f64)>;

/// The values at the bottom and at the top of a plot.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) struct Range(pub(super) f64, pub(super) f64);

impl Range {
    /// A range that starts at zero. For availability it ends at 100 % instead, so that small drops are visible.
    pub(super) fn over(unit: Unit, better: Better, series: [&Series; 2]) -> Self {
        let values = || series.into_iter().flatten().map(|(_, value)| *value);
        if unit == Unit::Share && better == Better::Higher {
            let drop = 1.0 - values().fold(0.999, f64::min);
            return Self((1.0 - 1.2 * drop).max(0.0), 1.0);
        }
        Self(values().fold(0.0, f64::min), values().fold(1e-9, f64::max))
    }

    /// The distance of a value from the top, from 0 to 1.
    pub(super) fn depth(self, value: f64) -> f64 {
        ((self.1 - value) / (self.1 - self.0)).clamp(0.0, 1.0)
    }
}

/// The path of a series, with the area below it if `is_filled`.
fn path(series: &Series, range: Range, is_filled: bool) -> String {
    let mut data = String::new();
    for piece in series
        .split(|(_, value)| value.is_nan())
        .filter(|piece| !piece.is_empty())
    {
        for (index, (x, value)) in piece.iter().enumerate() {
            let _ = write!(
                data,
                "{}{:.0} {:.0}",
                if index == 0 { 'M' } else { 'L' },
                x * 1e3,
                range.depth(*value) * 1e3
            );
        }
        // A single point becomes a dot.
        let _ = if is_filled {
            write!(data, "V1000H{:.0}Z", piece[0].0 * 1e3)
        } else {
            write!(data, "h0")
        };
    }
    data
}

/// Draws the current series over the previous run's series.
pub(super) fn draw(now: &Series, ghost: &Series, range: Range) -> Html {
    html! {
        <svg class="c-plot" viewBox="0 0 1000 1000" preserveAspectRatio="none" aria-hidden="true">
            <path class="c-area" d={path(now, range, true)} />
            <path class="c-ghost" d={path(ghost, range, false)} />
            <path class="c-line" d={path(now, range, false)} />
        </svg>
    }
}

/// The style of a box between two positions from 0 to 1.
pub(super) fn between(from: f64, to: f64) -> String {
    format!("--from:{:.4};--to:{:.4}", from.max(0.0), to.min(1.0))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_missing_value_leaves_a_gap() {
        let series = vec![(0.0, 1.0), (0.25, 2.0), (0.5, f64::NAN), (1.0, 4.0)];
        let range = Range::over(Unit::Count, Better::Lower, [&series, &Series::new()]);
        assert_eq!(path(&series, range, false), "M0 750L250 500h0M1000 0h0");
    }
}
