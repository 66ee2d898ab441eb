//! Keeps lines from crossing labels.

use netsplit_replay::figures::beats::Prominence;
use netsplit_replay::figures::drawing::Style;

use super::canvas::{Canvas, Paint};
use crate::geometry::{Point, Rect};

impl Canvas {
    /// Makes later labels avoid a straight line.
    pub(super) fn reserve_line(&mut self, ends: [Point; 2]) {
        self.segments.push(ends);
    }

    pub(super) fn is_crossed(&self, rect: Rect) -> bool {
        let rect = rect.grown(1.0);
        self.segments.iter().any(|ends| crosses(*ends, rect))
    }

    /// Keeps later labels at a distance from the last one, so that the two do not read as a phrase.
    pub(super) fn pad_last_label(&mut self) {
        if let Some(last) = self.taken.last_mut() {
            *last = Rect::around(last.center(), last.width + self.em, last.height);
        }
    }

    /// Places a non-empty label with `place`. If only lines obstruct the label, a background patch hides them, unless the label is dimmed. `tint` is the colour of the shape under
    /// the label.
    pub(super) fn place_label_over_lines(
        &mut self,
        tint: Option<Style>,
        place: &mut dyn FnMut(&mut Self) -> bool,
    ) -> bool {
        if place(self) {
            return true;
        }
        if self.prominence == Prominence::Dimmed {
            return false;
        }
        let segments = std::mem::take(&mut self.segments);
        let before = self.element_count();
        let is_placed = !segments.is_empty() && place(self);
        self.segments = segments;
        if let Some(text) = self.taken.last().filter(|_| is_placed) {
            let patch = Rect::around(text.center(), text.width + 3.0, text.height);
            let added_count = self.element_count() - before;
            for paint in [Paint::Class("p-ground")].into_iter().chain(tint.map(Paint::Wash)) {
                self.draw_rect(paint, patch, 2.0);
            }
            self.bring_to_front(before, added_count);
        }
        is_placed
    }
}

/// True if a segment meets a rectangle: their bounds overlap, and the corners are not all on one side of the segment.
pub(super) fn crosses([from, to]: [Point; 2], rect: Rect) -> bool {
    if from.x.max(to.x) <= rect.x
        || from.x.min(to.x) >= rect.right()
        || from.y.max(to.y) <= rect.y
        || from.y.min(to.y) >= rect.bottom()
    {
        return false;
    }
    let dx = to.x - from.x;
    let dy = to.y - from.y;
    let center = rect.center();
    let distance = (center.x - from.x) * dy - (center.y - from.y) * dx;
    2.0 * distance.abs() < rect.width * dy.abs() + rect.height * dx.abs()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_segment_crosses_only_the_rectangles_on_its_way() {
        let diagonal = [Point::new(0.0, 0.0), Point::new(100.0, 100.0)];
        assert!(crosses(diagonal, Rect::new(45.0, 50.0, 10.0, 10.0)));
        assert!(!crosses(diagonal, Rect::new(61.0, 50.0, 10.0, 10.0)));
        assert!(!crosses(diagonal, Rect::new(101.0, 101.0, 10.0, 10.0)));
        let vertical = [Point::new(50.0, 100.0), Point::new(50.0, 0.0)];
        assert!(crosses(vertical, Rect::new(45.0, 50.0, 10.0, 10.0)));
    }
}
