//! Draws calls as labelled curves. Thickness shows the request rate, and markers show failures and network partitions.

use netsplit_base::frame::RouteFrame;
use netsplit_base::panel::Tone;
use netsplit_base::topology::RouteShape;

use super::{Part, View, impairment, sign, words};
use crate::geometry::{Point, Rect};
use crate::layout::{Tag, Wire};
use crate::lettering::Face;
use crate::number::print;
use crate::scene::{Anchor, Element, Group};

/// Height of a line of text.
const LINE_HEIGHT: f64 = 14.0;

/// The curve of each call.
pub(super) fn all(view: &View<'_>) -> Vec<Element> {
    drawn_routes(view)
        .map(|(shape, state, wire)| part(view, shape, &state, wire))
        .collect()
}

/// The label of each call that has room for one.
pub(super) fn tags(view: &View<'_>) -> Vec<Element> {
    if view.layout.is_compact() || !words::has_rates(view.frame) {
        return trouble_tags(view);
    }
    let tagged = drawn_routes(view).filter_map(|(shape, state, wire)| {
        let rate = (words::rate(state.rate), "", Face::Detail);
        let lines = [rate].into_iter().chain(failure_line(&state)).collect();
        Some(tag(shape, lines, wire.tag?))
    });
    tagged.collect()
}

/// Compact layouts reserve no room for tags. A call in trouble gets one at its curve, unless it would cover a box or another tag.
fn trouble_tags(view: &View<'_>) -> Vec<Element> {
    let sheet = Rect::new(0.0, 0.0, view.layout.width, view.layout.height);
    let mut taken: Vec<_> = view.layout.boxes.iter().map(|node| node.rect).collect();
    let tagged = drawn_routes(view).filter_map(|(shape, state, wire)| {
        let breaker = state.mark.as_ref().filter(|mark| mark.letter != "R");
        let breaker = breaker.map(|mark| {
            (
                format!("breaker {}", sign::word(mark)),
                "p-bad",
                Face::Notice,
            )
        });
        let line = breaker.or_else(|| failure_line(&state))?;
        let width = line.2.width(&line.0) + 4.0;
        let mut spots = [0.0, -12.0, 12.0, -24.0, 24.0].into_iter().flat_map(|dy| {
            [0.5, 0.35, 0.65, 0.2, 0.8].map(|share| {
                Rect::around(wire.at(share).shifted(0.0, dy), width, LINE_HEIGHT + 2.0)
            })
        });
        let rect = spots.find(|spot| {
            sheet.united(*spot) == sheet && !taken.iter().any(|other| other.overlaps(spot))
        })?;
        taken.push(rect);
        let towards = (0.0, 0.0);
        Some(tag(shape, vec![line], Tag { rect, towards }))
    });
    tagged.collect()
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

fn part(view: &View<'_>, shape: &RouteShape, state: &RouteFrame, wire: &Wire) -> Element {
    let part = Part {
        class: class(state),
        data: ("data-call", shape.name.clone()),
        label: words::route(view.topology, shape, state),
        selected: view.marks.has_route(&shape.name),
        stop: true,
    };
    let data = wire.curve.data();
    let weight = if view.layout.is_compact() { 0.7 } else { 1.0 };
    let thick = weight * thickness(state.rate);
    let mut children = vec![Element::stroke("p-wire", data.clone(), thick)];
    let failed = words::share(state.failed);
    if failed > 0.0 {
        let core = (thick * failed).max(1.2);
        let class = if is_retried(state) {
            "p-failed is-retried"
        } else {
            "p-failed"
        };
        children.push(Element::stroke(class, data.clone(), core));
    }
    children.push(arrowhead(wire, thick));
    if words::share(state.cut) > 0.0 {
        children.extend(cut_mark(wire));
    }
    children.extend(impairment::sign(&state.impairments, wire.at(0.42)));
    // A compact layout has no room for a badge, so its tag says the same.
    if let Some(mark) = state.mark.as_ref().filter(|_| !view.layout.is_compact()) {
        children.extend(sign::sign(mark, near_caller(wire, sign::width(mark))));
    }
    if view.marks.interactive {
        children.push(Element::path("p-hit", data));
    }
    view.part(part, children)
}

/// The position of the caller's status badge, near the start of the curve.
fn near_caller(wire: &Wire, width: f64) -> Point {
    let off = (12.0 + (width / 2.0 - 8.0) * wire.curve.direction(0.0).x.abs())
        / wire.curve.length().max(1.0);
    wire.at(off.min(0.4))
}

fn class(state: &RouteFrame) -> &'static str {
    match words::share(state.cut) {
        c if c >= 1.0 => "p-route is-cut",
        c if c > 0.0 => "p-route is-partly-cut",
        _ => "p-route",
    }
}

/// Width of a curve: it grows with the logarithm of the rate.
fn thickness(rate: f64) -> f64 {
    let decades = libm::log10(1.0 + words::positive(rate));
    (1.5 + 1.2 * decades).min(7.5)
}

/// The arrowhead at the callee.
fn arrowhead(wire: &Wire, thick: f64) -> Element {
    let reach = 5.0 + thick / 2.0;
    let direction = wire.curve.direction(1.0);
    let tip = wire.at(1.0);
    let back = tip.shifted(-direction.x * reach, -direction.y * reach);
    let aside = |side: f64| {
        let half = side * reach * 0.62;
        back.shifted(-direction.y * half, direction.x * half)
    };
    let word = |point: Point| format!("{} {}", print(point.x), print(point.y));
    let data = format!("M{}L{}L{}Z", word(aside(-1.0)), word(tip), word(aside(1.0)));
    Element::path("p-head", data)
}

/// Two strokes across a gap in the middle of a curve.
fn cut_mark(wire: &Wire) -> Vec<Element> {
    // Both strokes use the same tangent, so they stay parallel on a tight bend.
    let (along, ends) = (wire.curve.direction(0.5), [-8.0, 8.0]);
    let across = |apart: f64| {
        let [a, b] = ends.map(|end| {
            let beside = wire.curve.beside(0.5, end);
            beside.shifted(along.x * apart, along.y * apart)
        });
        Element::line("p-break", a, b)
    };
    let gap = Element::circle("p-gap", wire.at(0.5), 5.0);
    vec![gap, across(-3.0), across(3.0)]
}

/// True if retries hide the call's failed attempts from the clients.
fn is_retried(state: &RouteFrame) -> bool {
    let mark = state.mark.as_ref();
    mark.is_some_and(|mark| mark.letter == "R" && mark.tone == Tone::Busy)
}

/// A line of a tag: its text, class and face.
type Line = (String, &'static str, Face);

/// The line about a network partition or failures, if there are any.
fn failure_line(state: &RouteFrame) -> Option<Line> {
    if is_retried(state) && words::cut(state).is_none() {
        return Some((
            format!("{} retried", words::failed(state)?),
            "p-retry",
            Face::Notice,
        ));
    }
    let failed = words::failed(state).map(|failed| format!("{failed} failed"));
    Some((words::cut(state).or(failed)?, "p-bad", Face::Notice))
}

/// The lines of a tag; a lone line stands next to the curve.
fn tag(shape: &RouteShape, lines: Vec<Line>, tag: Tag) -> Element {
    let widths = lines.iter().map(|(words, _, face)| face.width(words));
    let height = LINE_HEIGHT * lines.len() as f64;
    let rect = align_to_curve(tag, widths.fold(0.0, f64::max) + 4.0, height + 2.0);
    // An opaque background keeps curves and messages from crossing the text.
    let mut children = vec![Element::rect("p-under", rect, 4.0)];
    for (line, (words, class, face)) in lines.into_iter().enumerate() {
        let base = rect.y + LINE_HEIGHT * (line as f64 + 1.0) - 2.5;
        let at = Point::new(rect.center().x, base);
        children.push(Element::words(class, face, at, Anchor::Middle, words));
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
