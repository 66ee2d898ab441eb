//! Draws each message as a slanted line from its send event to its receive event.

use netsplit_analysis::views::{CausalRelation, DeliveryStatus, MessageArrow};
use netsplit_base::sort;
use netsplit_engine::vocabulary::MessageKind;

use super::Painter;
use crate::geometry::Point;
use crate::number::print;
use crate::scene::Element;

/// Length of an arrow head.
const ARROWHEAD_LENGTH: f64 = 7.0;
/// The length of the short line drawn for a message that was dropped at the sender.
const STUB_LENGTH: f64 = 15.0;
/// Distance from the receiver's line at which a lost message ends.
const LOST_GAP: f64 = 9.0;

/// The class that gives a kind of message its colour.
pub(super) fn color_class(kind: MessageKind) -> &'static str {
    match kind {
        MessageKind::Read => "p-way-read",
        MessageKind::Write => "p-way-write",
        MessageKind::Success => "p-way-success",
        MessageKind::Failure => "p-way-failure",
        MessageKind::Heartbeat => "p-way-quiet",
        MessageKind::Granted => "p-way-vote",
        _ => "p-way-peer",
    }
}

impl Painter<'_> {
    /// Draws all messages, with those related to the selection in front.
    pub(super) fn draw_messages(&self) -> Vec<Element> {
        let mut messages: Vec<&MessageArrow> = self.diagram.messages.iter().collect();
        sort::by_key(&mut messages, |message| message.tie as u8);
        messages.into_iter().filter_map(|message| self.draw_message(message)).collect()
    }

    fn draw_message(&self, message: &MessageArrow) -> Option<Element> {
        let start = self.event_position(message.from, message.sent)?;
        let end = match message.fate {
            DeliveryStatus::Received { at } | DeliveryStatus::Flying { until: at } => {
                self.event_position(message.to, at)?
            }
            DeliveryStatus::Lost { at } if at > message.sent => {
                let end = self.event_position(message.to, at)?;
                let length = start.distance(end).max(1.0);
                start.towards(end, 1.0 - (LOST_GAP / length).min(0.5))
            }
            DeliveryStatus::Lost { .. } => {
                let is_downward = self.lifelines.y(message.to)? > start.y;
                start.shifted(
                    STUB_LENGTH * 0.5,
                    if is_downward { STUB_LENGTH } else { -STUB_LENGTH },
                )
            }
        };
        let (from, to) = self.clip_to_plot(start, end)?;
        let dash_class = match message.fate {
            DeliveryStatus::Flying { .. } => " p-way-open",
            DeliveryStatus::Received { .. } | DeliveryStatus::Lost { .. } => "",
        };
        let line_class = format!("p-way {}{dash_class}", color_class(message.kind));
        let mut children =
            vec![Element::line("p-reach", from, to), Element::line(line_class, from, to)];
        if (to.x - end.x).abs() < 0.5 {
            children.extend(end_marker(message, start, end));
        }
        let is_evidence =
            message.request.is_some_and(|request| self.evidence_requests.contains(&request));
        Some(self.selectable_group(
            "p-sent",
            message.number,
            if is_evidence { CausalRelation::Past } else { message.tie },
            &message.says,
            children,
        ))
    }

    /// The part of a line that is within the plot.
    fn clip_to_plot(&self, start: Point, end: Point) -> Option<(Point, Point)> {
        let (left, right) = (self.plot.x, self.plot.right());
        let dx = end.x - start.x;
        if end.x < left || start.x > right {
            return None;
        }
        let fraction_at = |x: f64| {
            if dx > 0.0 { ((x - start.x) / dx).clamp(0.0, 1.0) } else { 0.0 }
        };
        let from = if start.x < left { start.towards(end, fraction_at(left)) } else { start };
        let to = if end.x > right { start.towards(end, fraction_at(right)) } else { end };
        Some((from, to))
    }
}

/// The marker at the end of a message: an arrowhead if it was delivered, or a cross if it was lost.
fn end_marker(message: &MessageArrow, start: Point, end: Point) -> Option<Element> {
    match message.fate {
        DeliveryStatus::Received { .. } => Some(arrow_head(color_class(message.kind), start, end)),
        DeliveryStatus::Lost { .. } => Some(lost_marker(end)),
        DeliveryStatus::Flying { .. } => None,
    }
}

fn arrow_head(class: &'static str, start: Point, end: Point) -> Element {
    let length = start.distance(end).max(1e-6);
    let (dx, dy) = ((end.x - start.x) / length, (end.y - start.y) / length);
    let base = end.shifted(-dx * ARROWHEAD_LENGTH, -dy * ARROWHEAD_LENGTH);
    let (left, right) = (base.shifted(-dy * 3.2, dx * 3.2), base.shifted(dy * 3.2, -dx * 3.2));
    let data = format!(
        "M{} {}L{} {}L{} {}Z",
        print(end.x),
        print(end.y),
        print(left.x),
        print(left.y),
        print(right.x),
        print(right.y)
    );
    Element::path(format!("p-tip {class}"), data)
}

fn lost_marker(at: Point) -> Element {
    let (x, y) = (print(at.x - 3.5), print(at.y - 3.5));
    Element::path("p-break", format!("M{x} {y}l7 7m0 -7l-7 7"))
}
