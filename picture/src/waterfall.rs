//! The rows of a waterfall, for the latency breakdown.

use netsplit_base::panel::Tone;
use netsplit_replay::figures::request::Lane;
use netsplit_replay::figures::request::latency_category::LatencyCategory;

use crate::geometry::{Point, Rect};
use crate::scene::{Anchor, Element};
use crate::time_axis::{RIGHT, TimeAxis};
use crate::typography::{Face, display_text};

/// The minimum height of a row.
pub(crate) const MIN_ROW_HEIGHT: f64 = 14.0;
/// Indentation of a nested row.
const INDENT: f64 = 6.0;
/// Width of the narrowest bar.
const MIN_BAR_WIDTH: f64 = 1.5;
/// Space between a bar and its text.
const TEXT_GAP: f64 = 7.0;
/// The maximum number of characters shown for a row's label or text.
const TEXT_LIMIT: usize = 80;

/// Lays out rows: labels from `left` to the axis, then bars.
pub(crate) struct RowPainter {
    pub(crate) left: f64,
    pub(crate) axis: TimeAxis,
}

fn indent(lane: &Lane) -> f64 {
    f64::from(lane.depth.min(6)) * INDENT
}

/// The width that the label of a row needs.
pub(crate) fn label_width(lane: &Lane) -> f64 {
    indent(lane) + Face::Small.width(&display_text(&lane.label, TEXT_LIMIT)) + TEXT_GAP + 1.0
}

/// The end of a row or of its last segment, in seconds.
pub(crate) fn end_time(lane: &Lane) -> f64 {
    lane.segments.iter().map(|&(_, end, _)| end).fold(lane.to, f64::max)
}

impl RowPainter {
    fn right(&self) -> f64 {
        self.axis.right + RIGHT - 2.0
    }

    /// The x coordinate and anchor of a row's text beside its bar; `None` if it fits on neither side.
    fn text_position(&self, lane: &Lane) -> Option<(f64, Anchor)> {
        let width = Face::Small.width(&display_text(&lane.text, TEXT_LIMIT));
        let (before, after) =
            (self.axis.x(lane.from) - TEXT_GAP, self.axis.x(end_time(lane)) + TEXT_GAP);
        if after + width <= self.right() {
            return Some((after, Anchor::Start));
        }
        (before - width >= self.axis.left.min(self.left + label_width(lane)))
            .then_some((before, Anchor::End))
    }

    pub(crate) fn draw(&self, lane: &Lane, top: f64, height: f64) -> Vec<Element> {
        let middle = top + height / 2.0;
        let text = display_text(&lane.text, TEXT_LIMIT);
        let thickness = if lane.calls.is_empty() { 10.0 } else { height };
        let min_text_x = self.axis.left.min(self.left + label_width(lane));
        let fitted_text = Face::Small.fit(&text, self.right() - min_text_x);
        let (at, anchor, band) = if let Some((x, anchor)) = self.text_position(lane) {
            let thickness = thickness.min(height - 2.0);
            (Point::new(x, middle + 4.0), anchor, (middle - thickness / 2.0, thickness))
        } else {
            let thickness = thickness.min(height - MIN_ROW_HEIGHT);
            let x = self.axis.x(lane.from).min(self.right() - Face::Small.width(&fitted_text));
            let y = middle - thickness / 2.0 + 6.0;
            (Point::new(x, y - 3.5), Anchor::Start, (y, thickness))
        };
        let class = match lane.tone {
            Tone::Plain => "",
            Tone::Good => "f-text-good",
            Tone::Busy => "f-text-busy",
            Tone::Bad => "f-text-bad",
        };
        let mut elements = self.draw_bars(lane, band);
        elements.push(Element::words(class, Face::Small, at, anchor, fitted_text));
        if !lane.label.is_empty() {
            let at = Point::new(self.left + indent(lane), middle + 4.0);
            let label = display_text(&lane.label, TEXT_LIMIT);
            let label = Face::Small.fit(&label, self.axis.left - at.x - TEXT_GAP);
            elements.push(Element::words("p-live", Face::Small, at, Anchor::Start, label));
        }
        elements
    }

    fn draw_bars(&self, lane: &Lane, (top, height): (f64, f64)) -> Vec<Element> {
        let rect = |from: f64, to: f64, top: f64, height: f64| {
            let x = self.axis.x(from);
            Rect::new(x, top, (self.axis.x(to) - x).max(MIN_BAR_WIDTH), height)
        };
        let full_bar = rect(lane.from, lane.to, top, height);
        let title = format!("{}: from {:.6} s", display_text(&lane.text, TEXT_LIMIT), lane.from);
        if self.is_point(lane) {
            let class = match lane.tone {
                Tone::Plain => "f-solid f-plain",
                Tone::Good => "f-solid f-good",
                Tone::Busy => "f-solid f-busy",
                Tone::Bad => "f-solid f-bad",
            };
            return vec![Element::circle(class, full_bar.center(), 3.5).titled(title)];
        }
        let mut elements = vec![Element::rect("p-bar-up", full_bar, 0.0).titled(title)];
        for &(from, to, spent) in lane.segments.iter().filter(|segment| self.is_visible(segment)) {
            elements.push(Element::rect(component_class(spent), rect(from, to, top, height), 0.0));
        }
        let call_spacing = height / lane.calls.len() as f64;
        let strand_height = (call_spacing * 0.6).max(1.0);
        for (index, segments) in lane.calls.iter().enumerate() {
            let visible_segments =
                segments.iter().skip(1).filter(|segment| self.is_visible(segment));
            for &(from, to, spent) in segments.iter().take(1).chain(visible_segments) {
                let bar = rect(from, to, top + index as f64 * call_spacing, strand_height);
                elements.push(Element::rect(component_class(spent), bar, 0.0));
            }
        }
        if lane.tone == Tone::Bad {
            elements.push(Element::rect("f-line f-bad", full_bar, 0.0));
        }
        // Mark the point at which the caller stopped waiting while the callee kept working.
        if self.axis.x(end_time(lane)) > full_bar.right() + MIN_BAR_WIDTH {
            let mark = Rect::new(full_bar.right() - 1.0, top - 2.0, 2.5, height + 4.0);
            elements.push(Element::rect("p-failure", mark, 0.0));
        }
        elements
    }

    pub(crate) fn is_point(&self, lane: &Lane) -> bool {
        self.axis.x(end_time(lane)) - self.axis.x(lane.from) < 3.0
    }

    pub(crate) fn is_visible(&self, &(from, to, _): &(f64, f64, LatencyCategory)) -> bool {
        self.axis.x(to) - self.axis.x(from) >= 0.5
    }
}

/// The CSS class of a latency component.
pub(crate) fn component_class(spent: LatencyCategory) -> &'static str {
    match spent {
        LatencyCategory::Queue => "p-fill-2",
        LatencyCategory::Work => "p-fill-1",
        LatencyCategory::Inside => "p-fill-4",
        LatencyCategory::Travel => "p-fill-5",
        LatencyCategory::Gate => "p-fill-6",
        LatencyCategory::Backoff => "p-traffic",
        LatencyCategory::InVain => "p-failure",
        LatencyCategory::Standstill => "p-out-paused",
        LatencyCategory::Rest => "f-solid f-5",
    }
}
