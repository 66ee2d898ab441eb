//! Messages in flight: they travel along the curve of their call, requests on one side and responses on the other.

use netsplit_base::frame::Flight;
use netsplit_base::sort;
use netsplit_base::topology::LinkShape;

use super::{View, ring, words};
use crate::geometry::Point;
use crate::layout::Direction;
use crate::lettering::Face;
use crate::number::print;
use crate::scene::{Anchor, Element};

/// Maximum number of messages to draw.
const MAX_MESSAGES: usize = 150;
/// The sideways offset of messages from their curve, in pixels.
const LANE_OFFSET: f64 = 4.0;

/// Draws the messages in flight.
pub(super) fn draw_messages(view: &View<'_>) -> Vec<Element> {
    sampled_messages(view).into_iter().filter_map(|flight| draw_message(view, flight)).collect()
}

/// A note that says how many messages are drawn; `None` if all of them are.
pub(super) fn sampling_note(view: &View<'_>) -> Option<Element> {
    let total = view.frame.messages.len();
    let text = format!("{MAX_MESSAGES} of {total} messages drawn");
    let at = Point::new(view.layout.width - 10.0, view.layout.height - 5.0);
    (total > MAX_MESSAGES).then(|| {
        Element::words("p-faint", Face::Detail, at, Anchor::End, text)
            .keyed("thinning")
            .titled("The diagram shows the messages of only a sample of requests, chosen regardless of success or failure.")
    })
}

/// The messages to draw. Above the limit, they are sampled independently of their outcome.
fn sampled_messages<'a>(view: &View<'a>) -> Vec<&'a Flight> {
    let mut flights: Vec<&Flight> = view.frame.messages.iter().collect();
    if flights.len() > MAX_MESSAGES {
        sort::by_key(&mut flights, |flight| (sampling_hash(flight), flight.attempt, flight.link));
        flights.truncate(MAX_MESSAGES);
    }
    flights
}

/// A `SplitMix64` hash that is equal for all messages of a request.
fn sampling_hash(flight: &Flight) -> u64 {
    let mut z = u64::from(flight.request).wrapping_add(0x9e37_79b9_7f4a_7c15);
    z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    z ^ (z >> 31)
}

fn draw_message(view: &View<'_>, flight: &Flight) -> Option<Element> {
    let link = view.topology.links.get(flight.link as usize)?;
    let at = message_position(view, link, words::clamp_ratio(flight.progress))?;
    let is_retry = flight.attempt > 1 && matches!(flight.kind.as_str(), "read" | "write" | "event");
    let shape = message_marker(if is_retry { "retry" } else { &flight.kind }, at);
    let key = format!("m{}-{}-{}-{}", flight.request, flight.attempt, flight.link, flight.kind);
    Some(shape.keyed(key).titled(words::describe_message(view.topology, flight)))
}

/// The marker for a message of the given kind.
pub(super) fn message_marker(kind: &str, at: Point) -> Element {
    match kind {
        "read" => Element::circle("p-message p-read", at, 3.6),
        "success" | "acted" | "compensated" => Element::circle("p-message p-success", at, 3.2),
        "failure" | "refused" => Element::path("p-message p-failure", diamond_path(at, 5.0)),
        "retry" => Element::path("p-message p-retry", retry_shape(at, 5.5)),
        "heartbeat" => Element::circle("p-message p-quiet", at, 2.4),
        "vote" => Element::circle("p-message p-vote", at, 3.6),
        _ => Element::circle("p-message p-write", at, 3.6),
    }
}

/// The position of a message beside its call's curve. Responses travel in the reverse direction.
fn message_position(view: &View<'_>, link: &LinkShape, progress: f64) -> Option<Point> {
    let Some(wire) = view.layout.wires.get(link.route as usize)? else {
        return ring::place(view, link, progress);
    };
    let route = view.topology.routes.get(link.route as usize)?;
    let sender = view.topology.processes.get(link.from as usize)?;
    let lane = match view.layout.direction {
        Direction::Across => LANE_OFFSET,
        Direction::Down => -LANE_OFFSET,
    };
    let is_forward = sender.node == route.from;
    let (fraction, offset) = if is_forward { (progress, -lane) } else { (1.0 - progress, lane) };
    Some(wire.curve.offset_point_at(fraction, offset))
}

/// The path of the triangle that stands for a retry or a hedge.
pub(crate) fn retry_shape(at: Point, radius: f64) -> String {
    let [x, top, half, height, base] =
        [at.x, at.y - radius, radius, 1.7 * radius, 2.0 * radius].map(print);
    format!("M{x} {top}l{half} {height}h-{base}Z")
}

fn diamond_path(at: Point, radius: f64) -> String {
    let (x, y) = (at.x, at.y);
    format!(
        "M{} {}L{} {}L{} {}L{} {}Z",
        print(x),
        print(y - radius),
        print(x + radius),
        print(y),
        print(x),
        print(y + radius),
        print(x - radius),
        print(y)
    )
}
