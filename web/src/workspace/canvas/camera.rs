//! Maps between diagram coordinates, in which positions are saved, and pixels of the canvas.

use netsplit_picture::geometry::{Point, Rect};

const MIN_SCALE: f64 = 0.05;
const MAX_SCALE: f64 = 3.0;

/// Fitting enlarges a small diagram by at most this factor.
const MAX_FIT_SCALE: f64 = 1.05;

/// The scale at which the smallest label has 11 pixels.
const LEGIBLE_SCALE: f64 = 0.92;

/// A diagram that fits at this scale is easier to read as a whole than by panning.
const MIN_WHOLE_SCALE: f64 = 0.8;

/// The margin, in pixels, between the canvas edge and a node that is panned into view.
const MARGIN: f64 = 12.0;

/// The height of the hint and the zoom buttons at the foot of the canvas. A diagram stays above them if it can.
const FOOT_HEIGHT: f64 = 40.0;

#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) struct Camera {
    /// Where the diagram's origin is on the canvas.
    origin: Point,
    pub scale: f64,
}

impl Camera {
    /// Fits an area of the diagram to a canvas of this size.
    pub(super) fn fit(area: Rect, (width, height): (f64, f64)) -> Self {
        let scale = (width / area.width).min(height / area.height).clamp(MIN_SCALE, MAX_FIT_SCALE);
        let spare = height - area.height * scale;
        let top = (spare / 2.0).min(spare - FOOT_HEIGHT).max(0.0);
        let origin = Point::new(width / 2.0 - area.center().x * scale, top - area.y * scale);
        Self { origin, scale }
    }

    /// Zooms in from a fit whose labels are too small, with the node `entry` in view and as much as possible of what follows it.
    pub(super) fn legible_from(self, entry: Rect, size: (f64, f64)) -> Self {
        if self.scale >= MIN_WHOLE_SCALE {
            return self;
        }
        // A wide diagram grows from its middle, and a tall one from its top.
        let anchor = Point::new(size.0 / 2.0, if self.origin.y > 0.0 { size.1 / 2.0 } else { 0.0 });
        self.zoomed(LEGIBLE_SCALE / self.scale, anchor).panned_to_show(entry, size)
    }

    pub(super) fn project(self, area: Rect) -> Rect {
        let corner = self.origin.shifted(area.x * self.scale, area.y * self.scale);
        Rect::new(corner.x, corner.y, area.width * self.scale, area.height * self.scale)
    }

    pub(super) fn panned(self, dx: f64, dy: f64) -> Self {
        Self { origin: self.origin.shifted(dx, dy), ..self }
    }

    /// Zooms around a pixel of the canvas, which stays in place.
    pub(super) fn zoomed(self, factor: f64, anchor: Point) -> Self {
        let scale = (self.scale * factor).clamp(MIN_SCALE, MAX_SCALE);
        Self { origin: anchor.towards(self.origin, scale / self.scale), scale }
    }

    /// Pans as little as possible to show an area of the diagram.
    pub(super) fn panned_to_show(self, area: Rect, (width, height): (f64, f64)) -> Self {
        let screen_rect = self.project(area).grown(MARGIN);
        let shift = |from: f64, to: f64, length: f64| (length - to).min(0.0).max(-from);
        self.panned(
            shift(screen_rect.x, screen_rect.right(), width),
            shift(screen_rect.y, screen_rect.bottom(), height),
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const AREA: Rect = Rect::new(-100.0, 0.0, 800.0, 200.0);
    const SIZE: (f64, f64) = (400.0, 300.0);

    #[test]
    fn zooming_keeps_its_anchor_in_place() {
        let fitted = Camera::fit(AREA, SIZE);
        assert_eq!(fitted.project(AREA), Rect::new(0.0, 100.0, 400.0, 100.0));
        let zoomed = fitted.zoomed(2.0, Point::new(400.0, 100.0));
        assert_eq!(zoomed.project(AREA), Rect::new(-400.0, 100.0, 800.0, 200.0));
    }

    #[test]
    fn a_tall_diagram_opens_legibly_at_its_entry_and_fits_as_a_whole() {
        let (tall, entry) = (Rect::new(0.0, 0.0, 360.0, 1500.0), Rect::new(0.0, 10.0, 360.0, 40.0));
        let canvas = Rect::new(0.0, 0.0, SIZE.0, SIZE.1);
        let whole = Camera::fit(tall, SIZE);
        assert_eq!(canvas.united(whole.project(tall)), canvas);
        let opening = whole.legible_from(entry, SIZE);
        assert!((opening.scale - LEGIBLE_SCALE).abs() < 1e-9);
        assert_eq!(canvas.united(opening.project(entry)), canvas);
    }

    #[test]
    fn only_a_hidden_node_moves_the_camera() {
        let camera = Camera::fit(AREA, SIZE);
        let node = |x| Rect::new(x, 50.0, 100.0, 50.0);
        assert_eq!(camera.panned_to_show(node(200.0), SIZE), camera);
        assert_eq!(
            camera.panned_to_show(node(900.0), SIZE).project(node(900.0)).right(),
            400.0 - MARGIN
        );
        assert_eq!(camera.panned_to_show(node(-900.0), SIZE).project(node(-900.0)).x, MARGIN);
    }
}
