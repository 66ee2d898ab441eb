//! Layouts for an editing canvas, which scales the diagram and lets users position its nodes.

use netsplit_base::topology::Topology;

use super::grid::Grid;
use super::{
    Direction, FOOTER_HEIGHT, Layout, MARGIN, MAX_COMPACTION, NodeBox, SCREEN_WIDTH, Spacing,
    compact, measure, order, placement, rank, routing, stack,
};

/// The maximum number of nodes that are drawn in detail. Larger systems get compact nodes.
pub(super) const MAX_DETAILED_NODES: usize = 14;

/// A layout with more merged or split layers is chosen only if it can be drawn larger by this factor.
const MIN_SCALE_GAIN: f64 = 1.08;

/// The layer lengths to try for compact nodes, relative to the canvas.
const LAYER_LENGTH_FACTORS: [f64; 6] = [1.0, 0.85, 0.7, 1.3, 1.7, 2.5];

impl Layout {
    /// Lays out a topology for a canvas of `size` (width, height) pixels; the height may be infinite. With more than 14 nodes, the
    /// boxes are compact.
    ///
    /// If `positions` names no node, the result is the automatic layout that needs the least scaling to fit. Otherwise `size` is
    /// ignored: each named node is centred at its given position, shifted by an offset common to all nodes, and the other nodes are
    /// placed near their neighbours.
    pub fn for_canvas(
        topology: &Topology,
        direction: Direction,
        size: (f64, f64),
        positions: &[(String, [f64; 2])],
    ) -> Self {
        // The boxes do not depend on `size`, so positions suit every screen.
        let is_compact = topology.nodes.len() > MAX_DETAILED_NODES;
        Self::with_node_style(topology, (direction, is_compact), size, positions)
    }

    /// Like [`Self::for_canvas`], but `is_compact` chooses between compact and detailed nodes.
    pub(super) fn with_node_style(
        topology: &Topology,
        (direction, is_compact): (Direction, bool),
        size: (f64, f64),
        positions: &[(String, [f64; 2])],
    ) -> Self {
        let mut boxes = if is_compact {
            compact::measure_boxes(topology)
        } else {
            measure::boxes(topology, Spacing::Close)
        };
        let calls = rank::call_edges(topology);
        let centers = placement::explicit_centers(topology, positions);
        if centers.iter().any(Option::is_some) {
            placement::place_boxes(&mut boxes, &centers, &calls, direction);
            let curves = routing::route_curves(topology, &boxes, direction);
            return Self::from_curves(topology, boxes, curves, direction, None);
        }
        let size = (size.0.max(200.0), size.1.max(200.0));
        let inner_size = (size.0 - 2.0 * MARGIN, size.1 - 2.0 * MARGIN - FOOTER_HEIGHT);
        let arrange = |mut grid: Grid| {
            order::reduce_crossings(&mut grid);
            stack::stack_connected_boxes(&mut grid, &calls);
            Self::from_grid(topology, grid, boxes.clone(), inner_size.0)
        };
        if is_compact {
            return arrange(compact_grid(topology, &boxes, &calls, direction, inner_size));
        }
        let grids = (0..=MAX_COMPACTION)
            .map(|compaction| Grid::of(topology, &boxes, &calls, direction, compaction));
        best_fit(grids.map(arrange), size, |layout| (layout.width, layout.height))
    }

    /// Lays out a static picture: like [`Self::for_canvas`] if any node has an explicit position, and like [`Self::of`] otherwise.
    pub fn with_positions(
        topology: &Topology,
        direction: Direction,
        positions: &[(String, [f64; 2])],
    ) -> Self {
        if positions.is_empty() {
            return Self::of(topology, direction);
        }
        Self::for_canvas(topology, direction, (SCREEN_WIDTH, f64::INFINITY), positions)
    }
}

fn compact_grid(
    topology: &Topology,
    boxes: &[NodeBox],
    calls: &[(usize, usize)],
    direction: Direction,
    inner_size: (f64, f64),
) -> Grid {
    let grids = LAYER_LENGTH_FACTORS.into_iter().map(|factor| {
        let (length, depth) = match direction {
            Direction::Across => {
                (inner_size.1.min(inner_size.0), inner_size.0 * factor.max(MIN_SCALE_GAIN))
            }
            Direction::Down => (inner_size.0, f64::INFINITY),
        };
        Grid::compact(topology, boxes, calls, direction, (length * factor, depth))
    });
    best_fit(grids, inner_size, Grid::min_size)
}

/// The candidate that needs the least shrinking. Earlier candidates are preferred, and the search stops at the first that fits.
fn best_fit<T>(
    mut candidates: impl Iterator<Item = T>,
    max_size: (f64, f64),
    size: impl Fn(&T) -> (f64, f64),
) -> T {
    let scale = |candidate: &T| {
        let (width, height) = size(candidate);
        (max_size.0 / width).min(max_size.1 / height).min(1.0)
    };
    let mut best = candidates.next().expect("the lists of candidates are constant");
    while scale(&best) * MIN_SCALE_GAIN < 1.0
        && let Some(next) = candidates.next()
    {
        if scale(&next) > scale(&best) * MIN_SCALE_GAIN {
            best = next;
        }
    }
    best
}
