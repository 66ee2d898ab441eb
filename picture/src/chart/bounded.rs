//! The chart of an own design: one line, its SLO and the incidents.

use netsplit_base::summary::{Chart, Line, Summary};
use netsplit_base::unit::Unit;
use netsplit_session::screen::plot::Plot;

use super::trace::polyline_path;
use super::value_range::{Series, ValueRange, format_axis_value};
use crate::geometry::{Point, Rect};
use crate::scene::{Anchor, Element, Scene};
use crate::spans::{self, LabelPlacer};
use crate::time_axis::TimeAxis;
use crate::typography::{Face, display_text};

const PLOT_HEIGHT: f64 = 70.0;

/// The most rows of names above the plot.
const MAX_NAME_ROWS: u32 = 8;

/// The room for one row of names above the plot, and for the times below it.
const CAPTION_HEIGHT: f64 = 24.0;
const AXIS_HEIGHT: f64 = 22.0;

/// The room for the values, and the space at the right end.
const LEFT_MARGIN: f64 = 72.0;
const RIGHT_MARGIN: f64 = 8.0;

/// The height of a line of labels, in pixels.
const LABEL_HEIGHT: f64 = 17.0;

/// The SLO's label has this many equal steps between the plot's ends.
const LABEL_STEPS: u32 = 20;

/// The place of the SLO's label.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct LabelPlace {
    /// From 0, where the label starts with the plot, to 1, where it ends with it.
    pub along: f64,
    /// True if it stands below the SLO's line.
    pub is_below: bool,
}

/// The lines of a [`Plot`] on their value axis.
pub struct PlottedLines {
    /// The unit of the values.
    pub unit: Unit,
    /// The line of the run on screen.
    pub current: Series,
    /// The line of the run before the last change; empty without one.
    pub earlier: Series,
    /// It covers both lines and the SLO.
    pub range: ValueRange,
}

/// The points of a line in a run of this duration.
pub fn series_of((chart, line): (&Chart, &Line), duration: f64) -> Series {
    let points = (0u32..).zip(&line.values);
    let points = points.map(|(bin, value)| (f64::from(bin) * chart.bin / duration, *value));
    points.filter(|(x, _)| *x <= 1.0).collect()
}

impl PlottedLines {
    /// `None` if the run lacks the plot's line.
    pub fn of(plot: &Plot, summary: &Summary, earlier: Option<&Summary>) -> Option<Self> {
        let (chart, line) = plot.series(summary)?;
        let current = series_of((chart, line), summary.duration);
        let earlier = earlier.and_then(|run| plot.series(run));
        let earlier = earlier.map_or_else(Series::new, |line| series_of(line, summary.duration));
        let mut covered = earlier.clone();
        covered.extend(plot.bound.as_ref().map(|bound| (0.0, bound.value)));
        let range = if plot.is_logarithmic(summary) {
            ValueRange::logarithmic([&current, &covered])
        } else {
            ValueRange::covering(chart.unit, plot.better, [&current, &covered])
        };
        Some(Self { unit: chart.unit, current, earlier, range })
    }

    /// The place at which the lines cross the label of a bound least, preferably at an end. Its size is in fractions of the plot.
    pub fn label_place(&self, bound: f64, (width, height): (f64, f64)) -> LabelPlace {
        let whole = Rect::new(0.0, 0.0, 1.0, 1.0);
        let lines = [&self.current, &self.earlier].map(|line| self.segments(line, whole)).concat();
        let level = self.range.fraction_from_top(bound);
        let crossings = |place: &LabelPlace| {
            let left = place.along * (1.0 - width);
            let top = if place.is_below { level } else { level - height };
            let crosses = |(from, to): &(&Point, &Point)| {
                (from.x <= left + width && to.x >= left)
                    && (from.y.min(to.y) <= top + height && from.y.max(to.y) >= top)
            };
            let steps = lines.iter().flat_map(|line| line.iter().zip(line.iter().skip(1)));
            steps.filter(crosses).count()
        };
        let has_room_above = level >= height;
        let sides = [(false, has_room_above), (true, level + height <= 1.0 || !has_room_above)];
        let places = [LABEL_STEPS, 0].into_iter().chain((1..LABEL_STEPS).rev()).flat_map(|step| {
            let along = f64::from(step) / f64::from(LABEL_STEPS);
            let with_room = sides.into_iter().filter(|(_, has_room)| *has_room);
            with_room.map(move |(is_below, _)| LabelPlace { along, is_below })
        });
        places.min_by_key(crossings).unwrap_or(LabelPlace { along: 1.0, is_below: false })
    }

    /// The unbroken parts of a series, in pixels.
    fn segments(&self, series: &Series, area: Rect) -> Vec<Vec<Point>> {
        let point = |(x, value): &(f64, f64)| {
            let y = area.y + self.range.fraction_from_top(*value) * area.height;
            Point::new(area.x + x * area.width, y)
        };
        let parts = series.split(|(_, value)| value.is_nan()).filter(|part| !part.is_empty());
        parts.map(|part| part.iter().map(point).collect()).collect()
    }
}

/// One frame of the chart for each instant; none if the run lacks the line.
pub(crate) fn draw(
    plot: &Plot,
    (summary, earlier): (&Summary, Option<&Summary>),
    width: f64,
    instants: &[f64],
) -> Vec<Scene> {
    let Some(lines) = PlottedLines::of(plot, summary, earlier) else { return Vec::new() };
    let axis = TimeAxis::between(width - RIGHT_MARGIN, LEFT_MARGIN, 0.0, summary.duration);
    let (names, top) = names(plot, summary, &axis);
    let area = Rect::new(axis.left, top, axis.right - axis.left, PLOT_HEIGHT);
    let mut scene = Scene::new("p-chart", width, area.bottom() + AXIS_HEIGHT);
    scene.label = format!("{} over time", display_text(&plot.title, 80));
    let faults = &summary.faults;
    scene.elements = spans::draw_fault_shading("p-incident", &axis, faults, area.y, area.bottom());
    scene.elements.extend(names);
    scene.elements.extend(axis.draw_tick_labels(area.bottom() + 16.0));
    let corner = Point::new(area.x, area.bottom());
    scene.push(Element::line("p-axis", corner, corner.shifted(area.width, 0.0)));
    for (value, y) in [(lines.range.high, area.y + 8.0), (lines.range.low, area.bottom())] {
        let (at, text) = (Point::new(area.x - 7.0, y), format_axis_value(lines.unit, value));
        scene.push(Element::words("p-faint", Face::Small, at, Anchor::End, text));
    }
    scene.elements.extend(traces(plot, &lines, area));
    let frame = |at: &f64| {
        let (mut frame, foot) = (scene.clone(), Point::new(axis.x(*at), area.bottom()));
        frame.push(Element::line("p-cursor", foot.shifted(0.0, -PLOT_HEIGHT - 3.0), foot));
        frame.push(Element::circle("p-live", foot, 3.5));
        frame
    };
    instants.iter().map(frame).collect()
}

/// The chart's name and that of each incident above its window, and the height of their rows.
fn names(plot: &Plot, summary: &Summary, axis: &TimeAxis) -> (Vec<Element>, f64) {
    let rows = (0..MAX_NAME_ROWS).map(|row| CAPTION_HEIGHT - 8.0 + f64::from(row) * LABEL_HEIGHT);
    let mut labels = LabelPlacer::new(&rows.collect::<Vec<_>>(), axis.left, axis.right);
    let title = display_text(&plot.title, 60);
    let mut names = Vec::from_iter(labels.try_place("p-detail", axis.left, &title));
    let incidents: Vec<_> = summary.faults.iter().filter(|fault| fault.is_ever_active()).collect();
    // An only incident's name may give way to the title, because it cannot be taken for another's.
    let title_end = axis.left + Face::Notice.width(&title) + 20.0;
    let min_x = if incidents.len() == 1 { title_end } else { axis.left };
    for fault in incidents {
        let text = display_text(&fault.label, 60);
        let text = Face::Notice.fit(&text, axis.right - axis.left);
        names.extend(labels.try_place("f-text-busy", axis.x(fault.from).max(min_x), &text));
    }
    (names, CAPTION_HEIGHT + labels.used_rows().saturating_sub(1) as f64 * LABEL_HEIGHT)
}

fn traces(plot: &Plot, lines: &PlottedLines, area: Rect) -> Vec<Element> {
    let current = lines.segments(&lines.current, area);
    let mut paths = vec![
        ("p-trace p-baseline p-stroke-1", lines.segments(&lines.earlier, area)),
        ("p-trace p-stroke-1", current.clone()),
    ];
    let mut elements = Vec::new();
    if let Some(bound) = &plot.bound {
        let y = area.y + lines.range.fraction_from_top(bound.value) * area.height;
        let end = Point::new(area.right(), y);
        let width = Face::Small.width(&bound.label);
        let LabelPlace { along, is_below } =
            lines.label_place(bound.value, (width / area.width, LABEL_HEIGHT / area.height));
        let at =
            end.shifted((along - 1.0) * (area.width - width), if is_below { 14.0 } else { -5.0 });
        elements.push(Element::line("p-bound", Point::new(area.x, y), end));
        elements.push(Element::words("p-detail", Face::Small, at, Anchor::End, &*bound.label));
        paths.push(("p-trace p-stroke-7", beyond(&current, y, bound.is_upper)));
    }
    paths.retain(|(_, segments)| !segments.is_empty());
    elements.extend(paths.iter().map(|(class, parts)| Element::path(*class, polyline_path(parts))));
    elements
}

/// The parts of a line that lie above the height `y`, or else below it.
fn beyond(segments: &[Vec<Point>], y: f64, is_above: bool) -> Vec<Vec<Point>> {
    let is_beyond = |point: &Point| if is_above { point.y < y } else { point.y > y };
    let crossing = |from: Point, to: Point| {
        Point::new(from.x + (to.x - from.x) * (y - from.y) / (to.y - from.y), y)
    };
    let mut parts = Vec::new();
    for segment in segments {
        let mut part = Vec::new();
        for (index, point) in segment.iter().enumerate() {
            let last = index.checked_sub(1).map(|last| segment[last]);
            let crossed = last.filter(|last| is_beyond(last) != is_beyond(point));
            part.extend(crossed.map(|last| crossing(last, *point)));
            if is_beyond(point) {
                part.push(*point);
            } else {
                parts.push(std::mem::take(&mut part));
            }
        }
        parts.push(part);
    }
    parts.retain(|part| !part.is_empty());
    parts
}

#[cfg(test)]
mod tests {
    use netsplit_base::summary::Polarity;

    use super::*;

    #[test]
    fn a_line_is_red_from_where_it_crosses_its_bound() {
        let line = [vec![Point::new(0.0, 30.0), Point::new(10.0, 10.0), Point::new(20.0, 30.0)]];
        assert_eq!(polyline_path(&beyond(&line, 20.0, true)), "M5 20L10 10L15 20");
        assert_eq!(polyline_path(&beyond(&line, 20.0, false)), "M0 30L5 20M15 20L20 30");
    }

    fn place(values: [f64; 5], bound: f64) -> LabelPlace {
        let current: Series = [0.0, 0.25, 0.5, 0.75, 1.0].into_iter().zip(values).collect();
        let range =
            ValueRange::covering(Unit::Count, Polarity::Lower, [&current, &vec![(0.0, 10.0)]]);
        let lines = PlottedLines { unit: Unit::Count, current, earlier: Series::new(), range };
        lines.label_place(bound, (0.2, 0.3))
    }

    #[test]
    fn the_label_of_a_bound_avoids_the_line() {
        assert_eq!(place([0.0; 5], 5.0), LabelPlace { along: 1.0, is_below: false });
        assert_eq!(place([6.0; 5], 5.0), LabelPlace { along: 1.0, is_below: true });
        assert_eq!(place([0.0; 5], 10.0), LabelPlace { along: 1.0, is_below: true });
        let along = |values| (100.0 * place(values, 5.0).along).round() as u32;
        assert_eq!(along([0.0, 0.0, 0.0, 10.0, 0.0]), 0);
        assert_eq!(along([10.0, 0.0, 0.0, 0.0, 10.0]), 65);
    }
}
