//! Line plots. The SVG stretches to fill its container, so no size has to be measured; the labels are separate HTML elements.

use std::fmt::Write;

use netsplit_base::unit::Unit;
use netsplit_picture::chart::bounded::{LabelPlace, PlottedLines};
pub(super) use netsplit_picture::chart::value_range::{Series, ValueRange, format_axis_value};
use netsplit_session::screen::plot::Bound;
use yew::prelude::*;

/// The size of an SLO's label, in fractions of the smallest plot that shows it.
const BOUND_LABEL_SIZE: (f64, f64) = (0.22, 0.35);

/// Renders the labels of a range's maximum and minimum.
pub(super) fn draw_scale(range: ValueRange, unit: Unit) -> Html {
    html! { <div class="c-scale" aria-hidden="true"><span>{ format_axis_value(unit, range.high) }</span><span>{ format_axis_value(unit, range.low) }</span></div> }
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

/// Draws an SLO as a dotted line, and the series again where it lies beyond that.
pub(super) fn draw_bound(bound: &Bound, lines: &PlottedLines) -> Html {
    let (current, range) = (&lines.current, lines.range);
    let LabelPlace { along, is_below } = lines.label_place(bound.value, BOUND_LABEL_SIZE);
    let top = range.fraction_from_top(bound.value);
    let is_broken = current.iter().any(|(_, value)| bound.is_broken_by(*value));
    html! {
        <div class={classes!("c-bound", bound.is_upper.then_some("is-upper"), is_below.then_some("has-label-below"))} style={format!("--top:{top:.4};--along:{along:.2}")} aria-hidden="true">
            if is_broken {
                <svg class="c-plot" viewBox="0 0 1000 1000" preserveAspectRatio="none"><path class="c-beyond" d={svg_path_data(current, range, false)} /></svg>
            }
            <span>{ &bound.label }</span>
        </div>
    }
}

/// The inline CSS for an element that spans `from` to `to`, both fractions of the plot's width.
pub(super) fn span_style(from: f64, to: f64) -> String {
    format!("--from:{:.4};--to:{:.4}", from.max(0.0), to.min(1.0))
}

#[cfg(test)]
mod tests {
    use netsplit_base::summary::Polarity;

    use super::*;

    #[test]
    fn a_missing_value_leaves_a_gap() {
        let series = vec![(0.0, 1.0), (0.25, 2.0), (0.5, f64::NAN), (1.0, 4.0)];
        let range = ValueRange::covering(Unit::Count, Polarity::Lower, [&series, &Series::new()]);
        assert_eq!(svg_path_data(&series, range, false), "M0 750L250 500h0M1000 0h0");
    }
}
