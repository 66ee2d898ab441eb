//! Draws the values of a part's sliders as a pill on its card or wire.

use netsplit_replay::figures::drawing::{Drawing, Style};
use netsplit_replay::figures::tags::Tag;

use super::canvas::{Canvas, Layer, Paint, Path};
use super::text::{Font, color_class};
use crate::geometry::{Point, Rect};
use crate::scene::Anchor;

/// The number of straight segments that trace a wire.
const SEGMENTS: u32 = 24;

/// The point at a fraction of the wire with this index.
type WirePoint<'a> = &'a dyn Fn(u32, f64) -> Point;

/// Draws every tag. `boxes` has the box of each card.
pub(super) fn draw(canvas: &mut Canvas, drawing: &Drawing, boxes: &[Rect], along: WirePoint<'_>) {
    let layer = canvas.layer;
    for tag in &drawing.tags {
        if !tag_wires(canvas, drawing, tag, along) {
            tag_cards(canvas, drawing, tag, boxes);
        }
    }
    canvas.layer = layer;
}

/// Highlights the wires of a link, and puts one pill on them. False if there is no such wire.
fn tag_wires(canvas: &mut Canvas, drawing: &Drawing, tag: &Tag, along: WirePoint<'_>) -> bool {
    let mut lines = Path::default();
    let mut spots = Vec::new();
    let mut other_points = Vec::new();
    let mut is_whole = true;
    for (wire, index) in drawing.wires.iter().zip(0..) {
        let ids = wire.ends.map(|card| drawing.cards[card as usize].id.as_str());
        let point = |step| along(index, f64::from(step) / f64::from(SEGMENTS));
        if !tag.touches(&ids) {
            other_points.extend((0..=SEGMENTS).map(point));
            continue;
        }
        is_whole &= tag.covers(&ids);
        spots.extend([0.5, 0.3, 0.7].map(|share| along(index, share)));
        // A short wire has no room between its cards.
        spots.extend([2.5, -2.5, 0.0].map(|ems| along(index, 0.5).shifted(0.0, ems * canvas.em)));
        if !wire.is_cut && wire.label.style != Style::Bad {
            lines.add_polyline(&(0..=SEGMENTS).map(point).collect::<Vec<_>>());
        }
    }
    // A pill on another link would seem to be its value.
    let is_clear =
        |spot: &Point| other_points.iter().all(|point| point.distance(*spot) > canvas.em);
    if spots.iter().any(is_clear) {
        spots.retain(is_clear);
    }
    canvas.layer = Layer::Wires;
    canvas.stroke(Paint::Line(Style::Active), lines, canvas.em * 0.26);
    draw_pill(canvas, &if is_whole { tag.text() } else { tag.full_text() }, &spots);
    !spots.is_empty()
}

/// Puts a pill on the edge of each card of a part. A link without a wire gets one on the card of an end.
fn tag_cards(canvas: &mut Canvas, drawing: &Drawing, tag: &Tag, boxes: &[Rect]) {
    for (card, rect) in drawing.cards.iter().zip(boxes) {
        let top = Point::new(rect.center().x, rect.y);
        let spots = [top, top.shifted(0.0, rect.height), top.shifted(0.0, -canvas.em * 0.5)];
        if tag.covers(&[&card.id]) {
            draw_pill(canvas, &tag.text(), &spots);
        } else if tag.touches(&[&card.id]) || tag.ends.contains(&card.id) {
            return draw_pill(canvas, &tag.full_text(), &spots);
        }
    }
}

/// Draws a pill at the first spot where it covers nothing, or else at the last one.
pub(super) fn draw_pill(canvas: &mut Canvas, text: &str, spots: &[Point]) {
    let font = Font { is_bold: true, ..canvas.label_font(Style::Active) };
    let sheet = canvas.sheet;
    let width = (font.width(text) + font.size).min(sheet.width - 4.0);
    let mut places = spots.iter().map(|spot| {
        let rect = Rect::around(*spot, width, font.size * 1.5);
        let x = rect.x.min(sheet.width - width - 2.0).max(2.0);
        Rect { x, y: rect.y.min(sheet.height - rect.height - 2.0).max(2.0), ..rect }
    });
    let is_free = |rect: &Rect| !canvas.taken.iter().any(|other| other.overlaps(rect));
    let Some(rect) = places.clone().find(is_free).or_else(|| places.next_back()) else {
        return;
    };
    canvas.layer = Layer::Labels;
    for paint in [Paint::Class("p-ground"), Paint::Line(Style::Active)] {
        canvas.draw_rect(paint, rect, rect.height / 2.0);
    }
    canvas.draw_text(
        font,
        color_class(Style::Active),
        (rect.center(), Anchor::Middle),
        width,
        text,
    );
    canvas.taken.push(rect);
}
