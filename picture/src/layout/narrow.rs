//! Layouts for a text column on a phone, which may be narrower than the minimum canvas.

use netsplit_base::topology::Topology;

use super::grid::Grid;
use super::{
    Direction, Layout, MARGIN, Spacing, ZONE_HEADING_HEIGHT, available_label_area, content_bounds,
    measure, order, rank, stack, tag,
};
use crate::geometry::Rect;

/// At this compaction level, a layer holds one box of the usual width.
const MAX_COLUMN_COMPACTION: u32 = 6;

impl Layout {
    /// Lays out a topology from top to bottom, growing in height until it fits `width` pixels without scaling. If no layout fits,
    /// returns the narrowest one found.
    pub fn column(topology: &Topology, width: f64) -> Self {
        let calls = rank::call_edges(topology);
        let mut narrowest = Self::within(topology, Direction::Down, width).cropped(width);
        for compaction in 0..=MAX_COLUMN_COMPACTION {
            if narrowest.width <= width {
                break;
            }
            let boxes = measure::boxes(topology, Spacing::Close);
            let mut grid = Grid::of(topology, &boxes, &calls, Direction::Down, compaction);
            order::reduce_crossings(&mut grid);
            stack::stack_connected_boxes(&mut grid, &calls);
            let max_width = width.max(200.0) - 2.0 * MARGIN;
            let candidate = Self::from_grid(topology, grid, boxes, max_width);
            let candidate = candidate.reposition_labels(topology, max_width).cropped(width);
            if candidate.width < narrowest.width {
                narrowest = candidate;
            }
        }
        narrowest
    }

    /// Places the call labels again, within `max_width` pixels instead of the whole canvas.
    fn reposition_labels(self, topology: &Topology, max_width: f64) -> Self {
        let rects: Vec<_> = self.boxes.iter().map(|node| node.rect).collect();
        let curves: Vec<_> = self.wires.into_iter().map(|wire| Some(wire?.curve)).collect();
        let canvas = available_label_area(&rects, &curves, self.direction, max_width);
        let label_bounds = Rect::around(canvas.center(), max_width, canvas.height);
        let wires = tag::wires_with_labels(topology, curves, &rects, label_bounds);
        Self::centered_on_canvas(self.boxes, wires, self.direction, ZONE_HEADING_HEIGHT)
    }

    /// Trims empty space from the left and right of the layout, but not below a total of `width` pixels.
    #[must_use]
    pub fn cropped(mut self, width: f64) -> Self {
        let content_width = content_bounds(&self.boxes, &self.wires).width + MARGIN;
        let width = width.max(content_width).min(self.width);
        let dx = (width - self.width) / 2.0;
        for node in &mut self.boxes {
            node.shift(dx, 0.0);
        }
        for wire in self.wires.iter_mut().flatten() {
            wire.shift(dx, 0.0);
        }
        Self { width, ..self }
    }
}
