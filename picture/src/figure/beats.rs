//! Draws the number of each beat beside the mark that it names.

use netsplit_replay::figures::beats::Mark;
use netsplit_replay::figures::drawing::Drawing;

use super::canvas::{Canvas, Layer, Paint};
use super::text::Font;
use crate::geometry::{Point, Rect};
use crate::scene::Anchor;

/// The places that a number tries, in its own diameters from the point of its mark.
const OFFSETS: [(f64, f64); 8] = [
    (0.0, 0.0),
    (1.1, 0.0),
    (-1.1, 0.0),
    (0.0, -1.0),
    (2.2, 0.0),
    (0.0, 1.0),
    (-2.2, 0.0),
    (1.1, -1.0),
];

/// `locate` gives the point of a mark, if that is drawn.
pub(super) fn draw_numbers(
    canvas: &mut Canvas,
    drawing: &Drawing,
    locate: &dyn Fn(Mark) -> Option<Point>,
) {
    let font = Font { size: (canvas.em * 0.8).round().max(12.0), is_bold: true };
    let size = font.size * 1.5;
    let layer = std::mem::replace(&mut canvas.layer, Layer::Labels);
    for (number, point) in drawing.beat_numbers.iter().filter_map(|(n, at)| Some((n, locate(*at)?)))
    {
        let boxes =
            OFFSETS.map(|(x, y)| Rect::around(point.shifted(x * size, y * size), size, size));
        let is_free = |rect: &Rect| {
            canvas.sheet.united(*rect) == canvas.sheet
                && !canvas.texts.iter().any(|text| text.overlaps(rect))
        };
        let rect = boxes.into_iter().find(is_free).unwrap_or(boxes[0]);
        // A disc would pass for a request or a server.
        canvas.draw_rect(Paint::Class("f-beat"), rect, 4.0);
        let place = (rect.center(), Anchor::Middle);
        canvas.draw_text(font, "f-text-inverse", place, size, &number.to_string());
        canvas.taken.push(rect);
    }
    canvas.layer = layer;
}

/// Numbers the cards, given the box of each.
pub(super) fn number_cards(canvas: &mut Canvas, drawing: &Drawing, cards: &[Rect]) {
    draw_numbers(canvas, drawing, &|mark| match mark {
        Mark::Card(index) => Some(Point::new(cards[index].x + 2.0, cards[index].y + 2.0)),
        _ => None,
    });
}
