//! Markers on the process lines: requests, state machine events and downtime.

use netsplit_analysis::views::{ProcessEvent, StatusSpan};
use netsplit_base::panel::Tone;
use netsplit_base::status::Status;

use super::Painter;
use crate::geometry::{Point, Rect};
use crate::number::print;
use crate::scene::{Anchor, Element};
use crate::typography::{Face, display_text};

/// The height of a downtime bar on a process line.
const STATUS_BAR_HEIGHT: f64 = 16.0;
/// Radius of a marker.
const MARKER_RADIUS: f64 = 4.5;

impl Painter<'_> {
    /// Draws a bar on a process's line for each period in which the process was not up.
    pub(super) fn draw_status_bars(&self) -> Vec<Element> {
        let spans = self.diagram.statuses.iter();
        spans.filter_map(|status| self.draw_status_bar(status)).flatten().collect()
    }

    fn draw_status_bar(&self, status: &StatusSpan) -> Option<Vec<Element>> {
        let y = self.lifelines.y(status.process)?;
        let (from, to) = (self.axis.x(status.from), self.axis.x(status.to));
        if self.axis.x_unclamped(status.to) < self.axis.left
            || self.axis.x_unclamped(status.from) > self.axis.right
        {
            return None;
        }
        let rect =
            Rect::new(from, y - STATUS_BAR_HEIGHT / 2.0, (to - from).max(2.0), STATUS_BAR_HEIGHT);
        let class = match status.status {
            Status::Paused => "p-out-paused",
            _ => "p-out",
        };
        let word = status.status.word();
        let title = format!("{word}, from {:.3} s to {:.3} s", status.from, status.to);
        let mut elements = vec![Element::rect(class, rect, 2.0).titled(title)];
        if Face::Small.width(word) + 10.0 <= rect.width {
            let at = Point::new(rect.x + 5.0, y + 3.9);
            let text = display_text(word, 20);
            elements.push(Element::words("p-live", Face::Small, at, Anchor::Start, text));
        }
        Some(elements)
    }

    /// The event markers. State machine events are labelled where there is room.
    pub(super) fn draw_event_markers(&self) -> Vec<Element> {
        let mut occupied_ranges: Vec<(f64, f64, f64)> = Vec::new();
        let mut elements = Vec::new();
        for event in &self.diagram.events {
            let Some(at) = self.event_position(event.process, event.at) else {
                continue;
            };
            if !(self.plot.x - 0.5..=self.plot.right() + 0.5).contains(&at.x) {
                continue;
            }
            let mut children = vec![Element::circle("p-touch", at, 11.0), event_marker(event, at)];
            if event.tone == Tone::Busy {
                children.extend(self.event_label(event, at, &mut occupied_ranges));
            }
            elements.push(self.selectable_group(
                "p-event",
                event.number,
                event.tie,
                &event.says,
                children,
            ));
        }
        elements
    }

    fn event_label(
        &self,
        event: &ProcessEvent,
        at: Point,
        occupied_ranges: &mut Vec<(f64, f64, f64)>,
    ) -> Option<Element> {
        let text = display_text(&event.says, 40);
        let width = Face::Notice.width(&text);
        let start = (at.x + 6.0).min(self.plot.right() - width);
        let is_free = occupied_ranges
            .iter()
            .all(|(y, from, to)| *y != at.y || start > to + 6.0 || start + width + 6.0 < *from);
        if !is_free || start < self.plot.x {
            return None;
        }
        occupied_ranges.push((at.y, start, start + width));
        let baseline = Point::new(start, at.y - 7.0);
        Some(Element::words("p-over", Face::Notice, baseline, Anchor::Start, text))
    }
}

fn event_marker(event: &ProcessEvent, at: Point) -> Element {
    match event.tone {
        Tone::Plain => Element::circle("p-began", at, MARKER_RADIUS - 1.0),
        Tone::Good => Element::circle("p-ended", at, MARKER_RADIUS - 1.0),
        Tone::Busy => {
            let x = print(at.x);
            let y = print(at.y - 6.5);
            let first_edge = "4.5 6.5";
            Element::path("p-did", format!("M{x} {y}l{first_edge}l-4.5 6.5l-4.5 -6.5Z"))
        }
        Tone::Bad => {
            let (x, y) = (print(at.x - MARKER_RADIUS + 0.5), print(at.y - MARKER_RADIUS + 0.5));
            Element::path("p-went-wrong", format!("M{x} {y}h8v8h-8Z"))
        }
    }
}
