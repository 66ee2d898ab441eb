//! Layouts for an editing canvas, which scales the diagram and lets users position its nodes.

use netsplit_base::topology::Topology;

use super::grid::Grid;
use super::{
    Direction, FOOTER_HEIGHT, Layout, MARGIN, MAX_COMPACTION, NodeBox, SCREEN_WIDTH, Spacing,
    compact, measure, order, placement, rank, routing, stack,
};

/// Larger systems get compact nodes.
pub(super) const MAX_DETAILED_NODES: usize = 14;

/// A more folded or split layout must be drawn this much larger to be preferred.
const MIN_GAIN: f64 = 1.08;

/// The layer lengths to try for compact nodes, relative to the canvas.
const LAYER_LENGTHS: [f64; 6] = [1.0, 0.85, 0.7, 1.3, 1.7, 2.5];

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
        Self::with_nodes(topology, (direction, is_compact), size, positions)
    }

    /// Like [`Self::for_canvas`], with compact or detailed nodes as asked.
    pub(super) fn with_nodes(
        topology: &Topology,
        (direction, is_compact): (Direction, bool),
        size: (f64, f64),
        positions: &[(String, [f64; 2])],
    ) -> Self {
        let mut boxes = if is_compact {
            compact::boxes(topology)
        } else {
            measure::boxes(topology, Spacing::Close)
        };
        let calls = rank::calls(topology);
        let centers = placement::centers(topology, positions);
        if centers.iter().any(Option::is_some) {
            placement::place(&mut boxes, &centers, &calls, direction);
            let curves = routing::curves(topology, &boxes, direction);
            return Self::wired(topology, boxes, curves, direction, None);
        }
        let size = (size.0.max(200.0), size.1.max(200.0));
        let room = (size.0 - 2.0 * MARGIN, size.1 - 2.0 * MARGIN - FOOTER_HEIGHT);
        let arranged = |mut grid: Grid| {
            order::order(&mut grid);
            stack::stack(&mut grid, &calls);
            Self::on(topology, grid, boxes.clone(), room.0)
        };
        if is_compact {
            return arranged(compact_grid(topology, &boxes, &calls, direction, room));
        }
        let grids = (0..=MAX_COMPACTION)
            .map(|compaction| Grid::of(topology, &boxes, &calls, direction, compaction));
        best_fit(grids.map(arranged), size, |layout| {
            (layout.width, layout.height)
        })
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
        Self::for_canvas(
            topology,
            direction,
            (SCREEN_WIDTH, f64::INFINITY),
            positions,
        )
    }
}

fn compact_grid(
    topology: &Topology,
    boxes: &[NodeBox],
    calls: &[(usize, usize)],
    direction: Direction,
    room: (f64, f64),
) -> Grid {
    let grids = LAYER_LENGTHS.into_iter().map(|factor| {
        let (length, depth) = match direction {
            Direction::Across => (room.1.min(room.0), room.0 * factor.max(MIN_GAIN)),
            Direction::Down => (room.0, f64::INFINITY),
        };
        Grid::compact(topology, boxes, calls, direction, (length * factor, depth))
    });
    best_fit(grids, room, Grid::min_size)
}

/// The candidate that needs the least scaling. Earlier ones are preferred, and none is computed after one that fits.
fn best_fit<T>(
    mut candidates: impl Iterator<Item = T>,
    room: (f64, f64),
    size: impl Fn(&T) -> (f64, f64),
) -> T {
    let scale = |candidate: &T| {
        let (width, height) = size(candidate);
        (room.0 / width).min(room.1 / height).min(1.0)
    };
    let mut best = candidates
        .next()
        .expect("the lists of candidates are constant");
    while scale(&best) * MIN_GAIN < 1.0
        && let Some(next) = candidates.next()
    {
        if scale(&next) > scale(&best) * MIN_GAIN {
            best = next;
        }
    }
    best
}
