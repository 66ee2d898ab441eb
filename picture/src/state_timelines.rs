//! Rows of states over time, such as leadership or a circuit breaker's state, on the charts' time axis.

use netsplit_base::panel::{StateTimeline, StateTimelineRow, StateTimelineSpan, Tone};
use netsplit_base::summary::FaultSpan;

use crate::geometry::{Point, Rect};
use crate::scene::{Anchor, Element, Scene};
use crate::spans;
use crate::time_axis::{LEFT, TimeAxis};
use crate::typography::{Face, display_text, name};

/// Height of a row.
const ROW_HEIGHT: f64 = 20.0;
/// Height of a span.
const SPAN_HEIGHT: f64 = 14.0;
/// Space beside a label.
const LABEL_PADDING: f64 = 10.0;
/// Space below the rows for the axis labels.
const AXIS_HEIGHT: f64 = 18.0;

/// Draws a state timeline: rows of coloured intervals that show states over time. The height depends on the number of rows.
pub fn draw(
    state_timelines: &StateTimeline,
    width: f64,
    duration: f64,
    faults: &[FaultSpan],
    cursor: Option<f64>,
) -> Scene {
    let axis = TimeAxis::between(width, label_column_width(state_timelines, width), 0.0, duration);
    let bottom = state_timelines.rows.len() as f64 * ROW_HEIGHT + 2.0;
    let mut scene = Scene::new("p-states", width, bottom + AXIS_HEIGHT);
    scene.label = format!("{} over time", display_text(&state_timelines.title, 80));
    scene.elements.extend(spans::draw_fault_shading("p-span", &axis, faults, 0.0, bottom));
    for (index, row) in state_timelines.rows.iter().enumerate() {
        let top = index as f64 * ROW_HEIGHT;
        scene.elements.push(row_label(row, &axis, top));
        scene.elements.extend(row.spans.iter().map(|span| state_bar(span, &axis, top)));
        scene.elements.extend(row.spans.iter().filter_map(|span| state_label(span, &axis, top)));
    }
    let ends = (Point::new(axis.left, bottom), Point::new(axis.right, bottom));
    scene.push(Element::line("p-axis", ends.0, ends.1));
    scene.elements.extend(axis.draw_tick_labels(bottom + 14.0));
    let is_within_run = |at: &f64| (0.0..=duration).contains(at);
    if let Some(at) = cursor.filter(is_within_run) {
        let x = axis.x(at);
        let line = Element::line("p-cursor", Point::new(x, 0.0), Point::new(x, bottom));
        scene.push(line.keyed("cursor"));
    }
    scene
}

/// The width of the label column. It is the same for all state timelines, unless that would truncate labels on a phone.
fn label_column_width(state_timelines: &StateTimeline, width: f64) -> f64 {
    let labels = state_timelines.rows.iter().map(|row| &row.label);
    let label_widths = labels.map(|label| Face::Small.width(&name(label)) + LABEL_PADDING);
    let default_width = (width * 0.16).clamp(LEFT, 132.0);
    label_widths.fold(default_width, f64::max).min(default_width.max(width * 0.3))
}

fn row_label(row: &StateTimelineRow, axis: &TimeAxis, top: f64) -> Element {
    let text = Face::Small.fit(&name(&row.label), axis.left - LABEL_PADDING).into_owned();
    let at = Point::new(axis.left - 7.0, top + ROW_HEIGHT / 2.0 + 4.0);
    Element::words("p-live", Face::Small, at, Anchor::End, text)
}

fn span_rect(span: &StateTimelineSpan, axis: &TimeAxis, top: f64) -> Rect {
    let (from, to) = (axis.x(span.from), axis.x(span.to));
    Rect::new(from, top + (ROW_HEIGHT - SPAN_HEIGHT) / 2.0, (to - from).max(1.5), SPAN_HEIGHT)
}

fn state_bar(span: &StateTimelineSpan, axis: &TimeAxis, top: f64) -> Element {
    let description = display_text(&span.says, 80);
    let title = format!("{description}, from {:.2} s to {:.2} s", span.from, span.to);
    Element::rect(tone_class(span.tone), span_rect(span, axis, top), 2.0).titled(title)
}

/// The state's label, if it fits in the span.
fn state_label(span: &StateTimelineSpan, axis: &TimeAxis, top: f64) -> Option<Element> {
    let span_rect = span_rect(span, axis, top);
    let text = display_text(&span.says, 60);
    let fits = Face::Small.width(&text) + 8.0 <= span_rect.width;
    let at = Point::new(span_rect.x + 4.0, span_rect.center().y + 3.9);
    fits.then(|| Element::words("p-live", Face::Small, at, Anchor::Start, text))
}

fn tone_class(tone: Tone) -> &'static str {
    match tone {
        Tone::Plain => "p-state",
        Tone::Good => "p-state-good",
        Tone::Busy => "p-state-busy",
        Tone::Bad => "p-state-bad",
    }
}
