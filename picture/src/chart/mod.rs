//! Time series charts: lines, areas or stacks, with faults and the cursor.

pub mod bounded;
mod distribution;
mod frontier;
mod legend;
mod map;
mod scale;
mod sweep;
mod table;
mod trace;
pub mod value_range;

use std::fmt::Write as _;

use netsplit_base::summary::{Chart, FaultSpan, Summary};

use crate::geometry::{Point, Rect};
use crate::number::print;
use crate::scene::{Anchor, Element, Scene};
use crate::spans;
use crate::time_axis::TimeAxis;
use crate::typography::Face;

pub use distribution::{cdf, curve, histogram};
pub use frontier::frontier;
pub use legend::{LegendEntry, titled};
pub use map::{Map, map};
pub(crate) use scale::YScale;
pub use sweep::{Sweep, sweep};
pub use table::{csv, table};
pub(crate) use trace::downsampled_path;

/// Space above the plot for the upper half of the top tick label.
const TOP_MARGIN: f64 = 8.0;
/// Space below the plot for the time axis labels.
const BOTTOM_MARGIN: f64 = 20.0;
/// The colours of lines that are neither good nor bad.
const NEUTRAL_COLORS: [usize; 5] = [1, 2, 4, 5, 6];
const GREEN: usize = 3;
const RED: usize = 7;

/// Options for drawing a chart.
#[derive(Clone, Copy, Debug)]
pub struct ChartOptions<'a> {
    /// Width in pixels.
    pub width: f64,
    /// Height in pixels.
    pub height: f64,
    /// The simulated time at which to draw the playback cursor, in seconds; `None` for no cursor.
    pub cursor: Option<f64>,
    /// Length of the run in seconds.
    pub duration: f64,
    /// The measurement window in seconds. Time outside it is hatched.
    pub window: (f64, f64),
    /// Time span of each fault.
    pub faults: &'a [FaultSpan],
    /// Indices of the lines that are not shown.
    pub hidden: &'a [usize],
    /// True if the y axis is logarithmic.
    pub log: bool,
    /// The corresponding chart of the baseline run.
    pub baseline: Option<&'a Chart>,
    /// The sides of a race. The y axis also covers their charts of the same id.
    pub sides: &'a [&'a Summary],
    /// Style of the lines.
    pub style: Style,
}

/// Style of the lines of a chart.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Style {
    /// A line chart.
    #[default]
    Line,
    /// An area chart.
    Area,
    /// A stacked area chart.
    Stacked,
}

impl Default for ChartOptions<'_> {
    fn default() -> Self {
        Self {
            width: 360.0,
            height: 160.0,
            cursor: None,
            duration: 1.0,
            window: (0.0, f64::INFINITY),
            faults: &[],
            hidden: &[],
            log: false,
            baseline: None,
            sides: &[],
            style: Style::Line,
        }
    }
}

/// Draws a time series chart without a legend. To build a separate legend, use [`values_at`].
pub fn draw(chart: &Chart, options: &ChartOptions<'_>) -> Scene {
    draw_plot(chart, options, TOP_MARGIN)
}

/// Draws a standalone chart with its title and legend. The scene is taller than `options.height`, to make room for them.
pub fn figure(chart: &Chart, options: &ChartOptions<'_>) -> Scene {
    let (head, height) = legend::draw_header(chart, options);
    let enlarged_options = ChartOptions { height: options.height + height, ..*options };
    let mut scene = draw_plot(chart, &enlarged_options, TOP_MARGIN + height);
    scene.elements.extend(head);
    scene
}

fn draw_plot(chart: &Chart, options: &ChartOptions<'_>, top: f64) -> Scene {
    let axis = TimeAxis::new(options.width, options.duration);
    let bottom = (options.height - BOTTOM_MARGIN).max(top + 10.0);
    let plot = Rect::new(axis.left, top, axis.right - axis.left, bottom - top);
    let traces = trace::visible_traces(chart, options);
    let baseline_traces = options.baseline.map(|chart| trace::visible_traces(chart, options));
    let baseline_traces = baseline_traces.unwrap_or_default();
    let rivals = options.sides.iter().flat_map(|side| &side.charts).filter(|it| it.id == chart.id);
    let rivals: Vec<_> = rivals.flat_map(|rival| trace::visible_traces(rival, options)).collect();
    let scale = YScale::covering(
        chart.unit,
        traces.iter().chain(&baseline_traces).chain(&rivals).flat_map(trace::Trace::value_range),
        options.log && options.style != Style::Stacked,
        (plot.y, plot.bottom()),
    );
    let mut scene = Scene::new("p-chart", options.width, options.height);
    scene.label = accessible_label(chart, options);
    scene.elements.extend(draw_background(&axis, plot, options));
    scene.elements.extend(draw_grid(&axis, plot, &scale));
    for trace in &baseline_traces {
        scene.elements.extend(trace.draw_as_baseline(&axis, &scale));
    }
    for trace in &traces {
        scene.elements.extend(trace.draw(&axis, &scale, options.style));
    }
    scene.elements.extend(draw_cursor(&axis, plot, &scale, &traces, chart, options));
    scene
}

/// The value of each series at time `seconds`, for the legend; `None` for a series without data at that time.
pub fn values_at(chart: &Chart, seconds: f64) -> Vec<Option<f64>> {
    let bin = chart.place(seconds);
    let value = |values: &Vec<f64>| values.get(bin?).copied();
    chart.lines.iter().map(|line| value(&line.values).filter(|value| value.is_finite())).collect()
}

/// The palette index `N` of the series `line`, as in the CSS classes `p-stroke-N` and `p-fill-N`. Green and red are reserved
/// for success and failure.
pub fn color(chart: &Chart, line: usize) -> usize {
    match chart.lines.get(line).map(|line| line.name.as_str()) {
        Some("success") => GREEN,
        Some("failure" | "stale" | "down" | "in doubt" | "declared failed") => RED,
        _ => NEUTRAL_COLORS[line % NEUTRAL_COLORS.len()],
    }
}

fn accessible_label(chart: &Chart, options: &ChartOptions<'_>) -> String {
    let series = chart.lines.iter().enumerate();
    let names: Vec<String> = series
        .filter(|(index, _)| !options.hidden.contains(index))
        .map(|(_, line)| crate::typography::name(&line.name))
        .collect();
    let title = crate::typography::display_text(&chart.title, 80);
    format!("{title} over time: {}", names.join(", "))
}

/// The chart background: fault spans, and hatching outside the measurement window.
fn draw_background(axis: &TimeAxis, plot: Rect, options: &ChartOptions<'_>) -> Vec<Element> {
    let mut elements =
        spans::draw_fault_shading("p-span", axis, options.faults, plot.y, plot.bottom());
    let (start, end) = (axis.x(options.window.0), axis.x(options.window.1.min(axis.duration)));
    let warm_up = Rect::new(plot.x, plot.y, start - plot.x, plot.height);
    let cool_down = Rect::new(end, plot.y, plot.right() - end, plot.height);
    for unmeasured_area in [warm_up, cool_down] {
        if unmeasured_area.width >= 1.0 && options.window.0 < options.window.1 {
            elements.push(
                Element::path("p-hatch", hatch_path(unmeasured_area))
                    .titled("Not measured: warm-up or cool-down."),
            );
        }
    }
    elements.extend(spans::labels_inside(axis, options.faults, plot.y + 11.0));
    elements
}

/// Slanted lines that fill a rectangle.
fn hatch_path(rect: Rect) -> String {
    let mut path_data = String::new();
    let mut offset = 4.0;
    while offset < rect.width + rect.height {
        // Find the y values at which the line x + y = offset enters and leaves the rectangle.
        let (low, high) = ((offset - rect.width).max(0.0), offset.min(rect.height));
        let _ = write!(
            path_data,
            "M{} {}L{} {}",
            print(rect.x + offset - low),
            print(rect.y + low),
            print(rect.x + offset - high),
            print(rect.y + high)
        );
        offset += 7.0;
    }
    path_data
}

fn draw_grid(axis: &TimeAxis, plot: Rect, scale: &YScale) -> Vec<Element> {
    let mut elements = draw_y_axis(plot, scale);
    elements.extend(axis.draw_tick_labels(plot.bottom() + 15.0));
    elements
}

/// The y-axis labels, their grid lines and the x-axis line.
fn draw_y_axis(plot: Rect, scale: &YScale) -> Vec<Element> {
    let mut elements = Vec::new();
    for (value, text) in scale.ticks() {
        let y = scale.y(*value);
        let (from, to) = (Point::new(plot.x, y), Point::new(plot.right(), y));
        elements.push(Element::line("p-grid", from, to));
        let at = Point::new(plot.x - 7.0, y + 3.8);
        elements.push(Element::words("p-faint", Face::Small, at, Anchor::End, text.clone()));
    }
    let corner = Point::new(plot.x, plot.bottom());
    elements.push(Element::line("p-axis", corner, Point::new(plot.right(), plot.bottom())));
    elements
}

/// The cursor, with a marker on each line.
fn draw_cursor(
    axis: &TimeAxis,
    plot: Rect,
    scale: &YScale,
    traces: &[trace::Trace],
    chart: &Chart,
    options: &ChartOptions<'_>,
) -> Vec<Element> {
    let is_within_run = |at: &f64| (0.0..=axis.duration).contains(at);
    let Some(at) = options.cursor.filter(is_within_run) else {
        return Vec::new();
    };
    let x = axis.x(at);
    let (top, bottom) = (Point::new(x, plot.y - 4.0), Point::new(x, plot.bottom()));
    let mut elements = vec![Element::line("p-cursor", top, bottom).keyed("cursor")];
    for trace in traces {
        if let Some(value) = chart.place(at).and_then(|bin| trace.value(bin)) {
            let center = Point::new(x, scale.y(value));
            elements.push(trace::marker(trace.series_index, trace.color, center));
        }
    }
    elements
}
