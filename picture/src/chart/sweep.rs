//! The chart of a parameter sweep: means, confidence intervals, SLO thresholds and their crossing points.

use netsplit_analysis::experiment::seeds::{Domain, Estimate};
use netsplit_analysis::experiment::sweep::Threshold;
use netsplit_base::unit::Unit;

use super::{YScale, draw_y_axis, trace};
use crate::geometry::{Point, Rect};
use crate::scene::{Anchor, Element, Group, Scene};
use crate::time_axis::{LEFT, RIGHT};
use crate::typography::{Face, name};

/// Space above the plot for an SLO label.
const TOP_MARGIN: f64 = 16.0;
/// Space below the plot for the x-axis labels.
const BOTTOM_MARGIN: f64 = 20.0;
/// Horizontal padding between each edge of the plot and the nearest data point.
const MARGIN: f64 = 14.0;
/// The y axis is logarithmic if the largest mean exceeds the smallest by more than this factor.
const LOG_SCALE_THRESHOLD: f64 = 50.0;

/// Sweep data: a metric's mean for each value of a setting.
#[derive(Clone, Copy, Debug)]
pub struct Sweep<'a> {
    /// Name of the metric.
    pub metric: &'a str,
    /// The metric's unit.
    pub unit: Unit,
    /// The setting's values, formatted for display.
    pub values: &'a [String],
    /// The metric's mean for each entry of `values`; `None` where it is unknown.
    pub means: &'a [Option<Estimate>],
    /// The SLO thresholds of the metric.
    pub limits: &'a [Threshold],
    /// The position of the setting's current value, as a fractional index into `values`: 1.5 is halfway between the second and third
    /// entries.
    pub here: Option<f64>,
}

/// Plots a parameter sweep: a metric's mean against the values of one setting. The user can select each value.
pub fn sweep(data: &Sweep<'_>, width: f64, height: f64) -> Scene {
    let area = PlotArea::new(data, width, height);
    let mut scene = Scene::new("p-chart", width, height);
    scene.label = format!("{} at each value", name(data.metric));
    scene.interactive = true;
    scene.elements.extend(area.draw_grid());
    scene.elements.extend(area.draw_confidence_band());
    scene.elements.extend(area.draw_slo_thresholds());
    scene.elements.extend(area.current_marker());
    let line = trace::polyline_path(&area.line_segments(|mean| mean.mean));
    scene.push(Element::path("p-trace p-stroke-1", line));
    scene.elements.extend(area.crossing_markers());
    scene.elements.extend(area.value_buttons());
    scene
}

struct PlotArea<'a> {
    data: &'a Sweep<'a>,
    plot: Rect,
    scale: YScale,
}

impl<'a> PlotArea<'a> {
    fn new(data: &'a Sweep<'a>, width: f64, height: f64) -> Self {
        let right = (width - RIGHT).max(LEFT + 2.0 * MARGIN + 1.0);
        let bottom = (height - BOTTOM_MARGIN).max(TOP_MARGIN + 10.0);
        let plot = Rect::new(LEFT, TOP_MARGIN, right - LEFT, bottom - TOP_MARGIN);
        let means = data.means.iter().flatten();
        let positive_means = means.clone().map(|mean| mean.mean).filter(|mean| *mean > 0.0);
        let min = positive_means.clone().fold(f64::INFINITY, f64::min);
        let max = positive_means.fold(0.0, f64::max);
        let plotted_values =
            means.flat_map(|mean| [mean.mean, upper_confidence_bound(mean, data.unit)]);
        let bounds = data.limits.iter().map(|limit| limit.bound);
        let is_log = max > LOG_SCALE_THRESHOLD * min;
        let scale = YScale::covering(
            data.unit,
            plotted_values.chain(bounds),
            is_log,
            (plot.y, plot.bottom()),
        );
        Self { data, plot, scale }
    }

    /// The x coordinate of a fractional index.
    fn x(&self, index: f64) -> f64 {
        let last_index = self.data.values.len().max(2) as f64 - 1.0;
        self.plot.x + MARGIN + (self.plot.width - 2.0 * MARGIN) * index / last_index
    }

    fn point(&self, index: usize, value: f64) -> Point {
        Point::new(self.x(index as f64), self.scale.y(value))
    }

    /// The line's points, split into segments wherever a mean is missing.
    fn line_segments(&self, value: impl Fn(&Estimate) -> f64) -> Vec<Vec<Point>> {
        let mut runs = vec![Vec::new()];
        for (index, mean) in self.data.means.iter().enumerate() {
            match (mean, runs.last_mut()) {
                (Some(mean), Some(run)) => run.push(self.point(index, value(mean))),
                _ => runs.push(Vec::new()),
            }
        }
        runs.retain(|run| !run.is_empty());
        runs
    }

    fn draw_grid(&self) -> Vec<Element> {
        let mut elements = draw_y_axis(self.plot, &self.scale);
        elements.extend(self.axis_labels());
        elements
    }

    /// The x-axis labels that fit without overlapping.
    fn axis_labels(&self) -> Vec<Element> {
        let mut next_free_x = 0.0;
        let mut elements = Vec::new();
        for (index, value) in self.data.values.iter().enumerate() {
            let text = name(value);
            let x = self.x(index as f64);
            let half_width = Face::Small.width(&text) / 2.0;
            if x - half_width >= next_free_x && x + half_width <= self.plot.right() + RIGHT {
                let at = Point::new(x, self.plot.bottom() + 15.0);
                elements.push(Element::words("p-faint", Face::Small, at, Anchor::Middle, text));
                next_free_x = x + half_width + 8.0;
            }
        }
        elements
    }

    /// The confidence band.
    fn draw_confidence_band(&self) -> Vec<Element> {
        let upper = self.line_segments(|mean| upper_confidence_bound(mean, self.data.unit));
        let lower =
            self.line_segments(|mean| (mean.mean - margin_of_error(mean)).max(mean.mean.min(0.0)));
        let bands = upper.into_iter().zip(lower);
        let bands = bands.map(|(upper, lower)| trace::band_path(&[upper], &[lower]));
        bands.map(|data| Element::path("p-area p-fill-1", data)).collect()
    }

    fn draw_slo_thresholds(&self) -> Vec<Element> {
        let draw_limit = |limit: &Threshold| {
            let y = self.scale.y(limit.bound);
            let (from, to) = (Point::new(self.plot.x, y), Point::new(self.plot.right(), y));
            // Put the label on the opposite side of the threshold line from the first mean.
            let first_mean = self.data.means.iter().flatten().next();
            let is_above = first_mean.is_none_or(|mean| mean.mean < limit.bound);
            let at = Point::new(self.plot.x + 4.0, if is_above { y - 5.0 } else { y + 14.0 });
            let text = name(&limit.want);
            [
                Element::line("p-mark", from, to),
                Element::words("p-over", Face::Small, at, Anchor::Start, text),
            ]
        };
        self.data.limits.iter().flat_map(draw_limit).collect()
    }

    fn current_marker(&self) -> Option<Element> {
        let x = self.x(self.data.here?);
        let (top, bottom) = (self.plot.y - 4.0, self.plot.bottom());
        let line = Element::line("p-cursor", Point::new(x, top), Point::new(x, bottom));
        Some(line.titled("Current value"))
    }

    /// Draws a marker wherever the line crosses an SLO threshold.
    fn crossing_markers(&self) -> Vec<Element> {
        let draw_crossing = |limit: &Threshold, (before, after): (usize, usize)| {
            let means = self.data.means;
            let (from, to) =
                (self.point(before, means[before]?.mean), self.point(after, means[after]?.mean));
            let y = self.scale.y(limit.bound);
            let fraction = if from.y == to.y { 0.5 } else { (y - from.y) / (to.y - from.y) };
            let center = from.towards(to, fraction.clamp(0.0, 1.0));
            let values = (&self.data.values[before], &self.data.values[after]);
            let tooltip =
                format!("{} changes outcome between {} and {}", limit.want, values.0, values.1);
            Some(Element::circle("p-proof", center, 5.0).titled(tooltip))
        };
        let limits = self.data.limits.iter();
        let markers = limits.flat_map(|limit| {
            let crossings = limit.tips(self.data.means).into_iter();
            crossings.filter_map(move |crossing| draw_crossing(limit, crossing))
        });
        markers.collect()
    }

    /// A full-height button for each value. The current value is the tab stop.
    fn value_buttons(&self) -> Vec<Element> {
        let current_index = self.data.here.unwrap_or_default();
        let half_width = (self.x(1.0) - self.x(0.0)) / 2.0;
        let button = |(index, value): (usize, &String)| {
            let x = self.x(index as f64);
            let hit_area =
                Rect::new(x - half_width, self.plot.y, 2.0 * half_width, self.plot.height);
            let mean = self.data.means.get(index).copied().flatten();
            let marker = mean.map(|mean| trace::marker(0, 1, self.point(index, mean.mean)));
            let description = format!("{value}: {}", self.describe_mean(mean));
            let group = Group {
                data: Some(("data-value", value.clone())),
                role: Some("button"),
                label: Some(description.clone()),
                tabindex: Some(if current_index.round() == index as f64 { 0 } else { -1 }),
                pressed: Some(current_index == index as f64),
                children: [Element::rect("p-touch", hit_area, 0.0)]
                    .into_iter()
                    .chain(marker)
                    .collect(),
                ..Group::default()
            };
            Element::group("p-press", group).keyed(value).titled(description)
        };
        self.data.values.iter().enumerate().map(button).collect()
    }

    fn describe_mean(&self, mean: Option<Estimate>) -> String {
        let Some(mean) = mean else {
            return "not measured yet".to_owned();
        };
        let print = |value| self.data.unit.print(value);
        let metric = name(self.data.metric);
        if let Some((low, high)) = mean.clipped(domain(self.data.unit)) {
            let mean = print(mean.mean);
            let low = print(low);
            let high = print(high);
            return format!("{metric} {mean} ({low} to {high})");
        }
        format!("{metric} {} \u{b1} {}", print(mean.mean), print(margin_of_error(&mean)))
    }
}

fn margin_of_error(mean: &Estimate) -> f64 {
    mean.margin.unwrap_or_default()
}

/// The range of valid values for a metric. It is derived from the unit alone, because a chart does not have the metric's id.
fn domain(unit: Unit) -> Domain {
    Domain::of("", unit)
}

/// The upper bound of a mean's confidence interval.
fn upper_confidence_bound(mean: &Estimate, unit: Unit) -> f64 {
    let interval = mean.interval(domain(unit));
    interval.map_or(mean.mean, |(_, high)| high)
}
