//! Captions, and label placement without overlaps.

use netsplit_model::figures::consensus::Caption;

use super::canvas::{Canvas, Paint, Text};
use crate::geometry::{Point, Rect};

/// The height of a line of small text.
const LINE: f64 = 14.0;

/// Draws a headline and its wrapped reason at the top, and returns the area below them.
pub(super) fn caption(canvas: &mut Canvas, caption: &Caption) -> Rect {
    let area = canvas.area();
    let mut at = Point::new(area.x, area.y + 7.0);
    let headline = Text::NAME.colored(caption.tone.into());
    canvas.text(headline, at, area.width, &caption.headline);
    // The number of lines is fixed, so that the drawing below does not jump.
    let lines = if area.width < 480.0 { 3 } else { 2 };
    let style = if area.height < 300.0 {
        Text::SMALL
    } else {
        Text::LABEL
    };
    let mut words = caption.reason.split(' ').peekable();
    at.y += 3.0;
    for line in 1..=lines {
        let mut text = words.next().unwrap_or_default().to_owned();
        while let Some(word) = words.next_if(|word| {
            line == lines
                || text.len() + word.len() < 110
                    && style.width(&format!("{text} {word}")) <= area.width
        }) {
            text = format!("{text} {word}");
        }
        at.y += LINE;
        canvas.text(style, at, area.width, &text);
    }
    let top = at.y + 10.0;
    Rect::new(area.x, top, area.width, area.bottom() - top)
}

/// The occupied rectangles in an area.
pub(super) struct Labels {
    area: Rect,
    taken: Vec<Rect>,
}

impl Labels {
    pub(super) fn within(area: Rect) -> Self {
        Self {
            area,
            taken: Vec::new(),
        }
    }

    pub(super) fn reserve(&mut self, rect: Rect) {
        self.taken.push(rect);
    }

    /// Draws a label around the first of these points where it fits, or not at all.
    pub(super) fn place(
        &mut self,
        canvas: &mut Canvas,
        style: Text,
        text: &str,
        centers: &[Point],
    ) {
        let width = style.width(text) + 2.0;
        for center in centers {
            let rect = Rect::around(*center, width, 11.0);
            let corners = [(rect.x, rect.y), (rect.right(), rect.bottom())];
            let is_inside = corners
                .iter()
                .all(|(x, y)| self.area.holds(Point::new(*x, *y)));
            if is_inside && !self.taken.iter().any(|other| other.overlaps(&rect)) {
                canvas.rect(Paint::Ground, rect, 3.0);
                canvas.text(style.centered(), *center, width, text);
                return self.reserve(rect);
            }
        }
    }
}

/// Draws a cross.
pub(super) fn cross(canvas: &mut Canvas, paint: Paint, center: Point, radius: f64) {
    for dy in [radius, -radius] {
        canvas.line(
            paint,
            center.shifted(-radius, -dy),
            center.shifted(radius, dy),
        );
    }
}
