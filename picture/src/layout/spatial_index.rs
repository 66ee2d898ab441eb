//! A uniform grid of curves and occupied rectangles, so that the cost of a collision test is independent of the diagram's size.

use netsplit_base::internal::SortedMap;
use netsplit_base::sort;

use crate::geometry::{Point, Rect};

/// The side length of a grid cell, in pixels.
const CELL_SIZE: f64 = 64.0;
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
    occupied_rects: Vec<Rect>,
}

impl SpatialIndex {
    /// An empty index that allows labels within `bounds`.
    pub(super) fn with_bounds(bounds: Rect) -> Self {
        Self { cells: SortedMap::new(), bounds: bounds.grown(0.01) }
    }

    /// Inserts the points of a curve.
    pub(super) fn insert_curve(&mut self, curve: usize, points: impl Iterator<Item = Point>) {
        for point in points {
            let cell = self.cells.entry(cell_key(point)).or_default();
            if cell.points.len() < MAX_POINTS_PER_CELL {
                cell.points.push((curve, point));
            }
        }
    }

    /// Marks a rectangle as occupied.
    pub(super) fn mark_occupied(&mut self, rect: Rect) {
        for key in cell_keys(&rect) {
            self.cells.entry(key).or_default().occupied_rects.push(rect);
        }
    }

    /// True if a rectangle is within the bounds and overlaps no occupied area.
    pub(super) fn is_free(&self, rect: &Rect) -> bool {
        let is_in_bounds = self.bounds.holds(Point::new(rect.x, rect.y))
            && self.bounds.holds(Point::new(rect.right(), rect.bottom()));
        let mut occupied_rects = self.overlapping_cells(rect).flat_map(|cell| &cell.occupied_rects);
        is_in_bounds && !occupied_rects.any(|other| other.overlaps(rect))
    }

    /// The curves within `margin` of a rectangle, each with its minimum distance.
    pub(super) fn curves_near(&self, rect: &Rect, margin: f64) -> Vec<(usize, f64)> {
        let search_area = rect.grown(margin);
        let points = self.overlapping_cells(&search_area).flat_map(|cell| &cell.points);
        let mut nearby: Vec<(usize, f64)> = Vec::new();
        for (curve, point) in points.filter(|(_, point)| search_area.holds(*point)) {
            // A curve's points are consecutive within a cell, so merging them here shortens the list to sort.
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

    fn overlapping_cells(&self, rect: &Rect) -> impl Iterator<Item = &Cell> {
        cell_keys(rect).filter_map(|key| self.cells.get(&key))
    }
}

/// The cell of a point.
fn cell_key(point: Point) -> (i32, i32) {
    let cell_index = |coordinate: f64| (coordinate / CELL_SIZE).floor() as i32;
    (cell_index(point.x), cell_index(point.y))
}

/// The keys of the cells that a rectangle overlaps.
fn cell_keys(rect: &Rect) -> impl Iterator<Item = (i32, i32)> + use<> {
    let (left, top) = cell_key(Point::new(rect.x, rect.y));
    let (right, bottom) = cell_key(Point::new(rect.right(), rect.bottom()));
    (left..=right).flat_map(move |x| (top..=bottom).map(move |y| (x, y)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_query_returns_only_nearby_curves() {
        let mut index = SpatialIndex::with_bounds(Rect::new(0.0, 0.0, 500.0, 500.0));
        let row = |y: f64| (0..50).map(move |step| Point::new(f64::from(step) * 10.0, y));
        index.insert_curve(0, row(100.0));
        index.insert_curve(1, row(130.0));
        let label = Rect::new(200.0, 105.0, 80.0, 20.0);
        assert_eq!(index.curves_near(&label, 16.0), [(0, 5.0), (1, 5.0)]);
        assert_eq!(index.curves_near(&label, 5.0), []);
        let distant_label = Rect::new(200.0, 300.0, 80.0, 20.0);
        assert!(index.curves_near(&distant_label, 16.0).is_empty());
    }

    #[test]
    fn a_rectangle_is_free_if_unoccupied_and_within_bounds() {
        let mut index = SpatialIndex::with_bounds(Rect::new(0.0, 0.0, 500.0, 500.0));
        let label = Rect::new(60.0, 60.0, 80.0, 20.0);
        assert!(index.is_free(&label));
        index.mark_occupied(Rect::new(130.0, 70.0, 300.0, 200.0));
        assert!(!index.is_free(&label));
        assert!(index.is_free(&label.shifted(-15.0, 0.0)));
        assert!(!index.is_free(&label.shifted(-70.0, 0.0)));
    }
}
