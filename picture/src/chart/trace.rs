//! A chart series, downsampled without losing peaks, with gaps for missing data.

use std::fmt::Write as _;

use netsplit_base::summary::Chart;

use super::{ChartOptions, Style, YScale, color};
use crate::geometry::{Point, Rect};
use crate::number::{append_coordinate, print};
use crate::scene::Element;
use crate::time_axis::TimeAxis;

/// Maximum number of points in a series.
const MAX_POINTS: usize = 2000;

/// A visible chart series.
#[derive(Clone, Debug)]
pub(super) struct Trace {
    /// The index of the series in the chart.
    pub(super) series_index: usize,
    pub(super) color: usize,
    bin_seconds: f64,
    /// The value at each bin boundary, from the start of the run.
    values: Vec<f64>,
    /// The lower edge of the series in a stacked chart.
    lower_edge: Vec<f64>,
    /// Maximum number of points to draw.
    max_points: usize,
}

/// The visible series, stacked if the chart's style requires it.
pub(super) fn visible_traces(chart: &Chart, options: &ChartOptions<'_>) -> Vec<Trace> {
    let bin = if chart.bin > 0.0 { chart.bin } else { 1.0 };
    let sample_count = (options.duration / bin).ceil().clamp(0.0, 1e9) as usize + 1;
    let max_points = (2.0 * options.width.clamp(16.0, 1e6)) as usize;
    let series = chart.lines.iter().enumerate();
    let mut traces: Vec<Trace> = series
        .filter(|(index, _)| !options.hidden.contains(index))
        .map(|(line, shape)| Trace {
            series_index: line,
            color: color(chart, line),
            bin_seconds: bin,
            values: shape.values.iter().copied().take(sample_count).collect(),
            lower_edge: Vec::new(),
            max_points: max_points.min(MAX_POINTS),
        })
        .collect();
    if options.style == Style::Stacked {
        stack(&mut traces);
    }
    traces
}

/// Stacks each series on the preceding ones. Missing values count as zero.
fn stack(traces: &mut [Trace]) {
    let max_length = traces.iter().map(|trace| trace.values.len()).max();
    let mut stacked_totals = vec![0.0; max_length.unwrap_or(0)];
    for trace in traces {
        trace.lower_edge.clone_from(&stacked_totals);
        for (total, value) in stacked_totals.iter_mut().zip(&trace.values) {
            *total += if value.is_finite() { *value } else { 0.0 };
        }
        trace.values.clone_from(&stacked_totals);
    }
}

impl Trace {
    /// The minimum and maximum of the series.
    pub(super) fn value_range(&self) -> [f64; 2] {
        let finite_values = || self.values.iter().copied().filter(|value| value.is_finite());
        [
            finite_values().fold(f64::INFINITY, f64::min),
            finite_values().fold(f64::NEG_INFINITY, f64::max),
        ]
    }

    /// The value at an index, if it is finite.
    pub(super) fn value(&self, index: usize) -> Option<f64> {
        let value = self.values.get(index);
        value.copied().filter(|value| value.is_finite())
    }

    /// Draws the series as a line, an area or a stacked area.
    pub(super) fn draw(&self, axis: &TimeAxis, scale: &YScale, style: Style) -> Vec<Element> {
        let segments = self.line_segments(axis, scale, &self.values);
        let color = self.color;
        let line = Element::path(format!("p-trace p-stroke-{color}"), polyline_path(&segments));
        let area = match style {
            Style::Line => None,
            Style::Area => Some(("p-area", area_path(&segments, scale.baseline_y()))),
            Style::Stacked => {
                let floor = self.line_segments(axis, scale, &self.lower_edge);
                Some(("p-stack", band_path(&segments, &floor)))
            }
        };
        let area = area.map(|(class, data)| Element::path(format!("{class} p-fill-{color}"), data));
        area.into_iter().chain([line]).collect()
    }

    /// Draws the series in the style of a baseline run.
    pub(super) fn draw_as_baseline(&self, axis: &TimeAxis, scale: &YScale) -> Option<Element> {
        let segments = self.line_segments(axis, scale, &self.values);
        let class = format!("p-trace p-baseline p-stroke-{}", self.color);
        (!segments.is_empty()).then(|| Element::path(class, polyline_path(&segments)))
    }

    /// The points of the series, split into segments at missing data.
    fn line_segments(&self, axis: &TimeAxis, scale: &YScale, values: &[f64]) -> Vec<Vec<Point>> {
        downsampled_segments(values, self.max_points, |bin, value| {
            let seconds = (bin as f64 * self.bin_seconds).min(axis.duration);
            Point::new(axis.x(seconds), scale.y(value))
        })
    }
}

/// SVG path data of a downsampled series.
pub(crate) fn downsampled_path(
    values: &[f64],
    max_points: usize,
    point: impl Fn(usize, f64) -> Point,
) -> String {
    polyline_path(&downsampled_segments(values, max_points, point))
}

fn downsampled_segments(
    values: &[f64],
    max_points: usize,
    point: impl Fn(usize, f64) -> Point,
) -> Vec<Vec<Point>> {
    let mut runs: Vec<Vec<Point>> = vec![Vec::new()];
    for sample in downsample(values, max_points) {
        match (sample, runs.last_mut()) {
            (Some((bin, value)), Some(run)) => run.push(point(bin, value)),
            _ => runs.push(Vec::new()),
        }
    }
    runs.retain(|run| !run.is_empty());
    runs
}

/// Downsamples to at most `max_points` values, each with its bin, by keeping the minimum and maximum of each bucket. `None` is a gap.
fn downsample(values: &[f64], max_points: usize) -> Vec<Option<(usize, f64)>> {
    if values.len() <= max_points {
        let samples = values.iter().copied().enumerate();
        return samples.map(|(bin, value)| value.is_finite().then_some((bin, value))).collect();
    }
    let bucket_size = values.len().div_ceil((max_points / 2).max(1));
    values
        .chunks(bucket_size)
        .enumerate()
        .flat_map(|(index, bucket)| bucket_extremes(index * bucket_size, bucket))
        .collect()
}

/// The minimum and maximum of a bucket, in time order.
fn bucket_extremes(first_bin: usize, bucket: &[f64]) -> Vec<Option<(usize, f64)>> {
    let finite_samples = || {
        let samples = bucket.iter().copied().enumerate();
        samples.filter(|(_, value)| value.is_finite())
    };
    let low = finite_samples().min_by(|a, b| a.1.total_cmp(&b.1));
    let high = finite_samples().max_by(|a, b| a.1.total_cmp(&b.1));
    let (Some(low), Some(high)) = (low, high) else {
        return vec![None];
    };
    let (earlier, later) = if low.0 <= high.0 { (low, high) } else { (high, low) };
    let mut extremes = vec![Some((first_bin + earlier.0, earlier.1))];
    if later.0 != earlier.0 {
        extremes.push(Some((first_bin + later.0, later.1)));
    }
    extremes
}

/// SVG path data of polylines. A single point is drawn as a dot by its round cap.
pub(crate) fn polyline_path(runs: &[Vec<Point>]) -> String {
    let mut path_data = String::new();
    for run in runs {
        for (index, point) in run.iter().enumerate() {
            path_data.push(if index == 0 { 'M' } else { 'L' });
            append_coordinate(&mut path_data, point.x);
            path_data.push(' ');
            append_coordinate(&mut path_data, point.y);
        }
        if run.len() == 1 {
            path_data.push_str("h0");
        }
    }
    path_data
}

/// SVG path data of the area between polylines and the y coordinate `base`.
fn area_path(runs: &[Vec<Point>], base: f64) -> String {
    let mut path_data = String::new();
    for run in runs {
        if let [first, .., last] = run.as_slice() {
            path_data.push_str(&polyline_path(std::slice::from_ref(run)));
            let base = print(base);
            let last = print(last.x);
            let first = print(first.x);
            let _ = write!(path_data, "L{last} {base}L{first} {base}Z");
        }
    }
    path_data
}

/// Path data of the area between two lines.
pub(super) fn band_path(upper: &[Vec<Point>], lower: &[Vec<Point>]) -> String {
    let upper_edge = upper.iter().flatten().copied();
    let lower_edge = lower.iter().flatten().rev().copied();
    let polygon: Vec<Point> = upper_edge.chain(lower_edge).collect();
    if polygon.len() < 3 {
        return String::new();
    }
    format!("{}Z", polyline_path(&[polygon]))
}

/// The cursor marker of a series. Its shape identifies the series without relying on colour.
pub(super) fn marker(line: usize, color: usize, center: Point) -> Element {
    let class = format!("p-marker p-stroke-{color}");
    let corner = |dx: f64, dy: f64| {
        let point = center.shifted(dx, dy);
        format!("{} {}", print(point.x), print(point.y))
    };
    match line % 4 {
        0 => Element::circle(class, center, 3.2),
        1 => Element::rect(class, Rect::around(center, 6.0, 6.0), 0.0),
        2 => {
            let top = corner(0.0, -4.4);
            let right = corner(4.4, 0.0);
            let bottom = corner(0.0, 4.4);
            let left = corner(-4.4, 0.0);
            Element::path(class, format!("M{top}L{right}L{bottom}L{left}Z"))
        }
        _ => {
            let top = corner(0.0, -4.4);
            let right = corner(4.2, 3.2);
            let left = corner(-4.2, 3.2);
            Element::path(class, format!("M{top}L{right}L{left}Z"))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn downsampling_keeps_peaks_and_gaps() {
        let mut values = vec![1.0; 10_000];
        values[5000] = 99.0;
        values[6000..7000].fill(f64::NAN);
        let samples = downsample(&values, 200);
        assert!(samples.len() <= 200);
        assert!(samples.contains(&Some((5000, 99.0))));
        assert!(samples.contains(&None));
        assert_eq!(downsample(&values[..3], 200).len(), 3);
    }

    #[test]
    fn a_lone_point_is_a_dot() {
        assert_eq!(polyline_path(&[vec![Point::new(1.0, 2.0)]]), "M1 2h0");
        assert_eq!(area_path(&[vec![Point::new(1.0, 2.0)]], 9.0), "");
    }
}
