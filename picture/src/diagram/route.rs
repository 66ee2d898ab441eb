//! Draws calls as labelled curves. Thickness shows the request rate, and markers show failures and network partitions.

use netsplit_base::frame::RouteFrame;
use netsplit_base::panel::Tone;
use netsplit_base::topology::RouteShape;

use super::{SelectablePart, View, impairment, sign, words};
use crate::geometry::{Point, Rect};
use crate::layout::{Tag, Wire};
use crate::lettering::Face;
use crate::number::print;
use crate::scene::{Anchor, Element, Group};

/// Height of a line of text.
const LINE_HEIGHT: f64 = 14.0;

/// The curve of each call.
pub(super) fn draw_routes(view: &View<'_>) -> Vec<Element> {
    drawn_routes(view).map(|(shape, state, wire)| draw_route(view, shape, &state, wire)).collect()
}

/// The label of each call that has room for one.
pub(super) fn draw_labels(view: &View<'_>) -> Vec<Element> {
    if view.layout.is_compact() || !words::has_rates(view.frame) {
        return draw_failure_labels(view);
    }
    let labels = drawn_routes(view).filter_map(|(shape, state, wire)| {
        let rate = (words::format_rate(state.rate), "", Face::Detail);
        let lines = [rate].into_iter().chain(failure_line(&state)).collect();
        Some(draw_label(shape, lines, wire.tag?))
    });
    labels.collect()
}

/// Labels only the calls with failures, a network partition or a tripped breaker, because compact layouts reserve no room for labels. A label that
/// would cover a box or another label is omitted.
fn draw_failure_labels(view: &View<'_>) -> Vec<Element> {
    let canvas = Rect::new(0.0, 0.0, view.layout.width, view.layout.height);
    let mut occupied_rects: Vec<_> = view.layout.boxes.iter().map(|node| node.rect).collect();
    let labels = drawn_routes(view).filter_map(|(shape, state, wire)| {
        let breaker = state.mark.as_ref().filter(|mark| mark.letter != "R");
        let breaker = breaker
            .map(|mark| (format!("breaker {}", sign::badge_text(mark)), "p-bad", Face::Notice));
        let line = breaker.or_else(|| failure_line(&state))?;
        let width = line.2.width(&line.0) + 4.0;
        let mut candidates = [0.0, -12.0, 12.0, -24.0, 24.0].into_iter().flat_map(|dy| {
            [0.5, 0.35, 0.65, 0.2, 0.8].map(|fraction| {
                Rect::around(wire.at(fraction).shifted(0.0, dy), width, LINE_HEIGHT + 2.0)
            })
        });
        let rect = candidates.find(|candidate| {
            canvas.united(*candidate) == canvas
                && !occupied_rects.iter().any(|other| other.overlaps(candidate))
        })?;
        occupied_rects.push(rect);
        let towards = (0.0, 0.0);
        Some(draw_label(shape, vec![line], Tag { rect, towards }))
    });
    labels.collect()
}

/// Each route that has a curve, with its state.
fn drawn_routes<'a>(
    view: &View<'a>,
) -> impl Iterator<Item = (&'a RouteShape, RouteFrame, &'a Wire)> + use<'a> {
    let (frame, layout) = (view.frame, view.layout);
    let routes = view.topology.routes.iter().enumerate();
    routes.filter_map(move |(index, shape)| {
        let wire = layout.wires.get(index)?.as_ref()?;
        let state = frame.routes.get(index).cloned().unwrap_or_default();
        Some((shape, state, wire))
    })
}

fn draw_route(view: &View<'_>, shape: &RouteShape, state: &RouteFrame, wire: &Wire) -> Element {
    let part = SelectablePart {
        class: partition_class(state),
        data_attribute: ("data-call", shape.name.clone()),
        label: words::describe_route(view.topology, shape, state),
        selected: view.marks.is_route_selected(&shape.name),
        is_tab_stop: true,
    };
    let data = wire.curve.path_data();
    let stroke_scale = if view.layout.is_compact() { 0.7 } else { 1.0 };
    let stroke_width = stroke_scale * stroke_width_for_rate(state.rate);
    let mut children = vec![Element::stroke("p-wire", data.clone(), stroke_width)];
    let failure_ratio = words::clamp_ratio(state.failed);
    if failure_ratio > 0.0 {
        let failure_width = (stroke_width * failure_ratio).max(1.2);
        let class = if is_retried(state) { "p-failed is-retried" } else { "p-failed" };
        children.push(Element::stroke(class, data.clone(), failure_width));
    }
    children.push(arrowhead(wire, stroke_width));
    if words::clamp_ratio(state.cut) > 0.0 {
        children.extend(partition_mark(wire));
    }
    children.extend(impairment::draw_first_icon(&state.impairments, wire.at(0.42)));
    // A compact layout has no room for a badge, so the call's label shows the status instead.
    if let Some(mark) = state.mark.as_ref().filter(|_| !view.layout.is_compact()) {
        children.extend(sign::sign(mark, badge_position(wire, sign::badge_width(mark))));
    }
    if view.marks.interactive {
        children.push(Element::path("p-hit", data));
    }
    view.selectable_group(part, children)
}

/// The position of the caller's status badge, near the start of the curve.
fn badge_position(wire: &Wire, width: f64) -> Point {
    let fraction = (12.0 + (width / 2.0 - 8.0) * wire.curve.tangent_at(0.0).x.abs())
        / wire.curve.length().max(1.0);
    wire.at(fraction.min(0.4))
}

fn partition_class(state: &RouteFrame) -> &'static str {
    match words::clamp_ratio(state.cut) {
        c if c >= 1.0 => "p-route is-cut",
        c if c > 0.0 => "p-route is-partly-cut",
        _ => "p-route",
    }
}

/// Width of a curve: it grows with the logarithm of the rate.
fn stroke_width_for_rate(rate: f64) -> f64 {
    let decades = libm::log10(1.0 + words::non_negative(rate));
    (1.5 + 1.2 * decades).min(7.5)
}

/// The arrowhead at the callee.
fn arrowhead(wire: &Wire, stroke_width: f64) -> Element {
    let length = 5.0 + stroke_width / 2.0;
    let direction = wire.curve.tangent_at(1.0);
    let tip = wire.at(1.0);
    let base = tip.shifted(-direction.x * length, -direction.y * length);
    let corner = |side: f64| {
        let half_width = side * length * 0.62;
        base.shifted(-direction.y * half_width, direction.x * half_width)
    };
    let coordinates = |point: Point| format!("{} {}", print(point.x), print(point.y));
    let path_data = format!(
        "M{}L{}L{}Z",
        coordinates(corner(-1.0)),
        coordinates(tip),
        coordinates(corner(1.0))
    );
    Element::path("p-head", path_data)
}

/// Draws the network partition symbol: two strokes across a gap in the middle of a curve.
fn partition_mark(wire: &Wire) -> Vec<Element> {
    // Both strokes use the same tangent, so they stay parallel on a tight bend.
    let (tangent, ends) = (wire.curve.tangent_at(0.5), [-8.0, 8.0]);
    let cross_stroke = |offset: f64| {
        let [a, b] = ends.map(|end| {
            let point = wire.curve.offset_point_at(0.5, end);
            point.shifted(tangent.x * offset, tangent.y * offset)
        });
        Element::line("p-break", a, b)
    };
    let gap = Element::circle("p-gap", wire.at(0.5), 5.0);
    vec![gap, cross_stroke(-3.0), cross_stroke(3.0)]
}

/// True if retries hide the call's failed attempts from the clients.
fn is_retried(state: &RouteFrame) -> bool {
    let mark = state.mark.as_ref();
    mark.is_some_and(|mark| mark.letter == "R" && mark.tone == Tone::Busy)
}

/// One line of a call's label: its text, CSS class and font.
type LabelLine = (String, &'static str, Face);

/// The line about a network partition or failures, if there are any.
fn failure_line(state: &RouteFrame) -> Option<LabelLine> {
    if is_retried(state) && words::partition_text(state).is_none() {
        return Some((format!("{} retried", words::failure_text(state)?), "p-retry", Face::Notice));
    }
    let failed = words::failure_text(state).map(|failed| format!("{failed} failed"));
    Some((words::partition_text(state).or(failed)?, "p-bad", Face::Notice))
}

/// Draws a call's label. A label smaller than its reserved area is aligned towards the curve.
fn draw_label(shape: &RouteShape, lines: Vec<LabelLine>, tag: Tag) -> Element {
    let widths = lines.iter().map(|(text, _, face)| face.width(text));
    let height = LINE_HEIGHT * lines.len() as f64;
    let rect = align_to_curve(tag, widths.fold(0.0, f64::max) + 4.0, height + 2.0);
    // An opaque background keeps curves and messages from crossing the text.
    let mut children = vec![Element::rect("p-under", rect, 4.0)];
    for (line, (text, class, face)) in lines.into_iter().enumerate() {
        let baseline = rect.y + LINE_HEIGHT * (line as f64 + 1.0) - 2.5;
        let at = Point::new(rect.center().x, baseline);
        children.push(Element::words(class, face, at, Anchor::Middle, text));
    }
    Element::group("p-tag", Group::of(children)).keyed(format!("tag:{}", shape.name))
}

/// A rectangle within a tag's area, aligned towards the curve.
fn align_to_curve(tag: Tag, width: f64, height: f64) -> Rect {
    let center = tag.rect.center();
    let dx = tag.towards.0 * (tag.rect.width - width).max(0.0) / 2.0;
    let dy = tag.towards.1 * (tag.rect.height - height).max(0.0) / 2.0;
    Rect::around(center.shifted(dx, dy), width, height)
}
