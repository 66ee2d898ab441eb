//! A uniform grid of curves and occupied rectangles, so that the cost of a collision test is independent of the diagram's size.

use netsplit_base::internal::SortedMap;
use netsplit_base::sort;

use crate::geometry::{Point, Rect};

/// Side of a cell.
const SIDE: f64 = 64.0;
/// Maximum number of points stored per cell. A cell with that many is too crowded for labels.
const MAX_POINTS_PER_CELL: usize = 96;

/// A spatial index of the canvas.
pub(super) struct SpatialIndex {
    cells: SortedMap<(i32, i32), Cell>,
    /// The area available for labels.
    bounds: Rect,
}

/// A grid cell.
#[derive(Default)]
struct Cell {
    /// Points of curves, each with the number of its curve.
    points: Vec<(usize, Point)>,
    /// The boxes and labels that overlap the cell.
    taken: Vec<Rect>,
}

impl SpatialIndex {
    /// An empty index that allows labels within `bounds`.
    pub(super) fn of(bounds: Rect) -> Self {
        Self {
            cells: SortedMap::new(),
            bounds: bounds.grown(0.01),
        }
    }

    /// Inserts the points of a curve.
    pub(super) fn run(&mut self, curve: usize, points: impl Iterator<Item = Point>) {
        for point in points {
            let cell = self.cells.entry(cell(point)).or_default();
            if cell.points.len() < MAX_POINTS_PER_CELL {
                cell.points.push((curve, point));
            }
        }
    }

    /// Marks a rectangle as occupied.
    pub(super) fn take(&mut self, rect: Rect) {
        for place in places(&rect) {
            self.cells.entry(place).or_default().taken.push(rect);
        }
    }

    /// True if a rectangle is within the bounds and overlaps no occupied area.
    pub(super) fn is_free(&self, rect: &Rect) -> bool {
        let inside = self.bounds.holds(Point::new(rect.x, rect.y))
            && self.bounds.holds(Point::new(rect.right(), rect.bottom()));
        let mut taken = self.cells(rect).flat_map(|cell| &cell.taken);
        inside && !taken.any(|other| other.overlaps(rect))
    }

    /// The curves within `margin` of a rectangle, each with its minimum distance.
    pub(super) fn curves_near(&self, rect: &Rect, margin: f64) -> Vec<(usize, f64)> {
        let near = rect.grown(margin);
        let points = self.cells(&near).flat_map(|cell| &cell.points);
        let mut nearby: Vec<(usize, f64)> = Vec::new();
        for (curve, point) in points.filter(|(_, point)| near.holds(*point)) {
            // The points of a curve are adjacent within a cell, which leaves little to sort.
            match nearby.last_mut() {
                Some((last, min_distance)) if last == curve => {
                    *min_distance = min_distance.min(rect.distance(*point));
                }
                _ => nearby.push((*curve, rect.distance(*point))),
            }
        }
        sort::by(&mut nearby, |a, b| a.0.cmp(&b.0).then(a.1.total_cmp(&b.1)));
        nearby.dedup_by_key(|(curve, _)| *curve);
        nearby.retain(|(_, distance)| *distance < margin);
        nearby
    }

    fn cells(&self, rect: &Rect) -> impl Iterator<Item = &Cell> {
        places(rect).filter_map(|place| self.cells.get(&place))
    }
}

/// The cell of a point.
fn cell(point: Point) -> (i32, i32) {
    let number = |place: f64| (place / SIDE).floor() as i32;
    (number(point.x), number(point.y))
}

/// The cells that a rectangle reaches into.
fn places(rect: &Rect) -> impl Iterator<Item = (i32, i32)> + use<> {
    let (left, top) = cell(Point::new(rect.x, rect.y));
    let (right, bottom) = cell(Point::new(rect.right(), rect.bottom()));
    (left..=right).flat_map(move |x| (top..=bottom).map(move |y| (x, y)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_query_returns_only_nearby_curves() {
        let mut room = SpatialIndex::of(Rect::new(0.0, 0.0, 500.0, 500.0));
        let row = |y: f64| (0..50).map(move |step| Point::new(f64::from(step) * 10.0, y));
        room.run(0, row(100.0));
        room.run(1, row(130.0));
        let words = Rect::new(200.0, 105.0, 80.0, 20.0);
        assert_eq!(room.curves_near(&words, 16.0), [(0, 5.0), (1, 5.0)]);
        assert_eq!(room.curves_near(&words, 5.0), []);
        let far = Rect::new(200.0, 300.0, 80.0, 20.0);
        assert!(room.curves_near(&far, 16.0).is_empty());
    }

    #[test]
    fn a_rectangle_is_free_if_unoccupied_and_within_bounds() {
        let mut room = SpatialIndex::of(Rect::new(0.0, 0.0, 500.0, 500.0));
        let words = Rect::new(60.0, 60.0, 80.0, 20.0);
        assert!(room.is_free(&words));
        room.take(Rect::new(130.0, 70.0, 300.0, 200.0));
        assert!(!room.is_free(&words));
        assert!(room.is_free(&words.shifted(-15.0, 0.0)));
        assert!(!room.is_free(&words.shifted(-70.0, 0.0)));
    }
}
