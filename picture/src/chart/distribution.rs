//! Charts without a time axis: latency histograms, cumulative distributions and general curves.

use netsplit_base::sort;
use netsplit_base::summary::{Curve, Histogram};
use netsplit_base::unit::Unit;

use super::scale::format_with_unit;
use super::{YScale, draw_y_axis, trace};
use crate::geometry::{Point, Rect};
use crate::scene::{Anchor, Element, Group, Scene};
use crate::time_axis::{LEFT, RIGHT, round_up_to_nice_step};
use crate::typography::{Face, name};

/// Space above the plot, for one row of marks.
const TOP_MARGIN: f64 = 20.0;
/// Space below the plot for the axis labels.
const BOTTOM_MARGIN: f64 = 20.0;

/// Draws a latency histogram on a logarithmic axis. `other` adds a second run as an outline. `marks` are `(label, seconds)` markers, such as p99.
pub fn histogram(
    data: &Histogram,
    other: Option<&Histogram>,
    width: f64,
    height: f64,
    marks: &[(String, f64)],
) -> Scene {
    let area = PlotArea::new([Some(data), other], width, height, marks);
    let baseline_counts = other.iter().flat_map(|other| &other.counts);
    let counts = data.counts.iter().chain(baseline_counts).map(|count| *count as f64);
    let scale = YScale::covering(Unit::Count, counts, false, area.y_range());
    let mut scene = area.scene_with_axes("Histogram of latencies", &scale);
    scene.interactive = true;
    let max_count = data.counts.iter().copied().max().unwrap_or_default();
    for (index, count) in data.counts.iter().enumerate() {
        if let (Some(from), Some(to)) = (data.bounds.get(index), data.bounds.get(index + 1))
            && *count > 0
        {
            let (left, right) = (area.x(*from), area.x(*to));
            let top = scale.y(*count as f64).min(scale.baseline_y() - 1.0);
            let column_width = (right - left - 0.6).max(0.6);
            let rect = Rect::new(left, top, column_width, scale.baseline_y() - top);
            let title = format!(
                "{count} requests took {} to {}",
                Unit::Seconds.print(*from),
                Unit::Seconds.print(*to)
            );
            let column = Element::rect("p-column", rect, 0.0);
            scene.push(column_button(column, index, title, *count == max_count));
        }
    }
    if let Some(other) = other {
        let bins = other.counts.iter().zip(other.bounds.windows(2));
        let steps = bins.flat_map(|(count, bounds)| {
            let y = scale.y(*count as f64);
            [bounds[0], bounds[1]].map(|bound| Point::new(area.x(bound), y))
        });
        scene.push(baseline_line(steps.collect()));
    }
    scene.elements.extend(area.draw_marks(marks));
    scene
}

/// Wraps a histogram column in a button.
fn column_button(column: Element, index: usize, title: String, is_tab_stop: bool) -> Element {
    let group = Group {
        data: Some(("data-column", index.to_string())),
        role: Some("button"),
        label: Some(title.clone()),
        tabindex: Some(if is_tab_stop { 0 } else { -1 }),
        ..Group::of(vec![column])
    };
    Element::group("", group).titled(title)
}

/// The line of the baseline run.
fn baseline_line(points: Vec<Point>) -> Element {
    Element::path("p-trace p-baseline p-stroke-1", trace::polyline_path(&[points]))
}

/// Draws a latency CDF on a logarithmic axis, optionally with a second run for comparison. `marks` are `(label, seconds)` markers, such as p99.
pub fn cdf(
    data: &Histogram,
    other: Option<&Histogram>,
    width: f64,
    height: f64,
    marks: &[(String, f64)],
) -> Scene {
    let area = PlotArea::new([Some(data), other], width, height, marks);
    let scale = YScale::covering(Unit::Share, [0.0, 1.0].into_iter(), false, area.y_range());
    let mut scene = area.scene_with_axes("Cumulative latency distribution", &scale);
    if let Some(points) = other.and_then(|other| area.cdf_points(other, &scale)) {
        scene.push(baseline_line(points));
    }
    if let Some(points) = area.cdf_points(data, &scale) {
        scene.push(Element::path("p-trace p-stroke-1", trace::polyline_path(&[points])));
    }
    scene.elements.extend(area.draw_marks(marks));
    scene
}

/// Plots one quantity against another, on a logarithmic x axis. For ratios, the y axis spans 0 to 100%.
pub fn curve(data: &Curve, width: f64, height: f64) -> Scene {
    let x_values: Vec<f64> = data.points.iter().map(|point| point.0).collect();
    let area = PlotArea::covering(data.x, &x_values, width, height);
    let fixed_bounds: &[f64] = if data.unit == Unit::Share { &[0.0, 1.0] } else { &[] };
    let expected = data.expected.as_ref();
    let expected = expected.map_or(&[][..], |model| &model.values[..]);
    let values = data.points.iter().map(|point| point.1);
    let values = values.chain(expected.iter().copied());
    let scale = YScale::covering(
        data.unit,
        values.chain(fixed_bounds.iter().copied()),
        false,
        area.y_range(),
    );
    let mut scene = area.scene_with_axes(&data.title, &scale);
    let mut draw = |class: &'static str, values: &mut dyn Iterator<Item = f64>| {
        let points = x_values.iter().copied().zip(values);
        let finite_points = points.filter(|(at, value)| at.is_finite() && value.is_finite());
        let polyline: Vec<Point> =
            finite_points.map(|(at, value)| Point::new(area.x(at), scale.y(value))).collect();
        if !polyline.is_empty() {
            scene.push(Element::path(class, trace::polyline_path(&[polyline])));
        }
    };
    draw("p-trace p-baseline p-stroke-1", &mut expected.iter().copied());
    draw("p-trace p-stroke-1", &mut data.points.iter().map(|point| point.1));
    scene
}

/// The plot rectangle and its logarithmic x axis, which usually shows latency.
pub(super) struct PlotArea {
    unit: Unit,
    width: f64,
    height: f64,
    plot: Rect,
    x_min: f64,
    x_max: f64,
}

impl PlotArea {
    /// A plot whose axis covers every non-empty bin and every mark.
    fn new(
        data: [Option<&Histogram>; 2],
        width: f64,
        height: f64,
        marks: &[(String, f64)],
    ) -> Self {
        let has_samples =
            |data: &Histogram, bin: usize| data.counts.get(bin).is_some_and(|count| *count > 0);
        let bounds = data.into_iter().flatten().flat_map(|data| {
            let bins = data.bounds.windows(2).enumerate();
            bins.filter(move |(bin, _)| has_samples(data, *bin)).flat_map(|(_, bounds)| bounds)
        });
        let mark_values = marks.iter().map(|mark| mark.1);
        let values: Vec<f64> = bounds.copied().chain(mark_values).collect();
        Self::covering(Unit::Seconds, &values, width, height)
    }

    /// A plot whose axis covers all the values.
    pub(super) fn covering(unit: Unit, values: &[f64], width: f64, height: f64) -> Self {
        let positive_values =
            || values.iter().copied().filter(|value| value.is_finite() && *value > 0.0);
        let lower = positive_values().fold(f64::INFINITY, f64::min);
        let upper = positive_values().fold(0.0, f64::max);
        let (lower, upper) = if lower.is_finite() {
            (lower / 1.15, (upper * 1.15).max(lower * 1.5))
        } else {
            (0.001, 1.0)
        };
        let right = (width - RIGHT).max(LEFT + 1.0);
        let bottom = (height - BOTTOM_MARGIN).max(TOP_MARGIN + 10.0);
        Self {
            unit,
            width,
            height,
            plot: Rect::new(LEFT, TOP_MARGIN, right - LEFT, bottom - TOP_MARGIN),
            x_min: lower,
            x_max: upper,
        }
    }

    /// The cumulative distribution as a line; `None` if the histogram is empty.
    fn cdf_points(&self, data: &Histogram, scale: &YScale) -> Option<Vec<Point>> {
        let total: u64 = data.counts.iter().sum();
        let first_bound = data.bounds.first().filter(|_| total > 0)?;
        let mut points = vec![Point::new(self.x(*first_bound), scale.y(0.0))];
        let mut cumulative_count = 0;
        for (count, bound) in data.counts.iter().zip(data.bounds.iter().skip(1)) {
            cumulative_count += count;
            let fraction = cumulative_count as f64 / total as f64;
            points.push(Point::new(self.x(*bound), scale.y(fraction)));
        }
        Some(points)
    }

    pub(super) fn y_range(&self) -> (f64, f64) {
        (self.plot.y, self.plot.bottom())
    }

    pub(super) fn x(&self, seconds: f64) -> f64 {
        let (low, high) = (libm::log10(self.x_min), libm::log10(self.x_max));
        let value = libm::log10(seconds.max(self.x_min).min(self.x_max));
        self.plot.x + self.plot.width * (value - low) / (high - low)
    }

    pub(super) fn scene_with_axes(&self, label: &str, scale: &YScale) -> Scene {
        let mut scene = Scene::new("p-chart", self.width, self.height);
        label.clone_into(&mut scene.label);
        scene.elements.extend(draw_y_axis(self.plot, scale));
        scene.elements.extend(self.draw_x_axis());
        scene
    }

    /// Draws ticks at 1, 2 and 5 times each power of ten, wherever their labels fit. A range with fewer than two such values gets linear ticks.
    fn draw_x_axis(&self) -> Vec<Element> {
        let min_exponent = libm::floor(libm::log10(self.x_min)) as i32;
        let max_exponent = libm::ceil(libm::log10(self.x_max)) as i32;
        let mut ticks: Vec<f64> = Vec::new();
        // Rounder numbers are placed first, so they win when labels collide.
        for factor in [1.0, 2.0, 5.0] {
            ticks.extend(
                (min_exponent..=max_exponent)
                    .map(|decade| factor * libm::pow(10.0, f64::from(decade))),
            );
        }
        ticks.retain(|tick| (self.x_min..=self.x_max).contains(tick));
        if ticks.len() < 2 {
            let step = round_up_to_nice_step((self.x_max - self.x_min) / 6.0);
            let first_multiple = (self.x_min / step).ceil();
            let steps = (0..=6).map(|index| (first_multiple + f64::from(index)) * step);
            ticks = steps.filter(|tick| *tick <= self.x_max).collect();
        }
        let mut elements = Vec::new();
        let mut occupied_ranges: Vec<(f64, f64)> = Vec::new();
        for tick in ticks {
            elements.extend(self.draw_tick(tick, &mut occupied_ranges));
        }
        elements
    }

    fn draw_tick(&self, tick: f64, occupied_ranges: &mut Vec<(f64, f64)>) -> Vec<Element> {
        let x = self.x(tick);
        let base = self.plot.bottom();
        let text = format_with_unit(self.unit, tick);
        let half_width = Face::Small.width(&text) / 2.0;
        let is_free = occupied_ranges
            .iter()
            .all(|(a, b)| x + half_width + 8.0 < *a || x - half_width - 8.0 > *b);
        if !is_free || x + half_width > self.width {
            return Vec::new();
        }
        occupied_ranges.push((x - half_width, x + half_width));
        let stroke = Element::line("p-tick", Point::new(x, base), Point::new(x, base + 3.0));
        let at = Point::new(x, base + 15.0);
        let label = Element::words("p-faint", Face::Small, at, Anchor::Middle, text);
        vec![stroke, label]
    }

    /// A labelled line for each mark. Nearby marks share a label.
    fn draw_marks(&self, marks: &[(String, f64)]) -> Vec<Element> {
        let mut positioned_labels: Vec<(f64, String)> = Vec::new();
        let mut elements = Vec::new();
        for (text, seconds) in marks.iter().filter(|mark| mark.1.is_finite()) {
            let x = self.x(*seconds);
            let (top, bottom) =
                (Point::new(x, TOP_MARGIN - 4.0), Point::new(x, self.plot.bottom()));
            let title = format!("{}: {}", name(text), Unit::Seconds.print(*seconds));
            elements.push(Element::line("p-mark", top, bottom).titled(title));
            positioned_labels.push((x, name(text)));
        }
        sort::by(&mut positioned_labels, |a, b| a.0.total_cmp(&b.0));
        let mut labels =
            crate::spans::LabelPlacer::new(&[TOP_MARGIN - 7.0], self.plot.x, self.width - 2.0);
        for (x, text) in merge_labels(positioned_labels) {
            let half_width = Face::Notice.width(&text) / 2.0;
            elements.extend(labels.try_place("", x - half_width, &text));
        }
        elements
    }
}

/// Merges labels that would overlap.
fn merge_labels(marks: Vec<(f64, String)>) -> Vec<(f64, String)> {
    let mut merged: Vec<(f64, String)> = Vec::new();
    for (x, text) in marks {
        match merged.last_mut() {
            Some((last_x, last_text)) if labels_overlap((*last_x, last_text), (x, &text)) => {
                *last_x = f64::midpoint(*last_x, x);
                *last_text = format!("{last_text}, {text}");
            }
            _ => merged.push((x, text)),
        }
    }
    merged
}

/// True if labels centred on these positions would overlap.
fn labels_overlap((left_x, left_text): (f64, &str), (right_x, right_text): (f64, &str)) -> bool {
    let min_distance = f64::midpoint(Face::Notice.width(left_text), Face::Notice.width(right_text));
    right_x - left_x < min_distance + 9.0
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_narrow_range_has_several_ticks() {
        for range in [[0.11, 0.132], [0.3, 0.3], [6.0, 8.0]] {
            let axis = PlotArea::covering(Unit::Seconds, &range, 600.0, 160.0).draw_x_axis();
            // Each tick consists of two elements: a stroke and a label.
            assert!(axis.len() / 2 >= 2, "{range:?}");
        }
    }
}
