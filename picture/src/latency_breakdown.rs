//! The latency breakdown: stacked bars that compare slow and typical requests, and a waterfall of one request.
//!
//! Components are numbered and rows are labelled, so the picture does not rely on colour.

use netsplit_analysis::views::{
    Group, LatencyBreakdown, LatencyComponent, Waterfall, WaterfallSpan,
};
use netsplit_base::panel::Tone;
use netsplit_base::unit::Unit;
use netsplit_replay::figures::request::Lane;

use crate::geometry::{Point, Rect};
use crate::typography::{Face, display_text};

use crate::scene::{Anchor, Element, Scene};
use crate::time_axis::TimeAxis;
use crate::waterfall::{RowPainter, component_class};

/// Space on the left and on the right.
const SIDE_MARGIN: f64 = 16.0;
/// Height of a bar.
const BAR_HEIGHT: f64 = 20.0;
/// Height of a row.
const ROW_HEIGHT: f64 = 20.0;
/// Width of a column of numbers.
const NUMBER_WIDTH: f64 = 62.0;

/// Draws the latency of slow and typical requests as stacked bars on one scale, with numbered components.
pub fn bars(why: &LatencyBreakdown, width: f64) -> Scene {
    let rows = 3.0 + why.parts.len() as f64;
    let top = 2.0 * (ROW_HEIGHT + BAR_HEIGHT + 6.0);
    let mut scene = Scene::new("p-why", width, top + rows * ROW_HEIGHT + 4.0);
    scene.label =
        format!("{} {}", why.says, why.parts.iter().map(describe_part).collect::<String>());
    let scale = (width - 2.0 * SIDE_MARGIN).max(1.0) / why.slow.mean.max(why.usual.mean).max(1e-9);
    let slow_time = |part: &LatencyComponent| part.slow;
    let typical_time = |part: &LatencyComponent| part.usual;
    let groups = [
        ("Slowest 1 %", &why.slow, slow_time as fn(&LatencyComponent) -> f64),
        ("Usual", &why.usual, typical_time),
    ];
    for (index, (name, group, time)) in groups.into_iter().enumerate() {
        let y = index as f64 * (ROW_HEIGHT + BAR_HEIGHT + 6.0);
        let at = Point::new(SIDE_MARGIN, y + 14.0);
        let text = Face::Small.fit(&heading(name, group), width - 2.0 * SIDE_MARGIN).into_owned();
        scene.push(Element::words("p-live", Face::Small, at, Anchor::Start, text));
        scene.elements.extend(draw_stacked_bar(why, time, scale, y + ROW_HEIGHT));
    }
    scene.elements.extend(draw_legend(why, width, top + ROW_HEIGHT));
    scene
}

fn heading(name: &str, group: &Group) -> String {
    let mean = Unit::Seconds.print(group.mean);
    let requests = Unit::Count.print(f64::from(group.requests));
    format!("{name}: mean {mean}, n = {requests}")
}

fn describe_part(part: &LatencyComponent) -> String {
    let [slow, usual] = [part.slow, part.usual].map(|seconds| Unit::Seconds.print(seconds));
    format!("{}: {slow}, typically {usual}. ", part.says)
}

/// The stacked bar of one group. Components are numbered where there is room.
fn draw_stacked_bar(
    why: &LatencyBreakdown,
    time: fn(&LatencyComponent) -> f64,
    scale: f64,
    top: f64,
) -> Vec<Element> {
    let mut x = SIDE_MARGIN;
    let mut elements = Vec::new();
    for (index, part) in why.parts.iter().enumerate() {
        let width = time(part) * scale;
        let rect = Rect::new(x, top, (width - 1.0).max(0.5), BAR_HEIGHT);
        x += width;
        if width > 0.0 {
            let title =
                format!("{}, {}", display_text(&part.says, 80), Unit::Seconds.print(time(part)));
            elements.push(Element::rect(component_class(part.spent), rect, 0.0).titled(title));
        }
        let number = (index + 1).to_string();
        if width >= Face::Small.width(&number) + 12.0 {
            elements.extend(number_badge(rect.center(), number));
        }
    }
    elements
}

/// A number on a contrasting background.
fn number_badge(center: Point, number: String) -> [Element; 2] {
    let text =
        Element::words("p-live", Face::Small, center.shifted(0.0, 4.0), Anchor::Middle, number);
    [Element::rect("p-ground", Rect::around(center, 14.0, 14.0), 3.0), text]
}

/// Below this width, the legend omits the difference column to leave room for labels.
const MIN_FULL_LEGEND_WIDTH: f64 = 480.0;

/// Lists each latency component with its mean in both groups and their difference.
fn draw_legend(why: &LatencyBreakdown, width: f64, top: f64) -> Vec<Element> {
    let shown_columns = if width < MIN_FULL_LEGEND_WIDTH { 2.0 } else { 3.0 };
    let column_numbers = [1.0, 2.0, 3.0].into_iter();
    let column_numbers = column_numbers.take_while(move |column| *column <= shown_columns);
    let columns = column_numbers
        .map(move |column| width - SIDE_MARGIN - (shown_columns - column) * NUMBER_WIDTH);
    let draw_row = |base: f64, cells: [String; 3]| {
        let cell = move |(x, text): (f64, String)| {
            Element::words("p-live", Face::Small, Point::new(x, base), Anchor::End, text)
        };
        columns.clone().zip(cells).map(cell)
    };
    let mut elements: Vec<Element> =
        draw_row(top, ["slow", "usual", "longer"].map(str::to_owned)).collect();
    let label_width = width - 2.0 * SIDE_MARGIN - shown_columns * NUMBER_WIDTH - 10.0;
    for (index, part) in why.parts.iter().enumerate() {
        let baseline = top + (index as f64 + 1.0) * ROW_HEIGHT;
        let at = Point::new(SIDE_MARGIN, baseline);
        elements.push(Element::rect(
            component_class(part.spent),
            Rect::new(at.x, baseline - 10.0, 4.0, 12.0),
            0.0,
        ));
        let label = format!("{} {}", index + 1, display_text(&part.says, 80));
        let fitted_label = Face::Small.fit(&label, label_width).into_owned();
        let label_at = at.shifted(10.0, 0.0);
        elements.push(
            Element::words("p-live", Face::Small, label_at, Anchor::Start, fitted_label)
                .titled(label),
        );
        elements.extend(draw_row(baseline, latency_cells(part.slow, part.usual)));
    }
    let baseline = top + (why.parts.len() as f64 + 1.0) * ROW_HEIGHT;
    let (left, right) = (
        Point::new(SIDE_MARGIN, baseline - 14.0),
        Point::new(width - SIDE_MARGIN, baseline - 14.0),
    );
    elements.push(Element::line("p-axis", left, right));
    let at = Point::new(SIDE_MARGIN + 10.0, baseline);
    elements.push(Element::words("p-live", Face::Small, at, Anchor::Start, "Latency"));
    elements.extend(draw_row(baseline, latency_cells(why.slow.mean, why.usual.mean)));
    elements
}

fn latency_cells(slow: f64, usual: f64) -> [String; 3] {
    [slow, usual, slow - usual].map(|seconds| Unit::Seconds.print(seconds))
}

/// Draws a request as a waterfall: a row for each attempt, with its waits in the rows below.
pub fn waterfall(request: &Waterfall, width: f64) -> Scene {
    let height = request.rows.len() as f64 * ROW_HEIGHT;
    let left = (width * 0.36).clamp(140.0, 250.0);
    // Background calls, and work for a caller that has given up, may outlast the request.
    let ends = request.rows.iter().map(|row| row.to.unwrap_or(row.from));
    let axis = TimeAxis::between(width, left, request.from, ends.fold(request.to, f64::max));
    let mut scene = Scene::new("p-waterfall", width, height + 24.0);
    scene.label = display_text(&request.says, 240);
    for (seconds, _) in axis.ticks() {
        let x = axis.x(seconds);
        scene.push(Element::line("p-grid", Point::new(x, 0.0), Point::new(x, height)));
    }
    scene.elements.extend(axis.draw_tick_labels(height + 16.0));
    let row_painter = RowPainter { left: SIDE_MARGIN, axis };
    for (index, row) in request.rows.iter().enumerate() {
        scene.elements.extend(row_painter.draw(
            &lane_for_row(row, axis.to()),
            index as f64 * ROW_HEIGHT,
            ROW_HEIGHT,
        ));
    }
    scene
}

/// Converts a row to a waterfall lane. An unfinished row extends to `end`.
fn lane_for_row(row: &WaterfallSpan, end: f64) -> Lane {
    let mut lane = Lane::default();
    (lane.depth, lane.from, lane.to) = (row.depth, row.from, row.to.unwrap_or(end));
    lane.label.clone_from(&row.says);
    lane.segments.extend(row.spent.map(|spent| (lane.from, lane.to, spent)));
    let duration = row.lasts().map(|seconds| Unit::Seconds.print(seconds));
    lane.text = duration.unwrap_or_else(|| "unfinished".to_owned());
    if row.tone == Tone::Bad {
        lane.text = format!("{}, {}", lane.text, row.outcome);
        lane.tone = Tone::Bad;
    }
    lane
}

#[cfg(test)]
mod tests {
    use netsplit_replay::figures::request::latency_category::LatencyCategory;

    use super::*;

    fn queue_component(slow: f64, usual: f64) -> LatencyComponent {
        LatencyComponent {
            spent: LatencyCategory::Queue,
            says: "waiting for a slot at db".to_owned(),
            slow,
            usual,
        }
    }

    fn group(mean: f64) -> Group {
        Group { requests: 10, from: mean, mean }
    }

    #[test]
    fn bars_are_as_long_as_latencies() {
        let why = LatencyBreakdown {
            slow: group(0.4),
            usual: group(0.1),
            parts: vec![queue_component(0.3, 0.05), queue_component(0.1, 0.05)],
            ..LatencyBreakdown::default()
        };
        let length = |time: fn(&LatencyComponent) -> f64| {
            let scale = 1000.0;
            let bars = draw_stacked_bar(&why, time, scale, 0.0);
            let rects = bars.iter().filter(|element| element.title.is_some());
            let widths = rects.filter_map(|element| match &element.shape {
                crate::scene::Shape::Rect { rect, .. } => Some(rect.width + 1.0),
                _ => None,
            });
            widths.sum::<f64>()
        };
        assert!((length(|part| part.slow) - 400.0).abs() < 1e-6);
        assert!((length(|part| part.usual) - 100.0).abs() < 1e-6);
    }
}
