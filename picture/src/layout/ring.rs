//! Arranges a node's processes in a ring, so that their peer messages can be drawn.
//!
//! ```text
//!       (1)                          eu
//!  (3)       (2)      or      asia       us      where there are zones
//! ```

use std::f64::consts::TAU;

use netsplit_base::topology::{NodeShape, Topology};

use super::measure::{self, PROCESS_RADIUS, ZoneBlock};
use super::{Crowd, Spacing};
use crate::geometry::{Point, Rect};
use crate::steps;

/// Rings are used only in diagrams with at most this many nodes.
const MAX_NODES: usize = 5;
/// Maximum number of processes in a ring.
const MAX_PROCESSES: u32 = 9;
/// Minimum distance between adjacent processes, which leaves room for messages.
const MIN_DISTANCE: f64 = 44.0;
/// The aspect ratio of a ring with wide spacing.
const WIDE_ASPECT_RATIO: f64 = 1.35;
/// The increment by which a ring grows until its processes fit, in pixels.
const RADIUS_STEP: f64 = 4.0;
/// Height of the label below a ring.
const LABEL_HEIGHT: f64 = 18.0;
/// Number of processes per row in a zone.
const PROCESSES_PER_ROW: u32 = 3;

/// True if a node is drawn as a ring: its processes exchange peer messages, and the diagram has room to show them.
pub(super) fn is_drawn_as_ring(topology: &Topology, node: &NodeShape) -> bool {
    let is_this_node = |end: u32| {
        topology.nodes.get(end as usize).is_some_and(|endpoint| std::ptr::eq(endpoint, node))
    };
    let mut routes = topology.routes.iter();
    topology.nodes.len() <= MAX_NODES
        && (2..=MAX_PROCESSES).contains(&node.replicas)
        && routes.any(|route| route.is_between_peers() && is_this_node(route.from))
}

/// Positions processes or whole zones around a ring, relative to the corner below the text.
pub(super) fn arrange_on_ring(blocks: Vec<ZoneBlock>, text_width: f64, spacing: Spacing) -> Crowd {
    let is_single_zone = blocks.len() == 1;
    let parts: Vec<ZoneBlock> = if is_single_zone {
        let members = blocks.into_iter().flat_map(|block| block.members);
        let single_process_block =
            |member| ZoneBlock { label: String::new(), members: vec![member] };
        members.map(single_process_block).collect()
    } else {
        blocks
    };
    let pitch = 2.0 * PROCESS_RADIUS + 8.0;
    let max_width = text_width.max(pitch * f64::from(PROCESSES_PER_ROW));
    let sizes = parts.iter();
    let sizes = sizes.map(|part| measure::block_size(part, pitch, PROCESSES_PER_ROW, max_width));
    let aspect = if spacing == Spacing::Wide { WIDE_ASPECT_RATIO } else { 1.0 };
    let ring_rects = ring_rects(&sizes.collect::<Vec<_>>(), aspect);
    let bounds = ring_rects.iter().copied().reduce(Rect::united).unwrap_or_default();
    let left_padding = ((text_width - bounds.width) / 2.0).max(0.0);
    let width = bounds.width.max(text_width);
    let mut crowd = Crowd {
        told: Some(Rect::new(0.0, bounds.height + 4.0, width, LABEL_HEIGHT)),
        ..Crowd::default()
    };
    for (part, rect) in parts.iter().zip(ring_rects) {
        let corner = Point::new(rect.x - bounds.x + left_padding, rect.y - bounds.y);
        measure::place_block(&mut crowd, part, corner, (rect.width, rect.height), pitch, max_width);
    }
    crowd
}

/// Places rectangles of the given sizes on the smallest ring that keeps them `MIN_DISTANCE` apart. The first rectangle is at the top, or on the left
/// if there are only two.
fn ring_rects(sizes: &[(f64, f64)], aspect: f64) -> Vec<Rect> {
    let count = sizes.len() as f64;
    let start_turn = if sizes.len() == 2 { 0.5 } else { 0.75 };
    let rects_at_radius = |radius: f64| {
        let place = |(index, size): (usize, &(f64, f64))| {
            let angle = (start_turn + index as f64 / count) * TAU;
            let x = radius * aspect * libm::cos(angle);
            Rect::around(Point::new(x, radius * libm::sin(angle)), size.0, size.1)
        };
        sizes.iter().enumerate().map(place).collect::<Vec<_>>()
    };
    let mut radius = RADIUS_STEP;
    loop {
        let ring_rects = rects_at_radius(radius);
        steps::record(ring_rects.len());
        let with_margin = |rect: &Rect| rect.grown(MIN_DISTANCE / 2.0);
        let is_too_close = |(index, rect): (usize, &Rect)| {
            let mut later_rects = ring_rects[index + 1..].iter();
            later_rects.any(|other| with_margin(rect).overlaps(&with_margin(other)))
        };
        if !ring_rects.iter().enumerate().any(is_too_close) {
            return ring_rects;
        }
        radius += RADIUS_STEP;
    }
}

/// The line between two processes of a ring.
pub(crate) fn link_endpoints(crowd: &Crowd, from: u32, to: u32) -> Option<(Point, Point)> {
    let position = |process: u32| crowd.seats.iter().find(|position| position.process == process);
    crowd.told?;
    Some((position(from)?.center, position(to)?.center))
}
