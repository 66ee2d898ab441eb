//! Moves boxes to their explicit positions, and places the remaining boxes in free space near their neighbours.

use std::collections::VecDeque;

use netsplit_base::topology::Topology;

use super::neighbours::Neighbours;
use super::{Direction, NodeBox};
use crate::geometry::{Point, Rect};

/// The position of each node, in the order of the topology.
pub(super) fn explicit_centers(
    topology: &Topology,
    positions: &[(String, [f64; 2])],
) -> Vec<Option<Point>> {
    let center = |name: &String| {
        let (_, [x, y]) = positions.iter().find(|(node_name, _)| node_name == name)?;
        (x.is_finite() && y.is_finite()).then_some(Point::new(*x, *y))
    };
    topology.nodes.iter().map(|node| center(&node.name)).collect()
}

/// Places every box, in breadth-first order starting from the boxes with explicit positions.
pub(super) fn place_boxes(
    boxes: &mut [NodeBox],
    centers: &[Option<Point>],
    calls: &[(usize, usize)],
    direction: Direction,
) {
    let count = boxes.len();
    let callees = Neighbours::new(count, calls.iter().copied());
    let callers = Neighbours::new(count, calls.iter().map(|(from, to)| (*to, *from)));
    // Work in coordinates in which requests flow along the x axis, and convert back at the end.
    let orient = |rect: Rect| match direction {
        Direction::Across => rect,
        Direction::Down => rect.transposed(),
    };
    let explicit_rect = |(node, center): (&NodeBox, &Option<Point>)| {
        center.map(|center| orient(Rect::around(center, node.rect.width, node.rect.height)))
    };
    let mut placed_rects: Vec<_> = boxes.iter().zip(centers).map(explicit_rect).collect();
    let neighbours = |node: usize| callees.of(node).iter().chain(callers.of(node)).copied();
    let positioned_nodes = (0..count).filter(|node| centers[*node].is_some());
    let mut queue: VecDeque<_> = positioned_nodes.flat_map(neighbours).collect();
    let mut remaining_nodes = 0..count;
    while let Some(node) = queue.pop_front().or_else(|| remaining_nodes.next()) {
        if placed_rects[node].is_some() {
            continue;
        }
        let extent = |nodes: &[usize]| {
            nodes.iter().filter_map(|node| placed_rects[*node]).reduce(Rect::united)
        };
        let node_rect = orient(boxes[node].rect);
        let (gap, clearance) = if boxes[node].is_compact() { (48.0, 12.0) } else { (104.0, 36.0) };
        let center_offset = gap + node_rect.width / 2.0;
        let ideal_center = match (extent(callers.of(node)), extent(callees.of(node))) {
            (Some(from), Some(to)) => from.center().towards(to.center(), 0.5),
            (Some(from), None) => Point::new(from.right() + center_offset, from.center().y),
            (None, Some(to)) => Point::new(to.x - center_offset, to.center().y),
            (None, None) => {
                placed_rects.iter().flatten().next().map(Rect::center).unwrap_or_default()
            }
        };
        let ideal_rect = Rect::around(ideal_center, node_rect.width, node_rect.height);
        placed_rects[node] = Some(nearest_free_rect(ideal_rect, &placed_rects, clearance));
        queue.extend(neighbours(node));
    }
    for (node, rect) in boxes.iter_mut().zip(placed_rects.into_iter().flatten().map(orient)) {
        node.shift(rect.x - node.rect.x, rect.y - node.rect.y);
    }
}

/// Slides a rectangle up or down, whichever is shorter, until it is clear of all others.
fn nearest_free_rect(ideal_rect: Rect, placed_rects: &[Option<Rect>], clearance: f64) -> Rect {
    let [above, below] = [true, false].map(|is_up| {
        let mut rect = ideal_rect;
        // The rectangle passes each box at most once.
        for _ in placed_rects {
            let padded = rect.grown(clearance - 1.0);
            match placed_rects.iter().flatten().find(|other| other.overlaps(&padded)) {
                Some(other) if is_up => rect.y = other.y - clearance - rect.height,
                Some(other) => rect.y = other.bottom() + clearance,
                None => break,
            }
        }
        rect
    });
    if ideal_rect.y - above.y < below.y - ideal_rect.y { above } else { below }
}
